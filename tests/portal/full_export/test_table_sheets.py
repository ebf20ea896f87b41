"""Tables (登记表) in the full export."""

from __future__ import annotations

from datetime import datetime

from mulin.apps.rounds.actions.answers import AnswerInput
from mulin.apps.rounds.actions.cells import TypedCell, set_answers
from mulin.apps.rounds.rules.columns import Column
from mulin.core.people.actions import record_departure
from tests.apps.rounds.running_tables import act_now, create_table
from tests.new_street import NewStreet
from tests.portal.full_export.archives import export_all
from tests.world import build_jpeg


def test_a_table_is_one_sheet_with_hidden_columns_photos_and_the_rows_that_left(street: NewStreet) -> None:
    cells = {
        Column("fee", "money", "金额"): AnswerInput("12.5"),
        Column("day", "date", "日期", hidden=True): AnswerInput("2026-12-03"),
        Column("alone", "text", "独居", fact="mark.alone"): AnswerInput("yes"),
        Column("photo", "photo", "收据"): AnswerInput("有照片", photo=build_jpeg("olive", (40, 30))),
    }
    table = create_table(selection="", title="水/电费", columns=list(cells))
    row = table.rows.get(person__name="贺敏")
    set_answers(cells=[TypedCell(row, *cell) for cell in cells.items()], **act_now())
    record_departure(person=row.person, **act_now())

    archive = export_all(street)

    lines = archive.read_table(f"登记表/{table.pk} 水_电费.xlsx")
    (line,) = (line for line in lines if line["姓名"] == "贺敏")
    assert len(lines) == 11
    assert [line[heading] for heading in ("门牌", "名单变动", "金额", "独居")] == ["3幢102", "已迁出", 12.5, "是"]
    assert line["日期"] == datetime.fromisoformat("2026-12-03")
    assert archive.zip.read(line["收据"]).startswith(b"\xff\xd8")
