"""The residents' list edits like a spreadsheet: 130 rows, of which the page brings 25. Rows are counted from 1."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from datetime import timedelta

import pytest
from django.utils import timezone
from playwright.sync_api import Locator, Page, expect
from pytest_django.live_server_helper import LiveServer

from mulin.apps.rounds.actions.imports import import_table
from mulin.apps.rounds.actions.tables import TableTerms
from mulin.apps.rounds.rules.columns import Column
from mulin.apps.surveys.models import SurveyAnswer
from mulin.core.gate import SYSTEM
from mulin.core.people.actions.marks import set_resident_column
from mulin.core.people.models import Dwelling, Mark, Person
from mulin.core.places.models import Place
from tests.browsers import signed_in
from tests.browsing import Page as FormPage
from tests.pages.checks import list_page_faults
from tests.pages.installations import town
from tests.pages.test_matter_workflow import read_cookies

__all__ = ["town"]
pytestmark = [pytest.mark.browser, pytest.mark.django_db(transaction=True)]
LIST = "/desk/people/?age=80&cols=relation&cols=mark.contact&cols=mark.remark"


@pytest.fixture
def table(town: LiveServer, windows: Callable[..., Page]) -> Iterator[Page]:
    """The list of the men 亓001 to 亓130, who share a flat."""
    neighbour = Person.objects.get(name="王桂芳")
    Person.objects.update(birth_year=2000, birth_date=None, sex="")
    shared_facts = {name: getattr(neighbour, name) for name in ("place", "place_path", "household", "added_at")}
    Person.objects.bulk_create(
        Person(name=f"亓{row:03}", name_key=f"亓{row:03}", birth_year=1930, sex="male", **shared_facts)
        for row in range(1, 131)
    )

    client = signed_in("gh-worker", "worker", Place.objects.get(code="GH"))
    page = windows(town, "m", cookies=read_cookies(client), width=1280)  # "m" is the standard text size
    page.context.grant_permissions(["clipboard-read", "clipboard-write"])
    page.goto(town.url + LIST)
    yield page
    page.goto("about:blank")  # it would fetch its changed rows during the next test


def read_column(kind: str) -> dict[int, str]:
    marks = Mark.objects.filter(person__name__startswith="亓", kind=kind)
    return {int(name[1:]): value for name, value in marks.values_list("person__name", "value")}


def write_as_colleague(row: int, remark: str) -> None:
    person = Person.objects.get(name=f"亓{row:03}")
    set_resident_column(person=person, kind="remark", value=remark, by=SYSTEM, now=timezone.now())


def find_cell(page: Page, row: int, column: str) -> Locator:
    return page.locator(f'tr[aria-rowindex="{row + 1}"] td[data-column="{column}"]')


def press(page: Page, *keys: str) -> None:
    for key in keys:
        page.keyboard.press(key)


def type_values(page: Page, *values: str, key: str = "Enter") -> None:
    for value in values:
        page.keyboard.insert_text(value)
        page.keyboard.press(key)


def paste(page: Page, text: str) -> None:
    page.evaluate("(text) => navigator.clipboard.writeText(text)", text)
    page.keyboard.press("Control+v")


def wait_for_status(page: Page, text: str) -> None:
    expect(page.locator("[data-cells]")).to_contain_text(text, timeout=60_000)


def test_thirty_cells_are_corrected_without_the_mouse_or_a_page_load(table: Page) -> None:
    table.evaluate("window.isFirstLoad = true")
    rows = range(21, 31)  # across the end of the first page
    find_cell(table, 21, "relation").locator("a").focus()
    press(table, "Enter")

    for row in rows:
        type_values(table, "非亲", f"联系人{row}", f"备注{row}", key="Tab")

    wait_for_status(table, "备注30")
    assert read_column("contact") == {row: f"联系人{row}" for row in rows}
    assert read_column("remark") == {row: f"备注{row}" for row in rows}
    assert Person.objects.filter(relation="not_kin").count() == 10
    assert table.evaluate("window.isFirstLoad")

    press(table, "Control+z")
    wait_for_status(table, "已撤销")
    assert len(read_column("remark")) == 9

    press(table, "Escape", "Tab", "Tab")
    expect(table.get_by_role("button", name="撤销")).to_be_focused()


def test_the_last_row_takes_chinese_input_and_is_not_overwritten_by_the_next_values(table: Page) -> None:
    table.get_by_label("选择 亓002").check()
    find_cell(table, 1, "mark.contact").click()
    press(table, "Control+ArrowDown")

    input_method = table.context.new_cdp_session(table)
    input_method.send("Input.imeSetComposition", {"text": "zhang", "selectionStart": 5, "selectionEnd": 5})
    expect(find_cell(table, 130, "mark.contact")).to_be_in_viewport()  # the row arrives while she is composing
    input_method.send("Input.dispatchKeyEvent", {"type": "rawKeyDown", "key": "Enter", "windowsVirtualKeyCode": 229})
    type_values(table, "张")
    type_values(table, "多出的联系人", "多出的备注", key="Tab")

    wait_for_status(table, "→ 张")
    expect(table.get_by_role("alert")).to_contain_text("已到表格尽头")
    expect(table.get_by_role("columnheader", name="备注")).to_be_in_viewport()
    assert (read_column("contact"), read_column("remark")) == ({130: "张"}, {})

    # The ticked row has left the document, and 批量修改 still gets it.
    expect(table.get_by_label("选择 亓002")).to_have_count(0)
    table.get_by_label("要修改的列").select_option("mark.remark")
    table.get_by_role("button", name="批量修改").click()
    table.locator("[name=value]").fill("楼道长")
    table.get_by_role("button", name="保存").click()
    table.wait_for_url(lambda url: url.endswith(LIST))
    assert read_column("remark") == {2: "楼道长"}

    find_cell(table, 2, "mark.remark").click()
    with table.expect_navigation():
        press(table, "Control+z")
    assert read_column("remark") == {}


def test_a_block_is_pasted_copied_and_undone_whole_or_refused_whole(table: Page) -> None:
    write_as_colleague(27, "下一行")
    find_cell(table, 25, "mark.contact").click()
    paste(table, '韩冬\t007\r\n方敏\t"=说""好""\n再来"\r\n')
    wait_for_status(table, "已保存：4 格")
    assert read_column("remark") == {25: "007", 26: '=说"好" 再来', 27: "下一行"}  # a remark has one line

    press(table, "Control+c")
    assert table.evaluate("navigator.clipboard.readText()") == '韩冬\t007\r\n方敏\t=说"好" 再来\r\n'
    press(table, "Control+z")
    wait_for_status(table, "已撤销：4 格")

    press(table, "Home")
    refusals = {
        "亓025\t\t韩冬\n亓027\t\t方敏": "第 26 行 亓026 姓名：此格不可修改，且与粘贴的“亓027”不同",
        "亓025\t\t韩冬\n亓026\t邻居": "没有“邻居”这个选项",
        "亓025\t\t韩冬\n亓026\t\t\t高血压": "本次全部未保存。 第 26 行 亓026 备注：居民档案不得登记疾病诊断。",
        "亓025\t\n" * 107: "有 107 行，从所选位置起只有 106 行",
        "亓025\t\t韩冬\n" * 501: "一次最多修改 1000 格，本次有 1002 格",
        "亓025\t\t韩冬\t\t\t多": "有 6 列，从所选位置起只有 5 列",
    }
    for text, refusal in refusals.items():
        paste(table, text)
        wait_for_status(table, refusal)
    assert (read_column("contact"), read_column("remark")) == ({}, {27: "下一行"})

    awkward_block = [['"引号"', "两\n行", '5"', "制\t表"], ["", '"', "007", ""]]
    assert table.evaluate("(block) => parseCellBlock(formatCellBlock(block))", awkward_block) == awkward_block
    html = table.evaluate("formatCellBlockAsHtml([['=1<2', '4.50']], [{isNumeric: true}, {isNumeric: true}])")
    assert """<td style='mso-number-format:"\\@"' sdnum="1033;0;@">=1&lt;2</td><td>4.50</td>""" in html


def test_rows_keep_their_places_when_an_edit_takes_some_out_of_the_filter(table: Page, town: LiveServer) -> None:
    table.goto(f"{town.url}/desk/people/?sex=male&cols=sex&cols=use&cols=mark.remark")
    find_cell(table, 1, "sex").click()
    press(table, "Shift+ArrowDown", "Shift+ArrowDown")
    paste(table, "女\r\n")
    wait_for_status(table, "已保存：3 格")
    Person.objects.filter(name="亓060").update(sex="female")  # by a colleague, before the row was fetched

    press(table, "Tab")
    paste(table, "出租\n自住")
    wait_for_status(table, "与“第 1 行 亓001 房屋使用”是同一项")
    assert not Dwelling.objects.exists()

    remarks = {2: "二", 26: "二十六", 60: "六十", 61: "六十一"}
    press(table, "Tab")
    paste(table, "\n".join(remarks.get(row, "") for row in range(1, 62)))
    wait_for_status(table, "已保存：4 格")
    assert read_column("remark") == remarks

    # No row of the first page has a button, and that of a later row works all the same.
    Person.objects.filter(name="亓130").update(phone="13900000130")
    press(table, "Control+End")
    table.get_by_role("button", name="拨打 亓130").click()
    expect(table.locator("main")).to_contain_text("13900000130")


def test_conflicting_edit_stays_in_its_cell_until_the_worker_confirms_it(table: Page) -> None:
    write_as_colleague(1, "同事写的")
    find_cell(table, 1, "mark.remark").click()

    type_values(table, "我写的")
    expect(table.get_by_role("alert")).to_contain_text("同事刚将此项改为“同事写的”，您填写的是“我写的”")
    assert list_page_faults(table, "m", desk=True) == ["1 × styled"]  # the script places its text field
    assert read_column("remark") == {1: "同事写的"}

    # The cell still holds the refused "我写的". Opening and saving it again, without typing, confirms it.
    table.get_by_role("button", name="1 格未保存").click()
    press(table, "Enter", "Enter")
    wait_for_status(table, "我写的")
    assert read_column("remark") == {1: "我写的"}

    write_as_colleague(1, "同事又改了")
    press(table, "Control+z")
    wait_for_status(table, "未撤销")
    expect(find_cell(table, 1, "mark.remark")).to_contain_text("同事又改了")


def test_a_block_adds_free_rows_to_an_empty_table_and_past_the_last_row(table: Page, town: LiveServer) -> None:
    columns = [Column("day", "date", "日期"), Column("thing", "text", "物品")]
    terms = TableTerms(title="借用登记", purpose="日常服务", columns=columns)
    path = Place.objects.get(code="GH").path
    log = import_table(community_path=path, target_kind="free", terms=terms, rows=[], by=SYSTEM, now=timezone.now())
    table.goto(f"{town.url}/desk/rounds/{log.uuid}/")
    things = table.locator('td[data-column="thing"] span:first-child')

    paste(table, "12月9日\t梯子\n改天\t轮椅")
    expect(table.locator("main")).to_contain_text("本次全部未保存。 第 2 行 日期：无法识别日期")
    with table.expect_navigation():
        paste(table, "12月9日\t梯子\n12/8\t轮椅")

    find_cell(table, 1, "thing").click()
    type_values(table, "长梯")
    press(table, "ArrowLeft")
    paste(table, "12/7\t拐杖\n\t\n12/6\t雨伞")
    expect(things).to_have_text(["长梯", "拐杖", "雨伞"])

    find_cell(table, 3, "thing").click()
    type_values(table, "阳伞")
    wait_for_status(table, "→ 阳伞")
    press(table, "Control+z", "Control+z", "Control+z")
    wait_for_status(table, "→ 梯子")
    expect(things).to_have_text(["梯子", "轮椅"])

    press(table, "ArrowDown")
    paste(table, "推车")
    expect(things).to_have_text(["梯子", "轮椅", "推车"])

    # She types two more rows without waiting for the first.
    press(table, "ArrowLeft", "ArrowDown")
    table.keyboard.type("2026-12-04")
    press(table, "Tab")
    type_values(table, "电钻")
    table.keyboard.type("2026-12-05")
    press(table, "Tab")
    type_values(table, "插座")
    expect(things).to_have_text(["梯子", "轮椅", "推车", "电钻", "插座"])
    expect(find_cell(table, 5, "day")).to_contain_text("2026-12-05")


def test_names_that_are_typed_below_the_last_row_add_their_residents(table: Page, town: LiveServer) -> None:
    terms = TableTerms(title="一日捐", purpose="日常服务", columns=[Column("gift", "number", "捐款")])
    path = Place.objects.get(code="GH").path
    gifts = import_table(community_path=path, target_kind="people", terms=terms, rows=[], by=SYSTEM, now=timezone.now())
    for row, name in enumerate(("甄大海", "禹春兰"), start=1):
        Person.objects.filter(name=f"亓{row:03}").update(name=name, name_key=name)
    table.goto(f"{town.url}/desk/rounds/{gifts.uuid}/")
    amounts = table.locator('td[data-column="gift"] span:first-child')
    with table.expect_navigation():
        paste(table, "王桂芳\t\t10")

    find_cell(table, 1, "gift").click()
    press(table, "Tab")
    type_values(table, "甄大海", "20", "禹春兰", "30", key="Tab")
    expect(amounts).to_have_text(["10", "20", "30"], timeout=60_000)

    type_values(table, "查无此", "40", key="Tab")
    wait_for_status(table, "未找到“查无此”")

    press(table, "Control+z", "Control+z")
    expect(amounts).to_have_text(["10", "20"], timeout=60_000)
    assert list(gifts.rows.order_by("pk").values_list("person__name", flat=True)) == ["王桂芳", "甄大海"]


def test_thirty_questionnaires_are_typed_like_a_list_and_survive_a_reload(
    town: LiveServer, windows: Callable[..., Page]
) -> None:
    client = signed_in("gh-worker", "secretary", Place.objects.get(code="GH"))
    form = FormPage(client, "/desk/surveys/").follow("新增问卷")
    closes_on = timezone.localdate() + timedelta(days=2)
    survey = form.send(title="需求", purpose="了解", questions="1. 要什么？\nA.食堂 B.活动室", closes_on=closes_on)
    if survey.status == 422:  # a holiday was pointed out
        survey = survey.submit()
    survey.follow("开始调查").submit()
    page = windows(town, "m", cookies=read_cookies(client), width=1280)
    page.context.grant_permissions(["clipboard-read", "clipboard-write"])
    page.goto(f"{town.url}{survey.url}?do=sheet")

    page.click("[name=age-1]")
    type_values(page, "3", key="Tab")  # the third group, and not the one that begins with 35
    type_values(page, "药店")
    wait_for_status(page, "“药店”与本题选项不符")
    assert list_page_faults(page, "m", desk=True) == ["2 × styled"]  # the script places the field and its choices

    paste(page, "45\tB\r\n" * 100)
    wait_for_status(page, "只有 99 行")
    paste(page, "45\tB\r\n" * 29)
    press(page, "Delete")
    expect(page.locator("[name=q1-30]")).to_have_value("")
    press(page, "Control+z")

    page.reload()
    page.click("main .button--primary")
    page.wait_for_selector("#errors")
    page.wait_for_load_state()
    page.click("#errors a")
    type_values(page, "A")
    page.click("main .button--primary")
    page.wait_for_selector("text=共 30 份")
    expect(page.locator("[name=age-1] + small")).to_have_text("60 到 74 岁")
    page.click("main .button--primary")
    page.wait_for_selector("text=已录入 30 份")
    page.wait_for_load_state()

    answers = SurveyAnswer.objects.filter(survey__title="需求")
    assert sorted(answers.values_list("values", flat=True)) == ['{"q1":[1]}'] + ['{"q1":[2]}'] * 29
    assert not [key for key in page.evaluate("Object.keys(localStorage)") if key.startswith("draft:")]
