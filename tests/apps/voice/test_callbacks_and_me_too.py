"""A speaker can be rung up whoever took her down, joins what is there from its own page, and shares her address."""

from __future__ import annotations

from uuid import uuid4

import pytest
from django.test import Client
from django.urls import reverse
from django.utils import timezone

from mulin.apps.voice.actions import intake, linking, unit_actions
from mulin.apps.voice.models import Matter, Voice, VoiceLink
from mulin.apps.voice.queries.similar import find_similar_items
from mulin.apps.voice.queries.similarity_index import build_full_similarity_index, keeper
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.notifications.models import Channel, Notification
from mulin.core.records import checks
from tests.apps.care.town import by_card
from tests.apps.voice.test_matter_workflow import delivered, heard, opened
from tests.browsers import signed_in
from tests.markup import compact_markup
from tests.world import NOON, World

pytestmark = pytest.mark.django_db


def line(world: World, **more: str) -> dict[str, str]:
    day = to_local_date(timezone.now()).isoformat()
    given = {"community": world.gh.path, "heard_on": day, "channel": "phone", "key": uuid4().hex}
    return {**given, "door": "", "name": "", "words": "楼道灯不亮", "phone": "", **more}


def test_who_rings_up_leaves_her_number_and_is_rung_back(world: World) -> None:
    client = signed_in("gh-worker", "worker", world.gh)
    assert client.post("/desk/say/", line(world, phone="晚上打")).status_code == 422
    assert client.post("/desk/say/", line(world, phone="00000007777")).status_code == 302
    nobody = Voice.objects.get()
    assert (nobody.speaker, nobody.telephone) == (None, "00000007777")
    client.post("/desk/say/", line(world, name="新来的小赵", phone="00000008888"))
    new = Voice.objects.latest("pk")
    assert (new.speaker.phone, new.speaker_phone) == ("00000008888", "")  # it stands in her registration
    opened(world, nobody.thread.number)
    unit_actions.accept_matter(number=nobody.thread.number, by=world.unit, now=timezone.now())
    assert {row.way for row in Notification.objects.filter(number=nobody.thread.number)} == {Channel.CALL}


def test_another_number_than_the_registered_one_is_rung_about_these_words(world: World) -> None:
    client = signed_in("gh-worker", "worker", world.gh)
    at_home = {"door": "3-201", "name": world.wang.name}
    client.post("/desk/say/", line(world, **at_home, phone="0000 0001 001"))
    assert Voice.objects.get().speaker_phone == "", "it is the registered one, written otherwise"
    client.post("/desk/say/", line(world, **at_home, phone="00000009999"))
    voice = Voice.objects.latest("pk")
    assert (voice.speaker, voice.telephone) == (world.wang, "00000009999")
    world.wang.refresh_from_db()
    assert world.wang.phone == "00000001001", "what one call says does not change the registration"


def test_a_neighbour_joins_from_the_page_of_the_matter(world: World) -> None:
    number = heard(world).voice.thread.number
    opened(world, number)
    client = Client()
    door = f"/say/?about={number}"
    assert f'href="{door}"' in client.get(f"/t/{number}/").content.decode()
    page = client.get(door).content.decode()
    assert "我也遇到了同样的问题。" in page
    assert f'value="{world.gh.pk}" selected' in page, "she most probably lives there"
    given = {"community": world.gh.pk, "words": "我也遇到了同样的问题。", "kind": "complaint", "key": "too"}
    said = client.post(door, given, follow=True).content.decode()
    client.post(door, given)
    assert f"（{number}）合并办理" in said
    assert Matter.objects.get().voice_count == Voice.objects.filter(state="linked").count() == 2
    assert VoiceLink.objects.latest("pk").reason == linking.SELF_LINK_REASON
    assert list(checks.run_integrity_checks()) == []


def test_a_stranger_is_warned_before_either_me_too_takes_her_say(world: World) -> None:
    number = heard(world, "三楼的楼道灯坏了").voice.thread.number
    opened(world, number, title="三楼的楼道灯不亮")
    keeper.replace_snapshot(build_full_similarity_index(to_local_date(timezone.now())))
    given = {"community": world.gh.pk, "words": "三楼的楼道灯不亮", "kind": "complaint"}
    for key, client, warned in (("stranger", Client(), True), ("card", by_card(world.li), False)):
        assert ("只能关注进展，不能评价" in client.get(f"/say/?about={number}").text) is warned
        page = client.post("/say/", {**given, "key": key}, follow=True).text
        assert ("我也遇到了，合并办理" in page, "只能关注进展，不能评价" in page) == (True, warned)
        voice = Voice.objects.latest("pk")
        client.post(reverse("voice:me_too", args=[voice.thread.number]), {"number": number})
        assert voice.links.get().judges is not warned


def test_what_cannot_join_is_heard_all_the_same(world: World) -> None:
    number = heard(world).voice.thread.number
    opened(world, number)
    given = {"words": "我也遇到了同样的问题。", "kind": "complaint"}
    Client().post(f"/say/?about={number}", {**given, "community": world.yx.pk, "key": "elsewhere"})
    delivered(world, number)
    assert "我也遇到了，一起反映" not in Client().get(f"/t/{number}/").content.decode()
    for key, about in enumerate((number, "GH-2026-999999-9", "%00")):
        Client().post(f"/say/?about={about}", {**given, "community": world.gh.pk, "key": f"k{key}"})
    assert Voice.objects.filter(state="waiting").count() == 4
    assert Matter.objects.get().voice_count == 1


def test_neighbours_behind_one_address_are_all_heard(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("mulin.apps.voice.views.rate_limit.DAILY_LIMIT", 2)
    monkeypatch.setattr("mulin.apps.voice.views.rate_limit.DAILY_LIMIT_PER_IP", 6)
    given = {"community": world.gh.pk, "kind": "complaint"}
    flood = [Client().post("/say/", {**given, "words": "太臭了", "key": f"a{n}"}).status_code for n in range(4)]
    others = [Client().post("/say/", {**given, "words": f"{n} 号楼漏水", "key": f"b{n}"}).status_code for n in range(6)]
    assert flood == [302, 302, 422, 422]
    assert others == [302] * 4 + [422] * 2


def test_merging_and_taking_out_are_chosen_not_typed(world: World) -> None:
    first, second = (heard(world, words).voice.thread.number for words in ("三楼的楼道灯不亮", "楼道灯还是不亮"))
    opened(world, first, title="三楼的楼道灯不亮")
    opened(world, second, title="楼道灯不亮")
    client = signed_in("gh-worker", "worker", world.gh)
    page = client.get(f"/desk/matter/{second}/?do=merge").content.decode()
    assert f'name="into" value="{first}"' in page
    do = f"/desk/matter/{second}/merge/"
    assert client.post(do, {"into": "", "number": "", "reason": "同一盏灯"}).status_code == 422
    assert client.post(do, {"into": first, "number": "", "reason": "同一盏灯"}).status_code == 302
    assert Matter.objects.get(thread__number=first).voice_count == 2
    extra = heard(world, "单元门关不上").voice.thread.number
    linking.link_voice_to_matter(voice=extra, matter=first, by=world.worker, now=timezone.now())
    assert f'name="number" value="{extra}"' in client.get(f"/desk/matter/{first}/?do=unlink").content.decode()
    assert client.post(f"/desk/matter/{first}/unlink/", {"number": extra, "reason": "说的是门"}).status_code == 302
    assert Voice.objects.get(thread__number=extra).state == "waiting"
    page = client.get(f"/desk/matter/{first}/").content.decode()
    assert f'href="/desk/matter/{second}/?do=unmerge">取消合并' in compact_markup(page)
    assert client.post(f"/desk/matter/{second}/unmerge/", {"reason": "是两盏灯"}).status_code == 302
    assert Matter.objects.get(thread__number=first).voice_count == 1


def test_a_flood_of_the_same_words_does_not_hide_the_matter(world: World) -> None:
    number = heard(world, "三楼的楼道灯坏了").voice.thread.number
    opened(world, number, title="三楼的楼道灯不亮")
    for _ in range(120):
        intake.record_voice(by=Viewer(), now=NOON, words="楼道灯不亮", channel="web", place=world.gh, with_slip=False)
    keeper.replace_snapshot(
        build_full_similarity_index(to_local_date(NOON))
    )  # so many are read in the background otherwise
    found = find_similar_items("楼道灯不亮", viewer=Viewer(), path=world.gh.path, now=NOON, public=True)
    assert [one.number for one in found] == [number]
