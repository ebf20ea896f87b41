"""From the draft through the resolution to the rent and the wall.

Money is in fen. The books of `village` were opened 200 days ago with 100,000 yuan. Its assets include the factory Z01
of 1,200 square metres, the shops Z02 to Z04 of 50 each, the field Z06, a rice transplanter (插秧机) and the old school
Z10. Its members are 荷大 and 荷二 at one door, and 塘三 and a child at another. `keeper` is the bookkeeper's signed-in
client.

`village.create_lease(code)` drafts a lease of that asset, 150 days ago unless `ago` is given. By default it lets to
荷香商店 for three years from 100 days ago, at 12,000 yuan a year, due at the start of each quarter of the term.
`village.record_earlier_lease(code)` instead lists a signed lease that began 400 days ago, before the books.
`village.pass_resolution(contract)` returns the number of a resolution that came into force 120 days ago. Its meeting is
called 156 days ago, so a lease that goes to that meeting is drafted with `ago=160`.
`sign_village_contract(contract)` records a signing 110 days ago.
"""

from __future__ import annotations

import json
from dataclasses import replace
from datetime import timedelta

import pytest
from django.test import Client
from django.utils import timezone

from mulin.apps.collective import motions, paper
from mulin.apps.collective.actions import books, contracts, rent_payments, resolutions, statements
from mulin.apps.collective.models import Asset, Contract, Statement
from mulin.apps.collective.rules import rent
from mulin.apps.deliberation import actions as floor
from mulin.core.access.models import Login
from mulin.core.dates import add_months
from mulin.core.groups.actions import dissolve_group
from mulin.core.meetings import actions as meetings
from mulin.core.meetings.models import AgendaItem
from mulin.core.meetings.rules import ChannelCount
from mulin.core.places.actions import add_place
from mulin.core.records import checks, money
from mulin.core.refusals import Refusal
from tests.apps.collective.village import PAPER, as_system, build_named_file, day, sign_village_contract
from tests.apps.governance.meeting_setup import Sitting, appoint_member
from tests.browsers import signed_in
from tests.browsing import Page
from tests.core.street_setup import make_viewer
from tests.mission.second_people import hand_over
from tests.open_tasks import list_tasks_starting_with
from tests.world import build_jpeg

# After a test with this mark, the integrity checks of the assets, the money and the register must find nothing.
verified = pytest.mark.usefixtures("_verified")


def read_public_page(row, client=None, at="contracts"):
    return (client or Client()).get(f"/{at}/{row.thread.number}/").text


def get_tasks_by_kind(village):
    open_tasks = list_tasks_starting_with("collective.", make_viewer("secretary", village.place), now=timezone.now())
    return {task.kind.name.removeprefix("collective."): task for task in open_tasks}


@verified
def test_one_lease_from_its_resolution_to_the_wall(village, keeper):
    # It is signed only on a resolution in force, and not with earlier dates.
    contract = village.create_lease("Z01", ago=160)
    with pytest.raises(Refusal, match="该合同尚无生效决议"):
        sign_village_contract(contract)

    resolution = village.pass_resolution(contract)
    signed_before_resolution = {"signed_on": day(ago=121)}  # the resolution has been in force for 120 days
    starting_before_draft = {"starts_on": day(ago=101)}  # the drafted term started 100 days ago
    for early_dates in (signed_before_resolution, starting_before_draft):
        with pytest.raises(Refusal, match=r"倒签|早于草案"):
            sign_village_contract(contract, **early_dates)

    assert "signing" in get_tasks_by_kind(village)

    # The keeper records the signing and the second quarter's rent; the first quarter stays owed.
    contract_url = f"/contracts/{contract.thread.number}/"
    desk_url = f"/desk/collective/{village.books.thread.number}/"
    signing_data = {
        "do": "sign",
        "key": "s",
        "signed_on": day(ago=110),
        "starts_on": day(ago=100),
        "paper": build_named_file(PAPER, "a.pdf"),
    }
    signing_response = keeper.post(contract_url, signing_data)
    assert signing_response.status_code == 302

    rent_data = {"do": "rent", "key": "r", "due": add_months(day(ago=100), 3), "on": day(ago=5), "payer": "他的表弟"}
    rent_response = keeper.post(contract_url, rent_data)
    assert rent_response.status_code == 302
    repeated_response = keeper.post(contract_url, rent_data | {"key": "again"})
    assert "本期租金已交清" in repeated_response.text

    # The quarter's statement is drawn up and posted.
    quarter_start, _quarter_end = rent.get_accounting_period(day(), months=3)
    statement_url = keeper.post(desk_url, {"do": "account", "period": quarter_start}).url
    posting_data = {
        "do": "post",
        "key": "p",
        "on": day(),
        "where": "公开栏",
        "photo": build_named_file(build_jpeg(), "a.jpg"),
    }
    posting_response = keeper.post(statement_url, posting_data)
    assert posting_response.status_code == 302

    statement = Statement.objects.get()
    posting_entry = statement.thread.entries.last()  # the public log records the hash of the content that was posted
    assert json.loads(posting_entry.payload)["sha256"] == statement.sha256

    # The statement's page, the board and the paper for the wall say the same.
    contract.refresh_from_db()
    for published_text in (
        Client().get(statement_url).text,
        read_public_page(village.books, at="collective"),
        repr(paper.build_account_notice(statement, day(), link="")),
    ):
        for expected_text in (
            "插秧机",  # from the list of all assets
            "荷香商店",  # the tenant
            "12,000.00",  # the yearly rent
            "欠租 3,000.00",  # the first quarter's rent, which is owed
            resolution,
            contract.meeting,
            "103,000.00",  # the opening 100,000 and one quarter's rent
            "1.8 亩",  # the 1,200 square metres of Z01
        ):
            assert expected_text in published_text

    assert "由他的表弟代交" in read_public_page(contract)
    signed_copy_url = f"/photo/{contract.paper.uuid}/"
    assert Client().get(signed_copy_url).status_code == 404  # only staff may see the signed copy
    residents_form_url = f"/say/?about={contract.thread.number}"  # where a resident raises a matter about the lease
    assert contract.thread.number in Client().get(residents_form_url).text
    assert Client().get(f"{statement_url}wall.pdf").content.startswith(b"%PDF")

    anonymous_response = Client().post(contract_url, rent_data)
    assert anonymous_response.status_code == 404


@pytest.mark.both_databases
@verified
def test_late_rent_is_shown_to_the_keeper_at_once_and_publicly_after_a_month(village, keeper):
    one_month_ago = rent.get_public_arrears_cutoff(day())
    five_days_ago = day(ago=5)
    # Rent that fell due before `counts_from` is not tracked, so each lease owes only the rent of its second year.
    # That fell due one month ago for the first lease, and five days ago for the second.
    yearly_terms = {"months": 12, "counts_from": day(ago=60)}
    overdue_lease = village.record_earlier_lease("Z02", starts_on=add_months(one_month_ago, -12), **yearly_terms)
    recently_due_lease = village.record_earlier_lease("Z03", starts_on=add_months(five_days_ago, -12), **yearly_terms)

    assert "欠租 12,000.00" in read_public_page(overdue_lease)
    assert "欠" not in read_public_page(recently_due_lease)
    assert "欠租 12,000.00" in read_public_page(recently_due_lease, keeper)

    payment = {"contract": overdue_lease, "due": overdue_lease.next_due, "on": day(), **as_system()}
    rent_payments.record_rent_payment(fen=5000_00, **payment)
    with pytest.raises(Refusal, match=r"未收租金仅 7,000\.00"):
        rent_payments.record_rent_payment(fen=7000_01, **payment)

    tenant = replace(make_viewer("secretary", village.place), name="荷香商店")
    with pytest.raises(Refusal, match="须由其他工作人员登记"):
        rent_payments.record_rent_payment(fen=1, **payment | {"by": tenant})

    paid_line = str(overdue_lease.thread.money.get().uuid)
    rent_payments.reverse_rent_payment(contract=overdue_lease, line=paid_line, why="记错了", **as_system())
    assert "欠租 12,000.00" in read_public_page(overdue_lease)
    assert "rent" in get_tasks_by_kind(village)


def test_term_over_twenty_years_and_overlapping_leases_are_refused(village):
    old_lease = village.record_earlier_lease("Z02", years=30, tenant="老租户")

    assert "超过的部分无效" in read_public_page(old_lease)

    with pytest.raises(Refusal, match=f"荷香商店.*{old_lease.thread.number} 老租户"):
        village.create_lease("Z02")

    drafted_start = day(ago=100)
    with pytest.raises(Refusal, match="第 705 条"):
        village.create_lease("Z03", ends_on=add_months(drafted_start, 240))  # twenty years and a day

    village.create_lease("Z03", years=20)

    # Farmland that is contracted to member households is no lease, so it may run longer. That ground is open only to
    # land and ponds: Z06 is a field, and Z04 a shop.
    village.create_lease("Z06", years=30, ground="households")
    with pytest.raises(Refusal, match="土地和水面"):
        village.create_lease("Z04", years=30, ground="households")

    with pytest.raises(Refusal, match="不能补录"):
        village.record_earlier_lease("Z04", starts_on=day(ago=199))  # the books began 200 days ago


def test_long_and_cheap_lease_is_flagged_beside_comparable_ones(village):
    usual_lease = village.record_earlier_lease("Z02", yearly=20_000_00)
    village.record_earlier_lease("Z03", yearly=20_000_00)
    cheap_lease = village.record_earlier_lease("Z04", yearly=10_000_00, years=15)
    cheap_page = read_public_page(cheap_lease)

    assert "租期较长，租金偏低：单价仅为附近同类的 50%" in cheap_page
    assert usual_lease.thread.number in cheap_page
    assert "租金偏低" not in read_public_page(usual_lease)


@pytest.mark.both_databases
@verified
def test_a_board_member_rents_only_after_standing_aside(village):
    appoint_member(village.books.group, "荷大")
    contract = village.create_lease("Z02", ago=160, tenant="荷大")
    resolution = village.pass_resolution(contract)
    with pytest.raises(Refusal, match="回避"):
        sign_village_contract(contract)

    floor.revoke_resolution(number=resolution, reason="没有回避", **as_system())
    with pytest.raises(Refusal, match="生效决议"):
        sign_village_contract(contract)

    village.pass_resolution(contract, aside="荷大")
    sign_village_contract(contract)

    assert "表决时本人已回避" in read_public_page(contract)


def test_another_bodys_resolution_allows_nothing(village):
    """Only the collective's members or their delegates may approve its lease. The assembly of all villagers may not."""
    contract = village.create_lease("Z02", ago=160)
    start = as_system(ago=140)["now"]
    assembly = Sitting(
        village.place,
        procedure="village_assembly",
        capacity="resident",
        listed=3,  # the voters on its roll, who attend as residents
        start=start,
        about=contract.thread.number,  # the lease is the only item on the agenda
    )
    meeting_arguments = assembly.how  # the meeting's number, the actor and the time
    # The item is classed as an everyday matter, which this assembly has the power to decide.
    meetings.classify_agenda_item(order=1, subject="everyday", **meeting_arguments)

    # All three voters sign in and vote for the lease, and their resolution is put in force.
    seats = assembly.open().seats
    village.vote_on_resolution(meeting_arguments, seats, motions.format_draft_motion(contract))

    with pytest.raises(Refusal, match="生效决议"):
        sign_village_contract(contract)


@verified
def test_minutes_suffice_below_the_local_threshold(village):
    """The board's minutes replace a resolution if the whole rent is at most `small_fen` and the term at most a year."""
    small_contract = village.create_lease("Z02", yearly=5000_00, years=1)
    large_contract = village.create_lease("Z03", yearly=5000_01, years=1)
    long_contract = village.create_lease("Z04", yearly=1_00, years=2)
    minutes = {"minutes": "第 7 页", "minutes_on": day(ago=115)}
    books.create_local_finance_thresholds(starts_on=day(), small_fen=5000_00, source="县里的办法", **as_system())
    for contract, arguments, message in (
        (large_contract, minutes, "尚无生效决议"),
        (long_contract, minutes, "尚无生效决议"),
        (small_contract, minutes | as_system(ago=1), "尚无生效决议"),  # the day before the threshold applies
        (small_contract, {}, "请填写会议日期和纪要名称"),
    ):
        with pytest.raises(Refusal, match=message):
            sign_village_contract(contract, **arguments)

    sign_village_contract(small_contract, **minutes)

    assert "依据纪要：第 7 页" in read_public_page(small_contract)


@verified
def test_ninety_days_before_its_end_a_contract_goes_on_the_agenda_once(village):
    ending_lease = village.record_earlier_lease("Z02", ends_on=day() + timedelta(days=90))
    village.record_earlier_lease("Z03", ends_on=day() + timedelta(days=91))
    for _tick in range(2):
        resolutions.put_expiring_contracts_on_agenda(now=timezone.now())

    agenda_item = AgendaItem.objects.get()
    assert agenda_item.about == ending_lease.thread.number
    assert agenda_item.meeting.convenor == village.books.group
    assert get_tasks_by_kind(village)["ending"].key == ending_lease.thread.number

    village.create_lease("Z02", ago=0, starts_on=day() + timedelta(days=91))  # the draft that follows it
    assert "ending" not in get_tasks_by_kind(village)


def test_the_assembly_lists_adult_members_and_takes_proxies_of_one_household(village):
    sitting_arguments = village.open_meeting(village.create_lease("Z02", ago=160))
    roll = {line.name: line.uuid for line in village.books.group.meetings.get().roll.all()}

    assert set(roll) == {"荷大", "荷二", "塘三"}

    seat = meetings.sign_in_attendee(listed=roll["荷大"], **sitting_arguments).uuid
    with pytest.raises(Refusal, match="同一户"):
        meetings.sign_in_attendee(listed=roll["塘三"], proxy=seat, **sitting_arguments)

    proxy_seat = meetings.sign_in_attendee(listed=roll["荷二"], proxy=seat, **sitting_arguments).uuid
    meetings.open_meeting_sitting(**sitting_arguments)
    motion = floor.propose_motion(item=1, text="租", mover=seat, **sitting_arguments).uuid
    floor.second_motion(motion=motion, seat=proxy_seat, **sitting_arguments)
    floor.close_debate(motion=motion, **sitting_arguments)
    counts = [ChannelCount("hand", yes=2, no=0, abstain=0)]
    counted_motion = floor.record_vote_count(motion=motion, counts=counts, **sitting_arguments)

    assert counted_motion.state == "passed"


@verified
def test_an_estate_lets_its_parking_by_the_owners_meeting_and_shows_no_payouts(village, world):
    """The homeowners of an estate hold no shares, so their page has no section for payouts (收益分配)."""
    estate = add_place(parent=world.gh, kind="compound", code="A", name="桂花新村", **as_system())
    # The helpers of `village` act on these three attributes, which are pointed at the estate and its community.
    village.place = world.gh
    village.doer = world.committee  # the body that has to carry out a resolution
    village.books = books.open_account_books(place=estate, kind="owners", name="桂花新村业委会", **as_system(ago=200))
    village.import_list("assets", "编号,名称,类别\nP1,一号车位,车位\n")
    contract = village.create_lease("P1", ago=160)
    village.pass_resolution(contract, procedure="owners_major")  # the homeowners' meeting for major matters
    sign_village_contract(contract)

    assert "收益分配" not in read_public_page(village.books, at="collective")


@verified
def test_a_posted_account_stays_and_its_correction_stands_beside_it(village):
    large_line = money.MoneyLineInput("repairs", 60_000_00, day(ago=2), incoming=False, what="修路")
    books.record_income_and_spending(books=village.books, sums=[large_line], **as_system())

    # A sum of 50,000 yuan or more must be posted within five days, of which two have passed.
    assert get_tasks_by_kind(village)["large"].due == day() + timedelta(days=3)
    # No quarter's account has been posted since the books were opened, so the statement covers them all.
    assert "account" in get_tasks_by_kind(village)

    first_day, _last_day = rent.get_accounting_period(village.books.opened_on, months=3)
    period = {"books": village.books, "first": first_day, "last": day(), **as_system()}
    statement = statements.create_account_statement(**period)
    repeated_statement = statements.create_account_statement(**period)
    assert repeated_statement == statement

    statements.record_statement_posting(statement=statement, on=day(), where="公开栏", photo=PAPER, **as_system())
    assert not get_tasks_by_kind(village)

    last_line = str(village.books.thread.money.last().uuid)
    books.reverse_money_line(books=village.books, line=last_line, why="多写了零", **as_system())
    for published_text in (
        read_public_page(statement, at="statements"),
        repr(paper.build_account_notice(statement, day(), link="")),
    ):
        assert "多写了零" in published_text
        assert "40,000.00" in published_text  # the balance as it was posted: 100,000 less 60,000


def test_verify_finds_what_was_changed_behind_the_register(village):
    """The register is the log of all changes. A row that differs from it is reported where it was logged."""
    contract = village.record_earlier_lease("Z02")
    Contract.objects.update(yearly=1)
    Asset.objects.filter(code="Z10").delete()

    assert {finding.where for finding in checks.run_integrity_checks()} == {
        contract.thread.number,  # the changed rent
        village.books.thread.number,  # the deleted asset, as assets are logged under their books
    }


def test_keeper_cannot_sign_end_or_void_their_own_lease(village):
    as_tenant = {"by": replace(make_viewer("secretary", village.place), name="荷香商店"), "now": timezone.now()}
    old_lease = village.record_earlier_lease("Z02")
    draft = village.create_lease("Z03")
    village.pass_resolution(draft)
    with pytest.raises(Refusal, match="须由其他工作人员登记"):
        sign_village_contract(draft, **as_tenant)

    with pytest.raises(Refusal, match="须由其他工作人员登记"):
        contracts.terminate_contract(contract=old_lease, on=day(), why="不租了", **as_tenant)

    with pytest.raises(Refusal, match="须由其他工作人员登记"):
        contracts.void_contract(contract=old_lease, why="录错了", **as_tenant)


def test_a_lease_dropped_long_after_it_was_listed_stays_on_the_board_for_a_hundred_days(village):
    """A voided lease is shown if it had been listed for more than seven days and was voided at most 100 days ago."""
    for code, listed_days_ago, voided_days_ago, why in (
        ("Z02", 107, 100, "刚录错的"),  # voided on the seventh day, so it was listed one day too few
        ("Z03", 150, 101, "很久以前的"),  # voided one day too long ago
        ("Z04", 108, 100, "说是录错了"),
    ):
        lease = village.record_earlier_lease(code, ago=listed_days_ago)
        contracts.void_contract(contract=lease, why=why, **as_system(ago=voided_days_ago))
    board_page = read_public_page(village.books, at="collective")

    assert "刚录错的" not in board_page
    assert "很久以前的" not in board_page
    assert "已作废 · 说是录错了" in board_page


def test_no_meeting_is_called_for_a_dissolved_collective(village):
    village.record_earlier_lease("Z02", ends_on=day() + timedelta(days=30))
    dissolve_group(group=village.books.group, **as_system())
    resolutions.put_expiring_contracts_on_agenda(now=timezone.now())

    assert not AgendaItem.objects.exists()


def test_the_keeper_hands_her_own_rent_to_a_worker(village, keeper):
    lease = village.record_earlier_lease(
        "Z02", starts_on=add_months(day(ago=5), -12), months=12, counts_from=day(ago=60)
    )
    worker = signed_in("gh-worker", "worker", village.place)
    Login.objects.filter(username="gh-colleague").update(display_name=lease.tenant)
    Login.objects.filter(username="gh-worker").update(display_name="方小雨")
    url = f"/contracts/{lease.thread.number}/"
    assert "交给他人办理" in Page(keeper, f"{url}?do=rent").send().text

    hand_over(Page(keeper, url), "方小雨")
    Page(worker, f"{url}?do=rent").submit()

    assert lease.thread.money.count() == 1
