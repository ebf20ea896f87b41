"""The follow-up caller sees the speakers who are to be called, and nobody else."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import timedelta

import pytest
from django.test import Client
from django.utils import timezone

from mulin.apps.voice.actions import evaluations, intake, linking, matters, unit_actions
from mulin.apps.voice.models import Evaluation, Voice
from mulin.core import gate
from mulin.core.gate import Grant, Viewer
from tests.browsers import signed_in
from tests.world import World

pytestmark = pytest.mark.django_db
SOLVED = {"solved": "yes", "heard": "yes", "satisfied": "4", "how": "phone"}


@dataclass(frozen=True)
class Numbers:
    """A voice that waits, one whose matter is running, and two whose matter is being judged."""

    waiting: str
    running: str
    first: str
    second: str


@pytest.fixture
def numbers(world: World) -> Numbers:
    acting = {"by": world.worker, "now": timezone.now()}
    words_and_names = [
        ("存折被儿子拿走", "赵等待"),
        ("屋顶漏雨发霉", "钱在办"),
        ("台阶缺了一角", "孙待评"),
        ("台阶绊倒过人", "周待评"),
    ]
    voice_numbers = []
    for index, (words, name) in enumerate(words_and_names):
        speaker = intake.Speaker(name=name, phone=f"0000000200{index}")
        slip = intake.record_voice(words=words, channel="counter", place=world.door, speaker=speaker, **acting)
        voice_numbers.append(slip.voice.thread.number)

    numbers_by_stage = Numbers(*voice_numbers)
    for number in (numbers_by_stage.running, numbers_by_stage.first):
        wording = {"title": "维修", "description": "维修", "category": "shared", "klass": "ordinary"}
        matters.open_matter(number=number, ask=world.property, **wording, **acting)

    linking.link_voice_to_matter(voice=numbers_by_stage.second, matter=numbers_by_stage.first, **acting)
    unit_actions.explain_why_matter_unsolvable(
        number=numbers_by_stage.first, text="等拆迁", ground="征收公告", by=world.unit, now=timezone.now()
    )
    return numbers_by_stage


def sign_in_caller(world: World) -> Client:
    return signed_in("callback", "callback", world.street)


def list_visible_numbers(viewer: Viewer) -> set[str]:
    """The numbers of the voices that the viewer sees; lists and single rows must agree."""
    listed_voices = gate.filter_visible(Voice.objects.all(), viewer, "list")
    listed_numbers = set(listed_voices.values_list("thread__number", flat=True))
    readable_numbers = {
        voice.thread.number for voice in Voice.objects.all() if gate.has_permission(viewer, "read", voice)
    }
    assert listed_numbers == readable_numbers

    return listed_numbers


def test_no_list_search_export_or_address_shows_anybody_else(world: World, numbers: Numbers) -> None:
    caller = sign_in_caller(world)
    assert list_visible_numbers(world.callback) == {numbers.first, numbers.second}
    caller_elsewhere = Viewer(ref="login:elsewhere", grants=(Grant("voice.judge", world.yx.path),))
    assert list_visible_numbers(caller_elsewhere) == set()

    forbidden_paths = ["/desk/voices/", "/desk/voices/?save=csv", "/desk/matters/", f"/desk/matter/{numbers.running}/"]
    for number in (numbers.waiting, numbers.running):
        forbidden_paths += [f"/desk/voice/{number}/", f"/desk/judge/{number}/"]
        phone_response = caller.post(f"/desk/phone/{number}/")
        judge_response = caller.post(f"/desk/judge/{number}/", SOLVED)
        assert phone_response.status_code == 404
        assert judge_response.status_code == 404

    worker = signed_in("gh-worker", "worker", world.gh)
    for path in forbidden_paths:
        assert worker.get(path).status_code == 200, path
        assert caller.get(path).status_code == 404, path

    searches = [f"/search/?q={words}" for words in ("存折", "漏雨", "00000002000", numbers.waiting)]
    assert "被儿子拿走" in worker.get(searches[0]).text
    for path in ("/desk/", "/desk/tasks/", "/desk/calls/", "/desk/calls/?save=csv", *searches):
        response = caller.get(path, follow=True)
        text = response.getvalue().decode()
        for private_text in ("儿子拿走", "发霉", "赵等待", "钱在办"):
            assert private_text not in text, path

    today_page = caller.get("/desk/").text
    assert 'href="/desk/calls/">回访' in today_page
    assert "待受理诉求" not in today_page


def test_caller_sees_a_speaker_until_the_follow_up_is_over(world: World, numbers: Numbers, time_machine) -> None:
    caller = sign_in_caller(world)
    page = caller.post(f"/desk/phone/{numbers.first}/").text
    assert "tel:00000002002" in page
    assert "台阶缺了一角" in page

    response = caller.post(f"/desk/judge/{numbers.first}/", SOLVED)
    assert response.status_code == 302

    time_machine.move_to((timezone.now() + timedelta(days=1)).timestamp())
    caller = sign_in_caller(world)
    assert "非本人评价，删除" in caller.get(f"/desk/judge/{numbers.first}/").text  # the round is still open
    for _press in range(2):
        response = caller.post(f"/desk/judge/{numbers.second}/", {**SOLVED, "key": "k" * 32})
        assert response.status_code == 302
    assert Evaluation.objects.count() == 2
    # The matter is closed, but the caller recorded this one today.
    assert list_visible_numbers(world.callback) == {numbers.second}

    time_machine.move_to((timezone.now() + timedelta(days=1)).timestamp())
    assert list_visible_numbers(world.callback) == set()
    response = sign_in_caller(world).post(f"/desk/phone/{numbers.second}/")
    assert response.status_code == 404


def test_a_speaker_who_judged_meanwhile_leaves_the_list_with_a_reason(world: World, numbers: Numbers) -> None:
    caller = sign_in_caller(world)
    holder = Viewer(slips=frozenset({numbers.first}))
    evaluations.record_evaluation(
        voice=numbers.first, heard=True, solved=True, satisfied=5, how="slip", by=holder, now=timezone.now()
    )

    assert list_visible_numbers(world.callback) == {numbers.second}
    assert caller.get(f"/desk/judge/{numbers.first}/").status_code == 404

    for path in (f"/desk/phone/{numbers.first}/", f"/desk/judge/{numbers.first}/"):
        page = caller.post(path, SOLVED, follow=True).text
        assert "已不在回访名单中" in page
        for private_text in ("孙待评", "00000002002", "缺了一角"):
            assert private_text not in page


def test_caller_deletes_a_follow_up_on_a_confirmation_page(world: World, numbers: Numbers) -> None:
    caller = sign_in_caller(world)
    address = f"/desk/judge/{numbers.first}/"
    undo_address = f"{address}undo/"

    response = caller.post(address, SOLVED)
    assert response.status_code == 302
    assert f'href="{undo_address}"' in caller.get(address).text

    confirmation_page = caller.get(undo_address)
    assert "不可撤销" in confirmation_page.text
    assert Evaluation.objects.count() == 1

    response = caller.post(undo_address)
    assert response["Location"] == address
    assert Evaluation.objects.count() == 0

    repeated_response = caller.post(undo_address)
    assert "没有可删除的评价" in repeated_response.text
