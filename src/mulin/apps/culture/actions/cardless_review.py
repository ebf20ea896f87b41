"""A worker's review of sign-ups made without a card: each is confirmed as a resident or guest, or declined."""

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
from mulin.core.people import availability, guests, phone
from mulin.core.people.actions.merging import merge_people, record_not_duplicates
from mulin.core.people.models import Person
from mulin.core.refusals import require

State = SignUp.State
CheckDecision = Person | Literal["guest", "decline"]


def may_verify_sign_up_identities(viewer: Viewer, place_path: str) -> bool:
    """Return whether the viewer may both run activities and edit residents' records at the place."""
    return viewer.can(RUN_PERMISSION, place_path) and viewer.can("people.edit", place_path)


def _close_sign_up(held: ActivityTransaction, row: SignUp, state: str) -> None:
    row.state = state
    row.lost = False
    row.untold = False
    row.save(update_fields=["state", "lost", "untold"])
    private_notices.cancel_pending_private_notices([format_sign_up_reference(row)], now=held.writer.now)


def _find_matching_verified_guest(guest: Person) -> Person:
    """Return the verified guest with the same name and telephone, or else the guest passed in.

    Reusing that record carries lost draws over and lists the person only once.
    """
    alike = guests.list_guests().filter(name_key=guest.name_key, place_path=guest.place_path)
    known = alike.exclude(pk__in=cardless_review.list_unverified_guest_ids()).order_by("pk")
    return next(
        (one for one in known if phone.extract_phone_digits(one.phone) == phone.extract_phone_digits(guest.phone)),
        guest,
    )


def _drop_duplicate_sign_up(held: ActivityTransaction, row: SignUp, person: Person) -> None:
    """Drop one of a person's two sign-ups, normally the later one; the lottery rank plays no part.

    What a person got with her card or from a worker is never lost to a sign-up that anybody could have
    typed.
    """
    hers = held.activity.sign_ups.filter(person=person, occasion=row.occasion, state__in=ACTIVE)
    if twin := hers.exclude(pk=row.pk).first():
        as_good = not twin.secret_mac and (twin.state in (State.IN, State.OFFERED) or twin.state == row.state)
        _close_sign_up(held, row if row.state == State.PENDING or twin.pk < row.pk or as_good else twin, State.DOUBLE)
    elif (shift := row.occasion) and person != row.person and shift.ends_at > held.writer.now:
        availability.require_helpers_available([availability.BusyPeriod(person.pk, shift.starts_at, shift.ends_at)])


def _confirm_sign_up(held: ActivityTransaction, row: SignUp, guest: Person, resident: Person | None) -> None:
    by = held.writer.by
    now = held.writer.now
    person = resident or _find_matching_verified_guest(guest)
    require(not person.left_on, _("%(name)s已不在本地居住，无法安排。") % {"name": person.name})
    require(person == guest or guest.guest, _("该报名已合并到居民档案，请刷新页面。"))
    _drop_duplicate_sign_up(held, row, person)
    row.person = person
    row.unchecked = False
    row.door = row.door if person.guest else ""
    row.save(update_fields=["unchecked", "door"])
    if person != guest:
        merge_people(keep=person, other=guest, by=by, now=now)
        held.activity.refresh_from_db()
    for namesake in guests.list_resident_namesakes(person) if person.guest else ():
        record_not_duplicates(one=person, other=namesake, by=by, now=now)
    if row.state == State.PENDING:
        cardless.resolve_pending_sign_up(held, row, cardless.choose_sign_up_state(held, row.occasion))
    closes_at = held.activity.closes_at
    if closes_at and row.signed_at < closes_at and not row.occasion:
        paper_sign_ups.add_sign_ups_to_lottery(held, [row.code])


def confirm_or_decline_unverified_sign_ups(
    *, number: str, answers: Mapping[UUID, CheckDecision], by: Viewer, now: datetime
) -> int:
    """Confirm or decline sign-ups of unverified identity, oldest first; return how many were still unverified.

    A person who signed up in time and is confirmed on the closing day still joins the draw.
    """
    with activity_transaction(number, by=by, now=now) as held:
        if not may_verify_sign_up_identities(by, held.activity.place_path):
            raise Http404
        lottery.advance_lottery(held)
        waiting = cardless_review.list_unverified_sign_ups(now).filter(activity=held.activity, uuid__in=answers)
        rows = list(waiting.select_related("person", "occasion"))
        for row in rows:
            row.refresh_from_db(fields=["state"])  # an earlier row's merge may have offered her a place
            answer = answers[row.uuid]
            if answer == "decline":
                _close_sign_up(held, row, State.DECLINED)
                drop_date_notices_for_leavers(held, [row.person])
            elif row.person:
                _confirm_sign_up(held, row, row.person, answer if isinstance(answer, Person) else None)
        lottery.advance_lottery(held)
        for shift in dict.fromkeys(row.occasion for row in rows):
            cardless.admit_pending_sign_ups(held, shift)
    return len(rows)
