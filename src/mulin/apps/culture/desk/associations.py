"""Keeping associations. One page holds all that can be done to one, for workers and for its officers alike."""

from __future__ import annotations

from collections.abc import Iterable
from functools import partial
from typing import Any

from django import forms
from django.contrib import messages
from django.core.paginator import Paginator
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.culture.actions import associations as actions
from mulin.apps.culture.actions.associations import FILE, KEEP, RUN, TOLD
from mulin.apps.culture.desk.folded import Act, acted
from mulin.apps.culture.forms import associations as typed
from mulin.apps.culture.models import Association, FilingRule
from mulin.apps.culture.queries import associations as queries
from mulin.apps.culture.rules import filing
from mulin.apps.culture.views.associations import ROWS, narrowed
from mulin.core import gate
from mulin.core.access.person_lookup import named
from mulin.core.gate import Viewer
from mulin.core.pages import Request, page
from mulin.core.people.models import Person
from mulin.core.places.queries import places_for
from mulin.core.records import money
from mulin.core.records.days import local_day
from mulin.core.records.money_forms import CounterForm, MoneyForm
from mulin.core.submit import status, submit

KINDS = {
    "dues": money.Kind(gettext_lazy("会费"), incoming=True),
    "grant": money.Kind(gettext_lazy("街道或社区的资助"), incoming=True),
    "gift": money.Kind(gettext_lazy("捐赠"), incoming=True),
    "goods": money.Kind(gettext_lazy("买东西"), incoming=False),
    "other": money.Kind(gettext_lazy("别的开支"), incoming=False),
}


@page(verb=RUN, post=True)
def desk(request: Request) -> HttpResponse:
    """All of them where she works, a new one, and the terms of filing."""
    viewer, now, asked = request.viewer, timezone.now(), narrowed(request)
    places = places_for(viewer, RUN)
    sets = request.POST.get("do") == "terms"
    form = typed.FoundForm(None if sets else request.POST or None, places=places)
    terms = typed.TermsForm(request.POST if sets else None, auto_id="terms_%s")
    if form.is_valid():
        said = {name: form.cleaned_data[name] for name in ("place", "founders", "key")}
        with submit(form):
            filing.need_neighbours(said["founders"], form.cleaned_data["name"])  # before she is asked who is meant
            row = actions.found(about=form.about(), leader=named(form, "leader", viewer), by=viewer, now=now, **said)
            messages.success(request, _("记下了。下一步：把成员写上，够了人数就可以申请备案。"))
            return redirect("culture:association_keep", row.number)
    if terms.is_valid():
        with submit(terms):
            step, key = terms.cleaned_data["step"], terms.cleaned_data["key"]
            actions.set_terms(step=step, terms=terms.terms(), by=viewer, now=now, key=key)
            messages.success(request, _("记下了。"))
            return redirect("culture:associations_desk")
    local = list(FilingRule.objects.order_by("-starts_on", "-pk"))
    context = {
        **asked,
        "page": Paginator(queries.listed(viewer, "desk", **asked), ROWS).get_page(request.GET.get("page")),
        "kinds": Association.Kind.choices,
        "form": form,
        "terms_form": terms if viewer.can_somewhere(FILE) else None,
        "steps": [
            (label, [*(one.terms for one in local if one.step == step), filing.USUAL[step]])
            for step, label in FilingRule.Step.choices
        ],
        "excluded": filing.EXCLUDED,
    }
    return render(request, "culture/associations_desk.html", context, status=status(request))


def _acts(row: Association, by: Viewer, members: list[Person], rules: Iterable[FilingRule]) -> dict[str, Act]:
    now, group, state = timezone.now(), row.group, row.state
    how: dict[str, Any] = {"number": row.number, "by": by, "now": now}
    alive, staff, files = state != filing.CLOSED, by.can(RUN, group.place_path), by.can(FILE, group.place_path)
    told = {name: getattr(row, name) for name in TOLD} | {"name": group.name, "phone": group.phone}
    lines = list(money.lines(row.thread))

    def step(which: str, *, offered: bool) -> Act:
        form = partial(typed.FileForm, step=which, rules=rules)
        return Act(form, offered, lambda sent: actions.file(step=which, **sent.cleaned_data, **how))

    def pay(form: MoneyForm) -> None:
        money.record(row.thread, [form.sum()], by=by, now=now, key=form.cleaned_data["key"])

    def counter(form: CounterForm) -> None:
        said = form.cleaned_data
        money.counter(row.thread, said["line"], why=said["why"], by=by, now=now, key=said["key"])

    def stop(*, for_good: bool, offered: bool) -> Act:
        return Act(typed.WhyForm, offered, lambda f: actions.stop(for_good=for_good, **f.cleaned_data, **how))

    return {
        "apply": Act(forms.Form, state == filing.IDEA and not row.applied_at, lambda _f: actions.apply(**how)),
        "file": step(filing.FILED, offered=files and state == filing.IDEA),
        "back": Act(
            typed.WhyForm, files and bool(row.applied_at), lambda f: actions.send_back(**f.cleaned_data, **how)
        ),
        "register": step(filing.REGISTERED, offered=files and state in {filing.IDEA, filing.FILED}),
        "describe": Act(
            partial(typed.DescribeForm, initial=told | {"based_on": actions.version(row)}),
            alive,
            lambda f: actions.describe(about=f.about(), based_on=f.cleaned_data["based_on"], **how),
        ),
        "admit": Act(
            typed.MembersForm,
            staff and alive,
            lambda f: actions.admit(people=typed.people(f.cleaned_data["names"], by), **how),
        ),
        "release": Act(
            partial(typed.ReleaseForm, members=members),
            alive and bool(members),
            lambda f: actions.release(person=f.members[f.cleaned_data["member"]], **how),
        ),
        "lead": Act(
            typed.LeaderForm, staff and alive, lambda f: actions.hand_over(leader=named(f, "leader", by), **how)
        ),
        "pay": Act(partial(MoneyForm, kinds=KINDS), alive or staff, pay),
        "counter": Act(partial(CounterForm, rows=lines), bool(money.standing(lines)), counter),
        "post": Act(typed.YearForm, offered=True, do=lambda f: actions.post(**f.cleaned_data, **how)),
        "sleep": stop(for_good=False, offered=state in filing.ACTIVE),
        "wake": Act(forms.Form, state == filing.ASLEEP, lambda _f: actions.wake(**how)),
        "close": stop(for_good=True, offered=alive and (files or (staff and state == filing.IDEA))),
    }


def _year(request: Request, row: Association) -> dict[str, Any]:
    """The year that is asked for, else the last one while its account is owed, else this one."""
    today = timezone.localdate()
    years = list(range(today.year, local_day(row.thread.opened_at).year - 1, -1))
    accounts = {one.year: one for one in row.accounts.all()}
    last = accounts.get(today.year - 1)
    owed = queries.owes(row, today.year - 1) and not (last and last.whole)
    chosen = next((one for one in years if str(one) == request.GET.get("year")), today.year - owed)
    counted, account = queries.counted(row, chosen, today), accounts.get(chosen)
    stands = account and queries.posted(account) == counted and (account.whole or chosen == today.year)
    return {"years": years, "chosen": chosen, "year": counted, "account": account, "stands": stands}


@page(signed_in=True, post=True)
def keep(request: Request, number: str) -> HttpResponse:
    """Its filing, members, money and account."""
    viewer = request.viewer
    row = gate.get(queries.rows(), viewer, KEEP, thread__number=number)
    members = [one.person for one in queries.members(row).select_related("person").order_by("starts_on", "pk")]
    rules = FilingRule.objects.all()
    context = acted(request, _acts(row, viewer, members, rules))
    if context is None:
        return redirect(request.get_full_path())
    context |= {"association": row, "members": members, **_year(request, row)}
    context["layout"] = "desk.html" if viewer.can_somewhere(RUN) else "base.html"
    if "apply" in context["acts"] and "file" not in context["acts"]:
        context["terms"] = queries.terms(filing.FILED, timezone.localdate(), rules)
    return render(request, "culture/association_keep.html", context, status=status(request))
