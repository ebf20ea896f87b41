"""A brief: what is asked comes first, bars are as long as their figures, nothing is left out on long ones."""

import re

import pytest

from mulin.engines.typeset import BadSheet, Section, sheet
from tests.engines.typeset import sample_documents
from tests.engines.typeset.pdf_text import extract_pdf_text


def read_brief_text(piece):
    pdf = sheet("brief", piece).pdf
    return re.sub(r"\s", "", extract_pdf_text(pdf))


def test_the_order_is_title_asked_figures_evidence():
    sections = [
        Section("有多少", "figures", [["8", "件事，来自 15 位邻居。"]]),
        Section("在哪里", "bars", [["桂花新村社区", "6"], ["银杏里社区", "2"]]),
        Section("一步一步", "events", [["2026年3月2日", "第一次有人说起"]]),
        Section("试过什么", "tried", [["楼道灯", "物业：换灯，办完。"]]),
        Section("他们自己说的", "quotes", [["晚上不敢下楼", "窗口"]], note="本人同意"),
        Section("根据", "matters", [["GH-2026-000123-7", "楼道灯", "桂花新村社区", "3 次"]]),
    ]
    brief = sample_documents.brief(
        number="BG-2026-000002-7",
        title="老小区的楼道灯",
        asked="请区住建局办",
        answered="区住建局答复",
        answer="列入了。",
        sections=sections,
    )
    text = read_brief_text(brief)
    order = [
        "BG-2026-000002-7",
        "老小区的楼道灯",
        "请区住建局办",
        "列入了。",
        # One piece of each section follows. The text has no white space, so neighbouring cells run together.
        "8件事",  # the figure and its caption
        "6银杏",  # the value of the first bar and the label of the second
        "第一次",
        "换灯",
        "晚上不敢",
        "3次",
    ]

    positions = [text.index(part) for part in order]
    assert positions == sorted(positions)


def test_bars_are_shares_of_the_longest():
    rows = [["甲", "8"], ["乙", "2"], ["丙", "0"]]
    assert Section("在哪里", "bars", rows).content()["shares"] == [100, 25, 0]
    assert Section("在哪里", "bars", [["甲", "0"]]).content()["shares"] == [0]


def test_every_row_of_a_long_one_is_printed():
    rows = [[f"GH-2026-{number:06d}-7", f"第{number}件", "桂花新村社区", f"{number} 次"] for number in range(120)]
    printed = sheet("brief", sample_documents.brief(sections=[Section("根据", "matters", rows)]))
    text = re.sub(r"\s", "", extract_pdf_text(printed.pdf))

    assert printed.pages > 2
    assert all(f"第{number}件" in text for number in range(120))


@pytest.mark.parametrize(
    ("way", "rows"),
    [
        ("bars", [["甲", "多"]]),
        ("bars", [["甲"]]),
        ("matters", [["甲", "乙"]]),
        ("events", []),
        ("table", [["甲", "1"]]),
    ],
)
def test_rows_that_do_not_fit_their_way_are_refused(way, rows):
    with pytest.raises(BadSheet):
        Section("题", way, rows)


@pytest.mark.parametrize("changes", [{"title": ""}, {"ask": ""}, {"link": "mulin"}, {"phone": "x"}, {"number": "一"}])
def test_brief_with_an_invalid_field_is_refused(changes):
    with pytest.raises(BadSheet):
        sample_documents.brief(**changes)
