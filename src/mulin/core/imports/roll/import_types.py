"""The import type of residents."""

from __future__ import annotations

from django.utils.translation import gettext_lazy

from mulin.core.imports import registry
from mulin.core.imports.registry import ImportType
from mulin.core.imports.roll import columns
from mulin.core.imports.roll.address_gaps import (
    ask_about_list_without_doors,
    ask_about_rows_without_door,
    ask_about_short_addresses,
)
from mulin.core.imports.roll.arrival_days import read_arrival_days
from mulin.core.imports.roll.arrival_records import read_arrival_column
from mulin.core.imports.roll.corrections import ask_about_newer_corrections
from mulin.core.imports.roll.dwelling_columns import read_rows_of_empty_flats, recognize_owners_list
from mulin.core.imports.roll.grids import read_management_grid_column
from mulin.core.imports.roll.home_tree import plan_places_for_new_addresses
from mulin.core.imports.roll.name_cells import read_names_out_of_cells, read_owners_like_names
from mulin.core.imports.roll.new_people import (
    ask_about_rows_called_total,
    ask_whether_owners_live_there,
    withhold_guessed_names,
)
from mulin.core.imports.roll.party_members import offer_branch_membership, register_membership_undo
from mulin.core.imports.roll.past_homes import read_homes_of_departed
from mulin.core.imports.roll.people import PeopleImport
from mulin.core.imports.roll.personal_details import read_personal_details
from mulin.core.imports.roll.phone_cells import read_phones_out_of_cells
from mulin.core.imports.roll.record_changes import register_record_undo
from mulin.core.imports.roll.record_columns import read_owned_doors, read_record_columns
from mulin.core.imports.roll.resident_warnings import list_resident_warnings
from mulin.core.imports.roll.roads import read_road_columns
from mulin.core.imports.roll.table_cells import read_table_columns
from mulin.core.imports.roll.targets import choose_fact_columns
from mulin.core.imports.roll.undo import register_undo_handlers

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
    column_steps=(withhold_guessed_names, read_record_columns, choose_fact_columns),
    steps=(ask_about_rows_called_total, recognize_owners_list, ask_about_list_without_doors),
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
        ask_whether_owners_live_there,
        read_rows_of_empty_flats,
        read_management_grid_column,
        offer_branch_membership,
        read_homes_of_departed,
        plan_places_for_new_addresses,
        read_table_columns,
        ask_about_newer_corrections,
    ),
    shown_to_admins=True,
)


def register_imports() -> None:
    """Register the import type and how to undo it."""
    registry.register(PEOPLE)
    register_undo_handlers()
    register_membership_undo()
    register_record_undo()
