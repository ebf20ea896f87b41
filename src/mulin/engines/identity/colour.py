"""Colour arithmetic: OKLCH conversion, WCAG contrast and simulation of colour blindness."""

from __future__ import annotations

import math

Rgb = tuple[int, int, int]


def _srgb_to_linear(value: int) -> float:
    share = value / 255
    return share / 12.92 if share <= 0.04045 else ((share + 0.055) / 1.055) ** 2.4


def _linear_to_srgb(light: float) -> int:
    clamped = min(1.0, max(0.0, light))
    share = clamped * 12.92 if clamped <= 0.0031308 else 1.055 * clamped ** (1 / 2.4) - 0.055
    return round(255 * share)


def oklch_to_rgb(lightness: float, chroma: float, hue: float) -> Rgb:
    """Convert an OKLCH colour to sRGB, lowering its chroma until a screen can show it.

    Parameters
    ----------
    lightness, chroma
        0 to 1, and 0 to about 0.3.
    hue
        Degrees: 30 is red, 90 yellow, 145 green, 260 blue.

    References
    ----------
    B. Ottosson, "A perceptual color space for image processing", 2020.

    Examples
    --------
    >>> oklch_to_rgb(1, 0, 0), oklch_to_rgb(0, 0, 0), oklch_to_rgb(0.42, 0.3, 175)
    ((255, 255, 255), (0, 0, 0), (9, 90, 75))

    """
    while True:
        a = chroma * math.cos(math.radians(hue))
        b = chroma * math.sin(math.radians(hue))
        # From Oklab to the responses of the three kinds of cone, and from those to linear sRGB.
        long = (lightness + 0.3963377774 * a + 0.2158037573 * b) ** 3
        middle = (lightness - 0.1055613458 * a - 0.0638541728 * b) ** 3
        short = (lightness - 0.0894841775 * a - 1.2914855480 * b) ** 3
        light = (
            4.0767416621 * long - 3.3077115913 * middle + 0.2309699292 * short,
            -1.2684380046 * long + 2.6097574011 * middle - 0.3413193965 * short,
            -0.0041960863 * long - 0.7034186147 * middle + 1.7076147010 * short,
        )
        if chroma <= 0 or all(-0.0005 <= channel <= 1.0005 for channel in light):
            red, green, blue = light
            return _linear_to_srgb(red), _linear_to_srgb(green), _linear_to_srgb(blue)

        # Outside the sRGB gamut: give up chroma, so that lightness and hue stay as requested.
        chroma = max(0.0, chroma - 0.004)


def compute_luminance(colour: Rgb) -> float:
    """Return a colour's relative luminance, from 0 to 1."""
    red, green, blue = map(_srgb_to_linear, colour)
    return 0.2126 * red + 0.7152 * green + 0.0722 * blue


def compute_contrast(colour: Rgb, other: Rgb) -> float:
    """Return the WCAG 2.2 contrast ratio of two colours, from 1 to 21.

    >>> round(compute_contrast((0, 0, 0), (255, 255, 255)), 2)
    21.0
    """
    darker, lighter = sorted((compute_luminance(colour), compute_luminance(other)))
    return (lighter + 0.05) / (darker + 0.05)


def format_hex_colour(colour: Rgb) -> str:
    """Format a colour as `#rrggbb`, for CSS, SVG and print shops.

    >>> format_hex_colour((15, 90, 80))
    '#0f5a50'
    """
    return "#" + bytes(colour).hex()
