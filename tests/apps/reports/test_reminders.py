"""The office urges and watches: who hears of it, what the register keeps, and what the month's report says."""

from __future__ import annotations

from dataclasses import replace
from datetime import date
from typing import Any

import pytest
from django.http import Http404

from mulin.apps.reports.month_summary import build_summary_sentences, describe_office_follow_up
from mulin.apps.reports.queries.month_report import build_month_report
from mulin.apps.voice.actions import intake, matter_merging, matters, reminders, unit_actions
from mulin.apps.voice.models import Matter
from mulin.apps.voice.queries.timeline import build_thread_history
from mulin.apps.voice.rules.month import Month
from mulin.core.gate import Viewer
from mulin.core.records import checks
from mulin.core.refusals import Refusal
from tests.apps.reports.briefs import a_matter, delivered
from tests.open_tasks import list_tasks_starting_with
from tests.world import World, later

pytestmark = pytest.mark.django_db


def tasks(viewer: Viewer, days: int) -> list[tuple[str, date]]:
    waiting = list_tasks_starting_with(("voice.urged", "voice.watch"), viewer, now=later(days=days))
    return [(task.kind.name, task.due) for task in waiting]


def asked(world: World, days: int = 1) -> dict[str, Any]:
    number = a_matter(world, "灯不亮", intake.ANONYMOUS)
    return {"number": number, "text": "请说个日子", "due": date(2026, 3, 20), "now": later(days=days)}


def test_an_urging_waits_with_the_unit_and_the_community_until_it_is_answered(world: World) -> None:
    said = asked(world)
    before = Matter.objects.get()
    for nobody in (world.worker, world.unit):
        with pytest.raises(Http404):
            reminders.remind_responsible_unit(**said, by=nobody)
    for _pressed in range(2):
        reminders.remind_responsible_unit(**said, by=world.clerk, key="k")
    after = Matter.objects.get()
    assert (after.due_at, after.holder) == (before.due_at, before.holder)
    assert [told.text for told in build_thread_history(after.thread) if "街道催办" in told.what] == ["请说个日子"]
    assert tasks(world.unit, 1) == [("voice.urged_unit", said["due"])]
    assert tasks(world.worker, 1) == [("voice.urged", said["due"])]
    assert not tasks(replace(world.clerk, ref="login:colleague"), 1)
    assert tasks(world.clerk, 25) == [("voice.urged_in_vain", said["due"])]
    unit_actions.report_matter_progress(
        number=said["number"], text="明天来", photos=[], by=world.unit, now=later(days=25)
    )
    assert not [*tasks(world.unit, 25), *tasks(world.worker, 25), *tasks(world.clerk, 25)]
    assert not list(checks.run_integrity_checks())


def test_a_watch_cannot_be_merged_away_and_ends_with_the_matter(world: World) -> None:
    said = asked(world, days=0) | {"now": later(hours=2)}
    number = said["number"]
    other = a_matter(world, "也不亮", intake.ANONYMOUS)
    reminders.supervise_matter(**said, by=world.clerk)
    reminders.supervise_matter(**said | {"due": date(2026, 3, 27)}, by=world.clerk)
    assert tasks(world.clerk, 1) == [("voice.watched", date(2026, 3, 27))]
    with pytest.raises(Refusal, match="督办"):
        matter_merging.merge_matters(number=number, into=other, reason="同一处", by=world.worker, now=later(hours=2))
    delivered(world, number, number, solved=True)
    assert not tasks(world.clerk, 7)
    with pytest.raises(Refusal, match="未在督办"):
        reminders.end_matter_supervision(number=number, text="好了", by=world.clerk, now=later(days=7))


def test_a_month_that_is_over_says_with_whom_it_was_late_then(world: World) -> None:
    said = asked(world, days=10)
    reminders.remind_responsible_unit(**said, by=world.clerk)
    reminders.supervise_matter(**said, by=world.clerk)
    april = later(days=35)
    reminders.end_matter_supervision(number=said["number"], text="换人办", by=world.clerk, now=april)
    reminders.remind_responsible_unit(**said | {"now": april, "due": date(2026, 4, 20)}, by=world.clerk)
    matters.assign_matter_to_unit(number=said["number"], unit=world.water, by=world.worker, now=april)

    march, now = (build_month_report(Month(number), [], world.clerk, now=april) for number in (202603, 202604))
    assert [(one.name, one.n) for one in march.holders] == [(world.property.name, 1)]
    assert describe_office_follow_up(march.late[0]) == "催办 1 次 · 督办中"
    lines = build_summary_sentences(march, "百果街道")
    assert (len(lines), lines[0], lines[-1]) == (10, "2026年3月，百果街道收到诉求1条。", "街道催办1次，督办1件。")
    assert f"{world.property.name}1件" in lines[-2]
    assert build_summary_sentences(now, "百果街道")[0].endswith("收到诉求0条（上月1条）。")
    assert now.get_total_line("opened").compared == (1, None)
    assert (
        build_month_report(Month(202703), [], world.clerk, now=later(days=400)).get_total_line("opened").compared[1]
        == 1
    )
    assert now.compared[0] == march.three
