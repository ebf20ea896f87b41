"""The list of members as a village keeps it, and paying it by household.

`village` starts with 100,000 yuan and four members, who hold 35.5 shares: the adults 荷大 (10), 荷二 (7.5) and
塘三 (13), and a child (5). The `roll` fixture adds the 64.5 shares of `ROLL`, which makes 100. Shares are stored in
hundredths.

A dead member's shares may stay with the household, and that `Stake` then has the kind "kept". Each household has one
payee, who receives the money of all its members.
"""

from __future__ import annotations

from typing import NamedTuple
from uuid import uuid4

import pytest
from django.test import Client
from django.utils import timezone

from mulin.apps.collective import board, households, paper
from mulin.apps.collective.actions import members, payouts, resolutions
from mulin.apps.collective.models import Payout, Stake
from mulin.apps.deliberation import actions as floor
from mulin.core.gate import SYSTEM
from mulin.core.imports import history
from mulin.core.imports.lists import import_list, prepare_import_draft
from mulin.core.imports.registry import IMPORT_TYPES
from mulin.core.meetings import actions as meetings
from mulin.core.people.actions import add_person
from mulin.core.places.models import Place
from mulin.core.refusals import Refusal
from mulin.core.spreadsheet import read_spreadsheet
from mulin.core.spreadsheet.fields import guess_column_mapping
from tests.apps.collective.village import as_system, day

pytestmark = pytest.mark.usefixtures("_verified")
ACCOUNT = "6200000000001234"
# Household 7 is 柳大山 with his daughter and a granddaughter of three. Household 8 is the late (已故) 桥老汉 and his
# wife. The last row holds the collective's own shares.
ROLL = f"""序号,户号,姓名,与户主关系,出生日期,住址,股数,银行账号,备注
1,7,柳大山,户主,1950-03-01,,10,{ACCOUNT},
2,,柳远芳,女,1980.5,省城文三路8号,10,,住省城
3,,柳小芽,孙女,{day().year - 3}0101,,0,,
4,8,桥老汉,户主,1930,,10,,已故
5,,桥大娘,妻,1950,,4.5,,
6,,集体股,,,,30,,
"""


class Imported(NamedTuple):
    new: int
    same: int
    problems: list[str]


def import_stakes(village, text, answer=""):
    """Import the valid rows of a list of members, giving `answer` to each question that offers it as a choice.

    "kept" answers what becomes of a dead member's shares. "above" answers that a row without a household belongs to
    that of the row above.
    """
    kind = IMPORT_TYPES["stakes"]
    sheet = read_spreadsheet(text.encode())
    acting_arguments = as_system(ago=170)

    def prepare_draft(**options):
        mapping = guess_column_mapping(kind.fields, sheet.head)
        return prepare_import_draft(kind, sheet, mapping, by=acting_arguments["by"], community=village.place, **options)

    given_answers = {}
    for key, asked in prepare_draft().asked_questions.items():
        if asked.question.find_choice(answer):
            given_answers[key] = answer
    draft = prepare_draft(given=given_answers)

    assert [key for key, asked in draft.asked_questions.items() if not asked.answer] == []

    source = history.create_import_record(kind="stakes", name="表", data=text.encode(), **acting_arguments)
    plan = import_list(
        kind, draft.sheet, draft.mapped, community=village.place, leave_out=True, source=source, **acting_arguments
    )
    history.mark_import_done(source)
    return Imported(plan.new, plan.same, [problem.what for problem in plan.problems])


def list_added_stakes(*names):
    """Return these columns of the stakes that follow the village's own four."""
    return list(Stake.objects.order_by("pk").values_list(*names))[4:]


@pytest.fixture
def roll(village):
    imported = import_stakes(village, ROLL, answer="kept")
    assert imported == Imported(new=6, same=0, problems=[])
    return village


def test_a_villages_list_comes_in_as_it_is_kept_and_only_living_adults_vote(roll):
    assert list_added_stakes("name", "household", "kind", "shares", "payee", "account") == [
        ("柳大山", "7", "", 1000, True, ACCOUNT),
        ("柳远芳", "7", "", 1000, False, ""),
        ("柳小芽", "7", "", 0, False, ""),
        ("桥老汉", "8", "kept", 1000, False, ""),
        ("桥大娘", "8", "", 450, True, ""),
        ("集体股", "", "collective", 3000, False, ""),
    ]

    imported_again = import_stakes(roll, ROLL, answer="kept")
    assert imported_again == Imported(new=0, same=6, problems=[])

    voters = [member.name for member in resolutions.list_voting_members(str(roll.books.group.uuid), day())]
    assert voters == ["荷大", "荷二", "塘三", "柳大山", "柳远芳", "桥大娘"]


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        # A household without a number is named after its head (户主), who is also its payee.
        pytest.param(
            "户主姓名,姓名,股数\n甲一,甲二,1\n甲一,甲一,1\n乙一,乙一,1",
            [("甲一", False), ("甲一", True), ("乙一", True)],
            id="column-of-heads",
        ),
        # Each head starts a household, and a second head of the same name gives the household "甲一2".
        pytest.param(
            "姓名,与户主关系,股数\n甲一,户主,1\n甲二,子,1\n甲一,户主,1",
            [("甲一", True), ("甲一", False), ("甲一2", True)],
            id="column-of-relations",
        ),
        pytest.param(
            "组别,户号,姓名,股数\n一组,1,甲一,1\n二组,1,乙一,1",
            [("一组-1", True), ("二组-1", True)],
            id="numbers-restart-in-each-team",
        ),
        pytest.param(
            "户号,姓名,股数,领款人\n1,甲一,1,甲二\n,甲二,1,",
            [("1", False), ("1", True)],
            id="first-row-names-the-second-as-payee",
        ),
        # 荷大 is a member already and is recognised by his name, so only 甲一 is added, without a household.
        # The suffix 不在册 ("not a registered resident") does not make a row count as another member.
        pytest.param("姓名,股数\n荷大 不在册,10\n甲一 不在册,1", [("", False)], id="no-households"),
    ],
)
def test_households_are_read_in_the_usual_ways(village, text, expected):
    imported = import_stakes(village, text, answer="above")

    assert imported.problems == []
    assert list_added_stakes("household", "payee") == expected


def test_a_member_listed_with_a_remark_is_not_added_again_once_she_is_a_resident(village):
    import_stakes(village, "姓名,股数\n甄一心（党员）,1")
    place = Place.objects.get(path=Stake.objects.latest("pk").books.place_path)
    for name in ("甄一心", "贾文静"):
        add_person(name=name, place=place, by=SYSTEM, now=timezone.now())

    imported = import_stakes(village, "姓名,股数\n甄一心（党员）,1\n贾文静（党员）,1")

    assert imported.problems == []
    assert list_added_stakes("name", "person__name") == [("甄一心（党员）", None), ("贾文静", "贾文静")]


def test_two_accounts_of_one_household_go_back(village):
    imported = import_stakes(village, f"户号,姓名,股数,账号\n1,甲一,1,{ACCOUNT}\n1,甲二,1,6200000000009999")

    assert imported.new == 0
    assert len(imported.problems) == 2
    assert all("每户只能有一个账号和一位领款人" in problem for problem in imported.problems)


def create_payout(village):
    return payouts.create_payout_plan(
        books=village.books, title="分红", fen=10_000_00, pay_on=day(), **as_system(ago=160)
    )


def test_a_plan_names_whom_it_leaves_out_to_the_keeper_and_counts_them_in_public(roll, keeper):
    members.end_membership(
        stake=roll.stakes["塘三"], on=day(ago=165), reason="left", why="申请书", **as_system(ago=165)
    )
    add_person(name="新媳妇", place=roll.doors[0], **as_system())
    payout_url = f"/payouts/{create_payout(roll).thread.number}/"

    for address in (payout_url, f"{payout_url}?do=propose"):
        keepers_page = keeper.get(address).text
        assert all(word in keepers_page for word in ("柳小芽", "股数为零", "塘三", "新媳妇"))

    public_page = Client().get(payout_url).text
    assert "集体股 30 股参加分配" in public_page
    # Two on the list are left out, 柳小芽 with no shares and 塘三 who left, and one resident who is not on it, 新媳妇.
    assert "名册内 2 人，未列入名册的本村居民 1 人" in public_page
    assert "柳小芽" not in public_page


def test_absent_member_is_represented_only_by_their_own_household(roll):
    sitting_arguments = roll.open_meeting(create_payout(roll))
    lines = dict(roll.books.group.meetings.get().roll.values_list("name", "uuid"))
    father = meetings.sign_in_attendee(listed=lines["柳大山"], **sitting_arguments).uuid
    neighbour = meetings.sign_in_attendee(listed=lines["桥大娘"], **sitting_arguments).uuid
    with pytest.raises(Refusal, match="同一户"):
        meetings.sign_in_attendee(listed=lines["柳远芳"], proxy=neighbour, **sitting_arguments)

    daughters_seat = meetings.sign_in_attendee(listed=lines["柳远芳"], proxy=father, **sitting_arguments)
    assert daughters_seat.capacity == "stakeholder"


def read_bank_transfers(payout):
    """Map each payee in the bank's file to her account and her sum in yuan."""
    portions = list(payout.portions.order_by("stake"))
    _heading, *lines = paper.list_bank_transfer_rows(payout, portions)
    return {name: (account, int(yuan)) for _order, name, account, yuan, _title in lines}


def test_households_are_paid_in_parts_and_what_comes_back_is_owed_again(roll, keeper):
    payout = create_payout(roll)
    resolution = roll.pass_resolution(payout)
    payout_url = f"/payouts/{payout.thread.number}/"
    keys = {payment.payee.name: payment.key for payment in households.list_household_payments(payout)}

    def submit(do, **typed):
        assert keeper.get(f"{payout_url}?do={do}").status_code == 200
        response = keeper.post(payout_url, {"do": do, "key": uuid4().hex, "on": day(), **typed})
        assert response.status_code == 302
        payout.refresh_from_db()

    def read_yuan_paid_out():
        closing_fen = board.compute_account_summary(roll.books, day(), day())["closing"]
        return (100_000_00 - closing_fen) // 100  # the books opened with 100,000 yuan

    # The plan shares 10,000 yuan among 100 shares, so each gets 100 yuan. The collective retains the sum for its 30.
    payout.refresh_from_db()
    assert payout.retained == 3000_00
    assert read_bank_transfers(payout)["柳大山"] == (ACCOUNT, 2000)  # 10 + 10 shares
    assert read_bank_transfers(payout)["桥大娘"] == ("", 1450)  # 4.5 shares and her late husband's 10

    # All households but one are paid.
    submit("pay_part", without=[keys["桥大娘"]])
    assert payout.state == "decided"
    assert read_yuan_paid_out() == 5550  # the members' 7,000 less 1,450
    assert list(read_bank_transfers(payout)) == ["桥大娘"]
    assert "尚有 1,450.00 元 待发放" in Client().get(f"/collective/{roll.books.thread.number}/").text

    submit("pay")
    assert payout.state == "paid"
    assert read_yuan_paid_out() == 7000

    # The bank returns the 2,000 yuan of 柳大山's household, which are then owed again.
    submit("returned", payments=[keys["柳大山"]], why="银行退回")
    assert payout.state == "decided"
    assert read_yuan_paid_out() == 5000

    # A member who gives a bank account becomes the household's payee, so his daughter now receives the sum.
    members.set_bank_account(stake=Stake.objects.get(name="柳远芳"), account="6200000000005678", **as_system())
    assert read_bank_transfers(payout) == {"柳远芳": ("6200000000005678", 2000)}

    # Without its resolution nothing more is paid.
    floor.revoke_resolution(number=resolution, reason="重议", **as_system())
    with pytest.raises(Refusal):
        payouts.record_payout_payment(payout=payout, on=day(), **as_system())

    # "withdraw" declares the recorded payments a mistake and reverses them all. As the resolution is revoked, the plan
    # is then a draft again.
    submit("withdraw", why="都记错了")
    assert payout.state == "draft"
    assert read_yuan_paid_out() == 0
    assert Payout.objects.get().unpaid == 0


def test_pages_admit_an_outside_member_and_leave_a_dead_payees_share_to_the_household(roll, keeper):
    members_url = f"/desk/collective/{roll.books.thread.number}/members/"
    admission = {"who": "柳远明", "outside": "on", "household": "7", "shares": "0", "starts_on": day(), "why": "出生"}

    admission_response = keeper.post(members_url, {"do": "admit", "key": "a", **admission})
    repeated_response = keeper.post(members_url, {"do": "admit", "key": "b", **admission})

    assert admission_response.status_code == 302
    assert repeated_response.status_code == 422

    # The form "kept" records a death after which the shares stay with the household.
    stake_url = f"{members_url}?stake={Stake.objects.get(name='柳大山').uuid}"
    death_response = keeper.post(stake_url, {"do": "kept", "key": "c", "on": day(ago=1), "why": "章程"})
    assert death_response.status_code == 302
    assert households.get_household_payees(roll.books)["7"].name == "柳远芳"
    assert "柳远芳" in keeper.get(stake_url).text
    # The living members are the village's 4, the roll's 4 and 柳远明, less 柳大山.
    # His shares still count, and 柳远明 has none.
    assert keeper.get(members_url).context["listing"].subtitle == "成员 8 人，共 100 股。"
    assert "柳远芳" in keeper.get(f"{members_url}?state=no_account").text


def test_a_head_named_again_after_a_member_without_a_household_starts_a_household(village):
    text = "户主姓名,姓名,股数\n甲一,甲一,1\n,乙一,1\n甲一,甲二,1"

    imported = import_stakes(village, text, answer="alone")

    assert imported.problems == []
    assert list_added_stakes("household") == [("甲一",), ("",), ("甲一2",)]
