"""The care pages without scripts: the whole workflow, and what a former helper no longer sees.

`world.wang` is 王桂芳, who lives at 3 幢 201 and has the telephone 00000001001. `world.li` is her neighbour 李志强.
"""

from __future__ import annotations

from datetime import date, timedelta

import pytest
from django.http import HttpResponse
from django.test import Client
from django.urls import reverse
from django.utils import timezone

from mulin.apps.care import paper
from mulin.apps.care.actions import existing_pairs, follow_ups, pair_ending
from mulin.apps.care.actions.visits import plan_visit
from mulin.apps.care.models import Pair
from mulin.apps.care.queries.my_care import derive_door_code
from mulin.core.access.models import Login, Look
from mulin.core.people.models import Departure
from mulin.core.places.models import Place
from tests.apps.care.town import enlist_as_helper, pair_everybody, record_need, sign_in_by_card
from tests.browsers import signed_in
from tests.queries import no_query_per_row
from tests.staff_pages import read_offered_actions
from tests.world import World, build_world

pytestmark = pytest.mark.django_db


@pytest.fixture
def world() -> World:
    return build_world()


def read_page(client: Client, path: str) -> str:
    response = client.get(path)
    assert response.status_code == 200, path
    return response.content.decode()


def plan_visit_for_tomorrow(pair: Pair, world: World) -> None:
    now = timezone.now()
    plan_visit(pair=pair, starts_at=now + timedelta(days=1), minutes=60, service="company", by=world.worker, now=now)


def test_assessment_enlisting_and_pairing_work_through_the_pages(world: World) -> None:
    desk = signed_in("gh-worker", "worker", world.gh)
    wang_url, li_url = (reverse("care:person", args=[resident.uuid]) for resident in (world.wang, world.li))
    assessment_data = {
        "needs": ["company", "errands"],
        "risk": 4,
        "every": 7,
        "expires_on": date(2099, 1, 1),
        "tips": ["ears"],
    }

    # Two things are wrong: an assessment lasts at most a year, and her consent ("agreed") is missing.
    response = desk.post(f"{wang_url}assess/", assessment_data)
    assert response.status_code == 422

    today = desk.get(wang_url).context["today"]
    assessment_data |= {"expires_on": today + timedelta(days=365), "agreed": "on"}
    response = desk.post(f"{wang_url}assess/", assessment_data)
    assert response.status_code == 302

    offer = {"kind": "party", "capacity": 1, "skills": ["company"], "trained_until": date(2098, 1, 1)}
    response = desk.post(f"{li_url}enlist/", offer)
    assert response.status_code == 302

    # The worker has a pair proposed, and adopts it.
    run_response = desk.post(reverse("care:runs"), {"place": "GH"})
    page = read_page(desk, run_response.url)
    assert "王桂芳" in page
    assert "可满足的需求：陪伴聊天；暂不能满足：买菜买药" in page

    response = desk.post(run_response.url, {"do": "adopt"})
    assert response.url.endswith("?show=asked")

    # The helper learns who it is only when both have agreed.
    pair = Pair.objects.get()
    helper = sign_in_by_card(world.li)
    home = sign_in_by_card(world.wang)
    page_before = read_page(helper, "/help/")
    assert "王桂芳" not in page_before
    assert "陪伴聊天" in page_before
    for client in (helper, home):
        response = client.post(reverse("care:act", args=[pair.uuid]), {"do": "yes"})
        assert response.status_code == 302

    page_after = read_page(helper, "/help/")
    for expected_text in ("王桂芳", "3 幢 201", "00000001001", "耳朵背"):
        assert expected_text in page_after
    assert "李志强" in read_page(home, "/help/")

    logged_viewers = Look.objects.filter(subject=world.wang.uuid, field="care").values_list("viewer", flat=True)
    assert f"login:{world.li.login.uuid}" in logged_viewers


@pytest.mark.parametrize("trained_until", [date(2026, 6, 1), date(2099, 12, 31)], ids=["lapsed", "trained"])
def test_former_helper_loses_access_at_once(world: World, trained_until: date) -> None:
    record_need(world.wang, world.worker)
    enlist_as_helper(world.li, world.worker, trained_until=trained_until)
    (pair,) = pair_everybody(world)
    helper = sign_in_by_card(world.li)
    door_code_url = reverse("care:here", args=[derive_door_code(world.wang)])

    assert "王桂芳" in read_page(helper, door_code_url)

    desk = signed_in("gh-worker", "worker", world.gh)
    response = desk.post(reverse("care:leave", args=[world.li.uuid]))
    assert "李志强退出，暂无人接替" in read_page(desk, response.url)
    assert "王桂芳" not in read_page(helper, "/help/")
    for path in (door_code_url, reverse("care:plan", args=[pair.uuid])):
        assert helper.get(path).status_code == 404

    response = helper.post(reverse("care:act", args=[pair.uuid]), {"do": "stop"})
    assert response.status_code == 404


def test_letters_slip_and_door_card_are_pdfs(world: World) -> None:
    record_need(world.wang, world.worker)
    enlist_as_helper(world.li, world.worker)
    (pair,) = pair_everybody(world)
    desk = signed_in("gh-worker", "worker", world.gh)
    for name, subject in (("letters", pair), ("slip", pair), ("door", world.wang)):
        response = desk.get(reverse(f"care:{name}", args=[subject.uuid]))
        assert response.content.startswith(b"%PDF-"), name


def test_pages_send_no_query_per_row(world: World) -> None:
    record_need(world.wang, world.worker)
    enlist_as_helper(world.li, world.worker)
    (pair,) = pair_everybody(world)
    desk = signed_in("gh-worker", "worker", world.gh)
    helper = sign_in_by_card(world.li)
    pages = [
        (desk, reverse("care:desk")),
        (desk, reverse("care:pair", args=[pair.uuid])),
        (desk, reverse("care:person", args=[world.wang.uuid])),
        (desk, reverse("care:run", args=[pair.run.uuid])),
        (helper, "/help/"),
    ]
    for client, path in pages:
        client.get(path)
        with no_query_per_row():
            assert client.get(path).status_code == 200


@pytest.mark.parametrize("died", [False, True], ids=["moved_away", "died"])
def test_helper_no_longer_sees_a_resident_who_has_moved_away_or_died(world: World, *, died: bool) -> None:
    record_need(world.wang, world.worker)
    enlist_as_helper(world.li, world.worker)
    (pair,) = pair_everybody(world)
    helper_client = sign_in_by_card(world.li)

    assert world.wang.name in helper_client.get("/help/").content.decode()

    desk = signed_in("gh-worker", "worker", world.gh)
    desk.post(f"/desk/people/{world.wang.uuid}/left/", {"on": "2026-03-02", "died": died})
    assert Departure.objects.get(person=world.wang).died is died

    pair.refresh_from_db()
    assert pair.state == "ended"
    assert world.wang.name not in helper_client.get("/help/").content.decode()


@pytest.mark.parametrize(("private_hosts", "has_code"), [([], True), (["testserver"], False)])
def test_helper_is_told_to_scan_the_door_card_only_if_it_has_a_code(
    world: World, pair: Pair, settings, monkeypatch, private_hosts: list[str], *, has_code: bool
) -> None:
    settings.MULIN_PRIVATE_HOSTS = private_hosts
    settings.MULIN_PUBLIC_ORIGIN = ""
    monkeypatch.setattr(paper, "render_pdf_response", lambda *parts, **_options: HttpResponse(repr(parts)))

    card = read_page(signed_in("gh-worker", "worker", world.gh), reverse("care:door", args=[world.wang.uuid]))

    assert ("扫下方二维码" in card) is has_code
    assert ("到达和离开时，请打电话告知社区" in card) is not has_code
    assert "请贴在屋内，不要贴在门外" in card


def test_door_card_does_not_pass_the_hotline_off_as_the_duty_telephone(world: World, settings, monkeypatch) -> None:
    settings.MULIN_PRIVATE_HOSTS = ["testserver"]
    settings.MULIN_PUBLIC_ORIGIN = ""
    monkeypatch.setattr(paper, "render_pdf_response", lambda *parts, **_options: HttpResponse(repr(parts)))
    record_need(world.wang, world.worker)
    Place.objects.update(phone="")

    card = read_page(signed_in("gh-worker", "worker", world.gh), reverse("care:door", args=[world.wang.uuid]))

    assert "('政务服务热线', '12345')" in card
    assert "社区值班" not in card
    assert "请打电话告知社区" not in card


def test_week_page_asks_for_a_tick_and_offers_slips_once_a_visit_is_planned(world: World, pair: Pair) -> None:
    desk = signed_in("gh-worker", "worker", world.gh)
    week_url = reverse("care:week")

    unticked_page = desk.post(week_url, follow=True).text
    assert "未选择记录" in unticked_page
    assert "打印走访回条" not in unticked_page

    plan_visit_for_tomorrow(pair, world)
    assert "打印走访回条" in read_page(desk, week_url)


def test_deleting_a_pair_is_not_offered_once_it_has_a_follow_up(world: World) -> None:
    entered = existing_pairs.ExistingPair(helper=world.li, person=world.wang, consent_wording="同意登记")
    pair = existing_pairs.record_existing_pair(pair=entered, by=world.worker, now=timezone.now())
    worker = signed_in("gh-worker", "worker", world.gh)
    url = reverse("care:pair", args=[pair.uuid])
    assert "delete" in read_offered_actions(worker.get(url).text)

    follow_ups.create_follow_up("nobody", pair, timezone.now())

    assert "delete" not in read_offered_actions(worker.get(url).text)


def test_pairing_again_is_not_offered_to_one_of_the_two(world: World) -> None:
    yesterday = timezone.now() - timedelta(days=1)
    entered = existing_pairs.ExistingPair(helper=world.li, person=world.wang, consent_wording="同意登记")
    pair = existing_pairs.record_existing_pair(pair=entered, by=world.worker, now=yesterday)
    pair_ending.end_pair(pair=pair, side="home", by=world.worker, now=yesterday)
    worker = signed_in("gh-worker", "worker", world.gh)
    url = reverse("care:pair", args=[pair.uuid])
    assert "allow" in read_offered_actions(worker.get(url).text)

    Login.objects.filter(username="gh-worker").update(resident=world.li)

    assert "allow" not in read_offered_actions(worker.get(url).text)
