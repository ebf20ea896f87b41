"""The keeper's forms, sent as a browser sends them.

`day(ago=30)` is 30 days ago and `day_ahead(30)` is in 30 days. A page has several forms, and the posted `do` names one.
`village` already has books, called 荷塘村合作社, which were opened 200 days ago with 100,000 yuan.
"""

from __future__ import annotations

from datetime import timedelta
from uuid import uuid4

import pytest
from django.test import Client
from django.utils import timezone

from mulin.apps.collective.actions import statements
from mulin.apps.collective.models import Asset, Books, Contract, LocalRule, Stake
from mulin.core.access.actions import issue_neighbour_card
from mulin.core.meetings.models import Attendance
from mulin.core.people.actions import add_person
from mulin.core.publications import news
from mulin.core.records import figures, fragment_cache
from tests.apps.collective.village import PAPER, as_system, build_named_file, day
from tests.browsers import signed_in
from tests.browsing import Page
from tests.queries import no_query_per_row

pytestmark = pytest.mark.usefixtures("_verified")


def day_ahead(days):
    return day(ago=-days)


def send_form(client, url, do, **typed):
    response = client.post(url, {"do": do, "key": uuid4().hex, **typed})
    assert response.status_code == 302, response.context["form"].errors
    return response.url


def read_meeting_material(desk_url):
    """Return the public page of the meeting at a desk URL."""
    return Client().get(desk_url.removeprefix("/desk")).text


def test_the_keeper_gets_through_every_form(village, keeper):
    # Opening books under a name that already has some leads to the existing ones.
    desk_url = send_form(
        keeper, "/collective/", "open", kind="collective", place=village.place.path, name="荷塘村合作社"
    )

    assert Books.objects.count() == 1

    # Assets and money.
    send_form(keeper, desk_url, "asset", name="晒场", kind="land", area="1.5亩")
    yard = Asset.objects.get(name="晒场", area=1000_00)  # 1.5 mu are 1,000 square metres, stored in hundredths
    send_form(keeper, desk_url, "state", assets=[yard.uuid], state="idle")
    send_form(keeper, desk_url, "months", months=1)  # post the accounts monthly
    send_form(
        keeper,
        desk_url,
        "money",
        kind="subsidy",
        fen="1.2万",
        day=day(),
        what="补助",
        receipt=build_named_file(PAPER, "a.pdf"),
    )

    # An earlier lease is entered and ended; a new one is drafted, proposed and dropped.
    terms = {
        "assets": [yard.uuid],
        "tenant": "晒谷队",
        "yearly": "3650",
        "months": 12,  # between two payments of rent
        "found": "agreed",  # the tenant was found by negotiation
    }
    # The ground "before" says that the lease was signed in the past, with no resolution on record.
    old_contract_url = send_form(
        keeper, desk_url, "earlier", ground="before", starts_on=day(ago=300), ends_on=day_ahead(400), **terms
    )
    send_form(keeper, old_contract_url, "paper", paper=build_named_file(PAPER, "a.pdf"))
    send_form(keeper, old_contract_url, "end", on=day(), why="退租")

    # `like` fills a new draft from the old lease. It starts the day after that ends, with the yard's box ticked.
    old_contract_number = old_contract_url.split("/")[2]
    copy_page = keeper.get(desk_url, {"do": "draft", "like": old_contract_number})
    assert copy_page.context["form"].initial["starts_on"] == day_ahead(1)
    assert "checked" in copy_page.text

    new_contract_url = send_form(
        keeper, desk_url, "draft", starts_on=day_ahead(40), ends_on=day_ahead(400), rise="每年3%", **terms
    )
    meeting_url = send_form(keeper, new_contract_url, "propose", procedure="member_delegates")
    assert "每年递增 3%" in read_meeting_material(meeting_url)

    send_form(keeper, new_contract_url, "drop", why="不租了")
    # Ending a lease early moves its last day, and leaves it in the state "signed".
    assert list(Contract.objects.order_by("pk").values_list("state", flat=True)) == ["signed", "dropped"]

    # The meeting's material for a payout plan shows the balance: the opening 100,000 and the subsidy of 12,000.
    plan_url = send_form(keeper, desk_url, "plan", title="分配", fen="1万", pay_on=day_ahead(60))
    meeting_url = send_form(keeper, plan_url, "propose", procedure="member_delegates")
    assert "112,000.00" in read_meeting_material(meeting_url)

    # A new member.
    add_person(name="荷新", place=village.doors[0], **as_system())
    send_form(keeper, f"{desk_url}members/", "admit", who="荷新", shares="5", starts_on=day(), why="出生")
    stake_url = f"{desk_url}members/?stake={Stake.objects.get(name='荷新').uuid}"
    send_form(keeper, stake_url, "account", account="6200 0000 0000 1234")
    send_form(keeper, stake_url, "change", shares="6", why="继承")
    # A change of shares ends the member's `Stake` and continues it in a second row, which keeps the account.
    assert list(Stake.objects.filter(name="荷新").values_list("account", flat=True)) == ["6200000000001234"] * 2

    # The subsidy reaches the figures and the news.
    income_figure = figures.find_quotable_figure("collective.income")
    assert income_figure.ask(village.place.path, day(ago=300), day()) == 12_000

    statement = statements.create_account_statement(books=village.books, first=day(), last=day(), **as_system())
    statements.record_statement_posting(statement=statement, on=day(), where="公开栏", photo=PAPER, **as_system())
    now = timezone.now()
    stories = news.collect_stories(news.NewsPeriod("BG/", now - timedelta(days=1), now))
    (story,) = (candidate for candidate in stories if "account" in candidate.key)
    assert "收入12,000.00元" in story.text[0]


def test_two_changes_of_the_local_rules_are_both_kept(village):
    office = signed_in("office-1", "office", village.place.parent)
    stale_page = Page(office, "/collective/?do=rule")
    Page(office, "/collective/?do=rule").submit(large_days="7", source="区里的通知")

    stale_page.submit(objection_days="20", source="街道的通知")

    rule = LocalRule.get_in_force(timezone.localdate())
    assert (rule.large_days, rule.objection_days) == (7, 20)


def test_the_room_takes_a_proxy(village, keeper):
    """荷大 signs in at a meeting, and then stands proxy for 荷二, who is of the same household.

    Both are recorded in the capacity "stakeholder", which means a member of the collective.
    """
    agenda_matter = village.create_lease("Z02", ago=30)  # drafted 30 days ago
    number = village.open_meeting(agenda_matter, ago=0)["number"]  # the members' meeting about it sits today
    room = f"/desk/meetings/{number}/room/"
    # `act` identifies a submission, so that one that is sent twice is recognised.
    keeper.post(f"{room}come/", {"who": "荷大", "act": uuid4()})

    assert "委托参会" in keeper.get(room).text

    keeper.post(f"{room}proxy/", {"who": "荷大", "absent": "荷二", "act": uuid4()})
    assert set(Attendance.objects.values_list("name", "capacity")) == {("荷大", "stakeholder"), ("荷二", "stakeholder")}


def test_board_sends_no_query_per_contract(village):
    for code in ("Z01", "Z02", "Z03", "Z05"):
        village.record_earlier_lease(code, counts_from=day(ago=200))
    with no_query_per_row():
        assert Client().get(f"/collective/{village.books.thread.number}/").status_code == 200


def test_the_cached_board_follows_the_register_and_holds_no_stake(village, monkeypatch):
    monkeypatch.setattr(fragment_cache, "SECONDS", 60)
    url = f"/collective/{village.books.thread.number}/"
    member = Client()
    issued_card = issue_neighbour_card(village.people["塘三"], **as_system())
    member.post("/card/", {"number": issued_card.card.number, "pin": issued_card.pin})

    assert "13 股" in member.get(url).text  # `village` gives 塘三 13 shares
    assert "您的份额" not in Client().get(url).text

    village.record_earlier_lease("Z01", tenant="新来的租户")
    assert "新来的租户" in Client().get(url).text
