"""The four progress steps on a matter's public page."""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

from django.utils.translation import gettext as _
from django.utils.translation import pgettext

from mulin.apps.voice.models import Matter
from mulin.apps.voice.queries.status_labels import get_shown_phase
from mulin.apps.voice.queries.timeline import HistoryLine
from mulin.apps.voice.rules.matter import JUDGING, Outcome, Phase
from mulin.core.dates import to_local_date
from mulin.core.i18n.date_formats import format_deadline, format_short_date
from mulin.core.records.undated import describe_undated_deadline


class PublicStep(NamedTuple):
    """One of the four progress steps on a matter's public page."""

    name: str
    note: str
    state: str  # done, now, todo


def _build_assignment_progress_step(matter: Matter, phase: Phase) -> PublicStep:
    name = _("接单")
    holder = {"holder": matter.holder.title}
    waiting = {
        Phase.OPEN: _("%(holder)s正在安排") % holder,
        Phase.ASKED: _("等待%(holder)s接单") % holder,
        Phase.RETURNED: _("正在重新安排"),
        Phase.MEETING: _("待开会讨论"),
    }
    if phase in waiting:
        return PublicStep(name, waiting[phase], "now")
    return PublicStep(name, matter.holder.title, "done")


def _build_unit_work_progress_step(matter: Matter, phase: Phase) -> PublicStep:
    undated = describe_undated_deadline(matter.due_at)
    if phase is Phase.PLANNED:
        next_step = _("%(day)s 前完成下一步") % {"day": format_deadline(matter.due_at)}
        return PublicStep(_("已列入计划"), undated or next_step, "now")
    if phase is Phase.EXPLAINED or matter.outcome == Outcome.EXPLAINED:
        return PublicStep(_("无法办理"), _("已说明原因"), "done")

    if phase in {Phase.DONE, Phase.CLOSED}:
        return PublicStep(_("已办结"), "", "done")

    wording = _("热线时限为 %(day)s") if matter.is_due_by_hotline else _("最迟 %(day)s")
    note = wording % {"day": format_deadline(matter.due_at)} if matter.due_at else ""
    note = undated or note
    if matter.proposal:  # a later deadline that awaits approval
        note += _("；有一项申请延到 %(day)s，社区还没同意") % {"day": format_short_date(matter.proposal)}

    if phase in {Phase.ACCEPTED, Phase.PROMISED}:
        return PublicStep(_("办理中"), note, "now")
    return PublicStep(_("办理"), note, "todo")


def _build_evaluation_progress_step(matter: Matter, phase: Phase) -> PublicStep:
    closing = {
        Outcome.SOLVED: _("反映人确认已解决"),
        Outcome.EXPLAINED: _("已结案，未解决"),
        Outcome.UNJUDGED: _("未评价"),
    }
    if matter.outcome:
        return PublicStep(_("评价"), closing[Outcome(matter.outcome)], "done")
    if phase in JUDGING:
        return PublicStep(
            pgettext("state", "待评价"),
            describe_undated_deadline(matter.window_ends)
            or _("至 %(day)s") % {"day": format_deadline(matter.window_ends)},
            "now",
        )
    return PublicStep(_("评价"), _("办好后"), "todo")


def build_public_progress_steps(matter: Matter, lines: Sequence[HistoryLine] = ()) -> list[PublicStep]:
    """Build a matter's public progress steps; its history `lines` give the date it was first reported."""
    heard_at = next((line.heard_at for line in lines if line.heard_at), matter.opened_at)
    phase = Phase(get_shown_phase(matter.phase, matter.holder.kind))
    reported = PublicStep(_("已反映"), format_short_date(to_local_date(heard_at)), "done")
    if matter.outcome == Outcome.WITHDRAWN:
        return [reported, PublicStep(_("反映人已撤回"), _("不再办理"), "done")]
    if matter.ends_at:
        return [reported, PublicStep(_("反映人已撤回"), _("社区正在确认是否继续办理"), "now")]

    return [
        reported,
        _build_assignment_progress_step(matter, phase),
        _build_unit_work_progress_step(matter, phase),
        _build_evaluation_progress_step(matter, phase),
    ]
