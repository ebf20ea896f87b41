"""Resolving a name on a sign-up list to a record: the resident whom a relative named, or a guest.

A guest is a `Person` who is not a registered resident. Guests who share a name with a resident appear in the
workers' task list, which is built elsewhere, so that somebody can merge the two records or mark them as different.
"""

from __future__ import annotations

import re
from datetime import datetime

from django.db import transaction
from django.db.models import Exists, OuterRef, Q

from mulin.apps.culture.actions.locking import ActivityTransaction
from mulin.apps.culture.models import Occasion, Presence, SignUp
from mulin.apps.culture.queries.activities import ACTIVE
from mulin.core.dates import to_local_date
from mulin.core.gate import ANONYMOUS, Viewer
from mulin.core.notifications import actions as notifications
from mulin.core.notifications import direct_recipients
from mulin.core.notifications.models import Notification
from mulin.core.people import guests
from mulin.core.people import queries as people
from mulin.core.people.guests import GuestDetails
from mulin.core.people.matching.typed_person import find_resident_for_public_form
from mulin.core.people.models import Person
from mulin.core.places.actions import clean_place_name
from mulin.core.places.normalization import build_name_key
from mulin.core.places.queries import get_community_path
from mulin.core.records.references import find_referenced_rows

_DOOR_AFTER_NAME = re.compile(r"[\s,，:：(（]*\d.*", re.DOTALL)

Participant = Person | GuestDetails | str  # a text is a name as a neighbour wrote it


def get_or_create_participant(
    participant: Participant, place_path: str, now: datetime, viewer: Viewer = ANONYMOUS
) -> Person:
    """Return a participant's person record, creating one for a new guest; `viewer` is asked about a double."""
    if isinstance(participant, Person):
        return participant

    guest = GuestDetails(participant) if isinstance(participant, str) else participant
    return guests.get_or_create_guest(name=guest.name, phone=guest.phone, place_path=place_path, by=viewer, now=now)


def resolve_sign_up_companion(
    companion: Participant, first: Person, now: datetime, viewer: Viewer
) -> tuple[Person, str]:
    """Return the person record of somebody who comes with `first`, and the value for `SignUp.name`.

    That value is "" if a `Person` was passed, and the name as it was typed otherwise. A typed name that fits exactly
    one resident of `first`'s community means that resident. Any other name is taken as a guest rather than refused.
    A refusal, or the record's spelling of the name, would tell the neighbour who typed it who lives there.
    """
    if isinstance(companion, Person):
        return companion, ""

    if isinstance(companion, str):
        community_path = get_community_path(first.place_path) or first.place_path
        resident = find_resident_for_public_form(companion, "", community_path, on=to_local_date(now))
        # The reader knows the roll's names, so the name that is shown is cut off without it.
        name = _DOOR_AFTER_NAME.sub("", companion) or companion
        if resident is not None:
            return resident, clean_place_name(name, guests.LONGEST_NAME)
        companion = GuestDetails(name)

    person = get_or_create_participant(companion, first.place_path, now, viewer)
    return person, clean_place_name(companion.name, guests.LONGEST_NAME)


def link_sign_up_to_resident(locked: ActivityTransaction, person: Person, *, same: bool) -> str:
    """Link a resident to a sign-up that has only the name; return its code, or an empty string.

    Unless `same` confirms that the two are one person, only a companion's row is linked, and only to the
    sole resident of that name.
    """
    # A sign-up with an `occasion` is a helper's shift rather than a seat. An `unchecked` one was made without a
    # resident's card and has not been confirmed by a worker yet. Neither is linked.
    unlinked_sign_ups = locked.activity.sign_ups.filter(
        Q(person=None) | Q(person__guest=True), occasion=None, state__in=ACTIVE
    )
    matches = [
        sign_up
        for sign_up in unlinked_sign_ups.filter(unchecked=False).select_related("person")
        if build_name_key(sign_up.who) == person.name_key
    ]
    if len(matches) != 1:
        return ""
    if locked.activity.sign_ups.filter(person=person, occasion=None, state__in=ACTIVE).exists():
        return ""

    sign_up = matches[0]
    guest = sign_up.person
    if not same:
        # `first` marks the person who speaks for a party; the others are companions.
        has_phone = guest and guest.phone
        is_bare_companion = not sign_up.first and not has_phone
        namesakes = people.list_residents_by_name(person.name, get_community_path(person.place_path))
        if not is_bare_companion or namesakes.count() != 1:
            return ""

    SignUp.objects.filter(pk=sign_up.pk).update(person=person)
    _reassign_attendance(sign_up, person)
    # The guest is deleted only if nothing but notifications still refers to it.
    if guest is not None and not find_referenced_rows([guest], but=("notifications.Notification",)):
        _readdress_guest_notifications(guest, person, locked.writer.now)
        guest.delete()

    return sign_up.code


def _readdress_guest_notifications(guest: Person, person: Person, now: datetime) -> None:
    addressee = direct_recipients.build_person_addressee(person)
    Notification.objects.filter(person=guest).update(
        person=person, number=addressee.number, place_path=addressee.place_path
    )
    notifications.readdress_pending_notifications(addressee, now=now)


def _reassign_attendance(sign_up: SignUp, person: Person) -> None:
    """Give a sign-up's attendance rows to a person, except on dates where that person has one already."""
    own_presence = Presence.objects.filter(occasion=OuterRef("occasion"), person=person)
    Presence.objects.filter(~Exists(own_presence), sign_up=sign_up).update(person=person)


def create_guests_for_name_only_sign_ups(*, now: datetime) -> None:
    """Create guest records for name-only sign-ups to coming activities, so that they get notifications.

    Older versions stored such sign-ups. The periodic tick calls this.
    """
    upcoming_occasions = Occasion.objects.filter(activity=OuterRef("activity"), cancelled=False, ends_at__gt=now)
    name_only_sign_ups = SignUp.objects.filter(Exists(upcoming_occasions), person=None, state__in=ACTIVE).exclude(
        name=""
    )
    for sign_up in name_only_sign_ups.select_related("activity").order_by("pk"):
        with transaction.atomic():
            # Check again under the lock: the row may have changed since the list was read.
            if SignUp.objects.select_for_update().filter(pk=sign_up.pk, person=None, name=sign_up.name).exists():
                guest = get_or_create_participant(sign_up.name, sign_up.activity.place_path, now)
                SignUp.objects.filter(pk=sign_up.pk).update(person=guest)
                _reassign_attendance(sign_up, guest)
