"""The page on which a worker sees a table as residents would, opens it to them, and gets the link for a group."""

from __future__ import annotations

from uuid import UUID

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import translation
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions.tables import set_opened_columns, set_table_link
from mulin.apps.rounds.forms.answers import AnswersForm, AnswerSheet
from mulin.apps.rounds.models import TABLE_PERMISSION, Table
from mulin.apps.rounds.queries.roll_values import get_asked_facts
from mulin.core import gate
from mulin.core.access.qr import render_qr_svg
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.places.queries import get_community_title
from mulin.core.refusals import require
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.public_links import has_public_address, to_public_url
from mulin.core.web.submit import refusal_as_message
from mulin.core.workbench import get_posted_action


def _write_group_message(table: Table, link: str) -> str:
    with translation.override("zh-hans"):
        community = get_community_title(table.place_path)
        due_on = max((hand_out.due_on for hand_out in table.running_hand_outs if hand_out.due_on), default=None)
        deadline = f"在{format_short_date(due_on)}前" if due_on else ""
        invitation = f"{community}请您{deadline}点击链接回答几个问题，填写后我们就不再上门打扰。"
        return f"{invitation}\n用途：{table.purpose_text}。\n{link}"


def _build_resident_form(table: Table) -> AnswersForm:
    """Return the form that residents would get if every asked column were open, only to be looked at."""
    sheet = AnswerSheet(columns=table.asked_columns, facts=get_asked_facts(table.columns), by_resident=True)
    form = AnswersForm(sheet=sheet, prefix="preview")
    for field in form.fields.values():
        field.disabled = True
    return form


def describe_opening(table: Table) -> str:
    """Return how many of a table's columns residents can fill in; "" for a table that was not opened to them."""
    if not table.opened_columns or not table.can_be_opened:
        return ""

    columns = _build_resident_form(table).sheet.columns
    columns_for_residents = table.columns_for_residents
    opened_count = sum(column in columns_for_residents for column in columns)
    if opened_count == len(columns):
        return _("本表已向居民开放填写。")

    counts = {"opened": opened_count, "others": len(columns) - opened_count}
    return _("本表已向居民开放 %(opened)s 列，另有 %(others)s 列未开放。新增或改过的列须核对后再开放。") % counts


def _submit(request: Request, table: Table) -> None:
    action_name = get_posted_action(request)
    if action_name == "open":
        digests = request.POST.getlist("columns")
        require(digests, _("请至少勾选一列。"))
        set_opened_columns(table=table, digests=digests, by=request.viewer)
        messages.success(request, _("已向居民开放。"))
    elif action_name == "close":
        set_opened_columns(table=table, digests=(), by=request.viewer)
        messages.success(request, _("已停止居民自填，已收到的回答保留。"))
    else:
        set_table_link(table=table, enabled=action_name != "end", by=request.viewer)


@declare_page_access(verb=TABLE_PERMISSION, post=True)
def show_group_link(request: Request, uuid: UUID) -> HttpResponse:
    """Show what residents would read and the link for their group; on POST open or close the table or the link."""
    table = gate.get_visible_or_404(Table.objects.all(), request.viewer, "read", uuid=uuid)
    if request.method == "POST":
        with refusal_as_message(request, messages.WARNING):
            _submit(request, table)
        return redirect("rounds:link", uuid)

    # Options that were made of cells are opened only by a tick of her own.
    typed_columns = [column for column in table.columns if not column.has_imported_options]
    is_reachable = has_public_address() and bool(to_public_url(request.build_absolute_uri()))
    context: dict[str, object] = {
        "table": table,
        "form": _build_resident_form(table),
        "ticked_columns": table.columns_for_residents if table.opened_columns else typed_columns,
        "is_reachable": is_reachable,
    }
    if table.link_code and is_reachable:
        link = to_public_url(request.build_absolute_uri(reverse("rounds:reply_by_link", args=[table.link_code])))
        context |= {"text": _write_group_message(table, link), "qr": render_qr_svg(link, _("二维码"))}
    return render(request, "rounds/link.html", context)
