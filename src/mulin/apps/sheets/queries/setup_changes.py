"""The setup that follows from a worker's correction: a title to suit a new date, or slots for a new layout.

`opened` is one sheet of a form as it was before the correction, and `opened.day` is the reference date of its data. To
update a list (`update_rows`) is to remove those who no longer qualify, and add those who now do.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import date

from mulin.apps.sheets.models import Fill
from mulin.apps.sheets.queries.form_loading import OpenForm, parse_form_file
from mulin.apps.sheets.queries.initial_setup import list_completed_form_fills, propose_title, propose_update_date
from mulin.apps.sheets.rules.setup import LISTS, FormSetup
from mulin.core.dates import to_local_date


def adjust_title(fill: Fill, opened: OpenForm, new_setup: FormSetup, day: date) -> FormSetup:
    """Return `new_setup` with its `title`, which overrides the one printed in the file, set to suit `day`.

    For example, when a list headed "Allowances for May" is brought up to date in June, the override is
    "Allowances for June". An empty `title` means no override.
    """
    was_updating = opened.setup.update_rows
    will_update = new_setup.update_rows
    if was_updating and not will_update:
        return replace(new_setup, title="")

    starts_update = will_update and not was_updating
    is_override_outdated = bool(new_setup.title) and day != opened.day
    if starts_update or is_override_outdated:
        return replace(new_setup, title=_build_title_override(fill, opened, day, is_update=will_update))

    return new_setup


def _build_title_override(fill: Fill, opened: OpenForm, day: date, *, is_update: bool) -> str:
    """Return the printed title with its month moved to suit `day`, or "" if it needs no change."""
    last_fill = list_completed_form_fills(fill.form, fill.place).exclude(pk=fill.pk).first()
    printed_title = opened.parsed.title
    return propose_title(printed_title, day, last_fill, is_update=is_update)


def choose_update_day(fill: Fill, opened: OpenForm) -> date:
    """Return the reference date to which the list is brought up to date."""
    # The office sets the date of a collected form, and a further sheet shares the date of the first one.
    if fill.collection_id or opened.is_other_sheet:
        return opened.day

    # If `opened.day` is still the date printed in the file, and is past, it moves on: on 10 July, 31 May becomes
    # 31 July. Any other date stays.
    return propose_update_date(opened.day, printed=opened.parsed.day, today=to_local_date(opened.now))


def reopen_with_layout(opened: OpenForm, chosen_setup: FormSetup, *, is_new_sheet: bool) -> OpenForm:
    """Return the file as it is read with the sheet and header rows of `chosen_setup`."""
    parsed = parse_form_file(opened.data, chosen_setup, opened.viewer)
    if is_new_sheet:
        # Another sheet lists other people. `query` selects the residents, and None has it proposed anew.
        chosen_setup = replace(chosen_setup, query=None)
    return replace(opened, setup=chosen_setup, parsed=parsed)


def keep_slot_assignments(old_setup: FormSetup, new_setup: FormSetup) -> FormSetup:
    """Return the new setup with the worker's earlier choices of what goes into each slot.

    A slot is a place to fill in: a column or named row of the table, or a labelled blank such as "Filled in by".
    The choice for a column or row is kept if the new setup still has it. The setup proposed for a table lists no
    blanks, so their choices (keys that begin with "blank:") are kept without that test.

    All choices are dropped if the mode has changed, except from one kind of list to another.
    """
    stays_a_list = new_setup.mode in LISTS and old_setup.mode in LISTS
    if new_setup.mode != old_setup.mode and not stays_a_list:
        return new_setup

    kept_slots = {
        key: assignment
        for key, assignment in old_setup.slots.items()
        if key in new_setup.slots or key.startswith("blank:")
    }
    return replace(new_setup, slots={**new_setup.slots, **kept_slots})
