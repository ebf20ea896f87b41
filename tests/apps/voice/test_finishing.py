"""A unit finishes from any open state, and the steps that it skipped are not invented.

Work that is finished without a promise is stored as a `Commitment` too. `Commitment.objects` hides those rows, and
`Commitment.with_unpromised` includes them. When a worker enters a unit's report, `RelayedAnswer` says who in the unit
gave it ("duty" is whoever was on duty) and when.
"""

from __future__ import annotations

from datetime import timedelta
from uuid import uuid4

import pytest

from mulin.apps.reports.queries.figures import build_overview_figure_queries
from mulin.apps.reports.queries.month import count_month_figures
from mulin.apps.voice.actions import commitments, deadlines, finishing, unit_actions
from mulin.apps.voice.actions.transition import matter_transaction
from mulin.apps.voice.models import Commitment, Matter, Round
from mulin.apps.voice.queries.matter_filters import match_matters_completed_between
from mulin.apps.voice.rules.month import Month
from mulin.apps.voice.rules.relayed_answers import RelayedAnswer
from mulin.core.dates import to_local_date
from mulin.core.records.models import Entry
from mulin.core.refusals import Refusal
from tests.apps.voice import matter_states
from tests.apps.voice.test_matter_workflow import is_register_intact
from tests.apps.voice.test_relayed_answers import create_assigned_matter
from tests.world import World, later


def finish_as_unit(world: World, number: str, **changes) -> Matter:
    arguments = {"text": "已更换灯泡", "photos": [], "without_photo": True, "by": world.unit, "now": later(hours=5)}
    return finishing.finish_matter(number=number, **(arguments | changes))


def promise_as_unit(world: World, number: str, what: str, days: int = 3) -> None:
    due = to_local_date(later(days=days))
    unit_actions.make_commitment(number=number, what=what, due=due, by=world.unit, now=later(hours=2))


def list_verbs(number: str) -> list[str]:
    return list(Entry.objects.filter(thread__number=number).order_by("seq").values_list("verb", flat=True))


def test_skipped_steps_are_not_invented_but_the_work_counts(world: World) -> None:
    number = create_assigned_matter(world)

    matter = finish_as_unit(world, number)

    assert matter.phase == "done"
    assert list_verbs(number) == ["heard", "slip_issued", "opened", "asked", "delivered"]
    assert not Commitment.objects.exists()

    day = to_local_date(later(hours=5))
    month = Month(day.year * 100 + day.month)
    [month_figures] = count_month_figures([month], ["promised", "delivered"], later(hours=6))
    assert month_figures.get_count("promised") == 0
    assert month_figures.get_count("delivered") == 1

    figures = build_overview_figure_queries(day)
    counts = {name: figures[name].rows.count() for name in ("delivered", "due", "on-time", "missed")}
    assert counts == {"delivered": 1, "due": 1, "on-time": 1, "missed": 0}
    assert Matter.objects.filter(match_matters_completed_between(day, day)).count() == 1
    assert is_register_intact()


def test_the_unit_that_finished_unasked_is_barred_from_judging() -> None:
    unpromised_work = {"owner": "物业", "owner_name": "物业", "due": "2026-03-09"}

    state = matter_states.apply_entry(
        matter_states.build_opened_state(),
        "delivered",
        id="1",
        unpromised=unpromised_work,
        window_ends=matter_states.build_march_moment("11T00:00"),
    )

    # The staff of `involved_units` may not evaluate the matter. Merely holding it does not put a unit there.
    assert state.involved_units == {"物业"}


@pytest.mark.parametrize("state", ["paused", "planned", "handover", "extension"])
def test_the_unit_finishes_whatever_is_pending(world: World, state: str) -> None:
    number = create_assigned_matter(world)
    as_unit = {"number": number, "by": world.unit, "now": later(hours=2)}
    day = to_local_date(later(days=5))
    if state == "paused":
        as_worker = as_unit | {"by": world.worker}
        deadlines.pause_matter_clock(**as_worker, reason="material", until=day, text="")
    elif state == "planned":
        unit_actions.set_next_milestone(**as_unit, text="买灯", due=day)
    elif state == "handover":
        unit_actions.accept_matter(**as_unit)
        unit_actions.propose_matter_handover(**as_unit, unit=world.water, text="是水管")
    else:
        promise_as_unit(world, number, "换灯")
        unit_actions.propose_commitment_date(**as_unit, due=day, text="灯没到")

    matter = finish_as_unit(world, number)

    assert (matter.phase, matter.paused_until, matter.proposal) == ("done", None, None)
    assert (matter.handover, matter.milestone) == ("", "")
    assert is_register_intact()


def test_several_promises_are_finished_in_one_entry(world: World) -> None:
    number = create_assigned_matter(world)
    promise_as_unit(world, number, "换灯")
    promise_as_unit(world, number, "修扶手")

    matter = finish_as_unit(world, number)

    assert matter.phase == "done"
    assert list_verbs(number).count("delivered") == 1
    assert Commitment.with_unpromised.filter(delivered_at=later(hours=5)).count() == 2
    assert is_register_intact()


def test_a_unit_does_not_finish_what_another_owes(world: World) -> None:
    number = create_assigned_matter(world)
    with matter_transaction(number, None, by=world.worker, now=later(hours=2)) as locked:
        due = to_local_date(later(days=3))
        commitments.create_commitment(locked, name=str(uuid4()), owner=world.water, what="修水管", due=due)
        locked.save_and_notify()

    matter = finish_as_unit(world, number)

    assert matter.phase == "promised"
    with pytest.raises(Refusal, match="正在等待其他单位"):
        finish_as_unit(world, number)
    assert is_register_intact()


def test_pressing_twice_finishes_once(world: World) -> None:
    number = create_assigned_matter(world)
    finish_as_unit(world, number, key="k")
    finish_as_unit(world, number, key="k")

    with pytest.raises(Refusal, match="无需办结"):
        finish_as_unit(world, number)
    assert list_verbs(number).count("delivered") == 1


def test_work_entered_late_counts_from_the_day_it_was_done(world: World) -> None:
    number = create_assigned_matter(world)
    deadline = Matter.objects.get().due_at
    done_at = deadline - timedelta(hours=8)

    finish_as_unit(
        world, number, by=world.worker, now=deadline + timedelta(hours=9), relayed=RelayedAnswer("duty", done_at)
    )

    assert Entry.objects.get(verb="delivered").on_behalf_of == f"unit:{world.property.uuid}"
    assert Commitment.with_unpromised.get().delivered_at == done_at
    assert Round.objects.get().answered_at == done_at
    assert is_register_intact()


def test_work_cannot_be_dated_before_the_report(world: World) -> None:
    number = create_assigned_matter(world)

    with pytest.raises(Refusal, match="早于"):
        finish_as_unit(world, number, by=world.worker, relayed=RelayedAnswer("duty", later(days=-3)))


def test_a_unit_cannot_date_its_own_report_back(world: World) -> None:
    number = create_assigned_matter(world)

    finish_as_unit(world, number, relayed=RelayedAnswer("duty", later(hours=2)))

    assert Commitment.with_unpromised.get().delivered_at == later(hours=5)
