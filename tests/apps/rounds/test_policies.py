"""Who sees rounds, their stops and residents' replies."""

from mulin.apps.rounds.models import Reply, Round, Stop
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
    visible: list read | may: read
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
