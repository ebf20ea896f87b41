"""Serving a page with several forms; the hidden field `do` says which was sent."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from typing import Any

from django.contrib import messages
from django.forms import Form
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.functional import Promise
from django.utils.translation import gettext as _

from mulin.core.pages import Request
from mulin.core.submit import status, submit

PAGES = {
    "books": "collective:desk",
    "contract": "collective:contract",
    "payout": "collective:payout",
    "statement": "collective:statement",
    "meeting": "meetings:keep",
}


@dataclass(frozen=True)
class Step:
    """A form and its action. That gets the form's data with `by` and `now`, or with `whole` the form itself.

    Where it gives a row with a thread, that row's page comes next.
    """

    label: str | Promise
    form: Callable[..., Form]
    action: Callable[..., Any]
    whole: bool = False


def serve(
    request: Request, template: str, context: dict[str, Any], steps: Mapping[str, Step], shown: Iterable[str]
) -> HttpResponse:
    """Do the step that was sent, or render the page with those `shown`. A refused one stays, with what was typed."""
    forms: dict[str, Form] = {}
    if request.method == "POST":
        sent = request.POST.get("do", "")
        if sent not in steps:
            raise Http404
        step = steps[sent]
        form = forms[sent] = step.form(request.POST, request.FILES, auto_id=f"{sent}-%s")
        file = next((name for name, field in form.fields.items() if field.widget.needs_multipart_form), "")
        if form.is_valid():
            with submit(form, files=file):
                acting = {"by": request.viewer, "now": timezone.now()}
                made = step.action(form, **acting) if step.whole else step.action(**form.cleaned_data, **acting)
                messages.success(request, _("记下了。"))
                return redirect(reverse(PAGES[made.thread.kind], args=[made.thread.number]) if made else request.path)
    forms |= {name: steps[name].form(auto_id=f"{name}-%s") for name in shown if name in steps and name not in forms}
    offered = [(name, steps[name].label, form) for name, form in forms.items()]
    return render(request, template, {**context, "steps": offered}, status=status(request))
