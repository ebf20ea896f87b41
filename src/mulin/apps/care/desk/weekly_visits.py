"""Staff pages for bulk entry: answers to proposed pairs, the coming week's visits, and the past week's slips.

When one line is refused nothing is written, and the page comes back with everything ticked and typed.
"""

from __future__ import annotations

from datetime import datetime
from typing import Any

from django.contrib import messages
from django.core.paginator import Paginator
from django.db.models import prefetch_related_objects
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
    proposed_pairs = pairs.select_pairs_for_staff_list(viewer, pairs.ASKED, to_local_date(now))
    if request.method == "POST":
        sides_by_pair: dict[str, list[str]] = {}
        for side in (pairing.HELPER, pairing.HOME):
            for pair_uuid in request.POST.getlist(side):
                sides_by_pair.setdefault(pair_uuid, []).append(side)

        proposed_uuids = {str(uuid) for uuid in proposed_pairs.values_list("uuid", flat=True)}
        willing = {pair_uuid: sides for pair_uuid, sides in sides_by_pair.items() if pair_uuid in proposed_uuids}
        with refusal_as_message(request, messages.WARNING):
            begun_count = pairing.record_pair_agreements(willing=willing, by=viewer, now=now)
            message = ngettext("已保存，%(n)s 对从今天起结对。", "已保存，%(n)s 对从今天起结对。", begun_count)
            messages.success(request, message % {"n": begun_count})
            return redirect("care:answers")

    page = Paginator(proposed_pairs, ROWS).get_page(request.GET.get("page"))
    home_ticks = request.POST.getlist(pairing.HOME)
    helper_ticks = request.POST.getlist(pairing.HELPER)
    lines = [(pair, str(pair.uuid) in home_ticks, str(pair.uuid) in helper_ticks) for pair in page]
    with log_access(subjects=[pair.person.uuid for pair in page], field="care", purpose=PURPOSE, by=viewer, now=now):
        return render(
            request, "care/answers.html", {"page": page, "lines": lines}, status=get_form_status_code(request)
        )


@declare_page_access(verb=CARE_PERMISSION)
def download_all_pair_letters(request: Request) -> HttpResponse:
    """Return one PDF with the letters to both sides of every proposed pair."""
    viewer = request.viewer
    now = timezone.now()
    proposed_pairs = pairs.select_pairs_for_staff_list(viewer, pairs.ASKED, to_local_date(now))
    printed_pairs = list(proposed_pairs.select_related("person__place", "helper__person__place")[:MAX_PRINTED])
    if not printed_pairs:
        messages.warning(request, _("暂无待双方确认的结对。"))
        return redirect("care:answers")

    assessments = pairs.load_current_assessments(pair.person_id for pair in printed_pairs)
    return paper.render_pair_letters(printed_pairs, assessments, today=to_local_date(now))


@declare_page_access(verb=CARE_PERMISSION, post=True)
def plan_coming_week_visits(request: Request) -> HttpResponse:
    """Suggest an hour for every pair that is due a visit; staff telephone both sides and tick what is agreed."""
    viewer = request.viewer
    now = timezone.now()
    today = to_local_date(now)
    due_pairs = weekly_visits_queries.select_pairs_needing_visit_planned(viewer, today)
    page = Paginator(due_pairs, ROWS).get_page(request.GET.get("page"))
    page_pairs = list(page)
    if request.method == "POST":
        with refusal_as_message(request, messages.WARNING):
            agreed_visits = _parse_agreed_visits(request.POST, viewer)
            if not agreed_visits:
                messages.warning(request, _("未选择记录，或所选记录已不在本列表中。请重新勾选。"))
                return redirect(request.get_full_path())

            count = len(weekly_visits.plan_weekly_visits(agreed=agreed_visits, by=viewer, now=now))
            messages.success(request, ngettext("已安排 %(n)s 次走访。", "已安排 %(n)s 次走访。", count) % {"n": count})
            return redirect("care:week")

    shown_people = [person for pair in page_pairs for person in (pair.person, pair.helper.person)]
    prefetch_related_objects(shown_people, "consents")
    person_uuids = [person.uuid for person in shown_people]
    with log_access(subjects=person_uuids, field="phone", purpose=PURPOSE, by=viewer, now=now):
        suggestions = weekly_visits_queries.suggest_visit_times(page_pairs, today)

    ticked_values = request.POST.getlist("agreed")
    lines = []
    for suggestion in suggestions:
        # A checkbox carries its whole suggestion, which `_parse_agreed_visits` takes apart again.
        value = f"{suggestion.pair.uuid} {suggestion.starts_at.isoformat()} {suggestion.service}"
        lines.append((suggestion, NEEDS[suggestion.service], value, value in ticked_values))

    suggested_ids = {suggestion.pair.pk for suggestion in suggestions}
    context = {
        "page": page,
        "found": lines,
        "without": [pair for pair in page_pairs if pair.pk not in suggested_ids],
        "today": today,
        "has_slips_to_print": weekly_visits_queries.select_upcoming_visits(viewer, now).exists(),
    }
    return render(request, "care/week.html", context, status=get_form_status_code(request))


def _parse_agreed_visits(post_data: QueryDict, viewer: Viewer) -> list[AgreedVisit]:
    """Parse the ticked suggestions, each "<pair uuid> <start time> <service>", into agreed visits."""
    ticks_by_pair: dict[str, tuple[datetime, str]] = {}
    for text in post_data.getlist("agreed"):
        pair_uuid, _space, rest = text.partition(" ")
        start_text, _space, service = rest.partition(" ")
        try:
            ticks_by_pair[pair_uuid] = (datetime.fromisoformat(start_text).astimezone(ZONE), service)
        except ValueError:
            continue

    managed_pairs = pairs.select_managed_pairs(viewer).select_related("person", "helper__person")
    pairs_by_uuid = {str(pair.uuid): pair for pair in managed_pairs}
    return [
        AgreedVisit(pairs_by_uuid[pair_uuid], starts_at, service)
        for pair_uuid, (starts_at, service) in ticks_by_pair.items()
        if pair_uuid in pairs_by_uuid
    ]


@declare_page_access(verb=CARE_PERMISSION)
def download_all_visit_report_forms(request: Request) -> HttpResponse:
    """Return one PDF with the paper report forms (slips) of all planned visits."""
    viewer = request.viewer
    now = timezone.now()
    upcoming_visits = weekly_visits_queries.select_upcoming_visits(viewer, now)[:MAX_PRINTED]
    visit_pairs = [visit.pair for visit in upcoming_visits]
    if not visit_pairs:
        messages.warning(request, _("暂无已安排的走访。"))
        return redirect("care:week")
    return paper.render_visit_report_forms(request, visit_pairs)


@declare_page_access(verb=CARE_PERMISSION, post=True)
def enter_paper_visit_reports(request: Request) -> HttpResponse:
    """Let staff type in a stack of paper visit reports; with `?late=1`, those of lapsed visits."""
    viewer = request.viewer
    now = timezone.now()
    shows_lapsed = bool(request.GET.get("late"))
    awaited_visits = weekly_visits_queries.select_visits_awaiting_paper_reports(viewer, now)
    lapsed_visits = weekly_visits_queries.select_lapsed_visits(viewer)
    listed_visits = lapsed_visits if shows_lapsed else awaited_visits
    page = Paginator(listed_visits, ROWS).get_page(request.GET.get("page"))
    page_visits = list(page)

    if request.method == "POST":
        with refusal_as_message(request, messages.WARNING):
            # Both, because a visit may have lapsed while the page was open.
            parsed_slips = (_parse_paper_visit_report(visit, request.POST) for visit in awaited_visits | lapsed_visits)
            slips = [slip for slip in parsed_slips if slip]
            weekly_visits.record_paper_visit_reports(slips=slips, by=viewer, now=now)
            messages.success(
                request, ngettext("已录入 %(n)s 张回条。", "已录入 %(n)s 张回条。", len(slips)) % {"n": len(slips)}
            )
            if shows_lapsed:
                return redirect(f"{request.path}?late=1")
            return redirect("care:slips")

    lines = [(visit, _get_visit_report_form_values(visit, request.POST)) for visit in page_visits]
    context = {"page": page, "lines": lines, "outcomes": OUTCOMES, "late": shows_lapsed}
    with log_access(
        subjects=[visit.pair.person.uuid for visit in page_visits], field="care", purpose=PURPOSE, by=viewer, now=now
    ):
        return render(request, "care/slips.html", context, status=get_form_status_code(request))


def _get_visit_report_form_values(visit: Visit, post_data: QueryDict) -> dict[str, Any]:
    """Return the form values for typing in a paper visit report: those just submitted, else the planned times."""
    visit_uuid = str(visit.uuid)
    planned_times = {"began": visit.starts_at, "ended": visit.ends_at}
    times = {
        field: post_data.get(f"{field}-{visit_uuid}", f"{at.astimezone(ZONE):%H:%M}")
        for field, at in planned_times.items()
    }
    return {
        **times,
        "outcome": post_data.get(f"outcome-{visit_uuid}", ""),
        "signed": f"signed-{visit_uuid}" in post_data,
    }


def _parse_paper_visit_report(visit: Visit, post_data: QueryDict) -> VisitSlip | None:
    """Parse the typed-in paper report of one visit; return None if none was entered."""
    visit_uuid = str(visit.uuid)
    outcome = post_data.get(f"outcome-{visit_uuid}", "")
    if not outcome:
        return None

    day = to_local_date(visit.starts_at)
    time_texts = [post_data.get(f"{field}-{visit_uuid}", "") for field in ("began", "ended")]
    require(
        all(text.strip() for text in time_texts),
        _("%(name)s：请填写到达和离开时间。") % {"name": visit.pair.person.name},
    )

    try:
        began, ended = (datetime.combine(day, parsing.parse_time_of_day(text), ZONE) for text in time_texts)
    except Refusal as refusal:
        raise Refusal(_("%(line)s：%(why)s") % {"line": visit.pair.person.name, "why": refusal}) from refusal

    return VisitSlip(visit, began, ended, outcome, signed=f"signed-{visit_uuid}" in post_data)
