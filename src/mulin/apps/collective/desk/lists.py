"""The staff lists of one group's contracts, assets, money, statements and payouts."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from decimal import Decimal
from functools import partial, reduce
from operator import or_
from typing import Any

from django.db.models import Exists, OuterRef, Q
from django.http import HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext_lazy as _

from mulin.apps.collective import board_text, queries
from mulin.apps.collective.desk import components
from mulin.apps.collective.desk.overview import build_bookkeeping_actions
from mulin.apps.collective.models import KINDS, Asset, Books, Contract, Statement
from mulin.apps.collective.policies import KEEPER_PERMISSION
from mulin.apps.collective.rules import rent
from mulin.core import gate
from mulin.core.exports.disclosure import NOBODY
from mulin.core.records.models import Money
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import (
    Action,
    BulkAction,
    Cell,
    ChoiceFilter,
    Column,
    DateFilter,
    Export,
    Link,
    Listing,
    ListTab,
    SearchFilter,
    serve_list,
)
from mulin.core.workbench.action_pages import Text

ALL = ListTab(_("全部"))


def serve_account_books_tab(
    request: Request, books: Books, section: str, names: Sequence[str] = (), **listing_options: Any
) -> HttpResponse:
    """Serve one list tab of a group's books.

    `names` are the keys of the actions from `build_bookkeeping_actions` that the tab offers as buttons. The last one is
    the primary button.
    """
    offered_actions = {
        name: action for name, action in build_bookkeeping_actions(request, books).items() if name in names
    }
    defaults: dict[str, Any] = {
        "title": components.SECTIONS[section],
        "subtitle": books.group.title,
        "parent": Link(books.group.title, components.get_staff_url(books)),
        "export": Export(NOBODY),
        "actions": offered_actions,
        "primary": names[-1] if names else "",
    }
    context = {"books": books, "sections": components.list_account_books_tabs(books, section)}
    return serve_list(request, Listing(**defaults | listing_options), "collective/section_list.html", context)


def _build_multi_choice_filter(name: str, label: Text, options: dict[str, tuple[Text, Q]]) -> ChoiceFilter:
    """Return a filter for rows that match any ticked option; `options` maps a value to its label and condition."""
    choices = []
    conditions = {}
    for value, (option_label, condition) in options.items():
        choices.append((value, option_label))
        conditions[value] = condition

    def filter_by_ticked_options(rows: Any, ticked: list[str]) -> Any:
        return rows.filter(reduce(or_, (conditions[value] for value in ticked)))

    return ChoiceFilter(name, label, choices, apply=filter_by_ticked_options)


@declare_page_access(verb=KEEPER_PERMISSION, post=True)
def list_contracts(request: Request, number: str) -> HttpResponse:
    """List a group's contracts with the rent owed on each."""
    books = components.get_managed_books_or_404(request, number)
    today = timezone.localdate()
    contracts = gate.filter_visible(books.contracts.select_related("thread"), request.viewer, "list").order_by("-pk")
    paid_by_thread = queries.get_rent_paid_by_thread(books)

    # A draft may be signed once a meeting's resolution on it has taken effect, on the day `in_force_on`.
    state_conditions = {
        "draft": Q(state="draft", in_force_on=None),  # awaits a resolution
        "allowed": Q(state="draft", in_force_on__isnull=False),  # awaits signing
        "running": Q(state="signed", ends_on__gte=today),
        "ended": Q(state="signed", ends_on__lt=today),
        "dropped": Q(state="dropped"),
    }
    state_options: dict[str, tuple[Text, Q]] = {}
    for name, condition in state_conditions.items():
        label, _style = components.CONTRACT_STATES[name]
        state_options[name] = (label, condition)

    due_options: dict[str, tuple[Text, Q]] = {
        "late": (_("有欠租"), Q(next_due__lte=today)),
        "ending": (
            _("90 天内到期"),
            Q(pk__in=queries.filter_expiring_leases(books.contracts.all(), today).values("pk")),
        ),
    }

    def build_rent_owed_cell(contract: Contract) -> Cell:
        owed_fen = queries.compute_rent_owed(contract, paid_by_thread[contract.thread_id], today)
        return components.build_money_cell(owed_fen, style="late")

    return serve_account_books_tab(
        request,
        books,
        section="contracts",
        names=("earlier", "draft"),  # buttons to enter a contract that is already signed, and to draft a new one
        rows=contracts,
        columns=[
            Column(
                _("租赁资产"),
                lambda contract: Cell(
                    contract.what, href=components.get_staff_url(contract), note=contract.thread.number
                ),
                sort="what",
            ),
            Column(_("编号"), "thread__number", shown=False),
            Column(_("状态"), components.build_contract_state_cell),
            Column(_("承租方"), "tenant", sort="tenant"),
            Column(_("起始日期"), "starts_on", shown=False),
            Column(_("到期日期"), "ends_on", sort="ends_on"),
            Column(
                _("年租金"),
                lambda contract: components.build_money_cell(rent.compute_yearly_rent(contract.terms, today)),
                numeric=True,
            ),
            Column(_("应收日期"), "next_due", sort="next_due"),
            Column(_("欠租"), build_rent_owed_cell, numeric=True),
        ],
        views=[
            ALL,
            ListTab(_("履行中"), "?state=running"),
            *(ListTab(label, f"?due={name}") for name, (label, _condition) in due_options.items()),
            ListTab(_("草案"), "?state=draft&state=allowed"),
        ],
        filters=[
            SearchFilter(_("资产、承租方或编号"), ["what", "tenant", "thread__number"]),
            _build_multi_choice_filter("state", _("状态"), state_options),
            _build_multi_choice_filter("due", _("只看"), due_options),
            DateFilter(_("到期日期"), "ends_on"),
        ],
        links=[Link(_("导入表格"), reverse("imports:contracts"), "upload")],
        empty=_("暂无合同。"),
    )


def _build_asset_usage_state_cell(asset: Any) -> Cell:
    if asset.missing_on:
        return Cell(_("去向待核实"), style=components.WAITING)
    if asset.let:
        return Cell(_("已签合同"), style=components.DOING, note=asset.note)
    return Cell(asset.get_state_display(), note=asset.note)


def _convert_area_to_square_metres(asset: Asset) -> Decimal | None:
    """Return an asset's area, which is stored in hundredths of a square metre, or None if it has none."""
    return Decimal(asset.area) / 100 if asset.area else None


@declare_page_access(verb=KEEPER_PERMISSION, post=True)
def list_assets(request: Request, number: str) -> HttpResponse:
    """List a group's assets; selected ones can be leased or given another state."""
    books = components.get_managed_books_or_404(request, number)
    today = timezone.localdate()
    running_leases = Contract.objects.filter(
        assets=OuterRef("pk"), state="signed", starts_on__lte=today, ends_on__gte=today
    )
    assets = gate.filter_visible(books.assets.annotate(let=Exists(running_leases)), request.viewer, "list")
    actions = build_bookkeeping_actions(request, books)

    def change_state(ticked: list[Asset]) -> Action:
        chosen_assets = books.assets.filter(pk__in=[asset.pk for asset in ticked])
        return replace(
            actions["state"], form=partial(actions["state"].form, assets=chosen_assets, initial={"assets": ticked})
        )

    def draft_contract(ticked: list[Asset]) -> Action:
        return replace(actions["draft"], form=partial(actions["draft"].form, ticked=ticked))

    return serve_account_books_tab(
        request,
        books,
        section="assets",
        names=("asset",),  # the button to register an asset
        rows=assets.order_by("pk"),
        columns=[
            Column(
                _("资产名称"),
                lambda asset: Cell(asset.name, href=f"?do=asset&asset={asset.uuid}", note=asset.code),
                sort="name",
            ),
            Column(_("资产编号"), "code", shown=False),
            Column(_("类别"), lambda asset: asset.get_kind_display(), sort="kind"),
            Column(_("使用情况"), _build_asset_usage_state_cell, sort="state"),
            Column(_("面积（平方米）"), _convert_area_to_square_metres, sort="area", numeric=True),
            Column(_("账面价值"), lambda asset: components.build_money_cell(asset.fen), sort="fen", numeric=True),
            Column(_("坐落"), "where"),
            Column(_("保管人"), "keeper"),
        ],
        views=[ALL, ListTab(_("闲置"), "?use=idle"), ListTab(_("去向待核实"), "?use=missing")],
        filters=[
            SearchFilter(_("名称、编号或坐落"), ["name", "code", "where"], storable=True),
            ChoiceFilter("kind", _("类别"), Asset.Kind.choices),
            _build_multi_choice_filter(
                "use",
                _("使用情况"),
                {
                    "contract": (_("已签合同"), Q(let=True)),
                    **{state.value: (state.label, Q(let=False, state=state)) for state in Asset.State},
                    "missing": (_("去向待核实"), Q(missing_on__isnull=False)),
                },
            ),
        ],
        key="uuid",
        bulk={
            "state": BulkAction(_("变更资产状态"), change_state, icon="building-2"),
            "draft": BulkAction(_("起草合同"), draft_contract, icon="pencil-line"),
        },
        links=[Link(_("导入表格"), reverse("imports:assets"), "upload")],
        empty=_("暂无资产。"),
    )


def _build_money_line_cell(line: Any) -> Cell:
    """Return a line's text, linked to its contract or payout if it has one, and tagged if it is part of a reversal."""
    href = ""
    if line.thread.kind != "books":
        href = reverse(f"collective:{line.thread.kind}", args=[line.thread.number])

    text = line.what or KINDS[line.kind].title
    if line.counters_id:  # this line reverses another
        return Cell(text, href, tags=((_("冲销"), ""),))
    if line.cancelled:
        return Cell(text, href, tags=((_("已冲销"), ""),))
    return Cell(text, href, tags=())


def _build_income_cell(line: Any) -> Cell:
    return components.build_money_cell(line.fen) if line.incoming else Cell()


def _build_spending_cell(line: Any) -> Cell:
    return Cell() if line.incoming else components.build_money_cell(line.fen)


def _build_receipt_cell(line: Money) -> Cell:
    return Cell(_("查看"), reverse("photo", args=[line.receipt.uuid])) if line.receipt else Cell()


@declare_page_access(verb=KEEPER_PERMISSION, post=True)
def list_transactions(request: Request, number: str) -> HttpResponse:
    """List every money line of a group's account, newest first."""
    books = components.get_managed_books_or_404(request, number)
    lines = queries.list_money_lines(books).annotate(cancelled=Exists(Money.objects.filter(counters=OuterRef("pk"))))
    directions: dict[str, tuple[Text, Q]] = {"in": (_("收入"), Q(incoming=True)), "out": (_("支出"), Q(incoming=False))}
    return serve_account_books_tab(
        request,
        books,
        section="money",
        names=("counter", "money"),  # buttons to reverse a line, and to record income or spending
        rows=lines.select_related("thread", "receipt").order_by("-day", "-pk"),
        columns=[
            Column(_("摘要"), _build_money_line_cell),
            Column(_("日期"), "day", sort="day"),
            Column(_("类别"), lambda line: KINDS[line.kind].title, sort="kind"),
            Column(_("收入"), _build_income_cell, numeric=True),
            Column(_("支出"), _build_spending_cell, numeric=True),
            Column(_("票据"), _build_receipt_cell, exported=False),
        ],
        views=[ALL, *(ListTab(label, f"?way={name}") for name, (label, _condition) in directions.items())],
        filters=[
            SearchFilter(_("摘要"), ["what"]),
            _build_multi_choice_filter("way", _("收支"), directions),
            ChoiceFilter("kind", _("类别"), [(code, kind.title) for code, kind in KINDS.items()]),
            DateFilter(_("日期"), "day"),
        ],
    )


def _build_posting_state_cell(statement: Statement) -> Cell:
    if statement.posted_on:
        return Cell(_("已张贴"), style=components.DONE)
    return Cell(_("待张贴"), style=components.WAITING)


@declare_page_access(verb=KEEPER_PERMISSION, post=True)
def list_statements(request: Request, number: str) -> HttpResponse:
    """List the account statements and member lists that were created for public posting."""
    books = components.get_managed_books_or_404(request, number)
    statements = gate.filter_visible(books.statements.select_related("thread").defer("content"), request.viewer, "list")
    states: dict[str, tuple[Text, Q]] = {
        "made": (_("待张贴"), Q(posted_on=None)),
        "posted": (_("已张贴"), Q(posted_on__isnull=False)),
    }
    return serve_account_books_tab(
        request,
        books,
        section="statements",
        names=("months", "account"),  # buttons to set the posting interval, and to create an account statement
        rows=statements.order_by("-pk"),
        columns=[
            Column(
                _("公示"),
                lambda statement: Cell(
                    statement.get_kind_display(), href=components.get_staff_url(statement), note=statement.thread.number
                ),
            ),
            Column(_("状态"), _build_posting_state_cell),
            Column(
                _("公布期间"),
                lambda statement: board_text.format_date_range(statement.first, statement.last),
                sort="last",
            ),
            Column(_("张贴日期"), "posted_on", sort="posted_on"),
            Column(_("异议截止"), "objections_on", sort="objections_on"),
        ],
        views=[ALL, ListTab(_("待张贴"), "?state=made")],
        filters=[
            ChoiceFilter("kind", _("类别"), Statement.Kind.choices),
            _build_multi_choice_filter("state", _("状态"), states),
            DateFilter(_("张贴日期"), "posted_on"),
        ],
    )


@declare_page_access(verb=KEEPER_PERMISSION, post=True)
def list_payouts(request: Request, number: str) -> HttpResponse:
    """List a collective's payout plans."""
    books = components.get_managed_books_or_404(request, number)
    return serve_account_books_tab(
        request,
        books,
        section="payouts",
        names=("plan",),  # the button to draft a payout plan
        rows=gate.filter_visible(books.payouts.select_related("thread"), request.viewer, "list").order_by("-pk"),
        columns=[
            Column(
                _("分配方案"),
                lambda payout: Cell(payout.title, href=components.get_staff_url(payout), note=payout.thread.number),
            ),
            Column(_("状态"), components.build_payout_state_cell, sort="state"),
            Column(_("可分配的收益"), lambda payout: components.build_money_cell(payout.fen), sort="fen", numeric=True),
            Column(_("分给成员"), lambda payout: components.build_money_cell(payout.payable), numeric=True),
            Column(_("成员人数"), lambda payout: payout.members or None, numeric=True),
            Column(_("发放日期"), "pay_on", sort="pay_on"),
        ],
        filters=[
            ChoiceFilter(
                "state", _("状态"), [(name, label) for name, (label, _style) in components.PAYOUT_STATES.items()]
            ),
            DateFilter(_("发放日期"), "pay_on"),
        ],
        empty=_("暂无分配方案。"),
    )
