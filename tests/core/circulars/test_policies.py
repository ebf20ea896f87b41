"""Who sees a circular and its answers; `tests/access/tables.py` gives the format."""

from __future__ import annotations

from mulin.core.circulars.models import Answer, Circular
from tests.access.tables import access_table


@access_table(
    Circular,
    """
    visible: list read | may: read steer
        of the street           office
    """,
)
def test_only_the_office_sees_and_steers_a_circular(town):
    return {"of the street": town.make(Circular, place_path=town.street.path)}


@access_table(
    Answer,
    """
    visible: list read | may: answer
        here                    worker secretary office
        there                   other_worker other_secretary office
    """,
)
def test_an_answer_is_seen_and_given_by_the_staff_of_its_community_and_the_office(town):
    return {"here": town.make(Answer), "there": town.make(Answer, place=town.there)}
