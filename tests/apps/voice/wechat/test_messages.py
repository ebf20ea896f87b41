"""Text, photos and voice sent to the official account become reports.

`api` is a fake of WeChat's server. `api.media` holds its files, and `api.asked` the paths that were requested.
`api.troubles` replace its next answers about files: None is a broken connection, a dict an error, and b"" an empty
file.
"""

from __future__ import annotations

import re
from datetime import timedelta
from typing import Any

import pytest
from django.test import Client
from django.utils import timezone

from mulin.apps.voice.actions import intake, location, matters
from mulin.apps.voice.models import Correction, Voice, WeChatLink, WeChatMessage
from mulin.apps.voice.queries import voices
from mulin.apps.voice.queries.similar import find_similar_items
from mulin.core.jobs import running
from mulin.core.jobs.models import Job
from mulin.core.notifications import backends
from mulin.core.notifications.models import Wish
from mulin.core.places.models import Place
from mulin.core.records import checks, retention
from mulin.core.records.models import Attachment
from mulin.core.refusals import Refusal
from tests.apps.voice.wechat.fake_wechat import Phone
from tests.browsers import signed_in
from tests.browsing import Page
from tests.sounds import build_amr
from tests.speech_server import speech_server  # noqa: F401 - a fixture
from tests.world import NOON, build_jpeg

pytestmark = pytest.mark.usefixtures("world")


def run_jobs(hours=0):
    while running.run_next_job(lambda: timezone.now() + timedelta(hours=hours)):
        pass


def backdate_messages(minutes):
    WeChatMessage.objects.update(at=timezone.now() - timedelta(minutes=minutes))


def list_supplements():
    return list(Correction.objects.order_by("pk").values_list("words__text", flat=True))


def deliver_twice(phone, body):
    """Deliver a message again, as WeChat does when it retries; both replies must be the same."""
    first_reply = phone.deliver(body)
    second_reply = phone.deliver(body)

    assert first_reply == second_reply


def read_desk(world):
    number = Voice.objects.get().thread.number
    return signed_in("office-1", "office", world.street).get(f"/desk/voice/{number}/").text


def test_a_text_is_one_report_however_often_wechat_retries(world, api):
    phone = Phone()
    body = phone.compose("text", Content="桂花新村社区的路灯坏了 <b>&\x08")
    (reply,) = {phone.deliver(body) for _try in range(4)}
    voice = Voice.objects.get()

    assert reply.startswith(f"已收到，编号 {voice.thread.number}，已交给桂花新村社区。")
    assert (voice.words.text, voice.channel, voice.place) == ("桂花新村社区的路灯坏了 <b>&", "account", world.gh)
    assert (voice.speaker, voice.by_another_hand) == (None, False)
    assert list_supplements() == []
    assert api.asked == []
    assert "公众号" in read_desk(world)
    assert list(checks.run_integrity_checks()) == []


def test_two_senders_with_the_same_message_id_are_both_heard():
    first_phone = Phone("A")
    second_phone = Phone("B")
    body = first_phone.compose("text", Content="路灯坏了")
    first_phone.deliver(body)
    second_phone.deliver(body.replace(first_phone.openid.encode(), second_phone.openid.encode()))

    assert Voice.objects.count() == 2


def test_link_in_the_reply_opens_the_receipt_only_for_its_sender(api):
    phone = Phone()
    reply = phone.write("路灯坏了")
    address = re.search(r"http://\S+", reply).group()

    own_page = phone.sign_in(api, address)
    assert "路灯坏了" in own_page.text

    other_phone = Phone("B")
    other_page = other_phone.sign_in(api, address)
    assert "该微信尚未绑定" in other_page.text
    assert other_phone.browser.get(f"/slip/{Voice.objects.get().thread.number}/").status_code == 404


def test_follow_up_messages_are_added_until_the_sender_or_the_worker_moves_on(world):
    phone = Phone()
    phone.write("路灯坏了")
    second_message = phone.compose("text", Content="在三号门")

    deliver_twice(phone, second_message)

    assert Voice.objects.count() == 1
    assert list_supplements() == ["在三号门"]

    # Each of these is a new report: after the word 另外, after a pause, and after the worker's answer.
    phone.write("另外，井盖松了")
    backdate_messages(minutes=6)
    phone.write("树倒了")
    latest_number = Voice.objects.latest("pk").thread.number
    intake.answer_voice_directly(number=latest_number, text="扶好了", by=world.clerk, now=timezone.now())
    phone.write("又倒了")
    assert Voice.objects.count() == 4
    assert list_supplements() == ["在三号门"]


# "BG/" is the whole sub-district, for a report whose community is unknown. 银杏里社区 is "BG/YX/".
# The compound 藤花里 lies in 桂花新村社区, "BG/GH/". A text that is only a community's name makes no report,
# and one that begins with 另外 ("besides") starts a new one.
@pytest.mark.parametrize(
    ("texts", "paths"),
    [
        pytest.param(["桂花树倒了"], ["BG/"], id="part_of_a_name"),
        pytest.param(["银杏里社区门口积水"], ["BG/YX/"], id="community"),
        pytest.param(["藤花里水压小"], ["BG/GH/"], id="compound"),
        pytest.param(["银杏里社区和桂花新村社区之间的路"], ["BG/"], id="two_communities"),
        pytest.param(["银杏里。", "路灯坏了"], ["BG/YX/"], id="named_beforehand"),
        pytest.param(["银杏里", "另外藤花里水压小", "另外灯也坏了"], ["BG/GH/", "BG/GH/"], id="last_named_place_holds"),
        pytest.param(["路灯坏了", "银杏里社区", "另外井盖松了"], ["BG/YX/", "BG/YX/"], id="named_afterwards"),
    ],
)
def test_community_of_an_unknown_sender_is_read_from_the_messages(world, texts, paths):
    Place.objects.create(kind="compound", code="TH", name="藤花里", parent=world.gh, path="BG/GH/TH/")
    phone = Phone()
    replies = [phone.write(text) for text in texts]

    assert list(Voice.objects.order_by("pk").values_list("place_path", flat=True)) == paths
    asks_for_community = "请再发一条消息" in replies[-1]
    is_community_unknown = paths[-1] == "BG/"
    assert asks_for_community == is_community_unknown
    assert list(checks.run_integrity_checks()) == []


def test_the_link_for_notifications_gives_the_community_and_not_the_speaker(world, api):
    """A `Wish` says where a resident's notifications go. It does not let that WeChat user sign in as the resident.

    Signing in needs a `WeChatLink` to a card or a receipt, and this user has none yet.
    """
    phone = Phone()
    Wish.objects.create(person=world.wang, way="wechat", address=phone.openid, set_at=NOON)

    page = phone.sign_in(api)
    assert "该微信尚未绑定" in page.text

    phone.write("路灯坏了")
    assert Voice.objects.values_list("place_path", "speaker").get() == ("BG/GH/", None)


def test_thirty_messages_a_day_and_retries_do_not_count():
    phone = Phone()
    first_message = phone.compose("text", Content="路灯坏了")
    for _try in range(4):
        phone.deliver(first_message)

    for _message in range(29):
        reply = phone.write("还没修好")
        assert reply.startswith("已补充到")

    reply_over_limit = phone.write("还没修好")
    assert reply_over_limit.startswith("这条消息未能登记。今日提交次数已达上限")
    assert "急救电话 120，火警电话 119，报警电话 110" in phone.write("我妈煤气中毒了")
    assert len(list_supplements()) == 29

    reply_to_retry = phone.deliver(first_message)
    assert reply_to_retry.startswith("已收到")

    reply_to_another_sender = Phone("B").write("井盖松了")
    assert reply_to_another_sender.startswith("已收到")


def test_other_messages_and_events_make_no_report():
    phone = Phone()

    reply_to_video = phone.send("video", "film")
    reply_to_unsupported = phone.write("【收到不支持的消息类型，暂无法显示】")
    reply_to_subscribing = phone.deliver(phone.compose("event", Event="subscribe"))
    response_to_other_event = phone.post(phone.compose("event", Event="TEMPLATESENDJOBFINISH"))
    reply_to_greeting = phone.write("你好！")
    response_to_thanks = phone.post(phone.compose("text", Content="好的，谢谢"))

    assert "只支持文字、照片和语音" in reply_to_video
    assert "只支持文字、照片和语音" in reply_to_unsupported
    assert "社区的名称" in reply_to_subscribing
    assert response_to_other_event.content == b"success"
    assert "社区的名称" in reply_to_greeting
    assert response_to_thanks.content == b"success"
    assert not Voice.objects.exists()


def test_a_photo_is_answered_at_once_and_fetched_once_by_a_job(world, api):
    phone = Phone()
    api.media["one"] = build_jpeg()
    api.media["two"] = build_jpeg("red")
    body = phone.compose("image", MediaId="one", PicUrl="unused")

    deliver_twice(phone, body)

    voice = Voice.objects.get()
    assert api.asked == []
    assert voice.words.text == f"（照片 {voice.thread.number}）"

    run_jobs()

    # The second photo meets an expired token and a broken connection, and comes with a later try.
    api.token = "renewed"  # the fake now rejects the token that was fetched for the first photo
    api.troubles = [None]
    phone.send("image", "two")
    run_jobs()
    assert Attachment.objects.count() == 1

    run_jobs(hours=1)
    assert read_desk(world).count('src="/say/photo/') == 2
    # `media_key` holds WeChat's id of a file only until the file is fetched, so none is still waiting.
    assert set(WeChatMessage.objects.values_list("media_key", flat=True)) == {""}
    assert list(checks.run_integrity_checks()) == []


# `media` are the files that the fake WeChat has. The last case has one trouble for each of the job's five attempts.
@pytest.mark.parametrize(
    ("media", "troubles", "cause"),
    [
        pytest.param({}, [], "微信没有给出这个文件", id="unknown_file"),
        pytest.param({"one": b"no photo"}, [], "照片", id="not_a_photo"),
        pytest.param(
            {"one": b"never given"},
            [None, {"errcode": -1}, None, b"", None],
            "几次都没能从微信取回",
            id="every_attempt_fails",
        ),
    ],
)
def test_a_photo_that_does_not_come_is_told_to_the_worker(world, api, media, troubles, cause):
    api.media = media
    api.troubles = list(troubles)
    Phone().send("image", "one")
    for hours in range(6):  # a failed attempt is retried within the hour, so this leaves time for all five
        run_jobs(hours)

    (note,) = list_supplements()

    # Every such note opens with words that include 照片 (photo), so the cause is looked for after them.
    assert cause in note.removeprefix("（系统提示：从公众号发来的照片没有收到，")
    assert "从公众号发来的照片没有收到" in read_desk(world)
    assert Attachment.objects.count() == 0
    assert Job.objects.get(kind="voice.wechat_media").state == "done"


def test_a_voice_message_becomes_a_recording_that_the_worker_hears(world, api):
    phone = Phone()
    api.media["one"] = build_amr(seconds=3)
    body = phone.compose("voice", MediaId="one", Format="amr")

    deliver_twice(phone, body)

    assert api.asked == []
    assert Voice.objects.get().only_aloud

    run_jobs()
    (address,) = set(re.findall(r'<audio[^>]* src="([^"]+)"', read_desk(world)))
    office = signed_in("office-1", "office", world.street)
    assert office.get(address).status_code == 200
    assert Client().get(address).status_code == 404
    assert Attachment.objects.count() == 1
    assert list(checks.run_integrity_checks()) == []


def test_a_voice_message_is_transcribed_and_proposed_for_the_unit(world, api, speech_server):  # noqa: F811
    phone = Phone()
    phone.write("桂花新村社区")
    api.media["one"] = build_amr(seconds=3)
    phone.send("voice", "one")
    run_jobs()

    worker = signed_in("gh-worker", "worker", world.gh)
    Page(worker, f"/desk/voice/{Voice.objects.get().thread.number}/?do=open").submit()

    voice = Voice.objects.get()
    assert voice.dispatch_text.text == "楼道灯坏了"
    assert not voice.needs_attention


def test_a_voice_message_that_cannot_be_played_is_told_to_the_worker(world, api):
    api.media["one"] = b"Speex   1.2"
    Phone().send("voice", "one")
    run_jobs()

    assert "从公众号发来的语音没有收到，需要反映人重发或另行说明。文件不是录音" in read_desk(world)


def test_files_of_different_senders_are_not_taken_for_the_same_words(world):
    for letter, kind in (("A", "image"), ("B", "image"), ("C", "voice"), ("D", "voice")):
        Phone(letter).send(kind, "one")

    assert voices.collapse_identical_voices(voices.list_unhandled_voices(world.clerk)).count() == 4

    first_voice = Voice.objects.earliest("pk")
    number = first_voice.thread.number
    similar_items = find_similar_items(
        first_voice.words.text, viewer=world.clerk, path="BG/", now=timezone.now(), without=number
    )
    assert similar_items == []


def test_the_office_hands_on_a_report_without_a_community(world):
    Phone().write("路灯坏了")
    wording = {"title": "修路灯", "description": "灯不亮", "category": "shared", "klass": "ordinary"}
    number = Voice.objects.get().thread.number
    with pytest.raises(Refusal, match="请先转给所在社区或村"):
        matters.open_matter(number=number, by=world.clerk, now=timezone.now(), **wording)

    location.transfer_voice_to_community(number=number, community=world.gh, text="", by=world.clerk, now=timezone.now())
    matter = matters.open_matter(number=number, by=world.worker, now=timezone.now(), **wording)

    assert matter.holder == world.committee


@pytest.mark.parametrize(("forget", "keeps_link"), [(False, True), (True, False)])
def test_nothing_is_fetched_for_a_withdrawn_report(world, api, forget, keeps_link):
    api.media["one"] = build_jpeg()
    Phone().send("image", "one")
    intake.withdraw_voice(number=Voice.objects.get().thread.number, by=world.clerk, now=timezone.now(), forget=forget)
    run_jobs()

    assert api.asked == []
    assert list_supplements() == []
    assert WeChatLink.objects.exists() == keeps_link


def test_the_record_of_messages_goes_after_a_year():
    Phone().write("银杏里")
    list(retention.delete_all_expired(now=timezone.now() + timedelta(days=364)))

    assert WeChatMessage.objects.exists()

    list(retention.delete_all_expired(now=timezone.now() + timedelta(days=367)))
    assert not WeChatMessage.objects.exists()


def test_an_account_without_a_template_receives_and_answers_with_a_receipt(settings: Any) -> None:
    del settings.MULIN_GATEWAYS["MULIN_WECHAT_TEMPLATE"], settings.MULIN_GATEWAYS["MULIN_WECHAT_VARIABLES"]
    phone = Phone()

    reply = phone.write("桂花新村社区的路灯坏了")

    number, secret = re.search(r"编号 ([\w-]+)，.*查询码 ([\w-]+)，", reply, re.DOTALL).groups()
    slip_page = phone.browser.post("/slip/", {"number": number, "secret": secret}, follow=True)
    assert "路灯坏了" in slip_page.text
    assert phone.browser.get("/in/wechat/").status_code == 404
    assert "wechat" not in dict(backends.list_available_channels())


def test_the_acknowledgement_gives_a_telephone_only_over_a_holiday(world, time_machine):
    Place.objects.filter(pk=world.gh.pk).update(phone="0571-88001234")
    phone = Phone()

    time_machine.move_to("2027-02-06T10:00+08:00")
    reply = phone.deliver(phone.compose("text", Content="桂花新村社区停水了"))
    assert "请直接打电话：\n社区值班 0571-88001234" in reply

    time_machine.move_to("2027-02-17T10:00+08:00")
    assert "节假日" not in phone.deliver(phone.compose("text", Content="桂花新村社区停电了"))
