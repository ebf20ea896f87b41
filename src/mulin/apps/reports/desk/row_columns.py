"""Table columns of the drill-down lists, for each model that a figure counts."""

from __future__ import annotations

from collections.abc import Callable
from datetime import date
from functools import partial
from typing import Any, NamedTuple

from django.db.models import Model
from django.urls import reverse
from django.utils.translation import gettext_lazy as _
from django.utils.translation import pgettext_lazy

from mulin.apps.voice.desk.matter_columns import build_status_cell
from mulin.apps.voice.models import Commitment, Escalation, Matter, Round, Voice
from mulin.apps.voice.queries import categories
from mulin.apps.voice.rules import deadlines
from mulin.apps.voice.rules.state import RoundResult
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.i18n.stored_titles import translate_stored_text
from mulin.core.meetings.models import AgendaItem, Meeting
from mulin.core.places.queries import NAMES, get_community_title
from mulin.core.records.models import Entry
from mulin.core.workbench import Cell, Column
from mulin.core.workbench.columns import resolve_attribute_path

RESULTS = {
    RoundResult.RUNNING: pgettext_lazy("overview", "在办"),
    RoundResult.SOLVED: pgettext_lazy("overview", "已解决"),
    RoundResult.NOT_SOLVED: pgettext_lazy("overview", "未解决"),
    RoundResult.EXPLAINED: _("已解释，未解决"),
    RoundResult.UNJUDGED: _("未评价"),
    RoundResult.AGAIN: _("问题复发"),
    RoundResult.MERGED: _("已合并"),
    RoundResult.WITHDRAWN: _("已撤回"),
}
MATTER = pgettext_lazy("kind", "事项")
UNIT = _("承办单位")
_COMMUNITY = Column(_("社区"), lambda row: get_community_title(row.counted_in), sort="counted_in")
_ESCALATION_LEVELS = {
    deadlines.COMMUNITY: _("社区"),
    deadlines.OFFICE: _("街道办"),
    deadlines.LEADERS: _("街道领导班子"),
}


class RowListSpec(NamedTuple):
    """The `select_related` paths and table columns for listing one model's rows.

    `build_matter_cell` gives a first column, whose link depends on the viewer.
    """

    related: tuple[str, ...]
    columns: list[Column]
    build_matter_cell: Callable[[Viewer, Any], Cell] | None = None

    def list_columns(self, viewer: Viewer) -> list[Column]:
        """Return all the columns for a viewer."""
        if self.build_matter_cell is None:
            return self.columns
        return [Column(MATTER, partial(self.build_matter_cell, viewer)), *self.columns]


def _build_matter_cell(viewer: Viewer, matter: Matter, note: str = "") -> Cell:
    """Link to a matter's staff page, or to its public page if it has followed its place out of the viewer's reach."""
    number = matter.thread.number
    page = "voice:matter_desk" if viewer.can("voice.read", matter.place_path) else "voice:thread"
    return Cell(matter.title, href=reverse(page, args=[number]), note=note or number)


def _build_parent_matter_cell(viewer: Viewer, row: Round | Escalation) -> Cell:
    return _build_matter_cell(viewer, row.matter)


def _build_meeting_cell(title: str, meeting: Meeting, note: str = "") -> Cell:
    number = meeting.thread.number
    return Cell(
        translate_stored_text(title, NAMES.translate_name),
        href=reverse("deliberation:meeting", args=[number]) if meeting.thread.public else "",
        note=note or number,
    )


def _get_day_of_step(entry: Any) -> date:
    """Return the day that staff gave an entry (the annotation `given_day`), or else the day on which it was typed."""
    return min(date.fromisoformat(entry.given_day), to_local_date(entry.at))


def _build_number_column(lookup: str) -> Column:
    return Column(_("编号"), lookup, shown=False)


def _build_day_column(label: Any, lookup: str) -> Column:
    def get_local_day(row: Model) -> object:
        moment = resolve_attribute_path(row, lookup)
        return to_local_date(moment) if moment else None

    return Column(label, get_local_day, sort=lookup)


def _build_completion_date_cell(commitment: Commitment) -> Cell:
    if commitment.delivered_at is None:
        label = _("已取消") if commitment.dropped_at else _("未办结")
        return Cell(label, style="soft")

    day = to_local_date(commitment.delivered_at)
    tags = ((_("逾期办结"), "warm"),) if day > commitment.due_on else ()
    return Cell(day, tags=tags)


def _build_round_result_cell(handling_round: Round) -> Cell:
    style = "tag tag--solved" if handling_round.result == RoundResult.SOLVED else "tag"
    return Cell(RESULTS[RoundResult(handling_round.result)], style=style)


ROW_KINDS: dict[type[Model], RowListSpec] = {
    Voice: RowListSpec(
        ("thread",),
        [
            Column(_("编号"), lambda row: Cell(row.thread.number, reverse("voice:thread", args=[row.thread.number]))),
            Column(_("来源"), lambda row: row.get_channel_display(), sort="channel"),
            _COMMUNITY,
            _build_day_column(_("反映日期"), "heard_at"),
        ],
    ),
    Matter: RowListSpec(
        ("thread", "holder"),
        [
            _build_number_column("thread__number"),
            _COMMUNITY,
            Column(_("类别"), lambda row: categories.get_category_name(row.category), sort="category"),
            Column(UNIT, "holder__title", sort="holder__name"),
            Column(_("状态"), build_status_cell, sort="phase"),
            _build_day_column(_("受理日期"), "opened_at"),
        ],
        _build_matter_cell,
    ),
    Commitment: RowListSpec(
        ("matter__thread", "owner"),
        [
            _build_number_column("matter__thread__number"),
            Column(_("承诺内容"), "what", shown=False),
            Column(UNIT, "owner__title", sort="owner__name"),
            _build_day_column(_("承诺日期"), "promised_at"),
            Column(_("办理时限"), "due_on", sort="due_on"),
            Column(_("办结日期"), _build_completion_date_cell, sort="delivered_at"),
        ],
        lambda viewer, row: _build_matter_cell(viewer, row.matter, row.what),
    ),
    Round: RowListSpec(
        ("matter__thread", "unit"),
        [
            _build_number_column("matter__thread__number"),
            _COMMUNITY,
            Column(UNIT, "unit__title", sort="unit__name"),
            Column(_("轮次"), "number", sort="number", numeric=True),
            Column(_("回访结果"), _build_round_result_cell, sort="result"),
            _build_day_column(_("开始日期"), "started_at"),
            _build_day_column(_("结束日期"), "ended_at"),
        ],
        _build_parent_matter_cell,
    ),
    Escalation: RowListSpec(
        ("matter__thread",),
        [
            _build_number_column("matter__thread__number"),
            _COMMUNITY,
            Column(_("上报层级"), lambda row: str(_ESCALATION_LEVELS[row.step]), sort="step"),
            _build_day_column(_("应上报日期"), "at"),
        ],
        _build_parent_matter_cell,
    ),
    Entry: RowListSpec(
        ("thread",),
        [
            Column(
                MATTER,
                lambda row: Cell(
                    row.thread.title, href=reverse("voice:thread", args=[row.thread.number]), note=row.thread.number
                ),
            ),
            _build_number_column("thread__number"),
            _COMMUNITY,
            Column(_("日期"), _get_day_of_step, sort="at"),
        ],
    ),
    Meeting: RowListSpec(
        ("thread",),
        [
            Column(_("会议"), lambda row: _build_meeting_cell(row.title, row)),
            _build_number_column("thread__number"),
            _COMMUNITY,
            _build_day_column(_("日期"), "starts_at"),
        ],
    ),
    AgendaItem: RowListSpec(
        ("meeting__thread",),
        [
            Column(_("议题"), lambda row: _build_meeting_cell(row.title, row.meeting, row.disposition)),
            _build_number_column("meeting__thread__number"),
            Column(_("结果"), "disposition", shown=False),
            _build_day_column(_("日期"), "meeting__starts_at"),
        ],
    ),
}
