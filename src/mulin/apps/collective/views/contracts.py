"""The page of one contract, from the draft to the last rent."""

from __future__ import annotations

from datetime import date
from functools import partial
from itertools import islice

from django.http import HttpResponse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.collective import board, forms, queries, wording
from mulin.apps.collective.actions import contracts, deciding
from mulin.apps.collective.models import KINDS, Contract, LocalRule
from mulin.apps.collective.rules import rent
from mulin.apps.collective.views.steps import Step, serve
from mulin.core import gate
from mulin.core.meetings.models import AgendaItem
from mulin.core.pages import Request, page
from mulin.core.records import money
from mulin.core.records.models import Money
from mulin.core.records.money_forms import CounterForm

NEIGHBOURS, PAST, AHEAD = 8, 6, 2


def taken_up(number: str) -> list[AgendaItem]:
    """The meetings that have a thread on their agenda."""
    return list(AgendaItem.objects.filter(about=number).select_related("meeting__thread").order_by("pk"))


def _dues(row: Contract, paid: dict[date, int], today: date, *, keeps: bool) -> list[list[str]]:
    """The last due days, all that are owed, and the next ones. Others read of a delay only after a month."""
    listed, known = list(queries.dues(row)), today if keeps else rent.public_by(today)
    past = [one for one in listed if one.day <= today]
    rows = []
    for one in (*past, *islice(listed, len(past), len(past) + AHEAD)):
        left = one.fen - paid.get(one.day, 0)
        if left > 0 and one.day <= known:
            said = _("欠 %(owed)s") % {"owed": wording.yuan(left)}
        elif one.day <= today and one not in past[-PAST:]:
            continue
        else:
            said = _("待收") if left > 0 else _("交清了")
        rows.append([wording.day(one.day), wording.yuan(one.fen), wording.yuan(one.fen - left), said])
    return rows


def _steps(row: Contract, paid: dict[date, int], lines: list[Money], today: date) -> tuple[dict[str, Step], list[str]]:
    draft, signed = row.state == Contract.State.DRAFT, row.state == Contract.State.SIGNED
    small = draft and not row.in_force_on and contracts.is_small(row, LocalRule.on(today))
    begins = {"starts_on": max(row.starts_on, row.in_force_on or row.starts_on)}
    steps = {
        "rent": (
            Step(_("记下收到的租金"), partial(forms.RentForm, contract=row, paid=paid), contracts.pay),
            row.next_due is not None,
        ),
        "sign": (
            Step(_("记下合同签了"), partial(forms.SignForm, by_minutes=small, initial=begins), contracts.sign),
            draft,
        ),
        "counter": (Step(_("冲销记错的一笔"), partial(CounterForm, rows=lines), contracts.counter), any(paid.values())),
        "paper": (Step(_("存签字的合同"), forms.PaperForm, contracts.file_paper), signed and row.paper is None),
        "end": (Step(_("提前终止"), forms.EndForm, contracts.end), signed and row.ends_on >= rent.public_by(today)),
        "drop": (
            Step(_("作废"), forms.WhyForm, contracts.drop),
            draft or (signed and row.ground in {Contract.Ground.BEFORE, Contract.Ground.HOUSEHOLDS}),
        ),
    }
    bound = {name: Step(one.label, one.form, partial(one.action, contract=row)) for name, (one, _now) in steps.items()}
    asking = partial(forms.ProposeForm, codes=deciding.procedures(row.books))
    bound["propose"] = Step(_("交会议决定"), asking, partial(deciding.propose, row=row))
    first = ["propose"] if draft and not row.in_force_on else []
    return bound, first + [name for name, (_step, now) in steps.items() if now]


@page(everybody=True, post=True)
def contract(request: Request, number: str) -> HttpResponse:
    """Its terms beside its neighbours', who decided it, and its rent."""
    by, today = request.viewer, timezone.localdate()
    rows = Contract.objects.select_related("thread", "books__thread", "books__group", "paper")
    row = gate.get(rows, by, "read", thread__number=number)
    keeps, lines = gate.may(by, "keep", row), list(money.lines(row.thread))
    paid: dict[date, int] = {}
    for line in lines:
        paid[date.fromisoformat(line.about)] = paid.get(date.fromisoformat(line.about), 0) + line.fen
    known = board.prices([row], today)
    near = {key: price for key, _home, price in board.neighbours(row, known)[-NEIGHBOURS:]}
    beside = gate.visible(Contract.objects.filter(pk__in=near).select_related("thread"), by, "list")
    context = {
        "contract": row,
        "books": row.books,
        "said": wording.lease(board.plain(row, paid, known, today)),
        "area": wording.area(row.area),
        "beside": [(one, near[one.pk]) for one in sorted(beside, key=lambda one: near[one.pk])],
        "items": taken_up(number),
        "heads": [_("到期的日子"), _("该交"), _("已交"), _("情况")],
        "dues": _dues(row, paid, today, keeps=keeps),
        "ahead": rent.balance(queries.dues(row), paid, date.max).ahead,
        "table": money.table(lines, KINDS),
        "keeps": keeps,
    }
    steps, shown = _steps(row, paid, lines, today) if keeps else ({}, [])
    return serve(request, "collective/contract.html", context, steps, shown)
