"""The card of somebody who has died: nobody uses it, no earned hours are lost, and it is closed in the end.

The time bank treats dying and moving away alike, so the death is recorded here as a plain departure. Balances are in
minutes. A form's "key" is its one-time token, which may be any text.
"""

from __future__ import annotations

from datetime import datetime

import pytest
from django.test import Client
from django.urls import reverse
from django.utils import timezone

from mulin.apps.timebank import ledger_store
from mulin.apps.timebank.actions import account_closure, applications, claims
from mulin.apps.timebank.models import Account, Application, Help, Holder, Posting
from mulin.core.access.models import Login
from mulin.core.people.models import Person
from mulin.core.refusals import Refusal
from tests.apps.care.town import sign_in_by_card
from tests.apps.timebank.test_earning import (  # noqa: F401
    create_confirmed_help,
    create_planned_help,
    create_third_worker,
    in_march,
    list_findings,
    world,
)
from tests.browsers import signed_in
from tests.world import World, later

pytestmark = pytest.mark.django_db
DIED = in_march(7, hour=12)
DESK_HEARS = in_march(9, hour=12)


class Town:
    """Li (李志强) had two hours on his card, and three more visits to Wang of an hour each. Then he died."""

    def __init__(self, world: World, clock: list[datetime]) -> None:  # noqa: F811
        self.world = world
        self.clock = clock
        claims.approve_help(row=create_confirmed_help(world), by=world.colleague, now=later(days=2))
        self.card = Holder.objects.select_related("person").get(person=world.li)
        self.phone = sign_in_by_card(world.li)
        self.unapproved_help = create_confirmed_help(world, hours=1, starts=in_march(5, hour=0))
        self.help_after_desk_hears = create_planned_help(world, hours=1, starts=in_march(10, hour=12))
        self.help_before_desk_hears = create_planned_help(world, hours=1, starts=in_march(8, hour=12))
        clock[0] = DESK_HEARS
        response = self.desk.post(
            reverse("people:left", args=[world.li.uuid]), {"on": f"{DIED:%Y-%m-%d}", "based_on": ""}
        )

        assert response.status_code == 302

        world.li.refresh_from_db()
        assert self.phone.get(reverse("timebank:mine")).status_code == 302, "his neighbour card has ended with him"

        # The time bank does not rely on that: an older version left such logins open.
        Login.objects.filter(person=world.li).update(is_active=True)
        self.phone.force_login(Login.objects.get(person=world.li))

    @property
    def desk(self) -> Client:
        """A worker's browser, signed in now."""
        return signed_in("gh-worker", "worker", self.world.gh)

    def balance(self) -> int:
        return Account.objects.get(pk=self.card.account).posted


@pytest.fixture
def town(world: World, monkeypatch: pytest.MonkeyPatch) -> Town:  # noqa: F811
    clock = [in_march(5, hour=12)]
    monkeypatch.setattr(timezone, "now", lambda: clock[0])
    return Town(world, clock)


def _post_refused_form(client: Client, address: str, data: dict[str, object]) -> str:
    response = client.post(address, {"key": "k", "hours": 1, "minutes": 0, **data})
    assert response.status_code == 422
    return response.content.decode()


def test_deceased_holders_card_cannot_be_used(town: Town) -> None:
    posting_count = Posting.objects.count()
    wang = town.world.wang
    for action in ("donate", "redeem", "gift", "grant"):
        extra_fields = {"to": wang.name, "relation": "spouse"} if action == "gift" else {}
        address = reverse("timebank:use_desk", args=[town.world.li.uuid, action])
        desk_page = _post_refused_form(town.desk, address, extra_fields)
        assert "卡不能继续使用" in desk_page, action

        extra_fields = {"to": str(town.card.account), "relation": "spouse"} if action == "gift" else {}
        phone_page = _post_refused_form(town.phone, reverse("timebank:use", args=[action]), extra_fields)
        assert "卡不能继续使用" in phone_page, action

    request_page = _post_refused_form(town.phone, reverse("timebank:mine"), {"side": "ask", "service": "visit"})
    assert "已不在此居住" in request_page

    page = town.desk.get(reverse("timebank:account", args=[town.world.li.uuid])).content.decode()
    assert "代持卡人办理" not in page
    assert "卡不能继续使用" in town.phone.get(reverse("timebank:mine")).content.decode()
    assert Posting.objects.count() == posting_count
    assert Application.objects.count() == 0
    assert town.balance() == 120


def test_deceased_holder_cannot_receive_hours_or_be_scheduled(town: Town) -> None:
    world = town.world  # noqa: F811
    with pytest.raises(Refusal, match="对方已不在此居住"):
        applications.create_card_application(
            person=world.wang, kind="gift", minutes=30, to=world.li, relation="spouse", by=world.worker, now=DIED
        )

    fields = {"day": f"{DESK_HEARS:%Y-%m-%d}", "starts": "09:00", "ends": "10:00", "service": "visit", "key": "p"}
    helper_by_number = {"helper": str(town.card.account), "served": world.wang.name}
    helper_by_name_without_recipient = {"helper": world.li.name}
    for people_fields in (helper_by_number, helper_by_name_without_recipient):
        response = town.desk.post(reverse("timebank:plan"), fields | people_fields)
        assert response.status_code == 422
        assert "档案显示“李志强”已" in response.content.decode()
        assert people_fields["helper"] in response.content.decode(), "what was typed stays"


def test_a_slip_of_a_day_after_his_death_does_not_count(town: Town) -> None:
    """A slip is the signed paper record of a session of help, which a worker types in afterwards."""
    planned_from = town.help_before_desk_hears.planned_from

    assert planned_from

    times = {"day": f"{planned_from:%Y-%m-%d}", "starts": "12:00", "ends": "13:00", "do": "given", "signed": "yes"}
    url = reverse("timebank:help", args=[town.help_before_desk_hears.uuid])
    page = _post_refused_form(town.desk, url, times)
    assert "此后的服务不能登记" in page

    states = dict(Help.objects.values_list("pk", "state"))
    assert states[town.unapproved_help.pk] == "confirmed"
    assert states[town.help_before_desk_hears.pk] == "planned"
    assert states[town.help_after_desk_hears.pk] == "dropped", "what was still ahead is dropped"
    assert town.balance() == 120


def test_what_he_earned_is_credited_and_goes_to_his_family(town: Town) -> None:
    world = town.world  # noqa: F811

    assert "1 张卡的持卡人已迁出或去世" in town.desk.get(reverse("timebank:desk")).content.decode()
    assert world.li.name in town.desk.get(reverse("timebank:find"), {"view": "to_close"}).content.decode()

    close_url = reverse("timebank:use_desk", args=[world.li.uuid, "close"])
    close_response = town.desk.post(close_url, {"key": "c", "to": world.wang.name, "relation": "spouse"})
    assert close_response.status_code == 302

    # The card cannot be closed while his last help waits for approval.
    application_url = reverse("timebank:application", args=[Application.objects.get().uuid])
    colleague = signed_in("gh-colleague", "worker", world.gh)
    early_response = colleague.post(application_url, {"do": "agree"})
    assert early_response.status_code == 422
    assert "还有 1 次服务待确认或审核" in early_response.content.decode()
    assert town.balance() == 120

    claims.approve_help(row=town.unapproved_help, by=create_third_worker(world), now=DIED)
    assert town.balance() == 180

    response = colleague.post(application_url, {"do": "agree"})
    assert response.status_code == 302

    heir_card = Holder.objects.get(person=world.wang)
    assert town.balance() == 0
    assert Account.objects.get(pk=heir_card.account).posted == 180
    assert Account.objects.get(pk=ledger_store.POOL).posted == 0
    assert world.li.name not in town.desk.get(reverse("timebank:find"), {"view": "to_close"}).content.decode()

    # The closed card cannot be opened again.
    account_url = reverse("timebank:account", args=[world.li.uuid])
    page = town.desk.get(account_url)
    assert "已注销" in page.content.decode()
    assert "恢复使用" not in page.content.decode()

    thaw_page = _post_refused_form(town.desk, account_url, {"do": "thaw"})
    assert "卡不能继续使用" in thaw_page
    assert not list_findings()


def test_deceased_holders_card_can_still_be_viewed_and_printed(town: Town) -> None:
    li = town.world.li

    for name in ("account", "account_pdf", "card_pdf"):
        assert town.desk.get(reverse(f"timebank:{name}", args=[li.uuid])).status_code == 200, name
    assert town.phone.get(reverse("timebank:mine_pdf")).status_code == 200

    card_url = reverse("timebank:card_door", args=[town.card.account])
    assert town.desk.get(card_url).url == reverse("timebank:account", args=[li.uuid])  # type: ignore[attr-defined]
    assert Client().get(card_url, follow=True).status_code == 200

    search_response = town.desk.get(reverse("timebank:find"), {"q": li.name})
    assert search_response.url == reverse("timebank:account", args=[li.uuid])  # type: ignore[attr-defined]


def test_heir_who_has_left_gets_nothing(town: Town) -> None:
    Person.objects.filter(pk=town.world.wang.pk).update(left_on=DIED.date())
    town.world.wang.refresh_from_db()
    with pytest.raises(Refusal, match="对方已不在此居住"):
        applications.create_card_application(
            person=town.world.li,
            kind="close",
            minutes=0,
            to=town.world.wang,
            relation="spouse",
            by=town.world.worker,
            now=DIED,
        )

    claims.approve_help(row=town.unapproved_help, by=create_third_worker(town.world), now=DIED)

    heir_and_pool_minutes = account_closure.close_time_bank_card(row=town.card, by=town.world.worker, now=DIED)
    assert heir_and_pool_minutes == (0, 180)
