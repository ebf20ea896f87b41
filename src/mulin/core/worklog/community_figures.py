"""The figures that the work log holds: home visits, a branch's meetings, talks and activities.

They have no switch, since the log takes all of them whatever is switched off.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable
from functools import partial
from typing import NamedTuple

from django.utils.translation import gettext_lazy as _
from django.utils.translation import pgettext_lazy

from mulin.core import gate
from mulin.core.people.changes.contacts import MADE
from mulin.core.people.queries import contact_counts
from mulin.core.places.queries import get_community_path, get_community_title
from mulin.core.publications import community_figures
from mulin.core.publications.community_figures import CommunityFigure, FigureCounts, FigureGroup, FigureRecords
from mulin.core.publications.results import ResultScope
from mulin.core.workbench import Cell, Column
from mulin.core.workbench.action_pages import Text
from mulin.core.worklog import visits
from mulin.core.worklog.models import Category, PartyForm
from mulin.core.worklog.results import list_events_of_category, map_logged_events, map_party_events
from mulin.core.worklog.sources import Event


class _CountedEvent(NamedTuple):
    """An event, and what it counts as."""

    event: Event
    kind: Text


_EventLister = Callable[[ResultScope], Iterable[_CountedEvent]]


def _list_category(category: Category, scope: ResultScope) -> list[_CountedEvent]:
    return [_CountedEvent(event, category.label) for event in list_events_of_category(category, scope)]


def _list_party_forms(scope: ResultScope) -> list[_CountedEvent]:
    events_by_code = map_party_events(map_logged_events(scope).values())
    counted_events = [_CountedEvent(event, form.label) for form in PartyForm for event in events_by_code[form]]
    return sorted(counted_events, key=lambda counted: counted.event.starts_at, reverse=True)


def _count_events(list_events: _EventLister, scope: ResultScope) -> FigureCounts:
    return FigureCounts(Counter(get_community_path(event.place.path) for event, _kind in list_events(scope)))


def _list_event_records(list_events: _EventLister, scope: ResultScope) -> FigureRecords:
    columns = [
        Column(_("主题"), lambda counted: Cell(counted.event.title, href=counted.event.url)),
        Column(_("日期"), "event__day"),
        Column(_("类型"), "kind"),
        Column(_("社区"), lambda counted: get_community_title(counted.event.place.path)),
        Column(_("参加人数"), lambda counted: counted.event.headcount or None, numeric=True),
    ]
    return FigureRecords(list(list_events(scope)), columns)


def _list_visit_records(scope: ResultScope) -> FigureRecords:
    visible = gate.filter_visible(contact_counts.select_contacts_in_scope(scope), scope.viewer, MADE)
    records = contact_counts.select_one_record_per_visit(visible)
    return FigureRecords(
        rows=records.select_related("person", "place").order_by("-at", "-pk"),
        prepare=visits.build_logged_visits,
        columns=[
            Column(_("姓名"), "contact__person__name"),
            Column(_("日期"), "day"),
            Column(_("社区"), "community"),
            Column(_("住址"), "address"),
            Column(_("走访人"), "visitor"),
        ],
    )


def register_figures() -> None:
    list_talks = partial(_list_category, Category.TALK)
    list_activities = partial(_list_category, Category.ACTIVITY)
    community_figures.register(
        CommunityFigure(
            name="visits",
            label=pgettext_lazy("figure", "入户"),
            unit="户次",
            definition=_("社区工作人员的上门走访。同一人同一天走访同一户计一次，未见到人的不计。"),
            group=FigureGroup.VISITS,
            order=10,
            count=lambda scope: FigureCounts(contact_counts.count_contacts(contact_counts.VISITS, scope)),
            list_records=_list_visit_records,
        ),
        CommunityFigure(
            name="party",
            label=pgettext_lazy("figure", "三会一课"),
            unit="次",
            definition=_("党员大会、支委会、党小组会和党课。合并召开的分别计数。"),
            group=FigureGroup.MEETINGS,
            order=10,
            count=partial(_count_events, _list_party_forms),
            list_records=partial(_list_event_records, _list_party_forms),
        ),
        CommunityFigure(
            name="talks",
            label=pgettext_lazy("figure", "恳谈议事"),
            unit="场",
            definition=_("工作台账中的恳谈会、议事会和听证会等，不含工作会议。"),
            group=FigureGroup.MEETINGS,
            order=20,
            count=partial(_count_events, list_talks),
            list_records=partial(_list_event_records, list_talks),
        ),
        CommunityFigure(
            name="activities",
            label=pgettext_lazy("figure", "活动课程"),
            unit="场",
            definition=_("工作台账中的社区活动，课程每上一次计一场。不含志愿服务活动。"),
            group=FigureGroup.ACTIVITIES,
            order=10,
            count=partial(_count_events, list_activities),
            list_records=partial(_list_event_records, list_activities),
        ),
    )
