"""What holds for all paper: text arrives as typed, nothing is code, equal input gives equal bytes."""

import re
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st

from mulin.engines.typeset import BadSheet, Blank, Column, Facts, Framed, Noted, Paragraph, marks, pictures, sheet
from mulin.engines.typeset.rendering import TEMPLATES
from tests.engines.typeset import sample_documents
from tests.engines.typeset.pdf_text import TOFU, extract_pdf_text

HOSTILE = '#import "@preview/x:1.0.0": * #read("/etc/passwd") $x^2$ \\#panic() */ // "]) } <end> @a = * _ `'
WITH_TEXT = {  # one free text of each kind
    "slip": lambda text: sample_documents.slip(about=text[:60]),
    "large_print": lambda text: sample_documents.large_print(blocks=[Paragraph("甲" + text)]),
    "notice": lambda text: sample_documents.notice(paragraphs=["甲" + text]),
    "card": lambda text: sample_documents.card(name=("甲" + text)[:60]),
    "letter": lambda text: sample_documents.letter(paragraphs=["甲" + text], greeting="甲" + text[:100]),
    "list": lambda text: sample_documents.list_sheet(columns=[Column("话")], rows=[[text]]),
    "form": lambda text: sample_documents.form(intro=["甲" + text]),
    "volume": lambda text: sample_documents.volume(
        notes=[Noted(day=sample_documents.DAY, time="9:30", place="甲", text="甲" + text)]
    ),
    "brief": lambda text: sample_documents.brief(ask="甲" + text),
    "poster": lambda text: sample_documents.poster(blocks=[Paragraph("甲" + text)]),
    "record": lambda text: sample_documents.record(blocks=[Facts([("甲", text)]), Framed("甲" + text)]),
    "ballot": lambda text: sample_documents.ballot(motion="甲" + text),
    "small_form": lambda text: sample_documents.small_form(fields=[Blank(("甲" + text)[:100])]),
}


def remove_whitespace(text):
    return re.sub(r"\s", "", text)


@pytest.mark.parametrize("name", sample_documents.PLAIN)
def test_plain_piece_is_tagged_in_chinese_on_as_few_pages_as_can_be(name):
    printed = sheet(name, sample_documents.PLAIN[name]())

    assert printed.pdf.startswith(b"%PDF-")
    assert printed.pages == sample_documents.PAGES.get(name, 1)
    assert printed.missing == ()
    assert b"/Lang(zh-CN)" in printed.pdf
    assert b"/MarkInfo<</Marked true" in printed.pdf
    assert b"pdfuaid:part>1" in printed.pdf

    text = remove_whitespace(extract_pdf_text(printed.pdf))
    if name != "label":  # a sticker on a book has no room for the phone number
        assert remove_whitespace(sample_documents.PHONE) in text
    assert TOFU not in text


@pytest.mark.parametrize("name", sample_documents.PLAIN)
def test_equal_input_gives_equal_bytes_without_a_date(name):
    first_print = sheet(name, sample_documents.PLAIN[name]())
    sheet("notice", sample_documents.notice(title="别的"))  # another print in between must leave no trace
    second_print = sheet(name, sample_documents.PLAIN[name]())

    assert second_print.pdf == first_print.pdf
    assert b"CreationDate" not in first_print.pdf
    assert b"xmp:CreateDate" not in first_print.pdf


def test_rendering_many_pieces_twice_gives_equal_results():
    receipts = [sample_documents.slip(number=f"GH-2026-{serial:06d}-7") for serial in range(10)]
    assert sheet("slip", receipts) == sheet("slip", receipts)


def test_printing_at_the_same_time_gives_the_same_paper():
    sequential_pdfs = {name: sheet(name, piece()).pdf for name, piece in sample_documents.PLAIN.items()}
    with ThreadPoolExecutor(4) as pool:
        futures = {name: pool.submit(sheet, name, piece()) for name, piece in sample_documents.PLAIN.items()}

    concurrent_pdfs = {name: future.result().pdf for name, future in futures.items()}
    assert concurrent_pdfs == sequential_pdfs


@pytest.mark.parametrize("name", WITH_TEXT)
def test_hostile_text_is_printed_letter_by_letter(name):
    # `WITH_TEXT` cuts the text short for these three, so only its beginning can be looked for.
    compared_length = 30 if name in {"slip", "card", "small_form"} else 100
    expected_text = remove_whitespace(HOSTILE)[:compared_length]
    printed = sheet(name, WITH_TEXT[name](HOSTILE))

    assert expected_text in remove_whitespace(extract_pdf_text(printed.pdf))


@pytest.mark.parametrize("name", WITH_TEXT)
@settings(max_examples=12, deadline=None, suppress_health_check=list(HealthCheck), derandomize=True)
@given(text=st.text(st.characters(codec=None), max_size=120))
def test_no_string_crashes_or_becomes_tofu(name, text):
    printed = sheet(name, WITH_TEXT[name](text))
    assert printed.pages >= 1
    assert TOFU not in extract_pdf_text(printed.pdf)


@pytest.mark.parametrize("name", ["large_print", "notice", "letter", "volume", "brief", "poster"])
def test_ten_thousand_characters_flow_over_pages(name):
    printed = sheet(name, WITH_TEXT[name]("邻里守望，" * 2_000))
    assert printed.pages > 3
    assert remove_whitespace(extract_pdf_text(printed.pdf)).count("邻") >= 2_000


def test_ten_thousand_letters_without_a_space_stay_on_the_paper():
    printed = sheet("letter", sample_documents.letter(paragraphs=["W" * 10_000]))
    assert printed.pages > 3
    assert extract_pdf_text(printed.pdf).count("W") == 10_000


def test_missing_characters_are_named_once_and_shown_as_codes():
    odd_name = "张" + chr(0x20000) + chr(0) + chr(0xD800) + chr(0xE000) + chr(0x20000) + "三"
    printed = sheet("letter", sample_documents.letter(recipient=[odd_name]))

    assert printed.missing == ("U+20000", "U+0000", "U+D800", "U+E000")
    assert "张〔U+20000〕〔U+0000〕〔U+D800〕〔U+E000〕〔U+20000〕三" in extract_pdf_text(printed.pdf)


def test_a_copied_number_loses_its_direction_marks_only():
    printed = sheet("letter", sample_documents.letter(paragraphs=["打\u202d13800001234\u202c吧"]))
    assert "打13800001234吧" in extract_pdf_text(printed.pdf)
    assert printed.missing == ()


def test_a_run_of_pieces_is_one_file_and_numbers_pages_afresh():
    printed = sheet("letter", [sample_documents.letter(paragraphs=["很长。" * 900]), sample_documents.letter()])
    text = remove_whitespace(extract_pdf_text(printed.pdf))
    folios = [(int(page), int(page_count)) for page, page_count in re.findall(r"第(\d+)页，共(\d+)页", text)]
    first_letter_pages = printed.pages - 1

    assert first_letter_pages > 1

    first_letter_folios = [(page, first_letter_pages) for page in range(1, first_letter_pages + 1)]
    second_letter_folio = (1, 1)
    assert folios == [*first_letter_folios, second_letter_folio]


@pytest.mark.parametrize(
    ("name", "data"),
    [
        ("poster", sample_documents.notice()),
        ("slip", sample_documents.notice()),
        ("slip", []),
        ("slip", [sample_documents.slip(), sample_documents.card()]),
        ("slip", [sample_documents.slip(paper="A5"), sample_documents.slip(paper="roll")]),
        ("notice", [sample_documents.notice(paper="A4"), sample_documents.notice(paper="A3")]),
        ("poster", [sample_documents.poster(paper="A4"), sample_documents.poster(paper="A3")]),
    ],
    ids=[
        "notice_as_poster",
        "notice_as_slip",
        "no_piece",
        "slip_and_card",
        "slips_on_two_papers",
        "notices_on_two_papers",
        "posters_on_two_papers",
    ],
)
def test_document_that_does_not_match_the_template_is_refused(name, data):
    with pytest.raises(BadSheet):
        sheet(name, data)


@pytest.mark.parametrize("name", sample_documents.PLAIN)
def test_pictures_show_the_same_pages(name):
    pngs = pictures(name, sample_documents.PLAIN[name](), ppi=20)
    printed = sheet(name, sample_documents.PLAIN[name]())

    assert len(pngs) == printed.pages
    assert all(png.startswith(b"\x89PNG") for png in pngs)


def test_marks_are_empty_where_a_template_sets_none():
    """A template can put named markers on the page, as a slip does at its fold. `marks` returns their positions."""
    assert marks("letter", sample_documents.letter()) == []


def test_templates_import_only_each_other_and_evaluate_nothing():
    for path in sorted(Path(TEMPLATES).glob("*.typ")):
        source = path.read_text(encoding="utf-8")
        imported_files = set(re.findall(r'#import "([^"]+)"', source))
        assert imported_files <= {"paper.typ", "wall.typ", "blocks.typ"}, path.name
        assert not re.search(r"@preview|\beval\(|\bread\(|\bplugin\(|datetime\.today", source), path.name
