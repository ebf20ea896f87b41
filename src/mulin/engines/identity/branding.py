"""A community's four branding choices (name, English name, hue, motif) and the round logo drawn from them."""

from __future__ import annotations

from dataclasses import dataclass
from functools import cache, lru_cache
from typing import Final, Literal

from mulin.engines.identity.colour import Rgb
from mulin.engines.identity.drawing import Drawing
from mulin.engines.identity.motifs import MOTIFS, Shape
from mulin.engines.identity.outline import Point, build_circle
from mulin.engines.identity.palette import PAPER, WHITE, Palette, palette

BLACK: Final[Rgb] = (0, 0, 0)
# characters of a name that still makes a lock-up
LONGEST = 20
LONGEST_EN = 60
MIN_HUE_DISTANCE: Final = 60  # degrees between two hues that have names of their own for everybody
Look = Literal["colour", "reversed", "ink"]


class BadFace(ValueError):  # noqa: N818 - a choice that cannot be
    """The error for an invalid branding choice; `choice` names the field."""

    def __init__(self, choice: str, why: str) -> None:
        super().__init__(f"{choice}：{why}")
        self.choice = choice
        self.why = why


@dataclass(frozen=True)
class Face:
    """A community's branding choices: two names, a hue in degrees, and a motif.

    Raises
    ------
    BadFace
        A name is empty or too long, or nobody has drawn the motif.

    Examples
    --------
    >>> Face("桂花新村社区", "Guihua Xincun Community", 85, "osmanthus").palette.gold
    (228, 200, 120)

    """

    name: str
    name_en: str
    hue: int
    motif: str

    def __post_init__(self) -> None:
        if not 0 < len(self.name.strip()) <= LONGEST:
            raise BadFace("名称", f"须为 1 至 {LONGEST} 个字")
        if len(self.name_en) > LONGEST_EN:
            raise BadFace("英文名", f"最多 {LONGEST_EN} 个字母")
        if self.motif not in MOTIFS:
            raise BadFace("图案", "该图案不存在")

    @property
    def palette(self) -> Palette:
        """Return the colour palette of the community's hue."""
        return palette(self.hue)


def alike(one: Face, other: Face) -> bool:
    """Return whether two logos are easily confused: the same motif in nearly the same hue.

    >>> alike(Face("荷塘村", "", 335, "lotus"), Face("莲花里", "", 22, "lotus"))
    True
    """
    hue_distance = abs((one.hue - other.hue + 180) % 360 - 180)  # the shorter way round the colour wheel
    return one.motif == other.motif and hue_distance < MIN_HUE_DISTANCE


@cache
def _get_motif_shapes(motif: str) -> tuple[Shape, ...]:
    return MOTIFS[motif].draw()


def draw_logo_mark(
    drawing: Drawing, face: Face, at: Point, side: float, look: Look = "colour", *, ring: bool = True
) -> None:
    """Draw a community's round logo, shaped like an eaves tile, with its upper left corner at `at`.

    The look `reversed` is for a background in the community's own colour; `ink` is black only, for stamps
    and photocopies. Without its ring the logo is still clear at 16 pixels.
    """
    drawing.add(_render_logo_mark(face, at, side, look, ring=ring))


@lru_cache(maxsize=200)
def _render_logo_mark(face: Face, at: Point, side: float, look: Look, *, ring: bool) -> str:
    drawing = Drawing(side, side, face.name)
    colours = face.palette
    scale = side / 100  # the logo is designed on a square of 100 units
    tones: dict[str, Rgb]
    if look == "ink":
        tones = {"light": WHITE, "gold": WHITE, "soft": WHITE, "ground": BLACK}
    else:
        tones = {"light": PAPER, "gold": colours.gold, "soft": colours.line, "ground": colours.main}

    left, top = at
    centre_x = left + side / 2
    centre_y = top + side / 2
    if look != "reversed":
        drawing.fill(build_circle(50 * scale, centre_x, centre_y), tones["ground"])
    if ring:
        radius, pen = (49.0, 2.0) if look == "reversed" else (45.4, 1.4)
        drawing.stroke(build_circle(radius * scale, centre_x, centre_y), tones["gold"], pen * scale)

    motif_scale = scale * (1 if ring else 1.16)  # without the ring, the motif is drawn larger
    for shape in _get_motif_shapes(face.motif):
        outline = shape.outline.scaled(motif_scale).moved(centre_x, centre_y)
        if shape.pen:
            drawing.stroke(outline, tones[shape.tone], shape.pen * motif_scale)
        else:
            drawing.fill(outline, tones[shape.tone])

    return drawing.inner
