"""Storing the consents, delegations and flats in a full export's column 档案记录, and taking them back."""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from datetime import datetime
from typing import Any, NamedTuple

from django.utils.translation import gettext as _

from mulin.core.gate import Viewer
from mulin.core.imports.journal import ImportJournal
from mulin.core.imports.plan import ImportRow, Wrong
from mulin.core.imports.roll.person_columns import PersonRowParser
from mulin.core.imports.roll.person_records import (
    RECORD_TYPES,
    Link,
    PersonReference,
    RecordType,
    build_person_reference,
    describe_link,
    parse_person_records,
)
from mulin.core.imports.roll.record_columns import OWNED_DOORS, RECORDS
from mulin.core.imports.undo import handlers
from mulin.core.imports.undo.handlers import UndoHandler
from mulin.core.people.actions.consents import find_later_withdrawal
from mulin.core.people.actions.mark_kinds import retire_kind_with_marks
from mulin.core.people.journal import get_open_edit
from mulin.core.people.models import SENSITIVE, Consent, Different, Mark, MarkKind, Person
from mulin.core.people.models.residence import Dwelling
from mulin.core.places.normalization import build_name_key
from mulin.core.places.permission import require_permission_at
from mulin.core.places.queries import get_community_path

BATCH = 500


class PendingRecords(NamedTuple):
    """What a row's cell adds; `person_id` is None for a person whom the row creates."""

    line: int
    person_id: int | None
    community_path: str
    links: list[Link]
    door_paths: list[str]
    is_change: bool


class RecordChanges:
    """The records that an import adds. It changes none that is stored."""

    def __init__(self, parser: PersonRowParser, *, by: Viewer, now: datetime) -> None:
        self._parser = parser
        self._by = by
        self._now = now
        self._pending: list[PendingRecords] = []

    def plan_row(self, row: ImportRow, name: str, path: str, person_id: int | None) -> PendingRecords | None:
        """Return what a row adds to the person at this path, or refuse the row; nothing is queued yet."""
        if not row.text(RECORDS):
            return None

        links = parse_person_records(row.text(RECORDS)).links
        for link in links:
            if any(isinstance(value, datetime) and value > self._now for value in link.values.values()):
                raise Wrong("name", _("“档案记录”中的时间晚于现在，请核对。"))

        door_paths = json.loads(row.text(OWNED_DOORS) or "[]")
        pending = PendingRecords(row.line, person_id, get_community_path(path), links, door_paths, is_change=False)
        if person_id is None:
            return pending

        changes = [self._parser.place_index.by_path[door_path].title for door_path in door_paths]
        for link, record in self._build_records(pending, person_id):
            if isinstance(record, Consent):
                _require_withdrawal_on_record(record)
            if not _is_stored(link.type, record):
                changes.append(describe_link(link))
        if changes:
            self._parser.require_edit_at(path)
            row.note_change(name, _("同意、委托和名下房屋"), "", _("、").join(changes))
        return pending._replace(is_change=bool(changes))

    def accept_row(self, pending: PendingRecords | None, outcome: str) -> str:
        """Queue the records of a row that has proved valid, and return the row's outcome with them."""
        if pending is None:
            return outcome
        self._pending.append(pending)
        return "changed" if pending.is_change else outcome

    def _find_person_id(self, reference: PersonReference, community_path: str, own_id: int) -> int | None:
        namesakes = Person.with_guests.filter(
            name_key=build_name_key(reference.name), place_path__startswith=community_path
        )
        people = [
            person
            for person in namesakes.exclude(pk=own_id).select_related("place")
            if build_person_reference(person) == reference and self._parser.may_edit_at(person.place_path)
        ]
        return people[0].pk if len(people) == 1 else None

    def _build_records(self, pending: PendingRecords, own_id: int) -> Iterator[tuple[Link, Any]]:
        """Yield the links whose people are all registered by now, each with its unsaved row."""
        for link in pending.links:
            ids = {
                f"{name}_id": self._find_person_id(reference, pending.community_path, own_id) if reference else own_id
                for name, reference in link.people.items()
            }
            if None in ids.values():
                continue

            record = link.type.model(**ids, **link.values)
            if isinstance(record, Different):
                record.one_id, record.other_id = sorted((record.one_id, record.other_id))
                record.said_at = self._now
                record.said_by = self._by.ref
            else:
                record.recorded_by = self._by.ref
            if isinstance(record, Consent):
                record.recorded_at = self._now
            yield link, record

    def write(self, journal: ImportJournal, new_ids: Mapping[int, int]) -> None:
        """Save the records; `new_ids` are the keys of the new people, by line."""
        records_by_model: dict[Any, dict[tuple[Any, ...], Any]] = defaultdict(dict)
        created_ids = set(new_ids.values())
        for pending in self._pending:
            own_id = pending.person_id or new_ids[pending.line]
            self._write_owner(own_id, pending.door_paths, journal)

            for link, record in self._build_records(pending, own_id):
                if pending.person_id and _is_stored(link.type, record):
                    continue
                if isinstance(record, Consent) and record.person_id not in created_ids and not record.withdrawn_at:
                    _apply_later_withdrawal(record)
                identity = tuple(_get_identity(link.type, record).values())
                records_by_model[link.type.model][identity] = record

        for model, records in records_by_model.items():
            journal.track_created(model.objects.bulk_create(records.values(), batch_size=BATCH))

    def _write_owner(self, person_id: int, door_paths: Sequence[str], journal: ImportJournal) -> None:
        """Store an owner without the question whether she is present: a flat stays hers when she leaves or dies."""
        for path in door_paths:
            door = self._parser.place_index.by_path[path]
            get_open_edit().watch_doors([door.pk])
            dwelling, is_new = Dwelling.objects.get_or_create(door=door)
            if is_new:
                journal.track_created([dwelling])
            Dwelling.objects.filter(pk=dwelling.pk, owner=None).update(owner=person_id)


def _apply_later_withdrawal(consent: Consent) -> None:
    if withdrawal := find_later_withdrawal(consent.person, consent.purpose, "", consent.given_at):
        consent.withdrawn_at = withdrawal.withdrawn_at
        consent.withdrawn_on = withdrawal.withdrawn_on


def _get_identity(record_type: RecordType, record: Any) -> dict[str, Any]:
    return {name: getattr(record, name) for name in record_type.identity}


def _is_stored(record_type: RecordType, record: Any) -> bool:
    return bool(record_type.model.objects.filter(**_get_identity(record_type, record)).exists())


def _require_withdrawal_on_record(listed: Consent) -> None:
    """Refuse a withdrawal of a consent that stands here: it takes down texts and photos, which no undo brings back."""
    if listed.withdrawn_at is None:
        return

    consents = Consent.objects.filter(person=listed.person_id, purpose=listed.purpose, subject="")
    ends_standing_consent = consents.filter(withdrawn_at=None, given_at__lte=listed.withdrawn_at).exists()
    if ends_standing_consent and not consents.filter(withdrawn_at=listed.withdrawn_at).exists():
        message = _("名单显示本人已撤回“%(purpose)s”，请先在居民档案中登记撤回。")
        raise Wrong("name", message % {"purpose": listed.get_purpose_display()})


def _remove_imported_records(rows: Sequence[Any], by: Viewer, _now: datetime) -> dict[int, str]:
    model = type(rows[0])
    record_type = next(record_type for record_type in RECORD_TYPES if record_type.model is model)
    first_person, _other_person = record_type.people

    records = model.objects.filter(pk__in=[row.pk for row in rows])
    for path in records.values_list(f"{first_person}__place_path", flat=True).distinct():
        require_permission_at(by, "people.edit", path)
    records.delete()
    return {}


def _remove_imported_kinds(rows: Sequence[MarkKind], by: Viewer, now: datetime) -> dict[int, str]:
    reasons_by_pk = {}
    for kind in rows:
        require_permission_at(by, SENSITIVE, kind.place_path)
        if Mark.objects.filter(kind=kind.code).exists():
            reasons_by_pk[kind.pk] = "people.Mark"
        elif kind.retired_at is None:
            retire_kind_with_marks(kind, now)
    return reasons_by_pk


def register_record_undo() -> None:
    """Register how imported records and own columns are taken back."""
    for record_type in RECORD_TYPES:
        handlers.register(record_type.model._meta.label, UndoHandler(_remove_imported_records))
    # A secretary's review since the import is no reason to keep a column.
    handlers.register("people.MarkKind", UndoHandler(_remove_imported_kinds, checks_itself=True))
