"""Any table about residents or their homes fills the columns of a superior's form."""

from __future__ import annotations

from django.utils import timezone

from mulin.apps.rounds.models import Row
from mulin.apps.rounds.queries.form_columns import list_table_columns
from mulin.apps.rounds.rules.columns import Column
from mulin.apps.sheets.rules.setup import FormSetup, SlotAssignment
from mulin.core.access.actions import create_staff_login, grant_role
from mulin.core.access.models import Look
from mulin.core.access.viewers import build_login_viewer
from mulin.core.gate import SYSTEM
from mulin.core.people.actions import add_person
from mulin.core.places.actions import add_place
from tests.apps.rounds.running_tables import act_now, create_table, set_answer
from tests.apps.sheets.form_filling import Desk, build_sheet, read_rows
from tests.contact_pages import mark_as_alone
from tests.new_street import NOW, NewStreet, street
from tests.roll_pages import get_person
from tests.round_pages import get_row, open_row_door, read_table, start_round

__all__ = ["street"]


def fill_row(street: NewStreet, row: Row, *values: str) -> None:
    worker = build_login_viewer(street.logins["worker"], today=NOW.date())
    for column, value in zip(row.table.columns, values, strict=False):
        set_answer(row=row, column=column, value=value, day=None, by=worker, now=timezone.now())


def choose_sources(street: NewStreet, sheet: bytes, **labels: str) -> Desk:
    desk = Desk(street.get_client("worker"))
    desk.upload(sheet)
    street.open(f"{desk.url}?do=columns", "worker").submit(**labels)
    return desk


def test_a_form_takes_columns_from_tables_of_residents_flats_and_households(street: NewStreet) -> None:
    for kind, title in (("pension", "认证"), ("lift", "电梯"), ("inspection", "检查")):
        start_round(street, kind, title=title)
    fill_row(street, get_row("高立群"), "是", "2026-12-20")
    fill_row(street, get_row("贺敏"), "不愿回答")
    home_rows = Row.objects.filter(place=get_person("贺敏").place)
    fill_row(street, home_rows.get(table__title="电梯"), "同意", "88.5")
    fill_row(street, home_rows.get(table__title="检查"), "正常")

    desk = choose_sources(
        street,
        build_sheet("60周岁以上老年人花名册", "姓名 认证情况 认证时间 面积 燃气"),
        source_1="是否已认证（登记表“认证”，2026）",
        source_2="认证日期（登记表“认证”，2026）",
        source_3="建筑面积（平方米）（登记表“电梯”，2026）",
        source_4="燃气软管和阀门（登记表“检查”，2026）",
    )

    assert "认证情况：10 行在登记表中未填写" in desk.read()
    assert read_rows(desk.download())[:3] == [
        "高立群 是 2026-12-20 00:00:00 _ _",
        "贺敏 _ _ 88.5 正常",
        "段建军 _ _ _ _",
    ]


def test_a_table_reaches_neither_a_public_list_nor_another_community(street: NewStreet) -> None:
    start_round(street, "pension", "高立群", title="认证")
    fill_row(street, get_row("高立群"), "是")

    sheet = build_sheet("60周岁以上老年人公示名单", "姓名 性别 认证情况")
    desk = choose_sources(street, sheet, source_2="是否已认证（登记表“认证”，2026）")
    assert read_rows(desk.download())[0] == "高立群 _ _"

    system = {"by": SYSTEM, "now": timezone.now()}
    community = add_place(parent=street.street, kind="community", code="YX", name="银杏社区", **system)
    login = create_staff_login(username="other", display_name="周敏", place=community, **system)
    grant_role(login, role="worker", place=community, **system)
    assert list_table_columns(street.street.path, build_login_viewer(login, today=NOW.date())) == []


def test_a_remembered_form_lends_no_table_to_other_communities() -> None:
    setup = FormSetup(slots={"认证": SlotAssignment("table:1:certified", codes={"已认证": "1"})})
    assert setup.strip_local_values().slots == {"认证": SlotAssignment()}


def test_a_table_shows_an_age_from_the_birth_year_alone(street: NewStreet) -> None:
    table = start_round(street, "pension", "高立群", label_new1="年龄", kind_new1="fact")
    assert read_table(table)["高立群"].startswith("3幢101 76 ")


def test_a_form_and_a_door_log_whom_their_cells_name(street: NewStreet) -> None:
    mark_as_alone("高立群")
    row = create_table(columns=[Column("payer", "person", "代缴人")]).rows.get()
    payer = add_person(name="方晓梅", place=get_person("贺敏").place, birth_year=1990, **act_now())
    fill_row(street, row, "方晓梅")
    looks = Look.objects.filter(subject=payer.uuid, field="dealings")

    sheet = build_sheet("60周岁以上老年人花名册", "姓名 性别 代缴")
    choose_sources(street, sheet, source_2="代缴人（登记表“医保催缴”，2026）").download()
    look_count = looks.count()
    open_row_door(street, "高立群", "colleague")

    assert 0 < look_count < looks.count()
