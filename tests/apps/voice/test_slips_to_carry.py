"""A print run is carried round: door and subject on each slip, in the order one walks."""

from __future__ import annotations

import re

import pytest

from mulin.apps.voice.actions import intake
from mulin.apps.voice.models import Voice
from mulin.core.places.actions import door
from tests.browsers import signed_in
from tests.world import World, later

pytestmark = pytest.mark.django_db


def said(world: World, at: str, words: str, name: str = "") -> str:
    place = door(community=world.gh, text=at, by=world.worker, now=later()) if at else world.gh
    speaker = intake.Speaker(name=name)
    made = intake.record(
        by=world.worker, now=later(), words=words, channel="paper", place=place, speaker=speaker, with_slip=False
    )
    return made.voice.thread.number


def test_slips_come_out_as_one_walks_and_the_nameless_can_wait(world: World) -> None:
    nameless = said(world, "", "垃圾桶没有人倒")
    high = said(world, "3-1001", "楼上的王大爷半夜唱歌", "赵一")
    low = said(world, "3-302", "楼道灯坏了三天，我不敢下楼", "钱二")
    worker = signed_in("gh-worker", "worker", world.gh)
    run = {"number": [nameless, high, low], "key": "run"}

    page = worker.post("/desk/slips/", {**run, "named_only": "on"}).content.decode()
    assert re.findall(r'class="number">([^<]+)', page) == [low, high]
    assert Voice.objects.get(thread__number=low).place.name in page
    assert re.findall(r'class="number">[^<]+</p><p>([^<]+)', page) == ["楼道灯坏了三天", "反映问题"]
    assert not {word for word in ("不敢下楼", "王大爷") if word in page}
    assert Voice.objects.get(slip_printed_at=None).thread.number == nameless

    assert worker.post("/desk/slips/", {"number": nameless, "named_only": "on"}).status_code == 302
    page = worker.post("/desk/slips/", run).content.decode()
    assert re.findall(r'class="number">([^<]+)', page) == [low, high, nameless]
