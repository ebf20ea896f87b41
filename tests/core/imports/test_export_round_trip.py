"""An exported list imports again without changes, and holds nothing that the viewer may not see."""

from __future__ import annotations

import io
from datetime import datetime, timedelta

import openpyxl
import pytest
from django.test import Client
from django.utils import translation

from mulin.apps.voice.actions import intake
from mulin.apps.voice.models import Voice
from mulin.core.access.models import Look
from mulin.core.gate import SYSTEM
from mulin.core.groups.models import Group, GroupKind
from mulin.core.imports.lists import import_list
from mulin.core.imports.plan import ImportPlan
from mulin.core.imports.registry import IMPORT_TYPES
from mulin.core.people.actions import add_person
from mulin.core.people.models import Person
from mulin.core.places.models import Facility
from mulin.core.places.models import Kind as PlaceKind
from mulin.core.spreadsheet import read_spreadsheet
from mulin.core.spreadsheet.fields import guess_column_mapping
from tests.core.street_setup import NOW, TODAY, Street, build, make_group, make_place, sign_in_with_role

pytestmark = pytest.mark.django_db
LATER = (TODAY + timedelta(days=90)).isoformat()
HELPERS = (
    "姓名,社区,身份,几户,会帮什么,会说,有空,性别,培训管到哪天\n"
    f"李志强,GH,党员,2,买菜买药、陪着看病,本地话,双休日,男,{LATER}\n"
)
HOMES = (
    "姓名,社区,门牌,需要帮什么,有多要紧,多久去一次,上门要注意,方便的时间,重新评估,签字\n"
    f'王桂芳,GH,3-201,有人说说话、打扫,家里帮不上多少,每周一次,"走得慢，按了铃多等一会儿；家里有狗",晚上,{LATER},是\n'
)
PAGES = {
    "people": "/desk/people/",
    "places": "/desk/places/",
    "units": "/desk/groups/",
    "facilities": "/desk/nearby/facilities/",
    "homes": "/desk/care/?show=alone",
    "helpers": "/desk/care/?list=helpers",
    "voices": "/desk/voices/",
}


def import_file(kind: str, content: bytes) -> ImportPlan:
    sheet = read_spreadsheet(content)
    import_type = IMPORT_TYPES[kind]
    return import_list(import_type, sheet, guess_column_mapping(import_type.fields, sheet.head), by=SYSTEM, now=NOW)


def export_list(browser: Client, address: str, form: str = "xlsx") -> bytes:
    separator = "&" if "?" in address else "?"
    response = browser.get(f"{address}{separator}save={form}", headers={"accept-language": "en"})
    assert response.status_code == 200
    assert f".{form}" in response["Content-Disposition"]

    return response.content


def read_xlsx_rows(content: bytes) -> list[tuple[object, ...]]:
    sheet = openpyxl.load_workbook(io.BytesIO(content)).active
    return list(sheet.iter_rows(values_only=True))


@pytest.fixture
def town() -> Street:
    """Two estates with a building 5 each, and somebody on every list.

    `build()` has already given the community GH (path "BG/GH/") the buildings 3 and 4, and the door 3-201.
    """
    street = build()
    doors = []
    for code, name in (("B", "桂花北院"), ("C", "桂花南院")):
        estate = make_place(street.gh, PlaceKind.COMPOUND, code, name)
        building = make_place(estate, PlaceKind.BUILDING, "5", "5幢")
        doors.append(make_place(building, PlaceKind.DOOR, "201", "5幢201"))

    add_person(name="王桂芳", place=street.door, phone="13800001234", birth_year=1944, by=SYSTEM, now=NOW)
    add_person(name="李志强", place=street.gh, by=SYSTEM, now=NOW)
    add_person(name="王桂芳", place=doors[0], phone="+86 571 8800 1234", by=SYSTEM, now=NOW)
    add_person(name="王桂芳", place=doors[1], by=SYSTEM, now=NOW)
    add_person(name="张银", place=street.yx, by=SYSTEM, now=NOW)

    make_group(estate, "GH:choir", GroupKind.TEAM, "南院合唱队")
    Group.objects.filter(key="GH:property").update(phone="0571-88001234", hours="每天 7:30-19:30", answers=False)

    facts = {"place_path": "BG/GH/", "lat_e7": 300159272, "lon_e7": 1200000000, "source": "演示", "starts_on": TODAY}
    Facility.objects.create(need="park", name="小游园", hours="24/7", step_free="yes", **facts)
    Facility.objects.create(need="market", name="菜场", hours="Mo-Sa 08:00-18:00; PH off", phone="0571-1", **facts)

    # Two of the texts begin as a spreadsheet's formulas do.
    for minutes, words in enumerate(("路灯不亮", "=楼道里的灯\n也不亮", "-3 楼漏水"), start=3):
        heard_at = NOW - timedelta(minutes=minutes)
        intake.record_voice(by=SYSTEM, now=NOW, words=words, channel="phone", place=street.door, heard_at=heard_at)

    helpers_plan = import_file("helpers", HELPERS.encode())
    homes_plan = import_file("homes", HOMES.encode())
    assert helpers_plan.new == 1
    assert homes_plan.new == 1

    return street


@pytest.mark.parametrize("form", ["xlsx", "csv"])
@pytest.mark.parametrize("kind", PAGES)
def test_a_saved_list_comes_in_as_nothing_new(town: Street, kind: str, form: str) -> None:
    secretary = sign_in_with_role("secretary", town.gh)
    content = export_list(secretary, PAGES[kind], form)
    row_count = len(read_spreadsheet(content).lines)

    plan = import_file(kind, content)

    assert plan.problems == []
    assert (plan.new, plan.changed, plan.same) == (0, 0, row_count)
    assert plan.same


def test_everything_below_a_place_is_saved_from_its_page(town: Street) -> None:
    secretary = sign_in_with_role("secretary", town.gh)
    content = export_list(secretary, f"/desk/places/{town.gh.uuid}/")

    plan = import_file("places", content)

    assert plan.same == 9  # 2 estates, 2 + 2 buildings and 1 + 2 doors
    _head, first_row, *_ = read_xlsx_rows(content)
    assert first_row[:4] == ("楼栋", "3", "3幢", "BG/GH")


def test_a_name_that_begins_like_a_formula_stays_text(town: Street) -> None:
    add_person(name="=1+1", place=town.gh, by=SYSTEM, now=NOW)
    secretary = sign_in_with_role("secretary", town.gh)

    content = export_list(secretary, "/desk/people/")

    book = openpyxl.load_workbook(io.BytesIO(content))
    name_cells = {cell.value: cell for cell in book.active["A"]}
    assert name_cells["=1+1"].data_type == "s"  # a string, not a formula
    assert book.active.freeze_panes == "A2"  # every export keeps its row of headings in view

    # A CSV cell has no type, so a leading apostrophe marks it as text.
    csv_content = export_list(secretary, "/desk/people/", "csv")
    assert b"\n'=1+1," in csv_content.replace(b"\r", b"")


def test_telephones_stay_masked_and_an_import_keeps_the_real_ones(town: Street) -> None:
    secretary = sign_in_with_role("secretary", town.gh)
    content = export_list(secretary, "/desk/people/")
    exported_phones = {phone for _name, _community, _door, phone, *_ in read_xlsx_rows(content)}
    assert "138****1234" in exported_phones

    # Without her birth year, the import has something to write to the record.
    Person.objects.filter(birth_year=1944).update(birth_year=None)
    plan = import_file("people", content)
    assert plan.changed == 1
    assert Person.objects.get(birth_year=1944).phone == "13800001234"


def test_a_masked_telephone_of_somebody_new_is_named(town: Street) -> None:
    """A masked number cannot be stored, so the import type's `remarks`, its notes about a whole list, warn of it."""
    sheet = read_spreadsheet("姓名,社区,电话\n赵小兰,GH,139****0001\n钱进,GH,13900000002\n".encode())
    import_type = IMPORT_TYPES["people"]
    mapping = guess_column_mapping(import_type.fields, sheet.head)
    with translation.override("en"):
        (remark,) = import_type.remarks(sheet, mapping)
    assert "row 2" in remark
    assert "new ones have none" in remark

    # A list without rows gets no remark.
    no_rows = sheet.slice_rows(start=1, end=1)
    assert import_type.remarks(no_rows, mapping) == []

    # The preview page shows the same remark, here in Chinese.
    upload = io.BytesIO("姓名,社区,电话\n赵小兰,GH,139****0001\n".encode())
    upload.name = "名单.csv"
    page = sign_in_with_role("secretary", town.gh).post("/desk/import/people/", {"file": upload}, follow=True)
    assert "首次出现在第 2 行" in page.content.decode()


def test_nobody_is_asked_which_map_saved_points_are_from(town: Street) -> None:
    secretary = sign_in_with_role("secretary", town.gh)
    upload = io.BytesIO(export_list(secretary, PAGES["facilities"]))
    upload.name = "设施名单.xlsx"
    page = secretary.post("/desk/import/facilities/", {"file": upload}, follow=True)

    assert page.context["upload"].coordinates == "wgs84"
    assert "确认导入" in page.content.decode()


def test_dates_are_exported_as_date_cells(town: Street) -> None:
    secretary = sign_in_with_role("secretary", town.gh)

    content = export_list(secretary, PAGES["homes"])

    _head, first_row, *_ = read_xlsx_rows(content)
    reassessment_due = first_row[8]
    assert reassessment_due == datetime.fromisoformat(LATER)


def test_the_list_is_filtered_as_the_page_and_holds_only_ones_own(town: Street) -> None:
    secretary = sign_in_with_role("secretary", town.gh)

    filtered_rows = read_xlsx_rows(export_list(secretary, "/desk/people/?q=王桂芳"))
    assert [name for name, *_ in filtered_rows] == ["姓名", "王桂芳", "王桂芳", "王桂芳"]

    all_rows = read_xlsx_rows(export_list(secretary, "/desk/people/"))
    assert "张银" not in {name for name, *_ in all_rows}  # lives in the other community

    unknown_format_response = secretary.get("/desk/people/?save=exe")
    assert unknown_format_response.headers["Content-Type"].startswith("text/html")


def test_who_may_not_see_a_list_does_not_get_it(town: Street) -> None:
    callback = sign_in_with_role("callback", town.gh)
    for page in PAGES.values():
        separator = "&" if "?" in page else "?"
        assert callback.get(f"{page}{separator}save=csv").status_code == 404


def test_exporting_care_needs_is_recorded_in_the_access_log(town: Street) -> None:
    secretary = sign_in_with_role("secretary", town.gh)

    export_list(secretary, PAGES["homes"])

    resident = Person.objects.get(birth_year=1944)
    assert Look.objects.filter(subject=resident.uuid, field="care").exists()


def test_a_saved_voice_with_other_words_is_named_and_one_entered_by_mistake_is_new(town: Street) -> None:
    voice = Voice.objects.latest("pk")
    number = voice.thread.number

    def import_voice(words: str) -> ImportPlan:
        return import_file("voices", f"台账号,社区,说了什么\n{number},GH,{words}\n".encode())

    other_words_plan = import_voice("五楼漏水")
    assert [(problem.line, problem.column) for problem in other_words_plan.problems] == [(2, "诉求内容")]
    assert number in other_words_plan.problems[0].what

    same_words_plan = import_voice("-3 楼漏水")
    assert same_words_plan.same == 1

    Voice.objects.filter(pk=voice.pk).update(state=Voice.State.MISTAKE)
    plan_after_mistake = import_voice("-3 楼漏水")
    assert plan_after_mistake.new == 1
