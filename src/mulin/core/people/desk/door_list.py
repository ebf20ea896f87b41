"""The staff list of doors (房屋): every flat with its use, owner and residents, also an empty one."""

from __future__ import annotations

from collections import defaultdict
from dataclasses import dataclass

from django.db.models import Q
from django.http import HttpResponse
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, gettext_noop

from mulin.core import gate
from mulin.core.db.natural_order import NaturalOrder
from mulin.core.exports.disclosure import Disclosure, iter_column_uuids
from mulin.core.people.desk.call_button import build_call_cell
from mulin.core.people.desk.cell_editors import build_door_use_editor
from mulin.core.people.desk.cells import get_home_url
from mulin.core.people.journal.announcing import gather_edits
from mulin.core.people.models.residence import Dwelling
from mulin.core.people.queries import list_current_residents
from mulin.core.people.queries.sensitive_reads import split_into_batches
from mulin.core.people.rules.choices import DoorUse
from mulin.core.places.building_list import list_place_tabs
from mulin.core.places.grid_filters import GridListing
from mulin.core.places.list_filters import build_door_search
from mulin.core.places.models import Kind, Place
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import ChoiceFilter, build_any_choice_filter, serve_list
from mulin.core.workbench.action_pages import Text
from mulin.core.workbench.columns import Cell, Column
from mulin.core.workbench.listing import Export, Listing

UNKNOWN = "unknown"


@dataclass(frozen=True)
class DoorRow:
    """One row of the list of doors."""

    door: Place
    dwelling: Dwelling | None
    households: int
    residents: int


def _build_door_rows(doors: list[Place]) -> list[DoorRow]:
    dwellings: dict[int, Dwelling] = {}
    household_ids = defaultdict(list)
    for batch in split_into_batches(doors):
        dwellings |= {row.door_id: row for row in Dwelling.objects.filter(door__in=batch).select_related("owner")}
        for door_id, household_id in list_current_residents().filter(place__in=batch).values_list("place", "household"):
            household_ids[door_id].append(household_id)

    rows = []
    for door in doors:
        ids = household_ids[door.pk]  # one for each resident
        rows.append(DoorRow(door, dwellings.get(door.pk), households=len(set(ids)), residents=len(ids)))
    return rows


def _build_use_condition(use: str) -> Q:
    if use == UNKNOWN:
        return Q(dwelling__isnull=True) | Q(dwelling__use="")
    return Q(dwelling__use=use)


@declare_page_access(verb="people.read", post=True)
@gather_edits()
def list_doors(request: Request) -> HttpResponse:
    """List the doors whose residents the viewer may read."""
    viewer = request.viewer
    doors = (
        Place.objects.standing().filter(viewer.build_scope_filter("people.read", "path"), kind=Kind.DOOR).defer("shape")
    )
    may_edit = viewer.can_somewhere("people.edit")
    uses: list[tuple[str, Text]] = [*DoorUse.choices, (UNKNOWN, _("不详"))]

    listing = Listing(
        title=gettext_lazy("楼栋房屋"),
        rows=gate.filter_visible(doors, viewer, "list").order_by(NaturalOrder("path")),
        views=list_place_tabs(viewer),
        filters=[
            build_door_search(_("门牌或房东"), ["dwelling__owner__name"], doors=[""]),
            GridListing(request, "people.read", "path").build_filter(counts=False),
            ChoiceFilter("use", _("房屋使用"), uses, apply=build_any_choice_filter(_build_use_condition)),
        ],
        prepare=_build_door_rows,
        columns=[
            Column(gettext_lazy("门牌"), lambda row: Cell(row.door, href=get_home_url(row.door)), sort="path"),
            Column(
                gettext_lazy("房屋使用"),
                lambda row: row.dwelling.get_use_display() if row.dwelling else "",
                name="use",
                editor=build_door_use_editor(lambda door: door, viewer) if may_edit else None,
            ),
            Column(gettext_lazy("户数"), "households", numeric=True),
            Column(gettext_lazy("人数"), "residents", numeric=True),
            Column(gettext_lazy("房东"), "dwelling__owner__name"),
            Column(
                _("房东电话"),
                lambda row: build_call_cell(row.dwelling.owner if row.dwelling else None, viewer),
                shown=may_edit,
                exported=False,
            ),
        ],
        key="uuid",
        export=Export(
            lambda rows: Disclosure(
                iter_column_uuids(rows, "dwelling__owner__uuid"), "address", gettext_noop("导出房屋名单")
            )
        ),
        empty=_("暂无门牌。导入或新增居民时会自动登记门牌。"),
    )
    return serve_list(request, listing)
