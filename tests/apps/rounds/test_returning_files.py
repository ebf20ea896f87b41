"""A file that comes back changes only what she changed in it."""

from __future__ import annotations

from django.utils import timezone
from openpyxl import Workbook

from mulin.apps.rounds.models import Table
from mulin.core.access.viewers import build_login_viewer
from tests.apps.rounds.running_tables import set_answer
from tests.apps.rounds.test_importing import create, export, read_rows, upload
from tests.new_street import NewStreet, street

__all__ = ["street"]

FEES = "姓名,缴费\n贺敏,未缴\n段建军,未缴\n高立群,未缴\n陆文华,"


def type_cell(street: NewStreet, position: int, label: str, value: str) -> None:
    table = Table.objects.get()
    column = next(column for column in table.columns if column.label == label)
    worker = build_login_viewer(street.logins["worker"], today=timezone.localdate())
    set_answer(row=table.rows.order_by("pk")[position], column=column, value=value, by=worker, now=timezone.now())


def change_cell(workbook: Workbook, position: int, heading: str, value: object) -> None:
    headings = [cell.value for cell in workbook.active[1]]
    workbook.active.cell(position + 2, headings.index(heading) + 1).value = value


def read_last_cells() -> list[str]:
    return [row.rpartition("|")[2] for row in read_rows()]


def test_her_export_changes_what_she_changed_and_keeps_later_entries(street: NewStreet) -> None:
    page = create(upload(street, FEES))
    type_cell(street, 0, "缴费", "已缴")
    workbook = export(page)
    for position, value in ((1, "已缴"), (2, ""), (3, "已缴")):
        type_cell(street, position, "缴费", value)
    change_cell(workbook, 0, "缴费", "未缴")  # she takes back what was typed before the export
    change_cell(workbook, 3, "缴费", "免缴")

    preview = upload(street, workbook, Table.objects.get())
    assert "将修改 1 格" in preview.text
    assert "3 格在本表中另有修改" in preview.text
    assert "未读取" not in preview.text
    preview.press("确认更新")
    assert read_last_cells() == ["未缴", "已缴", "", "已缴"]

    preview = upload(street, workbook, Table.objects.get())
    preview.press("更新预览", **{"take-5-3-c2": "on"}).press("确认更新")
    assert read_last_cells() == ["未缴", "已缴", "", "免缴"]


def test_any_other_file_follows_the_rule_of_the_roll(street: NewStreet) -> None:
    create(upload(street, FEES))
    table = Table.objects.get()
    type_cell(street, 0, "缴费", "已缴")
    upload(street, "姓名,缴费\n段建军,已缴", table).press("确认更新")

    older_file = "姓名,缴费\n贺敏,免缴\n段建军,未缴\n高立群,已缴"
    preview = upload(street, older_file, table)
    assert "本表有 1 行不在文件中，保持不变。 陆文华 3幢202" in preview.text
    preview.press("确认更新")
    assert read_last_cells() == ["已缴", "已缴", "已缴", ""]

    upload(street, older_file, table).press("更新预览", takes_file="on").press("确认更新")
    assert read_last_cells() == ["免缴", "未缴", "已缴", ""]


def test_the_rows_of_an_exported_log_are_known_whoever_changed_them(street: NewStreet) -> None:
    workbook = export(create(upload(street, "物品,数量,去向\n大米,2,东区\n大米,3,西区\n食用油,1,东区")))
    type_cell(street, 0, "数量", "5")
    change_cell(workbook, 2, "物品", "菜籽油")

    upload(street, workbook, Table.objects.get()).press("确认更新")

    assert read_rows() == ["桂花社区|大米|5|东区", "桂花社区|大米|3|西区", "桂花社区|菜籽油|1|东区"]


def test_another_entry_of_the_same_day_overwrites_nothing(street: NewStreet) -> None:
    first_entry = "日期,事由,份数\n2026-11-01,居住证明,1\n"
    create(upload(street, first_entry + "2026-11-02,低保申请,2"))

    preview = upload(street, first_entry + "2026-11-02,入学证明,1", Table.objects.get())

    assert "将修改 0 格，新增 1 行" in preview.text
