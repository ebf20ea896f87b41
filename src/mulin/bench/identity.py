"""Benchmark of generating a community's whole branding kit, from its four choices to the ZIP for the print shop."""

from __future__ import annotations

from collections.abc import Iterator

from mulin.apps.press.paper.branding import load_logo_fonts, pack_drawings_as_zip
from mulin.bench import Figure, Options, time_callables_in_alternation
from mulin.demo.layout import COMMUNITIES
from mulin.engines import identity

TITLE = "the kit of a community from its four choices"
CONTACT = identity.Contact("000-0000 0101", "百果街道", "http://mulin.example/")
BOARD = "党务公开 · 居务公开 · 财务公开"
ROOMS = tuple(
    identity.Room(name, english, code, "周一至周五 8:30-17:00", "000-0000 0101")
    for name, english, code in (
        ("社区服务站", "Service Station", "service"),
        ("图书室", "Library", "library"),
        ("活动室", "Activity Room", "activity"),
        ("老年食堂", "Canteen", "canteen"),
        ("卫生服务站", "Clinic", "clinic"),
    )
)
HOUSES = tuple(
    identity.House(str(number), "幢", "桂花北院", "Guihua North Yard", f"Building {number}") for number in range(1, 45)
)
FLOORS = tuple(identity.Floor(number, phone="000-0000 0101") for number in range(1, 7))


def run(options: Options) -> Iterator[Figure]:
    """Time one branding kit per community; the first round includes loading the fonts."""
    plans = COMMUNITIES[:3] if options.quick else COMMUNITIES
    faces = (
        identity.Face(plan.name, plan.name_en, hue=24 * number, motif=motif)
        for number, (plan, motif) in enumerate(zip(plans, identity.MOTIFS, strict=False))
    )
    sizes: list[int] = []

    def build_next_branding_kit() -> None:
        face = next(faces)
        drawings = identity.kit(
            face, load_logo_fonts(), CONTACT, board=BOARD, rooms=ROOMS, houses=HOUSES, floors=FLOORS
        )
        sizes.append(len(pack_drawings_as_zip(face, drawings)))

    timing = time_callables_in_alternation(len(plans), ours=build_next_branding_kit)["ours"]
    note = "CPU: marks, paper, 5 doors, 44 houses, 6 storeys as SVG and PDF, style sheet, favicon, ZIP"
    yield Figure("kit.cpu_s", timing.cpu_s, "s", len(plans), target=1.0, note=note)
    yield Figure("kit.kb", max(sizes) // 1000, "kB", len(plans), note="the largest")
