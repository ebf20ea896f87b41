"""The morning after: the pile is cleared one voice after the other, with one request each."""

from __future__ import annotations

import pytest
from django.utils import timezone

from mulin.apps.voice.actions import answering, intake
from mulin.apps.voice.models import Commitment, Matter
from mulin.apps.voice.rules.words import suggested
from mulin.core.access.viewers import SLIPS
from tests.browsers import signed_in
from tests.project.homes import settle
from tests.world import build, photo

pytestmark = pytest.mark.django_db


def test_each_step_opens_the_next_voice_and_one_can_be_skipped() -> None:
    world, now = build(), timezone.now()
    first, skipped, last = (
        intake.record(by=world.worker, now=now, words=words, channel="counter", place=world.door).voice.thread.number
        for words in ("我想反映一下，楼道灯坏了三天，我不敢下楼。", "垃圾桶满了没人收", "居住证在哪里办")
    )
    worker = signed_in("gh-worker", "worker", world.gh)
    assert f'href="/desk/voice/{first}/?back=next"' in worker.get("/desk/voices/").text
    form = worker.get(f"/desk/voice/{first}/?back=next").context["open_form"]
    sent = {"title": form["title"].value(), "category": "shared", "klass": "ordinary", "ask": "routed", "back": "next"}

    refused = worker.post(f"/desk/voice/{first}/open/", {**sent, "category": ""})
    assert 'name="back" value="next"' in refused.text
    following = worker.post(f"/desk/voice/{first}/open/", sent, follow=True)
    assert following.redirect_chain == [(f"/desk/voice/{skipped}/?back=next", 302)]
    assert Matter.objects.values_list("title", "description").get() == ("楼道灯坏了三天", "楼道灯坏了三天")
    assert f'href="/desk/voice/{last}/?back=next"' in following.text

    end = worker.post(f"/desk/voice/{last}/answer/", {"text": "在派出所办", "back": "next"}, follow=True)
    assert [voice.thread.number for voice, _same in end.context["rows"]] == [skipped]
    assert f"{last} 的答复记下了" in end.text
    colleague = signed_in("gh-colleague", "worker", world.gh)
    assert "同事刚处理过" in colleague.post(f"/desk/voice/{last}/open/", sent).text
    blank = colleague.post(f"/desk/voice/{skipped}/answer/", {"text": " "})
    assert blank.context["answer_form"]["text"].label == "怎么答复的（不公开）"


@pytest.mark.parametrize(
    ("words", "title"),
    [
        ("我们楼下的垃圾没人收", "楼下的垃圾没人收"),
        ("王桂芳把楼道堵住了，电动车进不去", "电动车进不去"),
        ("隔壁老李家的狗天天叫", ""),
        ("３幢２０１门口漏水", ""),
        ("公交 12 路早班车总是不来", ""),
        ("请居委会问问：旅游还组织不组织？", "旅游还组织不组织"),
        ("我有糖尿病想申请低保", ""),
    ],
)
def test_a_suggested_title_names_nobody(words: str, title: str) -> None:
    assert suggested(words, ["王桂芳"]) == title


def test_promise_and_result_stand_above_the_question(client) -> None:
    town, now = settle(), timezone.now()
    promise = Commitment.objects.get()
    shown = [answering.Photo(photo())]
    answering.deliver(
        number=town.first, commitment=promise.uuid, text="装了声控灯", photos=shown, by=town.world.unit, now=now
    )
    session = client.session
    session[SLIPS] = [town.first]
    session.save()
    above = client.get(f"/slip/{town.first}/").text.partition('id="judge"')[2].partition("这件事解决了吗")[0]
    assert above.index("换灯") < above.index("装了声控灯") < above.index("<img")
