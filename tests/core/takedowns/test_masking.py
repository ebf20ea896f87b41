"""Replacing words by placeholders and back, without a database."""

from __future__ import annotations

import pytest

from mulin.core.takedowns.masking import Masker, restore_words, rewrite_value


@pytest.mark.parametrize(
    ("words", "text", "expected"),
    [
        ("闻秀菊", "闻秀菊说，闻 秀 菊不在", "〔已隐去7〕说，〔已隐去7-2〕不在"),
        ("13800001234", "打138-0000-1234或138 0000 1234", "打〔已隐去7〕或〔已隐去7-2〕"),
        ("Wen Xiuju", "ask WEN XIUJU", "ask 〔已隐去7〕"),
        ("四楼的闻秀菊举报楼上半夜打麻将", "关于“四楼的闻秀菊举报楼上…”有了进展", "关于“〔已隐去7〕…”有了进展"),
        ("四楼的闻秀菊举报楼上半夜打麻将", "商议：四楼的闻秀菊举报楼", "商议：〔已隐去7〕"),
        ("12", "〔已隐去12〕住12楼", "〔已隐去12〕住〔已隐去7〕楼"),
    ],
    ids=["spaced", "telephone", "capitals", "ellipsis", "cut_off", "earlier_placeholder"],
)
def test_words_are_hidden_in_every_spelling_and_come_back(words: str, text: str, expected: str) -> None:
    masker = Masker(number=7, words=[words], limits={})

    assert masker.mask(text) == expected
    assert restore_words(expected, masker.words_by_placeholder) == text


def test_a_full_column_gives_up_the_neighbouring_characters() -> None:
    """`limits` maps a text to the length of its column; it is keyed by the text, which is masked alike everywhere."""
    title = "四楼的闻秀菊举报楼上打麻将"
    masker = Masker(number=7, words=["闻秀菊"], limits={title: len(title)})

    # The placeholder has 6 characters and the name only 3, so the 3 characters after the name are hidden too.
    assert masker.mask(title) == "四楼的〔已隐去7〕上打麻将"
    assert masker.words_by_placeholder == {"〔已隐去7〕": "闻秀菊举报楼"}


def test_verdicts_dates_counts_and_units_are_never_rewritten() -> None:
    fixed_values = {
        "outcome": "solved",
        "solved": False,
        "due": "2026-12-03",
        "window_ends": "2026-12-10T16:00:00+00:00",
        "share": [1, 2, 3],
        "to_name": "桂花新村物业",
        "into": "GH-2026-000123-4",
    }

    rewritten = rewrite_value(fixed_values | {"text": "换好了"}, lambda _text: "没了")

    assert rewritten == fixed_values | {"text": "没了"}
