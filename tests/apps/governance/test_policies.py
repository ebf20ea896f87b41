"""Demands, mandates and appraisals are public; who signed is not.

Each test returns named rows, and `access_table` asserts that exactly the roles beside a row's name get a yes to the
questions in the heading above it. `visible` asks whether the row is shown for a purpose, and `may` whether an action
on it is allowed.

A row lies in the resident's community unless it is placed in the other one, `town.there`. STAFF are the worker and
the secretary of her community and the sub-district's `office`, which oversees both communities. OTHER_STAFF are the
worker and the secretary of the other one.
"""

from mulin.apps.governance.models import Demand, Mandate, Rating, Review, Signature
from tests.access.tables import access_table

PUBLIC = (Demand, Mandate, Review, Rating)


@access_table(
    PUBLIC,
    """
    visible: list read | may: read
        any     EVERYBODY
    may: change
        any     NOBODY
    """,
)
def test_demands_mandates_and_appraisals_are_public(town):
    return {model.__name__: town.make(model) for model in PUBLIC}


@access_table(
    Signature,
    """
    visible: list read | may: read
        the resident's      resident STAFF
        hers, signed there  resident OTHER_STAFF office
        of somebody erased  STAFF
    """,
)
def test_who_sees_a_signature(town):
    return {
        "the resident's": town.make(Signature, person=town.resident),
        "hers, signed there": town.make(Signature, person=town.resident, demand=town.make(Demand, place=town.there)),
        "of somebody erased": town.make(Signature),
    }
