"""A unit's actions on a matter: accept, decline, promise, report, deliver, explain, reply, hand over, undo.

A worker of the place may record each of these on behalf of the unit; the entry keeps both names.
"""

from __future__ import annotations

import uuid
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from datetime import date, datetime
from typing import Any

from django.http import Http404
from django.utils import translation
from django.utils.translation import gettext as _

from mulin.apps.voice.actions import commitments
from mulin.apps.voice.actions.deadlines import clean_due_date
from mulin.apps.voice.actions.finishing import finish_matter
from mulin.apps.voice.actions.photos import Photo, store_public_photos
from mulin.apps.voice.actions.projection import save_released_commitments
from mulin.apps.voice.actions.transition import MatterTransaction, matter_transaction
from mulin.apps.voice.actions.unit_words import note_unit_words
from mulin.apps.voice.models import CallRequest, Commitment, Matter
from mulin.apps.voice.queries.assessment_deadlines import compute_evaluation_window_end
from mulin.apps.voice.queries.matters import has_only_resolved_commitments
from mulin.apps.voice.rules import matter as rules
from mulin.apps.voice.rules.guards import require_step_possible
from mulin.apps.voice.rules.handovers import ACCEPTANCE_UNDONE
from mulin.apps.voice.rules.relayed_answers import RelayedAnswer
from mulin.core import gate
from mulin.core.dates import to_deadline_day
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group, GroupKind
from mulin.core.groups.queries import get_unit_of_last_resort
from mulin.core.notifications import retracting
from mulin.core.places.normalization import collapse_whitespace
from mulin.core.places.queries import is_community_alone
from mulin.core.records import undo_window
from mulin.core.records.writing import load_thread_entries
from mulin.core.refusals import Refusal, require, require_max_length

# `Matter.milestone` holds 300 characters. This leaves room for the date that is put in front under a resolution.
_MAX_MILESTONE_LIST_LENGTH = 260


@contextmanager
def _lock_matter_for_unit(
    number: str,
    by: Viewer,
    now: datetime,
    key: str = "",
    permission: str = "answer",
    *,
    relayed: RelayedAnswer | None = None,
    on: date | None = None,
) -> Iterator[MatterTransaction]:
    """Lock a matter for a unit's answer, which a worker may record on its behalf.

    The unit that is responsible for a matter is its `holder`. The permission "answer" belongs to its members and to
    the community's workers. "owe" belongs to them too, and also to any other unit that promised a part of the work.
    `relayed` says who in the holding unit gave the answer, and when, where a worker records it for the unit.
    """
    with matter_transaction(number, permission, by=by, now=now, key=key, on=on) as locked:
        is_in_holding_unit = str(locked.matter.holder.uuid) in by.groups
        # An outsider with "answer" is a worker. One who has only "owe" speaks for their own unit, not for the holder.
        is_worker_acting_for_holder = not is_in_holding_unit and gate.has_permission(by, "answer", locked.matter)
        if is_worker_acting_for_holder:
            locked.writer.on_behalf_of = f"unit:{locked.matter.holder.uuid}"
        if is_worker_acting_for_holder and relayed and not locked.is_replay:
            locked.relay_answer(relayed)
        yield locked
        locked.store_result(number)


def _require_non_blank_text(text: str, error_message: str) -> str:
    if not text.strip():
        raise Refusal(error_message)
    return text.strip()


def accept_matter(
    *,
    number: str,
    by: Viewer,
    now: datetime,
    text: str = "",
    relayed: RelayedAnswer | None = None,
    on: date | None = None,
) -> Matter:
    """Record that the assigned unit accepts responsibility for a matter."""
    with _lock_matter_for_unit(number, by, now, relayed=relayed, on=on) as locked:
        note_unit_words(locked, text)
        locked.apply_entry("accepted", {"text": text.strip()})
        return locked.save_and_notify()


def require_unit_to_return_to(matter: Matter) -> None:
    """Refuse to decline a matter that is already with the unit of last resort."""
    # The holder's kind settles most cases without a query.
    last_resort_kind = GroupKind.COMMITTEE if is_community_alone() else GroupKind.OFFICE
    if matter.holder.kind != last_resort_kind or matter.holder != get_unit_of_last_resort(matter.place_path):
        return

    if is_community_alone():
        raise Refusal(_("社区不能退单。如无法办理，请使用“转外部门”。"))
    raise Refusal(_("街道办为兜底单位，不能退单。"))


def decline_matter(
    *, number: str, reason: str, by: Viewer, now: datetime, relayed: RelayedAnswer | None = None, on: date | None = None
) -> Matter:
    """Decline a matter with a reason; it returns to the unit of last resort at once and its deadline stays."""
    clean_reason = _require_non_blank_text(reason, _("请填写退单理由，并尽量注明应由哪个单位办理。"))
    with _lock_matter_for_unit(number, by, now, relayed=relayed, on=on) as locked:
        require_unit_to_return_to(locked.matter)

        office = get_unit_of_last_resort(locked.matter.place_path)
        locked.apply_entry(
            "declined", {"reason": clean_reason, "back_to": str(office.uuid), "back_to_name": office.name}
        )
        note_unit_words(locked, clean_reason, needs_others=True)
        save_released_commitments(locked.state, locked.acted_at)
        return locked.save_and_notify()


def make_commitment(
    *,
    number: str,
    what: str,
    due: date,
    by: Viewer,
    now: datetime,
    key: str = "",
    relayed: RelayedAnswer | None = None,
    is_appointment: bool = False,
    on: date | None = None,
) -> Matter:
    """Record a unit's commitment to do something by a date; the same wording again reschedules that commitment.

    A date beyond the response class's limit counts only once the community agrees; until then the latest
    permitted date applies.
    """
    clean_text = _require_non_blank_text(what, _("请填写承诺内容。"))[:300]
    with _lock_matter_for_unit(number, by, now, key, relayed=relayed, on=on) as locked:
        if locked.is_replay:
            return locked.matter
        note_unit_words(locked, what)
        commitments.add_or_reschedule_commitment(locked, what=clean_text, due=due, is_appointment=is_appointment)
        return locked.save_and_notify()


def propose_commitment_date(
    *,
    number: str,
    due: date,
    text: str,
    by: Viewer,
    now: datetime,
    key: str = "",
    commitment: uuid.UUID | None = None,
    on: date | None = None,
) -> Matter:
    """Propose a new date for a commitment: an earlier one applies at once, a later one when a worker agrees.

    A reason is required. Without `commitment`, the one that is due last is meant.
    """
    clean_reason = _require_non_blank_text(text, _("请填写延期原因。"))
    with _lock_matter_for_unit(number, by, now, key, permission="owe", on=on) as locked:
        if locked.is_replay:
            return locked.matter
        promise = commitments.get_commitment_to_reschedule(locked, commitment, by)
        note_unit_words(locked, clean_reason)
        commitments.reschedule_commitment(locked, promise, due, clean_reason)
        return locked.save_and_notify()


def _find_latest_day_without_approval(locked: MatterTransaction, milestone_text: str, now: datetime) -> date:
    """Return the latest day that a unit may give its next milestone without the community's approval."""
    # This is the response class's limit or, after a missed milestone, the missed day itself.
    latest_day = commitments.compute_max_date_without_approval(locked, now)

    # Entering the current milestone again cannot postpone it either. `own_due` is that milestone's deadline.
    state = locked.state
    repeats_milestone = state.milestone and commitments.is_same_wording(state.milestone, milestone_text)
    if repeats_milestone and state.own_due is not None:
        return min(latest_day, to_deadline_day(state.own_due))
    return latest_day


def set_next_milestone(
    *,
    number: str,
    text: str,
    due: date,
    by: Viewer,
    now: datetime,
    key: str = "",
    relayed: RelayedAnswer | None = None,
    later: str = "",
    on: date | None = None,
) -> Matter:
    """Mark a matter as planned and record its next milestone with a due date.

    `later` lists the milestones after the next one, a line each. A date that is too far off takes effect only once
    the community approves it.
    """
    clean_text = _require_non_blank_text(text, _("请填写下一步安排。"))[:300]
    with _lock_matter_for_unit(number, by, now, key, relayed=relayed, on=on) as locked:
        if locked.is_replay:
            return locked.matter
        payload: dict[str, Any] = {"text": clean_text, "due": clean_due_date(due, locked)}
        later_lines = [collapse_whitespace(line) for line in later.splitlines()]
        later_steps = "；".join(line for line in later_lines if line)
        if later_steps:
            payload["text"] = require_max_length(f"{clean_text}；此后：{later_steps}", _MAX_MILESTONE_LIST_LENGTH)

        # If a meeting's resolution imposed every open commitment, its deadline stays whatever the milestone says.
        is_under_resolution = has_only_resolved_commitments(locked.matter)
        if is_under_resolution:
            payload["under_resolution"] = True
        else:
            latest_allowed = _find_latest_day_without_approval(locked, clean_text, locked.acted_at)
            needs_approval = due > latest_allowed
            if needs_approval:
                payload["until"] = latest_allowed.isoformat()  # the deadline that applies until `due` is approved

        note_unit_words(locked, f"{text}\n{later}".strip())
        locked.apply_entry("milestone", payload)
        return locked.save_and_notify()


def report_matter_progress(
    *,
    number: str,
    text: str,
    by: Viewer,
    now: datetime,
    photos: Sequence[Photo] = (),
    key: str = "",
    on: date | None = None,
) -> Matter:
    """Record a progress note on a matter, with optional photos.

    Raises
    ------
    BadFile
        A photo is invalid.
    """
    clean_text = _require_non_blank_text(text, _("请填写进展情况。"))
    with _lock_matter_for_unit(number, by, now, key, permission="owe", on=on) as locked:
        if not locked.is_replay:
            photo_hashes = store_public_photos(locked.matter, photos, role="before", now=now)
            note_unit_words(locked, clean_text)
            locked.apply_entry("progress", {"text": clean_text, "photos": photo_hashes})
            locked.save_and_notify()
        return locked.matter


def deliver_commitment(
    *,
    number: str,
    commitment: uuid.UUID,
    text: str,
    photos: Sequence[Photo],
    by: Viewer,
    now: datetime,
    key: str = "",
    without_photo: bool = False,
) -> Matter:
    """Mark a commitment as delivered, with photos; after the last one the speakers are asked to evaluate.

    `without_photo` confirms that there is nothing to photograph.

    Raises
    ------
    BadFile
        A photo is invalid.
    """
    return finish_matter(
        number=number,
        commitments=[commitment],
        text=text,
        photos=photos,
        by=by,
        now=now,
        key=key,
        without_photo=without_photo,
    )


def explain_why_matter_unsolvable(
    *, number: str, text: str, ground: str, by: Viewer, now: datetime, on: date | None = None
) -> Matter:
    """Record why a matter cannot be resolved, and on what ground; its speakers may object."""
    clean_reason = _require_non_blank_text(text, _("请用通俗的语言说明无法办理的原因。"))
    clean_ground = _require_non_blank_text(ground, _("请填写依据（相关规定或实际情况）。"))
    with _lock_matter_for_unit(number, by, now, on=on) as locked:
        note_unit_words(locked, f"{clean_reason}\n{clean_ground}", needs_others=True)
        window_ends = compute_evaluation_window_end(now)
        locked.apply_entry(
            "explained", {"text": clean_reason, "ground": clean_ground, "window_ends": window_ends.isoformat()}
        )
        Commitment.objects.filter(matter=locked.matter, delivered_at__isnull=True, dropped_at__isnull=True).update(
            dropped_at=locked.acted_at
        )
        return locked.save_and_notify()


def reply_to_evaluation(
    *, number: str, text: str, by: Viewer, now: datetime, key: str = "", on: date | None = None
) -> Matter:
    """Publish a unit's reply to the evaluations; a unit that held the matter before escalation may reply too."""
    clean_text = _require_non_blank_text(text, _("请填写答复内容。"))
    with matter_transaction(number, permission=None, by=by, now=now, key=key, on=on) as locked:
        involved_units = by.groups & locked.state.involved_units  # the actor's units that ever accepted or promised
        if involved_units:
            unit = Group.objects.get(uuid=min(involved_units))
        else:
            gate.require_permission(by, "answer", locked.matter)
            unit = locked.matter.holder
        if str(unit.uuid) not in by.groups:
            locked.writer.on_behalf_of = f"unit:{unit.uuid}"

        if locked.is_replay:
            return locked.matter

        note_unit_words(locked, clean_text)
        locked.apply_entry("replied", {"text": clean_text, "unit": unit.name})
        return locked.save_and_notify()


def request_call_to_reporting_resident(
    *, number: str, text: str, by: Viewer, now: datetime, key: str = "", on: date | None = None
) -> CallRequest:
    """Ask the service counter to contact a matter's speaker for the unit."""
    clean_text = _require_non_blank_text(text, _("请填写要了解的问题和方便联系的时间。"))[:300]
    with _lock_matter_for_unit(number, by, now, key, on=on) as locked:
        if locked.is_replay:
            earlier_request = CallRequest.objects.filter(matter=locked.matter, text=clean_text).order_by("-pk").first()
            if earlier_request is not None:
                return earlier_request

        note_unit_words(locked, text)
        locked.apply_entry("call_wanted", {})
        locked.save_and_notify()
        return CallRequest.objects.create(
            matter=locked.matter, unit=locked.matter.holder, text=clean_text, asked_at=locked.acted_at
        )


def _may_undo_acceptance(state: rules.MatterState, by: Viewer) -> bool:
    """Return whether the viewer belongs to the holding unit, or a worker recorded the acceptance for that unit."""
    return state.holder in by.groups or bool(state.acceptance and state.acceptance.relayed)


def find_acceptance_undo_deadline(matter: Matter, viewer: Viewer, now: datetime) -> datetime | None:
    """Return the time until which the viewer can undo a matter's acceptance, or None.

    The register is read only for a matter that has just changed.
    """
    if matter.phase != rules.Phase.ACCEPTED or not undo_window.find_undo_deadline(matter.thread.changed_at, now):
        return None
    if not gate.has_permission(viewer, "answer", matter):
        return None

    state = rules.compute_matter_state_from_entries(load_thread_entries(matter.thread))
    if state and state.acceptance and _may_undo_acceptance(state, viewer):
        return undo_window.find_undo_deadline(state.acceptance.at, now)
    return None


def undo_matter_acceptance(*, number: str, by: Viewer, now: datetime) -> int:
    """Undo a matter's acceptance and return how many speakers, already notified of it, get a correction."""
    with matter_transaction(number, "answer", by=by, now=now) as locked:
        matter = locked.matter
        state = locked.state
        acceptance_time = state.acceptance.at if state.acceptance else None
        accepted_at = undo_window.require_undo_window(acceptance_time, now)
        require(_may_undo_acceptance(state, by), _("该事项由单位自行签收，须由该单位撤回。"))

        if state.holder not in by.groups:
            locked.writer.on_behalf_of = f"unit:{state.holder}"
        params = {"title": matter.title, "unit": matter.holder.name}
        locked.apply_entry(ACCEPTANCE_UNDONE, {"unit": matter.holder.name})
        locked.save_and_notify()

        with translation.override("zh-hans"):
            text = _("“%(title)s”：上一条通知有误，%(unit)s尚未接单。事情仍在办理，期限不变。") % params
        return retracting.retract_notifications(
            retracting.list_notifications_created_at(number, accepted_at), text=text, now=now
        )


def propose_matter_handover(
    *, number: str, unit: Group, text: str, by: Viewer, now: datetime, key: str = "", on: date | None = None
) -> Matter:
    """Ask another unit to take a matter over; until it agrees, the present unit and deadline stay."""
    if not unit.answers or unit.ended_on is not None:
        raise Refusal(_("%(unit)s目前不承接事项，请选择其他单位。") % {"unit": unit.title})

    with matter_transaction(number, "answer", by=by, now=now, key=key, on=on) as locked:
        if locked.is_replay:
            return locked.matter
        holder = locked.matter.holder
        if str(holder.uuid) not in by.groups:
            locked.writer.on_behalf_of = f"unit:{holder.uuid}"

        payload = {"to": str(unit.uuid), "to_name": unit.name, "holder_name": holder.name, "text": text.strip()[:300]}
        note_unit_words(locked, text, needs_others=True)
        locked.apply_entry("handover_proposed", payload)
        locked.store_result(number)
        return locked.save_and_notify()


def require_not_own_handover(matter: Matter, by: Viewer) -> None:
    """Refuse the answer to a handover to somebody who belongs only to the unit that proposed it."""
    is_own_request = str(matter.holder.uuid) in by.groups and matter.handover not in by.groups
    require(not is_own_request, _("须由接收单位自行签收，申请改派的单位不能代签。"))


def accept_or_refuse_handover(
    *, number: str, agreed: bool, text: str, by: Viewer, now: datetime, on: date | None = None
) -> Matter:
    """Accept or refuse a proposed handover; a refused matter stays with the unit now responsible."""
    with matter_transaction(number, permission=None, by=by, now=now, on=on) as locked:
        require_step_possible(locked.state, "handover_accepted")
        gate.require_permission(by, "take", locked.matter)
        require_not_own_handover(locked.matter, by)

        if locked.state.handover not in by.groups:
            locked.writer.on_behalf_of = f"unit:{locked.state.handover}"

        unit = Group.objects.filter(uuid=locked.state.handover).first()
        if unit is None:
            raise Http404
        payload = {"to": str(unit.uuid), "to_name": unit.name, "level": unit.level, "text": text.strip()[:300]}
        verb = "handover_accepted" if agreed else "handover_refused"
        note_unit_words(locked, text, needs_others=not agreed)
        locked.apply_entry(verb, payload)
        return locked.save_and_notify()
