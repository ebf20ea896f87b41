"""Accounts at the desk: whose card, what stands on it, and what she wants done with it."""

from __future__ import annotations

from uuid import UUID

from django.contrib import messages
from django.core.paginator import Paginator
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.functional import Promise
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, gettext_noop

from mulin.apps.timebank import paper
from mulin.apps.timebank.actions import accounts, applying, moving, proving, redeeming
from mulin.apps.timebank.actions.accounts import VERB
from mulin.apps.timebank.forms.moves import MOVES, OWN, MoveForm
from mulin.apps.timebank.models import Application, Holder, Proof
from mulin.apps.timebank.queries.people import card_of, need_not_lost, to_close
from mulin.apps.timebank.queries.statement import expired, statement_of
from mulin.apps.timebank.rules.numbers import is_number
from mulin.apps.timebank.table import card_table
from mulin.core import gate
from mulin.core.access.actions import look
from mulin.core.access.person_lookup import lookup, named
from mulin.core.exports import Disclosure, uuids_in
from mulin.core.gate import Viewer
from mulin.core.pages import Request, page
from mulin.core.people.models import Person
from mulin.core.people.queries import Candidate, candidate
from mulin.core.people.which import MOST
from mulin.core.records.days import local_day
from mulin.core.refusals import Refusal, attempt
from mulin.core.saving import saved
from mulin.core.submit import WRONG, status, submit

ROWS = 20
SWITCHES: dict[str, str | Promise] = {"freeze": gettext_lazy("暂停了。"), "thaw": gettext_lazy("又能用了。")}


@page(verb=VERB)
def find(request: Request) -> HttpResponse:
    """From a name or a number to the card, or to those who may be meant; cards that have to be closed stand below."""
    viewer, text = request.viewer, request.GET.get("q", "")[:120]
    several: list[Candidate] = []
    cards = gate.visible(Holder.objects.order_by("place_path", "account"), viewer, "desk")
    discloses = Disclosure(uuids_in(cards, "person__uuid"), "hours", gettext_noop("导出爱心储蓄卡的名单"))
    if file := saved(request, "爱心储蓄卡", lambda: card_table(cards), discloses=discloses):
        return file
    with attempt() as tried:
        if text.strip():
            need_not_lost(text, viewer)
            found, sure = lookup(text, viewer)
            several = [candidate(one) for one in found[: MOST + 1]]
            if not found or (sure and len(found) == 1):
                return redirect("timebank:account", (found[0] if found else card_of(text, viewer)).uuid)
    context = {"text": text, "wrong": tried.why, "several": several, "to_close": to_close(viewer)[:ROWS]}
    return render(request, "timebank/find.html", context, status=WRONG if tried.refusal else 200)


def _do(request: Request, person: Person, holder: Holder | None) -> str:
    """Carry out the pressed button; gives what to say."""
    by, now, what = request.viewer, timezone.now(), request.POST.get("do", "")
    if holder is None:
        if person.left_on is not None:
            raise Refusal(_("已经不在这里住了。"))
        accounts.holder_for(person, by=by, now=now)
        return _("卡开好了，可以印出来给本人。")
    if what in SWITCHES:
        accounts.switch(row=holder, kind=what, by=by, now=now)
        return str(SWITCHES[what])
    if what == "certify":
        return _("证明开好了，编号 %(number)s。") % {
            "number": proving.certify(person=holder.person, year=local_day(now).year, by=by, now=now).number
        }
    if is_number(lost := request.POST.get("lost", "")):
        new = accounts.replace_card(row=holder, lost=int(lost), by=by, now=now)
        return _("旧卡作废了，新卡号 %(number)s，存的时间都在。请印一张新卡给本人。") % {"number": new.number}
    if what == "repay":
        moving.repay(holder=holder, by=by, now=now)
        return _("还上了。")
    number = request.POST.get("undo", "")
    if not (number.isascii() and number.isdecimal() and len(number) < 18):
        raise Refusal(_("请选要做什么。"))
    moving.take_back(holder=holder, number=int(number), by=by, now=now)
    return _("退回去了，原来的一笔还看得到。")


def _person(viewer: Viewer, uuid: UUID) -> Person:
    person = gate.get(Person.objects.select_related("place"), viewer, "read", uuid=uuid)
    if not viewer.can(VERB, person.place_path):
        raise Http404
    return person


@page(verb=VERB, post=True)
def account(request: Request, uuid: UUID) -> HttpResponse:
    """Her card: balance, lines, and what can be done. That it was looked at is written down for her."""
    viewer, now = request.viewer, timezone.now()
    person = _person(viewer, uuid)
    holder = Holder.objects.filter(person=person).select_related("person").first()
    with attempt() as tried:
        if request.method == "POST":
            messages.success(request, _do(request, person, holder))
            return redirect("timebank:account", uuid)
    with look(subjects=[person.uuid], field="hours", purpose="爱心储蓄卡", by=viewer, now=now):
        card = statement_of(holder.account) if holder else None
    may = [what for what in OWN if card and card.status == "open"] or ["grant"] * (card is None)
    may = [] if person.left_on else may
    context = {
        "person": person,
        "holder": holder,
        "card": card,
        "page": Paginator(card.lines if card else (), ROWS).get_page(request.GET.get("page")),
        "moves": [(what, MOVES[what][0]) for what in may],
        "waiting": Application.objects.filter(person=person, state=Application.State.ASKED),
        "expired": expired(holder.account, now) if holder else 0,
        "proofs": Proof.objects.filter(person=person, thread=None).order_by("-pk")[:5],
        "wrong": tried.why,
    }
    return render(request, "timebank/account.html", context, status=status(request))


def _redeem(request: Request, person: Person, form: MoveForm, by: Viewer) -> HttpResponse:
    """Ask for the help, and go on to finding who gives it."""
    now, said = timezone.now(), {name: form.cleaned_data[name] for name in ("service", "words", "key")}
    holder = accounts.holder_for(person, by=by, now=now)
    row = redeeming.redeem(holder=holder, minutes=form.whole(), by=by, now=now, **said)
    messages.success(request, _("记下了。下一步：找一位邻居来帮。帮完了才从卡里扣时间。"))
    return redirect("timebank:help", row.uuid)


def _use(what: str, person: Person, form: MoveForm, by: Viewer) -> str:
    """Do what she asked for at the counter, or leave it to a colleague; gives what to say."""
    now, data = timezone.now(), form.cleaned_data
    if what == "donate":
        holder = accounts.holder_for(person, by=by, now=now)
        moving.donate(holder=holder, minutes=form.whole(), by=by, now=now, key=data["key"])
        return _("记好了。")
    applying.apply(
        person=person,
        kind=what,
        minutes=expired(accounts.holder_for(person, by=by, now=now).account, now) if what == "lapse" else form.whole(),
        to=named(form, "to", by) if data.get("to") else None,
        relation=data.get("relation", ""),
        words=data.get("words", ""),
        by=by,
        now=now,
        key=data["key"],
    )
    return _("记下了，等另一位同事来定。")


@page(verb=VERB, post=True)
def use(request: Request, uuid: UUID, what: str) -> HttpResponse:
    """One thing to be done with her card, with only the fields it needs."""
    viewer = request.viewer
    person = _person(viewer, uuid)
    if what not in MOVES:
        raise Http404
    form = MoveForm(what, request.POST or None)
    if request.method == "POST" and form.is_valid():
        with submit(form):
            if what == "redeem":
                return _redeem(request, person, form, viewer)
            messages.success(request, _use(what, person, form, viewer))
            return redirect("timebank:account", uuid)
    title, about, _fields = MOVES[what]
    context = {"person": person, "form": form, "title": title, "about": about}
    return render(request, "timebank/use_desk.html", context, status=status(request))


def _holder(viewer: Viewer, uuid: UUID) -> Holder:
    return gate.get(Holder.objects.select_related("person"), viewer, "desk", person=_person(viewer, uuid))


@page(verb=VERB)
def account_pdf(request: Request, uuid: UUID) -> HttpResponse:
    """Her statement in large print, for her to take home."""
    viewer, now = request.viewer, timezone.now()
    holder = _holder(viewer, uuid)
    return paper.statement(holder, now=now)


@page(verb=VERB)
def card_pdf(request: Request, uuid: UUID) -> HttpResponse:
    """The card itself, to be cut out and kept in a purse."""
    return paper.card(request, _holder(request.viewer, uuid))
