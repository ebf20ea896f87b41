"""A resident's reports: few presses, a phone that remembers, and no private words for whoever picks it up next.

`Phone.report` sends the private WORDS, 楼上老刘家天天半夜剁肉; a page that shows them contains "剁肉".
`accept_and_assign` opens a matter with the public TITLE, and `finish_with_photo` reports its result as 已上门劝说.
"""

from __future__ import annotations

import re
from datetime import timedelta

import pytest
from django.test import Client
from django.utils import timezone

from mulin.apps.voice.actions import intake, receipts, speaker_corrections
from mulin.apps.voice.models import Correction, Matter, Voice
from mulin.core.notifications.links import build_message_path
from mulin.core.notifications.models import Notification
from mulin.core.places.models import Place
from tests.apps.voice.own_phone import TITLE, WORDS, Phone, accept_and_assign, finish_with_photo
from tests.browsers import signed_in
from tests.queries import no_query_per_row
from tests.world import World


def test_reporting_takes_three_presses_from_the_home_page(world: World) -> None:
    phone = Phone().open("/")
    phone.follow("有事找社区")
    assert len(phone.page.xpath("//*[@required][not(@aria-required='false')]")) == 1  # the community
    phone.presses += 1  # choosing it
    phone.press("发给社区", words=WORDS, community=str(world.gh.pk))

    assert phone.presses == 3
    assert "已收到，谢谢您" in phone.text


def test_judging_takes_two_presses_from_the_home_page_weeks_later(world: World, time_machine) -> None:
    phone = Phone()
    number = phone.report(world)
    accept_and_assign(world, number)
    time_machine.move_to(timezone.now() + timedelta(weeks=6))
    finish_with_photo(world, number)

    phone.presses = 0
    phone.open("/").follow("请您评一评")
    assert "已上门劝说" in phone.text
    phone.press("解决了")

    assert phone.presses == 2
    assert Matter.objects.get().outcome == "solved"


@pytest.mark.parametrize("way", ["only_community", "community_page", "tab_on_community_page", "reported_before"])
def test_a_known_community_is_not_asked(world: World, way: str) -> None:
    phone = Phone()
    if way == "only_community":
        Place.objects.filter(pk=world.yx.pk).update(kind="estate")
        phone.open("/say/")
    elif way == "community_page":
        phone.open("/community/GH/").follow("有事找社区")
    elif way == "tab_on_community_page":
        phone.client.defaults["HTTP_REFERER"] = "http://testserver/community/GH/"
        phone.open("/say/")
    else:
        phone.report(world, "水压小")
        phone.lose_session()
        phone.open("/say/")

    assert not phone.page.xpath("//select[not(ancestor::details)]")
    phone.press("发给社区", words=WORDS)
    assert Voice.objects.get(words__text=WORDS).place == world.gh


def test_a_known_community_can_be_changed(world: World) -> None:
    Phone().open("/say/?community=GH").press("发给社区", words=WORDS, community=str(world.yx.pk))
    assert Voice.objects.get().place == world.yx


def test_receipt_shows_the_speakers_phone_number(world: World) -> None:
    phone = Phone()
    phone.report(world, phone="00000000528")
    assert re.search(r"请截图留好查询码 [0-9A-Z]{4}-[0-9A-Z]{4} ", phone.text)
    assert re.search(r"您的电话 000-?0000-?0528", phone.text)


def test_list_links_to_the_report_without_showing_its_words(world: World) -> None:
    phone = Phone()
    number = phone.report(world)
    phone.open("/slip/")
    assert f"/slip/{number}/" in phone.source
    assert "剁肉" not in phone.source

    accept_and_assign(world, number)
    assert TITLE in phone.open("/slip/").text


def test_an_answered_report_is_listed_without_the_answer(world: World) -> None:
    phone = Phone()
    number = phone.report(world)
    intake.answer_voice_directly(number=number, text="已经找过老刘", by=world.worker, now=timezone.now())

    assert "社区已答复" in phone.open("/slip/").text
    assert "老刘" not in phone.source
    phone.follow("社区已答复")
    assert "已经找过老刘" in phone.text


@pytest.mark.parametrize(("days", "shown"), [(6, True), (8, False)])
def test_own_words_are_shown_for_a_week(world: World, time_machine, days: int, *, shown: bool) -> None:
    phone = Phone()
    number = phone.report(world, phone="00000000528")
    time_machine.move_to(timezone.now() + timedelta(days=days))

    for url in (f"/slip/{number}/", f"/said/{number}/", f"/slip/{number}/more/", f"/slip/?number={number}"):
        assert phone.open(url).status == 200
        assert ("剁肉" in phone.source) == shown, url
        if not shown:
            assert "0528" not in phone.text


def test_a_remembering_phone_can_add_but_not_publish_or_withdraw(world: World) -> None:
    """Besides the session, a lasting cookie remembers a phone's reports.

    Whoever picks up the phone next has that cookie too. It therefore allows adding to a report, but not reading the
    speaker's words, publishing them or withdrawing them.
    """
    phone = Phone()
    number = phone.report(world)
    phone.lose_session()

    phone.open(f"/slip/{number}/").press("发给社区", text="昨晚又剁了")
    assert Correction.objects.get().words.text == "昨晚又剁了"  # a supplement is stored as a `Correction`
    assert "昨晚又剁了" not in phone.source
    for action in ("show", "withdraw", "forget"):
        response = phone.client.post(f"/slip/{number}/{action}/")
        assert response.status_code == 404


@pytest.mark.parametrize("cause", ["replaced", "void", "cleared"])
def test_phone_forgets_a_report_whose_slip_was_replaced_voided_or_cleared(world: World, cause: str) -> None:
    phone = Phone()
    number = phone.report(world)
    as_worker = {"by": world.worker, "now": timezone.now()}
    if cause == "replaced":
        receipts.issue_receipts_for_printing(numbers=[number], key="again", **as_worker)
    elif cause == "void":
        speaker_corrections.reassign_voice_speaker(number=number, person=world.li, slip_astray=True, **as_worker)
    else:
        phone.open("/mine/").press("清除")

    assert f"/slip/{number}/" not in phone.open("/slip/").source
    assert phone.client.get(f"/slip/{number}/").status_code == 404

    response = phone.client.post(f"/slip/{number}/more/", {"text": "还在"})
    assert response.status_code == 404


def test_a_counter_browser_collects_no_reports(world: World) -> None:
    """A browser in which staff have worked is marked by a cookie that outlasts the session, and remembers no report."""
    counter = Phone(signed_in("gh-worker", "worker", world.gh))
    first_number = counter.report(world)
    assert f"/slip/{first_number}/" not in counter.open("/slip/").source

    counter.lose_session()
    counter.report(world, "水压小")
    counter.lose_session()
    assert "/slip/GH-" not in counter.open("/slip/").source


def test_the_qr_code_shows_public_progress_to_anybody(world: World) -> None:
    number = Phone().report(world)
    stranger = Phone().open(f"/slip/?number={number}")
    assert "社区看过后答复您 最迟" in stranger.text

    accept_and_assign(world, number)
    finish_with_photo(world, number)
    stranger.open(f"/slip/?number={number}")
    assert "已上门劝说" in stranger.text
    assert "剁肉" not in stranger.source
    assert 'name="solved"' not in stranger.source


def test_link_in_the_message_opens_the_evaluation(world: World) -> None:
    speaker = intake.Speaker(person=world.wang)
    receipt = intake.record_voice(
        by=world.worker, now=timezone.now(), words=WORDS, channel="counter", place=world.door, speaker=speaker
    )
    number = receipt.voice.thread.number
    accept_and_assign(world, number)
    finish_with_photo(world, number)
    message = Notification.objects.get(kind="voice.assessment")

    phone = Phone().open(build_message_path(message))
    phone.follow("看详情")
    phone.press("解决了")
    assert Matter.objects.get().outcome == "solved"
    assert "剁肉" not in phone.open(f"/slip/{number}/").source

    guessing_client = Client()
    guessing_client.get(f"/slip/{number}/open/?t={'0' * 20}")
    assert guessing_client.get(f"/slip/{number}/").status_code == 404


def test_the_list_asks_no_query_per_report(world: World) -> None:
    phone = Phone()
    for floor in range(5):
        accept_and_assign(world, phone.report(world, f"{floor} 楼的灯不亮"))

    with no_query_per_row():
        phone.open("/slip/")
    assert phone.text.count(TITLE) == 5
