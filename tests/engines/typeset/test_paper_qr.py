"""QR codes: the drawing is the matrix, module by module."""

import re

import pytest
import segno

from mulin.engines.typeset import BadSheet, sheet
from mulin.engines.typeset.qr import draw_qr_code
from tests.engines.typeset import sample_documents
from tests.engines.typeset.pdf_text import extract_pdf_text


def test_every_dark_module_is_drawn_and_no_light_one():
    text = "http://mulin.example/t/GH-2026-000123-7"
    drawing = draw_qr_code(text)
    dark_modules = set()
    # The path draws each horizontal run of dark modules as a rectangle one module high.
    for x, y, width in re.findall(r"M(\d+) (\d+)h(\d+)v1h-\d+z", drawing.svg):
        dark_modules |= {(int(x) + offset, int(y)) for offset in range(int(width))}

    matrix = segno.make(text, error="m", micro=False).matrix
    expected_modules = set()
    for y, row in enumerate(matrix):
        expected_modules |= {(x, y) for x, is_dark in enumerate(row) if is_dark}

    assert dark_modules == expected_modules
    assert drawing.modules == len(matrix)


@pytest.mark.parametrize("text", ["", "x" * 201, "汉" * 67, chr(0xD800)], ids=["empty", "long", "wide", "half"])
def test_empty_overlong_or_unencodable_text_is_refused(text):
    with pytest.raises(BadSheet):
        draw_qr_code(text)


@pytest.mark.parametrize("kind", ["slip", "notice", "poster"])
def test_a_paper_without_a_link_gives_the_telephone_and_no_address(kind):
    document = getattr(sample_documents, kind)(link="", phone="0571-88001234")

    text = extract_pdf_text(sheet(kind, document).pdf)

    assert "88001234" in text
    assert not re.search("http|扫码", text)
