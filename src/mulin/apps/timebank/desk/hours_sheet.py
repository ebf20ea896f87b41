"""录入时长表: saving a whole sheet of hours with one form."""

from __future__ import annotations

from datetime import datetime
from functools import partial

from django.contrib import messages
from django.db import transaction
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.timebank.actions.past_help import PastHelp, record_past_help
from mulin.apps.timebank.desk.past_help import locate_past_help, report_recorded_help
from mulin.apps.timebank.forms.hours_sheet import HoursLine, HoursSheetForm
from mulin.apps.timebank.models import Help
from mulin.core.gate import Viewer
from mulin.core.records import idempotency
from mulin.core.web.pages import Request
from mulin.core.workbench import Action, paper_sheet


def _record_line(line: HoursLine, viewer: Viewer, now: datetime) -> list[Help]:
    recipient = next((person for _entry, person in line.recipients.list_people()), None)
    place_path = locate_past_help(line.helpers, recipient, line.began.date(), viewer)
    past = PastHelp(
        service=line.service,
        work=line.work,
        helpers=line.helpers.get_or_create_people(place_path),
        began=line.began,
        ended=line.ended,
        place_path=place_path,
        recipient=recipient,
    )
    return record_past_help(past=past, by=viewer, now=now)


def build_hours_sheet_action(request: Request) -> Action:
    """Return the action that enters a sheet of hours."""

    @transaction.atomic
    def save_sheet(form: HoursSheetForm) -> str:
        now = timezone.now()
        help_sessions = []
        if idempotency.claim_form_token(form.cleaned_data["key"], now=now) is None:
            for line in form.lines:
                with line.row.blame_cell("helper"):
                    help_sessions += _record_line(line, request.viewer, now)

        report_recorded_help(request, help_sessions)
        if form.added_years:
            years = _("、").join(map(str, sorted(form.added_years)))
            messages.warning(request, _("未写年份的日期已按 %(year)s 年保存，请核对。") % {"year": years})
        return reverse("timebank:desk")

    return Action(
        _("录入时长表"),
        save_sheet,
        partial(HoursSheetForm, viewer=request.viewer),
        note=_(
            "结束时间和小时数填一项即可。没记开始时间的只填小时数；上方的行有开始时间的，本行填“不详”。由一位同事审核后入账，没有储蓄卡的自动开卡。"
        ),
        success="",
        icon="list-checks",
        fields=paper_sheet.FIELDS_TEMPLATE,
        buttons=paper_sheet.BUTTONS_TEMPLATE,
    )
