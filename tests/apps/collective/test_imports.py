"""The accountant's sheets, read again and again.

`village` has already imported `ASSETS`, a CSV text of ten assets, Z01 to Z10. Its columns are code, name, kind, area,
value and three more. The values are in 万元 (10,000 yuan) and add up to 117.05. The tests rely on these rows:

- Z02 (一号店面) and Z03 are shops of 50 square metres each.
- Z04 is worth 9.25.
- Z07 is a storehouse of 380 square metres that is worth 12.
- Z10, the last row, is the old school (老小学).

`village.import_list` stores a list's valid rows and returns a plan, which counts them as `new`, `changed` or `same`.
`village.source` is the record of the latest import. Money and areas are stored in hundredths.
"""

from __future__ import annotations

import pytest

from mulin.apps.collective.actions import assets
from mulin.apps.collective.models import Asset, Contract, Stake
from mulin.core.exports.spreadsheets import build_xlsx
from mulin.core.imports.undo import undoing
from mulin.core.people.actions import add_person
from tests.apps.collective.village import ASSETS, as_system, build_named_file

pytestmark = pytest.mark.usefixtures("_verified")
HEAD = "标的,承租方,起始日期,终止日期,月租金,付款方式,递增,已交至\n"
LEASE = (
    "一号店面、Z03,"  # the assets, one by name and one by code
    "荷香商店,2020.5.1,2045.4.30,"  # the tenant, the first day and the last day
    "1500,半年付,"  # the monthly rent, paid every half year
    "每三年递增5%,"  # it rises by 5% every three years
    "2024-10-31\n"  # the day through which it has been paid
)


def test_a_sheet_read_twice_makes_no_doubles_and_what_vanished_is_asked_about(village):
    plan = village.import_list("assets", build_xlsx(line.split(",") for line in ASSETS.splitlines()))
    assert plan.same == 10
    assert Asset.objects.values_list("kind", "area", "fen").get(code="Z07") == ("building", 380_00, 120_000_00)

    # The next sheet changes the value of Z04 and no longer lists Z10, which is then marked as missing.
    without_last_row, _code, _rest = ASSETS.rpartition("Z10")
    plan = village.import_list("assets", without_last_row.replace("9.25", "9.5"))
    assert (plan.new, plan.changed, plan.same) == (0, 1, 8)
    assert "老小学" in plan.notes[0]

    missing_asset = Asset.objects.get(missing_on__isnull=False)
    undoing.undo_whole_import(village.source, **as_system())
    assert not Asset.objects.filter(missing_on__isnull=False).exists()
    assert Asset.objects.get(code="Z04").fen == 92_500_00

    # Listing an asset again does not undo its recorded disposal.
    assets.set_asset_state(books=village.books, assets=[missing_asset], state="gone", note="拆了", **as_system())
    plan = village.import_list("assets", ASSETS)
    assert plan.same == 10


def test_reuploading_the_rejected_rows_marks_no_other_asset_as_missing(village, keeper):
    def upload(data):
        """Upload a file, and import its valid rows by posting the preview's form with the columns that it guessed."""
        staged_url = keeper.post("/desk/import/assets/", {"file": build_named_file(data, "表.csv")}).url
        form = keeper.get(staged_url).context["form"]
        keeper.post(staged_url, {name: value or "" for name, value in form.data.items()})
        return staged_url

    # Z11 is rejected, because its area, 一些 ("some"), is no number.
    staged_url = upload(f"{ASSETS}Z11,西鱼塘,水面,一些,,,,\n".encode())
    returned_rows = keeper.get(f"{staged_url}left-out.csv").content
    upload(returned_rows.replace("一些".encode(), b"90"))

    assert Asset.objects.count() == 11
    assert Asset.objects.filter(missing_on=None).count() == 11


@pytest.mark.parametrize("head", ["面积", "面积（亩）"])
def test_a_bare_area_beside_both_units_is_asked_about(village, head):
    plan = village.import_list("assets", f"名称,类别,{head}\n甲地,土地,3亩\n乙地,土地,500平方米\n丙地,土地,12\n")

    (problem,) = plan.problems
    assert problem.line == 4
    assert "亩还是平方米" in problem.what
    areas = Asset.objects.filter(code="").order_by("pk").values_list("area", flat=True)
    assert list(areas) == [2000_00, 500_00]  # 3 mu are 2,000 square metres


def test_a_total_that_is_the_sum_raises_no_question(village):
    plan = village.import_list("assets", f"{ASSETS}合计,,,,117.05,,,\n")

    assert not plan.questions
    assert plan.problems == []
    assert plan.same == 10


@pytest.mark.parametrize(("total", "difference"), [("117.5", "差 4,500 元"), ('"1,170,500.01元"', "差 0.01")])
def test_a_total_that_is_not_the_sum_is_asked_about_with_the_difference(village, total, difference):
    """The rows add up to 117.05 万元, or 1,170,500 yuan. While the question is open, no row is checked or counted."""
    plan = village.import_list("assets", f"{ASSETS}合计,,,,{total},,,\n")

    (question,) = plan.questions
    assert difference in question.text
    assert plan.problems == []
    assert plan.same == 0


def test_a_unit_in_the_title_holds_for_sums_without_one(village):
    village.import_list("assets", "固定资产登记表,,\n单位：万元,,\n名称,类别,原值\n新仓库,房屋,12.5\n")
    assert Asset.objects.get(name="新仓库").fen == 125_000_00


def test_earlier_contracts_come_in_as_they_are_once(village):
    plan = village.import_list("contracts", HEAD + LEASE)
    assert plan.new == 1

    first_import = village.source
    contract = Contract.objects.get()
    assert contract.ground == "before"  # signed in the past, with no resolution on record
    assert contract.yearly == 18_000_00  # 1,500 yuan a month
    assert contract.months == 6  # between two payments
    assert contract.rise == 500  # 5%, in hundredths of a percent
    assert contract.area == 100_00  # two shops of 50 square metres
    assert str(contract.next_due) == "2024-11-01"  # the first day that has not been paid for

    with_other_rent = LEASE.replace("1500", "15")
    with_other_tenant = LEASE.replace("荷香商店", "别家")
    plan = village.import_list("contracts", HEAD + LEASE + with_other_rent + with_other_tenant)
    assert plan.same == 1
    assert len(plan.problems) == 2
    assert all(contract.thread.number in problem.what for problem in plan.problems)

    undoing.undo_whole_import(first_import, **as_system())
    assert Contract.objects.get().state == "dropped"


def test_members_are_found_among_the_residents(village):
    for door in village.doors:
        add_person(name="荷四", place=door, **as_system())

    # `village` starts with four members, among them 荷大 with 10 shares and 荷二 with 7.5.
    text = (
        "姓名,门牌,股数,银行账号\n"
        "荷大,,10,\n"  # line 2: the same as on record
        "荷二,,8,\n"  # line 3: refused, as an import never changes shares
        "荷四,,5,\n"  # line 4: refused, as two residents have that name
        "荷四,1-2,5,6200 0000 0000 1234\n"  # line 5: new, and the door says which of the two it is
        "无名,,1,\n"  # line 6: new, and no resident has that name
    )
    plan = village.import_list("stakes", text)

    assert (plan.new, plan.same) == (2, 1)
    assert [problem.line for problem in plan.problems] == [3, 4]
    assert Stake.objects.get(name="无名").person is None
    assert Stake.objects.get(name="荷四", person__place=village.doors[1]).account == "6200000000001234"

    undoing.undo_whole_import(village.source, **as_system())
    assert Stake.objects.count() == 4
