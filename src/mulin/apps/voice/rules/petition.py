"""The state machine of a petition (信访), as a fold over the entries of its voice's thread.

Its clock never pauses. A step counts as done when its letter has been served, so the deadline stands until then.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import date, timedelta
from typing import NamedTuple

from django.utils.translation import gettext_lazy as _

from mulin.apps.voice.rules.act_times import DONE_AT, get_act_day
from mulin.core import laws
from mulin.core.dates import to_local_date
from mulin.core.laws import Provision
from mulin.core.records.writing import EntryData
from mulin.core.refusals import Refusal, require

RECEIVED = "petition_received"
ACCEPTED = "petition_accepted"
DECLINED = "petition_declined"
EXTENDED = "petition_extended"
ANSWERED = "petition_answered"
SERVED = "petition_served"
LETTERS = {
    ACCEPTED: _("受理告知书"),
    DECLINED: _("不予受理告知书"),
    EXTENDED: _("延期办理告知书"),
    ANSWERED: _("信访处理意见书"),
}
NEXT_STAGES: dict[str, tuple[str, ...]] = {
    RECEIVED: (ACCEPTED, DECLINED),
    ACCEPTED: (ANSWERED, EXTENDED),
    EXTENDED: (ANSWERED, EXTENDED),
}
UNREACHABLE = "unreachable"
SERVICE_METHODS = {"hand": _("当面送达"), "post": _("邮寄，已签收"), UNREACHABLE: _("姓名、住址不清，无法送达")}
REVIEW_DAYS = 30


class PetitionLimits(NamedTuple):
    """A petition's time limits in days: to notify acceptance, to answer after that, and to extend in total."""

    tell_days: int
    answer_days: int
    extra_days: int


STATUTORY = PetitionLimits(tell_days=15, answer_days=60, extra_days=30)
PROVISIONS = (
    Provision(_("收到之日起 %(tell_days)s 天内，书面告知是否受理。"), laws.PETITIONS, (22, 23)),
    Provision(
        _("受理之日起 %(answer_days)s 天内办结；情况复杂的，经负责人批准、告知理由，最多延长 %(extra_days)s 天。"),
        laws.PETITIONS,
        (34,),
    ),
    Provision(
        _(
            "不服处理意见的，可以在收到之日起 %(review)s 天内请求复查；不服复查意见的，"
            "可以再在 %(review)s 天内请求复核。"
        ),
        laws.PETITIONS,
        (35, 36),
    ),
    Provision(_("有直接利害关系的工作人员应当回避；检举材料不得转给被检举的人员和单位。"), laws.PETITIONS, (28, 30)),
)


def list_petition_provisions() -> list[Provision]:
    """Return the national petition rules as texts, filled in with the figures that the code uses."""
    figures = STATUTORY._asdict() | {"review": REVIEW_DAYS}
    return [replace(rule, text=str(rule.text) % figures) for rule in PROVISIONS]


@dataclass(frozen=True)
class PetitionState:
    """A petition's state: its last decision `stage`, taken on `since`; `due_on` is None if nothing is due.

    `unserved` is true until that decision's letter has been served. `extended` counts the days added to `answer_by`.
    """

    limits: PetitionLimits
    stage: str
    since: date
    due_on: date | None
    answer_by: date | None = None
    extended: int = 0
    unserved: bool = False
    review_by: date | None = None

    @property
    def next(self) -> tuple[str, ...]:
        """Return the entry types that may follow."""
        return (SERVED,) if self.unserved else NEXT_STAGES.get(self.stage, ())


def require_next_petition_step(state: PetitionState, verb: str) -> None:
    """Refuse a letter or a delivery that cannot follow the petition's last step."""
    require(not state.unserved or verb == SERVED, _("上一份文书尚未送达，请先登记送达。"))
    require(verb in state.next, _("当前不能执行此操作，可能已由同事办理。"))


def _apply_petition_letter_delivered(state: PetitionState, entry: EntryData) -> PetitionState:
    day = date.fromisoformat(entry.payload["on"])
    require(state.since <= day <= to_local_date(entry.at), _("送达日期不能早于文书出具日期，也不能晚于今天。"))
    require(entry.payload["way"] in SERVICE_METHODS, _("请选择送达方式。"))

    # The period for requesting a review runs only from an answer that actually reached the speaker.
    is_answer_received = state.stage == ANSWERED and entry.payload["way"] != UNREACHABLE
    review_by = day + timedelta(days=REVIEW_DAYS) if is_answer_received else None
    due_on = state.answer_by if state.stage in NEXT_STAGES else None  # nothing is due after a final decision
    return replace(state, unserved=False, due_on=due_on, review_by=review_by)


def _apply_petition_deadline_extension(state: PetitionState, days: int) -> PetitionState:
    if state.answer_by is None or state.since > state.answer_by:
        raise Refusal(str(_("已超过期限，不能再延期，请立即答复。")))

    max_days = state.limits.extra_days
    days_left = max_days - state.extended
    message = _("累计最多延长 %(most)s 天，还可延长 %(left)s 天。") % {"most": max_days, "left": days_left}
    require(0 < days <= days_left, message)
    return replace(state, extended=state.extended + days, answer_by=state.answer_by + timedelta(days=days))


def apply_petition_entry(state: PetitionState, entry: EntryData) -> PetitionState:
    """Return a petition's state after one more entry; the voice's other entries leave it unchanged."""
    if entry.verb not in {*LETTERS, SERVED}:
        return state

    require_next_petition_step(state, entry.verb)
    if entry.verb == SERVED:
        return _apply_petition_letter_delivered(state, entry)

    issued_on = get_act_day(entry)
    is_in_order = DONE_AT not in entry.payload or issued_on >= state.since
    require(is_in_order, _("出具日期不能早于收到日期或上一份文书的日期。"))

    after = replace(state, stage=entry.verb, since=issued_on, unserved=True)
    if entry.verb == ACCEPTED:
        return replace(after, answer_by=after.since + timedelta(days=state.limits.answer_days))
    if entry.verb == EXTENDED:
        return _apply_petition_deadline_extension(after, entry.payload["days"])
    return after


def compute_petition_state_from_entries(lines: Sequence[EntryData]) -> PetitionState:
    """Return a petition's state from its entries, under the time limits stored in the first one."""
    receipt = next((entry.payload for entry in lines if entry.verb == RECEIVED), None)
    if receipt is None:
        raise Refusal(str(_("该诉求未登记为信访事项。")))

    limits = PetitionLimits(*receipt["limits"])
    received_on = date.fromisoformat(receipt["on"])
    due_on = received_on + timedelta(days=limits.tell_days)
    state = PetitionState(limits, stage=RECEIVED, since=received_on, due_on=due_on)
    for entry in lines:
        state = apply_petition_entry(state, entry)
    return state
