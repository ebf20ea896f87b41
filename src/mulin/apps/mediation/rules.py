"""The state machine of a mediation. Parties are numbered from 1; entries hold no names or texts."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import date, timedelta
from functools import reduce
from typing import Any

from django.utils.translation import gettext_lazy as _

from mulin.core import laws
from mulin.core.dates import to_local_date
from mulin.core.laws import Provision
from mulin.core.records.act_days import read_day_fact
from mulin.core.records.writing import EntryData
from mulin.core.refusals import Refusal, require

COURT_WITHIN = timedelta(days=30)
NEXT_STEP = timedelta(days=7)
MOST_PARTIES = 20
OTHER_WAYS = _("调解不成，可以通过仲裁、行政、司法等途径维护自己的权利。")
SIGNING = _(
    "各方签名、盖章或者按指印，调解员签名，加盖调解委员会印章，协议当天生效。各方各执一份，调解委员会留存一份。"
)
COURT = _("协议生效起 30 天内，各方可以共同向法院申请司法确认。")
PROVISIONS = (
    Provision(
        _("任何一方拒绝的，不得调解。各方可以选择调解员，决定是否公开，并可随时要求终止。"), laws.MEDIATION, (17, 23)
    ),
    Provision(OTHER_WAYS, laws.MEDIATION, (26,)),
    Provision(_("登记材料、调解记录和协议书应当立卷归档。"), laws.MEDIATION, (27,)),
    Provision(SIGNING, laws.MEDIATION, (29,)),
    Provision(COURT, laws.MEDIATION, (33,)),
    Provision(_("签订协议前，每 7 天至少推进一次。")),
)
PHASES = {
    "asking": _("待各方同意"),
    "talking": _("调解中"),
    "drafted": _("协议待签字"),
    "signed": _("协议待送达"),
    "performing": _("履行中，待回访"),
    "kept": _("已履行，归档"),
    "broken": _("未履行，归档"),
    "ended": _("调解终止"),
}
ANSWERS = {"private": _("同意，不公开"), "public": _("同意，可以公开"), "no": _("不同意，终止调解")}
UNSIGNED = ("asking", "talking", "drafted")
_ALLOWED_IN = {
    "party_answered": UNSIGNED,
    "party_added": UNSIGNED,
    "mediator_changed": UNSIGNED,
    "session_noted": ("talking", "drafted"),
    "agreement_drafted": ("talking", "drafted"),
    "agreement_signed": ("drafted",),
    "copies_given": ("signed",),
    "court_asked": ("signed", "performing", "kept", "broken"),
    "agreement_followed": ("performing", "broken"),
    "mediation_ended": UNSIGNED,
    "party_corrected": tuple(PHASES),
    "party_removed": (*UNSIGNED, "ended"),
}
# These change rows as well as the state. They are put right by another such step, and no undo reaches past them.
_NOT_UNDONE = ("party_added", "party_corrected", "party_removed", "mediator_changed")
_SELF_CHECKING = ("session_noted", "agreement_signed", "court_asked")  # these steps have their own limits for the day
Fact = Mapping[str, Any]


@dataclass(frozen=True)
class MediationState:
    """The state of a mediation, computed from its entries.

    `draft_number` counts the versions of the agreement; `perform_by` is None while no draft is valid.
    """

    parties: frozenset[int] = frozenset()
    agreed: frozenset[int] = frozenset()
    agreed_to_public: frozenset[int] = frozenset()  # the parties who also consent to a public meeting
    copy_holders: frozenset[int] = frozenset()  # the parties who have received their copy of the agreement
    session_on: date | None = None
    draft_number: int = 0
    perform_by: date | None = None
    signed_on: date | None = None
    court_on: date | None = None
    outcome: str = ""
    moved_on: date = date.min  # the latest day on which a step happened
    last_party: int = 2  # the number of a removed party is not given again
    last_draft: int = 0
    refused_by: int | None = None
    before_last_step: MediationState | None = field(default=None, compare=False, repr=False)  # if that can be undone

    @property
    def phase(self) -> str:
        """Return the mediation's phase, a key of `PHASES`."""
        if self.outcome:
            return self.outcome
        if self.signed_on:
            return "performing" if self.copy_holders == self.parties else "signed"
        if self.agreed != self.parties:
            return "asking"
        return "drafted" if self.perform_by else "talking"

    @property
    def public(self) -> bool:
        """Return whether all parties consent to a public meeting and the mediation was not terminated."""
        return self.agreed_to_public == self.parties and self.outcome != "ended"

    @property
    def court_by(self) -> date | None:
        """Return the last day to ask a court to confirm the agreement, or None if it is unsigned."""
        return self.signed_on + COURT_WITHIN if self.signed_on else None

    @property
    def due_on(self) -> date | None:
        """Return the deadline of the next step, or None for a closed case."""
        if self.phase in UNSIGNED:
            return self.moved_on + NEXT_STEP
        return {"signed": self.signed_on, "performing": self.perform_by}.get(self.phase)


def _parse_event_date(fact: Fact, earliest: date | None, today: date) -> date:
    day = date.fromisoformat(fact["on"])
    first_day = earliest or today - timedelta(days=366)
    require(first_day <= day <= today, _("日期须在 %(first)s 至今天之间。") % {"first": first_day})
    return day


def _require_possible_day(state: MediationState, line: EntryData) -> None:
    """Refuse a step's day if it lies before the signing or too far back; earlier versions wrote some without one."""
    if "on" in line.payload:
        _parse_event_date(line.payload, earliest=state.signed_on, today=to_local_date(line.at))


def _apply_party_consent_answer(state: MediationState, fact: Fact) -> MediationState:
    this_party = {fact["party"]}
    require(fact["party"] in state.parties and fact["answer"] in ANSWERS, _("名单中没有此人。"))
    if fact["answer"] == "no":
        return replace(
            state,
            agreed=state.agreed - this_party,
            agreed_to_public=state.agreed_to_public - this_party,
            outcome="ended",
            refused_by=fact["party"],
        )
    if fact["answer"] == "public":
        return replace(state, agreed=state.agreed | this_party, agreed_to_public=state.agreed_to_public | this_party)
    return replace(state, agreed=state.agreed | this_party, agreed_to_public=state.agreed_to_public - this_party)


def _apply_party_added(state: MediationState, _fact: Fact) -> MediationState:
    order = state.last_party + 1
    return replace(state, parties=state.parties | {order}, last_party=order, perform_by=None)


def _apply_party_corrected(state: MediationState, fact: Fact) -> MediationState:
    """Forget the wrong person's answer. A signed agreement stands, because the paper shows who signed."""
    require(fact["party"] in state.parties, _("名单中没有此人。"))
    if state.signed_on:
        return state

    if state.refused_by == fact["party"]:
        state = replace(state, outcome="", refused_by=None)
    this_party = {fact["party"]}
    return replace(
        state, agreed=state.agreed - this_party, agreed_to_public=state.agreed_to_public - this_party, perform_by=None
    )


def _apply_party_removed(state: MediationState, fact: Fact) -> MediationState:
    require(len(state.parties) > 2, _("至少须有两方当事人，请填写正确的当事人。"))
    return replace(_apply_party_corrected(state, fact), parties=state.parties - {fact["party"]})


def _apply_mediation_session_recorded(state: MediationState, fact: Fact) -> MediationState:
    day = _parse_event_date(fact, earliest=None, today=state.moved_on)
    return replace(state, session_on=max(day, state.session_on or date.min))


def _apply_agreement_drafted(state: MediationState, fact: Fact) -> MediationState:
    day = date.fromisoformat(fact["perform_by"])
    require(state.session_on and day >= state.session_on, _("履行期限不能早于调解日期。"))
    return replace(state, draft_number=state.last_draft + 1, last_draft=state.last_draft + 1, perform_by=day)


def _apply_agreement_signed(state: MediationState, fact: Fact) -> MediationState:
    require(fact["draft"] == state.draft_number, _("协议已修改。请刷新页面，打印最新版本后再签字。"))
    is_complete = set(fact["parties"]) == state.parties and fact["mediator"] and fact["stamped"]
    require(is_complete, _("各方签字、调解员签名和调解委员会印章齐全后，协议才能生效。"))
    return replace(state, signed_on=_parse_event_date(fact, earliest=state.session_on, today=state.moved_on))


def _apply_agreement_copies_delivered(state: MediationState, fact: Fact) -> MediationState:
    require(fact["parties"] and set(fact["parties"]) <= state.parties, _("名单中没有此人。"))
    return replace(state, copy_holders=state.copy_holders.union(fact["parties"]))


def _apply_court_application(state: MediationState, fact: Fact) -> MediationState:
    day = _parse_event_date(fact, earliest=state.signed_on, today=state.moved_on)
    is_in_time = state.court_by and day <= state.court_by
    require(
        is_in_time and set(fact["parties"]) == state.parties,
        _("司法确认须由各方在 %(day)s 前共同申请。") % {"day": state.court_by},
    )
    return replace(state, court_on=day)


_STEPS: dict[str, Callable[[MediationState, Fact], MediationState]] = {
    "party_answered": _apply_party_consent_answer,
    "party_added": _apply_party_added,
    "party_corrected": _apply_party_corrected,
    "party_removed": _apply_party_removed,
    "mediator_changed": lambda state, _fact: replace(
        state, agreed=frozenset(), agreed_to_public=frozenset(), perform_by=None
    ),
    "session_noted": _apply_mediation_session_recorded,
    "agreement_drafted": _apply_agreement_drafted,
    "agreement_signed": _apply_agreement_signed,
    "copies_given": _apply_agreement_copies_delivered,
    "court_asked": _apply_court_application,
    "agreement_followed": lambda state, fact: replace(state, outcome="kept" if fact["kept"] else "broken"),
    "mediation_ended": lambda state, _fact: replace(state, outcome="ended"),
}


def require_step_possible(state: MediationState, verb: str) -> None:
    """Refuse a type of entry that a mediation's state rules out, whatever is typed for it."""
    require(
        state.phase in _ALLOWED_IN.get(verb, ()),
        _("当前状态为“%(phase)s”，不能执行此操作。") % {"phase": PHASES[state.phase]},
    )
    if verb == "party_added":
        require(len(state.parties) < MOST_PARTIES, _("名单人数过多，最多 %(most)s 人。") % {"most": MOST_PARTIES})
    if verb == "agreement_drafted":
        require(state.session_on, _("请先登记调解经过，再起草协议。"))


def require_undoable_step(state: MediationState) -> MediationState:
    """Return the state before the last step, refusing if no undo reaches it."""
    if state.before_last_step is None:
        raise Refusal(_("无法撤回：该操作已撤回，或已有后续操作。"))
    return state.before_last_step


def require_public_meeting_possible(state: MediationState) -> None:
    """Refuse a public meeting unless all parties consent and nothing is signed yet."""
    require(state.public and state.phase in UNSIGNED, _("须各方均同意公开，才能召开协调会。"))


def apply_mediation_entry(state: MediationState, line: EntryData) -> MediationState:
    """Return a mediation's state after one more entry; raise `Refusal` if the entry is not allowed."""
    if line.verb == "redacted":
        return state

    if line.verb == "step_undone":
        # A draft's number stands on its printed copies, so it is not given again.
        return replace(require_undoable_step(state), last_draft=state.last_draft)

    typed_on = to_local_date(line.at)
    day = read_day_fact(line.payload) or typed_on
    if line.verb == "mediation_opened" and not state.parties:
        _require_possible_day(state, line)
        return MediationState(parties=frozenset({1, 2}), moved_on=day)

    require_step_possible(state, line.verb)
    if line.verb not in _SELF_CHECKING:
        _require_possible_day(state, line)

    # The steps read `moved_on` as today's date.
    next_state = _STEPS[line.verb](replace(state, moved_on=typed_on), line.payload)
    before_last_step = None if line.verb in _NOT_UNDONE else state
    return replace(next_state, moved_on=max(state.moved_on, day), before_last_step=before_last_step)


def compute_mediation_state(entries: Iterable[EntryData]) -> MediationState:
    """Compute a mediation's state by applying all its entries in order."""
    return reduce(apply_mediation_entry, entries, MediationState())


def find_last_step(entries: Sequence[EntryData]) -> EntryData:
    """Return the latest step among a case's standing entries."""
    return next(entry for entry in reversed(entries) if entry.verb not in {"redacted", "step_undone"})


def format_step_key(entries: Sequence[EntryData]) -> str:
    """Return what tells the last standing step from one that a colleague has recorded or uncovered since."""
    step = find_last_step(entries)
    return f"{step.verb}:{entries.index(step)}"


def list_standing_entries(entries: Iterable[EntryData]) -> list[EntryData]:
    """Return a case's entries without the steps that were undone and the answers of wrongly named parties."""
    standing: list[EntryData] = []
    for entry in entries:
        if entry.verb == "step_undone":
            undone_step = find_last_step(standing)
            standing = [step for step in standing if step is not undone_step]
        elif entry.verb in {"party_corrected", "party_removed"}:
            is_signed = any(step.verb == "agreement_signed" for step in standing)
            wrong_answer = ("party_answered", entry.payload["party"])
            standing = [
                step for step in standing if is_signed or (step.verb, step.payload.get("party")) != wrong_answer
            ]
        standing.append(entry)
    return standing
