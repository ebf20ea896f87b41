"""The columns of a list of matters, for every staff page that shows one."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime
from typing import Any

from django.db.models import Case, F, QuerySet, When
from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import pgettext

from mulin.apps.voice.desk.deadlines import build_deadline_cell
from mulin.apps.voice.models import Channel, Matter
from mulin.apps.voice.queries import categories
from mulin.apps.voice.queries.dispatches import match_urgent_matters
from mulin.apps.voice.queries.kinds import find_kind
from mulin.apps.voice.queries.matter_filters import HOTLINE, match_matter_intake_channel
from mulin.apps.voice.queries.past_places import annotate_opening_place
from mulin.apps.voice.queries.status_labels import get_staff_status
from mulin.apps.voice.queries.titles import name_home_building
from mulin.apps.voice.rules.matter import JUDGING, LIVE, Phase
from mulin.core.dates import end_of_day, to_local_date
from mulin.core.i18n.date_formats import format_deadline
from mulin.core.places.queries import get_community_path, get_community_title
from mulin.core.workbench import Cell, Column


def annotate_matter_list(rows: QuerySet[Matter]) -> QuerySet[Matter]:
    """Annotate a queryset of matters with the values that the list columns show and sort by."""
    # `due` and `step` (the phase's position among the phases) exist only for sorting.
    progress = Case(*(When(phase=phase, then=position) for position, phase in enumerate(Phase)))
    rows = rows.select_related("thread", "holder", "place").alias(due=F("due_at"), step=progress)
    rows = annotate_opening_place(rows)
    return rows.annotate(
        channel=F("thread__voice__channel"),
        has_ticket=match_matter_intake_channel(HOTLINE),
        is_urgent=match_urgent_matters(),
    )


def list_matter_tags(matter: Matter, *, is_urgent: bool) -> Iterator[tuple[str, str]]:
    """Yield a label and colour for each special condition of a matter, such as reopened or paused."""
    if is_urgent and matter.phase in LIVE:
        yield _("紧急"), "warm"
    if matter.withdrawn_at:
        yield _("反映人已撤回"), "gold"
    if matter.round > 1 and matter.phase in LIVE:
        yield _("未解决重办"), "warm"
    if matter.proposal and matter.phase in LIVE:
        yield pgettext("state", "申请延期"), "gold"
    if matter.handover:
        yield _("改派中"), "gold"
    if matter.paused_until:
        yield _("已挂起"), ""
    if matter.reporter_count > 1:
        yield _("%(n)s 人反映") % {"n": matter.reporter_count}, ""


def build_status_cell(matter: Matter) -> Cell:
    status = get_staff_status(matter.phase, matter.outcome, matter.holder.kind)
    return Cell(status.label, style=status.style)


def _build_community_cell(matter: Any) -> Cell:
    """Build the cell with a matter's community, and the one that accepted it if the matter has left that since."""
    title = get_community_title(matter.place_path)
    if get_community_path(matter.counted_in) == get_community_path(matter.place_path):
        return Cell(title)
    return Cell(title, note=_("受理时属%(community)s") % {"community": get_community_title(matter.counted_in)})


def _build_intake_channel_cell(matter: Any) -> Cell:
    if matter.has_ticket:
        return Cell(_("热线工单"), style="tag tag--lake")
    if not matter.channel:
        return Cell("")
    return Cell(Channel(matter.channel).label)


def _build_matter_deadline_cell(matter: Matter, now: datetime) -> Cell:
    """Build a matter's deadline cell.

    A unit's own list also has matters that other units hold, on which it has an open commitment. Its query
    (`queries/unit.py`) annotates these with `promised_on`, that commitment's due date, which is shown instead.
    """
    if matter.phase in JUDGING and matter.window_ends:
        return Cell(note=_("回访截至 %(day)s") % {"day": format_deadline(matter.window_ends)})
    promised_on = getattr(matter, "promised_on", None)
    if not promised_on or matter.ends_at:
        return build_deadline_cell(matter.due_at, now)

    # `due_at` is already capped by a hotline ticket's deadline, but a commitment's date is not.
    own_deadline = end_of_day(promised_on)
    if matter.ticket_due_at:
        own_deadline = min(own_deadline, matter.ticket_due_at)
    return build_deadline_cell(own_deadline, now)


def build_matter_list_columns(
    now: datetime, page: str = "voice:matter_desk", *, communities: bool = False
) -> list[Column]:
    """Return the table columns of the staff list of matters; each row links to `page`."""

    def build_title_cell(matter: Any) -> Cell:
        number = matter.thread.number
        kind = find_kind(matter.problem_kind)
        hidden_kind = kind.title if kind and kind.name not in matter.title else ""
        facts = (number, categories.get_category_name(matter.category), hidden_kind, name_home_building(matter))
        note = " · ".join(filter(None, facts))
        tags = tuple(list_matter_tags(matter, is_urgent=matter.is_urgent))
        return Cell(matter.title, href=reverse(page, args=[number]), note=note, tags=tags)

    return [
        Column(pgettext("kind", "事项"), build_title_cell, sort="title"),
        Column(_("状态"), build_status_cell, sort="step"),
        Column(_("承办单位"), "holder__title", sort="holder__name"),
        Column(_("社区"), _build_community_cell, sort="place_path", shown=communities),
        Column(_("来源"), _build_intake_channel_cell),
        Column(_("受理日期"), lambda matter: to_local_date(matter.opened_at), sort="opened_at"),
        Column(_("办理时限"), lambda matter: _build_matter_deadline_cell(matter, now), sort="due"),
    ]
