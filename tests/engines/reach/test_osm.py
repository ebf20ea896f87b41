import osmium
import pytest

from mulin.engines import reach
from mulin.engines.reach.ways import Spot, Way
from tests.engines.reach.towns import SOUTH, WEST


def write_extract(path, nodes, ways):
    """Write a small extract; nodes are (id, east, north, tags), ways (id, node ids, tags).

    `east` and `north` count from the corner (WEST, SOUTH), in ten-millionths of a degree.
    """
    writer = osmium.SimpleWriter(str(path))
    for number, east, north, tags in nodes:
        place = ((WEST + east) / 1e7, (SOUTH + north) / 1e7)
        writer.add_node(osmium.osm.mutable.Node(id=number, location=place, tags=tags))
    for number, refs, tags in ways:
        writer.add_way(osmium.osm.mutable.Way(id=number, nodes=refs, tags=tags))
    writer.close()
    return path


@pytest.fixture
def extract(tmp_path):
    nodes = [
        (1, 0, 0, {}),
        (2, 3000, 0, {"highway": "crossing", "crossing": "traffic_signals"}),
        (3, 6000, 0, {"barrier": "gate"}),
        (4, 9000, 0, {"ele": "12.5"}),
        (5, 9000, 3000, {"amenity": "pharmacy", "name": "健民药房"}),
        (6, 9000, 6000, {}),
        (7, 12000, 6000, {}),
        (8, 12000, 9000, {"barrier": "bollard"}),
    ]
    ways = [
        (10, [1, 2, 3], {"highway": "footway", "name": "河边"}),
        (11, [3, 4], {"highway": "steps"}),
        (12, [4, 6], {"highway": "motorway"}),  # not for walking
        (13, [4, 6, 99], {"highway": "residential", "surface": "gravel"}),  # node 99 is not in the extract
        (14, [6, 7], {"highway": "service", "access": "private"}),  # closed to walkers
        (15, [6, 8], {"highway": "service", "access": "private", "foot": "yes"}),
        (20, [4, 6, 7, 4], {"building": "yes", "name": "一号楼"}),
    ]
    return write_extract(tmp_path / "town.osm.pbf", nodes, ways)


def test_walkable_ways_are_read_with_their_flags(extract):
    raw = reach.read_osm(extract)

    assert raw.way_id.tolist() == [10, 11, 13, 15]
    assert raw.flags.tolist() == [Way.FOOTPATH, Way.STEPS | Way.FOOTPATH, Way.ROUGH, 0]
    assert [raw.names[name_index] for name_index in raw.name] == ["河边", "", "", ""]

    index_by_id = {int(number): index for index, number in enumerate(raw.point_id)}
    assert sorted(index_by_id) == [1, 2, 3, 4, 6, 8]
    assert raw.spot[index_by_id[2]] == Spot.SIGNALS
    assert raw.spot[index_by_id[3]] == Spot.GATE
    assert raw.spot[index_by_id[8]] == 0
    assert raw.height_cm[index_by_id[4]] == 1250
    assert raw.lon7[index_by_id[4]] == WEST + 9000
    assert raw.lat7[index_by_id[4]] == SOUTH

    # The walkable ways form the line 1-2-3-4-6-8, and `size` counts its junctions. These are its ends (1 and 8), the
    # gate (3) and the other end of the stairs (4). A crossing (2) or a change of surface (6) makes no junction.
    assert reach.build(raw).size == 4


def test_a_box_leaves_out_what_lies_outside(extract):
    raw = reach.read_osm(extract, box=(WEST - 10, SOUTH - 10, WEST + 3500, SOUTH + 10))
    assert raw.way_id.tolist() == [10]

    with pytest.raises(reach.NoWays, match="所选范围内"):
        reach.read_osm(extract, box=(0, 0, 10, 10))


def test_features_are_read_with_tags_and_centre(extract):
    features = {feature.osm_id: feature for feature in reach.read_features(extract)}

    assert sorted(features) == [5, 20]
    assert features[5].tags["name"] == "健民药房"
    # The middle of the three corners; the closing point does not count twice.
    assert (features[20].lon7 - WEST, features[20].lat7 - SOUTH) == (10_000, 4_000)
    assert len(features[20].outline) == 4


def test_truncated_foreign_or_missing_file_is_refused(extract, tmp_path):
    truncated_file = tmp_path / "short.osm.pbf"
    truncated_file.write_bytes(extract.read_bytes()[:-40])
    with pytest.raises(reach.BadExtract, match="无法完整读取"):
        reach.read_osm(truncated_file)

    with pytest.raises(reach.BadExtract, match="无法完整读取"):
        list(reach.read_features(truncated_file))

    html_file = tmp_path / "page.osm.pbf"
    html_file.write_text("<html>404</html>")
    with pytest.raises(reach.BadExtract, match="无法完整读取"):
        reach.read_osm(html_file)

    with pytest.raises(reach.BadExtract, match="找不到文件"):
        reach.read_osm(tmp_path / "none.osm.pbf")


def test_extract_without_walkable_ways_is_refused(tmp_path):
    nodes = [(1, 0, 0, {}), (2, 9, 9, {})]
    path = write_extract(tmp_path / "sea.osm.pbf", nodes, ways=[(1, [1, 2], {"waterway": "canal"})])

    with pytest.raises(reach.NoWays, match="没有可步行的道路"):
        reach.read_osm(path)


def test_progress_is_reported(tmp_path):
    nodes = [(i, i * 10, 0, {}) for i in range(1, 2003)]
    ways = [(i, [i, i + 1], {"highway": "path"}) for i in range(1, 2002)]
    path = write_extract(tmp_path / "many.osm.pbf", nodes, ways)
    progress_counts = []
    reach.read_osm(path, progress=progress_counts.append)

    assert progress_counts == [1000, 2000]  # after every thousand of the 2,001 ways
