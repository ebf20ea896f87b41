"""The setup that follows from a worker's correction: a title to suit a new date, or slots for a new layout.

`opened` is one sheet of a form as it was before the correction, and `opened.day` is the reference date of its data. To
update a list (`update_rows`) is to remove those who no longer qualify, and add those who now do.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import date

from mulin.apps.sheets.models import Fill
from mulin.apps.sheets.queries.form_loading import OpenForm
from mulin.apps.sheets.queries.initial_setup import list_completed_form_fills, propose_title
from mulin.apps.sheets.rules.setup import GROUP, LISTS, FormSetup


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
        last_fill = list_completed_form_fills(fill.form, fill.place).exclude(pk=fill.pk).first()
        return replace(new_setup, title=propose_title(opened.parsed.title, day, last_fill, is_update=will_update))

    return new_setup


def keep_slot_assignments(old_setup: FormSetup, new_setup: FormSetup) -> FormSetup:
    """Return the new setup with the worker's earlier choices of what goes into each slot.

    A slot is a place to fill in: a column or named row of the table, or a labelled blank such as "Filled in by".
    The choice for a column or row is kept if the new setup still has it. The setup proposed for a table lists no
    blanks, so their choices (keys that begin with "blank:") are kept without that test.

    All choices are dropped if the mode has changed, except from one kind of list to another.
    """
    stays_a_list = new_setup.mode in LISTS and old_setup.mode in LISTS
    if (new_setup.mode, new_setup.source) != (old_setup.mode, old_setup.source) and not stays_a_list:
        return new_setup

    kept_slots = {
        key: assignment
        for key, assignment in old_setup.slots.items()
        if key in new_setup.slots or key.startswith(("blank:", GROUP))
    }
    return replace(new_setup, slots={**new_setup.slots, **kept_slots})
