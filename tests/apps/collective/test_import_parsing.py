"""What the accountant's forms mean: units, row numbers, merged rents, terms, ended contracts, rounded accounts.

`village` (code HT) starts with ten assets, Z01 to Z10, which the contracts here refer to by name, and with the member
荷大, who holds 10 shares. Money, areas and shares are stored in hundredths.

An import asks questions about what a sheet leaves unclear, and `answers` maps a question's key to the chosen value.
A question that is not answered takes the answer that the sheet suggests.
"""

from __future__ import annotations

import argparse
from datetime import date
from typing import NamedTuple

import pytest

from mulin.apps.collective.imports import terms
from mulin.apps.collective.imports import terms as collective_terms
from mulin.apps.collective.models import Asset, Contract, Stake
from mulin.core.imports.models import Import
from mulin.core.people.actions import add_person
from mulin.core.places.models import Place
from mulin.core.refusals import Refusal
from mulin.operations.import_commands.command import add_list_import_parsers
from tests.apps.collective.village import as_system, build_named_file
from tests.core.imports import import_runner
from tests.core.spreadsheet.files import build_xlsx

# After a test with this mark, the integrity checks of the assets, the money and the register must find nothing.
verified = pytest.mark.usefixtures("_verified")
FORM = "编号,类别,名称,原值\n"
LEASES = "资产名称,承租方,起始日期,终止日期,年租金"
TERM = "2020-03-05,2049-03-04"


class Counts(NamedTuple):
    new: int = 0
    changed: int = 0
    same: int = 0


def import_with_problems(kind, data, answers=None):
    """Return the counts of the valid rows, and the problems of the others."""
    village = Place.objects.get(code="HT")
    new, changed, same, *problems = import_runner.import_rows(kind, data, answers, community=village)
    return Counts(new, changed, same), problems


def import_sheet(kind, data, answers=None):
    """Import a sheet whose rows are all valid, and return the counts."""
    counts, problems = import_with_problems(kind, data, answers)
    assert problems == []
    return counts


def list_added_assets(*fields):
    """Return these fields of every asset other than the village's own Z01 to Z10."""
    return list(Asset.objects.exclude(code__startswith="Z").order_by("pk").values_list(*fields))


def merge_cells(*areas):
    return lambda book: [book.active.merge_cells(area) for area in areas]


def test_the_kind_of_an_asset_is_its_last_word():
    kinds = {
        "building": "办公用房 幼儿园 酒店 房屋建筑物 房屋建筑类 水泵房 厂房（砖混）",
        "machine": "地磅 电子设备 电站 交通工具 房屋附属设备 农用机械 运输车辆",
        "other": "地下管网 公共设施 办公家具 林木资产 牲畜 机井 农田水利设施 公园 道路",
        "land": "四荒地 果园 土地资源 耕地 山林 土地使用权 机动地",
        "shop": "商铺用房 门面房",
        "pond": "坑塘水面 鱼塘",
    }

    for kind, words in kinds.items():
        for word in words.split():
            assert collective_terms.parse_asset_kind(word, "") == kind, word

    for word in ("地毯", "园艺", "说不上来"):
        with pytest.raises(Refusal):
            collective_terms.parse_asset_kind(word, "")


@verified
def test_a_second_form_does_not_overwrite_the_first(village):
    """A row agrees if a stored asset has its number and name, and clashes if its number is stored under another name.

    If a sheet has clashes, and at least as many as agreeing rows, it is taken for another form with its own numbering.
    """
    first_form = f"{FORM}1,房屋,旧砖瓦厂,850\n2,水面,村后鱼塘,200\n"
    second_form = f"{FORM}1,房屋,办公楼,600\n"

    counts = import_sheet("assets", first_form)
    assert counts == Counts(new=2)
    counts = import_sheet("assets", second_form)
    assert counts == Counts(new=1)

    # Each form finds its own assets again, although both have a number 1.
    counts = import_sheet("assets", first_form)
    assert counts == Counts(same=2)
    counts = import_sheet("assets", second_form.replace("600", "700"))
    assert counts == Counts(changed=1)
    assert list_added_assets("name", "fen") == [("旧砖瓦厂", 850_00), ("村后鱼塘", 200_00), ("办公楼", 700_00)]
    assert not Asset.objects.filter(missing_on__isnull=False).exists()

    # Row 1 clashes and row 2 agrees, so this is taken for a third form, and 礼堂 is added as a new asset.
    # 村后鱼塘 is refused, because a row of another form may not change a stored asset's value (200 to 9 yuan).
    counts, [problem] = import_with_problems("assets", f"{FORM}1,房屋,礼堂,5\n2,水面,村后鱼塘,9\n")
    assert counts == Counts(new=1)
    assert "与此同名" in problem

    # A contract cannot name its asset by that number alone.
    head_with_number_only = LEASES.replace("名称", "编号")
    _counts, [problem] = import_with_problems("contracts", f"{head_with_number_only}\n1,禹记,{TERM},900\n")
    assert "有多项（旧砖瓦厂、办公楼、礼堂）" in problem

    import_sheet("contracts", f"资产编号,{LEASES}\n1,办公楼,禹记,{TERM},900\n")
    assert Contract.objects.get().what == "办公楼"


@verified
def test_one_form_may_rename_and_renumber_its_assets(village):
    """A new name under a stored number is taken for a renaming if more rows agree with the stored assets than clash."""
    partial_list = {"extent": "part"}  # the sheet does not list all assets, so the others are not missing
    import_sheet("assets", f"{FORM}1,房屋,甲楼,1\n2,房屋,乙楼,2\n3,房屋,丙楼,3\n")

    renamed_form = f"{FORM}1,房屋,甲楼,1\n2,房屋,乙楼,2\n3,房屋,丁楼,3\n"
    counts = import_sheet("assets", renamed_form, partial_list)
    assert counts == Counts(changed=1, same=2)

    renumbered_form = f"{FORM}1,房屋,新楼,9\n2,房屋,甲楼,1\n3,房屋,乙楼,2\n4,房屋,丁楼,3\n"
    counts = import_sheet("assets", renumbered_form, partial_list)
    assert counts == Counts(new=1, changed=3)
    assert list_added_assets("code", "name", "fen") == [
        ("2", "甲楼", 100),
        ("3", "乙楼", 200),
        ("4", "丁楼", 300),
        ("1", "新楼", 900),
    ]

    # The only row clashes, which suggests another form. The answer "same" says that number 1 is the stored asset.
    counts = import_sheet("assets", f"{FORM}1,房屋,戊楼,9\n", {"numbers": "same", **partial_list})
    assert counts == Counts(changed=1)


def test_the_states_inventory_form_is_read(village):
    """The heading takes two rows, with merged cells. Its column 数量或建筑面积 means "quantity or floor area".

    A figure there is read as an area for a building, and is ignored as a mere quantity for a machine.
    """
    rows = (
        ["固定资产清查登记表"],
        ["荷塘村合作社", None, None, None, "单位：元、个、台、㎡"],
        ["编号", "类别", "名称", "坐落或置放位置", "使用情况", None, "账面数", None, "核实数"],
        [None, None, None, None, "自用", "闲置", "数量或建筑面积", "原值", "数量或建筑面积"],
        [None, "(1)", "(2)", "(3)", "(4)", "(5)", "(6)", "(7)", "(8)"],
        [1, "房屋建筑", "南街厂房", "南街1号", None, "√", 1250, 900000, 1250],  # a building, ticked under 闲置 (idle)
        [2, "机器设备", "水泵", "河边", "√", None, 3, 4300, 3],  # three pumps, ticked under 自用 (used)
        ["合计", None, None, None, None, None, 1253, 904300, 1253],
    )
    workbook = build_xlsx(*rows, change=merge_cells("A3:A4", "B3:B4", "C3:C4", "D3:D4", "E3:F3", "G3:H3"))

    counts = import_sheet("assets", workbook)

    assert counts == Counts(new=2)
    assert list_added_assets("where", "state", "area", "fen") == [
        ("南街1号", "idle", 1250_00, 900_000_00),
        ("河边", "used", 0, 4300_00),
    ]


def test_shares_may_be_counted_in_ten_thousands(village):
    add_person(name="甲一", place=village.doors[0], **as_system())
    counts = import_sheet("stakes", "姓名,股数（万股）\n甲一,1.5\n")

    assert counts == Counts(new=1)
    assert Stake.objects.get(name="甲一").shares == 15_000_00


def test_each_row_may_have_its_own_unit(village):
    text = "名称,类别,原值,单位\n甲楼,房屋,90,万元\n乙楼,房屋,4300,元\n丙楼,房屋,7,\n"

    counts, [problem] = import_with_problems("assets", text)

    assert counts == Counts(new=2)
    assert "是元还是万元" in problem
    assert list_added_assets("fen") == [(900_000_00,), (4300_00,)]


@verified
def test_a_merged_rent_is_one_contract_over_several_assets(village):
    """Rows that share a merged rent cell are one contract if only their assets differ, and are refused otherwise."""
    term = TERM.split(",")
    rows = (
        LEASES.split(","),
        ["一号店面", "荷香商店", *term, 24000],
        ["二号店面"],
        ["东鱼塘", "禹记", *term, 9000],
        ["机动地", "别家", *term],
        ["合计", None, None, None, 33000],
    )
    shops_tenant, shops_rent = "B2:B3", "E2:E3"
    rent_of_two_tenants = "E4:E5"  # 禹记 and 别家
    workbook = build_xlsx(*rows, change=merge_cells(shops_tenant, shops_rent, rent_of_two_tenants))

    counts, [first_problem, second_problem] = import_with_problems("contracts", workbook)

    assert counts == Counts(new=1)
    assert "第 4 至 5 行共用合并单元格“9000”" in first_problem
    assert second_problem == first_problem
    assert list(Contract.objects.values_list("what", "yearly")) == [("一号店面、二号店面", 24_000_00)]


def test_a_term_in_one_cell_and_a_cell_that_shows_a_percentage(village):
    def percent(book):
        book.active["E2"].number_format = "0%"

    rows = (
        ["资产名称", "承租方", "租赁期限", "年租金", "递增比例"],
        ["东鱼塘", "禹记", "2020.3.5-2049.3.4", 12000, 0.05],
        ["机动地", "别家", "五年", 900],
    )
    counts, [problem] = import_with_problems("contracts", build_xlsx(*rows, change=percent))
    assert counts == Counts(new=1)
    assert "无法识别期限“五年”" in problem

    contract = Contract.objects.get()
    assert (contract.starts_on, contract.ends_on) == (date(2020, 3, 5), date(2049, 3, 4))
    assert contract.rise == 500  # hundredths of a percent

    # A length beside both dates.
    counts = import_sheet("contracts", f"{LEASES},租期\n机动地,别家,{TERM},900,29年\n")
    assert counts == Counts(new=1)

    # Three ways to write the same ten years.
    text = (
        "资产名称,承租方,年租金,起始日期,租期\n"
        "老厂房,丙,9,2020-03-05,十年\n"
        "老小学,丙,9,,2020.3.5至2030.3.4（10年）\n"
        "插秧机,丙,9,,10年（2020.3.5-2030.3.4）\n"
    )
    counts = import_sheet("contracts", text)
    assert counts == Counts(new=3)
    days = Contract.objects.filter(tenant="丙").values_list("starts_on", "ends_on")
    assert set(days) == {(date(2020, 3, 5), date(2030, 3, 4))}


@verified
def test_an_ended_contract_owes_no_rent_and_leaves_its_asset_free(village):
    """A contract that a sheet calls terminated (已解除) stays "signed" and ends on its day of termination (解除日期).

    Without that day, nobody knows until when rent was owed. The contract then keeps its dates and is "dropped" (void).
    """
    head = f"{LEASES},合同状态,解除日期\n"
    # The import asks what to do with the rows that say 已解除 in the column 合同状态.
    terminated_rows_question = "state:合同状态:已解除"
    ended_answer = {terminated_rows_question: "ended"}
    text = (
        f"{head}"
        f"东鱼塘,禹记,{TERM},900,已解除,\n"  # terminated, with no day given
        f"东鱼塘,别家,{TERM},950,履行中,\n"  # running, on the same pond
        f"机动地,禹记,{TERM},800,已解除,2022-06-30\n"  # terminated on that day
    )

    draft = import_runner.prepare_draft("contracts", text)
    assert [question.key for question in draft.open_questions] == list(ended_answer)

    counts = import_sheet("contracts", text, ended_answer)
    assert counts == Counts(new=3)
    counts = import_sheet("contracts", text, ended_answer)
    assert counts == Counts(same=3)

    ended_without_day, running, ended_on_a_day = Contract.objects.order_by("pk")
    assert (ended_without_day.state, ended_without_day.ends_on) == ("dropped", date(2049, 3, 4))
    assert ended_without_day.next_due is None
    assert (running.state, running.ends_on) == ("signed", date(2049, 3, 4))
    assert running.next_due is not None
    assert (ended_on_a_day.state, ended_on_a_day.ends_on) == ("signed", date(2022, 6, 30))
    assert ended_on_a_day.next_due is None

    # A later sheet cannot end the contract that is running.
    counts, [problem] = import_with_problems("contracts", f"{head}东鱼塘,别家,{TERM},950,已解除,\n", ended_answer)
    assert counts == Counts(new=0, changed=0, same=0)
    assert "仍在履行" in problem


def test_an_account_that_a_spreadsheet_rounded_goes_back(village):
    """A spreadsheet keeps 15 digits of a number and turns the rest into zeros, so such an account must be confirmed."""
    for name in ("甲一", "乙二"):
        add_person(name=name, place=village.doors[0], **as_system())
    four_zeros_after_15_digits = "6222020200112230000"
    one_zero_after_15_digits = "6222020200112240"  # that zero is also wrong as the card's check digit
    text = f"姓名,股数,银行卡号\n甲一,10,{four_zeros_after_15_digits}\n乙二,10,{one_zero_after_15_digits}\n荷大,10,\n"
    counts, [problem, _second_problem] = import_with_problems("stakes", text)

    assert counts == Counts(same=1)  # 荷大 is a member with 10 shares already
    assert "只保留 15 位" in problem

    counts = import_sheet("stakes", text, {"rounded:account": "keep"})
    assert counts == Counts(new=2, same=1)
    assert Stake.objects.get(name="甲一").account == "6222020200112230000"


def test_the_page_shows_the_values_above_its_button_and_returned_rows_keep_their_unit(village, keeper):
    def upload(data):
        staged_url = keeper.post("/desk/import/assets/", {"file": build_named_file(data, "表.csv")}).url
        return staged_url, keeper.get(staged_url)

    staged_url, page = upload(
        "5万元以上资产\n名称,类别,原值\n南街厂房,厂房,90\n屋顶光伏,说不上来,35\n水泵,设备,6\n".encode()
    )
    assert "5万元以上资产" in page.text
    assert 'value="store"' not in page.text  # no button to store until the unit is chosen

    columns = {name: value or "" for name, value in page.context["form"].data.items()}
    unit_field = page.context["draft"].asked_questions["unit:原值"].question.field_name
    checked_page = keeper.post(staged_url, {**columns, unit_field: "万元", "do": "check"}, follow=True)
    text_above_button, _button, _below = checked_page.text.partition('value="store"')
    for words in (
        "→ 900,000 元（90 万元）",  # how the 90 of 南街厂房 is read
        "→ ?",  # the kind of 屋顶光伏, 说不上来, cannot be read
        "<b>960,000 元（96 万元）</b>",  # the total of the valid rows, 90 + 6
        "60,000 元 <small>· 第 5 行",  # the smallest value, that of 水泵
    ):
        assert words in text_above_button

    # A post without "do" stores the valid rows, with the unit that the check has saved for this upload.
    keeper.post(staged_url, columns)

    # The row that was left out is downloaded, corrected and uploaded again. The choices that the first import
    # remembered are erased, so the unit can only come from the downloaded file.
    Import.objects.update(choices="")
    returned_rows = keeper.get(f"{staged_url}left-out.csv").content
    staged_url, page = upload(returned_rows.replace(",说不上来".encode(), ",设备".encode()))
    assert "已沿用这些行退回前的选择" in page.text

    keeper.post(staged_url, columns)
    assert list_added_assets("name", "fen") == [("南街厂房", 900_000_00), ("水泵", 60_000_00), ("屋顶光伏", 350_000_00)]


def test_the_command_prints_values_and_refuses_a_hint(village, tmp_path, capsys):
    """The exit status is 0 on success, 1 for a list without rows, and 2 while a question is open.

    An import that stores its rows remembers the chosen unit for later sheets with the same headings and the same title
    (or none). The command applies a remembered 元 without asking. It shows no preview before it stores the rows, so it
    asks again if the remembered unit is 万元 and the sheet's default is 元.
    """
    parser = argparse.ArgumentParser()
    path = tmp_path / "表.csv"
    add_list_import_parsers(parser.add_subparsers(required=True))

    def run(text, *options):
        path.write_text(text)
        args = parser.parse_args(["assets", str(path), "--community", "HT", *options])
        return args.run(args), capsys.readouterr().out

    # The title only hints at the unit, so the command asks.
    head = "名称,类别,原值\n"
    hinted_sheet = f"1万元以上资产\n{head}甲楼,房屋,12000\n乙楼,房屋,500\n"
    status, output = run(hinted_sheet)
    assert status == 2
    assert "--answer 'unit:原值=万元'" in output
    assert list_added_assets("fen") == []

    status, output = run(hinted_sheet, "--unit", "万元", "--dry-run")
    assert status == 0
    assert "账面价值 12000 → 120,000,000 元（1.2 亿元）" in output

    status, output = run(hinted_sheet, "--unit", "元")
    assert status == 0
    assert "账面价值：合计 12,500 元，最小 500 元（第 4 行），最大 12,000 元（第 3 行）" in output

    status, _output = run(hinted_sheet)  # 元 is remembered, and both rows are there already
    assert status == 0
    status, _output = run(head)  # no rows
    assert status == 1

    # Without a title the unit defaults to 元, so only the total is in question: it says 9, and the rows add up to 8.
    # The answer "total:原值=rows" confirms that the rows of the column 原值 are right.
    sheet_with_wrong_total = f"{head}丙楼,房屋,8\n合计,,9\n"
    status, _output = run(sheet_with_wrong_total)
    assert status == 2
    status, _output = run(sheet_with_wrong_total, "--unit", "万元", "--answer", "total:原值=rows")
    assert status == 0

    # The last run chose 万元 for a sheet without a title, whose default is 元, so the command asks again.
    status, output = run(f"{head}丁楼,房屋,8000\n")
    assert status == 2
    assert "上次导入同类表格时选的是“万元”" in output
    assert list_added_assets("fen") == [(12_000_00,), (500_00,), (80_000_00,)]


@pytest.mark.parametrize(
    ("choices", "parse"),
    [
        (Asset.Kind.choices, lambda text: terms.parse_asset_kind(text, "")),
        (Contract.MONTHS, terms.parse_payment_interval),
        (Contract.Found.choices, terms.parse_tenant_selection),
    ],
    ids=["kind", "months", "found"],
)
def test_each_choice_that_the_preview_offers_is_read_as_itself(choices, parse):
    assert [parse(str(label)) for value, label in choices if value != ""] == [
        value for value, _label in choices if value != ""
    ]
