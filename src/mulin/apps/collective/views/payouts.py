"""One sharing out: the sums for everybody, her own line for a member, the sheet and the bank's file for the keeper."""

from __future__ import annotations

from functools import partial

from django.http import Http404, HttpResponse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.apps.collective import forms, paper, wording
from mulin.apps.collective.actions import deciding, payouts
from mulin.apps.collective.models import Payout, Portion
from mulin.apps.collective.policies import VERB
from mulin.apps.collective.views.contracts import taken_up
from mulin.apps.collective.views.steps import Step, serve
from mulin.core import gate
from mulin.core.exports import Disclosure
from mulin.core.pages import Request, page
from mulin.core.pdf_response import as_pdf
from mulin.core.saving import saved

SHOWN = {"draft": ("propose", "withdraw"), "decided": ("pay",), "paid": ("withdraw",), "dropped": ()}


def _payout(request: Request, number: str) -> Payout:
    rows = Payout.objects.select_related("thread", "books__thread", "books__group__place")
    return gate.get(rows, request.viewer, "read", thread__number=number)


def _all_portions(request: Request, row: Payout) -> tuple[list[Portion], Disclosure]:
    """All portions, for the keeper, and whom an export of them names."""
    gate.need(request.viewer, "keep", row)
    found = gate.visible(row.portions.select_related("stake__person__place"), request.viewer, "export")
    if not (portions := list(found.order_by("stake__person__place_path", "stake"))):
        raise Http404
    people = [one.stake.person.uuid for one in portions if one.stake.person]
    return portions, Disclosure(people, "portion", gettext_noop("发放集体收益"))


@page(everybody=True, post=True)
def payout(request: Request, number: str) -> HttpResponse:
    """The plan, and once it is decided the proof that the portions add up."""
    row, by = _payout(request, number), request.viewer
    if "save" in request.GET:
        portions, discloses = _all_portions(request, row)
        if file := saved(request, row.title, partial(paper.for_the_bank, row, portions), discloses=discloses):
            return file
        raise Http404
    hers = row.portions.filter(stake__person__uuid=by.person).select_related("stake") if by.person else None
    keeps = gate.may(by, "keep", row)
    context = {
        "payout": row,
        "books": row.books,
        "plan": wording.plan(row),
        "proved": wording.proved(row) if row.members else [],
        "hers": [wording.portion(one, row) for one in gate.visible(hers, by, "read")] if hers is not None else [],
        "items": taken_up(number),
        "keeps": keeps,
        "no_account": row.portions.filter(stake__account="").count() if keeps else 0,
    }
    asking = partial(forms.ProposeForm, codes=deciding.procedures(row.books))
    back = _("发放记错了") if row.state == Payout.State.PAID else _("作废")
    steps = {
        "propose": Step(_("交会议决定"), asking, partial(deciding.propose, row=row)),
        "pay": Step(_("记下发了"), forms.SharedForm, partial(payouts.pay, payout=row)),
        "withdraw": Step(back, forms.WhyForm, partial(payouts.withdraw, payout=row)),
    }
    return serve(request, "collective/payout.html", context, steps if keeps else {}, SHOWN[row.state])


@page(verb=VERB)
def sheet(request: Request, number: str) -> HttpResponse:
    """The slips on which members sign for their money."""
    row = _payout(request, number)
    portions, discloses = _all_portions(request, row)
    made = paper.to_sign(row, portions, timezone.localdate())
    return as_pdf("record", made, file=number, place_path=row.books.place_path, discloses=discloses)
