"""Article markup: parsing, formatting, storing and comparing."""

from __future__ import annotations

import pytest
from hypothesis import given
from hypothesis import strategies as st

from mulin.apps.press.rules.article_markup import MarkupVocabulary, format_article_markup, parse_article_markup
from mulin.apps.press.rules.blocks import (
    Facts,
    LiveFigure,
    Paragraph,
    Picture,
    Points,
    Quote,
    dump_article_blocks,
    load_article_blocks,
)
from mulin.core.forms.text_diff import diff_texts
from mulin.core.refusals import Refusal

VOCABULARY = MarkupVocabulary(
    figures={"反映人说解决了的事": "solved", "开过的会": "meetings"},
    places={"桂花新村社区": "BG/GH/", "百果街道": "BG/"},
    default_place="BG/GH/",
)
MARKUP_FRAGMENTS = st.sampled_from(
    ["【", "】", "小标题", "引语", "照片1", "时间", "· ", "- ", "——", "灯亮了。", "𠮷", "　", " ", "\n", "a"]
)


def test_a_page_of_notes_becomes_blocks() -> None:
    markup = """
    　　三幢的灯坏了两个月。
    【引语】我晚上敢下楼了。——王奶奶
    · 物业买灯
    · 邻居扶梯子
    【照片1】灯亮了
    【时间】星期三下午两点
    【地点】三幢门口
    【数字】反映人说解决了的事，百果街道，2026年11月1日到2026年11月30日
    """

    assert parse_article_markup(markup, VOCABULARY) == (
        Paragraph("三幢的灯坏了两个月。"),
        Quote("我晚上敢下楼了。", "王奶奶"),
        Points(("物业买灯", "邻居扶梯子")),
        Picture(1, "灯亮了"),
        Facts((("时间", "星期三下午两点"), ("地点", "三幢门口"))),
        LiveFigure("solved", "BG/", "2026-11-01", "2026-11-30"),
    )


@pytest.mark.parametrize(("title", "code"), [("听到的民声", "heard"), ("借出书和东西的次数", "loans")])
def test_former_title_of_a_figure_is_still_read(title: str, code: str) -> None:
    vocabulary = MarkupVocabulary(figures={}, places={}, default_place="BG/")

    blocks = parse_article_markup(f"【数字】{title}，2026-11-01 到 2026-11-30", vocabulary)

    assert blocks == (LiveFigure(code, "BG/", "2026-11-01", "2026-11-30"),)


def test_a_figure_may_span_one_day_but_not_run_backwards() -> None:
    assert parse_article_markup("【数字】开过的会，2026-11-02 到 2026-11-02", VOCABULARY) == (
        LiveFigure("meetings", "BG/GH/", "2026-11-02", "2026-11-02"),
    )

    with pytest.raises(Refusal, match="起止日期"):
        parse_article_markup("【数字】开过的会，2026-11-02 到 2026-11-01", VOCABULARY)


@given(st.lists(MARKUP_FRAGMENTS, max_size=30).map("".join))
def test_formatted_markup_parses_to_the_same_blocks(typed: str) -> None:
    blocks = parse_article_markup(typed, VOCABULARY)
    formatted_markup = format_article_markup(blocks, VOCABULARY)

    assert parse_article_markup(formatted_markup, VOCABULARY) == blocks
    assert load_article_blocks(dump_article_blocks(blocks)) == blocks


@pytest.mark.parametrize(
    ("markup", "message"),
    [
        ("【数字】天上的星星 2026-11-01 到 2026-11-30", "无法识别数据项"),
        ("【数字】开过的会", "起止日期"),
        ("【数字】开过的会 2026-11-30 到 2026-11-01", "起止日期"),
        ("【数字】开过的会 2026-13-01 到 2026-11-01", "起止日期"),
        ("【数字】开过的会 0001-01-01 到 9999-12-31", "起止日期"),
    ],
)
def test_a_figure_that_cannot_be_counted_is_refused_in_words(markup: str, message: str) -> None:
    with pytest.raises(Refusal, match=message):
        parse_article_markup(markup, VOCABULARY)


@given(st.lists(MARKUP_FRAGMENTS, max_size=20).map("".join), st.lists(MARKUP_FRAGMENTS, max_size=20).map("".join))
def test_a_comparison_holds_both_texts_whole(before: str, after: str) -> None:
    pieces = [piece for line in diff_texts(before, after) for piece in line.pieces]
    rebuilt_before = "".join(piece.text for piece in pieces if piece.kind in {"same", "gone"})
    rebuilt_after = "".join(piece.text for piece in pieces if piece.kind in {"same", "new"})

    assert rebuilt_before == "".join(before.splitlines())
    assert rebuilt_after == "".join(after.splitlines())
