"""Actions on resolutions: create from a passed motion, assign duties, post, put in force, finish, revoke.

A matter is an issue that residents raised. A duty's `number` is the register number of the matter that the duty is
about, or "" if there is none.
"""

from __future__ import annotations

import uuid
from datetime import date, datetime, timedelta
from uuid import UUID

from django.db.models import Exists, OuterRef
from django.utils.translation import gettext as _

from mulin.apps.deliberation.actions import notifying
from mulin.apps.deliberation.actions.adopted_drafts import follow_adopted_draft
from mulin.apps.deliberation.actions.resolution_transaction import (
    ResolutionTransaction,
    resolution_transaction,
    save_resolution_rows,
)
from mulin.apps.deliberation.models import Duty, Motion, Opinion, Resolution
from mulin.apps.deliberation.rules import resolution as rules
from mulin.apps.deliberation.rules import room as room_rules
from mulin.apps.deliberation.rules import vote_counts
from mulin.core import gate
from mulin.core.dates import to_act_moment, to_local_date
from mulin.core.events import ResolutionInForce, ResolutionRevoked, ResolutionTookEffect, publish_event
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.meetings.actions.deadlines import compute_resolution_posting_end
from mulin.core.meetings.actions.scheduling import clean_long_text, clean_required_line
from mulin.core.meetings.actions.transition import meeting_transaction
from mulin.core.meetings.models import AgendaItem
from mulin.core.meetings.rules.validity import list_meeting_action_violations, require_no_blocking_violations
from mulin.core.places.permission import require_permission_at
from mulin.core.records.act_days import build_day_fact
from mulin.core.records.attachments import create_attachment
from mulin.core.records.models import Attachment, Thread
from mulin.core.records.numbering import parse_register_number
from mulin.core.records.writing import EntryData, load_thread_entries
from mulin.core.refusals import Refusal

LONGEST_WHAT = 300
LONGEST_WHERE = 200
MAX_BUDGET = 10**13  # 分


def _parse_thread_numbers(texts: list[str]) -> list[str]:
    """Parse typed register numbers, refusing unknown ones and dropping duplicates."""
    numbers: list[str] = []
    for text in texts:
        number = parse_register_number(text)
        if not Thread.objects.filter(number=number).exists():
            raise Refusal(_("编号 %(number)s 不存在，请核对。") % {"number": number})
        if number not in numbers:
            numbers.append(number)
    return numbers


def create_resolution(
    *, number: str, motion: UUID, by: Viewer, now: datetime, matters: list[str] | None = None, key: str = ""
) -> Resolution:
    """Create the resolution of a passed motion under its own register number, or return the existing one.

    `matters` are the threads it settles, besides the one its agenda item is about.
    """
    with meeting_transaction(number, by=by, now=now, key=key) as locked:
        stored_motion = Motion.objects.filter(uuid=motion, meeting=locked.meeting).first()
        if stored_motion is None:
            raise Refusal(_("该动议不存在。"))

        existing_resolution = Resolution.objects.filter(motion=stored_motion).select_related("thread").first()
        if existing_resolution is not None:
            return existing_resolution

        meeting, room = room_rules.compute_meeting_and_room_states(locked.lines)
        motion_state = room.motions[str(motion)]
        if motion_state.state != "passed" or motion_state.amends:
            raise Refusal(_("只有表决通过的动议才能成为决议。"))
        if invalidity := vote_counts.find_reason_vote_is_invalid(meeting, motion_state):
            raise Refusal(_("本次表决须重新进行：%(why)s") % {"why": invalidity})

        procedure = vote_counts.get_meeting_procedure(meeting)
        violations = list_meeting_action_violations(procedure, meeting, "resolve", now, motion_state.item)
        require_no_blocking_violations(violations)

        about = meeting.items[motion_state.item].about
        typed_numbers = [about] if about else []
        numbers = _parse_thread_numbers([*typed_numbers, *(matters or [])])
        assert motion_state.vote is not None  # noqa: S101  a passed motion has a vote
        payload = {
            "text": motion_state.text,
            "meeting": number,
            "motion": str(motion),
            "passed_at": motion_state.vote.at.isoformat(),
            "matters": numbers,
        }
        # The first entry is checked by the rules before the thread exists, and written to it below.
        state = rules.apply_resolution_entry(None, EntryData("resolution_passed", by.ref, "", now, payload))

        place = locked.meeting.place
        thread = locked.writer.open_thread(
            kind="resolution",
            place_code=place.code,
            place_path=place.path,
            state=state.state,
            year=to_local_date(now).year,
            title=motion_state.text[:200],
            public=True,
        )
        locked.writer.add_entry(thread, "resolution_passed", payload)

        resolution = Resolution.objects.create(
            uuid=uuid.uuid4(),
            thread=thread,
            meeting=locked.meeting,
            motion=stored_motion,
            place_path=place.path,
            text=motion_state.text,
            state=state.state,
            passed_at=motion_state.vote.at,
        )
        new_locked = ResolutionTransaction(locked.writer, state, resolution)
        follow_adopted_draft(new_locked)
        save_resolution_rows(new_locked)
        return resolution


def add_resolution_duty(
    *,
    number: str,
    owner: Group | None,
    what: str,
    due: date,
    by: Viewer,
    now: datetime,
    matter: str = "",
    budget: int = 0,
    key: str = "",
) -> Resolution:
    """Add a duty to a resolution: responsible unit, task, deadline, budget in fen and the related `matter`."""
    clean_text = clean_required_line(what, LONGEST_WHAT, _("请填写办理内容。"))
    if owner is None or not owner.answers or owner.ended_on is not None:
        raise Refusal(_("请选择承办单位。"))
    if not 0 <= budget < MAX_BUDGET:
        raise Refusal(_("预算金额有误，请检查。"))

    with resolution_transaction(number, by=by, now=now, key=key) as locked:
        if not locked.is_replay:
            matter_number = ""
            if matter.strip():
                [matter_number] = _parse_thread_numbers([matter])

            locked.apply_entry(
                "duty_set",
                {
                    "duty": str(uuid.uuid4()),
                    "owner": str(owner.uuid),
                    "number": matter_number,
                    "what": clean_text,
                    "due": due.isoformat(),
                    "budget": budget,
                },
            )

            # Checked after the entry; a refusal here rolls the entry back.
            meeting, _room = room_rules.compute_meeting_and_room_states(load_thread_entries(locked.row.meeting.thread))
            procedure = vote_counts.get_meeting_procedure(meeting)
            posting_end = compute_resolution_posting_end(procedure, locked.state.passed_at)
            if due < posting_end:
                message = _("公示最早于%(day)s期满，期满后才开始办理。办理时限不能早于该日。")
                raise Refusal(message % {"day": format_short_date(posting_end)})

    return locked.row


def delete_resolution_duty(*, number: str, duty: UUID, by: Viewer, now: datetime, key: str = "") -> Resolution:
    """Delete a wrongly entered duty from a resolution that is not yet posted."""
    with resolution_transaction(number, by=by, now=now, key=key) as locked:
        if not locked.is_replay:
            duty_state = locked.state.duties.get(str(duty))
            what = duty_state.what if duty_state else ""  # the rules refuse an unknown duty
            locked.apply_entry("duty_struck", {"duty": str(duty), "what": what})
    return locked.row


def post_resolution(
    *,
    number: str,
    where: str,
    by: Viewer,
    now: datetime,
    posted_at: datetime | None = None,
    photo: bytes | None = None,
    key: str = "",
) -> Resolution:
    """Record where and when a resolution was posted, with an optional photo; this starts its notice period."""
    location = clean_required_line(where, LONGEST_WHERE, _("请填写张贴位置。"))
    posting_time = posted_at or now
    with resolution_transaction(number, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return locked.row

        meeting, room = room_rules.compute_meeting_and_room_states(load_thread_entries(locked.row.meeting.thread))
        motion_state = room.motions[locked.state.motion]
        procedure = vote_counts.get_meeting_procedure(meeting)
        require_no_blocking_violations(
            list_meeting_action_violations(procedure, meeting, "post_resolution", posting_time)
        )
        if invalidity := vote_counts.find_reason_vote_is_invalid(meeting, motion_state):
            raise Refusal(_("本次表决须重新进行：%(why)s") % {"why": invalidity})

        unanswered_count = len(room.list_unanswered_opinions(motion_state.item))
        unanswered_count += _count_unanswered_opinions_elsewhere(locked)
        if unanswered_count:
            raise Refusal(_("还有 %(n)s 条意见未答复，请逐条填写处理结果和理由。") % {"n": unanswered_count})

        until = compute_resolution_posting_end(procedure, posting_time)
        photo_hash = _store_posting_photo(locked, photo, now) if photo else ""
        locked.apply_entry(
            "resolution_posted",
            {"where": location, "posted_at": posting_time.isoformat(), "until": until.isoformat(), "photo": photo_hash},
        )
        postpone_duties_due_too_early(locked, until)
        notifying.notify_resolution_posted(locked)

    return locked.row


def _count_unanswered_opinions_elsewhere(locked: ResolutionTransaction) -> int:
    """Count the unanswered opinions on a resolution's matters at other meetings, such as an earlier hearing."""
    related_items = AgendaItem.objects.filter(
        meeting=OuterRef("meeting"), order=OuterRef("order"), about__in=locked.state.matters
    )
    return Opinion.objects.filter(Exists(related_items), answer="").exclude(meeting=locked.row.meeting).count()


def _store_posting_photo(locked: ResolutionTransaction, photo: bytes, now: datetime) -> str:
    return create_attachment(locked.row.thread, photo, role="posted", audience=Attachment.PUBLIC, now=now).sha256


def postpone_duties_due_too_early(locked: ResolutionTransaction, first_day: date) -> None:
    """Postpone the duties that are due before `first_day`, the first day on which work on them can begin.

    When a resolution is posted, or its posting date is corrected, `first_day` is the end of the notice period, and
    these duties move to that day. When it is put in force, `first_day` is today, which may be later. A duty then
    keeps the days that it had after the notice period. For example, if the period ended on 10 May and the resolution
    is put in force on 20 May, a duty due on 13 May moves to 23 May.
    """
    for duty_uuid, duty in locked.state.duties.items():
        if duty.due < first_day:
            posting_end = locked.state.posted_until or first_day
            days_allowed = max(duty.due - posting_end, timedelta())
            due = first_day + days_allowed
            locked.apply_entry(
                "duty_put_off",
                {"duty": duty_uuid, "what": duty.what, "was": duty.due.isoformat(), "due": due.isoformat()},
            )


def _turn_duties_into_commitments(locked: ResolutionTransaction, number: str, by: Viewer, now: datetime) -> None:
    """Offer each duty about a matter to that matter as a commitment, and detach those that it does not take."""
    for duty_uuid, duty in locked.state.duties.items():
        if duty.number:
            publish_event(
                ResolutionInForce(
                    number=number,
                    duty=duty_uuid,
                    matter=duty.number,
                    unit=duty.owner,
                    what=duty.what,
                    due=duty.due,
                    by=by.ref,
                    at=now,
                )
            )

    # The events' handlers have written a "promised" entry for each commitment, in this same transaction.
    # A matter that is no longer in progress takes no commitment; its duty then stands alone.
    promised_uuids = {entry.payload["id"] for _thread, entry in locked.writer.pending if entry.verb == "promised"}
    for duty_uuid, duty in locked.state.duties.items():
        if duty.number not in {"", locked.state.draft} and duty_uuid not in promised_uuids:
            locked.apply_entry("duty_detached", {"duty": duty_uuid, "what": duty.what})


def put_resolution_in_force(*, number: str, by: Viewer, now: datetime, key: str = "") -> Resolution:
    """Put a resolution in force after its notice period; its duties become commitments on their matters."""
    with resolution_transaction(number, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return locked.row

        locked.apply_entry("resolution_in_force", {})
        meeting, room = room_rules.compute_meeting_and_room_states(load_thread_entries(locked.row.meeting.thread))
        if invalidity := vote_counts.find_reason_vote_is_invalid(meeting, room.motions[locked.state.motion]):
            raise Refusal(_("本次表决须重新进行：%(why)s") % {"why": invalidity})

        postpone_duties_due_too_early(locked, to_local_date(now))
        # The transaction saves the rows only when it ends, but the notification below reads the duties' deadlines
        # from the database, and they may just have been postponed.
        save_resolution_rows(locked)

        state = locked.state
        publish_event(
            ResolutionTookEffect(
                number=number,
                meeting=state.meeting,
                item=room.motions[state.motion].item,
                matters=tuple(state.matters),
                passed_at=state.passed_at,
                at=now,
                text=state.text,
            )
        )
        follow_adopted_draft(locked)
        _turn_duties_into_commitments(locked, number, by, now)
        notifying.notify_resolution_in_force(locked)

    return locked.row


def record_duty_done(
    *, number: str, duty: UUID, text: str, by: Viewer, now: datetime, on: date | None = None, key: str = ""
) -> Resolution:
    """Record how and when a duty that belongs to no matter was completed; the duty's unit may report this itself."""
    clean_text = clean_long_text(text, 2000)
    with resolution_transaction(number, by=by, now=now, key=key, check_permission=False) as locked:
        if not gate.filter_visible(locked.row.duties.filter(uuid=duty), by, "report").exists():
            require_permission_at(by, "meeting.call", locked.row.place_path)
        if not locked.is_replay:
            done_at = to_act_moment(on, now)
            locked.apply_entry("duty_done", {"duty": str(duty), "text": clean_text, "on": str(to_local_date(done_at))})
            Duty.objects.filter(uuid=duty).update(done_text=clean_text, done_at=done_at)
            notifying.notify_duty_done(locked, str(duty), clean_text)

    return locked.row


def revoke_resolution(
    *, number: str, reason: str, by: Viewer, now: datetime, on: date | None = None, key: str = ""
) -> Resolution:
    """Revoke a resolution, which ends its open commitments and answers its open objections."""
    clean_reason = clean_long_text(reason, 2000)
    with resolution_transaction(number, by=by, now=now, key=key) as locked:
        if not locked.is_replay:
            locked.apply_entry("resolution_revoked", {"reason": clean_reason, **build_day_fact(on, now)})
            # When a resolution comes into force, its duties become commitments on its matters (threads that residents
            # follow), and releasing those commitments shows the revocation there. Before that there are no
            # commitments, so each matter needs a note of its own.
            was_in_force = locked.state.in_force_at is not None
            matters_needing_note = () if was_in_force else tuple(locked.state.matters)
            publish_event(
                ResolutionRevoked(
                    number=number,
                    duties=tuple(locked.state.duties),
                    by=by.ref,
                    at=now,
                    meeting=locked.state.meeting,
                    matters=matters_needing_note,
                    reason=clean_reason,
                )
            )
            notifying.notify_resolution_revoked(locked, matters_needing_note)

    return locked.row
