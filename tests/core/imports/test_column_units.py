"""The unit of a column of money or area, merged quantities and totals: what is asked, and what is preselected.

The answer to a question about a unit is the unit, such as 元 or 万元 (10,000 yuan). It may also be "rows", for the unit
that each row states, or "none", to send the rows back. An answer's origin is "preselected" if the file gives clear
evidence, and "default" if it is only what the command line would assume.
"""

import pytest

from mulin.core.gate import SYSTEM
from mulin.core.imports.lists import COMMON_STEPS
from mulin.core.imports.quantities import format_money_with_scale
from mulin.core.imports.questions import ImportDraft
from mulin.core.imports.registry import IMPORT_TYPES
from mulin.core.spreadsheet import read_spreadsheet
from mulin.core.spreadsheet.fields import guess_column_mapping
from tests.core.spreadsheet.files import build_xlsx

OPEN = ("", "none")  # the answer and the origin of a question that nothing answers


def build_draft(data, kind="assets", **given):
    sheet = read_spreadsheet(data if isinstance(data, bytes) else data.encode())
    fields = IMPORT_TYPES[kind].fields
    draft = ImportDraft(sheet, fields, guess_column_mapping(fields, sheet.head), by=SYSTEM, given=given)
    draft.run_steps(COMMON_STEPS)
    return draft


def build_assets_csv(title="", head="原值", note="", cells=("90", "35")):
    return f"{title}\n名称,类别,{head}\n厂房,房屋,{cells[0]}\n仓库,房屋,{cells[1]}\n{note}\n"


def build_formatted_xlsx(*number_formats, head="原值"):
    def change(book):
        for row, number_format in enumerate(number_formats, start=2):
            book.active.cell(row, 3).number_format = number_format

    return build_xlsx(["名称", "类别", head], ["厂房", "房屋", 90], ["仓库", "房屋", 35], change=change)


@pytest.mark.parametrize(
    ("data", "answer", "evidence"),
    [
        (build_assets_csv(head="原值（万元）"), ("万元", "preselected"), "列名为“原值（万元）”"),
        (build_assets_csv(head="原值/万元"), ("万元", "preselected"), "列名为"),
        (build_assets_csv(head="原值（万）"), ("万元", "preselected"), "列名为"),
        (build_assets_csv("单位：万元"), ("万元", "preselected"), "表头注明“单位：万元”"),
        (build_assets_csv("固定资产明细表（千元）"), ("千元", "preselected"), "表头注明"),
        (build_assets_csv("填报单位：荷塘村 单位：元、个、台、㎡"), ("元", "preselected"), "单位：元"),
        (build_assets_csv(note="注：金额单位为万元。"), ("万元", "preselected"), "说明中注明"),
        (build_assets_csv(note="本表金额以万元计"), ("万元", "preselected"), "说明中注明"),
        (
            build_assets_csv(head="原值,单位", cells=("90,万元", "35,万元")),
            ("万元", "preselected"),
            "“单位”列的内容为“万元”",
        ),
        (build_assets_csv(head="原值,单位", cells=("90,万元", "35,元")), ("rows", "preselected"), "“单位”列"),
        # Excel's number format '0.00"万元"' only appends the unit, so the stored number is in 万元.
        (build_formatted_xlsx('0.00"万元"', '0.00"万元"'), ("万元", "preselected"), "数字格式"),
        (build_formatted_xlsx('0.00"万元"', "General"), ("rows", "preselected"), "数字格式"),
        # These two formats move the point by four places and show a stored 350000 as 35 万元, so the number is in 元.
        (build_formatted_xlsx('0!.0,"万元"', '0\\.0000"万元"'), ("元", "preselected"), "数值单位为元"),
        (build_assets_csv("1万元以上固定资产 单位：元"), ("元", "preselected"), "单位：元"),
        (build_assets_csv("单位：元、万元", head="原值（万元）"), ("万元", "preselected"), "列名为"),
        (build_assets_csv(head="面积（亩）"), ("亩", "preselected"), "列名为"),
        (build_assets_csv("单位：万元、㎡", head="面积"), ("平方米", "preselected"), "表头注明"),
        (
            build_assets_csv("单位：亩", "面积,计量单位", cells=("9,亩", "3,㎡")),
            ("rows", "preselected"),
            "“计量单位”列",
        ),
        (build_assets_csv(head="原值,单位：万元"), ("万元", "preselected"), "表头注明“单位：万元”"),
        (
            build_xlsx(**{"资产（万元）": [["名称", "类别", "原值"], ["甲", "房", 9]]}),
            ("万元", "preselected"),
            "工作表名为",
        ),
        # No unit is stated, so money defaults to 元 and areas are sent back.
        (build_assets_csv(), ("元", "default"), "表中未注明单位"),
        (build_assets_csv(head="面积"), ("none", "default"), "表中未注明单位"),
        # An amount states no unit. Only one in 万元 or 千元 in the title or heading leaves the question open.
        (build_assets_csv("5000元以上资产", note="注：5万元以上的须经会议"), ("元", "default"), "表中未注明单位"),
        (build_assets_csv("荷塘村1万元以上固定资产明细表"), OPEN, "1万元以上"),
        # Beside a cell in 万, a bare figure leaves the question open only if it is below 100, and so may be in 万 too.
        (build_assets_csv(cells=("1.2万", "8000")), ("元", "default"), "表中未注明单位"),
        (build_assets_csv(cells=("35万元", "90")), OPEN, "其他单元格的单位为万元"),
        # These may or may not state the column's unit.
        (build_assets_csv(head="原值,备注", cells=("90,单位万元", "35,")), OPEN, "“备注”列的内容为“单位万元”"),
        (build_assets_csv("万元以上固定资产"), OPEN, "无法确定这是否为"),
        (build_assets_csv("单位：百万元"), OPEN, "百万元"),
        (build_assets_csv("单位：元、万元"), OPEN, "无法确定这是否为"),
        # These state two different units.
        (build_assets_csv("单位：元", head="原值（万元）"), OPEN, "以上信息不一致"),
        (build_assets_csv("单位：万元", note="单位：元"), OPEN, "以上信息不一致"),
        (build_assets_csv("单位：元", "原值,单位", cells=("90,万元", "35,万元")), OPEN, "以上信息不一致"),
        (build_formatted_xlsx('0!.0,"万元"', '0!.0,"万元"', head="原值（万元）"), OPEN, "以上信息不一致"),
        (build_assets_csv("单位：平方米", head="面积（亩）"), OPEN, "以上信息不一致"),
    ],
    ids=range(35),
)
def test_a_unit_is_preselected_only_from_clear_evidence(data, answer, evidence):
    (unit_question,) = build_draft(data).asked_questions.values()
    assert (unit_question.answer, unit_question.origin) == answer
    assert evidence in unit_question.question.evidence


def test_a_rent_for_each_mu_in_the_title_is_no_clear_unit():
    draft = build_draft("单位：元/亩\n资产名称,承租方,年租金\n西鱼塘,禹记水产,800\n", "contracts")
    assert [question.key for question in draft.open_questions] == ["unit:年租金"]


def test_cells_with_their_own_unit_need_no_question():
    draft = build_draft(build_assets_csv("5万元以下资产", cells=("1.2万", "800元")))

    assert draft.asked_questions == {}
    assert draft.sheet.told[-1] == "“原值”列各单元格均已注明单位，按所注单位读取。"


@pytest.mark.parametrize(
    ("fen", "expected"),
    [(12_000_00, "12,000 元"), (350_000_00, "350,000 元（35 万元）"), (120_000_000_00, "120,000,000 元（1.2 亿元）"),
     (123_456_78, "123,456.78 元（≈12.35 万元）")],
)  # fmt: skip
def test_large_sums_are_also_shown_in_wan_or_yi(fen, expected):
    assert format_money_with_scale(fen) == expected


@pytest.mark.parametrize(
    ("kind", "text", "difference"),
    [
        # `difference` is part of the question's text, or "" if the totals agree.
        # A subtotal (小计) may stand below or above its rows: 10 + 20 = 30, and 30 + 5 = 35 in all (合计).
        ("assets", "名称,类别,原值\n甲,房,10\n乙,房,20\n小计,,30\n丙,房,5\n小计,,5\n合计,,35", ""),
        ("assets", "名称,类别,原值\n合计,,35\n小计,,30\n甲,房,10\n乙,房,20\n小计,,5\n丙,房,5", ""),
        # The subtotal says 31 instead of 30.
        ("assets", "名称,类别,原值\n甲,房,10\n乙,房,20\n小计,,31\n丙,房,5\n合计,,35", "为 30 元，相差 1 元"),
        # If the column has no unit of its own, a bare total may be in any unit: 10 + 20 = 30 万元.
        ("assets", "名称,类别,原值\n甲,房,10万元\n乙,房,20万元\n合计,,30", ""),
        # The total's label may name its unit: 10000 + 20000 元 = 3 万元.
        ("assets", "名称,类别,原值\n甲,房,10000\n乙,房,20000\n合计（万元）,,3", ""),
        # Areas: 1 + 1 + 1 = 3 亩 agrees, but 1 + 1 is 3 亩 short of 5.
        ("assets", "名称,类别,面积（亩）\n甲,地,1\n乙,地,1\n丙,地,1\n合计,,3", ""),
        ("assets", "名称,类别,面积（亩）\n甲,地,1\n乙,地,1\n合计,,5", "平方米（3 亩）。"),
        ("stakes", "姓名,股数\n甲,10\n乙,7.5\n合计,20", "差 2.5 股"),  # 10 + 7.5 = 17.5
        # A book with an empty number of copies counts as one: 3 + 1 = 4 agrees, but 3 + 2 is 1 short of 6.
        ("books", "书名,册数\n甲,3\n乙,\n合计,4册", ""),
        ("books", "书名,册数\n甲,3\n乙,2\n合计,6册", "差 1"),
        # A number of people (人) may count the rows (2) or add up a column (3 + 4 = 7). The last 3 does neither.
        ("people", "姓名,门牌\n甲,3-201\n乙,3-201\n合计,1户2人", ""),
        ("people", "姓名,门牌,人口\n甲,3-201,3\n乙,3-202,4\n合计,,7人", ""),
        ("people", "姓名,门牌\n甲,3-201\n乙,3-201\n合计,3人", "为 3，名单实有 2 行"),
    ],
)
def test_a_total_that_disagrees_is_an_open_question(kind, text, difference):
    draft = build_draft(text, kind)
    assert draft.sheet.totals

    if difference:
        [question] = draft.open_questions
        assert difference in question.text
    else:
        assert draft.open_questions == []


def test_merged_quantity_counts_once_and_its_rows_are_rejected():
    def merge(book):
        book.active.merge_cells("B2:B3")
        book.active.merge_cells("B4:B5")  # one row that is two lines high

    draft = build_draft(
        build_xlsx(["姓名", "股数"], ["甲", 30], ["乙"], ["丙", 5], [], ["合计", 35], change=merge), "stakes"
    )
    assert draft.open_questions == []
    assert {line: list(faults) for line, faults in draft.sheet.faults.items()} == {2: ["shares"], 3: ["shares"]}
    assert "第 2 至 3 行共用合并单元格“30”" in draft.sheet.faults[3]["shares"]
