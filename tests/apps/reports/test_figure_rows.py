"""The rows behind a figure of the monthly report."""

from __future__ import annotations

from django.urls import reverse

from mulin.apps.voice.actions import intake
from mulin.apps.voice.models import Petition, Voice
from mulin.core.access.actions import grant_role
from mulin.core.access.models import Login
from mulin.core.gate import SYSTEM
from tests.browsers import signed_in
from tests.world import NOON, World, build_world


def record_request(world: World, words: str) -> str:
    slip = intake.record_voice(by=world.worker, now=NOON, words=words, channel="counter", place=world.door)
    return slip.voice.thread.number


def test_a_petition_is_not_listed_for_a_secretary_who_stands_aside(db: None) -> None:
    world = build_world()
    ordinary_number = record_request(world, "灯不亮")
    petition_number = record_request(world, "反映书记的问题")
    voice = Voice.objects.get(thread__number=petition_number)
    Petition.objects.create(voice=voice, stage=Petition.Stage.RECEIVED, aside=world.colleague.ref)
    grant_role(Login.objects.get(username="gh-colleague"), role="secretary", place=world.gh, by=SYSTEM, now=NOON)
    secretary = signed_in("gh-colleague", None, world.gh)
    page = secretary.get(reverse("reports:month_rows", args=["2026-03", "heard"])).content.decode()

    assert ordinary_number in page
    assert petition_number not in page
