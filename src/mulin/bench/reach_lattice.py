"""Measurements for `mulin bench reach`: building the lattice of a drawn map."""

from __future__ import annotations

import tempfile
from collections.abc import Iterator
from itertools import product
from pathlib import Path

from mulin.bench import Figure, time_callables_in_alternation
from mulin.engines import reach
from mulin.engines.reach._lattice import build_lattice

SIDE_M = 2000
BLOCK_M = 100  # between the streets of the map that the lattice is compared with
STEPS_IN_BLOCK = 3  # which gives that map about 520 points a square kilometre
ESTATE_M = 250
Metres = tuple[float, float]


def list_estates() -> list[tuple[list[Metres], list[Metres]]]:
    """Return the corners and the two gates of each of 25 walled estates, in metres east and south."""
    estates: list[tuple[list[Metres], list[Metres]]] = []
    for west, north in product(range(73, SIDE_M, 400), repeat=2):
        east, south, middle = west + ESTATE_M, north + ESTATE_M, west + ESTATE_M / 2
        estates.append(
            ([(west, north), (east, north), (east, south), (west, south)], [(middle, north), (middle, south)])
        )
    return estates


def _locate(spot: Metres) -> tuple[int, int]:
    return 1_200_000_000 + round(spot[0] * 103.64), 300_000_000 - round(spot[1] * 90.21)


def _format_street_map() -> str:
    """Return a grid of streets over the same ground, as the XML that openstreetmap.org exports."""
    steps = SIDE_M // BLOCK_M * STEPS_IN_BLOCK
    streets = []
    for across, start in product(range(0, steps + 1, STEPS_IN_BLOCK), range(0, steps, STEPS_IN_BLOCK)):
        along = range(start, start + STEPS_IN_BLOCK + 1)
        streets += [[(across, step) for step in along], [(step, across) for step in along]]

    node_ids = {spot: number for number, spot in enumerate(sorted({spot for way in streets for spot in way}), 1)}
    elements = []
    for (east, south), number in node_ids.items():
        lon7, lat7 = _locate((east * SIDE_M / steps, south * SIDE_M / steps))
        elements.append(f'<node id="{number}" lon="{lon7 / 1e7:.7f}" lat="{lat7 / 1e7:.7f}"/>')
    for number, street in enumerate(streets, 1):
        refs = "".join(f'<nd ref="{node_ids[spot]}"/>' for spot in street)
        elements.append(f'<way id="{number}">{refs}<tag k="highway" v="residential"/></way>')
    return '<osm version="0.6">{}</osm>'.format("\n".join(elements))


def bench_lattice(rounds: int) -> Iterator[Figure]:
    """Time the lattice of 4 km² with 25 estates against reading and building a street map of that area."""
    area = [_locate(corner) for corner in ((0, 0), (SIDE_M, 0), (SIDE_M, SIDE_M), (0, SIDE_M))]
    estates = list_estates()
    walls = [reach.Path(tuple(map(_locate, [*ring, ring[0]])), int(reach.Way.WALL)) for ring, _gates in estates]
    gates = [reach.Gate(_locate(gate)) for _ring, estate_gates in estates for gate in estate_gates]

    with tempfile.TemporaryDirectory(prefix="mulin-bench-") as folder:
        path = Path(folder) / "streets.osm"
        path.write_text(_format_street_map(), encoding="utf-8")
        timings = time_callables_in_alternation(
            rounds,
            lattice=lambda: build_lattice([area], walls, gates),
            streets=lambda: reach.build(reach.read_osm(path)),
        )

    lattice_s, streets_s = timings["lattice"].cpu_s, timings["streets"].cpu_s
    yield Figure("lattice.cpu_ms", lattice_s * 1000, "ms", rounds=rounds, note="4 km², 25 walls, 50 gates")
    note = f"a street map of 4 km² is read and built in {streets_s * 1000:.0f} ms"
    yield Figure("lattice.ratio_import", lattice_s / streets_s, "x", rounds=rounds, target=5, note=note)
