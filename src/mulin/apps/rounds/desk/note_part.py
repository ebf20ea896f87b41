"""A resident's waiting rows below a note about her."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from functools import reduce
from operator import or_

from django import forms
from django.http import QueryDict
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions.attempts import DoorVisit, RowInput, record_door_visit
from mulin.apps.rounds.actions.note_attempts import add_note_attempts, compute_visit_time, derive_visit_uuid
from mulin.apps.rounds.forms.answers import AnswerRadios, AnswersForm, AnswerSheet
from mulin.apps.rounds.models import Row
from mulin.apps.rounds.queries.roll_values import get_asked_facts
from mulin.apps.rounds.queries.rows import RELATED, build_resident_filter, load_progress, select_open_rows
from mulin.apps.rounds.rules.column_types import PHOTO
from mulin.apps.rounds.rules.columns import translate_wording
from mulin.apps.rounds.rules.progress import RowProgress
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.parsing import parse_uuid
from mulin.core.people.models import Person
from mulin.core.people.note_parts import NotePart, SentNote
from mulin.core.refusals import require

_PREFIX = "row-"


def _build_forms(rows: Sequence[Row], data: QueryDict | None) -> dict[Row, AnswersForm]:
    facts = get_asked_facts(column for row in rows for column in row.table.columns)
    forms_by_row = {}
    for row in rows:
        sheet = AnswerSheet(columns=row.fillable_columns, facts=facts)
        forms_by_row[row] = AnswersForm(data, sheet=sheet, prefix=_PREFIX + row.uuid.hex)
    return forms_by_row


def _list_asked_fields(form: AnswersForm, progress: RowProgress) -> Iterator[forms.BoundField]:
    """Yield the fields that a row's hand-out asks for; photos and checks of the roll are left to the door."""
    for column in progress.row.asked_columns:
        if column.kind == PHOTO or column.is_check:
            continue

        field = form.fields[column.key]
        if isinstance(field.widget, AnswerRadios):  # a list takes one line, and can be left empty again
            field.widget = forms.Select(choices=[("", _("请选择")), *field.widget.choices])

        earlier_answer = progress.latest_answers.get(column.key)
        if earlier_answer and not column.fact:
            field.help_text = _("原为%(value)s") % {"value": translate_wording(earlier_answer.value)}
        yield form[column.key]


def list_row_parts(person: Person, viewer: Viewer, data: QueryDict | None, **_signal: object) -> list[NotePart]:
    open_rows = select_open_rows(viewer).filter(build_resident_filter(person))
    rows = list(open_rows.select_related(*RELATED).order_by("pk"))
    progress = load_progress(rows)

    parts = []
    for row, form in _build_forms(rows, data).items():
        if fields := list(_list_asked_fields(form, progress[row.pk])):
            parts.append(NotePart(_("登记表：%(title)s") % {"title": row.table.title}, fields))
    return parts


def _save_answers(note: SentNote) -> None:
    """Store the answers. They state no contact, since the note writes that itself."""
    names = [name for name, value in note.data.items() if name.startswith(_PREFIX) and value]
    uuids = {uuid for name in names if (uuid := parse_uuid(name.split("-")[1]))}
    if not uuids:
        return

    require(note.people, _("请填写居民的姓名或门牌。"))
    is_theirs = reduce(or_, map(build_resident_filter, note.people))
    visible_rows = gate.filter_visible(Row.objects.filter(is_theirs, uuid__in=uuids), note.by, "list")
    rows = list(visible_rows.select_related(*RELATED).order_by("pk"))
    if len(rows) < len(uuids):
        note.remarks.append(_("登记表中已没有该居民的这一行，对应的回答未保存。"))

    inputs = []
    for row, form in _build_forms(rows, note.data).items():
        if answers := form.read_answers():
            inputs.append(RowInput(row.uuid, answers=answers))
            note.remarks.append(_("已填入“%(title)s”。") % {"title": row.table.title})

    visit = DoorVisit(time=compute_visit_time(note.at, note.now), rows=inputs, uuid=derive_visit_uuid(note.uuid))
    note.remarks += record_door_visit(visit=visit, by=note.by, now=note.now, strict=False)


def save_row_parts(note: SentNote, **_signal: object) -> None:
    """Store the answers, and count the result as a try for the rows in whose table 拨打 was pressed."""
    _save_answers(note)

    uuids = {uuid for key in note.data.get("rows", "").split() if (uuid := parse_uuid(key))}
    if uuids and note.finding:
        rows = gate.filter_visible(Row.objects.filter(uuid__in=uuids), note.by, "list")
        add_note_attempts(note, rows.values_list("uuid", flat=True))
