"""Correction of the day on which a resident made a data request."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import timedelta
from operator import attrgetter
from typing import Any

from django.utils.translation import gettext_lazy as _

from mulin.core.dates import to_local_date
from mulin.core.people.actions.data_requests import ANSWER_DAYS
from mulin.core.people.models import DataRequest
from mulin.core.records.day_corrections import CorrectableDate, CorrectableDateSource, register
from mulin.core.records.writing import RegisterWriter


def _list_request_days(request: DataRequest) -> list[CorrectableDate]:
    if request.channel == DataRequest.Channel.CARD:  # the resident sent it herself, and nobody typed a day
        return []
    return [CorrectableDate("asked_at", _("申请日期"), request.asked_at, typed_at=request.thread.opened_at)]


def _apply_date_correction(request: DataRequest, _was: Mapping[str, Any], _writer: RegisterWriter) -> None:
    request.due_on = to_local_date(request.asked_at) + timedelta(days=ANSWER_DAYS)
    request.save(update_fields=["asked_at", "due_on"])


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
