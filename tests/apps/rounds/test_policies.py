"""Who sees tables, their rows and residents' replies.

`access_table` turns a function that returns named rows into a test of the table above it. A heading asks columns:
`visible` whether a row is shown for each of these purposes, and `may` whether each of these verbs is allowed on it.
Each line below a heading names a returned row, or "any" for all of them, and then the roles that get a yes. Every
other role of `tests.access.town` must get a no.

STAFF are the community's worker and secretary, and the sub-district office. "resident" is `town.resident`, and
"housemate" lives in her household.
"""

from mulin.apps.rounds.models import Reply, Row, Table
from tests.access.tables import access_table


@access_table(
    (Table, Reply),
    """
    visible: list read | may: read care.work
        any     STAFF
    """,
)
def test_table_and_reply(town):
    table = town.make(Table)
    return {"table": table, "reply": town.make(Reply, table=table)}


@access_table(
    Row,
    """
    visible: list read results paper deleted | may: read
        any             STAFF
    visible: own
        of a resident   resident
        of her door     resident housemate
    """,
)
def test_row(town):
    return {
        "of a resident": town.make(Row, person=town.resident),
        "of her door": town.make(Row, place=town.resident.place),
    }
