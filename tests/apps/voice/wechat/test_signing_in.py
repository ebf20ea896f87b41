"""Signing in with WeChat: only after a card or a receipt was linked, and only while that holds."""

from __future__ import annotations

from datetime import timedelta

import pytest
from django.test import Client
from django.utils import timezone

from mulin.apps.voice.actions import intake, receipts
from mulin.apps.voice.models import Voice, WeChatLink, WeChatMessage
from mulin.core.access import actions as access
from mulin.core.access.models import Card
from mulin.core.gate import SYSTEM
from mulin.core.people import actions as people
from mulin.core.people import personal_data
from mulin.core.people.actions.merging import merge_people
from tests.apps.voice.wechat.fake_wechat import Phone

PIN = "492817"


def show_card(browser, card):
    response = browser.post("/card/", {"number": card.number, "pin": PIN})
    assert response.status_code == 302


def show_receipt(browser, slip):
    response = browser.post("/slip/", {"number": slip.voice.thread.number, "secret": slip.secret})
    assert response.status_code == 302


def issue_card(world, person=None):
    return access.issue_neighbour_card(person or world.wang, by=world.worker, now=timezone.now(), pin=PIN).card


def is_signed_in(phone):
    return phone.browser.get("/me/").status_code == 200


def can_open_slip(phone, slip):
    return phone.browser.get(f"/slip/{slip.voice.thread.number}/").status_code == 200


@pytest.fixture
def card(world):
    return issue_card(world)


@pytest.fixture
def slip(world):
    fields = {
        "words": "路灯坏了",
        "channel": "counter",
        "place": world.door,
        "speaker": intake.Speaker(person=world.wang),
    }
    return intake.record_voice(by=world.worker, now=timezone.now(), **fields)


@pytest.fixture
def phone(api, card):
    linked_phone = Phone()
    show_card(linked_phone.browser, card)
    response = linked_phone.link(api)

    assert "绑定成功" in response.text
    return linked_phone


def test_nobody_is_signed_in_before_the_link_is_confirmed(api, card):
    phone = Phone()

    response = phone.sign_in(api)
    assert "该微信尚未绑定" in response.text

    # Pressing the button links nothing before WeChat's authorisation, with or without a card.
    phone.browser.post("/me/wechat/", {"do": "link"})
    show_card(phone.browser, card)
    phone.browser.post("/me/wechat/", {"do": "link"})
    return_url = phone.authorise(api, "/in/wechat/?link=1")
    confirmation_page = phone.browser.get(return_url, follow=True)

    assert "绑定当前微信" in confirmation_page.text
    assert not WeChatLink.objects.exists()


def test_linked_card_signs_the_resident_in_and_identifies_the_speaker(world, api, phone):
    assert is_signed_in(phone)

    own_page = phone.sign_in(api, "/in/wechat/?next=/me/")
    assert "王桂芳" in own_page.text
    assert phone.browser.session["access.how"] == "card"

    response_to_foreign_next = phone.sign_in(api, "/in/wechat/?next=//elsewhere.example/")
    assert response_to_foreign_next.redirect_chain == [("/me/wechat/", 302)]

    # Messages count as the linked resident's.
    phone.write("银杏里社区的路灯坏了")
    reply = phone.write("在门口")
    assert reply.startswith("已补充到")
    assert Voice.objects.values_list("speaker", "place").get() == (world.wang.pk, world.door.pk)

    stored_rows = [*WeChatLink.objects.values(), *WeChatMessage.objects.values()]
    assert phone.openid not in str(stored_rows)
    personal_data_parts = personal_data.collect_personal_data(world.wang)
    assert "已绑定微信" in [row.text for part in personal_data_parts for row in part.rows]


def test_oauth_return_url_works_once_for_ten_minutes_in_one_browser(api, phone, monkeypatch):
    phone.browser = Client()
    return_url = phone.authorise(api)
    other_phone = Phone("B")

    # In another browser, also one that has begun an authorisation of its own.
    response = other_phone.browser.get(return_url, follow=True)
    assert "微信授权失败" in response.text

    other_phone.authorise(api)
    other_phone.browser.get(return_url)
    assert not is_signed_in(other_phone)

    # With a code that WeChat no longer knows.
    return_url = phone.authorise(api)
    api.codes.clear()
    response = phone.browser.get(return_url, follow=True)
    assert "微信授权失败" in response.text

    # After more than ten minutes.
    return_url = phone.authorise(api)
    later = timezone.now() + timedelta(minutes=11)
    monkeypatch.setattr(timezone, "now", lambda: later)
    phone.browser.get(return_url)
    assert not is_signed_in(phone)


def test_a_receipt_opens_only_itself_until_it_is_reissued(world, api, slip):
    phone = Phone()
    thief = Phone("B")
    for visitor in (phone, thief):
        show_receipt(visitor.browser, slip)

    phone.link(api)
    phone.sign_in(api)

    assert can_open_slip(phone, slip)
    assert not is_signed_in(phone)

    later = timezone.now() + timedelta(minutes=1)
    receipts.issue_receipts_for_printing(numbers=[slip.voice.thread.number], by=world.worker, now=later, key="new")
    phone.sign_in(api)
    assert not can_open_slip(phone, slip)

    thief.link(api)
    thief.sign_in(api)
    assert not can_open_slip(thief, slip), "a visit that showed the old secret cannot link the new one"


def test_unknown_button_leaves_the_link_in_place(api, card, phone):
    phone.sign_in(api)

    response = phone.browser.post("/me/wechat/", {"do": "unknown"})

    assert response.url == "/me/wechat/"
    assert is_signed_in(phone)


@pytest.mark.parametrize("lost", [False, True])
def test_resident_unlinks_in_wechat_or_by_card_elsewhere(api, card, phone, lost):
    phone.sign_in(api)
    browser = phone.browser
    if lost:
        browser = Client()
        show_card(browser, card)

    response = browser.post("/me/wechat/", {"do": "unlink"}, follow=True)

    assert "已解除绑定" in response.text
    assert not is_signed_in(phone)

    phone.sign_in(api)
    assert not is_signed_in(phone)


def test_a_stranger_unlinks_nothing(api, phone):
    stranger = Phone("B")
    stranger.sign_in(api)
    for browser in (stranger.browser, Client()):
        browser.post("/me/wechat/", {"do": "unlink"})

    assert is_signed_in(phone)
    assert WeChatLink.objects.count() == 1


def test_a_card_has_one_wechat_and_a_wechat_one_card(world, api, card, phone):
    new_phone = Phone("B")
    show_card(new_phone.browser, card)
    new_phone.link(api)

    assert is_signed_in(new_phone)
    assert not is_signed_in(phone)

    show_card(new_phone.browser, issue_card(world, world.li))
    new_phone.link(api)
    assert WeChatLink.objects.get().card.person == world.li


def erase_wang(world, now):
    erasure_request = people.create_data_request(
        person=world.wang, kind="erasure", proof="identity", by=world.worker, now=now
    )
    people.grant_erasure_request(request=erasure_request, by=SYSTEM, now=now)


ENDINGS = {
    "revoked": lambda world, now: access.revoke_card(Card.objects.get(), by=world.worker, now=now),
    "replaced": lambda world, _now: issue_card(world),
    "died": lambda world, now: people.record_departure(person=world.wang, by=world.worker, now=now, died=True),
    "moved away": lambda world, now: people.record_departure(person=world.wang, by=world.worker, now=now),
    "merged away": lambda world, now: merge_people(keep=world.li, other=world.wang, by=SYSTEM, now=now),
    # A merge deletes the links of both records, even of the one that is kept, so that neither opens the other's data.
    "merged into": lambda world, now: merge_people(keep=world.wang, other=world.li, by=SYSTEM, now=now),
    "erased": erase_wang,
}


@pytest.mark.parametrize("ending", ENDINGS)
def test_link_ends_with_the_card_or_the_persons_record(world, api, phone, slip, ending):
    show_receipt(phone.browser, slip)
    phone.link(api)
    phone.write("井盖松了")
    phone.sign_in(api)

    assert is_signed_in(phone)
    assert WeChatLink.objects.count() == 2  # the card and the receipt

    ENDINGS[ending](world, timezone.now())
    assert not is_signed_in(phone)
    if ending == "erased":
        assert WeChatLink.objects.count() == 0
        assert WeChatMessage.objects.count() == 0

    phone.sign_in(api)
    # The receipt's link does not depend on the card, but it ends with everything that happens to the person's record.
    only_card_ended = ending in {"revoked", "replaced"}
    assert not is_signed_in(phone)
    assert can_open_slip(phone, slip) is only_card_ended

    reply = phone.write("树倒了")
    assert reply.startswith("已收到")
    assert Voice.objects.latest("pk").speaker is None


def test_a_locked_card_does_not_open_through_wechat(api, phone):
    Card.objects.update(locked_at=timezone.now())
    phone.sign_in(api)
    assert not is_signed_in(phone)
