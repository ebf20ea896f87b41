"""A matter's progress on its staff page: the step indicator, who must act next, and the primary button.

A matter's `holder` is the unit responsible for it. Until it is assigned, that is the community's committee or the
sub-district's office. Throughout, `offered` holds the names of the actions in the viewer's menu.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from datetime import date, datetime
from enum import IntEnum
from typing import NamedTuple

from django.utils.translation import gettext as _
from django.utils.translation import pgettext

from mulin.apps.voice.models import Matter, VoiceLink
from mulin.apps.voice.queries.conflicts_of_interest import describe_caller
from mulin.apps.voice.queries.public_steps import PublicStep
from mulin.apps.voice.queries.status_labels import get_staff_status
from mulin.apps.voice.queries.task_bars import exclude_own_extension_requests
from mulin.apps.voice.queries.timeline import HistoryLine
from mulin.apps.voice.queries.voices import list_voices_awaiting_evaluation
from mulin.apps.voice.rules.matter import JUDGING, Outcome, Phase
from mulin.core.access.second_person import describe_task_taker
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group, GroupKind
from mulin.core.i18n.date_formats import format_deadline, format_short_date
from mulin.core.places.queries import is_community_alone
from mulin.core.workbench import Action

FOLLOW_UP = "follow-up"  # the next step that is a page of its own, not an action of the matter


class _Step(IntEnum):
    """A position in the step indicator."""

    OPENED = 0
    ASSIGNMENT = 1
    ACCEPTANCE = 2
    WORK = 3
    COMPLETION = 4
    EVALUATION = 5
    AFTER_LAST = 6


_CURRENT_STEP: dict[str, _Step] = {
    Phase.OPEN: _Step.ASSIGNMENT,
    Phase.RETURNED: _Step.ASSIGNMENT,
    Phase.MEETING: _Step.ASSIGNMENT,
    Phase.ASKED: _Step.ACCEPTANCE,
    Phase.ACCEPTED: _Step.WORK,
    Phase.PROMISED: _Step.WORK,
    Phase.PLANNED: _Step.WORK,
    Phase.DONE: _Step.EVALUATION,
    Phase.EXPLAINED: _Step.EVALUATION,
    Phase.CLOSED: _Step.AFTER_LAST,
}
_ACCEPTANCE_VERBS = ("handover_accepted", "accepted", "promised", "milestone")


class NextStep(NamedTuple):
    """A matter's next step: its description, the action for it, and whether it is the viewer's turn.

    `step` names the action of the page's primary button. The button is left out if the viewer is not offered it.
    """

    text: str
    step: str = ""
    is_viewers_turn: bool = False


def _map_verbs_to_days(lines: Sequence[HistoryLine], since_seq: int) -> dict[str, date]:
    """Return the day of the last register entry of each verb, among the entries from `since_seq` on."""
    return {line.verb: to_local_date(line.at) for line in lines if line.seq >= since_seq}


def _name_steps(matter: Matter, *, is_reopened: bool, is_explained: bool, is_unsolved: bool) -> dict[_Step, str]:
    """Return the name of each step, in order; `is_explained` means the unit said why it cannot do the work."""
    outcome_name = str(get_staff_status(matter.phase, matter.outcome).label) if is_unsolved else _("解决")
    return {
        _Step.OPENED: _("重办") if is_reopened else pgettext("history", "受理"),
        _Step.ASSIGNMENT: _("待上会") if matter.phase == Phase.MEETING else pgettext("history", "派单"),
        _Step.ACCEPTANCE: pgettext("history", "签收"),
        _Step.WORK: _("已列入计划") if matter.phase == Phase.PLANNED else _("办理中"),
        _Step.COMPLETION: _("无法办理") if is_explained else pgettext("history", "办结"),
        _Step.EVALUATION: outcome_name,
    }


def _describe_steps(matter: Matter, current: _Step, day_by_verb: Mapping[str, date], now: datetime) -> dict[_Step, str]:
    """Return the note under each step: mostly the day on which it was done."""

    def format_entry_day(*verbs: str) -> str:
        """Format the day of the first of these verbs that has an entry; empty if none has."""
        return next((format_short_date(day_by_verb[verb]) for verb in verbs if verb in day_by_verb), "")

    began_on = day_by_verb.get("reopened", to_local_date(matter.opened_at))
    day_number = (to_local_date(now) - began_on).days + 1
    is_completed = current > _Step.COMPLETION
    return {
        _Step.OPENED: format_short_date(began_on),
        _Step.ASSIGNMENT: format_entry_day("asked") if current > _Step.ASSIGNMENT else "",
        _Step.ACCEPTANCE: format_entry_day(*_ACCEPTANCE_VERBS) if current > _Step.ACCEPTANCE else "",
        _Step.WORK: _("第 %(n)s 天") % {"n": day_number} if current == _Step.WORK else "",
        _Step.COMPLETION: format_entry_day("explained", "delivered") if is_completed else _("单位反馈"),
        _Step.EVALUATION: format_entry_day("settled") or _("居民确认"),
    }


def build_progress_steps(
    matter: Matter, lines: Sequence[HistoryLine], now: datetime, *, undelivered: str = ""
) -> list[PublicStep]:
    """Build the progress steps of a matter's current round; the last is ticked only if it was solved.

    `undelivered` is the status of a dispatch that the unit is not known to have; assigning is then not yet done.
    """
    if matter.phase == Phase.MERGED:
        return []

    # The current round begins at the last reopening, if there was one.
    reopened_seq = max((line.seq for line in lines if line.verb == "reopened"), default=0)
    day_by_verb = _map_verbs_to_days(lines, since_seq=reopened_seq)

    current = _Step.ASSIGNMENT if undelivered else _CURRENT_STEP[matter.phase]
    is_completed = current > _Step.COMPLETION
    is_explained = is_completed and "explained" in day_by_verb
    is_unsolved = matter.outcome not in {Outcome.NONE, Outcome.SOLVED}

    names = _name_steps(matter, is_reopened=bool(reopened_seq), is_explained=is_explained, is_unsolved=is_unsolved)
    notes = _describe_steps(matter, current, day_by_verb, now)
    if undelivered:
        notes[_Step.ASSIGNMENT] = undelivered
    states = {step: _get_step_state(step, current) for step in names}
    if is_unsolved:
        states[_Step.EVALUATION] = "todo"

    skipped = _find_skipped_steps(day_by_verb.keys()) if is_completed else set()
    return [PublicStep(name, notes[step], states[step]) for step, name in names.items() if step not in skipped]


def _get_step_state(position: int, current: int) -> str:
    if position < current:
        return "done"
    return "now" if position == current else "todo"


def _find_skipped_steps(verbs: Collection[str]) -> set[_Step]:
    """Return the positions of the progress steps that a unit left out on its way to its answer."""
    if any(verb in verbs for verb in _ACCEPTANCE_VERBS):
        return set()
    if "asked" in verbs:
        return {_Step.ACCEPTANCE, _Step.WORK}
    return {_Step.ASSIGNMENT, _Step.ACCEPTANCE, _Step.WORK}


def _is_viewers_own_unit(matter: Matter, viewer: Viewer, offered: set[str]) -> bool:
    """Return whether the responsible unit is the viewer's: they are a member, or staff of that office or committee."""
    is_member = str(matter.holder.uuid) in viewer.groups

    # Staff are recognised by what they may do. Steering is for the sub-district's office, unless one community runs the
    # installation without a sub-district. "promise" is not offered to staff who may only read the matter.
    works_in_office = viewer.can("matter.steer", matter.place_path) and not is_community_alone()
    workplace_kind = GroupKind.OFFICE if works_in_office else GroupKind.COMMITTEE
    is_staff_of_holder = matter.holder.kind == workplace_kind and "promise" in offered

    return is_member or is_staff_of_holder


def _build_unit_next_step(matter: Matter, viewer: Viewer, offered: set[str], now: datetime) -> NextStep:
    """Return the next step when the unit must act, worded for those who do the work or for those who wait for it."""
    is_own_unit = _is_viewers_own_unit(matter, viewer, offered)
    # By phase: the unit's next action, the text for the unit itself, and the text for those who wait for it.
    step, own_text, waiting_text = {
        Phase.ASKED: (
            "accept",
            _("请签收。如已办好，可直接办结；如不属于本单位职责，请退单。"),
            _("等待%(unit)s签收。"),
        ),
        Phase.ACCEPTED: ("promise", _("请填写承诺内容和时限，已办好的可直接办结。"), _("等待%(unit)s承诺时限。")),
        Phase.PLANNED: ("promise", _("已列入计划，日期确定后请承诺时限。"), _("%(unit)s已列入计划，尚未承诺时限。")),
        Phase.PROMISED: ("deliver", _("完成后请填写办理结果并办结。"), _("%(unit)s正在办理。")),
    }[Phase(matter.phase)]
    if is_own_unit or _is_contributing_unit(matter, viewer, step, offered):
        return NextStep(own_text, step, is_viewers_turn=True)
    return _build_waiting_step(matter, waiting_text % {"unit": matter.holder.title}, step, offered, now)


def _is_contributing_unit(matter: Matter, viewer: Viewer, step: str, offered: set[str]) -> bool:
    """Return whether a viewer outside the responsible unit may take the step for a unit of their own.

    Staff are offered a unit's steps only to record them for it. Anybody else is offered one only as a member of
    another unit that works on the matter.
    """
    is_staff = viewer.can("voice.read", matter.place_path)
    return step in offered and not is_staff


def _build_waiting_step(matter: Matter, text: str, step: str, offered: set[str], now: datetime) -> NextStep:
    """Return what somebody who waits for the unit can do: urge it if it is late, or record its `step` for it."""
    is_late = bool(matter.due_at and matter.due_at <= now)
    if is_late and "urge" in offered:
        return NextStep(text + _("已逾期，可以催办。"), "urge")
    if step in offered:
        if is_late:
            text += _("已逾期，请先电话联系单位。")
        text += _("单位口头答复的，可以代为录入。")

    # Accepting in the unit's name would end the wait without the unit having said anything, so it stays in the menu.
    return NextStep(text, "" if step == "accept" else step)


def _find_next_step_for_request(matter: Matter, viewer: Viewer, offered: set[str]) -> NextStep | None:
    """Return the next step for a pending extension, handover or pause, which precedes the ordinary one."""
    if matter.proposal and "agree" in offered:  # `proposal`: a later deadline that awaits approval
        extension = {"unit": matter.holder.title, "day": format_short_date(matter.proposal)}
        text = _("%(unit)s申请延期到 %(day)s。") % extension
        requests = matter.commitments.filter(wanted_on__isnull=False)
        if requests.exists() and not exclude_own_extension_requests(requests, viewer).exists():
            reviewer = describe_task_taker("voice.later_day", matter.thread.number, matter.place_path)
            return NextStep(f"{text} {reviewer}")
        return NextStep(text, "agree", is_viewers_turn=True)
    if matter.handover:  # the UUID of the unit that is asked to take over
        units = {"holder": matter.holder.title, "unit": Group.objects.get(uuid=matter.handover).title}
        text = _("%(holder)s申请转派给%(unit)s，对方签收前仍由%(holder)s负责。") % units
        return NextStep(text, "take", is_viewers_turn=matter.handover in viewer.groups)
    if matter.paused_until:
        return NextStep(_("已挂起至 %(day)s，到期自动恢复计时。") % {"day": format_short_date(matter.paused_until)})
    return None


def _is_waiting_for_subdistrict(matter: Matter, viewer: Viewer) -> bool:
    """Return whether a reopened matter has gone up to the sub-district's office, and the viewer does not work there."""
    is_escalated = matter.phase == Phase.OPEN and matter.round > 1 and matter.holder.kind == GroupKind.OFFICE
    return is_escalated and not viewer.can("matter.steer", matter.place_path)


def _build_assignment_step(matter: Matter, viewer: Viewer, offered: set[str]) -> NextStep:
    """Return the next step for a matter that has to be assigned to a unit, which the action "ask" does."""
    may_assign = "ask" in offered
    if may_assign and _is_waiting_for_subdistrict(matter, viewer):
        return NextStep(_("已提级到街道，待街道派单。"))

    was_reopened = matter.round > 1
    may_refer_outside = "refer" in offered  # only where a community runs the installation without a sub-district
    if may_refer_outside and was_reopened:
        text = _("反映人评价为未解决，请重新派单。如社区无法办理，请转外部门。")
        return NextStep(text, step="ask", is_viewers_turn=True)

    text = _describe_returned_matter() if matter.phase == Phase.RETURNED else _("尚未派单。")
    if may_assign:
        return NextStep(text, step="ask", is_viewers_turn=True)
    return NextStep(text, step="reply")  # writes an answer to the residents who reported the problem


def _find_unassigned_matter_next_step(matter: Matter, viewer: Viewer, offered: set[str]) -> NextStep | None:
    """Return the next step for a matter that no unit is asked to work on, or None for any other matter."""
    if matter.phase == Phase.MEETING:
        return NextStep(_("多次重办仍未解决，待提交会议讨论。"))
    if matter.phase in {Phase.OPEN, Phase.RETURNED}:
        return _build_assignment_step(matter, viewer, offered)
    return None


def _describe_returned_matter() -> str:
    if is_community_alone():
        return _("单位已退单，由社区书记重新派单或转外部门。")
    return _("单位已退单，由街道重新派单。")


def _describe_final_outcome(matter: Matter) -> str:
    if matter.phase == Phase.MERGED:
        return _("已合并到 %(number)s 继续办理。") % {"number": matter.merged_into}
    return {
        Outcome.SOLVED: _("已结案：反映人确认已解决。"),
        Outcome.EXPLAINED: _("已结案：已向反映人解释，问题未解决。"),
        Outcome.UNJUDGED: _("已结案：反映人未评价，不计为解决。"),
        Outcome.WITHDRAWN: _("已结案：反映人已撤回。"),
    }[Outcome(matter.outcome)]


def _describe_other_caller(matter: Matter, viewer: Viewer) -> str:
    if not viewer.can("voice.judge", matter.place_path):
        return ""

    linked_ids = VoiceLink.objects.filter(matter=matter, undone_at=None).values("voice")
    voices = list(list_voices_awaiting_evaluation(viewer).filter(pk__in=linked_ids))
    return describe_caller(matter, voices) if voices else ""


def compute_matter_next_step(
    matter: Matter, viewer: Viewer, actions: Mapping[str, Action], now: datetime, *, rings: bool
) -> NextStep:
    """Return who must act next on a matter; `rings` means the viewer may record a follow-up call on it."""
    offered = {name for name, action in actions.items() if action.is_offered}
    if matter.phase in {Phase.CLOSED, Phase.MERGED}:
        return NextStep(_describe_final_outcome(matter))

    if matter.phase in JUDGING:
        day = {"day": format_deadline(matter.window_ends)}
        if rings:
            return NextStep(_("请在 %(day)s 前回访反映人，确认是否解决。") % day, FOLLOW_UP, is_viewers_turn=True)
        waiting = _("等待反映人在 %(day)s 前评价。回访须由未参与登记和办理的同事进行。") % day
        return NextStep(f"{waiting} {_describe_other_caller(matter, viewer)}".strip())

    pending_step = _find_next_step_for_request(matter, viewer, offered)
    if pending_step is None:
        pending_step = _find_unassigned_matter_next_step(matter, viewer, offered)
    if pending_step:
        return pending_step

    unit_step = _build_unit_next_step(matter, viewer, offered, now)
    if matter.proposal:
        extension_text = _("已申请延期到 %(day)s，待社区审核。") % {"day": format_short_date(matter.proposal)}
        return unit_step._replace(text=extension_text + unit_step.text)
    return unit_step
