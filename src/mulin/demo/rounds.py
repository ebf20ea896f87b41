"""Visits of the demo's care pairs in rounds: arranged, made within three days and entered on the fourth."""

from __future__ import annotations

import heapq
import random
from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from datetime import date, datetime, time, timedelta
from functools import partial

from django.db.models import Q

from mulin.apps.care.actions import follow_ups, visits, weekly_visits
from mulin.apps.care.actions.weekly_visits import HOUR, AgreedVisit, VisitSlip
from mulin.apps.care.models import Assessment, FollowUp, Pair, Visit
from mulin.apps.care.queries.weekly_visits import HOURS, SATURDAY
from mulin.apps.care.rules.codes import NOT_MET, SLOTS, split_codes
from mulin.core.dates import ZONE, start_of_day, to_local_date
from mulin.core.gate import Viewer
from mulin.core.refusals import Refusal
from mulin.demo.clock import END
from mulin.demo.context import DemoContext
from mulin.demo.schedule import YEAR, get_demo_date, get_demo_datetime
from mulin.demo.staff import CALLBACK

# Short enough that no two visits of a pair are more than thirty days apart.
ROUND_INTERVAL_DAYS = 28
DAYS = 3
LAST_ROUND = YEAR - DAYS - 1  # its last visits were yesterday
LAST_ROUND_DUE = LAST_ROUND - 1  # it is a day late, so the pairs that it leaves out are overdue today
FIRST_ROUND = LAST_ROUND_DUE - 12 * ROUND_INTERVAL_DAYS
OVERDUE_PAIRS = 1  # pairs of a community that are left out of the last round, and overdue today
MAX_PLANNING_ATTEMPTS = 50  # to find hours at which every helper is free
FINDING_PROBABILITY = 0.15  # that a visit finds something
ABSENCE_PROBABILITY = 0.1  # that somebody is not at home

FINDINGS_AGE = timedelta(minutes=20)  # at the end of the demo, of what the last round leaves to follow up

Act = Callable[[datetime], object]


def list_visit_times(today: date) -> list[tuple[str, datetime]]:
    """Return the possible visiting times of the next days, each with the code of its weekly time slot."""
    visit_times: list[tuple[str, datetime]] = []
    for days_ahead in range(1, DAYS + 1):
        day = today + timedelta(days=days_ahead)
        is_weekend = day.weekday() >= SATURDAY
        for code in SLOTS:
            is_weekend_slot = code == "weekend"
            if code == "evening" or is_weekend_slot == is_weekend:  # evenings suit every day
                visit_times += [(code, datetime.combine(day, time(hour), ZONE)) for hour in HOURS[code]]
    return visit_times


def _get_typing_time(arranged_at: datetime) -> datetime:
    """Return when a round's receipts are usually typed in: at 11:00 on the day after its last visiting day."""
    return datetime.combine(to_local_date(arranged_at) + timedelta(days=DAYS + 1), time(11), ZONE)


class VisitScheduler:
    """A queue of timed demo actions, including the care visits that one worker arranges under a place.

    `stage.action_count` counts the actions performed for the whole demo.
    """

    def __init__(self, stage: DemoContext, path: str, worker: Viewer) -> None:
        self.stage = stage
        self.path = path
        self.worker = worker
        self.chance = random.Random(f"helping {path}")
        self.agenda: list[tuple[datetime, int, Act]] = []
        self.count = 0

    def run_scheduled_actions(self) -> Iterator[datetime]:
        """Run the queued actions in time order, yielding each one's time first."""
        while self.agenda:
            due_at, _order, action = heapq.heappop(self.agenda)
            yield due_at
            with self.stage.skip_if_refused():
                action(due_at)

    def schedule_on_day(self, day: int, hour: time, act: Act) -> None:
        """Queue an action for a time on a numbered day of the demo year."""
        self.schedule_at(datetime.combine(get_demo_date(day), hour, tzinfo=ZONE), act)

    def schedule_at(self, at: datetime, act: Act) -> None:
        """Queue an action for the given datetime."""
        self.count += 1
        # The counter breaks ties, so the heap never compares two callables.
        heapq.heappush(self.agenda, (at, self.count, act))

    def arrange_visit_round(self, condition: Q, now: datetime, *, last: bool = False, findings: bool = False) -> None:
        """Plan visits for the matching active care pairs; `last` marks the demo's final round.

        The final round leaves something to show on the demo's last day. It skips the pairs that are due first,
        so that they are overdue, unless they would be half of the pairs or more. With `findings`, its latest visit
        finds nobody and the one before finds something. These are typed in just before the demo ends, and still wait.
        """
        active_pairs = Pair.objects.filter(condition, state=Pair.State.ACTIVE, person__place_path__below=self.path)
        pairs = list(active_pairs.select_related("person", "helper__person").order_by("next_due", "pk"))
        would_overdue_be_minority = len(pairs) - OVERDUE_PAIRS > OVERDUE_PAIRS
        if last and would_overdue_be_minority:
            del pairs[:OVERDUE_PAIRS]

        planned_visits = self._plan_visits(pairs, list_visit_times(to_local_date(now)), now)
        if findings:
            planned_visits = self._schedule_findings(planned_visits)

        typing_time = _get_typing_time(now)
        if last:  # on the evening of its last visits, as the demo ends before the usual time
            typing_time = get_demo_datetime(YEAR - 1, hour=20, minute=30)
        self._schedule_receipt_entry(planned_visits, typing_time)

    def _schedule_findings(self, planned_visits: list[Visit]) -> list[Visit]:
        """Queue the typing in of the two latest visits with their findings, and return the other visits."""
        latest_first = sorted(planned_visits, key=lambda visit: visit.starts_at, reverse=True)
        outcomes = dict(zip(latest_first, (NOT_MET, "thing"), strict=False))
        if outcomes:
            self.schedule_at(END - FINDINGS_AGE, partial(self._record_receipts, outcomes))
        return [visit for visit in planned_visits if visit not in outcomes]

    def _schedule_receipt_entry(self, planned_visits: list[Visit], usual_typing_time: datetime) -> None:
        """Queue the typing in of a round's receipts.

        A month's figures are stored as soon as it ends. Visits made in the month before the usual typing time are
        therefore typed in earlier, an hour before their month ends.
        """
        month_start = start_of_day(usual_typing_time.date().replace(day=1))
        previous_month_visits = [visit for visit in planned_visits if visit.starts_at < month_start]
        other_visits = [visit for visit in planned_visits if visit not in previous_month_visits]
        if previous_month_visits:
            self.schedule_at(month_start - HOUR, partial(self._enter_visit_receipts, previous_month_visits))
        if other_visits:
            self.schedule_at(usual_typing_time, partial(self._enter_visit_receipts, other_visits))

    def _plan_visits(self, pairs: Sequence[Pair], times: Sequence[tuple[str, datetime]], now: datetime) -> list[Visit]:
        """Plan each pair's visit at a time that suits both, retrying if a helper is already booked."""
        if not pairs:
            return []

        assessments = Assessment.objects.filter(person__in=[pair.person_id for pair in pairs], ended_at=None)
        needs_and_slots = {
            person_id: (needs, slots) for person_id, needs, slots in assessments.values_list("person", "needs", "slots")
        }
        choices = []
        for pair in pairs:
            needs, slots = needs_and_slots[pair.person_id]
            common_slots = set(split_codes(slots) or SLOTS) & set(split_codes(pair.helper.slots) or SLOTS)
            start_times = [starts_at for code, starts_at in times if code in common_slots]
            choices.append((pair, start_times, split_codes(needs)))

        self.stage.action_count += 1
        for _attempt in range(MAX_PLANNING_ATTEMPTS):
            agreed_visits = [
                AgreedVisit(pair, self.chance.choice(start_times), self.chance.choice(needs))
                for pair, start_times, needs in choices
            ]
            with suppress(Refusal):
                return weekly_visits.plan_weekly_visits(agreed=agreed_visits, by=self.worker, now=now)

        raise Refusal(f"no visits could be agreed on in {self.path} on {now:%d %B}")

    def _pick_outcomes(self, planned_visits: Sequence[Visit]) -> dict[Visit, str]:
        """Pick each visit's outcome: at most one finds something ("thing") and one finds nobody."""
        outcomes = dict.fromkeys(planned_visits, "well")
        for outcome, probability in (("thing", FINDING_PROBABILITY), (NOT_MET, ABSENCE_PROBABILITY)):
            candidates = [visit for visit in planned_visits if outcomes[visit] == "well"]
            if candidates and self.chance.random() < probability:
                outcomes[self.chance.choice(candidates)] = outcome
        return outcomes

    def _record_receipts(self, outcomes: dict[Visit, str], now: datetime) -> None:
        rng = self.chance
        slips = [
            VisitSlip(
                visit,
                visit.starts_at + timedelta(minutes=rng.randint(0, 9)),
                visit.ends_at - timedelta(minutes=rng.randint(0, 20)),
                outcome,
                signed=True,
            )
            for visit, outcome in outcomes.items()
        ]
        weekly_visits.record_paper_visit_reports(slips=slips, by=self.worker, now=now)
        self.stage.action_count += 1

    def _enter_visit_receipts(self, planned_visits: Sequence[Visit], now: datetime) -> None:
        """Enter a round's signed visit receipts, and schedule another visit where nobody was at home."""
        outcomes = self._pick_outcomes(planned_visits)
        self._record_receipts(outcomes, now)

        if set(outcomes.values()) != {"well"}:
            self.schedule_at(now + HOUR, self.finish_follow_ups)
        for visit, outcome in outcomes.items():
            if outcome == NOT_MET:
                self.schedule_at(now + 2 * HOUR, partial(self._reschedule_missed_visit, visit.pair_id))

    def finish_follow_ups(self, now: datetime) -> None:
        """Complete all open follow-ups of visits and ended pairs, as the worker."""
        open_follow_ups = FollowUp.objects.filter(done_at=None, pair__person__place_path__below=self.path)
        for follow_up in open_follow_ups.order_by("pk"):
            follow_ups.record_follow_up_result(row=follow_up, result=FollowUp.Result.SPOKE, by=self.worker, now=now)
            self.stage.action_count += 1

    def _reschedule_missed_visit(self, pair_id: int, now: datetime) -> None:
        active_pairs = Pair.objects.filter(pk=pair_id, state=Pair.State.ACTIVE)
        active_pairs = active_pairs.select_related("person", "helper__person")
        for visit in self._plan_visits(list(active_pairs), list_visit_times(to_local_date(now)), now):
            self.schedule_at(visit.starts_at + timedelta(minutes=3), partial(self._record_visit_by_phone, visit))

    def _record_visit_by_phone(self, visit: Visit, now: datetime) -> None:
        """Record a visit that the helper reports by phone, and schedule its confirmation for the next day."""
        if not Visit.objects.filter(pk=visit.pk, state=Visit.State.PLANNED).exists():
            return
        visits.begin_visit(visit=visit, how="phone", by=self.worker, now=now)
        ended_at = now + timedelta(minutes=self.chance.randint(30, 55))
        visits.end_visit(visit=visit, outcome="well", by=self.worker, now=ended_at)
        self.stage.action_count += 2
        self.schedule_at(ended_at + timedelta(days=1), partial(self._confirm_visit, visit))

    def _confirm_visit(self, visit: Visit, now: datetime) -> None:
        visits.confirm_or_deny_visit(visit=visit, happened=True, by=self.stage.staff.viewers[CALLBACK], now=now)
        self.stage.action_count += 1
