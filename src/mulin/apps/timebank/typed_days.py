"""Correcting the days of a request or offer of help, of an application, and of an objection and its answer."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import Any

from django.utils.translation import gettext_lazy as _

from mulin.apps.timebank.actions.accounts import MANAGE_HOURS_PERMISSION
from mulin.apps.timebank.actions.objections import get_help_start
from mulin.apps.timebank.models import Application, Help
from mulin.core import gate
from mulin.core.records.act_days import compute_act_moment, require_day_since
from mulin.core.records.day_corrections import CorrectableDate, CorrectableDateSource, register
from mulin.core.records.writing import RegisterWriter


def _list_asking_time(row: Application | Help) -> list[CorrectableDate]:
    if isinstance(row, Help) and not row.was_asked_for:
        return []
    return [CorrectableDate("asked_at", _("申请时间"), row.asked_at, typed_at=row.ask_recorded_at or row.asked_at)]


def _save_asking_time(row: Application | Help, was: Mapping[str, Any], _writer: RegisterWriter) -> None:
    row.ask_recorded_at = row.ask_recorded_at or was["asked_at"]
    row.save(update_fields=["asked_at", "ask_recorded_at"])


def _list_help_days(row: Help) -> Iterator[CorrectableDate]:
    yield from _list_asking_time(row)
    if row.objection and row.objected_on:
        yield CorrectableDate("objected_on", _("收到异议的日期"), row.objected_on, typed_at=row.objection_recorded_at)
    if row.answer and row.answered_on:
        yield CorrectableDate("answered_on", _("答复日期"), row.answered_on, typed_at=row.answer_recorded_at)


def _save_help_days(row: Help, was: Mapping[str, Any], writer: RegisterWriter) -> None:
    if "asked_at" in was:
        _save_asking_time(row, was, writer)
    if was.keys() == {"asked_at"}:
        return

    objected_at = get_help_start(row)
    if row.objected_on:
        objected_at = compute_act_moment(row.objected_on, since=objected_at, now=writer.now)
    if row.objected_at:
        row.objected_at = objected_at
    if row.answer:
        require_day_since(row.answered_on, objected_at, writer.now)
    row.save(update_fields=["objected_at", "objected_on", "answered_on"])


_source = CorrectableDateSource(
    may_correct=lambda row, by: gate.has_permission(by, MANAGE_HOURS_PERMISSION, row),
    list_days=_list_asking_time,
    follow=_save_asking_time,
)
register(Application, _source)
register(Help, replace(_source, list_days=_list_help_days, follow=_save_help_days))
