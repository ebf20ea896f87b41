"""A complete colour palette derived from one hue, with guaranteed contrast."""

from __future__ import annotations

import math
from dataclasses import dataclass
from functools import cache
from typing import Final

from mulin.engines.identity.colour import Rgb, compute_contrast, oklch_to_rgb

PAPER: Final[Rgb] = (250, 246, 239)  # one paper colour for all communities, whose notices share a board
WHITE: Final[Rgb] = (255, 255, 255)
MIN_TEXT_CONTRAST: Final = 7.0  # WCAG AAA for text of any size
# The accent differs from the main colour in lightness, so colour-blind readers can tell them apart.
MIN_ACCENT_CONTRAST: Final = 4.5
_LIGHTNESS_STEP: Final = 0.004


@dataclass(frozen=True)
class Palette:
    """The colours of a community.

    Attributes
    ----------
    main
        The community's colour: text and surfaces. At least 7:1 to paper, white, `tint` and `soft`.
    deep
        Darker, for what is being pressed.
    tint, line
        Behind text, and between things; `ink` on `tint` has at least 7:1 too.
    soft
        Quiet text on `main`.
    gold
        The warm companion: fills on `main`, or carries `main` and `ink`. Never text on paper.
    ink, quiet
        Text, and text that matters less.
    paper
        The common paper.

    """

    main: Rgb
    deep: Rgb
    tint: Rgb
    line: Rgb
    soft: Rgb
    gold: Rgb
    ink: Rgb
    quiet: Rgb
    paper: Rgb = PAPER


def _darken_until_legible(
    chroma: float, hue: float, grounds: tuple[Rgb, ...], min_contrast: float, start: float
) -> Rgb:
    """Return the lightest colour of a hue that has the wanted contrast to every background."""
    lightness = start
    while True:
        colour = oklch_to_rgb(lightness, chroma, hue)
        if min(compute_contrast(colour, ground) for ground in grounds) >= min_contrast:
            return colour
        lightness -= _LIGHTNESS_STEP


@cache
def palette(hue: int) -> Palette:
    """Build the colour palette of a hue.

    Parameters
    ----------
    hue
        Degrees on the OKLCH circle; any whole number, 360 begins again.

    Notes
    -----
    Lightness is lowered until the contrast is there, so no hue can fail. The companion is warm for every hue, from
    peach beside blue and purple to straw beside green: its difference to `main` is one of lightness, which nobody's
    eyes lack.

    Examples
    --------
    >>> from mulin.engines.identity.colour import format_hex_colour
    >>> green = palette(178)
    >>> format_hex_colour(green.main), compute_contrast(green.main, green.tint) >= 7, palette(538) == green
    ('#00574a', True, True)

    """
    degrees = hue % 360
    if degrees != hue:
        return palette(degrees)

    tint = oklch_to_rgb(lightness=0.952, chroma=0.018, hue=degrees)
    soft = oklch_to_rgb(lightness=0.93, chroma=0.03, hue=degrees)
    main = _darken_until_legible(
        chroma=0.115, hue=degrees, grounds=(PAPER, WHITE, tint, soft), min_contrast=MIN_TEXT_CONTRAST, start=0.56
    )

    gold_hue = 78 + 18 * math.cos(math.radians(degrees - 130))  # 96 (straw) beside green, 60 (peach) beside purple
    gold_chroma = 0.105
    lightness = 0.84
    gold = oklch_to_rgb(lightness, gold_chroma, gold_hue)
    while compute_contrast(gold, main) < MIN_ACCENT_CONTRAST:
        lightness += _LIGHTNESS_STEP
        gold = oklch_to_rgb(lightness, gold_chroma, gold_hue)

    return Palette(
        main=main,
        deep=_darken_until_legible(chroma=0.09, hue=degrees, grounds=(PAPER,), min_contrast=10.5, start=0.45),
        tint=tint,
        line=oklch_to_rgb(lightness=0.86, chroma=0.04, hue=degrees),
        soft=soft,
        gold=gold,
        ink=oklch_to_rgb(lightness=0.27, chroma=0.02, hue=degrees),
        quiet=_darken_until_legible(
            chroma=0.02, hue=degrees, grounds=(PAPER, tint), min_contrast=MIN_TEXT_CONTRAST, start=0.5
        ),
    )
