"""A voice message in a pasted group chat, of which the paste brings only a mark."""

from __future__ import annotations

import pytest

from mulin.apps.voice.models import Voice
from tests.browsers import signed_in
from tests.browsing import Page

pytestmark = pytest.mark.django_db


def preview(world, text):
    worker = signed_in("gh-worker", "worker", world.gh)
    return Page(worker, "/desk/say/chat/").submit(community=world.gh.path, text=text)


@pytest.mark.parametrize("mark", ["[语音]", '[语音] 12"', "[语音]5″", "[Voice]"])
def test_the_worker_is_asked_what_a_voice_message_says(world, mark):
    form = preview(world, f"王阿姨 09:12\n{mark}\n\n小李 09:15\n收到")
    assert form.text.count("语音无法随消息复制") == 1

    refusal = form.send(take0="on")
    assert "请填写这条语音的内容，或取消勾选。" in refusal.text

    refusal.submit(spoken0="楼道里煤气味很重")
    voice = Voice.objects.get()
    assert (voice.shown_words, voice.danger) == ("楼道里煤气味很重", "gas")


def test_a_voice_message_may_be_left_out_or_joined_to_typed_words(world):
    form = preview(world, "王阿姨 09:12\n灯坏了\n\n王阿姨 09:13\n[语音]\n\n小李 09:15\n[语音]")

    form.submit(take0="on", join1="on", spoken1="在三楼")

    assert Voice.objects.get().shown_words == "灯坏了\n在三楼"


def test_one_senders_voice_messages_are_not_taken_for_each_other(world):
    first_message = "王阿姨 09:12\n[语音]"
    preview(world, first_message).submit(take0="on", spoken0="灯坏了")

    form = preview(world, f"{first_message}\n\n王阿姨 09:40\n[语音]")

    assert form.text.count("已登记：") == 1
