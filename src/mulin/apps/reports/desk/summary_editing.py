"""Ticking, rewriting and moving the lines of a work summary.

The draft is one form, and each of its buttons first saves the line that is open, so that nothing typed is lost.
"""

from __future__ import annotations

import re
import secrets

from django.contrib import messages
from django.http import Http404, HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone

from mulin.apps.reports.actions.summary import save_summary_line, tick_summary_line
from mulin.apps.reports.models import SummaryLine
from mulin.apps.reports.queries.summary import SummarySubject, list_stored_lines
from mulin.apps.reports.summary_forms import SummaryLineForm
from mulin.apps.reports.summary_lines import DraftLine, compute_key
from mulin.apps.reports.work_summary import WorkSummary
from mulin.core.web.pages import Request
from mulin.core.web.submit import refusal_as_form_error, update_form_version

OWN = "own"
_KEY = re.compile(r"[0-9a-f]{16}")


def build_summary_url(subject: SummarySubject, fragment: str | None = None, **query: str) -> str:
    """Return an address that shows the same draft on any later day."""
    place = OWN if subject.author else subject.place.path
    return reverse("reports:summary", query={**subject.period.query, "place": place, **query}, fragment=fragment)


def get_browsing_query(request: Request) -> dict[str, str]:
    """Return the parameters that say which section shows all its lines, and which of them."""
    return {name: request.GET[name] for name in ("more", "q", "page") if request.GET.get(name)}


def get_browser_draft_name(subject: SummarySubject, line_key: str) -> str:
    return f"summary-{compute_key(build_summary_url(subject, line=line_key))}"


def open_line_form(request: Request, summary: WorkSummary) -> SummaryLineForm | None:
    """Return the form of the line that `?line=` names; one that the draft lacks is added as the writer's own."""
    key = request.GET.get("line", "")
    if not _KEY.fullmatch(key):
        return None

    line = summary.find_line(key)
    if line is None:
        section = summary.find_section(request.GET.get("under", "")) or summary.sections[1]
        line = DraftLine(key, SummaryLine(), section.title, is_proposed=True)
        section.lines.append(line)

    if request.method == "POST":
        return SummaryLineForm(request.POST, summary=summary, line=line)

    form = SummaryLineForm(summary=summary, line=line)
    if "figures" in request.GET and line.updated_text:
        form.initial["text"] = line.updated_text
    return form


def submit_line_form(request: Request, form: SummaryLineForm) -> bool:
    """Save the open line, and return whether it was accepted."""
    if not form.is_valid():
        return False

    subject = form.summary.subject
    edit = form.build_edit(request.POST.get("press", ""))
    with refusal_as_form_error(form, "text"):
        save_summary_line(summary=form.summary, line=form.line, edit=edit, by=request.viewer, now=timezone.now())
        # A blank message is not shown, and only tells the browser to drop its copy.
        messages.success(request, " ", extra_tags=f"draft-{get_browser_draft_name(subject, form.line.key)}")
        return True

    # She has now been shown the colleague's words, so saving again takes hers.
    row = list_stored_lines(subject, request.viewer).filter(key=form.line.key).first()
    update_form_version(form, row.text if row else "", "opened_text")
    return False


def follow_button(request: Request, subject: SummarySubject) -> HttpResponse:
    """Do what the pressed button says, such as `tick:<key>`, and lead to the line that it concerns."""
    button, _colon, key = request.POST.get("press", "").partition(":")
    key = key or request.GET.get("line", "")
    if not key:
        return redirect(build_summary_url(subject))
    if not _KEY.fullmatch(key):
        raise Http404

    query = get_browsing_query(request)
    if button in ("tick", "untick"):
        is_ticked = button == "tick"
        tick_summary_line(subject=subject, line_key=key, is_ticked=is_ticked, by=request.viewer, now=timezone.now())
        if "quiet" in request.POST:  # sent by the script
            return HttpResponse(status=204)
    elif button in ("open", "up", "down", "former"):
        query["line"] = key
    elif button == "figures":
        query |= {"line": key, "figures": "1"}
    elif button == "add":
        query = {"line": secrets.token_hex(8), "under": key}
    elif button == "more":
        query = {"more": key}
    elif button == "less":
        query = {}

    # An open line takes the focus, which a browser does not give to it in an address with a fragment.
    fragment = None if "line" in query else f"at-{key}"
    return redirect(build_summary_url(subject, fragment, **query))
