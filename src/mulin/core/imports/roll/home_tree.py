"""The import step that plans the unregistered estates, buildings and doors named in a residents' list.

An address such as 桂花园3幢2单元201 names an estate (桂花园), a building (3幢), a unit (2单元) and a door (201). The
import's columns and `address.parse_address` call an estate a `compound`.
"""

from __future__ import annotations

import re

from django.utils.translation import gettext as _

from mulin.core.imports.place_index import PlaceIndex
from mulin.core.imports.questions import ImportDraft, ImportQuestion
from mulin.core.imports.roll.community_places import CommunityPlaces
from mulin.core.imports.roll.new_buildings import BuildingPlanner
from mulin.core.imports.roll.new_estates import ask_about_missing_estates, unify_estate_names
from mulin.core.imports.roll.unregistered_homes import collect_unregistered_homes
from mulin.core.imports.workbooks import match_full_names
from mulin.core.places import address
from mulin.core.places.normalization import collapse_whitespace
from mulin.core.places.queries import COMMUNITIES

_ESTATE_NAME = re.compile(r"\D{2,12}(?:小区|园|苑|公寓)(?:.期)?")  # 桂花园, 桂花园二期


def plan_places_for_new_addresses(draft: ImportDraft) -> None:
    """Ask about unclear addresses, and give each row in a new building its position in the place tree."""
    has_address_column = "door" in draft.mapped or "building" in draft.mapped
    if draft.open_questions or not has_address_column:
        return

    place_index = PlaceIndex(doors=False, buildings=True)
    _infer_row_communities(draft, place_index)
    _ask_if_worksheet_names_estate(draft, place_index)

    for home_community, homes in collect_unregistered_homes(draft, place_index).items():
        places = CommunityPlaces(home_community, place_index)
        unified_homes = unify_estate_names(draft, places, homes)
        located_homes = ask_about_missing_estates(draft, places, unified_homes)
        BuildingPlanner(draft, places, located_homes).plan_buildings()


def _infer_row_communities(draft: ImportDraft, place_index: PlaceIndex) -> None:
    """Give each row without a community the one that its address names in full."""
    if draft.community is not None:
        return

    communities = [place for place in place_index.by_path.values() if place.kind in COMMUNITIES]
    for line in draft.sheet.lines:
        if not draft.get_row_text(line, "community"):
            named = match_full_names(draft.get_row_text(line, "door"), communities)
            if len(named) == 1:
                draft.set_text(line.number, "community", named[0].name)


def _ask_if_worksheet_names_estate(draft: ImportDraft, place_index: PlaceIndex) -> None:
    """Ask whether a sheet named after an estate applies to its rows that name no estate."""
    name = collapse_whitespace(draft.sheet.name)
    if (
        "compound" in draft.mapped
        or not _ESTATE_NAME.fullmatch(name)
        or place_index.find_place_by_name(name, COMMUNITIES)
    ):
        return

    lines_without_estate = _list_lines_without_estate(draft)
    if not lines_without_estate:
        return

    text = _("工作表名为“%(name)s”。未填写小区的行是否都属于该小区？") % {"name": name}
    question = ImportQuestion(f"sheet:{name}", text, (("yes", _("是")), ("no", _("不是"))), default="no")
    if draft.ask_question(question) == "yes":
        for line_number in lines_without_estate:
            draft.set_text(line_number, "compound", name)


def _list_lines_without_estate(draft: ImportDraft) -> list[int]:
    """Return the numbers of the lines that are taken to name no estate, in a list that has no column for estates."""
    # If the building has its own column, the cells are not searched for an estate, and every line counts.
    if "building" in draft.mapped:
        return [line.number for line in draft.sheet.lines]

    line_numbers = []
    for line in draft.sheet.lines:
        whole_address = address.parse_address(draft.get_row_text(line, "door"))  # 桂花园3幢201, or only 3幢201
        if whole_address and not whole_address.compound:
            line_numbers.append(line.number)
    return line_numbers
