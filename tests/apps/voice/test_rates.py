"""The three rates: only those who spoke count, silence is never solved, each round counts, every figure is its rows.

A round is one attempt at a matter, and each reopening starts another. The matters here are of the class "ordinary",
which must be answered within seven days. `later(...)` is a time after `NOON`, 2 March 2026.
"""

from __future__ import annotations

import random
import re
from datetime import timedelta
from typing import NamedTuple

import pytest
from django.core.cache import cache
from django.test import Client
from hypothesis import given
from hypothesis import strategies as st

from mulin.apps.voice.actions import (
    deadlines,
    evaluations,
    intake,
    linking,
    matter_merging,
    matters,
    unit_actions,
    verdicts,
)
from mulin.apps.voice.actions.unit_actions import Photo
from mulin.apps.voice.models import Commitment, Matter, RateRule, Round
from mulin.apps.voice.queries import rates
from mulin.apps.voice.queries.rates import GROUPINGS, PARTS, RateScope
from mulin.apps.voice.rules.rates import Rate, RateKind, list_months_backwards_from
from mulin.core.dates import to_local_date
from mulin.core.records import checks
from tests.world import NOON, World, build_jpeg, later

MARCH = RateScope(months=(202603,))
PHOTO = Photo(build_jpeg())


@given(n=st.integers(1, 3000), data=st.data())
def test_the_interval_holds_the_share_and_narrows_with_more(n: int, data: st.DataObject) -> None:
    good = data.draw(st.integers(0, n))
    low, high = Rate(good, n).interval

    assert 0 <= low <= Rate(good, n).percent <= high <= 100

    narrow_low, narrow_high = Rate(good * 100, n * 100).interval
    assert narrow_high - narrow_low <= high - low


def test_intervals_match_published_figures() -> None:
    """Newcombe (1998), table I: 81 of 263, 15 of 148, 1 of 29; 95 in 100."""
    assert Rate(81, 263).interval == (25, 37)  # 0.2553 to 0.3662
    assert Rate(15, 148).interval == (6, 17)  # 0.0624 to 0.1605
    assert Rate(1, 29).interval == (0, 18)  # 0.0061 to 0.1718


def test_rate_of_too_few_cases_is_not_shown() -> None:
    assert not Rate(good=9, n=9).enough
    assert Rate(good=9, n=10).enough
    assert Rate(good=2, n=3, least=3).enough


def test_months_go_back_over_the_year() -> None:
    assert list_months_backwards_from(202601, 2) == [202601, 202512]


class Street:
    """Takes matters through their steps for a test."""

    def __init__(self, world: World) -> None:
        self.world = world

    def record_voice(self, now=NOON) -> str:
        receipt = intake.record_voice(
            by=self.world.worker, now=now, words="灯", channel="counter", place=self.world.door
        )
        return receipt.voice.thread.number

    def open_matter(self, now=NOON, voices: int = 1, category: str = "shared") -> tuple[str, list[str]]:
        """Return the number of the matter, and the numbers of its voices."""
        numbers = [self.record_voice(now) for _ in range(voices)]
        matters.open_matter(
            number=numbers[0],
            title="灯",
            description="灯",
            category=category,
            klass="ordinary",
            ask=self.world.property,
            by=self.world.worker,
            now=now,
        )
        for other in numbers[1:]:
            linking.link_voice_to_matter(voice=other, matter=numbers[0], by=self.world.worker, now=now)

        return numbers[0], numbers

    def make_commitment(self, number: str, now) -> None:
        due = to_local_date(now) + timedelta(days=3)
        holder = Matter.objects.get(thread__number=number).holder
        by = self.world.unit if holder == self.world.property else self.world.worker
        unit_actions.make_commitment(number=number, what="修", due=due, by=by, now=now)

    def deliver_commitment(self, number: str, now) -> None:
        promise = Commitment.objects.filter(matter__thread__number=number, delivered_at=None).get()
        by = self.world.unit if promise.owner == self.world.property else self.world.worker
        unit_actions.deliver_commitment(
            number=number, commitment=promise.uuid, text="好了", photos=[PHOTO], by=by, now=now
        )

    def record_evaluation(self, voice: str, solved: object, satisfied: int, now) -> None:
        evaluations.record_evaluation(
            voice=voice,
            heard=True,
            solved=bool(solved),
            satisfied=satisfied,
            how="phone",
            by=self.world.callback,
            now=now,
        )


@pytest.fixture
def street(world: World) -> Street:
    return Street(world)


class Counts(NamedTuple):
    """The rounds behind one rate, which is `good` out of `total`.

    For the answered rate, `silent` rounds are overdue without any answer, and are part of `total`. For the solved and
    satisfied rates, they are rounds that nobody evaluated, and are left out of `total`.
    """

    good: int
    total: int
    silent: int


class RateCounts(NamedTuple):
    answered: Counts
    solved: Counts
    satisfied: Counts


NOTHING = Counts(good=0, total=0, silent=0)


def compute_rate_counts(now, scope: RateScope = MARCH) -> RateCounts:
    performance_rates = rates.compute_performance_rates(scope, now=now, least=10)
    answered, solved, satisfied = (Counts(rate.good, rate.n, rate.silent) for rate in performance_rates)
    return RateCounts(answered, solved, satisfied)


def test_a_matter_not_due_yet_counts_nowhere_and_one_overdue_counts_as_unanswered(street: Street) -> None:
    number, _voices = street.open_matter()

    assert compute_rate_counts(NOON) == RateCounts(answered=NOTHING, solved=NOTHING, satisfied=NOTHING)

    # It is late from the very second of its deadline.
    end = Matter.objects.get(thread__number=number).due_at
    counts = compute_rate_counts(end)
    assert counts.answered == Counts(good=0, total=1, silent=1)
    assert counts.solved == counts.satisfied == NOTHING

    street.make_commitment(number, later(days=20))
    counts = compute_rate_counts(later(days=20))
    assert counts.answered == Counts(good=0, total=1, silent=0)
    assert counts.solved == counts.satisfied == NOTHING


def test_answered_at_the_last_second_is_in_time(street: Street) -> None:
    number, _voices = street.open_matter()
    end = Matter.objects.get(thread__number=number).due_at
    street.make_commitment(number, end - timedelta(seconds=1))

    assert compute_rate_counts(later(days=1)).answered == Counts(good=1, total=1, silent=0)


def test_paused_days_do_not_make_an_answer_late(street: Street, world: World) -> None:
    """Without the pause from day 1 to day 12, the answer would be overdue on day 14 and late on day 15."""
    number, _voices = street.open_matter()
    deadlines.pause_matter_clock(
        number=number, reason="party", until=to_local_date(later(days=12)), text="", by=world.worker, now=later(days=1)
    )

    assert compute_rate_counts(later(days=14)).answered == NOTHING

    street.make_commitment(number, later(days=15))
    assert compute_rate_counts(later(days=15)).answered == Counts(good=1, total=1, silent=0)


def test_silence_is_non_response_and_never_solved(street: Street) -> None:
    number, _voices = street.open_matter()
    street.make_commitment(number, later(hours=1))
    street.deliver_commitment(number, later(hours=2))
    verdicts.close_evaluation_windows(now=later(days=9))

    counts = compute_rate_counts(later(days=9))
    assert counts.answered == Counts(good=1, total=1, silent=0)
    assert counts.solved == counts.satisfied == Counts(good=0, total=0, silent=1)


def test_each_round_counts_and_a_recurrence_undoes_solved(street: Street, world: World) -> None:
    """A score of 4 or 5 is satisfied, and a round is good if more than half of those who gave a score are satisfied."""
    number, (first_voice, second_voice) = street.open_matter(voices=2)
    street.make_commitment(number, later(hours=1))
    street.deliver_commitment(number, later(hours=2))
    street.record_evaluation(first_voice, solved=False, satisfied=2, now=later(hours=3))
    street.record_evaluation(second_voice, solved=False, satisfied=4, now=later(hours=4))

    counts = compute_rate_counts(later(hours=4))
    assert counts.answered == Counts(good=1, total=1, silent=0)
    assert counts.solved == counts.satisfied == Counts(good=0, total=1, silent=0)

    # The second round solves it.
    street.make_commitment(number, later(days=1))
    street.deliver_commitment(number, later(days=2))
    street.record_evaluation(first_voice, solved=True, satisfied=5, now=later(days=3))
    street.record_evaluation(second_voice, solved=True, satisfied=4, now=later(days=3))
    counts = compute_rate_counts(later(days=3))
    assert counts.answered == Counts(good=2, total=2, silent=0)
    assert counts.solved == counts.satisfied == Counts(good=1, total=2, silent=0)

    # It breaks again.
    evaluations.reopen_closed_matter(voice=first_voice, text="又暗了", by=world.worker, now=later(days=10))
    counts = compute_rate_counts(later(days=10))
    assert counts.answered == Counts(good=2, total=2, silent=0)
    assert counts.solved == Counts(good=0, total=2, silent=0)
    assert counts.satisfied == Counts(good=1, total=2, silent=0)
    # The third round is still running, so its result is empty.
    assert [matter_round.result for matter_round in Round.objects.order_by("number")] == ["not_solved", "again", ""]
    assert not list(checks.run_integrity_checks())


def test_accepted_explanation_counts_as_evaluated_but_not_solved(street: Street, world: World) -> None:
    number, (voice,) = street.open_matter()
    unit_actions.explain_why_matter_unsolvable(
        number=number, text="没法", ground="管道", by=world.unit, now=later(hours=1)
    )
    street.record_evaluation(voice, solved=True, satisfied=4, now=later(hours=2))

    counts = compute_rate_counts(later(hours=2))
    assert counts.answered == Counts(good=1, total=1, silent=0)
    assert counts.solved == Counts(good=0, total=1, silent=0)
    assert counts.satisfied == Counts(good=1, total=1, silent=0)


def test_what_was_merged_counts_once(street: Street, world: World) -> None:
    number, _voices = street.open_matter()
    other_number, _other_voices = street.open_matter()
    matter_merging.merge_matters(number=other_number, into=number, by=world.worker, now=later(hours=1), reason="同一件")

    assert compute_rate_counts(later(days=30)).answered == Counts(good=0, total=1, silent=1)

    matter_merging.unmerge_matter(number=other_number, by=world.worker, now=later(hours=2), reason="两件")
    assert compute_rate_counts(later(days=30)).answered == Counts(good=0, total=2, silent=2)
    assert not list(checks.run_integrity_checks())


def test_every_figure_is_exactly_its_rows(street: Street, world: World) -> None:
    """A random month: whole and in every grouping, counts by the engine equal the list behind the link."""
    dice = random.Random(5)
    end = later(days=27)
    for index in range(24):
        start = later(hours=index)
        number, voices = street.open_matter(
            start, voices=dice.choice([1, 1, 3]), category=dice.choice(["shared", "noise"])
        )
        is_answered = dice.random() < 0.85
        if is_answered:
            days_to_answer = dice.choice([1, 2, 9])  # nine days are too late
            street.make_commitment(number, start + timedelta(days=days_to_answer))
            street.deliver_commitment(number, start + timedelta(days=10))
            evaluator_count = dice.choice([0, 1, 3])
            for voice in voices[:evaluator_count]:
                awaits_evaluations = Matter.objects.get(thread__number=number).phase == "done"
                if awaits_evaluations:
                    street.record_evaluation(
                        voice, solved=dice.random() < 0.7, satisfied=dice.randint(1, 5), now=start + timedelta(days=11)
                    )

    verdicts.close_evaluation_windows(now=end)

    assert NOTHING not in compute_rate_counts(end)

    scopes = [
        MARCH,
        RateScope(months=(202603,), place="BG/GH/"),
        RateScope(months=(202603,), unit=str(world.property.uuid)),
        RateScope(months=(202603,), category="noise"),
        RateScope(months=(202603, 202602)),
    ]
    for scope in scopes:
        overall_rates = rates.compute_performance_rates(scope, now=end, least=1)
        # Each figure links to a list of rounds. The `PARTS` are "all", "good", "rest" (all but the good) and "silent".
        for kind, rate in overall_rates.list_rates_with_kinds():
            counts = {part: rates.list_rounds_counted_in_rate(kind, part, scope, now=end).count() for part in PARTS}
            assert (rate.good, rate.n, rate.silent) == (counts["good"], counts["all"], counts["silent"])
            assert counts["good"] + counts["rest"] == counts["all"]

        # The groups by community, unit, category or month add up to the whole, in each of the three rates.
        for grouping in GROUPINGS:
            rates_of_groups = rates.compute_rates_by_group(grouping, scope, now=end, least=1).values()
            for rate_name in ("answered", "solved", "satisfied"):
                overall_rate = getattr(overall_rates, rate_name)
                group_rates = [getattr(rates_of_group, rate_name) for rates_of_group in rates_of_groups]
                assert sum(rate.n for rate in group_rates) == overall_rate.n
                assert sum(rate.good for rate in group_rates) == overall_rate.good
    assert not list(checks.run_integrity_checks())


@pytest.mark.django_db
def test_the_page_shows_no_share_of_few_and_links_lead_to_as_many_rows(world: World, monkeypatch) -> None:
    street = Street(world)
    now = later(days=9)
    for _ in range(3):
        number, _voices = street.open_matter()
        street.make_commitment(number, later(hours=1))

    monkeypatch.setattr("django.utils.timezone.now", lambda: now)
    page = Client().get("/rates/").content.decode()
    assert "样本不足（3 件）" in page
    assert "%</b>" not in page

    RateRule.objects.update(least=3)
    cache.clear()
    page = Client().get("/rates/").content.decode()
    cache.clear()
    assert "100%" in page

    links = set(re.findall(r'href="(/rates/rows/\?rate=answered[^"]*)"', page))
    assert links
    for link in links:
        rows_page = Client().get(link.replace("&amp;", "&")).content.decode()
        expected_count = 0 if "part=silent" in link else 3
        assert len(re.findall(r'<th scope="row">', rows_page)) == expected_count


@pytest.mark.django_db
@pytest.mark.parametrize(
    "junk", ["?span=x&month=999999", "?unit=zz&place=%00&by=;", "?month=202613&category=%F0%9F%98%80"]
)
def test_malformed_query_string_is_tolerated(junk: str) -> None:
    assert Client().get(f"/rates/{junk}").status_code == 200
    assert Client().get(f"/rates/rows/{junk}&rate=x&part=y&page=99").status_code == 200


def test_rate_kinds_keep_their_names() -> None:
    assert [*RateKind] == ["answered", "solved", "satisfied"]
