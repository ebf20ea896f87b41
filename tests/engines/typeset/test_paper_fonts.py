"""The faces: what they cover, and what is said when there are none."""

from pathlib import Path

import pytest

from mulin.engines.typeset import FontBook, NoFont, fonts, sheet
from mulin.engines.typeset.fonts import SANS, SERIF
from tests.engines.typeset import sample_documents


def test_without_chinese_faces_the_message_names_the_package(tmp_path):
    with pytest.raises(NoFont, match="fonts-noto-cjk"):
        FontBook([tmp_path], system=False)


def test_a_folder_of_faces_is_enough():
    machine_book = FontBook.of_machine()
    chinese_faces = [face for face in machine_book.handle.fonts() if face.path and face.family in SERIF + SANS]
    folder = Path(chinese_faces[0].path).parent
    book = FontBook([folder], system=False)

    assert sheet("letter", sample_documents.letter(), book=book).pages == 1
    assert book.covers("睦邻").all()


def test_covers_answers_for_every_character():
    private_use = chr(0xE000)
    surrogate = chr(0xD800)
    last_code_point = chr(0x10FFFF)

    coverage = FontBook.of_machine().covers("睦7" + private_use + surrogate + last_code_point)

    assert coverage.tolist() == [True, True, False, False, False]


def test_a_glyph_that_one_weight_lacks_does_not_count(monkeypatch):
    """A sheet may set any text in bold, where a glyph of the regular face alone would be tofu."""
    read_coverage = fonts._read_font_glyph_coverage

    def without_mu_in_bold(path, index):
        glyphs = read_coverage(path, index)
        # DejaVu is a fallback family. A character is covered if any family has it, so that one must lack it too.
        if "Bold" in path or "DejaVu" in path:
            glyphs[ord("睦")] = False
        return glyphs

    monkeypatch.setattr(fonts, "_read_font_glyph_coverage", without_mu_in_bold)
    assert FontBook().covers("睦邻").tolist() == [False, True]


def test_machine_fonts_are_read_once():
    assert FontBook.of_machine() is FontBook.of_machine()
