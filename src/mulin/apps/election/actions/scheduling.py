"""Actions that open, reschedule and cancel an election and record its posted notices."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, datetime
from typing import Any

from django.utils import translation
from django.utils.translation import gettext as _

from mulin.apps.election.actions.date_notices import get_election_time_and_room, notify_election_date_change
from mulin.apps.election.actions.election_transaction import (
    ElectionTransaction,
    Step,
    build_election_column_values,
    election_transaction,
)
from mulin.apps.election.actions.voters import describe_voter_ineligibility, find_already_registered_voters
from mulin.apps.election.models import Election, Voter
from mulin.apps.election.policies import ENDED_PHASES, RUN_PERMISSION, list_candidacies_forcing_recusal
from mulin.apps.election.rules import preparation
from mulin.apps.election.rules.defaults import ElectionRules
from mulin.core.dates import to_local_date
from mulin.core.events import MeetingCalled
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.groups.models import Group, GroupKind
from mulin.core.groups.office_holders import list_serving_members
from mulin.core.groups.queries import filter_memberships_on
from mulin.core.meetings import actions as meetings
from mulin.core.meetings import rules as meeting_rules
from mulin.core.meetings.actions.scheduling import clean_required_line
from mulin.core.meetings.models import Capacity, Meeting
from mulin.core.meetings.queries import HELD_STATES
from mulin.core.meetings.queries.procedures import get_rules_in_force
from mulin.core.meetings.rooms import require_room_open
from mulin.core.notifications import appointments, private_notices
from mulin.core.people.models import Person
from mulin.core.places.permission import require_permission_at
from mulin.core.places.queries import find_community_of_path
from mulin.core.records import idempotency
from mulin.core.records.attachments import BadFile, create_attachment
from mulin.core.records.locking import lock_row
from mulin.core.records.models import Attachment
from mulin.core.records.writing import write_to_register
from mulin.core.refusals import Refusal, require

_MAX_DAYS_FROM_TODAY = 366
_MAX_ROOM_LENGTH = 80
_MAX_LINE_LENGTH = 200  # of a reason, or of where a notice hangs


def _clean_election_date_and_venue(starts_at: datetime, room: str, place_path: str, now: datetime) -> dict[str, str]:
    require(abs((starts_at - now).days) <= _MAX_DAYS_FROM_TODAY, _("选举日须在今天前后一年以内，请核对年份。"))
    room_name = clean_required_line(room, _MAX_ROOM_LENGTH, _("请填写投票地点。"))
    if starts_at > now:
        require_room_open(room_name, place_path, to_local_date(starts_at))
    return {"starts_at": starts_at.isoformat(), "room": room_name}


def _list_representatives(
    locked: ElectionTransaction, previous_meeting: Meeting | None
) -> list[tuple[Person | None, str]]:
    """Return the record, if any, and the name of each representative of the last meeting, else of their group."""
    if previous_meeting:
        roll = previous_meeting.roll.filter(capacity=Capacity.REPRESENTATIVE)
        return [(roll_entry.person, roll_entry.name) for roll_entry in roll]

    members = list_serving_members(GroupKind.DELEGATES, locked.row.place.path, locked.state.day)
    return [(member.person, member.name) for member in members]


def _convene_representatives(locked: ElectionTransaction, now: datetime) -> None:
    """Call the representatives' meeting, inviting those of this election's last meeting, else their group."""
    election = locked.row
    previous_meeting = election.meeting
    by = locked.convenor

    meeting = meetings.create_meeting(
        title=election.thread.title,
        place=election.place,
        procedure="delegates",
        convenor=election.group,
        by=by,
        now=now,
    )
    number = meeting.thread.number
    meetings.add_agenda_item(
        number=number, title="选举新一届居委会", about=locked.number, purpose="hear", by=by, now=now
    )
    meetings.call_meeting(number=number, starts_at=election.starts_at, room=election.room, by=by, now=now)

    representatives = _list_representatives(locked, previous_meeting)
    listed_person_ids = set(meeting.roll.exclude(person=None).values_list("person", flat=True))
    lines = []
    for person, name in representatives:
        if person and (person.left_on or person.pk in listed_person_ids):
            continue
        lines.append(meetings.NewRollLine(Capacity.REPRESENTATIVE, person, name=name, of_age=True))
    if lines:
        meetings.add_to_meeting_roll(number=number, lines=lines, by=by, now=now)

    election.meeting = meeting
    election.save(update_fields=["meeting"])


def _register_party_members_as_voters(locked: ElectionTransaction) -> None:
    """Start a party election's voter register with the adults who belong to the branch on election day."""
    day = locked.state.day
    memberships = filter_memberships_on(locked.row.group.memberships.all(), day)
    people = dict.fromkeys(membership.person for membership in memberships.select_related("person").order_by("pk"))
    already_registered = find_already_registered_voters(locked, list(people))

    Voter.objects.bulk_create(
        Voter(election=locked.row, person=person, name=person.name, ground=Voter.Ground.MEMBER)
        for person in people
        if person.pk not in already_registered and not describe_voter_ineligibility(person, day, of_age=True)
    )


def open_election(
    *,
    group: Group,
    code: str,
    starts_at: datetime,
    room: str,
    deputies: int,
    members: int,
    by: Viewer,
    now: datetime,
    further_steps: Sequence[Step] = (),
    key: str = "",
) -> Election:
    """Open the election of a group's head, deputies and members, with a meeting if representatives elect."""
    require_permission_at(by, RUN_PERMISSION, group.place_path)
    place = find_community_of_path(group.place_path)
    community_path = place.path if place else ""
    rules: ElectionRules = get_rules_in_force(code, to_local_date(starts_at), community_path)
    # `rules.body` is the kind of group that the rules are for: a committee or a Party branch.
    fits_group = rules.body == group.kind and not group.ended_on
    if place is None or not fits_group or rules.held_in not in {"", place.kind}:  # "" is any kind of place
        raise Refusal(_("%(group)s不适用“%(rules)s”。") % {"group": group.title, "rules": rules.name})

    payload: dict[str, Any] = {"rules": rules.facts(), "seats": {"head": 1, "deputy": deputies, "member": members}}
    payload |= _clean_election_date_and_venue(starts_at, room, place.path, now)
    # Under some rules, voters first recommend candidates in a round that elects nobody. "blank_lines" lets that round
    # be held without printed names, as voters can write names in.
    if rules.recommends:
        payload["blank_lines"] = True

    state = preparation.build_initial_election_state(payload)
    with write_to_register(by=by, now=now) as writer:
        if (earlier_number := idempotency.claim_form_token(key, now=now)) is not None:
            return Election.objects.get(thread__number=earlier_number)

        # The group's lock keeps two requests from both passing the check for a running election.
        lock_row(Group, pk=group.pk)
        if running_election := Election.objects.filter(group=group).exclude(phase__in=ENDED_PHASES).first():
            raise Refusal(
                _("%(title)s正在进行中：%(number)s。")
                % {"title": running_election, "number": running_election.thread.number}
            )

        election = Election(place=place, group=group, **build_election_column_values(state))
        with translation.override("zh-hans"):
            title = str(election)

        election.thread = writer.open_thread(
            kind="election",
            place_code=place.code,
            place_path=place.path,
            state=election.phase,
            year=to_local_date(now).year,
            title=title,
            public=True,
        )
        election.save()
        writer.add_entry(election.thread, "election_opened", {**payload, "group": str(group.uuid)})
        locked = ElectionTransaction(writer, state, election)

        if rules.in_hall:  # everybody votes in one room, into one box
            election.boxes.create(order=1, name="会场票箱")
            locked.apply_entry("box_added", {"box": 1, "mobile": False})
        if rules.by_meeting:
            _convene_representatives(locked, now)
        if rules.party:
            _register_party_members_as_voters(locked)

        for step in further_steps:
            step(number=locked.number, by=by, now=now)
        idempotency.store_form_token_result(key, locked.number)

    return election


def take_steps_together(*, number: str, steps: Sequence[Step], by: Viewer, now: datetime, key: str = "") -> None:
    """Take several steps of an election in order, all or none."""
    with election_transaction(number, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        for step in steps:
            step(number=number, by=by, now=now)


def _record_and_announce_election_move(locked: ElectionTransaction, payload: dict[str, str]) -> None:
    old_slot = get_election_time_and_room(locked)
    locked.apply_entry("election_moved", payload)
    notify_election_date_change(locked, old_slot, get_election_time_and_room(locked))


def reschedule_election(
    *, number: str, starts_at: datetime, room: str, by: Viewer, now: datetime, key: str = ""
) -> None:
    """Change an election's time or room; its meeting moves too, or is called anew if already over."""
    with election_transaction(number, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        payload = _clean_election_date_and_venue(starts_at, room, locked.row.place.path, now)
        _record_and_announce_election_move(locked, payload)

        meeting = locked.row.meeting
        if meeting is None:
            return

        if meeting.state in (*HELD_STATES, Meeting.State.CANCELLED):
            _convene_representatives(locked, now)
        else:
            meetings.call_meeting(
                number=meeting.thread.number,
                starts_at=starts_at,
                room=room,
                notice=meeting.notice,
                by=locked.convenor,
                now=now,
            )


def on_meeting_called(event: MeetingCalled) -> None:
    """Move an election along when its meeting gets another time or room."""
    election = Election.objects.filter(meeting__thread__number=event.meeting).exclude(phase__in=ENDED_PHASES).first()
    if election is None or election.meeting is None:
        return

    with election_transaction(election.thread.number, by=SYSTEM, now=event.at) as locked:
        # The meeting's columns are not written yet, so its room is read from the entries.
        meeting_state = meeting_rules.replay_meeting_entries(locked.writer.list_thread_entries(election.meeting.thread))
        if meeting_state and (locked.state.starts_at, locked.state.room) != (event.starts_at, meeting_state.room):
            _record_and_announce_election_move(
                locked, {"starts_at": event.starts_at.isoformat(), "room": meeting_state.room}
            )


def require_organiser_not_candidate(meeting: Meeting, by: Viewer) -> None:
    """Keep a candidate's household from running the election's meeting, whose list and sign-in decide who votes."""
    for election_id in Election.objects.filter(meeting=meeting).values_list("pk", flat=True):
        must_recuse = list_candidacies_forcing_recusal(by).filter(election=election_id).exists()
        require(not must_recuse, _("您或同住人员是候选人，本次选举须由街道办或其他工作人员办理。"))


def cancel_election(*, number: str, reason: str, by: Viewer, now: datetime, key: str = "") -> None:
    """Cancel an election, and its meeting too if that has not begun and has no other agenda item."""
    with election_transaction(number, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        cleaned_reason = clean_required_line(reason, _MAX_LINE_LENGTH, _("请填写取消原因。"))
        locked.apply_entry("election_cancelled", {"reason": cleaned_reason})

        # Nominations, proxies and the mobile box end with the election.
        private_notices.cancel_pending_private_notices([number], now=now)
        recorded_reason = locked.state.cancelled
        if locked.state.starts_at > now:  # tell the candidates, and the voters with a proxy or a mobile box
            old_slot = get_election_time_and_room(locked)
            notify_election_date_change(locked, before=old_slot, after=None, reason=recorded_reason)
        else:  # there is no appointment left to call off, so only the candidates are told
            appointments.cancel_pending_date_messages([number], now=now)
            remaining_candidates = locked.standing
            locked.notify_people(remaining_candidates, f"已取消：{recorded_reason}")

        meeting = locked.row.meeting
        if meeting and meeting.state == Meeting.State.NOTICED and meeting.agenda.count() == 1:
            meetings.cancel_meeting(number=meeting.thread.number, reason=reason, by=locked.convenor, now=now)


def record_posted_notice(
    locked: ElectionTransaction, kind: str, on: date, typed_location: str, photo: bytes | None
) -> None:
    """Write the entry for one posted notice of a locked election, storing its photo if given."""
    location = clean_required_line(typed_location, _MAX_LINE_LENGTH, _("请填写张贴位置。"))
    sha256 = ""
    if photo:
        # The photo of a notice that names people is kept off the public web.
        audience = Attachment.STAFF if kind in preparation.NOTICES_NAMING_VOTERS else Attachment.PUBLIC
        try:
            sha256 = create_attachment(
                locked.row.thread, photo, role="notice", audience=audience, now=locked.writer.now
            ).sha256
        except BadFile as error:
            raise Refusal(str(error)) from error

    payload: dict[str, Any] = {"kind": kind, "on": on.isoformat(), "where": location, "photo": sha256}
    if kind == "list":
        entitled_count, _present_count = locked.headcount
        payload["listed"] = entitled_count
    locked.apply_entry("notice_hung", payload)


def post_election_notices(
    *,
    number: str,
    kind: str,
    on: date,
    where: str,
    by: Viewer,
    now: datetime,
    photo: bytes | None = None,
    also: Sequence[str] = (),
    key: str = "",
) -> None:
    """Record where and when an election notice was posted, along with any notices posted with it."""
    with election_transaction(number, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        kinds = list(dict.fromkeys([kind, *also]))
        # One photo shows them all, so it goes with a notice that keeps it off the web, if there is one.
        kind_with_photo = next((other for other in kinds if other in preparation.NOTICES_NAMING_VOTERS), kind)
        for notice_kind in kinds:
            notice_photo = photo if notice_kind == kind_with_photo else None
            record_posted_notice(locked, notice_kind, on, where, notice_photo)
