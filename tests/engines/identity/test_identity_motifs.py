"""Motifs and signs: ours, distinct, and inside their circle."""

import math

import pytest

from mulin.core.places.needs import DEFAULT_NEEDS
from mulin.engines.identity import MOTIFS
from mulin.engines.identity.symbols import SYMBOLS


def measure_radius(shapes):
    return max(
        math.hypot(*point) + shape.pen / 2 for shape in shapes for _, points in shape.outline.pieces for point in points
    )


@pytest.mark.parametrize("code", MOTIFS)
def test_a_motif_fills_its_circle_and_stays_within_the_ring(code):
    assert 30 <= measure_radius(MOTIFS[code].draw()) <= 43


def test_there_are_motifs_enough_and_no_two_are_alike():
    assert len(MOTIFS) >= 16
    assert len({"".join(shape.outline.data for shape in motif.draw()) for motif in MOTIFS.values()}) == len(MOTIFS)
    assert all(motif.name and motif.name_en for motif in MOTIFS.values())


def test_every_need_that_mulin_knows_has_a_sign_of_its_own():
    assert {need.code for need in DEFAULT_NEEDS} <= set(SYMBOLS)
    outlines = {"".join(shape.outline.data for shape in shapes) for shapes in SYMBOLS.values()}
    assert len(outlines) == len(SYMBOLS)


@pytest.mark.parametrize("code", SYMBOLS)
def test_a_sign_stays_in_its_square(code):
    for shape in SYMBOLS[code]:
        if shape.tone == "light":
            assert (
                max(abs(coordinate) for _, points in shape.outline.pieces for point in points for coordinate in point)
                <= 27
            )
