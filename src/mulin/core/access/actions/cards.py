"""Neighbour cards: issuing, revoking, unlocking, and signing in with one."""

from __future__ import annotations

from dataclasses import dataclass, field
from datetime import datetime

from django.contrib.auth.hashers import check_password, make_password
from django.db.models import F

from mulin.core.access import tokens
from mulin.core.access.actions.access_thread import open_access_register_transaction
from mulin.core.access.actions.logins import end_sessions
from mulin.core.access.models import Card, Login
from mulin.core.access.refusals import BadPin, CardLocked, ShownOnce, WrongCard
from mulin.core.gate import Viewer
from mulin.core.people.models import Person
from mulin.core.people.rules.presence import require_not_departed
from mulin.core.places.permission import require_permission_at
from mulin.core.records.idempotency import claim_form_token

MAX_PIN_ATTEMPTS = 5


@dataclass(frozen=True)
class IssuedCard:
    """A new neighbour card with its token and PIN for printing; neither is stored in clear."""

    card: Card
    token: str = field(repr=False)
    pin: str = field(repr=False)


def _compute_pin_macs(card_uuid: object, pin: str) -> list[str]:
    """Return the PIN's MACs under the secret keys, so that a stolen database cannot be brute-forced."""
    return tokens.compute_macs_for_all_keys("pin", f"{card_uuid}:{pin}")


def issue_neighbour_card(person: Person, *, by: Viewer, now: datetime, pin: str = "", key: str = "") -> IssuedCard:
    """Issue a neighbour card and revoke any earlier one; without `pin` a random one is drawn.

    A guest's card opens only what she does as a guest, such as her visits as a helper.

    Raises
    ------
    BadPin
        Not six digits, or one that everybody tries first.
    """
    require_permission_at(by, "card.issue", person.place_path)
    require_not_departed(person)

    card_pin = tokens.normalize_pin(pin) if pin else tokens.generate_pin()
    if not tokens.is_well_formed_pin(card_pin) or tokens.is_guessable_pin(card_pin):
        raise BadPin

    token = tokens.generate_token()
    card = Card(
        number=tokens.generate_card_number(), person=person, token_mac=tokens.compute_mac("card", token), issued_at=now
    )
    current_mac, *_former_macs = _compute_pin_macs(card.uuid, card_pin)
    card.pin = make_password(current_mac)  # slow on purpose, so before the transaction

    with open_access_register_transaction(person.place_path, by=by, now=now) as entries:
        if claim_form_token(key, now=now) is not None:
            # The token and PIN are not stored, so a repeated submission cannot show them again.
            raise ShownOnce
        for earlier_card in Card.objects.filter(person=person, revoked_at=None):
            _revoke_card_and_sessions(earlier_card, now=now)
            entries.add_entry("card.revoked", card=str(earlier_card.uuid))
        card.save()
        entries.add_entry("card.issued", card=str(card.uuid))

    return IssuedCard(card, token, card_pin)


def _revoke_card_and_sessions(card: Card, *, now: datetime) -> None:
    Card.objects.filter(pk=card.pk).update(revoked_at=now)
    card.revoked_at = now
    login = Login.objects.filter(person=card.person).first()
    if login is not None:
        end_sessions(login)


def revoke_card(card: Card, *, by: Viewer, now: datetime) -> None:
    """Revoke a lost or returned card, and end the sessions of its holder."""
    require_permission_at(by, "card.issue", card.person.place_path)
    with open_access_register_transaction(card.person.place_path, by=by, now=now) as entries:
        if Card.objects.filter(pk=card.pk, revoked_at=None).exists():
            _revoke_card_and_sessions(card, now=now)
            entries.add_entry("card.revoked", card=str(card.uuid))


def unlock_card(card: Card, *, by: Viewer, now: datetime) -> None:
    """Reset a card's failed PIN attempts, at the counter and for a person the worker knows."""
    require_permission_at(by, "card.issue", card.person.place_path)
    with open_access_register_transaction(card.person.place_path, by=by, now=now) as entries:
        reset_count = Card.objects.filter(pk=card.pk, revoked_at=None, failures__gt=0).update(
            failures=0, locked_at=None
        )
        if reset_count:
            card.failures = 0
            card.locked_at = None
            entries.add_entry("card.unlocked", card=str(card.uuid))


def sign_in_by_card(card: Card | None, *, pin: str, now: datetime) -> Login:
    """Check a card's PIN and return its holder's login, creating the login at the first sign-in.

    A try is taken before the PIN is looked at, so that parallel guesses have five tries together. An unknown card
    costs the same time as a known one. Call it outside a transaction. Writes no register entry.

    Raises
    ------
    CardLocked
        Five wrong PINs in a row, this one or before.
    WrongCard
        No such card, revoked, closed, or a wrong PIN.

    """
    typed_pin = tokens.normalize_pin(pin)[:20]
    if card is None:
        # Hash anyway, so that an unknown card takes as long as a known one.
        make_password(typed_pin)
        raise WrongCard

    valid_card = Card.objects.filter(pk=card.pk, revoked_at=None)
    unlocked_card = valid_card.filter(locked_at=None)
    was_try_taken = unlocked_card.filter(failures__lt=MAX_PIN_ATTEMPTS).update(failures=F("failures") + 1)
    if not was_try_taken:
        make_password(typed_pin)
        raise CardLocked if valid_card.exists() else WrongCard

    if not any(check_password(mac, card.pin) for mac in _compute_pin_macs(card.uuid, typed_pin)):
        was_last_try = unlocked_card.filter(failures__gte=MAX_PIN_ATTEMPTS).update(locked_at=now)
        if was_last_try:
            raise CardLocked
        raise WrongCard

    is_still_unlocked = unlocked_card.update(failures=0)  # it may have been locked or revoked meanwhile
    if not is_still_unlocked:
        raise WrongCard

    login = get_or_create_resident_login(card.person, now=now)
    if not login.is_active:
        raise WrongCard

    return login


def get_or_create_resident_login(person: Person, *, now: datetime) -> Login:
    """Return a resident's login, creating it if missing; it has no password, only the card opens it."""
    login, created = Login.objects.get_or_create(
        person=person,
        defaults={
            "username": f"person-{person.uuid}",
            "display_name": person.name,
            "kind": Login.Kind.RESIDENT,
            "password": make_password(None),
            "created_at": now,
        },
    )
    if not created and login.kind == Login.Kind.RESIDENT and login.display_name != person.name:
        login.display_name = person.name
        login.save(update_fields=["display_name"])

    return login
