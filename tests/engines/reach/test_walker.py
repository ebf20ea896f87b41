import pytest

from mulin.engines import reach


def test_every_figure_names_its_source():
    for walker in reach.walkers().values():
        sourced_fields = {"speed_mm_s", "stairs_ms_per_m", "kerb_ms", "crossing_ms", "slope", "max_grade_permille"}
        for field in sourced_fields:
            value = getattr(walker, field)
            if value not in (None, 0):
                assert walker.source.get(field), (walker.code, field)


def test_walkers_are_ordered_by_speed():
    walkers = reach.walkers()
    assert (
        walkers["old"].speed_mm_s
        < walkers["wheelchair"].speed_mm_s
        < walkers["pram"].speed_mm_s
        < walkers["adult"].speed_mm_s
    )
    assert walkers["wheelchair"].stairs_ms_per_m is None
    assert walkers["wheelchair"].kerb_ms is None


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("[a", "TOML"),
        ('[a]\nname = "a"', "缺项"),
        ('[a]\nname = "a"\nspeed_mm_s = 900\nwings = 2', "多余项"),
        ('[a]\nname = "a"\nspeed_mm_s = 9', "100 至 5000"),
        ('[a]\nname = "a"\nspeed_mm_s = 900\nslope = "naismith"', "坡度"),
        ('[a]\nname = "a"\nspeed_mm_s = 900\nkerb_ms = -1', "负数"),
        ('[a]\nname = "a"\nspeed_mm_s = 900\nrough_permille = 900', "土路"),
        ('[a]\nname = "a"\nspeed_mm_s = 900\ncrossing_ms = { zebra = 3 }', "过街"),
    ],
)
def test_impossible_walkers_are_refused(text, message):
    with pytest.raises(reach.BadWalker, match=message):
        reach.read_walkers(text)
