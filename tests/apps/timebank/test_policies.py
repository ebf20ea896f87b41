"""Who sees help, accounts and skills of the time bank.

`access_table` turns a function that returns named rows into a test of the table above it. A heading asks questions:
`visible` whether a row is shown for each of these purposes, `may` whether each of these verbs is allowed on it, and
`query` whether the function of that name returns it. Each line below a heading names a returned row, or "any" or "any
other", and then the roles that get a yes. Every other role of `tests.access.town` must get a no.

STAFF are the worker and secretary of the resident's community, and the sub-district "office". OTHER_STAFF are the
worker and secretary of the other community, `town.there`.
"""

from mulin.apps.timebank.models import Application, Goods, Help, Holder, Signature, Skill
from mulin.apps.timebank.queries import helps
from tests.access.tables import access_table


@access_table(
    Help,
    """
    visible: list read | may: read
        asked for       resident STAFF
        offered         neighbour STAFF
        given           resident neighbour STAFF
        given there     resident neighbour OTHER_STAFF office
    visible: desk | may: hours.keep
        given there     OTHER_STAFF office
        any other       STAFF
    query: in_state_given
        given           STAFF
        given there     OTHER_STAFF office
        any other       NOBODY
    """,
    in_state_given=lambda viewer: helps.select_help_records_in_state(viewer, "given"),
)
def test_help(town):
    resident = town.resident
    neighbour = town.people["neighbour"]
    return {
        "asked for": town.make(Help, state="asked", served=resident),
        "offered": town.make(Help, state="offered", helper=neighbour),
        "given": town.make(Help, state="given", served=resident, helper=neighbour),
        "given there": town.make(Help, state="given", served=resident, helper=neighbour, place_path=town.there.path),
    }


@access_table(
    (Holder, Application),
    """
    visible: list read | may: read
        any     resident STAFF
    visible: desk | may: hours.keep
        any     STAFF
    """,
)
def test_account_and_application(town):
    return {
        "account": town.make(Holder, person=town.resident),
        "gift to the neighbour": town.make(Application, person=town.resident, to=town.people["neighbour"]),
    }


@access_table(
    Skill,
    """
    visible: list read | may: read
        the resident's          EVERYBODY
        of somebody who left    NOBODY
    may: withdraw
        the resident's          resident STAFF
        of somebody who left    moved_away STAFF
    """,
)
def test_skill(town):
    return {
        "the resident's": town.make(Skill, person=town.resident),
        "of somebody who left": town.make(Skill, person=town.people["moved_away"]),
    }


@access_table(
    Signature,
    """
    visible: read | may: read sign
        any     STAFF
    """,
)
def test_signature_of_a_settlement(town):
    return {"for the community": town.make(Signature)}


@access_table(
    Goods,
    """
    visible: desk | may: hours.keep
        any     STAFF
    """,
)
def test_goods(town):
    return {"of the community": town.make(Goods)}
