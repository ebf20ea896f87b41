"""The parsed values shown for each kind of list; a file of rejected rows must read exactly as its original did.

The `village` is 荷塘村, with the code HT. Its doors are 1-1 (荷大, 荷二) and 1-2 (塘三), and its asset Z05 is 东鱼塘.
"""

import csv
import io
from datetime import datetime
from typing import NamedTuple

import pytest
from django.utils import timezone
from hypothesis import HealthCheck, Phase, given, settings
from hypothesis import strategies as st
from openpyxl.styles import Font

from mulin.core.gate import SYSTEM
from mulin.core.imports import rejected_rows
from mulin.core.imports.lists import prepare_import_draft
from mulin.core.imports.plan import RowProblem
from mulin.core.imports.quantities import list_quantity_columns
from mulin.core.imports.registry import IMPORT_TYPES
from mulin.core.imports.value_descriptions import build_parsed_preview
from mulin.core.spreadsheet import read_spreadsheet
from tests.apps.collective.village import Village
from tests.core.spreadsheet.files import build_xlsx
from tests.world import build_world

# For each kind: the CSV lines of its headings and three rows, then what is shown for the first row as "cell → value".
# A cell that is imported just as it is written, such as 物业 or 社工, shows nothing. "?" marks a cell with a mistake.
LISTS = {
    "places": (
        [
            "类别,代号,名称,上级,电话",
            "楼,7,七号楼,荷塘村,",
            "楼栋,8,八号楼,荷塘村,88880001",
            "楼栋,9,九号楼,荷塘村,",
        ],
        ["楼 → 楼栋"],
    ),
    "people": (
        [
            "姓名,门牌,出生年月,电话",
            "王桂芳,1组1号,1948.3,无",
            "李四,1-2,1950,13800001234",
            "赵五,1-9,,",
        ],
        ["1组1号 → 1-1", "无 → 不予导入", "1948.3 → 1948"],
    ),
    "units": (
        [
            "名称,类别,社区,承接事项",
            "甲物业,物业,HT,yes",
            "乙公司,辖区单位,荷塘村,否",
            "丙公司,辖区单位,,",
        ],
        ["HT → 荷塘村", "yes → 是"],
    ),
    "logins": (
        [
            "姓名,角色,社区",
            "周一,社工,HT",
            "吴二,书记,荷塘村",
            "郑三,社工,",
        ],
        ["HT → 荷塘村"],
    ),
    "helpers": (
        [
            "姓名,门牌,几户,培训有效期",
            "荷大,1-1,两户,2099年3月5日",
            "荷二,1-1,1,2099-01-01",
            "塘三,1-2,3,2099.1.2",
        ],
        ["两户 → 2", "2099年3月5日 → 2099-03-05"],
    ),
    "homes": (
        [
            "姓名,门牌,需要,要紧程度,走访频率,签字",
            "荷大,1-1,x,1,7,是",
            "荷二,1-1,打扫,2,14,是",
            "塘三,1-2,买菜买药,3,7,否",
        ],
        # "x" is no known need. The urgency (要紧程度) 1 is shown by its label, and 7 is the days between two visits.
        ["x → ?", "1 → 多个人照应更好", "7 → 每周一次"],
    ),
    "pairs": (
        [
            "帮扶人,帮扶对象,门牌,结对时间,走访频率",
            "荷大,塘三,1-2,2019.3.1,7",
            "荷二,荷大,1-1,,14",
            "塘三,荷二,1-1,2020-01-01,",
        ],
        # Only somebody who has agreed to be helped can be paired, and 塘三 has not, so that cell counts as a mistake.
        ["塘三 → ?", "2019.3.1 → 2019年3月1日", "7 → 每周一次"],
    ),
    "facilities": (
        [
            "名称,类别,纬度,经度,营业时间",
            "甲药店,pharmacy,30.25,120.15,8点到17点",
            "乙药店,药店,30.26,120.16,",
            "丙店,菜场,30.27,120.17,",
        ],
        ["pharmacy → 药店", "8点到17点 → 每天 08:00–17:00"],
    ),
    "books": (
        [
            "书名,出版年,册数",
            "甲书,2003年5月,三本",
            "乙书,1999,2",
            "丙书,,1",
        ],
        ["2003年5月 → 2003", "三本 → 3"],
    ),
    "voices": (
        [
            "内容,来电时间,地址",
            "路灯不亮了,2020年3月5日 下午3点,1组1号",
            "水管漏水,2020-03-06,",
            "垃圾没人清,2020-03-07,村口",
        ],
        ["2020年3月5日 下午3点 → 2020-03-05 15:00", "1组1号 → 1-1"],
    ),
    "assets": (
        [
            "名称,类别,面积,原值",
            "甲楼,办公用房,1.5亩,12000",
            "乙楼,房屋,120,35",
            "丙地,耕地,3,0.43",
        ],
        ["办公用房 → 房屋、厂房", "1.5亩 → 1,000 平方米（1.5 亩）", "12000 → 12,000 元"],
    ),
    "contracts": (
        [
            "资产名称,承租方,租期,月租金,付款方式,递增",
            "Z05,禹记,2020.3.5-2049.3.4,1500,半年付,每三年递增5%",
            "机动地,禹记,2020.3.5-2049.3.4,35,半年付,每三年递增5%",
            "老小学,别家,2020.1.1-2040.1.1,90,,",
        ],
        [
            "Z05 → 东鱼塘",
            "2020.3.5-2049.3.4 → 2020年3月5日至2049年3月4日",
            "1500 → 18,000 元",  # 12 months
            "半年付 → 每半年交",
            "每三年递增5% → 每 3 年递增 5%",
        ],
    ),
    "stakes": (
        [
            "姓名,门牌,股数",
            "荷大,1组1号,十股",
            "荷二,1-1,7.5",
            "塘三,1-2,13",
        ],
        ["1组1号 → 1-1", "十股 → 10 股"],
    ),
}
ODD_CELLS = (
    "", "无", "007", "=A1", "-5", "#N/A", "3月12日", "1.38E+10", "35万元", 'a,b\n"c"', "已注销", 3, 0.05, 57188880001,
    6222020200112233446, datetime(2020, 3, 12), datetime(2020, 3, 12, 15, 30),  # noqa: DTZ001 - a cell has no zone
)  # fmt: skip
STRUCK = "struck"  # no number format: the cell's text is struck through
FORMATS = ("General", "General", '0.00"万元"', '0!.0,"万"', '0.0"亩"', "0%", "000", 'm"月"d"日"', STRUCK)
TITLES = ("", "单位：万元", "5万元以下，含5万元", "明细表（千元、亩）", "=标题")
FIRST_SAMPLE_ROW = 3  # in a workbook, below the title and the headings
NOTES = ("", "注：金额单位为万元", "单位：平方米", "合计,9")


@pytest.fixture
def village(db):
    build_world()
    return Village()


def get_sample_rows(kind):
    lines, _expected = LISTS[kind]
    return [line.split(",") for line in lines]


def encode_csv(rows, encoding="utf-8"):
    buffer = io.StringIO()
    csv.writer(buffer).writerows(rows)
    return buffer.getvalue().encode(encoding)


def read_list(kind, data, place, choose=None, memory=None, *, given=()):
    """Return the sheet, its draft and its plan, as the import page gets them.

    `memory` holds the user's corrections to the guessed columns; a file of rejected rows also brings those of its
    original. `given` are answers by question key. `choose`, if given, answers the remaining questions one at a time,
    since an answer can raise new ones.
    """
    sheet = rejected_rows.strip_error_column(read_spreadsheet(data))
    answers = dict(given) | (memory or {})

    while True:
        draft = prepare_import_draft(IMPORT_TYPES[kind], sheet, by=SYSTEM, community=place, given=answers)
        unanswered = [asked.question for key, asked in draft.asked_questions.items() if key not in answers]
        if choose is None or not unanswered:
            break
        answers[unanswered[0].key] = choose(unanswered[0])

    importer = IMPORT_TYPES[kind].make(by=SYSTEM, now=timezone.now(), community=place)
    return sheet, draft, importer.check(draft.sheet, draft.mapped)


def test_every_kind_has_a_sample():
    assert LISTS.keys() == IMPORT_TYPES.keys()


def test_every_kind_shows_its_values_where_they_differ(village):
    shown = {}
    figures = {}
    for kind in IMPORT_TYPES:
        _sheet, draft, plan = read_list(kind, encode_csv(get_sample_rows(kind)), village.place)
        parsed_preview = build_parsed_preview(kind, draft, plan)
        _line_number, first_row_cells = parsed_preview.rows[0]
        shown[kind] = [f"{cell.text} → {cell.value}" for cell in first_row_cells if cell.value]
        figures[kind] = [tuple(figure) for figure in parsed_preview.figures]

    assert shown == {kind: expected for kind, (_lines, expected) in LISTS.items()}
    # A figure is: label, total, least value and its line, greatest value and its line.
    assert figures["stakes"] == [("股数", "30.5 股", "7.5 股", 3, "13 股", 4)]
    assert figures["people"] == [("出生年份", "", "1948", 2, "1950", 3)]


def parse_if_number(text):
    is_number = text.replace(".", "", 1).isdecimal()
    return float(text) if is_number else text


def format_if_number(cell):
    return f"{cell:.15g}" if isinstance(cell, float) else cell


@st.composite
def sample_files(draw, kind):
    """The sample of a kind as an office might have it: with a title, odd cells, formats, merged cells and a note."""
    head, *rows = get_sample_rows(kind)
    rows = [[parse_if_number(text) for text in row] for row in rows]
    first_free_column = 2 if kind == "places" else 1  # counted from 0; the cells before it tell the rows apart
    last_column = len(head) - 1

    cell_positions = st.tuples(st.integers(0, 2), st.integers(first_free_column, last_column))
    odd_values = draw(st.dictionaries(cell_positions, st.sampled_from(ODD_CELLS), max_size=3))
    for (row, column), odd_value in odd_values.items():
        rows[row][column] = odd_value

    head = [*head, "备注"]
    rows = [[*row, draw(st.sampled_from(("", "", "已注销", "已解除")))] for row in rows]
    title = draw(st.sampled_from(TITLES))
    note = draw(st.sampled_from(NOTES))
    table = [[title], head, *rows, note.split(",")]

    is_csv = draw(st.booleans())
    if is_csv:
        plain_table = [[format_if_number(cell) for cell in row] for row in table]
        encoding = draw(st.sampled_from(("utf-8", "gb18030", "utf-16")))
        return encode_csv(plain_table, encoding)

    formats = draw(st.dictionaries(cell_positions, st.sampled_from(FORMATS), max_size=3))
    # The same columns as in `cell_positions`, but counted from 1 as openpyxl does.
    merged_columns = draw(st.sets(st.integers(first_free_column + 1, last_column + 1), max_size=2))

    def change(book):
        for (row, column), cell_format in formats.items():
            cell = book.active.cell(FIRST_SAMPLE_ROW + row, column + 1)
            if cell_format == STRUCK:
                cell.font = Font(strike=True)
            else:
                cell.number_format = cell_format
        for column in merged_columns:
            book.active.merge_cells(
                start_row=FIRST_SAMPLE_ROW, end_row=FIRST_SAMPLE_ROW + 1, start_column=column, end_column=column
            )

    return build_xlsx(*table, change=change)


class ParsedRow(NamedTuple):
    values: dict[str, str]  # by the label of each field
    faults: list[str]  # the codes of the fields with a mistake
    ended: str  # how the row has ended according to a status word such as 已注销, or "" if it has not


def read_parsed_values(kind, draft, plan):
    """By the text of its first cell, what each row was read as and which of its cells are mistakes."""
    # `plan.first_rows` holds up to twenty parsed rows, which covers all rows of these samples.
    rows = zip(draft.sheet.lines, build_parsed_preview(kind, draft, plan).rows, plan.first_rows, strict=True)
    values_by_name = {}
    for line, (_number, cells), row in rows:
        name = line.cells[0].text
        if kind == "places":
            name += line.cells[1].text
        # A cell's `value` is empty if it is imported just as its `text` is written.
        values = {cell.label: cell.value or cell.text for cell in cells if cell.text or cell.value}
        values_by_name[name] = ParsedRow(values, sorted(row.faults), row.text("ended"))
    return values_by_name


@pytest.mark.parametrize("kind", IMPORT_TYPES)
@settings(
    max_examples=12, deadline=None, derandomize=True, phases=[Phase.generate], suppress_health_check=list(HealthCheck)
)
@given(data=st.data())
def test_a_returned_file_reads_exactly_as_its_original(village, kind, data):
    def choose(question):
        return data.draw(st.sampled_from([value for value, _label in question.choices]), label=question.key)

    # 1. A list is imported, with random answers to its questions.
    original = data.draw(sample_files(kind))
    # The user may set one optional field to no column (None). A lease's "term" is not required itself, but the
    # required start and end dates are read from it.
    optional_codes = [field.code for field in IMPORT_TYPES[kind].fields if not field.required and field.code != "term"]
    unmapped_codes = data.draw(st.sets(st.sampled_from(optional_codes), max_size=1))
    manual_choices = {f"column:{code}": "none" for code in unmapped_codes}
    sheet, draft, plan = read_list(kind, original, village.place, choose, manual_choices)

    # 2. Some of its rows are returned in a file: any of them, and always the last. `sheet` is the list as it was
    # uploaded, so the file copies its cells. `draft.sheet` has only the rows that the answers have left in.
    rejected_lines = [
        line.number for line in draft.sheet.lines if data.draw(st.booleans()) or line is draft.sheet.lines[-1]
    ]
    if not rejected_lines:  # the answers have left out every row
        return

    file = rejected_rows.build_rejected_rows_file(
        original,
        sheet,
        [RowProblem(line, "", "要改，请核对。") for line in rejected_lines],
        choices=rejected_rows.collect_choices_for_rejects_file(draft),
        # The columns of amounts. Rows that share a merged cell in one of them are returned together.
        quantities=[column for _code, column, _measure in list_quantity_columns(draft)],
    )

    # 3. That file is uploaded by the same user, whose column choices are still remembered. It must bring the answers
    # itself, except whether to create buildings, which is asked again on purpose (see the next test).
    repeated_answers = {key: answer for key, answer in draft.answers.items() if key.startswith("buildings:")}
    _sheet, second_draft, second_plan = read_list(
        kind, file.data, village.place, memory=manual_choices, given=repeated_answers
    )

    # 4. Each row must be read as it was the first time.
    original_values = read_parsed_values(kind, draft, plan)
    reread_values = read_parsed_values(kind, second_draft, second_plan)

    rejected_names = {line.cells[0].text for line in draft.sheet.lines if line.number in rejected_lines}

    assert second_draft.open_questions == []
    assert len(reread_values) >= len(rejected_names)  # a merged amount can bring further rows along
    assert reread_values == {name: original_values[name] for name in reread_values}


def test_a_returned_file_asks_again_before_it_creates_a_building(village):
    original = encode_csv([["姓名", "门牌"], ["赵五", "9幢101"]])
    create_answer = {"buildings:HT": "create"}
    sheet, draft, plan = read_list("people", original, village.place, given=create_answer)
    file = rejected_rows.build_rejected_rows_file(
        original,
        sheet,
        [RowProblem(line=2, column="", what="要改，请核对。")],
        choices=rejected_rows.collect_choices_for_rejects_file(draft),
    )

    _sheet, unanswered_draft, refused_plan = read_list("people", file.data, village.place)
    asked_question = unanswered_draft.asked_questions["buildings:HT"]
    # Until the user answers, the import assumes "back", which rejects the rows of the unknown building.
    assert (asked_question.answer, asked_question.origin) == ("back", "preselected")
    assert read_parsed_values("people", unanswered_draft, refused_plan)["赵五"].faults == ["door"]

    _sheet, answered_draft, accepted_plan = read_list("people", file.data, village.place, given=create_answer)
    reread_values = read_parsed_values("people", answered_draft, accepted_plan)
    assert reread_values == read_parsed_values("people", draft, plan)
    assert reread_values["赵五"].faults == []
