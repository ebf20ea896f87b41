"""Demands, mandates and appraisals are public; who signed is not."""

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
