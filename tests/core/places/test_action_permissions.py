"""Who may call each action of places.

`who_may` maps each action to the permission that it needs in the community, and makes the assertions. `s.do` tries a
call as various other people, checks that exactly those with the permission succeed, and rolls that back. It then makes
the call as `by` and returns the result. `allowed=` is not passed to the action: it replaces the table's permission for
that one call. "at street" means that the permission must be held for the whole sub-district.
"""

from __future__ import annotations

from functools import partial

from mulin.core.places import actions, bulk, imported_grids, parent_areas, removal
from mulin.core.places.address import Address
from mulin.core.places.models import Place
from tests.actions.scenarios import Scene, who_may

EDITOR = "places.edit"


@who_may(
    {
        actions.add_place: EDITOR,
        actions.rename_place: EDITOR,
        actions.set_place_location: EDITOR,
        parent_areas.update_area_names: "places.edit or people.edit",
        actions.get_or_create_door: "people.edit",
        bulk.bulk_create_doors: "people.edit",
        bulk.bulk_create_places: "places.edit or people.edit",
        removal.delete_unused_places: "places.edit or people.edit",
    }
)
def test_who_may_change_places(s: Scene) -> None:
    do = partial(s.do, by=s.secretary)
    community = s.world.gh
    building = do(actions.add_place, parent=community, kind="building", code="7", name="7幢")
    do(
        actions.add_place,
        parent=s.world.street,
        kind="village",
        code="HT",
        name="荷塘村",
        allowed="places.edit at street",
        by=s.clerk,
    )
    do(actions.rename_place, place=building, name="七号楼")
    do(actions.set_place_location, place=building, lat_e7=302500000, lon_e7=1201500000)
    do(parent_areas.update_area_names, place=community, names={"district": "临江区"})
    door = do(actions.get_or_create_door, community=community, text="7-101", by=s.worker)
    do(bulk.bulk_create_doors, wanted=[(building, Address("7", "102"))], by=s.worker)
    building_row = Place(kind="building", code="8", path=f"{community.path}8/", name="8幢")
    do(bulk.bulk_create_places, rows=[building_row])

    # Whoever edits residents may import homes, and may take them back. A community takes "places.edit".
    do(removal.delete_unused_places, places=[door])
    do(removal.delete_unused_places, places=[Place.objects.get(code="8")])


@who_may(
    {
        imported_grids.assign_homes_to_grids: "people.edit",
        imported_grids.restore_previous_grid_of_place: "people.edit",
        imported_grids.remove_imported_grids: "people.edit",
    }
)
def test_who_may_change_imported_grids(s: Scene) -> None:
    do = partial(s.do, by=s.worker)

    # A link is the `GridPlace` row that puts a place in a grid. The action leaves it to its caller to save new links.
    (link,) = do(imported_grids.assign_homes_to_grids, names={s.world.door.path: "第1网格"}).links
    link.save()

    # Undoing an import moves a link back to its earlier grid. Any existing grid will do here, so it is the link's own.
    do(imported_grids.restore_previous_grid_of_place, link=link, grid=link.grid_id)
    do(imported_grids.remove_imported_grids, rows=[link])
