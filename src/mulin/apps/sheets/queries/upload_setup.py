"""How an uploaded file is to be filled: as the last time, as its headings suggest, or as the office has asked.

An `OpenForm` (`opened`) is a `parsed` file with the `setup` for filling it. It is immutable, so each step
returns a new one. `opened.came_filled` says that the file already holds people or figures. A `RememberedForm` stores
the setup of a form that was filled before, and a `Fill` is one occasion on which a place filled it.

These fields of a setup matter here:

- `slots` says what fills each slot: a column, a single field, or a labelled row in a table of counts.
- `update_rows` brings the file's list up to date, whereas `replace_rows` discards the file's rows and starts afresh.
- `wall` says that the result will be posted publicly, so its values are masked.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime
from typing import NamedTuple

from django.utils.translation import gettext as _

from mulin.apps.sheets.models import Collection, Fill, RememberedForm
from mulin.apps.sheets.queries import initial_setup, other_sheets, submissions
from mulin.apps.sheets.queries.count_changes import find_counted_period, find_named_day
from mulin.apps.sheets.queries.form_loading import OpenForm, parse_form_file
from mulin.apps.sheets.queries.list_updates import limit_day_to_title
from mulin.apps.sheets.queries.recalled_columns import check_uploaded_values, recall_columns
from mulin.apps.sheets.rules.population_words import find_title_period
from mulin.apps.sheets.rules.setup import (
    AS_LABELLED,
    GROUP,
    LISTS,
    FormSetup,
    RowMode,
    SlotAssignment,
    strip_dates_from_title,
)
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.parsing.identity_numbers import mask_identity_numbers_in_text
from mulin.core.places.models import Place
from mulin.core.places.normalization import collapse_whitespace
from mulin.core.records.attachments import BadFile
from mulin.core.refusals import catch_refusal, require
from mulin.engines.workbook import Layout

_MAX_TITLE_LENGTH = 120  # that of the models' `title`


class Proposal(NamedTuple):
    """An opened form with its proposed setup and reference date."""

    opened: OpenForm
    title: str
    remembered: RememberedForm | None  # from an earlier upload of the same form


def parse_uploaded_form(data: bytes, head_row: int | None, place: Place, viewer: Viewer, now: datetime) -> OpenForm:
    """Parse an upload; if it matches no remembered form, retry with remembered sheets and header rows."""
    setup = FormSetup(head_rows=(head_row, head_row) if head_row else None)
    opened = OpenForm(data, parse_form_file(data, setup, viewer), setup, place, to_local_date(now), viewer, now)
    if opened.layout is None or head_row or initial_setup.find_remembered_form(opened, title=""):
        return opened

    stored_setups = RememberedForm.objects.order_by("-saved_at", "-pk").values_list("setup", flat=True)
    readings = (
        FormSetup(sheet=old.sheet, head_rows=old.head_rows, label_column=old.label_column, row_roles=old.row_roles)
        for old in map(FormSetup.from_json, stored_setups)
    )
    for reading in {reading.to_json(): reading for reading in readings}.values():  # each once, the latest first
        if reading != FormSetup() and reading.sheet in {"", *opened.layout.sheets}:
            with catch_refusal():
                retried = opened.reread(reading)
                if initial_setup.find_remembered_form(retried, title=""):
                    return retried
    return opened


def _is_own_list(remembered: RememberedForm | None, last_fill: Fill | None) -> bool:
    """Return whether the upload continues a list that the place keeps in Mulin from one period to the next.

    That is so if the place has filled the form before, and that list was Mulin's own work. Either the last fill was
    itself an update, or the file came empty or was emptied: only then is a copy kept in `remembered.blank`.
    """
    if not (remembered and last_fill):
        return False
    return bool(remembered.blank) or FormSetup.from_json(last_fill.setup).update_rows


def _choose_title(opened: OpenForm, file_title: str) -> str:
    printed_title = mask_identity_numbers_in_text(collapse_whitespace(opened.parsed.title))
    return (printed_title or file_title)[:_MAX_TITLE_LENGTH]


def propose_uploaded_form(opened: OpenForm, file_title: str, *, is_stored_blank: bool) -> Proposal:
    """Propose how to fill an upload; a list that this place has filled before is brought up to date.

    `is_stored_blank` says that the file is not a new upload, but the blank copy kept with a remembered form.
    """
    title = _choose_title(opened, file_title)

    # Any remembered form with the same headings lends its setup, but it is the same form only if its title matches too.
    form_with_same_headings = initial_setup.find_remembered_form(opened, title)
    has_same_title = form_with_same_headings and form_with_same_headings.title_key == strip_dates_from_title(title)
    same_form = form_with_same_headings if has_same_title else None

    # `last_fill` is None if there is no `same_form`, or if this place has never completed it.
    last_fill = initial_setup.list_completed_form_fills(same_form, opened.place).first()
    if form_with_same_headings:
        proposed = _apply_remembered_setup(opened, form_with_same_headings, title, last_fill)
    else:
        proposed = _apply_setup_from_headings(opened, title)
    proposed = replace(proposed, setup=check_uploaded_values(proposed))

    if last_fill is None and proposed.came_filled:
        # A worker may have downloaded a list and added columns, so that only its title still identifies it.
        last_fill = _find_last_fill_by_title(title, opened.place)
        is_own_list = last_fill is not None
        if last_fill is not None:
            proposed = _take_over_selection(proposed, FormSetup.from_json(last_fill.setup))
    else:
        is_own_list = _is_own_list(same_form, last_fill)

    named_day = find_named_day(proposed, title)
    last_days = (last_fill.day, to_local_date(last_fill.done_at)) if last_fill and last_fill.done_at else None
    reference_date = initial_setup.propose_reference_date(named_day, last_days, to_local_date(proposed.now))
    keeps_title = not is_stored_blank and not (is_own_list and proposed.came_filled and proposed.setup.mode in LISTS)
    if named_day and keeps_title and find_counted_period(proposed, title):
        reference_date = named_day  # however often it was filled, a form that says June counts June
    proposed = replace(proposed, day=reference_date)
    if proposed.setup.mode == RowMode.RECORDS and not is_stored_blank and not named_day:
        proposed = _take_period_from_title(proposed, title)
    if is_own_list or is_stored_blank:
        proposed = _follow_last_fill_in_all_sheets(proposed, last_fill, is_stored_blank=is_stored_blank)
    return Proposal(proposed, title, remembered=same_form)


def _take_period_from_title(opened: OpenForm, title: str) -> OpenForm:
    """Let a list of records cover the period that its title names, such as last month, up to today."""
    today = to_local_date(opened.now)
    period = find_title_period(title, today)
    if period is None or period.first > today:
        return opened
    return replace(opened, day=min(period.last, today), setup=replace(opened.setup, first_day=str(period.first)))


def _apply_setup_from_headings(opened: OpenForm, title: str) -> OpenForm:
    """Propose the setup of a form that is not remembered: first its main sheet's, then that of its other sheets."""
    opened = replace(opened, setup=initial_setup.propose_form_setup(opened, title))
    other_setups = other_sheets.propose_other_setups(opened)
    return replace(opened, setup=replace(opened.setup, others=other_setups))


def _find_last_fill_by_title(title: str, place: Place) -> Fill | None:
    """Return the place's last fill of a form with this title, among the forms of which an empty copy is kept."""
    forms = RememberedForm.objects.filter(title_key=strip_dates_from_title(title)).exclude(blank=b"")
    fills = Fill.objects.filter(form__in=forms, place=place, done_at__isnull=False)
    return fills.defer("file").order_by("-done_at", "-pk").first()


def _take_over_selection(opened: OpenForm, last_setup: FormSetup) -> OpenForm:
    are_lists = last_setup.mode in LISTS and opened.setup.mode in LISTS
    if not are_lists and last_setup.mode != opened.setup.mode:
        return opened

    slots = {key: last_setup.slots.get(key, assignment) for key, assignment in opened.setup.slots.items()}
    slots |= {key: assignment for key, assignment in last_setup.slots.items() if key.startswith(GROUP)}
    setup = replace(
        opened.setup,
        slots=slots,
        mode=last_setup.mode,
        query=last_setup.query,
        recipient=last_setup.recipient,
        purpose=last_setup.purpose,
        nothing=last_setup.nothing,
        confirmed_notes=last_setup.confirmed_notes,
    )
    return replace(opened, setup=setup)


def _follow_last_fill_in_all_sheets(opened: OpenForm, last_fill: Fill | None, *, is_stored_blank: bool) -> OpenForm:
    other_setups = {
        other_sheet.setup.sheet: _follow_last_fill(other_sheet, last_fill, is_stored_blank=is_stored_blank)
        for other_sheet in other_sheets.open_other_sheets(opened)
    }
    main_setup = _follow_last_fill(opened, last_fill, is_stored_blank=is_stored_blank)
    day = opened.day if opened.parsed.day else limit_day_to_title(main_setup.title, opened.day)
    return replace(opened, day=day, setup=replace(main_setup, others=other_setups))


def _follow_last_fill(opened: OpenForm, last_fill: Fill | None, *, is_stored_blank: bool) -> FormSetup:
    """Return the setup of a sheet from an earlier month: its list is updated, and the month in its title moves on."""
    setup = opened.setup
    has_chosen_residents = setup.query is not None  # the query "" is a choice too: all residents
    is_update = opened.came_filled and setup.mode in LISTS and has_chosen_residents
    if is_update:
        setup = replace(setup, update_rows=True, replace_rows=False)
    elif setup.mode == RowMode.COUNTS and last_fill and last_fill.day < opened.day:
        setup = replace(setup, update_rows=opened.came_filled)

    if opened.layout and (is_update or is_stored_blank):
        title = initial_setup.propose_title(opened.parsed.title, opened.day, last_fill, is_update=is_update)
        setup = replace(setup, title=title)

    return setup


def _keep_only_columns(setup: FormSetup) -> FormSetup:
    """Return what a setup can lend to another form with the same headings: how its columns are filled."""
    slots = setup.strip_local_values().slots  # without typed texts and counts that are tied to one place
    count_keys = [key for key, assignment in slots.items() if assignment.is_count]
    slots = {**slots, **{key: replace(slots[key], guessed=True) for key in count_keys}}  # the title may change them
    setup = replace(setup, slots=slots, query=None, confirmed_notes=())
    return replace(setup, wall=False, recipient="", purpose="", replace_rows=False)


def _apply_remembered_setup(
    opened: OpenForm, remembered: RememberedForm, title: str, last_fill: Fill | None
) -> OpenForm:
    """Apply a form's saved setup; if the title differs, keep only its columns, not its selection or recipient.

    A setup's `query` selects the residents to list. It is "" for all of them, and None if no selection has been chosen,
    in which case one is proposed from the title.
    """
    stored_setup = FormSetup.from_json(last_fill.setup if last_fill else remembered.setup)

    # A list of residents needs a table, and a form for one person has none, so neither's setup fits the other. Counts
    # and other records (RECORDS) can be filled into either kind of file.
    fits_either_kind = stored_setup.mode in {RowMode.RECORDS, RowMode.COUNTS}
    is_form_for_one = opened.layout is None
    was_form_for_one = stored_setup.mode == RowMode.ONE
    if is_form_for_one != was_form_for_one and not fits_either_kind:
        return replace(opened, setup=initial_setup.propose_form_setup(opened, title))

    setup = replace(_forget_last_month(stored_setup), sheet=opened.setup.sheet, head_rows=opened.setup.head_rows)
    if opened.layout:
        setup = _reset_review_of_examples(setup, opened.layout)
    # A setup's `sheet` is the name that was asked for, or "" to let the parser choose. `parsed.sheet` was read.
    if stored_setup.sheet not in {"", opened.parsed.sheet}:
        setup = replace(setup, query=None)  # another sheet with the same headings lists other people
    if remembered.title_key != strip_dates_from_title(title):
        # Nobody has checked this title yet.
        setup = replace(_keep_only_columns(setup), checked=False, others=other_sheets.propose_other_setups(opened))

    # The file says what the setup leaves open. A form is known by its columns, so it may have gained rows or figures.
    opened = opened.reread(setup)
    own_setup = initial_setup.propose_form_setup(opened, title, mode=setup.mode)
    setup = replace(own_setup, slots={**own_setup.slots, **setup.slots}, source=setup.source)
    if last_fill or fits_either_kind:
        return replace(opened, setup=setup)

    # What another community has chosen is only a proposal here, unless the heading says the same.
    slots = dict(setup.slots)
    for key, own in own_setup.slots.items():
        lent = slots[key]
        slots[key] = replace(lent, guessed=own.guessed or own.source != lent.source)
    return replace(opened, setup=recall_columns(replace(opened, setup=replace(setup, slots=slots))))


def _reset_review_of_examples(setup: FormSetup, layout: Layout) -> FormSetup:
    """Return a stored setup that does not take this file's rows for examples without a worker's review.

    A form may print an example row, which is removed when it is filled. `setup.example_rows` has the numbers of such
    rows in the earlier file. `setup.checked` says that a worker has reviewed the parser's doubts, and hides them.
    """
    # In a list that came filled, the rows with those numbers may now hold real people.
    is_filled_list = layout.kind == "rows"  # as opposed to a blank list or a table of counts
    if is_filled_list and setup.example_rows:
        is_old_example_now_data = any(row.number in setup.example_rows for row in layout.rows)
        setup = replace(setup, checked=setup.checked and not is_old_example_now_data, example_rows=None)

    if "example" in layout.doubts:  # the parser is unsure whether a row of this file is an example
        setup = replace(setup, checked=False)
    return setup


def _forget_last_month(setup: FormSetup) -> FormSetup:
    """Return a stored setup without what held for one file or one period only."""
    other_setups = {name: _forget_last_month(other_setup) for name, other_setup in setup.others.items()}
    return replace(setup, first_day="", update_rows=False, title="", is_submission=False, others=other_setups)


def propose_completed_form(
    data: bytes, collection: Collection, place: Place, viewer: Viewer, now: datetime
) -> Proposal:
    """Propose how to read a community's completed copy of a form: with the office's columns and selection."""
    blank = submissions.open_collected_form(collection, viewer, now)
    first_reading = _open_completed_copy(data, blank, place)
    submissions.require_same_headings(blank, first_reading)

    setup = first_reading.setup
    if examples := _find_untouched_examples(blank, first_reading):
        setup = replace(setup, example_rows=examples)

    # In a table of counts, the community may have written row labels that the office's setup does not know. Such a row
    # is set to AS_LABELLED, which counts the residents whom its label describes. The office's own settings win.
    row_defaults = {slot.key: SlotAssignment(AS_LABELLED) for slot in first_reading.slots if slot.row_number}
    setup = replace(setup, slots={**row_defaults, **setup.slots})

    # The parser leaves example rows out of the table, so the file is parsed again now that they are known.
    opened = first_reading.reread(setup)

    require(opened.layout and opened.layout.rows, _("该文件尚未填写内容。如无内容可报，请返回后点“无此情况”。"))
    return Proposal(opened, collection.circular.title, collection.form)


def _open_completed_copy(data: bytes, blank: OpenForm, place: Place) -> OpenForm:
    """Parse a community's completed file with the setup of the office's blank form.

    The setup's `kind` makes the parser read the file as a table of counts or as a filled list, instead of guessing.
    `checked=True` hides the parser's doubts from the worker. They are shown only if one is about an example row.
    """
    kind = "counts" if blank.setup.mode == RowMode.COUNTS else "rows"
    setup = replace(blank.setup, kind=kind, example_rows=None, is_submission=True, replace_rows=False)
    copy = replace(blank, data=data, place=place)
    try:
        opened = copy.reread(replace(setup, sheet=blank.parsed.sheet))
    except BadFile:  # the sheet has been renamed, so the first with a table is read
        opened = copy.reread(replace(setup, sheet=""))

    doubts_examples = opened.layout and "example" in opened.layout.doubts
    return replace(opened, setup=replace(setup, sheet=opened.parsed.sheet, checked=not doubts_examples))


def _find_untouched_examples(blank: OpenForm, opened: OpenForm) -> list[int]:
    """Return the row numbers to treat as examples, or [] if the parser's own choice needs no correction.

    A community may leave the blank form's example row as it was, and the parser may take it for data. A setup's
    `example_rows` replaces the parser's choice, so the result includes the examples that the parser did find.
    """
    if not (blank.layout and opened.layout):
        return []

    example = {column.number: column.example for column in blank.layout.columns if column.example is not None}
    untouched_rows = [row.number for row in opened.layout.rows if example and dict(row.values) == example]
    return [*opened.layout.example_rows, *untouched_rows] if untouched_rows else []
