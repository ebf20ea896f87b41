"""Extracts in every form, and damaged ones."""

import contextlib

import numpy as np
import osmium
import pytest

from mulin.engines.reach import osm
from tests.engines.reach.towns import SOUTH, WEST


def write_random_town(path, seed, ways=400):
    """Write an extract of 900 random nodes and ways of many kinds; an odd seed puts it south of the equator."""
    rng = np.random.default_rng(seed)
    writer = osmium.SimpleWriter(str(path))
    ids = np.sort(rng.choice(10**10, 900, replace=False)) + 1
    node_tags = [{"highway": "crossing", "crossing": "zebra"}, {"barrier": "gate"}, {"kerb": "raised"}, {"ele": "7.5"}]
    for number in ids:
        tags = {}
        if rng.random() < 0.2:
            tags = dict(node_tags[rng.integers(4)], name="点")
        lon7 = WEST + int(rng.integers(-(10**6), 10**6))
        lat7 = SOUTH - 6 * 10**8 if seed % 2 else SOUTH
        writer.add_node(osmium.osm.mutable.Node(id=int(number), location=(lon7 / 1e7, lat7 / 1e7), tags=tags))

    highways = ["footway", "residential", "motorway", "steps", "path"]
    other_way_tags = [
        {"building": "yes"},
        {"barrier": "wall"},
        {"waterway": "canal"},
        {"natural": "water"},
        {"natural": "wood"},
    ]
    for way in range(ways):
        node_limit = 300 if way % 50 == 0 else 9
        node_count = int(rng.integers(2, node_limit))
        refs = [int(ref) for ref in rng.choice(ids, node_count)]
        if way % 7 == 0:
            refs[1] = 5 * 10**11 + way  # a node that the file does not hold

        tags = {"name": f"路{way % 30}", "surface": "gravel", "note": "x" * (way % 200)}
        if way % 3 == 0:
            tags |= other_way_tags[way % 5]
        else:
            tags["highway"] = highways[way % 5]
        writer.add_way(osmium.osm.mutable.Way(id=way + 1, nodes=refs, tags=tags))

    writer.add_relation(osmium.osm.mutable.Relation(id=1, members=[("w", 1, "outer")], tags={"type": "multipolygon"}))
    writer.close()
    return path


def test_every_form_of_an_extract_is_read_alike(tmp_path):
    path = write_random_town(tmp_path / "town.osm.pbf", seed=1)
    raw = osm.read_osm(path)

    # Without a format, osmium goes by the file's name.
    formats_by_file = {"plain.osm.pbf": "pbf,pbf_dense_nodes=false", "town.osm": "", "town.osm.bz2": ""}
    for file, file_format in formats_by_file.items():
        output_file = osmium.io.File(str(tmp_path / file), file_format)
        with osmium.SimpleWriter(output_file) as writer:
            for osm_object in osmium.FileProcessor(str(path)):
                writer.add(osm_object)
        assert (osm.read_osm(tmp_path / file).refs == raw.refs).all()


@pytest.mark.parametrize("seed", range(30))
def test_a_damaged_file_is_refused_with_a_known_error_or_still_gives_ways(tmp_path, seed):
    path = write_random_town(tmp_path / "town.osm.pbf", seed=1, ways=60)
    damaged = bytearray(path.read_bytes())
    rng = np.random.default_rng(seed)
    if seed % 2:
        kept_length = int(rng.integers(1, len(damaged)))
        damaged = damaged[:kept_length]
    else:
        flipped_byte = int(rng.integers(len(damaged)))
        flipped_bit = int(rng.integers(8))
        damaged[flipped_byte] ^= 1 << flipped_bit

    path.write_bytes(bytes(damaged))
    # Not all damage can be detected: a file cut exactly between two blocks is whole but may have no ways, and a flipped
    # bit may leave a valid file. So three outcomes are right. Any other exception, or an empty result, fails the test.
    with contextlib.suppress(osm.BadExtract, osm.NoWays):
        way_count = len(osm.read_osm(path).flags)  # `flags` has one entry for each way
        assert way_count > 0
