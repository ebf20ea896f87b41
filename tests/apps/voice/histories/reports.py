"""Reports, and the acceptance with which every history begins."""

from __future__ import annotations

from datetime import timedelta

from mulin.apps.voice.actions import intake, matters, tickets
from mulin.apps.voice.queries.receipt_tags import build_speaker_link
from mulin.core.gate import Viewer
from tests.apps.voice.histories.cast import HER_MOBILE, HER_NAME, PLACE, TITLE, WORKER
from tests.apps.voice.histories.event import Event, Kind
from tests.apps.voice.histories.facts import Report
from tests.apps.voice.histories.scene import Scene

HER_WORDS = "墙皮湿了一大片"


def record_report(scene: Scene, words: str, speaker: intake.Speaker = intake.ANONYMOUS) -> str:
    """Send a report as the residents' form does, and return its number."""
    receipt = intake.record_voice(
        words=words,
        channel="web",
        place=scene.cast.community,
        speaker=speaker,
        words_for_unit=True,
        wants_sms=bool(speaker.phone),
        by=Viewer(),
        now=scene.now,
    )
    number = receipt.voice.thread.number
    scene.record.reports[number] = Report(frozenset({words}))
    if speaker.phone == HER_MOBILE:
        scene.cast.her_phone.get(build_speaker_link(receipt.voice))
    return number


def _record_ticket(scene: Scene) -> str:
    ticket = tickets.HotlineTicket("12345-0001", due_at=scene.now + timedelta(days=4))
    voice = tickets.record_hotline_ticket(
        ticket=ticket,
        words=HER_WORDS,
        community=scene.cast.community,
        name=HER_NAME,
        phone=HER_MOBILE,
        **scene.as_staff(WORKER),
    )
    scene.record.reports[voice.thread.number] = Report(frozenset({HER_WORDS}), is_ticket=True)
    return voice.thread.number


def accept_report(scene: Scene, number: str, unit: str, title: str) -> None:
    (words,) = scene.record.reports[number].phrases
    matters.open_matter(
        number=number,
        title=title,
        description="",
        category="shared",
        klass="ordinary",
        where=PLACE,
        dispatch_text=words,
        ask=scene.cast.units[unit],
        **scene.as_staff(WORKER),
    )


def build_acceptance(unit: str, *, is_ticket: bool = False) -> Event:
    def report_and_accept(scene: Scene) -> None:
        speaker = intake.Speaker(name=HER_NAME, phone=HER_MOBILE)
        scene.record.her_report = _record_ticket(scene) if is_ticket else record_report(scene, HER_WORDS, speaker)
        accept_report(scene, scene.record.her_report, unit, TITLE)

    name = f"{'a hotline ticket' if is_ticket else 'her report'} is accepted for {unit}"
    return Event(name, Kind.STEP, report_and_accept, lambda scene, _sight: not scene.matters)
