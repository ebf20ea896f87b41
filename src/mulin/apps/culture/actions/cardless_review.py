"""A worker's review of sign-ups made without a card: each is confirmed as a resident or guest, or declined.

Anybody can type such a sign-up, and each one creates a new guest record. It is PENDING if it has not been let onto
the list yet. On the list, it is ENTERED in the lottery, WAITING for a seat, OFFERED one, or IN. A sign-up that has an
`occasion` is a helper's shift on that date.
"""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime
from typing import Literal
from uuid import UUID

from django.http import Http404
from django.utils.translation import gettext as _

from mulin.apps.culture.actions import cardless, lottery, paper_sign_ups
from mulin.apps.culture.actions.date_notices import drop_date_notices_for_leavers
from mulin.apps.culture.actions.locking import ActivityTransaction, activity_transaction
from mulin.apps.culture.actions.waiting_list_offers import format_sign_up_reference
from mulin.apps.culture.models import SignUp
from mulin.apps.culture.policies import RUN_PERMISSION
from mulin.apps.culture.queries import cardless_review
from mulin.apps.culture.queries.activities import ACTIVE
from mulin.core.gate import Viewer
from mulin.core.notifications import private_notices
from mulin.core.people import availability, guests
from mulin.core.people.actions.merging import merge_people, record_not_duplicates
from mulin.core.people.models import Person
from mulin.core.people.rules import phone
from mulin.core.people.rules.presence import require_not_departed
from mulin.core.refusals import require

State = SignUp.State
CheckDecision = Person | Literal["guest", "decline"]


def may_verify_sign_up_identities(viewer: Viewer, place_path: str) -> bool:
    """Return whether the viewer may both run activities and edit residents' records at the place."""
    return viewer.can(RUN_PERMISSION, place_path) and viewer.can("people.edit", place_path)


def _close_sign_up(locked: ActivityTransaction, sign_up: SignUp, state: str) -> None:
    """Put a sign-up in a final state; it no longer counts as having `lost` the draw or as `untold` of an offer."""
    sign_up.state = state
    sign_up.lost = False
    sign_up.untold = False
    sign_up.save(update_fields=["state", "lost", "untold"])
    private_notices.cancel_pending_private_notices([format_sign_up_reference(sign_up)], now=locked.writer.now)


def _find_matching_verified_guest(guest: Person) -> Person:
    """Return the verified guest with the same name and telephone, or else the guest passed in.

    Reusing that record carries lost draws over and lists the person only once.
    """
    namesakes = guests.list_guests().filter(name_key=guest.name_key, place_path=guest.place_path)
    verified_namesakes = namesakes.exclude(pk__in=cardless_review.list_unverified_guest_ids()).order_by("pk")
    for namesake in verified_namesakes:
        if phone.extract_phone_digits(namesake.phone) == phone.extract_phone_digits(guest.phone):
            return namesake
    return guest


def _choose_duplicate_to_close(sign_up: SignUp, twin: SignUp) -> SignUp:
    """Return either the `sign_up` under review or its `twin`, the same person's other sign-up on the list."""
    if sign_up.state == State.PENDING:  # the twin is the person's only place on the list
        return sign_up

    is_twin_trusted = not twin.secret_mac  # only a sign-up made without a card has this receipt
    has_twin_seat_or_offer = twin.state in (State.IN, State.OFFERED)
    is_twin_no_worse = has_twin_seat_or_offer or twin.state == sign_up.state
    if is_twin_trusted and is_twin_no_worse:
        return sign_up

    # In every other case the earlier sign-up stays, even if the later one has a seat or a better rank in the lottery.
    return sign_up if sign_up.pk > twin.pk else twin


def _drop_duplicate_sign_up(locked: ActivityTransaction, sign_up: SignUp, twin: SignUp) -> None:
    _close_sign_up(locked, _choose_duplicate_to_close(sign_up, twin), State.DOUBLE)


def _confirm_sign_up(locked: ActivityTransaction, sign_up: SignUp, guest: Person, resident: Person | None) -> None:
    """Confirm the `guest` who was created for a sign-up as the `resident`, or with no resident as a guest."""
    person = _identify_person(guest, resident)
    _resolve_clashes(locked, sign_up, person)
    # The guest is merged into the person even if `sign_up` has just been closed as a duplicate.
    _assign_sign_up_to_person(locked, sign_up, guest, person)

    if sign_up.state == State.PENDING:
        cardless.resolve_pending_sign_up(locked, sign_up, cardless.choose_sign_up_state(locked, sign_up.occasion))
    _join_draw_if_signed_up_in_time(locked, sign_up)


def _identify_person(guest: Person, resident: Person | None) -> Person:
    """Return the record that a confirmed sign-up will belong to: the chosen resident, or else a guest."""
    person = resident or _find_matching_verified_guest(guest)
    require_not_departed(person, as_guest=True)

    # Somebody may have merged the guest into a resident since the sign-up was made. `guest` is then that resident's
    # record, and it must not be merged with a different person.
    was_merged_into_resident = not guest.guest
    if was_merged_into_resident:
        require(person == guest, _("该报名已合并到居民档案，请刷新页面。"))
    return person


def _resolve_clashes(locked: ActivityTransaction, sign_up: SignUp, person: Person) -> None:
    """Close one sign-up if the person is already on this list; refuse a shift during which the person is busy."""
    shift = sign_up.occasion
    active_sign_ups = locked.activity.sign_ups.filter(person=person, occasion=shift, state__in=ACTIVE)
    twin = active_sign_ups.exclude(pk=sign_up.pk).first()
    if twin:
        _drop_duplicate_sign_up(locked, sign_up, twin)
    elif shift and person != sign_up.person and shift.ends_at > locked.writer.now:
        # The shift passes to another person, who must be free at that time.
        availability.require_helpers_available([availability.BusyPeriod(person.pk, shift.starts_at, shift.ends_at)])


def _join_draw_if_signed_up_in_time(locked: ActivityTransaction, sign_up: SignUp) -> None:
    """Let an attendee's sign-up that was made before the deadline join the draw, if that is still possible.

    A sign-up that was still PENDING at the deadline was left out of the draw, so confirming it makes it WAITING.
    """
    closes_at = locked.activity.closes_at
    signed_up_in_time = closes_at and sign_up.signed_at < closes_at
    if signed_up_in_time and not sign_up.occasion:
        # This changes WAITING to ENTERED, but only until the end of the day on which the list was closed.
        paper_sign_ups.add_sign_ups_to_lottery(locked, [sign_up.code])


def _assign_sign_up_to_person(locked: ActivityTransaction, sign_up: SignUp, guest: Person, person: Person) -> None:
    """Mark a sign-up as checked, and merge its guest into the person if they are two records."""
    by = locked.writer.by
    now = locked.writer.now
    sign_up.unchecked = False
    if not person.guest:
        sign_up.door = ""  # the typed address is kept only for a guest
    sign_up.save(update_fields=["unchecked", "door"])

    # `merge_people` changes `person` in the database only, and the caller goes on to notify `sign_up.person`.
    sign_up.person = person
    if person != guest:
        merge_people(keep=person, other=guest, by=by, now=now)
        # A merge also advances the waiting lists of the person's activities, which can change this activity's row.
        locked.activity.refresh_from_db()

    if person.guest:  # the worker has decided that this is none of the residents of that name
        for namesake in guests.list_resident_namesakes(person):
            record_not_duplicates(one=person, other=namesake, by=by, now=now)


def confirm_or_decline_unverified_sign_ups(
    *, number: str, answers: Mapping[UUID, CheckDecision], by: Viewer, now: datetime
) -> int:
    """Confirm or decline sign-ups of unverified identity, oldest first; return how many were still unverified."""
    with activity_transaction(number, by=by, now=now) as locked:
        if not may_verify_sign_up_identities(by, locked.activity.place_path):
            raise Http404

        # Close the list or hold the draw if that is due and the scheduler has not done it yet.
        lottery.advance_lottery(locked)
        unverified_sign_ups = cardless_review.list_unverified_sign_ups(now).filter(
            activity=locked.activity, uuid__in=answers
        )
        answered_sign_ups = list(unverified_sign_ups.select_related("person", "occasion"))
        for sign_up in answered_sign_ups:
            sign_up.refresh_from_db(fields=["state"])  # merging an earlier sign-up may have offered this one a seat
            answer = answers[sign_up.uuid]
            if answer == "decline":
                _close_sign_up(locked, sign_up, State.DECLINED)
                drop_date_notices_for_leavers(locked, [sign_up.person])
            elif sign_up.person:
                resident = answer if isinstance(answer, Person) else None
                _confirm_sign_up(locked, sign_up, guest=sign_up.person, resident=resident)

        # Declined and duplicate sign-ups may have freed seats, which are now offered to the waiting list.
        lottery.advance_lottery(locked)
        for shift in dict.fromkeys(sign_up.occasion for sign_up in answered_sign_ups):
            cardless.admit_pending_sign_ups(locked, shift)

    return len(answered_sign_ups)
