"""A resident's unfinished rows below a note about her."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from functools import reduce
from operator import or_

from django import forms
from django.http import QueryDict
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions.attempts import DoorVisit, StopInput, record_door_visit
from mulin.apps.rounds.actions.note_attempts import add_note_attempts, compute_visit_time, derive_visit_uuid
from mulin.apps.rounds.forms.answers import AnswerRadios, AnswersForm, AnswerSheet
from mulin.apps.rounds.models import Stop
from mulin.apps.rounds.queries.roll_values import get_asked_facts
from mulin.apps.rounds.queries.stops import RELATED, build_resident_filter, load_progress, select_open_stops
from mulin.apps.rounds.rules.column_types import PHOTO
from mulin.apps.rounds.rules.progress import StopProgress
from mulin.apps.rounds.rules.questions import translate_wording
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.parsing import parse_uuid
from mulin.core.people.models import Person
from mulin.core.people.note_parts import NotePart, SentNote
from mulin.core.refusals import require

_PREFIX = "row-"


def _build_forms(stops: Sequence[Stop], data: QueryDict | None) -> dict[Stop, AnswersForm]:
    facts = get_asked_facts(question for stop in stops for question in stop.round.questions)
    forms_by_stop = {}
    for stop in stops:
        sheet = AnswerSheet(questions=stop.round.questions, facts=facts)
        forms_by_stop[stop] = AnswersForm(data, sheet=sheet, prefix=_PREFIX + stop.uuid.hex)
    return forms_by_stop


def _list_deciding_fields(form: AnswersForm, progress: StopProgress) -> Iterator[forms.BoundField]:
    """Yield the fields of the columns that can complete a row."""
    for question in form.sheet.questions:
        if question.kind == PHOTO or not (question.unfinished or question in progress.open_questions):
            continue

        field = form.fields[question.key]
        if isinstance(field.widget, AnswerRadios):  # a list takes one line, and can be left empty again
            field.widget = forms.Select(choices=[("", _("请选择")), *field.widget.choices])

        earlier_answer = progress.latest_answers.get(question.key)
        if earlier_answer and not question.fact:
            field.help_text = _("原为%(value)s") % {"value": translate_wording(earlier_answer.value)}
        yield form[question.key]


def list_row_parts(person: Person, viewer: Viewer, data: QueryDict | None, **_signal: object) -> list[NotePart]:
    open_stops = select_open_stops(viewer).filter(build_resident_filter(person))
    stops = list(open_stops.select_related(*RELATED).order_by("pk"))
    progress = load_progress(stops)

    parts = []
    for stop, form in _build_forms(stops, data).items():
        if fields := list(_list_deciding_fields(form, progress[stop.pk])):
            parts.append(NotePart(_("登记表：%(title)s") % {"title": stop.round.title}, fields))
    return parts


def _save_answers(note: SentNote) -> None:
    """Store the answers. They state no contact, since the note writes that itself."""
    names = [name for name, value in note.data.items() if name.startswith(_PREFIX) and value]
    uuids = {parse_uuid(name.split("-")[1]) for name in names} - {None}
    if not uuids:
        return

    require(note.people, _("请填写居民的姓名或门牌。"))
    is_theirs = reduce(or_, map(build_resident_filter, note.people))
    rows = gate.filter_visible(Stop.objects.filter(is_theirs, uuid__in=uuids), note.by, "list")
    stops = list(rows.select_related(*RELATED).order_by("pk"))
    if len(stops) < len(uuids):
        note.remarks.append(_("登记表中已没有该居民的这一行，对应的回答未保存。"))

    inputs = []
    for stop, form in _build_forms(stops, note.data).items():
        if answers := form.read_answers():
            inputs.append(StopInput(stop.uuid, answers=answers))
            note.remarks.append(_("已填入“%(title)s”。") % {"title": stop.round.title})

    visit = DoorVisit(time=compute_visit_time(note.at, note.now), stops=inputs, uuid=derive_visit_uuid(note.uuid))
    note.remarks += record_door_visit(visit=visit, by=note.by, now=note.now, strict=False)


def save_row_parts(note: SentNote, **_signal: object) -> None:
    """Store the answers, and count the result as a try for the rows in whose table 拨打 was pressed."""
    _save_answers(note)

    uuids = {parse_uuid(key) for key in note.data.get("rows", "").split()} - {None}
    if uuids and note.finding:
        rows = gate.filter_visible(Stop.objects.filter(uuid__in=uuids), note.by, "list")
        add_note_attempts(note, rows.values_list("uuid", flat=True))
