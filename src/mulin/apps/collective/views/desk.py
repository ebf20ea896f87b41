"""The keeper's pages: what is late, ending or missing, one form at a time, and the members."""

from __future__ import annotations

from collections.abc import Mapping
from contextlib import suppress
from functools import partial
from typing import Any
from uuid import UUID

from django.core.paginator import Paginator
from django.db.models import Count, Sum
from django.http import HttpResponse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.collective import forms, queries, wording
from mulin.apps.collective.actions import assets, contracts, members, payouts, statements
from mulin.apps.collective.actions import books as bookkeeping
from mulin.apps.collective.models import KINDS, RENT, SHARED, Books, Contract, Stake, Statement
from mulin.apps.collective.policies import VERB
from mulin.apps.collective.rules import law, rent
from mulin.apps.collective.views.public import books_of
from mulin.apps.collective.views.steps import Step, serve
from mulin.core import gate
from mulin.core.access import person_lookup
from mulin.core.pages import Request, page
from mulin.core.records import money
from mulin.core.records.days import local_day
from mulin.core.records.money_forms import CounterForm, MoneyForm

ROWS, LISTED = 25, 50
OWN_KINDS = {code: kind for code, kind in KINDS.items() if code not in {RENT, SHARED}}


def _kept(request: Request, number: str) -> Books:
    books = books_of(request, number)
    gate.need(request.viewer, "keep", books)
    return books


def _money(books: Books, form: MoneyForm, **acting: Any) -> None:
    bookkeeping.record(books=books, sums=[form.sum()], key=form.cleaned_data["key"], **acting)


def _asset(books: Books, *, key: str, by: Any, now: Any, **said: Any) -> None:
    assets.note(books=books, said=said, key=key, by=by, now=now)


def _write(books: Books, form: forms.TermsForm, **acting: Any) -> Contract:
    row, said = form.contract(), form.cleaned_data
    if row.ground == Contract.Ground.BEFORE:
        row.counts_from = contracts.counted_from(row, said["paid_through"], local_day(acting["now"]))
    return contracts.write(books=books, contracts=[(row, list(said["assets"]))], key=said["key"], **acting)[0]


def _account(books: Books, form: forms.PeriodForm, **acting: Any) -> Statement:
    first, last = form.periods[form.cleaned_data["period"]]
    return statements.of_account(books=books, first=first, last=last, **acting)


def _like(books: Books, number: str) -> dict[str, Any]:
    """A new draft begins from another contract's terms; after a signed one, where that ends."""
    row = books.contracts.filter(thread__number=number.replace("\x00", "")).first() if number else None
    if row is None:
        return {}
    same = {name: getattr(row, name) for name in ("tenant", "insider", "months", "found", "starts_on", "ends_on")}
    same |= {"assets": list(row.assets.all()), "yearly": rent.yearly_on(row.terms, row.ends_on) or None}
    if row.rise:
        same["rise"] = f"每{row.rise_years}年{row.rise / 100:g}%"
    if row.state == Contract.State.SIGNED:
        return same | {"starts_on": row.ends_on + rent.DAY, "ends_on": None, "found": "", "because": number}
    return same | {"yearly": row.yearly, "because": row.because}


def _steps(books: Books, asked: Mapping[str, Any]) -> dict[str, Step]:
    def draft(*args: Any, **kwargs: Any) -> forms.DraftForm:
        return forms.DraftForm(*args, books=books, initial=_like(books, asked.get("like", "")), **kwargs)

    lacking = books.assets.exclude(missing_on=None) if asked.get("missing") else books.assets.all()
    write, state = partial(_write, books), partial(forms.StateForm, assets=lacking)
    steps = {
        "money": Step(_("记一笔收支"), partial(MoneyForm, kinds=OWN_KINDS), partial(_money, books), whole=True),
        "account": Step(_("公布账目"), partial(forms.PeriodForm, books=books), partial(_account, books), whole=True),
        "draft": Step(_("起草合同"), draft, write, whole=True),
        "plan": Step(_("提分配方案"), forms.PlanForm, partial(payouts.plan, books=books)),
        "counter": Step(
            _("冲销记错的一笔"),
            partial(CounterForm, rows=money.lines(books.thread)),
            partial(bookkeeping.counter, books=books),
        ),
        "asset": Step(_("登记一项资产"), forms.AssetForm, partial(_asset, books)),
        "state": Step(_("说明资产的去向"), state, partial(assets.answer, books=books)),
        "earlier": Step(_("登记已有的合同"), partial(forms.EarlierForm, books=books), write, whole=True),
        "months": Step(
            _("改多久公布一次"),
            partial(forms.MonthsForm, initial={"months": books.months}),
            partial(bookkeeping.set_months, books=books),
        ),
    }
    return {name: step for name, step in steps.items() if name != "plan" or books.has_members}


@page(verb=VERB, post=True)
def desk(request: Request, number: str) -> HttpResponse:
    """What waits, and the form that `?do=` names."""
    books, today = _kept(request, number), timezone.localdate()
    rows, steps = books.contracts.select_related("thread"), _steps(books, request.GET)
    late = list(rows.filter(next_due__lte=today).order_by("next_due", "pk")[:LISTED])
    paid = queries.paid_by_thread(books) if late else {}
    context = {
        "books": books,
        "menu": [(name, step.label) for name, step in steps.items()],
        "late": [(row, queries.owed(row, paid[row.thread_id], today)) for row in late],
        "public_by": rent.public_by(today),
        "ending": queries.ending(rows, today).order_by("ends_on", "pk")[:LISTED],
        "drafts": rows.filter(state=Contract.State.DRAFT).order_by("pk")[:LISTED],
        "missing": books.assets.exclude(missing_on=None).order_by("pk")[:LISTED],
        "unposted": books.statements.filter(posted_on=None)
        .select_related("thread")
        .defer("content")
        .order_by("-pk")[:3],
        "account_owed": books.next_on < today,
        "today": today,
    }
    return serve(request, "collective/desk.html", context, steps, [request.GET.get("do", "")])


def _admit(books: Books, form: forms.MemberForm, **acting: Any) -> None:
    said, person = form.cleaned_data, person_lookup.named(form, "who", acting["by"])
    facts = {name: said[name] for name in ("shares", "starts_on", "why")}
    row = Stake(person=person, name=person.name, account=said["account"] or "", **facts)
    members.admit(books=books, rows=[row], key=said["key"], **acting)


def _set_account(stake: Stake, *, account: str | None, **acting: Any) -> None:
    members.set_account(stake=stake, account=account or "", **acting)


@page(verb=VERB, post=True)
def roll(request: Request, number: str) -> HttpResponse:
    """The members with their stakes; `?stake=` opens one."""
    books, today = _kept(request, number), timezone.localdate()
    rows = gate.visible(books.stakes.select_related("person__place"), request.viewer, "list")
    stake = None
    with suppress(ValueError):
        stake = rows.filter(uuid=UUID(request.GET.get("stake", ""))).first()
    if stake is None:
        steps = {
            "admit": Step(_("登记一位成员"), forms.MemberForm, partial(_admit, books), whole=True),
            "list": Step(_("公示成员名单"), forms.Press, partial(statements.of_members, books=books)),
        }
    else:
        steps = {
            "change": Step(_("改份额，从明天起"), forms.SharesForm, partial(members.change, stake=stake)),
            "account": Step(_("改银行账号"), forms.AccountForm, partial(_set_account, stake)),
            "end": Step(_("终止成员身份"), forms.LeaveForm, partial(members.end, stake=stake)),
            "strike": Step(_("登记错了，去掉"), forms.Press, partial(members.strike, stake=stake)),
        }
    words = request.GET.get("q", "").replace("\x00", "").strip()[:120]
    found = rows.filter(pk=stake.pk) if stake else rows.filter(name__contains=words)
    shown = Paginator(found.order_by("person__place_path", "pk"), ROWS).get_page(request.GET.get("page"))
    whole = queries.on(rows, today).aggregate(members=Count("pk"), shares=Sum("shares", default=0))
    context = {
        "books": books,
        "stake": stake,
        "page": shown,
        "rows": [(row, wording.shares(row.shares), law.ENDS.get(row.ended, "")) for row in shown],
        "words": words,
        "members": whole["members"],
        "shares": wording.shares(int(whole["shares"])),
    }
    return serve(request, "collective/members.html", context, steps, steps)
