"""Who sees what a resident is told, and how she wants to be told.

`access_table` turns a function that returns named rows into a test of the table above it. A heading asks questions:
`visible` whether a row is shown for each of these purposes, `may` whether each of these verbs is allowed on it, and
`query` whether the function of that name returns it. Each line below a heading names a returned row and then the roles
that get a yes; "any" and "any other" stand for the rows that have no line of their own. Every other role of
`tests.access.town` must get a no.

STAFF stands for three roles: the "worker" of the resident's community, the "secretary" who heads that community, and
the sub-district "office".
"""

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
    # A petition is a formal complaint. The staff in `aside` are recused from it, and must not see its messages either.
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
    # A `Wish` holds the channel by which a resident wants to be told, and how often.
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
    # A setback records that a promised appointment cannot be kept. `watch` names the check that found it, and that
    # check says which permission is needed. For meetings it is "meeting.call", which the secretary and the office hold.
    # No check is registered as "gone.setback", so no permission opens that row.
    return {
        "of a meeting": town.make(Setback, watch="meetings.setback"),
        "of a forgotten watch": town.make(Setback, watch="gone.setback"),
    }
