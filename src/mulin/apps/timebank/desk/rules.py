"""The rules of the bank: what held when, and choosing others from a day on."""

from __future__ import annotations

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.timebank.actions import ruling
from mulin.apps.timebank.forms.proofs import RulesForm
from mulin.apps.timebank.models import RuleSet
from mulin.apps.timebank.queries.rules import chosen, rules_end
from mulin.apps.timebank.rules.laws import laws
from mulin.apps.timebank.rules.packs import packs
from mulin.core.pages import Request, page
from mulin.core.records.calendar import VERB
from mulin.core.submit import status, submit

ROWS = 20


@page(verb=VERB, post=True)
def rules(request: Request) -> HttpResponse:
    """Every set of rules with its days and its source."""
    form = RulesForm(request.POST or None)
    if form.is_valid():
        with submit(form):
            ruling.choose(by=request.viewer, now=timezone.now(), **form.said())
            messages.success(request, _("定好了。以前的时间还按以前的规则。"))
            return redirect("timebank:rules")
    rows = [chosen(row) for row in RuleSet.objects.order_by("-starts_on")[:ROWS]]
    context = {"form": form, "rows": rows, "packs": packs().values(), "rules_end": rules_end(), "laws": laws()}
    return render(request, "timebank/rules.html", context, status=status(request))
