"""我的事 on the home page and under 我的: each app's items in their true state, and what a phone remembers."""

from __future__ import annotations

import re

import pytest
from django.core.cache import cache
from django.http import HttpResponse
from django.test import Client
from django.utils import timezone

from mulin.apps.care.actions import visits
from mulin.apps.culture.actions import cardless, sign_ups
from mulin.apps.culture.actions.planning import ActivityDescription
from mulin.apps.culture.models import SignUp
from mulin.apps.surveys.models import Invitation
from mulin.apps.timebank.actions import helping
from mulin.apps.timebank.models import Help
from mulin.apps.voice.actions import evaluations, intake, linking
from mulin.core.gate import ANONYMOUS, SYSTEM, Viewer
from mulin.core.people.actions import add_person
from mulin.core.people.models import Person
from mulin.core.places.models import Place
from tests.apps.care.town import complete_visit, enlist_as_helper, pair_everybody, record_need, sign_in_by_card
from tests.apps.culture.activity_setup import Class, at_day_hour
from tests.apps.election.election_setup import Poll
from tests.apps.sharing import station_setup
from tests.apps.surveys.surveys import create_households, open_sampled_survey
from tests.apps.voice.estates import NORTH, create_estates
from tests.apps.voice.own_phone import TITLE, WORDS, accept_and_assign, finish_with_photo
from tests.browsers import signed_in
from tests.browsing import Page
from tests.own_items import read_rows
from tests.queries import no_query_per_row
from tests.world import NOON, World, build_world, later

STRANGER = {"name": "马兰", "door": "河西村", "phone": "00000002002"}


@pytest.fixture
def world(db: None, time_machine) -> World:
    cache.clear()
    time_machine.move_to(NOON, tick=False)  # Monday 2 March 2026
    return build_world()


def record_report(world: World, person: Person | None = None) -> intake.Receipt:
    speaker = intake.Speaker(person=person or world.wang)
    return intake.record_voice(
        by=world.worker, now=timezone.now(), words=WORDS, channel="counter", place=world.door, speaker=speaker
    )


def finish_report(world: World) -> str:
    number = record_report(world).voice.thread.number
    accept_and_assign(world, number)
    finish_with_photo(world, number)
    return number


def rate_as_solved(number: str) -> None:
    holder = Viewer(slips=frozenset({number}))
    evaluations.record_evaluation(
        voice=number, heard=True, solved=True, satisfied=3, how="slip", by=holder, now=timezone.now()
    )


def open_first_item(client: Client) -> Page:
    home = Page(client, "/")
    return home.open(home.main.xpath("string(.//section[@aria-labelledby='mine']//li/a/@href)"))


def sign_up_on(phone: Client, course: Class, /, **typed: str) -> Page:
    return Page(phone, f"/activities/{course.number}/join/").submit(**STRANGER | typed)


def test_a_report_is_listed_in_its_true_state_and_never_by_her_words(world: World, time_machine) -> None:
    wang = sign_in_by_card(world.wang)
    number = record_report(world).voice.thread.number
    assert read_rows(wang) == ["社区看过后答复您 3月2日反映的事"]

    accept_and_assign(world, number)
    assert read_rows(wang) == [f"已交给物业，等答复 {TITLE}"]

    finish_with_photo(world, number)
    assert read_rows(wang) == [f"!办完了，请您评一评 {TITLE}"]

    rate_as_solved(number)
    assert read_rows(wang) == [f"{TITLE} 3月2日 · 居民确认已解决"]
    assert WORDS not in wang.get("/").text + wang.get("/mine/").text

    time_machine.move_to(later(days=7))
    assert read_rows(wang) == []
    assert read_rows(wang, "/mine/", "past") == [f"{TITLE} 3月2日 · 居民确认已解决"]


def test_who_has_rated_is_not_asked_again_while_her_neighbour_is(world: World) -> None:
    hers, hers_again, his = (
        record_report(world, who).voice.thread.number for who in (world.wang, world.wang, world.li)
    )
    accept_and_assign(world, hers)
    for number in (hers_again, his):
        linking.link_voice_to_matter(voice=number, matter=hers, by=world.worker, now=NOON)
    finish_with_photo(world, hers)
    rate_as_solved(hers)

    assert read_rows(sign_in_by_card(world.wang)) == [f"您已评价，在等其他邻居评价 {TITLE}"]
    assert read_rows(sign_in_by_card(world.li)) == [f"!办完了，请您评一评 {TITLE}"]


def test_what_waits_for_her_stands_first_and_the_home_page_shows_three(world: World) -> None:
    finish_report(world)
    for _report in range(4):
        accept_and_assign(world, record_report(world).voice.thread.number)
    wang = sign_in_by_card(world.wang)

    assert read_rows(wang) == [f"!办完了，请您评一评 {TITLE}", *[f"已交给物业，等答复 {TITLE}"] * 2]
    home = Page(wang, "/")
    with no_query_per_row():
        assert home.follow("全部5件").text.count(TITLE) == 5


def test_earlier_items_have_a_page_of_their_own(world: World) -> None:
    for _report in range(4):
        number = record_report(world).voice.thread.number
        intake.answer_voice_directly(number=number, text="已经找过老刘", by=world.worker, now=NOON)
    mine = Page(sign_in_by_card(world.wang), "/mine/")

    assert mine.text.count("3月2日 · 社区已答复") == 3
    assert mine.follow("全部4件").text.count("3月2日 · 社区已答复") == 4
    assert "老刘" not in mine.text


def test_the_old_neighbour_reads_who_comes_and_is_asked_afterwards(world: World, time_machine) -> None:
    record_need(world.wang, world.worker)
    enlist_as_helper(world.li, world.worker)
    (pair,) = pair_everybody(world)
    wang = sign_in_by_card(world.wang)
    complete_visit(pair, world.worker, days=1)
    visits.plan_visit(
        pair=pair, starts_at=later(days=3, hours=3), minutes=60, service="company", by=world.worker, now=NOON
    )

    time_machine.move_to(later(days=2))
    assert read_rows(wang) == ["!李志强来过吗？ 3月3日的走访，请您确认", "李志强来看您 约的是明天 15:00"]

    assert Page(wang, "/").follow("邻里帮扶").url == "/help/"
    open_first_item(wang).press("来过")
    time_machine.move_to(later(days=3))
    assert read_rows(wang) == ["!李志强来看您 约的是今天 15:00"]


def test_neighbourly_help_asks_each_side_for_its_own_step(world: World, time_machine) -> None:
    helping.request_or_offer_help(
        person=world.wang, service="clinic", words="看白内障", is_offer=False, by=world.worker, now=NOON
    )
    wang, li = sign_in_by_card(world.wang), sign_in_by_card(world.li)
    assert read_rows(wang) == ["社区在找邻居帮您 陪着看病"]

    Help.objects.update(state="planned", helper=world.li, planned_from=later(days=1), planned_until=later(hours=26))
    assert read_rows(wang) == ["明天 12:00 邻居来帮忙 陪着看病"]
    assert read_rows(li) == ["明天 12:00 去帮邻居 陪着看病"]

    time_machine.move_to(later(hours=26))
    assert read_rows(li) == ["!帮完了吗？请记下时间 陪着看病"]

    Help.objects.update(state="given", began=later(days=1), ended=later(hours=26))
    assert (read_rows(wang), read_rows(li)) == (["!邻居来帮过忙吗？请您确认 陪着看病"], [])


def test_loans_show_count_and_day_but_no_title(db: None, time_machine) -> None:
    time_machine.move_to(NOON, tick=False)
    town = station_setup.town()
    for title in ("老街", "癌症防治"):
        town.lend(town.add_item(title), town.world.wang)

    assert read_rows(sign_in_by_card(town.world.wang)) == ["3月31日前归还 2本书，桂花图书室"]

    time_machine.move_to(later(days=31))
    assert read_rows(sign_in_by_card(town.world.wang)) == ["!3月31日已到期，请归还 2本书，桂花图书室"]


def test_a_nominee_reads_of_her_nomination(world: World) -> None:
    nominee = add_person(name="李五", place=world.gh, birth_year=1960, by=SYSTEM, now=NOON)
    Poll(world.committee).nominate(nominee)

    assert read_rows(sign_in_by_card(nominee)) == [f"您已被提名为候选人 {world.committee.name}换届选举"]
    assert read_rows(sign_in_by_card(world.li)) == []


def test_a_drawn_household_is_asked_until_it_has_answered(world: World, time_machine) -> None:
    create_households(12)
    survey = open_sampled_survey(world.gh, world.clerk, 10)
    invitation = Invitation.objects.exclude(household=None).first()
    Person.objects.filter(pk=world.wang.pk).update(household=invitation.household)
    time_machine.move_to(later(days=2))
    wang = sign_in_by_card(world.wang)

    (row,) = read_rows(wang)
    assert re.fullmatch(rf"!\d+月\d+日前请您家填问卷 {survey.title}", row)

    Invitation.objects.filter(pk=invitation.pk).update(outcome="answered")
    assert read_rows(wang) == []


def test_a_sign_up_without_a_card_is_listed_until_its_course_has_ended(world: World, time_machine) -> None:
    phone = Client()
    sign_up_on(phone, Class(world.gh, dates=2))
    assert read_rows(phone) == ["3月5日 09:00 开始，已报上 手机课"]
    assert "查询码" in open_first_item(phone).text

    time_machine.move_to(at_day_hour(3, 12))
    assert read_rows(phone) == ["明天 09:00 开始，已报上 手机课"]

    time_machine.move_to(at_day_hour(2))
    assert read_rows(phone, "/mine/", "past") == ["手机课 3月6日 · 已结束"]


def test_an_offered_place_waits_for_her(world: World, time_machine) -> None:
    course = Class(world.gh, seats=1)
    course.sign_up(world.wang, world.li)
    (winner,), (loser,) = course.draw().list_sign_ups("in"), course.list_sign_ups("waiting")
    time_machine.move_to(at_day_hour(2, 9))
    assert read_rows(sign_in_by_card(loser.person)) == ["候补 手机课"]

    sign_ups.cancel_sign_up(code=winner.code, **course.build_arguments())
    assert read_rows(sign_in_by_card(loser.person)) == ["!有名额了，请您确认 手机课"]


def test_a_second_sign_up_does_not_ask_for_her_telephone_again(world: World) -> None:
    phone = Client()
    sign_up_on(phone, Class(world.gh))
    course = Class(world.gh, words=ActivityDescription("书法课"))
    source = phone.get(f"/activities/{course.number}/join/").text
    assert "尾号2002" in source
    assert "00000002002" not in source

    sign_up_on(phone, course, name="马竹", phone="")
    assert SignUp.objects.get(activity=course.row).person.phone == "00000002002"
    assert len(read_rows(phone)) == 2


def test_one_form_finds_the_receipt_of_a_report_and_of_a_sign_up(world: World) -> None:
    report = record_report(world)
    course = Class(world.gh)
    sign_up = cardless.sign_up_without_card(**STRANGER, **course.build_arguments(by=ANONYMOUS))
    phone = Client()

    wrong_response = phone.post("/mine/", {"number": sign_up.code, "secret": report.secret})
    assert wrong_response.status_code == 422
    assert "over--open" in wrong_response.text
    assert f'value="{sign_up.code}"' in wrong_response.text

    mine = Page(phone, "/mine/")
    assert mine.press("找回", number=sign_up.code, secret=sign_up.secret.lower()).url.endswith("/receipt/")
    number = report.voice.thread.number
    assert mine.press("找回", number=number, secret=report.secret).url == f"/slip/{number}/"
    assert read_rows(phone) == ["社区看过后答复您 3月2日反映的事", "3月5日 09:00 开始，已报上 手机课"]


def test_a_sign_up_receipt_in_the_cookie_of_an_earlier_version_still_opens(world: World) -> None:
    course = Class(world.gh)
    receipt = cardless.sign_up_without_card(**STRANGER, **course.build_arguments(by=ANONYMOUS))
    name = f"sign_up_receipts_{course.number}"
    earlier_response = HttpResponse()
    earlier_response.set_signed_cookie(name, ".".join(receipt))
    phone = Client()
    phone.cookies.update(earlier_response.cookies)

    assert receipt.secret in Page(phone, f"/activities/{course.number}/receipt/").text


def test_clearing_the_phone_forgets_receipts_estate_and_telephone(world: World) -> None:
    create_estates(world)
    course = Class(world.gh)
    report = record_report(world)
    phone = Client()
    phone.get(f"/place/{Place.objects.get(path=NORTH).uuid}/")
    sign_up_on(phone, course)
    Page(phone, "/mine/").press("找回", number=report.voice.thread.number, secret=report.secret)
    assert len(read_rows(phone)) == 2

    Page(phone, "/mine/").press("清除")

    assert read_rows(phone) == []
    assert "您住哪个社区？" in Page(phone, "/").text
    assert "尾号" not in Page(phone, f"/activities/{course.number}/join/").text
    assert SignUp.objects.get().state == "in"


def test_a_counter_browser_remembers_nobody(world: World) -> None:
    counter = signed_in("gh-worker", "worker", world.gh)
    counter.get(f"/place/{world.yx.uuid}/")
    counter.post(f"/activities/{Class(world.gh).number}/join/", STRANGER | {"key": "a" * 32})

    assert SignUp.objects.count() == 1
    assert not {"place", "telephone"} & counter.cookies.keys()
    assert read_rows(counter) == []
