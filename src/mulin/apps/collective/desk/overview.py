"""The staff page of one group's books: overdue rent, expiring leases, missing assets and all actions."""

from __future__ import annotations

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
from mulin.apps.collective.models import CONTRACT_AND_PAYOUT_KINDS, KINDS, Books, Contract, Statement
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


def _submit_money_form(books: Books, form: MoneyForm, **acting: Any) -> None:
    bookkeeping.record_income_and_spending(
        books=books, sums=[form.build_money_line()], key=form.cleaned_data["key"], **acting
    )


def _submit_asset_form(books: Books, *, key: str, by: Any, now: Any, **said: Any) -> None:
    assets.add_or_update_asset(books=books, said=said, key=key, by=by, now=now)


def _submit_contract_form(books: Books, form: contract_forms.ContractTermsForm, **acting: Any) -> Contract:
    row = form.build_contract()
    said = form.cleaned_data
    if row.ground == Contract.Ground.BEFORE:
        row.counts_from = contracts.compute_rent_tracking_start(row, said["paid_through"], to_local_date(acting["now"]))
        row.arrears = contracts.compute_arrears_before_rent_tracking(
            row, said["arrears"] or 0, to_local_date(acting["now"])
        )
    return contracts.create_contracts(books=books, contracts=[(row, list(said["assets"]))], key=said["key"], **acting)[
        0
    ]


def _submit_statement_form(books: Books, form: forms.PeriodForm, **acting: Any) -> Statement:
    first, last = form.periods[form.cleaned_data["period"]]
    return statements.create_account_statement(books=books, first=first, last=last, **acting)


def _build_initial_from_contract(books: Books, number: str) -> dict[str, Any]:
    """Return initial form data copied from another contract; a renewal starts after a signed one ends."""
    row = books.contracts.filter(thread__number=number.replace("\x00", "")).first() if number else None
    if row is None:
        return {}
    same = {name: getattr(row, name) for name in ("tenant", "insider", "months", "found", "starts_on", "ends_on")}
    same |= {"assets": list(row.assets.all()), "yearly": rent.compute_yearly_rent(row.terms, row.ends_on) or None}
    if row.rise:
        same["rise"] = f"每{row.rise_years}年{row.rise / 100:g}%"
    if row.rise_fen:
        same["rise"] = f"每{row.rise_years}年{amounts.format_hundredths(row.rise_fen)}元"
    if row.state == Contract.State.SIGNED:
        return same | {"starts_on": row.ends_on + rent.DAY, "ends_on": None, "found": "", "because": number}
    return same | {"yearly": row.yearly, "because": row.because}


def _build_initial_from_asset(books: Books, uuid: str) -> dict[str, Any]:
    """Return initial form data for an asset, which is corrected by resubmitting its code or name."""
    names = ("name", "code", "kind", "where", "keeper")
    found = (one for one in books.assets.values("uuid", *names) if str(one["uuid"]) == uuid) if uuid else iter(())
    return next(found, {})


def build_bookkeeping_actions(request: Request, books: Books) -> dict[str, Action]:
    """Return all page actions on a group's account books by name; each list page offers a subset."""
    asked = request.GET
    build = partial(components.build_form_action, request)
    of_money = _("收支和公示")
    of_assets = _("资产和合同")
    lacking = books.assets.exclude(missing_on=None) if asked.get("missing") else books.assets.all()
    actions = {
        "money": build(
            _("登记收支"),
            partial(MoneyForm, kinds=OWN_KINDS),
            partial(_submit_money_form, books),
            takes_form=True,
            note=_("保存后立即公开，不能修改，只能冲销。租金请在对应的合同中登记。"),
            icon="plus",
            group=of_money,
        ),
        "counter": build(
            _("冲销"),
            partial(MoneyReversalForm, rows=money.list_money_lines(books.thread), initial={"line": asked.get("line")}),
            partial(bookkeeping.reverse_money_line, books=books),
            note=_("原记录和冲销原因均公开。租金请在对应的合同中冲销。"),
            icon="undo-2",
            group=of_money,
        ),
        "account": build(
            _("公布账目"),
            partial(forms.PeriodForm, books=books),
            partial(_submit_statement_form, books),
            takes_form=True,
            note=_("公示生成后不能修改。生成后请打印、张贴并上传照片。"),
            icon="megaphone",
            group=of_money,
        ),
        "plan": build(
            _("拟订分配方案"),
            forms.PayoutPlanForm,
            partial(payouts.create_payout_plan, books=books),
            note=_("方案立即公开。决议生效后，按表决当天的份额计算每人的金额。"),
            icon="piggy-bank",
            group=of_money,
        ),
        "months": build(
            _("设置公布周期"),
            partial(forms.PostingIntervalForm, initial={"months": books.months}),
            partial(bookkeeping.set_account_posting_interval, books=books),
            note=_("已到期但未公布的账目仍须公布。"),
            button=_("保存"),
            icon="calendar-days",
            group=of_money,
            edits=True,
        ),
        "asset": build(
            _("登记资产"),
            partial(forms.AssetForm, initial=_build_initial_from_asset(books, asked.get("asset", ""))),
            partial(_submit_asset_form, books),
            note=_("资产清单对外公开。编号或名称相同的将更新原有资产，留空的项目不变。"),
            icon="plus",
            group=of_assets,
        ),
        "state": build(
            _("变更资产状态"),
            partial(forms.AssetStateForm, assets=lacking),
            partial(assets.set_asset_state, books=books),
            note=_("状态和说明公开。已处置的，请写明处置方式和依据的决议。"),
            icon="building-2",
            group=of_assets,
        ),
        "draft": build(
            _("起草合同"),
            lambda *sent, ticked=(): contract_forms.DraftContractForm(
                *sent,
                books=books,
                initial={"assets": ticked} | _build_initial_from_contract(books, asked.get("like", "")),
            ),
            partial(_submit_contract_form, books),
            takes_form=True,
            note=_("草案立即公开，条款不能再修改，决议生效后才能签订。"),
            icon="pencil-line",
            group=of_assets,
        ),
        "earlier": build(
            _("补录已有合同"),
            partial(contract_forms.ExistingContractForm, books=books),
            partial(_submit_contract_form, books),
            takes_form=True,
            note=_("仅用于建账前签订的合同和家庭承包，保存后立即公开。"),
            icon="file-text",
            group=of_assets,
        ),
    }
    return {name: action for name, action in actions.items() if name != "plan" or books.has_members}


def _suggest_next_bookkeeping_step(books: Books, unposted: Statement | None) -> tuple[str, str | Link]:
    here = components.get_staff_url(books)
    if unposted:
        return _("公示已生成，请打印、张贴并上传照片。"), Link(
            _("登记张贴"), f"{components.get_staff_url(unposted)}?do=post"
        )
    if books.next_on < timezone.localdate():
        return _("上期账目尚未公布。"), "account"
    if books.assets.exclude(missing_on=None).exists():
        return _("部分资产未列入最新资产表，请核实去向。"), Link(_("核实资产去向"), f"{here}?do=state&missing=1")
    if not books.assets.exists():
        return _("请登记资产，或导入会计的资产表。"), "asset"
    return "", "money"


def _build_books_context(books: Books) -> dict[str, Any]:
    today = timezone.localdate()
    rows = books.contracts.select_related("thread")
    late = list(rows.filter(next_due__lte=today).order_by("next_due", "pk"))
    paid = queries.get_rent_paid_by_thread(books) if late else {}
    owed = [(row, queries.compute_rent_owed(row, paid[row.thread_id], today)) for row in late]
    return {
        "late": owed[:LISTED],
        "owed": sum(fen for _row, fen in owed),
        "public_by": rent.get_public_arrears_cutoff(today),
        "ending": queries.filter_expiring_leases(rows, today).order_by("ends_on", "pk")[:LISTED],
        "drafts": rows.filter(state=Contract.State.DRAFT).order_by("pk")[:LISTED],
        "missing": books.assets.exclude(missing_on=None).order_by("pk")[:LISTED],
        "balance": board.compute_account_summary(books, today, today)["closing"],
        "asset_count": books.assets.count(),
        "running_count": rows.filter(state=Contract.State.SIGNED, ends_on__gte=today).count(),
        "account_owed": books.next_on < today,
        "history": components.build_books_timeline(books.thread, HISTORY),
        "history_limit": HISTORY,
        "today": today,
    }


@declare_page_access(verb=KEEPER_PERMISSION, post=True)
def show_bookkeeping_desk(request: Request, number: str) -> HttpResponse:
    """Show the pending tasks in a group's account books, or the action named by `?do=`."""
    books = components.get_managed_books_or_404(request, number)
    # A statement that was made again before it hung is superseded by the later one.
    latest = books.statements.select_related("thread").defer("content").order_by("-pk")
    newest = (latest.filter(kind=kind).first() for kind in Statement.Kind.values)
    turn, next_step = _suggest_next_bookkeeping_step(
        books, next((one for one in newest if one and not one.posted_on), None)
    )
    shown = {"books": books, "turn": turn, "sections": components.list_account_books_tabs(books, "desk")}
    record = Record(
        title=books.group.title,
        number=number,
        url=request.path,
        parent=Link(_("集体资产"), reverse("collective:overview")),
        template="collective/desk.html",
        facts="collective/books_facts.html",
        context=lambda: shown | _build_books_context(books),
    )
    links = [
        Link(_("导入会计表格"), reverse("imports:assets"), "upload", _("资产和合同")),
        Link(_("预览公开页面"), reverse("collective:board", args=[number]), "eye", _("收支和公示")),
    ]
    return serve_record(request, record, build_bookkeeping_actions(request, books), next_step=next_step, links=links)
