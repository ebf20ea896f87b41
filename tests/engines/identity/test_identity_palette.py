"""Every hue gives a legible palette."""

from itertools import pairwise
from pathlib import Path

import pytest

import mulin.portal
from mulin.engines.identity import Face, palette, theme
from mulin.engines.identity.colour import compute_contrast
from mulin.engines.identity.palette import MIN_ACCENT_CONTRAST, MIN_TEXT_CONTRAST, WHITE
from tests.engines.identity.colour_blindness import simulate_colour_blindness

CSS = Path(mulin.portal.__file__).parent / "static" / "css" / "mulin.css"
HUES = range(360)


@pytest.mark.parametrize("ground", ["paper", "tint", "soft"])
def test_text_in_the_main_colour_has_seven_to_one_on_every_ground(ground):
    for hue in HUES:
        colours = palette(hue)
        assert compute_contrast(colours.main, getattr(colours, ground)) >= MIN_TEXT_CONTRAST, hue


def test_white_stands_on_the_main_colour_and_dark_text_on_every_tint():
    for hue in HUES:
        colours = palette(hue)
        assert compute_contrast(WHITE, colours.main) >= MIN_TEXT_CONTRAST
        assert compute_contrast(WHITE, colours.deep) >= MIN_TEXT_CONTRAST
        for text in (colours.ink, colours.quiet):
            assert compute_contrast(text, colours.tint) >= MIN_TEXT_CONTRAST
            assert compute_contrast(text, colours.paper) >= MIN_TEXT_CONTRAST
        assert compute_contrast(colours.ink, colours.gold) >= MIN_TEXT_CONTRAST


def test_accent_stands_out_on_the_main_colour_with_colour_blindness():
    for hue in HUES:
        colours = palette(hue)

        assert compute_contrast(colours.gold, colours.main) >= MIN_ACCENT_CONTRAST
        for sight in ("protan", "deutan", "tritan"):
            gold = simulate_colour_blindness(colours.gold, sight)
            main = simulate_colour_blindness(colours.main, sight)
            assert compute_contrast(gold, main) >= 3


def test_neighbouring_hues_are_neighbouring_colours():
    """A step of one degree in hue changes the main colour only slightly."""
    for hue, next_hue in pairwise([*HUES, 0]):
        for channel, next_channel in zip(palette(hue).main, palette(next_hue).main, strict=True):
            assert abs(channel - next_channel) <= 24, hue


def test_the_theme_changes_only_tokens_that_the_pages_have():
    css = CSS.read_text(encoding="utf-8")
    face = Face("荷塘村", name_en="", hue=255, motif="lotus")
    lines = [line.strip() for line in theme(face).splitlines() if "--" in line]

    assert len(lines) == 7
    for line in lines:
        token, _colon, _value = line.partition(":")
        assert f"{token}: #" in css


def test_links_of_every_theme_are_legible_on_the_portals_board():
    board = (0xEF, 0xE8, 0xDB)
    assert "--board: #efe8db" in CSS.read_text(encoding="utf-8")
    assert min(compute_contrast(palette(hue).main, board) for hue in HUES) >= 4.5
