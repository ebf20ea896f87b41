"""Newspaper layout: each story is placed whole or dropped with a reason, and lines land where they were planned."""

import re
from dataclasses import replace
from itertools import pairwise

import pytest
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st

from mulin.bench.press import FILLERS, PAPER, draw_street_photo, generate_articles
from mulin.engines.typeset import BadSheet, Column, Heading, Paragraph
from mulin.engines.typeset.newspaper import (
    Photo,
    Table,
    fit_stories_to_pages,
    fit_to_fewest_pages,
    render_issue_pdf,
    render_issue_pngs,
)
from mulin.engines.typeset.newspaper import story as story_module
from tests.engines.typeset.block_ends import measure_text_block_end_positions
from tests.engines.typeset.pdf_text import TOFU, extract_pdf_text
from tests.engines.typeset.test_paper_rendering import HOSTILE

ISSUE = generate_articles(12)
MIXED = "睦邻了，。：！？“”（）、…—0571 Wi-Fi%·AGHgyé’"


def remove_whitespace(text):
    return re.sub(r"\s", "", text)


def list_frames(layout):
    return [frame for page in layout.pages for frame in page]


def join_story_text(layout, key):
    parts = sorted((frame for frame in list_frames(layout) if frame.story.key == key), key=lambda frame: frame.part)
    runs = [run for frame in parts for *_, run in frame.text if run.kind not in {"jump", "code"}]
    return remove_whitespace("".join(line for run in runs for line in run.lines))


def assert_layout_is_valid(layout, stories):
    """No two pieces overlap, each is whole, and each that is missing has its reason."""
    for page in layout.pages:
        taken_cells = set()
        for frame in page:
            box = frame.box
            cells = {
                (cell_column, cell_row)
                for cell_column in range(box.column, box.column + box.columns)
                for cell_row in range(box.row, box.row + box.rows)
            }
            assert not taken_cells & cells
            taken_cells |= cells
            assert all(
                (column, row + line_index) in cells
                for column, row, run in frame.text
                for line_index in range(len(run.lines))
            )

        assert all(column < 5 and row <= layout.grid.rows for column, row in taken_cells)

    drop_reasons = {dropped.key: dropped.reason for dropped in layout.dropped}
    placed_keys = {frame.story.key for frame in list_frames(layout)}

    assert placed_keys | set(drop_reasons) == {story.key for story in stories}
    assert not placed_keys & set(drop_reasons)
    assert all(drop_reasons.values())

    for story in stories:
        if story.key in placed_keys:
            assert join_story_text(layout, story.key) == remove_whitespace("".join(block.text for block in story.text))


@pytest.fixture(scope="module")
def layout():
    return fit_stories_to_pages(ISSUE, 2, node_budget=2000, fillers=FILLERS)


def test_an_issue_is_whole_full_and_leads_with_what_counts_most(layout):
    assert_layout_is_valid(layout, ISSUE)
    dropped_keys = {dropped.key for dropped in layout.dropped}

    assert not dropped_keys & {story.key for story in ISSUE if story.must}
    assert layout.white_percent < 3
    assert layout.pages[0][0].story.priority == 10
    assert layout.pages[0][0].box.columns >= 3


def test_equal_input_gives_equal_frames_and_bytes(layout):
    second_layout = fit_stories_to_pages(ISSUE, 2, node_budget=2000, fillers=FILLERS)
    assert second_layout == layout
    assert render_issue_pdf(PAPER, second_layout).pdf == render_issue_pdf(PAPER, layout).pdf


def test_a_pinned_piece_stands_on_its_page():
    pinned_layout = fit_stories_to_pages(ISSUE[:6], 2, pins={"p0": 2, "p5": 1}, node_budget=200)
    assert "p0" in {frame.story.key for frame in pinned_layout.pages[1]}
    assert "p5" in {frame.story.key for frame in pinned_layout.pages[0]}


def test_the_file_is_tagged_and_tells_what_photos_show(layout):
    sheet = render_issue_pdf(PAPER, layout)

    assert (sheet.pages, sheet.missing) == (2, ())
    assert b"/Lang(zh-CN)" in sheet.pdf
    assert b"pdfuaid:part>1" in sheet.pdf
    assert b"/Alt" in sheet.pdf

    text = remove_whitespace(extract_pdf_text(sheet.pdf))
    assert TOFU not in text
    assert remove_whitespace(PAPER.proof) in text
    assert len(render_issue_pngs(PAPER, layout, ppi=20)) == 2


def test_every_line_stands_where_it_was_foreseen(layout):
    assert_lines_end_as_planned(layout)


def assert_lines_end_as_planned(layout):
    end_positions = measure_text_block_end_positions(PAPER, layout)
    assert end_positions
    assert max(actual - planned for planned, actual in end_positions) < layout.grid.pitch


@given(
    st.lists(
        st.text("睦邻了，。：！？“”（）、…—0571 Wi-Fi%·AGHgyé’", min_size=30, max_size=120), min_size=3, max_size=6
    )
)
@settings(max_examples=12, deadline=None, suppress_health_check=[HealthCheck.too_slow])
def test_typst_breaks_no_line_that_was_broken_here(paragraphs):
    story = replace(ISSUE[1], text=[Paragraph("甲" + text) for text in paragraphs], photo=None)
    assert_lines_end_as_planned(fit_stories_to_pages([story], 1, node_budget=1))


def test_a_loose_line_is_not_stretched_at_the_foot_of_a_column():
    """A loose line looks the same whether its paragraph ends there or continues in the next column."""
    layout = fit_stories_to_pages([replace(ISSUE[1], text=[Paragraph("有人常来看看")], photo=None)], 1, node_budget=1)
    (frame,) = layout.pages[0]
    column, row, run = frame.text[0]

    def render_line(line, closes):
        text = ((column, row, replace(run, lines=(line,), closes=closes)),)
        return render_issue_pngs(PAPER, replace(layout, pages=[[replace(frame, text=text)]]), ppi=40)

    assert render_line("看看 ", closes=False) == render_line("看看 ", closes=True)
    assert render_line("看看", closes=False) != render_line("看看", closes=True), (
        "other lines go to the end of the column"
    )


def test_content_is_never_code():
    story = replace(ISSUE[1], title=HOSTILE[:110], text=[Paragraph(HOSTILE)], byline=HOSTILE[:60], photo=None)
    text = remove_whitespace(
        extract_pdf_text(render_issue_pdf(PAPER, fit_stories_to_pages([story], 1, node_budget=1)).pdf)
    )
    assert remove_whitespace(HOSTILE)[:40] in text


def test_rare_characters_are_shown_and_named():
    rare_character = chr(0x2FFFD)
    story = replace(
        ISSUE[1],
        title=rare_character * 3 + "路灯",
        text=[Paragraph("甲" + rare_character)],
        byline=rare_character * 60,
        photo=None,
    )
    layout = fit_stories_to_pages([story], 1, node_budget=1)

    assert layout.missing == ("U+2FFFD",)
    assert remove_whitespace(extract_pdf_text(render_issue_pdf(PAPER, layout).pdf)).count("〔U+2FFFD〕") == 64


def test_a_long_piece_runs_on_where_it_has_to_and_is_refused_where_not():
    long_text = [Paragraph("这件事从提出来到办成，一共用了二十六天。" * 15) for _ in range(30)]  # 9,000 characters
    required_story = replace(ISSUE[0], text=long_text, must=True)
    layout = fit_stories_to_pages([required_story, *ISSUE[1:6]], 4, node_budget=200, fillers=FILLERS)
    assert_layout_is_valid(layout, [required_story, *ISSUE[1:6]])
    jumps = {run.lines for frame in list_frames(layout) for *_, run in frame.text if run.kind == "jump"}

    assert ("（下转第2版）",) in jumps
    assert [frame.head.deck for frame in layout.pages[1] if frame.part] == [("（上接第1版）",)]

    dropped_stories = fit_stories_to_pages(
        [replace(required_story, must=False), *ISSUE[1:6]], 4, node_budget=200
    ).dropped
    assert [dropped.key for dropped in dropped_stories] == ["p0"]
    assert "请删短" in dropped_stories[0].reason
    assert [
        dropped.key for dropped in fit_stories_to_pages([required_story, ISSUE[1]], 2, node_budget=200).dropped
    ] == ["p0"]


def test_too_many_pieces_leave_the_lightest_out():
    stories = generate_articles(20)
    layout = fit_stories_to_pages(stories, 2, node_budget=3000, fillers=FILLERS)
    assert_layout_is_valid(layout, stories)
    weights = {story.key: story.priority for story in stories if not story.must}
    dropped_weights = [weights[dropped.key] for dropped in layout.dropped if dropped.key in weights]
    placed_weights = [
        weight for key, weight in weights.items() if key not in {dropped.key for dropped in layout.dropped}
    ]

    assert sum(dropped_weights) / len(dropped_weights) < sum(placed_weights) / len(placed_weights)


def test_a_headline_of_sixty_characters_is_set_whole_and_named():
    title = "关于做好冬季取暖安全检查工作并请各楼栋居民互相提醒"
    title += "照看独居老人以及行动不便的邻居的第三次通知和办理情况的详细说明书"
    layout = fit_stories_to_pages([replace(ISSUE[1], title=title)], 1, node_budget=1)

    assert "".join(list_frames(layout)[0].head.lines) == title
    assert any(title[:5] in remark for remark in layout.remarks)


def test_a_headline_ends_its_lines_where_its_writer_did():
    story = replace(ISSUE[1], title="路灯修好了夜里\n不再怕")
    assert list_frames(fit_stories_to_pages([story], 1, node_budget=1))[0].head.lines == ("路灯修好了夜里", "不再怕")


@pytest.mark.parametrize(("count", "choices", "pages"), [(3, (1, 2, 4, 8), 1), (8, (1, 2, 4, 8), 2), (5, (2,), 2)])
def test_few_pieces_get_few_pages_and_larger_print(count, choices, pages):
    stories = generate_articles(count)
    layout = fit_to_fewest_pages(stories, choices, node_budget=300, fillers=FILLERS)
    assert_layout_is_valid(layout, stories)

    assert (len(layout.pages), layout.dropped) == (pages, ())
    assert layout.white_percent < 3
    assert layout.grid.times > 1

    assert_lines_end_as_planned(layout)


def test_headings_never_stand_at_the_foot_of_a_column(layout):
    for frame in list_frames(layout):
        for (column, _, run), (next_column, _, _) in pairwise(frame.text):
            assert run.kind != "head" or column == next_column


@pytest.mark.parametrize("data", [b"", b"GIF89a", draw_street_photo(1)[:300], draw_street_photo(1)[:20_000]])
def test_a_broken_photo_is_refused_in_words(data):
    with pytest.raises(BadSheet, match="照片"):
        Photo(data=data, alt="楼前", caption="楼前")


def test_a_photo_too_large_to_open_is_refused(monkeypatch):
    monkeypatch.setitem(story_module.MOST_PIXELS, "JPEG", 100)
    with pytest.raises(BadSheet, match="太大"):
        Photo(data=draw_street_photo(1), alt="楼前", caption="楼前")


def test_invalid_stories_and_pins_are_refused():
    with pytest.raises(BadSheet, match="编号"):
        fit_stories_to_pages([ISSUE[0], ISSUE[0]], 1)
    with pytest.raises(BadSheet, match="第 3 版"):
        fit_stories_to_pages(ISSUE, 2, pins={"p1": 3})
    with pytest.raises(BadSheet, match="正文"):
        replace(ISSUE[0], text=[Heading("只有小标题")])


PROMISED = Table(
    [Column("哪一件", 4), Column("答应了什么", 6), Column("怎样了", 3)],
    [["楼道灯", "换一盏声控灯", "办好了"], ["晾衣绳", "在草地边立四副晒衣架", "晚了三天"]] * 4,
    ["good", "late"] * 4,
)


def test_a_table_stands_whole_within_its_piece_and_a_code_behind_it():
    story = replace(
        ISSUE[1], photo=None, table=PROMISED, must=True, link="https://mulin.example/t/7", number="GH-2026-000007-1"
    )
    layout = fit_stories_to_pages([ISSUE[0], story, *ISSUE[2:5]], 1, node_budget=200, fillers=FILLERS)
    frame = next(frame for frame in list_frames(layout) if frame.story.key == story.key)

    assert frame.table
    assert frame.photo
    assert sum(frame.table.heights) < frame.photo.rows * layout.grid.pitch

    text_cells = {(column, row + line_index) for column, row, run in frame.text for line_index in range(len(run.lines))}
    rows = range(frame.photo.row, frame.photo.row + frame.photo.rows)
    columns = frame.photo.columns
    assert not text_cells & {(frame.photo.column + offset, row) for offset in range(columns) for row in rows}
    _column, _row, last_run = frame.text[-1]
    assert last_run.kind == "code"

    text = remove_whitespace(extract_pdf_text(render_issue_pdf(PAPER, layout).pdf))
    assert text.count("在草地边立四副晒衣架") == 4
    assert "GH-2026-000007-1" in text


def test_a_table_that_cannot_be_read_is_refused():
    with pytest.raises(BadSheet, match="一样"):
        replace(ISSUE[0], table=PROMISED)
    with pytest.raises(BadSheet, match="颜色"):
        Table(PROMISED.columns, PROMISED.rows, ["good"])
    narrow_table = Table([Column("事", 1), Column("怎样了", 1)], [["换一盏声控灯" * 40, "好"]])
    layout = fit_stories_to_pages([ISSUE[0], replace(ISSUE[1], photo=None, table=narrow_table)], 1, node_budget=1)

    assert "表" in layout.dropped[0].reason
