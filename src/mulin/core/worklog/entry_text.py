"""The sentence of the register entry that a write-up adds to a meeting's or an activity's thread."""

from __future__ import annotations

from django.utils.translation import gettext as _

from mulin.core.records import entry_text
from mulin.core.records.writing import EntryData

WRITTEN_UP = "written_up"


def _describe_writeup_entry(_entry: EntryData) -> tuple[str, str]:
    return _("已整理工作台账"), ""


def register_entry_text() -> None:
    entry_text.register_entry_type(WRITTEN_UP, _describe_writeup_entry)
