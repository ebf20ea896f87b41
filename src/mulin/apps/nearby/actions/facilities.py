"""Opening, changing and closing facilities, and importing them from a map or a list."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, fields
from datetime import date, datetime, timedelta

from django.utils.translation import gettext as _

from mulin.apps.nearby.actions.map_thread import map_transaction
from mulin.apps.nearby.rules.facility_payload import build_facility_payload
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.places.actions import clean_place_name, validate_coordinates
from mulin.core.places.models import Facility, FormerHours, Need
from mulin.core.places.opening_hours_parser import parse_opening_hours
from mulin.core.places.optimistic_locking import compute_row_fingerprint
from mulin.core.places.permission import require_permission_at
from mulin.core.records import idempotency
from mulin.core.records.act_days import build_day_fact
from mulin.core.refusals import Changed, Refusal

MAP_EDIT_PERMISSION = "map.edit"
SPREADSHEET_KEY = "list"  # the key of every row from a spreadsheet; a row from a map has a key of its own


@dataclass(frozen=True)
class FacilityDetails:
    """The editable details of a facility; one that is not on the map yet has no coordinates."""

    need: str
    name: str
    place_path: str
    lat_e7: int | None
    lon_e7: int | None
    source: str
    name_en: str = ""
    phone: str = ""
    hours: str = ""
    capacity: int | None = None
    step_free: str = ""
    checked_on: date | None = None
    opened_on: date | None = None


EDITABLE_FIELDS = tuple(field.name for field in fields(FacilityDetails))


def compute_facility_version(facility: Facility) -> str:
    """Return a fingerprint of a facility's editable fields, for detecting concurrent edits."""
    return compute_row_fingerprint(facility, *EDITABLE_FIELDS)


def _apply_facility_details(details: FacilityDetails, facility: Facility) -> Facility:
    """Validate the details and copy them onto the facility, which is returned unsaved."""
    if not Need.objects.filter(code=details.need).exists():
        raise Refusal(_("请选择类别。"))
    if not details.source.strip():
        raise Refusal(_("请填写信息来源，如“现场查看”。"))

    validate_coordinates(details.lat_e7, details.lon_e7)
    for name in EDITABLE_FIELDS:
        setattr(facility, name, getattr(details, name))

    hours = parse_opening_hours(details.hours)
    facility.name = clean_place_name(details.name)
    facility.hours = hours.text if hours else ""
    return facility


def add_facility(*, said: FacilityDetails, by: Viewer, now: datetime, key: str = "") -> Facility:
    """Create a facility from the details `said` and record it in the register; `key` is the form's token."""
    require_permission_at(by, MAP_EDIT_PERMISSION, said.place_path)
    with map_transaction(said.place_path, by=by, now=now) as entry_writer:
        earlier_uuid = idempotency.claim_form_token(key, now=now)
        if earlier_uuid is not None:
            return Facility.objects.get(uuid=earlier_uuid)

        facility = _apply_facility_details(said, Facility(starts_on=to_local_date(now)))
        facility.save()
        entry_writer.add_entry("place_opened", **build_facility_payload(facility))
        idempotency.store_form_token_result(key, str(facility.uuid))

    return facility


def update_facility(
    *, facility: Facility, said: FacilityDetails, by: Viewer, now: datetime, based_on: str = ""
) -> Facility:
    """Update a facility to the details `said`; nothing is saved if nothing changed.

    `based_on` is the version that the editor saw, from `compute_facility_version`.
    """
    require_permission_at(by, MAP_EDIT_PERMISSION, facility.place_path)
    require_permission_at(by, MAP_EDIT_PERMISSION, said.place_path)
    with map_transaction(facility.place_path, by=by, now=now) as entry_writer:
        locked_facility = Facility.objects.select_for_update(no_key=True).get(pk=facility.pk)
        old_version = compute_facility_version(locked_facility)
        old_hours = locked_facility.hours
        if based_on and old_version != based_on:
            raise Changed(_("该地点已被他人修改。您填写的内容已保留，请核对最新内容后重新保存。"))

        _apply_facility_details(said, locked_facility)
        if compute_facility_version(locked_facility) != old_version:
            locked_facility.save()
            if locked_facility.hours != old_hours:
                FormerHours.objects.create(facility=locked_facility, hours=old_hours, replaced_at=now)
            entry_writer.add_entry("place_changed", **build_facility_payload(locked_facility))

    return locked_facility


def close_facility(*, facility: Facility, by: Viewer, now: datetime, on: date | None = None) -> None:
    """Close a facility as of today or `on` a day; a second call does nothing."""
    require_permission_at(by, MAP_EDIT_PERMISSION, facility.place_path)
    with map_transaction(facility.place_path, by=by, now=now) as entry_writer:
        locked_facility = Facility.objects.select_for_update(no_key=True).get(pk=facility.pk)
        if locked_facility.ends_on is None:
            # `ends_on` is the last valid day: the one before, but never before the first day.
            closed_on = on or to_local_date(now)
            locked_facility.ends_on = max(closed_on - timedelta(days=1), locked_facility.starts_on)
            locked_facility.save(update_fields=["ends_on"])
            entry_writer.add_entry("place_closed", **build_facility_payload(locked_facility), **build_day_fact(on, now))


def reopen_facility(*, facility: Facility, by: Viewer, now: datetime) -> None:
    """Undo the closing of a facility."""
    require_permission_at(by, MAP_EDIT_PERMISSION, facility.place_path)
    with map_transaction(facility.place_path, by=by, now=now) as entry_writer:
        locked_facility = Facility.objects.select_for_update(no_key=True).get(pk=facility.pk)
        if locked_facility.ends_on is not None:
            locked_facility.ends_on = None
            locked_facility.save(update_fields=["ends_on"])
            entry_writer.add_entry("place_opened", **build_facility_payload(locked_facility))


def import_facilities(*, rows: Sequence[Facility], source: str, place_path: str, by: Viewer, now: datetime) -> int:
    """Import facilities from a map or list, skipping known map keys, and return how many are new."""
    require_permission_at(by, MAP_EDIT_PERMISSION, place_path)
    with map_transaction(place_path, by=by, now=now) as entry_writer:
        known_keys = set(Facility.objects.exclude(key__in=("", SPREADSHEET_KEY)).values_list("key", flat=True))
        new_facilities = [facility for facility in rows if facility.key not in known_keys]
        Facility.objects.bulk_create(new_facilities, batch_size=500)
        if new_facilities:
            entry_writer.add_entry("places_read_in", count=len(new_facilities), source=source)
    return len(new_facilities)
