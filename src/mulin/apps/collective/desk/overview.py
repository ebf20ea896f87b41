"""The staff page of one group's books: overdue rent, expiring leases, missing assets and all actions."""

from __future__ import annotations

from collections.abc import Sequence
from functools import partial
from typing import Any

from django.http import HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.collective import board, contract_forms, forms, queries
from mulin.apps.collective.actions import assets, contracts, payouts, statements
from mulin.apps.collective.actions import books as bookkeeping
from mulin.apps.collective.desk import components
from mulin.apps.collective.models import CONTRACT_AND_PAYOUT_KINDS, KINDS, Asset, Books, Contract, Statement
from mulin.apps.collective.policies import KEEPER_PERMISSION
from mulin.apps.collective.rules import rent
from mulin.core.dates import to_local_date
from mulin.core.parsing import amounts
from mulin.core.records import money
from mulin.core.records.money_forms import MoneyForm, MoneyReversalForm
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, Link, Record, serve_record

LISTED = 50
HISTORY = 20
OWN_KINDS = {code: kind for code, kind in KINDS.items() if code not in CONTRACT_AND_PAYOUT_KINDS}


def _submit_money_form(books: Books, form: MoneyForm, **actor_kwargs: Any) -> None:
    bookkeeping.record_income_and_spending(
        books=books, sums=[form.build_money_line()], key=form.cleaned_data["key"], **actor_kwargs
    )


def _submit_asset_form(books: Books, *, key: str, by: Any, now: Any, **asset_fields: Any) -> None:
    assets.add_or_update_asset(books=books, said=asset_fields, key=key, by=by, now=now)


def _submit_contract_form(books: Books, form: contract_forms.ContractTermsForm, **actor_kwargs: Any) -> Contract:
    contract = form.build_contract()
    cleaned_data = form.cleaned_data
    if contract.ground == Contract.Ground.BEFORE:  # signed before the books were opened
        today = to_local_date(actor_kwargs["now"])
        contract.counts_from = contracts.compute_rent_tracking_start(contract, cleaned_data["paid_through"], today)
        contract.arrears = contracts.compute_arrears_before_rent_tracking(contract, cleaned_data["arrears"] or 0, today)

    new_contracts = contracts.create_contracts(
        books=books, contracts=[(contract, list(cleaned_data["assets"]))], key=cleaned_data["key"], **actor_kwargs
    )
    return new_contracts[0]


def _submit_statement_form(books: Books, form: forms.PeriodForm, **actor_kwargs: Any) -> Statement:
    first, last = form.periods[form.cleaned_data["period"]]
    return statements.create_account_statement(books=books, first=first, last=last, **actor_kwargs)


def _build_initial_from_contract(books: Books, number: str) -> dict[str, Any]:
    """Return initial data for a new draft, copied from the contract with this number, or {} if there is none.

    A signed contract is renewed: the draft starts the day after it ends, at the rent that it has reached by then.
    Any other contract is copied with its own dates and its first year's rent (`Contract.yearly`).
    `found` is how the tenant was chosen, and `because` the number of the record that led to the contract.
    """
    if not number:
        return {}

    storable_number = number.replace("\x00", "")  # PostgreSQL refuses a NUL in a query
    contract = books.contracts.filter(thread__number=storable_number).first()
    if contract is None:
        return {}

    initial = {
        name: getattr(contract, name) for name in ("tenant", "insider", "months", "found", "starts_on", "ends_on")
    }
    initial["assets"] = list(contract.assets.all())

    # The rent increase is typed as text, such as "每3年5%"; `rise` is stored in hundredths of a per cent.
    if contract.rise:
        initial["rise"] = f"每{contract.rise_years}年{contract.rise / 100:g}%"
    if contract.rise_fen:
        initial["rise"] = f"每{contract.rise_years}年{amounts.format_hundredths(contract.rise_fen)}元"

    final_yearly_rent = rent.compute_yearly_rent(contract.terms, contract.ends_on)
    if contract.state == Contract.State.SIGNED:
        return initial | {
            "yearly": final_yearly_rent or None,
            "starts_on": contract.ends_on + rent.DAY,
            "ends_on": None,
            "first_due_on": rent.find_first_due_date_of_renewal(contract.terms),
            "found": "",
            "because": number,
        }

    return initial | {"yearly": contract.yearly, "because": contract.because, "first_due_on": contract.first_due_on}


def _build_initial_from_asset(books: Books, uuid: str) -> dict[str, Any]:
    """Return initial form data for an asset, which is corrected by resubmitting its code or name."""
    if not uuid:
        return {}

    rows = books.assets.values("uuid", "name", "code", "kind", "where", "keeper")
    return next((dict(row) for row in rows if str(row["uuid"]) == uuid), {})


def build_bookkeeping_actions(request: Request, books: Books) -> dict[str, Action]:
    """Return all page actions on a group's account books by name; each list page offers a subset."""
    query = request.GET
    build_action = partial(components.build_form_action, request)
    money_group = _("收支和公示")
    assets_group = _("资产和合同")
    offered_assets = books.assets.exclude(missing_on=None) if query.get("missing") else books.assets.all()

    def build_draft_form(*form_args: Any, ticked: Sequence[Asset] = ()) -> contract_forms.DraftContractForm:
        """Start a draft with the assets ticked in the asset list, or as a copy of the contract named by `?like=`."""
        copied_values = _build_initial_from_contract(books, query.get("like", ""))
        return contract_forms.DraftContractForm(*form_args, books=books, initial={"assets": ticked} | copied_values)

    actions = {
        "money": build_action(
            _("登记收支"),
            partial(MoneyForm, kinds=OWN_KINDS),
            partial(_submit_money_form, books),
            takes_form=True,
            note=_("保存后立即公开，不能修改，只能冲销。租金请在对应的合同中登记。"),
            icon="plus",
            group=money_group,
        ),
        "counter": build_action(
            _("冲销"),
            partial(MoneyReversalForm, rows=money.list_money_lines(books.thread), initial={"line": query.get("line")}),
            partial(bookkeeping.reverse_money_line, books=books),
            note=_("原记录和冲销原因均公开。租金请在对应的合同中冲销。"),
            icon="undo-2",
            group=money_group,
        ),
        "account": build_action(
            _("公布账目"),
            partial(forms.PeriodForm, books=books),
            partial(_submit_statement_form, books),
            takes_form=True,
            note=_("公示生成后不能修改。生成后请打印、张贴并上传照片。"),
            icon="megaphone",
            group=money_group,
        ),
        "plan": build_action(
            _("拟订分配方案"),
            forms.PayoutPlanForm,
            partial(payouts.create_payout_plan, books=books),
            note=_("方案立即公开。决议生效后，按表决当天的份额计算每人的金额。"),
            icon="piggy-bank",
            group=money_group,
        ),
        "months": build_action(
            _("设置公布周期"),
            partial(forms.PostingIntervalForm, initial={"months": books.months}),
            partial(bookkeeping.set_account_posting_interval, books=books),
            note=_("已到期但未公布的账目仍须公布。"),
            button=_("保存"),
            icon="calendar-days",
            group=money_group,
            edits=True,
        ),
        "asset": build_action(
            _("登记资产"),
            partial(forms.AssetForm, initial=_build_initial_from_asset(books, query.get("asset", ""))),
            partial(_submit_asset_form, books),
            note=_("资产清单对外公开。如编号或名称与已有资产相同，将更新该资产，未填写的内容保持不变。"),
            icon="plus",
            group=assets_group,
        ),
        "state": build_action(
            _("变更资产状态"),
            partial(forms.AssetStateForm, assets=offered_assets),
            partial(assets.set_asset_state, books=books),
            note=_("状态和说明公开。已处置的，请写明处置方式和依据的决议。"),
            icon="building-2",
            group=assets_group,
        ),
        "draft": build_action(
            _("起草合同"),
            build_draft_form,
            partial(_submit_contract_form, books),
            takes_form=True,
            note=_("草案立即公开，条款不能再修改，决议生效后才能签订。"),
            icon="pencil-line",
            group=assets_group,
        ),
        "earlier": build_action(
            _("补录已有合同"),
            partial(contract_forms.ExistingContractForm, books=books),
            partial(_submit_contract_form, books),
            takes_form=True,
            note=_("仅用于建账前签订的合同和家庭承包，保存后立即公开。"),
            icon="file-text",
            group=assets_group,
        ),
    }
    if not books.has_members:
        del actions["plan"]
    return actions


def _suggest_next_bookkeeping_step(books: Books, unposted: Statement | None) -> tuple[str, str | Link]:
    """Return a hint for the bookkeeper, which may be empty, and the step that the page offers first.

    The step is a link or the name of an action in `build_bookkeeping_actions`. `unposted` is a statement that has
    been generated but not yet put up on the notice board.
    """
    books_url = components.get_staff_url(books)
    if unposted:
        link = Link(_("登记张贴"), f"{components.get_staff_url(unposted)}?do=post")
        return _("公示已生成，请打印、张贴并上传照片。"), link

    # `next_on` is the last day of the earliest accounting period whose accounts have not been posted.
    has_unposted_period_ended = books.next_on < timezone.localdate()
    if has_unposted_period_ended:
        return _("上期账目尚未公布。"), "account"
    if books.assets.exclude(missing_on=None).exists():
        return _("部分资产未列入最新资产表，请核实去向。"), Link(_("核实资产去向"), f"{books_url}?do=state&missing=1")
    if not books.assets.exists():
        return _("请登记资产，或导入会计的资产表。"), "asset"

    return "", "money"


def _build_books_context(books: Books) -> dict[str, Any]:
    today = timezone.localdate()
    all_contracts = books.contracts.select_related("thread")
    overdue_contracts = list(all_contracts.filter(next_due__lte=today).order_by("next_due", "pk"))
    paid_by_thread = queries.get_rent_paid_by_thread(books) if overdue_contracts else {}
    owed_rows = [
        (contract, queries.compute_rent_owed(contract, paid_by_thread[contract.thread_id], today))
        for contract in overdue_contracts
    ]
    return {
        "late": owed_rows[:LISTED],
        "owed": sum(fen for _contract, fen in owed_rows),
        "public_by": rent.get_public_arrears_cutoff(today),
        "ending": queries.filter_expiring_leases(all_contracts, today).order_by("ends_on", "pk")[:LISTED],
        "drafts": all_contracts.filter(state=Contract.State.DRAFT).order_by("pk")[:LISTED],
        "missing": books.assets.exclude(missing_on=None).order_by("pk")[:LISTED],
        "balance": board.compute_account_summary(books, today, today)["closing"],
        "asset_count": books.assets.count(),
        "running_count": all_contracts.filter(state=Contract.State.SIGNED, ends_on__gte=today).count(),
        "account_owed": books.next_on < today,
        "history": components.build_books_timeline(books.thread, HISTORY),
        "history_limit": HISTORY,
        "today": today,
    }


def _find_unposted_statement(books: Books) -> Statement | None:
    # A statement that was made again before it was posted is superseded by the later one.
    latest_statements = books.statements.select_related("thread").defer("content").order_by("-pk")
    for kind in Statement.Kind.values:
        statement = latest_statements.filter(kind=kind).first()
        if statement and not statement.posted_on:
            return statement

    return None


@declare_page_access(verb=KEEPER_PERMISSION, post=True)
def show_bookkeeping_desk(request: Request, number: str) -> HttpResponse:
    """Show the pending tasks in a group's account books, or the action named by `?do=`."""
    books = components.get_managed_books_or_404(request, number)
    hint, next_step = _suggest_next_bookkeeping_step(books, _find_unposted_statement(books))

    context = {"books": books, "turn": hint, "sections": components.list_account_books_tabs(books, "desk")}
    record = Record(
        title=books.group.title,
        number=number,
        url=request.path,
        parent=Link(_("集体资产"), reverse("collective:overview")),
        template="collective/desk.html",
        facts="collective/books_facts.html",
        dated=books,
        context=lambda: context | _build_books_context(books),
    )
    links = [
        Link(_("导入会计表格"), reverse("imports:assets"), "upload", _("资产和合同")),
        Link(_("预览公开页面"), reverse("collective:board", args=[number]), "eye", _("收支和公示")),
    ]
    return serve_record(request, record, build_bookkeeping_actions(request, books), next_step=next_step, links=links)
