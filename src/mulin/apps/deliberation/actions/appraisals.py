"""Appraisals: at an appraisal meeting, the people concerned rate how a resolution's duty was carried out."""

from __future__ import annotations

from datetime import datetime
from uuid import UUID

from django.utils.translation import gettext as _

from mulin.apps.deliberation.actions.room_transaction import RoomTransaction, room_transaction
from mulin.apps.deliberation.models import Appraisal, Duty
from mulin.core.access.queries import list_employing_units, list_login_actor_references
from mulin.core.access.second_person import require_second_person
from mulin.core.dates import to_local_date
from mulin.core.events import CommitmentAppraised, publish_event
from mulin.core.gate import Viewer
from mulin.core.meetings.models import Attendance
from mulin.core.meetings.queries.name_matching import list_logins_named_like_attendee
from mulin.core.people.models import Person
from mulin.core.records.writing import load_thread_entries
from mulin.core.refusals import Refusal


def _require_impartial_appraisal(duty: Duty, seat: Attendance, by: Viewer) -> None:
    """Refuse a duty's appraisal if appraiser or recorder belongs to the responsible unit or reported it done."""
    entries = load_thread_entries(duty.resolution.thread)
    owner_uuid = str(duty.owner.uuid)
    reporters = {
        entry.actor for entry in entries if entry.verb == "duty_done" and entry.payload["duty"] == str(duty.uuid)
    }
    require_second_person(
        by,
        "meeting.call",
        seat.meeting.place_path,
        is_barred=lambda viewer: owner_uuid in viewer.groups or viewer.ref in reporters,
        why=_("承办单位不能评价，也不能代他人登记评价。"),
    )

    passed_on = to_local_date(duty.resolution.passed_at)
    people = [seat.person] if seat.person else []
    represented_unit = seat.office.group if seat.office else seat.unit
    belongs_to_owner = represented_unit == duty.owner or owner_uuid in list_employing_units(people, since=passed_on)
    message = _("此人在承办单位工作，或曾代该单位登记答复，不能参加评议。")
    if belongs_to_owner:
        raise Refusal(message)

    appraiser_logins = list_login_actor_references(people) | list_logins_named_like_attendee(seat)
    if reporters & appraiser_logins:
        raise Refusal(message)


def _publish_appraisal(room: RoomTransaction, appraisal: Appraisal, person: Person | None) -> None:
    """Let the voice app refuse a recorder who answered the matter, and count the rating of a `person` who raised it."""
    if not appraisal.number:
        return

    by = room.writer.by
    publish_event(
        CommitmentAppraised(
            meeting=room.thread.number,
            number=appraisal.number,
            person=str(person.uuid) if person else "",
            heard=appraisal.heard,
            solved=appraisal.solved,
            satisfied=appraisal.satisfied,
            by=by.ref,
            groups=tuple(sorted(by.groups)),
            at=room.writer.now,
            logins=tuple(sorted(list_logins_named_like_attendee(appraisal.seat))),
        )
    )


def record_duty_appraisal(
    *,
    number: str,
    item: int,
    seat: UUID,
    duty: UUID,
    heard: bool,
    solved: bool,
    satisfied: int,
    by: Viewer,
    now: datetime,
    act: UUID | None = None,
    at: datetime | None = None,
) -> Appraisal:
    """Record how the attendee in `seat` rates a resolution's duty, at the meeting with this `number`.

    `act` is the uuid of the submission, by which a repeated one is recognised. `at` is when the rating was given in
    the room, if that was not `now`. Applying the entry creates the `Appraisal` row, with `room.act` as its uuid.
    """
    with room_transaction(number, by=by, now=now, act=act, at=at) as room:
        if room.is_replay:
            return room.get_row(Appraisal, room.act)

        appraised_duty = Duty.objects.select_related("resolution__thread", "owner").filter(uuid=duty).first()
        if appraised_duty is None:
            raise Refusal(_("该项承诺不存在。"))

        matter_number = appraised_duty.number  # "" if the duty is about no matter
        room.apply_entry(
            "appraised",
            {
                "item": item,
                "seat": str(seat),
                "duty": str(duty),
                "number": matter_number,
                "heard": heard,
                "solved": solved,
                "satisfied": satisfied,
            },
        )
        # The seat is read from the row just written; a refusal here rolls the entry back.
        appraisal = room.get_row(Appraisal, room.act)
        _require_impartial_appraisal(appraised_duty, appraisal.seat, by)
        _publish_appraisal(room, appraisal, appraisal.seat.person)
        return appraisal


def correct_duty_appraisal(
    *, number: str, appraisal: UUID, heard: bool, solved: bool, satisfied: int, by: Viewer, now: datetime
) -> None:
    """Correct a mistyped appraisal, or remove it with the grade 0. A requester's verdict on her matter is untouched."""
    with room_transaction(number, by=by, now=now) as room:
        mistyped = room.meeting_transaction.meeting.appraisals.filter(uuid=appraisal).first()
        if mistyped is None:
            raise Refusal(_("该评议记录不存在。"))

        _require_impartial_appraisal(Duty.objects.get(uuid=mistyped.duty), mistyped.seat, by)
        _publish_appraisal(room, mistyped, person=None)
        payload = {"appraisal": str(appraisal), "heard": heard, "solved": solved, "satisfied": satisfied}
        room.apply_entry("appraisal_corrected", payload)
