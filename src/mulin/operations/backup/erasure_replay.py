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
from mulin.core.db.labels import ABSORBED, get_model_by_stored_label, get_stored_label
from mulin.core.gate import Grant, Viewer
from mulin.core.people.models import Person
from mulin.core.people.traces.removal import erase_person_again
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

    The register records the erasure of these texts and files, as it did the first time. What cannot be erased again
    is reported by a message added to `wrong`.
    """
    count = _erase_people(keys, now, wrong)
    count += _reapply_personal_text_erasures(keys, now)
    count += _erase_attachments(keys, now)
    count += _delete_rows_erased_since_backup(keys, wrong)
    count += _clear_fields_emptied_since_backup(keys)

    # A set holds no search index, or an outdated one, and the index does not follow deleted rows by itself.
    search.rebuild_search_index()
    vacuum.optimize_fts_tables()
    vacuum.checkpoint_database_wal()
    return count


def _find_erased_uuids(model: Any, keys: KeysFile) -> set[UUID]:
    """Return the uuids of a model's restored rows that the keys file no longer lists."""
    listed_uuids = keys.living.get(get_stored_label(model))
    if listed_uuids is None:  # the keys file says nothing about this model
        return set()

    absorbed_uuids = keys.living.get(ABSORBED.get(model._meta.label, ""), set())
    return set(model._base_manager.values_list("uuid", flat=True)) - listed_uuids - absorbed_uuids


def _fetch_rows_by_uuids(rows: QuerySet[Any], uuids: set[UUID]) -> Iterator[Any]:
    """Yield the rows with the given uuids, querying in batches."""
    sorted_uuids = sorted(uuids)
    for start in range(0, len(sorted_uuids), BATCH):
        yield from rows.filter(uuid__in=sorted_uuids[start : start + BATCH])


def _erase_people(keys: KeysFile, now: datetime, wrong: list[str]) -> int:
    """Erase every person that the keys file no longer lists, as if on the person's own request."""
    erased_uuids = _find_erased_uuids(Person, keys)
    for person in _fetch_rows_by_uuids(Person.with_guests.all(), erased_uuids):
        try:
            erase_person_again(person, keys.traces.get(str(person.uuid), ()), by=SYSTEM_VIEWER, now=now)
        except Refusal as refusal:
            wrong.append(
                f"居民登记 {person.uuid}:{refusal} "
                "This person was erased after the backup, but could not be erased again."
            )
    return len(erased_uuids)


def _erase_attachments(keys: KeysFile, now: datetime) -> int:
    """Erase attachments deleted since the backup, oldest first, so photos go before newspapers showing them."""
    erased_uuids = _find_erased_uuids(Attachment, keys)
    erased_attachments = _fetch_rows_by_uuids(Attachment.objects.select_related("thread"), erased_uuids)
    for attachment in sorted(erased_attachments, key=lambda attachment: attachment.pk):
        attachments.delete_attachment(attachment, by=SYSTEM_VIEWER, now=now)
    return len(erased_uuids)


def _repeat_withdrawals(keys: KeysFile, keyless_uuids: set[UUID], now: datetime) -> list[Voice]:
    """Withdraw the reports that were withdrawn since the backup, forgetting words whose key is gone; return them."""
    active_voices = Voice.objects.exclude(state=Voice.State.WITHDRAWN)
    withdrawn_uuids = sorted(set(active_voices.values_list("uuid", flat=True)) & keys.withdrawn)
    withdrawn_voices = [active_voices.select_related("thread", "words").get(uuid=uuid) for uuid in withdrawn_uuids]
    for voice in withdrawn_voices:
        intake.withdraw_voice(
            number=voice.thread.number, by=SYSTEM_VIEWER, now=now, forget=voice.words.uuid in keyless_uuids
        )
    return withdrawn_voices


def _reapply_personal_text_erasures(keys: KeysFile, now: datetime) -> int:
    """Repeat the withdrawals of reports and the erasures of personal texts; return the number of items.

    Each personal text (`Sealed`) has its own key, which is deleted when the text is erased. A restore takes the texts
    from the backup, but their keys from the newest keys file. A text that has no key and is not marked as erased
    (`shredded_at`) was therefore erased after the backup was made.
    """
    uuids_with_key = set(SealKey.objects.values_list("sealed__uuid", flat=True))
    keyless_uuids = set(Sealed.objects.filter(shredded_at=None).values_list("uuid", flat=True)) - uuids_with_key

    withdrawn_voices = _repeat_withdrawals(keys, keyless_uuids, now)  # this erases some of the keyless texts
    _erase_remaining_texts(keyless_uuids, now)

    # A report that was withdrawn and lost its text counts once, as one of the keyless texts.
    withdrawals_that_kept_text = sum(voice.words.uuid not in keyless_uuids for voice in withdrawn_voices)
    return len(keyless_uuids) + withdrawals_that_kept_text


def _erase_remaining_texts(uuids: set[UUID], now: datetime) -> None:
    """Erase those of the given personal texts that are not marked as erased yet, and record that in the register."""
    texts_to_erase = {
        sealed_text.uuid: sealed_text
        for sealed_text in _fetch_rows_by_uuids(Sealed.objects.filter(shredded_at=None), uuids)
    }
    with write_to_register(by=SYSTEM_VIEWER, now=now) as writer:
        for thread, text_uuids in _group_personal_texts_by_thread(set(texts_to_erase)).items():
            writer.add_entry(thread, "redacted", {"sealed": sorted(str(uuid) for uuid in text_uuids)})
        for sealed_text in texts_to_erase.values():
            erase_sealed_text(sealed_text, now=now)


def _group_personal_texts_by_thread(uuids: set[UUID]) -> dict[Thread, set[UUID]]:
    """Group the uuids of erasable personal texts by the threads whose register entries refer to them."""
    uuids_by_thread: dict[Thread, set[UUID]] = {}
    if not uuids:
        return uuids_by_thread

    # A payload refers to a personal text by a value of the form {"sealed": uuid}.
    for entry in Entry.objects.filter(payload__contains='"sealed":"').select_related("thread").iterator():
        for value in json.loads(entry.payload).values():
            text_uuid = value.get("sealed") if isinstance(value, dict) else None
            if isinstance(text_uuid, str) and UUID(text_uuid) in uuids:
                uuids_by_thread.setdefault(entry.thread, set()).add(UUID(text_uuid))

    return uuids_by_thread


def _delete_rows_erased_since_backup(keys: KeysFile, wrong: list[str]) -> int:
    """Delete rows that the keys file no longer lists, retrying protected rows after their dependants are gone."""
    uuids_by_model: dict[Any, set[UUID]] = {}
    for model in rolled():  # the erasable models whose surviving rows the keys file lists
        erased_uuids = _find_erased_uuids(model, keys)
        if erased_uuids:
            uuids_by_model[model] = erased_uuids

    count = sum(len(uuids) for uuids in uuids_by_model.values())
    made_progress = True
    while uuids_by_model and made_progress:
        made_progress = False
        for model in list(uuids_by_model):
            if _try_delete_rows(model, uuids_by_model[model]):
                del uuids_by_model[model]
                made_progress = True

    wrong += [
        f"{model._meta.label}:{len(uuids)} 行已删除的数据未能再次删除。 Erased rows could not be erased again."
        for model, uuids in uuids_by_model.items()
    ]
    return count


def _try_delete_rows(model: Any, uuids: set[UUID]) -> bool:
    """Delete rows by uuid; return False and delete none if a foreign key protects any of them."""
    sorted_uuids = sorted(uuids)
    try:
        with transaction.atomic():
            for start in range(0, len(sorted_uuids), BATCH):
                rows = model._base_manager.filter(uuid__in=sorted_uuids[start : start + BATCH])
                rows.delete()
    except ProtectedError:
        return False

    return True


def _clear_fields_emptied_since_backup(keys: KeysFile) -> int:
    """Blank the personal fields that were emptied since the backup."""
    count = 0
    for field_label, emptied_uuids in keys.emptied.items():
        label, _, field_name = field_label.rpartition(".")
        rows: Any = get_model_by_stored_label(label)._base_manager
        is_nullable = rows.model._meta.get_field(field_name).null
        empty_value = {field_name: None if is_nullable else ""}
        filled_uuids = [
            uuid for uuid in rows.exclude(**empty_value).values_list("uuid", flat=True) if uuid in emptied_uuids
        ]
        for start in range(0, len(filled_uuids), BATCH):
            count += rows.filter(uuid__in=filled_uuids[start : start + BATCH]).update(**empty_value)

    return count
