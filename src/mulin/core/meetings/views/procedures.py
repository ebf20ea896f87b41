"""Public pages of the rules of procedure (议事规程) with their sources, and the forms that change them.

Apps register versioned rules of their own, which these pages show too. A `RuleKind` stands for either the meeting
procedures or one app's rules. Its `verb` is the permission to set one community's own figures, whereas `VERB`
("rules.set") is the permission to change the rules of the whole sub-district.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import date, timedelta
from functools import partial
from itertools import pairwise
from typing import Any

from django.http import Http404, HttpResponse
from django.shortcuts import render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.meetings import queries, rule_kinds
from mulin.core.meetings.actions.procedures import create_procedure_version, override_procedure_locally
from mulin.core.meetings.forms.procedures import ProcedureForm
from mulin.core.meetings.models import LocalFigures, Meeting
from mulin.core.meetings.queries.procedures import (
    get_latest_local_rules,
    group_multi_meeting_procedures,
    list_app_rules_in_force,
    list_rule_versions,
    pick_rule_version_for_day,
)
from mulin.core.meetings.rule_kinds import VersionedRules
from mulin.core.meetings.rules.procedure import Procedure
from mulin.core.meetings.rules.procedure_text import summarize_procedure
from mulin.core.meetings.views.page_context import find_viewer_community
from mulin.core.meetings.views.procedure_pages import render_staff_procedure_list, render_staff_procedure_record
from mulin.core.places.models import Place
from mulin.core.places.permission import require_permission_at
from mulin.core.places.queries import COMMUNITIES, list_communities
from mulin.core.records.calendar import VERB
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, ActionSubject, Link, serve_action


def _find_requested_community(request: Request) -> Place | None:
    """Return the community in the query string, else a secretary's own; None means the whole sub-district."""
    viewer = request.viewer
    if "place" in request.GET:
        code = request.GET["place"].replace("\x00", "")
        return gate.get_visible_or_404(list_communities(ended=True), viewer, "read", code=code) if code else None
    return find_viewer_community(viewer)


def _may_manage_procedures(request: Request) -> bool:
    return request.viewer.can_somewhere("meeting.call") or request.viewer.can_somewhere(VERB)


@declare_page_access(everybody=True)
def list_procedures_page(request: Request) -> HttpResponse:
    """Show all procedures in force today, each with a one-line summary."""
    place = _find_requested_community(request)
    today = to_local_date(timezone.now())
    path = place.path if place else ""

    sequences = group_multi_meeting_procedures(queries.list_procedures_in_force(today, path))
    groups = [(sequence, [(step, summarize_procedure(step)) for step in steps]) for sequence, steps in sequences]
    app_groups = [
        (kind, [(rules, kind.in_short(rules)) for rules in list_app_rules_in_force(kind, today, path)])
        for kind in rule_kinds.list_app_rule_kinds()
    ]

    if _may_manage_procedures(request):
        return render_staff_procedure_list(request, groups, app_groups, place)

    return render(request, "meetings/procedures.html", {"groups": groups, "place": place, "others": app_groups})


def _list_rule_versions_or_404(code: str, place: Place | None) -> list[VersionedRules]:
    versions = list_rule_versions(code, place.path if place else "")
    if not versions or getattr(versions[0], "steps", None):  # one with `steps` is a sequence of other procedures
        raise Http404
    return versions


def _list_communities_with_overrides(code: str, today: date) -> list[Place]:
    """List the communities that override a meeting procedure's rules, today or from a future day."""
    overrides = list(
        LocalFigures.objects.filter(code=code).select_related("place").order_by("place__path", "starts_on")
    )
    # The latest override that has started wins, as they are sorted by their first day.
    current_by_place = {override.place: override for override in overrides if override.starts_on <= today}

    places = []
    for override in overrides:
        is_current_or_planned = override.starts_on > today or override == current_by_place[override.place]
        has_figures = override.figures != "{}"  # an override without figures ends the one before it
        if is_current_or_planned and has_figures and override.place not in places:
            places.append(override.place)
    return places


def _add_sources_to_meeting_rules(meeting_rules: Procedure, version: Procedure) -> Procedure:
    """Return the rules that a meeting recorded, with the version's sources for the figures in which both agree."""
    matching_sources = {
        name: source
        for name, source in version.sources.items()
        if getattr(version, name) == getattr(meeting_rules, name)
    }
    is_same_edition = meeting_rules.edition == version.edition
    return replace(meeting_rules, sources=matching_sources if is_same_edition else {})


def _pair_versions_with_last_days(versions: list[VersionedRules]) -> list[tuple[VersionedRules, date | None]]:
    """Pair each version, newest first, with the day before the next one starts; the newest has no last day."""
    pairs: list[tuple[VersionedRules, date | None]] = [(versions[0], None)]
    for later_version, version in pairwise(versions):
        pairs.append((version, later_version.starts_on - timedelta(days=1)))
    return pairs


def _get_rules_to_show(version: Any, meeting: Meeting | None) -> Any:
    """Return a version's rules or, for a meeting, the copy of them that it recorded when it was called.

    The version may have been corrected since, so a meeting's page takes only the sources from it.
    """
    meeting_rules = queries.load_meeting_state(meeting).procedure if meeting else None
    return _add_sources_to_meeting_rules(meeting_rules, version) if meeting_rules else version


@declare_page_access(everybody=True)
def show_procedure_detail(request: Request, code: str) -> HttpResponse:
    """Show one meeting procedure with each rule, its legal or other basis, and the earlier versions.

    `?version=` chooses a version by its first day, and `?meeting=` the rules under which that meeting was called.
    With neither, the page shows the version that is in force today.
    """
    viewer = request.viewer
    today = to_local_date(timezone.now())
    kind = rule_kinds.get_rule_kind(code)
    meeting_number = request.GET.get("meeting", "").replace("\x00", "")

    meeting = None
    if meeting_number:
        meetings = Meeting.objects.filter(procedure__startswith=f"{code}@").select_related("thread", "place")
        meeting = gate.get_visible_or_404(meetings, viewer, "read", thread__number=meeting_number)
        _code, _at_sign, version_day = meeting.procedure.partition("@")  # such as council@2000-01-01
        place = meeting.place if meeting.place.kind in COMMUNITIES else None
    else:
        version_day = request.GET.get("version", "")
        place = _find_requested_community(request)

    versions = _list_rule_versions_or_404(code, place)  # newest first
    current_version = pick_rule_version_for_day(versions, today)
    chosen_version = next(
        (version for version in versions if version.starts_on.isoformat() == version_day), current_version
    )
    is_oldest_version = chosen_version == versions[-1]
    shown_rules = _get_rules_to_show(chosen_version, meeting)

    earlier_versions = [version for version in versions if version.starts_on < chosen_version.starts_on]
    # `held_in` limits a procedure to communities or to villages; it is empty if the procedure is for both.
    may_override_for_place = place and viewer.can(kind.verb, place.path) and chosen_version.held_in in ("", place.kind)
    context = {
        "procedure": shown_rules,
        "figures": list(kind.figures(shown_rules, earlier_versions)),
        "meeting": meeting,
        "place": place,
        "differing": _list_communities_with_overrides(code, today),
        "current": current_version,
        "versions": _pair_versions_with_last_days(versions),
        "since": None if is_oldest_version else chosen_version.starts_on,
        "kind": kind,
        "may_call": kind is rule_kinds.MEETING_RULE_KIND and viewer.can_somewhere("meeting.call"),
        "may_change": viewer.can_somewhere(VERB),
        "may_differ": may_override_for_place,
    }
    if _may_manage_procedures(request):
        return render_staff_procedure_record(request, context)

    return render(request, "meetings/procedure.html", context)


def _serve_procedure_form(request: Request, procedure: VersionedRules, place: Place | None) -> HttpResponse:
    now = timezone.now()
    by = request.viewer
    old_rules_note = rule_kinds.get_rule_kind(procedure.code).kept
    query = f"?place={place.code}" if place else ""

    def save_procedure_rule_values(form: ProcedureForm) -> None:
        cleaned_data = form.cleaned_data
        change: dict[str, Any] = {
            "figures": form.figures(),
            "starts_on": cleaned_data["starts_on"],
            "source": cleaned_data["source"],
        }
        if place:
            override_procedure_locally(code=procedure.code, place=place, by=by, now=now, **change)
        else:
            create_procedure_version(code=procedure.code, by=by, now=now, **change)

    subject = ActionSubject(
        title=procedure.name,
        url=reverse("meetings:procedure", args=[procedure.code]) + query,
        number=procedure.name,
        parent=Link(_("议事规程"), reverse("meetings:procedures") + query),
        context=lambda: {
            "procedure": procedure,
            "planned": procedure.starts_on > to_local_date(now),
            "place": place,
            "kept": old_rules_note,
        },
    )
    earliest_start = max(procedure.starts_on, to_local_date(now))
    action = Action(
        _("修改规程"),
        save_procedure_rule_values,
        partial(ProcedureForm, procedure=procedure, initial={"starts_on": earliest_start}),
        note=old_rules_note or _("修改内容和依据会公开。已安排的会议仍按原规程。"),
        button=_("保存并公布"),
        intro="meetings/procedure_intro.html",
        edits=True,
    )
    return serve_action(request, subject, action)


@declare_page_access(verb=VERB, post=True)
def edit_procedure(request: Request, code: str) -> HttpResponse:
    """Show and handle the form that changes a meeting procedure's rules for the whole sub-district."""
    newest_version = _list_rule_versions_or_404(code, place=None)[0]
    return _serve_procedure_form(request, newest_version, place=None)


@declare_page_access(verb="meeting.call", post=True)
def edit_local_procedure(request: Request, code: str, community: str) -> HttpResponse:
    """Show and handle the form that changes a meeting procedure's rules for one community."""
    place = gate.get_visible_or_404(list_communities(ended=True), request.viewer, "read", code=community)
    require_permission_at(request.viewer, rule_kinds.get_rule_kind(code).verb, place.path)

    newest_version = _list_rule_versions_or_404(code, place=None)[0]
    if newest_version.held_in not in ("", place.kind):  # a procedure only for villages, or only for communities
        raise Http404

    local_rules = get_latest_local_rules(code, place.path, to_local_date(timezone.now()))
    return _serve_procedure_form(request, local_rules, place)
