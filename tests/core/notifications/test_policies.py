"""Who sees what a resident is told, and how she wants to be told."""

from mulin.apps.voice.models import Petition, Voice
from mulin.core.notifications import policies
from mulin.core.notifications.models import Follow, Notification, Setback, Wish
from tests.access.tables import access_table


@access_table(
    Notification,
    """
    visible: list read | may: read
        to the resident                     resident STAFF
        to somebody unregistered            STAFF
        of a complaint about the secretary  resident worker office
    may: tell | query: worked_by
        of a complaint about the secretary  worker office
        any other                           STAFF
    """,
    worked_by=lambda viewer: Notification.objects.filter(policies.build_worker_scope_filter(viewer)),
)
def test_notification(town):
    complaint = town.make(Voice, speaker=town.resident, state="referred")
    town.make(Petition, voice=complaint, aside=town.ref("secretary"))
    return {
        "to the resident": town.make(Notification, person=town.resident),
        "to somebody unregistered": town.make(Notification),
        "of a complaint about the secretary": town.make(
            Notification, person=town.resident, app="voice", about=complaint.thread.number
        ),
    }


@access_table(
    (Wish, Follow),
    """
    visible: list read | may: read change
        any     resident STAFF
    """,
)
def test_wish_and_follow(town):
    return {"wish": town.make(Wish, person=town.resident), "follow": town.make(Follow, person=town.resident)}


@access_table(
    Setback,
    """
    visible: list read | may: read handle
        of a meeting            secretary office
        of a forgotten watch    NOBODY
    """,
)
def test_setback(town):
    return {
        "of a meeting": town.make(Setback, watch="meetings.setback"),
        "of a forgotten watch": town.make(Setback, watch="gone.setback"),
    }
