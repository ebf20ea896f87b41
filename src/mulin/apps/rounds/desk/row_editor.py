"""The page on which a row is added, edited, deleted or restored, and its photos."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace
from functools import partial
from typing import Any
from uuid import UUID

from django.contrib import messages
from django.core.paginator import Paginator
from django.http import Http404, HttpResponse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions.answers import AnswerInput, AnswerRefusal
from mulin.apps.rounds.actions.row_editing import add_row, set_row_deleted, update_row
from mulin.apps.rounds.desk.matching import build_match_action
from mulin.apps.rounds.desk.tables import build_table_subject
from mulin.apps.rounds.desk.typed_targets import build_resident_target, resolve_target
from mulin.apps.rounds.forms.answers import is_read_only
from mulin.apps.rounds.forms.row import RowCells, RowForm, format_cell_name
from mulin.apps.rounds.models import TABLE_PERMISSION, Photo, Row, Table
from mulin.apps.rounds.policies import DELETED, RESULTS
from mulin.apps.rounds.queries.column_use import find_column
from mulin.apps.rounds.queries.named_people import NamedPerson, find_named_people
from mulin.apps.rounds.queries.roll_values import get_asked_facts, load_roll_values
from mulin.apps.rounds.queries.rows import RELATED, log_row_access
from mulin.apps.rounds.queries.suggestions import load_suggestions
from mulin.apps.rounds.queries.targets import Target
from mulin.apps.rounds.rules.column_types import HAS_PHOTO, PERSON, PHOTO
from mulin.apps.rounds.rules.progress import require_running
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.parsing import parse_uuid
from mulin.core.people.forms.person_field import resolve_person_or_guest
from mulin.core.people.matching.typed_person import read_typed_person
from mulin.core.people.models import Person
from mulin.core.refusals import FieldRefusal, require
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, serve_action
from mulin.core.workbench.action_pages import get_requested_action

ABOVE = "above"  # the parameter that names the row above which a new one is inserted
DELETED_ROWS_PER_PAGE = 20
_NAMING_CELLS = 2  # by which a free row is known


def _describe_row(table: Table, row: Row) -> str:
    if not row.is_free:
        return row.title

    values = {answer.column: answer.value for answer in row.cells.all()}
    ordered_values = [values[column.key] for column in table.columns if column.key in values]
    return " · ".join(ordered_values[:_NAMING_CELLS]) or _("空白行")


class _RowPage:
    """One request for a row of a table."""

    def __init__(self, request: Request, table: Table) -> None:
        self.request = request
        self.viewer = request.viewer
        self.now = timezone.now()
        self.table = table
        self.facts = get_asked_facts(table.columns)
        self.columns = [column for column in table.columns if not is_read_only(column, self.facts)]
        self.subject = build_table_subject(table)

    def _show_remarks(self, remarks: Iterable[str]) -> None:
        for remark in remarks:
            messages.warning(self.request, remark)

    def _resolve_target(self, form: RowForm) -> Target | None:
        if self.table.target == Table.Target.FREE:
            return None
        if "unlisted" in form.fields:
            return resolve_target(self.table, form, self.viewer)

        path = self.table.place_path
        person = resolve_person_or_guest(form, "target", self.viewer, within=path)
        if not isinstance(person, Person):
            require(self.table.kind != Table.Kind.FORM, _("上级表格只能填入有档案的居民，请先新增居民。"))
            address = read_typed_person(form.cleaned_data["target"], path).mention.address
            return Target(path, typed_name=person.name, typed_door=address)
        return build_resident_target(self.table, person)

    def _read_answers(self, form: RowForm) -> dict[str, AnswerInput]:
        """Return the changed cells; the form asks who is meant by a doubtful name."""
        answers = form.read_changes()
        for column in self.columns:
            answer = answers.get(column.key)
            if column.kind == PERSON and answer and answer.value:
                answers[column.key] = replace(answer, named=self._resolve_name(form, column.key, answer.value))
        return answers

    def _resolve_name(self, form: RowForm, key: str, text: str) -> NamedPerson:
        named = find_named_people(self.table, [text], self.viewer, to_local_date(self.now))[text]
        if not named.is_doubtful:
            return named

        person = resolve_person_or_guest(form, format_cell_name(key), self.viewer, within=self.table.place_path)
        return NamedPerson(person.name, person) if isinstance(person, Person) else NamedPerson(text)

    def _find_row_below(self) -> Row | None:
        """Return the row above which the address has a new one inserted."""
        if ABOVE not in self.request.GET:
            return None
        return gate.get_visible_or_404(
            self.table.rows.all(), self.viewer, RESULTS, uuid=parse_uuid(self.request.GET[ABOVE])
        )

    def _save(self, row: Row | None, form: RowForm) -> str:
        target = None if row else self._resolve_target(form)
        arguments: dict[str, Any] = {"answers": self._read_answers(form), "by": self.viewer, "now": self.now}
        try:
            if row:
                remarks = update_row(row=row, **arguments)
            else:
                key = form.cleaned_data["key"]
                remarks = add_row(table=self.table, target=target, above=self._find_row_below(), key=key, **arguments)
        except AnswerRefusal as refusal:
            raise FieldRefusal(format_cell_name(refusal.column), str(refusal)) from refusal

        self._show_remarks(remarks)
        return self.request.get_full_path() if "again" in self.request.POST else self.subject.url

    def _build_form_action(self, row: Row | None, cells: RowCells) -> Action:
        return Action(
            _("编辑此行") if row else _("新增一行"),
            partial(self._save, row),
            partial(RowForm, cells=cells, target_kind=Table.Target.FREE if row else self.table.target),
            fields="rounds/row_fields.html",
            buttons="rounds/row_buttons.html",
            edits=row is not None,
        )

    def _build_deleted_rows_context(self) -> dict[str, Any]:
        rows = gate.filter_visible(self.table.rows.exclude(deleted_at=None), self.viewer, DELETED)
        rows = rows.select_related(*RELATED).prefetch_related("cells").order_by("-deleted_at", "-pk")
        page = Paginator(rows, DELETED_ROWS_PER_PAGE).get_page(self.request.GET.get("page"))
        log_row_access(list(page), self.viewer, self.now)
        return {"deleted_page": page, "deleted_rows": [(row, _describe_row(self.table, row)) for row in page]}

    def _load_suggestions(self) -> dict[str, list[str]]:
        rows = gate.filter_visible(self.table.rows.filter(deleted_at=None), self.viewer, RESULTS)
        return load_suggestions(rows, self.columns)

    def serve_addition(self) -> HttpResponse:
        # What the roll says of a resident is shown once the row knows her, and is not overwritten unseen.
        columns = [column for column in self.columns if not column.fact]
        subject = self.subject
        if row_below := self._find_row_below():
            log_row_access([row_below], self.viewer, self.now)
            subject = replace(subject, number=_("插在“%(row)s”上方") % {"row": _describe_row(self.table, row_below)})
        if self.table.rows.exclude(deleted_at=None).exists():
            subject = replace(subject, facts="rounds/deleted_rows.html", context=self._build_deleted_rows_context)

        proposed_day = to_local_date(self.now) if self.table.target == Table.Target.FREE else None
        action = self._build_form_action(
            None, RowCells(columns, self.facts, proposed_day=proposed_day, suggestions=self._load_suggestions())
        )
        return serve_action(self.request, subject, replace(action, alternatives="rounds/row_paste_link.html"))

    def serve_edit(self, row: Row) -> HttpResponse:
        match_action = build_match_action(self.table, self.viewer, self.now, row)
        if get_requested_action(self.request) == "match" and not row.is_free:
            return serve_action(self.request, replace(self.subject, number=row.title), match_action, "match")

        columns = [column for column in row.fillable_columns if column in self.columns]
        if row.is_unmatched:
            columns = [column for column in columns if not column.fact]

        answers = {answer.column: answer for answer in row.cells.all()}
        roll = load_roll_values([row], self.viewer, self.now)
        values = {column.key: roll.get_cell_value(row, column, answers.get(column.key)) for column in columns}
        notes = {key: answer.note for key, answer in answers.items()}
        cells = RowCells(columns, self.facts, values, notes, suggestions=self._load_suggestions())

        photos = [column for column in columns if column.kind == PHOTO and values[column.key] == HAS_PHOTO]
        named_people = Person.objects.filter(pk__in=row.cells.values("person")).order_by("pk")
        subject = replace(
            self.subject,
            number=_describe_row(self.table, row),
            facts="rounds/row_photos.html" if photos else "",
            context=lambda: {
                "row": row,
                "photo_columns": photos,
                "match_action": match_action,
                "named_people": gate.filter_visible(named_people, self.viewer, "read"),
            },
        )
        action = replace(self._build_form_action(row, cells), alternatives="rounds/row_links.html")
        return serve_action(self.request, subject, action)

    def serve_deletion(self, row: Row, *, deleted: bool) -> HttpResponse:
        def save(_form: object) -> None:
            self._show_remarks(set_row_deleted(row=row, deleted=deleted, by=self.viewer, now=self.now))

        subject = replace(self.subject, number=_describe_row(self.table, row))
        guard = partial(require_running, self.table)
        if not deleted:
            action = Action(_("恢复此行"), save, guard=guard, note=_("该行已删除。"), success=_("已恢复。"))
            return serve_action(self.request, subject, action, "restore")

        note = _("删除后不再计入本表。居民档案、联系记录和已生成的诉求不受影响。")
        success = _("已删除。如属误删，可在“新增一行”页面恢复。")
        action = Action(_("删除此行"), save, guard=guard, note=note, success=success)
        return serve_action(self.request, subject, action, "delete")


def _serve_photo(row: Row, key: str) -> HttpResponse:
    column = find_column(row.table, key)
    photo = Photo.objects.filter(answer__shown_in=row, answer__column=key).first() if column else None
    if photo is None:
        raise Http404
    return HttpResponse(bytes(photo.content), content_type="image/jpeg", headers={"Cache-Control": "private, no-store"})


@declare_page_access(verb=TABLE_PERMISSION, post=True)
def edit_row(request: Request, uuid: UUID) -> HttpResponse:
    """Edit, delete or restore the row that `?row=` names, show its `&photo=`, or add a row."""
    table = gate.get_visible_or_404(Table.objects.all(), request.viewer, "read", uuid=uuid)
    page = _RowPage(request, table)
    if "row" not in request.GET:
        return page.serve_addition()

    rows = table.rows.select_related(*RELATED)
    row = gate.get_visible_or_404(rows, request.viewer, DELETED, uuid=parse_uuid(request.GET["row"]))
    log_row_access([row], page.viewer, page.now)

    action_name = get_requested_action(request)
    if action_name in {"delete", "restore"}:
        return page.serve_deletion(row, deleted=action_name == "delete")
    if row.deleted_at and request.method != "POST":
        return page.serve_deletion(row, deleted=False)
    if "photo" in request.GET and request.method != "POST":
        return _serve_photo(row, request.GET["photo"])
    return page.serve_edit(row)
