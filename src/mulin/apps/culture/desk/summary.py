"""Summing up a finished activity (活动总结), in the write-up form of its last date."""

from __future__ import annotations

from functools import partial
from typing import Any

from django.utils.translation import gettext as _

from mulin.apps.culture.actions.planning import require_activity_over
from mulin.apps.culture.actions.recording import sum_up_activity
from mulin.apps.culture.desk.activity_desk import ActivityDesk
from mulin.apps.culture.models import Occasion
from mulin.apps.culture.policies import RUN_PERMISSION
from mulin.apps.culture.worklog import build_event, build_past_activity
from mulin.core.dates import to_local_date
from mulin.core.workbench import Action
from mulin.core.worklog.forms import WriteupForm
from mulin.core.worklog.sources import ALL_FACTS


def _get_last_occasion(desk: ActivityDesk) -> Occasion:
    """Return the activity's last date, which is a cancelled one only if all are."""
    return desk.file.row.occasions.latest("-cancelled", "starts_at")


def find_writeup_url(desk: ActivityDesk) -> str | None:
    """Return the form's address in the work log, which is closed to residents and lists no cancelled date."""
    occasion = _get_last_occasion(desk)
    if desk.file.open or occasion.cancelled or not desk.request.viewer.can(RUN_PERMISSION, desk.file.row.place_path):
        return None
    return f"{build_event(occasion).url}?do=edit"


def build_summary_action(desk: ActivityDesk) -> Action:
    """Return the action that shows the form without the work log's part."""
    request = desk.request
    now = desk.file.now

    def build_form(*args: Any) -> WriteupForm:
        occasion = _get_last_occasion(desk)
        event = build_event(occasion)
        # A request that sends only `outcome` does not say that nobody came.
        omits_attendance = request.method == "POST" and request.POST.keys().isdisjoint({"ticked", "headcount"})
        takes_attendance = event.own_url and not occasion.cancelled and not omits_attendance
        event.fixed = ALL_FACTS - {"attendees"} if takes_attendance else ALL_FACTS
        return WriteupForm(*args, viewer=request.viewer, today=to_local_date(now), event=event, with_log=False)

    def save_summary(form: WriteupForm) -> None:
        sum_up_activity(
            number=desk.file.row.number,
            order=_get_last_occasion(desk).order,
            past=build_past_activity(form.build_facts()),
            key=form.cleaned_data["key"],
            by=request.viewer,
            now=now,
        )

    return Action(
        _("填写活动总结"),
        save_summary,
        build_form,
        guard=partial(require_activity_over, desk.file.row, now),
        button=_("保存记录"),
        icon="file-text",
        group=_("经费和总结"),
        fields="worklog/writeup_fields.html",
        edits=True,
    )
