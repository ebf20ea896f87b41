"""The staff list of hours that still have to be entered in the national volunteer system."""

from __future__ import annotations

from functools import partial

from django.http import HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, gettext_noop

from mulin.apps.timebank.actions.accounts import MANAGE_HOURS_PERMISSION
from mulin.apps.timebank.actions.volunteer_system import mark_hours_reported
from mulin.apps.timebank.forms.administration import MarkReportedForm
from mulin.apps.timebank.models import Help
from mulin.apps.timebank.queries.helps import select_unreported_help
from mulin.apps.timebank.rules.refusal_text import format_minutes
from mulin.apps.timebank.table import export_national_report_rows
from mulin.core.dates import start_of_day, to_local_date
from mulin.core.exports.disclosure import Disclosure, iter_column_uuids
from mulin.core.places.queries import get_community_title
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, Cell, Column, Export, Listing, serve_list


def _format_credited_minutes(help_session: Help) -> str:
    minutes = help_session.minutes if help_session.state == Help.State.CREDITED else 0
    return format_minutes(minutes)


@declare_page_access(verb=MANAGE_HOURS_PERMISSION, post=True)
def list_unreported_hours(request: Request) -> HttpResponse:
    """List the hours not yet in the national volunteer system; unfiltered, as all are marked reported at once."""
    now = timezone.now()
    unreported_sessions = select_unreported_help(request.viewer, start_of_day(to_local_date(now)))
    mark_action = Action(
        _("标记为已上报"),
        lambda form: mark_hours_reported(**form.cleaned_data, by=request.viewer, now=now),
        partial(MarkReportedForm, initial={"before": to_local_date(now)}),
        offered=unreported_sessions.exists(),
        note=_("请先将导出的记录录入全国志愿服务信息系统。此后更正的记录会重新列出。"),
        icon="check",
    )
    listing = Listing(
        title=gettext_lazy("时长上报"),
        subtitle=_("以下是截至昨天尚未上报的记录，需手动录入全国志愿服务信息系统"),
        rows=unreported_sessions,
        columns=[
            Column(
                _("志愿者"),
                lambda help_session: Cell(help_session.helper.name, reverse("timebank:help", args=[help_session.uuid])),
                sort="helper__name",
            ),
            Column(_("服务内容"), lambda help_session: help_session.get_service_display()),
            Column(_("服务时间"), "known_start", sort="began"),
            Column(_("记入时长"), _format_credited_minutes),
            Column(
                _("已上报时长"),
                lambda help_session: format_minutes(help_session.reported) if help_session.reported else "",
            ),
            Column(_("记录单位"), lambda help_session: get_community_title(help_session.place_path), sort="place_path"),
        ],
        export=Export(
            lambda help_sessions: Disclosure(
                iter_column_uuids(help_sessions, "helper__uuid"), "hours", gettext_noop("上报志愿服务时间")
            ),
            export_national_report_rows,
        ),
        actions={"mark": mark_action},
        primary="mark",
        default_post="mark",
    )
    return serve_list(request, listing, "timebank/list.html", {"section": "report"})
