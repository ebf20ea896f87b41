"""A meeting's roll of entitled people, and its invitations to office holders and units."""

from __future__ import annotations

import uuid
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from datetime import date, datetime, timedelta

from django.http import Http404
from django.utils.translation import gettext as _

from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.groups.models import Group, GroupKind, Office
from mulin.core.groups.queries import filter_memberships_on
from mulin.core.meetings.actions import eligibility, notifying
from mulin.core.meetings.actions.scheduling import clean_long_text
from mulin.core.meetings.actions.transition import meeting_transaction
from mulin.core.meetings.models import Capacity, Invitation, Listed, Meeting
from mulin.core.people.guests import get_or_create_guest, parse_marked_guest
from mulin.core.people.matching.lines import resolve_lines
from mulin.core.people.matching.resolver import Scope
from mulin.core.people.models import Person
from mulin.core.places.actions import clean_place_name
from mulin.core.places.normalization import build_name_key
from mulin.core.places.queries import get_current_community_path
from mulin.core.records.act_days import build_day_fact
from mulin.core.records.sealed_texts import erase_sealed_text, store_sealed_text
from mulin.core.refusals import Refusal

LONGEST_ANSWER = 1000
MOST_LINES = 2000
_LONGEST_NAME = 120


@dataclass(frozen=True)
class NewRollLine:
    """A person to add to a meeting's roll: a registered resident, or just a name.

    `affected`: the agenda affects the person. `named`: the person agreed to be named publicly.

    A worker may type 不在册 (not registered) after a name, as in 王芳（不在册）, to say that this is not the resident
    of that name. Such a person becomes a guest with the given `phone`, so that they can be notified.
    """

    capacity: str
    person: Person | None = None
    name: str = ""
    affected: bool = False
    named: bool = False
    of_age: bool = False  # the birthday was checked
    phone: str = ""


def _get_roll_display_name(typed_name: str, person: Person | None) -> str:
    """Return the name for a roll line. A guest keeps the typed one, with its 不在册, to differ from a namesake."""
    if person is None:
        return typed_name
    if person.guest and typed_name:
        return typed_name
    return person.name


def _get_or_create_roll_guest(line: NewRollLine, meeting: Meeting, by: Viewer, now: datetime) -> Person | None:
    guest = parse_marked_guest(line.name)
    if guest is None or not guest.name:
        return None
    phone = line.phone or guest.phone
    return get_or_create_guest(name=guest.name, phone=phone, place_path=meeting.place_path, by=by, now=now)


def _is_on_meeting_roll(person: Person, meeting: Meeting, unsaved_lines: Sequence[Listed]) -> bool:
    return any(line.person_id == person.pk for line in unsaved_lines) or meeting.roll.filter(person=person).exists()


class _RollTracker:
    """Who is on a roll so far, as a resident or by a typed name alone.

    A line with only a name is taken to be the first resident of that name who is added afterwards. For example, after
    the typed name 王芳, the resident 王芳 is not new, but a second resident called 王芳 is.
    """

    def __init__(self) -> None:
        self.people: set[Person] = set()
        self.name_keys: set[str] = set()  # the names of all lines
        self.name_only_keys: set[str] = set()  # the names of typed lines that no resident has been matched with yet

    def add(self, person: Person | None, name_key: str) -> bool:
        """Note one line, and return whether it stands for somebody new."""
        if person:
            matches_typed_line = name_key in self.name_only_keys
            is_new = person not in self.people and not matches_typed_line
            self.people.add(person)
            if matches_typed_line:
                self.name_only_keys.remove(name_key)
        else:
            is_new = name_key not in self.name_keys
            if is_new:
                self.name_only_keys.add(name_key)
        self.name_keys.add(name_key)
        return is_new


def _exclude_people_already_on_roll(
    meeting: Meeting, lines: Sequence[NewRollLine], by: Viewer, now: datetime
) -> Iterator[NewRollLine]:
    """Yield the people who are not on the meeting's roll yet, either as residents or by a typed name."""
    stored_lines = list(meeting.roll.select_related("person"))
    all_lines: list[NewRollLine | Listed] = [*stored_lines, *lines]
    names = [line.name for line in all_lines if not line.person]
    resolved_lines = resolve_lines(
        names, Scope(by, get_current_community_path(meeting.place_path)), on=to_local_date(meeting.starts_at or now)
    )
    people_by_name = {
        name: resolved.resolutions[0].person
        for name, resolved in zip(names, resolved_lines, strict=True)
        if len(resolved.resolutions) == 1
    }

    def identify_line(line: NewRollLine | Listed) -> tuple[Person | None, str]:
        person = line.person or people_by_name.get(line.name)  # in doubt it stays a name
        return person, build_name_key(_get_roll_display_name(line.name, person))

    roll = _RollTracker()
    for stored_line in stored_lines:
        person, name_key = identify_line(stored_line)
        roll.add(person, name_key)

    for line in lines:
        person, name_key = identify_line(line)
        is_new = roll.add(person, name_key)
        if is_new:
            yield replace(line, person=person)


def add_to_meeting_roll(
    *, number: str, lines: Sequence[NewRollLine], by: Viewer, now: datetime, key: str = ""
) -> list[Listed]:
    """Add entitled people, or a hearing's representatives, to a meeting's roll; return the new rows."""
    with meeting_transaction(number, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return list(Listed.objects.filter(meeting=locked.meeting).order_by("pk"))
        if len(lines) + len(locked.state.roll) > MOST_LINES:
            raise Refusal(_("名单人数过多，最多 %(most)s 人。") % {"most": MOST_LINES})

        new_lines: list[Listed] = []
        for line in _exclude_people_already_on_roll(locked.meeting, lines, by, now):
            if line.capacity not in Capacity.values:
                raise Refusal(_("请选择参会身份。"))

            person = line.person or _get_or_create_roll_guest(line, locked.meeting, by, now)
            if person and not line.person and _is_on_meeting_roll(person, locked.meeting, new_lines):
                continue  # the telephone number led to somebody who is listed already

            name = clean_place_name(_get_roll_display_name(line.name, person), _LONGEST_NAME)
            eligibility.require_voting_eligibility(locked, person, line.capacity, of_age=line.of_age)
            new_lines.append(
                Listed(
                    meeting=locked.meeting,
                    person=person,
                    name=name,
                    capacity=line.capacity,
                    affected=line.affected,
                    named=line.named,
                )
            )

        if lines and not new_lines:
            raise Refusal(_("所选人员均已在名单中。"))

        line_payloads = [
            {"listed": str(new_line.uuid), "capacity": new_line.capacity, "affected": new_line.affected}
            for new_line in new_lines
        ]
        locked.apply_entry("enlisted", {"lines": line_payloads})
        return Listed.objects.bulk_create(new_lines)


def remove_from_meeting_roll(*, number: str, listed: uuid.UUID, by: Viewer, now: datetime, key: str = "") -> None:
    """Remove a person from a meeting's roll, and retract the notice unless the meeting still concerns them."""
    with meeting_transaction(number, by=by, now=now, key=key) as locked:
        if not locked.is_replay:
            line = Listed.objects.filter(meeting=locked.meeting, uuid=listed).select_related("person").first()
            eligibility.require_removable_from_roll(locked.state, line, now)
            locked.apply_entry("struck_off", {"listed": str(listed)})

            if line and line.person:
                notifying.retract_meeting_notice(locked.meeting, locked.state, line.person, now)
            elif line:
                notifying.retract_meeting_notice_by_name(locked.meeting, locked.state, line, now)


def set_roll_name_public(*, number: str, listed: uuid.UUID, named: bool, by: Viewer, now: datetime) -> None:
    """Show a person's name on a meeting's public roll with their consent, or hide it again on request."""
    with meeting_transaction(number, by=by, now=now) as locked:
        # No entry is written: a withdrawal of consent must not appear in the register.
        Listed.objects.filter(meeting=locked.meeting, uuid=listed).update(named=named)


def invite_to_meeting(
    *,
    number: str,
    by: Viewer,
    now: datetime,
    office: Office | None = None,
    unit: Group | None = None,
    key: str = "",
) -> Invitation:
    """Invite an office holder or a unit to a meeting."""
    with meeting_transaction(number, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return Invitation.objects.get(meeting=locked.meeting, office=office, unit=unit)

        invitation = Invitation(meeting=locked.meeting, office=office, unit=unit)
        payload = {
            "invited": str(invitation.uuid),
            "office": str(office.uuid) if office else "",
            "unit": str(unit.uuid) if unit else "",
        }
        locked.apply_entry("invited", payload)
        invitation.save()
        return invitation


def answer_invitation(
    *,
    number: str,
    invited: uuid.UUID,
    answer: str,
    by: Viewer,
    now: datetime,
    on: date | None = None,
    words: str = "",
    key: str = "",
) -> Invitation:
    """Record the public answer to a meeting invitation: comes, sends somebody or declines."""
    clean_words = clean_long_text(words, LONGEST_ANSWER)
    with meeting_transaction(number, by=by, now=now, key=key, check_permission=False) as locked:
        invitations = Invitation.objects.filter(meeting=locked.meeting, uuid=invited)
        path = locked.meeting.place_path
        may_answer_for_anybody = by.can("meeting.call", path)
        # An invited unit may answer for itself without the permission, and the system may always act.
        may_answer = may_answer_for_anybody or gate.filter_visible(invitations, by, "answer").exists()
        if not may_answer and by.ref != SYSTEM.ref:
            raise Http404

        if locked.is_replay:
            return invitations.get()

        meeting = locked.meeting
        is_over = False
        if meeting.starts_at and meeting.state == Meeting.State.NOTICED:
            ends_at = meeting.starts_at + timedelta(hours=meeting.hours)
            is_over = ends_at <= now

        # Whoever manages the meeting may still write down an answer that was given earlier.
        if is_over and not may_answer_for_anybody:
            raise Refusal(_("会议时间已过，无需答复。"))

        # Personal words must stay erasable, so they are stored in a row of their own (`sealed_text`). The register
        # entry holds only the `seal`: that row's uuid and a checksum of the words.
        sealed_text, seal = store_sealed_text(clean_words) if clean_words else (None, None)
        locked.apply_entry(
            "invitation_answered", {"invited": str(invited), "answer": answer, "words": seal, **build_day_fact(on, now)}
        )

        invitation = invitations.get()
        earlier_words = invitation.words
        invitation.answer = answer
        invitation.words = sealed_text
        invitation.save(update_fields=["answer", "words"])

        # The new answer replaces an earlier one. Its words are erased, and a "redacted" entry records the erasure.
        if earlier_words is not None:
            locked.apply_entry("redacted", {"sealed": [str(earlier_words.uuid)]})
            erase_sealed_text(earlier_words, now=now)

        return invitation


def enlist_branch_members(*, number: str, by: Viewer, now: datetime) -> list[Listed]:
    """Put a branch's members on the roll of its members' meeting, unless who is entitled was stated otherwise."""
    with meeting_transaction(number, by=by, now=now) as locked:
        state = locked.state
        branch = locked.meeting.convenor
        # This block only reads, so the meeting need not be saved at its end. `add_to_meeting_roll` does the writing.
        locked.is_unchanged = True

    # Every procedure for Party members is a meeting of the whole branch, except "branch_proposes" (党支部提议), at
    # which only the branch's committee meets.
    is_for_members = (
        state.procedure and state.procedure.eligible == "party" and state.procedure.code != "branch_proposes"
    )
    # Who may vote is stated either by name, in `roll`, or only as a number of voters, in `entitled`.
    is_already_stated = state.roll or state.entitled
    if not is_for_members or is_already_stated:
        return []
    if branch is None or branch.kind != GroupKind.BRANCH:
        return []

    memberships = filter_memberships_on(branch.memberships.all(), to_local_date(state.starts_at or now))
    lines = [
        NewRollLine(Capacity.PARTY, membership.person)
        for membership in memberships.select_related("person").order_by("pk")
    ]
    return add_to_meeting_roll(number=number, lines=lines, by=by, now=now) if lines else []
