"""The papers of a meeting: posters, records, ballots, slips to speak.

Each builder of `sample_documents` returns a complete document about a meeting on parking, and its keywords replace
single fields. Expected words that a test does not pass in are those of the sample. Every poster has the day's check
code K7QM-2XPD-9R4T and the telephone number 0571-8800 1234. Every record is titled 桂花新村停车议事会会议纪要, and
has the number GH-2026-000123-7 and the fingerprint 0123456789ab. Text is mostly compared without its white space.
"""

import io
import re

import pytest
from PIL import Image

from mulin.engines.typeset import (
    BadSheet,
    Blank,
    Choice,
    Column,
    Face,
    Faces,
    Facts,
    Framed,
    Heading,
    Look,
    Paragraph,
    Point,
    Points,
    Signing,
    Space,
    Table,
    sheet,
)
from tests.engines.typeset import sample_documents
from tests.engines.typeset.pdf_text import extract_font_sizes, extract_pdf_text
from tests.engines.typeset.test_paper_sheets import measure_page_mm, read_sheet_text

VOTED = Table([Column("表决"), Column("人数")], [["赞成", "14"], ["反对", "3"]])


def is_in_order(text, *parts):
    positions = [text.index(part) for part in parts]
    return positions == sorted(positions)


@pytest.mark.parametrize(("paper", "size"), [("A4", (210, 297)), ("A3", (297, 420))])
def test_a_notice_says_what_when_where_who_and_how_on_one_page(paper, size):
    printed = sheet("poster", sample_documents.poster(paper=paper))

    assert printed.pages == 1
    assert printed.missing == ()
    assert measure_page_mm(printed.pdf) == size

    text = re.sub(r"\s", "", extract_pdf_text(printed.pdf))
    kind_and_title = ("民生恳谈会", "车怎么停")
    when_where_and_who = ("晚上7:00", "二楼会议室", "郑某")
    numbered_agenda = ("1消防通道", "2晚上外来")  # each item's number, and then the start of its text
    rule_for_speaking = "每人两次"
    assert is_in_order(text, *kind_and_title, *when_where_and_who, *numbered_agenda, rule_for_speaking)
    assert "当日校验码K7QM-2XPD-9R4T" in text
    assert "0571-88001234" in text
    assert "扫码看这个会：http://mulin.example" in text


def test_when_and_where_are_the_largest_words_below_the_title():
    facts = [("时间", "七点")]

    def list_sizes(*, large):
        poster = sample_documents.poster(blocks=[Facts(facts, large=large)], title="车")
        pdf = sheet("poster", poster).pdf
        return sorted(extract_font_sizes(pdf))

    large_sizes = list_sizes(large=True)
    plain_sizes = list_sizes(large=False)

    large_fact_size = pytest.approx(21 * 1.3)  # 1.3 times the body's 21 points
    *_, size_below_title, _title_size = large_sizes
    assert size_below_title == large_fact_size
    assert large_fact_size not in plain_sizes


def test_a_poster_is_set_as_large_as_its_page_allows_and_a_long_one_runs_on():
    def find_body_size(repeats):
        poster = sample_documents.poster(blocks=[Paragraph("车位。" * repeats)])
        sizes = extract_font_sizes(sheet("poster", poster).pdf)
        return max(size for size in sizes if size < 22)  # the body is set in 21 points at most

    assert find_body_size(repeats=20) == 21
    assert find_body_size(repeats=260) < 19

    printed = sheet("poster", sample_documents.poster(blocks=[Paragraph("车位不够。" * 900)]))
    text = extract_pdf_text(printed.pdf)
    assert printed.pages > 1
    assert text.count("K7QM-2XPD-9R4T") == printed.pages
    assert text.count("（续）") == printed.pages - 1


@pytest.mark.parametrize("sentences", [1, 4, 7])
def test_contact_poster_with_a_community_mark_fits_one_page(sentences: int):
    mark = '<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 48 48"><rect width="48" height="48"/></svg>'
    look = Look(main="#704000", tint="#f4ead9", gold="#f0c674", mark=mark, reversed=mark)
    hours = ["000-0000-0102", "周一到周五 8:30-17:00"]
    people = [Face("桂明月", "社工", hours), Face("纪文竹", "网格员", hours), Face("贺敏", "您的帮扶人", hours[:1])]
    contacts = Faces(people)
    duty_phone = Facts([("社区值班", "000-0000-0102")], large=True)
    paragraph = Paragraph("来帮忙的人。" * sentences)
    poster = sample_documents.poster(title="有事找谁", blocks=[contacts, duty_phone, paragraph])

    printed = sheet("poster", poster, look=look)

    assert printed.pages == 1


def test_a_result_gives_the_decision_the_figures_and_who_does_what_by_when():
    text = read_sheet_text("poster", sample_documents.result_poster())
    decision_and_majority = ("通过：划出四十个车位", "过半数是10人")
    votes = ("赞成14", "反对3", "弃权1")
    duty_and_deadline = ("划车位线", "12月20日")
    assert is_in_order(text, *decision_and_majority, *votes, *duty_and_deadline)


def test_contacts_show_a_photo_or_the_first_character_of_their_name():
    photo = io.BytesIO()
    Image.new("RGB", (60, 60), "tan").save(photo, "JPEG")
    people = [Face("林小桂", "社工", ["000-0001", "周一到周五"], photo.getvalue()), Face("王桂芳", "楼组长")]
    poster = sample_documents.poster(blocks=[Faces(people)])

    printed = sheet("poster", poster)
    text = re.sub(r"\s", "", extract_pdf_text(printed.pdf))

    assert is_in_order(text, "林小桂社工", "000-0001", "周一到周五", "王王桂芳楼组长")
    assert b"/Subtype /Image" in printed.pdf or b"/Subtype/Image" in printed.pdf


def test_what_was_promised_stands_beside_what_was_done():
    text = read_sheet_text("poster", sample_documents.promises_poster())
    column_heads = ("我们答应的", "做到了没有")
    kept_promise = ("划车位线", "做到了，12月18日")
    overdue_promise = ("装道闸", "还没做，晚了5天")
    assert is_in_order(text, *column_heads, *kept_promise, *overdue_promise)


def test_minutes_have_the_form_of_minutes():
    printed = sheet("record", sample_documents.minutes())
    text = re.sub(r"\s", "", extract_pdf_text(printed.pdf))

    assert printed.pages == 1
    assert is_in_order(
        text,
        "会议纪要",
        "时间",
        "地点",
        "主持",
        "记录",
        "应到",
        "实到",
        "列席",
        "缺席",
        "议题",
        "一、消防通道",
        "赞成的人说",
        "反对的人说",
        "动议1",
        "决议：",
        "异议",
        "签名",
    )
    assert "纪要的指纹0123456789ab" in text


def test_a_long_record_has_its_name_and_its_fingerprint_on_every_page():
    printed = sheet("record", sample_documents.record(blocks=[Paragraph("有人说车位不够。" * 600)]))
    text = re.sub(r"\s", "", extract_pdf_text(printed.pdf))

    assert printed.pages > 2
    assert text.count("0123456789ab") == printed.pages
    assert text.count("会议纪要GH-2026-000123-7") == printed.pages
    assert f"第{printed.pages}页，共{printed.pages}页" in text


def test_a_row_to_write_in_is_as_high_as_asked():
    def count_pages(row_mm):
        table = Table([Column("票"), Column("张数")], [["赞成", ""]] * 8, row_mm=row_mm)
        return sheet("record", sample_documents.record(blocks=[table])).pages

    assert count_pages(row_mm=0) == 1
    assert count_pages(row_mm=60) == 3


def test_a_row_to_write_in_grows_round_a_long_text():
    # Ten rows of 12 mm would fit on one page. They need a second only if each grows to hold its name of 36 characters.
    table = Table([Column("姓名"), Column("票", share=3)], [["买买提" * 12, ""]] * 10, row_mm=12)

    printed = sheet("record", sample_documents.record(blocks=[table]))

    assert printed.pages == 2


def test_eight_ballots_to_a_page_each_like_the_other():
    printed = sheet("ballot", [sample_documents.ballot()] * 21)
    text = re.sub(r"\s", "", extract_pdf_text(printed.pdf))

    assert printed.pages == 3
    assert measure_page_mm(printed.pdf) == (210, 297)
    assert text.count("划出四十个车位") == text.count("赞成反对弃权") == text.count("表决票") == 21

    # A serial number could identify the voter, so a ballot has no field for one.
    with pytest.raises(TypeError):
        sample_documents.ballot(serial="7")


@pytest.mark.parametrize("motion", ["车" * 240, sample_documents.ENGLISH * 3, "W" * 240])
def test_the_longest_motion_stays_on_its_ballot(motion):
    long_ballot = sample_documents.ballot(
        motion=motion, community=sample_documents.ENGLISH, meeting=sample_documents.ENGLISH, options=["同意这样划"] * 6
    )
    printed = sheet("ballot", [long_ballot] * 8)

    assert printed.pages == 1

    motion_without_spaces = re.sub(r"\s", "", motion)
    assert read_sheet_text("ballot", long_ballot).count(motion_without_spaces) == 1


def test_four_slips_to_speak_to_a_page_each_with_its_number():
    printed = sheet("small_form", [sample_documents.small_form(serial=str(serial)) for serial in range(1, 6)])
    text = re.sub(r"\s", "", extract_pdf_text(printed.pdf))

    assert printed.pages == 2
    assert all(f"发言条{serial}" in text for serial in range(1, 6))
    assert text.count("我要赞成反对提问") == 5


@pytest.mark.parametrize("lines", [1, 9])
def test_a_full_slip_stays_on_its_quarter(lines):
    full_form = sample_documents.small_form(
        fields=[Blank("想说的话", lines)],
        rule=sample_documents.ENGLISH + "每人两次。" * 6,
        community=sample_documents.ENGLISH,
    )

    assert sheet("small_form", [full_form] * 4).pages == 1


@pytest.mark.parametrize(
    "blocks",
    [
        [],
        ["文字"],  # a bare string is no block
        [Heading("")],
        [Space("画", 30)],  # nor is a `Space`, which is a field of a form: a frame 30 mm high to draw in
    ],
)
def test_invalid_blocks_are_refused(blocks):
    with pytest.raises(BadSheet):
        sample_documents.poster(blocks=blocks)
    with pytest.raises(BadSheet):
        sample_documents.record(blocks=blocks)


@pytest.mark.parametrize(
    "build_invalid",
    [
        lambda: Facts([("", "七点")]),  # no label
        lambda: Facts([]),
        lambda: Points([]),
        lambda: Point(""),
        lambda: Framed("车", tone="loud"),  # the tones are "good", "plain" and "warm"
        lambda: Framed(" "),
        lambda: Signing([]),
        lambda: Faces([]),
        lambda: Face("", "社工"),  # no name
        lambda: Face("林小桂", "社工", ["一", "二", "三", "四", "五"]),  # at most 4 lines
        lambda: Table([Column("甲")], []),  # no rows
        lambda: Table([Column("甲")], [["一", "二"]]),  # two cells for one column
        lambda: Table([Column("甲")], [["一"]], row_mm=500),  # a row is at most 120 mm high
        lambda: Table([Column("甲", share=0)], [["一"]]),  # no share of the width
        lambda: Table([Column("")], [["一"]]),
        lambda: sample_documents.poster(paper="A5"),  # only A4 and A3
        lambda: sample_documents.poster(kind=""),
        lambda: sample_documents.poster(day_code="不是码"),  # a code has no Chinese characters
        lambda: sample_documents.record(link="mulin"),  # no URL
        lambda: sample_documents.ballot(motion="车" * 241),  # at most 240 characters
        lambda: sample_documents.ballot(motion=""),
        lambda: sample_documents.ballot(options=["赞成"]),  # at least 2 options
        lambda: sample_documents.ballot(options=["赞成", ""]),
        lambda: sample_documents.small_form(fields=[]),
        lambda: sample_documents.small_form(fields=[Space("画", 30)]),  # only `Blank` and `Choice` are allowed
        lambda: sample_documents.small_form(fields=[Blank("话", lines=10)]),  # at most 9 lines
        lambda: sample_documents.small_form(fields=[Choice("我要", ["一句很长很长的话"] * 5)]),  # at most 26 characters
        lambda: sample_documents.small_form(serial="第七"),  # a code has no Chinese characters
    ],
)
def test_invalid_or_oversized_content_is_refused(build_invalid):
    with pytest.raises(BadSheet):
        build_invalid()


@pytest.mark.parametrize(
    ("name", "piece", "english", "chinese"),
    [
        ("poster", sample_documents.poster, "Requestsandenquiries:call", "咨询或反映问题"),
        ("record", sample_documents.record, ",phone", "电话"),
    ],
)
def test_the_words_of_the_foot_come_in_english(name, piece, english, chinese):
    english_text = read_sheet_text(name, piece(english=True))
    chinese_text = read_sheet_text(name, piece())

    assert english in english_text
    assert chinese not in english_text
    assert chinese in chinese_text


def test_a_vote_is_printed_whole_wherever_it_stands():
    blocks = [Paragraph("有人说车位不够。" * 40), VOTED] * 4
    text = read_sheet_text("poster", sample_documents.poster(blocks=blocks))
    assert text.count("赞成14反对3") == 4
