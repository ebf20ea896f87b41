"""The receipt for a report (登记回执): public above the fold, secret below it.

The slip is folded up along a dotted line, so that the flap below the line hides the secret. From the top, it has:

    number       the report's number, in the public part
    public-end   the end of the public part
    band         the start of a strip that the folded flap may cover; it only says what the secret is for
    fold         the dotted line
    secret       the secret, on the flap

`slip()` returns a sample with the secret 7KQ4M2XP. It was heard on 20 November 2026 and recorded on 24 November
(`DAY`), and an answer is promised by Thursday, 3 December. Its keywords replace single fields.
"""

import re
from datetime import date

import pytest

from mulin.engines.typeset import BadSheet, marks, sheet
from tests.engines.typeset.pdf_text import extract_pdf_colours, extract_pdf_text
from tests.engines.typeset.sample_documents import COMMUNITY, DAY, ENGLISH, SIXTY, slip

LONGEST = {
    "community": ENGLISH,
    "about": "楼道夜里没有灯，老人上楼看不见台阶，" * 3,
    "next_step": "社区先上门看一看，再定由谁来办，" * 5,
    "hours": "工作日 8:30–17:30，周六 9:00–12:00，有人接",
    "phone": "0571-8800 1234 转 80012",
    "handed_to": "桂花新村西区12345号楼10单元10203室 " + SIXTY,
    "link": "http://mulin.example/t/" + "x" * 60,
    "reissued": True,
    "door": "桂花新村西区12345号楼10单元10203室",
}
LONGEST["about"] = LONGEST["about"][:60]
LONGEST["next_step"] = LONGEST["next_step"][:80]


def measure_mark_heights(receipt):
    """Return how far each named mark lies below the top of the slip, in points."""
    return {mark["name"]: mark["y"] for mark in marks("slip", receipt)}


def read_slip_text(receipt):
    return extract_pdf_text(sheet("slip", receipt).pdf)


@pytest.mark.parametrize("paper", ["roll", "A5"])
@pytest.mark.parametrize("changes", [{}, LONGEST], ids=["plain", "longest"])
def test_the_secret_is_below_the_fold_and_covered_when_folded(paper, changes):
    mark_heights = measure_mark_heights(slip(paper=paper, **changes))
    assert (
        mark_heights["number"]
        < mark_heights["public-end"]
        <= mark_heights["band"]
        < mark_heights["fold"]
        < mark_heights["secret"]
    )

    # Folded up, the secret comes to lie as far above the fold as it was below it. That must be within the band.
    secret_below_fold = mark_heights["secret"] - mark_heights["fold"]
    band_height = mark_heights["fold"] - mark_heights["band"]
    assert band_height > secret_below_fold


@pytest.mark.parametrize("paper", ["roll", "A5"])
@pytest.mark.parametrize("changes", [{}, LONGEST], ids=["plain", "longest"])
def test_folded_up_the_paper_below_the_fold_covers_only_the_band(paper, changes):
    receipt = slip(paper=paper, **changes)
    mark_heights = measure_mark_heights(receipt)
    # The mark is at the top of a line of text, and the dotted line runs through the middle of that text.
    fold_text_points = 9.5
    fold = mark_heights["fold"] + fold_text_points / 2
    pdf = sheet("slip", receipt).pdf
    media_box = re.search(rb"/MediaBox\[0 0 [\d.]+ (?P<height>[\d.]+)\]", pdf)
    page_height = float(media_box["height"])

    flap_height = page_height - fold
    band_height = fold - mark_heights["band"]
    assert flap_height <= band_height


def test_the_door_stands_outside_the_fold():
    receipt = slip(door="3幢201")
    mark_heights = measure_mark_heights(receipt)

    assert mark_heights["door"] < mark_heights["public-end"]
    assert "送到：3幢201" in read_slip_text(receipt).replace(" ", "")


def test_the_secret_stands_in_two_groups_and_nowhere_else():
    text = read_slip_text(slip())
    assert "7KQ4" in text
    assert "M2XP" in text
    assert text.count("7KQ4") == 1
    assert text.count("M2XP") == 1


def test_the_secret_is_not_in_the_link_or_the_title():
    pdf = sheet("slip", slip()).pdf
    assert "7KQ4".encode("utf-16-be") not in pdf
    assert b"7KQ4" not in pdf


@pytest.mark.parametrize(("paper", "pages"), [("roll", 5), ("A5", 3)])
def test_a_stack_is_one_print_run(paper, pages):
    receipts = [slip(paper=paper, number=f"GH-2026-{serial:06d}-7") for serial in range(5)]
    printed = sheet("slip", receipts)

    assert printed.pages == pages

    text = extract_pdf_text(printed.pdf)
    assert all(text.count(f"GH-2026-{serial:06d}-7") >= 1 for serial in range(5))


def test_the_promise_is_in_plain_words():
    text = read_slip_text(slip())

    assert "最迟" in text
    assert "12月3日" in text
    assert "星期四" in text
    assert "前答复您" in text
    assert "2026年11月20日收到，11月24日登记" in text


@pytest.mark.parametrize("paper", ["roll", "A5"])
def test_a_slip_without_a_day_for_the_answer_promises_none(paper):
    text = read_slip_text(slip(answer_by=None, next_step="", paper=paper, english=True))

    assert "最迟" not in text
    assert "前答复您" not in text
    assert "Receipt" in text


def test_a_promise_in_the_next_year_names_the_year():
    receipt = slip(answer_by=date(2027, 1, 4))
    assert "2027年1月4日" in read_slip_text(receipt)


def test_heard_and_recorded_on_one_day_is_said_once():
    assert "2026年11月24日收到并登记" in read_slip_text(slip(heard=DAY))


def test_a_replacement_says_so():
    assert "补发" in read_slip_text(slip(reissued=True))
    assert "补发" not in read_slip_text(slip())


def test_the_thermal_slip_is_black_only():
    """No colour operator may reach a printer that has no colour: every colour set is one grey value or black."""
    black_and_white = {b"0", b"1", b"0 0 0", b"1 1 1"}  # as grey values and as RGB
    roll_pdf = sheet("slip", slip(paper="roll", **LONGEST)).pdf
    a5_pdf = sheet("slip", slip(paper="A5")).pdf

    assert extract_pdf_colours(roll_pdf) <= black_and_white
    assert not extract_pdf_colours(a5_pdf) <= black_and_white


@pytest.mark.parametrize(
    "changes",
    [
        {"number": ""},
        {"number": "GH-2026-#1"},
        {"secret": "7KQ4M2X"},
        {"secret": "7KQ4 M2X"},
        {"community": " \u200b"},
        {"community": "社" * 121},
        {"phone": "请打电话"},
        {"link": "javascript:alert(1)"},
        {"link": "http://mulin.example/" + "x" * 300},
        {"paper": "A6"},
        {"recorded": date(2026, 11, 1)},  # before it was heard
        {"answer_by": date(2026, 11, 23)},  # before it was recorded
        {"about": None},
    ],
)
def test_receipt_with_an_invalid_field_is_refused(changes):
    with pytest.raises(BadSheet):
        slip(**changes)


def test_the_refusal_names_the_field():
    with pytest.raises(BadSheet, match="电话") as caught:
        slip(phone="")
    assert caught.value.field == "电话"
    assert slip(community=COMMUNITY).community == COMMUNITY


@pytest.mark.parametrize("paper", ["roll", "A5"])
@pytest.mark.parametrize("changes", [{}, LONGEST], ids=["plain", "longest"])
def test_english_is_added_to_a_slip_and_moves_nothing_over_the_fold(paper, changes):
    receipt = slip(paper=paper, english=True, **changes)
    text = read_slip_text(receipt)
    chinese_text = read_slip_text(slip(paper=paper, **changes))

    assert "3Dec2026" in text.replace(" ", "")
    assert "查询码（请保密）" in text
    assert "keep private" not in chinese_text

    mark_heights = measure_mark_heights(receipt)
    assert (
        mark_heights["number"]
        < mark_heights["public-end"]
        <= mark_heights["band"]
        < mark_heights["fold"]
        < mark_heights["secret"]
    )
