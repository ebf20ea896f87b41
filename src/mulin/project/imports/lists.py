"""The registry of import types, and the functions that ask an import's questions and run it."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import datetime
from functools import partial
from typing import Protocol

from django.db import transaction
from django.utils.functional import Promise
from django.utils.translation import gettext_lazy as _

from mulin.apps.collective.policies import KEEPER_PERMISSION
from mulin.core.gate import Viewer
from mulin.core.places.models import Kind as PlaceKind
from mulin.core.places.models import Place
from mulin.project.gc_tuning import reduce_garbage_collection
from mulin.project.imports import collective, collective_assets, collective_members, history, people, state_words
from mulin.project.imports.books import BooksImport
from mulin.project.imports.care import CareNeedsImport, HelpersImport
from mulin.project.imports.column_units import ask_about_measurement_units
from mulin.project.imports.columns import ask_about_ambiguous_columns
from mulin.project.imports.commas import ask_about_extra_commas
from mulin.project.imports.dittos import fill_ditto_marks
from mulin.project.imports.facilities import FacilitiesImport
from mulin.project.imports.grids import read_management_grid_column
from mulin.project.imports.home_tree import plan_places_for_new_addresses
from mulin.project.imports.hotline_times import mark_handover_column_read
from mulin.project.imports.journal import ImportJournal
from mulin.project.imports.logins import LoginsImport
from mulin.project.imports.merged_cells import resolve_quantities_in_merged_cells
from mulin.project.imports.models import Import
from mulin.project.imports.people import PeopleImport
from mulin.project.imports.personal_details import read_personal_details
from mulin.project.imports.places import PlacesImport
from mulin.project.imports.plan import ImportPlan, ProgressCallback, RowProblem, list_unmapped_required_fields
from mulin.project.imports.questions import ImportDraft, ImportStep
from mulin.project.imports.totals import ask_about_wrong_totals, separate_total_rows
from mulin.project.imports.units import UnitsImport
from mulin.project.imports.voices import (
    VoicesImport,
    ask_about_confidential_callers,
    list_ticket_warnings,
    read_ticket_replies,
)
from mulin.project.spreadsheet import LONGEST_CELL, MOST_BYTES, Sheet
from mulin.project.spreadsheet.fields import (
    ASSETS,
    BOOKS,
    CONTRACTS,
    FACILITIES,
    HELPERS,
    HOMES,
    LOGINS,
    PEOPLE,
    PLACES,
    STAKES,
    UNITS,
    VOICES,
    Mapped,
    guess_column_mapping,
)
from mulin.project.spreadsheet.import_field import ImportField


class ListImporter(Protocol):
    """The protocol of importers, which validate a list and then write the validated rows."""

    def check(self, sheet: Sheet, mapped: Mapped, progress: ProgressCallback | None = None) -> ImportPlan:
        """Validate every row and return the import plan, with all problems found."""
        ...

    def write(self, journal: ImportJournal) -> None:
        """Save the validated rows, all or none, recording created and changed rows in the journal."""
        ...


@dataclass(frozen=True)
class ImportType:
    """A type of import: its name, the permission it needs, its fields and its importer.

    `batch` is the number of rows of a long list written at a time; it is 0, all at once, if rows depend on
    later rows. With `partly`, invalid rows are skipped; otherwise one error blocks the whole list. `longest`
    is the cell length above which the file is refused. `remarks` returns notes about the whole list.
    With `points`, rows may hold coordinates, so the user is asked which map they come from.
    `steps` ask questions about the whole list (`questions.py`); `last_steps` run after those about states.
    """

    code: str
    title: str | Promise
    verb: str
    fields: tuple[ImportField, ...]
    make: Callable[..., ListImporter]
    batch: int = 0
    partly: bool = False
    longest: int = LONGEST_CELL
    remarks: Callable[[Sheet, Mapped], list[str]] = lambda _sheet, _mapped: []
    points: bool = False
    steps: tuple[ImportStep, ...] = ()
    last_steps: tuple[ImportStep, ...] = ()


COMMON_STEPS = (ask_about_measurement_units, ask_about_wrong_totals, resolve_quantities_in_merged_cells)
# The lists in which a row called 合计 is a total whatever else it holds. In the others it may be somebody's name.
TYPES_WITH_TOTAL_ROWS = {"places", "units", "facilities", "books", "assets", "contracts", "stakes"}
IMPORT_TYPES = {
    kind.code: kind
    for kind in (
        ImportType("places", _("地方名单"), "places.edit", PLACES, PlacesImport, points=True),
        ImportType(
            "people",
            _("居民名单"),
            "people.edit",
            PEOPLE,
            PeopleImport,
            batch=1000,
            remarks=people.list_resident_warnings,
            last_steps=(
                fill_ditto_marks,
                read_personal_details,
                read_management_grid_column,
                plan_places_for_new_addresses,
            ),
        ),
        ImportType("units", _("单位名单"), "places.edit", UNITS, UnitsImport),
        ImportType("logins", _("登录名单"), "access.manage", LOGINS, LoginsImport),
        ImportType("helpers", _("帮扶人名单"), "care.work", HELPERS, HelpersImport),
        ImportType("homes", _("帮扶登记表"), "care.work", HOMES, CareNeedsImport),
        ImportType("facilities", _("设施名单"), "map.edit", FACILITIES, FacilitiesImport, points=True),
        ImportType("books", _("书单"), "things.lend", BOOKS, BooksImport),
        ImportType(
            "voices",
            _("别处的留言"),
            "voice.record",
            VOICES,
            VoicesImport,
            batch=50,
            partly=True,
            longest=MOST_BYTES,
            remarks=list_ticket_warnings,
            steps=(ask_about_confidential_callers,),
            last_steps=(read_ticket_replies, mark_handover_column_read),
        ),
        ImportType(
            "assets",
            _("资产清单"),
            KEEPER_PERMISSION,
            ASSETS,
            collective_assets.AssetsImport,
            steps=(collective_assets.read_asset_inventory_columns,),
            last_steps=(collective_assets.ask_about_stored_assets,),
        ),
        ImportType(
            "contracts",
            _("合同清单"),
            KEEPER_PERMISSION,
            CONTRACTS,
            collective.ContractsImport,
            steps=(collective.read_contract_asset_names,),
        ),
        ImportType(
            "stakes",
            _("成员名册"),
            KEEPER_PERMISSION,
            STAKES,
            collective_members.StakesImport,
            steps=(collective_members.detect_shares_in_ten_thousands, collective_members.assign_row_households),
            last_steps=(collective_members.choose_household_payees, collective_members.ask_about_rounded_bank_accounts),
        ),
    )
}


def with_coordinate_system(kind: ImportType, coordinates: str) -> ImportType:
    """Return the import type set up to read its points in the given coordinate system."""
    return replace(kind, make=partial(kind.make, coordinates=coordinates)) if kind.points and coordinates else kind


def suggest_import_type(kind: ImportType, head: tuple[str, ...]) -> ImportType | None:
    """Return a different import type if the headings clearly fit it better than the chosen one."""
    found = {code: guess_column_mapping(one.fields, head) for code, one in IMPORT_TYPES.items()}

    def count_matched_fields(one: ImportType) -> int:
        return len(found[one.code]) if not list_unmapped_required_fields(one.fields, found[one.code]) else 0

    best = max(IMPORT_TYPES.values(), key=count_matched_fields)
    return best if count_matched_fields(best) > max(count_matched_fields(kind), len(found[kind.code])) else None


def prepare_import_draft(
    kind: ImportType,
    sheet: Sheet,
    mapped: Mapped,
    *,
    by: Viewer,
    community: Place | None = None,
    given: Mapping[str, str] | None = None,
    remembered: Mapping[str, str] | None = None,
) -> ImportDraft:
    """Run an import type's question steps over a list; return the draft to be validated and written."""
    draft = ImportDraft(sheet, kind.fields, mapped, by=by, community=community, given=given, remembered=remembered)
    first = [
        ask_about_extra_commas,
        *([separate_total_rows] if kind.code in TYPES_WITH_TOTAL_ROWS else []),
        ask_about_ambiguous_columns,
    ]
    draft.run_steps(
        (
            *first,
            *kind.steps,
            state_words.VOCABULARY_BY_TYPE[kind.code].ask_about_status_words,
            *kind.last_steps,
            *COMMON_STEPS,
        )
    )
    return draft


def import_list(
    kind: ImportType,
    sheet: Sheet,
    mapped: Mapped,
    *,
    by: Viewer,
    now: datetime,
    community: Place | None = None,
    progress: ProgressCallback | None = None,
    leave_out: bool = False,
    wrong: Sequence[RowProblem] = (),
    source: Import | None = None,
    whole: Sheet | None = None,
) -> ImportPlan:
    """Validate a list and, if it has no errors, write it; imports run one at a time, all or nothing.

    With `leave_out`, invalid rows are skipped and the rest written; `wrong` lists problems already known.
    The written rows are recorded under `source`, so that they can be undone. If `sheet` is one batch of a
    list, `whole` is the entire list. A sheet that has not been through `prepare_import_draft` is read with the
    preselected and default answers.
    """
    if sheet.answers is None:
        draft = prepare_import_draft(kind, sheet, mapped, by=by, community=community)
        if draft.open_questions:
            return ImportPlan(rows=len(sheet.lines), questions=draft.open_questions)
        sheet, mapped = draft.sheet, draft.mapped
    with reduce_garbage_collection(), transaction.atomic():
        # Locking the sub-district's row makes imports run one at a time.
        list(Place.objects.select_for_update(no_key=True).filter(kind=PlaceKind.STREET))
        job = kind.make(by=by, now=now, community=community)
        if whole is not None and isinstance(job, PeopleImport | VoicesImport):
            job.scan_whole_list(whole, mapped)
        bad = {one.line for one in wrong}
        good = replace(sheet, lines=tuple(line for line in sheet.lines if line.number not in bad)) if bad else sheet
        plan = job.check(good, mapped, progress)
        plan.rows += len(bad)
        plan.problems = sorted([*wrong, *plan.problems], key=lambda one: one.line)
        if leave_out or not plan.problems:
            journal = ImportJournal()
            job.write(journal)
            if source is not None:
                history.record_import_batch(source, plan, journal)
    return plan
