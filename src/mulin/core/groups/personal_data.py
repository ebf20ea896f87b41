"""Personal data held by `core.groups`: memberships and offices."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import date, datetime
from typing import Any

from django.db.models import Q, QuerySet
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.groups.models import Membership, Office
from mulin.core.people import guests, personal_data
from mulin.core.people.models import Person
from mulin.core.people.personal_data import ErasureOutcome, ErasureResult, PersonalDataRow

ERASED_NAME = "（已删除）"


def _format_date_range(starts_on: date, ends_on: date | None) -> str:
    until = ends_on.isoformat() if ends_on else _("至今")
    return f"{starts_on.isoformat()} — {until}"


def _list_membership_personal_data(person: Person) -> Iterator[PersonalDataRow]:
    for membership in person.memberships.select_related("group").order_by("pk"):
        description = " ".join(
            filter(None, (membership.group.title, membership.subgroup, membership.get_status_display()))
        )
        days = _format_date_range(membership.starts_on, membership.ends_on)
        text = _("%(what)s（%(days)s）") % {"what": description, "days": days}
        yield PersonalDataRow(membership.starts_on, _("参加的组织"), text, _("组织"))


def _preview_membership_erasure(person: Person) -> Iterator[ErasureOutcome]:
    yield ErasureOutcome(person.memberships.all())


def _erase_memberships(person: Person, by: Viewer, now: datetime) -> ErasureResult:
    deleted_count, _by_model = person.memberships.all().delete()
    return ErasureResult(deleted_count)


def _describe_why_officer_name_is_kept() -> str:
    return _("现任职务须公示，卸任后可删除姓名")


def _get_office_retention_reason(office: Office, today: date) -> str:
    in_office = office.ends_on is None or office.ends_on > today
    return _describe_why_officer_name_is_kept() if in_office else ""


def _list_office_term_personal_data(person: Person, today: date) -> Iterator[PersonalDataRow]:
    for office in person.offices.select_related("group").order_by("pk"):
        description = f"{office.group.title} {_(office.title)} {office.holder_name}"
        text = _("%(what)s（%(days)s）") % {
            "what": description,
            "days": _format_date_range(office.starts_on, office.ends_on),
        }
        yield PersonalDataRow(office.starts_on, _("职务"), text, _("组织"), _get_office_retention_reason(office, today))


def _list_office_personal_data_today(person: Person) -> Iterator[PersonalDataRow]:
    return _list_office_term_personal_data(person, to_local_date(timezone.now()))


def _preview_office_erasure(person: Person) -> Iterator[ErasureOutcome]:
    today = to_local_date(timezone.now())
    yield ErasureOutcome(
        person.offices.filter(Q(ends_on=None) | Q(ends_on__gt=today)), _describe_why_officer_name_is_kept()
    )
    yield ErasureOutcome(person.offices.filter(ends_on__lte=today))


def _anonymize_past_offices(person: Person, by: Viewer, now: datetime) -> ErasureResult:
    erased_count = 0
    retention_reasons = []
    for office in person.offices.order_by("pk"):
        reason = _get_office_retention_reason(office, to_local_date(now))
        if reason:
            retention_reasons.append(reason)
        else:
            office.person = None
            office.holder_name = ERASED_NAME
            office.save(update_fields=["person", "holder_name"])
            erased_count += 1

    return ErasureResult(erased_count, tuple(personal_data.count_retention_reasons(retention_reasons)))


def _list_open_ended_office_holders() -> QuerySet[Any, Any]:
    """Return the people who hold an office with no end date."""
    return Office.objects.filter(person__isnull=False, ends_on=None).values("person")


def _list_members_since(moment: datetime) -> QuerySet[Any, Any]:
    """Return the people whose membership had not ended at a moment."""
    return Membership.objects.exclude(ends_on__lt=to_local_date(moment)).values("person")


def register_personal_data() -> None:
    guests.register_activity_source("memberships", _list_members_since)
    personal_data.register(
        "memberships",
        gettext_lazy("参加的组织"),
        lines=_list_membership_personal_data,
        fates=_preview_membership_erasure,
        erase=_erase_memberships,
        covers=["groups.Membership"],
        rank=60,
    )
    personal_data.register(
        "offices",
        gettext_lazy("职务"),
        lines=_list_office_personal_data_today,
        fates=_preview_office_erasure,
        erase=_anonymize_past_offices,
        covers=["groups.Office"],
        rank=59,
        busy=_list_open_ended_office_holders,
    )
