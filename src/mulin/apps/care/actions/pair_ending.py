"""Ending pairs: a helper leaves, help is no longer needed, two people are kept apart, or consent is withdrawn."""

from __future__ import annotations

from contextlib import suppress
from datetime import date, datetime

from django.db import transaction
from django.db.models import Q
from django.utils.translation import gettext as _

from mulin.apps.care.actions import follow_ups, notices
from mulin.apps.care.actions.assessments import CARE_PERMISSION
from mulin.apps.care.actions.care_thread import care_transaction
from mulin.apps.care.actions.pairing import (
    close_pair,
    create_pairing_run,
    lock_pair,
    require_may_act_for_side,
    require_pair_proposed,
)
from mulin.apps.care.actions.portraits import delete_portrait
from mulin.apps.care.models import OPEN, Assessment, Ban, FollowUp, Helper, Pair, Run, Visit
from mulin.apps.care.models.pairing import ENTERED
from mulin.apps.care.queries.matching import list_barred_pairings
from mulin.apps.care.queries.walking_times import (
    TOO_FAR_S,
    compute_walk_seconds,
    get_building_path,
    list_unmapped_buildings,
)
from mulin.apps.care.rules.participants import is_actor_among_people
from mulin.core import gate
from mulin.core.dates import UNKNOWN_DAY, start_of_day, to_act_moment
from mulin.core.events import ConsentWithdrawn, PeopleMoved, PersonLeft, PersonStayed, subscribe
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.people.availability import BusyPeriod, require_helpers_available
from mulin.core.people.former_residents import build_taking_part_filter
from mulin.core.people.models import Person, Purpose
from mulin.core.people.queries import has_consented
from mulin.core.places.permission import require_permission_at
from mulin.core.places.queries import get_community_path
from mulin.core.records.act_days import compute_act_moment, require_day_since
from mulin.core.records.sealed_texts import store_sealed_text
from mulin.core.records.writing import write_to_register
from mulin.core.refusals import Refusal, require

MAX_REASON_LENGTH = 500


def end_pair(*, pair: Pair, side: str, by: Viewer, now: datetime, on: date | None = None) -> None:
    """End a pair at one side's wish; the two people are not proposed to each other again."""
    with transaction.atomic():
        locked_pair = lock_pair(pair)
        require_may_act_for_side(by, locked_pair, side)
        require(locked_pair.state in OPEN, _("该结对已结束。"))
        require_day_since(on, locked_pair.earliest_end, now)
        end = Pair.End.HELPER if side == "helper" else Pair.End.HOME
        close_pair(locked_pair, end, now, parted=True, on=on)


def withdraw_proposed_pair(*, pair: Pair, by: Viewer, now: datetime) -> None:
    """Withdraw a proposed pair, as when nobody answers or the helper is full; it may be proposed again."""
    with transaction.atomic():
        locked_pair = lock_pair(pair)
        gate.require_permission(by, CARE_PERMISSION, locked_pair)
        require_pair_proposed(locked_pair)
        close_pair(locked_pair, Pair.End.WITHDRAWN, now)


def require_not_own_pair(pair: Pair, by: Viewer) -> None:
    """Refuse to let one of two people who have parted allow their pairing again."""
    is_own_pair = is_actor_among_people(by, pair.person, pair.helper.person)
    require(not is_own_pair, _("您是结对的一方，请由同事征求另一方的意见。"))


def allow_pairing_again(*, pair: Pair, by: Viewer, now: datetime) -> None:
    """Let two people who parted be paired again, after a change of mind or a mistake. A ban stays in force."""
    gate.require_permission(by, CARE_PERMISSION, pair)
    require_not_own_pair(pair, by)
    Pair.objects.filter(helper=pair.helper_id, person=pair.person_id).update(parted=False)


def record_help_not_needed(*, person: Person, by: Viewer, now: datetime, on: date | None = None) -> None:
    """Record that a resident no longer needs a helper, ending the assessment and the pairs."""
    require_permission_at(by, CARE_PERMISSION, person.place_path)
    with transaction.atomic():
        for assessment in Assessment.objects.filter(person=person, ended_at=None):
            require_day_since(on, start_of_day(assessment.known_assessed_on or UNKNOWN_DAY), now)
        end_care_for_person(person=person, end=Pair.End.HOME, now=now, on=on)


def retire_helper(*, helper: Helper, by: Viewer, now: datetime, on: date | None = None) -> Run | None:
    """Retire a helper and end the helper's pairs; return the pairing run that proposes successors, or None."""
    require_permission_at(by, CARE_PERMISSION, helper.person.place_path)
    # `care_transaction` would create the community's care log if there is none yet. A helper without pairs causes
    # no entry in that log, so a plain register transaction is used and no empty log is left behind.
    with write_to_register(by=by, now=now):
        locked_helper = Helper.objects.select_for_update().get(pk=helper.pk)
        require(locked_helper.left_at is None, _("该居民已退出帮扶。"))
        earlier_starts = [pair.earliest_end for pair in locked_helper.pairs.filter(ENTERED)]
        left_at = compute_act_moment(on, since=min([locked_helper.added_at, *earlier_starts]), now=now)

        pairs = list(locked_helper.pairs.filter(state__in=OPEN).select_related("person"))
        community_paths = {get_community_path(pair.person.place_path) for pair in pairs}
        if len(community_paths) == 1:
            path = community_paths.pop()
        else:  # households in several communities need a run for the whole sub-district
            subdistrict_code, _slash, _below = helper.person.place_path.partition("/")
            path = f"{subdistrict_code}/"

        # The run starts from the pairs that are open and repairs them, so it is computed before they are closed.
        run = None
        if pairs and by.can(CARE_PERMISSION, path):
            run = create_pairing_run(path=path, by=by, now=now, leaves=locked_helper)

        for pair in pairs:
            close_pair(pair, Pair.End.HELPER, now, on=on)

        delete_portrait(row=locked_helper, by=by, now=now)
        locked_helper.left_at = left_at
        locked_helper.end_recorded_at = now
        locked_helper.save(update_fields=["left_at", "end_recorded_at"])

    return run


def ban_pairing(*, helper: Helper, person: Person, side: str, reason: str, by: Viewer, now: datetime) -> Ban:
    """Ban a helper and a resident from being paired; the reason is sealed, even from the care workers."""
    require_permission_at(by, CARE_PERMISSION, person.place_path)
    words = reason.strip()
    require(words and len(words) <= MAX_REASON_LENGTH, _("请填写理由（最多 500 字），仅书记可见。"))
    require(side in Ban.Side.values, _("请选择提出方。"))

    with care_transaction(person.place_path, by=by, now=now) as entries:
        require(not Ban.objects.filter(helper=helper, person=person).exists(), _("两人已设置回避。"))
        sealed_reason, entry_facts = store_sealed_text(words)
        ban = Ban.objects.create(
            helper=helper, person=person, side=side, reason=sealed_reason, set_at=now, set_by=by.ref
        )
        for pair in Pair.objects.filter(helper=helper, person=person, state__in=OPEN):
            close_pair(pair, Pair.End.BANNED, now)
        entries.add_entry("kept_apart", **entry_facts)

    return ban


def ban_pairing_between_people(
    *, one: Person, other: Person, side: str, reason: str, by: Viewer, now: datetime
) -> list[Ban]:
    """Ban two people from being paired in advance, whichever of them is the helper."""
    require(one != other, _("不能选择同一个人。"))
    helpers = Helper.objects.filter(person__in=[one, other], left_at=None).select_related("person").order_by("pk")
    require(helpers, _("两人都不是帮扶人，无需设置回避。"))

    bans = []
    with transaction.atomic():
        for helper in helpers:
            resident = other if helper.person == one else one
            bans.append(ban_pairing(helper=helper, person=resident, side=side, reason=reason, by=by, now=now))
    return bans


def end_care_for_person(*, person: Person, end: str, now: datetime, on: date | None = None) -> None:
    """End a resident's needs assessment and all of the resident's open pairs."""
    Assessment.objects.filter(person=person, ended_at=None).update(ended_at=to_act_moment(on, now), end_recorded_at=now)
    for pair in Pair.objects.filter(person=person, state__in=OPEN):
        close_pair(pair, end, now, on=on)


def _build_departed_side_filter() -> Q:
    return Q(person__left_on__isnull=False) | ~build_taking_part_filter(column="helper__person")


def _find_helpers_last_day(pair: Pair, now: datetime) -> date | None:
    """Return the day on which a pair's helper died or moved away, if that is being recorded now."""
    person = pair.helper.person
    return person.left_on if person.left_noted_at == now else None


def end_pairs_of_departed_people(*, now: datetime) -> int:
    """End the pairs in which either side has moved away or died, and return how many.

    Called when the departure is recorded, and by the scheduler for departures that came from an import.
    """
    pairs = list(
        Pair.objects.filter(_build_departed_side_filter(), state__in=OPEN).select_related("person", "helper__person")
    )
    if not pairs:
        return 0

    with transaction.atomic():
        for pair in pairs:
            end = Pair.End.HELPER if pair.person.left_on is None else Pair.End.HOME
            # After a resident's departure the helper may still have gone to the door, so that pair lasts until now.
            close_pair(pair, end, now, on=_find_helpers_last_day(pair, now))
    return len(pairs)


def _on_consent_withdrawn(event: ConsentWithdrawn) -> bool:
    """End the assessment and pairs of a person who withdrew consent to care."""
    if event.purpose != Purpose.CARE:
        return False

    person = Person.with_guests.get(uuid=event.person)
    if event.subject and has_consented(person, Purpose.CARE, now=event.at):
        return False  # her care rests on her general consent, which a withdrawal for one number leaves standing

    is_assessed = Assessment.objects.filter(person=person, ended_at=None).exists()
    has_care = is_assessed or Pair.objects.filter(person=person, state__in=OPEN).exists()
    end_care_for_person(person=person, end=Pair.End.CONSENT, now=event.at, on=event.on)
    return has_care


def _on_person_left(event: PersonLeft) -> None:
    """End the pairs of a person who moved away or died, and tell the other side if it had agreed."""
    end_pairs_of_departed_people(now=event.at)


def _on_departure_undone(event: PersonStayed) -> None:
    """Restore care pairs ended by a wrongly recorded move or death, and their visits if the helper is free."""
    # A worker who is looking for a resident may close that urgent follow-up with the result DIED. If the death was
    # a mistake, the resident is still unaccounted for, so the follow-up is opened again.
    is_about_person = Q(pair__person__uuid=event.person) | Q(contact__person__uuid=event.person)
    closed_follow_ups = FollowUp.objects.filter(is_about_person, result=FollowUp.Result.DIED)
    closed_follow_ups.update(done_at=None, done_on=None, done_by="", result="")

    involves_person = Q(person__uuid=event.person) | Q(helper__person__uuid=event.person)
    has_departed = _build_departed_side_filter() | Q(helper__left_at__isnull=False)
    # `event.left_at` is when the departure was recorded. The ends that it caused were recorded at that same time.
    was_ended_then = Q(ended_at=event.left_at) | Q(end_recorded_at=event.left_at)
    ended_pairs = Pair.objects.filter(
        involves_person, was_ended_then, state=Pair.State.ENDED, end__in=[Pair.End.HELPER, Pair.End.HOME]
    )
    for pair in ended_pairs.exclude(has_departed).select_related("helper__person", "person").order_by("pk"):
        if _can_restore_pair(pair, event.left_at):
            _restore_pair(pair, ended_at=event.left_at, now=event.at)
        else:
            notices.notify_pair_not_resumed(pair, event.person, event.at)


def _restore_pair(pair: Pair, *, ended_at: datetime, now: datetime) -> None:
    """Reopen an ended pair; if it had begun, tell both sides and restore its visits."""
    pair.state = Pair.State.ACTIVE if pair.began_at else Pair.State.PROPOSED
    pair.end = ""
    pair.ended_at = None
    pair.end_recorded_at = None
    pair.save(update_fields=["state", "end", "ended_at", "end_recorded_at"])
    if pair.began_at is None:
        notices.withdraw_pending_notices([pair], now)
        return

    notices.notify_pair_resumed(pair, now)
    # The end gave a worker an ENDED follow-up: the task of telling both sides. If that is still open, closing it is
    # enough. If it is already done, the worker gets a RESUMED follow-up, to tell them that the pair goes on.
    closed_count = follow_ups.close_obsolete_follow_ups(pair.follow_ups.filter(kind=FollowUp.Kind.ENDED), now)
    if not closed_count:
        follow_ups.create_follow_up(FollowUp.Kind.RESUMED, pair, now)

    restored_visits = restore_cancelled_visits(pair, ended_at, now)
    planned_visits = [visit for visit in restored_visits if visit.began_at is None]
    notices.notify_visits_planned(planned_visits, SYSTEM, now)


def _can_restore_pair(pair: Pair, since: datetime) -> bool:
    """Return whether the resident still wants help, nobody has taken over, and the helper has capacity."""
    open_pairs = Pair.objects.filter(state__in=OPEN)
    if open_pairs.filter(helper=pair.helper_id).count() >= pair.helper.capacity:
        return False

    is_same_two_paired_again = Q(helper=pair.helper_id)
    is_taken_over = Q(began_at__gt=since)
    if open_pairs.filter(is_same_two_paired_again | is_taken_over, person=pair.person_id).exists():
        return False

    if not Assessment.objects.filter(person=pair.person_id, ended_at=None).exists():
        return False

    barred_pairings = list_barred_pairings([pair.person_id])
    return (str(pair.helper.uuid), pair.person_id) not in barred_pairings


def restore_cancelled_visits(pair: Pair, ended_at: datetime, now: datetime) -> list[Visit]:
    """Restore the visits that a pair's end cancelled; a visit that somebody called off stays cancelled."""
    restored_visits = []
    for visit in pair.visits.filter(pair_ended_at=ended_at, ends_at__gt=now, ended_at=None).order_by("starts_at"):
        with suppress(Refusal):  # a visit for which the helper is no longer free stays cancelled
            require_helpers_available([BusyPeriod(pair.helper.person_id, visit.starts_at, visit.ends_at)])
            visit.state = Visit.State.BEGUN if visit.began_at else Visit.State.PLANNED
            visit.pair_ended_at = None
            visit.save(update_fields=["state", "pair_ended_at"])
            restored_visits.append(visit)

    return restored_visits


def _on_people_moved(event: PeopleMoved) -> None:
    """Recompute the walking time of pairs after a move, so that workers see which now live too far apart."""
    involves_people = Q(person__uuid__in=event.people) | Q(helper__person__uuid__in=event.people)
    for pair in Pair.objects.filter(involves_people, state__in=OPEN).select_related(
        "person__place", "helper__person__place"
    ):
        resident_building = get_building_path(pair.person.place)
        helper_building = get_building_path(pair.helper.person.place)
        walk_matrix = compute_walk_seconds([resident_building], [helper_building], event.at)
        walk_seconds = int(walk_matrix[0, 0])
        pair.walk = walk_seconds if walk_seconds >= 0 else TOO_FAR_S  # -1 stands for more than half an hour
        pair.walk_guessed = bool(list_unmapped_buildings([resident_building, helper_building], event.at))
        pair.save(update_fields=["walk", "walk_guessed"])


def register_event_handlers() -> None:
    """Subscribe to withdrawn consents, moves, departures and deaths, and to corrections of those."""
    subscribe(ConsentWithdrawn, _on_consent_withdrawn)
    subscribe(PersonLeft, _on_person_left)
    subscribe(PersonStayed, _on_departure_undone)
    subscribe(PeopleMoved, _on_people_moved)
