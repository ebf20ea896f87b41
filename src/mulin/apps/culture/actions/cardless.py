"""Signing up for an activity without a resident's card, and managing the sign-up with its receipt.

Every such sign-up creates a new guest, whatever is typed. No response reveals who lives here or who
is on the list.
"""

from __future__ import annotations

import secrets
from datetime import datetime
from typing import NamedTuple

from django.http import Http404
from django.utils.crypto import constant_time_compare
from django.utils.translation import gettext as _

from mulin import canon
from mulin.apps.culture.actions import lottery, sign_ups
from mulin.apps.culture.actions.locking import ActivityTransaction, activity_transaction
from mulin.apps.culture.actions.place_notices import notify_admitted_people
from mulin.apps.culture.actions.sign_ups import require_shift_joinable, require_sign_ups_taken
from mulin.apps.culture.actions.waiting_list_offers import format_sign_up_reference
from mulin.apps.culture.models import Activity, Occasion, SignUp
from mulin.apps.culture.queries import cardless_review, sign_up_lists
from mulin.apps.culture.queries.activities import ACTIVE
from mulin.apps.culture.rules import formatting
from mulin.apps.culture.rules.cardless_limits import MOST_UNCHECKED
from mulin.core.access import tokens
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.i18n.date_formats import format_chinese_datetime
from mulin.core.people import guests
from mulin.core.people.models import Consent, Purpose
from mulin.core.refusals import require

Stage = Activity.Stage
State = SignUp.State
LONGEST_DOOR = 60
_MAC = "sign-up-receipt"


class SignUpReceipt(NamedTuple):
    """A sign-up's public code and the secret that gives access to the sign-up."""

    code: str
    secret: str


def _serialize_receipt(number: str, receipt: SignUpReceipt) -> str:
    return f"{number}\n{receipt.code}\n{canon.normalize_typed_code(receipt.secret)}"


def is_receipt_of_sign_up(receipt: SignUpReceipt, sign_up: SignUp) -> bool:
    """Return whether a receipt belongs to a sign-up, under the server's current key or a former one."""
    if receipt.code != sign_up.code:
        return False
    macs = tokens.compute_macs_for_all_keys(_MAC, _serialize_receipt(sign_up.activity.number, receipt))
    return any(constant_time_compare(sign_up.secret_mac, mac) for mac in macs)


def find_sign_up_by_receipt(number: str, receipt: SignUpReceipt) -> SignUp | None:
    """Return the sign-up that matches a receipt, for one activity or, with an empty number, for any."""
    candidates = SignUp.objects.filter(code=receipt.code).exclude(secret_mac="")
    if number:
        candidates = candidates.filter(activity__thread__number=number)
    candidates = candidates.select_related("occasion__room", "activity__thread")
    return next((sign_up for sign_up in candidates if is_receipt_of_sign_up(receipt, sign_up)), None)


def choose_sign_up_state(locked: ActivityTransaction, shift: Occasion | None) -> str:
    """Return the state that one more sign-up for the activity or shift would get now.

    Only an activity that sets a number of `places` allots them by lottery. Its stage is OPEN until sign-up ends, then
    CLOSED until the draw, and DRAWN after it. If everybody fits, it goes from OPEN to FITS and has no draw.
    """
    activity = locked.activity
    is_first_come_first_served = bool(shift) or activity.places is None
    if is_first_come_first_served:
        # The limit is the number of helpers wanted for a shift, and otherwise the capacity of the room, if any.
        seat_count = cardless_review.count_public_seats(activity, shift, locked.writer.now)
        taken_count = activity.sign_ups.filter(occasion=shift, state__in=ACTIVE).count()
        is_full = seat_count is not None and taken_count >= seat_count
        return State.FULL if is_full else State.IN

    if activity.stage == Stage.OPEN:
        return State.ENTERED  # in the lottery
    if activity.stage == Stage.CLOSED:
        return State.WAITING  # the seats are still empty, but they are for the winners of the draw
    return State.IN if sign_up_lists.count_free_seats(activity) > 0 else State.WAITING


def resolve_pending_sign_up(locked: ActivityTransaction, sign_up: SignUp, state: str) -> None:
    """Set a pending sign-up's state, and notify the person if that grants or refuses a place.

    An attendee who enters the lottery or the waiting list gets no message.
    """
    sign_up.state = state
    sign_up.save(update_fields=["state"])

    if state == State.FULL:
        text = "很抱歉，核对时名额已满，您未能报名成功。"
        locked.notify_people([(sign_up.person, format_sign_up_reference(sign_up), text)])
    elif sign_up.occasion:
        text = f"报名成功，请{format_chinese_datetime(sign_up.occasion.starts_at)}到场服务。"
        locked.notify_people([(sign_up.person, format_sign_up_reference(sign_up), text)])
    elif state == State.IN and locked.activity.stage == Stage.DRAWN:
        text = f"尚有空位，报名号{sign_up.code}已获得名额。"
        locked.notify_people([(sign_up.person, format_sign_up_reference(sign_up), text)])
    elif state == State.IN:
        notify_admitted_people(locked, [sign_up])


def _is_below_unverified_sign_up_limit(locked: ActivityTransaction, shift: Occasion | None) -> bool:
    limit = cardless_review.find_unverified_sign_up_limit(locked.activity, shift, locked.writer.now)
    unverified_sign_ups = locked.activity.sign_ups.filter(occasion=shift, unchecked=True, state__in=ACTIVE)
    return limit is None or unverified_sign_ups.count() < limit


def admit_pending_sign_ups(locked: ActivityTransaction, shift: Occasion | None) -> None:
    """Activate a list's earliest pending sign-ups, up to the limit on those with an unverified identity."""
    pending_sign_ups = cardless_review.list_unverified_sign_ups(locked.writer.now).filter(
        activity=locked.activity, occasion=shift, state=State.PENDING
    )
    for sign_up in pending_sign_ups.select_related("person", "occasion"):
        if not _is_below_unverified_sign_up_limit(locked, shift):
            return
        state = choose_sign_up_state(locked, shift)
        if state == State.FULL:
            return
        resolve_pending_sign_up(locked, sign_up, state)


def _require_sign_up_open(locked: ActivityTransaction, shift: Occasion | None) -> None:
    if shift:
        require_shift_joinable(shift, locked.writer.now, is_from_paper=False)
    else:
        require_sign_ups_taken(locked.activity)
        require(locked.list_upcoming_occasions().exists(), _("该活动已结束或已取消。"))

    unverified_sign_ups = cardless_review.list_unverified_sign_ups(locked.writer.now).filter(
        activity=locked.activity, occasion=shift
    )
    require(unverified_sign_ups.count() < MOST_UNCHECKED, _("待核对的报名较多，请致电社区或到窗口报名。"))


def sign_up_without_card(
    *, number: str, name: str, door: str, phone: str, by: Viewer, now: datetime, order: int | None = None, key: str = ""
) -> SignUpReceipt:
    """Sign up a person who has no neighbour card for an activity or one shift (`order`); return the receipt.

    Beyond the limit on unchecked sign-ups, the sign-up is pending until a worker checks it.
    """
    # The name is part of the token, because going back a page to sign up a spouse sends the same form key.
    token = tokens.compute_mac("sign-up-form", f"{key or secrets.token_hex()}\n{number}\n{order}\n{name}\n{phone}")
    # Derived from the token, so a repeated submission gets the same receipt although only its MAC is stored.
    secret = canon.compute_check_code(tokens.compute_mac("sign-up-secret", token), length=8, group=4)

    with activity_transaction(number, by=by, now=now, key=token, check_permission=False) as locked:
        if locked.earlier_result is not None:
            return SignUpReceipt(locked.earlier_result, secret)

        activity = locked.activity
        shift = None if order is None else locked.get_occasion(order)
        require(door.strip() and len(door) <= LONGEST_DOOR and phone.strip(), _("请填写门牌和电话。"))
        _require_sign_up_open(locked, shift)

        lottery.advance_lottery(locked)
        admit_pending_sign_ups(locked, shift)
        state = choose_sign_up_state(locked, shift)
        full_message = (
            _("该场次志愿者已招满，感谢您的支持，请选择其他场次。") if shift else _("场地座位有限，报名已满。")
        )
        require(state != State.FULL, full_message)

        # Always a new guest: matching the name would reveal who lives here or has signed up.
        guest = guests.create_guest(name=name, phone=phone, place_path=activity.place_path, now=now)
        Consent.objects.create(
            person=guest,
            given_at=now,
            recorded_by=by.ref,
            purpose=Purpose.CONTACT,
            subject=number,
            wording=formatting.describe_sign_up_consent(),
        )

        used_codes = set(activity.sign_ups.values_list("code", flat=True))
        receipt = SignUpReceipt(sign_ups.pick_sign_up_code(used_codes), secret)
        if not _is_below_unverified_sign_up_limit(locked, shift):
            state = State.PENDING

        SignUp.objects.create(
            activity=activity,
            occasion=shift,
            code=receipt.code,
            person=guest,
            name=guest.name,
            door=door.strip(),
            state=state,
            unchecked=True,
            secret_mac=tokens.compute_mac(_MAC, _serialize_receipt(number, receipt)),
            signed_at=now,
            recorded_by=by.ref,
        )
        locked.store_result(receipt.code)

    return receipt


def _get_sign_up_or_404(number: str, receipt: SignUpReceipt) -> SignUp:
    if (sign_up := find_sign_up_by_receipt(number, receipt)) is None:
        raise Http404
    return sign_up


def accept_offer_by_receipt(*, number: str, receipt: SignUpReceipt, by: Viewer, now: datetime) -> None:
    """Accept the place offered to the sign-up that a receipt identifies."""
    with activity_transaction(number, by=by, now=now, check_permission=False):
        sign_up = _get_sign_up_or_404(number, receipt)
        require(sign_up.state != State.PENDING, _("该报名号尚未获得递补名额。"))
        sign_ups.accept_offered_seat(number=number, code=sign_up.code, by=SYSTEM, now=now)


def cancel_sign_up_by_receipt(*, number: str, receipt: SignUpReceipt, by: Viewer, now: datetime) -> None:
    """Cancel the sign-up or shift that a receipt identifies, and admit pending sign-ups."""
    with activity_transaction(number, by=by, now=now, check_permission=False):
        sign_up = _get_sign_up_or_404(number, receipt)
        # `cancel_sign_up` cancels only a sign-up that is on the list and ignores any other. A PENDING one is not on
        # the list yet, so it is cancelled here.
        SignUp.objects.filter(pk=sign_up.pk, state=State.PENDING).update(state=State.GONE)
        sign_ups.cancel_sign_up(number=number, code=sign_up.code, by=SYSTEM, now=now)

    # A second transaction reloads the activity, because the cancellation may have moved the waiting list.
    with activity_transaction(number, by=SYSTEM, now=now) as locked:
        admit_pending_sign_ups(locked, sign_up.occasion)
