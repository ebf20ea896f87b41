"""Who sees home services, what residents noticed, and studies of where to build.

The test functions hold no assertions: each creates rows and returns them by name. `access_table` then puts every
question of its table about every row to each role of `town`. A heading asks questions; each line under it names a row,
or "any" for all of them, and then exactly the roles that must get a yes.

    visible: list read    Does `gate.filter_visible` keep the row, for the purpose "list" and for "read"?
    may: change           Does `gate.has_permission` allow the viewer to "change" the row?
    query: name           Does the function passed as `name=` return the row to the viewer?

A bar joins headings that have the same answers. STAFF are the community's `worker` and `secretary`, and the
sub-district's `office`. `steward` is the administrator.
"""

from mulin.apps.nearby.models import HomeService, MapFile, Report, Study
from mulin.core.records.models import Thread
from tests.access.tables import access_table


@access_table(
    HomeService,
    """
    visible: list read search | may: read
        any     EVERYBODY
    may: change
        any     STAFF
    """,
)
def test_who_sees_and_changes_a_home_service(town):
    return {"service": town.make(HomeService)}


@access_table(
    Report,
    """
    visible: list | may: read change
        any     STAFF
    """,
)
def test_only_staff_see_what_a_resident_noticed(town):
    return {"report": town.make(Report)}


@access_table(
    MapFile,
    """
    visible: list read | may: read
        any     office steward
    """,
)
def test_who_sees_a_map_file(town):
    return {"file": town.make(MapFile, place_path=town.here.parent.path)}


@access_table(
    Study,
    """
    visible: list read | may: read
        shown       EVERYBODY
        not shown   STAFF
    visible: desk | may: change
        any         STAFF
    may: show
        any         secretary office
    """,
)
def test_who_sees_changes_and_shows_a_study(town):
    return {
        "shown": town.make(Study, thread=town.make(Thread, public=True)),
        "not shown": town.make(Study, thread=town.make(Thread, public=False)),
    }
