"""Staff pages for time-bank cards: finding one, showing its balance, and acting for its holder."""

from __future__ import annotations

from functools import partial
from typing import Any
from uuid import UUID

from django.contrib import messages
from django.core.paginator import Paginator
from django.db.models import OuterRef, Subquery
from django.http import Http404, HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, gettext_noop

from mulin.apps.timebank import paper
from mulin.apps.timebank.actions import accounts, applications, certificates, redemptions, transfers
from mulin.apps.timebank.actions.accounts import MANAGE_HOURS_PERMISSION
from mulin.apps.timebank.desk.goods import build_purchase_action
from mulin.apps.timebank.desk.labels import CARD_STATES, CARD_USE_LABELS, build_state_label_cell, with_staff_labels
from mulin.apps.timebank.desk.opening_balances import build_opening_balances_action
from mulin.apps.timebank.forms.administration import CertificateYearForm
from mulin.apps.timebank.forms.card_uses import CARD_USES, SELF_SERVICE_USES, CardUseForm, LostCardForm, ReversalForm
from mulin.apps.timebank.models import Account, Application, Holder, Proof
from mulin.apps.timebank.queries.cards import require_card_not_lost, select_cards_to_close
from mulin.apps.timebank.queries.certificates import recount_hours_certificates
from mulin.apps.timebank.queries.statement import build_card_statement, compute_expired_minutes
from mulin.apps.timebank.table import export_card_rows
from mulin.core import gate
from mulin.core.access.actions import log_access
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import Disclosure, iter_column_uuids
from mulin.core.gate import Viewer
from mulin.core.people.forms.disambiguation import MOST
from mulin.core.people.forms.person_field import resolve_person_field
from mulin.core.people.matching.resolver import MatchDoubt, Scope
from mulin.core.people.matching.typed_person import describe_missing_person, resolve_typed_person
from mulin.core.people.models import Person
from mulin.core.people.queries import build_namesake_details
from mulin.core.people.rules.own_record import is_own_record
from mulin.core.places.list_filters import build_community_filter
from mulin.core.places.queries import get_community_title
from mulin.core.refusals import catch_refusal, require
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import INVALID_FORM_STATUS
from mulin.core.workbench import (
    Action,
    Cell,
    ChoiceFilter,
    Column,
    Export,
    Link,
    Listing,
    ListTab,
    Record,
    SearchFilter,
    serve_action,
    serve_list,
    serve_record,
)
from mulin.core.workbench.handing_over import find_step_side

ROWS = 20
_MAX_SEARCH_LENGTH = 120
_MAX_PEOPLE_OFFERED = MOST + 1
_PROOFS_SHOWN = 5
ICONS = {
    "redeem": "hand-heart",
    "donate": "piggy-bank",
    "gift": "users-round",
    "grant": "heart-handshake",
    "writeoff": "minus",
    "lapse": "history",
    "close": "circle-x",
}


def _build_card_listing(request: Request, view: str, matching_people: list[Person]) -> Listing:
    """Build the list of cards; `matching_people` are the residents that the caller found for the search text."""
    viewer = request.viewer
    status = Account.objects.filter(pk=OuterRef("account")).values("status")
    cards_to_close = select_cards_to_close(viewer)
    cards = gate.filter_visible(
        Holder.objects.select_related("person").order_by("place_path", "account"), viewer, "desk"
    )
    listed_cards = cards_to_close if view == "to_close" else cards

    def build_name_cell(row: Holder) -> Cell:
        tags = ((_("已迁出或去世"), "gold"),) if row.person.left_on else ()
        return Cell(row.person.name, reverse("timebank:account", args=[row.person.uuid]), tags=tags)

    def filter_by_search_result(rows: Any, _search_text: str) -> Any:
        return rows.filter(person__in=matching_people)

    # The list shows no balances, because every look at a balance is logged for its holder.
    return Listing(
        title=gettext_lazy("储蓄卡查询"),
        rows=listed_cards.annotate(status=Subquery(status)),
        views=[ListTab(_("全部")), ListTab(_("待注销"), "?view=to_close", cards_to_close.count())],
        filters=[
            SearchFilter(_("姓名、首字母、门牌、电话或卡号"), apply=filter_by_search_result),
            ChoiceFilter("status", _("状态"), [(code, label) for code, (label, _style) in CARD_STATES.items()]),
            build_community_filter(viewer, MANAGE_HOURS_PERMISSION),
        ],
        columns=[
            Column(_("持卡人"), build_name_cell, sort="person__name"),
            Column(_("卡号"), lambda holder: str(holder.number), sort="account"),
            Column(_("社区"), lambda holder: get_community_title(holder.place_path), sort="place_path"),
            Column(_("状态"), lambda holder: build_state_label_cell(CARD_STATES, holder.status)),
            Column(_("开卡日期"), lambda holder: to_local_date(holder.opened_at), sort="opened_at"),
        ],
        actions={"balances": build_opening_balances_action(request)},
        export=Export(
            lambda rows: Disclosure(
                iter_column_uuids(rows, "person__uuid"), field="hours", purpose=gettext_noop("导出爱心储蓄卡的名单")
            ),
            export_card_rows,
        ),
    )


@declare_page_access(verb=MANAGE_HOURS_PERMISSION, post=True)
def list_time_bank_cards(request: Request) -> HttpResponse:
    """List the time-bank cards; a search matching one resident redirects there, even if there is no card yet.

    The search looks for residents rather than cards. If it does not find exactly one for certain, the page offers the
    matching residents above the list, and the list shows only their cards.
    """
    viewer = request.viewer
    text = request.GET.get("q", "")[:_MAX_SEARCH_LENGTH]
    matching_people: list[Person] = []
    with catch_refusal() as attempt:
        if text.strip():
            require_card_not_lost(text, viewer)
            resolution = resolve_typed_person(text, Scope(viewer, with_guests=True), on=timezone.localdate())
            matching_people = list(resolution.candidates)
            require(matching_people, describe_missing_person(text, resolution.mention))

            # Opening a card records nothing, and the page says that its holder has left.
            is_departed_holder = resolution.why is MatchDoubt.LEFT and len(matching_people) == 1
            if resolution.is_certain or is_departed_holder:
                return redirect("timebank:account", matching_people[0].uuid)

    candidates = matching_people[:_MAX_PEOPLE_OFFERED]
    context = {
        "section": "find",
        "wrong": attempt.why,
        "several": [build_namesake_details(person) for person in candidates],
    }
    listing = _build_card_listing(request, request.GET.get("view", ""), matching_people)
    response = serve_list(request, listing, "timebank/find.html", context)
    if attempt.refusal:
        response.status_code = INVALID_FORM_STATUS

    return response


def _get_person_or_404(viewer: Viewer, uuid: UUID) -> Person:
    person = gate.get_visible_or_404(Person.with_guests.select_related("place"), viewer, "read", uuid=uuid)
    if not viewer.can(MANAGE_HOURS_PERMISSION, person.place_path):
        raise Http404
    return person


def _choose_default_post(request: Request, holder: Holder | None) -> str:
    """Return the action meant by a POST that names none, judging by the fields that it has."""
    if holder and "lost" in request.POST:
        return "lost"
    if holder and "undo" in request.POST:
        return "undo"
    return "open"


def _build_card_staff_page(request: Request, person: Person, holder: Holder | None) -> Record:
    def build_context() -> dict[str, Any]:
        now = timezone.now()
        with log_access(subjects=[person.uuid], field="hours", purpose="爱心储蓄卡", by=request.viewer, now=now):
            card = build_card_statement(holder.account) if holder else None

        lines = card.lines if card else ()
        open_applications = Application.objects.filter(person=person, state=Application.State.ASKED)
        proofs = list(Proof.objects.filter(person=person, thread=None).order_by("-pk")[:_PROOFS_SHOWN])
        return {
            "person": person,
            "holder": holder,
            "card": card,
            "state": build_state_label_cell(CARD_STATES, card.status) if card else None,
            "page": Paginator(lines, ROWS).get_page(request.GET.get("page")),
            "waiting": [(application, CARD_USE_LABELS[application.kind]) for application in open_applications],
            "expired": compute_expired_minutes(holder.account, now) if holder else 0,
            "proofs": recount_hours_certificates(person, proofs),
        }

    return Record(
        title=_("%(name)s的储蓄卡") % {"name": person.name},
        url=reverse("timebank:account", args=[person.uuid]),
        parent=Link(_("储蓄卡查询"), reverse("timebank:find")),
        template="timebank/account.html",
        facts="timebank/account_facts.html",
        may_hand_over=is_own_record(person, request.viewer) or person.work_logins.exists(),
        default_post=_choose_default_post(request, holder),
        context=build_context,
    )


def _build_card_actions(request: Request, holder: Holder, account: Account) -> dict[str, Action]:
    action_kwargs: dict[str, Any] = {"by": request.viewer, "now": timezone.now()}
    group = _("卡片管理")
    this_year = timezone.localdate().year

    def issue_certificate(form: CertificateYearForm) -> None:
        year = form.cleaned_data["year"] or this_year  # older pages post no year
        proof = certificates.issue_hours_certificate(person=holder.person, year=year, **action_kwargs)
        messages.success(request, _("证明已开具，编号 %(number)s。") % {"number": proof.number})

    def replace_card(form: LostCardForm) -> None:
        updated_holder = accounts.replace_lost_card(row=holder, lost=form.cleaned_data["lost"], **action_kwargs)
        messages.success(
            request,
            _("旧卡已作废，新卡号 %(number)s，卡内时长不变。请打印新卡交给本人。") % {"number": updated_holder.number},
        )

    def require_line_reversible() -> None:
        chosen_line = ReversalForm({"undo": request.GET.get("line")})
        if chosen_line.is_valid():
            transfers.get_reversible_posting(holder, chosen_line.cleaned_data["undo"], request.viewer)

    return {
        "goods": build_purchase_action(request, holder, account),
        "certify": Action(
            _("开具时长证明"),
            issue_certificate,
            partial(CertificateYearForm, this_year=this_year),
            success="",
            icon="file-text",
            group=_("打印与证明"),
            note=_("证明所选年份已入账的时长，任何人均可凭编号查验。"),
        ),
        "freeze": Action(
            _("冻结"),
            lambda _form: accounts.freeze_or_thaw_account(row=holder, kind="freeze", **action_kwargs),
            offered=account.status == "open",
            icon="pause",
            group=group,
            note=_("冻结期间可存入时长，但不能使用。"),
        ),
        "thaw": Action(
            _("恢复使用"),
            lambda _form: accounts.freeze_or_thaw_account(row=holder, kind="thaw", **action_kwargs),
            guard=partial(accounts.require_account_thawable, holder, request.viewer),
            offered=account.status != "open",
            icon="rotate-ccw",
            group=group,
            note=_("持卡人可继续使用卡内时长。"),
        ),
        "lost": Action(
            _("挂失补卡"),
            replace_card,
            partial(LostCardForm, initial={"lost": holder.number}),
            guard=partial(accounts.require_card_replaceable, holder, account),
            note=_("旧卡号立即作废，卡内时长不变。"),
            success="",
            icon="ticket",
            group=group,
        ),
        "repay": Action(
            _("用余额抵扣所欠时长"),
            lambda _form: transfers.repay_time_bank_debt(holder=holder, **action_kwargs),
            guard=partial(transfers.require_repayable_minutes, account),
            icon="undo-2",
            group=group,
            note=_("更正记录时垫付的时长，将从卡内余额中扣除。"),
        ),
        "undo": Action(
            _("冲正"),
            lambda form: transfers.reverse_ledger_posting(
                holder=holder, number=form.cleaned_data["undo"], **action_kwargs
            ),
            partial(ReversalForm, initial={"undo": request.GET.get("line")}),
            guard=require_line_reversible,
            in_menu=False,
            intro="timebank/reversal.html",
            note=_("该笔记录将全额冲回，原记录保留。"),
        ),
    }


def _build_card_transaction_link(person: Person, use: str, group: str = "") -> Link:
    return Link(CARD_USE_LABELS[use], reverse("timebank:use_desk", args=[person.uuid, use]), ICONS[use], group)


def _list_card_links(person: Person, account: Account) -> list[Link]:
    """Return the links to the transactions that the card allows now, then to its printouts."""
    links = []
    if account.status == "open" and not person.has_stopped_taking_part:
        links += [_build_card_transaction_link(person, use, group=_("代持卡人办理")) for use in SELF_SERVICE_USES]

    management_group = _("卡片管理")
    if account.owed:
        links.append(_build_card_transaction_link(person, "writeoff", group=management_group))
    if compute_expired_minutes(account.pk, timezone.now()):
        links.append(_build_card_transaction_link(person, "lapse", group=management_group))
    if account.status != "closed":
        links.append(_build_card_transaction_link(person, "close", group=management_group))

    last_year = timezone.localdate().year - 1
    printouts = (
        (_("打印储蓄卡"), reverse("timebank:card_pdf", args=[person.uuid])),
        (_("打印大字账单"), reverse("timebank:account_pdf", args=[person.uuid])),
        (_("打印年度回顾"), reverse("year-for-her", args=[person.uuid])),
        (_("打印去年的年度回顾"), reverse("year-for-her", args=[person.uuid], query={"year": last_year})),
    )
    links += [Link(label, url, icon="printer", group=_("打印与证明")) for label, url in printouts]
    return links


@declare_page_access(verb=MANAGE_HOURS_PERMISSION, post=True)
def show_card_account(request: Request, uuid: UUID) -> HttpResponse:
    """Show a resident's time-bank card with its balance, lines and actions; the access is logged."""
    side = find_step_side(request)
    if side and side.is_taker:  # she may open this card, but no resident's record
        person = gate.get_visible_or_404(Holder.objects.all(), request.viewer, "desk", person__uuid=uuid).person
    else:
        person = _get_person_or_404(request.viewer, uuid)

    holder = Holder.objects.filter(person=person).select_related("person").first()
    is_resident = not person.has_stopped_taking_part
    require_resident = partial(require, is_resident, _("该居民已不在此居住。"))

    def open_card(_form: object) -> None:
        require_resident()
        accounts.get_or_open_account_atomically(person, by=request.viewer, now=timezone.now())

    note = _("首次服务审核通过时也会自动开卡。")
    success = _("已开卡，可打印后交给本人。")
    actions = {
        "open": Action(
            _("开卡"),
            open_card,
            guard=require_resident,
            offered=holder is None,
            note=note,
            success=success,
            icon="plus",
        )
    }

    record = _build_card_staff_page(request, person, holder)
    if holder is None:
        links = [_build_card_transaction_link(person, "grant")] if is_resident else []
        return serve_record(request, record, actions, next_step="open", links=links)

    account = Account.objects.get(pk=holder.account)
    actions |= _build_card_actions(request, holder, account)

    next_step: str | Link
    if not is_resident and account.status != "closed":
        next_step = _build_card_transaction_link(person, "close")
    elif account.status == "open":
        next_step = _build_card_transaction_link(person, "redeem")
    else:
        next_step = "thaw"
    return serve_record(request, record, actions, next_step=next_step, links=_list_card_links(person, account))


def _submit_redemption(request: Request, person: Person, form: CardUseForm) -> str:
    """Redeem hours for a help request and return the URL where a helper is chosen."""
    by = request.viewer
    now = timezone.now()
    request_fields = {name: form.cleaned_data[name] for name in ("service", "words", "on", "key")}
    holder = accounts.get_or_open_account_atomically(person, by=by, now=now)
    help_request = redemptions.redeem_hours(
        holder=holder, minutes=form.get_total_minutes(), by=by, now=now, **request_fields
    )
    return reverse("timebank:help", args=[help_request.uuid])


def _submit_card_transaction(use: str, person: Person, by: Viewer, form: CardUseForm) -> str:
    """Make a donation at once, or enter an application for a colleague to decide; return the card's URL."""
    now = timezone.now()
    cleaned = form.cleaned_data
    card_url = reverse("timebank:account", args=[person.uuid])
    if use == "donate":
        holder = accounts.get_or_open_account_atomically(person, by=by, now=now)
        transfers.donate_minutes_to_public_pool(
            holder=holder, minutes=form.get_total_minutes(), by=by, now=now, key=cleaned["key"]
        )
        return card_url

    if use == "lapse":
        holder = accounts.get_or_open_account_atomically(person, by=by, now=now)
        minutes = compute_expired_minutes(holder.account, now)
    else:
        minutes = form.get_total_minutes()

    recipient = resolve_person_field(form, "to", by) if cleaned.get("to") else None
    applications.create_card_application(
        person=person,
        kind=use,
        minutes=minutes,
        to=recipient,
        relation=cleaned.get("relation", ""),
        words=cleaned.get("words", ""),
        on=cleaned.get("on"),
        by=by,
        now=now,
        key=cleaned["key"],
    )
    return card_url


@declare_page_access(verb=MANAGE_HOURS_PERMISSION, post=True)
def enter_card_transaction_for_resident(request: Request, uuid: UUID, what: str) -> HttpResponse:
    """Serve the staff form for one kind of transaction on a resident's time-bank card, with only its fields."""
    person = _get_person_or_404(request.viewer, uuid)
    if what not in CARD_USES:
        raise Http404

    def submit_transaction(form: CardUseForm) -> str:
        if what == "redeem":
            return _submit_redemption(request, person, form)
        return _submit_card_transaction(what, person, request.viewer, form)

    _title, note, _fields = CARD_USES[what]
    immediate_successes = {"donate": _("已保存。"), "redeem": _("已登记。请安排志愿者，服务完成后才扣时长。")}
    action = Action(
        CARD_USE_LABELS[what],
        submit_transaction,
        with_staff_labels(partial(CardUseForm, what)),
        note=note,
        success=immediate_successes.get(what, _("已提交，等待其他同事审核。")),
        button="" if what in immediate_successes else _("提交审核"),
    )
    holder = Holder.objects.filter(person=person).first()
    return serve_action(request, _build_card_staff_page(request, person, holder), action)


def _get_card_holder_or_404(viewer: Viewer, uuid: UUID) -> Holder:
    person = _get_person_or_404(viewer, uuid)
    return gate.get_visible_or_404(Holder.objects.select_related("person"), viewer, "desk", person=person)


@declare_page_access(verb=MANAGE_HOURS_PERMISSION)
def download_time_bank_statement(request: Request, uuid: UUID) -> HttpResponse:
    """Return the PDF of a resident's time-bank statement in large print, to take home."""
    viewer = request.viewer
    now = timezone.now()
    holder = _get_card_holder_or_404(viewer, uuid)
    return paper.render_card_statement(holder, now=now)


@declare_page_access(verb=MANAGE_HOURS_PERMISSION)
def download_savings_card(request: Request, uuid: UUID) -> HttpResponse:
    """Return the PDF of a time-bank card, to be cut out and carried."""
    return paper.render_timebank_card(request, _get_card_holder_or_404(request.viewer, uuid))
