"""A signed-in resident's own data (我的资料): view, print, withdraw consent, request correction or erasure."""

from __future__ import annotations

from django.contrib import messages
from django.core.paginator import Paginator
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop
from django.views.decorators.cache import never_cache

from mulin.core.access import data_request_documents, paper
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import Disclosure
from mulin.core.gate import Viewer
from mulin.core.people import actions, personal_data, queries
from mulin.core.people.forms.residents import OwnCorrectionForm, OwnErasureForm
from mulin.core.people.models import Consent, DataRequest, Person
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import get_form_status_code, refusal_as_form_error

ROWS = 20
Kind = DataRequest.Kind


def _get_viewer_and_resident(request: Request) -> tuple[Viewer, Person]:
    viewer = request.viewer
    people = Person.objects.select_related("place", "household")
    person = people.filter(uuid=viewer.person).first() if viewer.person else None
    if person is None:
        raise Http404
    return viewer, person


@declare_page_access(signed_in=True)
@never_cache
def show_my_data(request: Request) -> HttpResponse:
    """Show a resident the categories of data held, their consents and their data requests."""
    viewer, person = _get_viewer_and_resident(request)
    context = {
        "person": person,
        "parts": personal_data.list_personal_data_stores(),
        "consents": list(Consent.objects.filter(person=person, withdrawn_at=None).order_by("-pk")[:ROWS]),
        "requests": list(queries.list_data_requests(viewer).filter(person=person)[:ROWS]),
    }
    return render(request, "access/me.html", context)


@declare_page_access(signed_in=True)
@never_cache
def show_my_data_section(request: Request, name: str) -> HttpResponse:
    """Show one category of the signed-in resident's data, paginated."""
    _viewer, person = _get_viewer_and_resident(request)
    holding = personal_data.find_personal_data_store(name)
    if holding is None:
        raise Http404
    rows = personal_data.build_data_copy_section(holding, personal_data.list_records_of_person(person)).rows
    page = Paginator(rows, ROWS).get_page(request.GET.get("page"))
    return render(request, "access/my_part.html", {"holding": holding, "page": page})


@declare_page_access(signed_in=True)
@never_cache
def download_my_data(request: Request, form: str) -> HttpResponse:
    """Download all of the signed-in resident's data as PDF or JSON."""
    _viewer, person = _get_viewer_and_resident(request)
    parts = personal_data.collect_personal_data(person)
    now = timezone.now()
    disclosure = Disclosure([person.uuid], "everything", gettext_noop("打印给本人"))
    if form == "json":
        return data_request_documents.build_data_copy_json_response(person, parts, now=now, discloses=disclosure)
    document = data_request_documents.build_data_copy_document(person, parts, today=to_local_date(now))
    return paper.render_pdf_or_explain("my-data", "list", document, person.place_path, discloses=disclosure)


@declare_page_access(signed_in=True, get=False, post=True)
def withdraw_my_consent(request: Request) -> HttpResponse:
    """Withdraw one of the signed-in resident's consents with a single click."""
    viewer, person = _get_viewer_and_resident(request)
    purpose = request.POST.get("purpose", "")
    subject = request.POST.get("subject")  # without one, all of the purpose is withdrawn
    if actions.withdraw_consent(person=person, purpose=purpose, subject=subject, by=viewer, now=timezone.now()):
        messages.success(request, _("已撤回授权，即时生效。"))
    else:
        messages.warning(request, _("您目前没有这项授权，无需撤回。"))

    if standing_count := queries.count_standing_consents(person, purpose):
        messages.warning(request, _("您还有 %(n)s 项同类授权仍然有效，可以在下方撤回。") % {"n": standing_count})
    return redirect("access:me")


_FORMS: dict[str, type[OwnCorrectionForm | OwnErasureForm]] = {
    Kind.CORRECTION: OwnCorrectionForm,
    Kind.ERASURE: OwnErasureForm,
}


@declare_page_access(signed_in=True, post=True)
@never_cache
def request_correction_or_erasure(request: Request, what: str) -> HttpResponse:
    """Let the signed-in resident request a correction or erasure, and show the deadline for the answer."""
    viewer, person = _get_viewer_and_resident(request)
    if what not in _FORMS:
        raise Http404

    form = _FORMS[what](request.POST or None)
    if request.method == "POST" and form.is_valid():
        with refusal_as_form_error(form):
            correction = form.build_correction() if isinstance(form, OwnCorrectionForm) else None
            data_request = actions.create_data_request(
                person=person,
                kind=what,
                proof=DataRequest.Proof.CARD,
                channel=DataRequest.Channel.CARD,
                wrong=correction,
                note=form.cleaned_data.get("note", ""),
                key=form.cleaned_data["key"],
                by=viewer,
                now=timezone.now(),
            )
            message = _("已收到您的申请，编号 %(number)s，我们将在%(day)s前答复您。")
            messages.success(
                request, message % {"number": data_request.thread.number, "day": data_request.due_on.isoformat()}
            )
            return redirect("access:me")

    plan = personal_data.preview_person_erasure(person) if what == Kind.ERASURE else []
    context = {"form": form, "what": what, "plan": plan}
    return render(request, "access/ask.html", context, status=get_form_status_code(request))
