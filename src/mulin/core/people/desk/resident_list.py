"""The staff list of residents (居民档案)."""

from __future__ import annotations

from functools import partial
from typing import Any

from django.db.models import QuerySet
from django.http import HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, gettext_noop, pgettext

from mulin.core.db.natural_order import NaturalOrder
from mulin.core.exports.disclosure import Disclosure, iter_column_uuids
from mulin.core.gate import Viewer
from mulin.core.people.changes.departures import annotate_deaths
from mulin.core.people.desk.list_columns import ResidentColumns
from mulin.core.people.facts import Selection
from mulin.core.people.journal.announcing import gather_edits
from mulin.core.people.models import SENSITIVE, Person
from mulin.core.people.queries.list_query import ResidentQuery
from mulin.core.people.table import build_resident_export_rows
from mulin.core.practices.state import get_feature_switches
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import BulkAction, Export, Link, Listing, ListTab, serve_list
from mulin.core.workbench.list_export import register_long_list

ROWS = 25
LEFT = "left"
LIST_NAME = "residents"
MAIN_FILTERS = ("q", "community", "grid", "building", "age", "mark")
VISIT_ROUND_KINDS = {  # what a list can become; the pages are those of rounds
    "visit": (gettext_lazy("安排走访"), "calendar-days"),
    "call": (gettext_lazy("生成电话名单"), "phone"),
    "pairing": (gettext_lazy("列为结对候选"), "hand-heart"),
}


def list_resident_tabs(viewer: Viewer) -> list[ListTab]:
    """Return the tabs shared by the residents' list and its related lists."""
    url = reverse("people:list")
    mark_tabs = []
    if viewer.can_somewhere(SENSITIVE):
        mark_tabs = [ListTab(_("独居"), f"{url}?mark=alone"), ListTab(_("低保"), f"{url}?mark=dibao")]
    return [
        ListTab(_("全部"), url),
        ListTab(_("80 岁及以上"), f"{url}?age=80"),
        *mark_tabs,
        ListTab(_("流动人口"), f"{url}?hukou=newcomer"),
    ]


def list_more_resident_views(viewer: Viewer) -> list[ListTab]:
    """Return the views under 更多视图 of the residents' list and its related lists."""
    url = reverse("people:list")
    views = [
        ListTab(_("60 岁及以上"), f"{url}?age=60&age=70&age=80"),
        ListTab(_("下月满 80 岁"), f"{url}?birthday=80-next"),
        ListTab(_("本月迁入"), f"{url}?arrived=month"),
        ListTab(_("迁出或去世"), f"{url}?state={LEFT}"),
    ]
    if viewer.can_somewhere("people.edit"):
        views += [
            ListTab(_("来宾"), reverse("people:guests")),
            ListTab(_("疑似重复"), reverse("people:doubles")),
            ListTab(_("资料申请"), reverse("access:requests")),
        ]
    return views


def _build_resident_bulk_actions(viewer: Viewer) -> dict[str, BulkAction]:
    if not viewer.can_somewhere("care.work") or not get_feature_switches().is_enabled_for("rounds:new", viewer):
        return {}
    return {
        kind: BulkAction(label, href=reverse("rounds:new", args=[kind]), icon=icon)
        for kind, (label, icon) in VISIT_ROUND_KINDS.items()
    }


def _list_toolbar_links(viewer: Viewer) -> list[Link]:
    links = {
        "people.read": Link(_("人口变动"), reverse("population"), "history"),
        "people.edit": Link(pgettext("button", "导入"), reverse("imports:people"), "upload"),
        SENSITIVE: Link(_("标签设置"), reverse("people:mark_kinds"), "wrench"),
    }
    return [link for verb, link in links.items() if viewer.can_somewhere(verb)]


def _list_column_links(request: Request) -> list[Link]:
    if not request.viewer.can_somewhere(SENSITIVE):
        return []
    return [Link(_("新增标签"), reverse("people:add_column"), "plus")]


def _add_related(people: QuerySet[Person]) -> QuerySet[Person]:
    return annotate_deaths(people).select_related("place", "household")


def _build_listing(query: ResidentQuery) -> Listing:
    request = query.request
    viewer = request.viewer
    columns = ResidentColumns(query)
    by_door = any(request.GET.get(name) for name in ("building", "grid"))
    order: list[Any] = [NaturalOrder(query.home_column)] if by_door else [NaturalOrder("name_key"), "place_path"]

    main_filters = []
    more_filters = []
    for list_filter in query.filters:
        if getattr(list_filter, "name", "") in MAIN_FILTERS:  # a filter of several fields has no name
            main_filters.append(list_filter)
        else:
            more_filters.append(list_filter)

    export = Export(
        lambda people: Disclosure(iter_column_uuids(people, "uuid"), "resident", gettext_noop("导出居民名单")),
        partial(build_resident_export_rows, rewind=query.reading.rewind),
        job=LIST_NAME,
    )

    return Listing(
        title=gettext_lazy("居民档案"),
        rows=_add_related(query.rows).order_by(*order, "pk"),
        unfiltered_rows=lambda: _add_related(Selection().run(viewer, query.now).people),
        views=list_resident_tabs(viewer),
        more_views=list_more_resident_views(viewer),
        filters=main_filters,
        more_filters=more_filters,
        prepare=columns.build_rows,
        columns=columns.columns,
        column_links=_list_column_links(request),
        key="uuid",
        bulk=_build_resident_bulk_actions(viewer),
        links=_list_toolbar_links(viewer),
        primary=Link(_("新增居民"), reverse("people:add"), "plus") if columns.may_edit else "",
        export=None if query.refusal else export,
        empty=_("暂无居民档案，可导入名单或逐个新增。"),
        per_page=ROWS,
    )


def register_export() -> None:
    register_long_list(LIST_NAME, lambda request: _build_listing(ResidentQuery(request, timezone.now())))


@declare_page_access(verb="people.read", post=True)
@gather_edits()
def list_residents(request: Request) -> HttpResponse:
    """List the residents, without telephone numbers; the call button (拨打) logs each view of one."""
    query = ResidentQuery(request, timezone.now())
    context = {
        "refusal": query.refusal,
        "uncounted": query.count_with_missing_data(),
        "past_day": query.reading.day if query.reading.past else None,
        "limits": query.list_limits_of_day(),
    }
    return serve_list(request, _build_listing(query), "people/list.html", context)
