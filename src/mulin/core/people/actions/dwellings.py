"""Actions that record a door's use and its owner (房东). They write no register entry (personal data)."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, datetime

from django.db import transaction
from django.db.models import Q
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.people import guests, journal
from mulin.core.people.guests import GuestDetails
from mulin.core.people.journal import acts, order
from mulin.core.people.journal.dwellings import write_old_value
from mulin.core.people.matching.doubles import list_records_with_name_and_phone
from mulin.core.people.matching.mention import Mention
from mulin.core.people.matching.resolver import Scope, resolve_mention
from mulin.core.people.models import DwellingChange, Edit, Person
from mulin.core.people.models.residence import Dwelling
from mulin.core.people.rules import phone as phones
from mulin.core.people.rules.choices import DoorUse
from mulin.core.people.rules.presence import has_departed, require_present
from mulin.core.places.models import Kind, Place
from mulin.core.places.normalization import build_name_key
from mulin.core.places.permission import require_permission_at
from mulin.core.places.queries import get_community_path
from mulin.core.records.day_corrections import record_date_correction
from mulin.core.records.references import find_referenced_rows
from mulin.core.refusals import Changed, require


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
        require_present(owner, on=journal.get_open_edit().day, by=by)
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

    with journal.record_edit(Edit.Source.FORM, by=by, now=now) as edit:
        edit.watch_doors([door.pk])
        dwelling = Dwelling.objects.filter(door=door).first() or Dwelling(door=door)
        if use is not None:
            dwelling.use = use
        if owner is not None:
            dwelling.owner = _get_or_create_owner(dwelling, owner, owner_phone, by=by, now=now, by_hand=by_hand)
        dwelling.corrected_by_hand = by_hand
        dwelling.save()
    return dwelling


def _delete_unused_guest(person_id: int | None, since: datetime | None = None) -> None:
    """Delete a guest whom only a mistaken entry as an owner made known, unless she was there before `since`."""
    guest = guests.list_guests().filter(pk=person_id).first() if person_id else None
    if guest is None or (since and guest.added_at and guest.added_at < since):
        return

    ownerships = DwellingChange.objects.filter(Q(old_owner=guest) | Q(new_owner=guest), undone=None)
    if not ownerships.exists() and not find_referenced_rows([guest]):
        guest.delete()


def delete_imported_dwelling(*, dwelling: Dwelling, by: Viewer) -> None:
    """Remove, with their history, the use and the owner of a door that had neither before an import."""
    require_permission_at(by, "people.edit", dwelling.door.path)

    with transaction.atomic():
        dwelling.delete()
        _delete_unused_guest(dwelling.owner_id)


def undo_dwelling_changes(*, changes: Sequence[DwellingChange], by: Viewer, now: datetime) -> dict[int, str]:
    """Undo changes of flats one by one, as if they had never happened; return why the others stay, by key."""
    rows = DwellingChange.objects.filter(pk__in=[change.pk for change in changes])
    paths_by_door = dict(rows.values_list("dwelling__door", "dwelling__door__path"))
    for path in paths_by_door.values():
        require_permission_at(by, "people.edit", path)

    reasons = {}
    with journal.record_edit(Edit.Source.UNDO, by=by, now=now) as edit:
        edit.watch_doors(paths_by_door)
        for change in rows.filter(undone=None).select_related("edit", "dwelling").order_by("-pk"):
            others = list(change.dwelling.changes.filter(undone=None).exclude(edit=change.edit_id))
            if obstacle := acts.find_dwelling_obstacle(change, others):
                reasons[change.pk] = obstacle
                continue

            edit.mark_dwelling_change_undone(change)
            _take_back_change(change, is_last=all(other.pk < change.pk for other in others))
    return reasons


def _take_back_change(change: DwellingChange, *, is_last: bool) -> None:
    if successor := order.find_overtaking_change(change):
        order.copy_old_value(change, successor)
        successor.save()
    else:
        write_old_value(change)
        if is_last:
            Dwelling.objects.filter(pk=change.dwelling_id).update(corrected_by_hand=change.was_corrected_by_hand)

    _delete_unused_guest(change.new_owner_id, since=change.edit.at)


def correct_dwelling_change_day(*, change: DwellingChange, on: date, by: Viewer, now: datetime) -> None:
    """Correct the day of what one act changed about a flat."""
    door = change.dwelling.door
    require_permission_at(by, "people.edit", door.path)

    with journal.record_edit(Edit.Source.FORM, by=by, now=now, on=on) as edit:
        edit.watch_doors([door.pk])
        changes = list(acts.select_dwelling_changes_of_act(change).filter(on=change.on, on__isnull=False))
        if change not in changes:
            raise Changed(_("日期已被修改，请查看最新记录后再更正。"))

        for other in changes:
            order.require_day_between_neighbours(other, on)
            order.bound_undated_changes(order.select_history(other), on, before=other)
            DwellingChange.objects.filter(pk=other.pk).update(on=on, day_unknown=False)

        known_day = None if change.day_unknown else change.on
        record_date_correction(change.dwelling, gettext_noop("变动日期"), known_day, on, ref=by.ref, now=now)
