"""Archives whose years are over: which classes there are, the lists made of them, and who decided."""

from __future__ import annotations

from typing import Any
from uuid import UUID

from django import forms
from django.contrib import messages
from django.http import Http404, HttpResponse
from django.shortcuts import get_object_or_404, redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core.access.naming import names
from mulin.core.pages import Request, page
from mulin.core.records import appraisal as appraisals
from mulin.core.records import provisions, retention
from mulin.core.records.days import local_day
from mulin.core.records.models import Appraisal
from mulin.core.submit import WRONG, press, status, submit

FIRST, LISTS = 50, 50


class ReasonForm(forms.Form):
    """Why these may go."""

    reason = forms.CharField(
        label=gettext_lazy("鉴定意见"),
        max_length=appraisals.LONGEST_REASON,
        widget=forms.Textarea(attrs={"rows": 3}),
        help_text=gettext_lazy("写明看过哪些、为什么不用再留"),
    )


class SpareForm(forms.Form):
    """What on a list is worth keeping."""

    names = forms.MultipleChoiceField(label=gettext_lazy("哪些要留下"), widget=forms.CheckboxSelectMultiple)

    def __init__(self, *args: Any, listed: list[str]) -> None:
        super().__init__(*args)
        self.fields["names"].choices = [(name, name) for name in listed]  # type: ignore[attr-defined]


@page(verb=appraisals.VERB)
def classes(request: Request) -> HttpResponse:
    """Every class of archives with how long it is kept, and the lists that were made."""
    today = local_day(timezone.now())
    rows = [period for period in retention.periods(on=today) if period.kept.archive]
    lists = list(Appraisal.objects.defer("listed").order_by("-pk")[:LISTS])
    titles = {kept.name: kept.title for kept in retention.every()}
    context = {
        "rows": rows,
        "provisions": provisions.ARCHIVES,
        "lists": [(row, titles.get(row.kind, row.kind)) for row in lists],
    }
    return render(request, "portal/archives.html", context)


@page(verb=appraisals.VERB, post=True)
def one_class(request: Request, name: str) -> HttpResponse:
    """What is due of one class; a POST makes a list of it for somebody else to decide about."""
    kept, now = retention.find(name), timezone.now()
    if kept is None or not kept.archive:
        raise Http404
    form = ReasonForm(request.POST if request.method == "POST" else None)
    if form.is_valid():
        by = request.viewer
        with submit(form, "reason"):
            row = appraisals.ask(kept=kept, reason=form.cleaned_data["reason"], by=by, now=now)
            messages.success(request, _("清单列好了，请另一位同事来定。"))
            return redirect("archives-list", row.uuid)
    due = retention.due(kept, now=now)
    context = {
        "kept": kept,
        "period": retention.Period(kept, retention.rule_of(name, on=local_day(now))),
        "count": retention.count(due),
        "most": appraisals.MOST,
        "first": sorted({appraisals.called(row) for row in due[:FIRST]}),
        "form": form,
    }
    return render(request, "portal/archives_class.html", context, status=status(request))


@page(verb=appraisals.VERB, post=True)
def appraisal(request: Request, uuid: UUID) -> HttpResponse:
    """One list with everything on it; whoever did not make it agrees or sends it back."""
    row, viewer = get_object_or_404(Appraisal, uuid=uuid), request.viewer
    listed = appraisals.listed(row)
    form = SpareForm(request.POST if "spare" in request.POST else None, listed=listed)
    if form.is_valid():
        with submit(form):
            appraisals.spare(row=row, names=form.cleaned_data["names"], by=viewer, now=timezone.now())
            messages.success(request, _("记下了。"))
            return redirect("archives-list", uuid)
    if request.method == "POST" and not form.is_bound:
        with press(request):
            row = appraisals.decide(row=row, agreed="agree" in request.POST, by=viewer, now=timezone.now())
            messages.success(request, _("批准了，今夜销毁。") if row.agreed else _("退回了，一样也不销毁。"))
        return redirect("archives-list", uuid)
    kept, who = retention.find(row.kind), names([row.asked_by, row.decided_by])
    context = {
        "row": row,
        "title": kept.title if kept else row.kind,
        "listed": listed,
        "form": form if form.is_bound or appraisals.may_spare(row) else None,
        "asked_by": who.get(row.asked_by, ""),
        "decided_by": who.get(row.decided_by, ""),
        "own": row.asked_by == viewer.ref,
    }
    return render(request, "portal/archives_list.html", context, status=WRONG if form.is_bound else 200)
