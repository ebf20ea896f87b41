from datetime import timedelta
from importlib import import_module
from types import SimpleNamespace

import pytest
from django.apps import apps
from django.db import connection

from mulin.core.gate import SYSTEM
from mulin.core.groups.models import Group
from mulin.core.imports import history
from mulin.core.imports.journal import OWN_PATHS, ImportJournal
from mulin.core.imports.lists import import_list, prepare_import_draft
from mulin.core.imports.models import Changed, Import, Made
from mulin.core.imports.plan import ImportPlan
from mulin.core.imports.registry import IMPORT_TYPES
from mulin.core.imports.undo import undoing
from mulin.core.people.actions import record_consent, update_person
from mulin.core.people.actions.personal_details import update_personal_details
from mulin.core.people.models import Change, Edit, Household, Mark, Person, Purpose
from mulin.core.places.models import Facility, Place
from mulin.core.refusals import Refusal
from mulin.core.spreadsheet import read_spreadsheet
from mulin.core.spreadsheet.fields import guess_column_mapping
from tests.core.street_setup import NOW, build
from tests.mission.installation import FORTY_RESIDENTS
from tests.queries import no_query_per_row

pytestmark = pytest.mark.django_db
LATER = NOW + timedelta(hours=1)


@pytest.fixture
def town():
    return build()


def import_and_record(kind, text, by=SYSTEM, answers=None):
    content = text.encode()
    source = history.create_import_record(kind=kind, name="名单.csv", data=content, by=by, now=NOW)
    sheet = read_spreadsheet(content)
    mapping = guess_column_mapping(IMPORT_TYPES[kind].fields, sheet.head)
    draft = prepare_import_draft(IMPORT_TYPES[kind], sheet, mapping, by=by, given=answers)
    plan = import_list(IMPORT_TYPES[kind], draft.sheet, draft.mapped, by=by, now=NOW, leave_out=True, source=source)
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


def read_roll():
    columns = ("name", "place_path", "household__number", "relation", "phone", "source_key", "left_on")
    marks = Mark.objects.values_list("person__name", "kind", "value", "ends_on")
    return sorted(Person.objects.values_list(*columns)), sorted(marks)


def read_relations():
    return dict(Person.objects.filter(left_on=None).values_list("name", "relation"))


FAMILY = """\
编号,姓名,社区,门牌,户号,与户主关系,电话,备注,状态
A1,王大,GH,3-305,H1,户主,13800001234,耳背,
A2,李二,GH,3-305,H1,配偶,,,
A3,王三,GH,3-305,H1,子,,,
A4,赵四,GH,3-306,H2,户主,,,
"""
# 李二 takes over as head, 王三 moves out, and 赵四 has died and is succeeded by a new resident.
FAMILY_LATER = """\
编号,姓名,社区,门牌,户号,与户主关系,电话,备注,状态
B1,王大,GH,3-305,H9,配偶,13900001234,晚归,
A2,李二,GH,3-305,H9,户主,,,
A3,王三,GH,3-307,H3,户主,,,
A4,赵四,GH,3-306,H2,户主,,,去世
A5,赵五,GH,3-306,H2,户主,,,
"""


def import_family_twice():
    first_import, _plan = import_and_record("people", FAMILY)
    roll = read_roll()
    second_import, plan = import_and_record("people", FAMILY_LATER, answers={"state:状态:去世": "ended"})

    assert plan.problems == []
    assert (plan.new, plan.changed) == (1, 4)
    assert read_relations() == {"王大": "spouse", "李二": "head", "王三": "head", "赵五": "head"}
    return first_import, second_import, roll


def test_the_rolls_journal_takes_back_all_that_a_list_changed(town):
    first_import, second_import, roll = import_family_twice()
    assert not Changed.objects.exists()

    assert undo_and_get_state(second_import) == Import.State.UNDONE
    assert read_roll() == roll
    assert not Change.objects.standing().exclude(field=Change.REGISTRATION).exists()

    assert undo_and_get_state(first_import) == Import.State.UNDONE
    assert not Person.objects.exists()


def test_an_undo_makes_no_second_head(town):
    _first_import, second_import, _roll = import_family_twice()
    record_consent(person=Person.objects.get(name="赵五"), purpose=Purpose.NEWS, wording="好", by=SYSTEM, now=NOW)
    for relation in ("", "head"):  # so that she is the head by a worker's word
        update_personal_details(
            person=Person.objects.get(name="李二"), values={"relation": relation}, by=SYSTEM, now=NOW
        )

    assert undo_and_get_state(second_import) == Import.State.PARTLY

    assert read_relations() == {"王大": "spouse", "李二": "head", "王三": "son", "赵四": "head", "赵五": ""}
    assert Person.objects.get(name="王大").phone == "13800001234"
    assert sorted(list_unreverted_reasons(second_import)) == [
        ("李二", "导入后已被修改"),
        ("王大", "每户只能有一位户主。如需另立一户，请办理分户。"),
        ("赵五", "已登记本人的授权同意"),
    ]


def test_a_list_makes_no_second_head(town):
    import_and_record("people", FAMILY)
    head = "姓名,社区,门牌,户号,与户主关系\n"
    rows = "李二,GH,3-305,,户主\n钱六,GH,3-308,H4,户主\n孙七,GH,3-308,H4,户主\n周八,GH,3-305,H5,户主\n"

    _source, plan = import_and_record("people", head + rows)

    assert [(problem.line, problem.what[:18]) for problem in plan.problems] == [
        (2, "每户只能有一位户主，该户户主为王大。"),
        (4, "每户只能有一位户主，该户户主为钱六。"),
    ]
    assert (plan.new, plan.changed) == (2, 0)

    _source, plan = import_and_record("people", head + "周八,GH,3-305,H1,\n")

    assert plan.notes == ["1 位原户主并入已有户主的家庭，其与户主关系将改为不详：周八。"]
    assert [name for name, relation in read_relations().items() if relation == "head"] == ["王大", "赵四", "钱六"]


@pytest.mark.both_databases
@pytest.mark.parametrize("had_journal", [True, False])
def test_an_import_of_an_earlier_version_can_still_be_undone(town, had_journal, monkeypatch):
    import_and_record("people", FAMILY)
    roll = read_roll()
    # Those versions tracked the roll's rows like all others.
    monkeypatch.setitem(OWN_PATHS, Household, "door__path")
    journal = ImportJournal()
    for model in (Person, Mark, Household):
        journal.track_changes(model, model.objects.values_list("pk", flat=True))
    source, _plan = import_and_record("people", FAMILY_LATER, answers={"state:状态:去世": "ended"})
    history.record_import_batch(source, ImportPlan(), journal)
    source.made.filter(model="people.Change").delete()

    Change.objects.filter(field=Change.LIST_NUMBER).delete()
    if not had_journal:
        Change.objects.exclude(field=Change.REGISTRATION).delete()
        Edit.objects.create(source=Edit.Source.UPGRADE, at=LATER)
    migration = import_module("mulin.core.imports.migrations.0005_roll_changes_into_journal")
    migration.move_roll_changes(apps, SimpleNamespace(connection=connection))

    assert not Changed.objects.exists()
    assert Change.objects.filter(field="place", on=None).exists() is not had_journal
    assert undo_and_get_state(source) == Import.State.UNDONE
    assert read_roll() == roll


def test_those_who_stay_are_listed_without_a_query_for_each(town):
    rows = "".join(f"{name},GH,3-{301 + index}\n" for index, name in enumerate(FORTY_RESIDENTS[:8]))
    source, _plan = import_and_record("people", f"姓名,社区,门牌\n{rows}")
    Person.objects.update(birth_year=1950)
    undo_and_get_state(source)

    with no_query_per_row():
        names = {row.who for row in undoing.list_unreverted_rows(source)}

    assert {"高立群", "钱美芳"} <= names
