"""The bound volume: in order of the days, every note whole, an index that names the right pages."""

import re
from datetime import timedelta

import pytest

from mulin.engines.typeset import BadSheet, Noted, sheet
from tests.engines.typeset import sample_documents
from tests.engines.typeset.pdf_text import extract_pdf_text


def build_note(text="灯不亮", *, days=0, place="3 幢 201", **more):
    return Noted(day=sample_documents.DAY + timedelta(days=days), time="9:30", place=place, text=text, **more)


def extract_text_without_spaces(pdf):
    return re.sub(r"\s", "", extract_pdf_text(pdf))


def split_pages(pdf):
    """The text of each page, cut at the folios."""
    return re.split(r"第\d+页，共\d+页", extract_text_without_spaces(pdf))


def test_the_index_names_the_pages_on_which_notes_of_a_place_stand():
    house_by_note = [9, 10, 11] * 4
    notes = [
        build_note(f"第{number}条。" + "很长的一段话，" * 60, days=number, place=f"{house} 幢 101")
        for number, house in enumerate(house_by_note)
    ]
    printed = sheet("volume", sample_documents.volume(notes=notes))
    text = extract_text_without_spaces(printed.pdf)
    index = text[text.rindex("地点索引") :]

    # The title page has no folio, so the first piece holds it and page 2, the next one page 3, and so on.
    page_by_note = {}
    for page, words in enumerate(split_pages(printed.pdf), start=2):
        for number in range(len(notes)):
            if f"第{number}条。" in words:
                page_by_note[number] = page

    assert len(page_by_note) == 12
    assert len(set(page_by_note.values())) > 3

    for house in (9, 10, 11):
        expected_pages = sorted({page for number, page in page_by_note.items() if house_by_note[number] == house})
        page_list = "、".join(map(str, expected_pages))
        assert f"{house}幢101{page_list}" in index
    assert index.index("9幢101") < index.index("10幢101") < index.index("11幢101")


def test_what_was_added_stands_under_its_note_with_its_margin_beside():
    amended_note = build_note("灯不亮", margin=["限期督办 物业"], later=[("补记 12月1日", "修好了")])
    volume = sample_documents.volume(notes=[amended_note, build_note("水管", days=1)])
    text = extract_text_without_spaces(sheet("volume", volume).pdf)

    parts_in_order = ["限期督办物业", "灯不亮", "补记12月1日", "修好了", "水管", "地点索引"]
    positions = [text.index(part) for part in parts_in_order]
    assert positions == sorted(positions)


def test_a_short_note_stands_on_one_page_with_its_margin_and_what_was_added():
    notes = [
        build_note(
            f"第{number}条。", days=number, margin=["盯着", f"页边{number}。"], later=[("补记", f"后来{number}。")]
        )
        for number in range(40)
    ]
    printed = sheet("volume", sample_documents.volume(notes=notes))
    pages = split_pages(printed.pdf)

    assert len(pages) > 5

    for number in range(40):
        [page] = [words for words in pages if f"第{number}条。" in words]
        assert f"页边{number}。" in page
        assert f"后来{number}。" in page


def test_a_long_note_goes_on_over_the_page():
    lines = "\n".join(f"第{number}行。" for number in range(120))
    volume = sample_documents.volume(notes=[build_note("短"), build_note(lines, days=1)])
    text = extract_text_without_spaces(sheet("volume", volume).pdf)

    assert all(f"第{number}行。" in text for number in range(120))


def test_characters_nobody_can_draw_are_named_wherever_they_stand():
    rare_characters = [chr(0x20000 + offset) for offset in range(5)]
    note = build_note(
        rare_characters[0],
        place="甲" + rare_characters[1],
        margin=[rare_characters[2]],
        later=[("补记", rare_characters[3])],
    )
    printed = sheet("volume", sample_documents.volume(notes=[note], writer="张" + rare_characters[4]))

    assert set(printed.missing) == {f"U+2000{offset}" for offset in range(5)}


@pytest.mark.parametrize(
    "changes",
    [
        {"notes": []},
        {"writer": ""},
        {"phone": "a"},
        {"notes": [build_note(days=1), build_note()]},
    ],
    ids=["no_notes", "no_writer", "invalid_phone", "days_out_of_order"],
)
def test_invalid_volume_is_refused(changes):
    with pytest.raises(BadSheet):
        sample_documents.volume(**changes)


@pytest.mark.parametrize("changes", [{"place": "门" * 121}, {"text": "字" * 20_001}])
def test_note_with_overlong_place_or_text_is_refused(changes):
    with pytest.raises(BadSheet):
        build_note(**changes)
