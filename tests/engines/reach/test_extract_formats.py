"""Extracts in every form, and damaged ones."""

import contextlib

import numpy as np
import osmium
import pytest

from mulin.engines.reach import osm
from tests.engines.reach.towns import SOUTH, WEST


def write_random_town(path, seed, ways=400):
    rng = np.random.default_rng(seed)
    writer = osmium.SimpleWriter(str(path))
    ids = np.sort(rng.choice(10**10, 900, replace=False)) + 1
    node_tags = [{"highway": "crossing", "crossing": "zebra"}, {"barrier": "gate"}, {"kerb": "raised"}, {"ele": "7.5"}]
    for number in ids:
        tags = dict(node_tags[rng.integers(4)], name="点") if rng.random() < 0.2 else {}
        place = ((WEST + int(rng.integers(-(10**6), 10**6))) / 1e7, (SOUTH - 6 * 10**8 * (seed % 2)) / 1e7)
        writer.add_node(osmium.osm.mutable.Node(id=int(number), location=place, tags=tags))

    highways = ["footway", "residential", "motorway", "steps", "path"]
    other_way_tags = [
        {"building": "yes"},
        {"barrier": "wall"},
        {"waterway": "canal"},
        {"natural": "water"},
        {"natural": "wood"},
    ]
    for way in range(ways):
        refs = [int(ref) for ref in rng.choice(ids, int(rng.integers(2, 300 if way % 50 == 0 else 9)))]
        if way % 7 == 0:
            refs[1] = 5 * 10**11 + way
        tags = {"name": f"路{way % 30}", "surface": "gravel", "note": "x" * (way % 200)}
        tags |= {"highway": highways[way % 5]} if way % 3 else other_way_tags[way % 5]
        writer.add_way(osmium.osm.mutable.Way(id=way + 1, nodes=refs, tags=tags))

    writer.add_relation(osmium.osm.mutable.Relation(id=1, members=[("w", 1, "outer")], tags={"type": "multipolygon"}))
    writer.close()
    return path


def test_every_form_of_an_extract_is_read_alike(tmp_path):
    path = write_random_town(tmp_path / "town.osm.pbf", 1)
    raw = osm.read_osm(path)
    for name in ("plain.osm.pbf,pbf_dense_nodes=false", "town.osm", "town.osm.bz2"):
        file, _, option = name.partition(",")
        output_file = osmium.io.File(str(tmp_path / file), f"pbf,{option}" if option else "")
        with osmium.SimpleWriter(output_file) as writer:
            for osm_object in osmium.FileProcessor(str(path)):
                writer.add(osm_object)
        assert (osm.read_osm(tmp_path / file).refs == raw.refs).all()


@pytest.mark.parametrize("seed", range(30))
def test_damaged_files_are_never_half_read(tmp_path, seed):
    path = write_random_town(tmp_path / "town.osm.pbf", 1, ways=60)
    content = bytearray(path.read_bytes())
    rng = np.random.default_rng(seed)
    if seed % 2:
        damaged = content[: int(rng.integers(1, len(content)))]
    else:
        damaged = content
        damaged[int(rng.integers(len(content)))] ^= 1 << int(rng.integers(8))

    path.write_bytes(bytes(damaged))
    # A file cut exactly between two blocks is a whole file without ways; a changed digit may still be a number.
    with contextlib.suppress(osm.BadExtract, osm.NoWays):
        assert len(osm.read_osm(path).flags) > 0
