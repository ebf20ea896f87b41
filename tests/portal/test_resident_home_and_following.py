"""A resident's home page, and following matters and meetings."""

from __future__ import annotations

from datetime import timedelta

import pytest
from django.core.cache import cache
from django.http import Http404
from django.test import Client
from django.urls import reverse
from django.utils import timezone

from mulin.apps.nearby.models import Errand
from mulin.apps.timebank.actions import helping
from mulin.apps.timebank.models import Help
from mulin.apps.voice.actions import intake, matter_merging, matters, unit_actions
from mulin.apps.voice.actions.intake import Speaker
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM, Grant, Viewer
from mulin.core.meetings import actions as meetings
from mulin.core.notifications import following
from mulin.core.notifications.models import Follow
from mulin.core.people import personal_data
from mulin.core.records.models import Thread
from tests.apps.care.town import (
    add_neighbour,
    complete_visit,
    enlist_as_helper,
    pair_everybody,
    read_pending_news,
    record_need,
    sign_in_by_card,
)
from tests.browsers import signed_in
from tests.street_map import add_map_facility
from tests.world import NOON, World, build_world, later

CALLER = Viewer(ref="login:secretary", grants=(Grant("meeting.call", "BG/GH/"),))


@pytest.fixture
def world(db: None, monkeypatch: pytest.MonkeyPatch) -> World:
    cache.clear()
    monkeypatch.setattr(timezone, "now", lambda: NOON)
    return build_world()


def read_main(client: Client, name: str, *args: str, **query: str) -> str:
    """Open a named page and return its HTML from `<main` on, the footer included."""
    response = client.get(reverse(name, args=args), query)
    assert response.status_code == 200

    _header, _tag, main = response.content.decode().partition("<main")
    return main


def create_matter(world: World, title: str) -> str:
    slip = intake.record_voice(
        by=world.worker, now=NOON, words="灯不亮", channel="counter", place=world.door, speaker=Speaker(person=world.li)
    )
    facts = {"title": title, "description": "三楼", "category": "shared", "klass": "ordinary"}
    matters.open_matter(number=slip.voice.thread.number, ask=world.property, by=world.worker, now=NOON, **facts)
    return slip.voice.thread.number


def create_meeting(world: World, title: str) -> str:
    talk = meetings.create_meeting(
        procedure="talk", title=title, place=world.gh, convenor=world.committee, by=CALLER, now=NOON
    )
    meetings.call_meeting(number=talk.thread.number, starts_at=later(days=9), room="二楼", by=CALLER, now=NOON)
    return talk.thread.number


def test_home_page_of_a_signed_in_resident_shows_her_community(world: World) -> None:
    create_meeting(world, "停车怎么停")
    home_page = read_main(sign_in_by_card(world.wang), "home")

    assert "停车怎么停" in home_page
    assert 'id="which"' not in home_page
    assert 'id="which"' in read_main(Client(), "home")

    outsider = sign_in_by_card(add_neighbour(world, "邻村的", community="YX"))
    assert "停车怎么停" not in read_main(outsider, "home")


def test_my_page_offers_sign_in_only_to_visitors(world: World) -> None:
    assert "用邻里卡或账号登录" in read_main(Client(), "mine")

    own_page = read_main(sign_in_by_card(world.wang), "mine")
    assert "登录</div>" not in own_page
    assert own_page.index("我的这一年") < own_page.index("谁看过我的资料") < own_page.index("我的账号")


def test_hours_and_papers_are_listed_with_the_residents_own_community_first(world: World) -> None:
    add_map_facility("canteen", "银杏食堂", east=1, place_path="BG/YX/", hours="Mo-Su 10:45-12:30")
    add_map_facility("canteen", "桂花食堂", east=2)
    add_map_facility("canteen", "关了的食堂", east=3, ends_on=to_local_date(NOON) - timedelta(days=1))
    for path, papers in (("BG/GH/", "身份证"), ("BG/GH/", "身份证"), ("BG/YX/", "户口簿")):
        counter = add_map_facility("service", "窗口", east=4, place_path=path)
        Errand.objects.create(facility=counter, name="办居住证", papers=papers)

    hours_page = read_main(Client(), "nearby:everyday", need="canteen", community="YX")

    # For YX its own canteen comes first, with its hours and, as it is noon, "open now". That of GH follows.
    assert hours_page.index("10:45") < hours_page.index("开放中") < hours_page.index("桂花食堂")
    assert "关了的食堂" not in hours_page

    errands_page = read_main(sign_in_by_card(world.wang), "nearby:everyday")
    # Counters that ask for the same papers for an errand share one entry. 王桂芳 lives in GH, so its papers come first.
    assert errands_page.count("身份证") == 1
    assert errands_page.index("身份证") < errands_page.index("户口簿")


def test_resident_sees_her_helper_and_the_helper_sees_his_visit(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    record_need(world.wang, world.worker)
    enlist_as_helper(world.li, world.worker)
    pair = pair_everybody(world)[0]
    # The outcome "thing" says that the resident has something for the community to do, which a worker must follow up.
    visit = complete_visit(pair, world.worker, outcome="thing")
    monkeypatch.setattr(timezone, "now", lambda: later(days=2))
    resident = sign_in_by_card(world.wang)

    assert "李志强" in read_main(resident, "care:near")
    assert "李志强" not in read_main(Client(), "care:near", community="GH")
    assert "我的走访" not in read_main(resident, "care:mine")

    helper_page = read_main(sign_in_by_card(world.li), "care:mine")
    # The helper sees the visit, whose time waits to be verified (待核实), and that a worker will follow it up.
    assert visit.minutes > 0
    assert helper_page.index("我的走访") < helper_page.index("待核实") < helper_page.index("社工会尽快了解")


def test_follower_is_notified_after_a_merge_and_can_unfollow(world: World) -> None:
    first = create_matter(world, "楼道灯")
    second = create_matter(world, "三楼的灯")
    resident = sign_in_by_card(world.wang)
    address = reverse("voice:thread", args=[second])

    anonymous_response = Client().post(address, {"do": "follow"})
    assert anonymous_response.status_code == 404

    for _press in range(2):
        response = resident.post(address, {"do": "follow"})
        assert response.status_code == 302

    matter_merging.merge_matters(number=second, into=first, reason="同一盏", by=world.worker, now=NOON)
    unit_actions.make_commitment(number=first, what="换灯泡", due=to_local_date(later(days=2)), by=world.unit, now=NOON)
    assert read_pending_news(world.wang).count("换灯泡") == 1
    above_notifications, _heading, _notifications = read_main(resident, "notifications:mine").partition("我的通知")
    assert "三楼的灯" in above_notifications
    assert "桂花新村社区</span>" in read_main(Client(), "voice:matters")

    resident.post(reverse("voice:thread", args=[first]), {"do": "unfollow"})
    assert not Follow.objects.exists()

    repeated = resident.post(reverse("voice:thread", args=[first]), {"do": "unfollow"}, follow=True)
    assert "王桂芳没有关注此事，无需取消。" in repeated.text


def test_worker_follows_for_a_resident_and_erasure_ends_it(world: World) -> None:
    number = create_matter(world, "楼道灯")
    worker = signed_in("gh-worker", "worker", world.gh)
    address = reverse("voice:thread", args=[number])

    for_nobody = worker.post(address, {"do": "follow", "who": "没有这个人"})
    assert for_nobody.status_code == 422

    for_wang = worker.post(address, {"do": "follow", "who": "王桂芳 3-201"})
    assert for_wang.status_code == 302
    assert Follow.objects.get().person == world.wang

    with pytest.raises(Http404):
        following.follow_thread(thread=Thread.objects.get(number=number), person=world.li, by=world.stranger, now=NOON)

    store = personal_data.find_personal_data_store("notifications")
    assert store is not None
    assert number in repr(list(store.lines(world.wang)))

    store.erase(world.wang, SYSTEM, NOON)
    assert not Follow.objects.exists()


def test_resident_who_signed_up_is_not_offered_to_send_apologies(world: World) -> None:
    number = create_meeting(world, "停车怎么停")
    resident = sign_in_by_card(world.wang)
    assert "不能到会，留言" in read_main(resident, "deliberation:meeting", number)

    resident.post(reverse("deliberation:meeting", args=[number]), {"do": "follow"})

    assert "不能到会，留言" not in read_main(resident, "deliberation:meeting", number)


def test_desk_sees_attendees_and_suggestions_and_rescheduling_resets_attendance(world: World) -> None:
    number = create_meeting(world, "停车怎么停")
    resident = sign_in_by_card(world.wang)
    address = reverse("deliberation:meeting", args=[number])
    resident.post(address, {"do": "follow"})  # following a meeting is how 王桂芳 says that she will come
    fields = {"words": "先说电动车", "kind": "idea", "key": "k" * 32}
    guest = sign_in_by_card(add_neighbour(world, "邻村的", community="YX"))

    # `send=item` makes the words a suggestion for the agenda of the meeting in `about`.
    suggestion = guest.post(f"{reverse('voice:say')}?about={number}&send=item", fields)
    assert suggestion.status_code == 302

    secretary = signed_in("gh-worker", "secretary", world.gh)
    desk_page = read_main(secretary, "meetings:keep", number)
    assert desk_page.index("建议新增的议题") < desk_page.index("先说电动车") < desk_page.index("王桂芳")
    assert "先说电动车" in read_main(secretary, "deliberation:room", number)
    assert "先说电动车" not in read_main(Client(), "deliberation:meeting", number)

    meetings.call_meeting(number=number, starts_at=later(days=12), room="二楼", by=CALLER, now=NOON)
    assert "请重新回复是否参加" in read_pending_news(world.wang)
    assert "王桂芳" not in read_main(secretary, "meetings:keep", number)

    meetings.cancel_meeting(number=number, reason="下雪", by=CALLER, now=NOON)
    assert "下雪" in read_pending_news(world.wang)

    too_late = resident.post(address, {"do": "follow"})
    assert too_late.status_code == 422


def test_help_wanted_names_nobody_and_the_offer_goes_where_it_is_wanted(world: World) -> None:
    helping.request_or_offer_help(
        person=world.wang, service="clinic", words="看白内障", is_offer=False, by=world.worker, now=NOON
    )
    outsider = sign_in_by_card(add_neighbour(world, "邻村的", community="YX"))
    address = reverse("timebank:skills")
    skills_page = read_main(outsider, "timebank:skills")

    assert 'value="BG/GH/clinic"' in skills_page
    assert "王桂芳" not in skills_page
    assert "白内障" not in skills_page

    # A repeated offer, and one of a service that nobody wants, add nothing.
    for key in ("BG/GH/clinic", "BG/GH/clinic", "BG/GH/hair"):
        response = outsider.post(address, {"wanted": key}, follow=True)
        assert response.status_code == 200

    offers = Help.objects.filter(state="offered")
    assert list(offers.values_list("place_path", "service")) == [("BG/GH/", "clinic")]
