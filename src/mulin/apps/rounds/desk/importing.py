"""The page on which a file or pasted text becomes a table, or updates one, after a preview."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from dataclasses import replace
from datetime import datetime
from functools import cached_property, partial
from pathlib import PurePath
from typing import Any, cast

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions.imports import import_table, undo_update, update_table
from mulin.apps.rounds.actions.tables import LONGEST_TITLE
from mulin.apps.rounds.desk.import_preview import build_preview_context
from mulin.apps.rounds.forms.imports import PreviewFields, SourceForm, UndoForm
from mulin.apps.rounds.forms.terms import TermsForm
from mulin.apps.rounds.models import TABLE_PERMISSION, Table
from mulin.apps.rounds.queries.held_cells import open_held_cells
from mulin.apps.rounds.queries.import_plan import ImportPlan
from mulin.apps.rounds.queries.import_sources import ImportSource, read_source
from mulin.apps.rounds.queries.rows import log_row_access
from mulin.apps.rounds.queries.update_plan import UpdatePlan, find_last_update_time
from mulin.apps.rounds.rules.columns import MOST_COLUMNS
from mulin.apps.rounds.rules.imported_cells import MOST_ROWS
from mulin.apps.rounds.rules.progress import require_running
from mulin.apps.rounds.rules.sheet_review import check_sums
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.forms.fields import TokenForm
from mulin.core.gate import Viewer
from mulin.core.gc_tuning import reduce_garbage_collection
from mulin.core.imports.shape_form import ListShapeForm
from mulin.core.imports.shape_memory import ShapeMemory
from mulin.core.parsing import parse_uuid
from mulin.core.people.matching.resolver import Scope
from mulin.core.places.queries import list_permitted_communities
from mulin.core.records.idempotency import is_form_token_used
from mulin.core.refusals import Question, Refusal, require
from mulin.core.spreadsheet import Sheet
from mulin.core.spreadsheet.shape import TableShape
from mulin.core.spreadsheet.table import BadTable, TooManyRows
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import INVALID_FORM_STATUS, refusal_as_form_error
from mulin.core.workbench import Action, ActionSubject, Link, get_posted_action, serve_action
from mulin.core.workbench.action_pages import get_requested_action

STORE = "store"
UNDO = "undo"


class ImportPreview:
    """One request's reading of a source, which is shown or stored."""

    def __init__(self, request: Request, source: ImportSource, table: Table | None) -> None:
        self.request = request
        self.source = source
        self.sealed_source = source.seal()
        self.table = table
        self.now = timezone.now()

        communities = list_permitted_communities(request.viewer, TABLE_PERMISSION, ended=bool(table))
        self.communities = list(communities.filter(path=table.place_path) if table else communities)
        require(self.communities, _("请先添加社区。"))
        communities_by_path = {community.path: community for community in self.communities}
        self.community = communities_by_path.get(request.POST.get("community", ""), self.communities[0])

        self.reading = {
            "community": self.community.path,
            "sheet": request.POST.get("sheet", source.proposed_sheet),
        }
        self.problems: list[str] = []
        sheet = self._read_sheet()
        self.shape = sheet.outline.shape
        self.plan = self._build_plan(check_sums(sheet))
        self.problems += self.plan.list_problems()

    @property
    def read_as(self) -> str:
        """What the choices for columns and rows depend on."""
        return " ".join([*self.reading.values(), str(self.shape.head_rows), str(self.shape.label_column)])

    @cached_property
    def _shape_memory(self) -> ShapeMemory | None:
        """What was said about files like this one; the rows of joined sheets have other numbers."""
        if self.reading["sheet"] not in self.source.sheet_names:
            return None
        return ShapeMemory(self.source.data, self.reading["sheet"], self.community.path)

    def _read_as_shown(self, read: Callable[..., Sheet]) -> Sheet:
        """Read the source in the shape that the preview had, or at first in the one that is remembered."""
        posted = self.request.POST
        if "shape" in posted and posted.get("shape_of") == self.reading["sheet"]:
            shape = TableShape.from_json(posted["shape"])
        else:
            shape = self._shape_memory.shape if self._shape_memory else TableShape()

        if shape:
            with suppress(Refusal, BadTable):
                return read(shape=shape)
        return read(shape=TableShape())

    def _read_sheet(self) -> Sheet:
        scope = Scope(self.request.viewer, self.community.path)
        read = partial(read_source, self.source, scope, sheet_name=self.reading["sheet"])
        sheet = self._read_as_shown(read)

        is_same_sheet = self.request.POST.get("shape_of", self.reading["sheet"]) == self.reading["sheet"]
        form = ListShapeForm(self.request.POST if is_same_sheet else {}, outline=sheet.outline, may_lack_head=True)
        self.is_reshaped = form.changes_shape
        if self.is_reshaped:
            try:
                sheet = read(shape=form.shape)
            except (Refusal, BadTable) as error:  # which must not cost her the file and all that she has typed
                form.add_error(None, str(error))

        self.shape_form = form if form.errors else ListShapeForm(outline=sheet.outline, may_lack_head=True)
        return sheet

    def _build_plan(self, sheet: Sheet) -> ImportPlan:
        # What was chosen for the columns and rows of one sheet says nothing about another.
        choices = self.request.POST.dict() if self.request.POST.get("read_as") == self.read_as else {}
        if self.is_reshaped:
            # Answers about namesakes go by position, which has shifted; and she must see which rows she has named.
            choices = {name: value for name, value in choices.items() if not name.startswith(("who-", "digest"))}

        today = to_local_date(self.now)
        if self.table:
            return UpdatePlan(
                sheet, self.table, self.request.viewer, today, choices, held=open_held_cells(self.source.held_text)
            )
        return ImportPlan(sheet, self.community, self.request.viewer, today, choices)

    def _build_form(self) -> TokenForm:
        form_class = TokenForm if self.table else TermsForm
        if get_posted_action(self.request) == STORE:
            return form_class(self.request.POST)

        title = PurePath(self.source.name).stem[:LONGEST_TITLE]
        typed_terms = {name: value for name, value in self.request.POST.items() if name != "key"}
        return form_class(initial={"title": title, **typed_terms})

    def _require_reviewed_plan(self) -> None:
        require(not self.problems, " ".join(self.problems))
        if self.plan.choices.get("digest") != self.plan.compute_digest():
            raise Question(_("预览内容有变化，请核对后再次提交。"))

    def _store(self, form: TokenForm) -> HttpResponse:
        plan = self.plan
        key = form.cleaned_data["key"]
        is_repeated = is_form_token_used(key)
        if not is_repeated:
            self._require_reviewed_plan()

        arguments: dict[str, Any] = {
            "rows": plan.list_changes(),
            "by": self.request.viewer,
            "now": self.now,
            "key": key,
        }
        if isinstance(plan, UpdatePlan):
            table = plan.table
            update_table(table=table, columns=plan.new_columns, **arguments)
        else:
            terms = replace(cast("TermsForm", form).read_terms(), columns=plan.list_columns())
            table = import_table(community_path=self.community.path, target_kind=plan.target, terms=terms, **arguments)

        if "remember" in plan.choices and not is_repeated:
            plan.remember_choices(self.now)
            if self._shape_memory:
                self._shape_memory.remember(plan.sheet.outline, self.now)

        messages.success(self.request, _("此前已提交，未重复导入。") if is_repeated else _("已导入，未改动居民档案。"))
        if self.table and find_last_update_time(table) == self.now:
            messages.info(self.request, _("如更新有误，可在“用 Excel 更新本表”页面撤销。"))
        return redirect("rounds:round", table.uuid)

    def _log_shown_rows(self, plan: UpdatePlan) -> None:
        rows = [plan.rows[plan.pairs[position]] for position in {*plan.changed_cells, *plan.outdated_cells}]
        rows += plan.absent_rows
        log_row_access(rows, self.request.viewer, self.now)

    def respond(self) -> HttpResponse:
        """Store the plan if the user asks for that and has seen it, or else show it."""
        form = self._build_form()
        if form.is_valid() and not self.shape_form.errors:
            with refusal_as_form_error(form):
                return self._store(form)

        if isinstance(self.plan, UpdatePlan):
            self._log_shown_rows(self.plan)
        fields = PreviewFields(self.plan, self.source.sheet_names, self.communities, self.reading)
        context = {**build_preview_context(self.plan, fields), "preview": self, "table": self.table, "form": form}
        status = INVALID_FORM_STATUS if form.errors or self.shape_form.errors else 200
        return render(self.request, "rounds/import.html", context, status=status)


def _find_updated_table(request: Request) -> Table | None:
    if "round" not in request.GET:
        return None
    return gate.get_visible_or_404(Table.objects.all(), request.viewer, "read", uuid=parse_uuid(request.GET["round"]))


def _build_undo_action(table: Table, viewer: Viewer, updated_at: datetime) -> Action:
    note = _("撤销 %(time)s 的更新：改写的格恢复原值，新增的行删除。此后填写的内容和新增的列保留；已清空的格不能恢复。")
    return Action(
        _("撤销上次更新"),
        lambda form: undo_update(table=table, by=viewer, now=timezone.now(), **form.cleaned_data),
        partial(UndoForm, initial={"updated_at": updated_at.isoformat()}),
        note=note % {"time": f"{timezone.localtime(updated_at):%Y-%m-%d %H:%M}"},
        success=_("已撤销。"),
    )


@declare_page_access(verb=TABLE_PERMISSION, post=True)
def import_sheet(request: Request) -> HttpResponse:
    """Ask for a source and preview it as a new table, or as changes to the table in `?round=`."""
    table = _find_updated_table(request)

    def respond(form: SourceForm) -> HttpResponse:
        if table:
            require_running(table)
        sealed_source = request.POST.get("source")
        try:
            source = ImportSource.unseal(sealed_source) if sealed_source else form.read_source()
            with reduce_garbage_collection():
                return ImportPreview(request, source, table).respond()
        except TooManyRows as error:
            raise Refusal(_("每张登记表最多 %(n)s 行，请拆分后再导入。") % {"n": MOST_ROWS}) from error
        except BadTable as error:
            raise Refusal(str(error)) from error

    tables = Link(_("登记表"), reverse("rounds:list"))
    if table:
        subject = ActionSubject(title=table.title, url=reverse("rounds:round", args=[table.uuid]), parent=tables)
    else:
        subject = ActionSubject(title=tables.label, url=tables.href)

    updated_at = find_last_update_time(table) if table else None
    if table and get_requested_action(request) == UNDO:
        if updated_at is None:
            messages.warning(request, _("本表没有可撤销的更新。"))
            return redirect(subject.url)
        return serve_action(request, subject, _build_undo_action(table, request.viewer, updated_at), UNDO)

    note = _("最多 %(rows)s 行、%(columns)s 列。确认预览后才会保存，不改动居民档案。")
    action = Action(
        _("用 Excel 更新本表") if table else _("导入现有表格"),
        respond,
        SourceForm,
        note=note % {"rows": MOST_ROWS, "columns": MOST_COLUMNS},
        success="",
        button=_("预览"),
        alternatives="rounds/import_undo_link.html" if updated_at else "",
    )
    return serve_action(request, subject, action)
