"""Finished drawings on pages of their own size."""

import pytest

from mulin.engines.typeset import BadSheet, Drawn, sheet

SVG = '<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 60 30"><path d="M10 10H50V20H10Z"/></svg>'


def test_each_drawing_gets_a_page_of_its_size_and_is_tagged():
    pieces = [Drawn(svg=SVG, wide_mm=wide, high_mm=30, title="门牌") for wide in (60, 120)]
    printed = sheet("drawn", pieces)

    assert (printed.pages, printed.missing) == (2, ())
    assert b"/Lang(zh-CN)" in printed.pdf
    assert b"pdfuaid:part>1" in printed.pdf
    assert sheet("drawn", pieces).pdf == printed.pdf


@pytest.mark.parametrize(
    "changes", [{"svg": "<svg><text>字</text></svg>"}, {"wide_mm": 0}, {"high_mm": 6000}, {"title": ""}]
)
def test_invalid_drawing_is_refused(changes):
    valid_fields = {"svg": SVG, "wide_mm": 60, "high_mm": 30, "title": "门牌"}
    with pytest.raises(BadSheet):
        Drawn(**(valid_fields | changes))
