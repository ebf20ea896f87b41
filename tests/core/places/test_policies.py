"""Who sees places and who changes the map.

Each test returns named rows, and `access_table` asserts its table against them. A heading asks a question. Each line
below it names a row and the roles that get a yes; every other role must get a no.

- `visible:` asks whether the row is in the viewer's queryset for each of these purposes.
- `may:` asks whether the viewer has this permission for the row.
- `check:` asks whether the function of that name returns true for the row; Http404 is a no.
- `query:` asks whether the row is among those that the function of that name returns.

STAFF are the community's worker and secretary, and the sub-district's `office`. OTHER_STAFF are the worker and the
secretary of the other community. STEWARDS are the administrators of the sub-district (`steward`) and of the community.
`system` is Mulin itself, as it acts in jobs and commands.
"""

from mulin.core.places import queries
from mulin.core.places.models import Facility, Grid, MapPicture, Place, PlaceChange, WayEdit
from mulin.core.places.permission import require_permission_at
from tests.access.tables import access_table


@access_table(
    Place,
    """
    visible: list read search export | may: read
        door                STAFF STEWARDS
        any other           EVERYBODY
    may: places.edit
        sub-district        office steward
        other community     other_secretary office steward
        any other           secretary office STEWARDS
    check: need_at
        sub-district        office system
        other community     OTHER_STAFF office system
        any other           STAFF system
    query: places_for
        sub-district        office
        community           STAFF
        other community     OTHER_STAFF office
        any other           NOBODY
    query: communities_for
        community           STAFF
        other community     OTHER_STAFF office
        any other           NOBODY
    """,
    # `require_permission_at` raises Http404 or returns None, so `is None` turns its success into a yes.
    need_at=lambda viewer, place: require_permission_at(viewer, "people.edit", place.path) is None,
    places_for=lambda viewer: queries.list_permitted_places(viewer, "people.edit"),
    communities_for=lambda viewer: queries.list_permitted_communities(viewer, "people.edit"),
)
def test_place(town):
    return {
        "sub-district": town.street,
        "community": town.here,
        "other community": town.there,
        "building": town.building,
        "door": town.resident.place,
    }


@access_table(
    (Facility, WayEdit),
    """
    visible: list read search | may: read
        any     EVERYBODY
    may: change
        any     STAFF
    """,
)
def test_facility_and_way(town):
    return {"facility": town.make(Facility), "way": town.make(WayEdit)}


@access_table(
    MapPicture,
    """
    visible: list read | may: read change
        any     STAFF
    """,
)
def test_map_picture(town):
    return {"picture": town.make(MapPicture)}


@access_table(
    Grid,
    """
    visible: list read | may: read
        any     EVERYBODY
    may: places.edit
        any     secretary office STEWARDS
    """,
)
def test_grid(town):
    return {"grid": town.make(Grid)}


@access_table(
    PlaceChange,
    """
    visible: list read | may: read
        any     secretary office STEWARDS
    """,
)
def test_place_change(town):
    return {"change": town.make(PlaceChange)}
