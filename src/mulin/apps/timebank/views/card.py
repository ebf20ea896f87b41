"""A resident's own card: its balance, help to confirm, and new requests."""

from __future__ import annotations

from datetime import date, datetime, timedelta
from functools import partial
from typing import Any
from uuid import UUID

from django.contrib import messages
from django.core.paginator import Paginator
from django.db.models import F, Q, QuerySet
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.functional import Promise
from django.utils.translation import gettext as _
from django.views.decorators.cache import never_cache

from mulin.apps.timebank import paper
from mulin.apps.timebank.actions import certificates, helping, objections
from mulin.apps.timebank.forms.card_uses import CARD_USES, SELF_SERVICE_USES
from mulin.apps.timebank.forms.helps import HelpRequestForm, HelpTimesForm, ObjectionForm
from mulin.apps.timebank.models import Application, Help, Holder
from mulin.apps.timebank.queries import helps
from mulin.apps.timebank.queries.goods import select_goods
from mulin.apps.timebank.queries.statement import build_card_statement
from mulin.apps.timebank.queries.totals import select_credited_postings
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.people.models import Person
from mulin.core.people.queries import get_signed_in_participant, get_signed_in_resident
from mulin.core.refusals import catch_refusal
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import get_form_status_code, refusal_as_form_error, refusal_as_message
from mulin.core.workbench import Action, InlineForms, run_action

ROWS = 10
APPLICATIONS_SHOWN = 3
OBJECTION_DISPLAY_PERIOD = timedelta(days=30)  # how long received help stays on the page, so that it can be disputed
State = Help.State


def _has_credited_hours(person: Person, year: int) -> bool:
    return select_credited_postings(date(year, 1, 1), date(year, 12, 31), str(person.uuid)).exists()


@declare_page_access(signed_in=True, post=True)
@never_cache
def show_own_card(request: Request) -> HttpResponse:
    """Show the viewer's time-bank balance, statement and open help, with a form to request or offer help."""
    viewer = request.viewer
    now = timezone.now()
    person = get_signed_in_participant(viewer)
    if person.guest and request.method == "POST":  # she sees her hours; anything else is done at the counter
        raise Http404

    form = HelpRequestForm(request.POST or None)
    if form.is_valid():
        help_fields = form.cleaned_data
        is_offer = help_fields.pop("side") == "offer"
        with refusal_as_form_error(form):
            helping.request_or_offer_help(person=person, is_offer=is_offer, by=viewer, now=now, **help_fields)
            messages.success(request, _("已收到。社工找到合适的邻居后，会和您约时间。"))
            return redirect("timebank:mine")

    holder = Holder.objects.filter(person=person).first()
    card = build_card_statement(holder.account) if holder else None

    shown_sessions = Help.objects.none() if person.guest else _select_help_shown_on_card(viewer, person, now)
    offered_uses = _list_offered_uses(person, holder)
    own_applications = Application.objects.filter(person=person).exclude(kind=Application.Kind.CARRY)
    statement_lines = card.lines if card else ()
    sessions_with_roles = [
        (help_session, _get_helper_or_recipient_role(help_session, person)) for help_session in shown_sessions[:ROWS]
    ]
    this_year = to_local_date(now).year
    context = {
        "person": person,
        "holder": holder,
        "has_hours_this_year": bool(card) and _has_credited_hours(person, this_year),
        "has_hours_last_year": bool(card) and _has_credited_hours(person, this_year - 1),
        "card": card,
        "page": Paginator(statement_lines, ROWS).get_page(request.GET.get("page")),
        "helps": sessions_with_roles,
        "form": form,
        "asked": own_applications.order_by("-pk")[:APPLICATIONS_SHOWN],
        "moves": offered_uses,
        "listed_goods": select_goods(person.place_path, since=to_local_date(now)),
    }
    return render(request, "timebank/mine.html", context, status=get_form_status_code(request))


def _select_help_shown_on_card(viewer: Viewer, person: Person, now: datetime) -> QuerySet[Help]:
    """Return the person's unfinished and recently received help, the undecided first."""
    is_finished = Q(state__in=[State.CREDITED, State.DROPPED], objected_at=None)
    was_received_recently = Q(served=person, decided_at__gt=now - OBJECTION_DISPLAY_PERIOD)
    sessions = helps.select_help_given_or_received(viewer.person).filter(~is_finished | was_received_recently)
    return sessions.order_by(F("decided_at").desc(nulls_first=True), "-asked_at", "-pk")


def _list_offered_uses(person: Person, holder: Holder | None) -> list[tuple[str, str | Promise]]:
    """Return the key and title of each use of the card that is open to the person."""
    offered_uses: list[tuple[str, str | Promise]] = []
    for use in SELF_SERVICE_USES:
        is_possible = holder or use == "grant"  # only a grant needs no card
        if is_possible and not person.left_on:
            title, _note, _fields = CARD_USES[use]
            offered_uses.append((use, title))
    return offered_uses


def _get_helper_or_recipient_role(help_session: Help, person: Person) -> str:
    """Return whether a person is the helper (`helper`) or the recipient (`served`) in a session of help."""
    return "helper" if help_session.helper_id == person.pk else "served"


@declare_page_access(signed_in=True, get=False, post=True)
def request_hours_certificate(request: Request) -> HttpResponse:
    """Issue the viewer a certificate of volunteer hours for this year, last year, or a named year."""
    viewer = request.viewer
    now = timezone.now()
    requested_year = request.POST.get("year", "")
    today = to_local_date(now)
    year = today.year - 1 if requested_year == "before" else helps.parse_year(requested_year, today)

    with refusal_as_message(request):
        proof = certificates.issue_hours_certificate(
            person=get_signed_in_participant(viewer), year=year, by=viewer, now=now
        )
        return redirect("timebank:proof_pdf", proof.uuid)
    return redirect("timebank:mine")


@declare_page_access(signed_in=True)
@never_cache
def download_own_statement(request: Request) -> HttpResponse:
    """Return the PDF of the viewer's card statement in large print."""
    person = get_signed_in_participant(request.viewer)
    holder = Holder.objects.filter(person=person).select_related("person").first()
    if holder is None:
        raise Http404
    return paper.render_card_statement(holder, now=timezone.now())


def _build_own_help_actions(help_session: Help, by: Viewer) -> dict[str, Action]:
    """Build the actions that record a session's times, confirm it, cancel it and object to it."""
    arguments: dict[str, Any] = {"row": help_session, "by": by, "now": timezone.now()}
    thanks = _("已收到，谢谢您。")

    def record_times(form: HelpTimesForm) -> None:
        began, ended = form.get_start_and_end()
        helping.record_help_given(began=began, ended=ended, **arguments)

    def send_objection(form: ObjectionForm) -> str:
        objections.object_to_help(**arguments, **form.cleaned_data)
        return reverse("timebank:own_help", args=[help_session.uuid])

    return {
        "given": Action(_("确认时间"), record_times, partial(HelpTimesForm.for_help, help_session), success=thanks),
        "confirm": Action(_("服务属实"), lambda _form: helping.confirm_help(**arguments), success=thanks),
        "drop": Action(_("取消申请"), lambda _form: helping.cancel_help(**arguments), success=thanks),
        "object": Action(_("提交给社区"), send_objection, ObjectionForm, success=_("已收到，社工今天会了解情况。")),
    }


@declare_page_access(signed_in=True, post=True)
@never_cache
def show_own_help_record(request: Request, uuid: UUID) -> HttpResponse:
    """Show the viewer's session of help, where the helper records times and the recipient confirms or objects."""
    viewer = request.viewer
    person = get_signed_in_resident(viewer)
    help_session = gate.get_visible_or_404(
        helps.select_help_given_or_received(viewer.person), viewer, "read", uuid=uuid
    )
    actions = _build_own_help_actions(help_session, viewer)
    page_forms = InlineForms(request, actions, default_post="given")
    posted_form = page_forms.posted_form

    # A refusal stands at the top of the page: by then the session may be in a state that no longer shows the form.
    with catch_refusal() as attempt:
        if posted_form and posted_form.is_valid():
            return run_action(request, actions[page_forms.posted_name], posted_form, reverse("timebank:mine"))

    side = _get_helper_or_recipient_role(help_session, person)
    context: dict[str, Any] = {"row": help_session, "side": side, "wrong": attempt.why}
    if side == "helper" and help_session.state == State.PLANNED:
        context["form"] = page_forms.get_form("given")
    if side == "served" and objections.can_object_to_help(help_session, timezone.now()):
        context["objection"] = page_forms.get_form("object")
    return render(request, "timebank/own_help.html", context, status=get_form_status_code(request))
