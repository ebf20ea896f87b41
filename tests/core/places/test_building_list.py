"""The list of buildings.

`build()` makes the community 桂花新村社区 with the buildings 3幢 (`town.three`) and 4幢, and the village 银杏村 with
6组. Its only door is 3-201 (`town.door`). `town.at` returns a door, and creates it if it does not exist.
"""

import pytest

from mulin.core.gate import SYSTEM
from mulin.core.people import actions
from tests.core.street_setup import NOW, build, make_place, sign_in_with_role

pytestmark = pytest.mark.django_db


def read_building_rows(browser, **query):
    table_rows = browser.get("/desk/buildings/", query).context["table_rows"]
    return [[cell.exported for _column, cell in row.cells] for row in table_rows]


@pytest.mark.both_databases
def test_buildings_stand_in_walking_order_with_those_who_live_there():
    town = build()
    make_place(town.gh, "building", "10", "10幢")
    town.at("3-202")
    for name, home in (("王桂芳", town.door), ("李明", town.door), ("赵无门", town.three)):
        actions.add_person(name=name, place=home, by=SYSTEM, now=NOW)
    departed_person = actions.add_person(name="孟秋月", place=town.at("3-301"), by=SYSTEM, now=NOW)
    actions.record_departure(person=departed_person, by=SYSTEM, now=NOW)

    rows = read_building_rows(sign_in_with_role("worker", town.gh))

    # The figures are doors, occupied doors and residents. 3幢 has the doors 201, 202 and 301, and only 201 is occupied.
    # Its residents are the two at 201, and 赵无门, who has no door.
    assert rows == [
        ["3幢", "桂花新村社区", 3, 1, 3],
        ["4幢", "桂花新村社区", 0, 0, 0],
        ["10幢", "桂花新村社区", 0, 0, 0],
    ]


@pytest.mark.parametrize(
    ("typed", "names"), [("三号楼", ["3幢"]), ("3-201", ["3幢"]), ("银杏", ["6组"]), ("六组", ["6组"]), ("9幢", [])]
)
def test_a_building_is_found_as_people_write_it(typed, names):
    office = sign_in_with_role("office", build().street)
    assert [name for name, *_figures in read_building_rows(office, q=typed)] == names
