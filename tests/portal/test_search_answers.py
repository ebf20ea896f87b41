"""The search answers residents' questions from what the installation holds, and offers to pass on the rest."""

from __future__ import annotations

from datetime import date

import lxml.html
import pytest
from django.core.cache import cache
from django.test import Client
from django.utils import timezone

from mulin.apps.nearby.actions.errands import add_facility_errand
from mulin.apps.nearby.models import Errand
from mulin.apps.press.actions.articles import ArticleContent
from mulin.apps.press.rules.blocks import Paragraph
from mulin.apps.voice.actions.routes import add_assignment_route
from mulin.apps.voice.models import EmergencyPhones
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM
from mulin.core.groups.models import Group
from mulin.core.places.models import Facility, Place
from mulin.core.practices.actions import switch_feature
from tests.apps.press.test_articles import create_draft, publish_article
from tests.browsers import signed_in
from tests.world import World, build_world

ERRANDS = (
    "退休人员待遇领取资格认证",
    "城乡居民医疗保险缴费",
    "医疗费用手工报销",
    "社会保障卡补换",
    "社会保障卡申领",
    "敬老卡办理",
    "居住证办理",
    "居住情况证明",
    "适龄儿童入学登记",
    "最低生活保障申请",
)


def add_unit(place: Place, name: str, kind: str, phone: str) -> Group:
    at_place = {"place": place, "place_path": place.path}
    return Group.objects.create(key=name, name=name, name_key=name, kind=kind, phone=phone, answers=True, **at_place)


@pytest.fixture
def town(db: None) -> World:
    cache.clear()
    world = build_world()
    Group.objects.filter(pk=world.property.pk).update(phone="0571-8800 0001")
    Group.objects.filter(pk=world.committee.pk).update(phone="0571-8800 0002", hours="每天八点到五点")
    add_unit(world.yx, "绿城服务有限公司", "property", "0571-8800 0003")
    hall = Facility.objects.create(
        name="便民中心",
        need="service",
        place_path=world.gh.path,
        phone="0571-8800 0004",
        hours="Mo-Fr 08:30-17:00",
        starts_on=date(2020, 1, 1),
    )
    Errand.objects.bulk_create(Errand(facility=hall, name=name, papers="身份证") for name in ERRANDS)
    return world


def ask_question(question: str, client: Client | None = None, **parameters: str) -> lxml.html.HtmlElement:
    response = (client or Client()).get("/search/", {"q": question, **parameters})
    return lxml.html.fromstring(response.text).xpath("//main")[0]


def list_headings(page: lxml.html.HtmlElement) -> list[str]:
    return [heading.text_content() for heading in page.xpath(".//h2[starts-with(@id, 'answer-')]")]


def list_phones(page: lxml.html.HtmlElement) -> list[str]:
    links = page.xpath(".//article[starts-with(@aria-labelledby, 'answer-')]//a[starts-with(@href, 'tel:')]")
    return [link.text_content().strip() for link in links]


@pytest.mark.usefixtures("town")
def test_an_errand_is_found_by_its_everyday_names() -> None:
    expected = {
        "养老金认证": ["退休人员待遇领取资格认证"],
        "退休金怎么年审": ["退休人员待遇领取资格认证"],
        "医保怎么交": ["城乡居民医疗保险缴费"],
        "新农合在哪缴费": ["城乡居民医疗保险缴费"],
        "医保卡丢了": ["社会保障卡补换"],
        "老人坐公交怎么办卡": ["敬老卡办理"],
        "暂住证要什么材料": ["居住证办理"],
        "开居住证明": ["居住情况证明"],
        "租房子要开证明": ["居住情况证明"],
        "小孩上学报名": ["适龄儿童入学登记"],
        "低保申请": ["最低生活保障申请"],
        "身份证丢了": ["咨询方式"],  # no errand fits, so the page says whom to ask instead
    }
    for question, expected_headings in expected.items():
        assert list_headings(ask_question(question)) == expected_headings, question

    text = ask_question("医保怎么交").text_content()
    for fact in ("所需材料：身份证", "便民中心", "8:30", "0571-8800 0004"):
        assert fact in text


def test_phone_number_is_that_of_the_askers_community(town: World) -> None:
    everywhere = ask_question("物业电话")
    assert list_phones(everywhere) == ["0571-8800 0001", "0571-8800 0003"]
    assert everywhere.xpath(".//select[@name='community']")

    assert list_phones(ask_question("物业电话", community="YX")) == ["0571-8800 0003"]
    assert list_phones(ask_question("桂花新村物业电话是多少？", community="YX")) == ["0571-8800 0001"]

    worker = signed_in("gh-worker", "worker", town.gh)
    assert list_phones(ask_question("物业电话", worker)) == ["0571-8800 0001"]


@pytest.mark.usefixtures("town")
def test_answer_includes_the_opening_hours() -> None:
    for question in ("居委会几点上班", "桂花社区周六有人吗"):
        assert "每天八点到五点" in ask_question(question).text_content(), question


def test_a_duty_telephone_stands_in_for_a_committee(town: World) -> None:
    Group.objects.filter(place=town.yx, kind="committee").update(ended_on=date(2020, 1, 1))
    Place.objects.filter(pk=town.yx.pk).update(phone="0571-8800 0005")
    assert list_phones(ask_question("居委会电话", community="YX")) == ["0571-8800 0005"]


def test_whom_to_ask_follows_the_routes_but_not_for_gas(town: World) -> None:
    """Water, power and gas share the category "utilities", and so one route, which here leads to the waterworks (水厂).

    Only a gas company may work on gas. As there is none, that question falls to the community's committee.
    """
    street_works_phone = "0571-8800 0006"
    waterworks_phone = "0571-8800 0007"
    property_company_phone = "0571-8800 0001"
    committee_phone = "0571-8800 0002"
    now = timezone.now()
    common = {"place": town.gh, "starts_on": to_local_date(now), "source": "分工", "by": town.clerk, "now": now}
    add_assignment_route(category="shared", unit=add_unit(town.street, "市政所", "unit", street_works_phone), **common)
    add_assignment_route(category="utilities", unit=add_unit(town.street, "水厂", "unit", waterworks_phone), **common)
    cache.clear()

    assert list_phones(ask_question("灯坏了找谁", community="GH")) == [street_works_phone, property_company_phone]
    assert list_phones(ask_question("煤气费找谁", community="GH")) == [committee_phone]


def test_staff_give_an_errand_the_name_that_residents_use(town: World) -> None:
    assert "惠民券申领" not in ask_question("菜票怎么领").text_content()

    hall = Facility.objects.get(name="便民中心")
    add_facility_errand(
        facility=hall, name="惠民券申领", papers="", other_names="菜票、红本本", by=town.worker, now=timezone.now()
    )
    assert list_headings(ask_question("菜票怎么领")) == ["惠民券申领"]


def test_only_a_published_notice_answers(town: World) -> None:
    create_draft(town, ArticleContent("建筑垃圾草稿", (Paragraph("还没有定。"),), kind="notice"))
    publish_article(town, ArticleContent("建筑垃圾堆放点", (Paragraph("请送到北门。"),), kind="notice"))
    text = ask_question("装修垃圾放哪里").text_content()

    assert "请送到北门。" in text
    assert "草稿" not in text


def test_errands_are_no_answer_where_the_practice_is_off(town: World) -> None:
    switch_feature(code="nearby", place=town.street, on=False, by=SYSTEM, now=timezone.now())
    assert "便民中心" not in ask_question("医保怎么交").text_content()


@pytest.mark.usefixtures("town")
def test_an_unanswered_question_is_carried_into_the_report_form() -> None:
    (offer,) = ask_question("<鸽子>能养几只", community="YX").xpath(".//form[@action='/say/']")
    response = Client().get("/say/", dict(offer.form_values()))

    words_field = lxml.html.fromstring(response.text).xpath("//textarea[@name='words']")[0]
    assert words_field.text.strip() == "<鸽子>能养几只"


@pytest.mark.usefixtures("town")
def test_words_of_danger_show_whom_to_ring_first() -> None:
    first_phone_link = ask_question("楼道里煤气味很重").xpath("(.//a[starts-with(@href, 'tel:')])[1]/@href")
    assert first_phone_link == ["tel:119"]
    assert not ask_question("煤气费怎么交").xpath(".//a[@href='tel:119']")


@pytest.mark.usefixtures("town")
def test_the_empty_page_suggests_questions() -> None:
    assert "物业电话" in ask_question("").xpath(".//a/text()")


@pytest.mark.parametrize("question", ["燃气抢修电话", "煤气漏了找谁", "应急电话"])
def test_the_gas_line_is_offered_but_not_the_duty_mobile(town: World, question: str) -> None:
    EmergencyPhones.objects.create(place=town.street, gas="0571-88009677", duty="13800000001")
    page = ask_question(question)

    assert "燃气抢修" in list_headings(page)
    assert "0571-88009677" in page.text_content()
    assert "13800000001" not in page.text_content()
