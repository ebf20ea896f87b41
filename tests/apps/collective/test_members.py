"""Stakes, and a payout that each member can check and no other member can read.

`village` has 100,000 yuan in its account and the four members of `EXPECTED_PORTIONS`. `keeper` is a client signed in
as its secretary, who keeps the books. Sums are in fen (0.01 yuan) and `shares` in hundredths of a share.
`as_system(ago=n)` dates an action n days back.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta
from types import SimpleNamespace

import pytest
from django.test import Client
from django.utils import timezone

from mulin.apps.collective import paper
from mulin.apps.collective.actions import members, payouts, statements
from mulin.apps.collective.models import Payout, Portion, Stake
from mulin.apps.deliberation import actions as floor
from mulin.core.access import actions as access
from mulin.core.access.models import Look
from mulin.core.notifications.actions import set_notification_preference
from mulin.core.notifications.models import Notification
from mulin.core.people import personal_data
from mulin.core.people.actions import add_person, record_departure
from mulin.core.records import checks
from mulin.core.records.models import Thread
from mulin.core.refusals import Refusal, Unconfirmed
from tests.apps.collective.village import Village, as_system, day
from tests.browsers import signed_in
from tests.core.street_setup import make_viewer

verified = pytest.mark.usefixtures("_verified")
# The plan's 90,000.03 yuan less 10,000 for its two funds leave 80,000.03. Among the members' 10, 7.5, 13 and 5 shares
# that is 22,535.2197, 16,901.4148, 29,295.7856 and 11,267.6099.
EXPECTED_PORTIONS = {"荷大": 22_535_22, "荷二": 16_901_41, "塘三": 29_295_79, "塘小": 11_267_61}


@pytest.fixture
def plan(village: Village) -> Payout:
    sums = {"fen": 90_000_03, "reserve": 7000_00, "welfare": 3000_00}
    return payouts.create_payout_plan(books=village.books, title="年度分配", pay_on=day(), **sums, **as_system(ago=160))


def read_portions():
    return dict(Portion.objects.values_list("stake__name", "fen"))


@verified
def test_the_stakes_of_the_decided_day_hold(village, plan):
    # `pass_resolution`, which is called further down, dates the vote 140 days back. These two changes are dated after
    # the vote, so they must not alter the portions.
    members.change_member_shares(stake=village.stakes["荷大"], shares=9000, why="继承", **as_system(ago=135))
    members.end_membership(
        stake=village.stakes["塘三"], on=day(ago=130), reason="died", why="死亡证明", **as_system(ago=130)
    )
    with pytest.raises(Refusal, match="决议生效后才能发放"):
        payouts.record_payout_payment(payout=plan, on=day(), **as_system())

    # The plan holds 90,000.03 of the 100,000 yuan, which leaves 9,999.97 for another one.
    with pytest.raises(Refusal, match=r"结余仅 9,999\.97"):
        payouts.create_payout_plan(books=village.books, title="再分", fen=10_000_00, pay_on=day(), **as_system())

    resolution = village.pass_resolution(plan)

    assert read_portions() == EXPECTED_PORTIONS
    assert Notification.objects.filter(about=plan.thread.number).count() == 4

    payouts.record_payout_payment(payout=plan, on=day(), **as_system())
    assert "19,999.97" in Client().get(f"/collective/{village.books.thread.number}/").text  # 100,000 less 80,000.03

    payouts.withdraw_payout(payout=plan, why="还没有发", **as_system())
    floor.revoke_resolution(number=resolution, reason="重议", **as_system())
    assert read_portions() == {}
    assert Payout.objects.get().state == "draft"

    pending_notifications = Notification.objects.filter(about=plan.thread.number, done_at=None)
    assert [notification.text for notification in pending_notifications] == ["“年度分配”的决议已撤销，暂不发放。"] * 4


def sign_in_by_card(person) -> Client:
    client = Client()
    issued_card = access.issue_neighbour_card(person, **as_system())
    response = client.post("/card/", {"number": issued_card.card.number, "pin": issued_card.pin})

    assert response.status_code == 302

    return client


def test_no_address_shows_a_members_sum_to_another(village, plan, keeper, world, monkeypatch):
    village.pass_resolution(plan)
    members.set_bank_account(stake=village.stakes["荷二"], account="6200000000001234", **as_system())
    payouts.record_payout_payment(payout=plan, on=day(), **as_system())
    statements.create_member_statement(books=village.books, **as_system())
    statements.create_account_statement(books=village.books, first=day(ago=9), last=day(), **as_system())
    # A sheet's data stand in for its PDF, so that they can be searched.
    monkeypatch.setattr("mulin.engines.typeset.sheet", lambda _name, data, **_more: SimpleNamespace(pdf=repr(data)))
    books = village.books.thread.number
    number = plan.thread.number
    member = village.people["荷二"]
    paths = [
        f"/collective/{books}/",
        f"/desk/collective/{books}/",
        f"/desk/collective/{books}/members/",
        f"/payouts/{number}/",
        f"/payouts/{number}/?save=csv",
        f"/desk/payouts/{number}/sheet.pdf",
    ]
    for thread in Thread.objects.filter(kind="statement"):
        paths += [f"/statements/{thread.number}/", f"/statements/{thread.number}/wall.pdf"]
    paths += [f"/desk/people/{member.uuid}/", "/register/"]

    def assert_sees(client, *, portions_of, account):
        text = "".join(client.get(path).text for path in paths).replace(",", "")
        seen_portions = {name for name, fen in EXPECTED_PORTIONS.items() if f"{fen // 100}.{fen % 100}" in text}
        assert seen_portions == portions_of
        assert ("6200000000001234" in text) is account

    outsiders = (
        Client(),
        signed_in("yx-worker", "secretary", world.yx),
        signed_in("callback", "callback", world.street),
        signed_in("unit-water", None, world.gh),
    )
    for client in outsiders:
        assert_sees(client, portions_of=set(), account=False)
    assert_sees(sign_in_by_card(village.people["荷大"]), portions_of={"荷大"}, account=False)
    # The worker opens 荷二's record, as when she asks at the counter.
    assert_sees(signed_in("gh-worker", "worker", village.place), portions_of={"荷二"}, account=False)
    assert_sees(keeper, portions_of=set(EXPECTED_PORTIONS), account=True)

    # A `Look` is a row of the access log. The keeper's two downloads, the CSV and sheet.pdf, wrote one each.
    assert Look.objects.filter(subject=member.uuid, field="portion").count() == 2
    assert keeper.get(f"/payouts/{number}/?save=xlsx").status_code == 200

    # The payout keeps a hash of its portions, so the integrity checks notice one that is altered in the database.
    Portion.objects.filter(stake__name="荷大").update(fen=1)
    assert [finding.where for finding in checks.run_integrity_checks()] == [number]


@verified
def test_a_member_is_on_one_villages_list_only(village):
    other_village = Village("LJ", "菱角村")
    member = village.people["荷大"]

    def admit(ago):
        stake = Stake(person=member, name=member.name, shares=100, starts_on=day(ago), why="迁入")
        members.admit_members(books=other_village.books, rows=[stake], **as_system())

    with pytest.raises(Refusal, match=r"荷塘村合作社.*菱角村合作社"):
        admit(ago=0)

    members.end_membership(
        stake=village.stakes["荷大"], on=day(ago=1), reason="elsewhere", why="菱角村合作社", **as_system()
    )
    with pytest.raises(Refusal):
        admit(ago=1)

    admit(ago=0)


@verified
def test_the_list_is_posted_and_nobody_on_it_is_struck_off_or_divorced_out(village, keeper):
    members_url = f"/desk/collective/{village.books.thread.number}/members/"
    keeper.post(members_url, {"do": "list"})
    statement = village.books.statements.get()
    statements.record_statement_posting(
        statement=statement, on=day(), where="公开栏", photo=b"%PDF-1 %%EOF", **as_system()
    )

    assert statement.objections_on == day() + timedelta(days=15)
    assert "荷二" in repr(paper.build_member_list_notice(statement, day(), ""))
    assert "荷二" not in Client().get(f"/statements/{statement.thread.number}/").text

    stake_url = f"{members_url}?stake={village.stakes['荷二'].uuid}"
    assert "do=strike" not in keeper.get(stake_url).text
    strike_response = keeper.post(stake_url, {"do": "strike"})
    assert "该成员已列入公示名单" in strike_response.text

    divorce_response = keeper.post(stake_url, {"do": "end", "key": "k", "reason": "divorce", "on": day()})
    assert "第 8、18 条" in divorce_response.text


@verified
def test_erasure_removes_the_bank_account_and_keeps_the_name_on_the_list(village):
    members.set_bank_account(stake=village.stakes["荷二"], account="6200000000001234", **as_system())
    (store,) = (candidate for candidate in personal_data.list_personal_data_stores() if candidate.name == "collective")
    member = village.people["荷二"]

    assert "6200000000001234" in [line.text for line in store.lines(member)]

    store.erase(member, as_system()["by"], timezone.now())
    assert list(Stake.objects.filter(name="荷二").values_list("person", "account")) == [(None, "")]


def test_keeper_cannot_remove_their_own_stake_as_a_mistake(village):
    keeping_member = replace(make_viewer("secretary", village.place), name="荷大")

    with pytest.raises(Refusal, match="须由其他工作人员登记"):
        members.remove_mistaken_member(stake=village.stakes["荷大"], **as_system() | {"by": keeping_member})

    assert Stake.objects.filter(name="荷大").exists()


def test_removed_member_is_told_and_no_keeper_raises_their_own_stake(village):
    members.remove_mistaken_member(stake=village.stakes["荷二"], **as_system())
    assert "已从成员名单中移除" in Notification.objects.get(person=village.people["荷二"]).text

    keeping_member = replace(make_viewer("secretary", village.place), name="荷大")
    with pytest.raises(Refusal, match="须由其他工作人员登记"):
        members.change_member_shares(
            stake=village.stakes["荷大"], shares=9000, why="改", **as_system() | {"by": keeping_member}
        )


def test_muting_a_member_does_not_hide_a_changed_bank_account(village):
    member = village.people["荷二"]
    as_secretary = as_system() | {"by": make_viewer("secretary", village.place)}
    muted = {"person": member, "way": "none", "address": "", "pace": "once"}

    set_notification_preference(**muted, **as_secretary)
    members.set_bank_account(stake=village.stakes["荷二"], account="6200000000001234", **as_system())
    set_notification_preference(**muted, **as_secretary)  # this reroutes the messages that are waiting

    assert "尾号 1234" in Notification.objects.get(person=member, done_at=None).text


def test_admission_after_a_death_is_asked_about(village):
    person = add_person(name="荷五", place=village.people["荷大"].place, **as_system(ago=9))
    record_departure(person=person, died=True, **as_system(ago=5))
    person.refresh_from_db()
    stake = Stake(person=person, name=person.name, shares=100, starts_on=day(), why="补登")

    with pytest.raises(Unconfirmed, match="已去世"):
        members.admit_members(books=village.books, rows=[stake], **as_system())

    stake.starts_on = day(ago=6)
    members.admit_members(books=village.books, rows=[stake], **as_system())


def test_the_list_is_offered_for_posting_only_while_there_are_members(village, keeper):
    members_url = f"/desk/collective/{village.books.thread.number}/members/"
    assert "公示成员名单" in keeper.get(members_url).text

    village.books.stakes.update(ends_on=day() - timedelta(days=1))

    assert "公示成员名单" not in keeper.get(members_url).text
