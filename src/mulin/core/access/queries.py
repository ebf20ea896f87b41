"""Queries about logins, cards, one-time links, API keys and the access log.

A login has two foreign keys to a person. `Login.person` is the person whose card opens the login. `Login.resident`
is the resident record of a worker whose card does not open it. A query for all of somebody's logins matches both.
"""

from __future__ import annotations

from collections.abc import Iterable
from datetime import date
from urllib.parse import parse_qs

from django.db.models import OuterRef, Prefetch, Q, QuerySet

from mulin import canon
from mulin.core import gate
from mulin.core.access import tokens
from mulin.core.access.models import ApiKey, Card, Login, Look, OneTimeLink, RoleGrant
from mulin.core.access.policies import list_viewer_person_and_login_uuids
from mulin.core.gate import Viewer
from mulin.core.groups.models import GroupKind, Membership, Office
from mulin.core.people.models import Person

_MAX_API_TOKEN_LENGTH = 200

# A unit is a group with `answers`: one to which matters can be assigned.
# The four ways to work for a unit. Built once, because every check for a conflict of interest needs them.
_BY_LOGIN = Login.objects.filter(is_active=True, group__answers=True).values_list("group__uuid")
_AS_STAFF = Login.objects.filter(
    is_active=True,
    kind=Login.Kind.STAFF,
    place__groups__kind__in=[GroupKind.COMMITTEE, GroupKind.OFFICE],
    place__groups__answers=True,
).values_list("place__groups__uuid")
_AS_MEMBER = Membership.objects.filter(group__answers=True).values_list("group__uuid")
_IN_OFFICE = Office.objects.filter(group__answers=True).values_list("group__uuid")


def find_card_by_token(token: str) -> Card | None:
    """Return the card with this QR code token, or None."""
    return find_card_by_token_hmacs(tokens.compute_macs_for_all_keys("card", token))


def find_card_by_token_hmacs(macs: Iterable[str]) -> Card | None:
    """Return the card whose token has one of these MACs, as a session keeps between QR code and PIN."""
    return Card.objects.select_related("person").filter(token_mac__in=list(macs)).first()


def find_card_by_number(typed: str) -> Card | None:
    """Return the card with a typed number, ignoring case, blanks and look-alike characters, or None."""
    number = canon.normalize_typed_code(typed)
    if len(number) != tokens.NUMBER_LENGTH:
        return None
    return Card.objects.select_related("person").filter(number=number).first()


def find_card_by_scan_or_number(typed: str) -> Card | None:
    """Return the card whose QR code a scanner typed, or whose number was typed, or None."""
    if "://" not in typed:
        return find_card_by_number(typed)

    _address, _mark, query = typed.strip().partition("?")
    scanned_tokens = parse_qs(query).get("t")
    return find_card_by_token(scanned_tokens[0]) if scanned_tokens else None


def find_card_holder_id(typed: str) -> int | None:
    """Return the primary key of the holder of a scanned or typed card; a partial number finds nobody."""
    card = find_card_by_scan_or_number(typed)
    return card.person_id if card and is_card_searchable(card) else None


def is_card_searchable(card: Card) -> bool:
    """Return whether staff can find a person by this card: it is active, or ended with the holder's departure."""
    if card.revoked_at is None:
        return True
    departure_noted_at = card.person.left_noted_at
    return departure_noted_at is not None and card.revoked_at >= departure_noted_at


def find_api_key_by_token(token: str) -> ApiKey | None:
    """Return the unrevoked API key with this token, or None."""
    macs = tokens.compute_macs_for_all_keys("api", token[:_MAX_API_TOKEN_LENGTH])
    return ApiKey.objects.filter(token_mac__in=macs, revoked_at=None).first()


def find_sign_in_link_by_hmacs(macs: Iterable[str]) -> OneTimeLink | None:
    """Return the one-time link whose token has one of these MACs, or None."""
    return OneTimeLink.objects.select_related("group").filter(token_mac__in=list(macs)).first()


def list_employing_units(people: Iterable[Person], *, since: date) -> set[str]:
    """Return the uuids of the units these people worked for since a day: by login, membership or office."""
    person_ids = [person.pk for person in people]
    of_people = Q(person__in=person_ids) | Q(resident__in=person_ids)
    served_since = Q(person__in=person_ids) & (Q(ends_on=None) | Q(ends_on__gte=since))
    unit_rows = _BY_LOGIN.filter(of_people).union(
        _AS_STAFF.filter(of_people), _AS_MEMBER.filter(served_since), _IN_OFFICE.filter(served_since)
    )
    return {str(unit_uuid) for (unit_uuid,) in unit_rows}


def match_units_of_viewer(viewer: Viewer, *, since: OuterRef) -> Q:
    """Return the condition for the groups that a viewer works for, or that `list_employing_units` gives for her."""
    signed_in_for = Q(uuid__in=viewer.groups)
    if not viewer.person:
        return signed_in_for

    of_person = Q(person__uuid=viewer.person) | Q(resident__uuid=viewer.person)
    served_since = Q(person__uuid=viewer.person) & (Q(ends_on=None) | Q(ends_on__gte=since))
    return (
        signed_in_for
        | Q(uuid__in=_BY_LOGIN.filter(of_person))
        | Q(uuid__in=_AS_STAFF.filter(of_person))
        | Q(uuid__in=_AS_MEMBER.filter(served_since))
        | Q(uuid__in=_IN_OFFICE.filter(served_since))
    )


def list_login_actor_references(people: list[Person]) -> set[str]:
    """Return the actor references of these people's logins, including disabled ones."""
    logins = Login.objects.filter(Q(person__in=people) | Q(person__merged_into__in=people) | Q(resident__in=people))
    return {f"login:{login_uuid}" for login_uuid in logins.values_list("uuid", flat=True)}


def list_logins(viewer: Viewer, *, today: date, residents: bool, closed: bool) -> QuerySet[Login]:
    """Return the logins the viewer may see, with their current role grants prefetched."""
    logins = gate.filter_visible(Login.objects.all(), viewer, "list").filter(is_active=not closed)
    if not residents:
        logins = logins.exclude(kind=Login.Kind.RESIDENT)

    current_grants = RoleGrant.objects.current(today).select_related("place").order_by("pk")
    return (
        logins.select_related("place", "group", "person")
        .prefetch_related(Prefetch("role_grants", queryset=current_grants))
        .order_by("kind", "username")
    )


def list_person_cards(person: Person) -> QuerySet[Card]:
    """Return every card issued to a person, newest first."""
    return Card.objects.filter(person=person).order_by("-issued_at", "-pk")


def list_own_access_log(viewer: Viewer) -> QuerySet[Look]:
    """Return the access log rows about the viewer, newest first."""
    looks = gate.filter_visible(Look.objects.all(), viewer, "list")
    return looks.filter(subject__in=list_viewer_person_and_login_uuids(viewer)).order_by("-pk")
