"""Actions that record a door's use and its owner (房东). They write no register entry (personal data)."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import date, datetime
from typing import Any

from django.db import transaction
from django.utils.translation import gettext as _

from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.people import guests, journal
from mulin.core.people.guests import GuestDetails
from mulin.core.people.matching.doubles import list_records_with_name_and_phone
from mulin.core.people.matching.mention import Mention
from mulin.core.people.matching.resolver import Scope, resolve_mention
from mulin.core.people.models import Edit, Person
from mulin.core.people.models.residence import Dwelling
from mulin.core.people.rules import phone as phones
from mulin.core.people.rules.choices import DoorUse
from mulin.core.people.rules.presence import has_departed, require_present
from mulin.core.places.models import Kind, Place
from mulin.core.places.normalization import build_name_key
from mulin.core.places.permission import require_permission_at
from mulin.core.places.queries import get_community_path
from mulin.core.records.references import find_referenced_rows
from mulin.core.refusals import require


def _resolve_listed_owner(door: Place, name: str, phone: str) -> Person | None:
    """Return whom a list certainly means by a door's owner; those who own a flat already are expected."""
    community_path = get_community_path(door.path)
    dwellings = Dwelling.objects.filter(door__path__below=community_path, owner__name_key=build_name_key(name))
    owners = Person.with_guests.filter(pk__in=dwellings.values("owner"))
    scope = Scope(None, community_path, preferred=list(owners), with_guests=True, is_registering=True)

    # A flat stays hers when she moves away, so the list may mean anybody who was ever here.
    return resolve_mention(Mention(name, place_paths=(door.path,), phone=phone), scope, on=date.min).person


def _find_departed_owner(name: str, phone: str) -> Person | None:
    """Return the record, of any community, that a list's owner would double although she has died or moved away."""
    records = list_records_with_name_and_phone(name, phone)
    return records[0] if records and all(map(has_departed, records)) else None


def _get_or_create_owner(
    dwelling: Dwelling, owner: Person | GuestDetails, typed_phone: str, *, by: Viewer, now: datetime, by_hand: bool
) -> Person | None:
    if isinstance(owner, Person):
        require_present(owner, on=to_local_date(now), by=by)
        may_edit = gate.has_permission(by, "people.edit", owner)
        return _update_owner_phone(owner, phones.clean_phone_number(typed_phone), by, now) if may_edit else owner

    phone = phones.clean_phone_number(owner.phone)
    if not owner.name:
        require(not phone, _("请同时填写房东姓名。"))
        return None

    person = dwelling.owner
    if person is None or person.name_key != build_name_key(owner.name):
        # A form has asked already, and its user has said that the owner is nobody on record.
        person = None if by_hand else _resolve_listed_owner(dwelling.door, owner.name, phone)
    if person is None and not by_hand:
        person = _find_departed_owner(owner.name, phone)
    if person is None:
        asked_viewer = by if by_hand else gate.ANONYMOUS  # an import cannot answer a question
        return guests.get_or_create_guest(
            name=owner.name, phone=phone, place_path=dwelling.door.path, by=asked_viewer, now=now
        )
    return _update_owner_phone(person, phone, by, now)


def _update_owner_phone(person: Person, phone: str, by: Viewer, now: datetime) -> Person:
    # A resident's own number is changed only on the resident's record.
    if phone and (person.guest or not person.phone):
        with journal.record_edit(Edit.Source.FORM, [person], by=by, now=now):
            person.phone = phone
            person.save(update_fields=["phone"])
    return person


def update_dwelling(
    *,
    door: Place,
    by: Viewer,
    now: datetime,
    use: str | None = None,
    owner: Person | GuestDetails | None = None,
    owner_phone: str = "",
    by_hand: bool = True,
) -> Dwelling:
    """Set a door's use or owner, whichever is given; an owner without a name removes the owner.

    An owner who is not registered becomes a guest of the community. `owner_phone` goes with one who has a record.
    """
    require_permission_at(by, "people.edit", door.path)
    require(door.kind == Kind.DOOR, _("请先登记门牌。"))
    require(use in {None, "", *DoorUse.values}, _("请从列表中选择。"))

    with transaction.atomic():
        Place.objects.select_for_update(no_key=True).get(pk=door.pk)  # so that two workers cannot both create the row
        dwelling = Dwelling.objects.filter(door=door).first() or Dwelling(door=door)
        if use is not None:
            dwelling.use = use
        if owner is not None:
            dwelling.owner = _get_or_create_owner(dwelling, owner, owner_phone, by=by, now=now, by_hand=by_hand)
        dwelling.corrected_by_hand = by_hand
        dwelling.save()
    return dwelling


def restore_dwelling(*, dwelling: Dwelling, values: Mapping[str, Any] | None, by: Viewer, now: datetime) -> None:
    """Give a door the use and owner that it had before an import, or with no values remove them.

    A guest whom only this door made known is deleted.
    """
    require_permission_at(by, "people.edit", dwelling.door.path)
    owner_id = values.get("owner_id") if values else None
    require(owner_id is None or Person.records.filter(pk=owner_id).exists(), _("原房东已被删除。"))

    with transaction.atomic():
        # The owner that the import set is read before the row is restored. It is None unless that owner is a guest.
        imported_guest = guests.list_guests().filter(pk=dwelling.owner_id).first() if dwelling.owner_id else None
        if values is None:
            dwelling.delete()
        else:
            Dwelling.objects.filter(pk=dwelling.pk).update(**values)
        if imported_guest and not find_referenced_rows([imported_guest]):
            imported_guest.delete()
