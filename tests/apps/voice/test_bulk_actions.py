"""Ticked rows are acted on together, columns sort, and sentences are kept."""

from __future__ import annotations

import re
from typing import Any

import pytest
from django.test import Client
from django.utils import timezone

from mulin.apps.voice.actions import intake, matters
from mulin.apps.voice.models import Matter, Voice
from mulin.apps.voice.queries.categories import match_hotline_category
from mulin.apps.voice.queries.voices import build_speaker_page
from mulin.core.records import checks
from tests.browsers import signed_in
from tests.world import World

pytestmark = pytest.mark.django_db
VOICES = "/desk/voices/"
MATTERS = "/desk/matters/"


@pytest.fixture
def worker(world: World) -> Client:
    return signed_in("gh-worker", "worker", world.gh)


def record_voices(world: World, *words: str, **more: Any) -> list[str]:
    fields = {"by": world.worker, "now": timezone.now(), "channel": "counter", "place": world.door, **more}
    return [intake.record_voice(words=text, **fields).voice.thread.number for text in words]


def open_matters(world: World, *titles: str) -> list[str]:
    numbers = record_voices(world, *titles)
    wording = {"description": "坏了", "category": "shared", "klass": "ordinary"}
    for number, title in zip(numbers, titles, strict=True):
        matters.open_matter(number=number, title=title, by=world.worker, now=timezone.now(), **wording)  # type: ignore[arg-type]
    return numbers


def list_waiting_numbers() -> list[str]:
    return list(Voice.objects.filter(state="waiting").order_by("pk").values_list("thread__number", flat=True))


def test_ticked_identical_voices_are_answered_together_and_the_sentence_is_saved(world: World, worker: Client) -> None:
    first, duplicate, other, last = record_voices(world, "停水了", "停水了", "没有水", "灯不亮")
    form_page = worker.get(VOICES, {"n": [first, other], "do": "answer"}).text
    ticked_numbers = re.findall(r'name="n" value="([^"]+)"', form_page)
    assert ticked_numbers == [first, duplicate, other]

    stranger = signed_in("yx-worker", "worker", world.yx)
    strangers_page = stranger.post(f"{VOICES}?do=answer", {"n": ticked_numbers, "text": "不管"}, follow=True)
    assert "未选择记录" in strangers_page.text

    # `from` is the query of the list to return to. "due" is an older name of the column, which is still understood.
    response = worker.post(
        f"{VOICES}?do=answer&from=sort%3Ddue", {"n": ticked_numbers, "text": "下午来水。", "keep": "on"}
    )
    assert response["Location"] == f"{VOICES}?sort=due_at"
    assert list_waiting_numbers() == [last]

    # The kept sentence is offered again, but not to the other community.
    assert 'value="下午来水。"' in worker.get(f"/desk/voice/{last}/?do=answer").text
    assert "下午来水" not in stranger.get("/desk/sentences/").text

    worker.post(f"/desk/voice/{last}/answer/", {"sentence": "下午来水。", "text": "灯也修。"})
    speaker_page = build_speaker_page(Voice.objects.get(thread__number=last), now=timezone.now())
    assert speaker_page.answer == "下午来水。\n灯也修。"

    sentences_page = worker.post("/desk/sentences/", {"drop": "下午来水。"}, follow=True)
    assert "下午来水" not in sentences_page.text


def test_ticked_voices_become_one_matter_and_others_join_it(world: World, worker: Client) -> None:
    first, second, *rest = record_voices(world, "楼道灯坏了三天", "晚上看不见", "太黑", "摔了一跤", category="safety")
    page = worker.get(VOICES, {"n": [second, first], "do": "open"}, follow=True)
    form = page.context["form"]
    action = f"/desk/voice/{first}/open/?together={second}"

    assert page.redirect_chain == [(f"/desk/voice/{first}/?do=open&together={second}", 302)]

    fields = {name: form[name].value() for name in ("category", "klass", "together")}
    worker.post(action, {**fields, "title": "楼道照明维修", "ask": world.property.uuid})  # the unit to assign it to

    # Voices are joined to a matter by the matter's number, which is that of its first voice. The second's is refused.
    response = worker.post(f"{VOICES}?do=join", {"n": rest, "number": second, "reason": "同一件"})
    assert response.status_code == 422

    worker.post(f"{VOICES}?do=join", {"n": rest, "number": first.lower(), "reason": "同一件"})
    # The phase "asked" means that the matter is assigned to a unit which has not accepted it yet.
    assert Matter.objects.values_list("voice_count", "category", "phase").get() == (4, "safety", "asked")
    assert list(checks.run_integrity_checks()) == []


def test_matters_are_asked_for_answered_and_merged_all_or_none(world: World, worker: Client) -> None:
    numbers = open_matters(world, "灯", "门", "窗")
    lamp, _door, window = numbers

    # One of the three is already accepted, so assigning all three fails as a whole.
    worker.post(f"{MATTERS}?do=ask", {"n": [window], "unit": world.property.uuid})
    worker.post(f"/desk/matter/{window}/accept/")
    refusal_response = worker.post(f"{MATTERS}?do=ask", {"n": numbers, "unit": world.property.uuid})

    assert f"{window} 处理失败" in refusal_response.text
    assert sorted(Matter.objects.values_list("phase", flat=True)) == ["accepted", "open", "open"]

    for _press in range(2):
        worker.post(f"{MATTERS}?do=answer", {"n": numbers, "text": "周一来看", "key": "a" * 32})
    assert Matter.objects.filter(thread__entries__verb="replied").count() == 3

    worker.post(f"{MATTERS}?do=join", {"n": numbers, "into": lamp, "reason": "一个楼道"})
    assert Matter.objects.exclude(phase="merged").get().voice_count == 3
    assert list(checks.run_integrity_checks()) == []


@pytest.mark.both_databases
def test_lists_sort_and_give_only_the_ticked_rows(world: World, worker: Client) -> None:
    matter_b, matter_a, matter_c = open_matters(world, "b", "a", "c")

    for sort, order in (
        ("title", [matter_a, matter_b, matter_c]),
        ("-title", [matter_c, matter_b, matter_a]),
        ("no", [matter_c, matter_a, matter_b]),  # an unknown column: the newest comes first
    ):
        rows = worker.get(MATTERS, {"sort": sort}).context["table_rows"]
        assert [row.key for row in rows] == order

    # This voice is exported and printed below, so its text is awkward: rare characters, markup and a great length.
    awkward_text = "x😀𠮷\n\t#[" + "很长" * 400
    voice_y, voice_x, voice_z = record_voices(world, "y", awkward_text, "z")
    for sort, order in (("words", [voice_x, voice_y, voice_z]), ("-number", [voice_z, voice_x, voice_y])):
        rows = worker.get(VOICES, {"sort": sort}).context["table_rows"]
        assert [row.key for row in rows] == order

    for url, ticked_number, other_number in ((MATTERS, matter_a, matter_b), (VOICES, voice_x, voice_y)):
        csv_text = worker.get(url, {"n": ticked_number, "save": "csv"}).content.decode()
        assert ticked_number in csv_text
        assert other_number not in csv_text

        printout = worker.get(url, {"n": ticked_number, "do": "print"})
        assert printout.content.startswith(b"%PDF")

    # By default a voice's slip (its receipt) is issued when it is recorded, so `voice_x` has one already.
    (unprinted_number,) = record_voices(world, "w", with_slip=False)
    slips_page = worker.get(VOICES, {"n": [voice_x, unprinted_number], "do": "slips"})
    assert slips_page.context["to_print"] == [unprinted_number]


@pytest.mark.parametrize(
    ("hotline_category", "code"),
    [("环境卫生", "clean"), ("物业管理", "property"), ("噪音扰民", "noise"), ("投诉", ""), ("咨询", "")],
)
def test_the_category_of_a_hotline_is_read_where_one_of_ours_fits(
    world: World, hotline_category: str, code: str
) -> None:
    assert match_hotline_category(hotline_category) == code
