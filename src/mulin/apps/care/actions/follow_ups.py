"""Urgent follow-ups: each is assigned to one worker and stays on the task list until its result is recorded."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import date, datetime
from functools import partial

from django.db import transaction
from django.db.models import Q, QuerySet
from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.care.actions import notices
from mulin.apps.care.actions.assessments import CARE_PERMISSION
from mulin.apps.care.models import Assessment, FollowUp, Pair, Visit
from mulin.apps.care.models.follow_ups import CONSEQUENTIAL, SEARCHES
from mulin.apps.care.policies import TRUST
from mulin.apps.care.rules.codes import DANGER, FOLLOW_UP_OUTCOMES, NOT_MET
from mulin.apps.care.rules.participants import get_actor_uuid, is_actor_among_people
from mulin.core import gate
from mulin.core.access.absences import load_absences
from mulin.core.access.capabilities import ROLES
from mulin.core.access.models import Login, RoleGrant, TakenTask
from mulin.core.access.second_person import require_second_person
from mulin.core.access.viewers import build_login_viewer
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.people.changes.contacts import IN_PERSON, Channel
from mulin.core.people.models import ContactRecord, Person
from mulin.core.people.queries.absences import list_unexplained_misses
from mulin.core.people.rules.presence import has_departed
from mulin.core.places.grids import GridMap
from mulin.core.places.queries import list_path_prefixes
from mulin.core.records.act_days import require_day_since
from mulin.core.records.locking import lock_row_or_404
from mulin.core.refusals import require

Kind = FollowUp.Kind
Result = FollowUp.Result
KIND_BY_OUTCOME = dict.fromkeys(FOLLOW_UP_OUTCOMES, Kind.FOUND) | {DANGER: Kind.DANGER, NOT_MET: Kind.NOT_MET}
URGENT_REPORTS = (Kind.DANGER, Kind.NOT_MET, Kind.MISSING)  # the helper who made one is told when it is done
_SETTLING_RESULTS = (Result.SPOKE, Result.WENT, Result.FAMILY, Result.RESCUE, Result.HOSPITAL)


def is_involved_in_follow_up(follow_up: FollowUp, by: Viewer) -> bool:
    """Return whether a follow-up concerns the actor's own pair, or a denied visit that the actor vouched for."""
    visit = follow_up.visit
    involved: list[Person | str] = [follow_up.person]
    if follow_up.pair:
        involved.append(follow_up.pair.helper.person)
    if visit and follow_up.kind == Kind.DENIED:
        involved += [visit.began_by, visit.recorder]
    return is_actor_among_people(by, *involved)


def _list_uninvolved_workers(follow_up: FollowUp, verb: str) -> list[Login]:
    """Return the uninvolved workers who hold a permission at the resident's place, nearest first."""
    today = to_local_date(follow_up.raised_at)
    roles = [role.code for role in ROLES.values() if verb in role.verbs]
    grants = RoleGrant.objects.current(today).filter(
        role__in=roles, place__path__in=list_path_prefixes(follow_up.person.place_path), login__is_active=True
    )
    logins = [grant.login for grant in grants.select_related("login").order_by("-place__path", "pk")]
    return [
        login
        for login in logins
        if not is_involved_in_follow_up(follow_up, build_login_viewer(login, today=today, powers=False))
    ]


def _list_preferred_assignees(follow_up: FollowUp) -> list[str]:
    """Return the references of whoever assessed a pair's household, or of the grid's worker and whoever knocked."""
    if follow_up.contact:
        grid = GridMap().find_grid(follow_up.person.place_path)
        grid_worker = grid.worker if grid else ""
        return [grid_worker, follow_up.contact.actor]

    assessors = Assessment.objects.filter(person=follow_up.person).order_by("pk").values_list("assessed_by", flat=True)
    return [assessors.last() or ""]


def _choose_follow_up_assignee(follow_up: FollowUp) -> Login | None:
    """Return the first preferred worker who still works there, else the nearest colleague."""
    workers = {f"login:{login.uuid}": login for login in _list_uninvolved_workers(follow_up, CARE_PERMISSION)}
    for ref in _list_preferred_assignees(follow_up):
        if ref in workers:
            return workers[ref]
    return next(iter(workers.values()), None)


def find_escalation_recipient(follow_up: FollowUp, by: Viewer, now: datetime) -> Login | None:
    """Return whom to escalate a follow-up to: the community's secretary, or failing or after that, the office."""
    heads = _list_uninvolved_workers(follow_up, TRUST)
    if not heads:
        return follow_up.owner

    # Go one beyond the last head who has had it already, or stay with the highest.
    next_index = 0
    for index, head in enumerate(heads):
        if head == follow_up.owner or by.ref == f"login:{head.uuid}":
            next_index = index + 1

    # The task of a head who is away goes to her stand-in, so it could come straight back.
    absences = load_absences(to_local_date(now))
    for head in heads[next_index:]:
        if absences.find_colleague_at_work(f"login:{head.uuid}") not in {"", by.ref}:
            return head
    return heads[-1]


def save_assigned_follow_up(follow_up: FollowUp) -> FollowUp:
    """Save a new follow-up in the name of its owner or of a chosen worker, in the caller's transaction."""
    follow_up.owner = follow_up.owner or _choose_follow_up_assignee(follow_up)
    follow_up.save()
    return follow_up


def create_follow_up(kind: str, pair: Pair, now: datetime, visit: Visit | None = None) -> FollowUp:
    """Create a follow-up on a pair and assign it to a worker."""
    return save_assigned_follow_up(FollowUp(kind=kind, pair=pair, visit=visit, raised_at=now))


def create_contact_follow_up(kind: str, contact: ContactRecord, now: datetime) -> FollowUp:
    """Create a follow-up on a worker's visit or call and assign it to a worker."""
    return save_assigned_follow_up(FollowUp(kind=kind, contact=contact, raised_at=now))


def has_open_search(pair: Pair) -> bool:
    """Return whether a worker is looking for a resident whom the helper did not find."""
    return pair.follow_ups.filter(kind__in=SEARCHES, done_at=None).exists()


def _is_resident_accounted_for(search: FollowUp) -> bool:
    """Return whether the community knows why a door stayed shut, or has learnt since that the resident is safe.

    A worker's own later contact is left to `alarms`, which ends the search and reopens it if that is taken back.
    """
    person = search.person
    missed_at = search.missed_at
    miss = ContactRecord(person=person, at=search.caused_at)
    if has_departed(person) or not list_unexplained_misses([miss]):
        return True

    later_contacts = ContactRecord.objects.filter(IN_PERSON, person=person, at__gte=missed_at)
    searches = FollowUp.objects.filter(Q(pair__person=person) | Q(contact__person=person), kind__in=SEARCHES)
    settled_searches = searches.filter(done_at__gt=missed_at, result__in=_SETTLING_RESULTS)
    settled_since = settled_searches.filter(Q(done_on=None) | Q(done_on__gte=to_local_date(missed_at)))
    return later_contacts.filter(channel=Channel.HELPER).exists() or settled_since.exists()


def create_follow_up_for_outcome(visit: Visit, now: datetime) -> None:
    """Create the follow-up that a visit's outcome calls for, if any. A shut door raises one search at a time."""
    if visit.outcome not in KIND_BY_OUTCOME:
        return

    follow_up = FollowUp(kind=KIND_BY_OUTCOME[visit.outcome], pair=visit.pair, visit=visit, raised_at=now)
    if visit.outcome == NOT_MET and (has_open_search(visit.pair) or _is_resident_accounted_for(follow_up)):
        return
    save_assigned_follow_up(follow_up)


def _end_handed_steps(follow_ups: Iterable[FollowUp]) -> None:
    """Take follow-ups off the list of whoever they were handed to: they can be closed on pages other than their own."""
    denials = [follow_up for follow_up in follow_ups if follow_up.kind == Kind.DENIED]
    if pages := [reverse("care:follow_up", args=[denial.uuid]) for denial in denials]:
        TakenTask.objects.filter(page__in=pages).delete()


def close_obsolete_follow_ups(follow_ups: QuerySet[FollowUp], now: datetime) -> int:
    """Close follow-ups whose cause no longer exists and return how many were still open."""
    _end_handed_steps(follow_ups)
    return follow_ups.filter(done_at=None).update(done_at=now, done_by=SYSTEM.ref, result=Result.MOOT)


def require_follow_up_open_to(follow_up: FollowUp, by: Viewer) -> None:
    """Refuse a follow-up that is done, and an actor who is involved in it."""
    require(follow_up.done_at is None, _("该记录已被处理，请刷新页面。"))
    require_second_person(
        by,
        CARE_PERMISSION,
        follow_up.person.place_path,
        is_barred=partial(is_involved_in_follow_up, follow_up),
        why=_("该记录由您登记或与您有关，请交由其他同事处理。"),
        hands_over=follow_up.kind == Kind.DENIED,
    )


def _lock_open_follow_up(follow_up: FollowUp, by: Viewer) -> FollowUp:
    locked_follow_up = lock_row_or_404(
        FollowUp, "pair__person", "pair__helper__person", "contact__person", "visit", pk=follow_up.pk
    )
    gate.require_permission(by, CARE_PERMISSION, locked_follow_up)
    require_follow_up_open_to(locked_follow_up, by)
    return locked_follow_up


def take_over_follow_up(*, row: FollowUp, by: Viewer, now: datetime) -> None:
    """Reassign an open follow-up to the acting worker."""
    with transaction.atomic():
        row = _lock_open_follow_up(row, by)
        _prefix, _colon, login_uuid = by.ref.partition(":")  # "login:<uuid>"
        row.owner = Login.objects.get(uuid=login_uuid)
        row.save(update_fields=["owner"])


def close_follow_up(follow_up: FollowUp, result: str, by: Viewer, now: datetime, on: date | None = None) -> FollowUp:
    """Lock a follow-up and store its result, in the caller's transaction."""
    follow_up = _lock_open_follow_up(follow_up, by)
    require_day_since(on, follow_up.caused_at, now)

    follow_up.done_at = now
    follow_up.done_on = on if on and on < to_local_date(now) else None
    follow_up.done_by = get_actor_uuid(by)
    follow_up.result = result
    follow_up.save(update_fields=["done_at", "done_on", "done_by", "result"])
    _end_handed_steps([follow_up])

    follows_visit_outcome = follow_up.kind in {*KIND_BY_OUTCOME.values(), Kind.MISSING}
    is_still_missing = result in {Result.MISSING, Result.ESCALATED}
    if follow_up.visit and follows_visit_outcome and not is_still_missing:
        # `asked_at` is when a worker asked about the problem that the visit found.
        Visit.objects.filter(pk=follow_up.visit.pk).update(asked_at=now)

    return follow_up


def record_follow_up_result(
    *, row: FollowUp, result: str, by: Viewer, now: datetime, on: date | None = None
) -> FollowUp:
    """Record a follow-up's result, and tell the helper who reported a danger or a missing resident that it is done.

    The `CONSEQUENTIAL` results (not found, escalated, in hospital, died) need further steps. They are refused here
    and recorded by the functions in `follow_up_outcomes`.
    """
    with transaction.atomic():
        row = _lock_open_follow_up(row, by)
        require(result in Result.values and result not in CONSEQUENTIAL, _("请选择处理结果。"))
        row = close_follow_up(row, result, by, now, on)

        # These two kinds ask a worker to tell both sides that their pair has ended or resumed; SPOKE says it was done.
        was_news_passed_on = row.kind in {Kind.ENDED, Kind.RESUMED} and result == Result.SPOKE
        if row.pair and was_news_passed_on:
            notices.record_pair_notified_in_person(row.pair, by, now)
        elif row.visit is not None and row.kind in URGENT_REPORTS:
            notices.notify_follow_up_done(row.visit, now)

    return row
