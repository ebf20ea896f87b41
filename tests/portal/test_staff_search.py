"""The staff search: columns, tables, pages by their everyday names, and asking for a feature."""

from __future__ import annotations

from dataclasses import replace
from urllib.parse import urlencode
from uuid import uuid4

import lxml.html
import pytest
from django.test import Client
from django.urls import reverse
from django.utils import timezone

from mulin.apps.diary.models import DiaryEntry
from mulin.apps.press.models import Article
from mulin.apps.rounds.models import Row, Table
from mulin.apps.rounds.rules.columns import Column, dump_columns
from mulin.apps.rounds.rules.kinds import TEMPLATES
from mulin.core.access import actions as access
from mulin.core.access.models import Look
from mulin.core.gate import SYSTEM
from mulin.core.people.actions import add_person, record_departure
from mulin.core.people.actions.marks import add_resident_mark
from mulin.core.people.actions.personal_details import set_identity_number
from mulin.core.people.models import Mark, Person
from mulin.core.people.models.residence import Dwelling
from mulin.core.places.actions import add_place
from mulin.core.practices.actions import disable_optional_features
from mulin.core.practices.requests import select_open_requests
from mulin.core.records.search import index_search_text
from mulin.core.web.menu import list_menu_entries
from mulin.portal.search import page_names
from tests.apps.rounds.running_tables import create_table, set_answer
from tests.browsing import Page
from tests.new_street import NewStreet

BOX = {"X-Search-Box": "1"}
CAR = Column("car", "text", "车辆")
NOTHING = "没有找到相关的居民、记录或功能"


@pytest.fixture
def street(db: None) -> NewStreet:
    """A new installation in which 葛秀兰 has a telephone, a car, a daughter and a landlord."""
    street = NewStreet()
    act = {"by": SYSTEM, "now": timezone.now()}

    door = add_place(parent=street.people["王建国"].place.parent, kind="door", code="905", name="3幢905", **act)
    person = street.people["葛秀兰"] = add_person(name="葛秀兰", place=door, phone="138 0000 0426", **act)
    values = {"alone": "", "remark": "车牌江A·3K528", "contact": "葛玲", "contact_phone": "13900000426"}
    for kind, value in values.items():
        add_resident_mark(person=person, kind=kind, value=value, **act)
    Person.objects.filter(pk=person.pk).update(hukou_address="青石镇")

    owner = add_person(name="周建平", place=street.community, phone="13700000426", **act)
    Person.objects.filter(pk=owner.pk).update(guest=True)
    Dwelling.objects.create(door=door, use="let", owner=owner)

    table = create_table(title="车位登记", columns=[CAR], due_on=None, way="none")
    set_answer(row=table.rows.get(), column=CAR, value="江A3K528", **act)

    elsewhere = add_place(parent=street.street, kind="community", code="YX", name="银杏社区", **act)
    for name, role, place in (("stranger", "worker", elsewhere), ("accountant", "accountant", street.community)):
        street.logins[name] = access.create_staff_login(username=name, display_name="钱多", place=place, **act)
        access.grant_role(street.logins[name], role=role, place=place, **act)
    return street


def search(street: NewStreet, words: str, role: str = "worker") -> Page:
    return street.open(f"/search/?{urlencode({'q': words})}", role)


def read_lines(element: lxml.html.HtmlElement) -> list[str]:
    return [" ".join(line.text_content().split()) for line in element.find_class("hit__body")]


def find_lines(street: NewStreet, words: str, role: str = "worker") -> list[str]:
    box = street.get_client(role).get("/search/", {"q": words}, headers=BOX)
    return read_lines(lxml.html.fromstring(box.text))


def open_first_line(page: Page) -> Page:
    return page.open(page.main.find_class("hit__body")[0].get("href"))


def test_every_declared_name_belongs_to_a_page() -> None:
    assert set(page_names.MENU_NAMES) <= {entry.url_name for entry in list_menu_entries()}
    assert set(page_names.TEMPLATE_NAMES) <= set(TEMPLATES)

    assert all(map(reverse, page_names.INNER_PAGES))
    assert all(reverse(action.url_name, args=action.args) for action in page_names.ACTIONS)
    assert all(reverse(action.url_name, args=[uuid4()]) for action in page_names.RESIDENT_ACTIONS.values())


@pytest.mark.both_databases
def test_a_plate_is_found_however_it_is_typed_and_the_look_is_logged(street: NewStreet) -> None:
    expected = ["葛秀兰 3幢905 备注 车牌江A·3K528", "车位登记 葛秀兰 · 江A3K528"]
    page = search(street, "江a3k528")
    looks = Look.objects.filter(viewer=f"login:{street.logins['worker'].uuid}")

    assert read_lines(page.main) == expected
    assert page.main.xpath(".//mark/text()") == ["江A·3K528", "江A3K528"]
    assert sorted(looks.values_list("field", flat=True)) == ["dealings", "marks"]
    assert {look.subject for look in looks} == {street.people["葛秀兰"].uuid}
    for typed in ("3k528", "江A 3K528", "江Ａ－３Ｋ５２８", "江A.3K528"):
        assert find_lines(street, typed) == expected, typed
    assert "葛秀兰" in page.open(page.main.find_class("hit__body")[1].get("href")).text


@pytest.mark.both_databases
def test_a_hit_says_what_matched(street: NewStreet) -> None:
    assert find_lines(street, "0426") == [
        "葛秀兰 3幢905 本人电话 · 尾号 0426",
        "葛玲 葛秀兰的紧急联系人 · 尾号 0426",
        "周建平 房东 3幢905 · 尾号 0426",
    ]
    assert find_lines(street, "1380") == find_lines(street, "0003") == []
    assert find_lines(street, "周建平") == ["周建平 房东 3幢905"]
    assert find_lines(street, "葛秀兰 车牌")[0] == "葛秀兰 3幢905 备注 车牌江A·3K528"
    assert find_lines(street, "青石") == ["葛秀兰 3幢905 户籍地址 青石镇"]
    assert find_lines(street, "3-905") == ["3幢905 出租 · 1 人", "葛秀兰 3幢905"]
    assert "13900000426" in search(street, "葛玲").press("拨打").text.replace(" ", "")


def test_a_value_is_found_beside_the_name_of_its_column(street: NewStreet) -> None:
    for words in ("备注：3k528", "葛秀兰的备注"):
        assert find_lines(street, words)[0] == "葛秀兰 3幢905 备注 车牌江A·3K528", words
    for words in ("房东周建平", "3-905的房东"):
        assert "周建平 房东 3幢905" in find_lines(street, words), words

    assert find_lines(street, "手机尾号0426")[0] == "葛秀兰 3幢905 本人电话 · 尾号 0426"
    assert "车牌江A·3K528" in open_first_line(search(street, "备注")).text


@pytest.mark.both_databases
def test_a_whole_identity_number_finds_its_holder_and_is_logged(street: NewStreet) -> None:
    person = street.people["葛秀兰"]
    set_identity_number(person=person, number="11010519491231002X", by=SYSTEM, now=timezone.now())

    assert find_lines(street, "11010519491231002x") == ["葛秀兰 3幢905 身份证号 · 号码相符"]
    assert Look.objects.get(field="identity").subject == person.uuid
    assert find_lines(street, "1949.12.31") == ["葛秀兰 3幢905 1949-12-31 生"]
    for role in ("accountant", "stranger"):
        assert find_lines(street, "11010519491231002x", role) == []


def test_the_review_of_a_telephone_shows_it_masked_and_keeps_it(street: NewStreet) -> None:
    mark = Mark.objects.get(kind="contact_phone")
    form = street.open(reverse("people:mark", args=[mark.uuid]), "worker")
    assert "13900000426" not in form.response.text

    form.submit()
    assert Mark.objects.get(kind="contact_phone").value == "13900000426"


def test_pages_outside_the_menu_are_found_once_and_despite_one_other_character(street: NewStreet) -> None:
    titles = {
        "常用语": "常用语",
        "流动人口": "流动人口 居民档案",
        "本月迁入": "本月迁入",
        "发起活动": "发布活动",
        "居民投诉": "登记诉求",
        "借梯子": "图书物品",
    }
    for words, title in titles.items():
        assert find_lines(street, words)[0].startswith(title), words

    assert find_lines(street, "抢修电话", "secretary")[0] == "应急电话 也可搜“抢修电话” · 设置"


def test_nobody_finds_what_she_may_not_see(street: NewStreet) -> None:
    for words in ("3k528", "0426", "葛玲", "周建平", "青石", "3-905", "车位"):
        assert NOTHING in search(street, words, "stranger").text, words
    for words in ("3k528", "0426", "葛玲", "车位登记"):
        assert find_lines(street, words, "accountant") == [], words

    assert find_lines(street, "葛秀兰 去世", "accountant") == ["葛秀兰 3幢905"]
    assert find_lines(street, "葛秀兰 去世", "stranger") == [
        "登记去世 先选择居民",
        "新建登记表“葛秀兰 去世” 从空白开始，或导入现有表格",
    ]
    assert Client().get("/search/", {"q": "葛秀兰"}, headers=BOX).content == b""


def test_hidden_columns_deleted_rows_and_the_columns_of_the_dead_are_not_found(street: NewStreet) -> None:
    record_only = ["葛秀兰 3幢905 备注 车牌江A·3K528"]
    for column in (replace(CAR, hidden=True), replace(CAR, label="民族")):
        Table.objects.update(stored_columns=dump_columns([column]))
        assert find_lines(street, "3k528") == record_only

    Table.objects.update(stored_columns=dump_columns([CAR]))
    Row.objects.update(deleted_at=timezone.now())
    assert find_lines(street, "3k528") == record_only

    record_departure(person=street.people["葛秀兰"], died=True, by=SYSTEM, now=timezone.now())
    assert find_lines(street, "3k528") == []
    assert "已去世" in find_lines(street, "葛秀兰")[0]

    Person.objects.filter(name="葛秀兰").update(name="", name_key="")  # as an erasure leaves her
    assert find_lines(street, "··") == []


@pytest.mark.both_databases
def test_colleagues_find_only_the_shared_words_of_a_note(street: NewStreet) -> None:
    street.open(reverse("diary:write"), "worker").submit(door="葛秀兰", text="想换一根拐杖")
    note = DiaryEntry.objects.get()
    index_search_text("diary", note.pk, f"{note.text} 私下打算", marks=[note.author])

    assert "想换一根拐杖" in find_lines(street, "拐杖", "colleague")[0]
    assert Look.objects.get(field="diary").subject == street.people["葛秀兰"].uuid
    assert NOTHING in search(street, "私下", "colleague").text
    assert NOTHING in search(street, "拐杖", "stranger").text

    DiaryEntry.objects.update(is_shared=False)
    assert NOTHING in search(street, "拐杖", "colleague").text
    assert "想换一根拐杖" in find_lines(street, "拐杖")[0]


def test_a_death_is_recorded_and_taken_back_from_the_search(street: NewStreet) -> None:
    assert find_lines(street, "葛秀兰去世") == ["为葛秀兰登记去世 3幢905"]
    assert find_lines(street, "葛秀兰 去世")[0] == "为葛秀兰登记去世 3幢905"

    chooser = open_first_line(search(street, "死亡"))
    assert chooser.main.xpath(".//input[@name='for']/@value") == ["death"]
    open_first_line(chooser.open("?for=death&q=3-905")).submit(on=timezone.localdate().isoformat())

    assert Person.objects.get(name="葛秀兰").died
    assert find_lines(street, "葛秀兰 撤销") == ["为葛秀兰撤销去世登记 3幢905"]


def test_a_table_starts_from_the_search_and_is_then_found_with_its_rows(street: NewStreet) -> None:
    blank_form = open_first_line(search(street, "旧衣回收"))
    assert blank_form.main.xpath(".//input[@name='title']/@value") == ["旧衣回收"]

    open_first_line(search(street, "排班")).submit()
    row_url = reverse("rounds:row", args=[Table.objects.get(title="值班表").uuid])
    for name in ("唐磊", "唐磊明"):
        form = street.open(row_url, "worker")
        form.submit(**{form.find_field("日期"): timezone.localdate().isoformat(), form.find_field("值班人"): name})

    assert find_lines(street, "排班") == ["值班表 今天：唐磊、唐磊明"]
    assert find_lines(street, "唐磊") == ["值班表 有 2 条含“唐磊”"]


def test_a_water_cut_is_announced_from_the_first_line(street: NewStreet) -> None:
    open_first_line(search(street, "停水")).press("紧急发布", text="明天上午检修水管。")
    notice = Article.objects.get()

    assert (notice.title, notice.kind, notice.state) == ("停水通知", "notice", "published")
    assert notice.unreviewed_at is not None


def test_an_english_reader_finds_pages_in_both_languages(street: NewStreet) -> None:
    street.get_client("worker").cookies["language"] = "en"

    assert find_lines(street, "Passed away")[0].startswith("Record death")
    assert find_lines(street, "死亡")[0].startswith("Record death")


@pytest.mark.both_databases
def test_a_worker_asks_for_a_feature_and_the_secretary_answers(street: NewStreet) -> None:
    disable_optional_features(street=street.street, now=timezone.now())
    colleagues_page = search(street, "吵架", "colleague")
    asked = search(street, "吵架").press("申请启用")
    colleagues_page.press("申请启用")
    assert select_open_requests().count() == 1
    assert "已申请" not in search(street, "吵架", "stranger").text

    asked.press("撤回申请").press("申请启用")
    task_url = f"/desk/practices/?request={select_open_requests().get().seq}"
    form = street.open(task_url)
    assert "王芳申请启用该功能" in form.text

    form.press("暂不启用")
    declined = search(street, "吵架")
    assert "上次申请未获同意" in declined.text
    assert "已处理或已撤回" in street.open(task_url).text

    declined.press("申请启用")
    enabled = search(street, "吵架", "secretary").follow("启用").submit()
    assert read_lines(enabled.main) == ["登记纠纷 也可搜“吵架”"]
    assert not select_open_requests()


def test_words_that_name_no_page_get_the_nearest_that_the_viewer_may_open(street: NewStreet) -> None:
    titles = {"请两天假": "请假代岗", "水停了": "发布停水通知", "谁需要照护": "结对帮扶", "电梯坏了": "登记诉求"}
    for words, title in titles.items():
        assert find_lines(street, words)[0].startswith(title), words

    assert "发布停水通知" not in search(street, "水停了", "accountant").text
    assert "您可能要找" not in search(street, "停水").text
