"""The column 网格 of a residents' list.

A grid is the area of one worker. "1", 第1网格 and 第一网格 all name the same grid, which keeps its first spelling.
A building is put in the grid that most of its listed doors have, and only a door that differs gets a link of its own.
"""

from __future__ import annotations

import pytest

from mulin.core.imports.models import Import
from mulin.core.places.grids import GridMap
from mulin.core.places.models import Grid, GridPlace
from tests.core.imports.test_undoing import import_and_record, undo_and_get_state
from tests.core.street_setup import Street, build, sign_in_with_role

pytestmark = pytest.mark.django_db
HEAD = "姓名,社区,门牌,所属网格\n"
ROWS = (
    "甲一,GH,3-301,第一网格\n"
    "甲二,GH,3-302,1\n"
    "甲三,GH,3-303,桂花新村社区第2网格\n"  # the community's name is dropped from the grid's
    "乙一,GH,4-101,2\n"
    "丙一,GH,,第9网格\n"  # a row without a door makes no grid
)


@pytest.fixture
def town() -> Street:
    return build()


def list_links() -> dict[str, str]:
    """Return the grid of each building ("3/") or door ("3/303/") that has one of its own."""
    return {path.removeprefix("BG/GH/"): grid.name for path, grid in GridMap().by_path.items()}


def test_a_list_makes_grids_of_buildings_and_of_doors_that_differ(town: Street) -> None:
    source, plan = import_and_record("people", HEAD + ROWS, by=town.worker)

    assert plan.new == 5
    assert plan.problems == []
    assert list_links() == {"3/": "第一网格", "3/303/": "第2网格", "4/": "第2网格"}
    assert Grid.objects.count() == 2

    _source, repeated_plan = import_and_record("people", HEAD + ROWS, by=town.worker)
    assert repeated_plan.same == 5

    state = undo_and_get_state(source, by=town.worker)
    assert state == Import.State.UNDONE
    assert Grid.objects.count() == 0
    assert GridPlace.objects.count() == 0


def test_a_later_list_moves_only_what_it_names_and_is_undone(town: Street) -> None:
    """A building that is in a grid moves only if the list gives a grid for every one of its inhabited doors."""
    import_and_record("people", HEAD + ROWS)
    links_before = list_links()
    later_rows = (
        "甲一,GH,3-301,第3网格\n"  # moves this door only, as building 3 has other inhabited doors
        "乙一,GH,4-101,第1网格\n"  # moves building 4, whose only inhabited door this is
        "甲二,GH,3-302,无\n"  # 无 ("none") is read as an empty cell, which changes nothing
    )
    source, plan = import_and_record("people", HEAD + later_rows)

    assert (plan.changed, plan.same) == (2, 1)
    assert [(change.who, change.old, change.new) for change in plan.changes] == [
        ("甲一", "第一网格", "第3网格"),
        ("乙一", "第2网格", "第1网格"),
    ]
    assert list_links() == {"3/": "第一网格", "3/301/": "第3网格", "3/303/": "第2网格", "4/": "第一网格"}

    state = undo_and_get_state(source)
    assert state == Import.State.UNDONE
    assert list_links() == links_before


def test_one_door_has_one_grid_and_its_workers_name_is_no_grid(town: Street) -> None:
    _source, plan = import_and_record("people", HEAD + "甲一,GH,3-301,1\n甲二,GH,3-301,2\n")
    assert [(problem.line, problem.what) for problem in plan.problems] == [
        (3, "同一门牌在第 2 行属于第1网格，请核对网格。")
    ]

    import_and_record("people", "姓名,社区,门牌,网格员,网格员电话\n乙一,GH,4-101,白小雨,13800000001\n")
    assert list_links() == {"3/": "第1网格"}


def test_the_exported_list_comes_in_again_unchanged(town: Street) -> None:
    import_and_record(
        "people", "姓名,社区,门牌,网格,性别,出生日期\n甲一,GH,3-301,1,女,1946-06-30\n甲二,GH,4-101,2,,1950\n"
    )
    worker = sign_in_with_role("worker", town.gh)
    exported_csv = worker.get("/desk/people/?save=csv").getvalue().decode("utf-8-sig")

    assert exported_csv.splitlines() == [
        "姓名,社区,门牌,电话,出生日期,编号,性别,网格",
        "甲二,桂花新村社区,4幢101,,1950,,,第2网格",
        "甲一,桂花新村社区,3幢301,,1946-06-30,,女,第1网格",
    ]

    _source, plan = import_and_record("people", exported_csv)
    assert plan.same == 2
