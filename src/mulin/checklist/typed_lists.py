"""Pages for typing communities, staff and units instead of uploading a spreadsheet.

The lines are validated and stored as an import, so they follow the same rules, create no duplicates and
can be undone.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from dataclasses import dataclass
from functools import partial
from typing import Any

from django import forms
from django.contrib import messages
from django.db import transaction
from django.http import HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.checklist.pages import (
    PreviewedForm,
    PreviewTable,
    build_checklist_page_context,
    redirect_to_communities_step,
    show_form_preview_if_unseen,
)
from mulin.checklist.progress import SETUP_PERMISSION, get_managed_street_or_404
from mulin.checklist.typed_lines import Cells, SetupLineParser
from mulin.core.imports import history
from mulin.core.imports.lists import import_list
from mulin.core.imports.plan import ImportPlan
from mulin.core.imports.registry import IMPORT_TYPES, ImportType
from mulin.core.places.queries import is_community_alone, list_communities
from mulin.core.refusals import Refusal
from mulin.core.spreadsheet import Sheet, SheetCell, SheetRow
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, Link, serve_action

MAX_TEXT_LENGTH = 20_000
MAX_LINES = 300


@dataclass(frozen=True)
class TypedListPage:
    """A setup page on which a list is typed line by line: its import type, line parser and texts."""

    kind: ImportType
    title: str
    hint: str
    example: tuple[str, ...]
    note: str
    columns: tuple[str, ...]
    read: Callable[[str], Iterable[Cells]]
    edit_link: Link
    next_url_name: str = "checklist:steps"
    list_automatic_rows: Callable[[list[Cells]], Iterable[Cells]] | None = None  # rows that need no typing


class LinesForm(PreviewedForm):
    """A form with one text area for the lines of a typed list."""

    def __init__(self, *args: Any, typed: TypedListPage, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["lines"] = forms.CharField(
            label=typed.title,
            help_text=typed.hint,
            required=typed.list_automatic_rows is None,
            max_length=MAX_TEXT_LENGTH,
            strip=False,
            widget=forms.Textarea(attrs={"rows": 8}),
        )


@declare_page_access(verb=SETUP_PERMISSION, post=True)
def add_communities(request: Request) -> HttpResponse:
    """Add communities and villages."""
    parser = SetupLineParser(get_managed_street_or_404(request.viewer))
    page = TypedListPage(
        kind=IMPORT_TYPES["places"],
        title=_("社区和村"),
        hint=_("每行一个，可直接粘贴。名称后可加值班电话。"),
        example=("桂花社区 0571-88001234", "柳园社区 LYS", "荷塘村"),
        note=_("代号是编号的前缀，保存后不能修改。如需自定义代号，请写在名称后面。"),
        columns=("name", "kind", "code", "phone"),
        read=parser.parse_community_line,
        edit_link=Link(_("楼栋房屋"), reverse("places:list")),
    )
    return _serve_typed_list_setup_page(request, page, parser)


@declare_page_access(verb=SETUP_PERMISSION, post=True)
def add_staff(request: Request) -> HttpResponse:
    """Create staff accounts from typed lines, then redirect to printing their initial passwords."""
    parser = SetupLineParser(get_managed_street_or_404(request.viewer))
    if not list_communities().exists():
        return redirect_to_communities_step(request)

    hint = _("每行一人：姓名、角色、社区。角色可填社工、书记、街道办或回访员。登录名默认为姓名。")
    example: tuple[str, ...] = ("王芳 书记 桂花社区", "李明 社工 荷塘村 liming", "周强 街道办")
    if is_community_alone():
        hint = _("每行一人：姓名、角色。角色可填社工、书记或回访员。登录名默认为姓名。")
        example = ("王芳 书记", "李明 社工 liming")

    page = TypedListPage(
        kind=IMPORT_TYPES["logins"],
        title=_("工作人员"),
        hint=hint,
        example=example,
        note=_("保存后请打印初始密码，当面交给本人。已登记单位的人员也可在此添加，格式为：姓名、单位。"),
        columns=("name", "role", "community", "group", "username"),
        read=parser.parse_staff_line,
        edit_link=Link(_("账号与权限"), reverse("access:logins")),
        next_url_name="access:slips",
    )
    return _serve_typed_list_setup_page(request, page, parser)


@declare_page_access(verb=SETUP_PERMISSION, post=True)
def add_units(request: Request) -> HttpResponse:
    """Add units from typed lines, along with any missing sub-district office and committees."""
    parser = SetupLineParser(get_managed_street_or_404(request.viewer))
    if not list_communities().exists():
        return redirect_to_communities_step(request)

    page = TypedListPage(
        kind=IMPORT_TYPES["units"],
        title=_("承办单位"),
        hint=_(
            "每行填写一家单位的名称和电话。如只服务一个社区或小区，请加上该社区或小区的名称。居（村）委会无需填写。"
        ),
        example=("安和物业 0571-88005678 桂花园", "城市管理科 0571-88002000", "自来水公司"),
        note=_("名称和电话将对外公开。物业与小区的对应关系可在下一步调整。"),
        columns=("name", "kind", "community", "phone"),
        read=parser.parse_unit_line,
        edit_link=Link(_("单位与组织"), reverse("groups")),
        list_automatic_rows=parser.list_missing_units,
    )
    return _serve_typed_list_setup_page(request, page, parser)


def _serve_typed_list_setup_page(request: Request, page: TypedListPage, parser: SetupLineParser) -> HttpResponse:
    subject = build_checklist_page_context(
        "checklist/typed_facts.html", typed=page, upload=reverse(f"imports:{page.kind.code}")
    )

    def preview_or_save_lines(form: LinesForm) -> HttpResponse | str:
        lines = form.cleaned_data["lines"].splitlines()
        rows, errors = _parse_typed_lines(page, lines)
        sheet, mapping = _build_table_from_typed_rows(page, rows)

        importer = page.kind.make(by=request.viewer, now=timezone.now())
        plan = importer.check(sheet, mapping)
        errors += [(problem.line, problem.what) for problem in plan.problems]
        if errors:
            sentences = [_describe_line_error(lines, number, reason) for number, reason in sorted(errors)]
            *earlier_errors, last_error = sentences  # the refusal puts the last one on the form
            for sentence in earlier_errors:
                form.add_error(None, sentence)
            raise Refusal(last_error)

        if not plan.new and not plan.changed:
            raise Refusal(_("所填内容均已登记，没有新增。"))

        preview = _build_typed_rows_preview(page, parser, rows, plan)
        preview_response = show_form_preview_if_unseen(request, subject, action, form, preview)
        if preview_response is not None:
            return preview_response

        _import_typed_rows(request, page, sheet, mapping)
        return reverse(page.next_url_name)

    action = Action(
        page.title,
        preview_or_save_lines,
        partial(LinesForm, typed=page),
        note=page.note,
        button=_("检查"),
        success="",
    )
    return serve_action(request, subject, action)


def _parse_typed_lines(page: TypedListPage, lines: list[str]) -> tuple[list[tuple[int, Cells]], list[tuple[int, str]]]:
    """Parse typed lines into rows and errors, each with its line number; generated rows have number 0."""
    rows = list[tuple[int, Cells]]()
    errors = []
    for number, line in enumerate(lines, 1):
        try:
            if line.strip():
                rows += [(number, cells) for cells in page.read(line)]
        except Refusal as refusal:
            errors.append((number, str(refusal)))
        if len(rows) + len(errors) > MAX_LINES:
            raise Refusal(_("每次最多 %(most)s 行，请分批保存。") % {"most": MAX_LINES})

    if page.list_automatic_rows:
        typed_cells = [cells for _number, cells in rows]
        rows += [(0, cells) for cells in page.list_automatic_rows(typed_cells)]

    return rows, errors


def _describe_line_error(lines: list[str], number: int, reason: str) -> str:
    if not number:
        return reason
    return _("第 %(n)s 行“%(text)s”：%(why)s") % {"n": number, "text": lines[number - 1].strip()[:20], "why": reason}


def _build_table_from_typed_rows(page: TypedListPage, rows: list[tuple[int, Cells]]) -> tuple[Sheet, dict[str, int]]:
    lines = []
    for number, cells in rows:
        row_cells = tuple(SheetCell(cells.get(code, "")) for code in page.columns)
        lines.append(SheetRow(number, row_cells))

    mapping = {code: index for index, code in enumerate(page.columns)}
    # An empty `answers`, unlike None, means that the import has no questions left to ask.
    return Sheet(head=page.columns, lines=tuple(lines), answers={}), mapping


def _build_typed_rows_preview(
    page: TypedListPage, parser: SetupLineParser, rows: list[tuple[int, Cells]], plan: ImportPlan
) -> PreviewTable:
    labels = {field.code: str(field.label) for field in page.kind.fields}
    filled_columns = [code for code in page.columns if any(cells.get(code) for _number, cells in rows)]
    counts = {"new": plan.new, "changed": plan.changed, "same": plan.same}
    return PreviewTable(
        _("识别结果：新增 %(new)s，更新 %(changed)s，无变化 %(same)s") % counts,
        [labels[code] for code in filled_columns],
        [[parser.format_preview_cell(code, cells.get(code, "")) for code in filled_columns] for _number, cells in rows],
        plan.notes,
    )


def _import_typed_rows(request: Request, page: TypedListPage, sheet: Sheet, mapping: dict[str, int]) -> None:
    by = request.viewer
    now = timezone.now()
    with transaction.atomic():
        name = _("开通清单：%(title)s") % {"title": page.title}
        source = history.create_import_record(
            kind=page.kind.code, name=name, data=repr(sheet.lines).encode(), by=by, now=now
        )
        plan = import_list(page.kind, sheet, mapping, by=by, now=now, source=source)
        if plan.problems:  # somebody else registered one of the rows since the check
            raise Refusal(plan.problems[0].what)
        history.mark_import_done(source)

    counts = {"new": plan.new, "changed": plan.changed, "same": plan.same}
    messages.success(request, _("已导入：新增 %(new)s，更新 %(changed)s，无变化 %(same)s。") % counts)
