"""A worker says what a column or a value means, once."""

import argparse
import hashlib
import json
from dataclasses import replace

import pytest
from django.utils import timezone

from mulin.apps.rounds.models import Answer, Table
from mulin.core.gate import Grant
from mulin.core.imports.choice_memory import ChoiceMemory
from mulin.core.imports.desk import preview as preview_module
from mulin.core.imports.models import Import, RememberedLayout
from mulin.core.imports.questions import ImportQuestion
from mulin.core.imports.roll.table_cells import open_table_columns
from mulin.core.people.models import Mark, MarkKind, Person
from mulin.core.places.models import Place
from mulin.operations.import_commands.command import add_list_import_parsers
from tests.apps.rounds.running_tables import KEEPER, create_table, type_payment
from tests.core.imports.import_runner import import_rows, prepare_draft
from tests.new_street import finish_import, undo_import
from tests.new_street import street as street  # noqa: PLC0414 - a fixture
from tests.roll_pages import get_person, import_list, preview_list

HEAD = "姓名,门牌,特殊人群,一个人住,称谓,爱好"
LIST = f"{HEAD}\n甄一心,3-901,低保户、重残,是,当家的,象棋\n禹二喜,3-902,低保、五保,否,户主,\n"


def choose(page, choices, do="check"):
    """Choose options by their words, in the drop-downs of these headings or values."""
    fields = {}
    for label, option in choices.items():
        names = page.main.xpath(".//select[@aria-label=$label]/@name", label=label)
        fields[names[0] if names else page.find_field(label)] = option
    return page.submit(do=do, **fields)


def list_unsure(page):
    return page.main.xpath(".//tbody[@class='mapping__unsure']//select/@aria-label")


def run_command(path, *options):
    parser = argparse.ArgumentParser()
    add_list_import_parsers(parser.add_subparsers(required=True))
    args = parser.parse_args(["people", str(path), "--community", "GH", *options])
    return args.run(args)


def read_cells():
    return {answer.shown_in.title: answer.value for answer in Answer.objects.exclude(shown_in=None)}


def read_marks(name):
    names = dict(MarkKind.objects.values_list("code", "name"))
    return {names.get(mark.kind, mark.kind): mark.value for mark in Mark.objects.filter(person__name=name)}


@pytest.mark.parametrize("max_inline_rows", [500, 0], ids=["at_once", "background"])
def test_columns_and_values_are_explained_once(street, monkeypatch, tmp_path, max_inline_rows):
    monkeypatch.setattr(preview_module, "MAX_INLINE_ROWS", max_inline_rows)
    page = preview_list(street, LIST)
    assert list_unsure(page) == ["特殊人群", "一个人住", "称谓", "爱好"]

    page = choose(page, {"一个人住": "独居", "称谓": "与户主关系", "爱好": "新建自定义列"}, do="store")
    assert "尚未导入" in page.text
    assert not Person.objects.filter(name="甄一心").exists()

    finish_import(choose(page, {"重残": "残疾", "五保": "新建同名标签", "当家的": "户主"}))
    marks = {"dibao": "", "disabled": "重残", "alone": "", "爱好": "象棋"}
    assert (read_marks("甄一心"), get_person("甄一心").relation) == (marks, "head")
    assert read_marks("禹二喜") == {"dibao": "", "五保": ""}
    assert "重残" not in str(json.loads(RememberedLayout.objects.latest("pk").choices))

    assert list_unsure(preview_list(street, LIST, "secretary")) == []
    assert list_unsure(preview_list(street, LIST.replace("重残", "空巢"))) == ["特殊人群"]

    path = tmp_path / "名单.csv"
    path.write_text(f"性别,{HEAD}\n男,蓝远行,3-903,低保户、重残,是,当家的,象棋\n")
    assert run_command(path) == 0
    assert read_marks("蓝远行") == marks


def test_one_known_tag_among_unknown_ones_is_proposed(street):
    text = "姓名,门牌,特殊人群\n甄一心,3-901,独居\n禹二喜,3-902,孤老\n蓝远行,3-903,五保\n"

    finish_import(preview_list(street, text))

    assert read_marks("甄一心") == {"alone": ""}


def test_a_fact_moves_to_the_chosen_column_and_a_wrong_memory_can_be_changed(street):
    text = "姓名,门牌,电话,另一个号\n甄一心,3-901,13800000001,13800000002\n"
    page = choose(preview_list(street, text), {"另一个号": "电话"})
    assert list_unsure(page) == ["电话"]
    finish_import(page)
    assert get_person("甄一心").phone == "13800000002"

    corrected = finish_import(choose(preview_list(street, text), {"电话": "电话", "另一个号": "紧急联系电话"}))
    assert (get_person("甄一心").phone, read_marks("甄一心")) == ("13800000001", {"contact_phone": "13800000002"})
    assert "无变化 1" in preview_list(street, text).text

    undo_import(corrected)
    assert preview_list(street, text).main.xpath(".//select[@name='column_3']")[0].value == "phone"


def test_choices_are_not_kept_without_the_tick(street):
    page = choose(preview_list(street, LIST), {"一个人住": "独居"})
    page.submit(do="store", remember=[])
    assert "alone" in read_marks("甄一心")
    assert "一个人住" in list_unsure(preview_list(street, LIST))


def test_the_choices_of_an_earlier_version_still_apply(street):
    head = ("姓名", "门牌", "号码甲", "低保")
    import_list(street, "姓名,门牌\n禹二喜,3-902\n")
    Import.objects.update(
        headings=hashlib.sha256("\0".join(head).encode()).hexdigest(),
        choices=json.dumps(
            {"columns": {"phone": 2}, "answers": {ImportQuestion("word:低保:A类", "", ()).memory_key: "yes"}}
        ),
    )
    import_list(street, ",".join(head) + "\n甄一心,3-901,88001234,A类\n")
    assert (get_person("甄一心").phone, read_marks("甄一心")) == ("88001234", {"dibao": "A类"})


def test_the_heading_row_can_be_moved_and_stays_there(street):
    text = "姓名,电话\n小王,88001234\n谁,哪儿\n甄一心,3-901\n"
    page = preview_list(street, text)
    assert "该行不能作为表头" in page.submit(heading_line="99").text

    page = page.submit(heading_line="3")
    assert "请在下方选择哪一列是：姓名" in page.text
    finish_import(choose(page, {"谁": "姓名"}))
    assert "校验通过 1 行：新增 0，更新 0，无变化 1" in preview_list(street, text).text


def test_a_forbidden_column_is_not_added(street):
    page = choose(preview_list(street, "姓名,门牌,宗教信仰\n甄一心,3-901,佛教\n"), {"宗教信仰": "新建自定义列"})
    assert list_unsure(page) == ["宗教信仰"]
    finish_import(page)
    assert (MarkKind.objects.count(), read_marks("甄一心")) == (0, {})


@pytest.mark.parametrize(
    ("cell", "answers"),
    [("X", {"use:丙": "status", "state:丙:x": "died"}), ("2026-03-01", {"use:丙": "died_on", "state:丙:是": "ended"})],
)
def test_any_column_can_say_who_died(street, cell, answers):
    import_rows(
        "people", f"姓名,门牌,丙\n甄一心,3-901,{cell}\n", answers, community=Place.objects.get(kind="community")
    )
    assert get_person("甄一心").died


@pytest.mark.django_db
@pytest.mark.parametrize(
    ("kind", "text", "heading", "key"),
    [
        ("people", "姓名,门牌,备注\n甄一心,3-901,已去世\n", "备注", "state:备注:去世"),
        ("voices", "内容,是否保密\n停水了,是\n", "是否保密", "secret:是否保密"),
    ],
)
def test_a_declined_column_still_warns_of_a_death_or_a_wish_for_secrecy(kind, text, heading, key):
    draft = prepare_draft(kind, text, {f"use:{heading}": "none"})
    assert key in draft.asked_questions
    assert draft.get_row_text(draft.sheet.lines[0], "marks") == ""


def test_a_value_of_another_type_of_list_is_mapped(street):
    text = "名称,类别\n安居公司,管家\n"
    outcome = import_rows("units", text, {"word:类别:管家": "property"}, community=Place.objects.get(kind="community"))
    assert outcome == (1, 0, 0)


def test_a_retired_column_does_not_come_back_by_memory(street):
    text = "姓名,门牌,爱好\n甄一心,3-901,象棋\n"
    finish_import(choose(preview_list(street, text), {"爱好": "新建自定义列"}))
    MarkKind.objects.update(retired_at=timezone.now())

    page = preview_list(street, text)
    assert list_unsure(page) == ["爱好"]
    finish_import(page)
    assert MarkKind.objects.count() == 1


@pytest.mark.django_db
def test_a_choice_stays_in_its_community_and_its_own_headings_count_first():
    for headings, choice in ((["号码"], "phone"), (["号码", "门牌"], "id_card")):
        ChoiceMemory("list", "BG/GH/", headings).remember({("号码",): choice}, now=timezone.now())

    assert ChoiceMemory("list", "BG/GH/", ["号码"]).recall("号码") == "phone"
    assert ChoiceMemory("list", "BG/GH/", ["号码", "性别"]).recall("号码") == "id_card"
    assert ChoiceMemory("list", "BG/YX/", ["号码"]).recall("号码") is None


PAID = {"交了没": "缴费情况（登记表“医保催缴”，2026）"}


@pytest.mark.parametrize("max_inline_rows", [500, 0], ids=["at_once", "background"])
def test_a_column_goes_into_a_table_and_is_taken_back(street, monkeypatch, tmp_path, settings, max_inline_rows):
    monkeypatch.setattr(preview_module, "MAX_INLINE_ROWS", max_inline_rows)
    table = create_table(selection="")
    type_payment(table.rows.get(person__name="贺敏"), "未缴费")
    page = choose(preview_list(street, "姓名,门牌,交了没\n贺敏,3-102,交了\n甄一心,3-901,未缴费\n"), PAID)
    result = finish_import(choose(page, {"交了": "已缴费"}))
    assert read_cells() == {"贺敏": "已缴费", "甄一心": "未缴费"}

    settings.SECRET_KEY_FALLBACKS = [settings.SECRET_KEY]
    settings.SECRET_KEY = "another key"
    path = tmp_path / "名单.csv"
    path.write_text("姓名,门牌,交了没\n高立群,3-101,交了\n")
    assert run_command(path) == 0

    undo_import(result)
    assert read_cells() == {"贺敏": "未缴费", "高立群": "已缴费"}
    assert not Person.objects.filter(name="甄一心").exists()


@pytest.mark.parametrize("selection", ["", "mark=alone"])
def test_a_household_has_one_cell(street, selection):
    import_list(street, "姓名,门牌,独居\n贺敏,3-102,是\n")
    table = create_table("households", selection)
    row_count = table.rows.count()
    text = "姓名,门牌,交了没\n甄一心,3-901,已缴费\n禹二喜,3-901,已缴费\n蓝远行,3-901,未缴费\n"
    page = choose(preview_list(street, text), PAID)
    assert "与同户前面的行不一致" in page.text

    result = finish_import(page)
    assert (list(read_cells().values()), table.rows.count()) == (["已缴费"], row_count + 1)

    undo_import(result)
    assert (read_cells(), table.rows.count(), Import.objects.latest("pk").state) == ({}, row_count, "undone")


def test_only_running_tables_of_her_own_community_are_offered(street):
    create_table(selection="")
    neighbour = replace(KEEPER, grants=(Grant("people.edit"), Grant("care.work", "BG/YX/")))
    assert (len(open_table_columns("", KEEPER)), open_table_columns("", neighbour)) == (1, {})

    Table.objects.update(closed_at=timezone.now())
    assert open_table_columns("", KEEPER) == {}


def test_a_heading_row_that_an_earlier_version_moved_stays_there(street):
    ChoiceMemory("import heading line", "", ("姓名", "电话")).remember({(): "2"}, now=timezone.now())
    assert "表头：第 3 行" in preview_list(street, "姓名,电话\n小王,88001234\n谁,哪儿\n甄一心,3-901\n").text


def test_the_command_ends_a_note_with_one_full_stop(street, tmp_path, capsys):
    path = tmp_path / "名单.csv"
    path.write_text("选手姓名,门牌\n甄一心,3-902\n")

    assert run_command(path, "--dry-run") == 0
    assert "“选手姓名”列按“姓名”导入：根据列名推测，请核对。\n" in capsys.readouterr().out


def test_the_command_asks_about_a_possible_example(street, tmp_path):
    path = tmp_path / "名单.csv"
    path.write_text("姓名,门牌\n张三,3-901\n甄一心,3-902\n")

    assert run_command(path) == 2
    assert run_command(path, "--answer", "example:2=skip") == 0
    assert not Person.objects.filter(name="张三").exists()
