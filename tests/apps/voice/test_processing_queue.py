"""Waiting voices are handled one after the other, with one request each."""

from __future__ import annotations

import pytest
from django.utils import timezone

from mulin.apps.voice.actions import intake, location, unit_actions
from mulin.apps.voice.models import Commitment, Matter
from mulin.core.access.viewers import RECEIPTS_SESSION_KEY
from tests.browsers import signed_in
from tests.project.homes import populate_town
from tests.world import build_jpeg, build_world, later

pytestmark = pytest.mark.django_db


def test_each_step_opens_the_next_voice_and_one_can_be_skipped() -> None:
    world = build_world()
    now = timezone.now()
    receipts = [
        intake.record_voice(by=world.worker, now=now, words=words, channel="counter", place=world.door)
        for words in ("我想反映一下，楼道灯坏了三天，我不敢下楼。", "垃圾桶满了没人收", "居住证在哪里办")
    ]
    first_number, skipped_number, last_number = (receipt.voice.thread.number for receipt in receipts)

    worker = signed_in("gh-worker", "worker", world.gh)
    assert f'href="/desk/voice/{first_number}/?back=next"' in worker.get("/desk/voices/").text
    fields = {"title": "楼道照明维修", "category": "shared", "klass": "ordinary", "ask": "routed", "back": "next"}

    refused_response = worker.post(f"/desk/voice/{first_number}/open/", {**fields, "klass": ""})
    assert 'name="back" value="next"' in refused_response.text

    next_page = worker.post(f"/desk/voice/{first_number}/open/", fields, follow=True)
    assert next_page.redirect_chain == [(f"/desk/voice/{skipped_number}/?back=next", 302)]
    assert Matter.objects.values_list("title", "description").get() == ("楼道照明维修", "")
    assert f'href="/desk/voice/{last_number}/?back=next"' in next_page.text

    list_page = worker.post(f"/desk/voice/{last_number}/answer/", {"text": "在派出所办", "back": "next"}, follow=True)
    assert [row.key for row in list_page.context["table_rows"]] == [skipped_number]
    assert f"{last_number} 已答复" in list_page.text

    colleague = signed_in("gh-colleague", "worker", world.gh)
    late_response = colleague.post(f"/desk/voice/{last_number}/open/", fields)
    assert "刚被同事处理" in late_response.text

    blank_response = colleague.post(f"/desk/voice/{skipped_number}/answer/", {"text": " "})
    assert blank_response.context["form"]["text"].label == "答复内容（不公开）"


def test_the_public_title_has_none_of_her_words_and_points_at_nobody() -> None:
    world = build_world()
    worker = signed_in("gh-worker", "worker", world.gh)
    titles = {
        "我们楼下的垃圾没人收": "桂花新村社区 垃圾未清运",
        "儿子拿走存折还动手打人，别让他知道": "桂花新村社区 治安与安全问题",  # a victim's words
        "3幢二单元的狗天天半夜叫，太吵了": "桂花新村社区 住户家中的事",  # without the building of a quarrel
        "我住3幢，菜场的路灯坏了": "桂花新村社区 路灯不亮",  # without 3幢, which is the speaker's home
    }
    for words, title in titles.items():
        receipt = intake.record_voice(
            by=world.worker, now=later(), words=words, channel="counter", place=world.door, words_for_unit=True
        )
        form = worker.get(f"/desk/voice/{receipt.voice.thread.number}/?do=open").context["form"]

        assert (form["title"].value() or "") == title
        assert not form["description"].value()
        assert not form["message"].value()


def test_the_public_location_is_prefilled_only_with_the_name_of_a_known_place() -> None:
    world = build_world()
    worker = signed_in("gh-worker", "worker", world.gh)
    cases = [("我儿子关我的那间屋", ""), ("王桂芳家隔壁，二楼东头", ""), ("3幢楼下", "3 幢"), ("3-201", "3 幢")]
    for text, public_location in cases:
        where = location.parse_problem_location(text, home=world.door)
        slip = intake.record_voice(
            by=world.worker, now=later(), words="灯坏了", channel="counter", place=world.door, where=where
        )
        page = worker.get(f"/desk/voice/{slip.voice.thread.number}/?do=open")
        assert page.context["form"]["where"].value() == public_location, text
        assert text in page.text  # the worker still reads it beside the form


def test_the_result_and_its_photo_stand_above_the_answers(client) -> None:
    town = populate_town()
    now = timezone.now()
    promise = Commitment.objects.get(what="换灯")  # made by `populate_town` for the matter `town.first`
    photos = [unit_actions.Photo(build_jpeg())]
    unit_actions.deliver_commitment(
        number=town.first, commitment=promise.uuid, text="装了声控灯", photos=photos, by=town.world.unit, now=now
    )

    session = client.session
    session[RECEIPTS_SESSION_KEY] = [town.first]
    session.save()
    page = client.get(f"/slip/{town.first}/").text
    _before_section, _marker, evaluation_section = page.partition('id="judge"')
    above_answers, _answer, below_answers = evaluation_section.partition('name="solved"')

    assert above_answers.index("装了声控灯") < above_answers.index("<img")
    assert "换灯" in below_answers  # what was promised is one of the steps
