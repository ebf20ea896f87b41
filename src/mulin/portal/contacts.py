"""A place's public telephones, with the people behind them."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import date
from itertools import groupby
from typing import Any, NamedTuple

from django.db.models import FilteredRelation, Q, QuerySet
from django.utils.translation import gettext as _

from mulin.apps.care.models import Contact
from mulin.core.groups.models import Group, GroupKind
from mulin.core.i18n.language import choose_localized_name

MAX_CONTACTS = 5
CONTACT_GROUP_KINDS = (GroupKind.COMMITTEE, GroupKind.PROPERTY, GroupKind.BRANCH, GroupKind.UNIT)


@dataclass(frozen=True)
class PhoneContact:
    """One public telephone number with its owner, hours, and the people and roles behind it."""

    name: str
    phone: str
    hours: str
    people: list[tuple[str, str]]  # name and role; the name is "" for a bare role or another organisation


class _OfficeRow(NamedTuple):
    """An organisation with one of its current offices; the office's fields are None if it has none."""

    group_id: int
    name: str
    name_en: str
    phone: str
    hours: str
    office: str
    holder: str | None
    holder_left_on: date | None
    holder_merged_into: object


def _list_organisations_with_phones(path: str, today: date) -> QuerySet[Group, Any]:
    """Return the values of `_OfficeRow`: one row for each current office, or one for an organisation with none."""
    is_current_office = Q(offices__starts_on__lte=today) & (Q(offices__ends_on=None) | Q(offices__ends_on__gte=today))
    groups = Group.objects.filter(place_path=path, ended_on=None, kind__in=CONTACT_GROUP_KINDS).exclude(phone="")
    groups = groups.annotate(held=FilteredRelation("offices", condition=is_current_office)).order_by(
        "kind", "pk", "held__pk"
    )
    office_fields = ("held__title", "held__holder_name", "held__person__left_on", "held__person__merged_into")
    return groups.values_list("pk", "name", "name_en", "phone", "hours", *office_fields)


def _list_place_contacts(path: str) -> QuerySet[Contact]:
    return Contact.objects.filter(place_path=path, ends_on=None).order_by("role", "pk")[:MAX_CONTACTS]


def list_public_phone_contacts(path: str, today: date) -> list[PhoneContact]:
    """List a place's public contacts, the committee first; those sharing a telephone are grouped."""
    contacts_by_phone: dict[str, PhoneContact] = {}
    rows = [_OfficeRow(*values) for values in _list_organisations_with_phones(path, today)]
    for _group_id, group_rows in groupby(rows, key=lambda row: row.group_id):
        office_rows = list(group_rows)
        people = [
            (row.holder, _(row.office))
            for row in office_rows
            if row.holder and not row.holder_left_on and not row.holder_merged_into
        ]

        group = office_rows[0]  # each row repeats the organisation's fields
        title = choose_localized_name(group.name, group.name_en)
        if group.phone in contacts_by_phone:
            contacts_by_phone[group.phone].people.extend([("", title), *people])
        else:
            contacts_by_phone[group.phone] = PhoneContact(title, group.phone, group.hours, people)

    for contact in _list_place_contacts(path):
        role = str(contact.get_role_display())
        if contact.phone in contacts_by_phone:
            contacts_by_phone[contact.phone].people.append((contact.name, role))
        else:
            contacts_by_phone[contact.phone] = PhoneContact(contact.name, contact.phone, contact.hours, [("", role)])

    return list(contacts_by_phone.values())
