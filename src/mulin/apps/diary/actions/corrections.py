"""Changing who reads a note, and taking a note back. Neither writes a register entry."""

from __future__ import annotations

from datetime import datetime
from uuid import UUID

from django.db import transaction
from django.utils.translation import gettext as _

from mulin.apps.diary import rules
from mulin.apps.diary.actions.entries import lock_own_diary_entry
from mulin.apps.diary.actions.visit_contacts import update_entry_contacts
from mulin.apps.diary.models import DiaryEntry
from mulin.apps.diary.search import DIARY
from mulin.core.gate import Viewer
from mulin.core.people.note_parts import RetractedNote, note_retracted
from mulin.core.records import search
from mulin.core.refusals import require


def set_note_sharing(*, uuid: UUID, is_shared: bool, by: Viewer) -> None:
    with transaction.atomic():
        entry = lock_own_diary_entry(uuid, by=by)
        entry.is_shared = is_shared
        entry.save(update_fields=["is_shared"])


def can_delete_note(entry: DiaryEntry, now: datetime) -> bool:
    return rules.can_edit_entry_text(entry.received_at, now) or not entry.has_words


def require_note_deletable(entry: DiaryEntry, now: datetime) -> None:
    """Refuse to delete a note with words once it is a day old."""
    require(can_delete_note(entry, now), _("保存已超过一天，不能再修改，请使用补记。"))


def delete_note(*, uuid: UUID, by: Viewer, now: datetime) -> None:
    """Delete a note with its contacts, and reopen the tasks that it ended; a request that was made from it stays."""
    with transaction.atomic():
        entry = lock_own_diary_entry(uuid, by=by)
        require_note_deletable(entry, now)
        entry.visit_result = ""
        update_entry_contacts(entry, now)

        person_ids = list(entry.people.values_list("pk", flat=True))
        note = RetractedNote(person_ids=person_ids, saved_at=entry.received_at, is_deleted=True, now=now)
        note_retracted.send(sender=None, note=note)

        search.remove_from_search_index(DIARY, [entry.pk])
        entry.delete()
