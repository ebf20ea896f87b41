"""Pages of mediation, for its workers and its parties."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, NamedTuple

from django.contrib import messages
from django.core.paginator import Paginator
from django.db.models import F, Q
from django.forms import Form
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.functional import Promise
from django.utils.translation import gettext_lazy as _
from django.utils.translation import gettext_noop

from mulin.apps.mediation import actions, forms, paper, queries, rules
from mulin.apps.mediation.models import Case, Note
from mulin.apps.mediation.policies import VERB
from mulin.core import gate
from mulin.core.access import person_lookup
from mulin.core.exports import Disclosure
from mulin.core.gate import Viewer
from mulin.core.meetings.queries.identity import unregistered
from mulin.core.meetings.views.asked import ROWS, done, kept
from mulin.core.pages import Request, page
from mulin.core.pdf_response import as_pdf
from mulin.core.people.models import Person
from mulin.core.places.queries import places_for
from mulin.core.records.days import local_day
from mulin.core.submit import WRONG, status, submit


class Step(NamedTuple):
    """A form of the case page and its action."""

    label: str | Promise
    form: type[forms.StepForm]
    action: Callable[..., None]


STEPS = {
    "party_answered": Step(_("记下答复"), forms.AnswerForm, actions.answer),
    "session_noted": Step(_("记一次调解"), forms.SessionForm, actions.note_session),
    "agreement_drafted": Step(_("写协议"), forms.DraftForm, actions.draft),
    "agreement_signed": Step(_("记下签字盖章"), forms.SignForm, actions.sign),
    "copies_given": Step(_("记下领取"), forms.CopiesForm, actions.give_copies),
    "agreement_followed": Step(_("记下回访"), forms.FollowUpForm, actions.follow_up),
    "court_asked": Step(_("记下司法确认的申请"), forms.CourtForm, actions.ask_court),
    "party_added": Step(_("加一方当事人"), forms.PartyForm, actions.add_party),
    "mediator_changed": Step(_("换调解员"), forms.MediatorForm, actions.change_mediator),
    "public": Step(_("开公开的协调会"), forms.StepForm, actions.sit_in_public),
    "mediation_ended": Step(_("终止调解"), forms.EndForm, actions.end),
}
NEXT = {
    "asking": "party_answered",
    "talking": "agreement_drafted",
    "drafted": "agreement_signed",
    "signed": "copies_given",
    "performing": "agreement_followed",
}


def _party(form: Form, name: str, by: Viewer) -> Person | str:
    typed: str = form.cleaned_data[name]
    if (stranger := unregistered(typed)) is not None:
        return stranger
    return person_lookup.named(form, name, by)


def _arguments(form: Form, by: Viewer) -> dict[str, Any]:
    """What was typed, with the parties looked up."""
    data = form.cleaned_data
    return data | {name: _party(form, name, by) for name in ("first", "second", "who") if name in data}


@page(everybody=True)
def cases(request: Request) -> HttpResponse:
    """The rules for everybody, and the files that the viewer may read."""
    rows = gate.visible(Case.objects.select_related("thread").prefetch_related("parties"), request.viewer, "list")
    if words := request.GET.get("q", "").replace("\x00", "").strip()[:120]:
        rows = rows.filter(Q(parties__name__contains=words) | Q(thread__number__icontains=words)).distinct()
    context = {
        "page": Paginator(rows.order_by(F("due_on").asc(nulls_last=True), "-pk"), ROWS).get_page(
            request.GET.get("page")
        ),
        "words": words,
        "working": request.viewer.can_somewhere(VERB),
        "provisions": rules.PROVISIONS,
    }
    return render(request, "mediation/cases.html", context)


@page(verb=VERB, post=True)
def new(request: Request) -> HttpResponse:
    """Register a dispute, perhaps for a meeting that cannot be called without its parties' consent."""
    by, meeting = request.viewer, None
    places = places_for(by, VERB)
    if number := request.GET.get("meeting", "").replace("\x00", ""):
        meeting = kept(request, number)
        places = places.filter(pk=meeting.place_id)
        if there := Case.objects.filter(meeting=meeting).first():
            return redirect("mediation:case", there.thread.number)
    form = forms.CaseForm(request.POST or None, places=places, initial={"mediator": by.name})
    if form.is_valid():
        with submit(form):
            made = actions.open_case(meeting=meeting, by=by, now=timezone.now(), **_arguments(form, by))
            return redirect("mediation:case", made.thread.number)
    return render(request, "mediation/new.html", {"form": form}, status=status(request))


def _offered(request: Request, file: queries.File, sent: str) -> dict[str, Form]:
    """The forms of the steps that can follow, and the one that was sent even if it no longer can."""
    by, state = request.viewer, file.state
    names = {sent, *(name for name, phases in rules.ALLOWED_IN.items() if state.phase in phases)}
    if state.public and state.phase in rules.UNSIGNED and by.can("meeting.call", file.case.place.path):
        names.add("public")
    if not file.working:
        names &= {"party_answered"}
    hers = [one for one in file.parties if file.working or (one.person and str(one.person.uuid) == by.person)]
    terms: dict[str, Any] = {"text": file.latest(Note.Kind.TERMS), "perform_by": state.perform_by}
    return {
        name: step.form(
            request.POST if name == sent else None,
            auto_id=f"{name}-%s",
            parties=[(one.order, file.label(one)) for one in hers],
            initial=terms if name == "agreement_drafted" else {"on": timezone.localdate(), "draft": state.draft},
        )
        for name, step in STEPS.items()
        if name in names
    }


@page(signed_in=True, post=True)
def case(request: Request, number: str) -> HttpResponse:
    """The file, with the next step first."""
    by, now, sent = request.viewer, timezone.now(), request.POST.get("do", "")
    file = queries.read(number, by, now)
    offered = _offered(request, file, sent)
    if request.method == "POST":
        if sent not in offered:
            raise Http404
        form = offered[sent]
        if done(form, lambda _data: STEPS[sent].action(number=number, by=by, now=now, **_arguments(form, by))):
            messages.success(request, _("记下了。"))
            return redirect("mediation:case", number)
    phase = file.state.phase
    following = "session_noted" if phase == "talking" and not file.state.session_on else NEXT.get(phase)
    context = {
        "file": file,
        "steps": [(name, STEPS[name].label, form) for name, form in offered.items()],
        "following": following,
        "papers": paper.offered(file),
        "provisions": rules.PROVISIONS,
    }
    return render(request, "mediation/case.html", context, status=WRONG if sent else 200)


@page(signed_in=True)
def printed(request: Request, number: str, name: str) -> HttpResponse:
    """One of the case's papers."""
    now = timezone.now()
    file = queries.read(number, request.viewer, now)
    if name not in paper.offered(file):
        raise Http404
    made = paper.PAPERS[name](file, local_day(now))
    discloses = Disclosure(
        [one.person.uuid for one in file.parties if one.person], "mediation", gettext_noop("打印调解文书")
    )
    return as_pdf("record", made, file=f"{number}-{name}", place_path=file.case.place.path, discloses=discloses)
