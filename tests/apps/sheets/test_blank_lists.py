"""Blank lists, filled through the pages.

A row is written as its cells between blanks; _ is an empty cell. `build_sheet` puts the title in row 1 and the headings
in row 2, and `read_rows` reads from row `first`, by default 3. `worker.do(page, ...)` sends one of the open fill's
forms: "who" sets the conditions, "columns" what each column holds, and "layout" where the headings are.
`worker.download()` names 街道民政办 as the recipient. In a title, 高龄 means 80 or older, and 老人 60 or older.

The worker's community has ten residents, `roll[key]`. These are their ages on 30 June 2026:

    shen91  沈桂英  woman  91  lives alone (独居), on the subsistence allowance (低保)
    lu      陆阿根  man    80  veteran (退役军人), Party member (党员); his birthday is that day
    gu      顾秀珍  woman  79  his wife, who turns 80 on 1 July
    zhou    周德明  man    85  低保
    wu      吴月娥  woman  83  his wife; 低保, disabled (残疾, 二级)
    son     周建华  man    56  their son; 低保
    shen68  沈桂英  woman  68  a namesake who also lives alone
    jiang   蒋宝林  man    93  has no identity number on record
    yang    杨小兰  woman  35  migrant (流动人口)
    long    龙志强  man    37  her husband; migrant, veteran

Lists are in this order, and the telephone numbers run from 13800000001 in it. Another community, `roll.hb`, has one
resident: 许文彬, who is 65 and lives alone.
"""

from __future__ import annotations

import io
import json
import zipfile
from datetime import date, timedelta

import pytest
from django.utils import timezone

from mulin.apps.sheets.models import Fill, RememberedForm
from mulin.core.access.models import Login, Look, SavedView
from mulin.core.gate import SYSTEM
from mulin.core.people import facts
from mulin.core.people.actions.marks import set_resident_column
from mulin.core.people.facts import catalogue
from mulin.core.people.models import Handover, IdentityNumber, Person
from tests.apps.sheets.form_filling import Desk, build_sheet, read_rows, read_text
from tests.browsers import signed_in
from tests.browsing import Page
from tests.queries import record_statements

JUNE = "说明：年龄算到2026年6月30日。"
AGED = build_sheet(
    "2026年6月八十周岁以上老人补贴名册",
    "序号 老人姓名 性别 身份证号 出生年月 周岁 开户银行",
    note=JUNE + "出生年月写成1940.03的样子。",
)


@pytest.mark.main_path("sheets")
def test_title_and_headings_fill_a_list(worker, roll):
    page = worker.upload(AGED, "补贴名册.xlsx")

    assert "年龄：80 岁及以上" in page
    assert "共 5 行" in page
    assert "B 老人姓名 沈桂英 陆阿根 周德明 姓名" in page
    assert "身份证号：1 行在档案中未登记 蒋宝林" in page
    assert "G 开户银行 （留空） 我自己填" in page
    assert "表中写明“出生年月写成1940.03的样子。”" in page
    assert "990101…0124" in page
    assert roll.numbers["shen91"] not in page
    assert f"/desk/people/{roll['jiang'].uuid}/" in worker.client.get(worker.url).text
    worker.do("columns", date_4="YYYY.MM")
    assert read_rows(worker.download()) == [
        "1 沈桂英 女 990101193503080124 1935.03 91 _",
        "2 陆阿根 男 990101194606300315 1946.06 80 _",
        "3 周德明 男 990101194010120516 1940.10 85 _",
        "4 吴月娥 女 990101194301200620 1943.01 83 _",
        "5 蒋宝林 男 _ 1932.11 93 _",
    ]


def test_download_is_recorded_as_a_handover_for_each_person(worker, roll):
    worker.upload(AGED)

    assert Look.objects.filter(field="identity").count() == 3  # the three rows shown

    response = worker.post("download", recipient="")
    assert response.status_code == 422
    assert not Handover.objects.exists()

    worker.download()
    handover = Handover.objects.get()
    assert (handover.recipient, handover.purpose) == ("街道民政办", "2026年6月八十周岁以上老人补贴名册")
    assert json.loads(handover.columns) == ["老人姓名", "性别", "身份证号", "出生年月", "周岁"]

    handed_over_people = {subject.person for subject in handover.subjects.all()}
    assert handed_over_people == {roll[key] for key in ("shen91", "lu", "zhou", "wu", "jiang")}
    assert Look.objects.filter(field="identity").values("subject").distinct().count() == 5
    assert bytes(Fill.objects.get().file) == AGED
    assert bytes(RememberedForm.objects.get().blank) == AGED


def test_refilling_next_month_lists_who_was_added_and_removed(worker, roll):
    worker.upload(build_sheet("高龄老人名单", "序号 姓名 年龄", note=JUNE))
    worker.download()
    # The last fill was a month ago, so the next one moves the form's date on by a month. By then 顾秀珍 is 80.
    Fill.objects.update(done_at=timezone.now() - timedelta(days=30))
    Person.objects.filter(pk=roll["zhou"].pk).update(left_on=date(2026, 7, 2))
    page = worker.follow(worker.press("再次填写", "/desk/sheets/"))

    assert JUNE in page
    assert "统计日期 2026年7月31日" in page
    assert "与上次对比 2026年6月30日" in page
    assert "新增 共 1 人 顾秀珍 减少 共 1 人 周德明 (已迁出或去世)" in page

    rows = read_rows(worker.press("确认并下载").content)
    names = [name for _number, name, *_rest in map(str.split, rows)]
    assert names == ["沈桂英", "陆阿根", "顾秀珍", "吴月娥", "蒋宝林"]
    assert Handover.objects.filter(recipient="街道民政办").count() == 2


def test_the_street_shares_columns_but_not_typed_values(worker, world, roll):
    worker.upload(build_sheet("2026年6月独居老人名单", "姓名 几岁 慰问金"))
    worker.do("columns", **{"B 几岁": "fact:age", "C 慰问金：统一填写的内容": "300"})
    worker.do("who", day="2026-06-30")

    assert read_rows(worker.download()) == ["沈桂英 91 300", "沈桂英 68 300"]

    other_desk = Desk(signed_in("yx-worker", "worker", roll.hb))
    page = other_desk.upload(build_sheet("2026年7月独居老人名单", "慰问金 姓名 几岁", note=JUNE))
    assert "A 慰问金 （留空）" in page
    assert read_rows(other_desk.download()) == ["_ 许文彬 65"]
    assert RememberedForm.objects.count() == 1

    page = other_desk.upload(build_sheet("空巢老人名单", "姓名 几岁 慰问金"))
    assert "无法从标题判断填报对象" in page, "under another title, the columns alone are remembered"
    assert "B 几岁 年龄" in page

    # What a heading means is remembered even for a form with other headings beside it.
    page = other_desk.upload(build_sheet("独居老人走访表", "序号 姓名 几岁 住址", note=JUNE))
    assert "C 几岁 65 年龄" in page


def test_ticks_are_filled_and_examples_and_contact_columns_are_skipped(worker):
    rows = (
        "序号 姓名 类别（打√） _ 本人电话 紧急联系人 _",
        "_ _ 独居 低保 _ 姓名 电话",
        "例 张某某 √ _ 13800000000 张小某 13900000000",
    )
    merges = ("A2:A3", "B2:B3", "C2:D2", "E2:E3", "F2:G2")
    worker.upload(build_sheet("独居老年人摸排表", *rows, merges=merges, note=JUNE))

    # The columns: number, name, lives alone, 低保, own telephone, and the emergency contact's name and telephone.
    assert read_rows(worker.download(), first=4) == ["1 沈桂英 √ √ 13800000001 _ _", "2 沈桂英 √ _ 13800000007 _ _"]


def test_codes_are_confirmed_once_and_a_missing_one_is_asked(worker):
    """Columns B and D have lists of codes. The code for 女 is guessed, and none is found for 配偶 (spouse)."""
    lists = {"B": "1-男,2-女", "D": "01-户主,99-其他"}
    form = build_sheet("流动人口登记表", "*姓名 *性别 出生日期(YYYYMMDD) 与户主关系 *民族", lists=lists)
    page = worker.upload(form)

    assert "19900816 19881201" in page
    assert "配偶 1 行 留空" in page
    assert "民族：2 行在档案中未登记 必填" in page
    assert "女 → 2-女" in worker.read("?do=download")

    # Guessed codes must be confirmed with the box `confirm`. This post leaves it out, whereas `download` ticks it.
    response = worker.post("download", recipient="派出所")
    assert response.status_code == 422

    worker.do("codes", **{"D 与户主关系：配偶": "99-其他"})
    expected = ["杨小兰 2-女 19900816 01-户主 _", "龙志强 1-男 19881201 99-其他 _"]
    assert read_rows(worker.download()) == expected

    # The codes are remembered, so the next time the form is downloaded without a question.
    worker.upload(form)
    response = worker.press("确认并下载")
    assert read_rows(response.content) == expected


def test_unknown_value_stays_empty_unless_the_worker_chooses_no(worker):
    form = build_sheet("退役军人名册", "姓名 政治面貌 是否低保", lists={"B": "中共党员,群众", "C": "是,否"})
    page = worker.upload(form)

    assert "是否低保：有 2 行在档案中未登记，已留空" in page
    assert read_rows(worker.download()) == ["陆阿根 中共党员 _", "龙志强 _ _"]

    # The source "or-no:mark.dibao" fills the column from the 低保 mark, and writes 否 (no) where none is recorded.
    worker.do("columns", **{"C 是否低保": "or-no:mark.dibao"})
    assert read_rows(worker.download()) == ["陆阿根 中共党员 否", "龙志强 _ 否"]
    # Other communities reuse the remembered form, so this community's choice is left out of it.
    assert "or-no" not in RememberedForm.objects.get().setup


def test_household_list_has_a_row_for_each_member(worker):
    note = "一人一行，同一户的排在一起，户主的关系写“本人”。没有的项目写“/”。"
    worker.upload(
        build_sheet("低保家庭成员名册", "户序号 户主姓名 身份证号 家庭人口数 成员姓名 与户主关系 残疾等级", note=note)
    )
    worker.do("who", nothing="/")
    worker.do("columns", **{f"code_5_{'户主'.encode().hex()}": "本人"})

    assert read_rows(worker.download()) == [
        "1 沈桂英 990101193503080124 1 沈桂英 本人 /",
        "2 周德明 990101194010120516 3 周德明 本人 /",
        "2 周德明 990101194010120516 3 吴月娥 配偶 二级",
        "2 周德明 990101194010120516 3 周建华 子 /",
    ]


def test_one_row_for_each_household(worker, roll):
    form = build_sheet(
        "困难家庭慰问名单", "序号 户主姓名 家庭人口 家庭类型 金额 领取人签字", lists={"D": "低保户,特困户"}
    )
    page = worker.upload(form)

    assert "请先选择人员" in page
    download_page = Page(worker.client, worker.url + "?do=download")
    assert "请先选择人员" in download_page.text
    assert "接收单位" not in download_page.text

    worker.do("who", mark="dibao")
    worker.do("columns", **{"E 金额：统一填写的内容": "500"})
    assert read_rows(worker.download()) == ["1 沈桂英 1 低保户 500 _", "2 周德明 3 低保户 500 _"]

    Person.objects.filter(pk=roll["zhou"].pk).update(relation="")
    assert "户主姓名：1 行在档案中未登记" in worker.read()


def test_people_are_selected_by_a_saved_list_or_by_either_of_two_marks(worker):
    login = Login.objects.get(username="gh-worker")
    SavedView.objects.create(login=login, name="男老人", path="/desk/people/", query="sex=male&age=85..&sort=name")
    SavedView.objects.create(login=login, name="姓周的", path="/desk/people/", query="q=周")
    worker.upload(build_sheet("名单", "序号 姓名", note=JUNE))

    assert "姓周的" not in worker.read("?do=who"), "its search words cannot be applied"

    worker.press("男老人")
    assert read_rows(worker.download()) == ["1 周德明", "2 蒋宝林"]

    worker.do("who", age_from="", sex="", mark=["veteran", "disabled"])
    worker.do("who")  # saving the form again changes nothing
    assert read_rows(worker.download()) == ["1 陆阿根", "2 吴月娥", "3 龙志强"]


def test_public_notice_is_masked_each_time_unless_the_worker_turns_it_off(worker):
    """A list with 公示 (public notice) in its title starts with the box `wall` ticked, which masks personal details."""
    form = build_sheet("90岁以上老人公示名单", "姓名 身份证号 电话 出生日期 是否低保", note=JUNE)
    page = worker.upload(form)

    assert "是否低保：公示名单不填写此类信息" in page

    masked_rows = ["沈桂英 990101********0124 138****0001 1935年 _", "蒋宝林 _ 138****0008 1932年 _"]
    assert read_rows(worker.download()) == masked_rows

    worker.do("who", wall=False)  # unticks the box
    assert read_rows(worker.download())[0].startswith("沈桂英 990101193503080124 13800000001")

    worker.upload(form)
    assert read_rows(worker.download()) == masked_rows


@pytest.mark.parametrize(
    ("title", "first_row"), [("90岁以上老人名单", "沈桂英 13900005678"), ("90岁以上老人公示名单", "沈桂英 _")]
)
def test_emergency_telephone_is_whole_only_in_a_file_that_is_not_posted(worker, roll, title, first_row):
    set_resident_column(person=roll["shen91"], kind="contact_phone", value="13900005678", by=SYSTEM, now=timezone.now())

    page = worker.upload(build_sheet(title, "姓名 紧急联系电话", note=JUNE))

    assert "13900005678" not in page
    assert ("139****5678" in page) is ("公示" not in title)
    assert read_rows(worker.download())[0] == first_row


def test_new_detail_is_masked_on_the_wall_by_default(worker):
    Person.objects.update(source_list="石桥镇")  # the column stands in for a new one
    hometown = facts.build_detail_fact("source_list", "原籍乡镇", ("原籍乡镇",), key="hometown")

    with catalogue._facts.override({hometown.key: hometown}):
        worker.upload(build_sheet("90岁以上老人公示名单", "姓名 性别 原籍乡镇", note=JUNE))
        assert read_rows(worker.download()) == ["沈桂英 女 ***", "蒋宝林 男 ***"]

        worker.do("who", wall=False)
        assert read_rows(worker.download()) == ["沈桂英 女 石桥镇", "蒋宝林 男 石桥镇"]


def test_a_protected_form_is_copied_when_its_rows_run_out(worker):
    page = worker.upload(build_sheet("高龄老人名单", "姓名 性别", free=3, protected=True, note=JUNE))
    assert "分为 2 份" in page

    archive = zipfile.ZipFile(io.BytesIO(worker.download()))
    assert [read_rows(archive.read(name)) for name in archive.namelist()] == [
        ["沈桂英 女", "陆阿根 男", "周德明 男"],
        ["吴月娥 女", "蒋宝林 男"],
    ]


def test_the_head_row_can_be_corrected(worker):
    # Rows 2 and 3 both look like headings. The worker names row 2 at the upload, and then corrects that to row 3.
    worker.upload(build_sheet("独居人员名单", "姓名 性别 年龄", "人名 男女 几岁", note=JUNE), head_row=2)

    page = worker.do("layout", first=3, last=3)
    assert "B 男女 女 女 性别" in page

    # Of the new headings only 男女 is recognised. The worker explains 人名 but not 几岁, which stays empty.
    worker.do("columns", **{"A 人名": "fact:name"})
    assert read_rows(worker.download(), first=4) == ["沈桂英 女 _", "沈桂英 女 _"]

    reversed_rows_response = worker.post("layout", first=9, last=3)
    missing_row_response = worker.post("layout", first=150, last=150)
    assert reversed_rows_response.status_code == 422
    assert missing_row_response.status_code == 422


def test_a_name_that_begins_with_an_equals_sign_stays_text(worker, roll):
    Person.objects.filter(pk=roll["lu"].pk).update(name="=1+1")
    worker.upload(build_sheet("党员名册", "序号 姓名"))
    assert read_rows(worker.download()) == ["1 =1+1"]


def test_a_lost_key_is_named_and_everything_else_is_filled(worker):
    IdentityNumber.objects.update(under_key="gone")

    page = worker.upload(AGED)

    assert "密钥丢失" in page
    assert read_rows(worker.download())[0] == "1 沈桂英 女 _ 1935年03月 91 _"


def test_typed_values_are_checked(worker):
    worker.upload(build_sheet("党员名册", "姓名 类型 备注", lists={"B": "正式,预备"}))
    changes = {
        "A 姓名：统一填写的内容": "甲",
        "B 类型：统一填写的内容": "别的",
        "C 备注：统一填写的内容": "990101193503080124",
    }
    page = read_text(worker.post("columns", **changes))

    assert "请在“取自”中选择“统一填写”" in page
    assert "此列只能填写：正式、预备" in page
    assert "身份证号不能统一填写" in page


def _add_part(data: bytes, name: str) -> bytes:
    out = io.BytesIO(data)
    with zipfile.ZipFile(out, "a") as package:
        package.writestr(name, b"")
    return out.getvalue()


@pytest.mark.parametrize(
    ("data", "advice"),
    [
        (b"\xd0\xcf\x11\xe0" + "Workbook".encode("utf-16-le") + bytes(600), "另存为"),
        (_add_part(AGED, "xl/vbaProject.bin"), "含有宏"),
        ("姓名,性别".encode(), "无法打开该文件"),
        (AGED[:900], "无法打开该文件"),
    ],
    ids=["xls", "macro", "csv", "cut"],
)
def test_a_file_that_cannot_be_filled_is_refused_with_advice(worker, data, advice):
    response = worker.send(data)
    assert response.status_code == 422
    assert Fill.objects.count() == 0
    assert advice in read_text(response)


def test_queries_do_not_grow_with_the_rows(worker, roll, world):
    worker.upload(AGED)

    with record_statements() as queries_before:
        worker.read()

    for _count in range(20):
        dates = {"birth_date": date(1930, 1, 1), "added_at": timezone.now()}
        Person.objects.create(name="某", name_key="某", place=world.door, place_path=world.door.path, **dates)

    with record_statements() as queries_after:
        assert "共 25 行" in worker.read()

    assert len(queries_after) <= len(queries_before)


def test_columns_for_a_sex_or_an_age_band(worker):
    heads = "姓名 男（打√） 女（打√） 90岁以上 年龄段"
    worker.upload(build_sheet("独居人员名单", heads, lists={"E": "60-79岁,80岁及以上"}, note=JUNE))
    assert read_rows(worker.download()) == ["沈桂英 _ √ 是 80岁及以上", "沈桂英 _ √ 否 60-79岁"]
