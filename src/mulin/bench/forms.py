"""Benchmark of filling an official spreadsheet form with thousands of residents, compared with openpyxl."""

from __future__ import annotations

import io
from collections.abc import Iterator
from datetime import date, timedelta
from functools import partial

from mulin.bench import Figure, Missing, Options, time_callables_in_alternation
from mulin.engines.workbook import Layout, Value, fill_sheet, read_form

TITLE = "a superior's form read, filled and read again, beside openpyxl"
HEADS = (
    "序号",
    "姓名",
    "性别",
    "身份证号码",
    "出生年月",
    "年龄",
    "家庭住址",
    "联系电话",
    "月标准（元）",
    "银行账号",
    "备注",
)
WIDTHS = (6, 10, 6, 22, 11, 6, 26, 14, 9, 22, 10)
ALLOWANCE = '=IF(F{0}="","",IF(F{0}>=90,200,100))'
SEXES = ("男", "女")
FIRST = 4  # the first ruled row of the blank form
LAST = 7  # its last one
ROWS = 5000  # residents
Rows = list[dict[int, Value]]


def build_blank_form() -> bytes:
    """Build a blank XLSX list with a title, four ruled rows with a formula, a drop-down, a total and a footer."""
    import openpyxl  # slow to load
    from openpyxl.styles import Border, Side
    from openpyxl.worksheet.datavalidation import DataValidation

    book = openpyxl.Workbook()
    sheet = book.active
    for row in (["高龄津贴花名册"], ["填报单位（盖章）："], HEADS):
        sheet.append(row)

    for column, width in zip("ABCDEFGHIJK", WIDTHS, strict=True):
        sheet.column_dimensions[column].width = width
        for row_number in range(FIRST - 1, LAST + 2):  # from the headings to the total
            sheet[f"{column}{row_number}"].border = Border(*[Side("thin")] * 4)  # all four sides
    for row_number in range(FIRST, LAST + 1):
        sheet[f"I{row_number}"] = ALLOWANCE.format(row_number)

    sheet["A8"] = "合计"
    sheet["I8"] = "=SUM(I4:I7)"
    sheet["A9"] = "说明：出生年月写成1940.03的样子。"
    for area in ("A1:K1", "A2:K2", "A8:H8", "A9:K9"):
        sheet.merge_cells(area)
    sheet.add_data_validation(DataValidation("list", formula1=f'"{",".join(SEXES)}"', sqref="C4:C7"))
    sheet.print_area = "A1:K9"

    output = io.BytesIO()
    book.save(output)
    return output.getvalue()


def generate_resident_rows(count: int) -> Rows:
    """Return the cell values of `count` invented residents, keyed by column."""
    birth_dates = (date(1928, 1, 1) + timedelta(days=number * 37 % 6500) for number in range(count))
    return [
        {
            2: "沈陆顾周吴蒋杨"[number % 7] + chr(0x4E00 + number % 997) + chr(0x5E00 + number % 991),  # name
            3: SEXES[number % 2],
            4: f"990101{birth_date:%Y%m%d}{number % 10_000:04}",  # identity card number
            5: birth_date,
            6: 2026 - birth_date.year,  # age
            7: f"桂花新村{number // 24 + 1}幢{number % 6 + 1}0{number % 4 + 1}",  # address
            8: f"138{number:08}",  # phone
        }
        for number, birth_date in enumerate(birth_dates)
    ]


def fill_xlsx_form_with_mulin(form: bytes, rows: Rows) -> bytes:
    """Fill the form with Mulin: detect the layout, fill, compute formulas, save and read the file back."""
    layout = read_form(form)
    if not isinstance(layout, Layout):
        raise Missing("没有认出表格。")
    return fill_sheet(form, layout, rows=rows).files[0]


def fill_xlsx_form_with_openpyxl(form: bytes, rows: Rows) -> bytes:
    """Fill the form with openpyxl at known cell positions, without giving the new rows borders."""
    import openpyxl  # slow to load

    book = openpyxl.load_workbook(io.BytesIO(form))
    sheet = book.active
    for area in ("A8:H8", "A9:K9"):  # they would not move, and swallow two residents
        sheet.unmerge_cells(area)
    ruled_row_count = LAST - FIRST + 1
    sheet.insert_rows(LAST + 1, len(rows) - ruled_row_count)

    for row_number, values in enumerate(rows, FIRST):
        sheet.cell(row_number, 1, row_number - FIRST + 1)  # serial number
        sheet.cell(row_number, 9, ALLOWANCE.format(row_number))
        for column, value in values.items():
            cell_value = f"{value.year}.{value.month:02}" if isinstance(value, date) else value
            sheet.cell(row_number, column, cell_value)

    output = io.BytesIO()
    book.save(output)
    return output.getvalue()


def run(options: Options) -> Iterator[Figure]:
    """Time filling a form with 5,000 rows against openpyxl, and the growth at 50,000 rows."""
    form = build_blank_form()
    rows = generate_resident_rows(10 * ROWS)
    rounds = 3 if options.quick else 7
    fill_with_mulin = partial(fill_xlsx_form_with_mulin, form, rows[:ROWS])

    timings = time_callables_in_alternation(
        rounds, ours=fill_with_mulin, peer=partial(fill_xlsx_form_with_openpyxl, form, rows[:ROWS])
    )
    our_cpu_s = timings["ours"].cpu_s
    peer_cpu_s = timings["peer"].cpu_s
    note = (
        "CPU: layout, 5,000 ruled rows, formulas computed, the file read again; openpyxl only loads, writes and saves"
    )
    yield Figure("fill5000.cpu_s", our_cpu_s, "s", rounds, peer="openpyxl", peer_value=peer_cpu_s, note=note)
    yield Figure("fill5000.ratio_openpyxl", our_cpu_s / peer_cpu_s, rounds=rounds, target=1.0)

    timings = time_callables_in_alternation(
        rounds // 2, ours=fill_with_mulin, tenfold=partial(fill_xlsx_form_with_mulin, form, rows)
    )
    growth = timings["tenfold"].cpu_s / timings["ours"].cpu_s
    yield Figure("tenfold.ratio", growth, rounds=rounds // 2, target=12.0, note="CPU: 50,000 rows over 5,000")
