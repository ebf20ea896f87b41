"""Correction of the days on which a data request was made, answered and told."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime
from operator import attrgetter
from typing import Any

from django.utils.translation import gettext_lazy as _

from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM
from mulin.core.people.actions.data_requests import compute_answer_day
from mulin.core.people.models import DataRequest
from mulin.core.records.day_corrections import CorrectableDate, CorrectableDateSource, register
from mulin.core.records.writing import RegisterWriter, load_thread_entries
from mulin.core.refusals import require

_DATED_ANSWERS = ("rights.given", "rights.corrected", "rights.refused")  # an erasure happens when it is typed


def find_answer_typing_time(request: DataRequest) -> datetime | None:
    """Return when a data request's answer was typed; None if it has none, or none whose day could be named."""
    entries = load_thread_entries(request.thread)
    return next((entry.at for entry in entries if entry.verb in _DATED_ANSWERS), None)


def _list_request_days(request: DataRequest) -> list[CorrectableDate]:
    days = []
    if request.channel != DataRequest.Channel.CARD:  # with a card the resident sent it herself, and typed no day
        days.append(CorrectableDate("asked_at", _("申请日期"), request.asked_at, typed_at=request.thread.opened_at))
    if request.answered_at and (typed_at := find_answer_typing_time(request)):
        days.append(CorrectableDate("answered_at", _("答复日期"), request.answered_at, typed_at=typed_at))
    if request.told_at and request.told_by != SYSTEM.ref:
        days.append(CorrectableDate("told_at", _("告知日期"), request.told_at))
    return days


def _apply_date_correction(request: DataRequest, was: Mapping[str, Any], _writer: RegisterWriter) -> None:
    is_in_order = request.answered_at is None or to_local_date(request.asked_at) <= to_local_date(request.answered_at)
    require(is_in_order, _("答复日期不能早于申请日期。"))

    # What was told together with the answer moves with it.
    if request.told_at and request.told_at == was.get("answered_at") and "told_at" not in was:
        request.told_at = request.answered_at
    if request.told_at and request.answered_at:
        is_told_later = to_local_date(request.answered_at) <= to_local_date(request.told_at)
        require(is_told_later, _("告知日期不能早于答复日期。"))

    request.due_on = compute_answer_day(request.asked_at)
    request.save(update_fields=["asked_at", "answered_at", "told_at", "due_on"])


register(
    DataRequest,
    CorrectableDateSource(
        may_correct=lambda request, by: by.can("people.edit", request.place_path),
        list_days=_list_request_days,
        follow=_apply_date_correction,
        note=_("答复时限随申请日期重新计算。"),
        thread=attrgetter("thread"),
    ),
)
