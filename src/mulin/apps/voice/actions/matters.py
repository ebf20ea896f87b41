"""Workers' actions on matters: open, edit, assign to a unit, approve extensions, record calls."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import date, datetime
from typing import Any
from uuid import UUID

from django.utils.translation import gettext as _

from mulin.apps.voice.actions import commitments
from mulin.apps.voice.actions.categories import record_category_decision
from mulin.apps.voice.actions.dispatch_texts import ReleasedContent, store_dispatch_text
from mulin.apps.voice.actions.former_places import find_former_path, record_former_matter_places
from mulin.apps.voice.actions.intake import lock_voice
from mulin.apps.voice.actions.linking import attach_voices_to_matter, lock_voices_to_link_together
from mulin.apps.voice.actions.locking import require_active_voice, require_voice_waiting
from mulin.apps.voice.actions.matter_creation import clean_matter_text, clean_problem, create_matter
from mulin.apps.voice.actions.matter_wording import move_matter, reword_matter, save_reworded_matter
from mulin.apps.voice.actions.projection import save_commitment_dates, save_released_commitments
from mulin.apps.voice.actions.released_words import propose_public_words, store_words_review
from mulin.apps.voice.actions.transition import MatterTransaction, matter_transaction
from mulin.apps.voice.models import CallRequest, Matter
from mulin.apps.voice.queries.home_visits import is_way_to_flat_missing
from mulin.apps.voice.queries.routes import AssignmentReason
from mulin.apps.voice.queries.sites import Site
from mulin.apps.voice.queries.withdrawals import is_owed_to_public
from mulin.apps.voice.rules import act_times
from mulin.apps.voice.rules.commitments import NEAREST_DEADLINE_MARKER
from mulin.apps.voice.rules.guards import require_matter_not_held_back, require_matter_not_merged, require_step_possible
from mulin.apps.voice.rules.matter import MatterState, Phase
from mulin.apps.voice.rules.state import UNASSIGNED, VISIT_ARRANGED
from mulin.core import gate
from mulin.core.access.second_person import require_second_person
from mulin.core.events import MatterOpened, publish_event
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group
from mulin.core.groups.queries import get_community_committee
from mulin.core.places.models import Kind as PlaceKind
from mulin.core.places.models import Place
from mulin.core.records import idempotency
from mulin.core.records.writing import write_to_register
from mulin.core.refusals import Changed, Refusal, require


def open_matter(
    *,
    number: str,
    title: str,
    description: str,
    category: str,
    klass: str,
    by: Viewer,
    now: datetime,
    problem_kind: str = "",
    in_home: bool = False,
    place: Place | None = None,
    where: str = "",
    dispatch_text: str = "",
    withholds_photos: bool = False,
    public_words: str | None = None,
    reviews_words: bool = True,
    ask: Group | None = None,
    message: str = "",
    why: AssignmentReason | None = None,
    suggested: str = "",
    together: Sequence[str] = (),
    same: bool = False,
    key: str = "",
    on: date | None = None,
) -> Matter:
    """Open a matter from a waiting voice, under the voice's number, and optionally assign it to a unit.

    An empty `title` is the standard one, of `where` and `problem_kind`. `place` is the estate or building, if a worker
    chose one. `ask` is that unit and `why` the ground for choosing it. `on` is the day of acceptance, if not today.
    `suggested` is the proposed category; the suggestions learn from the worker's own choice. `where` is
    public. Other waiting voices may be linked at once: those in `together` and, with `same`, all in the
    community with identical text. `dispatch_text` is what the units read of the voice's words; they also see
    its photos, unless `withholds_photos`. If the speaker released the words, `public_words` is what becomes public
    of them; by default, all but their personal details. Without `reviews_words` they stay private, as a task.
    """
    problem = clean_problem(category, problem_kind, in_home=in_home)
    text = clean_matter_text(
        title=title, description=description, problem=problem, klass=klass, site=Site(place, where)
    )
    with write_to_register(by=by, now=now) as writer:
        voice = lock_voice(number)
        gate.require_permission(by, "matter.open", voice)
        if idempotency.claim_form_token(key, now=now) is not None:
            return Matter.objects.select_related("thread", "holder").get(thread__number=number)
        require_voice_waiting(voice)
        if voice.place.kind == PlaceKind.STREET:
            raise Refusal(_("该诉求尚未确定社区，请先转给所在社区或村。"))

        store_dispatch_text(writer, voice, ReleasedContent(dispatch_text, withholds_photos))
        if voice.has_released_words and reviews_words:
            store_words_review(writer, voice, propose_public_words(voice) if public_words is None else public_words)
        done_at = act_times.date_step_on_voice(on, heard_at=voice.heard_at, now=now)
        committee = get_community_committee(find_former_path(voice, done_at) or voice.place_path)
        locked = create_matter(writer, [voice], text, holder=committee, done_at=done_at)
        record_former_matter_places(locked.matter, voice)
        record_category_decision(locked.matter, category, suggested=suggested, by=by, now=now)
        if ask is not None:
            _apply_unit_assignment(locked, ask, message, why)

        further_voices = lock_voices_to_link_together(voice, by=by, together=together, same=same)
        # This also saves the matter and notifies its speakers.
        attach_voices_to_matter(writer, locked, further_voices, reason="")
        idempotency.store_form_token_result(key, number)
        publish_event(MatterOpened(number, locked.matter.title, locked.matter.place_path, now))
    return locked.matter


def _apply_unit_assignment(
    locked: MatterTransaction, unit: Group, message: str, reason: AssignmentReason | None
) -> None:
    if not unit.answers or unit.ended_on is not None:
        raise Refusal(_("%(unit)s目前不承接事项，请选择其他单位。") % {"unit": unit.title})

    payload: dict[str, Any] = {
        "to": str(unit.uuid),
        "to_name": unit.name,
        "level": unit.level,
        "text": message.strip(),
        "why": reason or "",
    }
    holder = locked.matter.holder
    is_at_work = locked.state.phase not in UNASSIGNED
    if is_at_work and unit != holder:
        payload |= {"from": str(holder.uuid), "from_name": holder.name}
        if locked.state.phase in {Phase.PROMISED, Phase.PLANNED}:
            payload["date_cancelled"] = True
    locked.apply_entry("asked", payload)


def edit_matter_text(
    *,
    number: str,
    title: str,
    description: str,
    based_on: int,
    by: Viewer,
    now: datetime,
    where: str | None = None,
    place: Place | None = None,
) -> Matter:
    """Change a matter's title, description and location; the earlier wording stays in the register.

    A title that is empty, or standard and unchanged, follows the location. Another `place` does not change the unit.

    Raises
    ------
    Changed
        Somebody changed the matter after `based_on` was read.
    """
    title = " ".join(title.split())
    with matter_transaction(number, "matter.open", by=by, now=now) as locked:
        if locked.matter.version != based_on:
            raise Changed(_("该事项已有更新。您填写的内容已保留，请核对最新内容后重新保存。"))

        if place is not None and place != locked.matter.place:
            move_matter(locked, place)

        is_standard = locked.matter.has_standard_title and title == locked.matter.title
        reword_matter(locked, title="" if is_standard else title, description=description.strip(), where=where)
        return save_reworded_matter(locked)


def edit_dispatch_texts(*, number: str, contents: Mapping[str, ReleasedContent], by: Viewer, now: datetime) -> Matter:
    """Change what the units get of a matter's reports; `contents` is keyed by the reports' numbers."""
    with matter_transaction(number, "matter.open", by=by, now=now) as locked:
        for voice_number, content in sorted(contents.items()):
            if voice_number not in locked.state.voices:
                raise Refusal(_("%(number)s 已不在本事项中，请重新打开页面。") % {"number": voice_number})
            voice = lock_voice(voice_number)
            require_active_voice(voice)
            store_dispatch_text(locked.writer, voice, content)
        return locked.matter


def require_matter_assignable(matter: Matter) -> None:
    """Refuse to assign a matter on which nobody is to work."""
    require_step_possible(matter, "asked")
    require_matter_not_held_back(matter.ends_at)


def _require_unit_replaceable(locked: MatterTransaction, unit: Group) -> None:
    """Refuse a reassignment that would only wipe out what was promised."""
    has_answered = locked.state.phase in {Phase.ACCEPTED, Phase.PROMISED, Phase.PLANNED}
    require(not (has_answered and unit == locked.matter.holder), _("该单位已是本事项的承办单位。"))

    entries = locked.writer.list_thread_entries(locked.thread)
    require(
        not is_owed_to_public(locked.matter, locked.state, entries),
        _("该事项还有会议决议或竞选时的承诺未办结，不能改派。如需其他单位参与，请增加协办单位。"),
    )


def assign_matter_to_unit(
    *,
    number: str,
    unit: Group,
    by: Viewer,
    now: datetime,
    message: str = "",
    why: AssignmentReason | None = None,
    key: str = "",
    on: date | None = None,
) -> Matter:
    """Ask a unit to take on a matter; one that had it is released, and a day that it missed stays missed."""
    with matter_transaction(number, "matter.open", by=by, now=now, key=key, on=on) as locked:
        if locked.is_replay:
            return locked.matter
        require_matter_assignable(locked.matter)
        _require_unit_replaceable(locked, unit)
        _apply_unit_assignment(locked, unit, message, why)
        save_released_commitments(locked.state, locked.acted_at)
        locked.store_result(number)
        return locked.save_and_notify()


def record_visit_arranged(*, number: str, by: Viewer, now: datetime, key: str = "", on: date | None = None) -> Matter:
    """Record that a worker has agreed with the resident and the unit when and how the unit gets into the flat."""
    with matter_transaction(number, "matter.open", by=by, now=now, key=key, on=on) as locked:
        if locked.is_replay:
            return locked.matter
        require_visit_to_arrange(locked.matter)
        locked.apply_entry(VISIT_ARRANGED, {"to": locked.state.holder})
        return locked.save_and_notify()


def require_visit_to_arrange(matter: Matter) -> None:
    """Refuse to arrange a visit that the unit can make by itself, or that has been arranged."""
    require(is_way_to_flat_missing(matter), _("该事项目前无需社区安排上门。"))


def require_extension_reviewer(state: MatterState, by: Viewer) -> None:
    """Refuse the review of an extension to the staff of every unit that has worked on the matter."""
    if by.groups & state.involved_units:
        raise Refusal(_("单位不能审核自己的延期申请。"))


def decide_extension_request(
    *,
    number: str,
    by: Viewer,
    now: datetime,
    agreed: bool,
    text: str = "",
    commitment: UUID | None = None,
    on: date | None = None,
) -> Matter:
    """Approve or refuse the later date that a unit requested.

    The date is that of one commitment or, for a matter in the phase PLANNED, that of the plan's next milestone.
    `commitment` is the commitment's uuid; without it, the one with the latest requested date is meant.

    The unit cannot decide, and the worker who made the request for it cannot approve.
    """
    with matter_transaction(number, "matter.open", by=by, now=now, on=on) as locked:
        require_matter_not_merged(locked.state)
        require_extension_reviewer(locked.state, by)
        pending = commitments.find_extension_request(locked, commitment)  # the commitment's state; None for a milestone
        if agreed:
            requester = commitments.find_extension_requester(locked, pending)
            require_second_person(
                by,
                "matter.open",
                locked.matter.place_path,
                is_barred=lambda viewer: viewer.ref == requester,
                why=_("该延期申请由您代单位提交，请由其他同事审核。"),
            )

        # Moving a commitment's date changes the matter's deadline. The marker makes that the nearest date among its
        # open commitments. Old entries lack the marker, and are still replayed with the farthest date.
        payload = {"text": text.strip(), **NEAREST_DEADLINE_MARKER}
        if pending is not None:
            # A request is normally stored on its commitment. One that an earlier version of Mulin recorded is in
            # `proposed_day` instead. One of the two is always set; `pending.due` is only for the type checker.
            day = pending.requested_due or locked.state.proposed_day or pending.due
            payload |= {"id": pending.id, "what": pending.what, "was": pending.due.isoformat(), "due": day.isoformat()}
        verb = "date_agreed" if agreed else "date_refused"
        locked.apply_entry(verb, payload)
        save_commitment_dates(locked.matter, locked.state)
        return locked.save_and_notify()


def record_call_outcome(
    *, request: CallRequest, outcome: str, by: Viewer, now: datetime, on: date | None = None
) -> CallRequest:
    """Record the outcome of calling a speaker at a unit's request."""
    if not outcome.strip():
        raise Refusal(_("请填写联系结果。"))

    with matter_transaction(request.matter.thread.number, "voice.record", by=by, now=now, on=on) as locked:
        call_request = CallRequest.objects.select_for_update().get(pk=request.pk)
        if call_request.done_at is not None:
            raise Refusal(_("该请求已被处理。"))

        call_request.done_at = locked.acted_at
        call_request.outcome = outcome.strip()[:300]
        call_request.save(update_fields=["done_at", "outcome"])
        locked.apply_entry("called", {})
        locked.save_and_notify()
    return call_request
