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
from tests.world import World, build_world


@pytest.fixture
def world(db: None) -> World:
    return build_world()


def record_voice(world: World, words: str, days_ago: int = 0, **overrides: Any) -> Voice:
    now = timezone.now()
    defaults: dict[str, Any] = {"speaker": Speaker(person=world.wang), "place": world.door, "channel": "counter"}
    heard_at = now - timedelta(days=days_ago)
    receipt = intake.record_voice(by=world.worker, now=now, words=words, heard_at=heard_at, **{**defaults, **overrides})
    return receipt.voice


def fetch_dealings(world: World, person: Person, name: str = "gh-worker", role: str = "worker", **query: str) -> str:
    worker = signed_in(name, role, world.gh)
    return worker.get(f"/desk/people/{person.uuid}/dealings/", query, follow=True).content.decode()


def plan_visit(world: World, days_ago: int) -> None:
    now = timezone.now()
    until = to_local_date(now) + timedelta(days=99)
    helper = Helper.objects.create(person=world.li, kind="party", capacity=1, added_at=now, trained_until=until)
    pair = Pair.objects.create(person=world.wang, helper=helper, state=Pair.State.PROPOSED, made_at=now)
    start = now - timedelta(days=days_ago)
    times = {"planned_at": start - timedelta(hours=1), "starts_at": start, "ends_at": start + timedelta(hours=1)}
    Visit.objects.create(pair=pair, service="talk", state=Visit.State.PLANNED, planned_by="x", **times)


def record_attendance(world: World, days_ago: int) -> None:
    at = timezone.now() - timedelta(days=days_ago)
    thread = Thread.objects.create(
        number="GH-2026-900001-1", kind="meeting", place_path=world.gh.path, opened_at=at, changed_at=at
    )
    meeting = Meeting.objects.create(thread=thread, title="电梯怎么装", place=world.gh, place_path=world.gh.path)
    Attendance.objects.create(meeting=meeting, person=world.wang, name=world.wang.name, came_at=at)


@pytest.mark.both_databases
def test_dealings_page_lists_everything_newest_first(world: World) -> None:
    record_voice(world, "楼道的灯不亮", days_ago=9)
    plan_visit(world, days_ago=3)
    record_attendance(world, days_ago=5)
    began = timezone.now() - timedelta(days=7)
    help_fields = {"place_path": world.gh.path, "asked_at": began, "began": began, "minutes": 90}
    Help.objects.create(state=Help.State.CREDITED, service="company", helper=world.wang, served=world.li, **help_fields)
    record_voice(world, "门口台阶缺一块", days_ago=1)

    # Who came to a meeting is for those who keep its minutes.
    workers_page = fetch_dealings(world, world.wang)
    assert "电梯怎么装" not in workers_page

    page = fetch_dealings(world, world.wang, "gh-colleague", "secretary")
    positions = [
        page.index(text) for text in ("台阶缺一块", "李志强上门看望", "电梯怎么装", "1 小时 30 分钟", "灯不亮")
    ]
    assert positions == sorted(positions)

    looks = Look.objects.filter(subject=world.wang.uuid, field="dealings")
    assert looks.count() == 2
    assert "台阶缺一块" not in fetch_dealings(world, world.li)


def test_slip_is_reprinted_from_the_dealings_page(world: World) -> None:
    voice = record_voice(world, "楼道的灯不亮")
    old_mac = voice.slip_mac
    page = fetch_dealings(world, world.wang)
    fields = dict(re.findall(r'<input type="hidden" name="(key|as|paper|reason)" value="([^"]*)"', page))
    fields["number"] = re.findall(r'<button[^>]*name="number" value="([^"]*)"', page)[0]
    response = signed_in("gh-worker", "worker", world.gh).post("/desk/slips/", fields)

    assert response.content.startswith(b"%PDF")

    voice.refresh_from_db()
    assert fields["number"] == voice.thread.number
    assert voice.slip_mac != old_mac


def test_dealings_page_hides_other_communities_records(world: World) -> None:
    other_voice = record_voice(world, "银杏里的井盖响", place=world.yx)

    assert "井盖响" not in fetch_dealings(world, world.wang)

    stranger = signed_in("yx-worker", "worker", world.yx)
    assert stranger.get(f"/desk/people/{world.wang.uuid}/dealings/").status_code == 404
    assert not Look.objects.filter(subject=world.wang.uuid, viewer=world.stranger.ref).exists()
    assert other_voice.speaker == world.wang


@pytest.mark.parametrize(
    "typed", ["138 0000 1234", "+86 13800001234", "１３８－００００－１２３４", "86-138.0000.1234"]
)
def test_caller_is_found_by_any_spelling_of_the_phone_number(world: World, typed: str) -> None:
    Person.objects.filter(pk__in=[world.wang.pk, world.li.pk]).update(phone="138-0000-1234")
    worker = signed_in("gh-worker", "worker", world.gh)
    for url in ("/search/", "/desk/people/"):
        page = worker.get(f"{url}?q={quote(typed)}").content.decode()
        assert str(world.wang.uuid) in page  # both live with that telephone
        assert str(world.li.uuid) in page


def test_phone_number_given_with_a_voice_finds_the_voice(world: World) -> None:
    resident_voice = record_voice(world, "楼道的灯不亮", speaker=Speaker(person=world.wang, phone="13900005678"))
    tenant_voice = record_voice(world, "水压小", speaker=Speaker(name="租客小周", phone="139 0000 5678"))
    worker = signed_in("gh-worker", "worker", world.gh)
    page = worker.get("/search/?q=13900005678").content.decode()

    assert str(world.wang.uuid) in page
    assert resident_voice.thread.number in page
    assert tenant_voice.thread.number in page


def test_resident_is_found_by_pinyin_initials(world: World) -> None:
    worker = signed_in("gh-worker", "worker", world.gh)
    assert str(world.wang.uuid) in worker.get("/desk/people/?q=wgf").content.decode()
    assert str(world.wang.uuid) not in worker.get("/desk/people/?q=lzq").content.decode()


def test_record_makes_no_query_per_voice_and_pages_the_history(world: World) -> None:
    for number in range(25):
        record_voice(world, f"第 {number} 件")

    worker = signed_in("gh-worker", "worker", world.gh)
    with no_query_per_row():
        page = worker.get(f"/desk/people/{world.wang.uuid}/").content.decode()

    assert "第 24 件" in page
    assert "第 4 件" not in page
    assert "第 4 件" in fetch_dealings(world, world.wang, page="2")
