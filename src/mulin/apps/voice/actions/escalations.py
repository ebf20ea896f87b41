"""Keeping the rows by which reports count a matter's escalations."""

from __future__ import annotations

from mulin.apps.voice.models import Escalation, Matter, ResponseClass
from mulin.apps.voice.rules import deadlines
from mulin.apps.voice.rules.escalations import HoursByStep, iter_due_escalations
from mulin.apps.voice.rules.state import MatterState
from mulin.core.groups.models import Group, GroupKind
from mulin.core.places.queries import is_community_alone
from mulin.core.records.writing import RegisterWriter


def get_last_escalation_step() -> int:
    """Return the highest step to which an overdue matter is escalated."""
    # Some installations are run by a single community, without its sub-district office. Nobody above the community
    # would see an escalation there, so it stops at the community.
    return deadlines.COMMUNITY if is_community_alone() else deadlines.LEADERS


def count_steps_passed(steps_taken: int, holder_kind: str) -> int:
    """Return how many steps of escalation lie behind a matter; above the office's own there are only its leaders."""
    return max(steps_taken, deadlines.OFFICE) if holder_kind == GroupKind.OFFICE else steps_taken


def get_escalation_threshold_hours(response_class: ResponseClass) -> tuple[int, ...]:
    """Return the hours overdue after which each step of escalation is due."""
    return (response_class.tell_community, response_class.tell_office, response_class.tell_leaders)


def save_matter_escalations(writer: RegisterWriter, matter: Matter) -> None:
    """Replace a locked matter's escalations by those that its entries now give."""
    response_classes = {(row.code, row.starts_on): row for row in ResponseClass.objects.all()}
    offices = {str(uuid) for uuid in Group.objects.filter(kind=GroupKind.OFFICE).values_list("uuid", flat=True)}
    last_step = get_last_escalation_step()

    def get_hours_by_step(state: MatterState) -> HoursByStep:
        hours = get_escalation_threshold_hours(response_classes[state.klass, state.klass_from])
        steps_passed = count_steps_passed(0, GroupKind.OFFICE if state.holder in offices else "")
        return {step: hours[step - 1] for step in deadlines.STEPS if steps_passed < step <= last_step}

    escalations = iter_due_escalations(writer.list_thread_entries(matter.thread), get_hours_by_step, writer.now)
    Escalation.objects.filter(matter=matter).delete()
    Escalation.objects.bulk_create(Escalation(matter=matter, step=step, at=at) for step, at in escalations)
