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

from mulin.apps.collective.policies import KEEPER_PERMISSION as KEEPS
from mulin.core.gate import Viewer
from mulin.core.places.models import Kind as PlaceKind
from mulin.core.places.models import Place
from mulin.project.collecting import seldom_collecting
from mulin.project.imports import collective, collective_assets, collective_members, history, people, state_words
from mulin.project.imports.books import BooksImport
from mulin.project.imports.care import HelpersImport, HomesImport
from mulin.project.imports.column_units import ask_for_units
from mulin.project.imports.columns import ask_about_columns
from mulin.project.imports.commas import ask_about_commas
from mulin.project.imports.dittos import fill_dittos
from mulin.project.imports.facilities import FacilitiesImport
from mulin.project.imports.grids import read_grids
from mulin.project.imports.home_tree import plan_homes
from mulin.project.imports.hotline_times import mark_handover_read
from mulin.project.imports.journal import Journal
from mulin.project.imports.logins import LoginsImport
from mulin.project.imports.merged import settle_merged_quantities
from mulin.project.imports.models import Import
from mulin.project.imports.particulars import read_further_facts
from mulin.project.imports.people import PeopleImport
from mulin.project.imports.places import PlacesImport
from mulin.project.imports.plan import Plan, Problem, Progress, missing
from mulin.project.imports.questions import Draft, Step
from mulin.project.imports.totals import confirm_totals, set_totals_apart
from mulin.project.imports.units import UnitsImport
from mulin.project.imports.voices import VoicesImport, ask_about_secrecy, read_replies, remarks
from mulin.project.spreadsheet import LONGEST_CELL, MOST_BYTES, Sheet
from mulin.project.spreadsheet.field import Field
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
    guess,
)


class ListImport(Protocol):
    """The protocol of importers, which validate a list and then write the validated rows."""

    def check(self, sheet: Sheet, mapped: Mapped, progress: Progress | None = None) -> Plan:
        """Validate every row and return the import plan, with all problems found."""
        ...

    def write(self, journal: Journal) -> None:
        """Save the validated rows, all or none, recording created and changed rows in the journal."""
        ...


@dataclass(frozen=True)
class Kind:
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
    fields: tuple[Field, ...]
    make: Callable[..., ListImport]
    batch: int = 0
    partly: bool = False
    longest: int = LONGEST_CELL
    remarks: Callable[[Sheet, Mapped], list[str]] = lambda _sheet, _mapped: []
    points: bool = False
    steps: tuple[Step, ...] = ()
    last_steps: tuple[Step, ...] = ()


COMMON_STEPS = (ask_for_units, confirm_totals, settle_merged_quantities)
# The lists in which a row called 合计 is a total whatever else it holds. In the others it may be somebody's name.
OF_THINGS = {"places", "units", "facilities", "books", "assets", "contracts", "stakes"}
KINDS = {
    kind.code: kind
    for kind in (
        Kind("places", _("地方名单"), "places.edit", PLACES, PlacesImport, points=True),
        Kind(
            "people",
            _("居民名单"),
            "people.edit",
            PEOPLE,
            PeopleImport,
            batch=1000,
            remarks=people.remarks,
            last_steps=(fill_dittos, read_further_facts, read_grids, plan_homes),
        ),
        Kind("units", _("单位名单"), "places.edit", UNITS, UnitsImport),
        Kind("logins", _("登录名单"), "access.manage", LOGINS, LoginsImport),
        Kind("helpers", _("帮扶人名单"), "care.work", HELPERS, HelpersImport),
        Kind("homes", _("帮扶登记表"), "care.work", HOMES, HomesImport),
        Kind("facilities", _("设施名单"), "map.edit", FACILITIES, FacilitiesImport, points=True),
        Kind("books", _("书单"), "things.lend", BOOKS, BooksImport),
        Kind(
            "voices",
            _("别处的留言"),
            "voice.record",
            VOICES,
            VoicesImport,
            batch=50,
            partly=True,
            longest=MOST_BYTES,
            remarks=remarks,
            steps=(ask_about_secrecy,),
            last_steps=(read_replies, mark_handover_read),
        ),
        Kind(
            "assets",
            _("资产清单"),
            KEEPS,
            ASSETS,
            collective_assets.AssetsImport,
            steps=(collective_assets.read_inventory_form,),
            last_steps=(collective_assets.ask_about_stored_assets,),
        ),
        Kind(
            "contracts",
            _("合同清单"),
            KEEPS,
            CONTRACTS,
            collective.ContractsImport,
            steps=(collective.read_asset_names,),
        ),
        Kind(
            "stakes",
            _("成员名册"),
            KEEPS,
            STAKES,
            collective_members.StakesImport,
            steps=(collective_members.read_unit_of_shares, collective_members.read_households),
            last_steps=(collective_members.choose_payees, collective_members.ask_about_rounded_accounts),
        ),
    )
}


def located(kind: Kind, coordinates: str) -> Kind:
    """Return the import type set up to read its points in the given coordinate system."""
    return replace(kind, make=partial(kind.make, coordinates=coordinates)) if kind.points and coordinates else kind


def meant(kind: Kind, head: tuple[str, ...]) -> Kind | None:
    """Return a different import type if the headings clearly fit it better than the chosen one."""
    found = {code: guess(one.fields, head) for code, one in KINDS.items()}

    def count_matched_fields(one: Kind) -> int:
        return len(found[one.code]) if not missing(one.fields, found[one.code]) else 0

    best = max(KINDS.values(), key=count_matched_fields)
    return best if count_matched_fields(best) > max(count_matched_fields(kind), len(found[kind.code])) else None


def ask_questions(
    kind: Kind,
    sheet: Sheet,
    mapped: Mapped,
    *,
    by: Viewer,
    community: Place | None = None,
    given: Mapping[str, str] | None = None,
    remembered: Mapping[str, str] | None = None,
) -> Draft:
    """Run an import type's question steps over a list; return the draft to be validated and written."""
    draft = Draft(sheet, kind.fields, mapped, by=by, community=community, given=given, remembered=remembered)
    first = [ask_about_commas, *([set_totals_apart] if kind.code in OF_THINGS else []), ask_about_columns]
    draft.run_steps(
        (*first, *kind.steps, state_words.BY_KIND[kind.code].ask_about_status_words, *kind.last_steps, *COMMON_STEPS)
    )
    return draft


def bring_in(
    kind: Kind,
    sheet: Sheet,
    mapped: Mapped,
    *,
    by: Viewer,
    now: datetime,
    community: Place | None = None,
    progress: Progress | None = None,
    leave_out: bool = False,
    wrong: Sequence[Problem] = (),
    source: Import | None = None,
    whole: Sheet | None = None,
) -> Plan:
    """Validate a list and, if it has no errors, write it; imports run one at a time, all or nothing.

    With `leave_out`, invalid rows are skipped and the rest written; `wrong` lists problems already known.
    The written rows are recorded under `source`, so that they can be undone. If `sheet` is one batch of a
    list, `whole` is the entire list. A sheet that has not been through `ask_questions` is read with the
    preselected and default answers.
    """
    if sheet.answers is None:
        draft = ask_questions(kind, sheet, mapped, by=by, community=community)
        if draft.open_questions:
            return Plan(rows=len(sheet.lines), questions=draft.open_questions)
        sheet, mapped = draft.sheet, draft.mapped
    with seldom_collecting(), transaction.atomic():
        # Locking the sub-district's row makes imports run one at a time.
        list(Place.objects.select_for_update(no_key=True).filter(kind=PlaceKind.STREET))
        job = kind.make(by=by, now=now, community=community)
        if whole is not None and isinstance(job, PeopleImport | VoicesImport):
            job.survey(whole, mapped)
        bad = {one.line for one in wrong}
        good = replace(sheet, lines=tuple(line for line in sheet.lines if line.number not in bad)) if bad else sheet
        plan = job.check(good, mapped, progress)
        plan.rows += len(bad)
        plan.problems = sorted([*wrong, *plan.problems], key=lambda one: one.line)
        if leave_out or not plan.problems:
            journal = Journal()
            job.write(journal)
            if source is not None:
                history.add(source, plan, journal)
    return plan
