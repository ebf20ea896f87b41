"""Staff pages for applications to change a card: one person enters, another decides."""

from __future__ import annotations

from uuid import UUID

from django.contrib import messages
from django.core.paginator import Paginator
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.apps.timebank.actions import applying
from mulin.apps.timebank.actions.accounts import VERB, balance
from mulin.apps.timebank.forms.helps import DeclineForm
from mulin.apps.timebank.models import Application, Holder
from mulin.apps.timebank.queries import served
from mulin.apps.timebank.table import application_table
from mulin.core import gate
from mulin.core.exports import Disclosure, uuids_in
from mulin.core.pages import Request, page
from mulin.core.refusals import attempt
from mulin.core.saving import saved
from mulin.core.submit import status

ROWS = 20
State = Application.State


@page(verb=VERB)
def applications(request: Request) -> HttpResponse:
    """What waits, the oldest first; or what is decided, the latest first."""
    viewer, past = request.viewer, "past" in request.GET
    rows = gate.visible(Application.objects.select_related("person"), viewer, "desk")
    rows = rows.exclude(state=State.ASKED) if past else rows.filter(state=State.ASKED)
    rows = rows.order_by("-decided_at", "-pk") if past else rows.order_by("pk")
    discloses = Disclosure(uuids_in(rows, "person__uuid"), "hours", gettext_noop("导出卡上的申请"))
    if file := saved(request, "卡上的申请", lambda: application_table(rows), discloses=discloses):
        return file
    shown = Paginator(rows, ROWS)
    context = {"page": shown.get_page(request.GET.get("page")), "past": past, "pool": served.pool()}
    return render(request, "timebank/applications.html", context)


@page(verb=VERB, post=True)
def one(request: Request, uuid: UUID) -> HttpResponse:
    """One of them, with what stands on the card; whoever entered it cannot decide it."""
    viewer, now = request.viewer, timezone.now()
    row = gate.get(Application.objects.select_related("person", "to"), viewer, "desk", uuid=uuid)
    form = DeclineForm(request.POST if "why" in request.POST else None)
    with attempt() as tried:
        if request.method == "POST" and not form.errors:
            if form.is_bound:
                applying.decline(row=row, why=form.cleaned_data["why"], by=viewer, now=now)
            else:
                applying.agree(row=row, by=viewer, now=now)
            if row.kind == Application.Kind.REDEEM and not form.is_bound:
                messages.success(request, _("记下了。下一步：找一位邻居来帮。帮完了才从卡里扣时间。"))
                return redirect(f"{reverse('timebank:desk')}?state=asked")
            messages.success(request, _("记好了。"))
            return redirect("timebank:applications")
    holder = Holder.objects.filter(person=row.person).first()
    context = {
        "row": row,
        "form": form,
        "wrong": tried.why,
        "had_part": applying.had_part(row, viewer),
        "left": balance(holder.account) if holder else 0,
        "pool": served.pool(),
    }
    return render(request, "timebank/application.html", context, status=status(request))
