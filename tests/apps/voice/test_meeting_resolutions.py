"""A meeting's decision and the promise it made are shown on the matter, or on the one it was merged into."""

from __future__ import annotations

from datetime import date

import pytest
from django.test import Client

from mulin.apps.voice.actions import intake, matter_merging
from mulin.apps.voice.models import Commitment, Matter
from mulin.apps.voice.rules.act_times import get_act_day
from mulin.core.events import MeetingDecided, ResolutionInForce, publish_event
from mulin.core.records import checks
from mulin.core.records.models import Thread
from mulin.core.records.writing import load_thread_entries
from mulin.core.refusals import Refusal
from tests.apps.reports.briefs import create_matter
from tests.world import World, later

pytestmark = pytest.mark.django_db
DUTY = "7b0e51f6-37a5-4d3c-8e0d-2f5a4c8b7a10"


def publish_resolution(world: World, number: str, what: str) -> None:
    """A resolution gives the water company a duty on the matter."""
    resolution = ResolutionInForce(
        number="GH-2026-000901-2",
        duty=DUTY,
        matter=number,
        unit=str(world.water.uuid),
        what=what,
        due=date(2026, 4, 1),
        by=world.clerk.ref,
        at=later(days=3),
    )
    publish_event(resolution)


def publish_meeting_decision(world: World, number: str) -> None:
    """A meeting talked about it and resolved who does what by when."""
    decision = MeetingDecided(
        meeting="GH-2026-000900-1", number=number, disposition="先修东门那一段", by=world.clerk.ref, at=later(days=3)
    )
    publish_event(decision)
    publish_resolution(world, number, "修东门水管")


def test_the_decision_and_its_promise_stand_on_the_matter(world: World) -> None:
    number = create_matter(world, "水管漏", intake.ANONYMOUS)
    publish_meeting_decision(world, number)
    page = Client().get(f"/t/{number}/").content.decode()

    for text in ("已在会议 GH-2026-000900-1 上讨论", "先修东门那一段", "按决议 GH-2026-000901-2，承诺 ", "修东门水管"):
        assert text in page
    assert Matter.objects.get().phase == "promised"
    assert not list(checks.run_integrity_checks())


def test_decision_on_a_merged_matter_is_shown_on_the_surviving_one(world: World) -> None:
    source_number = create_matter(world, "水管漏", intake.ANONYMOUS)
    target_number = create_matter(world, "东门漏水", intake.ANONYMOUS)
    matter_merging.merge_matters(
        number=source_number, into=target_number, by=world.worker, now=later(days=2), reason="同一根"
    )
    publish_meeting_decision(world, source_number)

    assert Commitment.objects.get().matter.thread.number == target_number
    assert "先修东门那一段" in Client().get(f"/t/{target_number}/").content.decode()
    assert not list(checks.run_integrity_checks())


def test_what_a_meeting_resolved_is_not_merged_away(world: World) -> None:
    source_number = create_matter(world, "水管漏", intake.ANONYMOUS)
    target_number = create_matter(world, "东门漏水", intake.ANONYMOUS)
    publish_meeting_decision(world, source_number)
    with pytest.raises(Refusal, match="会议决定"):
        matter_merging.merge_matters(
            number=source_number, into=target_number, by=world.worker, now=later(days=9), reason="同一根"
        )


def test_duty_that_names_the_speakers_door_is_published_without_it(world: World) -> None:
    number = create_matter(world, "水管漏", intake.Speaker(person=world.wang))
    publish_resolution(world, number, "修3幢201的水管")

    assert Matter.objects.get().phase == "promised"
    assert "3幢201" not in Client().get(f"/t/{number}/").text


def test_a_decision_typed_late_stands_on_the_day_of_the_sitting(world: World) -> None:
    number = create_matter(world, "水管漏", intake.ANONYMOUS)
    held_on = later(days=3).date()

    publish_event(MeetingDecided("GH-2026-000900-1", number, "先修东门", world.clerk.ref, later(days=40), held_on))

    entry = load_thread_entries(Thread.objects.get(number=number))[-1]
    assert (entry.verb, get_act_day(entry), entry.at) == ("discussed", held_on, later(days=40))
