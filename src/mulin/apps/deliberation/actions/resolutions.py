"""Actions on resolutions: create from a passed motion, assign duties, post, put in force, finish, revoke."""

from __future__ import annotations

import uuid
from datetime import date, datetime, timedelta
from uuid import UUID

from django.db.models import Exists, OuterRef
from django.utils.translation import gettext as _

from mulin.apps.deliberation.actions import notifying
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
from mulin.core.dates import to_local_date
from mulin.core.events import ResolutionInForce, ResolutionRevoked, ResolutionTookEffect, publish_event
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group
from mulin.core.i18n.language import format_short_date
from mulin.core.meetings.actions.deadlines import compute_resolution_posting_end
from mulin.core.meetings.actions.scheduling import clean_long_text, clean_required_line
from mulin.core.meetings.actions.transition import meeting_transaction
from mulin.core.meetings.models import AgendaItem
from mulin.core.meetings.rules.validity import list_meeting_action_violations, require_no_blocking_violations
from mulin.core.places.permission import require_permission_at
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
    found: list[str] = []
    for text in texts:
        number = parse_register_number(text)
        if not Thread.objects.filter(number=number).exists():
            raise Refusal(_("编号 %(number)s 不存在，请核对。") % {"number": number})
        if number not in found:
            found.append(number)
    return found


def create_resolution(
    *, number: str, motion: UUID, by: Viewer, now: datetime, matters: list[str] | None = None, key: str = ""
) -> Resolution:
    """Create the resolution of a passed motion under its own register number, or return the existing one.

    `matters` are the threads it settles, besides the one its agenda item is about.
    """
    with meeting_transaction(number, by=by, now=now, key=key) as held:
        row = Motion.objects.filter(uuid=motion, meeting=held.meeting).first()
        if row is None:
            raise Refusal(_("该动议不存在。"))
        there = Resolution.objects.filter(motion=row).select_related("thread").first()
        if there is not None:
            return there
        meeting, room = room_rules.compute_meeting_and_room_states(held.lines)
        moved = room.motions[str(motion)]
        if moved.state != "passed" or moved.amends:
            raise Refusal(_("只有表决通过的动议才能成为决议。"))
        if doubt := vote_counts.find_reason_vote_is_invalid(meeting, moved):
            raise Refusal(_("本次表决须重新进行：%(why)s") % {"why": doubt})
        require_no_blocking_violations(
            list_meeting_action_violations(
                vote_counts.get_meeting_procedure(meeting), meeting, "resolve", now, moved.item
            )
        )
        about = meeting.items[moved.item].about
        numbers = _parse_thread_numbers([*([about] if about else []), *(matters or [])])
        assert moved.vote is not None  # noqa: S101  it passed
        fact = {
            "text": moved.text,
            "meeting": number,
            "motion": str(motion),
            "passed_at": moved.vote.at.isoformat(),
            "matters": numbers,
        }
        state = rules.apply_resolution_entry(None, EntryData("resolution_passed", by.ref, "", now, fact))
        place = held.meeting.place
        thread = held.writer.open_thread(
            kind="resolution",
            place_code=place.code,
            place_path=place.path,
            state=state.state,
            year=to_local_date(now).year,
            title=moved.text[:200],
            public=True,
        )
        held.writer.add_entry(thread, "resolution_passed", fact)
        made = Resolution.objects.create(
            uuid=uuid.uuid4(),
            thread=thread,
            meeting=held.meeting,
            motion=row,
            place_path=place.path,
            text=moved.text,
            state=state.state,
            passed_at=moved.vote.at,
        )
        save_resolution_rows(ResolutionTransaction(held.writer, state, made))
        return made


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
    said = clean_required_line(what, LONGEST_WHAT, _("请填写办理内容。"))
    if owner is None or not owner.answers or owner.ended_on is not None:
        raise Refusal(_("请选择承办单位。"))
    if not 0 <= budget < MAX_BUDGET:
        raise Refusal(_("预算金额有误，请检查。"))
    with resolution_transaction(number, by=by, now=now, key=key) as held:
        if not held.is_replay:
            about = _parse_thread_numbers([matter])[0] if matter.strip() else ""
            held.apply_entry(
                "duty_set",
                {
                    "duty": str(uuid.uuid4()),
                    "owner": str(owner.uuid),
                    "number": about,
                    "what": said,
                    "due": due.isoformat(),
                    "budget": budget,
                },
            )
            meeting, _room = room_rules.compute_meeting_and_room_states(load_thread_entries(held.row.meeting.thread))
            if due < (
                until := compute_resolution_posting_end(
                    vote_counts.get_meeting_procedure(meeting), held.state.passed_at
                )
            ):
                early = _("公示最早于%(day)s期满，期满后才开始办理。办理时限不能早于该日。")
                raise Refusal(early % {"day": format_short_date(until)})
    return held.row


def delete_resolution_duty(*, number: str, duty: UUID, by: Viewer, now: datetime, key: str = "") -> Resolution:
    """Delete a wrongly entered duty from a resolution that is not yet posted."""
    with resolution_transaction(number, by=by, now=now, key=key) as held:
        if not held.is_replay:
            known = held.state.duties.get(str(duty))
            held.apply_entry("duty_struck", {"duty": str(duty), "what": known.what if known else ""})
    return held.row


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
    place = clean_required_line(where, LONGEST_WHERE, _("请填写张贴位置。"))
    hung = posted_at or now
    with resolution_transaction(number, by=by, now=now, key=key) as held:
        if held.is_replay:
            return held.row
        meeting, room = room_rules.compute_meeting_and_room_states(load_thread_entries(held.row.meeting.thread))
        moved = room.motions[held.state.motion]
        procedure = vote_counts.get_meeting_procedure(meeting)
        require_no_blocking_violations(list_meeting_action_violations(procedure, meeting, "post_resolution", hung))
        if doubt := vote_counts.find_reason_vote_is_invalid(meeting, moved):
            raise Refusal(_("本次表决须重新进行：%(why)s") % {"why": doubt})
        if left := len(room.list_unanswered_opinions(moved.item)) + _count_unanswered_opinions_elsewhere(held):
            raise Refusal(_("还有 %(n)s 条意见未答复，请逐条填写处理结果和理由。") % {"n": left})
        until = compute_resolution_posting_end(procedure, hung)
        shown = _store_posting_photo(held, photo, now) if photo else ""
        held.apply_entry(
            "resolution_posted",
            {"where": place, "posted_at": hung.isoformat(), "until": until.isoformat(), "photo": shown},
        )
        postpone_duties_due_too_early(held, until)
        notifying.notify_resolution_posted(held)
    return held.row


def _count_unanswered_opinions_elsewhere(held: ResolutionTransaction) -> int:
    """Count the unanswered opinions on a resolution's matters at other meetings, such as an earlier hearing."""
    here = AgendaItem.objects.filter(meeting=OuterRef("meeting"), order=OuterRef("order"), about__in=held.state.matters)
    return Opinion.objects.filter(Exists(here), answer="").exclude(meeting=held.row.meeting).count()


def _store_posting_photo(held: ResolutionTransaction, photo: bytes, now: datetime) -> str:
    return create_attachment(held.row.thread, photo, role="posted", audience=Attachment.PUBLIC, now=now).sha256


def postpone_duties_due_too_early(held: ResolutionTransaction, first: date) -> None:
    """Postpone duties due before a resolution takes effect, keeping the days each had after the notice period."""
    for name, duty in held.state.duties.items():
        if duty.due < first:
            due = first + max(duty.due - (held.state.posted_until or first), timedelta())
            held.apply_entry(
                "duty_put_off", {"duty": name, "what": duty.what, "was": duty.due.isoformat(), "due": due.isoformat()}
            )


def put_resolution_in_force(*, number: str, by: Viewer, now: datetime, key: str = "") -> Resolution:
    """Put a resolution in force after its notice period; its duties become commitments on their matters."""
    with resolution_transaction(number, by=by, now=now, key=key) as held:
        if held.is_replay:
            return held.row
        held.apply_entry("resolution_in_force", {})
        meeting, room = room_rules.compute_meeting_and_room_states(load_thread_entries(held.row.meeting.thread))
        if doubt := vote_counts.find_reason_vote_is_invalid(meeting, room.motions[held.state.motion]):
            raise Refusal(_("本次表决须重新进行：%(why)s") % {"why": doubt})
        postpone_duties_due_too_early(held, to_local_date(now))
        save_resolution_rows(held)
        for name, duty in held.state.duties.items():
            if duty.number:
                publish_event(
                    ResolutionInForce(
                        number=number,
                        duty=name,
                        matter=duty.number,
                        unit=duty.owner,
                        what=duty.what,
                        due=duty.due,
                        by=by.ref,
                        at=now,
                    )
                )
        # A matter that is no longer in progress takes no commitment; its duty then stands alone.
        promised = {said.payload["id"] for _thread, said in held.writer.pending if said.verb == "promised"}
        for name, duty in held.state.duties.items():
            if duty.number and name not in promised:
                held.apply_entry("duty_detached", {"duty": name, "what": duty.what})
        state = held.state
        item = room.motions[held.state.motion].item
        publish_event(
            ResolutionTookEffect(number, state.meeting, item, tuple(state.matters), state.passed_at, now, state.text)
        )
        notifying.notify_resolution_in_force(held)
    return held.row


def record_duty_done(*, number: str, duty: UUID, text: str, by: Viewer, now: datetime, key: str = "") -> Resolution:
    """Record how a duty that belongs to no matter was completed; the duty's unit may report this itself."""
    said = clean_long_text(text, 2000)
    with resolution_transaction(number, by=by, now=now, key=key, check_permission=False) as held:
        if not gate.filter_visible(held.row.duties.filter(uuid=duty), by, "report").exists():
            require_permission_at(by, "meeting.call", held.row.place_path)
        if not held.is_replay:
            held.apply_entry("duty_done", {"duty": str(duty), "text": said})
            Duty.objects.filter(uuid=duty).update(done_text=said)
            notifying.notify_duty_done(held, str(duty), said)
    return held.row


def revoke_resolution(*, number: str, reason: str, by: Viewer, now: datetime, key: str = "") -> Resolution:
    """Revoke a resolution, which ends its open commitments and answers its open objections."""
    said = clean_long_text(reason, 2000)
    with resolution_transaction(number, by=by, now=now, key=key) as held:
        if not held.is_replay:
            held.apply_entry("resolution_revoked", {"reason": said})
            matters = () if held.state.in_force_at else tuple(held.state.matters)
            publish_event(
                ResolutionRevoked(number, tuple(held.state.duties), by.ref, now, held.state.meeting, matters, said)
            )
            notifying.notify_resolution_revoked(held, matters)
    return held.row
