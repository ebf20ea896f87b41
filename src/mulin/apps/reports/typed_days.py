"""Correction of the date on which a brief was answered."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import date
from operator import attrgetter
from typing import Any

from django.utils.translation import gettext_lazy as _

from mulin.apps.reports.models import Brief
from mulin.core import gate
from mulin.core.records.day_corrections import (
    Source,
    list_entry_days,
    register,
)
from mulin.core.records.days import local_day
from mulin.core.records.writing import Writer, lines_of
from mulin.core.refusals import need


def _follow(brief: Brief, _was: Mapping[str, Any], writer: Writer) -> None:
    answered = next(line for line in writer.list_thread_entries(brief.thread) if line.verb == "brief_answered")
    brief.answered_on = date.fromisoformat(answered.payload["on"])
    published = local_day(brief.published_at or writer.now)
    need(published <= brief.answered_on, _("答复日期不能早于公布日期，也不能晚于今天。"))
    brief.save(update_fields=["answered_on"])


register(
    Brief,
    Source(
        may_correct=lambda brief, by: gate.may(by, "write", brief),
        list_days=lambda brief: list_entry_days(lines_of(brief.thread), {"brief_answered": ("on", _("答复日期"))}),
        follow=_follow,
        thread=attrgetter("thread"),
    ),
)
