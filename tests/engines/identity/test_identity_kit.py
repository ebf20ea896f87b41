"""The kit: complete, the same every time, and safe to show and to print."""

import io
import re
import zipfile

import pytest

from mulin.engines.identity import BadFace, Face, Floor, House, Room, favicon, guide, kit, parcel, told
from mulin.engines.typeset import Drawn, sheet
from tests.engines.identity.sample_branding import CONTACT, FACE, POINTERS, ROOMS, types


def drawings():
    houses = [House("12", "幢", "桂花北院", "Guihua North Yard", "Building 12")]
    floors = [Floor(1, phone="12345"), Floor(2)]
    return kit(FACE, types(), CONTACT, board="居务公开", rooms=ROOMS, houses=houses, floors=floors)


def test_the_kit_has_everything_and_is_the_same_every_time():
    drawn = drawings()
    assert len([name for name in drawn if name.startswith("logo/")]) == 10
    assert {"paper/letterhead", "paper/badge", "paper/card", "wall/board", "wall/door-01"} <= set(drawn)
    assert {"house/001", "stairs/01", "stairs/02"} <= set(drawn)
    assert {name: one.svg() for name, one in drawn.items()} == {name: one.svg() for name, one in drawings().items()}


def test_a_drawing_has_no_styles_no_scripts_and_needs_no_font():
    for drawing in drawings().values():
        for svg in (drawing.svg(), drawing.for_print()):
            assert not re.search(r"style|<script|<text|href|font|\son\w+=", re.sub(r"<title>.*?</title>", "", svg))


def test_markup_in_a_name_stays_a_name():
    face = Face('<b>"&村', "<script>", 10, "tea")
    assert '<title>&lt;b&gt;"&amp;村</title>' in favicon(face)


@pytest.mark.parametrize(
    ("name", "english"),
    [("桂", ""), ("百果街道香樟家园二期社区", "Xiangzhang Homes Phase Two Neighbourhoods"), ("长" * 20, "W" * 60)],
)
def test_no_name_is_so_long_or_short_that_it_leaves_its_piece(name, english):
    room = Room(name * 2, english * 2, "library", "周一至周日 " * 8, "12345")
    house = House("1288A", "号楼", name, english, english)
    drawn = kit(
        Face(name, english, 190, "camphor"), types(), CONTACT, rooms=[room], houses=[house], floors=[Floor(108)]
    )
    for file, drawing in drawn.items():
        across = [
            float(x)
            for x in re.findall(r"[MLC ](-?[\d.]+) -?[\d.]+", " ".join(re.findall(r' d="([^"]*)"', drawing.svg())))
        ]
        assert min(across) >= -3, file
        assert max(across) <= drawing.wide + 3, file


def test_a_character_without_a_glyph_is_named_and_its_place_is_held():
    drawn = kit(Face("桂" + chr(0xE000), "", 10, "tea"), types(), CONTACT)
    assert list(drawn["logo/lying-colour"].missing) == [chr(0xE000)]


@pytest.mark.parametrize(
    "changes", [("", "", 1, "tea"), ("长" * 21, "", 1, "tea"), ("桂", "x" * 61, 1, "tea"), ("桂", "", 1, "cat")]
)
def test_a_choice_that_cannot_be_is_refused(changes):
    with pytest.raises(BadFace):
        Face(*changes)


def test_the_parcel_is_the_same_on_any_day():
    files = {"read.txt": told(FACE, drawings()).encode(), "a.svg": drawings()["logo/mark"].svg().encode()}
    packed = parcel(files)
    assert packed == parcel(files)
    with zipfile.ZipFile(io.BytesIO(packed)) as opened:
        assert "桂花新村社区" in opened.read("read.txt").decode()


def test_drawings_become_pages_of_their_own_size():
    one = guide(FACE, types(), CONTACT, "居务公开", rooms=ROOMS, pointers=POINTERS)
    made = sheet("drawn", [Drawn(svg=one.svg(), wide_mm=one.wide, high_mm=one.high, title=one.title)])
    assert (made.pages, made.missing) == (1, ())
    assert re.search(rb"MediaBox ?\[0 0 1190\.55\d* 841\.8", made.pdf)
