"""Correction of the date on which a brief was answered."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import date
from operator import attrgetter
from typing import Any

from django.utils.translation import gettext_lazy as _

from mulin.apps.reports.models import Brief
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.records.day_corrections import CorrectableDateSource, list_entry_dates, register
from mulin.core.records.writing import RegisterWriter, load_thread_entries
from mulin.core.refusals import require


def _on_answer_date_corrected(brief: Brief, _was: Mapping[str, Any], writer: RegisterWriter) -> None:
    """Copy the corrected date from the register entry of the answer to the brief.

    `correct_record_dates` calls this after it has refused a date in the future and queued the correction in `writer`.
    The entries that `writer` lists therefore hold the corrected date already.
    """
    answer_entry = next(entry for entry in writer.list_thread_entries(brief.thread) if entry.verb == "brief_answered")
    brief.answered_on = date.fromisoformat(answer_entry.payload["on"])
    published_on = to_local_date(brief.published_at or writer.now)
    require(published_on <= brief.answered_on, _("答复日期不能早于公布日期，也不能晚于今天。"))
    brief.save(update_fields=["answered_on"])


register(
    Brief,
    CorrectableDateSource(
        may_correct=lambda brief, by: gate.has_permission(by, "write", brief),
        list_days=lambda brief: list_entry_dates(
            load_thread_entries(brief.thread), {"brief_answered": ("on", _("答复日期"))}
        ),
        follow=_on_answer_date_corrected,
        thread=attrgetter("thread"),
    ),
)
