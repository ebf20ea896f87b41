"""The pages of a station open for its keepers only, although they ask for no verb.

`access_table` turns a function that returns named rows into a test of the table above it. The words after "check:" name
its keyword arguments, each of which opens a page for a row. The line below names a returned row and then the roles for
which those pages open. For every other role of `tests.access.town` they must not.

STAFF are the community's worker and secretary, and the sub-district office. "leader" holds an office in `town.club`,
and "unit" is a member of staff of `town.unit`.
"""

from mulin.apps.sharing.models import Box, Copy, Item, Loan, Station
from tests.access.tables import access_table
from tests.access.views import page_of_row

PAGES = ("add", "loans", "boxes", "stocktake", "rules", "stock")


@access_table(
    Station,
    """
    check: add loans boxes stocktake rules stock
        the club's  STAFF leader
    """,
    **{name: page_of_row(f"sharing:{name}", "uuid") for name in PAGES},
)
def test_pages_of_a_station(town):
    return {"the club's": town.make(Station, group=town.club)}


@access_table(
    Loan,
    """
    check: loan item
        the resident's, from the club   STAFF leader
    """,
    loan=page_of_row("sharing:loan", "uuid"),
    item=page_of_row("sharing:edit", "item.uuid"),
)
def test_pages_of_a_loan_and_its_item(town):
    station = town.make(Station, group=town.club)
    item = town.make(Item, kind="book", station=station)
    copy = town.make(Copy, item=item, home=station, station=station)
    loan = town.make(Loan, item=item, copy=copy, station=station, person=town.resident, to_path=town.here.path)
    return {"the resident's, from the club": loan}


@access_table(
    Box,
    """
    check: box
        from the club to the unit   STAFF leader unit
    """,
    box=page_of_row("sharing:box", "uuid"),
)
def test_page_of_a_box(town):
    club_station = town.make(Station, group=town.club)
    unit_station = town.make(Station, group=town.unit)
    return {"from the club to the unit": town.make(Box, station=club_station, target=unit_station)}
