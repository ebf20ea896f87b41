"""Printed slips are delivered by hand: each shows door and subject, in walking order.

A slip carries a secret with which the speaker follows their report, and `Voice.slip_mac` is that secret's hash. The
secret is derived from the posted `key`. Printing with the same key repeats the slip, and a new key voids the old one.
"""

from __future__ import annotations

import re
import uuid

import pytest
from django.utils import timezone

from mulin.apps.voice.actions import intake, matters
from mulin.apps.voice.models import Voice
from mulin.core.places.actions import get_or_create_door
from tests.browsers import signed_in
from tests.markup import compact_markup
from tests.world import World, later

pytestmark = pytest.mark.django_db


def record_paper_voice(world: World, door_text: str, words: str, name: str = "") -> str:
    place = world.gh
    if door_text:
        place = get_or_create_door(community=world.gh, text=door_text, by=world.worker, now=later())

    speaker = intake.Speaker(name=name)
    receipt = intake.record_voice(
        by=world.worker, now=later(), words=words, channel="paper", place=place, speaker=speaker, with_slip=False
    )
    return receipt.voice.thread.number


@pytest.mark.both_databases
def test_slips_are_printed_in_walking_order_and_anonymous_ones_can_be_left_out(world: World) -> None:
    anonymous_number = record_paper_voice(world, "", "垃圾桶没有人倒")
    upper_floor_number = record_paper_voice(world, "3-1001", "楼上的王大爷半夜唱歌", "赵一")
    lower_floor_number = record_paper_voice(world, "3-302", "楼道灯坏了三天，我不敢下楼", "钱二")
    worker = signed_in("gh-worker", "worker", world.gh)
    run = {"number": [anonymous_number, upper_floor_number, lower_floor_number], "key": "run"}

    page = worker.post("/desk/slips/", {**run, "named_only": "on"}).content.decode()
    assert re.findall(r'class="number">([^<]+)', page) == [lower_floor_number, upper_floor_number]
    assert Voice.objects.get(thread__number=lower_floor_number).place.name in page
    assert re.findall(r'class="number">[^<]+</p><p>([^<]+)', compact_markup(page)) == ["反映问题", "反映问题"]
    for words in ("楼道灯", "不敢下楼", "王大爷"):
        assert words not in page
    assert Voice.objects.get(slip_printed_at=None).thread.number == anonymous_number

    # With only an anonymous voice there is nothing to print, so the worker is sent back to the intake page.
    response = worker.post("/desk/slips/", {"number": anonymous_number, "named_only": "on"})
    assert response.status_code == 302

    # Without `named_only`, all the posted numbers are printed, whether or not they were printed before.
    page = worker.post("/desk/slips/", run).content.decode()
    assert re.findall(r'class="number">([^<]+)', page) == [lower_floor_number, upper_floor_number, anonymous_number]


@pytest.mark.usefixtures("_unset_paper")
def test_the_outside_shows_a_workers_title_or_the_kind_and_never_the_speakers_words(world: World) -> None:
    """`_unset_paper` replaces a PDF by the `repr` of its data, in which `about` is the subject on the outside."""
    cases = [  # the speaker's words, the matter's title, what the outside says
        ("儿子拿走存折还动手打人，千万别让他知道我来过", "", "反映问题"),
        ("查出来是肺癌晚期，想问问有什么补助", "", "反映问题"),
        ("楼道灯坏了三天，我不敢下楼", "楼道照明维修", "楼道照明维修"),
        # A title that quotes the speaker is withheld too, whatever its spacing, punctuation or character width.
        ("媳妇把房产证藏起来了，怎么办", "媳妇把房产证藏起来了", "反映问题"),
        ("女婿欠了3万，天天有人来敲门", "女婿欠了 ３ 万！", "反映问题"),
    ]
    worker = signed_in("gh-worker", "worker", world.gh)
    for words, title, outside in cases:
        number = record_paper_voice(world, "3-403", words)
        if title:
            wording = {"title": title, "description": title, "category": "other", "klass": "ordinary"}
            matters.open_matter(number=number, by=world.worker, now=later(), **wording)

        page = worker.post("/desk/slips/", {"number": number, "key": number}).text
        pdf = worker.post("/desk/slips/", {"number": number, "key": number, "as": "pdf"}).text

        assert re.findall(r'class="number">[^<]+</p><p>([^<]+)', compact_markup(page)) == [outside]
        assert re.findall(r"about='([^']*)'", pdf) == [outside]
        assert words[:4] not in page + pdf


def test_a_stack_is_printed_again_only_after_a_page_that_warns(world: World) -> None:
    """A stack is a batch of paper notes that are typed in together. Any new uuid addresses an empty one."""
    worker = signed_in("gh-worker", "worker", world.gh)
    stack_url = f"/desk/stack/{uuid.uuid4()}/"

    assert worker.get(stack_url + "?do=reprint").status_code == 404

    today = timezone.localdate().isoformat()
    fields = {
        "community": world.gh.path,
        "heard_on": today,
        "channel": "paper",
        "words": "垃圾桶没有人倒",
        "key": "k" * 32,
    }
    response = worker.post(stack_url, fields)
    assert response.status_code == 302

    worker.post("/desk/slips/", {"number": Voice.objects.get().thread.number, "key": "first"})
    first_slip_mac = Voice.objects.get().slip_mac
    assert 'href="?do=reprint"' in worker.get(stack_url).text
    assert "不可撤销" in worker.get(stack_url + "?do=reprint").text

    # The only slip is anonymous, so there is nothing to print for named speakers.
    named_only_response = worker.post(stack_url, {"do": "reprint", "named_only": "on", "key": "named"})
    assert named_only_response.status_code == 422
    assert Voice.objects.get().slip_mac == first_slip_mac

    reprint_response = worker.post(stack_url, {"do": "reprint", "key": "all"})
    assert reprint_response["Content-Type"] == "application/pdf"
    assert Voice.objects.get().slip_mac not in {first_slip_mac, ""}


@pytest.mark.usefixtures("_unset_paper")
def test_a_receipt_printed_after_acceptance_promises_no_day_for_the_answer(world: World) -> None:
    number = record_paper_voice(world, "3-403", "楼道灯坏了")
    wording = {"title": "楼道照明维修", "description": "楼道照明维修", "category": "other", "klass": "ordinary"}
    matters.open_matter(number=number, by=world.worker, now=later(), **wording)
    worker = signed_in("gh-worker", "worker", world.gh)

    pdf = worker.post("/desk/slips/", {"number": number, "key": "run", "as": "pdf"}).text

    assert "answer_by=None" in pdf
