"""Helpers shared by the bookkeeper's pages: form actions, tabs, table cells and state labels."""

from __future__ import annotations

from collections.abc import Callable
from decimal import Decimal
from functools import partial
from typing import Any

from django.forms import BaseForm
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext_lazy as _

from mulin.apps.collective import board_text, entry_text, forms, motions
from mulin.apps.collective.actions import resolutions
from mulin.apps.collective.models import Books, Contract, Payout, Statement
from mulin.core import gate
from mulin.core.meetings.models import Meeting
from mulin.core.records.models import Thread
from mulin.core.web.pages import Request
from mulin.core.workbench import Action, Cell, Link, TimelineItem
from mulin.core.workbench.action_pages import Text
from mulin.core.workbench.register_history import build_register_timeline

PAGES: dict[type, str] = {
    Books: "collective:desk",
    Contract: "collective:contract",
    Payout: "collective:payout",
    Statement: "collective:statement",
    Meeting: "meetings:keep",
}
SECTIONS = {
    "desk": _("概况"),
    "contracts": _("合同清单"),
    "assets": _("资产清单"),
    "money": _("收支明细"),
    "statements": _("公示"),
    "members": _("成员和份额"),
    "payouts": _("收益分配"),
}
WAITING = "state state--waiting"
DOING = "state state--doing"
DONE = "state state--done"
ENDED = "state"
CONTRACT_STATES = {
    "draft": (_("待决议"), WAITING),
    "allowed": (_("待签订"), WAITING),
    "running": (_("履行中"), DOING),
    "ended": (_("已到期"), DONE),
    "dropped": (_("已作废"), ENDED),
}
PAYOUT_STATES = {
    "draft": (_("待决议"), WAITING),
    "decided": (_("待发放"), DOING),
    "paid": (_("已发放"), DONE),
    "dropped": (_("已作废"), ENDED),
}
ENTRIES = {
    "books_opened": (_("建账"), "book-open"),
    "books_changed": (_("设置公布周期"), "calendar-days"),
    "books_posted": (_("本期账目已公布"), "megaphone"),
    "assets_listed": (_("登记资产"), "building-2"),
    "assets_answered": (_("变更资产状态"), "building-2"),
    "list_undone": (_("删除误登记"), "undo-2"),
    "contract_drafted": (_("起草合同"), "pencil-line"),
    "contract_listed": (_("补录已有合同"), "file-text"),
    "contract_signed": (_("登记签订"), "handshake"),
    "contract_filed": (_("上传合同原件"), "upload"),
    "contract_dropped": (_("作废"), "circle-x"),
    "contract_ended": (_("提前终止"), "circle-x"),
    "end_corrected": (_("更正终止日期"), "pencil-line"),
    "contract_called_off": (_("起租前解除"), "circle-x"),
    "arrears_set": (_("补录旧欠"), "file-text"),
    "due_day_corrected": (_("更正交租日期"), "pencil-line"),
    "amendment_drafted": (_("拟订减免或变更"), "pencil-line"),
    "amendment_dropped": (_("撤回减免或变更"), "undo-2"),
    "amendment_applied": (_("减免或变更生效"), "vote"),
    "amendment_revoked": (_("决议已撤销"), "undo-2"),
    "left_undecided": (_("草案未获通过"), "triangle-alert"),
    "household_changed": (_("变更户号"), "users-round"),
    "stake_kept": (_("去世，份额留在户内"), "users-round"),
    "payout_returned": (_("登记退回"), "undo-2"),
    "allowed": (_("决议生效"), "vote"),
    "disallowed": (_("决议已撤销"), "undo-2"),
    "members_admitted": (_("登记成员"), "users-round"),
    "stake_changed": (_("变更份额"), "users-round"),
    "account_changed": (_("变更银行账号"), "users-round"),
    "member_ended": (_("终止成员身份"), "log-out"),
    "payout_planned": (_("拟订分配方案"), "pencil-line"),
    "payout_paid": (_("登记发放"), "check"),
    "payout_unpaid": (_("冲销发放"), "undo-2"),
    "payout_dropped": (_("作废"), "circle-x"),
    "statement_made": (_("生成公示"), "file-text"),
    "statement_posted": (_("登记张贴"), "megaphone"),
}


def get_managed_books_or_404(request: Request, number: str) -> Books:
    """Return the books with this number, or raise 404 unless the viewer is their bookkeeper."""
    books = gate.get_visible_or_404(
        Books.objects.select_related("thread", "group"), request.viewer, "read", thread__number=number
    )
    gate.require_permission(request.viewer, "keep", books)
    return books


def get_staff_url(row: Any) -> str:
    """Return the URL of the staff page of books, a contract, a payout, a statement or a meeting."""
    return reverse(PAGES[type(row)], args=[row.thread.number])


def build_form_action(
    request: Request,
    label: Text,
    form: Callable[..., BaseForm],
    change: Callable[..., Any],
    *,
    takes_form: bool = False,
    **options: Any,
) -> Action:
    """Build a page action that calls `change` with a form or its data, then shows the row it returns."""

    def submit_and_redirect(submitted_form: BaseForm) -> str:
        actor_kwargs = {"by": request.viewer, "now": timezone.now()}
        if takes_form:
            changed_row = change(submitted_form, **actor_kwargs)
        else:
            changed_row = change(**submitted_form.cleaned_data, **actor_kwargs)
        return get_staff_url(changed_row) if changed_row else ""

    return Action(label, submit_and_redirect, form, **options)


def build_propose_to_meeting_action(request: Request, row: motions.Draft | None, intro: str = "") -> dict[str, Action]:
    """Return the action that puts a draft before a meeting, if the viewer may call meetings."""
    if row is None or not request.viewer.can("meeting.call", row.books.place_path):
        return {}

    action = build_form_action(
        request,
        _("提交会议表决"),
        lambda *form_args: forms.ProposeForm(*form_args, codes=motions.list_deciding_procedures(row)),
        lambda **kwargs: resolutions.propose_draft_to_meeting(row=row, **kwargs),
        guard=partial(resolutions.require_draft, row),
        offered=not row.in_force_on,
        note=_("将列入下次会议的议题；如暂无会议，将自动新建。"),
        icon="vote",
        intro=intro,
    )
    return {"propose": action}


def build_account_books_tab_link(books: Books, name: str) -> Link:
    """Return the link to one tab of a group's account books."""
    return Link(SECTIONS[name], reverse(f"collective:{name}", args=[books.thread.number]))


def list_account_books_tabs(books: Books, current: str) -> list[tuple[Text, str, bool]]:
    """Return the tabs of a group's account books; a housing estate has no members or payouts tab."""
    names = [name for name in SECTIONS if books.has_members or name not in {"members", "payouts"}]
    return [(SECTIONS[name], build_account_books_tab_link(books, name).href, name == current) for name in names]


def build_books_timeline(thread: Thread, limit: int | None = None) -> list[TimelineItem]:
    """Return the timeline of a group's account books, a contract, a payout or a statement."""
    return build_register_timeline(thread, ENTRIES, describe=entry_text.describe_collective_entry, limit=limit)


def build_money_cell(fen: int, style: str = "") -> Cell:
    """Return a table cell for an amount that exports as a number; zero gives an empty cell."""
    if not fen:
        return Cell()
    return Cell(board_text.format_yuan(fen), style=style, value=Decimal(fen) / 100)


def build_contract_state_cell(row: Contract) -> Cell:
    """Return a table cell with a contract's state as of today."""
    state = row.state
    if row.state == Contract.State.SIGNED:
        state = "ended" if row.ends_on < timezone.localdate() else "running"
    elif row.state == Contract.State.DRAFT and row.in_force_on:
        state = "allowed"
    label, style = CONTRACT_STATES[state]
    return Cell(label, style=style)


def build_payout_state_cell(row: Payout) -> Cell:
    label, style = PAYOUT_STATES[row.state]
    return Cell(label, style=style)
