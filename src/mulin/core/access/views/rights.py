"""At the counter: a resident asks for a copy of what is held about her, for a correction, or to be forgotten."""

from __future__ import annotations

import json
from collections.abc import Callable
from datetime import datetime, timedelta
from typing import Any, cast
from uuid import UUID

from django import forms as django_forms
from django.contrib import messages
from django.core.paginator import Paginator
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop
from django.views.decorators.cache import never_cache

from mulin.core import gate
from mulin.core.access import paper, rights_paper
from mulin.core.access.naming import names
from mulin.core.access.table import request_table
from mulin.core.exports import Disclosure, render_printout, uuids_in
from mulin.core.gate import Viewer
from mulin.core.pages import Request, page
from mulin.core.people import actions, personal_data, queries
from mulin.core.people.actions.delegations import RIGHTS
from mulin.core.people.actions.rights import Wrong
from mulin.core.people.forms import AskCorrectionForm, AskForm, EraseForm, RefuseForm
from mulin.core.people.models import DataRequest, Person
from mulin.core.records.days import local_day
from mulin.core.saving import saved
from mulin.core.submit import WRONG, press, status, submit

ROWS = 25
PRINTING = timedelta(hours=2)  # so long the worker who handed out a copy may print it
Kind, State = DataRequest.Kind, DataRequest.State


@page(verb="people.edit")
def requests(request: Request) -> HttpResponse:
    """What is asked for, what is open and what is late."""
    rows = queries.requests(request.viewer)
    discloses = Disclosure(uuids_in(rows, "person__uuid"), "request", gettext_noop("导出资料申请的名单"))
    if file := saved(request, "资料申请", lambda: request_table(rows), discloses=discloses):
        return file
    shown = Paginator(rows, ROWS).get_page(request.GET.get("page"))
    return render(request, "access/requests.html", {"page": shown, "today": local_day(timezone.now())})


def _person(request: Request, uuid: UUID) -> Person:
    person = gate.get(Person.objects.select_related("place", "household"), request.viewer, "read", uuid=uuid)
    gate.need(request.viewer, "people.edit", person)
    return person


def _forms(person: Person, data: Any = None) -> dict[str, AskForm]:
    """One form for each thing she may ask for; only the one that was sent is bound."""
    delegates = [
        (str(one.uuid), one.name) for one in queries.may_come_for(person, RIGHTS, on=local_day(timezone.now()))
    ]
    kinds: dict[str, type[AskForm]] = {Kind.COPY: AskForm, Kind.CORRECTION: AskCorrectionForm, Kind.ERASURE: AskForm}
    sent = data.get("kind") if data else None
    return {
        str(kind): form(data if kind == sent else None, kind=str(kind), delegates=delegates)
        for kind, form in kinds.items()
    }


@page(verb="people.edit", post=True)
def rights(request: Request, uuid: UUID) -> HttpResponse:
    """What she asked for so far, and the three things she may ask for."""
    viewer, person = request.viewer, _person(request, uuid)
    forms = _forms(person, request.POST if request.method == "POST" else None)
    form = forms.get(request.POST.get("kind", "")) if request.method == "POST" else None
    if form is not None and form.is_valid():
        data = form.cleaned_data
        with submit(form):
            row = actions.ask(
                person=person,
                kind=data["kind"],
                proof=data["proof"],
                channel=data["channel"],
                delegate=Person.objects.get(uuid=data["delegate"]) if data["delegate"] else None,
                wrong=form.wrong(),
                note=data["note"],
                key=data["key"],
                by=viewer,
                now=timezone.now(),
            )
            messages.success(request, _("记下了，号码是 %(number)s。") % {"number": row.thread.number})
            return redirect("access:request", row.uuid)
    shown = Paginator(queries.requests(viewer).filter(person=person), ROWS).get_page(request.GET.get("page"))
    context = {
        "person": person,
        "page": shown,
        "today": local_day(timezone.now()),
        **{f"{kind}_form": one for kind, one in forms.items()},
    }
    return render(request, "access/rights.html", context, status=status(request))


def _row(request: Request, uuid: UUID) -> DataRequest:
    rows = DataRequest.objects.select_related(
        "thread", "words", "reason", "delegate", "person__place", "person__household"
    )
    row = gate.get(rows, request.viewer, "read", uuid=uuid)
    if not request.viewer.can("people.edit", row.place_path):
        raise Http404
    return row


def _may_print(row: DataRequest, viewer: Viewer, now: datetime) -> bool:
    given = row.kind == Kind.COPY and row.state == State.DONE and row.answered_at is not None
    return given and row.answered_by == viewer.ref and now < cast("datetime", row.answered_at) + PRINTING


def _result(row: DataRequest) -> list[rights_paper.Result]:
    """What an erasure took away and what it left."""
    titles = {holding.name: holding.title for holding in personal_data.every()}
    lines = json.loads(row.result) if row.result else []
    return [(titles.get(line["part"], line["part"]), line["gone"], line["kept"]) for line in lines]


def _show(request: Request, row: DataRequest, *, status: int = 200, **bound: django_forms.Form) -> HttpResponse:
    viewer, now = request.viewer, timezone.now()
    named, wrong = names([row.recorded_by, row.answered_by]), Wrong.of(row)
    is_open = row.state == State.OPEN and row.person is not None
    erasing = is_open and row.kind == Kind.ERASURE
    context = {
        "row": row,
        "wrong": wrong,
        "field": dict(actions.FIELDS).get(wrong.field, "") if wrong else "",
        "recorded_by": named.get(row.recorded_by, _("本人")),
        "answered_by": named.get(row.answered_by, ""),
        "late": is_open and row.due_on < local_day(now),
        "is_open": is_open,
        "plan": personal_data.prospects(row.person) if erasing and row.person else [],
        "may_erase": erasing and viewer.can("people.erase", row.place_path),
        "may_print": _may_print(row, viewer, now),
        "result": _result(row),
        "refuse_form": RefuseForm(),
        "erase_form": EraseForm(),
        **bound,
    }
    return render(request, "access/request.html", context, status=status)


@page(verb="people.edit")
@never_cache
def one_request(request: Request, uuid: UUID) -> HttpResponse:
    """One request: what was asked, what may be done now, what was answered. Of an erasure: what goes, what stays."""
    return _show(request, _row(request, uuid))


def _give(row: DataRequest, by: Viewer, now: datetime) -> str:
    actions.give_copy(request=row, by=by, now=now)
    return _("记下了。请把副本印给本人。")


def _correct(row: DataRequest, by: Viewer, now: datetime) -> str:
    actions.correct(request=row, by=by, now=now)
    return _("照本人说的改好了。可以把答复印给本人。")


_AT_ONCE: dict[str, Callable[[DataRequest, Viewer, datetime], str]] = {"give": _give, "correct": _correct}


@page(verb="people.edit", get=False, post=True)
def answer(request: Request, uuid: UUID, what: str) -> HttpResponse:
    """Hand out the copy, do the correction, erase, or say no."""
    row, viewer, now = _row(request, uuid), request.viewer, timezone.now()
    form: django_forms.Form | None = None
    with press(request):
        if what in _AT_ONCE:
            said = _AT_ONCE[what](row, viewer, now)
        elif what == "refuse":
            form = RefuseForm(request.POST)
            if not form.is_valid():
                return _show(request, row, status=WRONG, refuse_form=form)
            actions.refuse(request=row, reason=form.cleaned_data["reason"], by=viewer, now=now)
            said = _("记下了。请把答复印给本人。")
        elif what == "erase":
            form = EraseForm(request.POST)
            if not form.is_valid():
                return _show(request, row, status=WRONG, erase_form=form)
            actions.erase(request=row, by=viewer, now=now)
            said = _("删好了。下面是删了什么、留了什么，可以印给本人。")
        else:
            raise Http404
        messages.success(request, said)
    return redirect("access:request", uuid)


@page(verb="people.edit")
@never_cache
def copy(request: Request, uuid: UUID, form: str = "html") -> HttpResponse:
    """The copy itself, for two hours, to the worker who hands it out; that it was looked at is written down."""
    row, viewer, now = _row(request, uuid), request.viewer, timezone.now()
    if row.person is None or not _may_print(row, viewer, now):
        raise Http404
    parts = personal_data.everything(row.person)
    discloses = Disclosure([row.person.uuid], "everything", row.thread.number)
    if form == "json":
        return rights_paper.as_file(row.person, parts, now=now, discloses=discloses)
    if form == "pdf":
        piece = rights_paper.copy_piece(row.person, parts, today=local_day(now))
        return paper.pdf("copy", "list", piece, row.person.place_path, discloses=discloses)
    context = {"row": row, "person": row.person, "parts": parts, "today": local_day(now)}
    return render_printout(request, "access/copy.html", context, discloses=discloses)


@page(verb="people.edit")
@never_cache
def letter_pdf(request: Request, uuid: UUID) -> HttpResponse:
    """The letter with the answer; a copy is its own answer."""
    row = _row(request, uuid)
    forgotten = row.reason is not None and not row.reason.text
    if row.state == State.OPEN or forgotten or (row.kind == Kind.COPY and row.state == State.DONE):
        raise Http404
    piece = rights_paper.answer_piece(row, _result(row), today=local_day(timezone.now()))
    discloses = Disclosure([row.person.uuid if row.person else None], "request", row.thread.number)
    return paper.pdf("answer", "letter", piece, row.place_path, discloses=discloses)
