"""The roll of a full export comes into a new installation fact by fact."""

from __future__ import annotations

from datetime import date
from typing import Any

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.db import transaction
from django.test import Client
from time_machine import TimeMachineFixture

from mulin.core.access import actions as access
from mulin.core.access.actions.grids import create_grid
from mulin.core.gate import SYSTEM
from mulin.core.imports.models import Import
from mulin.core.people import encryption
from mulin.core.people.actions import add_person, record_departure
from mulin.core.people.actions.dwellings import update_dwelling
from mulin.core.people.actions.mark_kinds import add_resident_column
from mulin.core.people.actions.marks import add_resident_mark
from mulin.core.people.actions.personal_details import set_identity_number, update_personal_details
from mulin.core.people.changes.households import create_household
from mulin.core.people.guests import GuestDetails
from mulin.core.people.models import IdentityNumber, Mark, Person
from mulin.core.people.models.residence import Dwelling
from mulin.core.people.queries.mark_kinds import get_resident_mark_kinds_by_code
from mulin.core.places.actions import add_place, rename_place
from mulin.core.places.grids import GridMap
from mulin.core.places.models import Place
from mulin.core.places.queries import clear_community_cache
from tests.browsing import Page
from tests.core.access.sign_in_steps import sign_in
from tests.new_street import NOW, NewStreet, finish_import, list_verify_findings
from tests.portal.full_export.archives import PLACES, ROLL, Archive, export_all
from tests.roll_pages import import_list, read_columns

SYSTEM_NOW: dict[str, Any] = {"by": SYSTEM, "now": NOW}
NUMBER = "110105192103041238"
OWN_KINDS = {"空巢": "flag", "车位": "text", "子女电话": "phone"}
PERSON_FIELDS = (
    "name", "phone", "birth_year", "birth_date", "sex", "relation", "ethnicity", "hukou_kind", "hukou_area",
    "hukou_address", "source_key", "known_left_on", "left_day_unknown", "died", "arrival", "arrived_on",
)  # fmt: skip


def fill_roll(street: NewStreet) -> None:
    """Add one of every kind of fact, with the values that a reader of typed lists would change."""
    estate = add_place(parent=street.community, kind="compound", code="B", name="桂花北院", **SYSTEM_NOW)
    building = add_place(parent=estate, kind="building", code="3", name="3幢", **SYSTEM_NOW)
    door, empty_door, _unused_door = (
        add_place(parent=building, kind="door", code=code, name=f"3幢{code}", **SYSTEM_NOW)
        for code in ("101", "102", "103")
    )
    create_grid(community=street.community, name="第2网格", places=[building], **SYSTEM_NOW)
    update_dwelling(door=door, use="let", owner=GuestDetails("房东东", "13600000066"), **SYSTEM_NOW)
    update_dwelling(door=empty_door, use="empty", **SYSTEM_NOW)

    def add(name: str, household: Any, phone: str = "", key: str = "", **details: Any) -> Person:
        person = add_person(name=name, place=door, household=household, phone=phone, source_key=key, **SYSTEM_NOW)
        return update_personal_details(person=person, values=details, **SYSTEM_NOW)

    family, lodgers, lodger = create_household(door, "0042"), create_household(door), create_household(door)
    head = add(
        "甄大海", family, "13900000011", "A-007", relation="head", ethnicity="回族", hukou_kind="separated",
        hukou_area="rural", hukou_address="老街9号",
    )  # fmt: skip
    set_identity_number(person=head, number=NUMBER, **SYSTEM_NOW)
    wife = add("禹𠮷兰", family, "0571-88001234", relation="spouse", sex="female", birth_date=date(1930, 7, 1))
    add("租一", lodgers, hukou_kind="newcomer")
    add("租二", lodgers)
    add("独租", lodger, relation="head")
    record_departure(person=add("甄老太", family), on=date(2025, 2, 3), died=True, **SYSTEM_NOW)
    record_departure(person=street.people["贺敏"], on=date(2026, 5, 6), **SYSTEM_NOW)
    record_departure(person=street.people["段建军"], day_unknown=True, **SYSTEM_NOW)
    add_person(name="无门牌", place=street.community, arrival="moved_in", arrived_on=date(2026, 3, 1), **SYSTEM_NOW)

    codes = {
        name: add_resident_column(
            place=street.community, name=name, purpose="service", value_type=kind, **SYSTEM_NOW
        ).code
        for name, kind in OWN_KINDS.items()
    }
    for person, kind, value, starts_on, ends_on in (
        (head, "dibao", "", date(2019, 1, 1), date(2020, 12, 31)),
        (head, "dibao", "待复核，B类", date(2025, 3, 1), None),
        (head, "disabled", "二级（肢体）", None, date(2027, 6, 30)),
        (head, "contact", "甄小河 儿子", None, None),
        (head, "contact_phone", "13800000022", None, None),
        (head, "second_phone", "13500000055", None, None),
        (head, codes["空巢"], "", date(2026, 1, 1), None),
        (head, codes["车位"], "007", None, None),
        (head, codes["子女电话"], "13400000044", None, None),
        (wife, "veteran", "", None, None),
        (wife, "alone", "", None, date(2021, 1, 1)),
        (wife, "remark", "无", None, None),
    ):
        add_resident_mark(person=person, kind=kind, value=value, starts_on=starts_on, ends_on=ends_on, **SYSTEM_NOW)


def drop_street_code(path: str) -> str:
    return path.partition("/")[2]


def read_facts() -> set[tuple[object, ...]]:
    """Return each fact of the roll as its subject, its name and its value, straight from the database."""
    kinds = get_resident_mark_kinds_by_code()
    grids = GridMap()
    facts: set[tuple[object, ...]] = set()
    for person in Person.objects.all():
        subject = f"{person.name} {drop_street_code(person.place_path)}"
        facts |= {(subject, field, getattr(person, field)) for field in PERSON_FIELDS}
        for mark in Mark.objects.filter(person=person):
            facts.add((subject, kinds[mark.kind].name, mark.value, mark.starts_on, mark.ends_on))
        for row in IdentityNumber.objects.filter(person=person):
            facts.add((subject, "number", encryption.decrypt_identity_number(row)))
        if person.household and not person.left_on:
            members = person.household.people.filter(left_on=None).values_list("name", flat=True)
            facts.add((subject, "household", person.household.number, frozenset(members)))
            facts.add((subject, "grid", grids.get_grid_name(person.place_path)))

    for place in Place.objects.exclude(parent=None):
        facts.add((drop_street_code(place.path), place.kind, place.name, place.phone, place.lat_e7, place.lon_e7))
    for dwelling in Dwelling.objects.all():
        owner = (dwelling.owner.name, dwelling.owner.phone) if dwelling.owner else None
        facts.add((drop_street_code(dwelling.door.path), dwelling.use, owner))
    return facts


def set_up_other_street() -> Client:
    """Return the office's browser in an installation that has only a sub-district, with another code."""
    clear_community_cache()
    place = add_place(parent=None, kind="street", code="XJ", name="新建街道", **SYSTEM_NOW)
    login = access.create_staff_login(username="new", display_name="新主任", place=place, **SYSTEM_NOW)
    access.grant_role(login, role="office", place=place, **SYSTEM_NOW)
    client = Client()
    sign_in(client, login)
    return client


def upload(client: Client, kind: str, archive: Archive, name: str) -> Page:
    file = SimpleUploadedFile("名单.xlsx", archive.zip.read(name))
    return Page(client, f"/desk/import/{kind}/").submit(file=file)


def import_roll(client: Client, archive: Archive) -> Import:
    preview = upload(client, "people", archive, ROLL)
    endings = preview.main.xpath(".//input[@type='radio'][@value='ended']/@name")
    answers = dict.fromkeys(endings, "ended") | preview.choose("继续导入，新增居民不登记门牌")
    preview.press("按以上选择重新检查", **answers).press("确认导入")
    return Import.objects.latest("pk")


@pytest.mark.django_db
@pytest.mark.both_databases
def test_the_roll_comes_into_a_new_installation_with_every_fact(time_machine: TimeMachineFixture) -> None:
    time_machine.move_to(NOW, tick=True)
    with transaction.atomic():
        old_street = NewStreet()
        fill_roll(old_street)
        facts = read_facts()
        archive = export_all(old_street)
        transaction.set_rollback(True)

    row = next(row for row in archive.read_table(ROLL) if row["姓名"] == "甄大海")
    headings = ("电话", "身份证号", "与户主关系", "户籍地址", "低保", "紧急联系人")
    assert [row[heading] for heading in headings] == ["13900000011", NUMBER, "户主", "老街9号", "是", "甄小河 儿子"]
    assert ("甄大海 GH/B/3/101/", "低保", "", date(2019, 1, 1), date(2020, 12, 31)) in facts
    assert not Person.objects.exists()

    office = set_up_other_street()
    finish_import(upload(office, "places", archive, PLACES))
    description = archive.zip.read("说明.txt").decode()
    for name, kind in OWN_KINDS.items():
        assert f"   {name}：" in description
        Page(office, "/desk/people/").follow("新增列").submit(name=name, type=kind, purpose="service")
    import_roll(office, archive)

    new_facts = read_facts()
    assert sorted(map(str, facts ^ new_facts)) == []
    assert list_verify_findings() == []

    second_import = import_roll(office, archive)
    assert (second_import.new, second_import.changed, second_import.left_out) == (0, 0, 0)
    assert read_facts() == facts


def test_places_are_listed_under_todays_numbers(street: NewStreet) -> None:
    rename_place(place=Place.objects.get(path="BG/GH/3/"), name="8幢", **SYSTEM_NOW)

    archive = export_all(street)

    rows = [(row["代号"], row["名称"], row["上级"]) for row in archive.read_table(PLACES)]
    assert rows[:3] == [("GH", "桂花社区", None), ("8", "8幢", "GH"), ("101", "8幢101", "GH/8")]
    assert archive.read_table(ROLL)[0]["门牌"] == "8幢101"


def test_a_column_that_was_edited_counts_before_the_record(street: NewStreet) -> None:
    records = '"[{""标签"": ""备注"", ""内容"": ""旧话""}, {""标签"": ""低保"", ""起"": ""2025-03-01""}]"'

    import_list(street, f"姓名,门牌,备注,低保,标签记录\n甄大海,3-501,新话,否,{records}\n")

    assert read_columns("甄大海") == {"remark": "新话"}


@pytest.mark.parametrize(
    "cell",
    ["低保", "[1]", '[{""标签"": ""低保"", ""止"": ""明年""}]', '[{""标签"": ""备注"", ""内容"": ""患有癌症""}]'],
)
def test_a_damaged_record_is_asked_about(street: NewStreet, cell: str) -> None:
    table = f'姓名,门牌,标签记录\n甄大海,3-501,"{cell}"\n'

    preview = street.open("/desk/import/people/").submit(file=SimpleUploadedFile("名单.csv", table.encode()))

    assert "“标签记录”中有 1 种内容" in preview.text
