"""The kit: complete, the same every time, and safe to show and to print."""

import io
import re
import zipfile

import pytest

from mulin.engines.identity import BadFace, Face, Floor, House, Room, favicon, guide, kit, parcel, told
from mulin.engines.typeset import Drawn, sheet
from tests.engines.identity.sample_branding import CONTACT, FACE, POINTERS, ROOMS, load_typefaces


def draw_kit():
    houses = [House("12", "幢", estate="桂花北院", estate_en="Guihua North Yard", english="Building 12")]
    floors = [Floor(1, phone="12345"), Floor(2)]
    return kit(FACE, load_typefaces(), CONTACT, board="居务公开", rooms=ROOMS, houses=houses, floors=floors)


def test_the_kit_has_everything_and_is_the_same_every_time():
    drawings = draw_kit()
    assert len([name for name in drawings if name.startswith("logo/")]) == 10
    assert {"paper/letterhead", "paper/badge", "paper/card", "wall/board", "wall/door-01"} <= set(drawings)
    assert {"house/001", "stairs/01", "stairs/02"} <= set(drawings)

    svgs = {name: drawing.svg() for name, drawing in drawings.items()}
    svgs_again = {name: drawing.svg() for name, drawing in draw_kit().items()}
    assert svgs == svgs_again


def test_a_drawing_has_no_styles_no_scripts_and_needs_no_font():
    for drawing in draw_kit().values():
        for svg in (drawing.svg(), drawing.for_print()):
            without_title = re.sub(r"<title>.*?</title>", "", svg)
            assert not re.search(r"style|<script|<text|href|font|\son\w+=", without_title)


def test_markup_in_a_name_is_escaped():
    face = Face(name='<b>"&村', name_en="<script>", hue=10, motif="tea")
    assert '<title>&lt;b&gt;"&amp;村</title>' in favicon(face)


@pytest.mark.parametrize(
    ("name", "english"),
    [("桂", ""), ("百果街道香樟家园二期社区", "Xiangzhang Homes Phase Two Neighbourhoods"), ("长" * 20, "W" * 60)],
)
def test_very_long_and_very_short_names_stay_inside_the_drawing(name, english):
    room = Room(name * 2, english * 2, symbol="library", hours="周一至周日 " * 8, phone="12345")
    house = House("1288A", "号楼", estate=name, estate_en=english, english=english)
    drawings = kit(
        Face(name, english, hue=190, motif="camphor"),
        load_typefaces(),
        CONTACT,
        rooms=[room],
        houses=[house],
        floors=[Floor(108)],
    )

    for file, drawing in drawings.items():
        path_data = " ".join(re.findall(r' d="([^"]*)"', drawing.svg()))
        # Points of an SVG path are written "x y", after a command letter or a space.
        x_values = [float(x) for x in re.findall(r"[MLC ](-?[\d.]+) -?[\d.]+", path_data)]
        assert min(x_values) >= -3, file
        assert max(x_values) <= drawing.wide + 3, file


def test_a_character_without_a_glyph_is_named_and_its_place_is_held():
    private_use_character = chr(0xE000)
    face = Face(name="桂" + private_use_character, name_en="", hue=10, motif="tea")
    drawings = kit(face, load_typefaces(), CONTACT)

    assert list(drawings["logo/lying-colour"].missing) == [private_use_character]


@pytest.mark.parametrize(
    ("name", "name_en", "motif"),
    [("", "", "tea"), ("长" * 21, "", "tea"), ("桂", "x" * 61, "tea"), ("桂", "", "cat")],
    ids=["no_name", "long_name", "long_english_name", "unknown_motif"],
)
def test_invalid_name_or_motif_is_refused(name, name_en, motif):
    with pytest.raises(BadFace):
        Face(name, name_en, hue=1, motif=motif)


def test_the_same_files_are_zipped_into_the_same_bytes():
    instructions_for_printer = told(FACE, draw_kit())
    files = {"read.txt": instructions_for_printer.encode(), "a.svg": draw_kit()["logo/mark"].svg().encode()}
    archive_bytes = parcel(files)

    assert archive_bytes == parcel(files)

    with zipfile.ZipFile(io.BytesIO(archive_bytes)) as archive:
        assert "桂花新村社区" in archive.read("read.txt").decode()


def test_drawings_become_pages_of_their_own_size():
    drawing = guide(FACE, load_typefaces(), CONTACT, "居务公开", rooms=ROOMS, pointers=POINTERS)
    document = sheet(
        "drawn", [Drawn(svg=drawing.svg(), wide_mm=drawing.wide, high_mm=drawing.high, title=drawing.title)]
    )

    assert (document.pages, document.missing) == (1, ())
    assert re.search(rb"MediaBox ?\[0 0 1190\.55\d* 841\.8", document.pdf)  # A3 landscape, in points
