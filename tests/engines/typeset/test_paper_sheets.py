"""Notices, large print, cards, letters, lists and forms: what each one promises.

Each builder of `sample_documents` returns a complete document, and its keywords replace single fields. Expected words
that a test does not pass in are those of the sample:

- All have the telephone number 0571-8800 1234, and the notice has the day's check code K7QM-2XPD-9R4T.
- The large print has three steps: 登记了 (done on 11月20日), 正在换灯 (under way) and 请您评一评 (still to come).
- The card has the token 7QK4M2XPD9R4T8WN, and the letter the PIN 408 215.
- The list has the columns 门牌, 姓名 and 电话.
- The form has the code F-7QK4 and is handed in at 居委会一楼的意见箱. Its first field is 您说的事, its third allows
  several answers, and its fourth is 画个图.
"""

import re

import pytest

from mulin.engines.typeset import (
    BadSheet,
    Bars,
    Blank,
    Choice,
    Column,
    Heading,
    Paragraph,
    Signing,
    Space,
    Step,
    Steps,
    Table,
    sheet,
)
from tests.engines.typeset import sample_documents
from tests.engines.typeset.pdf_text import extract_font_sizes, extract_pdf_text

MEDIA = re.compile(rb"/MediaBox\[0 0 ([\d.]+) ([\d.]+)\]")


def measure_page_mm(pdf):
    size_in_points = MEDIA.search(pdf).groups()
    return tuple(round(float(points) * 25.4 / 72) for points in size_in_points)  # 72 points are an inch


def read_sheet_text(name, piece):
    """Return the text of the printed piece without any white space."""
    pdf = sheet(name, piece).pdf
    return re.sub(r"\s", "", extract_pdf_text(pdf))


def test_notice_carries_the_days_code_and_the_telephone_on_every_page():
    long_notice = sample_documents.notice(paragraphs=["十二月一日起换灯。" * 200])
    printed = sheet("notice", long_notice)
    text = extract_pdf_text(printed.pdf)

    assert printed.pages > 1
    assert text.count("K7QM-2XPD-9R4T") == printed.pages
    assert text.count("1234") == printed.pages  # the end of the telephone number
    assert text.count("（续）") == printed.pages - 1


def test_notice_comes_on_two_papers_and_keeps_its_title_lines():
    a4_sheet = sheet("notice", sample_documents.notice())
    assert measure_page_mm(a4_sheet.pdf) == (210, 297)

    a3_notice = sample_documents.notice(paper="A3", title="换灯\n请大家来", community=sample_documents.ENGLISH)
    a3_sheet = sheet("notice", a3_notice)
    assert measure_page_mm(a3_sheet.pdf) == (297, 420)
    assert a3_sheet.pages == 1


def test_notice_of_one_page_is_set_as_large_as_the_page_allows():
    """Under a title as long as the sample's, the body takes the largest size that fits, from 32 points down to 13."""

    def read_font_sizes(*, sentences):
        printed = sheet("notice", sample_documents.notice(paragraphs=["灯要换。" * sentences]))
        assert printed.pages == 1
        return set(extract_font_sizes(printed.pdf))

    short_notice_sizes = read_font_sizes(sentences=12)
    long_notice_sizes = read_font_sizes(sentences=120)

    # The PDF does not say which size is the body's, but it is among those that only one of the two notices uses.
    only_in_short_notice = short_notice_sizes - long_notice_sizes
    only_in_long_notice = long_notice_sizes - short_notice_sizes
    assert 32 in only_in_short_notice
    assert 13 <= min(only_in_long_notice) <= 20


def test_a_letter_to_somebody_who_sees_badly_is_large_however_long_it_is():
    words = ["楼道里没有灯。" * 60]
    usual_letter = sheet("letter", sample_documents.letter(paragraphs=words, large=False))
    large_letter = sheet("letter", sample_documents.letter(paragraphs=words, large=True))

    assert 20 in extract_font_sizes(large_letter.pdf)
    usual_sizes = set(extract_font_sizes(usual_letter.pdf))
    assert max(usual_sizes - {30}) < 20  # the code in its box is set in 30 points
    assert large_letter.pages > 1


def test_large_print_never_sets_the_words_under_twenty_points():
    blocks = [Heading("您说的事"), Paragraph("楼道里没有灯。" * 30), Steps([Step("修", "明天", "now")])]
    pdf = sheet("large_print", sample_documents.large_print(blocks=blocks)).pdf
    small_sizes = {size for size in extract_font_sizes(pdf) if size < 20}

    assert small_sizes <= {10, 11, 12, 13, 14, 15}  # the foot: whose paper it is, the page, the words beside the number
    assert {size for size in extract_font_sizes(pdf) if size >= 20}


def test_large_print_lines_of_a_list_are_no_steps():
    steps = Steps([Step("捐了半小时", "三月五日", "line")])

    text = read_sheet_text("large_print", sample_documents.large_print(blocks=[steps]))

    assert "捐了半小时三月五日" in text
    assert "已完成" not in text


def test_large_print_says_in_words_how_far_each_step_is():
    text = read_sheet_text("large_print", sample_documents.large_print())
    assert "登记了已完成，11月20日" in text
    assert "正在换灯当前" in text
    assert "请您评一评后续" in text


@pytest.mark.parametrize(
    "changes",
    [
        {"points": 18},
        {"points": 60},
        {"blocks": []},
        {"blocks": ["文字"]},
        {"blocks": [Steps([Step("修", "", "later")])]},
        {"blocks": [Heading("")]},
    ],
)
def test_large_print_with_an_invalid_field_is_refused(changes):
    with pytest.raises(BadSheet):
        sample_documents.large_print(**changes)


def test_cards_are_ten_to_a_page():
    cards = [sample_documents.card(name=f"邻居{number}") for number in range(11)]
    printed = sheet("card", cards)
    text = re.sub(r"\s", "", extract_pdf_text(printed.pdf))

    assert printed.pages == 2
    assert measure_page_mm(printed.pdf) == (210, 297)
    assert all(f"邻居{number}" in text for number in range(11))


def test_card_never_carries_a_pin_or_its_token_in_words():
    with pytest.raises(TypeError):
        sample_documents.card(pin="408215")
    assert "7QK4M2XPD9R4T8WN" not in read_sheet_text("card", sample_documents.card())


def test_card_says_what_kind_it_is():
    assert "爱心储蓄卡" in read_sheet_text("card", sample_documents.card(title="爱心储蓄卡"))
    assert "邻里卡" in read_sheet_text("card", sample_documents.card())


def test_card_holds_a_name_of_sixty_and_refuses_more():
    long_name = sample_documents.SIXTY[:60]
    card = sample_documents.card(name=long_name, community=sample_documents.ENGLISH)
    assert re.sub(r"\s", "", long_name) in read_sheet_text("card", card)

    with pytest.raises(BadSheet):
        sample_documents.card(name="王" * 61)


def test_letter_carries_the_pin_in_a_box_and_never_in_its_title():
    pdf = sheet("letter", sample_documents.letter()).pdf
    assert "408215" in re.sub(r"\s", "", extract_pdf_text(pdf))

    metadata = re.search(rb"<x:xmpmeta.*?</x:xmpmeta>", pdf, re.DOTALL).group()
    # The title is in the metadata. The generated DocumentID is left out, as it could contain 408 by chance.
    before_document_id, _, _ = metadata.partition(b"DocumentID")
    assert b"408" not in before_document_id


@pytest.mark.parametrize(
    "changes",
    [
        {"code_label": ""},
        {"code": ""},
        {"code": "4082;15"},
        {"recipient": []},
        {"recipient": ["行"] * 7},
        {"signature": "张敏"},
        {"paragraphs": [1]},
        {"greeting": " "},
    ],
)
def test_letter_with_an_invalid_field_is_refused(changes):
    with pytest.raises(BadSheet):
        sample_documents.letter(**changes)


def test_list_repeats_its_head_and_numbers_its_rows():
    rows = [[f"{number}幢", "王桂芳", sample_documents.PHONE] for number in range(1, 101)]
    printed = sheet("list", sample_documents.list_sheet(rows=rows, total=["合计", "100户", ""]))
    text = re.sub(r"\s", "", extract_pdf_text(printed.pdf))

    assert printed.pages > 2
    assert text.count("序号门牌姓名电话") == printed.pages
    assert "100100幢王桂芳" in text  # row 100, then its door 100幢
    assert "合计100户" in text
    assert f"第{printed.pages}页，共{printed.pages}页" in text


def test_landscape_list_has_blank_rows_to_sign():
    printed = sheet("list", sample_documents.list_sheet(rows=[], blank_rows=12, row_mm=14, lying=True))
    assert measure_page_mm(printed.pdf) == (297, 210)
    assert "12" in extract_pdf_text(printed.pdf)  # the number of the last row


def test_list_carries_a_code_to_scan_where_it_has_an_address():
    linked_list = sample_documents.list_sheet(link="http://mulin.example/m/7", scan="扫卡签到")
    plain_list = sample_documents.list_sheet()

    assert "扫卡签到" in read_sheet_text("list", linked_list)
    assert sheet("list", linked_list).pdf != sheet("list", plain_list).pdf

    with pytest.raises(BadSheet):
        sample_documents.list_sheet(link="不是网址")


def test_list_takes_a_cell_longer_than_a_page():
    printed = sheet("list", sample_documents.list_sheet(rows=[["话" * 2_000, "", ""]]))
    assert printed.pages > 1
    assert extract_pdf_text(printed.pdf).count("话") > 1_990


def test_list_columns_fill_the_page():
    widths = sample_documents.list_sheet().widths_mm()
    assert sum(widths) == pytest.approx(174 - 12)  # the printable width, less the column of row numbers


@pytest.mark.parametrize(
    "changes",
    [
        {"columns": []},
        {"columns": [Column("甲")] * 13},
        {"columns": [Column("甲", share=0)]},
        {"rows": [["只有一格"]]},
        {"rows": []},
        {"rows": ["一幢二"]},
        {"total": ["一格"]},
        {"row_mm": 2},
        {"blank_rows": -1},
    ],
)
def test_list_with_an_invalid_field_is_refused(changes):
    with pytest.raises(BadSheet):
        sample_documents.list_sheet(**changes)


def test_form_numbers_its_fields_and_says_where_it_goes():
    text = read_sheet_text("form", sample_documents.form())

    assert "1您说的事" in text  # the field's number, and then its label
    assert "4画个图" in text
    assert "可多选" in text
    assert "填好后：投进居委会一楼的意见箱。" in text
    assert text.count("F-7QK4") == 2  # below the code to scan, and in the foot


@pytest.mark.parametrize(
    "fields",
    [
        [],
        [Blank("")],
        [Blank("甲", lines=0)],
        [Choice("甲", [])],
        [Choice("甲", [""])],
        [Space("甲", 500)],
        ["姓名"],
    ],
)
def test_form_with_invalid_fields_is_refused(fields):
    with pytest.raises(BadSheet):
        sample_documents.form(fields=fields)


def test_form_runs_over_pages_with_its_foot_on_each():
    fields = [Blank(f"第{number}问", lines=3) for number in range(20)]

    printed = sheet("form", sample_documents.form(fields=fields))

    assert printed.pages > 2
    assert extract_pdf_text(printed.pdf).count("填好后") == printed.pages


@pytest.mark.parametrize(
    ("name", "piece", "english", "chinese"),
    [
        ("large_print", sample_documents.large_print, "ReferencenumberGH-2026", "编号"),
        ("form", sample_documents.form, "Handthisinat:", "填好后"),
        ("card", sample_documents.card, "Found?Pleasereturnit", "捡到请交社区"),
        ("letter", sample_documents.letter, "From:", "寄"),
        ("list", sample_documents.list_sheet, ",phone", "序号"),
    ],
)
def test_english_documents_have_no_chinese_labels(name, piece, english, chinese):
    english_text = read_sheet_text(name, piece(english=True))
    chinese_text = read_sheet_text(name, piece())

    assert english in english_text
    assert chinese not in english_text
    assert chinese in chinese_text
    assert english not in chinese_text


@pytest.mark.parametrize(("name_count", "kept_with_signatures"), [(11, "第3次投票"), (46, "这次投票有效")])
def test_a_poster_that_runs_on_keeps_tables_with_their_headings_and_signatures_with_words(
    name_count, kept_with_signatures
):
    """The poster has three votes. Each is a heading, an introduction, a table and the closing words 这次投票有效.

    `name_count` is the length of the first table, and serves only to move the page breaks:

    - With 11 names, a break falls at the third vote. Its heading must be on the last page, with its table.
    - With 46, a break falls after the third table. The signatures (监票人) must not stand alone on the last page,
      so the two paragraphs before them are there too.
    """
    blocks = []
    for vote, row_count in enumerate((name_count, 2, 2), start=1):
        table = Table([Column("姓名"), Column("赞成")], [["王", "3"]] * row_count)
        blocks += [Heading(f"第{vote}次投票"), Paragraph("有选举权的" * 12), table, Paragraph("这次投票有效" * 16)]
    blocks += [Paragraph("退出的：周审"), Signing(["监票人", "主持人"])]
    poster = sample_documents.poster(kind="选举结果公告", blocks=blocks, paper="A3", dense=True)

    text = read_sheet_text("poster", poster)

    # Every page has the heading, and every page after the first is marked （续）.
    assert text.count("选举结果公告") == text.count("（续）") + 1
    _, _, last_page = text.rpartition("（续）")
    assert re.search(f"{kept_with_signatures}.*监票人", last_page)


def test_a_record_that_residents_fill_in_is_in_large_print():
    record = sample_documents.record(blocks=[Paragraph("每行只打一个勾。")], size=16)

    printed = sheet("record", record)

    assert 16 in extract_font_sizes(printed.pdf)


@pytest.mark.parametrize("name", ["brief", "letter", "list_sheet", "record", "volume"])
def test_the_public_hotline_does_not_pass_for_the_senders_telephone(name):
    document = getattr(sample_documents, name)(phone="12345")
    pdf = sheet(name.removesuffix("_sheet"), document).pdf
    text = "".join(extract_pdf_text(pdf).split())

    assert "政务服务热线12345" in text
    assert "电话12345" not in text


@pytest.mark.parametrize("note", ["", "314 份答了这题"])
def test_a_chart_has_at_most_60_bars(note: str) -> None:
    Bars([("收", 1, "")] * 60, note)
    with pytest.raises(BadSheet, match="最多 60 条，当前为 61 条"):
        Bars([("收", 1, "")] * 61, note)


def test_a_chart_without_bars_needs_a_note() -> None:
    Bars([], "答的人太少，不显示。")
    with pytest.raises(BadSheet, match="不能为空"):
        Bars([])
