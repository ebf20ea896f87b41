"""The import type of residents."""

from __future__ import annotations

from django.urls import reverse
from django.utils.translation import gettext_lazy

from mulin.core.gate import Viewer
from mulin.core.imports import registry
from mulin.core.imports.registry import ImportType
from mulin.core.imports.roll import columns
from mulin.core.imports.roll.address_gaps import (
    ask_about_rows_without_door,
    ask_about_short_addresses,
    ask_about_unread_address_columns,
)
from mulin.core.imports.roll.arrival_days import read_arrival_days
from mulin.core.imports.roll.arrival_records import read_arrival_column
from mulin.core.imports.roll.corrections import ask_about_newer_corrections
from mulin.core.imports.roll.dwelling_columns import read_rows_of_empty_flats, recognize_owners_list
from mulin.core.imports.roll.grids import read_management_grid_column
from mulin.core.imports.roll.home_tree import plan_places_for_new_addresses
from mulin.core.imports.roll.name_cells import read_names_out_of_cells, read_owners_like_names
from mulin.core.imports.roll.party_members import offer_branch_membership, register_membership_undo
from mulin.core.imports.roll.past_homes import read_homes_of_departed
from mulin.core.imports.roll.people import PeopleImport
from mulin.core.imports.roll.personal_details import read_personal_details
from mulin.core.imports.roll.phone_cells import read_phones_out_of_cells
from mulin.core.imports.roll.record_changes import register_record_undo
from mulin.core.imports.roll.record_columns import read_owned_doors, read_record_columns
from mulin.core.imports.roll.resident_warnings import list_resident_warnings
from mulin.core.imports.roll.roads import read_road_columns
from mulin.core.imports.roll.undo import register_undo_handlers
from mulin.core.people import facts
from mulin.core.people.actions.mark_kinds import LONGEST_NAME
from mulin.core.people.models import SENSITIVE
from mulin.core.people.rules.marks import require_mark_not_duplicating_field, require_no_forbidden_topic
from mulin.core.refusals import catch_refusal, require_max_length
from mulin.core.spreadsheet.vocabulary import normalize_heading


def build_add_column_url(heading: str, viewer: Viewer, back_url: str) -> str:
    """Return the address that adds an unread column to the roll, or "" if the roll must not or cannot have it."""
    if not viewer.can_somewhere(SENSITIVE) or normalize_heading(heading) in {"", "序号"}:
        return ""

    with catch_refusal() as attempt:
        require_max_length(heading, LONGEST_NAME)
        require_no_forbidden_topic(heading)
        require_mark_not_duplicating_field(heading)
    is_known = facts.find_fact_by_heading(heading, facts.list_facts(viewer, internal=True))
    if attempt.refusal or is_known:
        return ""
    return reverse("people:add_column", query={"name": heading, "back": back_url})


PEOPLE = ImportType(
    code="people",
    title=gettext_lazy("居民名单"),
    verb="people.edit",
    fields=columns.PEOPLE,
    make=PeopleImport,
    statuses=columns.RESIDENT_STATUSES,
    rank=20,
    batch=1000,
    remarks=list_resident_warnings,
    steps=(recognize_owners_list, read_record_columns, ask_about_unread_address_columns),
    last_steps=(
        read_road_columns,
        read_names_out_of_cells,
        ask_about_rows_without_door,
        ask_about_short_addresses,
        read_personal_details,
        read_phones_out_of_cells,
        read_arrival_column,
        read_arrival_days,
        read_owners_like_names,
        read_owned_doors,
        read_rows_of_empty_flats,
        read_management_grid_column,
        offer_branch_membership,
        read_homes_of_departed,
        plan_places_for_new_addresses,
        ask_about_newer_corrections,
    ),
    shown_to_admins=True,
    offer_column=build_add_column_url,
)


def register_imports() -> None:
    """Register the import type and how to undo it."""
    registry.register(PEOPLE)
    register_undo_handlers()
    register_membership_undo()
    register_record_undo()
