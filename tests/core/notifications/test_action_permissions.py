"""Who may call each action of notifications.

The assertions are made by `who_may`, whose table gives each action a rule. `s.do(action, by=viewer)` first tries the
call as other people and rolls it back, and then makes it for real as `by`. The test fails if anybody is accepted or
refused against the rule. In a rule, a word with a dot is a permission, and any other is a person named by `s.party`.
"""

from __future__ import annotations

from functools import partial
from unittest.mock import patch

from mulin.apps.care.actions import follow_ups, notices, visits
from mulin.core.meetings.actions import create_meeting
from mulin.core.notifications import actions, appointments, arrangement_checks, backends, following, private_notices
from mulin.core.notifications.models import Channel, Notification, Setback
from tests.actions.permission_lines import Step
from tests.actions.scenarios import Scene, who_may

EDITOR_OR_HERSELF = "people.edit or herself"
# `tests/actions/test_every_action_has_a_line.py` reads this. It lists the actions that check no permission themselves.
# Each `Step` names an action that checks before calling it, and `through` the module that makes the call, if another.
UNCHECKED = {
    appointments.announce_date_changes: Step(visits.plan_visit, through=notices),
    private_notices.mark_notifications_told_in_person: Step(follow_ups.record_follow_up_result, through=notices),
    private_notices.queue_personal_notes: Step(visits.plan_visit, through=notices),
}


@who_may(
    {
        actions.record_contact_attempt: "people.edit",
        actions.mark_notifications_read: "herself",
        actions.set_notification_preference: EDITOR_OR_HERSELF,
        actions.switch_to_wechat_notifications: EDITOR_OR_HERSELF,
        following.follow_thread: EDITOR_OR_HERSELF,
        following.unfollow_thread: EDITOR_OR_HERSELF,
    }
)
def test_who_may_manage_a_persons_notifications(s: Scene) -> None:
    do = partial(s.do, by=s.worker)
    wang = s.world.wang
    own_viewer = s.party("herself", wang)
    private_notices.queue_personal_notes([private_notices.PersonalNote(wang, "JY-1", "书到了")], now=s.now)

    do(actions.record_contact_attempt, numbers=[Notification.objects.get().number], reached=True)
    # `said` holds the ids of the notifications that her page showed. The permission is checked even if there are none.
    s.do(actions.mark_notifications_read, person=wang, said="", by=own_viewer)
    do(actions.set_notification_preference, person=wang, way=Channel.VISIT, address="", pace="once")
    with patch.object(backends, "list_available_channels", return_value=Channel.choices):
        do(actions.switch_to_wechat_notifications, person=wang, openid="o" * 28)

    thread = create_meeting(title="停车", place=s.world.gh, kind="talk", **s.system).thread
    do(following.follow_thread, thread=thread, person=wang)
    do(following.unfollow_thread, thread=thread, person=wang)


@who_may({arrangement_checks.mark_setback_handled: "meeting.call"})
def test_who_may_mark_a_setback_handled(s: Scene) -> None:
    setback = Setback.objects.create(watch="meetings.setback", place_path=s.world.gh.path, since=s.now, due_on=s.today)
    s.do(arrangement_checks.mark_setback_handled, setback=setback, by=s.clerk)
