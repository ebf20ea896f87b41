"""Speakers are told of every step by call, visit or gateway; never at night, and never in anybody's own words."""

from __future__ import annotations

import json
from datetime import datetime, timedelta
from itertools import count
from pathlib import Path
from typing import Any

import pytest
from django.http import Http404

from mulin.apps.voice.actions import intake, linking, matters, unit_actions
from mulin.apps.voice.actions.intake import Speaker
from mulin.core.access.models import Look
from mulin.core.dates import ZONE, to_local_date
from mulin.core.gate import Viewer
from mulin.core.jobs import running
from mulin.core.jobs.models import Job
from mulin.core.notifications import actions, delivery, queries, rules
from mulin.core.notifications.models import Channel, Notification, Pace, Wish
from mulin.core.people.actions.moves import record_departure, undo_departure
from mulin.core.refusals import Refusal
from tests.browsers import signed_in
from tests.world import NOON, World, build_world

WORDS = "原话里的秘密甲乙丙"
FACTS = {"title": "楼道灯", "description": "三楼不亮", "category": "shared", "klass": "ordinary"}


@pytest.fixture
def world(db: None) -> World:
    return build_world()


@pytest.fixture
def outbox(settings: Any, tmp_path: Path) -> Path:
    settings.HOME = tmp_path
    settings.MULIN_SMS = "file"
    return tmp_path / "outbox" / "sms"


def create_promised_matter(world: World, speaker: Speaker, now: datetime = NOON) -> str:
    """Record a voice, open a matter from it and let the property unit commit to it. Return its number.

    This gives the speaker two notifications: one of the opening and one of the commitment.
    """
    slip = intake.record_voice(
        by=world.worker, now=now, words=WORDS, channel="counter", place=world.door, speaker=speaker
    )
    number = slip.voice.thread.number
    matters.open_matter(number=number, ask=world.property, by=world.worker, now=now, **FACTS)
    unit_actions.make_commitment(
        number=number, what="换灯", due=to_local_date(now) + timedelta(days=2), by=world.unit, now=now
    )
    return number


def at(hour: int, minute: int = 0, day: int = 2) -> datetime:
    """Return a local time on a day of March 2026; a day above 31 runs on into April."""
    return datetime(2026, 3, 1, hour, minute, tzinfo=ZONE) + timedelta(days=day - 1)


def run_delivery(now: datetime) -> None:
    """Do what the background worker does each minute: schedule the delivery job if it is due, and run it."""
    delivery.schedule_delivery_if_due(now)
    running.run_next_job(lambda: now)


def test_a_step_is_told_with_what_was_written_to_it(world: World) -> None:
    number = create_promised_matter(world, Speaker(person=world.wang))
    unit_actions.report_matter_progress(number=number, text="灯买好了，\n明天来装", by=world.unit, now=NOON)

    assert list(Notification.objects.order_by("pk").values_list("text", flat=True)) == [
        "您反映的“楼道灯”，桂花新村物业承诺3月4日前办好：换灯。",
        "您反映的“楼道灯”，桂花新村物业反馈了进展：灯买好了， 明天来装。",
    ]


@pytest.mark.parametrize(
    ("moment", "pace", "goes"),
    [
        (at(12), Pace.ONCE, at(12)),
        (at(7, 59), Pace.ONCE, at(8)),
        (at(8), Pace.ONCE, at(8)),
        (at(20, 59), Pace.ONCE, at(20, 59)),
        (at(21), Pace.ONCE, at(8, day=3)),
        (at(23, 59), Pace.ONCE, at(8, day=3)),
        (at(0, day=3), Pace.ONCE, at(8, day=3)),
        (at(23, 30, day=31), Pace.ONCE, at(8, day=32)),
        (at(12), Pace.DAY, at(18)),
        (at(18), Pace.DAY, at(18, day=3)),
        (at(12), Pace.WEEK, at(18, day=6)),  # the second is a Monday
        (at(19, day=6), Pace.WEEK, at(18, day=13)),
    ],
)
def test_send_time_follows_the_pace_and_avoids_the_night(moment: datetime, pace: str, goes: datetime) -> None:
    assert rules.compute_send_time(moment, pace) == goes


def test_every_step_is_one_line_on_the_list_until_she_is_told(world: World) -> None:
    number = create_promised_matter(world, Speaker(person=world.wang))
    world.wang.refresh_from_db()
    (line,) = queries.build_recipient_rows(list(queries.list_recipients_to_call_or_visit(world.worker)))

    assert (line.number, line.way, line.contact.name) == (number, Channel.CALL, world.wang.name)
    assert len(line.texts) == 1  # its promise; nobody rings to say that it was accepted
    assert all(WORDS not in text.text for text in line.texts)
    assert "承诺" in line.texts[0].text
    assert not list(queries.list_recipients_to_call_or_visit(world.stranger))

    with pytest.raises(Http404):
        actions.record_contact_attempt(numbers=[number], reached=True, by=world.stranger, now=NOON)

    actions.record_contact_attempt(numbers=[number], reached=False, by=world.worker, now=NOON)
    assert {notification.tries for notification in Notification.objects.all()} == {1}

    actions.record_contact_attempt(numbers=[number], reached=True, by=world.worker, now=NOON)
    assert not list(queries.list_recipients_to_call_or_visit(world.worker))

    with pytest.raises(Http404):
        actions.record_contact_attempt(numbers=[number], reached=True, by=world.worker, now=NOON)


def test_news_reaches_a_person_once_however_often_she_spoke(world: World) -> None:
    number = create_promised_matter(world, Speaker(person=world.wang))
    for words in ("还是不亮", "又不亮了"):
        slip = intake.record_voice(
            by=world.worker,
            now=NOON,
            words=words,
            channel="counter",
            place=world.door,
            speaker=Speaker(person=world.wang),
        )
        linking.link_voice_to_matter(voice=slip.voice.thread.number, matter=number, by=world.worker, now=NOON)

    count_before = Notification.objects.count()
    unit_actions.report_matter_progress(number=number, text="明天来装", by=world.unit, now=NOON)

    assert Notification.objects.count() == count_before + 1


def test_departed_person_is_told_nothing_until_the_departure_is_undone(world: World, outbox: Path) -> None:
    number = create_promised_matter(world, Speaker(person=world.wang))
    create_promised_matter(world, Speaker(person=world.li))
    actions.set_notification_preference(
        person=world.wang, way=Channel.SMS, address="", pace=Pace.ONCE, by=world.worker, now=NOON
    )
    record_departure(person=world.wang, by=world.worker, now=NOON)
    unit_actions.report_matter_progress(number=number, text="明天来装", by=world.unit, now=NOON)
    run_delivery(at(13))

    assert not outbox.exists()
    call_rows = queries.build_recipient_rows(list(queries.list_recipients_to_call_or_visit(world.worker)))
    assert [row.contact.name for row in call_rows] == ["李志强"]

    undo_departure(person=world.wang, by=world.worker, now=at(13))
    run_delivery(at(14))
    assert "明天来装" in "".join(file.read_text() for file in outbox.iterdir())


def test_a_speaker_is_called_if_there_is_a_telephone_or_else_visited_if_there_is_a_door(world: World) -> None:
    world.li.phone = ""
    world.li.save()
    create_promised_matter(world, Speaker(person=world.li))  # a resident without a telephone is visited
    create_promised_matter(world, Speaker(name="过路人"))  # a passer-by who left no number is on no worker's list
    phone_callers_number = create_promised_matter(world, Speaker(name="过路人", phone="00000001234"))
    recipients = queries.list_recipients_to_call_or_visit(world.worker)
    # A row is one recipient, and "first" is the lowest number among their reports.
    way_by_number = {recipient["first"]: recipient["way"] for recipient in recipients}

    assert sorted(way_by_number.values()) == [Channel.CALL, Channel.VISIT]
    assert way_by_number[phone_callers_number] == Channel.CALL


def test_preference_applies_to_pending_notifications_too(world: World, outbox: Path) -> None:
    create_promised_matter(world, Speaker(person=world.wang))
    own_viewer = Viewer(ref="login:x", person=str(world.wang.uuid))
    actions.set_notification_preference(
        person=world.wang, way=Channel.SMS, address="", pace=Pace.DAY, by=own_viewer, now=NOON
    )

    assert not list(queries.list_recipients_to_call_or_visit(world.worker))
    assert set(Notification.objects.values_list("way", "ready_at")) == {(Channel.SMS, at(18))}

    actions.set_notification_preference(
        person=world.wang, way=Channel.NONE, address="", pace=Pace.ONCE, by=world.worker, now=NOON
    )
    assert not Notification.objects.filter(done_at=None)

    create_promised_matter(world, Speaker(person=world.wang))
    assert not Notification.objects.filter(done_at=None)

    with pytest.raises(Http404):
        actions.set_notification_preference(
            person=world.wang, way=Channel.CALL, address="", pace=Pace.ONCE, by=world.stranger, now=NOON
        )


@pytest.mark.parametrize(
    "asked",
    [
        {"way": "pigeon"},
        {"way": Channel.WECHAT},  # no WeChat gateway is configured
        {"way": Channel.CALL, "pace": "hourly"},
    ],
)
def test_invalid_preference_is_refused(world: World, asked: dict[str, str]) -> None:
    preference = {"address": "", "pace": Pace.ONCE, **asked}
    with pytest.raises(Refusal, match="请"):
        actions.set_notification_preference(person=world.wang, by=world.worker, now=NOON, **preference)
    assert not Wish.objects.exists()


def test_all_that_is_ready_goes_as_one_text_and_only_once(world: World, outbox: Path) -> None:
    actions.set_notification_preference(
        person=world.wang, way=Channel.SMS, address="", pace=Pace.ONCE, by=world.worker, now=NOON
    )
    number = create_promised_matter(world, Speaker(person=world.wang), now=at(22))
    delivery.schedule_delivery_if_due(at(23))

    assert not Job.objects.exists()  # it is night

    for _minute in range(2):
        delivery.schedule_delivery_if_due(at(8, day=3))
    assert Job.objects.count() == 1

    job = running.run_next_job(lambda: at(8, day=3))
    assert job is not None

    (file,) = outbox.iterdir()
    message = json.loads(file.read_text(encoding="utf-8"))
    assert message["to"] == world.wang.phone
    assert message["text"].count(number) == 2  # once in each of the two notifications
    assert WORDS not in message["text"]

    # As if the worker was killed between sending and recording it.
    Notification.objects.update(done_at=None, outcome="")
    delivery.schedule_delivery_if_due(at(8, 1, day=3))
    running.run_next_job(lambda: at(8, 1, day=3))
    assert [path.name for path in outbox.iterdir()] == [file.name]
    assert {notification.outcome for notification in Notification.objects.all()} == {"sent"}


def test_texts_go_out_while_the_clock_runs_on(world: World, outbox: Path) -> None:
    """A real clock never gives the same time twice, unlike the fixed one of the other tests.

    The check for night-time compares the time with the next time at which sending is allowed. If it read the clock for
    each of the two, they would always differ, and nothing would ever be sent.
    """
    Wish.objects.create(person=world.wang, way=Channel.SMS, set_at=NOON, set_by=world.worker.ref)
    create_promised_matter(world, Speaker(person=world.wang))
    delivery.schedule_delivery_if_due(NOON)
    ticks = count()
    running.run_next_job(lambda: NOON + timedelta(microseconds=next(ticks)))

    assert len(list(outbox.iterdir())) == 1
    assert not Notification.objects.filter(done_at=None)


def test_message_that_the_gateway_cannot_send_falls_back_to_a_call(world: World, outbox: Path) -> None:
    actions.set_notification_preference(
        person=world.wang, way=Channel.SMS, address="", pace=Pace.ONCE, by=world.worker, now=NOON
    )
    create_promised_matter(world, Speaker(person=world.wang))
    outbox.parent.mkdir(parents=True)
    outbox.write_text("a file where the folder should be", encoding="utf-8")
    now = at(12)
    for tries in range(1, delivery.MAX_TRIES + 1):
        assert not list(queries.list_recipients_to_call_or_visit(world.worker))
        run_delivery(now)
        now = rules.compute_retry_time(now, tries)

    (line,) = queries.build_recipient_rows(list(queries.list_recipients_to_call_or_visit(world.worker)))

    assert line.way == Channel.CALL


@pytest.mark.parametrize("name", ["flie", "tests.nowhere:Port", "mulin.core.notifications.backends:Misspelt"])
def test_misspelt_gateway_setting_falls_back_to_a_call(world: World, settings: Any, name: str) -> None:
    Wish.objects.create(person=world.wang, way=Channel.SMS, set_at=NOON, set_by=world.worker.ref)
    settings.MULIN_SMS = name
    create_promised_matter(world, Speaker(person=world.wang))

    assert {notification.way for notification in Notification.objects.all()} == {Channel.CALL}
    assert signed_in("gh-worker", "worker", world.gh).get(f"/desk/people/{world.wang.uuid}/told/").status_code == 200


def test_notifications_expire_after_a_month(world: World) -> None:
    create_promised_matter(world, Speaker(person=world.wang))

    expired_after_29_days = actions.expire_stale_notifications(now=NOON + timedelta(days=29))
    expired_after_31_days = actions.expire_stale_notifications(now=NOON + timedelta(days=31))

    assert expired_after_29_days == 0
    assert expired_after_31_days == 1
    assert not list(queries.list_recipients_to_call_or_visit(world.worker))


def test_call_list_hides_phones_and_logs_access_to_phones_and_doors(world: World) -> None:
    number = create_promised_matter(world, Speaker(person=world.wang))
    world.li.phone = ""
    world.li.save()
    create_promised_matter(world, Speaker(person=world.li))
    client = signed_in("gh-worker", "worker", world.gh)
    page = client.get("/desk/told/").content.decode()

    assert number in page
    assert world.wang.phone not in page

    response = client.post(f"/desk/told/{number}/phone/")
    assert world.wang.phone in response.content.decode()
    assert Look.objects.filter(subject=world.wang.uuid, field="phone").count() == 1

    response = client.get("/desk/told/doors.pdf")
    assert response.content.startswith(b"%PDF-")
    assert Look.objects.filter(subject=world.li.uuid, field="door").count() == 1

    # Once the person is told, the phone is no longer shown.
    response = client.post(f"/desk/told/{number}/", {"outcome": "told"})
    assert response.status_code == 302
    response = client.post(f"/desk/told/{number}/phone/")
    assert response.status_code == 404

    stranger = signed_in("yx-worker", "worker", world.yx)
    assert number not in stranger.get("/desk/told/").content.decode()
    assert "暂无需要上门通知的居民" in stranger.get("/desk/told/doors.pdf", follow=True).content.decode()


def test_worker_sets_a_preference_at_the_counter(world: World) -> None:
    client = signed_in("gh-worker", "worker", world.gh)
    url = f"/desk/people/{world.wang.uuid}/told/"

    response = client.post(url, {"way": "visit", "address": "", "pace": "once"})
    assert response.status_code == 302
    assert Wish.objects.get().way == Channel.VISIT

    invalid_response = client.post(url, {"way": "email", "address": "x", "pace": "once"})
    assert invalid_response.status_code == 422
    assert signed_in("yx-worker", "worker", world.yx).get(url).status_code == 404


def test_rows_are_settled_with_one_press_or_together(world: World) -> None:
    first_number, second_number = (
        create_promised_matter(world, Speaker(person=person)) for person in (world.wang, world.li)
    )
    client = signed_in("gh-worker", "worker", world.gh)
    list_url = "/desk/told/?sort=since"
    missed_url = f"/desk/told/{first_number}/?outcome=missed"

    assert f'formaction="{missed_url}"' in client.get(list_url).text

    response = client.post(missed_url, {"back": list_url})
    assert response["Location"] == list_url
    assert "已联系 1 次" in client.get(list_url).text

    response = client.post(f"/desk/told/?do=told&id={first_number}&id={second_number}")
    assert response.status_code == 302
    assert not list(queries.list_recipients_to_call_or_visit(world.worker))
