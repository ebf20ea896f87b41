"""Voting eligibility at a meeting, as far as the records of residents and offices can tell."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from datetime import date, datetime
from typing import TYPE_CHECKING
from uuid import UUID

from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.core.dates import to_local_date
from mulin.core.groups.models import GroupKind, Office
from mulin.core.groups.office_holders import ServingMember, list_serving_members
from mulin.core.meetings import rules
from mulin.core.meetings.models import Attendance, Capacity, Listed
from mulin.core.meetings.queries.electorate import find_day_of_homes
from mulin.core.meetings.rules.procedure import ELIGIBLE, Procedure
from mulin.core.people.models import Merge, Person
from mulin.core.people.queries.act_places import locate_act
from mulin.core.people.rules.ages import has_reached_age
from mulin.core.people.rules.presence import describe_departure, has_departed, require_present
from mulin.core.places.models import Kind as PlaceKind
from mulin.core.refusals import Refusal, require
from mulin.core.registry import Registry

if TYPE_CHECKING:
    from mulin.core.meetings.actions.transition import MeetingTransaction

# By a procedure's `eligible`: the committee whose serving members belong to the meeting, and their capacity there.
BY_OFFICE = {
    "delegates": (GroupKind.COMMITTEE, Capacity.COMMITTEE),
    "supervisors": (GroupKind.SUPERVISORS, Capacity.SUPERVISOR),
}
EX_OFFICIO = (Capacity.COMMITTEE, Capacity.SUPERVISOR, Capacity.STAKEHOLDER)  # wherever they live
_rolls: Registry[str, tuple[str, Callable[[str, date], list[ServingMember]]]] = Registry()
_households: Registry[str, Callable[[str, date, ServingMember, ServingMember], bool]] = Registry()


def register_household_matcher(name: str, together: Callable[[str, date, ServingMember, ServingMember], bool]) -> None:
    """Register an app's test of whether two of a convenor's members are one household, wherever they live."""
    _households.add(name, together)


def register_roll_source(eligible: str, capacity: str, members: Callable[[str, date], list[ServingMember]]) -> None:
    """Register an app's function that lists a meeting's entitled members, given convenor uuid and date."""
    _rolls.add(eligible, (capacity, members))


class NoVote(Refusal):
    """A refusal because the person has no vote and may attend only as a guest."""


class AgeUnclear(Refusal):
    """A refusal because the person comes of age this year and no birthday is on record."""


def _find_home_path(person: Person, meeting_path: str, day: date) -> str:
    """Return where somebody lived on a meeting's day; today's voters need no query."""
    if not person.place_path.startswith(meeting_path):
        day = find_day_of_homes(meeting_path, day)
    return locate_act(person, day).path if day < timezone.localdate() else person.place_path


def require_eligible_voter(person: Person, *, path: str, age: int, day: date, of_age: bool = False) -> None:
    """Refuse a voter who lives elsewhere or is too young; `of_age` means that the birthday was checked.

    `path` is the path of the place that meets. A place's path begins with the paths of the places that contain it.

    Raises
    ------
    NoVote, AgeUnclear
        The person has no vote, or the birthday has to be checked first.

    """
    placeholders = {"name": person.name, "age": age}
    home_path = _find_home_path(person, path, day)
    has_home_within = home_path.startswith(path)
    # Somebody who is registered at the community itself, without a door, may live in any part of it.
    is_registered_at_wider_place = path.startswith(home_path)
    # If two records of one person were merged with `two_homes`, the person also lives at the `other` record's address.
    second_homes = Merge.objects.filter(kept=person, two_homes=True, other__place_path__startswith=path)
    lives_here = has_home_within or is_registered_at_wider_place or second_homes.exists()
    if has_departed(person, day):
        raise NoVote(_("%(departure)s没有表决权。") % {"departure": describe_departure(person)})
    if not lives_here:
        raise NoVote(_("%(name)s 登记的住址不在本次会议范围内，没有表决权。") % placeholders)

    if person.birth_year is None:
        return
    if has_reached_age(person, age, day) is False:  # None means that the birth data cannot tell
        raise NoVote(_("%(name)s 未满 %(age)s 周岁，不能参加投票。") % placeholders)
    comes_of_age_this_year = day.year - person.birth_year == age
    if comes_of_age_this_year and not person.birth_date and not of_age:
        raise AgeUnclear(_("%(name)s 今年满 %(age)s 周岁，请核实是否已过生日。") % placeholders)


def _get_meeting_day(state: rules.MeetingState, now: datetime) -> date:
    return to_local_date(state.starts_at or now)


def _get_procedure(state: rules.MeetingState) -> Procedure:
    return state.procedure or rules.NO_PROCEDURE


def require_present_at_meeting(locked: MeetingTransaction, *people: Person | None) -> None:
    """Ask about attendees who had died or moved away by the meeting's day."""
    require_present(*people, on=_get_meeting_day(locked.state, locked.writer.now), by=locked.writer.by)


def require_voting_eligibility(
    locked: MeetingTransaction, person: Person | None, capacity: str, *, of_age: bool = False
) -> None:
    """Check the residence and age of a person who is listed or signed in with a vote."""
    state = locked.state
    procedure = _get_procedure(locked.state)
    if not person or not procedure.least_age:
        return

    if capacity in ELIGIBLE[procedure.eligible] and capacity not in EX_OFFICIO:
        path = state.part or state.place  # `part`: the village group, compound or building that meets
        require_eligible_voter(
            person,
            path=path,
            age=procedure.least_age,
            day=_get_meeting_day(locked.state, locked.writer.now),
            of_age=of_age,
        )


def _list_ex_officio_members(state: rules.MeetingState, now: datetime) -> tuple[list[ServingMember], str]:
    """Return the members who belong to a meeting by their office or membership, and the capacity they attend in."""
    eligible = _get_procedure(state).eligible
    if eligible in _rolls:
        capacity, list_members = _rolls[eligible]
        members = list_members(state.convenor, _get_meeting_day(state, now)) if state.convenor else []
        return members, capacity

    if eligible in BY_OFFICE:
        group_kind, capacity = BY_OFFICE[eligible]
        return list_serving_members(group_kind, state.place, _get_meeting_day(state, now)), capacity

    return [], ""


def sync_ex_officio_roll(locked: MeetingTransaction) -> None:
    """Add a meeting's ex officio members to its roll, and strike those of a previously chosen procedure."""
    members, capacity = _list_ex_officio_members(locked.state, locked.writer.now)
    for line_uuid, line in locked.state.roll.items():
        is_from_other_procedure = line.capacity in EX_OFFICIO and line.capacity != capacity
        if is_from_other_procedure and not locked.state.sitting_seats:  # only while nobody has signed in
            locked.apply_entry("struck_off", {"listed": line_uuid})

    if members:
        _add_missing_members_to_roll(locked, members, capacity)


def _add_missing_members_to_roll(locked: MeetingTransaction, members: list[ServingMember], capacity: str) -> None:
    roll = Listed.objects.filter(meeting=locked.meeting)
    listed_person_ids = {line.person_id for line in roll}
    new_lines: list[Listed] = []
    for member in members:
        if member.person and member.person.pk in listed_person_ids:
            continue
        if not any(member.is_same_person(line.person_id, line.name) for line in roll):
            new_lines.append(Listed(meeting=locked.meeting, person=member.person, name=member.name, capacity=capacity))

    if new_lines:
        line_payloads = [{"listed": str(line.uuid), "capacity": capacity, "affected": False} for line in new_lines]
        locked.apply_entry("enlisted", {"lines": line_payloads})
        Listed.objects.bulk_create(new_lines)


def require_removable_from_roll(state: rules.MeetingState, line: Listed | None, now: datetime) -> None:
    """Refuse to strike a serving member off a meeting's roll, which would lower the quorum."""
    if line is not None and line.capacity in EX_OFFICIO:
        members, _capacity = _list_ex_officio_members(state, now)
        is_serving = any(member.is_same_person(line.person_id, line.name) for member in members)
        require(not is_serving, _("%(name)s 仍在任，是本会议的组成人员，不能移出名单。") % {"name": line.name})


def require_proxy_from_household(
    locked: MeetingTransaction, absent: Person | None, proxy: UUID, name: str = ""
) -> None:
    """Refuse a proxy for a rural collective's member unless an adult member of the same household (article 27).

    `absent` and `name` identify the member who is represented; `absent` is None if they are not a registered resident.
    `proxy` is the uuid of the proxy's `Attendance`. No age is checked here: the proxy must be signed in as a voting
    member (`STAKEHOLDER`), and the collective puts only adults on that roll.
    """
    if _get_procedure(locked.state).eligible != "stakeholders":
        return

    seat = Attendance.objects.filter(meeting=locked.meeting, uuid=proxy, capacity=Capacity.STAKEHOLDER).first()
    # Either record of households is enough: the collective's own list of members, or the register of residents.
    is_allowed = seat is not None and (
        _share_household_in_member_list(locked, ServingMember(absent, name), seat)
        or _share_door_and_household(absent, seat.person)
    )
    require(is_allowed, _("只能由同一户的成年成员代为参加。"))


def _share_household_in_member_list(locked: MeetingTransaction, absent: ServingMember, proxy_seat: Attendance) -> bool:
    """Ask the apps' household matchers whether the convenor counts two of its members as one household."""
    convenor = locked.state.convenor
    if not convenor:
        return False

    proxy = ServingMember(proxy_seat.person, proxy_seat.name)
    return any(
        matcher(convenor, _get_meeting_day(locked.state, locked.writer.now), absent, proxy)
        for matcher in _households.values()
    )


def _share_door_and_household(person: Person | None, other: Person | None) -> bool:
    if person is None or other is None:
        return False
    is_same_household = person.place_id == other.place_id and person.household_id == other.household_id
    return is_same_household and person.place.kind == PlaceKind.DOOR


def find_office_holder_roll_line(
    locked: MeetingTransaction, office: Office | None, roll: Iterable[Listed]
) -> Listed | None:
    """Find the roll line of a person signing in by office at a meeting made up of office holders."""
    if office is None or _get_procedure(locked.state).eligible not in BY_OFFICE:
        return None
    if office.person_id:
        return next((line for line in roll if line.person_id == office.person_id), None)
    return next((line for line in roll if line.name == office.holder_name and line.capacity in EX_OFFICIO), None)


def require_supervisor_in_chair(state: rules.MeetingState, day: date) -> None:
    """Refuse to appraise the committee unless a member of its supervisory committee chairs the meeting."""
    chair = Attendance.objects.filter(uuid=state.chair).first() if state.chair else None
    supervisors = list_serving_members(GroupKind.SUPERVISORS, state.place, day)
    is_supervisor = chair and any(supervisor.is_same_person(chair.person_id, chair.name) for supervisor in supervisors)
    require(
        is_supervisor,
        _("民主评议须由居（村）务监督委员会成员主持。请核对其已登记为该委员会成员、已到会，并设为主持人。"),
    )
