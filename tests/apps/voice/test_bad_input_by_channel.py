"""Bad input through every channel: the refusal is clear, typed text is kept, and a flood is shown as one row.

A `Door` drives one way in which a report (a `Voice`) can arrive, such as the counter's form, the public form or the
API. `door.say(words, name)` submits one. The answer's `taken` says whether it was accepted, and `said` is the page or
message that came back. A door also describes its channel:

- `longest`: the maximum length, as the refusal names it
- `gives_back`: whether a refusal repeats the typed words
- `lead`: what Mulin stores in front of the words; mostly nothing
- `has_name`: whether the sender's name is asked for
- `asks_back`: whether a person is there to be asked again, and not a program or a file
- `bound`: the dotted path of the constant that limits one sender's submissions, or "" if there is no limit
- `refused`: the words that refuse a sender who is over that limit
"""

from __future__ import annotations

import html
from pathlib import Path

import pytest

import mulin
from mulin.apps.voice.models import Channel, Voice
from mulin.apps.voice.queries import voices
from mulin.core.records import checks
from tests.apps.voice.intake_channels import DOORS, Door, SignedIn, Stack, find_recording_modules
from tests.world import World

EMOJI = "🏮👵🏽‍🦳🇨🇳"
PHONE_NUMBER = "138 0000 1234"
LONG = "楼道灯不亮" * 10_000
BROKEN = "\x00楼道灯\ud83d坏了\x00"
FLOOD_SIZE = 6
STACK_SIZE = 40  # more than the 30 a day that one resident may really send
SENDER_LIMIT = 4


@pytest.fixture(params=DOORS, ids=lambda kind: kind.__name__)
def door(request: pytest.FixtureRequest, world: World, tmp_path: Path) -> Door:
    prepared_door: Door = request.param(world, tmp_path)
    return prepared_door


def test_every_channel_and_recording_module_has_a_door() -> None:
    assert {kind.channel for kind in DOORS} == {*Channel}
    assert {kind.module for kind in DOORS} == find_recording_modules(Path(mulin.__file__).parent)


def test_fifty_thousand_characters_are_refused_and_given_back(door: Door) -> None:
    answer = door.say(LONG)

    assert not answer.taken
    assert door.longest in answer.said
    if door.gives_back:
        assert LONG in answer.said, "what was typed is kept, to the last sign"
    assert 'maxlength="20000"' not in answer.said, "a browser cuts what is pasted, and says nothing"
    assert Voice.objects.count() == 0


def test_emoji_alone_are_accepted(door: Door) -> None:
    answer = door.say(EMOJI)

    assert answer.taken
    assert Voice.objects.get().words.text == door.lead + EMOJI


def test_phone_number_in_the_name_field_is_queried_or_stored_as_a_phone(door: Door) -> None:
    """A person is asked again; from a program or a file, the number is stored as the phone number."""
    if not door.has_name:
        empty_answer = door.say("")
        assert 'name="name"' not in empty_answer.said, "nobody asks for it, so nobody can type it"
        return

    answer = door.say("楼道灯坏了", PHONE_NUMBER)

    assert answer.taken is not door.asks_back

    if door.asks_back:
        assert "像是电话号码" in answer.said
        assert "楼道灯坏了" in answer.said
        assert f'value="{PHONE_NUMBER}"' in answer.said
        return

    voice = Voice.objects.get()
    assert (voice.speaker_name, voice.speaker_phone) == ("", PHONE_NUMBER)


def test_unstorable_characters_are_dropped(door: Door) -> None:
    """The words around them, and the name, are still recorded."""
    name = "王\x00阿姨" if door.has_name else ""

    answer = door.say(BROKEN, name)

    assert answer.taken, answer.said

    voice = Voice.objects.select_related("words", "speaker").get()
    assert voice.words.text.replace("�", "") == door.lead + "楼道灯坏了"
    if door.has_name:
        stored_name = voice.speaker.name if voice.speaker else voice.speaker_name
        assert stored_name == "王阿姨"


def test_flood_is_limited_per_sender_and_collapsed_into_one_row(door: Door, monkeypatch: pytest.MonkeyPatch) -> None:
    """A thousand in a minute, at the size of a test; staff who record for others are never limited."""
    has_sender_limit = bool(door.bound)
    if has_sender_limit:
        monkeypatch.setattr(door.bound, SENDER_LIMIT)

    # `Stack` is the form on which a worker types in a whole pile of paper notes.
    sent_count = STACK_SIZE if isinstance(door, Stack) else FLOOD_SIZE
    answers = [door.say("楼下垃圾站太臭了") for _ in range(sent_count)]
    accepted_count = SENDER_LIMIT if has_sender_limit else sent_count

    assert all(answer.taken is True for answer in answers[:accepted_count])
    for refusal in answers[accepted_count:]:
        assert refusal.taken is False
        assert door.refused in refusal.said
        if "textarea" in refusal.said:
            assert "楼下垃圾站太臭了" in html.unescape(refusal.said)

    # The worker's list keeps one row for voices with identical words, and its `same` says how many there are.
    collapsed_voices = voices.collapse_identical_voices(voices.list_unhandled_voices(door.world.worker))
    assert list(collapsed_voices.values_list("same", flat=True)) == [accepted_count]
    assert list(checks.run_integrity_checks()) == []


def test_signed_in_resident_is_greeted_by_name_and_reports_from_home(world: World, tmp_path: Path) -> None:
    door = SignedIn(world, tmp_path)
    page = door.client.get("/say/").content.decode()

    assert "王桂芳（3 幢 201），您好" in page
    assert 'name="community"' not in page

    answer = door.say("楼道灯还是不亮")
    assert answer.taken
    assert Voice.objects.latest("pk").place == world.door
