"""Actions that change groups, memberships and offices.

None of these writes a register entry: no thread runs through a group. An office that an election gives stands on the
election's thread, a commitment on the thread of its matter.
"""

from __future__ import annotations

from datetime import date, datetime

from django.db import IntegrityError, transaction
from django.db.models import Max
from django.utils.translation import gettext as _

from mulin.core.dates import UNKNOWN, get_precision, start_of_day, to_local_date, to_optional_local_date, to_period_end
from mulin.core.events import GroupDissolved, publish_event
from mulin.core.gate import Viewer
from mulin.core.groups.eligibility import require_eligible_for_office
from mulin.core.groups.life_events import build_office_vacancy_key
from mulin.core.groups.models import OPEN_TO_GUESTS, EscalationLevel, Group, GroupKind, Membership, Office
from mulin.core.groups.office_holders import ServingMember, require_supervisor_independence
from mulin.core.groups.queries import NAMES
from mulin.core.people.life_events import fill_vacancy
from mulin.core.people.models import Person
from mulin.core.people.rules.presence import require_present
from mulin.core.places.actions import clean_place_name
from mulin.core.places.models import Place
from mulin.core.places.normalization import build_name_key, collapse_whitespace
from mulin.core.places.optimistic_locking import compute_row_fingerprint
from mulin.core.places.permission import require_permission_at
from mulin.core.records.act_days import require_day_since
from mulin.core.refusals import Changed, Refusal

LONGEST_NAME = 80
LONGEST_ENGLISH = 120
LONGEST_KEY = 60
LONGEST_TITLE = 40
_LONGEST_PHONE = 40
_LONGEST_HOURS = 80
_LONGEST_HOLDER_NAME = 120
RESPONSIBLE_KINDS = {GroupKind.COMMITTEE, GroupKind.PROPERTY, GroupKind.UNIT, GroupKind.BUREAU, GroupKind.OFFICE}
LEVELS = {GroupKind.COMMITTEE: EscalationLevel.COMMUNITY, GroupKind.OFFICE: EscalationLevel.STREET}
EDITED = ("name", "name_en", "phone", "hours", "answers", "ended_on")


def require_plausible_year(day: date) -> None:
    """Refuse a date whose year is outside 1900 to 2100."""
    if not 1900 <= day.year <= 2100:
        raise Refusal(_("日期的年份有误：%(day)s。") % {"day": day})


def create_group(
    *,
    key: str,
    kind: str,
    name: str,
    place: Place,
    by: Viewer,
    now: datetime,
    answers: bool | None = None,
    level: int | None = None,
    parent: Group | None = None,
    name_en: str = "",
    phone: str = "",
    hours: str = "",
) -> Group:
    """Create a group. Writes no register entry.

    `answers` says whether it can be responsible for matters, and `level` is its rank in escalation. Both default to
    what is usual for its kind.
    """
    require_permission_at(by, "places.edit", place.path)
    cleaned_name = clean_place_name(name, LONGEST_NAME)
    cleaned_key = collapse_whitespace(key)
    if kind not in GroupKind.values:
        raise Refusal(_("组织类别无效。"))
    if not cleaned_key or len(cleaned_key) > LONGEST_KEY:
        raise Refusal(_("请填写组织代号，最多 60 个字符，如 GH:property。"))

    key_taken = Refusal(_("代号 %(code)s 已存在。") % {"code": cleaned_key})
    if Group.objects.filter(key=cleaned_key).exists():
        raise key_taken

    if answers is None:
        answers = GroupKind(kind) in RESPONSIBLE_KINDS
    if level is None:
        level = LEVELS.get(GroupKind(kind), EscalationLevel.UNIT)

    try:
        with transaction.atomic():
            NAMES.invalidate_cache()
            return Group.objects.create(
                key=cleaned_key,
                kind=kind,
                name=cleaned_name,
                name_key=build_name_key(cleaned_name, LONGEST_NAME),
                place=place,
                place_path=place.path,
                parent=parent,
                name_en=collapse_whitespace(name_en)[:LONGEST_ENGLISH],
                answers=answers,
                level=level,
                phone=collapse_whitespace(phone)[:_LONGEST_PHONE],
                hours=collapse_whitespace(hours)[:_LONGEST_HOURS],
            )
    except IntegrityError as error:  # a concurrent request took the key since the check above
        raise key_taken from error


def compute_group_version(group: Group) -> str:
    """Return a fingerprint of a group's editable fields, used to detect concurrent edits."""
    return compute_row_fingerprint(group, *EDITED)


def update_group(
    *,
    group: Group,
    name: str,
    by: Viewer,
    now: datetime,
    name_en: str = "",
    phone: str = "",
    hours: str = "",
    answers: bool | None = None,
    based_on: str = "",
) -> Group:
    """Update a group's names, telephone, hours and whether it takes on matters. Writes no register entry."""
    require_permission_at(by, "places.edit", group.place_path)
    cleaned_name = clean_place_name(name, LONGEST_NAME)
    with transaction.atomic():
        locked_group = Group.objects.select_for_update(no_key=True).get(pk=group.pk)
        if based_on and compute_group_version(locked_group) != based_on:
            raise Changed(_("该组织已被他人修改。您填写的内容已保留，请核对最新内容后重新保存。"))

        locked_group.name = cleaned_name
        locked_group.name_key = build_name_key(cleaned_name, LONGEST_NAME)
        locked_group.name_en = collapse_whitespace(name_en)[:LONGEST_ENGLISH]
        locked_group.phone = collapse_whitespace(phone)[:_LONGEST_PHONE]
        locked_group.hours = collapse_whitespace(hours)[:_LONGEST_HOURS]
        if answers is not None:
            locked_group.answers = answers

        NAMES.invalidate_cache()
        locked_group.save(update_fields=["name", "name_key", "name_en", "phone", "hours", "answers"])

    return locked_group


def _require_no_term_begun_after(group: Group, day: date, now: datetime) -> None:
    for terms in (group.memberships.filter(start_unknown=False), group.offices.all()):
        if latest_day := terms.aggregate(day=Max("starts_on"))["day"]:
            require_day_since(day, start_of_day(latest_day), now)


def dissolve_group(*, group: Group, by: Viewer, now: datetime, on: date | None = None) -> Group:
    """Dissolve a group, ending its memberships and offices; from that day it is assigned nothing new."""
    require_permission_at(by, "places.edit", group.place_path)
    day = on or to_local_date(now)
    require_plausible_year(day)
    with transaction.atomic():
        locked_group = Group.objects.select_for_update(no_key=True).get(pk=group.pk)
        if locked_group.ended_on is not None:
            raise Refusal(_("%(name)s 已撤销。") % {"name": locked_group.title})

        if day < to_local_date(now):
            _require_no_term_begun_after(locked_group, day, now)
            # Where the start is unknown, the row holds the day of typing.
            locked_group.memberships.filter(start_unknown=True, starts_on__gt=day).update(starts_on=day)

        locked_group.ended_on = day
        locked_group.end_recorded_at = now
        locked_group.save(update_fields=["ended_on", "end_recorded_at"])
        # Check constraints allow a membership to end on its first day, but a term of office only on a later one.
        Membership.objects.filter(group=locked_group, ends_on=None, starts_on__lte=day).update(
            ends_on=day, end_recorded_at=now
        )
        Office.objects.filter(group=locked_group, ends_on=None, starts_on__lt=day).update(
            ends_on=day, end_recorded_at=now
        )

        # `fill_vacancy` closes a task to find a successor, which a dissolved group no longer needs.
        # The empty title stands for a vacant seat among delegates, who are members without an office.
        for title in {"", *locked_group.offices.values_list("title", flat=True)}:
            fill_vacancy(build_office_vacancy_key(locked_group, title))
        publish_event(GroupDissolved(str(locked_group.uuid), now))

    return locked_group


def add_group_member(*, group: Group, person: Person, by: Viewer, now: datetime, on: date | None = None) -> Membership:
    """Add a person to a group from a day; an existing membership is returned as is. Writes no register entry."""
    require_permission_at(by, "places.edit", group.place_path)
    day = on or to_local_date(now)
    require_plausible_year(day)
    with transaction.atomic():
        locked_group = Group.objects.select_for_update(no_key=True).get(pk=group.pk)
        if locked_group.ended_on is not None:
            raise Refusal(_("%(name)s 已撤销。") % {"name": locked_group.title})
        require_supervisor_independence(locked_group, person, person.name, day)

        existing_membership = Membership.objects.filter(group=locked_group, person=person, ends_on=None).first()
        if existing_membership is not None:
            return existing_membership

        require_present(person, on=day, by=by, as_guest=locked_group.kind in OPEN_TO_GUESTS)
        if locked_group.kind == GroupKind.DELEGATES:
            fill_vacancy(build_office_vacancy_key(locked_group, title=""))
        return Membership.objects.create(group=locked_group, person=person, starts_on=day, added_at=now)


def end_group_membership(
    *, group: Group, person: Person, by: Viewer, now: datetime, on: date | None = None
) -> Membership:
    """End a person's membership of a group on a day."""
    require_permission_at(by, "places.edit", group.place_path)
    day = on or to_local_date(now)
    with transaction.atomic():
        membership = Membership.objects.select_for_update().filter(group=group, person=person, ends_on=None).first()
        if membership is None:
            raise Refusal(_("%(name)s 目前不是该组织的成员。") % {"name": person.name})
        if day < membership.starts_on and not membership.start_unknown:
            raise Refusal(_("结束日期不能早于开始日期。"))

        membership.starts_on = min(membership.starts_on, day)  # an unknown start is stored as the day of typing
        membership.ends_on = day
        membership.end_recorded_at = now
        membership.save(update_fields=["starts_on", "ends_on", "end_recorded_at"])

    return membership


def compute_first_certain_day(starts_on: date, ends_on: date | None, now: datetime) -> date:
    """Return the day by which a term had surely begun, so that no check refuses it for days that nobody gave."""
    latest_start = min(ends_on or date.max, to_local_date(now))
    if get_precision(starts_on) == UNKNOWN:
        return latest_start
    return max(starts_on, min(to_period_end(starts_on), latest_start))


def appoint_to_office(
    *,
    group: Group,
    title: str,
    starts_on: date,
    by: Viewer,
    now: datetime,
    person: Person | None = None,
    holder_name: str = "",
    ends_on: date | None = None,
    note: str = "",
) -> Office:
    """Appoint a person to an office of a group for a term. Writes no register entry.

    One person may hold two offices. The holder's name is public with the office. Without a person row,
    `holder_name` names the holder. A `note` tells the holder from a namesake, and is stored in brackets
    after the name.
    """
    require_permission_at(by, "places.edit", group.place_path)
    cleaned_title = collapse_whitespace(title)
    name = person.name if person else clean_place_name(holder_name, _LONGEST_HOLDER_NAME)
    if note:
        name = f"{name}（{note}）"[:_LONGEST_HOLDER_NAME]
    if not cleaned_title or len(cleaned_title) > LONGEST_TITLE:
        raise Refusal(_("请填写职务，最多 40 个字。"))

    require_plausible_year(starts_on)
    if ends_on is not None:
        require_plausible_year(ends_on)
        ends_on = to_period_end(ends_on)
        if ends_on <= starts_on:
            raise Refusal(_("任期结束日期须晚于开始日期。"))

    if group.ended_on is not None and starts_on > group.ended_on:
        raise Refusal(_("%(name)s 已撤销。") % {"name": group.title})

    certain_day = compute_first_certain_day(starts_on, ends_on, now)
    require_supervisor_independence(group, person, name, certain_day, ends_on)
    require_eligible_for_office(group, person, certain_day, ends_on)
    if ends_on is None or ends_on >= to_local_date(now):
        fill_vacancy(build_office_vacancy_key(group, cleaned_title))

    return Office.objects.create(
        group=group,
        title=cleaned_title,
        person=person,
        holder_name=name,
        starts_on=starts_on,
        ends_on=ends_on,
        start_precision=get_precision(starts_on),
        end_precision=get_precision(ends_on),
        recorded_at=now,
    )


def end_office_term(*, office: Office, by: Viewer, now: datetime, on: date | None = None) -> Office:
    """End a person's term of office early, or confirm that it ends on its last day; by default today."""
    require_permission_at(by, "places.edit", office.group.place_path)
    day = on or to_local_date(now)
    require_plausible_year(day)
    with transaction.atomic():
        locked_office = Office.objects.select_for_update(of=("self",)).select_related("group").get(pk=office.pk)
        if day <= locked_office.starts_on:
            raise Refusal(_("任期结束日期须晚于开始日期。"))
        confirms_expiry = locked_office.ends_on == day and locked_office.end_recorded_at is None
        if locked_office.ends_on is not None and locked_office.ends_on <= day and not confirms_expiry:
            raise Refusal(_("该任期已结束。"))

        locked_office.ends_on = day
        locked_office.end_recorded_at = now
        locked_office.end_precision = ""
        locked_office.save(update_fields=["ends_on", "end_precision", "end_recorded_at"])

    return locked_office


def appoint_unless_terms_overlap(
    *,
    group: Group,
    title: str,
    starts_on: date,
    by: Viewer,
    now: datetime,
    person: Person | None = None,
    holder_name: str = "",
    ends_on: date | None = None,
) -> Office:
    """Appoint a person to an office, refusing a term that overlaps one they already have in that office."""
    with transaction.atomic():
        locked_group = Group.objects.select_for_update(no_key=True).get(pk=group.pk)
        new_office = appoint_to_office(
            group=locked_group,
            title=title,
            starts_on=starts_on,
            ends_on=ends_on,
            person=person,
            holder_name=holder_name,
            by=by,
            now=now,
        )

        certain_day = compute_first_certain_day(starts_on, new_office.ends_on, now)
        require_present(person, on=certain_day, by=by)

        # This also catches a form that was submitted twice. The refusal rolls the new row back.
        same_offices = Office.objects.filter(group=locked_group, title=new_office.title)
        overlapping_terms = same_offices.filter(starts_on__lt=ends_on or date.max).exclude(ends_on__lte=certain_day)
        new_holder = ServingMember(person, new_office.holder_name)
        for other_office in overlapping_terms.exclude(pk=new_office.pk):
            if new_holder.is_same_person(other_office.person_id, other_office.holder_name):
                message = _("%(name)s 在此期间已担任%(title)s。如需连任，请先结束上一任期。")
                raise Refusal(message % {"name": new_office.holder_name, "title": new_office.title})

    return new_office


def can_delete_office(office: Office, today: date) -> bool:
    """Return whether a term has not begun before today, or was entered today."""
    is_entered_today = to_optional_local_date(office.recorded_at) == today
    return office.starts_on >= today or is_entered_today


def delete_mistaken_office(*, office: Office, by: Viewer, now: datetime) -> None:
    """Delete a mistaken term of office; one that stood before today or is referred to can only be ended."""
    require_permission_at(by, "places.edit", office.group.place_path)
    with transaction.atomic():
        is_referenced = any(
            Office.objects.filter(pk=office.pk, **{f"{relation.name}__isnull": False}).exists()
            for relation in Office._meta.related_objects
        )
        if is_referenced or not can_delete_office(office, to_local_date(now)):
            raise Refusal(_("该任期已开始或已被其他记录引用，只能结束，不能删除。"))
        Office.objects.filter(pk=office.pk).delete()
