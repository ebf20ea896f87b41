"""Motifs and signs: ours, distinct, and inside their circle.

Both are drawn around the origin. A logo is a disc of radius 50, with a ring at 45.4 around its motif.
"""

import math

import pytest

from mulin.core.places.needs import DEFAULT_NEEDS
from mulin.engines.identity import MOTIFS
from mulin.engines.identity.symbols import SYMBOLS


def list_points(shape):
    return [point for _command, points in shape.outline.pieces for point in points]


def join_outlines(shapes):
    return "".join(shape.outline.data for shape in shapes)


def measure_radius(shapes):
    """Return how far the ink reaches from the centre, with half the width of the pen."""
    return max(math.hypot(x, y) + shape.pen / 2 for shape in shapes for x, y in list_points(shape))


@pytest.mark.parametrize("code", MOTIFS)
def test_a_motif_fills_its_circle_and_stays_within_the_ring(code):
    assert 30 <= measure_radius(MOTIFS[code].draw()) <= 43


def test_there_are_motifs_enough_and_no_two_are_alike():
    assert len(MOTIFS) >= 16
    outlines = {join_outlines(motif.draw()) for motif in MOTIFS.values()}
    assert len(outlines) == len(MOTIFS)
    assert all(motif.name and motif.name_en for motif in MOTIFS.values())


def test_every_need_that_mulin_knows_has_a_sign_of_its_own():
    assert {need.code for need in DEFAULT_NEEDS} <= set(SYMBOLS)
    outlines = {join_outlines(shapes) for shapes in SYMBOLS.values()}
    assert len(outlines) == len(SYMBOLS)


@pytest.mark.parametrize("code", SYMBOLS)
def test_a_sign_stays_in_its_square(code):
    """A sign is designed for a square that reaches 22 units to each side of the origin; it may stray by 5 more."""
    for shape in SYMBOLS[code]:
        if shape.tone == "light":  # the ink of the sign; a "ground" shape only cuts out
            distances_from_axes = [max(abs(x), abs(y)) for x, y in list_points(shape)]
            assert max(distances_from_axes) <= 27  # 22 + 5
