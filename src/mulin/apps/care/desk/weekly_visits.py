"""Staff pages for bulk entry: answers to proposed pairs, the coming week's visits, and the past week's slips.

When one line is refused nothing is written, and the page comes back with everything ticked and typed.
"""

from __future__ import annotations

from datetime import datetime
from typing import Any

from django.contrib import messages
from django.core.paginator import Paginator
from django.http import HttpResponse, QueryDict
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from mulin.apps.care import paper
from mulin.apps.care.actions import pairing, weekly_visits
from mulin.apps.care.actions.weekly_visits import AgreedVisit, VisitSlip
from mulin.apps.care.desk.action_subjects import PURPOSE
from mulin.apps.care.models import Visit
from mulin.apps.care.queries import pairs
from mulin.apps.care.queries import weekly_visits as weekly_visits_queries
from mulin.apps.care.rules.codes import NEEDS, OUTCOMES
from mulin.core import parsing
from mulin.core.access.actions.access_log import log_access
from mulin.core.dates import ZONE, to_local_date
from mulin.core.gate import Viewer
from mulin.core.refusals import Refusal, require
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import get_form_status_code, refusal_as_message

ROWS = 50
MAX_PRINTED = 200
CARE_PERMISSION = pairs.CARE_PERMISSION


@declare_page_access(verb=CARE_PERMISSION, post=True)
def enter_signed_pair_agreements(request: Request) -> HttpResponse:
    """List the proposed pairs, so that staff can tick each side that signed its agreement."""
    viewer = request.viewer
    now = timezone.now()
    rows = pairs.select_pairs_for_staff_list(viewer, pairs.ASKED, to_local_date(now))
    if request.method == "POST":
        willing: dict[str, list[str]] = {}
        for side in (pairing.HELPER, pairing.HOME):
            for name in request.POST.getlist(side):
                willing.setdefault(name, []).append(side)
        known = {str(uuid) for uuid in rows.values_list("uuid", flat=True)}
        with refusal_as_message(request, messages.WARNING):
            begun = pairing.record_pair_agreements(
                willing={name: sides for name, sides in willing.items() if name in known}, by=viewer, now=now
            )
            messages.success(
                request,
                ngettext("已保存，%(n)s 对从今天起结对。", "已保存，%(n)s 对从今天起结对。", begun) % {"n": begun},
            )
            return redirect("care:answers")
    shown = Paginator(rows, ROWS).get_page(request.GET.get("page"))
    home, helper = (request.POST.getlist(side) for side in (pairing.HOME, pairing.HELPER))
    lines = [(row, str(row.uuid) in home, str(row.uuid) in helper) for row in shown]
    with log_access(subjects=[row.person.uuid for row in shown], field="care", purpose=PURPOSE, by=viewer, now=now):
        return render(
            request, "care/answers.html", {"page": shown, "lines": lines}, status=get_form_status_code(request)
        )


@declare_page_access(verb=CARE_PERMISSION)
def download_all_pair_letters(request: Request) -> HttpResponse:
    """Return one PDF with the letters to both sides of every proposed pair."""
    viewer = request.viewer
    now = timezone.now()
    rows = list(
        pairs.select_pairs_for_staff_list(viewer, pairs.ASKED, to_local_date(now)).select_related(
            "person__place", "helper__person__place"
        )[:MAX_PRINTED]
    )
    if not rows:
        messages.warning(request, _("暂无待双方确认的结对。"))
        return redirect("care:answers")
    known = pairs.load_current_assessments(row.person_id for row in rows)
    return paper.render_pair_letters(rows, known, today=to_local_date(now))


@declare_page_access(verb=CARE_PERMISSION, post=True)
def plan_coming_week_visits(request: Request) -> HttpResponse:
    """Suggest an hour for every pair that is due a visit; staff telephone both sides and tick what is agreed."""
    viewer = request.viewer
    now = timezone.now()
    today = to_local_date(now)
    shown = Paginator(weekly_visits_queries.select_pairs_needing_visit_planned(viewer, today), ROWS).get_page(
        request.GET.get("page")
    )
    rows = list(shown)
    if request.method == "POST":
        with refusal_as_message(request, messages.WARNING):
            made = weekly_visits.plan_weekly_visits(
                agreed=_parse_agreed_visits(request.POST, viewer), by=viewer, now=now
            )
            messages.success(
                request, ngettext("已安排 %(n)s 次走访。", "已安排 %(n)s 次走访。", len(made)) % {"n": len(made)}
            )
            return redirect("care:week")
    people = [person.uuid for row in rows for person in (row.person, row.helper.person)]
    with log_access(subjects=people, field="phone", purpose=PURPOSE, by=viewer, now=now):
        found = weekly_visits_queries.suggest_visit_times(rows, today)
    there = {one.pair.pk for one in found}
    ticked = request.POST.getlist("agreed")
    values = [f"{one.pair.uuid} {one.starts_at.isoformat()} {one.service}" for one in found]
    context = {
        "page": shown,
        "found": [(one, NEEDS[one.service], value, value in ticked) for one, value in zip(found, values, strict=True)],
        "without": [row for row in rows if row.pk not in there],
        "today": today,
    }
    return render(request, "care/week.html", context, status=get_form_status_code(request))


def _parse_agreed_visits(data: QueryDict, viewer: Viewer) -> list[AgreedVisit]:
    """Parse the ticked suggestions into agreed visits: pair, start time and service."""
    ticked: dict[str, tuple[datetime, str]] = {}
    for text in data.getlist("agreed"):
        name, _space, rest = text.partition(" ")
        moment, _space, service = rest.partition(" ")
        try:
            ticked[name] = (datetime.fromisoformat(moment).astimezone(ZONE), service)
        except ValueError:
            continue
    rows = {str(row.uuid): row for row in pairs.select_managed_pairs(viewer).select_related("person", "helper__person")}
    return [AgreedVisit(rows[name], *said) for name, said in ticked.items() if name in rows]


@declare_page_access(verb=CARE_PERMISSION)
def download_all_visit_report_forms(request: Request) -> HttpResponse:
    """Return one PDF with the paper report forms (slips) of all planned visits."""
    viewer = request.viewer
    now = timezone.now()
    rows = weekly_visits_queries.select_upcoming_visits(viewer, now)[:MAX_PRINTED]
    found = [row.pair for row in rows]
    if not found:
        messages.warning(request, _("暂无已安排的走访。"))
        return redirect("care:week")
    return paper.render_visit_report_forms(request, found)


@declare_page_access(verb=CARE_PERMISSION, post=True)
def enter_paper_visit_reports(request: Request) -> HttpResponse:
    """Let staff type in a stack of paper visit reports; with `?late=1`, those of lapsed visits."""
    viewer = request.viewer
    now = timezone.now()
    late = bool(request.GET.get("late"))
    awaited = weekly_visits_queries.select_visits_awaiting_paper_reports(viewer, now)
    lapsed = weekly_visits_queries.select_lapsed_visits(viewer)
    shown = Paginator(lapsed if late else awaited, ROWS).get_page(request.GET.get("page"))
    rows = list(shown)
    if request.method == "POST":
        with refusal_as_message(request, messages.WARNING):
            # Both, because a visit may have lapsed while the page was open.
            written = [slip for row in awaited | lapsed if (slip := _parse_paper_visit_report(row, request.POST))]
            weekly_visits.record_paper_visit_reports(slips=written, by=viewer, now=now)
            messages.success(
                request, ngettext("已录入 %(n)s 张回条。", "已录入 %(n)s 张回条。", len(written)) % {"n": len(written)}
            )
            return redirect(f"{request.path}?late=1" if late else "care:slips")
    lines = [(row, _get_visit_report_form_values(row, request.POST)) for row in rows]
    context = {"page": shown, "lines": lines, "outcomes": OUTCOMES, "late": late}
    with log_access(subjects=[row.pair.person.uuid for row in rows], field="care", purpose=PURPOSE, by=viewer, now=now):
        return render(request, "care/slips.html", context, status=get_form_status_code(request))


def _get_visit_report_form_values(row: Visit, data: QueryDict) -> dict[str, Any]:
    """Return the form values for typing in a paper visit report: those just submitted, else the planned times."""
    name = str(row.uuid)
    agreed = {"began": row.starts_at, "ended": row.ends_at}
    times = {what: data.get(f"{what}-{name}", f"{at.astimezone(ZONE):%H:%M}") for what, at in agreed.items()}
    return {**times, "outcome": data.get(f"outcome-{name}", ""), "signed": f"signed-{name}" in data}


def _parse_paper_visit_report(row: Visit, data: QueryDict) -> VisitSlip | None:
    """Parse the typed-in paper report of one visit; return None if none was entered."""
    name = str(row.uuid)
    outcome = data.get(f"outcome-{name}", "")
    if not outcome:
        return None
    day = to_local_date(row.starts_at)
    written = [data.get(f"{what}-{name}", "") for what in ("began", "ended")]
    require(
        all(text.strip() for text in written), _("%(name)s：请填写到达和离开时间。") % {"name": row.pair.person.name}
    )
    try:
        began, ended = (datetime.combine(day, parsing.parse_time_of_day(text), ZONE) for text in written)
    except Refusal as refusal:
        raise Refusal(_("%(line)s：%(why)s") % {"line": row.pair.person.name, "why": refusal}) from refusal
    return VisitSlip(row, began, ended, outcome, signed=f"signed-{name}" in data)
