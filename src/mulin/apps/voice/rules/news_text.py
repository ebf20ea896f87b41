"""What papers say of a matter and of commitments. Recorded words are joined by fixed patterns, and never changed."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass
from datetime import date, datetime
from enum import Enum
from functools import cached_property
from typing import Literal, NamedTuple

from mulin.apps.voice.rules.act_times import get_act_day
from mulin.apps.voice.rules.corrections import list_steps
from mulin.apps.voice.rules.state import MatterState, Phase, parse_entry_date
from mulin.apps.voice.rules.withdrawals import MATTER_TAKEN_UP, MATTER_WITHDRAWN
from mulin.core.dates import to_deadline_day
from mulin.core.i18n.date_formats import format_chinese_date
from mulin.core.publications.news import ensure_full_stop, format_chinese_count
from mulin.core.publications.result_states import ResultState, Work, describe_work
from mulin.core.publications.result_text import extract_headline, join_recorded_texts
from mulin.core.publications.summary_titles import quote_title
from mulin.core.records.writing import EntryData

Tone = Literal["good", "late", ""]


class CommitmentStatus(NamedTuple):
    """A commitment's status as text, with a tone that says whether it was kept or late."""

    text: str
    tone: Tone


UNSOLVED = CommitmentStatus("未解决，重新办理", "late")


def compute_commitment_status(due: date, done: date | None, today: date) -> CommitmentStatus:
    """Return a commitment's status from its due date, its delivery date and today.

    >>> compute_commitment_status(date(2026, 3, 4), date(2026, 3, 6), date(2026, 4, 1))
    CommitmentStatus(text='逾期两天办好', tone='late')
    >>> compute_commitment_status(date(2026, 3, 4), date(2026, 3, 3), date(2026, 4, 1)).text
    '3月3日办好'
    """
    if done:
        days_late = (done - due).days
        if days_late > 0:
            return CommitmentStatus(f"逾期{format_chinese_count(days_late)}天办好", "late")
        return CommitmentStatus(f"{format_chinese_date(done)}办好", "good")

    days_late = (today - due).days
    if days_late > 0:
        return CommitmentStatus(f"逾期{format_chinese_count(days_late)}天，尚未办好", "late")
    return CommitmentStatus("尚未到期", "")


def summarise_commitments(states: Sequence[CommitmentStatus], listed: int, today: date) -> tuple[str, ...]:
    """Return the summary paragraphs for the commitments table, with all figures counted here for that day."""
    on_time = sum(state.tone == "good" for state in states)
    overdue = sum("尚未办好" in state.text for state in states)
    unsolved = states.count(UNSOLVED)
    late = sum(state.tone == "late" for state in states) - overdue - unsolved  # those two have the tone "late" too
    not_due = len(states) - on_time - late - overdue - unsolved

    counts = [
        (on_time, "按时办好"),
        (late, "逾期办好"),
        (unsolved, "未解决，重新办理"),
        (overdue, "逾期未办好"),
        (not_due, "尚未到期"),
    ]
    parts = [f"{count}件{label}" for count, label in counts if count]

    summary = f"本期共有{len(states)}件承诺事项：" + "，".join(parts) + "。"
    table_note = f"下表列出其中{listed}件。" if listed < len(states) else ""
    return (summary + table_note, f"以上数据截至{format_chinese_date(today, today)}。")


def list_lines_to_retell(history: Sequence[EntryData]) -> list[EntryData]:
    """Return a matter's entries as corrected, without a result that was taken back and the closing that it caused.

    For example, if `history` is "delivered", "settled" and a correction that takes back the delivery, the matter was
    closed because of the wrong result. Both "delivered" and "settled" are left out.
    """
    # A step is an entry with its corrections applied. `step.versions` holds positions in `history`: first that of the
    # entry itself, then that of each correction.
    steps = list_steps(history)
    positions_under_wrong_result: set[int] = set()
    for step in steps:
        if step.undone:
            reported_position, taken_back_position = step.versions[0], step.versions[-1]
            positions_under_wrong_result.update(range(reported_position, taken_back_position))

    entries = []
    for step in steps:
        is_wrong_closing = step.entry.verb == "settled" and step.versions[0] in positions_under_wrong_result
        if not step.undone and not is_wrong_closing:
            entries.append(step.entry)

    return entries


class Stage(Enum):
    """How far a matter has come; the value says it in words."""

    SOLVED = "已解决"
    DONE = "已办结，待反映人评价"
    UNJUDGED = "已办结，未收到评价"
    EXPLAINED = "未能办成，已说明原因"
    REOPENED = "未解决，重新办理"
    PLANNED = "已列入计划"
    RUNNING = "办理中"
    WITHDRAWN = "反映人已撤回，不再办理"


FINISHED_STAGES = (Stage.SOLVED, Stage.DONE, Stage.UNJUDGED)
_RESULT_STATES = {
    Stage.SOLVED: ResultState.CONFIRMED,
    Stage.DONE: ResultState.DONE,
    Stage.UNJUDGED: ResultState.DONE,
    Stage.EXPLAINED: ResultState.FAILED,
    Stage.PLANNED: ResultState.PLANNED,
}
_LATER_MILESTONES = "；此后："
_STAGES = {
    "opened": Stage.RUNNING,
    "milestone": Stage.PLANNED,
    "delivered": Stage.DONE,
    "explained": Stage.EXPLAINED,
    "reopened": Stage.REOPENED,
    MATTER_WITHDRAWN: Stage.WITHDRAWN,
    MATTER_TAKEN_UP: Stage.RUNNING,
}


@dataclass(frozen=True)
class MatterStory:
    """The sentences on a matter, from its `lines`: the steps that stand, up to the `last_day` of a period."""

    title: str
    holder: str
    lines: Sequence[EntryData]
    last_day: date
    owed_ids: Collection[str] = ()  # the commitments that were still open then

    @cached_property
    def _round(self) -> Sequence[EntryData]:
        """The steps since the matter was last opened. What was done before did not solve it."""
        starts = [position for position, line in enumerate(self.lines) if line.verb in ("opened", "reopened")]
        return self.lines[starts[-1] :]

    def _list_steps(self, *verbs: str) -> list[EntryData]:
        return [line for line in self._round if line.verb in verbs]

    @cached_property
    def stage(self) -> Stage:
        """How far the matter has come."""
        step = self._list_steps("settled", "promised", *_STAGES)[-1]
        if step.verb == "settled":
            return Stage[step.payload["outcome"].upper()]

        is_owed = any(promise.payload["id"] in self.owed_ids for promise in self._list_steps("promised"))
        if step.verb == "promised" or (step.verb == "delivered" and is_owed):
            step = self._round[0]
        return _STAGES[step.verb]

    @property
    def state(self) -> ResultState:
        """The stage as papers know it; a matter that nobody has promised to do is still only proposed."""
        is_begun = self._list_steps("promised", "progress", "delivered", "reopened")
        return _RESULT_STATES.get(self.stage, ResultState.UNDER_WAY if is_begun else ResultState.PROPOSED)

    @property
    def raised_on(self) -> date:
        """The day on which it was first reported."""
        return min(get_act_day(line) for line in self.lines if line.verb in ("heard", "opened"))

    @property
    def work(self) -> str:
        """What the units reported as done, or why it cannot be done."""
        steps = self._list_steps("delivered", "explained")
        return join_recorded_texts(step.payload["text"] for step in steps)

    @property
    def progress(self) -> str:
        """What a unit last reported of work that goes on, or ""."""
        steps = self._list_steps("progress", "delivered")
        return join_recorded_texts(step.payload["text"] for step in steps[-1:])

    @property
    def days(self) -> int:
        """The days from the first report until the work was done."""
        last_step = self._list_steps("opened", "reopened", "delivered", "explained")[-1]
        return max(1, (get_act_day(last_step) - self.raised_on).days)

    def _format_day(self, day: date) -> str:
        return format_chinese_date(day, self.last_day)

    def describe_report(self, speaker_count: int) -> str:
        """Say when it was raised, and by how many."""
        day = self._format_day(self.raised_on)
        if speaker_count > 1:
            return f"{day}起，先后有{speaker_count}位居民反映{quote_title(self.title)}。"
        return f"{day}，{'居民反映' if speaker_count else '登记事项'}{quote_title(self.title)}。"

    def describe_work(self) -> Iterator[str]:
        """Say who did what, or else how the matter last stood."""
        if explanations := self._list_steps("explained"):
            yield f"{self.holder}说明：{self.work}"
            yield f"依据：{ensure_full_stop(explanations[-1].payload['ground'])}"
        elif self.stage in FINISHED_STAGES:
            owners = {step.payload["id"]: step.payload["owner_name"] for step in self._list_steps("promised")}
            units = dict.fromkeys(
                owners.get(step.payload.get("id"), self.holder) for step in self._list_steps("delivered")
            )
            verb = "重新办理" if self._list_steps("reopened") else "办理"
            yield f"经{'、'.join(units) or self.holder}{verb}，历时{self.days}天办结：{self.work}"
        elif steps := self._list_steps("progress", "delivered"):
            yield f"{self._format_day(get_act_day(steps[-1]))}的进展：{self.progress}"

    @property
    def _planned_on(self) -> date:
        return get_act_day(self._list_steps("milestone")[0])

    def describe_planning(self) -> str:
        """Say since when a planned matter is in the plan, without its next step."""
        if self.stage != Stage.PLANNED:
            return ""
        return describe_work(
            Work(state=ResultState.PLANNED, what="", who=self.holder, day=self._planned_on), self.last_day
        )

    def list_open_work(self, state: MatterState) -> list[Work]:
        """Return the milestone and the promises that were open in `state`, the earliest first."""
        due_days = {commitment.id: commitment.due for commitment in state.open_commitments}
        promises = [
            Work(
                state=ResultState.DECIDED if "resolution" in step.payload else ResultState.UNDER_WAY,
                what=step.payload["what"],
                who=step.payload["owner_name"],
                due_on=due_days[step.payload["id"]],
            )
            for step in self._list_steps("promised")
            if step.payload["id"] in due_days
        ]
        promises.sort(key=lambda work: work.due_on or date.max)
        if state.phase is Phase.PLANNED and self._list_steps("milestone"):
            return [self.build_milestone(state.uncapped_due or state.due), *promises]

        # Nothing closes a step towards a resolution, so a later report may say that it was taken.
        reports = self._list_steps("milestone", "progress", "delivered", "discussed")
        has_open_step = state.milestone and reports and reports[-1].verb == "milestone"
        return [self.build_milestone(None), *promises] if has_open_step else promises

    def build_milestone(self, deadline: datetime | None) -> Work:
        """Return a plan's next step with the day that was named for it, or the `deadline` to which that was moved.

        An earlier deadline is the matter's own, which stands until the named day is approved.
        """
        step = self._list_steps("milestone")[-1]
        what, _separator, _later = step.payload["text"].partition(_LATER_MILESTONES)
        named_day = parse_entry_date(step.payload["due"])
        due_on = max(named_day, to_deadline_day(deadline)) if deadline else named_day
        return Work(state=ResultState.PLANNED, what=what, who=self.holder, day=self._planned_on, due_on=due_on)

    def describe_verdict(self) -> str:
        """Say what those who raised it have confirmed; a unit's 办结 is never called solved."""
        if self.stage != Stage.SOLVED:
            return {Stage.DONE: "尚待反映人评价。", Stage.UNJUDGED: "反映人未作评价。"}.get(self.stage, "")

        solved_count, _judged_count, asked_count = self._list_steps("settled")[-1].payload["share"]
        if solved_count < asked_count:
            return f"{asked_count}位反映人中{solved_count}位确认解决。"
        return f"{solved_count}位反映人均确认解决。" if solved_count > 1 else "反映人确认解决。"

    def write_headline(self, state: str, decided: str) -> tuple[str, str]:
        """Return the headline and the line below it: what was done or decided, if in few words, and the state."""
        status = f"{quote_title(self.title)}{state}"
        headline = extract_headline(self.work) if self.stage in FINISHED_STAGES else decided
        return (headline, status) if headline else (status, "")
