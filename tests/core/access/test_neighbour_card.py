"""Neighbour cards.

`town.at_counter` is a worker of the community where `town.wang` lives, and may issue and unlock her cards.
`town.by` is the steward, who administers logins but has no permission for cards.
"""

from __future__ import annotations

import threading

import pytest
from django.db import connection
from django.http import Http404

from mulin.core import gate
from mulin.core.access import actions, queries, refusals
from mulin.core.access.models import Card, Login
from mulin.core.people import queries as people
from mulin.core.records.models import Entry

db = pytest.mark.django_db
OTHER_PIN = "472905"


def issue_card(town, now, **options):
    return actions.issue_neighbour_card(town.wang, by=town.at_counter, now=now, **options)


def pick_wrong_pin(issued) -> str:
    return OTHER_PIN if issued.pin != OTHER_PIN else "472906"


@db
def test_first_sign_in_creates_the_login_and_later_ones_reuse_it(town, now):
    issued = issue_card(town, now)
    card = queries.find_card_by_token(issued.token)
    login = actions.sign_in_by_card(card, pin=f"{issued.pin[:3]} {issued.pin[3:]}", now=now)

    assert (login.kind, login.person, login.display_name) == ("resident", town.wang, "王桂芳")
    assert not login.has_usable_password()

    card_by_number = queries.find_card_by_number(issued.card.number.lower())
    second_login = actions.sign_in_by_card(card_by_number, pin=issued.pin, now=now)
    assert second_login == login
    assert Login.objects.filter(kind="resident").count() == 1


@db
def test_neither_token_nor_pin_is_stored(town, now):
    issued = issue_card(town, now)
    card = Card.objects.get()

    assert card.pin.startswith("argon2$argon2id$")

    stored_text = " ".join(str(value) for row in Card.objects.values() for value in row.values())
    stored_text += " ".join(Entry.objects.values_list("payload", flat=True))
    assert issued.token not in stored_text
    assert issued.pin not in card.pin
    assert issued.token not in repr(issued)

    # Six digits could stand in the number or the MAC by chance.
    other_repr_text = repr(issued).replace(card.number, "").replace(card.token_mac, "")
    assert issued.pin not in other_repr_text


@db
def test_pin_cannot_be_verified_without_the_secret_key(town, now, settings):
    """A stolen copy of the database is not enough to test PINs against the stored hash."""
    issued = issue_card(town, now)
    settings.SECRET_KEY = "another machine" * 4

    with pytest.raises(refusals.WrongCard):
        actions.sign_in_by_card(issued.card, pin=issued.pin, now=now)


@db
def test_old_cards_work_while_the_former_secret_key_is_a_fallback(town, now, settings):
    issued = issue_card(town, now)
    settings.SECRET_KEY_FALLBACKS = [settings.SECRET_KEY]
    settings.SECRET_KEY = "a new one" * 6

    login = actions.sign_in_by_card(queries.find_card_by_token(issued.token), pin=issued.pin, now=now)

    assert login


@db
def test_the_fifth_wrong_try_locks_and_the_fourth_does_not(town, now):
    issued = issue_card(town, now)
    for _ in range(4):
        with pytest.raises(refusals.WrongCard):
            actions.sign_in_by_card(issued.card, pin=pick_wrong_pin(issued), now=now)

    login = actions.sign_in_by_card(issued.card, pin=issued.pin, now=now)  # which starts the count anew
    assert login

    for _ in range(4):
        with pytest.raises(refusals.WrongCard):
            actions.sign_in_by_card(issued.card, pin=pick_wrong_pin(issued), now=now)

    with pytest.raises(refusals.CardLocked):
        actions.sign_in_by_card(issued.card, pin=pick_wrong_pin(issued), now=now)

    with pytest.raises(refusals.CardLocked):
        actions.sign_in_by_card(issued.card, pin=issued.pin, now=now)
    assert Card.objects.get().locked_at == now


@db
def test_worker_unlocks_a_locked_card(town, now):
    issued = issue_card(town, now)
    for _ in range(5):
        with pytest.raises(refusals.Refused):
            actions.sign_in_by_card(issued.card, pin=pick_wrong_pin(issued), now=now)

    with pytest.raises(Http404):
        actions.unlock_card(issued.card, by=town.by, now=now)

    actions.unlock_card(issued.card, by=town.at_counter, now=now)
    actions.unlock_card(issued.card, by=town.at_counter, now=now)

    assert Entry.objects.filter(verb="card.unlocked").count() == 1

    login = actions.sign_in_by_card(issued.card, pin=issued.pin, now=now)
    assert login


@db
def test_revoked_unknown_and_replaced_cards_are_refused(town, now):
    first = issue_card(town, now)
    login = actions.sign_in_by_card(first.card, pin=first.pin, now=now)
    second = issue_card(town, now)

    assert Login.objects.get(pk=login.pk).epoch == login.epoch + 1

    with pytest.raises(refusals.WrongCard):
        actions.sign_in_by_card(queries.find_card_by_token(first.token), pin=first.pin, now=now)

    actions.revoke_card(second.card, by=town.at_counter, now=now)
    actions.revoke_card(second.card, by=town.at_counter, now=now)
    assert Entry.objects.filter(verb="card.revoked").count() == 2  # the replaced card, and the second one once

    with pytest.raises(refusals.WrongCard):
        actions.sign_in_by_card(second.card, pin=second.pin, now=now)
    assert queries.find_card_by_token("x" * 22) is None

    with pytest.raises(refusals.WrongCard):
        actions.sign_in_by_card(None, pin=second.pin, now=now)


@db
def test_card_of_a_disabled_login_is_refused(town, now):
    issued = issue_card(town, now)
    login = actions.sign_in_by_card(issued.card, pin=issued.pin, now=now)
    actions.disable_login(login, by=town.by, now=now)

    with pytest.raises(refusals.WrongCard):
        actions.sign_in_by_card(issued.card, pin=issued.pin, now=now)


@db
@pytest.mark.parametrize("pin", ["123456", "000000", "12345", "abcdef", "1234567", "19880"])
def test_simple_pins_are_refused(town, now, pin):
    with pytest.raises(refusals.BadPin):
        issue_card(town, now, pin=pin)
    assert not Card.objects.exists()


@db
def test_resident_may_choose_the_pin(town, now):
    issued = issue_card(town, now, pin="472 905")
    assert issued.pin == "472905"


@db
def test_the_same_form_twice_gives_one_card(town, now):
    issue_card(town, now, key="c")
    with pytest.raises(refusals.ShownOnce):
        issue_card(town, now, key="c")
    assert Card.objects.count() == 1


@db
def test_only_workers_of_the_residents_place_issue_cards(town, now):
    with pytest.raises(Http404):
        actions.issue_neighbour_card(town.wang, by=town.by, now=now)


@pytest.mark.both_databases
@pytest.mark.django_db(transaction=True)
def test_parallel_guesses_have_five_tries_together(town, now):
    issued = issue_card(town, now)
    refusal_names: list[str] = []

    def guess() -> None:
        try:
            actions.sign_in_by_card(Card.objects.get(), pin=pick_wrong_pin(issued), now=now)
        except refusals.Refused as refused:
            refusal_names.append(type(refused).__name__)
        finally:
            connection.close()

    threads = [threading.Thread(target=guess) for _ in range(8)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()

    assert len(refusal_names) == 8
    assert Card.objects.get().failures == 5
    assert Card.objects.get().locked_at == now
    assert refusal_names.count("WrongCard") <= 4

    with pytest.raises(refusals.CardLocked):
        actions.sign_in_by_card(Card.objects.get(), pin=issued.pin, now=now)


@db
def test_search_finds_a_person_only_by_the_whole_number_of_a_valid_card(town, now):
    issued = issue_card(town, now)
    number = issued.card.number
    typed_number = f"{number[:4]}-{number[4:]}".lower()

    assert list(people.search_people(typed_number, viewer=town.at_counter)) == [town.wang]
    assert not people.search_people(number[:7], viewer=town.at_counter)
    assert not people.search_people(typed_number, viewer=gate.ANONYMOUS)

    actions.revoke_card(issued.card, by=town.at_counter, now=now)
    assert not people.search_people(typed_number, viewer=town.at_counter)
