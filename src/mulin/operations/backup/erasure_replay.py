"""Repeating, after a restore, the erasures made since the backup, as listed by the newest keys file."""

from __future__ import annotations

import json
from collections.abc import Iterator
from datetime import datetime
from typing import Any
from uuid import UUID

from django.db import transaction
from django.db.models import ProtectedError, QuerySet

from mulin.apps.voice.actions import intake
from mulin.apps.voice.models import Voice
from mulin.core.db.labels import get_model_by_stored_label, get_stored_label
from mulin.core.gate import Grant, Viewer
from mulin.core.people.erasure import erase_person
from mulin.core.people.models import Person
from mulin.core.records import attachments, search, vacuum
from mulin.core.records.models import Attachment, Entry, Sealed, SealKey, Thread
from mulin.core.records.sealed_texts import erase_sealed_text
from mulin.core.records.writing import write_to_register
from mulin.core.refusals import Refusal
from mulin.operations.backup.keys_file import KeysFile, rolled

SYSTEM_VIEWER = Viewer(ref="system", name="系统", grants=(Grant("voice.record"),))
BATCH = 500


def reapply_erasures_after_restore(keys: KeysFile, *, now: datetime, wrong: list[str]) -> int:
    """Repeat in a restored database all erasures made up to the keys file's date; return the number of items.

    The register records the erasure of these texts and files, as it did the first time.
    """
    count = _erase_people(keys, now, wrong)
    count += _reapply_personal_text_erasures(keys, now)
    count += _erase_attachments(keys, now)
    rows = _delete_rows_erased_since_backup(keys, wrong)
    count += rows + _clear_fields_emptied_since_backup(keys)
    if rows:  # the index does not follow deleted rows by itself
        search.rebuild_search_index()
    vacuum.optimize_fts_tables()
    vacuum.checkpoint_database_wal()
    return count


def _find_erased_uuids(model: Any, keys: KeysFile) -> set[UUID]:
    """Return the uuids of a model's restored rows that the keys file no longer lists."""
    living = keys.living.get(get_stored_label(model))
    return set() if living is None else set(model._base_manager.values_list("uuid", flat=True)) - living  # noqa: SLF001


def _fetch_rows_by_uuids(rows: QuerySet[Any], names: set[UUID]) -> Iterator[Any]:
    """Yield the rows with the given uuids, querying in batches."""
    listed = sorted(names)
    for start in range(0, len(listed), BATCH):
        yield from rows.filter(uuid__in=listed[start : start + BATCH])


def _erase_people(keys: KeysFile, now: datetime, wrong: list[str]) -> int:
    """Erase every person that the keys file no longer lists, as if on the person's own request."""
    gone = _find_erased_uuids(Person, keys)
    for person in _fetch_rows_by_uuids(Person.with_guests.all(), gone):
        try:
            erase_person(person=person, by=SYSTEM_VIEWER, now=now)
        except Refusal as no:
            wrong.append(f"居民登记 {person.uuid}:{no} Erased since, could not be erased again.")
    return len(gone)


def _erase_attachments(keys: KeysFile, now: datetime) -> int:
    """Erase attachments deleted since the backup, oldest first, so photos go before newspapers showing them."""
    gone = _find_erased_uuids(Attachment, keys)
    rows = _fetch_rows_by_uuids(Attachment.objects.select_related("thread"), gone)
    for row in sorted(rows, key=lambda row: row.pk):
        attachments.delete_attachment(row, by=SYSTEM_VIEWER, now=now)
    return len(gone)


def _reapply_personal_text_erasures(keys: KeysFile, now: datetime) -> int:
    """Repeat withdrawals of reports, and erase personal texts whose key is gone but that are not marked erased."""
    known = set(SealKey.objects.values_list("sealed__uuid", flat=True))
    gone = set(Sealed.objects.filter(shredded_at=None).values_list("uuid", flat=True)) - known
    there = Voice.objects.exclude(state=Voice.State.WITHDRAWN)
    taken_back = sorted(set(there.values_list("uuid", flat=True)) & keys.withdrawn)
    withdrawn = [there.select_related("thread", "words").get(uuid=name) for name in taken_back]
    for voice in withdrawn:
        intake.withdraw_voice(number=voice.thread.number, by=SYSTEM_VIEWER, now=now, forget=voice.words.uuid in gone)
    silent = {row.uuid: row for row in _fetch_rows_by_uuids(Sealed.objects.filter(shredded_at=None), gone)}
    with write_to_register(by=SYSTEM_VIEWER, now=now) as writer:
        for thread, names in _group_personal_texts_by_thread(set(silent)).items():
            writer.add_entry(thread, "redacted", {"sealed": sorted(str(name) for name in names)})
        for row in silent.values():
            erase_sealed_text(row, now=now)
    return len(gone) + sum(voice.words.uuid not in gone for voice in withdrawn)


def _group_personal_texts_by_thread(names: set[UUID]) -> dict[Thread, set[UUID]]:
    """Group the uuids of erasable personal texts by the threads whose register entries refer to them."""
    found: dict[Thread, set[UUID]] = {}
    if not names:
        return found
    for row in Entry.objects.filter(payload__contains='"sealed":"').select_related("thread").iterator():
        for value in json.loads(row.payload).values():
            name = value.get("sealed") if isinstance(value, dict) else None
            if isinstance(name, str) and UUID(name) in names:
                found.setdefault(row.thread, set()).add(UUID(name))
    return found


def _delete_rows_erased_since_backup(keys: KeysFile, wrong: list[str]) -> int:
    """Delete rows that the keys file no longer lists, retrying protected rows after their dependants are gone."""
    left: dict[Any, set[UUID]] = {}
    for model in rolled():
        gone = _find_erased_uuids(model, keys)
        if gone:
            left[model] = gone
    count = sum(len(names) for names in left.values())
    moving = True
    while left and moving:
        moving = False
        for model in list(left):
            if _try_delete_rows(model, left[model]):
                del left[model]
                moving = True
    wrong += [
        f"{model._meta.label}:{len(names)} 行已删除的数据未能再次删除。 Erased rows could not be erased again."  # noqa: SLF001
        for model, names in left.items()
    ]
    return count


def _try_delete_rows(model: Any, names: set[UUID]) -> bool:
    """Delete rows by uuid; return False and delete none if a foreign key protects any of them."""
    listed = sorted(names)
    try:
        with transaction.atomic():
            for start in range(0, len(listed), BATCH):
                rows = model._base_manager.filter(uuid__in=listed[start : start + BATCH])  # noqa: SLF001
                rows.delete()
    except ProtectedError:
        return False
    return True


def _clear_fields_emptied_since_backup(keys: KeysFile) -> int:
    """Blank the personal fields that were emptied since the backup."""
    count = 0
    for field, names in keys.emptied.items():
        label, _, name = field.rpartition(".")
        rows: Any = get_model_by_stored_label(label)._base_manager  # noqa: SLF001
        empty = {name: None if rows.model._meta.get_field(name).null else ""}  # noqa: SLF001
        full = [one for one in rows.exclude(**empty).values_list("uuid", flat=True) if one in names]
        for start in range(0, len(full), BATCH):
            count += rows.filter(uuid__in=full[start : start + BATCH]).update(**empty)
    return count
