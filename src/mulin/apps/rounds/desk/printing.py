"""The sheet (上门单) that a worker takes to the doors. It may be left lying around, so it has no title and no tags.

A row is one target (a person, household or place) of one table. The roll is the residents' records, and a fact is one
of their attributes. A column about a fact is printed with the recorded value, to be confirmed. An `AnswerSheet` is not
this paper: it holds the columns and recorded values of one row.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime

from django.db.models import QuerySet
from django.http import HttpResponse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.apps.rounds.forms.answers import MOST_BUTTONS, AnswerSheet
from mulin.apps.rounds.forms.door import list_door_sheets
from mulin.apps.rounds.models import Row, Table
from mulin.apps.rounds.queries.doors import group_rows_by_door
from mulin.apps.rounds.queries.roll_values import load_roll_values
from mulin.apps.rounds.queries.rows import RELATED, load_people_at_rows, load_progress
from mulin.apps.rounds.queries.shops import load_shop_names
from mulin.apps.rounds.rules.column_types import PHOTO
from mulin.apps.rounds.rules.columns import DECLINED, UNCHANGED, Column, translate_wording
from mulin.apps.rounds.rules.progress import RowProgress
from mulin.core.exports.disclosure import Disclosure, render_printout
from mulin.core.gate import Viewer
from mulin.core.people.changes.fact_editing import PHONE, get_mark_code, list_fact_choices
from mulin.core.people.facts import Fact, load_fact_values
from mulin.core.people.models import Person
from mulin.core.places.queries import get_community_title
from mulin.core.web.pages import Request

PRINTED = gettext_noop("打印走访或电话名单")


@dataclass(frozen=True)
class PrintedColumn:
    """A column on paper: what the roll says, boxes to tick, and perhaps a line to write on."""

    label: str
    roll_text: str
    boxes: Sequence[str]
    has_line: bool


@dataclass(frozen=True)
class PrintedRow:
    """A line of the sheet; a person in several tables has one."""

    door: str
    name: str
    phone: str
    met_label: str  # of the box for a contact in person, if the line has one
    missed_label: str
    columns: list[PrintedColumn]


def _describe_roll_value(answer_sheet: AnswerSheet, column: Column, fact: Fact, *, has_boxes: bool) -> str:
    """Return what the roll says to a column, or "" if it says nothing or that must not be printed.

    A mark is something that staff note about a resident. One that is answered by ticking a box is a tag, such as
    "lives alone". It is asked afresh, because even a box for 无变化 (unchanged) would reveal that the resident has it.
    A mark without boxes is an extra column of the records, and its value is printed like any other.
    """
    is_tag = bool(get_mark_code(fact)) and has_boxes
    if is_tag:
        return ""
    if fact.key == "ethnicity":  # too sensitive for a paper that may be left lying around
        return ""
    return answer_sheet.roll_texts.get(column.key, "")


def _list_printed_columns(answer_sheet: AnswerSheet, progress: RowProgress) -> Iterator[PrintedColumn]:
    if not progress.row.asked_columns:
        yield PrintedColumn(label="", roll_text="", boxes=[_("联系上本人"), _("无需上门")], has_line=False)

    answered_keys = {answer.column for answer in progress.turn_answers}
    for column in answer_sheet.columns:
        if column.key in answered_keys or column.kind == PHOTO:
            continue

        fact = answer_sheet.facts.get(column.fact)
        options = list(column.options)
        roll_text = ""
        if fact:
            options = [str(label) for _text, label in list_fact_choices(fact)]
            if len(options) > MOST_BUTTONS:
                options = []
            roll_text = _describe_roll_value(answer_sheet, column, fact, has_boxes=bool(options))

        other_answers = [UNCHANGED, DECLINED] if roll_text else answer_sheet.list_other_answers(column)
        boxes = [translate_wording(word) for word in (*options, *other_answers)]
        yield PrintedColumn(column.title, roll_text, boxes, has_line=not options)


def _may_be_rung(row: Row) -> bool:
    return row.way == Table.Way.CALL or row.checks_safety


def _build_printed_rows(
    rows: Sequence[Row], people_by_row: Mapping[int, Sequence[Person]], viewer: Viewer, now: datetime
) -> list[PrintedRow]:
    """Return the sheet's lines in walking order, with one line for all the rows that have the same target."""
    progress_by_row = load_progress(rows)
    roll = load_roll_values(rows, viewer, now)
    shop_names = load_shop_names(rows)
    people_to_call = {row.person for row in rows if row.person and _may_be_rung(row)}
    facts_by_person = load_fact_values(people_to_call, [PHONE], viewer=viewer, now=now, purpose=PRINTED)

    lines_by_target: dict[object, PrintedRow] = {}
    for door_rows in group_rows_by_door(rows):
        for row, answer_sheet in zip(door_rows, list_door_sheets(door_rows, roll), strict=True):
            target = (row.person_id, row.door_key, row.household_id)
            if target not in lines_by_target:
                row_people = people_by_row[row.pk]
                name = row_people[0].name if row_people else shop_names.get(row.door_key, row.typed_name)
                person_facts = facts_by_person.get(row.person_id, {}) if row.person_id else {}
                phone = str(person_facts.get(PHONE) or "")
                met_label = row.table.met_label if row.asked_columns and row.table.visits_residents else ""
                missed_label = _("未联系上") if row.way == Table.Way.CALL else row.table.missed_label
                lines_by_target[target] = PrintedRow(row.door_title, name, phone, met_label, missed_label, columns=[])
            lines_by_target[target].columns.extend(_list_printed_columns(answer_sheet, progress_by_row[row.pk]))

    return list(lines_by_target.values())


def render_sheet(request: Request, open_rows: QuerySet[Row]) -> HttpResponse:
    """Render open rows in walking order, with the columns that are left at each."""
    now = timezone.now()
    rows = list(open_rows.select_related(*RELATED))
    # Each row's people come eldest first, and the sheet names only the first of them.
    people_by_row = load_people_at_rows(rows)
    lines = _build_printed_rows(rows, people_by_row, request.viewer, now)

    tables = sorted({row.table for row in rows}, key=lambda table: table.pk)
    context: dict[str, object] = {
        "lines": lines,
        "purposes": _("；").join(dict.fromkeys(table.purpose_text for table in tables)),
        "due_on": min((row.due_on for row in rows if row.due_on), default=None),
    }
    if len({table.place_path for table in tables}) == 1:
        context["community"] = get_community_title(tables[0].place_path)

    disclosed_uuids = [row_people[0].uuid for row_people in people_by_row.values() if row_people]
    return render_printout(
        request, "rounds/sheet.html", context, discloses=Disclosure(disclosed_uuids, "address", PRINTED)
    )
