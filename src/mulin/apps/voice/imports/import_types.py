"""The import type of reports received elsewhere."""

from __future__ import annotations

from django.utils.translation import gettext_lazy

from mulin.apps.voice.imports import columns
from mulin.apps.voice.imports.hotline_times import read_handover_times
from mulin.apps.voice.imports.undo import register_undo_handlers
from mulin.apps.voice.imports.voices import (
    VoicesImport,
    ask_about_confidential_callers,
    ask_about_short_ticket_numbers,
    list_ticket_warnings,
    read_locations_of_their_day,
    read_ticket_replies,
    read_title_as_words,
)
from mulin.core.imports import registry
from mulin.core.imports.registry import ImportType
from mulin.core.spreadsheet import MOST_BYTES

VOICES = ImportType(
    code="voices",
    title=gettext_lazy("外部诉求"),
    verb="voice.record",
    fields=columns.VOICES,
    make=VoicesImport,
    statuses=columns.VOICE_STATUSES,
    column_steps=(read_title_as_words,),
    rank=80,
    batch=50,
    partly=True,  # invalid rows are skipped
    longest=MOST_BYTES,  # of a cell
    remarks=list_ticket_warnings,
    steps=(ask_about_confidential_callers, ask_about_short_ticket_numbers),
    last_steps=(read_ticket_replies, read_handover_times, read_locations_of_their_day),
    note=gettext_lazy("每行生成一条诉求，自动编号并计时。"),
    undo_note=gettext_lazy("诉求保留编号，记为“录入有误”。"),
)


def register_imports() -> None:
    """Register the import type and how to undo it."""
    registry.register(VOICES)
    register_undo_handlers()
