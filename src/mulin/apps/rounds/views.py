"""Residents' pages of rounds: what was noted about them, and answering when signed in or through the group's link."""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta
from uuid import UUID

from django.contrib import messages
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions.answers import AnswerRefusal
from mulin.apps.rounds.actions.replies import explain_no_replies, read_danger_in_reply, receive_reply
from mulin.apps.rounds.forms.answers import AnswersForm, AnswerSheet
from mulin.apps.rounds.forms.door import build_answer_sheet
from mulin.apps.rounds.forms.rounds import SenderForm
from mulin.apps.rounds.models import Round, Stop
from mulin.apps.rounds.policies import OWN
from mulin.apps.rounds.queries.own import list_own_stops
from mulin.apps.rounds.queries.roll_values import get_asked_facts, load_roll_values
from mulin.apps.rounds.queries.stops import RELATED
from mulin.core import gate
from mulin.core.access.rate_limits import consume_rate_limit_attempt, get_client_ip
from mulin.core.danger.advice import choose_danger_advice
from mulin.core.forms.fields import TokenForm
from mulin.core.people.models import SENSITIVE
from mulin.core.people.queries import get_signed_in_resident
from mulin.core.places.queries import get_community_title
from mulin.core.refusals import Refusal, catch_refusal, require
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import get_form_status_code

REPLIES_PER_HOUR = 120  # from one address, which a whole estate may share
PREFIX = "reply"


def _show_refusal(refusal: Refusal | None, sender_form: TokenForm, answers_form: AnswersForm) -> None:
    if isinstance(refusal, AnswerRefusal):
        answers_form.add_error(refusal.question, str(refusal))
    elif refusal:
        sender_form.add_error(None, str(refusal))


def _advise_on_danger(request: Request, round_: Round, answers_form: AnswersForm) -> None:
    answers = answers_form.read_answers()
    sign = read_danger_in_reply(round_, answers)
    if sign and sign.is_sure:
        words = "。".join(f"{answer.value}。{answer.note}" for answer in answers.values())
        messages.warning(request, choose_danger_advice(sign.kind, words).sentence)


def _warn_of_closed_columns(request: Request, round_: Round) -> None:
    """Say so if she has answered a column that was closed or changed while her form was open."""
    opened_questions = round_.opened_questions
    closed_keys = [question.key for question in round_.questions if question not in opened_questions]
    if any(request.POST.get(f"{PREFIX}-{key}") for key in closed_keys):
        messages.warning(request, _("社区刚改动了这张表，改动过的问题没有保存您的回答。有事请致电社区。"))


def _render_reply_form(
    request: Request, round_: Round, sender_form: TokenForm, answers_form: AnswersForm
) -> HttpResponse:
    context = {
        "round": round_,
        "home": get_community_title(round_.place_path),
        "sender": sender_form,
        "form": answers_form,
    }
    return render(request, "rounds/reply_form.html", context, status=get_form_status_code(request))


@declare_page_access(signed_in=True)
def show_own_rounds(request: Request) -> HttpResponse:
    """Show the resident's open questions, and what was noted on earlier visits."""
    get_signed_in_resident(request.viewer)  # only as a check that the viewer is a resident
    return render(request, "rounds/own.html", {"stops": list_own_stops(request.viewer)})


@declare_page_access(signed_in=True, post=True)
def reply_by_card(request: Request, uuid: UUID) -> HttpResponse:
    """Take the answers of a signed-in resident, who is shown the roll's values to confirm."""
    viewer = request.viewer
    now = timezone.now()
    person = get_signed_in_resident(viewer)
    stop = gate.get_visible_or_404(Stop.objects.select_related(*RELATED), viewer, OWN, uuid=uuid)
    if not stop.round.takes_replies:
        messages.warning(request, explain_no_replies(stop.round))
        return redirect("rounds:own")

    # The grants only serve to load the resident's own values from the roll.
    viewer_with_grants = viewer.with_grant("people.edit", person.place_path).with_grant(SENSITIVE, person.place_path)
    roll = load_roll_values([stop], viewer_with_grants, now, log=False)
    opened_questions = stop.round.opened_questions
    questions = [question for question in stop.asked_questions if question in opened_questions]
    sheet = replace(build_answer_sheet(stop, roll, questions), by_resident=True)
    data = request.POST if request.method == "POST" else None
    sender_form = TokenForm(data)
    answers_form = AnswersForm(data, sheet=sheet, prefix=PREFIX)
    _warn_of_closed_columns(request, stop.round)

    if sender_form.is_valid() and answers_form.is_valid():
        with catch_refusal() as attempt:
            receive_reply(
                round_=stop.round,
                own_stop=stop,
                name=person.name,
                door=person.place.chinese_title,
                answers=answers_form.read_answers(),
                now=now,
                key=sender_form.cleaned_data["key"],
            )
            _advise_on_danger(request, stop.round, answers_form)
            messages.success(request, _("已收到，谢谢您。社区确认后就不再上门询问这些问题。"))
            return redirect("rounds:own")
        _show_refusal(attempt.refusal, sender_form, answers_form)
    return _render_reply_form(request, stop.round, sender_form, answers_form)


@declare_page_access(everybody=True, post=True)
def reply_by_link(request: Request, code: str) -> HttpResponse:
    """Take anybody's answers. The page shows nothing that is stored, not even whether the sender is on the round."""
    now = timezone.now()
    round_ = Round.objects.filter(link_code=code).first()
    if round_ is None:
        raise Http404

    was_sent = "sent" in request.GET
    is_opened_too_late = request.method != "POST" and not round_.takes_replies
    if was_sent or is_opened_too_late:
        return render(request, "rounds/reply_sent.html", {"round": round_, "was_sent": was_sent})

    questions = round_.opened_questions
    sheet = AnswerSheet(questions=questions, facts=get_asked_facts(questions), by_resident=True)
    data = request.POST if request.method == "POST" else None
    sender_form = SenderForm(data)
    answers_form = AnswersForm(data, sheet=sheet, prefix=PREFIX)
    _warn_of_closed_columns(request, round_)

    if sender_form.is_valid() and answers_form.is_valid():
        with catch_refusal() as attempt:
            bucket = f"round-reply:{get_client_ip(request)}"
            is_allowed = consume_rate_limit_attempt(bucket, limit=REPLIES_PER_HOUR, window=timedelta(hours=1), now=now)
            require(is_allowed, _("当前填写人数较多，请稍后再试，或致电社区。"))
            receive_reply(round_=round_, answers=answers_form.read_answers(), now=now, **sender_form.cleaned_data)
            _advise_on_danger(request, round_, answers_form)
            return redirect(f"{request.path}?sent=1")
        _show_refusal(attempt.refusal, sender_form, answers_form)
    return _render_reply_form(request, round_, sender_form, answers_form)
