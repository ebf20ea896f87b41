"""Whoever handles a matter can chase its unit (催办) and give it to another (改派)."""

from __future__ import annotations

from dataclasses import replace
from datetime import date

import pytest
from django.test import Client
from time_machine import TimeMachineFixture

from mulin.apps.reports.queries.figures import build_overview_figure_queries
from mulin.apps.voice.actions import matters, reminders, unit_actions
from mulin.apps.voice.models import Commitment, Matter, Route
from mulin.core.access.capabilities import ROLES
from mulin.core.gate import Grant, Viewer
from mulin.core.groups.models import Group
from mulin.core.notifications.models import Notification
from mulin.core.refusals import Refusal
from tests.apps.voice.test_matter_workflow import is_register_intact, open_sample_matter, record_sample_voice
from tests.apps.voice.test_meeting_resolutions import publish_resolution
from tests.browsers import signed_in
from tests.browsing import Page
from tests.open_tasks import list_tasks_starting_with
from tests.world import NOON, World, later

pytestmark = pytest.mark.django_db


@pytest.fixture
def number(world: World, time_machine: TimeMachineFixture) -> str:
    """A matter that the routing rules gave to the property firm."""
    time_machine.move_to(later(hours=5))
    rule = {"category": "shared", "starts_on": date(2026, 1, 1), "source": "合同", "set_by": world.clerk.ref}
    Route.objects.create(place=world.gh, place_path=world.gh.path, unit=world.property, set_at=NOON, **rule)
    return open_sample_matter(world, record_sample_voice(world).voice.thread.number).thread.number


def open_as_worker(world: World, number: str) -> Page:
    return Page(signed_in("gh-worker", "worker", world.gh), f"/desk/matter/{number}/")


def test_worker_reminds_a_unit_in_the_communitys_name(world: World, number: str) -> None:
    dialog = open_as_worker(world, number).follow("催办")
    assert "催办桂花新村物业：发到对方账号" in dialog.text

    dialog.press("发出催办")
    assert "社区催办：请桂花新村物业在3月4日前答复" in Page(Client(), f"/t/{number}/").text


def test_only_the_office_reminds_the_community(world: World, number: str) -> None:
    matters.assign_matter_to_unit(number=number, unit=world.committee, by=world.worker, now=later(hours=2))
    arguments = {"number": number, "text": "", "due": date(2026, 3, 4), "now": later(hours=3)}

    with pytest.raises(Refusal, match="本社区办理"):
        reminders.remind_responsible_unit(by=world.worker, **arguments)
    reminders.remind_responsible_unit(by=world.clerk, **arguments)
    assert "街道催办：请桂花新村居委会" in Page(Client(), f"/t/{number}/").text


def test_unit_that_refused_stands_last_and_is_not_preselected(world: World, number: str) -> None:
    unit_actions.decline_matter(number=number, reason="在保修期内", by=world.unit, now=later(hours=2))
    dialog = open_as_worker(world, number).follow("改派")

    assert not dialog.main.xpath('.//input[@name="unit"][@checked]')
    last_choice = dialog.main.xpath('normalize-space((.//label[.//input[@name="unit"]])[last()])')
    assert last_choice.startswith("桂花新村物业 已退过此单")

    dialog.press("改派", **dialog.choose("自来水营业所"))
    assert (Matter.objects.get().phase, Matter.objects.get().holder) == ("asked", world.water)


def test_worker_leaves_a_returned_matter_with_the_same_unit(world: World, number: str) -> None:
    assert "do=insist" not in open_as_worker(world, number).response.text
    unit_actions.decline_matter(number=number, reason="在保修期内", by=world.unit, now=later(hours=2))

    dialog = open_as_worker(world, number).follow("仍由原单位办")
    assert "再次派给桂花新村物业" in dialog.text
    dialog.submit(message="保修期去年已满")

    assert (Matter.objects.get().phase, Matter.objects.get().holder) == ("asked", world.property)


def test_reassigning_ends_an_appointment_and_tells_the_speaker(world: World, number: str) -> None:
    original_due = Matter.objects.get().due_at
    unit_actions.make_commitment(
        number=number, what="上门查看", due=date(2026, 3, 3), is_appointment=True, by=world.unit, now=later(hours=2)
    )
    dialog = open_as_worker(world, number).follow("改派")
    assert "桂花新村物业如已收到派单，会得知不用再办。已承诺的日期和约定的上门时间随之取消" in dialog.text

    record = dialog.press("改派", message="是市政管道", **dialog.choose("自来水营业所"))

    assert "从桂花新村物业改派给自来水营业所" in record.text
    assert Matter.objects.get().due_at == original_due
    assert Commitment.objects.get().dropped_at is not None
    assert Notification.objects.filter(number=number, text__contains="已改由自来水营业所办理，原定的时间取消").exists()
    assert is_register_intact()


def test_reassigning_does_not_hide_a_missed_day(world: World, number: str) -> None:
    unit_actions.make_commitment(number=number, what="换灯", due=date(2026, 3, 4), by=world.unit, now=later(hours=2))
    arguments = {"number": number, "by": world.worker, "now": later(days=4)}

    with pytest.raises(Refusal, match="已是本事项的承办单位"):
        matters.assign_matter_to_unit(unit=world.property, **arguments)
    matter = matters.assign_matter_to_unit(unit=world.water, **arguments)

    assert matter.due_at == later(days=2, hours=12)
    assert build_overview_figure_queries(date(2026, 3, 6))["missed"].rows.get().owner == world.property


def test_what_a_meeting_gave_a_unit_is_not_reassigned(world: World, number: str) -> None:
    publish_resolution(world, number, "换全部楼道灯")

    with pytest.raises(Refusal, match="会议决议"):
        matters.assign_matter_to_unit(number=number, unit=world.property, by=world.worker, now=later(days=4))


def list_reminder_tasks(viewer: Viewer, days: int) -> list[str]:
    return [task.kind.name for task in list_tasks_starting_with("voice.urged", viewer, now=later(days=days))]


def test_unanswered_reminder_of_a_worker_goes_to_her_secretary(world: World, number: str) -> None:
    secretary = replace(world.colleague, grants=tuple(Grant(verb, world.gh.path) for verb in ROLES["secretary"].verbs))
    arguments = {"number": number, "text": "", "due": date(2026, 3, 4)}
    reminders.remind_responsible_unit(by=world.worker, now=later(hours=2), **arguments)

    assert list_reminder_tasks(world.unit, days=1) == ["voice.urged_unit"]
    assert list_reminder_tasks(secretary, days=1) == []
    assert list_reminder_tasks(secretary, days=3) == ["voice.urged_in_vain"]
    assert list_reminder_tasks(world.clerk, days=3) == []

    # Repeating the office's reminder does not answer it.
    reminders.remind_responsible_unit(by=world.clerk, now=later(hours=3), **arguments)
    reminders.remind_responsible_unit(by=world.worker, now=later(hours=4), **arguments)
    assert list_reminder_tasks(world.clerk, days=3) == ["voice.urged_in_vain"]


def test_less_likely_units_are_folded_but_can_be_chosen(world: World, number: str) -> None:
    for name in ("城管科", "供电所"):
        fields = {"kind": "unit", "place": world.street, "place_path": world.street.path, "answers": True, "level": 0}
        Group.objects.create(key=name, name=name, name_key=name, **fields)
    dialog = open_as_worker(world, number).follow("改派")

    (folded,) = dialog.main.xpath('.//details//input[@name="unit"]/@value')
    dialog.press("改派", unit=folded)
    assert str(Matter.objects.get().holder.uuid) == folded
