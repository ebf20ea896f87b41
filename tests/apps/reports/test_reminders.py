"""The office urges and watches: who hears of it, what the register keeps, and what the month's report says.

`later(days=n)` is noon on day n, counted from 2 March 2026. `create_matter` opens a matter on day 0 and gives it to the
property company (`world.property`, signed in as `world.unit`). Unless that answers, it is late by the end of March.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import date, timedelta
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
from tests.apps.reports.briefs import create_matter, deliver_and_evaluate
from tests.open_tasks import list_tasks_starting_with
from tests.world import World, later

pytestmark = pytest.mark.django_db


def list_reminder_tasks(viewer: Viewer, days: int) -> list[tuple[str, date]]:
    open_tasks = list_tasks_starting_with(("voice.urged", "voice.watch"), viewer, now=later(days=days))
    return [(task.kind.name, task.due) for task in open_tasks]


def build_reminder_args(world: World, days: int = 1) -> dict[str, Any]:
    """Create a matter, and return the arguments for a reminder about it that many days later."""
    number = create_matter(world, "灯不亮", intake.ANONYMOUS)
    return {"number": number, "text": "请说个日子", "due": date(2026, 3, 20), "now": later(days=days)}


def test_an_urging_waits_with_the_unit_and_the_community_until_it_is_answered(world: World) -> None:
    reminder_args = build_reminder_args(world)
    matter_before = Matter.objects.get()
    for outsider in (world.stranger, world.unit):
        with pytest.raises(Http404):
            reminders.remind_responsible_unit(**reminder_args, by=outsider)

    for _pressed in range(2):
        reminders.remind_responsible_unit(**reminder_args, by=world.clerk, key="k")

    matter_after = Matter.objects.get()

    assert (matter_after.due_at, matter_after.holder) == (matter_before.due_at, matter_before.holder)
    history = build_thread_history(matter_after.thread)
    assert [event.text for event in history if "街道催办" in event.what] == ["请说个日子"]

    due = reminder_args["due"]
    other_clerk = replace(world.clerk, ref="login:colleague")
    assert list_reminder_tasks(world.unit, days=1) == [("voice.urged_unit", due)]
    assert list_reminder_tasks(world.worker, days=1) == [("voice.urged", due)]
    assert not list_reminder_tasks(other_clerk, days=1)
    assert list_reminder_tasks(world.clerk, days=25) == [("voice.urged_in_vain", due + timedelta(days=1))]

    unit_actions.report_matter_progress(
        number=reminder_args["number"], text="明天来", photos=[], by=world.unit, now=later(days=25)
    )
    for viewer in (world.unit, world.worker, world.clerk):
        assert not list_reminder_tasks(viewer, days=25)
    assert not list(checks.run_integrity_checks())


def test_supervised_matter_cannot_be_merged_away_and_supervision_ends_with_it(world: World) -> None:
    reminder_args = build_reminder_args(world, days=0) | {"now": later(hours=2)}
    number = reminder_args["number"]
    other_matter = create_matter(world, "也不亮", intake.ANONYMOUS)
    reminders.supervise_matter(**reminder_args, by=world.clerk)
    reminders.supervise_matter(**reminder_args | {"due": date(2026, 3, 27)}, by=world.clerk)

    assert list_reminder_tasks(world.clerk, days=1) == [("voice.watched", date(2026, 3, 27))]

    with pytest.raises(Refusal, match="督办"):
        matter_merging.merge_matters(
            number=number, into=other_matter, reason="同一处", by=world.worker, now=later(hours=2)
        )

    deliver_and_evaluate(world, number, number, solved=True)
    assert not list_reminder_tasks(world.clerk, days=7)

    with pytest.raises(Refusal, match="未在督办"):
        reminders.end_matter_supervision(number=number, text="好了", by=world.clerk, now=later(days=7))


def test_past_month_report_names_who_held_a_late_matter_then(world: World) -> None:
    reminder_args = build_reminder_args(world, days=10)
    reminders.remind_responsible_unit(**reminder_args, by=world.clerk)
    reminders.supervise_matter(**reminder_args, by=world.clerk)

    # In April the supervision ends, and the matter is urged again and goes to another unit. March must show none of it.
    april = later(days=35)
    reminders.end_matter_supervision(number=reminder_args["number"], text="换人办", by=world.clerk, now=april)
    reminders.remind_responsible_unit(**reminder_args | {"now": april, "due": date(2026, 4, 20)}, by=world.clerk)
    matters.assign_matter_to_unit(number=reminder_args["number"], unit=world.water, by=world.worker, now=april)

    march_report = build_month_report(Month(202603), [], world.clerk, now=april)
    april_report = build_month_report(Month(202604), [], world.clerk, now=april)
    assert [(holder.name, holder.n) for holder in march_report.overdue_units] == [(world.property.name, 1)]
    assert describe_office_follow_up(march_report.overdue_matters[0]) == "催办 1 次 · 督办中"

    sentences = build_summary_sentences(march_report, "百果街道")
    first_sentence, *_middle, holders_sentence, last_sentence = sentences
    assert len(sentences) == 10  # every summary has the same ten sentences
    assert first_sentence == "2026年3月，百果街道收到诉求1条。"
    assert f"{world.property.name}1件" in holders_sentence
    assert last_sentence == "催办1次，街道督办1件。"

    # Later reports compare themselves with March: as last month, and as a year ago.
    assert build_summary_sentences(april_report, "百果街道")[0].endswith("收到诉求0条（上月1条）。")
    opened_last_month, opened_a_year_ago = april_report.get_total_line("opened").compared_counts
    assert (opened_last_month, opened_a_year_ago) == (1, None)

    next_year_report = build_month_report(Month(202703), [], world.clerk, now=later(days=400))
    _opened_in_february, opened_in_march_2026 = next_year_report.get_total_line("opened").compared_counts
    assert opened_in_march_2026 == 1

    rates_of_last_month, _rates_of_a_year_ago = april_report.compared_rates
    assert rates_of_last_month == march_report.rates
