"""Mediation pages shared by parties and workers; a worker gets the staff version of each."""

from __future__ import annotations

from functools import partial

from django.core.paginator import Paginator
from django.http import Http404, HttpResponse
from django.shortcuts import render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.apps.mediation import actions, forms, paper, queries, rules
from mulin.apps.mediation.desk.listing import serve_staff_case_list
from mulin.apps.mediation.desk.record import serve_staff_case_page
from mulin.apps.mediation.policies import WORKER_PERMISSION
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import Disclosure
from mulin.core.exports.pdf_response import render_pdf_response
from mulin.core.meetings.views.page_context import PAGE_SIZE
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import get_form_status_code
from mulin.core.workbench import Action, InlineForms


@declare_page_access(everybody=True)
def list_mediation_cases(request: Request) -> HttpResponse:
    """Show the mediation rules to everybody, with the cases that the viewer may read."""
    if request.viewer.can_somewhere(WORKER_PERMISSION):
        return serve_staff_case_list(request)
    page = Paginator(queries.list_visible_cases(request.viewer), PAGE_SIZE).get_page(request.GET.get("page"))
    return render(request, "mediation/cases.html", {"page": page, "provisions": rules.PROVISIONS})


@declare_page_access(signed_in=True, post=True)
def show_mediation_case(request: Request, number: str) -> HttpResponse:
    """Show a mediation case; a party sees the shared part and can give or refuse consent."""
    by = request.viewer
    now = timezone.now()
    file = queries.load_case_file(number, by, now)
    if file.viewer_is_worker:
        return serve_staff_case_page(request, file)

    own_parties = [
        (party.order, party.name) for party in file.parties if party.person and str(party.person.uuid) == by.person
    ]
    consent_action = Action(
        _("登记答复"),
        lambda form: actions.record_party_consent(number=number, by=by, now=now, **form.cleaned_data),
        partial(forms.PartyConsentForm, parties=own_parties),
    )
    page_forms = InlineForms(request, {"party_answered": consent_action})
    if redirection := page_forms.submit(reverse("mediation:case", args=[number])):
        return redirection

    form = page_forms.get_form("party_answered")
    shows_form = form.is_bound or file.state.phase in rules.UNSIGNED
    context = {
        "file": file,
        "form": form if shows_form else None,
        "papers": paper.list_printable_documents(file),
        "provisions": rules.PROVISIONS,
    }
    return render(request, "mediation/case.html", context, status=get_form_status_code(request))


@declare_page_access(signed_in=True)
def download_mediation_pdf(request: Request, number: str, name: str) -> HttpResponse:
    """Return one of a mediation case's documents as a PDF."""
    now = timezone.now()
    file = queries.load_case_file(number, request.viewer, now)
    if name not in paper.list_printable_documents(file):
        raise Http404

    documents = paper.PAPERS[name](file, to_local_date(now))
    resident_uuids = [party.person.uuid for party in file.parties if party.person]
    disclosure = Disclosure(resident_uuids, field="mediation", purpose=gettext_noop("打印调解文书"))
    return render_pdf_response(
        "record", documents, file=f"{number}-{name}", place_path=file.case.place.path, discloses=disclosure
    )
