from datetime import timedelta

import pytest

from mulin.core.gate import SYSTEM
from mulin.core.groups.models import Group
from mulin.core.imports import history
from mulin.core.imports.lists import import_list
from mulin.core.imports.models import Changed, Import, Made
from mulin.core.imports.registry import IMPORT_TYPES
from mulin.core.imports.undo import undoing
from mulin.core.people.actions import record_consent, update_person
from mulin.core.people.models import Household, Person, Purpose
from mulin.core.places.models import Facility, Place
from mulin.core.refusals import Refusal
from mulin.core.spreadsheet import read_spreadsheet
from mulin.core.spreadsheet.fields import guess_column_mapping
from tests.core.street_setup import NOW, build

pytestmark = pytest.mark.django_db
LATER = NOW + timedelta(hours=1)


@pytest.fixture
def town():
    return build()


def import_and_record(kind, text, by=SYSTEM):
    content = text.encode()
    source = history.create_import_record(kind=kind, name="名单.csv", data=content, by=by, now=NOW)
    sheet = read_spreadsheet(content)
    mapping = guess_column_mapping(IMPORT_TYPES[kind].fields, sheet.head)
    plan = import_list(IMPORT_TYPES[kind], sheet, mapping, by=by, now=NOW, leave_out=True, source=source)
    history.mark_import_done(source)
    return source, plan


def undo_and_get_state(source, by=SYSTEM):
    return undoing.undo_whole_import(source, by=by, now=LATER).state


def list_unreverted_reasons(source):
    return [(row.who, row.why) for row in undoing.list_unreverted_rows(source)]


def test_undo_deletes_imported_residents_and_their_doors(town):
    places_before = Place.objects.count()
    households_before = Household.objects.count()
    source, _plan = import_and_record("people", "姓名,社区,门牌\n王桂芳,GH,3-305\n李建国,GH,3-306\n赵六,YX,\n")
    assert (source.place_path, source.new) == ("BG/", 3)
    assert Person.objects.count() == 3

    state = undo_and_get_state(source)

    assert state == Import.State.UNDONE
    assert Place.objects.count() == places_before
    assert Household.objects.count() == households_before
    assert Person.objects.count() == 0
    assert Made.objects.count() == 0


def test_changed_values_go_back_and_new_people_are_gone(town):
    import_and_record("people", "姓名,社区,门牌,电话\n王桂芳,GH,3-201,13800001234\n")
    source, plan = import_and_record("people", "姓名,社区,门牌,电话\n王桂芳,GH,3-201,13900001234\n张三,GH,4-101,\n")
    assert (plan.new, plan.changed) == (1, 1)
    assert source.place_path == "BG/GH/"

    state = undo_and_get_state(source)

    assert state == Import.State.UNDONE
    assert Person.objects.get().phone == "13800001234"


def test_records_changed_since_the_import_stay_and_are_reported(town):
    import_and_record("people", "姓名,社区,门牌,电话\n王桂芳,GH,3-201,13800001234\n")
    source, _plan = import_and_record(
        "people", "姓名,社区,门牌,电话\n王桂芳,GH,3-201,13900001234\n张三,GH,4-101,\n李四,GH,,\n"
    )
    for name in ("王桂芳", "张三"):
        person = Person.objects.get(name=name)
        update_person(person=person, name=name, phone="13700001234", by=SYSTEM, now=NOW)

    state = undo_and_get_state(source)

    assert state == Import.State.PARTLY
    assert sorted(list_unreverted_reasons(source)) == [("张三", "导入后已被修改"), ("王桂芳", "导入后已被修改")]
    assert sorted(Person.objects.values_list("name", "phone")) == [("张三", "13700001234"), ("王桂芳", "13700001234")]


def test_person_with_a_consent_is_not_removed(town):
    source, _plan = import_and_record("people", "姓名,社区,门牌\n王桂芳,GH,3-305\n李建国,GH,3-306\n")
    person = Person.objects.get(name="王桂芳")
    consent = record_consent(person=person, purpose=Purpose.NEWS, wording="好", by=SYSTEM, now=NOW)

    state = undo_and_get_state(source)
    assert state == Import.State.PARTLY
    assert list_unreverted_reasons(source) == [("王桂芳", "已登记本人的授权同意")]

    consent.delete()
    state = undo_and_get_state(source)  # pressed again when nothing stands in the way any more
    assert state == Import.State.UNDONE
    assert not Person.objects.exists()


def test_two_lists_are_undone_one_after_the_other(town):
    first_import, _plan = import_and_record("people", "姓名,社区,门牌,电话\n王桂芳,GH,3-305,13800001234\n")
    second_import, _plan = import_and_record("people", "姓名,社区,门牌,电话\n王桂芳,GH,3-305,13900001234\n")

    for source in (second_import, first_import):
        state = undo_and_get_state(source)
        assert state == Import.State.UNDONE
    assert not Person.objects.exists()


def test_places_and_units_and_facilities_are_taken_back(town):
    places_before = Place.objects.count()
    places_import, _plan = import_and_record(
        "places", "类别,代号,名称,在哪里下面\n小区,XX,新小区,GH\n楼栋,9,9幢,GH/XX\n楼栋,3,三号楼,GH\n"
    )
    units_import, _plan = import_and_record("units", "名称,类别,社区\n好邻居物业,物业,GH\n")
    facilities_import, _plan = import_and_record(
        "facilities", "名称,哪一样,社区,纬度,经度\n老王药店,药店,GH,31.2,121.4\n"
    )

    assert Place.objects.count() == places_before + 2  # the third row only renames building 3
    assert Facility.objects.filter(ends_on=None).count() == 1

    for source in (places_import, units_import, facilities_import):
        state = undo_and_get_state(source)
        assert state == Import.State.UNDONE

    assert Place.objects.count() == places_before
    assert Place.objects.get(path="BG/GH/3/").name == "3幢"
    assert not Facility.objects.filter(ends_on=None).exists()
    assert not Group.objects.filter(name="好邻居物业").exists()


def test_a_place_where_something_is_registered_stays(town):
    source, _plan = import_and_record("places", "类别,代号,名称,在哪里下面\n楼栋,9,9幢,GH\n")
    import_and_record("people", "姓名,社区,门牌\n王桂芳,GH,9-101\n")

    state = undo_and_get_state(source)

    assert state == Import.State.PARTLY
    assert list_unreverted_reasons(source) == [("9幢", "已有下级地点")]


def test_an_import_is_undone_once_and_not_while_it_is_written(town):
    source, _plan = import_and_record("people", "姓名,社区\n王桂芳,GH\n")
    Import.objects.update(state=Import.State.WRITING)
    with pytest.raises(Refusal, match="正在导入"):
        undo_and_get_state(source)

    Import.objects.update(state=Import.State.DONE)

    first_press_began = undoing.begin_import_undo(source, by=SYSTEM, now=LATER)
    second_press_began = undoing.begin_import_undo(source, by=SYSTEM, now=LATER)

    assert first_press_began
    assert not second_press_began


def test_journalled_old_values_are_deleted_with_their_person(town):
    import_and_record("people", "姓名,社区,门牌,电话\n王桂芳,GH,3-201,13800001234\n")
    import_and_record("people", "姓名,社区,门牌,电话\n王桂芳,GH,3-201,13900001234\n")

    assert Changed.objects.get().person == Person.objects.get()

    Person.objects.all().delete()
    assert not Changed.objects.exists()
