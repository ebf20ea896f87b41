"""Actions to change the setup of a form being filled in, and to hand over the filled file.

A fill is `sealed` if its uploaded file may name people. `opened.layout` describes the form's table, and is None for a
form that has only labelled blanks, such as an application for one person.
"""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from dataclasses import replace
from datetime import date, datetime
from uuid import UUID

from django.db import transaction
from django.http import Http404
from django.urls import resolve

from mulin.apps.sheets.models import Fill, Listed, RememberedForm
from mulin.apps.sheets.queries import files
from mulin.apps.sheets.queries.counted_changes import serialize_counted_changes
from mulin.apps.sheets.queries.form_loading import FILL_PERMISSION, OpenForm, may_contain_personal_data, parse_form_file
from mulin.apps.sheets.queries.handed_counts import serialize_handed_counts
from mulin.apps.sheets.queries.list_updates import hash_written_rows
from mulin.apps.sheets.queries.other_sheets import PlannedSheet, build_answer_prefix, plan_other_sheets
from mulin.apps.sheets.queries.plan import FillPlan
from mulin.apps.sheets.queries.plan_builders import compute_form_fill_values
from mulin.apps.sheets.queries.recalled_columns import open_choice_memory
from mulin.apps.sheets.queries.row_subjects import list_withheld_form_fields
from mulin.apps.sheets.rules.setup import (
    LISTS,
    FormSetup,
    RowMode,
    hash_form_headings,
    strip_dates_from_title,
)
from mulin.apps.sheets.rules.titles import follow_title
from mulin.core import gate
from mulin.core.events import FormRoundExtended
from mulin.core.gate import Viewer
from mulin.core.imports.form_outline import build_form_outline, digest_row_roles
from mulin.core.parsing.identity_numbers import mask_identity_numbers_in_text
from mulin.core.people.changes.data_handovers import log_data_handover
from mulin.core.people.encryption import encrypt_file
from mulin.core.people.models import Person
from mulin.core.people.queries.sensitive_reads import split_into_batches
from mulin.core.places.models import Place
from mulin.core.spreadsheet.shape import RowRole, TableShape
from mulin.engines.workbook import empty_form

FORGET = "forget"  # the answer that the choices are for this one file
_MAX_FILE_STEM_LENGTH = 110  # leaves room for the extension in `RememberedForm.file_name`


def update_form_fill(
    *,
    fill: Fill,
    setup: FormSetup,
    by: Viewer,
    day: date | None = None,
    place: Place | None = None,
    answers: Mapping[str, str] | None = None,
    other_sheet: str = "",
) -> None:
    """Store the setup of a form being filled in, or of a further sheet, and optionally its date, place or answers."""
    gate.require_permission(by, "change", fill)
    if other_sheet:
        main_setup = FormSetup.from_json(fill.setup)
        setup = replace(main_setup, others={**main_setup.others, other_sheet: setup})
        answers = {build_answer_prefix(other_sheet) + key: answer for key, answer in (answers or {}).items()}

    if place is not None:
        if not by.can(FILL_PERMISSION, place.path):
            raise Http404
        fill.place = place
        fill.place_path = place.path

    fill.setup = setup.to_json()
    fill.day = day or fill.day
    stored_answers = json.loads(fill.answers or "{}")
    fill.answers = json.dumps({**stored_answers, **(answers or {})}, ensure_ascii=False)
    fill.save(update_fields=["setup", "day", "place", "place_path", "answers"])


def keep_fill_for_round(*, fill: Fill, opened: OpenForm, plan: FillPlan, until: date, by: Viewer) -> None:
    """Keep a form's file until a day, encrypted with the server's key, so that any colleague can download it.

    This is called when staff start a round, in which they go from door to door for the details that the form lacks.
    """
    gate.require_permission(by, "change", fill)
    with transaction.atomic():
        fill.file = encrypt_file(opened.data)
        fill.kept_until = max(until, fill.kept_until or until)  # an earlier round may need it for longer
        fill.save(update_fields=["file", "kept_until"])

        # A sealed file may name these residents. Listing them lets it be deleted when one of them is erased.
        named_people = set(plan.listed_residents) if fill.sealed else set()
        Listed.objects.bulk_create([Listed(fill=fill, person=person) for person in named_people], ignore_conflicts=True)


def on_form_round_extended(event: FormRoundExtended) -> None:
    """Keep a form's file for as long as its round now needs it, unless the file is already gone."""
    fill_uuid = resolve(event.form_url).kwargs["uuid"]
    Fill.objects.filter(uuid=fill_uuid, kept_until__lt=event.needed_until).update(kept_until=event.needed_until)


def _extract_blank_form(fill: Fill, opened: OpenForm) -> bytes:
    """Return the form's file without any personal data, or empty bytes if that cannot be ensured."""
    if fill.sealed and not _is_safe_to_empty(opened):
        return b""

    content = opened.data
    parsed = opened.parsed
    if opened.layout and _has_content_to_discard(opened):
        content = empty_form(content, opened.layout) or b""
        if not content:
            return b""
        # The worker's choice of `kind` was made for the filled table, so the emptied one is parsed without it.
        parsed = parse_form_file(content, replace(opened.setup, kind=""), opened.viewer)

    return b"" if may_contain_personal_data(content, parsed) else content


def _is_safe_to_empty(opened: OpenForm) -> bool:
    """Return whether a blank form may be taken from a file that may name people.

    Only a table can be emptied. The worker can also force the parser to read a table as counts, with `setup.kind`. Its
    rows may then really be people, and `may_contain_personal_data` would not notice them.
    """
    is_forced_to_counts = opened.setup.kind == "counts" or opened.setup.label_column
    return opened.layout is not None and not is_forced_to_counts


def _has_content_to_discard(opened: OpenForm) -> bool:
    """Return whether the table was uploaded with figures, or with rows that the worker has chosen to replace."""
    if not (opened.layout and opened.came_filled):
        return False
    return opened.setup.replace_rows or opened.layout.kind == "counts"


def remember_form_setup(*, fill: Fill, opened: OpenForm, by: Viewer, now: datetime) -> RememberedForm:
    """Save a form's setup for reuse across the sub-district, with its file if that is blank."""
    gate.require_permission(by, "change", fill)
    setup_fields = {
        "title": fill.title,
        "setup": opened.setup.strip_local_values().to_json(),
        "one_person": opened.setup.mode == RowMode.ONE,
    }

    blank = _extract_blank_form(fill, opened)
    # An uploaded file may be named after a resident.
    file_name = f"{fill.title[:_MAX_FILE_STEM_LENGTH]}.{opened.parsed.extension}"
    file_fields = {"blank": blank, "file_name": file_name} if blank else {}

    fill.form, _created = RememberedForm.objects.update_or_create(
        headings_key=hash_form_headings(opened.slots),
        title_key=strip_dates_from_title(fill.title),
        defaults={**setup_fields, **file_fields, "saved_by": by.ref, "saved_at": now},
    )
    fill.save(update_fields=["form"])
    return fill.form


def _remember_columns(opened: OpenForm) -> None:
    if memory := open_choice_memory(opened):
        memory.remember({(slot.key,): opened.setup.get(slot).source for slot in opened.slots}, now=opened.now)


def confirm_proposed_setup(setup: FormSetup, plan: FillPlan) -> FormSetup:
    """Return the setup marked as checked, with the guesses, codes and notes that the preview showed."""
    slots = {key: replace(assignment, guessed=False) for key, assignment in setup.slots.items()}
    for key, count in plan.counts.items():
        has_only_empty_cells = bool(count.cells) and not count.figures and key not in plan.elsewhere_keys
        slots[key] = replace(slots[key], was_empty=count.measure is None or has_only_empty_cells)

    # A code is how the form wants a word of the resident's record to be written in one slot.
    for (slot_key, word), spelling in plan.new_codes.items():
        assignment = slots[slot_key]
        slots[slot_key] = replace(assignment, codes={**assignment.codes, word: spelling.code})
    return replace(setup, slots=slots, checked=True, confirmed_notes=plan.note_digests)


def log_form_handover(opened: OpenForm, plan: FillPlan, recipient: str, purpose: str) -> None:
    """Log, for each person in a filled form, that their data was handed over, and in which columns."""
    used_keys = {key for planned_row in plan.rows for key, value in planned_row.cells.items() if value is not None}
    used_keys -= list_withheld_form_fields(opened)
    # What the file came with leaves with it, whoever wrote it.
    file_rows = opened.layout.rows if opened.layout and opened.has_rows else ()
    filled_columns = {column for row in file_rows for column in (*row.values, *row.results)}
    data_slots = [slot for slot in opened.slots if slot.column and not slot.column.serial]
    used_keys |= {slot.key for slot in data_slots if slot.column_number in filled_columns}
    columns = [slot.label for slot in opened.slots if slot.key in used_keys]

    people = [
        person
        for batch in split_into_batches(plan.people)
        for person in Person.objects.filter(uuid__in=batch).only("pk")
    ]
    if people:
        log_data_handover(
            people, recipient=recipient, purpose=purpose, columns=columns, viewer=opened.viewer, now=opened.now
        )


def mark_form_fill_done(fill: Fill, opened: OpenForm, plan: FillPlan, others: Sequence[PlannedSheet] = ()) -> None:
    """Mark a form as filled in and record which residents it listed."""
    fill.setup = opened.setup.to_json()
    fill.done_at = opened.now
    fill.rows = len(plan.rows)
    fill.title = mask_identity_numbers_in_text(opened.setup.title) or fill.title
    fill.counted_changes = serialize_counted_changes(plan.counted_changes)
    fill.handed_counts = serialize_handed_counts(opened, plan)
    fill.save(update_fields=["setup", "done_at", "rows", "title", "counted_changes", "handed_counts"])

    listed_people = set()
    if opened.setup.mode in {*LISTS, RowMode.ONE}:
        listed_people = set(plan.listed_residents)
    if opened.setup.mode != RowMode.ONE:  # a form for one resident may be made out again, for the next
        fill.listed.all().delete()

    hashes_by_person = {person: set[str]() for person in listed_people}
    for sheet in (PlannedSheet(opened, plan), *others):
        if sheet.opened.setup.mode in LISTS:
            for person, hashes in hash_written_rows(sheet.opened, sheet.plan):
                hashes_by_person.setdefault(person, set()).update(hashes)

    rows = [
        Listed(fill=fill, person=person, written=" ".join(sorted(hashes)), on_first_sheet=person in listed_people)
        for person, hashes in hashes_by_person.items()
    ]
    Listed.objects.bulk_create(rows, ignore_conflicts=True)


def _confirm_example_rows(opened: OpenForm) -> FormSetup:
    """Return the setup with the rows that were only presumed to be examples as her choice, which is remembered."""
    setup = opened.setup
    if not (opened.layout and "example" in opened.layout.doubts):
        return setup

    outline = build_form_outline(opened.data, opened.layout, setup.head_rows, setup.label_column, setup.row_roles)
    shape = TableShape(roles=dict.fromkeys(opened.layout.example_rows, RowRole.EXAMPLE))
    return replace(setup, row_roles={**setup.row_roles, **digest_row_roles(outline, shape)})


def _confirm_all_sheets(opened: OpenForm, plan: FillPlan, other_sheets: list[PlannedSheet]) -> FormSetup:
    """Return the first sheet's confirmed setup, with those of the file's further sheets in its `others`.

    `others` is also the record of which sheets the worker has selected, so it includes one that could not be filled.
    """
    other_setups = {
        sheet.opened.setup.sheet: confirm_proposed_setup(_confirm_example_rows(sheet.opened), sheet.plan)
        for sheet in other_sheets
    }
    return replace(confirm_proposed_setup(_confirm_example_rows(opened), plan), others=other_setups)


def hand_over_filled_form(
    *,
    fill: Fill,
    opened: OpenForm,
    recipient: str,
    purpose: str,
    by: Viewer,
    now: datetime,
    in_old_format: bool = False,
) -> tuple[files.Download, list[UUID]]:
    """Fill in the file, log the handover and remember the form; return the file (never stored) and its people."""
    gate.require_permission(by, "change", fill)
    # There are two logs. `log=True` records that the worker has read sensitive values, and `log_form_handover` below
    # records to whom they were given.
    plan = compute_form_fill_values(opened, log=True)
    plan.require_fillable()
    other_sheets = plan_other_sheets(opened, log=True)

    # A form without a table describes one person or record, so each row of the plan gets its own copy. The exception
    # is a form whose blanks ask for counts, which is filled in once.
    is_copy_for_each = opened.layout is None and opened.setup.mode != RowMode.COUNTS
    download = files.build_file_download(
        opened,
        files.write_filled_file(opened, plan, other_sheets),
        # If the title has moved on to another month, so does the file's name: "11月津贴.xlsx" becomes "12月津贴.xlsx".
        follow_title(fill.file_name, opened.setup.title, opened.day),
        labels=[planned_row.subject.label for planned_row in plan.rows] if is_copy_for_each else (),
        in_old_format=in_old_format,
    )

    confirmed_setup = replace(
        _confirm_all_sheets(opened, plan, other_sheets),
        recipient=recipient,
        purpose=purpose,
        returns_old=in_old_format,
    )
    confirmed_form = replace(opened, setup=confirmed_setup)
    filled_sheets = [PlannedSheet(confirmed_form, plan), *(sheet for sheet in other_sheets if not sheet.plan.refusal)]

    with transaction.atomic():
        # Lock the fill, so that a double click does not write the list of people twice.
        Fill.objects.select_for_update().filter(pk=fill.pk).values("pk").first()
        for sheet in filled_sheets:
            log_form_handover(sheet.opened, sheet.plan, recipient, purpose)
        mark_form_fill_done(fill, confirmed_form, plan, filled_sheets[1:])
        if opened.answers.get(FORGET):
            Fill.objects.filter(pk=fill.pk).update(form=None)
        elif fill.collection_id is None:  # the office's setup is not for a community to replace
            remember_form_setup(fill=fill, opened=confirmed_form, by=by, now=now)
            for sheet in filled_sheets:
                _remember_columns(sheet.opened)

    named_people = dict.fromkeys(uuid for sheet in filled_sheets for uuid in sheet.plan.people)
    return download, list(named_people)


def delete_remembered_form(*, remembered: RememberedForm, by: Viewer) -> None:
    """Delete a remembered form with its blank file."""
    gate.require_permission(by, "forget", remembered)
    remembered.delete()
