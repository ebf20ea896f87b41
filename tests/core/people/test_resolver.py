"""The resolver's answer for each way to name somebody: a person, a question with its candidates, or nobody."""

from __future__ import annotations

from datetime import date, timedelta

import pytest
from django.utils import timezone

from mulin.apps.care.models import Helper
from mulin.core.access.actions import issue_neighbour_card
from mulin.core.access.models import Card
from mulin.core.gate import Grant, Viewer
from mulin.core.people.actions.merging import merge_people
from mulin.core.people.actions.moves import record_departure
from mulin.core.people.actions.personal_details import set_identity_number
from mulin.core.people.actions.registration import add_person, update_person
from mulin.core.people.guests import create_guest
from mulin.core.people.matching.cells import resolve_cells
from mulin.core.people.matching.mention import Mention
from mulin.core.people.matching.resolver import Scope, resolve_mention, resolve_mentions
from mulin.core.people.models import Person
from tests.core.imports.import_runner import import_rows
from tests.core.street_setup import NOW, TODAY, build
from tests.queries import record_statements

pytestmark = [pytest.mark.django_db, pytest.mark.both_databases]

NUMBER = "990101194607010248"
UNKNOWN_NUMBER = "11010519491231002X"


@pytest.fixture
def town():
    town = build()
    acting = {"by": town.secretary, "now": NOW}

    def add(name, door, **details):
        return add_person(name=name, place=town.at(door), **details, **acting)

    wang = add("王桂芳", "3-201", phone="138 0000 0001")
    set_identity_number(person=wang, number=NUMBER, **acting)
    issue_neighbour_card(wang, **acting)
    add("李建国", "3-201")
    add("张伟", "3-301", birth_year=1960)
    add("张伟", "4-101", birth_year=1990, phone="+86 13800000002")
    add("陈静", "3-401")
    for departed in (add("陈静", "4-401"), add("赵德发", "4-201"), add("吴无门", "4-501", phone="13800000005")):
        record_departure(person=departed, on=date(2026, 11, 10), died=True, **acting)
    update_person(person=add("贺敏", "3-102"), name="贺明", place=town.at("3-601"), **acting)
    merge_people(keep=add("孙秀英", "4-301"), other=add("孙秀瑛", "4-302"), **acting)
    add_person(name="吴无门", place=town.gh, **acting)
    add_person(name="甄一心", place=town.at("6-1", town.yx), phone="13800000003", by=town.stranger, now=NOW)
    create_guest(name="马兰", phone="13800000004", place_path=town.gh.path, now=NOW)
    return town


def mention(name="", place="", **details):
    paths = (f"BG/GH/{place.replace('-', '/')}/",) if place else ()
    return Mention(name, address=place, place_paths=paths, **details)


def describe(resolution):
    people = " ".join(f"{person.name}{person.place.code}" for person in resolution.candidates)
    return f"{resolution.why}? {people}".strip() if resolution.is_question else people


ANSWERS = {
    mention("王桂芳"): "王桂芳201",
    mention("王 桂 芳", "3-201"): "王桂芳201",
    mention("王桂芳", "4-101"): "moved? 王桂芳201",
    Mention("王桂芳", address="别处9-9"): "moved? 王桂芳201",
    mention("王桂芳", phone="13900000000"): "phone? 王桂芳201",
    mention("王桂芳", "3-201", phone="13900000000"): "王桂芳201",
    mention("王桂芳", "3-201", phone="13800000002"): "phone? 王桂芳201",
    mention("王桂芳", birth_year=1980): "year? 王桂芳201",
    mention("王桂芳", sex="male"): "sex? 王桂芳201",
    mention("王桂芳", "3-201", remark="建国"): "wording? 王桂芳201",
    mention("王桂芳", doubt="可能是代他人报名。"): "wording? 王桂芳201",
    mention("吴无门", "3-301"): "吴无门GH",
    mention("吴无门", "4-501", phone="13900000000"): "several? 吴无门501 吴无门GH",
    mention("张伟"): "several? 张伟301 张伟101",
    mention("张伟", "4"): "张伟101",
    mention("张伟", birth_year=1960): "张伟301",
    mention("张伟", phone="13800000002"): "张伟101",
    mention("张伟", "3-301", phone="13800000002"): "several? 张伟301 张伟101",
    mention("赵德发", "4-201"): "left? 赵德发201",
    mention("陈静"): "陈静401",
    mention("陈静", "4-401"): "several? 陈静401 陈静401",
    mention("贺敏"): "renamed? 贺明601",
    mention("贺明"): "贺明601",
    mention("贺明", "3"): "贺明601",
    mention("贺明", "3-102"): "moved? 贺明601",
    mention("孙秀瑛"): "renamed? 孙秀英301",
    mention("孙秀瑛", "4-302"): "孙秀英301",
    mention("王阿姨", "3-201"): "partial? 王桂芳201 李建国201",
    mention("王阿姨", "3-201", phone="13800000001"): "王桂芳201",
    mention("王叔叔", "3-201", phone="13800000001"): "partial? 王桂芳201 李建国201",
    mention("wgf"): "partial? 王桂芳201",
    mention("wgf", "3-201"): "王桂芳201",
    mention("W", "3-201"): "partial? 王桂芳201 吴无门GH 李建国201",
    mention("桂芳"): "partial? 王桂芳201",
    mention("岁月静好王桂芳"): "partial? 王桂芳201",
    mention("王*芳"): "masked? 王桂芳201",
    mention(phone="13800000002"): "张伟101",
    mention(place="3-301"): "partial? 张伟301",
    mention(identity_number=NUMBER): "王桂芳201",
    mention("王*芳", "4-101", identity_number=NUMBER): "王桂芳201",
    mention("王桂英", identity_number=NUMBER): "other-name? 王桂芳201",
    mention("王桂芳", "3-201", identity_number=UNKNOWN_NUMBER): "other-number? 王桂芳201",
    mention("李建国", identity_number=UNKNOWN_NUMBER): "unchecked? 李建国201",
    mention("李建国", "3-201", identity_number=UNKNOWN_NUMBER): "李建国201",
    mention("王桂芳", identity_number="12345"): "invalid? 王桂芳201",
    mention(identity_number="990101********0248"): "masked? 王桂芳201",
    mention("甄一心"): "",
    Mention("甄一心", address="6-1", place_paths=("BG/YX/6/1/",)): "",
    mention("甄一心", phone="13800000003"): "elsewhere?",
    mention(phone="13800000003"): "",
    mention("马兰", phone="13800000004"): "",
    mention("张伟强"): "",
    mention(): "",
}


def test_a_mention_gets_the_same_answer_alone_and_in_a_list(town):
    scope = Scope(town.secretary, town.gh.path)

    together = resolve_mentions(list(ANSWERS), scope, on=TODAY)

    assert {resolution.mention: describe(resolution) for resolution in together} == ANSWERS
    assert [resolve_mention(written, scope, on=TODAY) for written in ANSWERS] == together
    assert all(bool(resolution.question) == resolution.is_question for resolution in together)


def test_the_scope_and_the_day_change_the_answer(town):
    def answer(written, viewer=town.secretary, on=TODAY, **options):
        return describe(resolve_mention(written, Scope(viewer, **options), on=on))

    assert answer(mention("赵德发"), on=date(2026, 11, 9)) == "赵德发201"
    assert answer(mention("赵德发"), on=date(2026, 11, 10)) == "left? 赵德发201"
    assert answer(mention("陈静"), on=date(2026, 11, 9)) == "several? 陈静401 陈静401"

    members = [Person.objects.get(birth_year=1990), *Person.objects.exclude(left_on=None)]
    assert answer(mention("张伟"), preferred=members) == "张伟101"
    assert answer(mention("张伟", "3-301"), preferred=members) == "张伟301"
    assert answer(mention("陈静"), preferred=members) == "several? 陈静401 陈静401"
    assert answer(mention("张伟"), within=town.three.path) == "张伟301"
    assert answer(mention("孙秀英"), within=town.three.path) == "elsewhere? 孙秀英301"

    create_guest(name="赵德发", place_path=town.gh.path, now=NOW)
    assert answer(mention("赵德发"), with_guests=True) == "several? 赵德发GH 赵德发201"
    assert answer(mention("马兰"), with_guests=True) == "马兰GH"
    assert answer(mention("马兰", "3-201"), with_guests=True) == "guest? 马兰GH"
    assert answer(mention("马兰", phone="13800000004"), with_guests=True) == "马兰GH"
    assert answer(mention("马兰", phone="13900000000"), with_guests=True) == ""

    assert answer(mention("王桂芳", "3-201"), is_registering=True) == "王桂芳201"
    assert answer(mention("王桂芳"), within=town.gh.path, is_registering=True) == "moved? 王桂芳201"
    assert answer(mention("王小芳", "3-201"), is_registering=True) == ""

    card = mention(card=Card.objects.get().number)
    reader = Viewer(ref="login:reader", grants=(Grant("people.read", town.gh.path),))
    assert answer(card) == "王桂芳201"
    assert answer(card, town.stranger) == "elsewhere?"
    assert answer(mention("赵德发", "4-201"), town.stranger) == ""
    assert answer(mention(identity_number=NUMBER), reader) == ""
    assert answer(mention(identity_number="990101********0248"), reader) == ""
    assert answer(mention("甄一心"), None) == "甄一心1"


def test_the_cells_of_a_table_are_read_like_a_line(town):
    answers = {
        ("王桂芳🌹", ""): "王桂芳201",
        ("王桂芳（党员）", ""): "王桂芳201",
        ("王桂芳（小）", ""): "wording? 王桂芳201",
        ("王桂芳（不在册）", "3-201"): "",
        ("王桂芳、李建国", "3-201"): "wording? 王桂芳201",
        ("王桂芳", "桂花新村社区"): "王桂芳201",
        ("王桂芳", "阳光花园3-201"): "moved? 王桂芳201",
        ("王桂芳", "阳光花园 3-201"): "moved? 王桂芳201",
        ("王*芳", "3-201"): "masked? 王桂芳201",
        ("张伟", "4栋101室"): "张伟101",
        ("张伟", "301"): "张伟301",
        ("张伟 3-301", ""): "张伟301",
        ("张伟 3-301", "4-101"): "several? 张伟301 张伟101",
        ("", ""): "",
    }

    resolutions = resolve_cells([Mention(*cells) for cells in answers], Scope(town.secretary, town.gh.path), on=TODAY)

    assert dict(zip(answers, map(describe, resolutions), strict=True)) == answers


def test_a_list_of_helpers_may_decorate_its_names(town):
    trained_until = timezone.localdate() + timedelta(days=30)
    rows = [f"{name},{trained_until}" for name in ("王桂芳（党员）", "李建国🌹", "孙秀英（小）")]

    import_rows("helpers", "\n".join(["姓名,培训有效期", *rows]), community=town.gh)

    assert set(Helper.objects.values_list("person__name", flat=True)) == {"王桂芳", "李建国"}


def test_the_number_of_queries_does_not_grow_with_the_mentions(town):
    scope = Scope(town.secretary, town.gh.path)
    names = [f"周{chr(0x4E00 + number)}" for number in range(1000)]
    home = {"place": town.gh, "place_path": town.gh.path}
    Person.objects.bulk_create(Person(name=name, name_key=name, added_at=NOW, **home) for name in names)
    mentions = [mention(name, f"5-{number}", phone=f"1370000{number:04}") for number, name in enumerate(names)]

    with record_statements() as for_a_name:
        resolve_mention(mention("王桂芳"), scope, on=TODAY)
    with record_statements() as for_every_kind:
        resolve_mentions(list(ANSWERS), scope, on=TODAY)
    with record_statements() as for_a_thousand_more:
        resolutions = resolve_mentions([*mentions, *ANSWERS], scope, on=TODAY)

    assert [resolution.person.name for resolution in resolutions[:1000]] == names
    assert (len(for_a_name), len(for_every_kind), len(for_a_thousand_more)) == (4, 12, 12)
