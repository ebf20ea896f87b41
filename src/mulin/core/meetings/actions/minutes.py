"""Actions on a meeting's minutes: posting, correcting, objecting, confirming and annotating."""

from __future__ import annotations

import uuid
from collections.abc import Sequence
from datetime import date, datetime

from django.utils.translation import gettext as _

from mulin.core.events import MinutesConfirmed, publish_event
from mulin.core.gate import Viewer
from mulin.core.meetings import rules
from mulin.core.meetings.actions.scheduling import clean_long_text
from mulin.core.meetings.actions.transition import MeetingTransaction, meeting_transaction
from mulin.core.meetings.models import Attendance, Minutes, Objection
from mulin.core.meetings.projection import hash_minutes_text
from mulin.core.meetings.queries.name_matching import list_meeting_sign_ins_of_logins
from mulin.core.records.act_days import build_day_fact
from mulin.core.records.sealed_texts import store_sealed_text
from mulin.core.refusals import Changed, Refusal

LONGEST_MINUTES = 60_000
LONGEST_OBJECTION = 4000


def post_minutes(
    *, number: str, text: str, by: Viewer, now: datetime, based_on: int | None = None, key: str = ""
) -> Minutes:
    """Publish a meeting's minutes; a new version supersedes the last, which stays readable.

    If the text equals that of the last version, that version is returned, so a form that is sent twice counts once.
    Confirmed minutes are final, so then even the same text goes on to `apply_entry`, which refuses it.

    Raises
    ------
    Changed
        Somebody posted another version after `based_on`, the version this one was written from.
    """
    clean_text = clean_long_text(text, LONGEST_MINUTES)
    if not clean_text:
        raise Refusal(_("请填写会议纪要。"))

    sha256 = hash_minutes_text(clean_text)
    with meeting_transaction(number, by=by, now=now, key=key) as locked:
        posted_minutes = locked.state.minutes
        last_version = posted_minutes.version if posted_minutes else 0
        is_unchanged = posted_minutes and posted_minutes.sha256 == sha256 and not locked.state.confirmed_at
        if locked.is_replay or is_unchanged:
            return Minutes.objects.get(meeting=locked.meeting, version=last_version)
        if based_on is not None and based_on != last_version:
            raise Changed(_("纪要已被他人修改。您填写的内容已保留，请对照最新内容后重新保存。"))

        locked.apply_entry("minutes_posted", {"version": last_version + 1, "sha256": sha256})
        return Minutes.objects.create(meeting=locked.meeting, version=last_version + 1, text=clean_text, posted_at=now)


def object_to_minutes(
    *, number: str, seat: uuid.UUID, text: str, by: Viewer, now: datetime, on: date | None = None, key: str = ""
) -> Objection:
    """Record an attendee's objection to the minutes; it stays attached to them."""
    clean_text = clean_long_text(text, LONGEST_OBJECTION)
    if not clean_text:
        raise Refusal(_("请填写具体内容。"))

    with meeting_transaction(number, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return Objection.objects.filter(meeting=locked.meeting, seat__uuid=seat).latest("pk")

        sealed_text, seal = store_sealed_text(clean_text)
        objection_uuid = uuid.uuid4()
        state = locked.apply_entry(
            "minutes_objected",
            {"objection": str(objection_uuid), "seat": str(seat), "text": seal, **build_day_fact(on, now)},
        )
        assert state.minutes is not None  # noqa: S101  the rules refuse an objection while there are no minutes
        return Objection.objects.create(
            uuid=objection_uuid,
            meeting=locked.meeting,
            seat=Attendance.objects.get(meeting=locked.meeting, uuid=seat),
            version=state.minutes.version,
            text=sealed_text,
            at=state.minutes.objections[str(objection_uuid)].at,
        )


def _require_valid_signatures(locked: MeetingTransaction, signed: set[str], refused: set[str]) -> None:
    """Require signatures from attendees, at least one of whom did not write the minutes.

    `apply_entry` runs its rules again whenever a meeting's state is rebuilt from its entries (`locked.lines`). Earlier
    releases confirmed minutes without signatures, and those entries must stay valid, so this check is kept apart.
    """
    if not signed:
        raise Refusal(_("请勾选已在纪要上签字的人员，无人签字不能确认。"))
    if not (signed | refused).issubset(locked.state.attendees):
        raise Refusal(_("只有本人到会才能签字。委托他人参会或只参加了改期前会议的人员不能签字。"))

    author_refs = {entry.actor for entry in locked.lines if entry.verb == "minutes_posted"}
    author_seats = list_meeting_sign_ins_of_logins(locked.meeting, author_refs)
    if signed.issubset(author_seats):
        raise Refusal(_("不能仅由纪要撰写人签字，还需至少一名到会人员核对签字。"))


def confirm_minutes(
    *,
    number: str,
    by: Viewer,
    now: datetime,
    version: int,
    signed: Sequence[uuid.UUID] = (),
    refused: Sequence[uuid.UUID] = (),
    on: date | None = None,
    key: str = "",
) -> rules.MeetingState:
    """Confirm the minutes by their SHA-256, which makes them final; `signed` and `refused` are seat uuids."""
    with meeting_transaction(number, by=by, now=now, key=key) as locked:
        if not locked.is_replay:
            sha256 = locked.state.minutes.sha256 if locked.state.minutes else ""
            payload = {
                "version": version,
                "sha256": sha256,
                "signed": sorted(str(seat) for seat in signed),
                "refused": sorted(str(seat) for seat in refused),
                **build_day_fact(on, now),
            }
            locked.apply_entry("minutes_confirmed", payload)
            # The entry's own refusals, such as an outdated version, come first. A refusal here rolls the entry back.
            _require_valid_signatures(locked, set(map(str, signed)), set(map(str, refused)))
            publish_event(MinutesConfirmed(number, sha256, now))

        return locked.state


def annotate_minutes(*, number: str, text: str, by: Viewer, now: datetime, key: str = "") -> rules.MeetingState:
    """Add a public note, which should name nobody, to confirmed minutes."""
    with meeting_transaction(number, by=by, now=now, key=key) as locked:
        if not locked.is_replay:
            locked.apply_entry("annotated", {"text": clean_long_text(text, LONGEST_OBJECTION)})
        return locked.state
