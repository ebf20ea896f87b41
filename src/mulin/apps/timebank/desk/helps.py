"""Help at the desk: what waits for approval first, then everything that leads there."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable
from datetime import datetime
from typing import Any
from uuid import UUID

from django.contrib import messages
from django.core.paginator import Paginator
from django.forms import Form
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop, ngettext

from mulin.apps.timebank import paper
from mulin.apps.timebank.actions import claims, correcting, helping, objecting
from mulin.apps.timebank.actions.accounts import VERB
from mulin.apps.timebank.forms.helps import (
    AnswerForm,
    LateTimesForm,
    ObjectionForm,
    PeopleForm,
    PlanForm,
    TimesForm,
    WhyForm,
)
from mulin.apps.timebank.models import Application, Help, Holder
from mulin.apps.timebank.queries import helps
from mulin.apps.timebank.queries.people import to_close
from mulin.apps.timebank.queries.rules import rules_end
from mulin.apps.timebank.rules.laws import record_by
from mulin.apps.timebank.rules.people import took_part
from mulin.apps.timebank.table import help_table
from mulin.core import gate
from mulin.core.access.person_lookup import named
from mulin.core.exports import Disclosure, uuids_in
from mulin.core.gate import Viewer
from mulin.core.pages import Request, page
from mulin.core.places.queries import community_title
from mulin.core.records.days import local_day
from mulin.core.refusals import Refusal, attempt
from mulin.core.saving import saved
from mulin.core.submit import status, submit

ROWS = 20
State = Help.State


def _approve_ticked(request: Request, viewer: Viewer) -> None:
    """Approve what was ticked in the pile, and say of the rest why not."""
    ticked, waiting = set(request.POST.getlist("row")), helps.of_state(viewer, State.CONFIRMED)
    pile = [uuid for uuid in waiting.values_list("uuid", flat=True) if str(uuid) in ticked]
    refused = claims.approve_many(uuids=pile, by=viewer, now=timezone.now())
    for row, why in refused:
        name = row.helper.name if row.helper else _("还没有人")
        messages.warning(request, _("%(name)s：%(why)s") % {"name": name, "why": why})
    stand = Counter(Help.objects.filter(uuid__in=pile).values_list("state", flat=True))
    if done := stand[State.CREDITED]:
        text = ngettext("批准了 %(n)s 次，时间进了卡里。", "批准了 %(n)s 次，时间进了卡里。", done)
        messages.success(request, text % {"n": done})
    if held := stand[State.HELD]:
        text = ngettext("有 %(n)s 次要请另一位同事再看一看。", "有 %(n)s 次要请另一位同事再看一看。", held)
        messages.warning(request, text % {"n": held})


@page(verb=VERB, post=True)
def desk(request: Request) -> HttpResponse:
    """The piles, and the rows of one of them; what is confirmed can be ticked and approved at once."""
    viewer = request.viewer
    if request.method == "POST":
        _approve_ticked(request, viewer)
        return redirect("timebank:desk")
    asked = request.GET.get("state", "")
    titles = {helps.DISPUTED: _("被帮的人说不对"), **dict(State.choices)}
    state = asked if asked in titles else str(State.CONFIRMED)
    rows = helps.of_state(viewer, state)
    discloses = Disclosure(uuids_in(rows, "helper__uuid", "served__uuid"), "hours", gettext_noop("导出帮忙的记录"))
    if file := saved(request, str(titles[state]), lambda: help_table(rows), discloses=discloses):
        return file
    shown = Paginator(rows, ROWS).get_page(request.GET.get("page"))
    piles = [(code, titles[code], n) for code, n in helps.piles(viewer).items() if n or code != helps.DISPUTED]
    past = [(code, State(code).label) for code in (State.CREDITED, State.REFUSED)]
    context = {
        "piles": piles,
        "past": past,
        "may_rule": viewer.can_somewhere("rules.set"),
        "asked": gate.visible(Application.objects.filter(state=Application.State.ASKED), viewer, "desk").count(),
        "rules_end": rules_end(),
        "to_close": to_close(viewer).count(),
        "state": state,
        "title": titles[state],
        "page": shown,
        "rows": [(row, community_title(row.place_path)) for row in shown],
    }
    return render(request, "timebank/desk.html", context)


def _first_path(viewer: Viewer) -> str:
    return next((grant.path for grant in viewer.grants if grant.verb == VERB), "")


@page(verb=VERB, post=True)
def plan(request: Request) -> HttpResponse:
    """Arrange help beforehand; `for` is what was asked for or offered."""
    viewer, now = request.viewer, timezone.now()
    row = _asked(request, viewer)
    initial: dict[str, Any] = {"day": timezone.localdate()}
    if row is not None:
        initial |= {
            "service": row.service,
            "helper": row.helper.name if row.helper else "",
            "served": row.served.name if row.served else "",
            "from_card": row.from_card,
            "risky": row.risky,
            "insurance": row.insurance,
            **TimesForm.of(row, None).initial,
        }
    form = PlanForm(request.POST or None, initial=initial)
    for side in ("helper", "served"):
        if initial.get(side):
            form.fields[side].disabled, form.fields[side].help_text = True, _("这里不能换人")
    if request.method == "POST" and form.is_valid():
        data = form.cleaned_data
        with submit(form):
            helper = row.helper if row and row.helper else named(form, "helper", viewer)
            served = row.served if row and row.served else named(form, "served", viewer) if data["served"] else None
            said = helping.Plan(
                data["service"], helper, served, *form.span(), data["from_card"], data["risky"], data["insurance"]
            )
            path = served.place_path if served else _first_path(viewer)
            made = helping.plan(said=said, place_path=path, row=row, by=viewer, now=now, key=data["key"])
            messages.success(request, _("约好了。可以打一张条子带去，帮完了请对方签个字。"))
            return redirect("timebank:help", made.uuid)
    context = {"form": form, "row": row}
    return render(request, "timebank/plan.html", context, status=status(request))


def _asked(request: Request, viewer: Viewer) -> Help | None:
    text = request.GET.get("for", "")
    try:
        uuid = UUID(text)
    except ValueError:
        return None
    rows = gate.visible(Help.objects.select_related("helper", "served"), viewer, "desk")
    return rows.filter(uuid=uuid, state__in=[State.ASKED, State.OFFERED, State.PLANNED]).first()


def _given(row: Help, times: TimesForm, by: Viewer, now: datetime) -> str:
    """The real times, from the paper slip or from what the helper told."""
    began, ended = times.span()
    signed, late_why = times.data.get("signed") == "yes", times.cleaned_data.get("late_why", "")
    helping.given(row=row, began=began, ended=ended, signed=signed, late_why=late_why, by=by, now=now)
    return _("记下了。") if row.state == State.PLANNED else _("这张条子早就记过了，没有再多记。")


def _correct(row: Help, times: TimesForm, by: Viewer, now: datetime) -> str:
    began, ended = times.span()
    correcting.correct(row=row, began=began, ended=ended, by=by, now=now)
    return _("改好了。时间变了，要重新确认、重新批准。")


def _people(row: Help, people: PeopleForm, by: Viewer, now: datetime) -> str:
    served = named(people, "served", by) if people.cleaned_data["served"] else None
    correcting.correct_people(row=row, helper=named(people, "helper", by), served=served, by=by, now=now)
    return _("改好了。人变了，要重新确认、重新批准。")


def _refuse(row: Help, reason: WhyForm, by: Viewer, now: datetime) -> str:
    claims.refuse(row=row, why=reason.cleaned_data["why"], by=by, now=now)
    return _("没有批准，理由会给帮忙的人看。")


def _approve(row: Help, by: Viewer, now: datetime) -> str:
    if row.state in {State.CREDITED, State.HELD}:
        return _("早就批准过了，没有再多记。")
    held = claims.approve(row=row, by=by, now=now).state == State.HELD
    return _("批准了，但要请另一位同事再看一看。") if held else _("批准了，时间进了卡里。")


def _new(row: Help, by: Viewer, now: datetime) -> str:
    claims.approve(row=row, by=by, now=now, new=True)
    return _("批准了，时间进了帮忙的人的卡里，被帮的人的卡没有动。")


def _confirm(row: Help, by: Viewer, now: datetime) -> str:
    helping.confirm(row=row, by=by, now=now)
    return _("确认了，等另一位同事批准。")


def _right(row: Help, by: Viewer, now: datetime) -> str:
    claims.look_again(row=row, right=True, by=by, now=now)
    return _("看过了，时间进了卡里。")


def _wrong(row: Help, by: Viewer, now: datetime) -> str:
    claims.look_again(row=row, right=False, by=by, now=now)
    return _("看过了，不算。")


def _drop(row: Help, by: Viewer, now: datetime) -> str:
    helping.drop(row=row, by=by, now=now)
    return _("取消了。")


def _another(row: Help, by: Viewer, now: datetime) -> str:
    helping.drop(row=row, helper_only=True, by=by, now=now)
    return _("记下了，会另外找人。")


def _object(row: Help, form: ObjectionForm, by: Viewer, now: datetime) -> str:
    objecting.object_to(row=row, by=by, now=now, **form.cleaned_data)
    return _("记下了，社工今天会来问清楚。")


def _answer(row: Help, form: AnswerForm, by: Viewer, now: datetime) -> str:
    data = form.cleaned_data
    objecting.answer(row=row, counts=data["counts"] == "yes", why=data["answer"], by=by, now=now)
    return _("记下了，答复会告诉两边。")


TYPED: dict[str, Callable[[Help, Any, Viewer, datetime], str]] = {
    "given": _given,
    "correct": _correct,
    "people": _people,
    "refuse": _refuse,
    "object": _object,
    "answer": _answer,
}
PRESSED = {
    "approve": _approve,
    "new": _new,
    "confirm": _confirm,
    "right": _right,
    "wrong": _wrong,
    "drop": _drop,
    "another": _another,
}


def _do(what: str, row: Help, form: Form, by: Viewer) -> str:
    """Carry out the pressed button; gives what to say."""
    now = timezone.now()
    if what in PRESSED:
        return PRESSED[what](row, by, now)
    if what not in TYPED or not form.is_valid():
        raise Refusal(_("请看看哪里没有写。"))
    return TYPED[what](row, form, by, now)


@page(verb=VERB, post=True)
def one(request: Request, uuid: UUID) -> HttpResponse:
    """One help: who, when, who confirmed it, and what can be done now. The slip's QR leads here."""
    viewer = request.viewer
    row = gate.get(Help.objects.select_related("helper", "served"), viewer, "desk", uuid=uuid)
    now, what = timezone.now(), request.POST.get("do", "")
    late = row.state == State.PLANNED and row.planned_from and local_day(now) > record_by(local_day(row.planned_from))
    form = (LateTimesForm if late else TimesForm).of(row, request.POST if "day" in request.POST else None)
    reason = WhyForm(request.POST if "why" in request.POST else None)
    names = {side: getattr(getattr(row, side), "name", "") for side in ("helper", "served")}
    people_form = PeopleForm(request.POST if "helper" in request.POST else None, initial=names)
    objection = ObjectionForm(request.POST if what == "object" or "words" in request.POST else None)
    answer = AnswerForm(request.POST if what == "answer" else None)
    sent: dict[str, Form] = {"refuse": reason, "people": people_form, "object": objection, "answer": answer}
    with attempt() as tried:
        if request.method == "POST":
            messages.success(request, _do(what, row, sent.get(what, form), viewer))
            return redirect("timebank:help", uuid)
    people = {str(person.uuid) for person in (row.helper, row.served) if person is not None}
    context = {
        "row": row,
        "form": form,
        "reason": reason,
        "people_form": people_form,
        "objection": objection if objecting.can_object(row, now) else None,
        "answer": answer if correcting.impartial(row, viewer) else None,
        "wrong": "" if any(one.errors for one in (form, reason, objection, answer)) else tried.why,
        "where": community_title(row.place_path),
        "worth": claims.worth(row) if row.state == State.CONFIRMED else row.minutes,
        "had_part": took_part(
            viewer, {*people, row.recorder} if row.state == State.GIVEN else claims.parts(row) | {row.approver}
        ),
        "before": helps.others(row)[:5] if row.state in {State.CONFIRMED, State.HELD} else (),
        "account": Holder.objects.filter(person=row.helper).first() if row.helper else None,
    }
    return render(request, "timebank/help.html", context, status=status(request))


@page(verb=VERB)
def slip_pdf(request: Request, uuid: UUID) -> HttpResponse:
    """The paper slip the helper takes along; its QR leads back to the row, so it counts once."""
    viewer = request.viewer
    row = gate.get(Help.objects.select_related("helper", "served"), viewer, "desk", uuid=uuid)
    return paper.slip(request, row)
