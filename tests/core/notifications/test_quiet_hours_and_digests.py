"""Gateways are silent at night, send one digest a day, retry, and respect a withdrawn consent.

`at(hour, minute)` is a local time on 2 March 2026, unless `day` names another day of March. Nothing is sent from 21:00
to 08:00, and the daily digest is due at 18:00. `create_promised_matter` queues two notifications for the speaker: that
her matter was accepted, and that a repair was promised.
"""

from __future__ import annotations

import sys
from datetime import timedelta
from pathlib import Path
from typing import Any

import pytest

from mulin.apps.voice.actions.intake import Speaker
from mulin.core.notifications import actions, delivery, queries
from mulin.core.notifications.backends import GATEWAY_SETTINGS
from mulin.core.notifications.models import Channel, Notification, Pace
from mulin.core.people.actions import record_consent, withdraw_consent
from mulin.core.people.models import Purpose
from tests.core.notifications.test_delivery import at, create_promised_matter, run_delivery
from tests.world import World, build_world


@pytest.fixture
def world(db: None) -> World:
    return build_world()


class Recorder:
    """A fake gateway: it fails `down` times, records what it is sent, and calls `meanwhile` after each message."""

    sent: list[tuple[str, str, str]]
    down: int
    meanwhile: Any

    def __init__(self, way: str) -> None:
        self.way = way

    def send(self, *, to: str, text: str, key: str) -> None:
        if Recorder.down:
            Recorder.down -= 1
            raise ConnectionError
        Recorder.sent.append((to, text, key))
        Recorder.meanwhile()


@pytest.fixture
def gateway(settings: Any) -> type[Recorder]:
    for name in GATEWAY_SETTINGS.values():
        setattr(settings, name, f"{__name__}:Recorder")
    Recorder.sent = []
    Recorder.down = 0
    Recorder.meanwhile = staticmethod(lambda: None)
    return Recorder


def set_preference(world: World, way: str, pace: str = Pace.ONCE, person: Any = None) -> None:
    actions.set_notification_preference(
        person=person or world.wang, way=way, address="li@example.org", pace=pace, by=world.worker, now=at(9)
    )


@pytest.fixture
def home(settings: Any, tmp_path: Path, way: str, back_end: str) -> Path:
    settings.HOME = tmp_path
    setattr(settings, GATEWAY_SETTINGS[Channel(way)], back_end)
    return tmp_path


@pytest.mark.parametrize("back_end", ["file", "console"])
@pytest.mark.parametrize("way", list(GATEWAY_SETTINGS))
def test_what_was_late_in_the_evening_waits_for_the_morning(
    world: World, home: Path, capfd: pytest.CaptureFixture[str], way: str, back_end: str
) -> None:
    """The message is ready at 20:30 but the machine is off; it must not go out during the night."""
    set_preference(world, way)
    create_promised_matter(world, Speaker(person=world.wang), now=at(20, 30))

    def count_sent_messages() -> int:
        files = list((home / "outbox" / way).glob("*.json"))
        return len(files) + capfd.readouterr().err.count(f"[{way}]")

    # From that evening, 2 March, to seven the next morning.
    for hour, day in ((21, 2), (22, 2), (0, 3), (2, 3), (7, 3)):
        run_delivery(at(hour, day=day))
        assert not count_sent_messages()

    run_delivery(at(8, day=3))
    assert count_sent_messages() == 1


def test_six_steps_of_a_day_are_one_digest(world: World, gateway: type[Recorder]) -> None:
    set_preference(world, Channel.SMS, Pace.DAY)
    for hour in (9, 11, 14):
        create_promised_matter(world, Speaker(person=world.wang), now=at(hour))
    for hour, minute in ((12, 0), (17, 59), (18, 0), (18, 1), (20, 0)):
        run_delivery(at(hour, minute))
    run_delivery(at(18, day=3))
    ((_to, text, _key),) = gateway.sent

    assert len(text.splitlines()) == Notification.objects.count() == 6  # each matter was accepted and promised


def test_failed_message_is_retried_with_backoff_and_then_goes_to_the_call_list(
    world: World, gateway: type[Recorder]
) -> None:
    """A message is tried five times (`MAX_TRIES`), with pauses of at least 2, 10, 50 and 240 minutes in between."""
    gateway.down = 2
    set_preference(world, Channel.SMS)
    create_promised_matter(world, Speaker(person=world.wang), now=at(12))
    # The tries at 12:00 and 12:02 fail, and the third, at 12:12, succeeds.
    for minute in range(13):
        run_delivery(at(12, minute))

    assert len(gateway.sent) == 1
    assert {(notification.tries, notification.outcome) for notification in Notification.objects.all()} == {(3, "sent")}

    # Now the gateway stays down. Delivery runs three times an hour, from 20:50 to 15:55 the next day (hour 39).
    # The five tries fall at 20:50, 20:52 and, after the night, at 08:50, 09:50 and 13:50.
    gateway.down = 99
    create_promised_matter(world, Speaker(person=world.wang), now=at(20, 50))
    for hour in range(20, 40):
        for minute in (50, 52, 55):
            run_delivery(at(0, minute) + timedelta(hours=hour))

    failed_tries = 99 - gateway.down
    assert failed_tries == delivery.MAX_TRIES

    (line,) = queries.build_recipient_rows(list(queries.list_recipients_to_call_or_visit(world.worker)))
    assert line.way == Channel.CALL
    assert len(line.texts) == 1  # the second matter's promise


@pytest.mark.parametrize("way", [*GATEWAY_SETTINGS, Channel.CALL])
def test_person_who_withdrew_consent_is_neither_messaged_nor_called(
    world: World, gateway: type[Recorder], way: str
) -> None:
    record_consent(person=world.wang, purpose=Purpose.CONTACT, wording="可以打电话", by=world.worker, now=at(8))
    set_preference(world, way, Pace.DAY)
    create_promised_matter(world, Speaker(person=world.wang), now=at(10))
    withdraw_consent(person=world.wang, purpose=Purpose.CONTACT, by=world.worker, now=at(11))
    create_promised_matter(world, Speaker(person=world.wang), now=at(12))
    run_delivery(at(19))

    assert gateway.sent == []
    assert set(Notification.objects.filter(done_at=None).values_list("way", flat=True)) == {Channel.VISIT}

    # A preference that is set after the withdrawal counts as a new wish to be contacted.
    actions.set_notification_preference(
        person=world.wang, way=Channel.SMS, address="", pace=Pace.ONCE, by=world.worker, now=at(13, day=3)
    )
    create_promised_matter(world, Speaker(person=world.wang), now=at(14, day=3))
    run_delivery(at(14, day=3))
    assert len(gateway.sent) == 1


def test_consent_withdrawn_while_the_job_runs_stops_the_message(world: World, gateway: type[Recorder]) -> None:
    served_first, served_second = sorted((world.wang, world.li), key=lambda person: person.pk)
    for person in (served_first, served_second):
        record_consent(person=person, purpose=Purpose.CONTACT, wording="可以打电话", by=world.worker, now=at(8))
        set_preference(world, Channel.EMAIL, person=person)
        create_promised_matter(world, Speaker(person=person), now=at(10))

    gateway.meanwhile = staticmethod(
        lambda: withdraw_consent(person=served_second, purpose=Purpose.CONTACT, by=world.worker, now=at(10))
    )
    run_delivery(at(10))

    assert len(gateway.sent) == 1
    pending = Notification.objects.filter(person=served_second, done_at=None)
    assert set(pending.values_list("way", flat=True)) == {Channel.VISIT}


def test_message_with_new_lines_gets_a_new_idempotency_key(world: World, gateway: type[Recorder]) -> None:
    """The worker is killed after sending but before recording it; meanwhile there is more news."""
    set_preference(world, Channel.SMS)
    create_promised_matter(world, Speaker(person=world.wang), now=at(10))
    run_delivery(at(10))
    Notification.objects.update(done_at=None, outcome="")
    create_promised_matter(world, Speaker(person=world.wang), now=at(10, 1))
    run_delivery(at(10, 1))
    (_to, first_text, first_key), (_to, second_text, second_key) = gateway.sent

    assert first_key != second_key
    assert set(first_text.splitlines()) < set(second_text.splitlines())


def test_a_worker_killed_while_sending_repeats_the_same_key(world: World, gateway: type[Recorder]) -> None:
    set_preference(world, Channel.SMS)
    create_promised_matter(world, Speaker(person=world.wang), now=at(10))
    gateway.meanwhile = staticmethod(sys.exit)
    with pytest.raises(SystemExit):
        run_delivery(at(10))

    gateway.meanwhile = staticmethod(lambda: None)
    run_delivery(at(11))
    first_message, second_message = gateway.sent

    assert first_message == second_message


def test_person_with_two_matters_is_called_once_and_moves_back_after_a_missed_call(world: World) -> None:
    def list_call_rows() -> list[queries.RecipientRow]:
        return queries.build_recipient_rows(list(queries.list_recipients_to_call_or_visit(world.worker)))

    create_promised_matter(world, Speaker(person=world.wang), now=at(10))
    wangs_second_number = create_promised_matter(world, Speaker(person=world.wang), now=at(11))
    lis_number = create_promised_matter(world, Speaker(person=world.li), now=at(12))
    wangs_row, lis_row = list_call_rows()

    assert len(wangs_row.texts) == 2  # one for each matter
    assert lis_row.number == lis_number

    actions.record_contact_attempt(numbers=[wangs_row.number], reached=False, by=world.worker, now=at(13))
    assert [row.number for row in list_call_rows()] == [lis_number, wangs_row.number]

    actions.record_contact_attempt(numbers=[wangs_second_number], reached=True, by=world.worker, now=at(14))
    assert [row.number for row in list_call_rows()] == [lis_number]
