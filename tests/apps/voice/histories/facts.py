"""What is true of a matter, as it concerns each party. Only the matter's own rows are read, never its steps."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime, timedelta

from mulin.apps.voice.models import Assistance, Matter, VoiceLink
from mulin.core.dates import to_local_date

_WITH_HOLDER = {"asked", "accepted", "promised", "planned"}
_WITH_NOBODY = {"open", "returned", "meeting"}


@dataclass(frozen=True)
class Job:
    """A matter as one unit should know it, or does."""

    is_wanted: bool = False
    place: str = ""
    day: str = ""
    words: frozenset[str] = frozenset()
    is_dangerous: bool = False
    is_overdue: bool = False


@dataclass(frozen=True)
class Progress:
    """A matter as its speaker should know it, or does; `day` is empty while she has heard of none."""

    stage: str = "working"  # or "reported" by its unit as done, or "ended"
    day: str = ""
    is_overdue: bool = False


@dataclass(frozen=True)
class MatterFacts:
    number: str
    title: str
    place: str
    phase: str
    outcome: str
    holder: str
    assistants: frozenset[str]
    reports: frozenset[str]
    due: datetime | None
    window_ends: datetime | None
    is_due_by_hotline: bool
    is_overdue: bool
    is_paused: bool
    is_time_requested: bool
    escalation_steps: int
    words: frozenset[str]
    is_dangerous: bool
    is_undecided: bool  # its last speaker has withdrawn, and no worker has kept it, and no meeting is to discuss it
    has_ticket: bool

    @property
    def day(self) -> str:
        """The last day of the deadline, as messages and pages write it."""
        if self.due is None:
            return ""
        day = to_local_date(self.due - timedelta(seconds=1))
        return f"{day.month}月{day.day}日"

    @property
    def is_with_holder(self) -> bool:
        return self.phase in _WITH_HOLDER

    @property
    def is_with_nobody(self) -> bool:
        return self.phase in _WITH_NOBODY

    @property
    def is_live(self) -> bool:
        return self.is_with_holder or self.is_with_nobody

    @property
    def is_held_back(self) -> bool:
        """Whether work on it rests until that decision; a danger and a hotline ticket go on."""
        return self.is_undecided and not self.is_dangerous and not self.has_ticket

    @property
    def is_ended(self) -> bool:
        return self.phase in {"closed", "merged"}

    def is_wanted_of(self, unit: str) -> bool:
        return (self.is_with_holder and unit == self.holder) or (self.is_live and unit in self.assistants)

    def build_job(self, unit: str) -> Job:
        if not self.is_wanted_of(unit):
            return Job()
        return Job(True, self.place, self.day, self.words, self.is_dangerous, self.is_overdue)

    def build_progress(self) -> Progress:
        if self.is_live:
            return Progress("working", self.day, self.is_overdue)
        return Progress("ended" if self.is_ended else "reported")


@dataclass(frozen=True)
class Report:
    """What the test itself made somebody say: a telling phrase of each of their texts."""

    phrases: frozenset[str]
    is_dangerous: bool = False
    is_ticket: bool = False
    has_rated: bool = False
    is_withdrawn: bool = False
    is_kept: bool = False  # a worker has decided to go on without its speaker


def load_matter_facts(reports: dict[str, Report], now: datetime) -> list[MatterFacts]:
    links = list(VoiceLink.objects.filter(undone_at=None).values_list("matter", "voice__thread__number"))
    parts = list(Assistance.objects.filter(done=False).values_list("matter", "unit__name"))

    facts = []
    for matter in Matter.objects.select_related("thread", "holder").order_by("pk"):
        numbers = frozenset(number for owner, number in links if owner == matter.pk)
        own_reports = [reports[number] for number in numbers]
        standing = [report for report in own_reports if not report.is_withdrawn]
        is_live = matter.phase in _WITH_HOLDER | _WITH_NOBODY
        is_running = is_live and not matter.paused_until and matter.due_at is not None
        is_left = is_live and not standing
        facts.append(
            MatterFacts(
                number=matter.thread.number,
                title=matter.title,
                place=matter.where,
                phase=matter.phase,
                outcome=matter.outcome,
                holder=matter.holder.name,
                assistants=frozenset(name for owner, name in parts if owner == matter.pk),
                reports=numbers,
                due=matter.due_at,
                window_ends=matter.window_ends,
                is_due_by_hotline=is_running and matter.due_at == matter.ticket_due_at,
                is_overdue=is_running and matter.due_at <= now,
                is_paused=bool(matter.paused_until),
                is_time_requested=is_live and bool(matter.proposal),
                escalation_steps=matter.told,
                words=frozenset(phrase for report in standing for phrase in report.phrases),
                is_dangerous=any(report.is_dangerous for report in standing or own_reports),
                is_undecided=is_left
                and matter.phase != "meeting"
                and not any(report.is_kept for report in own_reports),
                has_ticket=any(report.is_ticket for report in own_reports),
            )
        )
    return facts
