"""The staff list of matters (事项), for workers, secretaries and the office."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, datetime, timedelta
from functools import partial
from typing import Any, NamedTuple

from django.db.models import Count, Q, QuerySet
from django.http import HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import pgettext

from mulin.apps.voice.actions import matter_merging, matters, reminders, unit_actions
from mulin.apps.voice.desk.bulk import build_bulk_action, read_selected_reference_numbers, render_ticked_rows_pdf
from mulin.apps.voice.desk.legacy_urls import translate_legacy_query
from mulin.apps.voice.desk.list_filters import build_matter_filters, list_staff_matters
from mulin.apps.voice.desk.matter_columns import annotate_matter_list, build_matter_list_columns
from mulin.apps.voice.desk.matter_export import build_matter_export
from mulin.apps.voice.desk.saved_phrases import with_saved_replies
from mulin.apps.voice.forms.bulk import BulkAssignForm, BulkMergeForm
from mulin.apps.voice.forms.intake import build_public_textarea_form
from mulin.apps.voice.forms.reminders import UrgeForm
from mulin.apps.voice.models import Matter
from mulin.apps.voice.queries import matter_filters as conditions
from mulin.apps.voice.queries.matters import MatterFilters, list_visible_matters
from mulin.apps.voice.queries.past_places import annotate_opening_place
from mulin.apps.voice.queries.status_labels import get_staff_status
from mulin.apps.voice.rules.matter import JUDGING, LIVE
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import NOBODY
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_deadline
from mulin.core.i18n.language import choose_localized_name
from mulin.core.places.grid_filters import GridListing
from mulin.core.places.queries import list_permitted_places
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, BulkAction, Link, Listing, ListTab, redirect_for_empty_selection, serve_list

WEEKS = 12  # in the small bar chart of matters by week
BAR_HEIGHT = 32
BAR_STEP = 11
_TICKED_PARAMETER = "n"  # the query parameter that holds the numbers of the ticked rows
_SORT_KEY_BY_LEGACY_NAME = {"number": "opened_at", "holder": "holder__name"}  # for `?sort=` in old links
_GRID_COLUMN_POSITION = 4  # after the community


class _CountedTab(NamedTuple):
    label: str
    href: str
    condition: Q


def _build_list_tabs(rows: QuerySet[Matter], viewer: Viewer, now: datetime) -> list[ListTab]:
    running = conditions.match_matter_state("running", now)
    mine = conditions.match_matter_flag("mine", viewer, now)
    late = conditions.match_matter_state("late", now)
    from_hotline = conditions.match_matter_intake_channel(conditions.HOTLINE)
    judging = conditions.match_matter_state("judging", now)
    tabs = [
        _CountedTab(_("在办"), "?state=running", running),
        _CountedTab(_("我经办的"), "?state=running&flag=mine", running & mine),
        _CountedTab(_("逾期"), "?state=late", late),
        _CountedTab(_("热线工单"), "?state=running&source=hotline", running & from_hotline),
        _CountedTab(_("已办结，待回访"), "?state=judging", judging),
    ]

    # One query counts all tabs.
    tabs_by_alias = {f"tab_{position}": tab for position, tab in enumerate(tabs)}
    aggregates = {alias: Count("pk", filter=tab.condition) for alias, tab in tabs_by_alias.items()}
    counts = rows.filter(phase__in=[*LIVE, *JUDGING]).aggregate(**aggregates)
    counted_tabs = [ListTab(tab.label, tab.href, counts[alias]) for alias, tab in tabs_by_alias.items()]
    return [*counted_tabs, ListTab(_("已解决"), "?state=solved"), ListTab(_("全部"))]


def _build_bulk_actions(request: Request) -> dict[str, BulkAction]:
    by = request.viewer

    def build_assign_action(ticked: Sequence[Matter]) -> Action:
        return build_bulk_action(
            request,
            ticked,
            _("派单"),
            partial(BulkAssignForm, rows=ticked),
            lambda number, data, now: matters.assign_matter_to_unit(
                number=number, unit=data["unit"], message=data["message"], by=by, now=now, on=data["on"]
            ),
            asks_day=True,
            note=_("所选事项均派给该单位，办理时限不重新计算。已有单位在办的，原单位的承诺随之取消。"),
        )

    def build_reminder_action(ticked: Sequence[Matter]) -> Action:
        return build_bulk_action(
            request,
            ticked,
            _("催办"),
            UrgeForm,
            lambda number, data, now: reminders.remind_responsible_unit(
                number=number, text=data["text"], due=data["due"], by=by, now=now, on=data["on"]
            ),
            asks_day=True,
            note=_("催办按各单位的派单方式发出，反映人能在办理记录中看到。"),
        )

    def merge_one_matter(number: str, data: dict[str, Any], now: datetime) -> None:
        if number != data["into"]:
            matter_merging.merge_matters(
                number=number, into=data["into"], reason=data["reason"], by=by, now=now, on=data["on"]
            )

    def build_merge_action(ticked: Sequence[Matter]) -> Action:
        note = _("其余事项均合并到保留的事项，之后可取消合并。")
        return build_bulk_action(
            request, ticked, _("合并"), partial(BulkMergeForm, rows=ticked), merge_one_matter, note=note, asks_day=True
        )

    def build_reply_action(ticked: Sequence[Matter]) -> Action:
        action = build_bulk_action(
            request,
            ticked,
            _("批量答复"),
            build_public_textarea_form(_("答复内容（公开）")),
            lambda number, data, now: unit_actions.reply_to_evaluation(
                number=number, text=data["text"], by=by, now=now, on=data["on"]
            ),
            asks_day=True,
            note=_("答复将以承办单位名义发布到每个所选事项，内容公开，不能撤回。"),
        )
        return with_saved_replies(request, action)

    permissions_and_actions = {
        "ask": ("matter.open", BulkAction(_("派单"), build_assign_action, icon="send")),
        "urge": ("matter.open", BulkAction(_("催办"), build_reminder_action, icon="megaphone")),
        "join": ("matter.open", BulkAction(_("合并"), build_merge_action, icon="merge")),
        "answer": ("matter.open", BulkAction(_("批量答复"), build_reply_action, icon="pencil-line")),
        "print": ("voice.read", BulkAction(_("打印清单"), icon="printer")),  # served by the list's view itself
    }
    return {name: bulk for name, (permission, bulk) in permissions_and_actions.items() if by.can_somewhere(permission)}


def _print_matters(ticked: Sequence[Matter]) -> HttpResponse:
    width_shares = {
        _("编号"): 4,
        pgettext("kind", "事项"): 6,
        _("位置"): 3,
        _("承办单位"): 4,
        _("状态"): 3,
        _("办理时限"): 3,
    }
    lines = [
        [
            matter.thread.number,
            matter.title,
            matter.where,
            matter.holder.title,
            str(get_staff_status(matter.phase, matter.outcome, matter.holder.kind).label),
            format_deadline(matter.due_at),
        ]
        for matter in ticked
    ]
    return render_ticked_rows_pdf(_("事项"), width_shares, ticked, lines, discloses=NOBODY)


def _build_weekly_matter_count_chart(viewer: Viewer, now: datetime) -> dict[str, object]:
    matters = annotate_opening_place(list_visible_matters(viewer, MatterFilters(), now=now))
    accepted_here = matters.filter(viewer.build_scope_filter("voice.read", "counted_in"))
    counts = conditions.count_matters_by_week(accepted_here, WEEKS, now)
    if not any(counts):
        return {}

    heights = [max(1, count * BAR_HEIGHT // max(counts)) for count in counts]
    # Each bar is (x, y, height) in the SVG, whose y grows downward.
    bars = [(week * BAR_STEP, BAR_HEIGHT - height, height) for week, height in enumerate(heights)]
    return {"bars": bars, "counts": counts, "last": counts[-1]}


def _build_overdue_matters_table(rows: QuerySet[Matter], now: datetime) -> list[object]:
    """Count overdue matters by unit and month opened, each count with a link to its rows."""
    this_month = to_local_date(now).replace(day=1)
    last_month = (this_month - timedelta(days=1)).replace(day=1)
    # The first and last day for each of `labels`; None leaves that end open.
    spans: list[tuple[date | None, date | None]] = [
        (this_month, None),
        (last_month, this_month - timedelta(days=1)),
        (None, last_month - timedelta(days=1)),
        (None, None),
    ]
    labels = (_("本月"), _("上月"), _("更早"), _("合计"))

    overdue = rows.filter(conditions.match_matter_state("late", now))
    table: list[object] = []
    for uuid, name, english_name, *counts in conditions.count_matters_by_unit(overdue, spans):
        links = []
        for first, last in spans:
            query = {"state": "late", "unit": uuid, "from": first, "to": last}
            links.append(reverse("voice:desk", query={key: value for key, value in query.items() if value}))

        unit_name = choose_localized_name(str(name), str(english_name))
        cells = list(zip(labels, counts, links, strict=True))
        table.append((unit_name, cells))
    return table


@declare_page_access(verb="voice.read", post=True)
def show_staff_matter_list(request: Request) -> HttpResponse:
    """Show the staff list of matters with its tabs, filters, bulk actions and export."""
    translate_legacy_query(request, sorts=_SORT_KEY_BY_LEGACY_NAME)
    viewer = request.viewer
    now = timezone.now()
    visible = list_staff_matters(request, now)
    annotated = annotate_matter_list(visible)
    ticked = annotated.filter(thread__number__in=read_selected_reference_numbers(request))
    if request.GET.get("do") == "print":
        return _print_matters(list(ticked)) if ticked else redirect_for_empty_selection(request, _TICKED_PARAMETER)

    places = list(list_permitted_places(viewer, "voice.read")[:2])  # enough to tell one place from several
    grids = GridListing(request, "voice.read")
    columns = build_matter_list_columns(now, communities=len(places) > 1)
    columns.insert(_GRID_COLUMN_POSITION, grids.build_column())
    exported = ticked if _TICKED_PARAMETER in request.GET else annotated
    listing = Listing(
        title=_("事项"),
        subtitle=places[0].title if places else "",
        rows=annotated,
        columns=columns,
        views=_build_list_tabs(visible, viewer, now),
        filters=build_matter_filters(request, now, grids),
        key="thread__number",
        tick_name=_TICKED_PARAMETER,
        bulk=_build_bulk_actions(request),
        primary=Link(_("登记诉求"), reverse("voice:intake"), "plus") if viewer.can_somewhere("voice.record") else "",
        export=build_matter_export(request, exported),
        empty=_("暂无事项，诉求受理后将显示在这里。"),
    )

    shows_only_overdue = request.GET.getlist("state") == ["late"] and set(request.GET) <= {"state", "sort"}
    context = {
        "trend": _build_weekly_matter_count_chart(viewer, now),
        "overdue": _build_overdue_matters_table(visible, now) if shows_only_overdue else [],
    }
    return serve_list(request, listing, "voice/matter_list_desk.html", context)
