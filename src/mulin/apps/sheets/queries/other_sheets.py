"""The further sheets of a workbook, or tables of a Word file, that are filled in one go with the first."""

from __future__ import annotations

from dataclasses import replace
from typing import NamedTuple

from mulin.apps.sheets.queries.form_loading import OpenForm
from mulin.apps.sheets.queries.initial_setup import propose_form_setup
from mulin.apps.sheets.queries.plan import FillPlan
from mulin.apps.sheets.queries.plan_builders import compute_form_fill_values
from mulin.apps.sheets.rules.setup import FormSetup, hash_form_headings, strip_dates_from_title
from mulin.core.refusals import catch_refusal

MOST_SHEETS = 12


class PlannedSheet(NamedTuple):
    """A sheet with what it is to be filled with."""

    opened: OpenForm
    plan: FillPlan


def build_answer_prefix(sheet: str) -> str:
    """Return what the keys of a further sheet's answers begin with; no sheet's name can hold a bracket."""
    return f"[{sheet}]"


def list_other_sheet_names(first: OpenForm) -> list[str]:
    """Return the further sheets that could be filled."""
    sheets = first.layout.sheets if first.layout else ()
    other_names = [name for name in sheets if name != first.parsed.sheet]
    return other_names[: MOST_SHEETS - 1]  # the first sheet counts too


def open_other_sheet(first: OpenForm, setup: FormSetup) -> OpenForm | None:
    """Open the further sheet that a setup names; None if the file has no such table."""
    prefix = build_answer_prefix(setup.sheet)
    answers = {key.removeprefix(prefix): answer for key, answer in first.answers.items() if key.startswith(prefix)}
    with catch_refusal():
        other_sheet = replace(first.reread(setup), answers=answers, is_other_sheet=True)
        return other_sheet if other_sheet.layout else None
    return None  # the sheet was refused


def open_other_sheets(first: OpenForm) -> list[OpenForm]:
    """Open the further sheets that are filled, in the order of the file."""
    setups = [first.setup.others[name] for name in list_other_sheet_names(first) if name in first.setup.others]
    return [other_sheet for setup in setups if (other_sheet := open_other_sheet(first, setup))]


def plan_other_sheets(first: OpenForm, *, log: bool = False) -> list[PlannedSheet]:
    """Compute the values for each further sheet."""
    return [
        PlannedSheet(other_sheet, compute_form_fill_values(other_sheet, log=log))
        for other_sheet in open_other_sheets(first)
    ]


def propose_other_sheet(first: OpenForm, name: str) -> OpenForm | None:
    """Open a further sheet with the setup that its own title and headings suggest."""
    other_sheet = open_other_sheet(first, FormSetup(sheet=name))
    if other_sheet is None:
        return None
    title = other_sheet.parsed.title or name
    return replace(other_sheet, setup=propose_form_setup(other_sheet, title))


def propose_other_setups(first: OpenForm) -> dict[str, FormSetup]:
    """Propose the further sheets to fill: the blank ones, unless they repeat another for a different month."""
    # Not every sheet holds a table; some have only instructions, for example.
    sheets_with_table = first.layout.tables if first.layout else ()
    seen_sheets = {_identify_sheet(first)}
    setups = {}
    for name in list_other_sheet_names(first):
        if name not in sheets_with_table:
            continue
        other_sheet = propose_other_sheet(first, name)
        if other_sheet is None or other_sheet.came_filled:
            continue

        identity = _identify_sheet(other_sheet)
        if identity not in seen_sheets:
            seen_sheets.add(identity)
            setups[name] = other_sheet.setup

    return setups


def _identify_sheet(opened: OpenForm) -> tuple[str, str, str]:
    """Return what two sheets share if one repeats the other: the headings, and the title and name without dates."""
    parsed = opened.parsed
    return hash_form_headings(opened.slots), strip_dates_from_title(parsed.title), strip_dates_from_title(parsed.sheet)
