"""The cells of a list that the roll leaves empty, and the answers that were collected for them at the doors.

The roll is the residents' records, and a fact is one of its fields. A `Slot` is a column, a labelled row or a single
blank of the form. A gap is a column that stays empty for some residents. Workers ask for it in a round of home visits.
"""

from __future__ import annotations

import hashlib
import re
from collections.abc import Callable, Collection, Iterator, Sequence
from datetime import date

from django.utils import translation

from mulin.apps.sheets.models import Fill
from mulin.apps.sheets.queries.form_loading import OpenForm
from mulin.apps.sheets.queries.plan import FillPlan, PlannedRow
from mulin.apps.sheets.queries.row_subjects import PLACE_FACTS, list_withheld_form_fields
from mulin.apps.sheets.rules.setup import (
    BY_ROW,
    EMPTY,
    FACT,
    IS,
    LISTS,
    RELATIVES,
    TYPED,
    Slot,
    hash_form_headings,
    strip_dates_from_title,
)
from mulin.core import gate
from mulin.core.exports.form_gaps import FormGap, GappedForm, get_gap_filler
from mulin.core.people.changes.fact_editing import is_editable_fact
from mulin.core.people.facts import Fact
from mulin.core.people.models import Person

_FROM_BIRTH_DATE = ("age", "birth_year", "birthday")
# What follows from a resident's registration or from the records, and cannot be asked at the door.
_NOT_ASKED = (*PLACE_FACTS, "state", "lacks", "last_visit", "died_on", "moved_on", "left_on")
_FOR_STAFF = re.compile(
    "备注|意见|签[字名收]|盖章|手印|金额|标准|编号|日期$|时间$|(?:填[表报]|经办|审核|录入|调查|负责)[人员]|网格员"
)


def compute_form_key(opened: OpenForm) -> str:
    """Return what names a form in every upload of it: its headings, and its title without dates."""
    identity = f"{hash_form_headings(opened.slots)} {strip_dates_from_title(opened.parsed.title)}"
    return hashlib.sha256(identity.encode()).hexdigest()


def can_have_gaps(opened: OpenForm) -> bool:
    """Return whether a form lists residents and will not be posted publicly (`wall`)."""
    return opened.setup.mode in LISTS and not opened.setup.wall


def load_door_answers(opened: OpenForm) -> dict[int, dict[str, str | bool]]:
    """Return what rounds have collected for a form, by person and column."""
    if not can_have_gaps(opened):
        return {}
    return get_gap_filler().load_answers(compute_form_key(opened), opened.place.path, opened.viewer)


def is_open_to_answers(opened: OpenForm, slot: Slot) -> bool:
    """Return whether a column's empty cells may be filled by a resident's answer at the door.

    The assignment's `source` says what the column is filled with. A column from the records can be asked for if it
    holds an attribute of the resident (FACT), one of a relative (RELATIVES), or a yes or no about the resident's
    sex or age (IS). Any other column can be asked for if nothing else fills it: it has no source (EMPTY), is chosen
    by hand for each row (BY_ROW), or is to get the same typed `text` in every row (TYPED) but has none.
    """
    assignment = opened.setup.get(slot)
    if assignment.fact:
        return assignment.source.startswith((FACT, *RELATIVES, IS)) and assignment.fact not in _NOT_ASKED
    return assignment.source in {EMPTY, BY_ROW, TYPED} and not assignment.text


def _find_editable_fact(opened: OpenForm, slot: Slot) -> str:
    """Return the editable fact of the resident's own record that would fill a column, or ""."""
    assignment = opened.setup.get(slot)
    key = "birth_date" if assignment.fact in _FROM_BIRTH_DATE else assignment.fact
    fact = opened.catalogue.get(key)
    is_own_fact = not assignment.source.startswith(tuple(RELATIVES))
    if fact and is_editable_fact(fact) and is_own_fact:
        return key
    return ""


def _name_fact(fact: Fact) -> str:
    with translation.override("zh-hans"):  # a question is stored in Chinese, and translated when it is shown
        return str(fact.label)


def _list_options(slot: Slot) -> tuple[str, ...]:
    if slot.choices:
        return slot.choices
    is_yes_or_no = "是否" in slot.label or bool(slot.column and slot.column.tick)
    return ("是", "否") if is_yes_or_no else ()


def _is_cell_unanswered(
    planned_row: PlannedRow, slot: Slot, source: str, answers: dict[int, dict[str, str | bool]]
) -> bool:
    """Return whether a cell stays empty, and its resident still lives here and has not answered for it."""
    person = planned_row.subject.person
    if not person or person.left_on is not None or slot.key in answers.get(person.pk, {}):
        return False
    if source in planned_row.subject.refused_sources:  # the roll has the number, so there is nothing to ask
        return False
    stays_empty = planned_row.takes_value(slot) and not planned_row.is_filled(slot)
    return stays_empty and planned_row.subject.values.get(source) is None


def _can_be_asked(opened: OpenForm, slot: Slot, withheld_keys: Collection[str]) -> bool:
    """Return whether a slot is a visible column with a heading, into which an answer may be written."""
    if not slot.column or slot.column.hidden or not slot.heads:
        return False
    return slot.writable and slot.key not in withheld_keys and is_open_to_answers(opened, slot)


def list_form_gaps(opened: OpenForm, planned_rows: Sequence[PlannedRow]) -> Iterator[FormGap]:
    """Yield each column that is empty for somebody who was not asked yet.

    Several columns may need the same fact of a resident's record, as age and year of birth both need the date of
    birth. Only the first of them with an empty cell is yielded, so that the question is asked once.
    """
    if not can_have_gaps(opened):
        return

    answers = load_door_answers(opened)
    withheld_keys = list_withheld_form_fields(opened)
    asked_fact_keys: set[str] = set()
    for slot in opened.slots:
        if not _can_be_asked(opened, slot, withheld_keys):
            continue

        fact_key = _find_editable_fact(opened, slot)  # "" if an answer would not go into the resident's record
        if fact_key and fact_key in asked_fact_keys:
            continue

        source = opened.setup.get(slot).source
        open_rows = [
            planned_row for planned_row in planned_rows if _is_cell_unanswered(planned_row, slot, source, answers)
        ]
        people = frozenset(planned_row.subject.person.pk for planned_row in open_rows if planned_row.subject.person)
        if not people:
            continue

        asked_fact_keys.add(fact_key)
        label = _name_fact(opened.catalogue[fact_key]) if fact_key else slot.label
        is_for_residents = bool(fact_key) or not _FOR_STAFF.search(label)
        yield FormGap(slot.key, label, people, options=_list_options(slot), fact=fact_key, proposed=is_for_residents)


def build_gapped_form(
    opened: OpenForm, plan: FillPlan, *, url: str, fill: Fill, keep: Callable[[date], None]
) -> GappedForm:
    """Return the description of a form and its gaps, from which the table that asks for them is made."""
    # The plan has the homes of the reference date, and a round goes to the present ones.
    listed_ids = [person.pk for person in plan.listed_residents]
    people = gate.filter_visible(Person.objects.filter(left_on=None), opened.viewer, "list").in_bulk(listed_ids)
    visible_columns = [slot for slot in opened.slots if slot.column and slot.heads and not slot.column.hidden]
    # The people of a sheet that came with rows are those in the file, not the result of a query.
    selection = "" if opened.has_rows else (opened.setup.query or "")
    return GappedForm(
        key=compute_form_key(opened),
        url=url,
        title=fill.title,
        file_name=fill.file_name,
        column_count=len(visible_columns),
        people={pk: people[pk].place_path for pk in listed_ids if pk in people},
        selection=selection,
        gaps=list(list_form_gaps(opened, plan.rows)),
        keep=keep,
    )
