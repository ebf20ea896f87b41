"""Actions on a group's member list. They write no register entry, because memberships must be erasable."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date, datetime, timedelta

from django.db import transaction
from django.http import Http404
from django.utils.translation import gettext as _

from mulin.core.dates import get_precision, to_local_date
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.groups.actions import require_plausible_year
from mulin.core.groups.life_events import build_office_vacancy_key
from mulin.core.groups.models import Group, GroupKind, Membership
from mulin.core.groups.office_holders import require_supervisor_independence
from mulin.core.groups.queries import list_office_holders, may_see_member_list
from mulin.core.people.guests import GuestDetails, get_or_create_guest
from mulin.core.people.life_events import fill_vacancy
from mulin.core.people.models import Departure, Person
from mulin.core.places.normalization import collapse_whitespace
from mulin.core.places.optimistic_locking import compute_row_fingerprint
from mulin.core.records.locking import lock_row_or_404
from mulin.core.refusals import Changed, require

VERSIONED_FIELDS = (
    "starts_on",
    "ends_on",
    "start_unknown",
    "start_precision",
    "subgroup",
    "status",
    "status_since",
    "status_until",
    "lesson_bringer_id",
)
_LONGEST_SUBGROUP = 20


@dataclass(frozen=True)
class NewMember:
    """Somebody to add to a group: a resident, or the name and telephone of a member who lives elsewhere."""

    person: Person | GuestDetails
    subgroup: str = ""
    since: date | None = None  # if it differs from the whole list's


@dataclass(frozen=True)
class MembershipDetails:
    """The editable details of a membership; without `starts_on` the day of joining is unknown."""

    starts_on: date | None = None
    ends_on: date | None = None
    subgroup: str = ""
    status: str = ""
    status_until: date | None = None
    lesson_bringer: Membership | None = None
    status_on: date | None = None  # from when a changed status holds; by default today


def may_edit_member_list(viewer: Viewer, group: Group) -> bool:
    """Return whether the viewer may change a group's member list."""
    return viewer.can("places.edit", group.place_path) and may_see_member_list(viewer, group)


def _lock_group(group: Group, by: Viewer) -> Group:
    if by != SYSTEM and not may_edit_member_list(by, group):
        raise Http404

    locked_group = Group.objects.select_for_update(no_key=True).get(pk=group.pk)
    require(locked_group.ended_on is None, _("%(name)s 已撤销。") % {"name": locked_group.title})
    return locked_group


def _require_past_day(day: date | None, today: date) -> None:
    if day is not None:
        require_plausible_year(day)
        require(day <= today, _("日期不能晚于今天。"))


def add_group_members(
    *, group: Group, members: Sequence[NewMember], by: Viewer, now: datetime, since: date | None = None
) -> list[Membership]:
    """Add people to a group, all or none, and return the new memberships; those who belong already are skipped."""
    today = to_local_date(now)

    with transaction.atomic():
        group = _lock_group(group, by)
        _require_past_day(since, today)

        current_members = [
            membership.person for membership in group.memberships.filter(ends_on=None).select_related("person")
        ]
        guest_names = {person.name for person in current_members if person.guest}
        people_in_group = set(current_members)

        new_memberships = []
        for member in members:
            person = member.person
            if isinstance(person, GuestDetails):  # lives elsewhere, and is recognised by name
                if person.name in guest_names:
                    continue
                guest_names.add(person.name)
                person = get_or_create_guest(
                    name=person.name, phone=person.phone, place_path=group.place_path, by=by, now=now
                )
            if person in people_in_group:
                continue

            joined_on = member.since or since
            _require_past_day(joined_on, today)
            require_supervisor_independence(group, person, person.name, joined_on or today)
            people_in_group.add(person)
            new_memberships.append(
                Membership(
                    group=group,
                    person=person,
                    starts_on=joined_on or today,
                    start_unknown=joined_on is None,
                    start_precision=get_precision(joined_on),
                    added_at=now,
                    subgroup=member.subgroup[:_LONGEST_SUBGROUP],
                )
            )

        if new_memberships and group.kind == GroupKind.DELEGATES:
            fill_vacancy(build_office_vacancy_key(group, title=""))  # a delegate's seat has no title
        return Membership.objects.bulk_create(new_memberships)


def compute_membership_version(membership: Membership) -> str:
    """Return a fingerprint of a membership's editable fields, to detect concurrent edits."""
    return compute_row_fingerprint(membership, *VERSIONED_FIELDS)


def _require_not_leader(membership: Membership, today: date) -> None:
    if membership.group.kind == GroupKind.ASSOCIATION:
        offices = list_office_holders(membership.group, today).filter(person=membership.person).exclude(ends_on=today)
        require(not offices.exists(), _("%(name)s是负责人，请先更换负责人。") % {"name": membership.person.name})


def _require_may_rejoin(membership: Membership, today: date) -> None:
    person = membership.person
    has_died = Departure.objects.filter(person=person, died=True).exists()
    require(not has_died, _("档案显示，%(name)s 已迁出或去世。") % {"name": person.name})

    is_member = membership.group.memberships.filter(person=person, ends_on=None).exists()
    require(not is_member, _("%(name)s 已是成员。") % {"name": person.name})
    require_supervisor_independence(membership.group, person, person.name, today)


def _require_valid_dates(membership: Membership, details: MembershipDetails, today: date) -> None:
    """Refuse new dates that cannot be, and an end or a return that this member is not allowed."""
    _require_past_day(details.ends_on, today)
    if details.starts_on != membership.starts_on:
        _require_past_day(details.starts_on, today)
    if details.starts_on and details.ends_on:
        require(details.starts_on <= details.ends_on, _("结束日期不能早于开始日期。"))

    if details.ends_on and membership.ends_on is None:  # the member leaves
        _require_not_leader(membership, today)
    if details.ends_on is None and membership.ends_on:  # the end is taken back
        _require_may_rejoin(membership, today)


def _record_status_change(membership: Membership, details: MembershipDetails, now: datetime) -> None:
    """Let a new status replace what was known from its day on, and keep what held before that day."""
    today = to_local_date(now)
    _require_past_day(details.status_on, today)
    day = details.status_on or today
    has_run_out = membership.status_until is not None and membership.status_until < day
    is_renewed = has_run_out and (details.status_until is None or details.status_until >= day)
    is_dated_back = day < today and details.status_until == membership.status_until
    if details.status == membership.status and not is_renewed and not is_dated_back:
        return

    # The same reason with an earlier day moves the start of the present period, and does not split it.
    periods = membership.list_status_periods()
    if details.status and details.status == membership.status and not is_renewed:
        periods.pop()

    eve = day - timedelta(days=1)
    membership.former_statuses = [
        [status, since.isoformat() if since else None, min(until or eve, eve).isoformat()]
        for status, since, until in periods
        if since is None or since <= eve
    ]
    membership.status_since = day if details.status else None
    membership.status_recorded_at = now


def update_membership(
    *, membership: Membership, details: MembershipDetails, by: Viewer, now: datetime, based_on: str = ""
) -> Membership:
    """Change a membership's dates and details; an end date ends it, and removing that date takes the end back."""
    today = to_local_date(now)

    with transaction.atomic():
        _lock_group(membership.group, by)
        locked_membership = lock_row_or_404(Membership, "group", "person", pk=membership.pk)
        if based_on and compute_membership_version(locked_membership) != based_on:
            raise Changed(_("该成员信息已被他人修改。您填写的内容已保留，请核对最新内容后重新保存。"))

        _require_valid_dates(locked_membership, details, today)

        _record_status_change(locked_membership, details, now)
        if details.ends_on != locked_membership.ends_on:
            locked_membership.end_recorded_at = now if details.ends_on else None

        if details.starts_on:
            locked_membership.starts_on = details.starts_on
        else:  # the day of joining is unknown, so the stored one stays unless it lies after the end
            latest_start = details.ends_on or today
            locked_membership.starts_on = min(locked_membership.starts_on, latest_start)
        locked_membership.start_unknown = details.starts_on is None
        locked_membership.start_precision = get_precision(details.starts_on)
        locked_membership.ends_on = details.ends_on
        locked_membership.subgroup = collapse_whitespace(details.subgroup)
        locked_membership.status = details.status
        locked_membership.status_until = details.status_until if details.status else None
        locked_membership.lesson_bringer = details.lesson_bringer if details.status else None
        locked_membership.save()

    return locked_membership


def delete_mistaken_membership(*, membership: Membership, by: Viewer, now: datetime) -> None:
    """Delete the membership of somebody who never belonged to the group."""
    with transaction.atomic():
        _lock_group(membership.group, by)
        _require_not_leader(membership, to_local_date(now))
        Membership.objects.filter(pk=membership.pk).delete()
