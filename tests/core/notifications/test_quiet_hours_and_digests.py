"""Gateways are silent at night, send one digest a day, retry, and respect a withdrawn consent."""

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
from tests.core.notifications.test_delivery import at, said, work
from tests.world import World, build


@pytest.fixture
def world(db: None) -> World:
    return build()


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


def wishes(world: World, way: str, pace: str = Pace.ONCE, person: Any = None) -> None:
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
    wishes(world, way)
    said(world, Speaker(person=world.wang), now=at(20, 30))

    def gone() -> int:
        files = list((home / "outbox" / way).glob("*.json"))
        return len(files) + capfd.readouterr().err.count(f"[{way}]")

    for hour, day in ((21, 2), (22, 2), (0, 3), (2, 3), (7, 3)):
        work(at(hour, day=day))
        assert not gone()

    work(at(8, day=3))
    assert gone() == 1


def test_six_steps_of_a_day_are_one_digest(world: World, gateway: type[Recorder]) -> None:
    wishes(world, Channel.SMS, Pace.DAY)
    for hour in (9, 11, 14):
        said(world, Speaker(person=world.wang), now=at(hour))
    for hour, minute in ((12, 0), (17, 59), (18, 0), (18, 1), (20, 0)):
        work(at(hour, minute))
    work(at(18, day=3))
    ((_to, text, _key),) = gateway.sent

    assert len(text.splitlines()) == Notification.objects.count() == 6


def test_what_failed_is_tried_again_after_longer_pauses_and_then_stands_on_the_list(
    world: World, gateway: type[Recorder]
) -> None:
    gateway.down = 2
    wishes(world, Channel.SMS)
    said(world, Speaker(person=world.wang), now=at(12))
    for minute in range(13):
        work(at(12, minute))

    assert len(gateway.sent) == 1  # at twelve and two minutes later it was down
    assert {(notification.tries, notification.outcome) for notification in Notification.objects.all()} == {(3, "sent")}

    gateway.down = 99
    said(world, Speaker(person=world.wang), now=at(20, 50))
    for hour in range(20, 40):
        for minute in (50, 52, 55):
            work(at(0, minute) + timedelta(hours=hour))

    assert 99 - gateway.down == delivery.MAX_TRIES
    (line,) = queries.build_recipient_rows(list(queries.list_recipients_to_call_or_visit(world.worker)))
    assert (line.way, len(line.texts)) == (Channel.CALL, 2)


@pytest.mark.parametrize("way", [*GATEWAY_SETTINGS, Channel.CALL])
def test_who_took_it_back_is_neither_written_to_nor_rung_up(world: World, gateway: type[Recorder], way: str) -> None:
    record_consent(person=world.wang, purpose=Purpose.CONTACT, wording="可以打电话", by=world.worker, now=at(8))
    wishes(world, way, Pace.DAY)
    said(world, Speaker(person=world.wang), now=at(10))
    withdraw_consent(person=world.wang, purpose=Purpose.CONTACT, by=world.worker, now=at(11))
    said(world, Speaker(person=world.wang), now=at(12))
    work(at(19))

    assert gateway.sent == []
    assert set(Notification.objects.values_list("way", flat=True)) == {Channel.VISIT}

    actions.set_notification_preference(
        person=world.wang, way=Channel.SMS, address="", pace=Pace.ONCE, by=world.worker, now=at(13, day=3)
    )
    said(world, Speaker(person=world.wang), now=at(14, day=3))  # she asked for it again
    work(at(14, day=3))
    assert len(gateway.sent) == 1


def test_what_is_taken_back_while_the_job_runs_is_not_sent(world: World, gateway: type[Recorder]) -> None:
    people = sorted((world.wang, world.li), key=lambda person: person.pk)
    for person in people:
        record_consent(person=person, purpose=Purpose.CONTACT, wording="可以打电话", by=world.worker, now=at(8))
        wishes(world, Channel.EMAIL, person=person)
        said(world, Speaker(person=person), now=at(10))

    gateway.meanwhile = staticmethod(
        lambda: withdraw_consent(person=people[1], purpose=Purpose.CONTACT, by=world.worker, now=at(10))
    )
    work(at(10))

    assert len(gateway.sent) == 1
    assert set(Notification.objects.filter(person=people[1]).values_list("way", flat=True)) == {Channel.VISIT}


def test_a_new_line_does_not_go_lost_behind_a_key_the_gateway_knows(world: World, gateway: type[Recorder]) -> None:
    """The worker is killed after sending but before recording it; meanwhile there is more news."""
    wishes(world, Channel.SMS)
    said(world, Speaker(person=world.wang), now=at(10))
    work(at(10))
    Notification.objects.update(done_at=None, outcome="")
    said(world, Speaker(person=world.wang), now=at(10, 1))
    work(at(10, 1))
    first, second = gateway.sent

    assert first[2] != second[2]
    assert set(first[1].splitlines()) < set(second[1].splitlines())


def test_a_worker_killed_while_sending_repeats_the_same_key(world: World, gateway: type[Recorder]) -> None:
    wishes(world, Channel.SMS)
    said(world, Speaker(person=world.wang), now=at(10))
    gateway.meanwhile = staticmethod(sys.exit)
    with pytest.raises(SystemExit):
        work(at(10))

    gateway.meanwhile = staticmethod(lambda: None)
    work(at(11))
    first_message, second_message = gateway.sent

    assert first_message == second_message


def test_who_spoke_twice_is_rung_up_once_and_who_was_tried_waits_behind(world: World) -> None:
    said(world, Speaker(person=world.wang), now=at(10))
    second = said(world, Speaker(person=world.wang), now=at(11))
    other = said(world, Speaker(person=world.li), now=at(12))
    first, last = queries.build_recipient_rows(list(queries.list_recipients_to_call_or_visit(world.worker)))

    assert (len(first.texts), last.number) == (4, other)

    actions.record_contact_attempt(numbers=[first.number], reached=False, by=world.worker, now=at(13))
    assert [
        line.number
        for line in queries.build_recipient_rows(list(queries.list_recipients_to_call_or_visit(world.worker)))
    ] == [other, first.number]

    actions.record_contact_attempt(numbers=[second], reached=True, by=world.worker, now=at(14))
    assert [
        line.number
        for line in queries.build_recipient_rows(list(queries.list_recipients_to_call_or_visit(world.worker)))
    ] == [other]
