"""Actions that change groups, memberships and offices.

None of these writes a register entry: no thread runs through a group. An office that an election gives stands on the
election's thread, a commitment on the thread of its matter.
"""

from __future__ import annotations

from datetime import date, datetime

from django.db import IntegrityError, transaction
from django.utils.translation import gettext as _

from mulin.core.gate import Viewer
from mulin.core.groups.eligibility import need_eligible
from mulin.core.groups.life_events import name_vacancy
from mulin.core.groups.models import Group, Kind, Level, Membership, Office
from mulin.core.groups.queries import NAMES
from mulin.core.groups.serving import Member, need_independent
from mulin.core.people.life_events import fill_vacancy
from mulin.core.people.models import Person
from mulin.core.places.actions import clean_name
from mulin.core.places.models import Place
from mulin.core.places.normal import name_key, tidy
from mulin.core.places.permission import need_at
from mulin.core.places.version import fingerprint
from mulin.core.records.days import local_day
from mulin.core.refusals import Changed, Refusal

LONGEST_NAME, LONGEST_ENGLISH, LONGEST_KEY, LONGEST_TITLE = 80, 120, 60, 40
ANSWERING = {Kind.COMMITTEE, Kind.PROPERTY, Kind.UNIT, Kind.BUREAU, Kind.OFFICE}
LEVELS = {Kind.COMMITTEE: Level.COMMUNITY, Kind.OFFICE: Level.STREET}
EDITED = ("name", "name_en", "phone", "hours", "answers", "ended_on")


def check_day(day: date) -> None:
    """Refuse a date whose year is outside 1900 to 2100."""
    if not 1900 <= day.year <= 2100:
        raise Refusal(_("日子的年份不对：%(day)s。") % {"day": day})


def found_group(
    *,
    key: str,
    kind: str,
    name: str,
    place: Place,
    by: Viewer,
    now: datetime,  # noqa: ARG001
    answers: bool | None = None,
    level: int | None = None,
    parent: Group | None = None,
    name_en: str = "",
    phone: str = "",
    hours: str = "",
) -> Group:
    """Create a group; units and committees are by default responsible for matters. Writes no register entry."""
    need_at(by, "places.edit", place.path)
    kept, short = clean_name(name, LONGEST_NAME), tidy(key)
    if kind not in Kind.values:
        raise Refusal(_("没有这一类组织。"))
    if not short or len(short) > LONGEST_KEY:
        raise Refusal(_("请写组织的代号，最多 60 个字，比如 GH:property。"))
    taken = Refusal(_("代号 %(code)s 已经有了。") % {"code": short})
    if Group.objects.filter(key=short).exists():
        raise taken
    try:
        with transaction.atomic():
            NAMES.changed()
            return Group.objects.create(
                key=short,
                kind=kind,
                name=kept,
                name_key=name_key(kept, LONGEST_NAME),
                place=place,
                place_path=place.path,
                parent=parent,
                name_en=tidy(name_en)[:LONGEST_ENGLISH],
                answers=Kind(kind) in ANSWERING if answers is None else answers,
                level=LEVELS.get(Kind(kind), Level.UNIT) if level is None else level,
                phone=tidy(phone)[:40],
                hours=tidy(hours)[:80],
            )
    except IntegrityError as raced:  # somebody took the key in this very moment
        raise taken from raced


def group_version(group: Group) -> str:
    """Return a fingerprint of a group's editable fields, used to detect concurrent edits."""
    return fingerprint(group, *EDITED)


def edit_group(
    *,
    group: Group,
    name: str,
    by: Viewer,
    now: datetime,  # noqa: ARG001
    name_en: str = "",
    phone: str = "",
    hours: str = "",
    answers: bool | None = None,
    based_on: str = "",
) -> Group:
    """Update a group's names, telephone, hours and whether it takes on matters. Writes no register entry."""
    need_at(by, "places.edit", group.place_path)
    kept = clean_name(name, LONGEST_NAME)
    with transaction.atomic():
        row = Group.objects.select_for_update(no_key=True).get(pk=group.pk)
        if based_on and group_version(row) != based_on:
            raise Changed(_("您打开以后，有人改过这个组织。您写的还在，请对照新的内容再保存一次。"))
        row.name, row.name_key = kept, name_key(kept, LONGEST_NAME)
        row.name_en = tidy(name_en)[:LONGEST_ENGLISH]
        row.phone, row.hours = tidy(phone)[:40], tidy(hours)[:80]
        row.answers = row.answers if answers is None else answers
        NAMES.changed()
        row.save(update_fields=["name", "name_key", "name_en", "phone", "hours", "answers"])
    return row


def end_group(*, group: Group, by: Viewer, now: datetime, on: date | None = None) -> Group:
    """Dissolve a group, ending its memberships and offices; from that day it is assigned nothing new."""
    need_at(by, "places.edit", group.place_path)
    day = on or local_day(now)
    check_day(day)
    with transaction.atomic():
        row = Group.objects.select_for_update(no_key=True).get(pk=group.pk)
        if row.ended_on is not None:
            raise Refusal(_("%(name)s 已经撤销了。") % {"name": row.title})
        row.ended_on = day
        row.save(update_fields=["ended_on"])
        Membership.objects.filter(group=row, ends_on=None, starts_on__lte=day).update(ends_on=day)
        Office.objects.filter(group=row, ends_on=None, starts_on__lt=day).update(ends_on=day)
        for title in {"", *row.offices.values_list("title", flat=True)}:
            fill_vacancy(name_vacancy(row, title))
    return row


def join(*, group: Group, person: Person, by: Viewer, now: datetime, on: date | None = None) -> Membership:
    """Add a person to a group from a day; an existing membership is returned as is. Writes no register entry."""
    need_at(by, "places.edit", group.place_path)
    day = on or local_day(now)
    check_day(day)
    with transaction.atomic():
        row = Group.objects.select_for_update(no_key=True).get(pk=group.pk)
        if row.ended_on is not None:
            raise Refusal(_("%(name)s 已经撤销了。") % {"name": row.title})
        need_independent(row, person, person.name, day)
        standing = Membership.objects.filter(group=row, person=person, ends_on=None).first()
        if standing is None and row.kind == Kind.DELEGATES:
            fill_vacancy(name_vacancy(row, ""))
        return standing or Membership.objects.create(group=row, person=person, starts_on=day)


def leave(*, group: Group, person: Person, by: Viewer, now: datetime, on: date | None = None) -> Membership:
    """End a person's membership of a group on a day."""
    need_at(by, "places.edit", group.place_path)
    day = on or local_day(now)
    with transaction.atomic():
        row = Membership.objects.select_for_update().filter(group=group, person=person, ends_on=None).first()
        if row is None:
            raise Refusal(_("%(name)s 现在不在这个组织里。") % {"name": person.name})
        if day < row.starts_on:
            raise Refusal(_("结束的日子不能早于开始的日子。"))
        row.ends_on = day
        row.save(update_fields=["ends_on"])
    return row


def appoint(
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
    need_at(by, "places.edit", group.place_path)
    office, name = tidy(title), person.name if person else clean_name(holder_name, 120)
    name = f"{name}（{note}）"[:120] if note else name
    if not office or len(office) > LONGEST_TITLE:
        raise Refusal(_("请写职务，最多 40 个字。"))
    check_day(starts_on)
    if ends_on is not None:
        check_day(ends_on)
        if ends_on <= starts_on:
            raise Refusal(_("任期结束要在开始之后。"))
    if group.ended_on is not None and starts_on > group.ended_on:
        raise Refusal(_("%(name)s 已经撤销了。") % {"name": group.title})
    need_independent(group, person, name, starts_on, ends_on)
    need_eligible(group, person, starts_on, ends_on)
    if ends_on is None or ends_on >= local_day(now):
        fill_vacancy(name_vacancy(group, office))
    return Office.objects.create(
        group=group, title=office, person=person, holder_name=name, starts_on=starts_on, ends_on=ends_on
    )


def end_office(*, office: Office, by: Viewer, now: datetime, on: date | None = None) -> Office:
    """End an office early, or end one that had no fixed term; by default today."""
    need_at(by, "places.edit", office.group.place_path)
    day = on or local_day(now)
    check_day(day)
    with transaction.atomic():
        row = Office.objects.select_for_update(of=("self",)).select_related("group").get(pk=office.pk)
        if day <= row.starts_on:
            raise Refusal(_("任期结束要在开始之后。"))
        if row.ends_on is not None and row.ends_on <= day:
            raise Refusal(_("这个任期已经结束了。"))
        row.ends_on = day
        row.save(update_fields=["ends_on"])
    return row


def give_office(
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
    """Appoint a person by hand, refusing a term that overlaps one they already have in that office."""
    with transaction.atomic():
        row = Group.objects.select_for_update(no_key=True).get(pk=group.pk)
        given = appoint(
            group=row, title=title, starts_on=starts_on, ends_on=ends_on, person=person, holder_name=holder_name,
            by=by, now=now,
        )  # fmt: skip
        # This also catches a form that was submitted twice. The refusal rolls the new row back.
        others = Office.objects.filter(group=row, title=given.title, starts_on__lt=ends_on or date.max)
        for other in others.exclude(pk=given.pk).exclude(ends_on__lte=starts_on):
            if Member(person, given.holder_name).is_same_person(other.person_id, other.holder_name):
                why = _("%(name)s 这段时间已经是%(title)s了。连任的话，请先结束上一个任期。")
                raise Refusal(why % {"name": given.holder_name, "title": given.title})
    return given


def take_back_office(*, office: Office, by: Viewer, now: datetime) -> None:
    """Delete an office entered by mistake; one that began before today or is referenced can only be ended."""
    need_at(by, "places.edit", office.group.place_path)
    with transaction.atomic():
        used = any(
            Office.objects.filter(pk=office.pk, **{f"{relation.name}__isnull": False}).exists()
            for relation in Office._meta.related_objects  # noqa: SLF001 - Django's documented way
        )
        if used or office.starts_on < local_day(now):
            raise Refusal(_("这个任期已经开始，或者别的记录里用到了，不能删掉，只能结束。"))
        Office.objects.filter(pk=office.pk).delete()
