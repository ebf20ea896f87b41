"""Who sees take-downs and the checks after an erasure, and who may restore."""

from mulin.core.places.models import Place
from mulin.core.records.models import Thread
from mulin.core.takedowns.models import Takedown, TextReview
from tests.access.tables import access_table
from tests.access.town import NOW


@access_table(
    Takedown,
    """
    visible: list
        restored        NOBODY
        any other       EVERYBODY
    visible: read | may: read
        any             STAFF
    may: restore
        the worker's    STAFF
        the office's    office
        any other       secretary office
    """,
)
def test_who_sees_and_restores_a_takedown(town):
    thread = town.make(Thread)
    community = Place.objects.get(path="BG/GH/")
    street = Place.objects.get(path="BG/")
    return {
        "the worker's": town.make(Takedown, thread=thread, office=community, by=town.ref("worker")),
        "the secretary's": town.make(Takedown, thread=thread, office=community, by=town.ref("secretary")),
        "the office's": town.make(Takedown, thread=thread, office=street, by=town.ref("office")),
        "restored": town.make(Takedown, thread=thread, office=community, by=town.ref("secretary"), restored_at=NOW),
    }


@access_table(
    TextReview,
    """
    visible: list read | may: read
        any    STAFF
    """,
)
def test_only_staff_see_a_text_review(town):
    return {"open": town.make(TextReview, thread=town.make(Thread))}
