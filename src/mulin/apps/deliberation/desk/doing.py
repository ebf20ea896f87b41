"""Running the acts of a working page: each has a form, one action, and a condition under which it is offered."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Any, Generic, TypeVar

from django import forms
from django.contrib import messages
from django.http import Http404, HttpResponse
from django.shortcuts import redirect
from django.utils import timezone
from django.utils.functional import Promise

from mulin.core.gate import Viewer
from mulin.core.pages import Request
from mulin.core.submit import WRONG, submit

Thing = TypeVar("Thing")
Data = dict[str, Any]
Sent = dict[str, Any]  # `data` and `files` of a form that was sent; empty for one that is only shown
Show = Callable[[str, forms.Form, int], HttpResponse]


@dataclass(frozen=True)
class Act(Generic[Thing]):
    """One thing to do. `when` says whether it makes sense now; a `draft` is kept on the device while it is typed.

    `leads` names the page of what was made, where one goes on with it.
    """

    code: str
    label: str | Promise
    said: str | Promise
    when: Callable[[Thing], bool]
    form: Callable[[Thing, Sent], forms.Form]
    run: Callable[[Thing, Data, Viewer, datetime], object]
    main: bool = False
    draft: str = ""
    leads: str = ""


def offered(
    acts: Sequence[Act[Thing]], thing: Thing, code: str = "", bound: forms.Form | None = None
) -> list[tuple[Act[Thing], forms.Form]]:
    """What can be done now, each with a form whose ids are its own.

    The one that was sent keeps what was typed, also when somebody else was faster and it cannot be done any more.
    """
    found = []
    for act in acts:
        sent = bound if act.code == code else None
        if sent is not None or act.when(thing):
            form = sent if sent is not None else act.form(thing, {})
            form.auto_id = f"{act.code}_%s"
            found.append((act, form))
    return found


def do(
    request: Request, acts: Sequence[Act[Thing]], thing: Thing, what: str, *, number: str, back: str, show: Show
) -> HttpResponse:
    """Do what was sent about that number; what is wrong is said on the page, and what was typed stays."""
    act = next((act for act in acts if act.code == what), None)
    if act is None:
        raise Http404
    form = act.form(thing, {"data": request.POST, "files": request.FILES})
    if form.is_valid():
        with submit(form):
            made: Any = act.run(thing, form.cleaned_data, request.viewer, timezone.now())
            messages.success(request, str(act.said), extra_tags=f"draft-{act.draft}-{number}" if act.draft else "")
            return redirect(act.leads, made.thread.number) if act.leads else redirect(back, number)
    return show(what, form, WRONG)
