"""Newspaper layout: each story is placed whole or dropped with a reason, and lines land where they were planned.

`node_budget` is how many steps the search for a better layout may take. Every page is laid out at least once, whatever
the budget, so a test that needs no good layout passes 1.
"""

import re
from dataclasses import replace
from itertools import pairwise
from statistics import mean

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

ISSUE = generate_articles(12)  # with the keys "p0" to "p11"; the first has a photo and the highest priority, 10
MIXED = "睦邻了，。：！？“”（）、…—0571 Wi-Fi%·AGHgyé’"


def remove_whitespace(text):
    return re.sub(r"\s", "", text)


def list_frames(layout):
    return [frame for page in layout.pages for frame in page]


def fit_to_one_page(*stories):
    return fit_stories_to_pages(stories, pages=1, node_budget=1)


def extract_printed_text(layout):
    pdf = render_issue_pdf(PAPER, layout).pdf
    return remove_whitespace(extract_pdf_text(pdf))


def join_story_text(layout, key):
    """Join the story's own lines from all its frames, without jump lines and QR codes."""
    story_frames = [frame for frame in list_frames(layout) if frame.story.key == key]
    lines = []
    # A frame's text is a list of runs (blocks of lines), each with the column and the row at which it begins.
    for frame in sorted(story_frames, key=lambda frame: frame.part):
        for _column, _row, run in frame.text:
            if run.kind not in {"jump", "code"}:
                lines += run.lines
    return remove_whitespace("".join(lines))


def collect_box_cells(box):
    columns = range(box.column, box.column + box.columns)
    rows = range(box.row, box.row + box.rows)
    return {(column, row) for column in columns for row in rows}


def collect_text_cells(frame):
    return {(column, row + line_index) for column, row, run in frame.text for line_index in range(len(run.lines))}


def assert_layout_is_valid(layout, stories):
    """No two pieces overlap, each is whole, and each that is missing has its reason."""
    for page in layout.pages:
        taken_cells = set()
        for frame in page:
            cells = collect_box_cells(frame.box)
            assert not taken_cells & cells
            assert collect_text_cells(frame) <= cells
            taken_cells |= cells

        # A page has five columns. Every box ends in an empty row that parts it from the next. For the lowest box, that
        # row may lie just below the page, at the index `grid.rows`.
        assert all(column < 5 and row <= layout.grid.rows for column, row in taken_cells)

    drop_reasons = {dropped.key: dropped.reason for dropped in layout.dropped}
    placed_keys = {frame.story.key for frame in list_frames(layout)}

    assert placed_keys | set(drop_reasons) == {story.key for story in stories}
    assert not placed_keys & set(drop_reasons)
    assert all(drop_reasons.values())

    for story in stories:
        if story.key in placed_keys:
            written_text = "".join(block.text for block in story.text)
            assert join_story_text(layout, story.key) == remove_whitespace(written_text)


@pytest.fixture(scope="module")
def layout():
    return fit_stories_to_pages(ISSUE, pages=2, node_budget=2000, fillers=FILLERS)


def test_an_issue_is_whole_full_and_leads_with_what_counts_most(layout):
    assert_layout_is_valid(layout, ISSUE)
    dropped_keys = {dropped.key for dropped in layout.dropped}

    assert not dropped_keys & {story.key for story in ISSUE if story.must}
    assert layout.white_percent < 3

    leading_frame = layout.pages[0][0]
    assert leading_frame.story.priority == 10
    assert leading_frame.box.columns >= 3


def test_equal_input_gives_equal_frames_and_bytes(layout):
    second_layout = fit_stories_to_pages(ISSUE, pages=2, node_budget=2000, fillers=FILLERS)
    assert second_layout == layout
    assert render_issue_pdf(PAPER, second_layout).pdf == render_issue_pdf(PAPER, layout).pdf


def test_a_pinned_piece_stands_on_its_page():
    pinned_layout = fit_stories_to_pages(ISSUE[:6], pages=2, pins={"p0": 2, "p5": 1}, node_budget=200)

    first_page, second_page = pinned_layout.pages
    assert "p0" in {frame.story.key for frame in second_page}
    assert "p5" in {frame.story.key for frame in first_page}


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


def test_single_page_carries_both_the_imprint_and_the_proof():
    paper = replace(PAPER, imprint="准印证号 L0001")

    pdf = render_issue_pdf(paper, fit_to_one_page(ISSUE[0])).pdf

    text = remove_whitespace(extract_pdf_text(pdf))
    assert "准印证号L0001" in text
    assert remove_whitespace(PAPER.proof) in text


def test_every_line_stands_where_it_was_foreseen(layout):
    assert_lines_end_as_planned(layout)


def assert_lines_end_as_planned(layout):
    """No block of text ends a whole row lower than planned, as it would if Typst broke one of its lines again."""
    end_positions = measure_text_block_end_positions(PAPER, layout)  # in points from the top
    row_height = layout.grid.pitch
    assert end_positions
    assert max(actual - planned for planned, actual in end_positions) < row_height


@given(st.lists(st.text(MIXED, min_size=30, max_size=120), min_size=3, max_size=6))
@settings(max_examples=12, deadline=None, suppress_health_check=[HealthCheck.too_slow])
def test_typst_breaks_no_line_that_was_broken_here(paragraphs):
    story = replace(ISSUE[1], text=[Paragraph("甲" + text) for text in paragraphs], photo=None)
    assert_lines_end_as_planned(fit_to_one_page(story))


def test_a_loose_line_is_not_stretched_at_the_foot_of_a_column():
    """Lines are justified, that is, stretched to the column's width, except for the last line of a paragraph.

    A "loose" line is too short to stretch well, and is left as it is. It therefore looks the same whether its paragraph
    ends there or continues in the next column.
    """
    story = replace(ISSUE[1], text=[Paragraph("有人常来看看")], photo=None)
    layout = fit_to_one_page(story)
    (frame,) = layout.pages[0]
    column, row, run = frame.text[0]

    def render_line(line, closes):
        only_run = replace(run, lines=(line,), closes=closes)
        only_frame = replace(frame, text=((column, row, only_run),))
        return render_issue_pngs(PAPER, replace(layout, pages=[[only_frame]]), ppi=40)

    # A space at its end marks a line as loose. `closes` says whether the paragraph ends with it.
    loose_continuing = render_line("看看 ", closes=False)
    loose_closing = render_line("看看 ", closes=True)
    assert loose_continuing == loose_closing

    plain_continuing = render_line("看看", closes=False)
    plain_closing = render_line("看看", closes=True)
    assert plain_continuing != plain_closing, "other lines go to the end of the column"


def test_content_is_never_code():
    story = replace(ISSUE[1], title=HOSTILE[:110], text=[Paragraph(HOSTILE)], byline=HOSTILE[:60], photo=None)
    text = extract_printed_text(fit_to_one_page(story))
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
    layout = fit_to_one_page(story)

    assert layout.missing == ("U+2FFFD",)
    assert extract_printed_text(layout).count("〔U+2FFFD〕") == 64  # 3 in the title, 1 in the text, 60 in the byline


def test_a_long_piece_runs_on_where_it_has_to_and_is_refused_where_not():
    long_text = [Paragraph("这件事从提出来到办成，一共用了二十六天。" * 15) for _ in range(30)]  # 9,000 characters
    required_story = replace(ISSUE[0], text=long_text, must=True)
    other_stories = ISSUE[1:6]

    # A story that must be printed continues on the next page.
    layout = fit_stories_to_pages([required_story, *other_stories], pages=4, node_budget=200, fillers=FILLERS)
    assert_layout_is_valid(layout, [required_story, *other_stories])
    runs = [run for frame in list_frames(layout) for _column, _row, run in frame.text]
    assert ("（下转第2版）",) in {run.lines for run in runs if run.kind == "jump"}
    continuations = [frame for frame in layout.pages[1] if frame.part > 0]
    assert [frame.head.deck for frame in continuations] == [("（上接第1版）",)]

    # One that need not be printed is dropped.
    optional_story = replace(required_story, must=False)
    layout = fit_stories_to_pages([optional_story, *other_stories], pages=4, node_budget=200)
    assert [dropped.key for dropped in layout.dropped] == ["p0"]
    assert "请删减" in layout.dropped[0].reason

    # On two pages even the required story is dropped.
    layout = fit_stories_to_pages([required_story, ISSUE[1]], pages=2, node_budget=200)
    assert [dropped.key for dropped in layout.dropped] == ["p0"]


def test_no_continuation_is_printed_of_a_piece_whose_beginning_found_no_room():
    long_text = [Paragraph("这件事从提出来到办成，一共用了二十六天。" * 15) for _ in range(18)]  # 5,400 characters
    stories = [replace(story, text=long_text, must=True) for story in ISSUE[:3]]

    layout = fit_stories_to_pages(stories, pages=4, node_budget=1)

    assert_layout_is_valid(layout, stories)
    assert [dropped.key for dropped in layout.dropped] == ["p2", "p1"]
    assert "必登稿无法排入" in layout.dropped[1].reason


def test_too_many_pieces_leave_the_lightest_out():
    stories = generate_articles(20)
    layout = fit_stories_to_pages(stories, pages=2, node_budget=3000, fillers=FILLERS)

    assert_layout_is_valid(layout, stories)

    dropped_keys = {dropped.key for dropped in layout.dropped}
    optional_stories = [story for story in stories if not story.must]
    dropped_priorities = [story.priority for story in optional_stories if story.key in dropped_keys]
    placed_priorities = [story.priority for story in optional_stories if story.key not in dropped_keys]
    assert mean(dropped_priorities) < mean(placed_priorities)


def test_a_headline_of_sixty_characters_is_set_whole_and_named():
    title = "关于做好冬季取暖安全检查工作并请各楼栋居民互相提醒"
    title += "照看独居老人以及行动不便的邻居的第三次通知和办理情况的详细说明书"
    layout = fit_to_one_page(replace(ISSUE[1], title=title))

    headline = list_frames(layout)[0].head
    assert "".join(headline.lines) == title
    assert any(title[:5] in remark for remark in layout.remarks)


def test_a_headline_ends_its_lines_where_its_writer_did():
    story = replace(ISSUE[1], title="路灯修好了夜里\n不再怕")
    layout = fit_to_one_page(story)

    headline = list_frames(layout)[0].head
    assert headline.lines == ("路灯修好了夜里", "不再怕")


@pytest.mark.parametrize(
    ("story_count", "allowed_page_counts", "pages"), [(3, (1, 2, 4, 8), 1), (8, (1, 2, 4, 8), 2), (5, (2,), 2)]
)
def test_few_pieces_get_few_pages_and_larger_print(story_count, allowed_page_counts, pages):
    stories = generate_articles(story_count)
    layout = fit_to_fewest_pages(stories, allowed_page_counts, node_budget=300, fillers=FILLERS)
    assert_layout_is_valid(layout, stories)

    assert len(layout.pages) == pages
    assert layout.dropped == ()
    assert layout.white_percent < 3
    assert layout.grid.times > 1  # the factor by which the print is enlarged

    assert_lines_end_as_planned(layout)


def test_a_thin_month_gets_a_half_sheet_in_large_print_unless_two_pages_are_asked_for():
    text = [Paragraph("居民反映后，居委会用十九天修好了坡道。" * 3)]
    stories = [replace(story, text=text, link="", photo=None) for story in ISSUE[:3]]

    layout = fit_to_fewest_pages(stories, (1, 2, 4, 8), node_budget=1)
    assert_layout_is_valid(layout, stories)

    grid = layout.grid
    assert (round(grid.width * grid.times), round(grid.height * grid.times)) == (842, 595)  # A4 on its side
    assert grid.size * grid.times > 14
    assert (len(layout.pages), layout.dropped) == (1, ())
    assert layout.white_percent < 15
    assert_lines_end_as_planned(layout)

    grid = fit_to_fewest_pages(stories, (2,), node_budget=1).grid
    assert round(grid.height * grid.times) == 1191


def test_short_stories_fill_one_page_in_single_blocks_beside_their_photos():
    sentence = "居民反映后，居委会用十九天修好了坡道。"  # 19 characters
    texts = [[sentence * 6, "“总算能出门了。”——一位反映人"], [sentence * 3], [sentence * 10 + "反映人都说解决了。"]]
    stories = [
        replace(story, text=list(map(Paragraph, text)), link="") for story, text in zip(ISSUE, texts, strict=False)
    ]

    for layout in (fit_to_one_page(*stories), fit_to_fewest_pages(stories, (1, 2), node_budget=1)):
        assert_layout_is_valid(layout, stories)
        (page,) = layout.pages
        assert [len({column for column, _row, _run in frame.text}) for frame in page] == [1, 1, 1]
        assert page[0].photo.columns >= 3
        assert not collect_text_cells(page[0]) & collect_box_cells(page[0].photo)
        assert [run.kind for _column, _row, run in page[0].text] == ["text", "quote", "quote"]

    assert layout.white_percent < 10
    assert_lines_end_as_planned(layout)


def test_headings_never_stand_at_the_foot_of_a_column(layout):
    for frame in list_frames(layout):
        for (column, _, run), (next_column, _, _) in pairwise(frame.text):
            if run.kind == "head":
                assert column == next_column


@pytest.mark.parametrize(
    "data",
    [b"", b"GIF89a", draw_street_photo(1)[:300], draw_street_photo(1)[:20_000]],
    ids=["empty", "gif", "cut_early", "cut_late"],
)
def test_a_broken_photo_is_refused_in_words(data):
    with pytest.raises(BadSheet, match="照片"):
        Photo(data=data, alt="楼前", caption="楼前")


def test_a_photo_too_large_to_open_is_refused(monkeypatch):
    monkeypatch.setitem(story_module.MOST_PIXELS, "JPEG", 100)
    with pytest.raises(BadSheet, match="尺寸过大"):
        Photo(data=draw_street_photo(1), alt="楼前", caption="楼前")


def test_invalid_stories_and_pins_are_refused():
    with pytest.raises(BadSheet, match="编号"):
        fit_stories_to_pages([ISSUE[0], ISSUE[0]], pages=1)
    with pytest.raises(BadSheet, match="第 3 版"):
        fit_stories_to_pages(ISSUE, pages=2, pins={"p1": 3})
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
    layout = fit_stories_to_pages([ISSUE[0], story, *ISSUE[2:5]], pages=1, node_budget=200, fillers=FILLERS)
    frame = next(frame for frame in list_frames(layout) if frame.story.key == story.key)
    table_box = frame.photo  # a table takes the place of the photo

    assert frame.table
    assert table_box
    assert sum(frame.table.heights) < table_box.rows * layout.grid.pitch
    assert not collect_text_cells(frame) & collect_box_cells(table_box)

    _column, _row, last_run = frame.text[-1]
    assert last_run.kind == "code"

    text = extract_printed_text(layout)
    assert text.count("在草地边立四副晒衣架") == 4
    assert "GH-2026-000007-1" in text


def test_a_table_that_cannot_be_read_is_refused():
    story_with_photo = ISSUE[0]
    with pytest.raises(BadSheet, match="不能同时包含"):  # a story has a photo or a table, never both
        replace(story_with_photo, table=PROMISED)

    tones_for_one_row_only = ["good"]
    with pytest.raises(BadSheet, match="颜色"):
        Table(PROMISED.columns, PROMISED.rows, tones_for_one_row_only)

    # A cell may take at most four lines, and these 240 characters need more at any width.
    overfull_table = Table([Column("事", 1), Column("怎样了", 1)], [["换一盏声控灯" * 40, "好"]])
    layout = fit_to_one_page(ISSUE[0], replace(ISSUE[1], photo=None, table=overfull_table))

    # Of the reasons for dropping a story, only "its headline, photo or table (表格) fits no width" mentions a table.
    assert "表" in layout.dropped[0].reason
