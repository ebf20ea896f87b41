"""A worker's everyday lists, from her own workbook to what she hands in, without going back to Excel."""

from __future__ import annotations

import io

from django.utils import timezone
from openpyxl import load_workbook

from mulin.core.access.models import Look
from mulin.core.gate import SYSTEM
from mulin.core.people.actions.registration import add_person
from mulin.core.people.models import Person
from tests.mission.installation import SECRETARY, WORKER, Installation
from tests.mission.table_steps import (
    build_file,
    build_new_lines,
    edit_column,
    find_key,
    import_table,
    print_lines,
    register_leaving,
    send_changes,
    type_in,
)
from tests.round_pages import press_table_action

CARD = "6222020000000000001"
CERTIFICATE = "99010119350308012442"


def test_a_cash_book_has_a_balance_and_sums_by_project(small_site: Installation) -> None:
    table = import_table(
        small_site,
        "项目 摘要 收入（元） 支出（元） 余额（元）",
        "办公 上年结转 3000 _ =C2-D2",
        "党建 街道拨款 6000 _ =E2+C3-D3",
        "办公 打印纸 _ 200 =E3+C4-D4",
    )

    edit_column(table, "余额", has_total="on")
    type_in(table, "打印纸", "支出", "250")

    assert print_lines(table, f"by={find_key(table, '项目')}")[3:8] == [
        "3 办公 打印纸 250.00 8,750.00",
        "合计（3 行） 9,000.00 250.00 8,750.00",
        "项目 行数 收入（元） 支出（元） 余额（元）",
        "办公 2 3,000.00 250.00 2,750.00",
        "党建 1 6,000.00 0.00 6,000.00",
    ]


def test_an_allowance_follows_the_days_and_goes_to_the_bank(small_site: Installation) -> None:
    table = import_table(
        small_site, "姓名 天数 标准 实发金额 银行卡号", f"高立群 10 30 =B2*C2 {CARD}", "贺敏 12 35 =B3*C3 _"
    )

    type_in(table, "高立群", "天数", "20")

    assert print_lines(table)[1].endswith("600.00 尾号 0001")
    sheet = load_workbook(io.BytesIO(press_table_action(table, "导出").content), data_only=True).worksheets[0]
    assert [cell.value for cell in sheet[4]][-2:] == [600, CARD]


def test_a_certificate_is_secret_and_reminds_before_it_expires(small_site: Installation) -> None:
    table = import_table(small_site, "姓名 残疾证号 到期日期", f"高立群 {CERTIFICATE} 2026-12-05", "贺敏 _ 2029-01-01")

    edit_column(table, "到期日期", **{"reminder-reminds": "on"})

    assert "19350308" not in table.text
    assert "到期日期：1 行快到" in small_site.open("/desk/", WORKER).text


def test_a_members_dues_add_up_over_the_months(small_site: Installation) -> None:
    table = import_table(small_site, "姓名 1月 2月 合计", "高立群 10 _ =SUM(B2:C2)", "贺敏 5 5 =SUM(B3:C3)")

    type_in(table, "高立群", "2月", "12")

    assert print_lines(table)[1].endswith("10 12 22")


def test_a_donation_stays_in_the_total_after_a_death(small_site: Installation) -> None:
    table = import_table(small_site, "姓名 捐款金额", "高立群 100", "贺敏 200")

    register_leaving(small_site, "贺敏", died="on")

    assert print_lines(table)[-1] == "合计（2 人） 300.00"


def test_next_months_inspection_has_the_same_places(small_site: Installation) -> None:
    table = import_table(small_site, "灭火器位置 检查情况", "北门岗亭 正常", "南车棚 压力不足")

    january = table.follow("下一期").submit(cleared_keys=[find_key(table, "检查情况")])

    assert print_lines(january)[1:3] == ["1 北门岗亭", "2 南车棚"]
    assert print_lines(table)[2] == "2 南车棚 压力不足"


def test_overdue_hazards_stand_on_the_to_do_list(small_site: Installation) -> None:
    table = import_table(
        small_site, "隐患 整改期限", "北墙飞线 2026-11-20", "车棚飞线 2026-11-25", "南墙飞线 2027-03-01"
    )

    edit_column(table, "整改期限", **{"reminder-reminds": "on"})

    assert "整改期限：2 行已过" in small_site.open("/desk/", WORKER).text


def test_who_is_not_on_the_streets_list_is_named(small_site: Installation) -> None:
    table = import_table(small_site, "姓名 参保情况", "高立群 已参保", "贺敏 未参保", "段建军 已参保")

    preview = table.follow("用 Excel 更新本表").send(file=build_file("姓名 参保情况", "高立群 已参保", "段建军 已参保"))

    assert "本表有 1 行不在文件中，保持不变。 贺敏" in preview.text


def test_who_moved_away_stays_among_the_deposits_to_return(small_site: Installation) -> None:
    table = import_table(small_site, "姓名 押金金额 退还情况", "高立群 2000 已退", "贺敏 3000 未退")

    register_leaving(small_site, "贺敏")

    _headings, line, total, *_groups = print_lines(table, f"is.{find_key(table, '退还情况')}=未退")
    assert line.startswith("1 贺敏（已迁出）")
    assert total == "合计（1 人） 3,000.00"


def test_overtime_less_leave_gives_each_workers_balance(small_site: Installation) -> None:
    table = import_table(
        small_site, "同事 时段 加班 调休", "小白 18:00-21:00 3 _", "小周 9:00-17:00 8 _", "小白 9:00-11:00 _ 2"
    )

    table.follow("新增列").submit(label="结余", kind="number", has_formula="on", formula="加班-调休", has_total="on")
    type_in(table, "小周", "时段", "8:30-16:30")

    assert print_lines(table, f"by={find_key(table, '同事')}")[-3:] == ["小白 2 1", "小周 1 8", "合计 3 9"]


def test_a_school_list_has_the_heads_telephone_beside_the_child(small_site: Installation) -> None:
    family = ("甄大海,桂花园1幢601室,户主,1988,13900001235", "甄小河,桂花园1幢601室,子,2020,")
    small_site.import_list("people", SECRETARY, "姓名,家庭住址,与户主关系,出生年份,电话", *family)
    table = import_table(small_site, "姓名 报名学校", "甄小河 桂花小学")

    table.follow("新增列").submit(kind="fact", fact="head_name")
    table = table.follow("新增列").submit(kind="fact", fact="head_phone")

    assert print_lines(table)[1].endswith("桂花小学 甄大海 139****1235")
    assert b"13900001235" not in table.content
    earlier_look = Look.objects.latest("pk")

    sheet = load_workbook(io.BytesIO(press_table_action(table, "导出").content)).worksheets[0]
    assert [cell.value for cell in sheet[4]][-2:] == ["甄大海", "13900001235"]
    father = Person.objects.get(name="甄大海")
    looks = Look.objects.filter(field="phone", pk__gt=earlier_look.pk).values_list("subject", "purpose")
    assert list(looks) == [(father.uuid, "导出走访或电话名单")]


def test_a_name_below_the_last_row_adds_its_resident_and_is_taken_back(small_site: Installation) -> None:
    table = import_table(small_site, "姓名 捐款金额", "高立群 100")
    changes = build_new_lines(table, {"姓名": "贺敏", "门牌": "2幢102", "捐款金额": "50"}, {"姓名": "段建军"})

    results = send_changes(table, changes, block="1")
    assert [line.split()[1] for line in print_lines(table)[1:]] == ["高立群", "贺敏", "段建军", "人）"]

    undo = [
        [each["key"], change[1], "", each["value"], each["token"]]
        for change, each in zip(changes, results, strict=True)
    ]
    type_in(table, "段建军", "捐款金额", "20")
    errors = [result.get("error") for result in send_changes(table, undo[::-1])]
    assert errors == ["该行已有内容。如需去掉，请用“删除此行”。", None, None, None]
    assert print_lines(table)[-1] == "合计（2 人） 120.00"


def test_a_doubtful_name_below_the_last_row_adds_nothing(small_site: Installation) -> None:
    table = import_table(small_site, "姓名 捐款金额", "高立群 100")
    add_person(
        name="贺敏", place=Person.objects.get(name="陆文华").place, birth_year=2001, by=SYSTEM, now=timezone.now()
    )
    names = ("段建军", "贺敏", "高立群", "查无此")
    changes = build_new_lines(table, *({"姓名": name} for name in names), {"捐款金额": "5"})

    _certain, namesake, *others = [result.get("error", "") for result in send_changes(table, changes, block="1")]

    assert namesake.startswith("有多位同名居民。 是哪一位：贺敏")
    assert "2幢102" in namesake
    assert "1幢105" in namesake
    assert others == [
        "表中已有该对象，请直接修改那一行。",
        "未找到“查无此”。请核对；不在册的，请用“新增一行”。",
        "新增一行，请先在第一列输入姓名或门牌。",
    ]
    assert print_lines(table)[-1] == "合计（1 人） 100.00"
