"""The one form on which a helper records a visit. Her own page, the home page and the door card all lead to it."""

from __future__ import annotations

from datetime import datetime
from uuid import UUID

from django.contrib import messages
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.care.actions import visit_reports, visits
from mulin.apps.care.actions.visit_reports import ReportInput, SentReport
from mulin.apps.care.forms.visit_reports import VisitReportForm
from mulin.apps.care.models import Pair, Visit, VisitReport
from mulin.apps.care.policies import REPORT
from mulin.apps.care.queries.my_care import find_pair_by_door_code, list_helped_households
from mulin.apps.care.queries.visit_reports import has_open_alarm, list_recent_reports
from mulin.apps.care.rules.codes import NOT_MET, WELL
from mulin.apps.care.views.my_care import ACCESS_PURPOSE
from mulin.apps.care.views.pair_buttons import ALARM_ADVICE
from mulin.core import gate
from mulin.core.access.actions.access_log import log_access
from mulin.core.danger.advice import choose_danger_advice
from mulin.core.danger.reading import detect_danger
from mulin.core.dates import to_local_date
from mulin.core.records import audio
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import get_form_status_code, refusal_as_form_error, refusal_as_message


def _describe_recorded_visit(said: ReportInput, visit: Visit) -> str:
    receipt = _("已记下，谢谢您。") if said.outcome == WELL else _("已发给社区，社工会来了解。")
    if visit.minutes:
        hours = _("经对方或社区核实后，计入服务时长。")
    else:
        hours = _("这次没有记时长。如要计时长，请选好“待了多久”再发一次。")
    return f"{receipt} {hours}"


def _flash_what_follows(request: Request, said: ReportInput, sent: SentReport) -> None:
    """Tell a helper what the community does about her report, from what is really open."""
    danger = detect_danger(said.words)
    if danger:
        messages.warning(request, choose_danger_advice(danger, said.words).sentence)

    if (danger or said.outcome != WELL) and has_open_alarm(sent.visit.pair):
        messages.warning(request, str(ALARM_ADVICE))
    elif sent.is_repeat:
        messages.success(request, _("这次走访已经记过了，不用再发。如有错误，请先撤回。"))
    elif said.outcome == NOT_MET:
        messages.success(request, _("已记下。社区知道对方的情况，不用再找。如不放心，请致电社区。"))
    else:
        messages.success(request, _describe_recorded_visit(said, sent.visit))


def _serve_report_form(request: Request, pair: Pair, now: datetime, *, is_at_door: bool = False) -> HttpResponse:
    viewer = request.viewer
    today = to_local_date(now)
    is_active = pair.state == Pair.State.ACTIVE
    household = list_helped_households([pair], today)[0] if is_active else None
    visit = household.find_visit_on(today) if household else None

    is_posted = request.method == "POST"
    form = VisitReportForm(request.POST if is_posted else None, request.FILES if is_posted else None, visit=visit)
    if form.is_valid():
        with refusal_as_form_error(form):
            said = ReportInput(**form.cleaned_data)
            _flash_what_follows(request, said, visit_reports.report_visit(pair=pair, said=said, by=viewer, now=now))
            # Her own page shows nothing more of a pair that has ended, so the way back is on this one.
            return redirect("care:mine") if is_active else redirect("care:report", pair.uuid)

    with log_access(subjects=[pair.person.uuid], field="care", purpose=ACCESS_PURPOSE, by=viewer, now=now):
        context = {
            "pair": pair,
            "household": household,
            "visit": visit,
            "may_check_in": is_at_door and not (visit and visit.began_at),
            "form": form,
            "reports": list_recent_reports(pair, viewer, now),
        }
        return render(request, "care/report.html", context, status=get_form_status_code(request))


@declare_page_access(signed_in=True, post=True)
def report_own_visit(request: Request, uuid: UUID) -> HttpResponse:
    """Let a helper record a visit, or raise an alarm, for one of her neighbours."""
    pair = gate.get_visible_or_404(Pair.objects.select_related("person__place"), request.viewer, REPORT, uuid=uuid)
    return _serve_report_form(request, pair, timezone.now())


@declare_page_access(signed_in=True, post=True)
def check_in_at_door(request: Request, code: str) -> HttpResponse:
    """Open the form from a door card's code, and offer to check in; anybody not paired with that door gets a 404."""
    now = timezone.now()
    pair = find_pair_by_door_code(request.viewer, code)
    if pair is None:
        raise Http404

    if request.method == "POST" and "outcome" not in request.POST:
        with refusal_as_message(request, messages.WARNING):
            visits.record_door_code_scan(pair=pair, by=request.viewer, now=now)
            messages.success(request, _("已签到。离开时请发送走访情况，否则社区会来电确认您是否平安。"))
        return redirect("care:here", code)

    return _serve_report_form(request, pair, now, is_at_door=True)


@declare_page_access(signed_in=True, get=False, post=True)
def withdraw_own_report(request: Request, uuid: UUID) -> HttpResponse:
    """Let a helper take back what she sent, and open the form for what was true."""
    viewer = request.viewer
    report = gate.get_visible_or_404(VisitReport.objects.select_related("visit__pair"), viewer, "read", uuid=uuid)
    with refusal_as_message(request, messages.WARNING):
        visit_reports.withdraw_visit_report(report=report, by=viewer, now=timezone.now())
        messages.success(request, _("已撤回。如需更正，请重新填写。"))
    return redirect("care:report", report.visit.pair.uuid)


@declare_page_access(signed_in=True)
def play_report_recording(request: Request, uuid: UUID) -> HttpResponse:
    """Return a report's recording to the helper who made it and to the resident's care workers."""
    viewer = request.viewer
    reports = VisitReport.objects.exclude(content_type="").select_related("visit__pair__person")
    report = gate.get_visible_or_404(reports, viewer, "read", uuid=uuid)
    subjects = [report.visit.pair.person.uuid]
    with log_access(subjects=subjects, field="care", purpose=ACCESS_PURPOSE, by=viewer, now=timezone.now()):
        return audio.serve_audio_recording(request, bytes(report.sound), report.content_type)
