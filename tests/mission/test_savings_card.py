"""A secretary and one worker bring in the paper cards' balances, and hand out goods for them."""

from __future__ import annotations

from datetime import date, timedelta

import pytest
from django.test import Client
from django.utils import timezone

from mulin.apps.timebank.actions.rule_sets import adopt_time_bank_rule_pack
from mulin.apps.timebank.models import Account, Application, Holder
from mulin.apps.timebank.queries.totals import select_credited_postings
from mulin.core.access.actions import issue_neighbour_card
from mulin.core.access.models import Login
from mulin.core.access.viewers import build_login_viewer
from mulin.core.gate import SYSTEM, Grant, Viewer
from mulin.core.notifications.models import Notification
from mulin.core.people.models import Person
from mulin.core.records.tasks import list_open_tasks
from tests.browsing import Page
from tests.mission.installation import SECRETARY, WORKER, Installation, build_csv
from tests.mission.second_people import SUPERVISOR, appoint_supervisor, hand_over
from tests.mission.test_departures import record_death
from tests.mission.test_two_people import act_on_all_rows


def open_balances_form(site: Installation) -> Page:
    return site.open("/desk/hours/card/", WORKER).follow("录入原有余额")


def enter_balance(site: Installation, hours: str) -> Page:
    return open_balances_form(site).send(**{"holder-1": "高立群", "hours-1": hours})


def approve_balances(site: Installation) -> None:
    act_on_all_rows(site.open("/desk/hours/asked/", SECRETARY), "agree")


def list_balances() -> list[int]:
    return sorted(Account.objects.filter(kind="person").values_list("posted", flat=True))


def open_card(site: Installation, user: str = WORKER) -> Page:
    return site.open("/desk/hours/card/?q=高立群", user)


def open_own_card(name: str) -> Page:
    issued = issue_neighbour_card(Person.objects.get(name=name), by=SYSTEM, now=timezone.now())
    return Page(Client(), "/card/", {"number": issued.card.number, "pin": issued.pin}).open("/hours/mine/")


def offer_rice(site: Installation, hours: str) -> Page:
    form = site.open("/desk/hours/goods/", SECRETARY).follow("上架物品")
    return form.submit(source="11 月居民代表会议", **{"name-1": "大米", "hours-1": hours})


def buy(site: Installation, label: str = "大米", **typed: str) -> Page:
    form = open_card(site).follow("兑换物品")
    return form.send(**form.choose(label), **typed)


def describe_tasks() -> set[tuple[str, str]]:
    viewer = build_login_viewer(Login.objects.get(username=WORKER), today=timezone.localdate())
    return {(task.kind.name, task.key) for task in list_open_tasks(viewer, now=timezone.now())}


@pytest.mark.both_databases
def test_a_list_of_old_balances_comes_in_once_and_is_nobodys_service(small_site: Installation) -> None:
    lines = ("姓名,住址,余额", "高立群,1幢101,1600", "贺敏,,12.5", "段建军,,0", "林小雨 13900001111,,3小时20分钟")
    tasks_before = describe_tasks()

    shown = open_balances_form(small_site).press("读入文件", file=build_csv(*lines))
    other_tab = open_balances_form(small_site).press("读入文件", file=build_csv(*lines))
    assert "与第 2 行重复" in shown.send(**{"holder-5": "贺敏", "hours-5": "1"}).text
    assert not Application.objects.exists()

    small_site.sent_forms.clear()
    saved = shown.submit()
    assert "已录入 3 人的余额，合计 1615 小时 50 分钟，待审核。可由桂明月（社区书记）办理。" in saved.text
    assert list_balances() == [0]

    approve_balances(small_site)
    assert len(small_site.sent_forms) == 2
    assert "4 人此前已录入或余额为 0" in other_tab.submit().text

    assert list_balances() == [0, 200, 750, 96000]
    assert not select_credited_postings(date(2000, 1, 1), date(2026, 12, 31)).exists()
    assert not Notification.objects.exists()
    assert describe_tasks() <= tasks_before


def test_a_column_of_minutes_is_not_read_as_hours(small_site: Installation) -> None:
    shown = open_balances_form(small_site).press("读入文件", file=build_csv("姓名,余额（分钟）", "高立群,90"))
    assert "合计 1 小时 30 分钟" in shown.submit().text


def test_a_wrong_balance_is_taken_back_before_or_after_approval(small_site: Installation) -> None:
    enter_balance(small_site, "1000")
    assert "1 人此前已录入" in enter_balance(small_site, "1000").text
    listing = small_site.open("/desk/hours/asked/", WORKER)
    assert "可由桂明月" in listing.open(f"?do=agree&id={Application.objects.get().uuid}").send().text
    act_on_all_rows(listing, "decline", why="录错")
    assert not Holder.objects.exists()

    enter_balance(small_site, "100")
    approve_balances(small_site)
    assert "已录入过原有余额 100 小时" in enter_balance(small_site, "10").text

    # Part of it is spent before the mistake is seen, and becomes a debt.
    reversal = open_card(small_site).follow("冲正")
    offer_rice(small_site, "4")
    buy(small_site)
    reversal.submit()
    enter_balance(small_site, "10")
    approve_balances(small_site)

    assert "该卡尚欠时长" in buy(small_site, quantity="2").text
    open_card(small_site).follow("用余额抵扣所欠时长").submit()
    assert list_balances() == [360]


@pytest.mark.both_databases
def test_listed_goods_are_paid_once_and_only_with_free_hours(small_site: Installation) -> None:
    enter_balance(small_site, "10")
    approve_balances(small_site)
    assert "兑换物品" not in open_card(small_site).text

    offer_rice(small_site, "2.5")
    tasks_before = describe_tasks()
    form = open_card(small_site).follow("兑换物品")
    for _press in range(2):
        card = form.submit(**form.choose("大米"), quantity="2", on="2026-11-28")
    assert "兑换物品 · 大米（2 份） −5 小时 余额 5 小时" in card.text
    assert card.main.xpath(".//ol//time/text()")[0].replace(" ", "") == "11月28日"
    assert "大米 2 小时 30 分钟 2 桂花社区" in small_site.open("/desk/hours/goods/", WORKER).text
    assert describe_tasks() <= tasks_before

    assert "最多可用 5 小时" in buy(small_site, quantity="3").text
    card.follow("兑换服务").submit(hours="3")
    assert "卡内须保留 3 小时" in buy(small_site).text
    assert list_balances() == [300]

    assert "可由桂明月" in card.follow("冲正").text
    assert "更正退回 · 大米（2 份） +5 小时" in open_card(small_site, SECRETARY).follow("冲正").submit().text
    assert list_balances() == [600]
    assert "大米 2 小时 30 分钟 0 桂花社区" in small_site.open("/desk/hours/goods/", WORKER).text

    assert card.follow("打印大字账单").content.startswith(b"%PDF")
    own_page = open_own_card("高立群").text
    assert "请到社区窗口兑换。 大米 2 小时 30 分钟" in own_page
    assert "兑换物品 · 大米（2 份） −5 小时" in own_page


def test_goods_are_typed_late_after_a_new_price_a_withdrawal_and_a_death(small_site: Installation) -> None:
    enter_balance(small_site, "10")
    approve_balances(small_site)
    offer_rice(small_site, "2")
    listing = offer_rice(small_site, "3")
    assert "已下架或已调价" in buy(small_site, "大米 · 2").text

    act_on_all_rows(listing, "withdraw")
    assert "已下架或已调价" in buy(small_site, "大米 · 3").text

    record_death(small_site, "高立群", "2026-11-29")
    assert "已不在此居住，储蓄卡不能继续使用" in buy(small_site, "大米 · 2", on="2026-11-30").text
    buy(small_site, "大米 · 2", on="2026-11-28")
    assert list_balances() == [480]


def test_local_rules_keep_an_old_balance_whole_and_set_the_age_for_goods(small_site: Installation) -> None:
    office = Viewer(ref="login:office", grants=(Grant("rules.set", ""),))
    adopted_at = timezone.now() - timedelta(days=7)
    adopt_time_bank_rule_pack(pack="nanjing", starts_on=date(2026, 12, 1), by=office, now=adopted_at)
    enter_balance(small_site, "1600")  # a card there stores 1,500 hours
    approve_balances(small_site)
    offer_rice(small_site, "2")

    Person.objects.filter(name="高立群").update(birth_date=None, birth_year=1990)
    assert "年满 60 岁方可兑换" in buy(small_site).text

    Person.objects.filter(name="高立群").update(birth_date=None, birth_year=1950)
    buy(small_site)
    assert list_balances() == [95880]


def test_the_supervisor_approves_a_handed_request_unless_it_is_her_own(small_site: Installation) -> None:
    appoint_supervisor(small_site)
    open_balances_form(small_site).send(
        **{"holder-1": "高立群", "hours-1": "2", "holder-2": SUPERVISOR, "hours-2": "9"}
    )
    url, own_url = (f"/desk/hours/asked/{request.uuid}/" for request in Application.objects.order_by("minutes"))

    hand_over(small_site.open(url, WORKER), SUPERVISOR)
    step = small_site.open(url, SUPERVISOR)
    assert step.open(own_url).status == 404
    assert step.follow("审核通过").submit().url == "/desk/"

    hand_over(small_site.open(own_url, WORKER), SUPERVISOR)
    assert "与您有关" in step.client.post(own_url, {"do": "agree"}).content.decode()
    assert sum(list_balances()) == 120
