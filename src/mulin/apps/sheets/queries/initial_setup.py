"""Proposing a form's initial setup from the place's last fill, a remembered form or the headings.

A form is a file from a higher authority, and a fill is one occasion on which it is filled in. Its data refer to one
day, the reference date. `opened.layout` describes the form's table, and is None for a form of only labels and blanks.

A `Slot` is a part to fill: a column, a named row of a count table (it has a `row_number`), or a single blank such as
填报日期：____ (`slot.blank`). `slot.heads` are its headings, outermost first. The setup gives each slot a source, a
string that says what fills it: for example "fact:phone" for the resident's telephone, or "" for nothing. A fact is a
field of the residents' register.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import replace
from datetime import date
from functools import partial
from itertools import takewhile

from django.db.models import QuerySet

from mulin.apps.sheets.models import Fill, RememberedForm
from mulin.apps.sheets.queries.count_changes import asks_for_changes
from mulin.apps.sheets.queries.count_labels import build_form_vocabulary
from mulin.apps.sheets.queries.form_loading import OpenForm
from mulin.apps.sheets.queries.recalled_columns import recall_columns
from mulin.apps.sheets.rules import labels, titles
from mulin.apps.sheets.rules.headings.households import (
    drop_ambiguous_household_columns,
    infer_person_or_household_rows,
    propose_member_sources,
)
from mulin.apps.sheets.rules.headings.people_words import is_about_third_party
from mulin.apps.sheets.rules.headings.proposals import propose_assignments
from mulin.apps.sheets.rules.headings.records import map_form_fields_to_record_fields
from mulin.apps.sheets.rules.population_words import strip_population_words
from mulin.apps.sheets.rules.setup import (
    AS_LABELLED,
    BY_ROW,
    EMPTY,
    FACT,
    IDENTIFYING_SOURCES,
    IS,
    MEMBER,
    SERIAL,
    VISITS,
    FormSetup,
    RowMode,
    Slot,
    SlotAssignment,
    hash_form_headings,
    strip_dates_from_title,
)
from mulin.core.dates import add_months, last_day_of_month, shift_month
from mulin.core.exports import row_sources
from mulin.core.people import facts
from mulin.core.people.facts import Selection
from mulin.core.people.facts.scope import AREAS
from mulin.core.places.models import Place
from mulin.core.places.parent_areas import AREA_LABELS
from mulin.core.spreadsheet.recognition import is_sure_reading
from mulin.engines.workbook import Document

_PUBLIC_POSTING = re.compile("公示|张榜|上墙|公布")
_REPORTING_UNIT_LABEL = re.compile("(?:填报)?单位(?:名称)?")
_FAMILY_WORD = re.compile("家庭|户(?![籍口])")
_HOUSEHOLD_SIZE = re.compile("家庭.{0,3}(?:人口|人数|成员数)|人口数")
_SUMMARY_WORD = re.compile("汇总|统计")  # summary, statistics
_COUNTING_WORD = re.compile("数|计|人口|户|岁|其中")  # number, total, population, households, age, of which
_FIGURE_LABEL = re.compile("[人户]数|人口|其中")
_VISIT_LOG_TITLE = re.compile("[走探]访.{0,4}(?:记录|台账|日志)")
MONTH_DAYS = 30.44
ROW_NAMING_SOURCES = (SERIAL, *(FACT + key for key in (*AREA_LABELS, *AREAS)))


def find_remembered_form(opened: OpenForm, title: str) -> RememberedForm | None:
    """Return the remembered form with the same headings, preferring the same title, else the newest."""
    forms = RememberedForm.objects.defer("blank").filter(headings_key=hash_form_headings(opened.slots))
    title_key = strip_dates_from_title(title)
    return max(forms, key=lambda form: (form.title_key == title_key, form.saved_at, form.pk), default=None)


def list_completed_form_fills(remembered: RememberedForm | None, place: Place) -> QuerySet[Fill]:
    """Return the occasions on which a form was completely filled in for a place, newest first."""
    fills = Fill.objects.filter(form__in=[remembered] if remembered else [], place=place, done_at__isnull=False)
    return fills.defer("file").order_by("-done_at", "-pk")


def propose_reference_date(named: date | None, last: tuple[date, date] | None, today: date) -> date:
    """Propose a form's reference date.

    `named` is the date printed on the form, if any. `last` is the previous fill's (reference date, completion date).
    A date that has been used already must move on, so that people who have died since are not listed again.
    """
    if last is None:
        return named or today

    last_reference_day, last_done_on = last
    # The printed date applies if it is later than the one used last time, or is not yet past.
    if named and (named > last_reference_day or named >= today):
        return named

    # A last fill that referred to the day on which it was made meant "as of today", and so does this one. A month's
    # last day is instead treated as a date that recurs, even if the form was filled in on that very day.
    was_as_of_today = last_reference_day == last_done_on and last_done_on != last_day_of_month(last_done_on)
    if was_as_of_today:
        return today

    # Otherwise the date moves on by as many months as have passed since the last fill was made. For example, if a fill
    # made on 5 July referred to 30 June, one made on 5 August refers to 31 July.
    months_elapsed = max(0, round((today - last_done_on).days / MONTH_DAYS))
    return _move_by_months(last_reference_day, months_elapsed)


def propose_title(printed: str, day: date, last: Fill | None, *, is_update: bool) -> str:
    """Propose the title for a fill that is made from an earlier file, or "" if the printed one stays.

    The `printed` title often names a month, which has to move on. `day` is the new reference date. `is_update` means
    that the file already lists people, and that this list is being brought up to date.
    """
    printed_month = titles.find_title_month(printed, day)
    if printed_month is None:
        return ""

    this_month = day.replace(day=1)
    month = max(printed_month, this_month)
    if last and (last_title_month := titles.find_title_month(last.title, last.day)):
        # The title keeps its distance from the reference date. For example, if the last fill was titled June and
        # referred to 31 May, one that refers to 30 June is titled July.
        month = shift_month(last_title_month, titles.count_months_between(last.day, day))
    if is_update:
        # The file already is the list of its printed month. If that is over, the update names at least the next one.
        month = max(month, shift_month(printed_month, 1) if printed_month < this_month else printed_month)

    title = titles.move_title_to_month(printed, month)
    return "" if title == printed else title


def propose_update_date(day: date, printed: date | None, today: date) -> date:
    """Propose the reference date for bringing a list up to date.

    `day` is the fill's present reference date, and `printed` the date that the file itself names. If they differ, the
    date has been set already and stays. If it is still the printed one and lies in the past, it moves on to this
    month, and by one month at least. For example, on 10 July a printed 31 May becomes 31 July.
    """
    if day != printed or day >= today:
        return day
    return _move_by_months(day, max(1, titles.count_months_between(day, today)))


def _move_by_months(day: date, months: int) -> date:
    moved_day = add_months(day, months)
    return last_day_of_month(moved_day) if day == last_day_of_month(day) else moved_day


def propose_resident_query(opened: OpenForm, *candidates: str, counting: bool = False) -> str | None:
    """Return the resident query implied by the first title that can be understood, or None."""
    vocabulary = build_form_vocabulary(opened, " ".join(candidates))
    if asks_for_changes(opened) or propose_counted_blanks(opened):
        candidates = tuple(map(strip_population_words, candidates))
    parsed_titles = (
        labels.parse_title_conditions(title, vocabulary, opened.place_names, counting=counting) for title in candidates
    )
    conditions = next((parsed for parsed in parsed_titles if parsed is not None), None)
    return None if conditions is None else Selection(conditions).to_query().urlencode()


def list_form_title_candidates(opened: OpenForm, title: str) -> tuple[str, ...]:
    """Return the titles that may say whom a form lists; with several worksheets, first with the tab's name added."""
    has_several_sheets = opened.layout is not None and len(opened.layout.sheets) > 1
    return (f"{title}:{opened.parsed.sheet}", title) if has_several_sheets else (title,)


def _find_fact_key(opened: OpenForm, heading: str) -> str:
    fact = facts.find_fact_by_heading(heading, opened.catalogue.values())
    return fact.key if fact else ""


def propose_form_setup(opened: OpenForm, title: str, *, mode: str = "") -> FormSetup:
    """Return the setup that a form's headings suggest; `mode` says what a row stands for, and is inferred if empty."""
    slots = opened.main_slots
    find_fact_key = partial(_find_fact_key, opened)

    # The first proposal reads each heading as a fact about a resident. Its result helps to infer the mode.
    by_heading = propose_assignments(slots, find_fact_key, title)
    sources_by_heading = {key: assignment.source for key, assignment in by_heading.items()}
    record_type = opened.record_type if mode else _find_record_type_for_columns(opened, slots)
    if not mode:
        mode = _infer_form_row_meaning(opened, slots, sources_by_heading, title, has_source=record_type is not None)

    # The final proposal depends on the mode.
    if mode == RowMode.ONE:  # only a form without a table has this mode, so `slots` are its blanks
        proposed_sources = _propose_sources_for_one_person(opened, sources_by_heading, title)
    elif mode == RowMode.RECORDS:  # the rows are records other than residents
        proposed_sources = map_form_fields_to_record_fields(slots, record_type) if record_type else {}
    elif mode == RowMode.COUNTS:
        proposed_sources = _propose_sources_for_counts(slots, sources_by_heading)
    else:
        proposed_sources = _complete_sources_for_list(opened, slots, sources_by_heading, mode)
    assignments = {
        key: _build_assignment(opened, key, source, by_heading[key], mode) for key, source in proposed_sources.items()
    }
    if mode != RowMode.RECORDS:
        assignments |= propose_counted_blanks(opened)
    blank_facts = {slot.key: find_fact_key(slot.label) for slot in opened.slots if slot.blank and opened.layout}
    assignments |= {key: SlotAssignment(FACT + fact) for key, fact in blank_facts.items() if fact in AREA_LABELS}

    query = opened.setup.query
    if query is None:
        query = propose_resident_query(opened, *list_form_title_candidates(opened, title))

    setup = replace(
        opened.setup,
        mode=mode,
        source=record_type.name if record_type and mode == RowMode.RECORDS else "",  # not a slot's source
        slots=assignments,
        query=query,
        wall=opened.setup.wall or bool(_PUBLIC_POSTING.search(title)),
    )
    return recall_columns(replace(opened, setup=setup))


def _build_assignment(opened: OpenForm, key: str, source: str, by_heading: SlotAssignment, mode: str) -> SlotAssignment:
    """Return a slot's assignment, which is sure only if an exact heading gives that source beyond doubt."""
    if mode == RowMode.RECORDS or source.startswith(MEMBER):
        return SlotAssignment(source, guessed=not source)
    if mode == RowMode.COUNTS:
        return SlotAssignment(source, guessed=source == AS_LABELLED)

    is_sure = by_heading == SlotAssignment(source)
    if is_sure and (fact := opened.catalogue.get(by_heading.fact)):
        heads = opened.slots_by_key[key].heads
        is_sure = any(is_sure_reading(heading, fact.headings) for heading in (*heads, "".join(heads)))
    return SlotAssignment(source, guessed=not is_sure)


def _propose_sources_for_one_person(opened: OpenForm, by_heading: dict[str, str], title: str) -> dict[str, str]:
    blanks = opened.slots
    find = partial(_find_fact_key, opened)
    of_household = infer_person_or_household_rows(by_heading.values(), texts="") == RowMode.HOUSEHOLDS
    proposed_sources = drop_ambiguous_household_columns(blanks, by_heading) if of_household else by_heading

    is_about_family = of_household or bool(_FAMILY_WORD.search(title))
    return proposed_sources | propose_member_sources(blanks, find, of_household=is_about_family)


def _propose_sources_for_counts(slots: Sequence[Slot], by_heading: dict[str, str]) -> dict[str, str]:
    """Propose the sources of a form that asks for numbers of residents.

    Most slots get `AS_LABELLED`, which counts whomever the slot's label describes, such as 60岁以上. The exceptions are
    the columns that say which area a row is about, and the blanks that date or sign the form.
    """
    # If the form does not name its rows, Mulin must number each row and say which area it is about.
    must_name_rows = not any(slot.row_number for slot in slots)

    proposed = dict.fromkeys(by_heading, AS_LABELLED)
    for slot in slots:
        if slot.blank and (slot.blank.kind == "date" or slot.label.endswith("日期") or is_about_third_party(slot)):
            proposed[slot.key] = EMPTY
        elif must_name_rows and _REPORTING_UNIT_LABEL.fullmatch(slot.label):
            proposed[slot.key] = FACT + "community"
        elif must_name_rows and by_heading[slot.key] in ROW_NAMING_SOURCES:
            proposed[slot.key] = by_heading[slot.key]
    return proposed


def propose_counted_blanks(opened: OpenForm) -> dict[str, SlotAssignment]:
    """Propose counts for the blanks beside a table that ask for a number, such as 上月人数 or 本月新增."""
    blanks = [slot for slot in opened.slots if slot.blank and opened.layout and slot.writable]
    return {
        slot.key: SlotAssignment(AS_LABELLED, guessed=True)
        for slot in blanks
        if slot.unit in {"人", "户"} or _FIGURE_LABEL.search(slot.label) or _names_movement(slot)
    }


def _names_movement(slot: Slot) -> bool:
    measure = labels.parse_count_table_label(slot.heading, {}, changes=True)
    return bool(measure and measure.settle_period().figure)


def _complete_sources_for_list(
    opened: OpenForm, columns: Sequence[Slot], by_heading: dict[str, str], mode: str
) -> dict[str, str]:
    proposed = dict(by_heading)
    if mode != RowMode.HOUSEHOLDS:  # beside a household, 60岁以上 asks how many members are that old
        proposed |= _propose_data_for_tick_columns(opened, [slot for slot in columns if not proposed[slot.key]])
    else:
        proposed = drop_ambiguous_household_columns(columns, proposed)
    # If the sheet came with people already listed, a drop-down column that no fact fills is left to the worker, who
    # chooses its value for each row (`BY_ROW`).
    if opened.has_rows:
        choice_slots = (slot for slot in columns if slot.choices and slot.writable and not proposed.get(slot.key))
        proposed |= {slot.key: BY_ROW for slot in choice_slots}
    return proposed


def _infer_form_row_meaning(
    opened: OpenForm, slots: Sequence[Slot], proposed: dict[str, str], texts: str, *, has_source: bool
) -> RowMode:
    """Infer what one row of a form stands for; `has_source` says that its columns fit another app's records."""
    if has_source:
        return RowMode.RECORDS
    names_people = not IDENTIFYING_SOURCES.isdisjoint(proposed.values())
    if asks_for_changes(opened) and not names_people:
        return RowMode.COUNTS

    countable_slots = [
        slot for slot in slots if slot.heads and labels.parse_count_table_label(slot.heading, opened.vocabulary)
    ]
    if opened.layout is None:  # without a table, the form either asks for several figures or is about one person
        figure_slots = [slot for slot in countable_slots if slot.unit or re.search("数|人口|其中", slot.label)]
        # A blank such as 家庭人口 (household size) shows that the form is about one household.
        is_about_one = names_people or any(_HOUSEHOLD_SIZE.match(slot.label) for slot in slots)
        return RowMode.COUNTS if len(figure_slots) > 1 and not is_about_one else RowMode.ONE

    is_summary = _SUMMARY_WORD.search(opened.parsed.title + opened.parsed.sheet) is not None
    has_count_label = any(is_summary or _COUNTING_WORD.search(slot.label) for slot in countable_slots)
    names_people |= any(slot.heads[-1:] == ("姓名",) and not is_about_third_party(slot) for slot in slots)
    if opened.layout.kind == "counts" or (has_count_label and not names_people):
        return RowMode.COUNTS

    # The last step looks in `texts` for words such as 成员 (member). In a column's label, such a word is taken to mean
    # the members of a household only if the title speaks of families.
    if _FAMILY_WORD.search(opened.parsed.title):
        texts += "".join(slot.label for slot in slots)
    return infer_person_or_household_rows(proposed.values(), texts)


def find_printed_record_key(opened: OpenForm, record_type: row_sources.RowSource) -> str:
    """Return the key, such as a ticket's number, that a form for one record already shows, or ""."""
    key_headings = next(column.headings for column in record_type.columns if column.key == record_type.key)
    entries = opened.parsed.entries if isinstance(opened.parsed, Document) else ()
    return next((text for label, text in entries if label in key_headings), "")


def _find_record_type_for_columns(opened: OpenForm, slots: Sequence[Slot]) -> row_sources.RowSource | None:
    """Return the type of record whose key and at least two other fields appear among a worksheet's columns."""
    # A list of people to be visited has the same columns as a log, and differs only in its title.
    is_empty_log = _VISIT_LOG_TITLE.search(opened.parsed.title) and opened.layout and not opened.came_filled
    for record_type in row_sources.list_row_sources(opened.viewer):
        if record_type.name == VISITS and not is_empty_log:
            continue

        matched_fields = set(map_form_fields_to_record_fields(slots, record_type).values())
        matched_fields -= {EMPTY, SERIAL}
        key_field = FACT + record_type.key  # a record's fields take the same prefix as a resident's facts
        if find_printed_record_key(opened, record_type):
            matched_fields.add(key_field)
        if key_field in matched_fields and len(matched_fields - {key_field}) >= 2:
            return record_type

    return None


def _list_tickable_slots(opened: OpenForm, slots: Sequence[Slot]) -> list[Slot]:
    """Return those of the slots that may ask whether the row's own resident meets a condition.

    After a column for the household's size, a label such as 男 asks how many of its members are male. There, only a
    column that is made for ticks or has a drop-down is taken to be about the resident.
    """
    keys_before_size = {
        slot.key for slot in takewhile(lambda slot: not _HOUSEHOLD_SIZE.search(slot.label), opened.slots)
    }
    tickable_slots = []
    for slot in slots:
        is_about_resident = slot.writable and slot.heads and not is_about_third_party(slot)
        takes_tick_or_choice = (slot.column and slot.column.tick) or slot.choices
        if is_about_resident and (slot.key in keys_before_size or takes_tick_or_choice):
            tickable_slots.append(slot)
    return tickable_slots


def _propose_data_for_tick_columns(opened: OpenForm, unassigned_slots: Sequence[Slot]) -> dict[str, str]:
    """Propose the data for tick columns such as "male" or "aged 80-89", and for a drop-down of age bands."""
    tickable_slots = _list_tickable_slots(opened, unassigned_slots)

    # A measure is a parsed label: its `conditions` say whom it describes. It is None if the label is not understood.
    measures = labels.trim_overlapping_age_bands(
        [labels.parse_count_table_label("".join(slot.heads), opened.vocabulary) for slot in tickable_slots]
    )
    proposed_sources = {}
    for slot, measure in zip(tickable_slots, measures, strict=True):
        # `households` is None unless the label says what it counts, households or people. Such a label asks for a
        # figure, not for a tick.
        asks_for_figure = measure is not None and measure.households is not None
        conditions = measure.conditions if measure and not asks_for_figure else ()
        if len(conditions) == 1 and conditions[0].key in {"sex", "age"}:
            proposed_sources[slot.key] = f"{IS}{conditions[0]}"
        elif slot.heads[-1] == "年龄段" and slot.choices:
            proposed_sources[slot.key] = FACT + "age"

    return proposed_sources
