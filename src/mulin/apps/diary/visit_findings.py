"""What the log of visits prints of a worker's notes: only those that she shared with her colleagues."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any
from uuid import UUID

from mulin.apps.diary.models import DiaryEntry, format_stored_result
from mulin.apps.diary.policies import SHARED
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.people.models import ContactRecord


def map_note_findings(contacts: Sequence[ContactRecord], viewer: Viewer, **_signal: Any) -> dict[UUID, str]:
    """Return the words of each shared note that says more than its result."""
    notes = DiaryEntry.objects.filter(uuid__in={contact.source_uuid for contact in contacts})
    rows = gate.filter_visible(notes, viewer, SHARED).values_list("uuid", "text", "visit_result")
    return {uuid: " ".join(text.split()) for uuid, text, result in rows if text != format_stored_result(result)}
