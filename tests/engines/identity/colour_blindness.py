"""A simulation of colour blindness, to check that palettes stay distinct."""

from __future__ import annotations

from typing import Final, Literal

from mulin.engines.identity.colour import Rgb, _linear_to_srgb, _srgb_to_linear

Sight = Literal["protan", "deutan", "tritan"]
# Machado, Oliveira and Fernandes 2009, full severity, for linear light.
COLOUR_BLIND_MATRICES: Final[dict[Sight, tuple[tuple[float, float, float], ...]]] = {
    "protan": ((0.152286, 1.052583, -0.204868), (0.114503, 0.786281, 0.099216), (-0.003882, -0.048116, 1.051998)),
    "deutan": ((0.367322, 0.860646, -0.227968), (0.280085, 0.672501, 0.047413), (-0.011820, 0.042940, 0.968881)),
    "tritan": ((1.255528, -0.076749, -0.178779), (-0.078411, 0.930809, 0.147602), (0.004733, 0.691367, 0.303900)),
}


def simulate_colour_blindness(colour: Rgb, sight: Sight) -> Rgb:
    """Return a colour as seen by a person who lacks the red, green or blue cones.

    >>> simulate_colour_blindness((255, 255, 255), "deutan")
    (255, 255, 255)
    """
    light = [_srgb_to_linear(channel) for channel in colour]
    red, green, blue = (
        sum(weight * channel for weight, channel in zip(row, light, strict=True))
        for row in COLOUR_BLIND_MATRICES[sight]
    )
    return _linear_to_srgb(red), _linear_to_srgb(green), _linear_to_srgb(blue)
