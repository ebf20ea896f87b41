"""A voice mistyped at the counter is typed again in one step, and the wrong one points to the right one."""

from __future__ import annotations

import re

import pytest
from django.test import Client
from django.utils import timezone

from mulin.apps.voice.actions import intake
from mulin.apps.voice.models import Voice
from mulin.core.dates import to_local_date
from mulin.core.records import checks
from tests.browsers import signed_in
from tests.world import World


def build_intake_fields(**more: str) -> dict[str, str]:
    defaults = {"community": "BG/GH/", "heard_on": to_local_date(timezone.now()).isoformat(), "channel": "paper"}
    return {**defaults, "door": "3-201", "name": "王桂芳", "words": "楼道灯不凉", "phone": "", "key": "a", **more}


@pytest.fixture
def mistyped_voice(world: World) -> tuple[Client, str, str]:
    """A worker's client, the number of the mistyped voice, and the address at which it is typed again."""
    client = signed_in("gh-worker", "worker", world.gh)
    client.post("/desk/say/", build_intake_fields())
    number = Voice.objects.get().thread.number

    assert f"?anew={number}" in client.get("/desk/say/").content.decode()

    return client, number, f"/desk/say/?anew={number}"


def test_retyping_is_prefilled_and_replaces_the_mistyped_voice(
    world: World, mistyped_voice: tuple[Client, str, str]
) -> None:
    client, number, address = mistyped_voice
    page = client.get(address).content.decode()

    assert 'value="楼道灯不凉"' in page
    assert f'value="{world.door.title}"' in page

    corrected_fields = build_intake_fields(words="楼道灯不亮", door=world.door.title, key="b")
    response = client.post(address, corrected_fields)
    assert response.headers["Location"] == "/desk/say/"

    second_press_response = client.post(address, corrected_fields)
    assert second_press_response.status_code == 302

    old_voice, new_voice = Voice.objects.order_by("pk").select_related("thread", "words")
    assert (old_voice.state, old_voice.words.text) == ("withdrawn", "楼道灯不凉")
    assert old_voice.thread.continues_in == new_voice.thread.number
    assert (new_voice.state, new_voice.words.text) == ("waiting", "楼道灯不亮")
    assert (new_voice.speaker, new_voice.place) == (world.wang, world.door)

    intake_page = client.get("/desk/say/").content.decode()
    assert "楼道灯不亮" in intake_page
    assert "楼道灯不凉" not in intake_page
    assert new_voice.thread.number in Client().get(f"/t/{number}/").content.decode()
    assert list(checks.run_integrity_checks()) == []


def test_voice_cannot_be_retyped_once_its_slip_is_printed_or_by_another_worker(
    world: World, mistyped_voice: tuple[Client, str, str]
) -> None:
    client, number, address = mistyped_voice
    client.post("/desk/slips/", {"number": number, "key": "p", "as": "page"})
    response = client.post(address, build_intake_fields(words="楼道灯不亮", key="b"))

    assert response.status_code == 422
    assert "已打印回执" in response.content.decode()
    assert "楼道灯不亮" in response.content.decode()
    assert Voice.objects.count() == 1

    intake.record_voice(by=world.colleague, now=timezone.now(), words="别人记的", channel="counter", place=world.gh)
    colleagues_number = Voice.objects.latest("pk").thread.number
    assert "别人记的" not in client.get(f"/desk/say/?anew={colleagues_number}").content.decode()


def test_printing_the_next_slip_does_not_reprint_earlier_ones(world: World) -> None:
    """A reprint would invalidate the slip that an earlier visitor already holds."""
    client = signed_in("gh-worker", "worker", world.gh)
    number_to_print = re.compile(r'name="number" value="([^"]+)"')
    for turn, words in enumerate(("灯不亮", "水管漏")):
        client.post("/desk/say/", build_intake_fields(words=words, key=f"w{turn}"))
        number = Voice.objects.latest("pk").thread.number
        assert number_to_print.findall(client.get("/desk/say/").content.decode()) == [number]
        client.post("/desk/slips/", {"number": number, "key": f"p{turn}", "as": "page"})

    assert number_to_print.findall(client.get("/desk/say/").content.decode()) == []


def test_invalid_name_gets_the_focus(world: World) -> None:
    client = signed_in("gh-worker", "worker", world.gh)
    page = client.post("/desk/say/", build_intake_fields(name="138 0000 1234")).content.decode()

    (focused_input,) = re.findall(r"<input[^>]+autofocus[^>]*>", page)
    assert re.search(r'name="(\w+)"', focused_input)[1] == "name"
