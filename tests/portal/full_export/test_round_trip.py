"""The roll of a full export comes into a new installation fact by fact."""

from __future__ import annotations

import json
from collections import Counter
from dataclasses import replace
from datetime import date, timedelta
from typing import Any

import pytest
from django.apps import apps
from django.core.files.uploadedfile import SimpleUploadedFile
from django.db import transaction
from django.test import Client
from django.utils import timezone
from time_machine import TimeMachineFixture

from mulin.core.access import actions as access
from mulin.core.access.actions.grids import create_grid
from mulin.core.exports.spreadsheets import build_csv
from mulin.core.gate import SYSTEM
from mulin.core.imports import background
from mulin.core.imports.desk import preview as preview_module
from mulin.core.imports.models import Import
from mulin.core.imports.registry import IMPORT_TYPES
from mulin.core.imports.undo.undoing import undo_whole_import
from mulin.core.people import encryption
from mulin.core.people.actions import add_person, record_departure
from mulin.core.people.actions.consents import record_consent, withdraw_consent
from mulin.core.people.actions.delegations import create_delegation
from mulin.core.people.actions.dwellings import update_dwelling
from mulin.core.people.actions.mark_kinds import add_resident_column, propose_resident_mark_kind
from mulin.core.people.actions.marks import add_resident_mark
from mulin.core.people.actions.personal_details import set_identity_number, update_personal_details
from mulin.core.people.changes.households import create_household
from mulin.core.people.guests import GuestDetails, create_guest
from mulin.core.people.models import (
    Consent,
    Delegation,
    Departure,
    Different,
    Household,
    IdentityNumber,
    Mark,
    MarkKind,
    Person,
)
from mulin.core.people.models.residence import Dwelling
from mulin.core.people.queries.mark_kinds import get_resident_mark_kinds_by_code
from mulin.core.places.actions import add_place, rename_place
from mulin.core.places.grids import GridMap
from mulin.core.places.models import Place
from mulin.core.places.queries import clear_community_cache
from tests.browsing import Page
from tests.core.access.sign_in_steps import sign_in
from tests.new_street import NOW, NewStreet, finish_import, list_verify_findings
from tests.portal.full_export.archives import PLACES, ROLL, Archive, export_all, run_jobs
from tests.roll_pages import import_list, read_columns

SYSTEM_NOW: dict[str, Any] = {"by": SYSTEM, "now": NOW}
NUMBER = "110105192103041238"
OWN_KINDS = {"空巢": "flag", "车位": "text", "子女电话": "phone"}
# The models of the roll, each with the fields that stay behind: who typed a fact and when, and an installation's own
# keys. Every other field is compared, so a new one fails until it travels or is listed.
UNCOMPARED_FIELDS = {
    Person: {"added_at", "left_noted_at", "merged_into"},
    Household: {"label"},
    Dwelling: {"corrected_by_hand"},
    Departure: {"noted_at", "done"},
    IdentityNumber: {"ciphertext", "under_key", "recorded_at", "recorded_by"},
    MarkKind: {"code", "proposed_at", "proposed_by", "approved_at", "approved_by"},
    Mark: {"checked_by"},
    Consent: {"recorded_at", "recorded_by"},
    Delegation: {"recorded_by", "end_recorded_at"},
    Different: {"said_at", "said_by"},
}
# The other models of `people` record the staff's work, and are exported only to be read.
RECORDS_OF_WORK = {
    "Change", "ContactRecord", "DataRequest", "DwellingChange", "Edit", "ErasedCount", "Handover", "HandoverSubject",
    "Merge", "Proof", "RecordReview", "TimeAway", "Vacancy",
}  # fmt: skip
# The fields that are empty in all of `fill_roll`, which gives every other one a value.
EMPTY_FIELDS = {"MarkKind.retired_at", "Consent.subject"}


def fill_roll(street: NewStreet) -> None:
    """Add one of every kind of fact, with the values that a reader of typed lists would change."""
    estate = add_place(parent=street.community, kind="compound", code="B", name="桂花北院", **SYSTEM_NOW)
    building = add_place(parent=estate, kind="building", code="3", name="3幢", **SYSTEM_NOW)
    door, empty_door, owned_door, _unused_door = (
        add_place(parent=building, kind="door", code=code, name=f"3幢{code}", **SYSTEM_NOW)
        for code in ("101", "102", "103", "104")
    )
    create_grid(community=street.community, name="第2网格", places=[building], **SYSTEM_NOW)
    update_dwelling(door=door, use="let", owner=GuestDetails("房东东", "13600000066"), **SYSTEM_NOW)
    update_dwelling(door=empty_door, use="empty", **SYSTEM_NOW)

    def add(name: str, household: Any, phone: str = "", key: str = "", **details: Any) -> Person:
        person = add_person(name=name, place=door, household=household, phone=phone, source_key=key, **SYSTEM_NOW)
        if key:
            Person.objects.filter(pk=person.pk).update(source_list=street.community.path)
        return update_personal_details(person=person, values=details, **SYSTEM_NOW)

    family, lodgers, lodger = create_household(door, "0042"), create_household(door), create_household(door)
    head = add(
        "甄大海", family, "13900000011", "A-007", relation="head", ethnicity="回族", hukou_kind="separated",
        hukou_area="rural", hukou_address="老街9号",
    )  # fmt: skip
    set_identity_number(person=head, number=NUMBER, **SYSTEM_NOW)
    wife = add("禹𠮷兰", family, "0571-88001234", relation="spouse", sex="female", birth_date=date(1930, 7, 1))
    child = add("甄小宝", family, birth_date=date(2020, 6, 1))
    add("租一", lodgers, hukou_kind="newcomer")
    add("租二", lodgers)
    add("独租", lodger, relation="head")
    record_departure(person=add("甄老太", family), on=date(2025, 2, 3), died=True, **SYSTEM_NOW)
    record_departure(person=add("租三", lodgers), on=date(2024, 8, 9), **SYSTEM_NOW)
    record_departure(person=street.people["贺敏"], on=date(2026, 5, 6), **SYSTEM_NOW)
    record_departure(person=street.people["贺敏"], on=date(2026, 7, 8), died=True, **SYSTEM_NOW)
    record_departure(person=street.people["段建军"], day_unknown=True, **SYSTEM_NOW)
    add_person(name="无门牌", place=street.community, arrival="moved_in", arrived_on=date(2026, 3, 1), **SYSTEM_NOW)

    codes = {
        name: add_resident_column(
            place=street.community, name=name, purpose="service", value_type=kind, **SYSTEM_NOW
        ).code
        for name, kind in OWN_KINDS.items()
    }
    dog_kind = propose_resident_mark_kind(
        place=street.community, name="养犬", purpose="办理犬证", ground="养犬管理条例", months=6, **SYSTEM_NOW
    )
    MarkKind.objects.filter(pk=dog_kind.pk).update(approved_at=NOW)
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
        (wife, dog_kind.code, "", None, None),
        (wife, "veteran", "", None, None),
        (wife, "alone", "", None, date(2021, 1, 1)),
        (wife, "remark", "无", None, None),
    ):
        add_resident_mark(person=person, kind=kind, value=value, starts_on=starts_on, ends_on=ends_on, **SYSTEM_NOW)

    # Guests with a resident's name, and two whom nothing tells apart.
    namesake, _first_li, second_li, dead_guest = (
        create_guest(name=name, phone=phone, place_path=door.path, now=NOW)
        for name, phone in (("甄大海", ""), ("李客", ""), ("李客", ""), ("故客", "13300000033"))
    )
    Different.objects.create(one=head, other=namesake, said_at=NOW, said_by=SYSTEM.ref)
    update_dwelling(door=empty_door, owner=namesake, **SYSTEM_NOW)
    update_dwelling(door=owned_door, owner=dead_guest, **SYSTEM_NOW)
    update_dwelling(door=street.people["高立群"].place, use="let", owner=wife, **SYSTEM_NOW)
    record_departure(person=dead_guest, on=date(2026, 2, 2), died=True, **SYSTEM_NOW)

    terms = {"purposes": ["photo", "voice"], "starts_on": date(2025, 1, 1), "ends_on": date(2034, 5, 31)}
    create_delegation(principal=child, delegate=second_li, **terms, **SYSTEM_NOW)
    create_delegation(principal=wife, delegate=street.people["高立群"], **terms, **SYSTEM_NOW)
    record_consent(person=child, purpose="photo", wording="同意", given_by=second_li, on=date(2025, 4, 5), **SYSTEM_NOW)
    record_consent(person=head, purpose="care", wording="迁出前都同意", on=date(2024, 1, 2), **SYSTEM_NOW)
    record_consent(person=wife, purpose="news", wording="同意报道", on=date(2024, 1, 2), **SYSTEM_NOW)
    withdraw_consent(person=wife, purpose="news", on=date(2025, 6, 1), **SYSTEM_NOW)
    withdraw_consent(person=street.people["高立群"], purpose="contact", **SYSTEM_NOW)


def drop_street_code(path: str) -> str:
    return path.partition("/")[2]


def describe_value(value: Any) -> Any:
    """Return a value as it must read in any installation."""
    if isinstance(value, Person):
        return value.name, value.phone, drop_street_code(value.place_path)
    if isinstance(value, Household):
        return value.number, sorted(value.people.values_list("name", flat=True))
    if isinstance(value, Place):
        return drop_street_code(value.path)
    return drop_street_code(value) if str(value).startswith(("BG/", "XJ/")) else value


def read_rows(model: Any) -> list[dict[str, Any]]:
    skipped_names = {"id", "uuid", *UNCOMPARED_FIELDS[model]}
    names = [field.name for field in model._meta.concrete_fields if field.name not in skipped_names]
    return [{name: describe_value(getattr(row, name)) for name in names} for row in model._base_manager.all()]


def read_facts() -> Counter[str]:
    """Return each row of the roll with all its fields, straight from the database."""
    kind_names = {code: kind.name for code, kind in get_resident_mark_kinds_by_code().items()}
    facts: list[object] = []
    for model in UNCOMPARED_FIELDS:
        for row in read_rows(model):
            if model is Mark:
                row["kind"] = kind_names[row["kind"]]
            facts.append((model.__name__, sorted(map(str, row.values())) if model is Different else row))

    grids = GridMap()
    facts += [(person.name, grids.get_grid_name(person.place_path)) for person in Person.objects.filter(left_on=None)]
    facts += [(row.person.name, encryption.decrypt_identity_number(row)) for row in IdentityNumber.objects.all()]
    facts += [
        (drop_street_code(place.path), place.kind, place.name, place.phone, place.lat_e7, place.lon_e7)
        for place in Place.objects.exclude(parent=None)
    ]
    return Counter(map(str, facts))


def list_empty_fields() -> set[str]:
    empty_fields = set()
    for model in UNCOMPARED_FIELDS:
        rows = read_rows(model)
        empty_fields |= {f"{model.__name__}.{name}" for name in rows[0] if not any(row[name] for row in rows)}
    return empty_fields


def test_every_model_of_people_travels_or_is_a_record_of_work() -> None:
    names = {model.__name__ for model in apps.get_app_config("people").get_models()}

    assert names == {model.__name__ for model in UNCOMPARED_FIELDS} | RECORDS_OF_WORK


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


def preview_roll(client: Client, archive: Archive) -> Page:
    preview = upload(client, "people", archive, ROLL)
    endings = preview.main.xpath(".//select[option/@value='ended']/@name")
    answers = dict.fromkeys(endings, "ended") | preview.choose("继续导入，新增居民不登记门牌")
    return preview.press("按以上选择重新检查", **answers)


def confirm_import(preview: Page) -> Import:
    preview.press("确认导入")
    run_jobs()
    return Import.objects.latest("pk")


@pytest.mark.django_db
@pytest.mark.both_databases
def test_the_roll_comes_into_a_new_installation_with_every_fact(
    time_machine: TimeMachineFixture, monkeypatch: pytest.MonkeyPatch
) -> None:
    time_machine.move_to(NOW, tick=True)
    with transaction.atomic():
        old_street = NewStreet()
        fill_roll(old_street)
        assert list_empty_fields() == EMPTY_FIELDS
        facts = read_facts()
        archive = export_all(old_street)
        transaction.set_rollback(True)

    row = next(row for row in archive.read_table(ROLL) if row["姓名"] == "甄大海")
    headings = ("电话", "身份证号", "与户主关系", "户籍地址", "低保", "紧急联系人")
    assert [row[heading] for heading in headings] == ["13900000011", NUMBER, "户主", "老街9号", "是", "甄小河 儿子"]
    assert not Person.objects.exists()

    time_machine.shift(timedelta(days=40))
    office = set_up_other_street()
    finish_import(upload(office, "places", archive, PLACES))
    facts_before = read_facts()
    preview = preview_roll(office, archive)
    for words in ("将添加自设标签“车位”（文字），每 24 个月核实一次", "5 行为来宾", "用电话联系我 已撤回"):
        assert words in preview.text
    first_import = confirm_import(preview)
    assert read_facts() == facts

    undo_whole_import(first_import, by=SYSTEM, now=timezone.now())
    assert first_import.state == "undone"
    MarkKind.objects.exclude(retired_at=None).delete()
    assert read_facts() == facts_before

    # In batches, an owner or a delegate can come in long after the row that names her.
    monkeypatch.setattr(preview_module, "MAX_INLINE_ROWS", 5)
    monkeypatch.setattr(background, "IMPORT_TYPES", {"people": replace(IMPORT_TYPES["people"], batch=9)})
    preview_roll(office, archive).press("仅导入无误的行")
    run_jobs()
    assert read_facts() == facts
    assert list_verify_findings() == []

    monkeypatch.undo()
    last_import = confirm_import(preview_roll(office, archive))
    assert (last_import.new, last_import.changed, last_import.left_out) == (0, 0, 0)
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
    ["低保", "[1]", '[{""标签"": ""低保"", ""止"": ""明年""}]', '[{""标签"": ""备注"", ""内容"": ""癌症""}]'],
)
def test_a_damaged_record_is_asked_about(street: NewStreet, cell: str) -> None:
    table = f'姓名,门牌,标签记录\n甄大海,3-501,"{cell}"\n'

    preview = street.open("/desk/import/people/").submit(file=SimpleUploadedFile("名单.csv", table.encode()))

    assert "“标签记录”中有 1 种内容" in preview.text


def test_a_retyped_arrival_is_read_or_asked_about(street: NewStreet) -> None:
    table = "姓名,门牌,入住记录\n甄大海,3-501,迁入\u00a02025-03-01\n甄小河,3-501,去年搬来\n"

    preview = street.open("/desk/import/people/").submit(file=SimpleUploadedFile("名单.csv", table.encode()))

    assert "“入住记录”中有 1 种内容无法导入：去年搬来" in preview.text


def preview_records(street: NewStreet, name: str, records: object, role: str = "secretary", row_type: str = "") -> Page:
    rows = [
        ("姓名", "门牌", "档案类别", "档案记录"),
        ("甄大海", "3-501", "", ""),
        (name, "3-102" if name else "", row_type, json.dumps(records, ensure_ascii=False)),
    ]
    return street.open("/desk/import/people/", role).submit(file=SimpleUploadedFile("名单.csv", build_csv(rows)))


def test_damaged_consents_are_asked_about(street: NewStreet) -> None:
    consent = {"同意人": "本人", "事项": "photo", "措辞": "同意", "时间": "2025-03-01T10:00:00+08:00"}
    damages = ({"事项": "all"}, {"时间": "2025-03-01"}, {"时间": ""}, {"措辞": ""}, {"代为同意的人": "本人"})

    assert "种内容" not in preview_records(street, "贺敏", {"同意": [consent]}).text
    for records in ([], {"新记录": 1}, *({"同意": [consent | damage]} for damage in damages)):
        assert "“档案记录”中有 1 种内容" in preview_records(street, "贺敏", records).text, records


def test_a_list_neither_revives_a_consent_nor_hides_a_withdrawal(street: NewStreet) -> None:
    person = street.people["贺敏"]
    record_consent(person=person, purpose="photo", wording="同意", on=date(2025, 1, 1), **SYSTEM_NOW)
    withdraw_consent(person=person, purpose="contact", **SYSTEM_NOW)
    consent = {"同意人": "本人", "措辞": "同意", "时间": "2025-03-01T10:00:00+08:00"}

    withdrawal = consent | {"事项": "photo", "撤回时间": "2025-04-01T10:00:00+08:00"}
    assert "请先在居民档案中登记撤回" in preview_records(street, "贺敏", {"同意": [withdrawal]}).text

    result = confirm_import(preview_records(street, "贺敏", {"同意": [consent | {"事项": "contact"}]}))
    assert (result.new, result.changed) == (1, 1)
    assert [row.withdrawn_at for row in person.consents.filter(purpose="contact")] == [NOW, NOW]


def test_a_registered_resident_gets_her_move_and_her_later_death(street: NewStreet) -> None:
    def preview_death(day: str) -> Page:
        rows = [
            ("姓名", "门牌", "居住状态", "迁出或去世日期", "档案记录"),
            ("贺敏", "3-102", "已去世", day, '{"生前迁出日期": "2026-05-06"}'),
        ]
        preview = street.open("/desk/import/people/").submit(file=SimpleUploadedFile("名单.csv", build_csv(rows)))
        endings = preview.main.xpath(".//select[option/@value='ended']/@name")
        return preview.press("按以上选择重新检查", **dict.fromkeys(endings, "ended"))

    person = Person.objects.filter(pk=street.people["贺敏"].pk)
    assert "迁出日期须早于去世日期" in preview_death("2026-05-01").text

    result = confirm_import(preview_death("2026-07-08"))
    assert (person.get().left_on, person.get().later_death_on) == (date(2026, 5, 6), date(2026, 7, 8))

    undo_whole_import(result, by=SYSTEM, now=timezone.now())
    assert (person.get().left_on, person.get().later_death_on) == (None, None)


def test_a_file_is_no_approval_of_a_purpose(street: NewStreet) -> None:
    column = {"名称": "养犬", "类型": "flag", "用途": "办理犬证", "依据": "养犬管理条例", "核实周期": 12}

    preview = preview_records(street, "", column, "worker", "自设列")
    assert "“养犬”须由社区书记或街道办导入" in preview.text
    confirm_import(preview)
    assert not MarkKind.objects.exists()

    assert "不得登记宗教信仰" in preview_records(street, "", column | {"名称": "信教"}, row_type="自设列").text
    confirm_import(preview_records(street, "", column, row_type="自设列"))
    assert [(kind.name, bool(kind.approved_at), kind.approved_by) for kind in MarkKind.objects.all()] == [
        ("养犬", True, "")
    ]
