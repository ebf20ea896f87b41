"""Those concerned are notified of each step, and the next step appears as a task with a due date.

The fixture `story` has already played these steps; its attributes for meetings and resolutions are register numbers:

- 王桂芳 raised a parking problem at a talk, and it became `story.matter`. 李志强 took no part.
- `story.council` met at `story.start`, 20 days ago, with `story.unit` invited. Items 1 and 3 passed with the result
  照动议办. Item 2, 晚上外来的车, was postponed (留待下次) to a new meeting that has yet to be called.
- `story.resolution` (item 1) is posted and in force. It gives the unit two duties, of which one is on the matter. Both
  are due 17 days after `story.start`.
- `story.waiting` (item 3) is not posted yet. `post_second_resolution` gives it the duty 立牌子 and posts it.

A task's `key` is the register number of its meeting or resolution.
"""

from __future__ import annotations

from datetime import timedelta
from typing import Any

import pytest
from django.test import Client
from django.urls import reverse
from django.utils import timezone

from mulin.apps.deliberation import actions
from mulin.apps.deliberation.actions import notifying
from mulin.apps.deliberation.models import Resolution
from mulin.apps.voice.actions import unit_actions
from mulin.apps.voice.actions.photos import Photo
from mulin.apps.voice.models import Commitment, Matter
from mulin.core.access.viewers import RECEIPTS_SESSION_KEY
from mulin.core.dates import end_of_day, to_local_date
from mulin.core.gate import SYSTEM, Grant, Viewer
from mulin.core.meetings import actions as meetings
from mulin.core.meetings.models import AgendaItem, Meeting
from mulin.core.meetings.queries import load_meeting_state
from mulin.core.notifications.models import Notification
from mulin.core.people.models import Person
from mulin.core.records import tasks as records_tasks
from mulin.core.records.day_corrections import correct_record_dates
from tests import world
from tests.apps.deliberation.meeting_outcomes import (
    get_open_tasks_by_kind,
    list_integrity_findings,
    list_notification_texts,
)
from tests.apps.deliberation.parking_story import Story, post_second_resolution
from tests.browsers import signed_in

pytestmark = pytest.mark.django_db


def test_speaker_and_invited_unit_are_notified_of_each_step_once(story: Story) -> None:
    wang = Person.objects.get(name="王桂芳")

    for word in ("开会通知", "公示至", "已生效"):
        assert len(list_notification_texts(wang, word)) == 1, word
        assert len(list_notification_texts(story.unit, word)) == 1, word
    assert len(list_notification_texts(wang, "照动议办")) == 1
    assert list_notification_texts(story.unit, "留待下次")
    assert not list_notification_texts(Person.objects.get(name="李志强"))


def test_due_date_reminder_is_sent_once(story: Story) -> None:
    for days, expected_count in ((16, 0), (17, 1), (18, 1)):
        notifying.send_due_duty_reminders(now=story.start + timedelta(days=days))
        assert len(list_notification_texts(story.unit, "已到办理时限")) == expected_count


def test_a_duty_without_a_matter_is_on_its_units_page_until_it_is_done(story: Story) -> None:
    unit = signed_in("unit-gh-property", None, story.place)
    url = get_open_tasks_by_kind(story.keeper)["resolutions.duty"].url

    assert url in unit.get("/unit/").content.decode()

    other_unit_response = signed_in("unit-water", None, story.place).post(url, {"text": "数了"})
    assert other_unit_response.status_code == 404

    response = unit.post(url, {"text": "数了，十二辆"})
    assert response.status_code == 302
    assert url not in unit.get("/unit/").content.decode()
    assert list_notification_texts(Person.objects.get(name="王桂芳"), "十二辆")

    post_second_resolution(story, timezone.now())
    assert "立牌子" in unit.get("/unit/").content.decode()


def test_postponed_item_returns_and_rescheduling_asks_invitees_again(story: Story) -> None:
    now = timezone.now()
    unit = signed_in("unit-gh-property", None, story.place)
    arguments: dict[str, Any] = {
        "number": get_open_tasks_by_kind(story.keeper)["meetings.call"].key,
        "by": story.keeper,
        "now": now,
    }

    assert AgendaItem.objects.get(meeting__thread__number=arguments["number"]).title == "晚上外来的车"

    meetings.call_meeting(starts_at=now + timedelta(days=9), room="三楼", **arguments)
    meetings.invite_to_meeting(unit=story.unit, **arguments)
    url = get_open_tasks_by_kind(story.keeper)["meetings.invitation"].url

    response = unit.post(url, {"answer": "comes"})
    assert response.status_code == 302
    assert "参加会议" in unit.get("/unit/").content.decode()
    assert "meetings.invitation" not in get_open_tasks_by_kind(story.keeper)

    meetings.call_meeting(starts_at=now + timedelta(days=10), room="三楼", **arguments)
    assert "答复会议邀请" in unit.get("/unit/").content.decode()
    assert "重新回复是否参加" in Notification.objects.get(about=arguments["number"], done_at=None).text
    assert get_open_tasks_by_kind(story.keeper)["meetings.hold"].due == to_local_date(now) + timedelta(days=10)

    meetings.cancel_meeting(reason="台风", **arguments)
    assert "台风" in Notification.objects.get(about=arguments["number"], done_at=None).text
    assert AgendaItem.objects.get(meeting__state="wanted").title == "晚上外来的车"
    assert not list_integrity_findings()


def test_minutes_and_posting_ask_for_the_next_step(story: Story) -> None:
    def list_tasks_for(number: str) -> list[tuple[str, object]]:
        open_tasks = records_tasks.list_open_tasks(story.keeper, now=now)
        return [(task.kind.name, task.due) for task in open_tasks if task.key == number]

    now = timezone.now()
    meeting = Meeting.objects.get(thread__number=story.council)
    assert list_tasks_for(story.council) == [("meetings.minutes", load_meeting_state(meeting).minutes_by)]

    meetings.post_minutes(number=story.council, text="纪要", by=story.keeper, now=now)
    assert list_tasks_for(story.council) == [("meetings.confirm", to_local_date(now) + timedelta(days=7))]

    meetings.confirm_minutes(number=story.council, version=1, signed=story.seats[:2], by=story.keeper, now=now)
    assert not list_tasks_for(story.council)
    task_kind, _due = list_tasks_for(story.waiting)[0]
    assert task_kind == "resolutions.post"

    post_second_resolution(story, now)
    task_kind, due = list_tasks_for(story.waiting)[0]
    assert task_kind == "resolutions.force"
    assert due == Resolution.objects.get(state="posted").posted_until

    other_keeper = Viewer(grants=(Grant("meeting.call", "BG/YX/"),))
    assert not {name for name in get_open_tasks_by_kind(other_keeper) if name.startswith("resol")}


def test_opinion_is_a_task_until_answered_and_its_author_is_notified(story: Story) -> None:
    li = Person.objects.get(name="李志强")
    arguments: dict[str, Any] = {"number": story.council, "by": story.keeper, "now": timezone.now()}
    seat = meetings.sign_in_attendee(person=li, at=story.start, **arguments).uuid
    opinion = actions.record_opinion(item=3, seat=seat, side="against", text="字太小", at=story.start, **arguments)

    assert "meetings.opinions" in get_open_tasks_by_kind(story.keeper)

    actions.answer_opinion(opinion=opinion.uuid, answer="adopted", reason="字放大一倍", **arguments)
    post_second_resolution(story, arguments["now"])
    assert "meetings.opinions" not in get_open_tasks_by_kind(story.keeper)
    assert list_notification_texts(li, "采纳：字放大一倍")
    assert list_notification_texts(li, "公示至")


def test_a_revoked_resolution_leaves_no_promise_behind(story: Story) -> None:
    actions.revoke_resolution(number=story.resolution, reason="改建车库", by=story.keeper, now=timezone.now())
    assert Commitment.objects.get().dropped_at
    assert Matter.objects.filter(phase="accepted", due_at__gt=timezone.now()).exists()
    assert "该项不再办理" in Client().get(reverse("voice:thread", args=[story.matter])).content.decode()
    assert not list_integrity_findings()


def test_a_duty_whose_matter_ended_meanwhile_stands_alone(story: Story) -> None:
    """When a resolution comes into force, a duty about a matter normally becomes a commitment on that matter.

    If work on the matter has ended by then, the duty becomes a task of its own for the unit instead.
    """
    now = timezone.now()
    unit = Viewer(ref="login:unit", groups=frozenset({str(story.unit.uuid)}))
    due = to_local_date(now) + timedelta(days=40)
    actions.add_resolution_duty(
        number=story.waiting, owner=story.unit, what="补漆", matter=story.matter, due=due, by=SYSTEM, now=now
    )
    post_second_resolution(story, now)
    # The unit delivers the matter's only commitment, which ends the work on it.
    unit_actions.deliver_commitment(
        number=story.matter,
        commitment=Commitment.objects.get().uuid,
        text="划了",
        photos=[Photo(world.build_jpeg())],
        by=unit,
        now=now,
    )
    actions.put_resolution_in_force(number=story.waiting, by=story.keeper, now=now + timedelta(days=20))

    assert any("补漆" in task.text for task in records_tasks.list_open_tasks(unit, now=now))
    assert not list_integrity_findings()


def test_residents_slip_shows_the_meeting_call_and_the_posting(story: Story, client: Client) -> None:
    def read_slip_hints() -> list[str]:
        page = client.get(f"/slip/{story.matter}/").content.decode()
        return [words for words in ("三楼东厅", "正在公示") if words in page]

    session = client.session
    session[RECEIPTS_SESSION_KEY] = [story.matter]
    session.save()

    arguments: dict[str, Any] = {
        "number": get_open_tasks_by_kind(story.keeper)["meetings.call"].key,
        "by": SYSTEM,
        "now": timezone.now(),
    }
    meetings.call_meeting(starts_at=arguments["now"] + timedelta(days=9), room="三楼东厅", **arguments)
    assert read_slip_hints() == []

    meetings.add_agenda_item(title="车位", about=story.matter, **arguments)
    assert read_slip_hints() == ["三楼东厅"]

    meetings.call_meeting(starts_at=arguments["now"] - timedelta(days=1), room="三楼东厅", **arguments)
    assert read_slip_hints() == []

    meetings.cancel_meeting(reason="台风", **arguments)
    post_second_resolution(story, arguments["now"])
    assert read_slip_hints() == ["正在公示"]


def test_notice_and_material_are_asked_for_before_it_is_too_late(story: Story) -> None:
    """A council's notice must be posted 3 days before the meeting, and its material published 2 days before."""

    def days_before() -> int | None:
        """Return how many days before the meeting its preparation is due, if any is left to do."""
        task = get_open_tasks_by_kind(story.keeper).get("meetings.prepare")
        return (to_local_date(start) - task.due).days if task else None

    arguments: dict[str, Any] = {"by": story.keeper, "now": timezone.now()}
    start = arguments["now"] + timedelta(days=12)
    meeting = meetings.create_meeting(title="晾衣架", place=story.place, procedure="council", **arguments)
    arguments["number"] = meeting.thread.number
    meetings.add_agenda_item(title="装在哪里", **arguments)
    meetings.call_meeting(starts_at=start, room="三楼", **arguments)
    assert days_before() == 3

    meetings.record_notice_posted(where="公开栏", posted_at=arguments["now"], **arguments)
    assert days_before() == 2

    meetings.publish_agenda_item_material(order=1, text="两种报价", **arguments)
    assert days_before() is None

    start += timedelta(days=7)
    meetings.call_meeting(starts_at=start, room="三楼", **arguments)
    assert days_before() == 3
    assert not list_integrity_findings()


def list_pending_notices(word: str) -> list[str]:
    notifications = Notification.objects.filter(person__name="王桂芳", done_at=None, text__contains=word)
    return list(notifications.values_list("text", flat=True))


def test_a_reminder_and_the_call_for_objections_leave_the_list_when_they_are_overtaken(story: Story) -> None:
    assert not list_pending_notices("如有异议")

    notifying.send_due_duty_reminders(now=story.start + timedelta(days=17))
    assert len(list_pending_notices("已到办理时限")) == 1

    actions.revoke_resolution(number=story.resolution, reason="改建车库", by=story.keeper, now=timezone.now())
    assert not list_pending_notices("已到办理时限")


def test_a_corrected_day_of_posting_replaces_the_last_day_that_people_were_given(story: Story) -> None:
    now = timezone.now()
    post_second_resolution(story, now)
    resolution = Resolution.objects.get(state="posted")
    original_last_day = resolution.posted_until
    pending_notices = Notification.objects.filter(about=story.waiting, done_at=None, kind=notifying.POSTED)
    notices_before = set(pending_notices.values_list("number", "stale_at"))

    # A notice that is still undelivered at `stale_at` expires. These expire when the posting ends.
    assert {stale_at for _number, stale_at in notices_before} == {end_of_day(original_last_day)}

    # The posting is moved back by a day. The key names the first (0) register entry with the verb "resolution_posted".
    correct_record_dates(
        row=resolution, days={"resolution_posted_0": now - timedelta(days=1)}, by=story.keeper, now=now
    )
    corrected_last_day = original_last_day - timedelta(days=1)
    assert sorted(notice.number for notice in pending_notices) == sorted(number for number, _stale_at in notices_before)
    expected_text = f"张贴日期已更正：张贴在北门，公示至{corrected_last_day.month}月{corrected_last_day.day}日"
    for notice in pending_notices:
        assert expected_text in notice.text

    message_to_unit = Notification.objects.get(about=story.waiting, done_at=None, kind="resolution.duty")
    assert f"公示至{corrected_last_day.month}月{corrected_last_day.day}日" in message_to_unit.text
