"""核对表格: a worker says once what a column or a value means. The residents are those of `test_blank_lists`."""

from __future__ import annotations

import pytest

from mulin.apps.sheets.models import RememberedForm
from mulin.apps.sheets.rules.relatives import Member, find_relative
from mulin.core.people.models import Handover
from tests.apps.sheets.form_filling import Desk, build_document, build_sheet, read_document_rows, read_rows
from tests.browsers import signed_in
from tests.browsing import Page


def test_an_unknown_column_takes_one_choice_and_none_the_second_time(worker, roll):
    form = build_sheet("残疾人名单", "户名 性别 组名 金额")
    page = worker.upload(form)
    assert "请确认 3 项 A 户名 （留空） 我自己填" in page
    assert "看不出每行是谁" in page

    # The values of a new choice are shown before they can be confirmed.
    page = worker.do("columns", confirm="on", **{"A 户名": "fact:name", "C 组名": "fact:building"})
    assert "请确认 1 项 D 金额" in page
    assert "A 户名 吴月娥 姓名" in page
    assert worker.press("确认并下载")["Location"].endswith("?do=download")
    assert read_rows(worker.post("download", recipient="残联").content) == ["吴月娥 女 2幢 _"]

    neighbour = Desk(signed_in("yx-worker", "worker", roll.hb))
    assert "请确认 3 项" in neighbour.upload(form)
    neighbour.do("columns", **{"C 组名": "fact:grid"})
    neighbour.download()

    assert "请确认" not in worker.upload(form)
    assert read_rows(worker.press("确认并下载").content) == ["吴月娥 女 2幢 _"]
    assert "请确认" not in worker.upload(build_sheet("党员名单", "户名 性别 组名 金额"))
    assert read_rows(worker.download()) == ["陆阿根 男 1幢 _"]


def test_scope_and_day_are_changed_on_the_page_and_choices_can_be_for_one_file(worker):
    form = build_sheet("慰问名单", "姓名 几岁")
    worker.upload(form)
    worker.do("columns", party="yes", day="2026-06-29", remember=False, **{"B 几岁": "fact:age"})

    assert read_rows(worker.download()) == ["陆阿根 79"]
    assert not RememberedForm.objects.exists()
    assert "请确认 1 项 B 几岁" in worker.upload(form)


def test_a_page_that_another_window_has_outdated_confirms_nothing(worker):
    worker.upload(build_sheet("党员名单", "姓名 金额 备注"))
    earlier_page = Page(worker.client, worker.url)
    worker.do("columns", **{"B 金额": "fact:sex"})

    page = earlier_page.press("确认并下载")

    assert "请确认 1 项 C 备注" in page.text
    assert "B 金额 男" in page.text


def test_coded_choices_follow_the_residents_sex_and_grade(worker):
    lists = {"B": "111-夫,112-妻", "C": "01-一级残疾,02-二级残疾", "D": "1-独居,2-重度残疾,3-一般残疾"}
    worker.upload(build_sheet("残疾人名单", "姓名 与户主关系 残疾等级 特殊人群", lists=lists))
    worker.do("columns", **{"D 特殊人群：低保、二级残疾": "2-重度残疾"})

    assert read_rows(worker.download()) == ["吴月娥 112-妻 02-二级残疾 2-重度残疾"]


def test_numbered_labels_and_relatives_fill_a_word_form_whose_title_names_others(worker, roll):
    rows = ["01姓名 _ 2.性别 _", "（三）父名 _ ④母亲电话 _"]
    worker.upload(build_document("烈士子女基本信息", rows), "表.docx")
    worker.do("person", name="周建华")
    worker.do("columns", source_2="father:name", source_3="mother:phone")

    assert read_document_rows(worker.download()) == [
        "01姓名 周建华 2.性别 男",
        "（三）父名 周德明 ④母亲电话 13800000005",
    ]
    named_people = {subject.person for subject in Handover.objects.get().subjects.all()}
    assert named_people == {roll["son"], roll["zhou"], roll["wu"]}


def test_values_propose_an_unknown_column_and_put_a_known_one_in_doubt(worker, roll):
    page = worker.upload(build_sheet("核对表", "姓名 证号 性别 电话", f"陆阿根 {roll.numbers['lu']} 汉族 _"))

    assert "请确认 2 项 B 证号 990101…0315 身份证号 系统推测，请核对 C 性别 汉族" in page


@pytest.mark.parametrize(
    ("resident", "prefix", "expected"),
    [
        ("son", "father:", "spouse"),
        ("son", "parent:", "head"),
        ("head", "wife:", "head"),
        ("head", "husband:", "spouse"),
        ("son", "spouse:", None),  # she may be his brother's wife
        ("sons_son", "father:", None),
    ],
)
def test_a_relative_is_found_only_where_the_relations_prove_it(resident, prefix, expected):
    sexes = {"head": "female", "spouse": "male", "son": "male", "sons_wife": "female", "sons_son": "male"}
    members = {relation: Member(pk, relation, sex) for pk, (relation, sex) in enumerate(sexes.items())}

    assert find_relative(prefix, members[resident], list(members.values())) == members.get(expected)
