"""Pages for one's own access log."""

from __future__ import annotations

from uuid import UUID

from django.core.paginator import Paginator
from django.http import HttpResponse
from django.shortcuts import render
from django.utils import timezone
from django.utils.translation import gettext

from mulin.core import gate
from mulin.core.access import access_log_pdf, queries
from mulin.core.access.actor_names import get_access_log_field_labels, get_actor_names_with_residents
from mulin.core.people.changes.data_handovers import describe_handover, list_own_handovers
from mulin.core.people.models import Person
from mulin.core.people.queries import get_signed_in_resident
from mulin.core.people.queries.sensitive_reads import may_see_sensitive_data
from mulin.core.web.pages import Request, declare_page_access

PAGE = 20


@declare_page_access(signed_in=True)
def show_my_access_log(request: Request) -> HttpResponse:
    """Show who read the signed-in user's personal data, when and why, and its handovers to other bodies."""
    page = Paginator(queries.list_own_access_log(request.viewer), PAGE).get_page(request.GET.get("page"))
    actor_names = get_actor_names_with_residents(look.viewer for look in page)
    field_labels = get_access_log_field_labels()
    lines = [
        (look.at, actor_names.get(look.viewer, ""), field_labels.get(look.field, look.field), gettext(look.purpose))
        for look in page
    ]

    own_handovers = list(list_own_handovers(request.viewer)) if page.number == 1 else []
    giver_names = get_actor_names_with_residents(handover.made_by for handover in own_handovers)
    handovers = [
        (handover.made_at, giver_names.get(handover.made_by, ""), describe_handover(handover))
        for handover in own_handovers
    ]
    return render(request, "access/looks.html", {"page": page, "lines": lines, "handovers": handovers})


@declare_page_access(signed_in=True)
def download_my_access_log(request: Request) -> HttpResponse:
    """Download the signed-in resident's access log as a large-print PDF."""
    viewer = request.viewer
    person = get_signed_in_resident(viewer)
    return access_log_pdf.render_access_log_pdf(person, now=timezone.now())


@declare_page_access(verb="people.read")
def download_resident_access_log(request: Request, uuid: UUID) -> HttpResponse:
    """Download a resident's access log as a PDF, to print at the counter for a person without a phone."""
    viewer = request.viewer
    now = timezone.now()
    person = gate.get_visible_or_404(Person.objects.all(), viewer, "read", uuid=uuid)
    complete = may_see_sensitive_data(viewer, person)
    return access_log_pdf.render_access_log_pdf(person, now=now, complete=complete)
