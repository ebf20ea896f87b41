"""Queries that count a demand's signatures and find when each body last met."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from datetime import date

from django.db.models import OuterRef, Q, QuerySet, Subquery

from mulin.apps.governance import rules
from mulin.apps.governance.models import Demand
from mulin.core.access.models import RoleGrant
from mulin.core.dates import to_local_date
from mulin.core.groups.models import GroupKind
from mulin.core.groups.office_holders import ServingMember, list_serving_members
from mulin.core.meetings.models import Capacity, Listed, Meeting
from mulin.core.meetings.queries import HELD_STATES
from mulin.core.meetings.queries.electorate import count_electorate, find_day_of_homes
from mulin.core.meetings.queries.procedures import (
    apply_community_rule_overrides,
    get_procedure_in_force,
    list_begun_community_rule_overrides,
    list_procedures_in_force,
)
from mulin.core.meetings.rules import Procedure
from mulin.core.people.models import Person
from mulin.core.people.queries.act_places import Act, locate_acts
from mulin.core.people.rules.presence import build_presence_filter
from mulin.core.places.models import Kind, Place
from mulin.core.practices.state import get_feature_switches


def list_representatives(place: Place, day: date) -> list[ServingMember]:
    """Return the members of the representatives' group or, without one, those listed for their latest meeting."""
    roll = Listed.objects.filter(meeting__place=place, meeting__kind="delegates", capacity=Capacity.REPRESENTATIVE)
    latest_meeting = Subquery(roll.order_by("-meeting").values("meeting")[:1])
    latest_roll = roll.filter(meeting=latest_meeting).select_related("person")

    group_members = list_serving_members(GroupKind.DELEGATES, place.path, day)
    return group_members or [ServingMember(member.person, member.name) for member in latest_roll]


def list_demand_signers(demand: Demand) -> QuerySet[Person]:
    """Return each person who signed a demand, once even if two merged records both signed."""
    return Person.objects.filter(pk__in=demand.signatures.values("person")).select_related("place").order_by("pk")


def count_valid_demand_signatures(
    demand: Demand, day: date, *, today: date | None = None
) -> Iterator[rules.DemandSupport]:
    """Count a demand's signatures by the roll of a day, in every way that the procedure allows then, or `today`."""
    procedure = get_procedure_in_force(demand.procedure, today or day, demand.place.path)
    signers = list(list_demand_signers(demand).filter(build_presence_filter(day)))

    resident_share = procedure.demand_share
    if resident_share:
        for method, (signed, total) in _count_signers_by_method(demand, procedure, signers, day).items():
            if total:
                yield rules.DemandSupport(way=method, signed=signed, total=total, needed=resident_share.least(total))

    representative_share = procedure.demand_representatives
    if not representative_share:
        return

    if members := list_representatives(demand.place, day):
        signed = sum(_is_among_signers(member, signers) for member in members)
        needed = representative_share.least(len(members))
        yield rules.DemandSupport(way="representatives", signed=signed, total=len(members), needed=needed)


def _count_signers_by_method(
    demand: Demand, procedure: Procedure, signers: list[Person], day: date
) -> dict[str, tuple[int, int]]:
    """Return, for each way of counting residents, how many have signed and how many there are."""
    electorate = count_electorate(demand.area.path, day)
    day_of_homes = find_day_of_homes(demand.area.path, day)
    homes_of_day = locate_acts([Act(signer.pk, day_of_homes) for signer in signers]).values()
    homes = {home for home in homes_of_day if home.path.startswith(demand.area.path)}
    signed_households = sum(home.kind == Kind.DOOR for home in homes)
    household_counts = (signed_households, electorate["households"])

    if demand.body == Demand.Body.OWNERS:
        counts_by_method = {"owners": household_counts}
    else:
        counts_by_method = {"adults": (len(signers), electorate["adults"])}
    if procedure.held_in == Kind.COMMUNITY:  # the village law has no count by household
        counts_by_method["households"] = household_counts
    return counts_by_method


def _is_among_signers(member: ServingMember, signers: list[Person]) -> bool:
    return any(member.is_same_person(signer.pk, signer.name) for signer in signers)


def list_demanded_meetings(number: str | OuterRef, body: str | OuterRef) -> QuerySet[Meeting]:
    """Return the uncancelled meetings of the demanded kind with the demand on their agenda, latest first."""
    return Meeting.objects.filter(agenda__about=number, kind=body).exclude(state="cancelled").order_by("-pk")


def build_last_meeting_subquery(body: str) -> Subquery:
    """Return a subquery for a place's last meeting of one kind; an appraisal counts once its votes are in."""
    is_of_kind = Q(committee_review__isnull=False) if body == "appraisal" else Q(kind=body, state__in=HELD_STATES)
    return Subquery(
        Meeting.objects.filter(is_of_kind, place=OuterRef("pk")).order_by("-starts_at").values("starts_at")[:1]
    )


def build_first_staffed_day_subquery() -> Subquery:
    """Return a subquery for the day on which somebody first had a role at a place."""
    return Subquery(RoleGrant.objects.filter(place=OuterRef("pk")).order_by("starts_on").values("starts_on")[:1])


def find_meetings_under_way(place: Place) -> dict[str, str]:
    """Return the number of a place's oldest meeting that is planned or sitting, for each procedure's code."""
    meetings = Meeting.objects.filter(place=place).exclude(state__in=[*HELD_STATES, Meeting.State.CANCELLED])
    numbers_by_code = {}
    for procedure, number in meetings.order_by("-pk").values_list("procedure", "thread__number"):
        code, _at, _version = procedure.partition("@")  # a meeting stores its procedure as code@version
        numbers_by_code[code] = number  # the oldest comes last, and so stays

    return numbers_by_code


@dataclass(frozen=True)
class RegularMeeting:
    """A meeting that must be held in every period, with its last date and next deadline."""

    procedure: Procedure
    last: date | None
    due: date


def list_regular_meetings(places: QuerySet[Place], today: date) -> Iterator[tuple[Place, list[RegularMeeting]]]:
    """Yield each community with its recurring statutory meetings and their deadlines."""
    procedures = {in_force.code: in_force for in_force in list_procedures_in_force(today)}
    overrides = {
        (override.place_id, override.code): override for override in list_begun_community_rule_overrides(today)
    }
    switches = get_feature_switches()

    last_meeting_by_body = {body: build_last_meeting_subquery(body) for body in rules.REGULAR}
    for place in places.annotate(staffed_on=build_first_staffed_day_subquery(), **last_meeting_by_body):
        staffed_on = place.staffed_on
        regular_meetings = []
        for body in rules.REGULAR:
            code = rules.PROCEDURES[body][place.kind]
            last_starts_at = getattr(place, body)  # the annotation above
            procedure = apply_community_rule_overrides(procedures[code], overrides.get((place.pk, code)))
            if procedure.every_months:
                last_day = to_local_date(last_starts_at) if last_starts_at else None
                since = switches.get_enabled_since("governance", place.path)
                due_on = rules.compute_next_meeting_deadline(
                    last_day, procedure.every_months, today, since=since, staffed_on=staffed_on
                )
                regular_meetings.append(RegularMeeting(procedure, last_day, due_on))

        yield place, regular_meetings
