"""Residents' pages of tables: what was noted about them, and answering when signed in or through the group's link."""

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
from mulin.apps.rounds.forms.tables import SenderForm
from mulin.apps.rounds.models import Row, Table
from mulin.apps.rounds.policies import OWN
from mulin.apps.rounds.queries.own import list_own_rows
from mulin.apps.rounds.queries.roll_values import get_asked_facts, load_roll_values
from mulin.apps.rounds.queries.rows import RELATED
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
        answers_form.add_error(refusal.column, str(refusal))
    elif refusal:
        sender_form.add_error(None, str(refusal))


def _advise_on_danger(request: Request, table: Table, answers_form: AnswersForm) -> None:
    answers = answers_form.read_answers()
    sign = read_danger_in_reply(table, answers)
    if sign and sign.is_sure:
        words = "。".join(f"{answer.value}。{answer.note}" for answer in answers.values())
        messages.warning(request, choose_danger_advice(sign.kind, words).sentence)


def _warn_of_closed_columns(request: Request, table: Table) -> None:
    """Say so if she has answered a column that was closed or changed while her form was open."""
    columns_for_residents = table.columns_for_residents
    closed_keys = [column.key for column in table.columns if column not in columns_for_residents]
    if any(request.POST.get(f"{PREFIX}-{key}") for key in closed_keys):
        messages.warning(request, _("社区刚改动了这张表，改动过的问题没有保存您的回答。有事请致电社区。"))


def _render_reply_form(
    request: Request, table: Table, sender_form: TokenForm, answers_form: AnswersForm
) -> HttpResponse:
    context = {
        "table": table,
        "home": get_community_title(table.place_path),
        "sender": sender_form,
        "form": answers_form,
    }
    return render(request, "rounds/reply_form.html", context, status=get_form_status_code(request))


@declare_page_access(signed_in=True)
def show_own_tables(request: Request) -> HttpResponse:
    """Show the tables that the resident can answer, and what was noted on earlier visits."""
    get_signed_in_resident(request.viewer)  # only as a check that the viewer is a resident
    return render(request, "rounds/own.html", {"rows": list_own_rows(request.viewer)})


@declare_page_access(signed_in=True, post=True)
def reply_by_card(request: Request, uuid: UUID) -> HttpResponse:
    """Take the answers of a signed-in resident, who is shown the roll's values to confirm."""
    viewer = request.viewer
    now = timezone.now()
    person = get_signed_in_resident(viewer)
    row = gate.get_visible_or_404(Row.objects.select_related(*RELATED), viewer, OWN, uuid=uuid)
    if row.hand_out is None or not row.table.takes_replies:
        messages.warning(request, explain_no_replies(row.table))
        return redirect("rounds:own")

    # The grants only serve to load the resident's own values from the roll.
    viewer_with_grants = viewer.with_grant("people.edit", person.place_path).with_grant(SENSITIVE, person.place_path)
    roll = load_roll_values([row], viewer_with_grants, now, log=False)
    columns_for_residents = row.table.columns_for_residents
    columns = [column for column in row.asked_columns if column in columns_for_residents]
    sheet = replace(build_answer_sheet(row, roll, columns), by_resident=True)
    data = request.POST if request.method == "POST" else None
    sender_form = TokenForm(data)
    answers_form = AnswersForm(data, sheet=sheet, prefix=PREFIX)
    _warn_of_closed_columns(request, row.table)

    if sender_form.is_valid() and answers_form.is_valid():
        with catch_refusal() as attempt:
            receive_reply(
                table=row.table,
                own_row=row,
                name=person.name,
                door=person.place.chinese_title,
                answers=answers_form.read_answers(),
                now=now,
                key=sender_form.cleaned_data["key"],
            )
            _advise_on_danger(request, row.table, answers_form)
            messages.success(request, _("已收到，谢谢您。社区确认后就不再上门询问这些问题。"))
            return redirect("rounds:own")
        _show_refusal(attempt.refusal, sender_form, answers_form)
    return _render_reply_form(request, row.table, sender_form, answers_form)


@declare_page_access(everybody=True, post=True)
def reply_by_link(request: Request, code: str) -> HttpResponse:
    """Take anybody's answers. The page shows nothing that is stored, not even whether the sender is in the table."""
    now = timezone.now()
    table = Table.objects.filter(link_code=code).first()
    if table is None:
        raise Http404

    was_sent = "sent" in request.GET
    is_opened_too_late = request.method != "POST" and not table.takes_replies
    if was_sent or is_opened_too_late:
        return render(request, "rounds/reply_sent.html", {"table": table, "was_sent": was_sent})

    columns = table.columns_for_residents
    sheet = AnswerSheet(columns=columns, facts=get_asked_facts(columns), by_resident=True)
    data = request.POST if request.method == "POST" else None
    sender_form = SenderForm(data)
    answers_form = AnswersForm(data, sheet=sheet, prefix=PREFIX)
    _warn_of_closed_columns(request, table)

    if sender_form.is_valid() and answers_form.is_valid():
        with catch_refusal() as attempt:
            bucket = f"round-reply:{get_client_ip(request)}"
            is_allowed = consume_rate_limit_attempt(bucket, limit=REPLIES_PER_HOUR, window=timedelta(hours=1), now=now)
            require(is_allowed, _("当前填写人数较多，请稍后再试，或致电社区。"))
            receive_reply(table=table, answers=answers_form.read_answers(), now=now, **sender_form.cleaned_data)
            _advise_on_danger(request, table, answers_form)
            return redirect(f"{request.path}?sent=1")
        _show_refusal(attempt.refusal, sender_form, answers_form)
    return _render_reply_form(request, table, sender_form, answers_form)
