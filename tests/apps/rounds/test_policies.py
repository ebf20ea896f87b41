"""Who sees rounds, their stops and residents' replies.

`access_table` turns a function that returns named rows into a test of the table above it. A heading asks questions:
`visible` whether a row is shown for each of these purposes, and `may` whether each of these verbs is allowed on it.
Each line below a heading names a returned row, or "any" for all of them, and then the roles that get a yes. Every
other role of `tests.access.town` must get a no.

STAFF are the community's worker and secretary, and the sub-district office. "resident" is `town.resident`, and
"housemate" lives in her household.
"""

from mulin.apps.rounds.models import Reply, Round, SavedTemplate, Stop
from tests.access.tables import access_table


@access_table(
    (Round, Reply),
    """
    visible: list read | may: read care.work
        any     STAFF
    """,
)
def test_round_and_reply(town):
    round_ = town.make(Round)
    return {"round": round_, "reply": town.make(Reply, round=round_)}


@access_table(
    Stop,
    """
    visible: list read results paper deleted | may: read
        any             STAFF
    visible: own
        of a resident   resident
        of her door     resident housemate
    """,
)
def test_stop(town):
    return {
        "of a resident": town.make(Stop, person=town.resident),
        "of her door": town.make(Stop, place=town.resident.place),
    }


@access_table(
    SavedTemplate,
    """
    visible: list read | may: read
        own     STAFF
        shared  STAFF other_worker other_secretary
    may: care.work
        any     STAFF
    """,
)
def test_saved_template(town):
    return {"own": town.make(SavedTemplate), "shared": town.make(SavedTemplate, is_shared=True)}
