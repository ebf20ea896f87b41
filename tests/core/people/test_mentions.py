"""Finding and removing the personal details in a text."""

from __future__ import annotations

from typing import Any

import pytest
from django.utils import timezone

from mulin.core.parsing.personal_details import find_written_details, remove_details
from mulin.core.people.models import Person
from mulin.core.people.queries.details_in_text import find_personal_details, remove_personal_details
from mulin.core.places.models import Kind, Place
from mulin.core.places.normalization import build_name_key

NAMES = ["王秀兰", "陆文华", "阿依古丽·买买提", "Li Na", "热心市民"]


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("她电话13699990000", "phone 13699990000"),
        ("打１３６　９９９９　００００", "phone １３６　９９９９　００００"),
        ("+86 136—9999—0000一直不通", "phone +86 136—9999—0000"),
        ("幺三六九九九九零零零零", "phone 幺三六九九九九零零零零"),
        ("（0571）8800 1234", "phone （0571）8800 1234"),
        ("电话000-0000-0528。", "phone 000-0000-0528"),
        ("座机是88001234", "phone 88001234"),
        ("证件990101 19350308 012X", "identity_number 990101 19350308 012X"),
        ("老证990101350308012", "identity_number 990101350308012"),
        ("5幢302漏水", "door 302"),
        ("3号楼2单元的1201室", "door 1201室"),
        ("三幢二〇一漏水", "door 二〇一"),
        ("3幢201天花板掉了", "door 201"),
        ("5-2-302没水", "door 5-2-302"),
        ("楼上402半夜吵", "door 402"),
        ("五组12号门前", "door 12号"),
        ("我是302的王秀兰", "door 302 | name 王秀兰"),
        ("王 秀 兰和阿依古丽.买买提", "name 王 秀 兰 | name 阿依古丽.买买提"),
        ("ask li na", "name li na"),
        ("我叫赵德发，灯坏了", "name 赵德发"),
        ("我叫周秀英，灯坏了", "name 周秀英"),
    ],
)
def test_a_detail_is_found_however_it_is_written(text: str, expected: str) -> None:
    assert " | ".join(f"{detail.kind} {detail.text}" for detail in find_written_details(text, NAMES)) == expected


@pytest.mark.parametrize(
    "text",
    [
        "3幢二单元四楼的楼道灯不亮",
        "12号楼2单元6层",
        "已打110，也打了12345和95598，120的车到了",
        "2026-12-22 14:30 修好，20261222复查，2026-2027年度",
        "预算13,800,000元，每户100-200元，共收到302元",
        "3幢120户居民，赞成101票，305路公交",
        "3幢2026年加装电梯，2009建成，1507班的学生",
        "GH-2026-000123-7，工单202612160001234",
        "请到党群服务中心二楼201室",
        "热心市民在Carolina Nash",
        "我叫了师傅来",
        "我叫周六来，他们没来",
    ],
)
def test_places_dates_amounts_and_service_numbers_are_no_details(text: str) -> None:
    assert find_written_details(text, NAMES) == []


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        (
            "3幢二单元门口的下水道堵了。楼下陆文华家厨房也返水。我是302的王秀兰，电话000-0000-0528。",
            "3幢二单元门口的下水道堵了。楼下某居民家厨房也返水。",
        ),
        ("已请物业疏通，请联系王秀兰 000-0000-0528。", "已请物业疏通。"),
        ("我是王秀兰，灯坏了", "灯坏了"),
        ("5幢302的陆文华欠钱不还，她电话13699990000", "5幢某居民欠钱不还"),
        ("3幢201漏水，已赔1,200元", "3幢某户漏水，已赔1,200元"),
        ("居民王秀兰（13699990000）说好了", "某居民说好了"),
        ("灯坏了\n王秀兰\n请尽快修", "灯坏了\n请尽快修"),
        ("王秀兰 13699990000", ""),
        (" 灯坏了，， ", " 灯坏了，， "),
    ],
)
def test_removal_keeps_what_was_said_and_drops_empty_clauses(text: str, expected: str) -> None:
    assert remove_details(text, find_written_details(text, NAMES)) == expected


@pytest.fixture
def community(db: None) -> Place:
    place = Place.objects.create(kind=Kind.COMMUNITY, code="JG", path="JG/", name="金桂花园", phone="0571-88001234")
    for name in ("陆文华", "金桂", "阿依古丽·买买提"):
        Person.objects.create(
            name=name, name_key=build_name_key(name), place=place, place_path="JG/", added_at=timezone.now()
        )
    return place


@pytest.mark.both_databases
@pytest.mark.usefixtures("community")
@pytest.mark.parametrize("padding", ["", "".join(map(chr, range(0x4E00, 0x5300)))], ids=["short", "long"])
def test_the_roll_gives_the_names_in_three_queries(padding: str, django_assert_num_queries: Any) -> None:
    text = f"{padding}金桂花园的陆文华和阿依古丽 买买提找金桂，值班电话88001234，手机13699990000"
    with django_assert_num_queries(3):
        details = find_personal_details(text)

    assert [detail.text for detail in details] == ["陆文华", "阿依古丽 买买提", "金桂", "13699990000"]


@pytest.mark.usefixtures("community")
def test_the_roll_can_be_left_out_and_other_names_added() -> None:
    assert find_personal_details("陆文华家返水", reads_roll=False) == []
    assert remove_personal_details("甄女士说陆文华家返水", names=["甄女士"]) == "某居民说某居民家返水"


@pytest.mark.parametrize(
    ("text", "expected"),
    [("楼里已恢复安静", "楼里已恢复安静"), ("已去过安静家", "已去过某居民家"), ("安静欠钱不还", "某居民欠钱不还")],
)
def test_a_name_that_is_also_a_word_counts_only_where_it_is_used_as_one(
    community: Place, text: str, expected: str
) -> None:
    Person.objects.create(name="安静", name_key="安静", place=community, place_path="JG/", added_at=timezone.now())
    assert remove_personal_details(text) == expected
