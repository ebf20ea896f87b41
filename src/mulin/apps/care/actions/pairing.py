"""Computing pairs, reviewing them, and asking both sides.

A `Run` stores a computed proposal. The proposal has `lines`, its pairs, and `alone`, the households left without a
helper. In both, `home` is the uuid of the resident's needs assessment. A line's `helper` is the helper's uuid, and
`stays` means that the household has this helper already.

A stand-in visits a resident while the regular helper is away. Only a stand-in's pair has `first_on` and `last_on`
(its period) and `covers` (the regular pair). It is `extra` if the stand-in's capacity was raised by one for it.
"""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Collection, Mapping
from datetime import date, datetime
from uuid import UUID, uuid4

from django.db import transaction
from django.db.models import F, Q
from django.http import Http404
from django.utils.translation import gettext as _

from mulin.apps.care.actions import follow_ups, notices
from mulin.apps.care.actions.assessments import CARE_PERMISSION, MAX_CAPACITY
from mulin.apps.care.actions.care_thread import care_transaction, suppress_small_count
from mulin.apps.care.models import OPEN, Assessment, FollowUp, Helper, Pair, Run, Visit
from mulin.apps.care.queries.matching import (
    compute_pairing_proposal,
    list_barred_pairings,
    select_helpers_without_offer,
)
from mulin.apps.care.queries.pairs import select_current_helpers
from mulin.apps.care.rules.capacity import ReadyPair, list_pairs_within_capacity
from mulin.apps.care.rules.due import compute_first_visit_due
from mulin.apps.care.rules.participants import is_actor_among_people
from mulin.apps.care.rules.proposal import PairingProposal, parse_pairing_proposal
from mulin.core import gate
from mulin.core.access.second_person import require_second_person
from mulin.core.dates import start_of_day, to_local_date
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.people.models import Person
from mulin.core.places.permission import require_permission_at
from mulin.core.records.locking import lock_row_or_404
from mulin.core.refusals import Refusal, require

HELPER = "helper"
HOME = "home"
ANSWER_FIELDS = ["helper_yes_at", "home_yes_at"]


def create_pairing_run(*, path: str, by: Viewer, now: datetime, leaves: Helper | None = None) -> Run:
    """Compute and store the best pairs for everybody under a place path; nobody is asked yet.

    `leaves` is a helper who is retiring. If one is given, the run looks for that helper's successors.
    """
    require_permission_at(by, CARE_PERMISSION, path)
    proposal = compute_pairing_proposal(path, now, leaves=leaves)
    return store_pairing_run(path=path, found=proposal, by=by, now=now, leaves=leaves)


def store_pairing_run(
    *, path: str, found: PairingProposal, by: Viewer, now: datetime, leaves: Helper | None = None, name: str = ""
) -> Run:
    """Store a computed pairing proposal for a worker to review; `name` is a uuid chosen in advance.

    `leaves` is the retiring helper, if any, for whom the run was made. An empty proposal is refused except in
    that case, where the refusal would also stop the helper from retiring.
    """
    if not (found.lines or found.alone or leaves):
        has_pairs = Pair.objects.filter(state=Pair.State.ACTIVE, person__place_path__startswith=path).exists()
        message = _("需要帮扶的居民均已结对。") if has_pairs else _("暂无已登记的帮扶对象。")
        raise Refusal(message)

    run_uuid = UUID(name) if name else uuid4()
    with care_transaction(path, by=by, now=now) as entries:
        run = Run.objects.create(
            uuid=run_uuid,
            place_path=path,
            left=leaves,
            found=found.text,
            made_at=now,
            made_by=by.ref,
        )
        household_count = suppress_small_count(len(found.lines) + len(found.alone))
        entries.add_entry("pairs_proposed", run=str(run.uuid), households=household_count, proven=found.is_best)

    return run


def require_run_undecided(run: Run) -> None:
    """Refuse a pairing run that has been adopted or discarded."""
    require(run.state == Run.State.PROPOSED, _("该方案已被处理，请刷新页面。"))


def _close_pairing_run(run: Run, state: str, by: Viewer, now: datetime) -> Run:
    """Mark a pairing run as adopted or discarded; refuse if somebody has already decided it."""
    locked_run = Run.objects.select_for_update().get(pk=run.pk)
    require_run_undecided(locked_run)

    locked_run.state = state
    locked_run.settled_at = now
    locked_run.settled_by = by.ref
    locked_run.save(update_fields=["state", "settled_at", "settled_by"])
    return locked_run


def load_pairing_proposal(run: Run) -> PairingProposal:
    """Return the pairing proposal stored in a run."""
    return parse_pairing_proposal(json.loads(run.found))


def adopt_pairing_run(*, run: Run, by: Viewer, now: datetime, without: Collection[str] = ()) -> list[Pair]:
    """Create the proposed pairs of a pairing run; both sides are then asked.

    `without` holds the `home` of each line that the worker has excluded.
    """
    gate.require_permission(by, CARE_PERMISSION, run)
    with care_transaction(run.place_path, by=by, now=now) as entries:
        locked_run = _close_pairing_run(run, Run.State.ADOPTED, by, now)
        new_pairs = Pair.objects.bulk_create(_build_proposed_pairs(locked_run, excluded_homes=without, now=now))
        if locked_run.left_id:
            _make_room_with_successors(new_pairs)
        entries.add_entry("pairs_adopted", run=str(locked_run.uuid), asked=suppress_small_count(len(new_pairs)))

    return new_pairs


def _make_room_with_successors(new_pairs: list[Pair]) -> None:
    """Raise the capacity of the successors who never stated one; each is still asked."""
    for helper in select_helpers_without_offer().filter(pk__in=[pair.helper_id for pair in new_pairs]):
        pair_count = helper.pairs.filter(state__in=OPEN).count()
        helper.capacity = min(max(helper.capacity, pair_count), MAX_CAPACITY)
        helper.save(update_fields=["capacity"])


def _build_proposed_pairs(run: Run, *, excluded_homes: Collection[str], now: datetime) -> list[Pair]:
    """Return an unsaved pair for each line of a run that proposes a new helper and is still possible.

    Things may have changed since the proposal was computed. A line is dropped if either side has left, if the two
    people have been barred from pairing, or if they have an open (proposed or active) pair by now.
    """
    lines = [line for line in load_pairing_proposal(run).lines if not line.stays and line.home not in excluded_homes]
    assessments = Assessment.objects.filter(uuid__in=[line.home for line in lines], ended_at=None, person__left_on=None)
    helpers = select_current_helpers().filter(uuid__in=[line.helper for line in lines])
    person_id_by_home = {str(uuid): person_id for uuid, person_id in assessments.values_list("uuid", "person")}
    helper_id_by_uuid = {str(uuid): helper_id for uuid, helper_id in helpers.values_list("uuid", "pk")}

    # A pairing is a tuple of the helper's uuid and the resident's person id.
    person_ids = person_id_by_home.values()
    barred_pairings = list_barred_pairings(person_ids)
    open_pairs = list(
        Pair.objects.filter(state__in=OPEN, person__in=person_ids).select_related("helper").order_by("pk")
    )
    open_pairings = {(str(pair.helper.uuid), pair.person_id) for pair in open_pairs}
    regular_pair_by_person = _pick_regular_pair_per_person(open_pairs)

    new_pairs = []
    for line in lines:
        has_either_side_left = line.home not in person_id_by_home or line.helper not in helper_id_by_uuid
        if has_either_side_left:
            continue

        person_id = person_id_by_home[line.home]
        pairing = (line.helper, person_id)
        if pairing in barred_pairings or pairing in open_pairings:
            continue

        new_pairs.append(
            Pair(
                helper_id=helper_id_by_uuid[line.helper],
                person_id=person_id,
                run=run,
                replaces=regular_pair_by_person.get(person_id),
                walk=line.walk,
                walk_guessed=line.guessed,
                made_at=now,
            )
        )

    return new_pairs


def _pick_regular_pair_per_person(open_pairs: list[Pair]) -> dict[int, Pair]:
    """Return, by person id, the regular pair that a new proposal replaces: a proposed one, or else the active one."""
    regular_pairs = [pair for pair in open_pairs if pair.last_on is None]  # only a stand-in's pair has `last_on`
    active_by_person = {pair.person_id: pair for pair in regular_pairs if pair.state == Pair.State.ACTIVE}
    proposed_by_person = {pair.person_id: pair for pair in regular_pairs if pair.state == Pair.State.PROPOSED}
    return active_by_person | proposed_by_person


def discard_pairing_run(*, run: Run, by: Viewer, now: datetime) -> None:
    """Discard a pairing run without creating its pairs."""
    gate.require_permission(by, CARE_PERMISSION, run)
    with care_transaction(run.place_path, by=by, now=now) as entries:
        dropped_run = _close_pairing_run(run, Run.State.DROPPED, by, now)
        entries.add_entry("pairs_dropped", run=str(dropped_run.uuid))


def require_may_act_for_side(by: Viewer, pair: Pair, side: str) -> None:
    """Raise 404 unless the actor is the given side of a pair, a care worker of the place, or the system."""
    side_person = pair.helper.person if side == HELPER else pair.person
    is_that_side = by.participant and by.participant == str(side_person.uuid)
    if not (is_that_side or by.can(CARE_PERMISSION, pair.person.place_path) or by == SYSTEM):
        raise Http404


def lock_pair(pair: Pair) -> Pair:
    """Return a pair, locked until the transaction ends."""
    return lock_row_or_404(Pair, "helper__person", "person", "replaces", "run", pk=pair.pk)


def require_pair_proposed(pair: Pair) -> None:
    """Refuse an answer to a pair that is no longer a proposal."""
    require(pair.state == Pair.State.PROPOSED, _("该结对已无需答复。"))


def answer_proposed_pair(*, pair: Pair, side: str, yes: bool, by: Viewer, now: datetime) -> Pair:
    """Record one side's yes or no to a pair; after both say yes it begins as soon as the helper has capacity."""
    with transaction.atomic():
        locked_pair = lock_pair(pair)
        require_may_act_for_side(by, locked_pair, side)
        require_pair_proposed(locked_pair)
        is_stand_in_over = locked_pair.last_on and locked_pair.last_on < to_local_date(now)
        require(not is_stand_in_over, _("替班日期已过，无需答复。"))

        _apply_pair_answer(locked_pair, side, by, yes=yes, now=now)
        locked_pair.save(update_fields=ANSWER_FIELDS)
        begin_agreed_pairs(now=now)
        locked_pair.refresh_from_db()

    return locked_pair


def record_pair_agreements(*, willing: Mapping[str, Collection[str]], by: Viewer, now: datetime) -> int:
    """Record the signed paper agreements to proposed care pairs and return how many pairs begin.

    `willing` maps each pair's uuid to the sides that signed. A pair that no longer awaits an answer is
    skipped: somebody may have telephoned meanwhile.
    """
    with transaction.atomic():
        locked_pairs = Pair.objects.select_for_update().filter(uuid__in=willing).order_by("pk")
        proposed_ids = [
            pair_id for pair_id, state in locked_pairs.values_list("pk", "state") if state == Pair.State.PROPOSED
        ]
        proposed_pairs = Pair.objects.filter(pk__in=proposed_ids).select_related("person", "helper__person")

        pair_ids_by_column: dict[str, list[int]] = defaultdict(list)
        for pair in proposed_pairs:
            require_permission_at(by, CARE_PERMISSION, pair.person.place_path)
            for side in willing[str(pair.uuid)]:
                partner = pair.person if side == HELPER else pair.helper.person
                forbid_answering_for_partner(by, partner)
                column = "helper_yes_at" if side == HELPER else "home_yes_at"
                pair_ids_by_column[column].append(pair.pk)

        for column, pair_ids in pair_ids_by_column.items():
            unanswered_pairs = Pair.objects.filter(pk__in=pair_ids, **{column: None})  # an earlier yes keeps its time
            unanswered_pairs.update(**{column: now})

        return begin_agreed_pairs(now=now)


def forbid_answering_for_partner(by: Viewer, partner: Person) -> None:
    """Refuse an answer for one side of a pair if the actor is its other side, `partner`."""
    require_second_person(
        by,
        CARE_PERMISSION,
        partner.place_path,
        is_barred=lambda viewer: is_actor_among_people(viewer, partner),
        why=_("您是结对的一方，请由同事征求另一方的意见。"),
        hands_over=False,
    )


def _apply_pair_answer(pair: Pair, side: str, by: Viewer, *, yes: bool, now: datetime) -> None:
    partner = pair.person if side == HELPER else pair.helper.person
    forbid_answering_for_partner(by, partner)

    if not yes:
        # A helper who only declines to stand in may still be proposed to this household later.
        is_stand_in = pair.last_on is not None
        close_pair(pair, Pair.End.DECLINED, now, parted=side == HOME or not is_stand_in)
    elif side == HELPER:
        pair.helper_yes_at = pair.helper_yes_at or now
    else:
        pair.home_yes_at = pair.home_yes_at or now


def _list_unpaired_people(run: Run | None) -> frozenset[int]:
    """Return the ids of the residents whom a pairing run left without a helper."""
    if run is None:
        return frozenset()

    assessment_uuids = [household.home for household in load_pairing_proposal(run).alone]
    if not assessment_uuids:
        return frozenset()
    return frozenset(Assessment.objects.filter(uuid__in=assessment_uuids).values_list("person", flat=True))


def begin_agreed_pairs(*, now: datetime) -> int:
    """Begin the pairs that both sides agreed to and whose helper has capacity; return how many.

    The pairs they replace end at the same moment. The scheduler begins a pair that has to wait for capacity.
    """
    assessments = Assessment.objects.filter(ended_at=None)
    agreed_pairs = Pair.objects.filter(
        state=Pair.State.PROPOSED,
        helper_yes_at__isnull=False,
        home_yes_at__isnull=False,
        person__in=assessments.values("person"),
    ).exclude(last_on__lt=to_local_date(now))
    if not agreed_pairs.exists():
        return 0

    with transaction.atomic():
        helpers = (
            Helper.objects.select_for_update(no_key=True).filter(pk__in=agreed_pairs.values("helper")).order_by("pk")
        )
        capacity_by_helper = dict(helpers.values_list("pk", "capacity"))
        locked_pairs = agreed_pairs.filter(helper__in=capacity_by_helper).select_for_update(of=("self",))
        ready_pairs = list(locked_pairs.select_related("person", "helper__person").order_by("pk"))
        person_ids = [ready_pair.person_id for ready_pair in ready_pairs]
        interval_by_person = dict(assessments.filter(person__in=person_ids).values_list("person", "every"))

        begun_pairs, end_reason_by_pair_id = _choose_pairs_to_begin(ready_pairs, capacity_by_helper)
        _activate_pairs(begun_pairs, interval_by_person, now)
        notices.notify_pairs_begun(begun_pairs, now)
        for pair in Pair.objects.filter(pk__in=end_reason_by_pair_id).order_by("pk"):
            close_pair(pair, end_reason_by_pair_id[pair.pk], now)

    return len(begun_pairs)


def _choose_pairs_to_begin(
    ready_pairs: list[Pair], capacity_by_helper: dict[int, int]
) -> tuple[list[Pair], dict[int, str]]:
    """Return the agreed pairs that begin now, and `{old pair's pk: reason}` for the pairs that they end."""
    person_ids = [pair.person_id for pair in ready_pairs]
    related_pairs = Pair.objects.filter(Q(helper__in=capacity_by_helper) | Q(person__in=person_ids), state__in=OPEN)
    open_pairs = list(related_pairs.only("state", "helper", "person", "last_on").order_by("pk"))
    active_ids_by_helper = _group_active_pair_ids_by_helper(open_pairs)

    # A new pair may end old ones, which makes room with their helpers. Capacity is therefore checked afterwards.
    endings_by_ready_id = _plan_endings(ready_pairs, open_pairs, active_ids_by_helper)
    candidates = [
        ReadyPair(pair=pair.pk, helper=pair.helper_id, replaced_pair_ids=frozenset(endings_by_ready_id[pair.pk]))
        for pair in ready_pairs
    ]
    fitting_candidates = list_pairs_within_capacity(candidates, active_ids_by_helper, capacity_by_helper)

    end_reason_by_pair_id: dict[int, str] = {}
    for candidate in fitting_candidates:
        end_reason_by_pair_id |= endings_by_ready_id[candidate.pair]

    # A household may have two agreed pairs, of which the later replaces the earlier. The earlier then never begins.
    begun_ids = {candidate.pair for candidate in fitting_candidates} - end_reason_by_pair_id.keys()
    return [pair for pair in ready_pairs if pair.pk in begun_ids], end_reason_by_pair_id


def _group_active_pair_ids_by_helper(pairs: list[Pair]) -> dict[int, set[int]]:
    active_ids_by_helper: dict[int, set[int]] = defaultdict(set)
    for pair in pairs:
        if pair.state == Pair.State.ACTIVE:
            active_ids_by_helper[pair.helper_id].add(pair.pk)
    return active_ids_by_helper


def _activate_pairs(pairs: list[Pair], interval_by_person: Mapping[int, int], now: datetime) -> None:
    """Store pairs as begun, each with the day on which its first visit is due."""
    for pair in pairs:
        pair.state = Pair.State.ACTIVE
        pair.began_at = now
        pair.next_due = compute_first_visit_due(to_local_date(now), interval_by_person[pair.person_id])
        if pair.covers and pair.covers.next_due and pair.first_on:  # a stand-in keeps the regular pair's rhythm
            pair.next_due = max(pair.covers.next_due, pair.first_on)

    for day in {pair.next_due for pair in pairs}:  # one update for each due date, not for each pair
        due_pairs = Pair.objects.filter(pk__in=[pair.pk for pair in pairs if pair.next_due == day])
        due_pairs.update(state=Pair.State.ACTIVE, began_at=now, next_due=day)


def _find_pairs_needing_room(ready_pairs: list[Pair], active_ids_by_helper: Mapping[int, set[int]]) -> set[int]:
    """Return the pks of the ready pairs that would take their helper over capacity if no old pair ended.

    For example, a helper with capacity 3 has two active pairs and two ready ones. The second ready one needs room.
    """
    load_by_helper = {helper_id: len(pair_ids) for helper_id, pair_ids in active_ids_by_helper.items()}
    pair_ids = set()
    for pair in ready_pairs:
        load_by_helper[pair.helper_id] = load_by_helper.get(pair.helper_id, 0) + 1
        if load_by_helper[pair.helper_id] > pair.helper.capacity:
            pair_ids.add(pair.pk)
    return pair_ids


def _plan_endings(
    ready_pairs: list[Pair], open_pairs: list[Pair], active_ids_by_helper: Mapping[int, set[int]]
) -> dict[int, dict[int, str]]:
    """Return, by each ready pair's pk, `{old pair's pk: reason}` for the pairs that it would end if it began."""
    runs = Run.objects.filter(pk__in={pair.run_id for pair in ready_pairs if pair.run_id})
    unpaired_by_run = {run.pk: _list_unpaired_people(run) for run in runs}
    regular_pairs = [pair for pair in open_pairs if pair.last_on is None]
    ids_needing_room = _find_pairs_needing_room(ready_pairs, active_ids_by_helper)

    endings_by_ready_id = {}
    for pair in ready_pairs:
        unpaired_ids = unpaired_by_run.get(pair.run_id, ()) if pair.run_id else ()
        endings = _find_pairs_ended_by(pair, regular_pairs, unpaired_ids, is_over_capacity=pair.pk in ids_needing_room)
        endings_by_ready_id[pair.pk] = endings
    return endings_by_ready_id


def _find_pairs_ended_by(
    new_pair: Pair, regular_pairs: list[Pair], unpaired_ids: Collection[int], *, is_over_capacity: bool
) -> dict[int, str]:
    """Return `{old pair's pk: reason}` for the pairs that end when `new_pair` begins.

    If the household is changing its helper, its earlier pairs end as REPLACED.

    When helpers are scarce, a run may move a helper to a household in more urgent need and leave the former
    household without one. `unpaired_ids` are the residents whom the new pair's run left without a helper. If the
    new pair takes the helper over capacity, the helper's pairs with those residents end as URGENT.
    """
    if not (new_pair.replaces_id or is_over_capacity):
        return {}

    end_reason_by_pair_id: dict[int, str] = {}
    for old_pair in regular_pairs:
        is_households_earlier_pair = old_pair.person_id == new_pair.person_id and old_pair.pk < new_pair.pk
        is_left_out_by_run = old_pair.helper_id == new_pair.helper_id and old_pair.person_id in unpaired_ids
        if new_pair.replaces_id and is_households_earlier_pair:
            end_reason_by_pair_id[old_pair.pk] = Pair.End.REPLACED
        elif is_over_capacity and is_left_out_by_run:
            end_reason_by_pair_id[old_pair.pk] = Pair.End.URGENT

    return end_reason_by_pair_id


def _give_back_extra_capacity(pair: Pair) -> None:
    """Lower the capacity that was raised for an extra stand-in, once only, and not below the helper's pairs."""
    was_still_extra = Pair.objects.filter(pk=pair.pk, extra=True).update(extra=False)
    if was_still_extra:
        pair_count = Pair.objects.filter(helper=pair.helper_id, state=Pair.State.ACTIVE).count()
        min_capacity = max(pair_count, 1)
        Helper.objects.filter(pk=pair.helper_id, capacity__gt=min_capacity).update(capacity=F("capacity") - 1)


def close_pair(pair: Pair, end: str, now: datetime, *, parted: bool = False, on: date | None = None) -> Pair:
    """End a pair, cancel its coming visits and notify both sides; the helper loses access to it at once.

    `parted` records that one side wanted the end, so that the two people are not proposed to each other again.
    Planned visits that were to begin before the end are kept, because their paper report may still be handed in. Only
    this pair ends: the pair of a stand-in who covers it stays open.

    `on` is the day of the end, if that is typed afterwards. A pair that began later than that ends as it began.
    """
    ended_at = now
    if on and on < to_local_date(now):
        ended_at = max(start_of_day(on), pair.earliest_end)
    if pair.began_at and pair.start_precision:
        pair.began_at = min(pair.began_at, ended_at)
        pair.save(update_fields=["began_at"])

    pair.state = Pair.State.ENDED
    pair.end = end
    pair.ended_at = ended_at
    pair.end_recorded_at = now if ended_at < now else None
    pair.parted = parted
    pair.save(update_fields=["state", "end", "ended_at", "end_recorded_at", "parted"])

    if pair.extra:
        _give_back_extra_capacity(pair)

    upcoming_visits = pair.visits.filter(Q(state=Visit.State.BEGUN) | Q(state=Visit.State.PLANNED, starts_at__gte=now))
    notices.notify_visits_called_off(
        upcoming_visits.select_related("pair__person", "pair__helper__person").order_by("pk"), now
    )
    # The time marks these visits as cancelled by the end, so that undoing the end can restore them.
    upcoming_visits.update(state=Visit.State.CANCELLED, pair_ended_at=now)

    _hand_due_date_to_regular_pair(pair)
    _announce_pair_end(pair, now)
    return pair


def _hand_due_date_to_regular_pair(pair: Pair) -> None:
    """Postpone the regular pair's next visit to the day on which its stand-in's next visit would have been due.

    For example, a stand-in covers 10 to 20 May, and after the last visit the next is due on 25 May. The regular pair
    then need not visit before 25 May. A stand-in's due date of 10 May only marks the start, and postpones nothing.
    """
    is_due_after_first_day = pair.first_on and pair.next_due and pair.next_due > pair.first_on
    if pair.covers_id and is_due_after_first_day:
        Pair.objects.filter(pk=pair.covers_id, next_due__lt=pair.next_due).update(next_due=pair.next_due)


def _announce_pair_end(pair: Pair, now: datetime) -> None:
    is_stand_in_period_over = pair.end == Pair.End.COVERED
    if pair.began_at and is_stand_in_period_over:
        notices.notify_stand_in_ended(pair, now)
        return

    notices.notify_pair_ended(pair, now)
    if pair.began_at:
        # A follow-up is a worker's task to tell both sides some news. A RESUMED one is left from undoing an earlier
        # end, and its news that the pair goes on is no longer true.
        follow_ups.close_obsolete_follow_ups(pair.follow_ups.filter(kind=FollowUp.Kind.RESUMED), now)
        follow_ups.create_follow_up(FollowUp.Kind.ENDED, pair, now)
