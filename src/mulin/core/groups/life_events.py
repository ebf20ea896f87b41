"""Ending a departed person's offices and memberships, notifying the group, and asking for a successor."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from datetime import date, datetime, timedelta

from django.db.models import Q, QuerySet
from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.core.dates import to_local_date
from mulin.core.groups.models import OPEN_TO_GUESTS, Group, GroupKind, Membership, Office
from mulin.core.groups.queries import list_office_holders
from mulin.core.people.former_residents import build_taking_part_filter
from mulin.core.people.life_events import DepartureContext, DepartureUndoContext
from mulin.core.people.models import Departure, Person
from mulin.core.people.models.residents import select_people_taking_part_after_move
from mulin.core.registry import Registry

A_DAY = timedelta(days=1)
OUTLAST_A_MOVE = (GroupKind.BRANCH, GroupKind.COLLECTIVE)  # left by a transfer or a decision, not by moving house
LEADER_DEPENDENT_KINDS = (GroupKind.ASSOCIATION, GroupKind.TEAM)  # their members rely on whoever leads them
_successor_pages: Registry[str, Callable[[Group], tuple[str, str] | None]] = Registry()


def register_successor_page(name: str, find: Callable[[Group], tuple[str, str] | None]) -> None:
    """Register a function that gives the URL and permission of an app's page for naming a group's leader, or None."""
    _successor_pages.add(name, find)


def build_office_vacancy_key(group: Group, title: str) -> str:
    """Return the `Vacancy.subject` of the task to find a successor for a group's office."""
    return f"office:{group.uuid}:{title}"


def list_active_offices(now: datetime) -> QuerySet[Office]:
    """Return the terms of office that can still be ended.

    A check constraint requires `ends_on` to be after `starts_on`, so the shortest term ends on the day after its
    first. If its holder has departed and the term has that length already, there is nothing left to shorten. It is
    left out even though `ends_on` has not passed.
    """
    today = to_local_date(now)
    offices = Office.objects.filter(Q(ends_on=None) | Q(ends_on__gte=today))
    offices_of_departed = offices.filter(ends_on__isnull=False, person__left_on__isnull=False)
    terms = offices_of_departed.values_list("pk", "starts_on", "ends_on")
    shortest_term_ids = [office_id for office_id, starts_on, ends_on in terms if ends_on == starts_on + A_DAY]
    return offices.exclude(pk__in=shortest_term_ids)


def list_active_memberships(now: datetime) -> QuerySet[Membership]:
    today = to_local_date(now)
    deceased = Departure.objects.filter(died=True).values("person")
    memberships = Membership.objects.filter(Q(ends_on=None) | Q(ends_on__gt=today, starts_on__lte=today))
    memberships = memberships.exclude(group__kind__in=OPEN_TO_GUESTS, person__in=select_people_taking_part_after_move())
    return memberships.filter(~Q(group__kind__in=OUTLAST_A_MOVE) | Q(person__in=deceased))


def _list_people_to_notify_of_vacancy(group: Group, today: date) -> QuerySet[Person]:
    concerned = Q(pk__in=list_office_holders(group, today).values("person"))
    if group.kind in LEADER_DEPENDENT_KINDS:
        concerned |= Q(pk__in=group.memberships.filter(ends_on=None).values("person"))
    return Person.with_guests.filter(concerned, build_taking_part_filter()).order_by("pk")


def _open_find_successor_task(work: DepartureContext, group: Group, title: str) -> None:
    app_pages = (find_page(group) for find_page in _successor_pages.values())
    default_page = (reverse("offices", args=[group.uuid]), "places.edit")
    url, verb = next((page for page in app_pages if page), default_page)

    subject = build_office_vacancy_key(group, title)
    work.open_vacancy(subject, f"{group.name} {title}", place_path=group.place_path, url=url, url_verb=verb)


def _ask_for_successor(work: DepartureContext, office: Office, today: date) -> None:
    """Open the task to fill an office that has become vacant, and tell the group."""
    group = office.group
    # The newest office's primary key lets an undo recognise successors appointed afterwards.
    work.add_undo_note([office.pk, Office.objects.latest("pk").pk])
    _open_find_successor_task(work, group, office.title)
    work.notify_affected(
        _list_people_to_notify_of_vacancy(group, today),
        f"“{group.name}”的{office.title}不能再担任该职务，社区正在找人接替。",
        undone=f"此前通知有误，“{group.name}”的{office.title}没有变动。",
        subject=build_office_vacancy_key(group, office.title),
    )


def end_offices_and_memberships(work: DepartureContext) -> None:
    last_day = work.day - A_DAY
    today = to_local_date(work.now)
    offices = list_active_offices(work.now).filter(person=work.person)
    for office in offices.select_related("group").order_by("pk"):
        would_have_continued = office.ends_on is None or office.ends_on > today
        work.update_rows(Office.objects.filter(pk=office.pk), ends_on=max(last_day, office.starts_on + A_DAY))
        if office.group.ended_on is None and would_have_continued:
            _ask_for_successor(work, office, today)

    memberships = list_active_memberships(work.now).filter(person=work.person)
    for membership in memberships.select_related("group").order_by("pk"):
        days = {"ends_on": max(last_day, membership.starts_on)}
        if membership.start_unknown and last_day < membership.starts_on:  # that is only the day of typing
            days = {"starts_on": last_day, "ends_on": last_day}
        work.update_rows(Membership.objects.filter(pk=membership.pk), **days)
        if membership.group.kind == GroupKind.DELEGATES:
            _open_find_successor_task(work, membership.group, title="")


def restore_offices_and_memberships(work: DepartureUndoContext) -> None:
    """Restore offices and memberships, except an office with a successor and those of a dissolved group."""
    work.exclude_from_restore(Office.objects.filter(group__ended_on__isnull=False))
    work.exclude_from_restore(Membership.objects.filter(group__ended_on__isnull=False))
    for office_id, newest_office_id in work.notes:
        office = Office.objects.filter(pk=office_id).select_related("group").first()
        if office is None:
            continue

        successors = Office.objects.filter(group=office.group, title=office.title, pk__gt=newest_office_id)
        successor = successors.exclude(ends_on__lte=to_local_date(work.now)).order_by("pk").first()
        if successor is not None:
            work.exclude_from_restore(Office.objects.filter(pk=office_id))
            # So that the group is not told that nothing has changed.
            work.replaced.add(build_office_vacancy_key(office.group, office.title))
            message = _("%(group)s的%(title)s已由%(name)s接任，原职务未恢复。如需恢复，请重新任命。")
            work.add_warning(
                message % {"group": office.group.title, "title": _(office.title), "name": successor.holder_name}
            )

    work.restore_updated_rows()


def preview_offices_ended_by_departure(person: Person, now: datetime) -> Iterator[str]:
    for office in list_active_offices(now).filter(person=person).select_related("group").order_by("pk"):
        yield _("职务：%(group)s %(title)s") % {"group": office.group.title, "title": _(office.title)}
