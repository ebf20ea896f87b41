"""Checks of each step of a meeting against its procedure; every violation gives its reason and figures."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from datetime import date, datetime, timedelta

from django.utils.translation import gettext as _

from mulin.core.dates import to_local_date
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.meetings.rules.composition import list_meeting_announcement_faults, list_representative_roll_violations
from mulin.core.meetings.rules.powers import list_obstacles_to_resolution, list_obstacles_to_vote
from mulin.core.meetings.rules.presence import count_entitled_voters, describe_missing_quorum, list_roll_lines_with_vote
from mulin.core.meetings.rules.procedure import Procedure
from mulin.core.meetings.rules.state import HELD_PHASES, AgendaItemState, MeetingPhase, MeetingState
from mulin.core.refusals import Refusal

SIGN_IN_LEAD_TIME = timedelta(hours=3)  # how long before the start people may sign in


@dataclass(frozen=True)
class ProcedureViolation:
    """A violation of a meeting's procedure; one that does not block is only a warning."""

    code: str
    words: str  # the message for the user
    blocks: bool = True


def list_meeting_action_violations(
    procedure: Procedure, meeting: MeetingState, act: str, at: datetime, item: int | None = None
) -> list[ProcedureViolation]:
    """List the procedure violations that an action would cause at a moment; empty if there are none.

    `act` is a key of `_CHECKS_BY_ACTION`. `item` is an agenda item's order, that is, its number on the agenda and its
    key in `meeting.items`; the acts "vote" and "resolve" use it. For "notice", `at` is when the notice is posted.
    """
    return list(_CHECKS_BY_ACTION[act](procedure, meeting, at, item))


def require_no_blocking_violations(findings: Iterable[ProcedureViolation]) -> None:
    """Raise one refusal that lists every blocking violation, if there is any."""
    reasons = [violation.words for violation in findings if violation.blocks]
    if reasons:
        raise Refusal("".join(reasons))


def count_notice_days_late(procedure: Procedure, starts_at: datetime, posted_at: datetime) -> int:
    """Return how many days too late a meeting's notice was posted; 0 if it was in time."""
    days_of_notice = (to_local_date(starts_at) - to_local_date(posted_at)).days
    return max(0, procedure.notice_days - days_of_notice)


def describe_short_notice_period(procedure: Procedure, starts_at: datetime, posted_at: datetime) -> str:
    """Return the message about a notice period that is too short, or "" if it is long enough."""
    days_short = count_notice_days_late(procedure, starts_at, posted_at)
    if not days_short:
        return ""

    earliest_day = to_local_date(posted_at) + timedelta(days=procedure.notice_days)
    placeholders = {
        "short": days_short,
        "days": procedure.notice_days,
        "first": format_short_date(earliest_day),
    }
    return _("会议须提前 %(days)s 天通知，目前还差 %(short)s 天，最早可于 %(first)s 召开。") % placeholders


def describe_late_meeting_notice(procedure: Procedure, meeting: MeetingState, posted_at: datetime) -> str:
    """Return the message about a meeting's late notice, or ""; an urgent one need only precede the start."""
    if meeting.starts_at is None:
        return ""
    if meeting.urgent:
        return "" if posted_at < meeting.starts_at else _("临时通知也须在会议开始前发出。")
    return describe_short_notice_period(procedure, meeting.starts_at, posted_at)


def list_roll_violations(procedure: Procedure, meeting: MeetingState) -> Iterator[ProcedureViolation]:
    """Yield what the roll lacks for the meeting to be announced or opened."""
    for words in list_representative_roll_violations(procedure, meeting):
        yield ProcedureViolation("representatives", words)

    voting_lines = list_roll_lines_with_vote(procedure, meeting)
    listed_count = len(voting_lines)
    required_count = procedure.representatives_least
    if listed_count < required_count:
        placeholders = {"short": required_count - listed_count, "least": required_count, "have": listed_count}
        yield ProcedureViolation(
            "representatives", _("代表还差 %(short)s 人：至少需 %(least)s 人，名单现有 %(have)s 人。") % placeholders
        )

    share = procedure.affected_share
    if share is not None and listed_count:
        affected_count = sum(line.affected for line in voting_lines)
        if not share.reached(affected_count, listed_count):
            placeholders = {"needed": share.least(listed_count), "have": listed_count, "touched": affected_count}
            yield ProcedureViolation(
                "affected",
                _("利害关系人不足：%(have)s 名代表中至少需 %(needed)s 名，现有 %(touched)s 名。") % placeholders,
            )


def _check_notice_may_be_posted(
    procedure: Procedure, meeting: MeetingState, at: datetime, _order: int | None
) -> Iterator[ProcedureViolation]:
    if not meeting.items:
        yield ProcedureViolation("agenda", _("请先新增议题，通知须写明会议议题。"))
    if meeting.starts_at is None:
        yield ProcedureViolation("time", _("尚未确定会议的时间和地点。"))
    elif words := describe_late_meeting_notice(procedure, meeting, at):
        yield ProcedureViolation("notice", words, blocks=procedure.is_binding)
    yield from list_roll_violations(procedure, meeting)


def _check_notice_was_posted(procedure: Procedure, meeting: MeetingState) -> Iterator[ProcedureViolation]:
    if not procedure.notice_days or meeting.starts_at is None:
        return

    if not meeting.notices:
        words = _("通知须提前 %(days)s 天张贴，目前没有张贴记录。") % {"days": procedure.notice_days}
        yield ProcedureViolation("posted", words, blocks=procedure.is_binding)
        return

    first_posted_at = min(notice.posted_at for notice in meeting.notices)
    if words := describe_late_meeting_notice(procedure, meeting, first_posted_at):
        yield ProcedureViolation("notice", words, blocks=procedure.is_binding)


def _check_meeting_may_open(
    procedure: Procedure, meeting: MeetingState, at: datetime, _order: int | None
) -> Iterator[ProcedureViolation]:
    if meeting.phase is not MeetingPhase.NOTICED or meeting.starts_at is None:
        yield ProcedureViolation("phase", _("只有状态为“已通知”的会议才能宣布开会。"))
        return

    is_early = at < meeting.starts_at - SIGN_IN_LEAD_TIME
    if is_early:
        yield ProcedureViolation("early", _("尚未到会议时间。"))
    if not meeting.items:
        yield ProcedureViolation("agenda", _("请先新增议题，通知须写明会议议题。"))

    yield from _check_notice_was_posted(procedure, meeting)
    yield from (ProcedureViolation("call", words) for words in list_meeting_announcement_faults(procedure, meeting))

    yield from _check_material_was_sent(procedure, meeting)
    yield from list_roll_violations(procedure, meeting)

    if procedure.quorum is not None and not count_entitled_voters(meeting):
        yield ProcedureViolation("entitled", _("尚未填写应到人数，无法计算法定人数。"))
    elif not is_early:
        words = describe_missing_quorum(procedure, meeting, at)
        # The quorum is checked again at each vote, so a meeting that votes may open and wait for latecomers.
        # One that never votes, such as a hearing, needs its quorum now. So does a representatives' meeting, by law.
        never_votes = procedure.majority is None
        is_representatives_meeting = procedure.eligible == "delegates"
        is_blocking = never_votes or is_representatives_meeting
        if words:
            yield ProcedureViolation("quorum", words, blocks=is_blocking)

    if procedure.neutral_chair and not meeting.chair:
        yield ProcedureViolation("chair", _("请先确定主持人。"), blocks=False)


def _check_material_was_sent(procedure: Procedure, meeting: MeetingState) -> Iterator[ProcedureViolation]:
    """Check the material of the announced items, if late material stops the opening (`material_first`)."""
    if not procedure.material_first or not meeting.material_by:
        return

    announced_items = [item for item in meeting.items.values() if not item.unannounced]
    if any(_is_agenda_material_late(meeting, item) for item in announced_items):
        yield ProcedureViolation(
            "material",
            _("听证材料最迟须于 %(day)s 送达，否则须改期。") % {"day": format_short_date(meeting.material_by)},
        )


def _check_quorum(
    procedure: Procedure, meeting: MeetingState, at: datetime, order: int | None
) -> Iterator[ProcedureViolation]:
    if words := describe_missing_quorum(procedure, meeting, at, order):
        yield ProcedureViolation("quorum", words)


def _is_agenda_material_late(meeting: MeetingState, item: AgendaItemState) -> bool:
    deadline: date | None = meeting.material_by
    if deadline is None:
        return False
    return item.material_at is None or to_local_date(item.material_at) > deadline


def _check_vote_may_be_held(
    procedure: Procedure, meeting: MeetingState, at: datetime, order: int | None
) -> Iterator[ProcedureViolation]:
    """Check a vote on the agenda item whose number on the agenda is `order`."""
    if procedure.majority is None:
        yield ProcedureViolation("no_votes", _("按“%(title)s”的规程，本次会议不进行表决。") % {"title": procedure.name})
        return
    if meeting.opened_at is None or at < meeting.opened_at or meeting.phase is not MeetingPhase.OPEN:
        yield ProcedureViolation("phase", _("会议未在进行中，不能表决。"))
        return

    item = meeting.items.get(order) if order is not None else None
    if item is None:
        yield ProcedureViolation("item", _("该议题不存在。"))
        return
    if item.disposition:
        yield ProcedureViolation("settled", _("该议题已有结果。"))
    if item.unannounced:
        yield ProcedureViolation("unannounced", _("该议题未列入通知，本次只能讨论，不能表决。"))

    if item.purpose in ("inform", "hear"):
        yield ProcedureViolation("purpose", _("该议题不是表决议题。"))
    elif _is_agenda_material_late(meeting, item):
        deadline_text = format_short_date(meeting.material_by) if meeting.material_by else ""
        yield ProcedureViolation("material", _("材料未在 %(day)s 前送达，本次不能表决。") % {"day": deadline_text})

    for words in list_obstacles_to_vote(procedure, item, to_local_date(at)):
        yield ProcedureViolation("powers", words)
    yield from _check_quorum(procedure, meeting, at, order)


def _check_resolution_may_pass(
    procedure: Procedure, meeting: MeetingState, at: datetime, order: int | None
) -> Iterator[ProcedureViolation]:
    if order is not None:
        day = to_local_date(meeting.opened_at or at)
        for words in list_obstacles_to_resolution(procedure, meeting.items[order], day):
            yield ProcedureViolation("powers", words)


def _check_meeting_may_close(
    _procedure: Procedure, meeting: MeetingState, at: datetime, _order: int | None
) -> Iterator[ProcedureViolation]:
    if meeting.phase is not MeetingPhase.OPEN or meeting.opened_at is None or at < meeting.opened_at:
        yield ProcedureViolation("phase", _("会议未在进行中，不能散会。"))
        return
    for item in meeting.unsettled:
        yield ProcedureViolation(
            "unsettled", _("“%(title)s”尚无结果，未审议的请登记为“留待下次”。") % {"title": item.title}
        )


def _check_minutes_may_be_posted(
    _procedure: Procedure, meeting: MeetingState, at: datetime, _order: int | None
) -> Iterator[ProcedureViolation]:
    if meeting.phase is MeetingPhase.CONFIRMED:
        yield ProcedureViolation("confirmed", _("纪要已确认，不能修改，可以补充说明。"))
    elif meeting.phase not in HELD_PHASES:
        yield ProcedureViolation("phase", _("会议尚未结束，不能公布纪要。"))
    elif meeting.minutes is None and meeting.minutes_by is not None and to_local_date(at) > meeting.minutes_by:
        days_late = (to_local_date(at) - meeting.minutes_by).days
        placeholders = {"late": days_late, "by": format_short_date(meeting.minutes_by)}
        yield ProcedureViolation("late", _("纪要已逾期 %(late)s 天，应于 %(by)s 前公布。") % placeholders, blocks=False)


def _check_minutes_may_be_confirmed(
    _procedure: Procedure, meeting: MeetingState, _at: datetime, _order: int | None
) -> Iterator[ProcedureViolation]:
    if meeting.phase is MeetingPhase.CONFIRMED:
        yield ProcedureViolation("confirmed", _("纪要已确认，无需重复确认。"))
    elif meeting.minutes is None:
        yield ProcedureViolation("minutes", _("纪要尚未公布，不能确认。"))


def _check_resolution_may_be_posted(
    procedure: Procedure, meeting: MeetingState, _at: datetime, _order: int | None
) -> Iterator[ProcedureViolation]:
    if procedure.majority is None:
        yield ProcedureViolation("no_votes", _("按“%(title)s”的规程，本次会议不进行表决。") % {"title": procedure.name})
    if meeting.phase not in HELD_PHASES:
        yield ProcedureViolation("phase", _("会议尚未结束，不能公布决议。"))


_CHECKS_BY_ACTION: dict[
    str, Callable[[Procedure, MeetingState, datetime, int | None], Iterator[ProcedureViolation]]
] = {
    "notice": _check_notice_may_be_posted,
    "open": _check_meeting_may_open,
    "vote": _check_vote_may_be_held,
    "close": _check_meeting_may_close,
    "post_minutes": _check_minutes_may_be_posted,
    "confirm": _check_minutes_may_be_confirmed,
    "resolve": _check_resolution_may_pass,
    "post_resolution": _check_resolution_may_be_posted,
}
