"""A superior's form lists the rows of a table that is not about residents."""

from __future__ import annotations

from dataclasses import replace

from django.utils import timezone

from mulin.apps.rounds.models import Table
from mulin.apps.rounds.queries.import_plan import CellChange, RowChange
from mulin.apps.rounds.queries.targets import Target
from mulin.apps.rounds.rules.columns import Column
from mulin.core.gate import SYSTEM
from mulin.core.places.actions import add_place
from mulin.core.places.models import Place
from tests.apps.rounds.test_table_page import create_table
from tests.apps.sheets.form_filling import Desk, build_sheet, read_rows
from tests.apps.sheets.test_selections import list_offered
from tests.new_street import NewStreet, street

__all__ = ["street"]

NAME = Column("name", "text", "店名")
STATE = Column("state", "one", "检查结果", ("合格", "不合格"))
COUNT = Column("count", "number", "灭火器")
SPARE = Column("spare", "number", "应配", formula="{count}*2")
CARD = replace(NAME, key="card", label="卡号", secret=True)


def build_row(place: Place, columns: list[Column], cells: str) -> RowChange:
    return RowChange(Target(place.path, place_id=place.pk), list(map(CellChange, columns, cells.split(), strict=False)))


def test_free_rows_are_listed_narrowed_remembered_and_completed(street: NewStreet) -> None:
    columns = [NAME, STATE, COUNT, CARD, SPARE]
    shops = ("面馆 不合格 2 6222000011112222", "药店 合格 3", "理发店 不合格", "理发店 合格 1")
    create_table(street, "商铺", "free", columns, [build_row(street.community, columns, shop) for shop in shops])
    source = f"table:{Table.objects.get().uuid}"
    desk = Desk(street.get_client("worker"))
    form = build_sheet("老年人常去商铺名单", "序号 社区 单位名称 灭火器 应配 卡号")

    desk.upload(form)
    desk.do("layout", mode=source)
    desk.do("columns", **{"C 单位名称": "fact:cell_name"})
    assert not list_offered(desk, "sex")
    assert read_rows(desk.download()) == [
        "1 桂花社区 面馆 2 4 _",
        "2 桂花社区 药店 3 6 _",
        "3 桂花社区 理发店 _ _ _",
        "4 桂花社区 理发店 1 2 _",
    ]

    desk.do("columns", answer=list_offered(desk, "answer")["检查结果：不合格"])
    failed_shops = ["1 桂花社区 面馆 2 4 _", "2 桂花社区 理发店 _ _ _"]
    assert read_rows(desk.download()) == failed_shops
    desk.upload(form)
    assert read_rows(desk.download()) == failed_shops

    assert "公示名单不填写此类信息" in desk.do("who", wall="on")
    assert "面馆" not in str(read_rows(desk.download()))

    desk.upload(build_sheet("核对表", "序号 店名 检查结果", "1 药店 _", "2 理发店 _", "3 花店 _", free=0))
    desk.do("layout", mode=source)
    assert read_rows(desk.download()) == ["1 药店 合格", "2 理发店 _", "3 花店 _"]


def test_buildings_are_listed_with_their_places(street: NewStreet) -> None:
    first = Place.objects.get(kind="building")
    second = add_place(parent=street.community, kind="building", code="5", name="5幢", by=SYSTEM, now=timezone.now())
    rows = [build_row(first, [COUNT], "4"), build_row(second, [COUNT], "6")]
    create_table(street, "楼道消防", "buildings", [COUNT], rows)
    desk = Desk(street.get_client("worker"))

    desk.upload(build_sheet("消防器材台账", "楼号 灭火器"))
    desk.do("layout", mode=f"table:{Table.objects.get().uuid}")
    assert read_rows(desk.download()) == ["3幢 4", "5幢 6"]

    desk.do("columns", building=second.path)
    assert read_rows(desk.download()) == ["5幢 6"]

    desk.do("layout", mode="people")
    assert "请先选择人员" in desk.read()
