"""The state machine of a resolution: passed, posted, in force, delivered, evaluated, or revoked."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sized
from dataclasses import dataclass, field, replace
from datetime import date, datetime
from typing import Any

from django.utils.translation import gettext as _

from mulin.core.dates import to_local_date
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.meetings.rules.state import MeetingEntry
from mulin.core.records.act_days import compute_act_moment, read_day_fact, require_day_since
from mulin.core.refusals import Refusal, require

EXPLAINED = "explained"  # of a matter: closed because it cannot be done, so its open duties are neither done nor owed


@dataclass(frozen=True)
class Duty:
    """The state of a resolution's duty: responsible unit, matter, task, deadline and budget."""

    owner: str
    number: str
    what: str
    due: date
    budget: int
    done: bool = False


@dataclass(frozen=True)
class Objection:
    """The state of an objection to a posted resolution; `text` is the uuid of its erasable text."""

    text: str
    channel: str
    at: datetime
    due_on: date
    answer: str = ""  # upheld | rejected | moot
    reason: str = ""
    answered_at: datetime | None = None


@dataclass(frozen=True)
class Resolution:
    """A resolution's state, computed from its entries.

    `matters` maps each matter's number to its progress: "" until there is any, then "delivered", "closed", "reopened"
    or `EXPLAINED`. `draft` is the one among them that is the lease or payout which the resolution adopts.
    """

    state: str
    text: str
    meeting: str
    motion: str
    passed_at: datetime
    matters: Mapping[str, str] = field(default_factory=dict)
    duties: Mapping[str, Duty] = field(default_factory=dict)
    posted_at: datetime | None = None
    posted_where: str = ""
    posted_until: date | None = None
    in_force_at: datetime | None = None
    why: str = ""
    objections: Mapping[int, Objection] = field(default_factory=dict)
    draft: str = ""
    draft_done_on: date | None = None

    @property
    def unanswered(self) -> list[int]:
        """Return the numbers of the objections that await an answer."""
        return [order for order, objection in self.objections.items() if not objection.answer]

    @property
    def left(self) -> list[Duty]:
        """Return a resolution's duties that are undone or whose matter was reopened, except unfeasible ones."""
        reopened_numbers = {number for number, matter_state in self.matters.items() if matter_state == "reopened"}
        owed_duties = [duty for duty in self.duties.values() if self.matters.get(duty.number) != EXPLAINED]
        return [duty for duty in owed_duties if not duty.done or duty.number in reopened_numbers]


def require_duties_editable(state: str) -> None:
    """Refuse to add or delete a duty once its resolution has been posted."""
    require(state == "passed", _("决议张贴后，不能修改分工和时限。"))


def require_resolution_postable(state: str, duties: Sized) -> None:
    """Refuse to post a resolution twice, or without duties."""
    require(state == "passed", _("该决议已张贴或已撤销。"))
    require(duties, _("请先填写分工和时限，再张贴。"))


def require_resolution_in_force(state: str) -> None:
    """Refuse a report on a duty whose resolution is not being carried out."""
    require(state == "in_force", _("决议尚未生效，或已全部办结。"))


def require_resolution_revocable(state: str, draft: str = "") -> None:
    """Refuse to revoke a resolution twice, or one that has been carried out, unless a lease or payout rests on it."""
    require(state != "revoked", _("该决议已撤销。"))
    require(draft or state in {"passed", "posted", "in_force"}, _("已办结的决议不能撤销。"))


def _apply_resolution_passed(_state: None, entry: MeetingEntry) -> Resolution:
    payload = entry.payload
    require(payload["text"], _("请填写决议原文。"))
    return Resolution(
        state="passed",
        text=payload["text"],
        meeting=payload["meeting"],
        motion=payload["motion"],
        passed_at=datetime.fromisoformat(payload["passed_at"]),
        matters=dict.fromkeys(payload["matters"], ""),
    )


def _apply_duty_added(state: Resolution, entry: MeetingEntry) -> Resolution:
    payload = entry.payload
    require_duties_editable(state.state)
    require(not payload["number"] or payload["number"] in state.matters, _("该事项不在本决议范围内。"))
    require(payload["what"], _("请填写办理内容。"))
    require(payload["owner"], _("请选择承办单位。"))
    due = date.fromisoformat(payload["due"])
    require(due >= to_local_date(state.passed_at), _("办理时限不能早于决议通过日期。"))
    require(payload["budget"] >= 0, _("预算不能为负数。"))

    duty = Duty(
        owner=payload["owner"], number=payload["number"], what=payload["what"], due=due, budget=payload["budget"]
    )
    draft = duty.number if payload.get("draft") else state.draft
    return replace(state, duties={**state.duties, payload["duty"]: duty}, draft=draft)


def _apply_duty_deleted(state: Resolution, entry: MeetingEntry) -> Resolution:
    duty_id = entry.payload["duty"]
    require_duties_editable(state.state)
    require(duty_id in state.duties, _("该分工已办结或不存在。"))
    return replace(state, duties={other_id: duty for other_id, duty in state.duties.items() if other_id != duty_id})


def _apply_duty_postponed(state: Resolution, entry: MeetingEntry) -> Resolution:
    """Postpone a duty whose deadline falls before the resolution takes effect, since nobody could meet it."""
    duty_id = entry.payload["duty"]
    due = date.fromisoformat(entry.payload["due"])
    require(duty_id in state.duties, _("该分工已办结或不存在。"))

    duty = state.duties[duty_id]
    takes_effect_on = to_local_date(state.in_force_at) if state.in_force_at else state.posted_until
    require(takes_effect_on and duty.due < takes_effect_on <= due, _("决议张贴后，不能修改分工和时限。"))
    return replace(state, duties={**state.duties, duty_id: replace(duty, due=due)})


def _apply_resolution_posted(state: Resolution, entry: MeetingEntry) -> Resolution:
    payload = entry.payload
    require_resolution_postable(state.state, state.duties)
    require(payload["where"], _("请填写张贴位置。"))

    posted_at = datetime.fromisoformat(payload["posted_at"])
    require(state.passed_at <= posted_at <= entry.at, _("张贴时间不能早于决议通过时间，也不能晚于当前时间。"))
    until = date.fromisoformat(payload["until"])
    return replace(state, state="posted", posted_at=posted_at, posted_where=payload["where"], posted_until=until)


def _apply_objection_raised(state: Resolution, entry: MeetingEntry) -> Resolution:
    payload = entry.payload
    require(state.state != "revoked", _("该决议已撤销。"))
    require(state.state == "posted", _("该决议不在公示期。如有意见，您可以向社区反映，我们同样会答复。"))
    objection = Objection(
        text=payload["text"]["sealed"],
        channel=payload["channel"],
        at=compute_act_moment(read_day_fact(payload), since=state.passed_at, now=entry.at),
        due_on=date.fromisoformat(payload["due"]),
    )
    return replace(state, objections={**state.objections, payload["order"]: objection})


def _apply_objection_recounted(state: Resolution, entry: MeetingEntry) -> Resolution:
    """Move the day for an answer, unless a corrected day has since given the objection another one."""
    payload = entry.payload
    objection = state.objections[payload["order"]]
    if objection.due_on != date.fromisoformat(payload["was"]):
        return state

    recounted = replace(objection, due_on=date.fromisoformat(payload["due"]))
    return replace(state, objections={**state.objections, payload["order"]: recounted})


def _apply_objection_answered(state: Resolution, entry: MeetingEntry) -> Resolution:
    payload = entry.payload
    require(state.state != "revoked", _("该决议已撤销。"))
    require(payload["order"] in state.unanswered, _("该异议已答复或不存在。"))
    require(payload["reason"], _("请填写答复理由。"))

    answer = "upheld" if payload["upheld"] else "rejected"
    raised = state.objections[payload["order"]]
    answered_at = compute_act_moment(read_day_fact(payload), since=raised.at, now=entry.at)
    objection = replace(raised, answer=answer, reason=payload["reason"], answered_at=answered_at)
    return replace(state, objections={**state.objections, payload["order"]: objection})


def _apply_duty_detached_from_matter(state: Resolution, entry: MeetingEntry) -> Resolution:
    """Unlink a resolution's duty from a matter that can take no commitment, so the duty is tracked by itself."""
    duty_id = entry.payload["duty"]
    require(duty_id in state.duties, _("该分工已办结或不存在。"))
    return replace(state, duties={**state.duties, duty_id: replace(state.duties[duty_id], number="")})


def _apply_duty_attached_to_draft(state: Resolution, entry: MeetingEntry) -> Resolution:
    """Let a duty that somebody typed end with the lease or payout which it describes."""
    duty_id = entry.payload["duty"]
    number = entry.payload["number"]
    require(duty_id in state.duties, _("该分工已办结或不存在。"))
    require(number in state.matters, _("该事项不在本决议范围内。"))
    duties = {**state.duties, duty_id: replace(state.duties[duty_id], number=number)}
    return replace(state, duties=duties, draft=number)


def _apply_draft_progressed(state: Resolution, entry: MeetingEntry) -> Resolution:
    """Bring the duties on the adopted draft to where it `stands`: "delivered", `EXPLAINED`, or "" if open again."""
    require(state.draft and state.state in {"in_force", "delivered"}, _("决议尚未生效。"))
    progress = entry.payload["stands"]
    duties = {
        duty_id: replace(duty, done=progress == "delivered") if duty.number == state.draft else duty
        for duty_id, duty in state.duties.items()
    }
    matters = {**state.matters, state.draft: progress}
    done_on = read_day_fact(entry.payload)
    return _advance_resolution_if_complete(
        replace(state, state="in_force", duties=duties, matters=matters, draft_done_on=done_on)
    )


def require_posting_over(state: str, posted_until: date | None, unanswered_count: int, day: date) -> None:
    """Refuse to put a resolution in force before its notice period has ended and each objection is answered."""
    require(state != "revoked", _("该决议已撤销。"))
    require(not unanswered_count, _("还有 %(n)s 条异议未答复，全部答复后才能生效。") % {"n": unanswered_count})
    if state != "posted" or posted_until is None:
        raise Refusal(_("决议须先张贴公示，才能生效。"))
    require(day >= posted_until, _("公示期至 %(day)s 届满，暂不能生效。") % {"day": format_short_date(posted_until)})


def _apply_resolution_in_force(state: Resolution, entry: MeetingEntry) -> Resolution:
    require_posting_over(state.state, state.posted_until, len(state.unanswered), to_local_date(entry.at))
    return replace(state, state="in_force", in_force_at=entry.at)


def _advance_resolution_if_complete(state: Resolution) -> Resolution:
    """Advance a resolution to delivered once no duty is left, and to evaluated once its matters are closed."""
    if state.state == "in_force" and not state.left:
        state = replace(state, state="delivered")

    all_matters_closed = all(matter_state in {"closed", EXPLAINED} for matter_state in state.matters.values())
    if state.state == "delivered" and state.matters and all_matters_closed and not state.draft:
        return replace(state, state="evaluated")
    return state


def _apply_duty_done(state: Resolution, entry: MeetingEntry) -> Resolution:
    payload = entry.payload
    duty = state.duties.get(payload["duty"])
    require_resolution_in_force(state.state)
    require(duty is not None and not duty.done, _("该分工已办结或不存在。"))
    assert duty is not None  # noqa: S101  asked just above
    require(not duty.number, _("该分工已转为关联事项的承诺，请在该事项中办结。"))
    require(payload["text"], _("请填写办理情况。"))

    duties = {**state.duties, payload["duty"]: replace(duty, done=True)}
    return _advance_resolution_if_complete(replace(state, duties=duties))


def _apply_commitment_delivered(state: Resolution, entry: MeetingEntry) -> Resolution:
    """Mark a duty as done because the commitment that was made from it, on its matter, has been delivered."""
    duty_id = entry.payload["duty"]
    require(duty_id in state.duties, _("该分工已办结或不存在。"))
    duties = {**state.duties, duty_id: replace(state.duties[duty_id], done=True)}
    return _advance_resolution_if_complete(replace(state, duties=duties))


def _build_matter_state_recorder(reported_state: str) -> Callable[[Resolution, MeetingEntry], Resolution]:
    """Return the transition that records a matter's new state on a resolution."""

    def apply_matter_state(state: Resolution, entry: MeetingEntry) -> Resolution:
        number = entry.payload["number"]
        require(number in state.matters, _("该事项不在本决议范围内。"))
        require(state.state in {"in_force", "delivered", "evaluated"}, _("决议尚未生效。"))

        matter_state = EXPLAINED if entry.payload.get("explained") else reported_state
        duties = dict(state.duties)
        if matter_state in {"delivered", "closed"}:
            for duty_id, duty in state.duties.items():
                if duty.number == number:
                    duties[duty_id] = replace(duty, done=True)

        new_state = replace(state, duties=duties, matters={**state.matters, number: matter_state})
        if reported_state == "reopened":
            new_state = replace(new_state, state="in_force")
        return _advance_resolution_if_complete(new_state)

    return apply_matter_state


def _apply_matter_verdict_undone(state: Resolution, entry: MeetingEntry) -> Resolution:
    """Give a matter the standing that it had before a mistaken evaluation, and recompute the resolution's.

    Residents evaluate a matter only after it has been delivered, or after they were told why it cannot be done
    (`unfeasible`). So a matter that was still open goes back to "delivered" or, if unfeasible, to no progress ("").
    """
    payload = entry.payload
    require(payload["number"] in state.matters, _("该事项不在本决议范围内。"))
    if payload["closed"]:  # the matter had been closed before the evaluation
        matter_state = EXPLAINED if payload["unfeasible"] else "closed"
    else:
        matter_state = "" if payload["unfeasible"] else "delivered"

    matters = {**state.matters, payload["number"]: matter_state}
    return _advance_resolution_if_complete(replace(state, state="in_force", matters=matters))


def _apply_delivery_taken_back(state: Resolution, entry: MeetingEntry) -> Resolution:
    """Put a matter and its duties back to work, because their delivery was reported by mistake."""
    require(state.state in {"in_force", "delivered", "evaluated"}, _("决议尚未生效。"))
    number = entry.payload["number"]
    duties = {
        duty_id: replace(duty, done=False) if duty_id in entry.payload["duties"] else duty
        for duty_id, duty in state.duties.items()
    }
    matter_state = entry.payload["stands"]  # "reopened" if the matter ever was, else ""
    matters = {**state.matters, number: matter_state}
    return _advance_resolution_if_complete(replace(state, state="in_force", duties=duties, matters=matters))


def _apply_resolution_revoked(state: Resolution, entry: MeetingEntry) -> Resolution:
    require_resolution_revocable(state.state, state.draft)
    require(entry.payload["reason"], _("请填写撤销原因和所依据的决议。"))

    require_day_since(read_day_fact(entry.payload), state.passed_at, entry.at)

    reason = entry.payload["reason"]
    moot_objections = {
        order: replace(state.objections[order], answer="moot", reason=reason, answered_at=entry.at)
        for order in state.unanswered
    }
    return replace(state, state="revoked", why=reason, objections={**state.objections, **moot_objections})


_STEPS: dict[str, Callable[[Any, MeetingEntry], Resolution]] = {
    "resolution_passed": _apply_resolution_passed,
    "duty_set": _apply_duty_added,
    "duty_struck": _apply_duty_deleted,
    "duty_put_off": _apply_duty_postponed,
    "resolution_posted": _apply_resolution_posted,
    "resolution_in_force": _apply_resolution_in_force,
    "duty_done": _apply_duty_done,
    "duty_kept": _apply_commitment_delivered,
    "duty_detached": _apply_duty_detached_from_matter,
    "duty_attached": _apply_duty_attached_to_draft,
    "draft_progressed": _apply_draft_progressed,
    "objection_raised": _apply_objection_raised,
    "objection_recounted": _apply_objection_recounted,
    "objection_answered": _apply_objection_answered,
    "redacted": lambda state, _entry: state,
    "matter_delivered": _build_matter_state_recorder("delivered"),
    "matter_closed": _build_matter_state_recorder("closed"),
    "matter_reopened": _build_matter_state_recorder("reopened"),
    "matter_verdict_undone": _apply_matter_verdict_undone,
    "delivery_taken_back": _apply_delivery_taken_back,
    "resolution_revoked": _apply_resolution_revoked,
}


def apply_resolution_entry(state: Resolution | None, entry: MeetingEntry) -> Resolution:
    """Return a resolution's state after one more entry, refusing an entry that the rules forbid."""
    transition = _STEPS.get(entry.verb)
    if transition is None:
        raise Refusal(_("决议不支持该操作：%(verb)s。") % {"verb": entry.verb})

    is_first_entry = entry.verb == "resolution_passed"
    if state is None and not is_first_entry:
        raise Refusal(_("该决议不存在。"))
    if state is not None and is_first_entry:
        raise Refusal(_("该决议已创建。"))
    return transition(state, entry)


def compute_resolution_state(entries: Iterable[MeetingEntry]) -> Resolution | None:
    """Compute a resolution's state from its entries; None if there are none."""
    state: Resolution | None = None
    for entry in entries:
        state = apply_resolution_entry(state, entry)
    return state
