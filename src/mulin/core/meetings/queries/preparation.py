"""The next step in preparing a meeting under its procedure, and the obstacles to that step."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import date, datetime, timedelta
from functools import cached_property

from django.utils.translation import gettext as _

from mulin.core.dates import to_local_date
from mulin.core.groups.models import GroupKind
from mulin.core.groups.office_holders import list_serving_members
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.meetings import rules
from mulin.core.meetings.models import Capacity, Listed, Meeting
from mulin.core.meetings.queries.compliance import list_procedure_violations, load_meeting_state
from mulin.core.meetings.queries.electorate import count_electorate
from mulin.core.meetings.rules import MeetingPhase, Procedure, ProcedureViolation
from mulin.core.meetings.rules.composition import list_representative_roll_violations
from mulin.core.meetings.rules.powers import SUBJECTS, get_agenda_item_category, list_obstacles_to_vote
from mulin.core.meetings.rules.procedure import ELIGIBLE
from mulin.core.meetings.rules.recording import can_record_afterwards

STEPS = ("call", "agenda", "roll", "posted", "room", "minutes")


@dataclass(frozen=True)
class MeetingProgress:
    """A meeting's progress: `step` is the next step (empty when all are done), with its `obstacles`.

    `post_by` is the last day for posting the notice, and `steps` holds each step's label, day and status.
    `awaits_write_up` means that the day has passed and the meeting may be written up without any preparation.
    """

    state: rules.MeetingState
    step: str
    obstacles: tuple[ProcedureViolation, ...]
    post_by: date | None
    steps: tuple[tuple[str, str, str], ...]
    awaits_write_up: bool

    @property
    def entitled(self) -> int:
        """Return the number of people entitled to vote."""
        return rules.count_entitled_voters(self.state)

    @property
    def subjects(self) -> list[tuple[int, rules.AgendaItemState, str, list[str]]]:
        """List each agenda item still to be voted on, with its subject and any reasons that bar a vote."""
        procedure = self.state.procedure
        starts_at = self.state.starts_at
        if procedure is None or not procedure.powers or starts_at is None:
            return []

        day = to_local_date(starts_at)
        subjects = []
        for order, item in self.state.items.items():
            # An item with a `disposition` has its outcome; one that only informs or hears opinions has no vote.
            if not item.disposition and item.purpose not in ("inform", "hear"):
                subject = str(SUBJECTS[get_agenda_item_category(procedure, item)])
                obstacles = list(list_obstacles_to_vote(procedure, item, day))
                subjects.append((order, item, subject, obstacles))
        return subjects

    @cached_property
    def left_out(self) -> str:
        """Return the warning that the meeting's roll is too short, if it is."""
        return describe_voter_roll_shortfall(self.state)

    @property
    def wants_roll(self) -> bool:
        """Return whether the meeting's procedure needs a roll of entitled people."""
        return is_voter_roll_needed(self.state.procedure)


def describe_voter_roll_shortfall(state: rules.MeetingState) -> str:
    """Return a warning when a meeting counts fewer voters than the resident records show.

    It does not block the meeting: the records can be outdated.
    """
    entitled = rules.count_entitled_voters(state)
    procedure = state.procedure or rules.NO_PROCEDURE
    # A meeting without a procedure, or one called under the rules from before editions were numbered, has `edition` 0.
    # This check does not apply to it.
    if state.starts_at is None or not entitled or not procedure.edition:
        return ""

    day = to_local_date(state.starts_at)
    if procedure.eligible == "delegates":
        # Committee members vote at this meeting too, so `entitled` includes them. Only representatives are compared.
        registered_count = len(list_serving_members(GroupKind.DELEGATES, state.place, day))
        listed_count = sum(line.capacity == Capacity.REPRESENTATIVE for line in state.roll.values())
    elif procedure.eligible in ("residents", "households"):
        figure_name = "adults" if procedure.eligible == "residents" else "households"
        area_path = state.part or state.place  # `part` is set if only a village group, compound or building meets
        registered_count = count_electorate(area_path, day)[figure_name]
        listed_count = entitled
    else:
        return ""  # the records give no figure to compare with

    if not 0 < listed_count < registered_count:
        return ""

    message = _("按居民档案计算，应到数为 %(known)s，本次会议只登记了 %(have)s。请核对有无遗漏，以免法定人数偏低。")
    return message % {"known": registered_count, "have": listed_count}


def is_voter_roll_needed(procedure: Procedure | None) -> bool:
    """Return whether a procedure restricts voting to certain people."""
    return procedure is not None and bool(ELIGIBLE[procedure.eligible])


_NEXT_STEP_BY_PHASE = {
    MeetingPhase.WANTED: "call",
    MeetingPhase.INQUORATE: "call",
    MeetingPhase.OPEN: "room",
    MeetingPhase.HELD: "minutes",
    MeetingPhase.MINUTES: "minutes",
    MeetingPhase.CONFIRMED: "",
    MeetingPhase.CANCELLED: "",
}


def _get_next_preparation_step(state: rules.MeetingState) -> str:
    if state.phase is MeetingPhase.HELD and state.procedure is None:
        return ""  # its minutes were written when it ended
    if state.phase in _NEXT_STEP_BY_PHASE:
        return _NEXT_STEP_BY_PHASE[state.phase]

    # The remaining phase is NOTICED: the meeting is scheduled but has not begun.
    if not state.items:
        return "agenda"

    # A procedure that restricts who votes always shows the step "roll" (`is_voter_roll_needed`). The step holds up the
    # meeting only if some rule depends on the roll, such as a quorum or a minimum number of representatives.
    procedure = state.procedure or rules.NO_PROCEDURE
    needs_voters = procedure.quorum or procedure.representatives_least
    lacks_voters = needs_voters and not rules.count_entitled_voters(state)
    if lacks_voters or any(list_representative_roll_violations(procedure, state)):
        return "roll"

    if procedure.notice_days and not state.notices:
        return "posted"
    return "room"


def _list_obstacles_to_step(state: rules.MeetingState, step: str, now: datetime) -> tuple[ProcedureViolation, ...]:
    actions_by_step = {
        "roll": "notice",
        "posted": "notice",
        "room": "open",
        "minutes": "confirm" if state.minutes else "post_minutes",
    }
    action = actions_by_step.get(step)
    if not action or state.phase is MeetingPhase.OPEN:
        return ()

    # Quorum and chair depend on who comes, which the meeting room's page shows.
    violations = list_procedure_violations(state, action, now)
    return tuple(violation for violation in violations if violation.code not in {"quorum", "chair"})


def _is_awaiting_write_up(state: rules.MeetingState, now: datetime) -> bool:
    if state.phase is not MeetingPhase.NOTICED or state.starts_at is None or state.kind == Meeting.Kind.MEDIATION:
        return False

    # A binding meeting that is entered late is first led through its agenda, roll and notice.
    is_prepared = can_record_afterwards(state) or _get_next_preparation_step(state) == "room"
    return is_prepared and to_local_date(state.starts_at) < to_local_date(now)


def build_meeting_progress(meeting: Meeting, *, now: datetime) -> MeetingProgress:
    """Build a meeting's progress, next step and obstacles from its entries."""
    state = load_meeting_state(meeting)
    procedure = state.procedure or rules.NO_PROCEDURE
    awaits_write_up = _is_awaiting_write_up(state, now)
    step = "room" if awaits_write_up else _get_next_preparation_step(state)
    obstacles = () if awaits_write_up else _list_obstacles_to_step(state, step, now)

    post_by: date | None = None
    if state.starts_at and procedure.notice_days and not state.urgent:
        post_by = to_local_date(state.starts_at) - timedelta(days=procedure.notice_days)

    return MeetingProgress(
        state=state,
        step=step,
        obstacles=obstacles,
        post_by=post_by,
        steps=_build_step_rows(state, procedure, step),
        awaits_write_up=awaits_write_up,
    )


def _build_step_rows(
    state: rules.MeetingState, procedure: Procedure, next_step: str
) -> tuple[tuple[str, str, str], ...]:
    """Return the label, day and status of each step that a meeting needs."""
    step_labels = {
        "call": _("安排会议"),
        "agenda": _("议题"),
        "roll": _("应到名单"),
        "posted": _("张贴通知"),
        "room": _("开会"),
        "minutes": _("纪要"),
    }
    moments = {
        "posted": state.notices[0].posted_at if state.notices else None,
        "room": state.starts_at,
        "minutes": state.minutes.posted_at if state.minutes else None,
    }
    days = {code: format_short_date(to_local_date(moment)) for code, moment in moments.items() if moment}

    # A meeting that went ahead without a notice must not show that step as done.
    is_notice_ahead = procedure.notice_days and next_step in {"call", "agenda", "roll", "posted"}
    is_needed = {"roll": is_voter_roll_needed(procedure), "posted": bool(is_notice_ahead or state.notices)}
    needed_steps = [code for code in STEPS if is_needed.get(code, True)]
    current_index = needed_steps.index(next_step) if next_step in needed_steps else len(needed_steps)

    step_rows = []
    for index, code in enumerate(needed_steps):
        if index < current_index:
            status = "done"
        elif index == current_index:
            status = "now"
        else:
            status = "todo"
        step_rows.append((step_labels[code], days.get(code, ""), status))

    return tuple(step_rows)


def compute_earliest_meeting_day(procedure: Procedure | None, *, now: datetime) -> date | None:
    """Return the first possible meeting day if the notice is posted today; None without a notice period."""
    if procedure is None or not procedure.notice_days:
        return None
    return to_local_date(now) + timedelta(days=procedure.notice_days)


def list_previous_meeting_roll(meeting: Meeting) -> list[Listed]:
    """List the roll of the latest other meeting at the same place under the same procedure."""
    code, _at_sign, _version_day = meeting.procedure.partition("@")  # such as council@2000-01-01
    similar_meetings = Meeting.objects.filter(place=meeting.place, procedure__startswith=f"{code}@", roll__isnull=False)
    last_meeting = similar_meetings.exclude(pk=meeting.pk).order_by("-starts_at", "-pk").first()
    if last_meeting is None:
        return []

    # Members by office are listed anew with each call, and whoever has left has no vote.
    lines = Listed.objects.exclude(capacity__in=(Capacity.COMMITTEE, Capacity.SUPERVISOR)).filter(person__left_on=None)
    return list(lines.filter(meeting=last_meeting).select_related("person").order_by("pk"))
