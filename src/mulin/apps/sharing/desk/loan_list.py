"""The list of a station's loans, with a tab for each stage."""

from __future__ import annotations

from dataclasses import dataclass
from functools import partial
from uuid import UUID

from django.contrib import messages
from django.http import HttpResponse
from django.template.loader import render_to_string
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, gettext_noop

from mulin.apps.sharing.actions import renewals
from mulin.apps.sharing.desk.links import build_lending_counter_link, build_station_pdf_link
from mulin.apps.sharing.models import ItemKind, Loan
from mulin.apps.sharing.queries import loans, stations
from mulin.apps.sharing.rules.lending_terms import format_piece_count
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import Disclosure
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.people.desk.call_button import build_call_cell
from mulin.core.places.normalization import collapse_whitespace
from mulin.core.refusals import catch_refusal
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import (
    Action,
    BulkAction,
    Cell,
    ChoiceFilter,
    Column,
    DateFilter,
    Export,
    Listing,
    ListTab,
    SearchFilter,
    build_due_cell,
    choose_base_template,
    serve_list,
)
from mulin.core.workbench.action_pages import Text

State = Loan.State
STATES: dict[str, tuple[Text, str]] = {
    State.ASKED: (gettext_lazy("待审核"), "waiting"),
    State.READY: (gettext_lazy("待领取"), "waiting"),
    State.OUT: (gettext_lazy("借出中"), "doing"),
    State.BACK: (gettext_lazy("已归还"), "done"),
    State.LOST: (gettext_lazy("已遗失"), ""),
    State.MISSED: (gettext_lazy("未借到"), ""),
    State.DROPPED: (gettext_lazy("已取消"), ""),
}


@dataclass(frozen=True)
class LoanRow:
    """A row of the loan list: the first loan of a request, and the request's number of dates."""

    loan: Loan
    date_count: int


def build_loan_state_cell(loan: Loan) -> Cell:
    """Build the table cell that shows a loan's state in the keepers' wording."""
    label, tone = STATES.get(loan.state, ("", ""))
    if loan.state == State.ASKED and loan.item.is_book:
        label = _("排队中")
    return Cell(label, style=f"state state--{tone}" if tone else "state")


def _build_item_cell(row: LoanRow) -> Cell:
    loan = row.loan
    barcode = loan.copy.barcode if loan.copy else ""
    note = f"{loan.item.call_number} {barcode}".strip()
    if loan.starts_at:
        span = render_to_string("sharing/span.html", {"loan": loan, "starts": loan.starts_at, "ends": loan.ends_at})
        note = collapse_whitespace(span)

    tags = []
    if loan.piece_count > 1:
        tags.append((format_piece_count(loan.piece_count), "lake"))
    if row.date_count > 1:
        tags.append((_("每周一次，%(times)s 次") % {"times": row.date_count}, "lake"))
    if loan.to_door:
        tags.append((_("送上门"), "lake"))
    return Cell(loan.item.title, href=reverse("sharing:loan", args=[loan.uuid]), note=note, tags=tuple(tags))


def _build_borrower_cell(row: LoanRow) -> Cell:
    person = row.loan.person
    group = row.loan.group
    if group and not person:
        return Cell(group.title)

    name = person.name if person else _("已匿名")
    has_left = person and person.left_on
    tags = ((_("已迁出或去世"), "gold"),) if has_left else ()
    return Cell(name, note=group.title if group else "", tags=tags)


def _build_bulk_renewal_action(request: Request, rows: list[LoanRow]) -> Action:
    def renew_selected_loans(_form: object) -> None:
        for row in rows:
            loan = row.loan
            with catch_refusal() as attempt:
                due_on = renewals.renew_loan(loan=loan, by=request.viewer, now=timezone.now()).due_on
                message = _("%(thing)s已续借至%(day)s。") % {"thing": loan.item, "day": format_short_date(due_on)}
                messages.success(request, message)
            if attempt.refusal:
                messages.warning(request, _("%(name)s：%(why)s") % {"name": loan.item, "why": attempt.why})

    return Action(
        _("批量续借"), renew_selected_loans, success="", note=_("将按借用规则逐件续借，不能续借的会提示原因。")
    )


@declare_page_access(signed_in=True, post=True)
def list_station_loans(request: Request, uuid: UUID) -> HttpResponse:
    """List a station's loans at one stage, the earliest due first."""
    viewer = request.viewer
    now = timezone.now()
    station = stations.get_managed_station_or_404(viewer, uuid, now)
    today = to_local_date(now)

    tabs = loans.build_loan_list_tabs(today)
    tab = request.GET["pile"] if request.GET.get("pile") in tabs else "out"
    _tab_title, tab_filter = tabs[tab]
    tab_loans = gate.filter_visible(Loan.objects.filter(tab_filter, station=station), viewer, "desk")
    tab_loans = tab_loans.select_related("item", "copy", "person", "group").order_by("due_on", "asked_at", "pk")

    columns = [
        Column(gettext_lazy("图书或物品"), _build_item_cell, sort="loan__item__title"),
        Column(gettext_lazy("借用人"), _build_borrower_cell, sort="loan__person__name"),
        Column(gettext_lazy("条码"), "loan__copy__barcode", shown=False),
        Column(gettext_lazy("状态"), lambda row: build_loan_state_cell(row.loan)),
        Column(gettext_lazy("到期日"), lambda row: build_due_cell(row.loan.due_on, today), sort="loan__due_on"),
        Column(
            _("电话"),
            lambda row: build_call_cell(row.loan.person, viewer),
            shown=viewer.can_somewhere("people.edit"),
            exported=False,
        ),
    ]

    export = Export(
        lambda rows: Disclosure(
            [row.loan.person.uuid for row in rows if row.loan.person],
            field="loans",
            purpose=gettext_noop("导出借用记录"),
        )
    )
    rows = [LoanRow(loan, date_count) for loan, date_count in loans.group_loans_by_request(tab_loans)]
    views = []
    for code, title, count in loans.count_loans_per_tab(station, today):
        is_open_by_default = code == tab and "pile" not in request.GET
        href = "?" if is_open_by_default else f"?pile={code}"
        views.append(ListTab(title, href, count))

    listing = Listing(
        title=gettext_lazy("借用记录"),
        parent=build_lending_counter_link(station),
        layout=choose_base_template(viewer),
        rows=rows,
        views=views,
        filters=[
            SearchFilter(_("名称、条码或借用人"), ["loan__item__title", "loan__copy__barcode", "loan__person__name"]),
            ChoiceFilter("kind", _("类别"), ItemKind.choices, "loan__item__kind"),
            DateFilter(_("到期日"), "loan__due_on"),
        ],
        columns=columns,
        key="loan__uuid" if tab in {"out", "late"} else "",  # without a key, rows cannot be ticked for renewal
        bulk={"renew": BulkAction(_("批量续借"), partial(_build_bulk_renewal_action, request), icon="history")},
        # A volunteer keeper, who has no grants, sees who borrowed what but may not export it.
        export=export if request.viewer.grants else None,
        primary=build_station_pdf_link(_("打印催还名单"), station, "late") if tab == "late" else "",
    )
    return serve_list(request, listing)
