"""The records of the time bank offer each step to whoever may take it.

The `card` fixture is the time bank card of `world.li`, with a balance of 120 minutes. `create_planned_help` and
`create_confirmed_help` make a visit by him to 王桂芳.
"""

from __future__ import annotations

import pytest
from django.test import Client
from django.urls import reverse
from django.utils import timezone

from mulin import canon
from mulin.apps.timebank.actions.accounts import get_actor_ledger_id
from mulin.apps.timebank.actions.applications import create_card_application
from mulin.apps.timebank.actions.corrections import correct_help_times
from mulin.apps.timebank.actions.past_help import PastHelp, record_past_help
from mulin.apps.timebank.models import Account, Clearing, Help, Holder, Proof
from mulin.core.access.models import Login
from mulin.core.gate import SYSTEM
from mulin.core.groups import actions as groups
from mulin.core.groups.models import Membership
from tests.apps.care.town import sign_in_by_card
from tests.apps.timebank.test_earning import create_confirmed_help, create_planned_help
from tests.browsers import signed_in
from tests.browsing import Page
from tests.staff_pages import read_filled_button, read_offered_actions
from tests.world import World, later

pytestmark = pytest.mark.django_db


@pytest.fixture(autouse=True)
def _days_later(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(timezone, "now", lambda: later(days=3))


def read_next_step(client: Client, address: str) -> str:
    button = read_filled_button(client.get(address).text)
    if button is None:
        return ""
    label, _address = button
    return label


def test_a_signed_slip_is_approved_by_a_colleague_and_not_by_who_recorded_it(world: World) -> None:
    """A POST names its action in `do`. A GET with `do=next` opens the form of whichever step is next.

    If the viewer may not take that step, it redirects to the record. `signed` says that the recipient signed a paper
    slip, which confirms the help, so that the next step is the approval.
    """
    address = reverse("timebank:help", args=[create_planned_help(world).uuid])
    worker = signed_in("gh-worker", "worker", world.gh)
    colleague = signed_in("gh-colleague", "worker", world.gh)
    times = worker.get(address, {"do": "next"}).context["form"].initial

    response = worker.post(address, {"do": "given", "signed": "yes", **times})

    assert response.status_code == 302
    assert read_next_step(worker, address) == ""
    assert read_next_step(colleague, address) == "审核通过"
    assert worker.get(address, {"do": "next"}).url == address
    assert 'name="do" value="approve"' in colleague.get(address, {"do": "next"}).text

    # The form is posted to the address that it was opened at. The posted `do` takes precedence over the query's.
    colleague.post(f"{address}?do=next", {"do": "approve"})
    assert Help.objects.get().state == "credited"


def test_help_entered_afterwards_shows_no_offer_in_its_history(world: World) -> None:
    past = PastHelp(
        service="activity", helpers=[world.li], began=later(hours=1), ended=later(hours=2), place_path=world.gh.path
    )
    [help_session] = record_past_help(past=past, by=world.worker, now=later(days=1))
    worker = signed_in("gh-worker", "worker", world.gh)

    page = worker.get(reverse("timebank:help", args=[help_session.uuid])).text

    assert "服务结束" in page
    assert "志愿报名" not in page


def test_help_entered_afterwards_leads_to_the_tab_that_lists_it(world: World) -> None:
    worker = signed_in("gh-worker", "worker", world.gh)
    times = {"day": "2026-03-03", "began": "09:00", "ended": "10:00"}
    fields = {"do": "past", "key": "k", "helpers": "李志强", "service": "activity", **times}

    response = worker.post("/desk/hours/", fields, follow=True)

    assert len(response.context["page"]) == 1


def test_corrections_are_not_offered_to_the_approver(world: World, card: Holder) -> None:
    address = reverse("timebank:help", args=[Help.objects.get().uuid])
    approver_page = signed_in("gh-colleague", "worker", world.gh).get(address).text
    recorder_page = signed_in("gh-worker", "worker", world.gh).get(address).text

    for link in ("?do=correct", "?do=people"):
        assert link not in approver_page
        assert link in recorder_page


def test_a_reversed_approval_leaves_the_history(world: World, card: Holder) -> None:
    visit = Help.objects.get()
    correct_help_times(row=visit, began=visit.began, ended=later(days=1, hours=1), by=world.worker, now=later(days=3))

    response = signed_in("gh-worker", "worker", world.gh).get(reverse("timebank:help", args=[visit.uuid]))

    assert [item.title for item in response.context["history"]()] == ["服务结束 · 3月5日补记", "安排服务"]


def test_the_list_follows_its_search(world: World) -> None:
    create_confirmed_help(world)
    worker = signed_in("gh-worker", "worker", world.gh)

    assert len(worker.get("/desk/hours/", {"q": "王桂芳"}).context["page"]) == 1
    assert len(worker.get("/desk/hours/", {"q": "孙"}).context["page"]) == 0


def test_a_donation_is_reversed_and_a_lost_card_replaced_once(world: World, card: Holder) -> None:
    worker = signed_in("gh-worker", "worker", world.gh)
    address = reverse("timebank:account", args=[world.li.uuid])
    worker.post(f"{address}donate/", {"key": "k", "hours": 1, "minutes": 0})
    line = worker.get(address).context["card"].lines[0]  # the newest line, which is the donation
    colleague = signed_in("office-1", "office", world.street)

    assert "捐给公益时间池" in colleague.get(address, {"do": "undo", "line": line.reversible_number}).text

    reversal = colleague.post(address, {"undo": line.reversible_number})
    assert reversal.status_code == 302
    assert Account.objects.get(pk=card.account).posted == 120  # the donated hour is back

    for _press in range(2):
        response = worker.post(address, {"lost": card.number})
        assert response.status_code == 302
    assert [lost.number for lost in card.lost.all()] == [card.number]


def test_the_counter_certifies_last_years_hours(world: World, card: Holder, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(timezone, "now", lambda: later(days=310))  # 6 January 2027
    worker = signed_in("gh-worker", "worker", world.gh)
    address = reverse("timebank:account", args=[world.li.uuid])

    assert "2027 年暂无已入账的时长" in worker.post(address, {"do": "certify"}).text
    assert 'value="2026"' in worker.get(address, {"do": "certify"}).text

    worker.post(address, {"do": "certify", "year": "2026"})
    proof = Proof.objects.get()
    assert (str(proof.first_on), str(proof.last_on), proof.minutes) == ("2026-01-01", "2026-12-31", 120)


def test_a_certificate_of_reversed_hours_is_marked_and_not_printed(world: World, card: Holder) -> None:
    worker = signed_in("gh-worker", "worker", world.gh)
    address = reverse("timebank:account", args=[world.li.uuid])
    worker.post(address, {"do": "certify"})
    pdf_address = reverse("timebank:proof_pdf", args=[Proof.objects.get().uuid])

    assert "已作废" not in worker.get(address).text
    assert worker.get(pdf_address)["Content-Type"] == "application/pdf"

    visit = Help.objects.get()
    correct_help_times(row=visit, began=visit.began, ended=later(days=1, hours=1), by=world.worker, now=later(days=3))

    assert "已作废" in worker.get(address).text
    assert "记录此后有更正" in worker.get(pdf_address, follow=True).text


def test_a_member_joins_and_leaves_a_team(world: World) -> None:
    team = groups.create_group(key="GH:team", kind="team", name="义工队", place=world.gh, by=SYSTEM, now=later())
    worker = signed_in("gh-worker", "secretary", world.gh)
    address = reverse("timebank:team", args=[team.uuid])

    joined = worker.post(address, {"name": "王桂芳"})
    assert joined.status_code == 302
    assert len(worker.get(address).context["page"]) == 1

    left = worker.post(address, {"leave": world.wang.uuid})
    assert left.status_code == 302
    assert not Membership.objects.filter(group=team, ends_on=None).exists()


def test_a_settlement_is_offered_to_the_office_once_both_communities_signed(world: World) -> None:
    settlement = Clearing.objects.create(
        lines=canon.to_canonical_json({"BG/GH/": 90, "BG/YX/": -90}), drawn_by="a", drawn_at=later()
    )
    # A settlement starts with one empty signature for each community, which signing fills in.
    for place in (world.gh, world.yx):
        settlement.signatures.create(place=place)

    address = reverse("timebank:clearing", args=[settlement.uuid])
    office = signed_in("office-1", "office", world.street)
    city = signed_in("gh-worker", "worker", world.gh)
    village = signed_in("yx-worker", "worker", world.yx)

    assert read_next_step(city, address) == "核对签字"
    assert read_next_step(office, address) == ""

    signed_for_the_village = city.post(address, {"do": "sign", "path": "BG/YX/"})
    assert signed_for_the_village.status_code == 422

    discarded_by_the_city = city.post(address, {"do": "discard"})
    assert discarded_by_the_city.status_code == 404

    city.post(address, {"do": "sign", "path": "BG/GH/"})
    village.post(reverse("timebank:clearings"), {"do": "sign", "row": settlement.uuid, "path": "BG/YX/"})
    assert read_next_step(city, address) == ""
    assert read_next_step(office, address) == "结清"


def test_a_worker_is_not_offered_to_reject_their_own_help(world: World) -> None:
    address = reverse("timebank:help", args=[create_confirmed_help(world).uuid])
    colleague = signed_in("gh-colleague", "worker", world.gh)
    assert "refuse" in read_offered_actions(colleague.get(address).text)

    Login.objects.filter(username="gh-colleague").update(resident=world.li)

    assert "refuse" not in read_offered_actions(colleague.get(address).text)


def test_repaying_is_not_offered_while_the_balance_is_on_hold(world: World, card: Holder) -> None:
    address = reverse("timebank:account", args=[world.li.uuid])
    worker = signed_in("gh-worker", "worker", world.gh)
    account = Account.objects.filter(pk=card.account)
    account.update(owed=30)
    assert "repay" in read_offered_actions(worker.get(address).text)

    account.update(held_out=120)

    assert "repay" not in read_offered_actions(worker.get(address).text)


def test_objecting_is_not_offered_to_who_signed_for_the_other_community(world: World) -> None:
    settlement = Clearing.objects.create(
        lines=canon.to_canonical_json({"BG/GH/": 90, "BG/YX/": -90}), drawn_by="a", drawn_at=later()
    )
    for place in (world.gh, world.yx):
        settlement.signatures.create(place=place)
    address = reverse("timebank:clearing", args=[settlement.uuid])
    city = signed_in("gh-worker", "worker", world.gh)
    assert "object" in read_offered_actions(city.get(address).text)

    settlement.signatures.filter(place=world.yx).update(signed_by=get_actor_ledger_id(world.worker), signed_at=later())

    assert "object" not in read_offered_actions(city.get(address).text)


def test_whoever_entered_a_donation_is_told_to_leave_its_reversal_to_a_colleague(world: World, card: Holder) -> None:
    worker = signed_in("gh-worker", "worker", world.gh)
    address = reverse("timebank:account", args=[world.li.uuid])
    worker.post(f"{address}donate/", {"key": "k", "hours": 1, "minutes": 0})

    page = Page(worker, address).follow("冲正")

    assert "该记录由您登记，请交由其他同事更正。" in page.text
    assert not page.main.xpath('.//button[normalize-space()="冲正"]')


def test_an_application_that_the_pool_cannot_pay_says_so_and_can_only_be_declined(world: World) -> None:
    application = create_card_application(person=world.wang, kind="grant", minutes=60, by=world.worker, now=later())

    office = signed_in("office-1", "office", world.street)

    page = office.get(reverse("timebank:application", args=[application.uuid]))
    bulk_page = office.get(reverse("timebank:applications"), {"do": "agree", "id": application.uuid})

    assert "公益时间池余额不足，仅剩 0 分钟。" in page.text
    assert read_offered_actions(page.text) & {"agree", "decline"} == {"decline"}
    assert "王桂芳：公益时间池余额不足" in bulk_page.text


def test_a_resident_is_offered_a_certificate_only_for_a_year_with_hours(world: World, card: Holder) -> None:
    page = sign_in_by_card(world.li).get(reverse("timebank:mine")).text

    assert "开具今年的时长证明" in page
    assert "开具去年的证明" not in page


def test_a_kind_of_work_that_the_list_lacks_is_typed_and_credited(world: World) -> None:
    worker = signed_in("gh-worker", "worker", world.gh)
    times = {"day": later(days=1).date(), "began": "08:00", "ended": "10:00"}
    typed = {"do": "past", "key": "k", "helpers": "李志强", "service": "other", "work": "河道巡查", **times}
    assert worker.post(reverse("timebank:desk"), typed).status_code == 302

    address = reverse("timebank:help", args=[Help.objects.get().uuid])
    colleague = signed_in("gh-colleague", "worker", world.gh)
    assert "河道巡查" in colleague.get(address).text
    Page(colleague, f"{address}?do=next").send()
    assert list(Help.objects.values_list("state", "minutes")) == [("credited", 120)]


def test_the_sheet_keeps_the_words_of_a_kind_that_the_list_lacks(world: World) -> None:
    row = {"helper-1": "李志强", "day-1": later(days=1).date(), "hours-1": "2", "service-1": "防汛值守"}
    page = Page(signed_in("gh-worker", "worker", world.gh), f"{reverse('timebank:desk')}?do=sheet")
    page.send(**row)
    assert list(Help.objects.values_list("service", "work")) == [("other", "防汛值守")]
