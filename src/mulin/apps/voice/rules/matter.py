"""A matter's state machine, as a fold over its register entries.

`step` alone defines which entry may follow which. An action calls it before writing, and `mulin verify`
calls it again for every entry ever written: both must agree.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from dataclasses import replace
from typing import Any

from django.utils.translation import gettext_lazy as _

from mulin.apps.voice.rules import accepting, pausing, promising, rounds, speakers, tickets
from mulin.apps.voice.rules.accepting import HANDING
from mulin.apps.voice.rules.pausing import STILL
from mulin.apps.voice.rules.state import (
    ANSWERING,
    FIRST_RULES,
    JUDGING,
    LIVE,
    MEETING_LEVEL,
    Judgement,
    Matter,
    Outcome,
    Phase,
    Promise,
    as_day,
    as_moment,
)
from mulin.core.records.days import end_of_day
from mulin.core.records.writing import EntryData as Said
from mulin.core.refusals import Refusal, require

__all__ = [
    "ANSWERING",
    "HANDING",
    "JUDGING",
    "LIVE",
    "MEETING_LEVEL",
    "UNANSWERED",
    "Judgement",
    "Matter",
    "Outcome",
    "Phase",
    "Promise",
    "fold",
    "step",
]

UNANSWERED = frozenset({Phase.OPEN, Phase.ASKED, Phase.ACCEPTED, Phase.RETURNED})


FOR_A_UNIT = frozenset({"accepted", "handover_accepted", "promised", "milestone", "delivered", "explained"})


def _opened(_state: None, said: Said) -> Matter:
    fact = said.payload
    return Matter(
        phase=Phase.OPEN,
        title=fact["title"],
        klass=fact["class"],
        holder=fact["holder"],
        level=fact["level"],
        due=as_moment(fact["due"]),
        clock_start=as_moment(fact["clock_start"]),
        voices=tuple(fact["voices"]),
        same=fact.get("same", {}),
        gone=frozenset(fact.get("gone", ())),
        following=frozenset(fact.get("follow", ())),
        category=fact["category"],
        klass_from=as_day(fact["class_from"]) if "class_from" in fact else FIRST_RULES,
        pause_limit=fact.get("pause_days"),
        limits={voice: as_moment(due) for voice, due in fact.get("limits", {}).items()},
    )


def _linked(state: Matter, said: Said) -> Matter:
    voice = said.payload["voice"]
    require(state.phase is not Phase.MERGED, _("这件事已经并入另一件，请到那一件去关联。"))
    require(
        state.phase is not Phase.CLOSED, _("这件事已经了结。还有问题的话，请另立一件，或请当时反映的人说“又坏了”。")
    )
    require(voice not in state.voices, _("这条诉求已经在这个事项里了。"))
    start = min(state.clock_start, as_moment(said.payload["recorded_at"]))
    due = state.due  # the oldest voice governs the clock
    if "due" in said.payload:
        due = as_moment(said.payload["due"]) if said.payload["due"] else due
        require(due is None or state.due is None or due <= state.due, _("归入一条诉求不能让时限变晚。"))
    # Entries without a `due` of their own move the deadline by the difference in start times.
    elif due is not None and state.phase in UNANSWERED:
        due -= state.clock_start - start
    after = replace(state, voices=(*state.voices, voice), clock_start=start, due=due)
    after = tickets.with_limit(after, voice, said.payload.get("limit", ""))
    return speakers.joined(after, voice, said.payload)


def _speakers_marked(state: Matter, said: Said) -> Matter:
    require(state.phase in LIVE | JUDGING, _("这件事已经了结，当时怎么数的就怎么算。"))
    return speakers.marked(state, said.payload)


def _unlinked(state: Matter, said: Said) -> Matter:
    voice = said.payload["voice"]
    require(voice in state.voices, _("这条诉求不在这个事项里。"))
    require(len(state.voices) > 1, _("一个事项至少要有一条诉求；要撤掉，请合并到另一个事项。"))
    require(
        # Otherwise unlinking could be used to remove a negative evaluation.
        voice not in state.judged or "back_to" in said.payload,
        _("这位反映人已经评过了，不能单独移走，免得不满意的话被拿掉。要是当初合并错了，请取消合并。"),
    )
    start, due = state.clock_start, state.due  # the oldest of those who stay governs again
    if "clock_start" in said.payload:
        start = as_moment(said.payload["clock_start"])
        due = as_moment(said.payload["due"]) if "due" in said.payload else due
        require(start >= state.clock_start and state.round == 1, _("移出一条诉求不能让时限变早。"))
    stay = tuple(other for other in state.voices if other != voice)
    return replace(state, voices=stay, clock_start=start, due=due)


def _recategorised(state: Matter, said: Said) -> Matter:
    require(said.payload["category"] != state.category, _("已经是这个类别了。"))
    return replace(state, category=said.payload["category"])


def _edited(state: Matter, said: Said) -> Matter:
    return replace(state, title=said.payload["title"])


def _asked(state: Matter, said: Said) -> Matter:
    require(
        state.phase in {Phase.OPEN, Phase.ASKED, Phase.RETURNED, Phase.ACCEPTED, Phase.PLANNED},
        _("现在不能再派给别的单位：已经有单位签收，或者正在回访。"),
    )
    fact = said.payload
    return replace(state, phase=Phase.ASKED, holder=fact["to"], level=max(state.level, fact["level"]), milestone="")


def _accepted(state: Matter, said: Said) -> Matter:  # noqa: ARG001
    require(state.phase in {Phase.ASKED, Phase.OPEN, Phase.RETURNED}, _("这个事项现在不在待签收状态。"))
    return replace(state, phase=Phase.ACCEPTED, owners=state.owners | {state.holder})


def _declined(state: Matter, said: Said) -> Matter:
    require(
        state.phase in {Phase.ASKED, Phase.ACCEPTED}, _("已经承诺的事项不能退单；请说明无法办理的理由，或申请延期。")
    )
    return replace(state, phase=Phase.RETURNED, holder=said.payload["back_to"])


def _milestone(state: Matter, said: Said) -> Matter:
    require(state.phase in ANSWERING, _("现在不能列入计划：这件事不在办理中。"))
    require(not state.open_promises, _("已经有承诺在办，不能改成列入计划；需要时请申请延期。"))
    fact = said.payload
    owners, due, asked = state.owners | {state.holder}, as_day(fact["due"]), state.proposal
    if "until" in fact:  # a later day than the unit may set by itself
        due, asked = as_day(fact["until"]), due
    return replace(
        state, phase=Phase.PLANNED, milestone=fact["text"], due=end_of_day(due), owners=owners, proposal=asked
    )


def _progress(state: Matter, said: Said) -> Matter:  # noqa: ARG001
    require(state.phase in ANSWERING | {Phase.MEETING}, _("这件事不在办理中，不能记进展。"))
    return state


def _explained(state: Matter, said: Said) -> Matter:
    require(state.phase in ANSWERING, _("这件事不在办理中，不能说明办不了。"))
    return replace(
        state,
        phase=Phase.EXPLAINED,
        due=None,
        proposal=None,
        **STILL,
        judged={},
        owners=state.owners | {state.holder},
        window_ends=as_moment(said.payload["window_ends"]),
    )


def _judged(state: Matter, said: Said) -> Matter:
    fact = said.payload
    late = "filled_on" in fact  # on paper within the window, and typed in after it
    require(state.phase in JUDGING or (late and state.phase is Phase.CLOSED), _("现在不是评议的时候：要等办完以后。"))
    require(fact["voice"] in state.voices, _("只有反映过这件事的人可以评。"))
    require(fact["voice"] not in state.following, _("这条民声只跟着看，不参加评议：还没有核实过是谁说的。"))
    require(fact["voice"] not in state.judged, _("这条民声这一轮已经评过了。"))
    require(
        state.get_speaker_key(fact["voice"]) not in state.counted, _("这位反映人这一轮已经评过了，一个人只评一次。")
    )
    require(late or (state.window_ends and said.at < state.window_ends), _("这一轮评议已经结束。"))
    judgement = Judgement(fact["heard"], fact["solved"], fact["satisfied"])
    return replace(state, judged={**state.judged, fact["voice"]: judgement})


def _settled(state: Matter, said: Said) -> Matter:
    require(state.phase in JUDGING, _("没有在评议的事可以了结。"))
    return replace(
        state,
        phase=Phase.CLOSED,
        outcome=Outcome(said.payload["outcome"]),
        due=None,
        window_ends=None,
        closed_at=said.at,
        watched=False,
    )


def _recounted(state: Matter, said: Said) -> Matter:
    require(state.phase is Phase.CLOSED, _("没有了结的事不用重新算。"))
    return replace(state, outcome=Outcome(said.payload["outcome"]))


def _reopened(state: Matter, said: Said) -> Matter:
    require(state.phase in JUDGING | {Phase.CLOSED}, _("还在办的事不用重新打开。"))
    fact = said.payload
    level = fact["level"]
    require(level > state.level or level == MEETING_LEVEL, _("重新打开要高一级来办。"))
    return replace(
        state,
        phase=Phase.MEETING if level == MEETING_LEVEL else Phase.OPEN,
        round=state.round + 1,
        level=level,
        holder=fact["holder"],
        due=as_moment(fact["due"]),
        clock_start=said.at,
        promises=(),
        judged={},
        window_ends=None,
        outcome=Outcome.NONE,
        closed_at=None,
        milestone="",
        **STILL,
        paused_days=0,
        limits={voice: end for voice, end in state.limits.items() if end > said.at},  # the others ended with the round
    )


def _met(state: Matter, said: Said) -> Matter:
    require(state.phase is Phase.MEETING, _("这件事不在等会议。"))
    return replace(state, phase=Phase.OPEN, due=as_moment(said.payload["due"]), clock_start=said.at)


def _merged(state: Matter, said: Said) -> Matter:
    require(state.phase in LIVE, _("已经办结的事项不能再合并。"))
    require(not state.watched, _("街道在督办这件事。请把另一件并进这一件，或者请街道先结束督办。"))
    due = state.unpaused_due or state.due
    return replace(
        state, phase=Phase.MERGED, merged_into=said.payload["into"], stood=state.phase, stood_due=due, due=None
    )


def _unmerged(state: Matter, said: Said) -> Matter:
    require(state.phase is Phase.MERGED, _("这件事没有并入别的事。"))
    fact = said.payload
    phase = Phase(fact.get("phase", Phase.OPEN))  # earlier entries began anew
    due = as_moment(fact["due"]) if fact["due"] else None
    return replace(state, phase=phase, merged_into="", stood=None, stood_due=None, due=due, **STILL)


def _urged(state: Matter, said: Said) -> Matter:  # noqa: ARG001
    require(state.phase in LIVE, _("这件事不在办理中，不用催办或督办。"))
    require(state.paused_until is None, _("事项已挂起，现在不能催办。可以先恢复计时。"))
    return state


def _watched(state: Matter, said: Said) -> Matter:  # noqa: ARG001
    require(state.phase in LIVE, _("这件事不在办理中，不用催办或督办。"))
    return replace(state, watched=True)


def _unwatched(state: Matter, said: Said) -> Matter:  # noqa: ARG001
    require(state.watched, _("这件事现在没有在督办。"))
    return replace(state, watched=False)


def _nothing(state: Matter, said: Said) -> Matter:  # noqa: ARG001
    return state


_STEPS: dict[str, Callable[[Any, Said], Matter]] = {
    "opened": _opened,
    "linked": _linked,
    "unlinked": _unlinked,
    "speakers_marked": _speakers_marked,
    "edited": _edited,
    "recategorised": _recategorised,
    "split": _nothing,
    "asked": _asked,
    "accepted": _accepted,
    accepting.TAKEN_BACK: accepting.taken_back,
    "declined": _declined,
    "promised": promising.promised,
    "brought_forward": promising.brought_forward,
    "date_proposed": promising.date_proposed,
    "date_agreed": promising.date_agreed,
    "date_refused": promising.date_refused,
    "milestone": _milestone,
    "paused": pausing.paused,
    "resumed": pausing.resumed,
    "late_told": pausing.late_told,
    tickets.DUE_SET: tickets.due_set,
    "handover_proposed": accepting.handover_proposed,
    "handover_accepted": accepting.handover_accepted,
    "handover_refused": accepting.handover_refused,
    "progress": _progress,
    "missed": promising.missed,
    "released": promising.released,
    "delivered": promising.delivered,
    "explained": _explained,
    "judged": _judged,
    "settled": _settled,
    "recounted": _recounted,
    "reopened": _reopened,
    "met": _met,
    "merged": _merged,
    "unmerged": _unmerged,
    "urged": _urged,
    "watched": _watched,
    "unwatched": _unwatched,
    "discussed": _nothing,
    "replied": _nothing,
    "call_wanted": _nothing,
    "called": _nothing,
}


def _move_own_clock(state: Matter | None, said: Said) -> Matter:
    """Apply an entry to the matter's own clock, then cap the deadline at the hotline's again."""
    own = tickets.lift_limit(state)
    after = _STEPS[said.verb](own, said)
    if own is not None and after.due != own.due and said.verb not in {"paused", "resumed"}:
        later = after.due is None or own.due is None or after.due > own.due
        after = replace(after, unpaused_due=None, told=0 if later else after.told)  # of another clock nobody has heard
    return tickets.apply_limit(state, after) if after.limits or own is not state else after


def step(state: Matter | None, said: Said) -> Matter | None:
    """Return a matter's state after one more entry, or raise a refusal if the entry is not allowed.

    Entries of the voice that opened the number (`heard`, `consented` …) do not move the matter.
    """
    move = _STEPS.get(said.verb)
    if move is None:
        return state
    if (state is None) != (said.verb == "opened"):
        raise Refusal(_("这件事还没有立项。") if state is None else _("这件事已经立项了。"))
    after = move(state, said) if said.verb == "late_told" else _move_own_clock(state, said)
    moved = state is not None and after.holder != state.holder and said.verb != accepting.TAKEN_BACK
    if after.handover and (after.phase not in HANDING or moved):
        after = replace(after, handover="")
    if said.verb in FOR_A_UNIT and said.actor.startswith("login:") and "resolution" not in said.payload:
        # Whoever records a unit's answer is barred from recording its evaluation.
        after = replace(after, writers=after.writers | {said.actor})
    turns, acceptance = rounds.track(state, after, said), accepting.track(state, after, said)
    if (turns, acceptance) == (after.rounds, after.acceptance):
        return after
    return replace(after, rounds=turns, acceptance=acceptance)


def fold(entries: Iterable[Said]) -> Matter | None:
    """Return the matter state that a thread's entries add up to, or None if no matter was opened."""
    state: Matter | None = None
    for said in entries:
        state = step(state, said)
    return state
