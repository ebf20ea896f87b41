"""The tab of 通知居民 with the messages that workers have passed on, where their day is corrected."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import timedelta
from functools import partial
from typing import Any

from django.db import transaction
from django.http import HttpResponse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.core.dates import to_local_date
from mulin.core.notifications import direct_recipients
from mulin.core.notifications.forms import ResidentsToldForm
from mulin.core.notifications.models import Notification
from mulin.core.notifications.policies import build_worker_scope_filter
from mulin.core.notifications.queries import resolve_contacts_by_number
from mulin.core.records.day_corrections import correct_record_dates, describe_date_correction, mark_late_entry
from mulin.core.records.models import DayCorrection
from mulin.core.refusals import require
from mulin.core.web.pages import Request
from mulin.core.workbench import Action, BulkAction, Cell, Column, Listing, ListTab, SearchFilter, serve_list

_LISTED_TIME = timedelta(days=90)


def _add_names_and_corrections(messages: list[Any]) -> list[Any]:
    contacts = resolve_contacts_by_number(messages, [message.number for message in messages])
    records = {message.pk: f"{Notification._meta.label_lower}:{message.pk}" for message in messages}
    corrections = DayCorrection.objects.filter(record__in=records.values()).order_by("pk")
    notes = {row.record: describe_date_correction(row.label, row.was, row.value) for row in corrections}

    for message in messages:
        message.recipient = contacts[message.number].name if message.number in contacts else ""
        message.correction = notes.get(records[message.pk], "")
    return messages


def _build_message_cell(message: Any) -> Cell:
    number = message.about if message.app == direct_recipients.APP else message.number
    return Cell(message.recipient, note=f"{message.text} {number}")


def _build_day_cell(message: Any) -> Cell:
    note = mark_late_entry(message.correction, message.done_at, message.done_recorded_at)
    return Cell(to_local_date(message.done_at), note=note)


def _build_correction_action(request: Request, messages: Sequence[Notification]) -> Action:
    def correct_days(form: ResidentsToldForm) -> None:
        day = form.cleaned_data["on"]
        wrong_messages = [message for message in messages if message.done_at and to_local_date(message.done_at) != day]
        require(wrong_messages, _("内容没有变化。"))

        with transaction.atomic():
            for message in wrong_messages:
                correct_record_dates(row=message, days={"told_on": day}, by=request.viewer, now=timezone.now())

    note = _("所选消息的通知日期均改为这一天，更正前后的记录均会保留。")
    return Action(_("更正日期"), correct_days, ResidentsToldForm, note=note, success=_("日期已更正。"))


def serve_told_list(request: Request, tabs: Sequence[ListTab]) -> HttpResponse:
    """List the recent messages that were passed on in the viewer's places, latest first."""
    messages = Notification.objects.filter(
        build_worker_scope_filter(request.viewer),
        outcome=Notification.Outcome.TOLD,
        done_at__gte=timezone.now() - _LISTED_TIME,
    )
    listing = Listing(
        title=_("通知居民"),
        subtitle=_("近 90 天已通知的消息"),
        rows=messages.order_by("-done_at", "-pk"),
        prepare=_add_names_and_corrections,
        views=tabs,
        filters=[SearchFilter(_("内容或编号"), ["text", "number", "about"])],
        columns=[
            Column(_("居民和通知内容"), _build_message_cell),
            Column(_("通知日期"), _build_day_cell, sort="done_at"),
        ],
        key="uuid",
        bulk={"day": BulkAction(_("更正日期"), partial(_build_correction_action, request), icon="calendar-days")},
        export=None,
    )
    return serve_list(request, listing)
