"""Calling speakers back, joining a matter from its page, and limits for neighbours who share an IP address."""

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
from tests.apps.care.town import sign_in_by_card
from tests.apps.voice.test_matter_workflow import open_sample_matter, promise_and_deliver, record_sample_voice
from tests.browsers import signed_in
from tests.markup import compact_markup
from tests.world import NOON, World

pytestmark = pytest.mark.django_db


def build_intake_fields(world: World, **more: str) -> dict[str, str]:
    day = to_local_date(timezone.now()).isoformat()
    fields = {"community": world.gh.path, "heard_on": day, "channel": "phone", "key": uuid4().hex}
    return {**fields, "door": "", "name": "", "words": "楼道灯不亮", "phone": "", **more}


def test_caller_leaves_a_number_and_is_called_back(world: World) -> None:
    """`speaker.phone` is the number in a resident's record, and `speaker_phone` one left with this voice alone.

    `telephone` is the number to call: `speaker_phone` if there is one, and otherwise the record's.
    """
    client = signed_in("gh-worker", "worker", world.gh)

    refused_response = client.post("/desk/say/", build_intake_fields(world, phone="晚上打"))
    accepted_response = client.post("/desk/say/", build_intake_fields(world, phone="00000007777"))

    assert refused_response.status_code == 422
    assert accepted_response.status_code == 302

    anonymous_voice = Voice.objects.get()
    assert (anonymous_voice.speaker, anonymous_voice.telephone) == (None, "00000007777")

    client.post("/desk/say/", build_intake_fields(world, name="新来的小赵", phone="00000008888"))
    newcomer_voice = Voice.objects.latest("pk")
    # The number is stored on the person.
    assert (newcomer_voice.speaker.phone, newcomer_voice.speaker_phone) == ("00000008888", "")

    open_sample_matter(world, anonymous_voice.thread.number)
    unit_actions.accept_matter(number=anonymous_voice.thread.number, by=world.unit, now=timezone.now())
    speakers_notifications = Notification.objects.filter(number=anonymous_voice.thread.number)
    assert {notification.way for notification in speakers_notifications} == {Channel.CALL}


def test_phone_given_with_a_voice_is_used_for_that_voice_only(world: World) -> None:
    client = signed_in("gh-worker", "worker", world.gh)
    at_home = {"door": "3-201", "name": world.wang.name}
    client.post("/desk/say/", build_intake_fields(world, **at_home, phone="0000 0001 001"))

    assert Voice.objects.get().speaker_phone == "", "it is the registered one, written otherwise"

    client.post("/desk/say/", build_intake_fields(world, **at_home, phone="00000009999"))
    voice = Voice.objects.latest("pk")
    assert (voice.speaker, voice.telephone) == (world.wang, "00000009999")

    world.wang.refresh_from_db()
    assert world.wang.phone == "00000001001", "what one call says does not change the registration"


def test_the_old_address_leads_to_the_new_page_and_still_takes_words(world: World) -> None:
    number = record_sample_voice(world).voice.thread.number
    open_sample_matter(world, number)
    client = Client()
    join_url = f"/say/?about={number}"

    assert f'href="/t/{number}/me-too/"' in client.get(f"/t/{number}/").content.decode()
    assert client.get(join_url).url == f"/t/{number}/me-too/"

    fields = {"community": world.gh.pk, "words": "我也遇到了同样的问题。", "kind": "complaint", "key": "too"}
    receipt_page = client.post(join_url, fields, follow=True).content.decode()
    client.post(join_url, fields)  # sent twice, recorded once
    assert f"合并办理，事项编号 {number}" in receipt_page
    assert Matter.objects.get().voice_count == Voice.objects.filter(state="linked").count() == 2
    assert VoiceLink.objects.latest("pk").reason == linking.SELF_LINK_REASON
    assert list(checks.run_integrity_checks()) == []


def test_stranger_is_warned_that_joining_gives_no_right_to_assess(world: World) -> None:
    number = record_sample_voice(world, "三楼的楼道灯坏了").voice.thread.number
    open_sample_matter(world, number, title="三楼的楼道灯不亮")
    fields = {"community": world.gh.pk, "words": "三楼的楼道灯不亮", "kind": "complaint"}
    for key, client, warned in (("stranger", Client(), True), ("card", sign_in_by_card(world.li), False)):
        form_page = client.get(f"/t/{number}/me-too/").text
        assert ("办好后想评价，请" in form_page) is warned

        client.post("/say/", {**fields, "key": key})
        voice = Voice.objects.latest("pk")
        client.post(reverse("voice:me_too", args=[voice.thread.number]), {"number": number})
        may_assess = voice.links.get().judges
        assert may_assess is (not warned)


def test_voice_that_cannot_join_is_still_recorded(world: World) -> None:
    number = record_sample_voice(world).voice.thread.number
    open_sample_matter(world, number)
    fields = {"words": "我也遇到了同样的问题。", "kind": "complaint"}
    Client().post(f"/say/?about={number}", {**fields, "community": world.yx.pk, "key": "elsewhere"})
    promise_and_deliver(world, number)

    assert "我也遇到了" not in Client().get(f"/t/{number}/").content.decode()

    # A delivered matter, an unknown number and no number at all.
    for key, about in enumerate((number, "GH-2026-999999-9", "%00")):
        Client().post(f"/say/?about={about}", {**fields, "community": world.gh.pk, "key": f"k{key}"})
    assert Voice.objects.filter(state="waiting").count() == 4  # these three, and the one from the other community
    assert Matter.objects.get().voice_count == 1


def test_neighbours_behind_one_address_are_all_heard(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    # All test clients share one IP address. For senders who are not signed in, `DAILY_LIMIT` counts only the same words
    # from that address, so one flood does not silence the neighbours. `DAILY_LIMIT_PER_IP` counts all its voices.
    monkeypatch.setattr("mulin.apps.voice.views.rate_limit.DAILY_LIMIT", 2)
    monkeypatch.setattr("mulin.apps.voice.views.rate_limit.DAILY_LIMIT_PER_IP", 6)
    fields = {"community": world.gh.pk, "kind": "complaint"}
    flood_statuses = [
        Client().post("/say/", {**fields, "words": "太臭了", "key": f"a{index}"}).status_code for index in range(4)
    ]
    other_statuses = [
        Client().post("/say/", {**fields, "words": f"{index} 号楼漏水", "key": f"b{index}"}).status_code
        for index in range(6)
    ]

    assert flood_statuses == [302, 302, 422, 422]
    assert other_statuses == [302] * 4 + [422] * 2  # the two accepted above count towards the address's six


def test_merging_into_a_number_that_is_no_matter_keeps_the_form(world: World) -> None:
    matter_number = record_sample_voice(world, "三楼的楼道灯不亮").voice.thread.number
    voice_number = record_sample_voice(world, "单元门关不上").voice.thread.number
    open_sample_matter(world, matter_number, title="三楼的楼道灯不亮")
    client = signed_in("gh-worker", "worker", world.gh)

    response = client.post(f"/desk/matter/{matter_number}/merge/", {"number": voice_number, "reason": "同一盏灯"})

    assert response.status_code == 422
    assert response.context["form"].errors == {"number": ["未找到该事项，请核对编号。"]}
    assert "同一盏灯" in response.content.decode()


def test_merge_and_unlink_forms_offer_numbers_to_choose(world: World) -> None:
    first_number = record_sample_voice(world, "三楼的楼道灯不亮").voice.thread.number
    second_number = record_sample_voice(world, "楼道灯还是不亮").voice.thread.number
    open_sample_matter(world, first_number, title="三楼的楼道灯不亮")
    open_sample_matter(world, second_number, title="楼道灯不亮")
    client = signed_in("gh-worker", "worker", world.gh)
    page = client.get(f"/desk/matter/{second_number}/?do=merge").content.decode()

    assert f'<option value="{first_number}">三楼的楼道灯不亮' in page

    merge_url = f"/desk/matter/{second_number}/merge/"
    response = client.post(merge_url, {"into": "", "number": "", "reason": "同一盏灯"})
    assert response.status_code == 422

    response = client.post(merge_url, {"into": first_number, "number": "", "reason": "同一盏灯"})
    assert response.status_code == 302
    assert Matter.objects.get(thread__number=first_number).voice_count == 2

    extra_number = record_sample_voice(world, "单元门关不上").voice.thread.number
    linking.link_voice_to_matter(voice=extra_number, matter=first_number, by=world.worker, now=timezone.now())
    page = client.get(f"/desk/matter/{first_number}/?do=unlink").content.decode()
    assert f'name="number" value="{extra_number}"' in page

    response = client.post(f"/desk/matter/{first_number}/unlink/", {"number": extra_number, "reason": "说的是门"})
    assert response.status_code == 302
    assert Voice.objects.get(thread__number=extra_number).state == "waiting"

    page = client.get(f"/desk/matter/{first_number}/").content.decode()
    assert f'href="/desk/matter/{second_number}/?do=unmerge">取消合并' in compact_markup(page)

    response = client.post(f"/desk/matter/{second_number}/unmerge/", {"reason": "是两盏灯"})
    assert response.status_code == 302
    assert Matter.objects.get(thread__number=first_number).voice_count == 1


def test_a_flood_of_the_same_words_does_not_hide_the_matter(world: World) -> None:
    number = record_sample_voice(world, "三楼的楼道灯坏了").voice.thread.number
    open_sample_matter(world, number, title="三楼的楼道灯不亮")
    for _ in range(120):
        intake.record_voice(by=Viewer(), now=NOON, words="楼道灯不亮", channel="web", place=world.gh, with_slip=False)

    # Otherwise so many voices would be indexed in the background.
    keeper.replace_snapshot(build_full_similarity_index(to_local_date(NOON)))
    similar_items = find_similar_items("楼道灯不亮", viewer=Viewer(), path=world.gh.path, now=NOON, public=True)

    assert [similar.number for similar in similar_items] == [number]
