"""Views of grids (网格): the list with counts, a grid's record and the creation form."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from uuid import UUID

from django.db.models import Q, QuerySet
from django.http import Http404, HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, pgettext_lazy

from mulin.core import gate
from mulin.core.access.actions import grids as actions
from mulin.core.access.grid_workers import MANAGE, get_grid_worker_names
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import NOBODY
from mulin.core.gate import Viewer
from mulin.core.people.desk.cells import get_home_url
from mulin.core.people.models import Person
from mulin.core.people.queries import list_current_residents
from mulin.core.places.grids import NO_GRID, get_grid_title, list_grids, select_places_with_grid
from mulin.core.places.models import Grid, Kind
from mulin.core.places.normalization import build_natural_sort_key
from mulin.core.places.queries import get_community_title, get_duty_phone, list_permitted_communities
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import (
    Action,
    ActionSubject,
    Cell,
    ChoiceFilter,
    Column,
    Export,
    Link,
    Listing,
    Record,
    serve_action,
    serve_list,
    serve_record,
)
from mulin.core.workbench.action_pages import Text
from mulin.portal.grids.counts import Area, GridCounts, build_grid_resident_selection, get_grid_count_key
from mulin.portal.grids.forms import CommunityForm, GridForm

READ = "people.read"
TITLE = pgettext_lazy("menu", "网格")
NOTE = gettext_lazy(
    "网格员的姓名和公开电话将显示在“有事找谁”中。本网格的新诉求和待办优先分给网格员，其他同事也可认领。"
)


@dataclass(frozen=True)
class GridRow:
    """One row of the grid list: a grid, or the part of a community that lies in none."""

    home: str  # the community's path
    grid: Grid | None = None

    @property
    def area(self) -> Area:
        """Return the key under which the row's counts are stored."""
        return get_grid_count_key(self.home, self.grid)


def _list_grid_count_cell_builders(counts: GridCounts, viewer: Viewer) -> list[tuple[Text, Callable[[Area], Cell]]]:
    builders: list[tuple[Text, Callable[[Area], Cell]]] = [(gettext_lazy("户数"), counts.build_household_cell)]
    builders += [(column.label, partial(counts.build_cell, column)) for column in counts.questions]
    if viewer.can_somewhere("voice.read"):
        builders.append((gettext_lazy("在办事项"), counts.build_matter_cell))
    return builders


def _build_grid_count_table_column(label: Text, build: Callable[[Area], Cell]) -> Column:
    return Column(label, lambda row: build(row.area), numeric=True)


def _build_grid_worker_name_cell(grid: Grid | None, workers: dict[int, str]) -> Cell:
    if grid is None:
        return Cell("")
    if grid.pk in workers:
        return Cell(workers[grid.pk])
    if grid.worker:
        return Cell(_("已离岗，待重新指定"), style="late")
    return Cell(_("未指定"), style="soft")


def _list_residents_to_count(request: Request, community_paths: list[str]) -> QuerySet[Person]:
    """Return the residents of only those communities that the filter leaves on the page."""
    requested_paths = set(request.GET.getlist("community")) - {""}
    counted_paths = set(community_paths)
    if requested_paths:
        counted_paths &= requested_paths

    within = Q(pk__in=[])  # matches nobody until a community is added
    for path in counted_paths:
        within |= Q(place_path__below=path)
    return list_current_residents().filter(within)


@declare_page_access(verb=READ)
def list_grids_with_counts(request: Request) -> HttpResponse:
    """List the grids with their counts, and for each community a row for what lies in no grid."""
    viewer = request.viewer
    now = timezone.now()
    grids = list_grids(viewer)
    community_paths = list(dict.fromkeys(grid.place_path for grid in grids))

    rows: list[GridRow] = []
    for path in community_paths:
        rows += [GridRow(path, grid) for grid in grids if grid.place_path == path]
        rows.append(GridRow(path, grid=None))

    counts = GridCounts(viewer, now, _list_residents_to_count(request, community_paths))
    workers = get_grid_worker_names(grids, to_local_date(now))

    def build_grid_name_cell(row: GridRow) -> Cell:
        if row.grid is None:
            return Cell(_("未划入网格"), href=build_grid_resident_selection((row.home, NO_GRID)).url, style="soft")
        return Cell(get_grid_title(row.grid), href=reverse("grid", args=[row.grid.uuid]))

    has_several_communities = len(community_paths) > 1
    filters = []
    if has_several_communities:
        community_choices = [(path, get_community_title(path)) for path in community_paths]
        filters.append(ChoiceFilter("community", _("社区"), community_choices, lookup="home"))

    count_columns = [
        _build_grid_count_table_column(label, build) for label, build in _list_grid_count_cell_builders(counts, viewer)
    ]
    listing = Listing(
        title=TITLE,
        subtitle=_("“不详”指缺少出生日期或门牌、无法统计的居民") if grids else "",
        rows=rows,
        filters=filters,
        columns=[
            Column(gettext_lazy("网格"), build_grid_name_cell),
            Column(gettext_lazy("社区"), lambda row: get_community_title(row.home), shown=has_several_communities),
            Column(gettext_lazy("网格员"), lambda row: _build_grid_worker_name_cell(row.grid, workers)),
            *count_columns,
        ],
        primary=Link(_("新增网格"), reverse("grid-new"), "plus") if viewer.can_somewhere(MANAGE) else "",
        export=Export(NOBODY),
        empty=_("暂无网格，可由书记或街道办新增。"),
        per_page=100,
    )
    return serve_list(request, listing)


@declare_page_access(verb=MANAGE, post=True)
def create_grid(request: Request) -> HttpResponse:
    """Show and handle the form that creates a grid; a viewer with several communities picks one first."""
    viewer = request.viewer
    now = timezone.now()
    subject = ActionSubject(title=TITLE, url=reverse("grids"))

    communities = list_permitted_communities(viewer, MANAGE)
    requested_path = request.GET.get("community", "")
    candidates = list(communities)
    if requested_path:
        candidates = [community for community in candidates if community.path == requested_path]
        if not candidates:
            raise Http404

    if len(candidates) != 1:
        choose_community = Action(
            _("新增网格"),
            lambda form: reverse("grid-new", query={"community": form.cleaned_data["community"].path}),
            partial(CommunityForm, communities=communities),
            success="",
            button=_("下一步"),
        )
        return serve_action(request, subject, choose_community)

    [community] = candidates

    def save_new_grid(form: GridForm) -> str:
        key = form.cleaned_data["key"]
        grid = actions.create_grid(community=community, key=key, by=viewer, now=now, **form.read_values())
        return reverse("grid", args=[grid.uuid])

    build_form = partial(GridForm, community=community, today=to_local_date(now))
    return serve_action(request, subject, Action(_("新增网格"), save_new_grid, build_form, note=NOTE, button=_("保存")))


def _list_grid_buildings_and_flats(grid: Grid) -> list[tuple[str, str]]:
    """Return a grid's buildings and individually assigned flats, each with its URL."""
    building_or_own_flat = Q(kind=Kind.BUILDING) | Q(kind=Kind.DOOR, grid_link__grid=grid)
    grid_places = select_places_with_grid().filter(building_or_own_flat, in_grid=grid.pk, ended_on=None)
    places = sorted(
        grid_places.select_related("parent").defer("shape"), key=lambda place: build_natural_sort_key(place.path)
    )
    spans_compounds = len({place.parent_id for place in places if place.kind == Kind.BUILDING}) > 1

    links = []
    for place in places:
        needs_parent = spans_compounds and place.kind == Kind.BUILDING
        label = place.title_with_area if needs_parent else place.title
        links.append((label, get_home_url(place)))
    return links


@declare_page_access(verb=READ, post=True)
def show_grid(request: Request, uuid: UUID) -> HttpResponse:
    """Show a grid with its counts and places, and handle editing or deleting it."""
    viewer = request.viewer
    now = timezone.now()
    grid = gate.get_visible_or_404(
        Grid.objects.filter(viewer.build_scope_filter(READ)).select_related("community"), viewer, "read", uuid=uuid
    )
    area = get_grid_count_key(grid.place_path, grid)

    def build_grid_page_context() -> dict[str, object]:
        counts = GridCounts(viewer, now, list_current_residents().filter(place_path__below=grid.place_path))
        cells = [(label, build(area)) for label, build in _list_grid_count_cell_builders(counts, viewer)]
        return {
            "grid": grid,
            "worker": _build_grid_worker_name_cell(grid, get_grid_worker_names([grid], to_local_date(now))),
            "grid_phone": grid.phone or get_duty_phone(grid.community),
            "counts": [(label, cell) for label, cell in cells if cell.href],
            "places": _list_grid_buildings_and_flats(grid),
        }

    def save_grid_changes(form: GridForm) -> None:
        actions.update_grid(grid=grid, based_on=form.cleaned_data["based_on"], by=viewer, now=now, **form.read_values())

    def delete_shown_grid(_form: object) -> str:
        actions.delete_grid(grid=grid, by=viewer)
        return reverse("grids")

    build_form = partial(GridForm, community=grid.community, today=to_local_date(now), grid=grid)
    removal_note = _("楼栋和居民信息仍会保留，只是不再属于该网格。按该网格筛选的视图需重新保存。此操作不可撤销。")
    edit_actions = {
        "edit": Action(
            _("编辑网格"), save_grid_changes, build_form, note=NOTE, button=_("保存"), icon="pencil-line", edits=True
        ),
        "remove": Action(_("删除网格"), delete_shown_grid, note=removal_note, success=_("已删除。"), icon="trash-2"),
    }

    record = Record(
        title=get_grid_title(grid),
        url=request.path,
        parent=Link(TITLE, reverse("grids")),
        template="grids/grid.html",
        context=build_grid_page_context,
    )

    residents_link = Link(_("住户名单"), build_grid_resident_selection(area).url, "users-round")
    links = [Link(_("本网格待办"), reverse("tasks", query={"grid": grid.uuid}), "layout-list")]
    offered_actions = edit_actions if gate.has_permission(viewer, MANAGE, grid) else {}
    return serve_record(request, record, offered_actions, next_step=residents_link, links=links)
