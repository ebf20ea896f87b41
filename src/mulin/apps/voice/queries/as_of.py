"""The state of matters at the end of a past month.

What happened later (new evaluations, merges, recategorisations, recurrences) is left out. What happened by then counts,
however late it was typed.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from datetime import datetime
from functools import cache
from typing import Any

from django.db.models import (
    Case,
    CharField,
    Count,
    Exists,
    F,
    IntegerField,
    JSONField,
    OuterRef,
    Q,
    QuerySet,
    Subquery,
    Value,
    When,
)
from django.db.models.fields.json import KeyTextTransform
from django.db.models.functions import Cast, Coalesce, Greatest
from django.db.models.lookups import In

from mulin.apps.voice.models import Evaluation, Matter, Round
from mulin.apps.voice.queries.act_days import match_done_before
from mulin.apps.voice.queries.cached_counts import get_cached_count
from mulin.apps.voice.queries.past_places import select_place_at
from mulin.apps.voice.queries.undone_verdicts import exclude_undone_verdicts
from mulin.apps.voice.rules.act_times import get_act_time
from mulin.apps.voice.rules.corrections import list_steps
from mulin.apps.voice.rules.matter import LIVE, compute_matter_state_from_entries
from mulin.apps.voice.rules.rounds import SATISFIED_THRESHOLD
from mulin.apps.voice.rules.state import UNRATED_RESULTS, MatterState, RoundResult
from mulin.core.db.sql_values import SqlValue
from mulin.core.groups.models import Group
from mulin.core.records.models import Entry
from mulin.core.records.writing import EntryData, group_entries_by_thread
from mulin.core.refusals import Refusal

OverdueByThread = dict[int, tuple[datetime, str]]

# The entries that make a voice wait again, and those that end its waiting.
_WAITING_VERBS = ("back_to_waiting", "unlinked_from")
_TRIAGE_VERBS = ("opened", "linked_to", "answered", "referred", "withdrawn", "petition_received")


def _select_first_payload_value(entries: QuerySet[Entry], name: str) -> Subquery:
    """Return a subquery for one payload value of the first of these entries."""
    return Subquery(entries.annotate(fact=KeyTextTransform(name, Cast("payload", JSONField()))).values("fact")[:1])


def _match_ended_rounds_changed_since(until: datetime) -> Q:
    """Return the condition that a handling round had ended by a given time and its matter has changed since."""
    return Q(ended_at__lt=until, matter__thread__changed_at__gte=until)


def select_past_rating_count(until: datetime, *, pleased: bool) -> SqlValue:
    """Return an expression for how many speakers had rated a round by a past moment.

    With `pleased`, only the satisfied ones count. A round stores today's counts, so later ratings are subtracted.
    """
    if pleased:
        current_count: SqlValue = F("pleased")
        lowest_counted_rating = SATISFIED_THRESHOLD
    else:
        current_count = F("judged") - F("unrated")  # all who evaluated, less those who gave no rating
        lowest_counted_rating = 1

    later_ratings = Evaluation.objects.filter(
        Q(at__gte=until) | Q(rated_at__gte=until),  # `rated_at` is set if the rating was added after the evaluation
        matter=OuterRef("matter"),
        round=OuterRef("number"),
        satisfied__gte=lowest_counted_rating,
    )
    later_count = Subquery(later_ratings.order_by().values("matter").annotate(n=Count("pk")).values("n"))
    past_count = Greatest(current_count - Coalesce(later_count, 0), 0)

    return Case(
        When(_match_ended_rounds_changed_since(until), then=past_count),
        default=current_count,
        output_field=IntegerField(),
    )


def select_past_round_result(until: datetime) -> SqlValue:
    """Return an expression for a round's result at a past moment, ignoring later recounts, recurrences and merges.

    A round is one attempt at a matter, and stores only today's result. Two kinds of round are wound back, as described
    below for `until` on 31 March. Every other round keeps today's result, even if it was closed after `until`.
    """
    # 1. The round ended by March and its matter has changed since, so its result may have changed too. The result is
    # read from the matter's last closure up to March. If a next round had begun by then, that closure might be the next
    # round's, so it is not used.
    next_round = Round.objects.filter(matter=OuterRef("matter"), number=OuterRef("number") + 1, started_at__lt=until)
    was_cut_short = Q(result__in=UNRATED_RESULTS)  # such a round ended without a closure to read
    may_have_changed = _match_ended_rounds_changed_since(until) & ~was_cut_short & ~Exists(next_round)

    # 2. The round's matter was merged or withdrawn in April, so in March the round was still running.
    was_cut_short_later = was_cut_short & Q(ended_at__gte=until)

    return Case(
        When(may_have_changed, then=_select_last_closing_outcome(until)),
        When(was_cut_short_later, then=Value(str(RoundResult.RUNNING))),
        default=F("result"),
        output_field=CharField(),
    )


def _select_last_closing_outcome(until: datetime) -> Subquery:
    """Return a subquery for the outcome with which a round's matter was last closed, or recounted, before a moment."""
    closures = Entry.objects.filter(thread__matter=OuterRef("matter"), verb__in=("settled", "recounted"))
    # A closure (a "verdict") is undone when a resident takes back the evaluation that led to it.
    standing_closures = exclude_undone_verdicts(closures.filter(match_done_before(until)))
    return _select_first_payload_value(standing_closures.order_by("-seq"), "outcome")


def match_matters_merged_before(until: datetime) -> Exists:
    """Return the condition that a matter had been merged into another before a moment."""
    return Exists(Round.objects.filter(matter=OuterRef("pk"), result=RoundResult.MERGED, ended_at__lt=until))


def select_past_matter_category(until: datetime, matter: str = "") -> SqlValue:
    """Return an expression for a matter's category at a past moment; `matter` is the lookup path to the matter."""
    prefix = f"{matter}__" if matter else ""
    later_changes = Entry.objects.filter(
        ~match_done_before(until), thread=OuterRef(f"{prefix}thread"), verb="recategorised"
    )
    former_category = _select_first_payload_value(later_changes.order_by("seq"), "was")
    return Coalesce(former_category, F(f"{prefix}category"), output_field=CharField())


def select_past_voice_place(until: datetime) -> SqlValue:
    """Return an expression for a voice's place at a past moment, before any later transfer or move of its place."""
    later_transfers = Entry.objects.filter(
        ~match_done_before(until), thread=OuterRef("thread"), verb="passed_on"
    ).order_by("seq")
    transferred_from = _select_first_payload_value(later_transfers, "from")
    return Coalesce(transferred_from, select_place_at("heard_at"), output_field=CharField())


def match_voices_waiting_at(until: datetime) -> Q:
    """Return the condition that nobody had dealt with a voice at a past moment."""
    # A ticket that was imported as finished ended on a day that Mulin does not know, and never waited here.
    had_happened = match_done_before(until) | Q(payload__contains='"elsewhere":true')  # the payload is JSON text
    steps = Entry.objects.filter(had_happened, thread=OuterRef("thread"), verb__in=[*_WAITING_VERBS, *_TRIAGE_VERBS])
    last_verb = Subquery(steps.order_by("-seq").values("verb")[:1])
    return Q(In(last_verb, _WAITING_VERBS)) | ~Q(Exists(steps))


def find_matters_overdue_at_time(until: datetime) -> OverdueByThread:
    """Return, by thread, the deadline and responsible unit of each matter overdue at a time, from its entries."""
    return find_matters_overdue_at_times([until])[0]


def find_matters_overdue_at_times(ends: Sequence[datetime]) -> list[OverdueByThread]:
    """Return the overdue matters at each of several moments, reading the entries once."""
    # The entries are read only if some moment is missing from the cache, and then once for all moments.
    compute_for_all_ends = cache(lambda: _compute_overdue_matters_from_entries(ends))

    def get_matters_overdue_at_time(until: datetime) -> OverdueByThread:
        # `get_cached_count` caches any kind of result, not only a count. "late with" merely names this query in
        # the cache key. `now` is part of the key too, so passing `until` keeps the key from changing every minute.
        return get_cached_count(lambda: compute_for_all_ends()[until], "late with", until, now=until)

    return [get_matters_overdue_at_time(until) for until in ends]


def _compute_past_state(entries: Sequence[EntryData], until: datetime) -> MatterState | None:
    """Return a matter's state after the steps that had happened by a moment."""
    # A step that was typed and taken back afterwards never stood, whatever day it was given.
    positions = [
        position
        for position, step in enumerate(list_steps(entries))
        if get_act_time(step.entry) < until and not (step.undone and step.entry.at >= until)
    ]
    try:
        return compute_matter_state_from_entries(entries[position] for position in positions)
    except Refusal:
        # A step that was dated back rests on one that was not, which must therefore have happened by then too.
        return compute_matter_state_from_entries(entries[: positions[-1] + 1])


def select_matters_running_at(until: datetime) -> QuerySet[Round, Any]:
    """Return a subquery for the matters that had been opened and had not ended at a moment."""
    return Round.objects.filter(Q(ended_at=None) | Q(ended_at__gte=until), started_at__lt=until).values("matter")


def rewind_matters_in_memory(matters: Sequence[Matter], until: datetime) -> dict[int, MatterState]:
    """Give matters, in memory, their unit, phase, speakers and deadline of a moment; return their states by key."""
    entries = Entry.objects.filter(thread__in=[matter.thread_id for matter in matters])
    states = {thread: _compute_past_state(history, until) for thread, history in group_entries_by_thread(entries)}
    holder_uuids = {state.holder for state in states.values() if state}
    holders = {str(group.uuid): group for group in Group.objects.filter(uuid__in=holder_uuids)}

    states_by_key = {}
    for matter in matters:
        if state := states[matter.thread_id]:
            matter.holder = holders.get(state.holder, matter.holder)
            matter.phase = state.phase
            matter.speaker_count = len(state.speakers)
            matter.due_at = state.running_due
            states_by_key[matter.pk] = state
    return states_by_key


def _compute_overdue_matters_from_entries(ends: Sequence[datetime]) -> dict[datetime, OverdueByThread]:
    was_running = Q()
    for until in ends:
        was_running |= (Q(ended_at=None) | Q(ended_at__gte=until)) & Q(started_at__lt=until)
    running_matters = Round.objects.filter(was_running).values("matter")

    # A matter without a later entry stood then as it stands now, so only the others are replayed.
    has_changed = Exists(Entry.objects.filter(thread=OuterRef("thread"), at__gte=min(ends)))
    changed_threads = Matter.objects.filter(has_changed, pk__in=running_matters).values("thread")
    running_entries = Entry.objects.filter(thread__in=changed_threads)
    unchanged_matters = Matter.objects.filter(~has_changed, phase__in=[*LIVE], due_at__lte=max(ends))

    overdue: dict[datetime, OverdueByThread] = {until: {} for until in ends}
    for thread, due_at, holder_uuid in unchanged_matters.values_list("thread", "due_at", "holder__uuid"):
        for until in ends:
            if due_at is not None and due_at <= until:
                overdue[until][thread] = due_at, str(holder_uuid)

    for thread, entries in group_entries_by_thread(running_entries):
        for until in ends:
            state = _compute_past_state(entries, until)
            if state is None or state.phase not in LIVE or state.is_held_back:
                continue
            if state.due is not None and state.due <= until:
                overdue[until][thread] = state.due, state.holder
    return overdue


def rewind_overdue_matters_in_memory(rows: Iterable[Matter], until: datetime) -> list[Matter]:
    """Give overdue matters, in memory, their unit as of a past moment and a deadline that had passed by then.

    The longest overdue at that moment come first. The deadline that is shown is not always the historical one: a
    matter keeps its present deadline if that too lies at or before `until`. Only a deadline that has since been moved
    beyond `until`, or cleared, is replaced by the one that the matter had then.
    """
    overdue = find_matters_overdue_at_time(until)
    due_times = {thread: due for thread, (due, _holder) in overdue.items()}
    holders = {thread: holder for thread, (_due, holder) in overdue.items()}
    matters = sorted(rows, key=lambda matter: (due_times[matter.thread_id], matter.pk))

    # Only the units that no longer hold their matter need to be loaded.
    reassigned_matters = [matter for matter in matters if holders[matter.thread_id] != str(matter.holder.uuid)]
    former_uuids = {holders[matter.thread_id] for matter in reassigned_matters}
    former_holders = {str(group.uuid): group for group in Group.objects.filter(uuid__in=former_uuids)}

    for matter in matters:
        matter.holder = former_holders.get(holders[matter.thread_id], matter.holder)
        is_overdue_by_current_deadline = matter.due_at is not None and matter.due_at <= until
        if not is_overdue_by_current_deadline:
            matter.due_at = due_times[matter.thread_id]
    return matters
