"""Requesting, creating and calling a meeting, and adding items to its agenda."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from django.http import Http404
from django.utils.translation import gettext as _

from mulin.core.dates import to_local_date
from mulin.core.events import MeetingCalled, MeetingWanted, publish_event
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.groups.models import Group, GroupKind
from mulin.core.meetings import drafts, rooms
from mulin.core.meetings.actions import eligibility
from mulin.core.meetings.actions.convening import (
    CallDetails,
    build_convening_details_payload,
    find_applicable_procedure,
    invite_residents_committee,
    require_valid_place_and_convenor,
)
from mulin.core.meetings.actions.deadlines import compute_meeting_papers_deadline
from mulin.core.meetings.actions.transition import MeetingTransaction, meeting_transaction, write_first_meeting_entry
from mulin.core.meetings.models import AgendaItem, Answer, Invitation, Meeting
from mulin.core.meetings.queries.procedures import get_procedure_in_force
from mulin.core.meetings.rules import MeetingPhase, MeetingState, Procedure
from mulin.core.meetings.rules.powers import detect_agenda_category_in_title
from mulin.core.places.models import Place
from mulin.core.places.normalization import collapse_whitespace
from mulin.core.places.optimistic_locking import compute_row_fingerprint
from mulin.core.places.permission import require_permission_at
from mulin.core.places.queries import find_community_of_path
from mulin.core.records import idempotency
from mulin.core.records.models import Thread
from mulin.core.records.numbering import parse_register_number
from mulin.core.records.writing import RegisterWriter, write_to_register
from mulin.core.refusals import Changed, Refusal, require_max_length

LONGEST_TITLE = 120
LONGEST_ROOM = 80
LONGEST_TEXT = 20_000
_LONGEST_NOTICE = 2000
ACCEPTING_ANSWERS = (Answer.COMES, Answer.SENDS)
VERSIONED_FIELDS = ("kind", "title", "room", "starts_at", "convenor_id", "notice", "state")


def clean_required_line(text: str, max_length: int, missing_message: str) -> str:
    """Collapse the whitespace of a one-line input; refuse it if it is empty or too long."""
    line = collapse_whitespace(text)
    if not line:
        raise Refusal(missing_message)
    return require_max_length(line, max_length)


def clean_long_text(text: str, max_length: int = LONGEST_TEXT) -> str:
    """Normalise the line ends of a long text and drop unstorable characters; refuse it if too long."""
    stripped_text = text.replace("\x00", "").replace("\r\n", "\n").strip()
    storable_text = stripped_text.encode("utf-8", "ignore").decode("utf-8")  # drops lone surrogates
    return require_max_length(storable_text, max_length)


def create_meeting_with_thread(
    writer: RegisterWriter,
    *,
    kind: str,
    title: str,
    place: Place,
    convenor: Group | None,
    procedure: Procedure | None = None,
    public: bool = True,
) -> MeetingTransaction:
    """Create a meeting that has no date yet, with its thread and first entry."""
    if kind not in Meeting.Kind.values:
        raise Refusal(_("请选择会议类别。"))

    thread = writer.open_thread(
        kind="meeting",
        place_code=place.code,
        place_path=place.path,
        state=MeetingPhase.WANTED.value,
        year=to_local_date(writer.now).year,
        title=title,
        holder=convenor.name if convenor else "",
        holder_ref=str(convenor.uuid) if convenor else "",
        public=public,
    )

    payload = {
        "kind": kind,
        "title": title,
        "place": place.path,
        "convenor": str(convenor.uuid) if convenor else "",
        "procedure": procedure.facts() if procedure else None,
    }

    # The first entry is checked and written before the row exists; the row only mirrors the entries.
    state = write_first_meeting_entry(writer, thread, payload)
    meeting = Meeting.objects.create(
        thread=thread,
        kind=kind,
        title=title,
        place=place,
        place_path=place.path,
        convenor=convenor,
        state=state.phase,
        procedure=procedure.version if procedure else "",
    )
    return MeetingTransaction(writer, state, meeting)


def infer_agenda_item_category(title: str, about: str, kind: str) -> str:
    """Return an agenda item's topic category: that of the draft it is about, else the one its title names."""
    draft = drafts.find_undecided_draft(kind, about)
    return draft.subject if draft else detect_agenda_category_in_title(title, kind)


def _append_agenda_item(locked: MeetingTransaction, title: str, about: str, purpose: str = "") -> AgendaItem:
    order = locked.state.next_order
    locked.apply_entry(
        "item_added",
        {
            "order": order,
            "title": title,
            "about": about,
            "purpose": purpose or _get_default_agenda_item_purpose(locked.state.procedure),
            "subject": infer_agenda_item_category(title, about, locked.state.kind),
        },
    )
    return AgendaItem.objects.get(meeting=locked.meeting, order=order)


def _get_default_agenda_item_purpose(procedure: Procedure | None) -> str:
    """Return the purpose of an agenda item for which none was chosen: evaluate, decide or hear."""
    if procedure is None:
        return ""
    if procedure.phase == "appraise":
        return "evaluate"
    return "decide" if procedure.majority else "hear"


def _get_community(path: str) -> Place:
    place = find_community_of_path(path)
    if place is None:
        raise Refusal(_("该地点不存在。"))
    return place


def find_pending_meeting(number: str, *, besides: Meeting | None = None, kind: str = "") -> Meeting | None:
    """Find an upcoming meeting, other than `besides`, with an undecided item about a register number."""
    items = AgendaItem.objects.filter(
        about=number, disposition="", meeting__state__in=[Meeting.State.WANTED, Meeting.State.NOTICED]
    )
    if kind:
        items = items.filter(meeting__kind=kind)
    if besides:
        items = items.exclude(meeting=besides.pk)

    item = items.select_related("meeting__thread").order_by("pk").first()
    return item.meeting if item else None


def request_meeting(
    *, number: str, title: str, place_path: str, now: datetime, by: Viewer = SYSTEM, besides: Meeting | None = None
) -> Meeting:
    """Request a council meeting about a thread, or return the meeting that already has it on its agenda.

    The sub-district office is the convenor. `besides` is a meeting that is ending without having decided.
    """
    with write_to_register(by=by, now=now) as writer:
        pending_meeting = find_pending_meeting(number, besides=besides)
        if pending_meeting is not None:
            return pending_meeting

        place = _get_community(place_path)
        office = Group.objects.filter(kind=GroupKind.OFFICE, ended_on=None).order_by("pk").first()
        short_title = collapse_whitespace(title)[: LONGEST_TITLE - 3] or number  # leaves room for the prefix
        locked = create_meeting_with_thread(
            writer, kind=Meeting.Kind.COUNCIL, title=_("商议：%s") % short_title, place=place, convenor=office
        )
        _append_agenda_item(locked, short_title, number)

    return locked.meeting


def request_meeting_on_escalation(event: MeetingWanted) -> None:
    """Request a meeting, in the same transaction, for a matter escalated to the highest level."""
    request_meeting(number=event.number, title=event.title, place_path=event.place_path, now=event.at)


def create_meeting(
    *,
    title: str,
    place: Place,
    by: Viewer,
    now: datetime,
    kind: str = "",
    procedure: str = "",
    convenor: Group | None = None,
    key: str = "",
) -> Meeting:
    """Create a meeting directly, not for an escalated matter; `call_meeting` then sets its time and room.

    `procedure` is the code of the meeting's rules of procedure, which also set its kind; empty means none.
    """
    require_permission_at(by, "meeting.call", place.path)
    if _get_community(place.path).pk != place.pk:
        raise Refusal(_("会议只能由社区、村或街道召开。"))

    clean_title = clean_required_line(title, LONGEST_TITLE, _("请填写会议名称。"))
    applicable_procedure = get_procedure_in_force(procedure, to_local_date(now), place.path) if procedure else None
    require_valid_place_and_convenor(applicable_procedure, convenor, place)

    with write_to_register(by=by, now=now) as writer:
        earlier_number = idempotency.claim_form_token(key, now=now)
        if earlier_number is not None:
            return Meeting.objects.select_related("thread").get(thread__number=earlier_number)

        kind = applicable_procedure.kind if applicable_procedure else kind
        locked = create_meeting_with_thread(
            writer, kind=kind, title=clean_title, place=place, convenor=convenor, procedure=applicable_procedure
        )
        idempotency.store_form_token_result(key, locked.meeting.thread.number)

    return locked.meeting


def compute_meeting_version(meeting: Meeting) -> str:
    """Return a fingerprint of a meeting's editable fields, to detect concurrent edits."""
    return compute_row_fingerprint(meeting, *VERSIONED_FIELDS)


def _book_room(meeting: Meeting, room: str, starts_at: datetime, *, hours: int | None, now: datetime) -> bool:
    """Set a meeting's `facility` and `hours` without saving them, and return whether either changed."""
    old_booking = meeting.facility_id, meeting.hours
    rooms.book_meeting_room(meeting, room, starts_at, hours=hours, now=now)
    return (meeting.facility_id, meeting.hours) != old_booking


def _save_convenor_and_booking(meeting: Meeting, convenor: Group | None, *, is_booking_changed: bool) -> None:
    """Save the convenor and the room booking if they changed; `meeting_transaction` saves only the other columns."""
    old_convenor_id = meeting.convenor_id
    meeting.convenor = convenor
    if is_booking_changed or meeting.convenor_id != old_convenor_id:
        meeting.save(update_fields=["convenor", "facility", "hours"])


def call_meeting(
    *,
    number: str,
    starts_at: datetime,
    room: str,
    by: Viewer,
    now: datetime,
    convenor: Group | None = None,
    kind: str = "",
    title: str = "",
    notice: str = "",
    procedure: str | None = None,
    entitled: int | None = None,
    hours: int | None = None,
    particulars: CallDetails | None = None,
    based_on: str = "",
    key: str = "",
) -> Meeting:
    """Set a meeting's time, room, convenor and notice text; these can be changed until somebody signs in.

    After a change of day or hour the notice must be posted again, and invitees who had accepted are asked again. After
    a sitting without a quorum this calls the next sitting. A meeting entered from paper may lie in the past.

    `convenor`, `kind`, `title`, `procedure`, `entitled`, `hours` and `particulars` keep their last value if omitted.

    - `procedure` is the code of the rules of procedure, or "" for none. The version in force on the day is stored.
    - `entitled` is the number of voters where nobody is listed by name.
    - `hours` is how long the room is booked, if `room` is the name of a facility.
    - `particulars` are the details that only some procedures ask for, such as the reason for a short notice.
    - `based_on` is the `compute_meeting_version` that the user's form was filled from.
    """
    with meeting_transaction(number, by=by, now=now, key=key) as locked:
        meeting = locked.meeting
        if locked.is_replay:
            return meeting
        if based_on and compute_meeting_version(meeting) != based_on:
            raise Changed(_("该会议已被他人修改。您填写的内容已保留，请对照最新内容后重新保存。"))
        if kind and kind not in Meeting.Kind.values:
            raise Refusal(_("请选择会议类别。"))

        new_convenor = convenor or meeting.convenor
        applicable_procedure = find_applicable_procedure(locked.state, procedure, starts_at)
        require_valid_place_and_convenor(applicable_procedure, new_convenor, meeting.place)

        if applicable_procedure:
            meeting_kind = applicable_procedure.kind
        elif kind:
            meeting_kind = kind
        else:
            meeting_kind = meeting.kind

        payload: dict[str, Any] = {
            "kind": meeting_kind,
            "title": clean_required_line(title or meeting.title, LONGEST_TITLE, _("请填写会议名称。")),
            "starts_at": starts_at.isoformat(),
            "room": clean_required_line(room, LONGEST_ROOM, _("请填写会议地点。")),
            "convenor": str(new_convenor.uuid) if new_convenor else "",
            "notice": clean_long_text(notice, _LONGEST_NOTICE),
            "procedure": applicable_procedure.facts() if applicable_procedure else None,
            "entitled": locked.state.entitled if entitled is None else entitled,
            "material_by": compute_meeting_papers_deadline(applicable_procedure, starts_at),
            **build_convening_details_payload(particulars, locked.state),
        }

        if _is_rescheduled(locked.state, starts_at):
            payload |= _clear_outdated_replies(locked)

        locked.apply_entry("called", payload)
        is_booking_changed = _book_room(meeting, payload["room"], starts_at, hours=hours, now=now)

        # Bring the roll and the invitations into line with the new call.
        eligibility.sync_ex_officio_roll(locked)
        invite_residents_committee(locked)

        _save_convenor_and_booking(meeting, new_convenor, is_booking_changed=is_booking_changed)

        thread_numbers = tuple(item.about for item in locked.state.items.values() if item.about)
        publish_event(MeetingCalled(number, meeting.place_path, starts_at, thread_numbers, now))

    return meeting


def _is_rescheduled(state: MeetingState, starts_at: datetime) -> bool:
    """Return whether a meeting gets another start time than the one its invitees answered to."""
    return state.phase is MeetingPhase.INQUORATE or (state.starts_at is not None and starts_at != state.starts_at)


def _clear_outdated_replies(locked: MeetingTransaction) -> dict[str, list[str]]:
    """Clear the invitees' acceptances and remarks, which were about another date; return the entry's facts on it."""
    invited = sorted(locked.state.invited.items())
    accepted_uuids = [uuid for uuid, invitation in invited if invitation.answer in ACCEPTING_ANSWERS]
    remarked_uuids = [uuid for uuid, invitation in invited if invitation.words]
    Invitation.objects.filter(meeting=locked.meeting, uuid__in=accepted_uuids).update(answer="")
    Invitation.objects.filter(meeting=locked.meeting, uuid__in=remarked_uuids).update(words=None)

    facts = {"ask_again": accepted_uuids, "outdated_words": remarked_uuids}
    return {name: uuids for name, uuids in facts.items() if uuids}


def clean_register_number(typed_number: str) -> str:
    """Parse the register number an agenda item is about; refuse an unknown one, allow an empty one."""
    number = parse_register_number(typed_number) if typed_number.strip() else ""
    if number and not Thread.objects.filter(number=number).exists():
        raise Refusal(_("编号 %(number)s 不存在，请核对。") % {"number": number})
    return number


def add_agenda_item(
    *, number: str, title: str, by: Viewer, now: datetime, about: str = "", purpose: str = "", key: str = ""
) -> AgendaItem:
    """Add an item to a meeting's agenda, optionally about a register number; a repeated `key` adds it once.

    `purpose` is inform, hear, decide or evaluate; if empty, the procedure sets it. An item added after the
    notice was posted may be discussed but not voted on.
    """
    with meeting_transaction(number, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            last_item = locked.meeting.agenda.order_by("-order").first()
            if last_item is None:
                raise Http404
            return last_item

        clean_title = clean_required_line(title, LONGEST_TITLE, _("请填写议题。"))
        return _append_agenda_item(locked, clean_title, clean_register_number(about), purpose)
