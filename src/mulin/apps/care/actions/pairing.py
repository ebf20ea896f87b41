"""Computing pairs, reviewing them, and asking both sides."""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Collection, Mapping
from datetime import datetime
from uuid import UUID, uuid4

from django.db import transaction
from django.db.models import F, Q
from django.http import Http404
from django.utils.translation import gettext as _

from mulin.apps.care.actions import follow_ups, notices
from mulin.apps.care.actions.assessments import CARE_PERMISSION
from mulin.apps.care.actions.care_thread import care_transaction, suppress_small_count
from mulin.apps.care.models import OPEN, Assessment, FollowUp, Helper, Pair, Run, Visit
from mulin.apps.care.queries.matching import compute_pairing_proposal, list_barred_pairings
from mulin.apps.care.rules.capacity import ReadyPair, list_pairs_within_capacity
from mulin.apps.care.rules.due import compute_first_visit_due
from mulin.apps.care.rules.participants import is_actor_among_people
from mulin.apps.care.rules.proposal import PairingProposal, parse_pairing_proposal
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.places.permission import require_permission_at
from mulin.core.records.locking import lock_row_or_404
from mulin.core.refusals import Refusal, require

HELPER = "helper"
HOME = "home"
ANSWER_FIELDS = ["helper_yes_at", "home_yes_at"]


def create_pairing_run(*, path: str, by: Viewer, now: datetime, leaves: Helper | None = None) -> Run:
    """Compute and store the best pairs for everybody under a place path; nobody is asked yet."""
    require_permission_at(by, CARE_PERMISSION, path)
    return store_pairing_run(
        path=path, found=compute_pairing_proposal(path, now, leaves=leaves), by=by, now=now, leaves=leaves
    )


def store_pairing_run(
    *, path: str, found: PairingProposal, by: Viewer, now: datetime, leaves: Helper | None = None, name: str = ""
) -> Run:
    """Store a computed pairing proposal for a worker to review; `name` is a uuid chosen in advance."""
    if not (found.lines or found.alone or leaves):
        has_pairs = Pair.objects.filter(state=Pair.State.ACTIVE, person__place_path__startswith=path).exists()
        raise Refusal(_("需要帮扶的居民均已结对。") if has_pairs else _("暂无已登记的帮扶对象。"))
    with care_transaction(path, by=by, now=now) as acts:
        run = Run.objects.create(
            uuid=UUID(name) if name else uuid4(),
            place_path=path,
            left=leaves,
            found=found.text,
            made_at=now,
            made_by=by.ref,
        )
        households = suppress_small_count(len(found.lines) + len(found.alone))
        acts.add_entry("pairs_proposed", run=str(run.uuid), households=households, proven=found.is_best)
    return run


def _close_pairing_run(run: Run, state: str, by: Viewer, now: datetime) -> Run:
    """Mark a pairing run as adopted or discarded; refuse if somebody has already decided it."""
    row = Run.objects.select_for_update().get(pk=run.pk)
    require(row.state == Run.State.PROPOSED, _("该方案已被处理，请刷新页面。"))
    row.state = state
    row.settled_at = now
    row.settled_by = by.ref
    row.save(update_fields=["state", "settled_at", "settled_by"])
    return row


def load_pairing_proposal(run: Run) -> PairingProposal:
    """Return the pairing proposal stored in a run."""
    return parse_pairing_proposal(json.loads(run.found))


def adopt_pairing_run(*, run: Run, by: Viewer, now: datetime, without: Collection[str] = ()) -> list[Pair]:
    """Create the proposed pairs of a pairing run, except for excluded households; both sides are then asked."""
    gate.require_permission(by, CARE_PERMISSION, run)
    with care_transaction(run.place_path, by=by, now=now) as acts:
        row = _close_pairing_run(run, Run.State.ADOPTED, by, now)
        wanted = [line for line in load_pairing_proposal(row).lines if not line.stays and line.home not in without]
        needing = Assessment.objects.filter(
            uuid__in=[line.home for line in wanted], ended_at=None, person__left_on=None
        )
        helping = Helper.objects.filter(uuid__in=[line.helper for line in wanted], left_at=None, person__left_on=None)
        homes = {str(name): person for name, person in needing.values_list("uuid", "person")}
        helpers = {str(name): key for name, key in helping.values_list("uuid", "pk")}
        standing: dict[int, Pair] = {}
        barred = list_barred_pairings(
            homes.values()
        )  # the proposal may be older than a parting, or than another proposal
        there = Pair.objects.filter(state__in=OPEN, person__in=homes.values()).select_related("helper")
        for pair in there.order_by("state", "pk"):
            barred.add((str(pair.helper.uuid), pair.person_id))
            if pair.last_on is None:
                standing[pair.person_id] = pair
        made = Pair.objects.bulk_create(
            Pair(
                helper_id=helpers[line.helper],
                person_id=homes[line.home],
                run=row,
                replaces=standing.get(homes[line.home]),
                walk=line.walk,
                walk_guessed=line.guessed,
                made_at=now,
            )
            for line in wanted
            if line.home in homes and line.helper in helpers and (line.helper, homes[line.home]) not in barred
        )
        acts.add_entry("pairs_adopted", run=str(row.uuid), asked=suppress_small_count(len(made)))
    return made


def discard_pairing_run(*, run: Run, by: Viewer, now: datetime) -> None:
    """Discard a pairing run without creating its pairs."""
    gate.require_permission(by, CARE_PERMISSION, run)
    with care_transaction(run.place_path, by=by, now=now) as acts:
        acts.add_entry("pairs_dropped", run=str(_close_pairing_run(run, Run.State.DROPPED, by, now).uuid))


def require_may_act_for_side(by: Viewer, pair: Pair, side: str) -> None:
    """Raise 404 unless the actor is the given side of a pair, a care worker of the place, or the system."""
    own = pair.helper.person if side == HELPER else pair.person
    if (
        not (by.person and by.person == str(own.uuid))
        and not by.can(CARE_PERMISSION, pair.person.place_path)
        and by != SYSTEM
    ):
        raise Http404


def lock_pair(pair: Pair) -> Pair:
    """Return a pair, locked until the transaction ends."""
    return lock_row_or_404(Pair, "helper__person", "person", "replaces", "run", pk=pair.pk)


def answer_proposed_pair(*, pair: Pair, side: str, yes: bool, by: Viewer, now: datetime) -> Pair:
    """Record one side's yes or no to a pair; after both say yes it begins as soon as the helper has capacity."""
    with transaction.atomic():
        row = lock_pair(pair)
        require_may_act_for_side(by, row, side)
        require(row.state == Pair.State.PROPOSED, _("该结对已无需答复。"))
        require(not (row.last_on and row.last_on < to_local_date(now)), _("替班日期已过，无需答复。"))
        _apply_pair_answer(row, side, by, yes=yes, now=now)
        row.save(update_fields=ANSWER_FIELDS)
        begin_agreed_pairs(now=now)
        row.refresh_from_db()
    return row


def record_pair_agreements(*, willing: Mapping[str, Collection[str]], by: Viewer, now: datetime) -> int:
    """Record the signed paper agreements to proposed care pairs and return how many pairs begin.

    `willing` maps each pair's uuid to the sides that signed. A pair that no longer awaits an answer is
    skipped: somebody may have telephoned meanwhile.
    """
    with transaction.atomic():
        asked = Pair.objects.select_for_update().filter(uuid__in=willing).order_by("pk")
        keys = [key for key, state in asked.values_list("pk", "state") if state == Pair.State.PROPOSED]
        people = ("person__place_path", "person__uuid", "helper__person__uuid")
        signed: dict[str, list[int]] = defaultdict(list)
        for key, name, path, home, helper in Pair.objects.filter(pk__in=keys).values_list("pk", "uuid", *people):
            require_permission_at(by, CARE_PERMISSION, path)
            for side in willing[str(name)]:
                _forbid_answering_for_partner(by, home if side == HELPER else helper)
                signed["helper_yes_at" if side == HELPER else "home_yes_at"].append(key)
        for column, pairs in signed.items():
            Pair.objects.filter(pk__in=pairs, **{column: None}).update(**{column: now})
        return begin_agreed_pairs(now=now)


def _forbid_answering_for_partner(by: Viewer, other: UUID) -> None:
    if is_actor_among_people(by, other):
        raise Refusal(_("您是该结对的一方，另一方的意见须由同事征求。"))


def _apply_pair_answer(row: Pair, side: str, by: Viewer, *, yes: bool, now: datetime) -> None:
    _forbid_answering_for_partner(by, (row.person if side == HELPER else row.helper.person).uuid)
    if not yes:
        # A helper who only declines to stand in may still be proposed to this household later.
        close_pair(row, Pair.End.DECLINED, now, parted=row.last_on is None or side == HOME)
    elif side == HELPER:
        row.helper_yes_at = row.helper_yes_at or now
    else:
        row.home_yes_at = row.home_yes_at or now


def _list_unpaired_people(run: Run | None) -> frozenset[int]:
    """Return the ids of the residents whom a pairing run left without a helper."""
    homes = [one.home for one in load_pairing_proposal(run).alone] if run else []
    return (
        frozenset(Assessment.objects.filter(uuid__in=homes).values_list("person", flat=True)) if homes else frozenset()
    )


def begin_agreed_pairs(*, now: datetime) -> int:
    """Begin the pairs that both sides agreed to and whose helper has capacity; return how many.

    The pairs they replace end at the same moment. The scheduler begins a pair that has to wait for capacity.
    """
    needed = Assessment.objects.filter(ended_at=None)
    agreed = Pair.objects.filter(
        state=Pair.State.PROPOSED,
        helper_yes_at__isnull=False,
        home_yes_at__isnull=False,
        person__in=needed.values("person"),
    ).exclude(last_on__lt=to_local_date(now))
    if not agreed.exists():
        return 0
    with transaction.atomic():
        helpers = Helper.objects.select_for_update(no_key=True).filter(pk__in=agreed.values("helper")).order_by("pk")
        capacity = dict(helpers.values_list("pk", "capacity"))
        locked_rows = agreed.filter(helper__in=capacity).select_for_update(of=("self",))
        ready = {row.pk: row for row in locked_rows.select_related("person", "helper__person").order_by("pk")}
        people = [row.person_id for row in ready.values()]
        every = dict(needed.filter(person__in=people).values_list("person", "every"))
        around = Pair.objects.filter(Q(helper__in=capacity) | Q(person__in=people), state__in=OPEN)
        near = list(around.only("state", "helper", "person", "last_on").order_by("pk"))
        active: dict[int, set[int]] = defaultdict(set)
        for pair in near:
            if pair.state == Pair.State.ACTIVE:
                active[pair.helper_id].add(pair.pk)
        ends = _compute_pairs_to_be_replaced(list(ready.values()), near, active)
        starts = [ReadyPair(key, row.helper_id, frozenset(ends[key])) for key, row in ready.items()]
        fitting = list_pairs_within_capacity(starts, active, capacity)
        ending = {key: why for one in fitting for key, why in ends[one.pair].items()}
        begun = [ready[one.pair] for one in fitting if one.pair not in ending]
        for row in begun:
            row.state = Pair.State.ACTIVE
            row.began_at = now
            row.next_due = compute_first_visit_due(to_local_date(now), every[row.person_id])
            if row.covers and row.covers.next_due and row.first_on:
                row.next_due = max(row.covers.next_due, row.first_on)
        for day in {row.next_due for row in begun}:
            due = Pair.objects.filter(pk__in=[row.pk for row in begun if row.next_due == day])
            due.update(state=Pair.State.ACTIVE, began_at=now, next_due=day)
        notices.notify_pairs_begun(begun, now)
        for pair in Pair.objects.filter(pk__in=ending).order_by("pk"):
            close_pair(pair, ending[pair.pk], now)
    return len(begun)


def _compute_pairs_to_be_replaced(
    ready: list[Pair], near: list[Pair], active: Mapping[int, set[int]]
) -> dict[int, dict[int, str]]:
    """Return, for each pair about to begin, the pairs that end because of it, with the reason.

    They are the household's earlier pairs, and a full helper's pairs with households that the run left out.
    """
    left_out = {run.pk: _list_unpaired_people(run) for run in Run.objects.filter(pk__in={row.run_id for row in ready})}
    regular = [pair for pair in near if pair.last_on is None]
    load = {helper: len(pairs) for helper, pairs in active.items()}
    found: dict[int, dict[int, str]] = {}
    for row in ready:
        found[row.pk] = {}
        load[row.helper_id] = load.get(row.helper_id, 0) + 1
        full = load[row.helper_id] > row.helper.capacity
        for pair in regular if row.replaces_id or full else ():
            if row.replaces_id and pair.person_id == row.person_id and pair.pk < row.pk:
                found[row.pk][pair.pk] = Pair.End.REPLACED
            elif full and pair.helper_id == row.helper_id and pair.person_id in left_out.get(row.run_id or 0, ()):
                found[row.pk][pair.pk] = Pair.End.URGENT
    return found


def close_pair(pair: Pair, end: str, now: datetime, *, parted: bool = False) -> Pair:
    """End a pair, cancel its coming visits and notify both sides; the helper loses access to it at once.

    The slip of an earlier visit may still be handed in. A stand-in who has begun keeps coming.
    """
    pair.state = Pair.State.ENDED
    pair.end = end
    pair.ended_at = now
    pair.parted = parted
    pair.save(update_fields=["state", "end", "ended_at", "parted"])
    # Give back the capacity that was added for an extra stand-in, once only.
    if pair.extra and Pair.objects.filter(pk=pair.pk, extra=True).update(extra=False):
        load = Pair.objects.filter(helper=pair.helper_id, state=Pair.State.ACTIVE).count()
        Helper.objects.filter(pk=pair.helper_id, capacity__gt=max(load, 1)).update(capacity=F("capacity") - 1)
    ahead = pair.visits.filter(Q(state=Visit.State.BEGUN) | Q(state=Visit.State.PLANNED, starts_at__gt=now))
    notices.notify_visits_called_off(ahead.select_related("pair__person", "pair__helper__person").order_by("pk"), now)
    # The time marks these visits as cancelled by the end, so that undoing the end can restore them.
    ahead.update(state=Visit.State.CANCELLED, pair_ended_at=now)
    # A stand-in's visits count for the regular pair, whose next visit is then due later.
    if pair.covers_id and pair.first_on and pair.next_due and pair.next_due > pair.first_on:
        Pair.objects.filter(pk=pair.covers_id, next_due__lt=pair.next_due).update(next_due=pair.next_due)
    if pair.began_at and end == Pair.End.COVERED:
        notices.notify_stand_in_ended(pair, now)
        return pair
    notices.notify_pair_ended(pair, now)
    if pair.began_at:
        follow_ups.close_obsolete_follow_ups(pair.follow_ups.filter(kind=FollowUp.Kind.RESUMED), now)
        follow_ups.create_follow_up(FollowUp.Kind.ENDED, pair, now)
    return pair
