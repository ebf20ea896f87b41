"""The work log on a group's page: its latest records and, for a branch, the year's meetings."""

from __future__ import annotations

import re
from datetime import date, timedelta

from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.core.dates import choose_default_year
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group, GroupKind
from mulin.core.groups.queries import may_see_member_list
from mulin.core.i18n.begun_periods import mark_begun_period
from mulin.core.places.queries import get_community_path
from mulin.core.web.pages import Request
from mulin.core.workbench.action_pages import Link
from mulin.core.worklog import queries as worklog_queries
from mulin.core.worklog.party_year import build_party_year, list_quarters
from mulin.core.worklog.periods import YEAR, get_period_of_day
from mulin.core.worklog.sources import EventQuery

LATEST_EVENTS = 5
FIRST_YEAR = 2000


def may_write_up_for_group(viewer: Viewer, group: Group) -> bool:
    """Return whether the viewer may read and add a group's records in the work log."""
    return viewer.can(worklog_queries.PERMISSION, group.place_path) and may_see_member_list(viewer, group)


def _get_requested_year(request: Request, group: Group, today: date) -> int:
    def has_events(year: int) -> bool:
        query = EventQuery(viewer=request.viewer, group=group, first_day=date(year, 1, 1), last_day=date(year, 12, 31))
        return bool(worklog_queries.list_events(query))

    year = request.GET.get("year", "")
    if not re.fullmatch(r"[0-9]{4}", year):
        return choose_default_year(today, has_events)
    return min(max(int(year), FIRST_YEAR), today.year)


def build_group_work_context(request: Request, group: Group, today: date) -> dict[str, object]:
    """Return the context of the panels with a group's latest records and a branch's year."""
    viewer = request.viewer
    query = EventQuery(viewer=viewer, group=group, first_day=today - timedelta(days=366))
    context: dict[str, object] = {"latest_events": worklog_queries.list_events(query)[:LATEST_EVENTS]}
    if group.kind != GroupKind.BRANCH:
        return context

    year = _get_requested_year(request, group, today)
    _street_code, _slash, community_code = get_community_path(group.place_path).rstrip("/").partition("/")
    quarter_names = (_("第一季度"), _("第二季度"), _("第三季度"), _("第四季度"))
    return context | {
        "party_year": year,
        "this_year": today.year,
        "rules_place": community_code,
        "party_rows": build_party_year(group, year, viewer, today),
        "quarter_labels": [
            mark_begun_period(name, quarter.first, quarter.last, today)
            for name, quarter in zip(quarter_names, list_quarters(year), strict=True)
        ],
    }


def build_write_up_link(group: Group) -> Link:
    """Return the link to the form that writes up one of a group's events."""
    query = {"group": str(group.uuid)}
    if group.kind == GroupKind.BRANCH:
        query["category"] = "party_day"
    return Link(_("补记"), reverse("worklog:new", query=query), "plus")


def build_year_log_link(request: Request, group: Group, today: date) -> Link:
    """Return the link to a group's work log of the year shown."""
    first_day = date(_get_requested_year(request, group, today), 1, 1)
    year = get_period_of_day(first_day, YEAR)
    return Link(_("全年台账"), reverse("worklog:list", query={**year.query, "group": group.uuid}), "layout-list")
