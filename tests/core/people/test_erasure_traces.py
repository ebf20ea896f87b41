"""An erasure accounts for every text with the person's name or number, and its preview comes true."""

from __future__ import annotations

import json
import re
from collections import Counter
from dataclasses import replace

import pytest
from django.apps import apps
from django.db import connection
from django.test.utils import CaptureQueriesContext
from django.utils import timezone

from mulin.apps.collective.actions.assets import save_assets
from mulin.apps.collective.actions.books import open_account_books
from mulin.apps.collective.models import Asset
from mulin.apps.culture.actions.lessons import LessonContent, create_lesson
from mulin.apps.diary.actions.entries import DiaryInput, save_diary_entry
from mulin.apps.diary.models import DiaryEntry
from mulin.apps.voice.actions import intake, unit_actions
from mulin.apps.voice.models import Matter
from mulin.core.access.models import Look
from mulin.core.gate import SYSTEM
from mulin.core.people import actions
from mulin.core.people.actions.marks import set_resident_column
from mulin.core.people.actions.personal_details import set_identity_number
from mulin.core.people.guests import create_guest
from mulin.core.people.models import Mark, Person
from mulin.core.people.queries.mark_kinds import CONTACT, CONTACT_PHONE, REMARK
from mulin.core.people.traces import catalogue
from mulin.core.people.traces.plan import plan_trace_erasure
from mulin.core.people.traces.terms import SearchTerms, rewrite_texts
from mulin.core.records import search
from mulin.core.takedowns.models import Takedown
from tests.apps.press.test_working_methods import CARD, publish_method
from tests.apps.sharing.station_setup import create_facility
from tests.browsing import Page
from tests.core.street_setup import sign_in_with_role
from tests.core.takedowns.matter_setup import open_named_matter
from tests.new_street import list_verify_findings
from tests.world import build_world

NAME = "闻秀菊"
PHONE = "13799990418"
NUMBER = "990101195003080127"


@pytest.fixture
def world(db):
    return build_world()


@pytest.fixture
def wen(world):
    return add_resident(world, NAME, PHONE)


def add_resident(world, name, phone=""):
    return actions.add_person(name=name, place=world.door, phone=phone, birth_year=1950, by=SYSTEM, now=timezone.now())


def set_column(world, person, kind, value):
    set_resident_column(person=person, kind=kind, value=value, by=world.worker, now=timezone.now())


def write_note(world, text):
    now = timezone.now()
    note = DiaryInput(text=text, community=world.gh, heard_at=now, written_at=now)
    save_diary_entry(note=note, by=world.worker, now=now)


def record_request(world, words, speaker, **more):
    now = timezone.now()
    receipt = intake.record_voice(
        by=world.worker, now=now, words=words, channel="counter", place=world.door, speaker=speaker, **more
    )
    return receipt.voice.thread.number


def open_preview(world, person):
    request = actions.create_data_request(
        person=person, kind="erasure", proof="known", by=world.worker, now=timezone.now()
    )
    return Page(sign_in_with_role("secretary", world.gh), f"/desk/rights/{request.uuid}/?do=erase")


def read_boxes(page):
    return {" ".join(box.getparent().text_content().split()): box for box in page.main.xpath('.//*[@name="chosen"]')}


def scan_tables():
    """Return the table and id of each row with the name or number, without the models or the product's search."""
    rows = set()
    with connection.cursor() as cursor:
        for table in connection.introspection.table_names(cursor):
            if table.startswith(("records_found", "records_findable")):  # `mulin verify` compares the index
                continue
            cursor.execute(f"SELECT * FROM {connection.ops.quote_name(table)}")  # noqa: S608 - a table's own name
            for row in cursor.fetchall():
                text = re.sub("[ -]", "", "|".join(map(str, row)))
                if NAME in text or PHONE in text or json.dumps(NAME).strip('"') in text:
                    rows.add((table, row[0]))
    return rows


def identify_rows(traces):
    return {(trace.model._meta.db_table, trace.pk) for trace in traces}


def mention_everywhere(world, wen):
    now = timezone.now()
    create_guest(name=NAME, phone="137 9999 0418", place_path=world.gh.path, now=now)
    set_column(world, world.li, CONTACT, NAME)
    set_column(world, world.li, CONTACT_PHONE, PHONE)
    create_lesson(words=LessonContent("剪纸", "先折后剪", teacher=NAME), place=world.gh, by=world.worker, now=now)
    publish_method(world, replace(CARD, problem=f"{NAME}说没有人听"))
    create_facility(f"{NAME}家的书屋", world.gh)
    number = open_named_matter(world)
    unit_actions.report_matter_progress(
        number=number, text="已上门", by=world.worker, now=now
    )  # its message has the title
    record_request(world, f"我是{NAME}，灯坏了", intake.Speaker(person=wen))
    write_note(world, f"{NAME}留了电话 137-9999-0418")

    keeper = world.clerk.with_grant("collective.keep", world.gh.path)
    books = open_account_books(place=world.gh, kind="collective", name="桂花合作社", by=keeper, now=now)
    assets = [
        Asset(name=name, kind=Asset.Kind.values[0], keeper=NAME, note=f"{NAME}管{name}") for name in ("仓库", "鱼塘")
    ]
    save_assets(books=books, rows=assets, by=keeper, now=now)


@pytest.mark.both_databases
def test_preview_agrees_with_an_independent_scan_before_and_after(world, wen):
    mention_everywhere(world, wen)
    preview = open_preview(world, wen)
    with CaptureQueriesContext(connection) as queries:
        plan = plan_trace_erasure(wen, world.clerk)

    assert not [query for query in queries if query["sql"].startswith(("INSERT", "UPDATE", "DELETE"))]
    assert identify_rows([*plan.list_erased_traces(plan.choices), *plan.keeping_reasons]) == scan_tables()
    boxes = read_boxes(preview)
    assert sorted((label.split()[0], box.checked) for label, box in boxes.items()) == sorted(
        [
            ("来宾登记（如网上报名）", True),
            ("居民的紧急联系人、备注等", True),
            ("诉求和事项", False),
            ("地址、网格和设施", False),
            ("给居民的通知", False),
            ("集体资产", False),
            ("集体资产", False),
            ("空中课堂", False),
            ("工作方法", False),
        ]
    )

    # The pond's keeper is a namesake.
    result = preview.submit(
        heard="on", chosen=[box.get("value") for label, box in boxes.items() if "鱼塘" not in label]
    )

    pond = Asset.objects.get(keeper=NAME)
    remaining_rows = scan_tables()
    assert pond.name == "鱼塘"
    assert remaining_rows == identify_rows(plan.keeping_reasons) | {("collective_asset", pond.pk)}
    assert Counter(table for table, _pk in remaining_rows) == {
        "collective_asset": 1,
        "records_entry": 1,
        "records_sealed": 1,
    }
    assert "保留 1 项：集体资产 · 经办人未认定为本人" in result.text
    assert "保留 1 项：台账 · 台账条目写入后不能改动" in result.text
    assert "保留 1 项：诉求和事项 · 未记在本人名下的原话已封存" in result.text
    assert NAME not in result.text

    assert not Mark.objects.exists()
    assert DiaryEntry.objects.get().text == "某人留了电话 （已删除）"
    assert not search.filter_by_search(Matter.objects.all(), "matter", NAME)
    assert {takedown.is_erased for takedown in Takedown.objects.all()} == {True}
    assert list_verify_findings() == []


def test_preview_only_counts_what_the_viewer_may_not_read(world, wen):
    now = timezone.now()
    write_note(world, f"借钱的事打 {PHONE}")
    secret_number = record_request(world, "楼上群租", intake.Speaker(name=NAME), confidential=True)
    create_guest(name=NAME, phone="13600007777", place_path=world.yx.path, now=now)
    create_guest(name=NAME, phone=PHONE, place_path=world.yx.path, now=now)

    preview = open_preview(world, wen)

    assert not read_boxes(preview)
    assert not [word for word in ("借钱", "日记", secret_number, "诉求和事项", "来宾", "7777") if word in preview.text]
    assert "不公开的记录或其他社区的记录 记录数：1 仍将保留 不公开的记录或其他社区的记录 记录数：3" in preview.text
    assert "保留 3 项：不公开的记录或其他社区的记录" in preview.submit(heard="on").text
    assert Person.records.get(name=NAME).phone == "13600007777"
    assert len(scan_tables()) == 3


def test_namesakes_longer_names_and_a_shared_number_stay(world, wen):
    namesake = add_resident(world, "闻菊")
    Person.objects.filter(pk=namesake.pk).update(name=NAME, name_key=NAME)
    add_resident(world, "闻秀菊子")
    husband = add_resident(world, "韩冬", PHONE)
    set_column(world, world.li, REMARK, f"闻秀菊子陪{NAME}来过")

    preview = open_preview(world, wen)

    assert "属于另一位同名的人" in preview.text
    assert "只是他人姓名的一部分" in preview.text
    assert "韩冬 *******0418 只有电话相同，可能是家人共用的号码。" in preview.text
    assert not any(box.checked for box in read_boxes(preview).values())
    assert {look.subject for look in Look.objects.filter(field="mention")} == {husband.uuid, world.li.uuid}

    preview.submit(heard="on", **preview.choose("居民的紧急联系人"))

    assert Mark.objects.get().value == "闻秀菊子陪（已删除）来过"
    assert Person.objects.get(phone=PHONE) == husband
    assert Person.objects.get(name=NAME) == namesake


def test_field_notes_keep_a_longer_name(world, wen):
    add_resident(world, "闻秀菊子")
    write_note(world, "闻秀菊子搬家了")
    write_note(world, f"闻秀菊子陪{NAME}来过")

    result = open_preview(world, wen).submit(heard="on")

    assert "民情日记中的提及记录 已删除 1 项" in result.text
    assert [entry.text for entry in DiaryEntry.objects.order_by("pk")] == ["闻秀菊子搬家了", "闻秀菊子陪某人来过"]


def test_mention_written_after_the_preview_is_asked_about_first(world, wen):
    guest = create_guest(name=NAME, phone=PHONE, place_path=world.gh.path, now=timezone.now())
    actions.update_person(person=wen, name="闻秀兰", birth_year=1950, by=SYSTEM, now=timezone.now())
    preview = open_preview(world, wen)
    set_column(world, world.li, CONTACT, NAME)  # her former name

    second_preview = preview.send(heard="on", chosen=[])

    assert "尚未删除任何资料" in second_preview.text
    assert Person.objects.filter(pk=wen.pk).exists()
    boxes = read_boxes(second_preview)
    assert [("新发现" in label, box.checked) for label, box in boxes.items()] == [(False, False), (True, False)]

    second_preview.submit(**second_preview.choose("居民的紧急联系人"))
    assert scan_tables() == {("people_person", guest.pk)}
    assert "该申请已答复" in second_preview.send().text


@pytest.mark.parametrize(
    ("name", "phone", "text", "expected"),
    [
        ("王芳", "", "王\u3000芳来了", "X来了"),
        ("王", "", "王芳来了", "王芳来了"),
        ("Li Na", "", "LINA, Alina", "X, Alina"),
        ("阿依古丽·买买提", "", "找阿依古丽.买买提", "找X"),
        ("王芳", PHONE, "打+86 137 9999 0418或１３７９９９９０４１８", "打X或X"),
        ("王芳", PHONE, "3-201 13799990418", "3-201 X"),
        ("王芳", PHONE, "账号62137999904181", "账号62137999904181"),
        ("王芳", "0571-88001234x801", "打8800 1234或057188001234", "打X或X"),
        ("王芳", "12345", "打12345", "打12345"),
        ("王芳", "", '{"by": ["\\u738b\\u82b3", 2]}', '{"by":["X",2]}'),
    ],
)
def test_names_and_numbers_are_recognised_as_people_type_them(name, phone, text, expected):
    terms = SearchTerms([name], [phone])
    assert rewrite_texts(text, lambda words: terms.erase(words, mark="X")) == expected


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("身份证99010119350308012X办理", "身份证_办理"),
        ("990101 19350308 012x，", "_，"),
        ("9901-0119-3503-0801-2×", "_"),
        ("９９０１０１１９３５０３０８０１２Ｘ", "_"),
        ("990101\n1935/03/08\n012X", "_"),
        ("9901011935030801 2 号", "_ 号"),
        ("末位错了990101193503080127", "末位错了_"),
        ("旧证990101350308012。", "旧证_。"),
        ("1380000000199010119350308012X", "13800000001_"),
        ("990101193503080000，99010119350308****", "_，_"),
        ("990101********012x", "_"),
        ("990101193503080132 990101********0132", "990101193503080132 990101********0132"),
        ("账号6990101350308012", "账号6990101350308012"),
    ],
)
def test_an_identity_number_is_recognised_as_people_type_it(text, expected):
    terms = SearchTerms([], [], identity_numbers=["99010119350308012X"])
    assert terms.erase(text, mark="_") == expected


@pytest.mark.both_databases
def test_her_identity_number_goes_also_where_it_stands_alone(world, wen):
    preview = open_preview(world, wen)
    assert "档案中没有可读取的身份证号" in preview.text
    set_identity_number(person=wen, number=NUMBER, by=SYSTEM, now=timezone.now())
    write_note(world, f"代办救助，证件 {NUMBER[:6]} {NUMBER[6:14]} {NUMBER[14:]}")
    create_lesson(
        words=LessonContent("剪纸", f"讲课费付给{NUMBER}"), place=world.gh, by=world.worker, now=timezone.now()
    )

    preview = preview.open(preview.url)
    ((label, box),) = read_boxes(preview).items()
    assert box.checked
    assert "身份证号相同" in label
    assert NUMBER not in preview.response.text
    preview.submit(heard="on")

    assert DiaryEntry.objects.get().text == "代办救助，证件 （已删除）"
    assert NUMBER not in str(list(apps.get_model("culture.Lesson").objects.values()))
    assert list_verify_findings() == []


def test_catalogue_names_only_what_exists():
    known_labels = set()
    for model in apps.get_models():
        meta = model._meta
        known_labels |= {meta.app_label, meta.label, *(f"{meta.label}.{field.name}" for field in meta.fields)}

    labels = {f"{model}.{column}" for model, columns in catalogue.EDITABLE.items() for column in columns}
    labels.update(catalogue.TITLES, catalogue.KEEPING_RULES, catalogue.NAME_COPIES, catalogue.OWN_WORDS)
    labels.update(catalogue.CONFIDENTIAL, catalogue.DERIVED, catalogue.DECIDED_BY_PERSON)
    assert labels - known_labels == set()
