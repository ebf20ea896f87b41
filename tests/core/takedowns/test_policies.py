"""Who sees take-downs and the checks after an erasure, and who may restore.

`access_table` turns a function that returns named rows into a test of the table above it. A heading asks questions:
`visible` whether a row is shown for each of these purposes, and `may` whether each of these verbs is allowed on it.
Each line below a heading names a returned row and then the roles that get a yes; "any" and "any other" stand for the
rows that have no line of their own. Every other role of `tests.access.town` must get a no.

STAFF stands for three roles: the community's "worker", the "secretary" who heads the community, and the sub-district
"office". The purpose "list" of a take-down is the public notice that something was hidden.
"""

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
    # The field `office` is not the role: it is the place on whose behalf the words were hidden. A take-down may be
    # restored by its author (`by`), or by whoever may publish for that place.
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
