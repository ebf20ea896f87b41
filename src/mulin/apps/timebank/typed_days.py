"""Correcting the day on which a redemption, another request or offer of help, or an application was made."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from django.utils.translation import gettext_lazy as _

from mulin.apps.timebank.actions.accounts import MANAGE_HOURS_PERMISSION
from mulin.apps.timebank.models import Application, Help
from mulin.core import gate
from mulin.core.records.day_corrections import CorrectableDate, CorrectableDateSource, register
from mulin.core.records.writing import RegisterWriter


def _list_asking_time(row: Application | Help) -> list[CorrectableDate]:
    if isinstance(row, Help) and not row.was_asked_for:
        return []
    return [CorrectableDate("asked_at", _("申请时间"), row.asked_at, typed_at=row.ask_recorded_at or row.asked_at)]


def _save_asking_time(row: Application | Help, was: Mapping[str, Any], _writer: RegisterWriter) -> None:
    row.ask_recorded_at = row.ask_recorded_at or was["asked_at"]
    row.save(update_fields=["asked_at", "ask_recorded_at"])


_source = CorrectableDateSource(
    may_correct=lambda row, by: gate.has_permission(by, MANAGE_HOURS_PERMISSION, row),
    list_days=_list_asking_time,
    follow=_save_asking_time,
)
register(Application, _source)
register(Help, _source)
