"""A resident who lost her slip is found by name, door or telephone, and her history is listed newest first."""

from __future__ import annotations

import re
from datetime import timedelta
from typing import Any
from urllib.parse import quote

import pytest
from django.utils import timezone

from mulin.apps.care.models import Helper, Pair, Visit
from mulin.apps.timebank.models import Help
from mulin.apps.voice.actions import intake
from mulin.apps.voice.actions.intake import Speaker
from mulin.apps.voice.models import Voice
from mulin.core.access.models import Look
from mulin.core.dates import to_local_date
from mulin.core.meetings.models import Attendance, Meeting
from mulin.core.people.models import Person
from mulin.core.records.models import Thread
from tests.browsers import signed_in
from tests.queries import no_query_per_row
from tests.world import World, build


@pytest.fixture
def world(db: None) -> World:
    return build()


def say(world: World, words: str, days_ago: int = 0, **overrides: Any) -> Voice:
    now = timezone.now()
    defaults: dict[str, Any] = {"speaker": Speaker(person=world.wang), "place": world.door, "channel": "counter"}
    heard_at = now - timedelta(days=days_ago)
    return intake.record_voice(
        by=world.worker, now=now, words=words, heard_at=heard_at, **{**defaults, **overrides}
    ).voice


def her_page(world: World, person: Person, name: str = "gh-worker", role: str = "worker", **query: str) -> str:
    worker = signed_in(name, role, world.gh)
    return worker.get(f"/desk/people/{person.uuid}/dealings/", query, follow=True).content.decode()


def visited(world: World, days_ago: int) -> None:
    now = timezone.now()
    until = to_local_date(now) + timedelta(days=99)
    helper = Helper.objects.create(person=world.li, kind="party", capacity=1, added_at=now, trained_until=until)
    pair = Pair.objects.create(person=world.wang, helper=helper, state=Pair.State.PROPOSED, made_at=now)
    start = now - timedelta(days=days_ago)
    times = {"planned_at": start - timedelta(hours=1), "starts_at": start, "ends_at": start + timedelta(hours=1)}
    Visit.objects.create(pair=pair, service="talk", state=Visit.State.PLANNED, planned_by="x", **times)


def came(world: World, days_ago: int) -> None:
    at = timezone.now() - timedelta(days=days_ago)
    thread = Thread.objects.create(
        number="GH-2026-900001-1", kind="meeting", place_path=world.gh.path, opened_at=at, changed_at=at
    )
    meeting = Meeting.objects.create(thread=thread, title="电梯怎么装", place=world.gh, place_path=world.gh.path)
    Attendance.objects.create(meeting=meeting, person=world.wang, name=world.wang.name, came_at=at)


def test_everything_of_hers_stands_on_one_page_newest_first(world: World) -> None:
    say(world, "楼道的灯不亮", days_ago=9)
    visited(world, days_ago=3)
    came(world, days_ago=5)
    began = timezone.now() - timedelta(days=7)
    help_fields = {"place_path": world.gh.path, "asked_at": began, "began": began, "minutes": 90}
    Help.objects.create(state=Help.State.CREDITED, service="company", helper=world.wang, served=world.li, **help_fields)
    say(world, "门口台阶缺一块", days_ago=1)

    assert "电梯怎么装" not in her_page(world, world.wang)  # who came to a meeting is for those who keep its minutes

    page = her_page(world, world.wang, "gh-colleague", "secretary")
    positions = [
        page.index(text) for text in ("台阶缺一块", "李志强上门看望", "电梯怎么装", "1 小时 30 分钟", "灯不亮")
    ]
    assert positions == sorted(positions)

    looks = Look.objects.filter(subject=world.wang.uuid, field="dealings")
    assert looks.count() == 2
    assert "台阶缺一块" not in her_page(world, world.li)


def test_a_slip_is_printed_anew_from_there(world: World) -> None:
    voice = say(world, "楼道的灯不亮")
    old_mac = voice.slip_mac
    page = her_page(world, world.wang)
    fields = dict(re.findall(r'<input type="hidden" name="(key|as|paper|reason)" value="([^"]*)"', page))
    fields["number"] = re.findall(r'<button[^>]*name="number" value="([^"]*)"', page)[0]
    response = signed_in("gh-worker", "worker", world.gh).post("/desk/slips/", fields)

    assert response.content.startswith(b"%PDF")

    voice.refresh_from_db()
    assert (fields["number"], voice.slip_mac != old_mac) == (voice.thread.number, True)


def test_what_the_gate_hides_is_not_there(world: World) -> None:
    other_voice = say(world, "银杏里的井盖响", place=world.yx)

    assert "井盖响" not in her_page(world, world.wang)

    stranger = signed_in("yx-worker", "worker", world.yx)
    assert stranger.get(f"/desk/people/{world.wang.uuid}/dealings/").status_code == 404
    assert not Look.objects.filter(subject=world.wang.uuid, viewer=world.stranger.ref).exists()
    assert other_voice.speaker == world.wang


@pytest.mark.parametrize(
    "typed", ["138 0000 1234", "+86 13800001234", "１３８－００００－１２３４", "86-138.0000.1234"]
)
def test_who_rings_is_found_by_any_spelling_of_her_number(world: World, typed: str) -> None:
    Person.objects.filter(pk__in=[world.wang.pk, world.li.pk]).update(phone="138-0000-1234")
    worker = signed_in("gh-worker", "worker", world.gh)
    for url in ("/search/", "/desk/people/"):
        page = worker.get(f"{url}?q={quote(typed)}").content.decode()
        assert str(world.wang.uuid) in page  # both live with that telephone
        assert str(world.li.uuid) in page


def test_a_number_given_with_the_words_leads_to_them(world: World) -> None:
    resident_voice = say(world, "楼道的灯不亮", speaker=Speaker(person=world.wang, phone="13900005678"))
    tenant_voice = say(world, "水压小", speaker=Speaker(name="租客小周", phone="139 0000 5678"))
    worker = signed_in("gh-worker", "worker", world.gh)
    page = worker.get("/search/?q=13900005678").content.decode()

    assert all(
        identifier in page
        for identifier in (str(world.wang.uuid), resident_voice.thread.number, tenant_voice.thread.number)
    )


def test_two_letters_of_a_name_are_enough_in_one_community(world: World) -> None:
    worker = signed_in("gh-worker", "worker", world.gh)
    assert str(world.wang.uuid) in worker.get("/desk/people/?q=wgf").content.decode()
    assert str(world.wang.uuid) not in worker.get("/desk/people/?q=lzq").content.decode()


def test_the_page_asks_the_same_few_questions(world: World) -> None:
    for number in range(25):
        say(world, f"第 {number} 件")

    worker = signed_in("gh-worker", "worker", world.gh)
    with no_query_per_row():
        page = worker.get(f"/desk/people/{world.wang.uuid}/").content.decode()

    assert "第 24 件" in page
    assert "第 4 件" not in page
    assert "第 4 件" in her_page(world, world.wang, page="2")
