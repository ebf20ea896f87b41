"""Archives are destroyed only after one person lists them and another approves; the list itself is kept."""

from __future__ import annotations

from dataclasses import replace

import pytest
from django.http import Http404

from mulin.apps.voice.actions import intake
from mulin.core.gate import ANONYMOUS
from mulin.core.records import archive_disposal, checks, retention
from mulin.core.records.models import Appraisal, Sealed
from mulin.core.refusals import Refusal
from tests.browsers import signed_in
from tests.world import NOON, World, build_world, later

pytestmark = pytest.mark.django_db
WORDS = next(category for category in retention.list_data_categories() if category.name == "voice.words")
DUE = later(days=WORDS.days + 1)


@pytest.fixture
def world() -> World:
    return build_world()


def create_answered_voice(world: World, words: str) -> str:
    """Record a voice, answer it on the first day, and return its number."""
    voice = intake.record_voice(by=world.worker, now=NOON, words=words, channel="counter", place=world.door).voice
    intake.answer_voice_directly(number=voice.thread.number, text="换好了", by=world.worker, now=NOON)
    return voice.thread.number


def read_sealed_texts() -> set[str]:
    return set(Sealed.objects.exclude(text="").values_list("text", flat=True))


def run_nightly_disposal() -> None:
    """What the nightly job does."""
    deleted_by_category = dict(retention.delete_all_expired(now=DUE))
    assert deleted_by_category.get("voice.words") is None

    for _category, step in archive_disposal.list_approved_disposals():
        while step(now=DUE):
            pass


def decide_as_colleague(world: World, disposal_list: Appraisal, *, agreed: bool) -> None:
    colleague = replace(world.clerk, ref="login:other")
    archive_disposal.decide_disposal_list(row=disposal_list, agreed=agreed, by=colleague, now=DUE)


@pytest.mark.both_databases
def test_archives_go_when_two_people_agreed(world: World) -> None:
    number = create_answered_voice(world, "灯坏了")
    run_nightly_disposal()

    assert "灯坏了" in read_sealed_texts()

    disposal_list = archive_disposal.create_disposal_list(kept=WORDS, reason="看过，没有价值", by=world.clerk, now=DUE)
    assert archive_disposal.list_disposal_labels(disposal_list) == [number]

    with pytest.raises(Refusal, match="不能自行审批"):
        archive_disposal.decide_disposal_list(row=disposal_list, agreed=True, by=world.clerk, now=DUE)

    run_nightly_disposal()
    assert "灯坏了" in read_sealed_texts()

    decide_as_colleague(world, disposal_list, agreed=True)
    run_nightly_disposal()
    assert "灯坏了" not in read_sealed_texts()

    disposal_list.refresh_from_db()
    assert (disposal_list.gone, disposal_list.ended_at) == (1, DUE)
    assert archive_disposal.list_disposal_labels(disposal_list) == [number]
    assert not list(checks.run_integrity_checks())


def test_only_listed_records_are_destroyed(world: World) -> None:
    create_answered_voice(world, "灯坏了")
    disposal_list = archive_disposal.create_disposal_list(kept=WORDS, reason="看过", by=world.clerk, now=DUE)
    create_answered_voice(world, "门坏了")  # due as well, but nobody looked at it
    decide_as_colleague(world, disposal_list, agreed=True)
    run_nightly_disposal()

    assert "灯坏了" not in read_sealed_texts()
    assert "门坏了" in read_sealed_texts()


def test_a_list_sent_back_destroys_nothing_and_another_can_be_made(world: World) -> None:
    create_answered_voice(world, "灯坏了")
    disposal_list = archive_disposal.create_disposal_list(kept=WORDS, reason="看过", by=world.clerk, now=DUE)
    with pytest.raises(Refusal, match="已有待处理的销毁清单"):
        archive_disposal.create_disposal_list(kept=WORDS, reason="再看", by=world.clerk, now=DUE)

    decide_as_colleague(world, disposal_list, agreed=False)
    run_nightly_disposal()

    assert "灯坏了" in read_sealed_texts()

    second_list = archive_disposal.create_disposal_list(kept=WORDS, reason="再看", by=world.clerk, now=DUE)
    assert second_list.size == 1


def test_invalid_or_unauthorized_disposal_list_is_refused(world: World) -> None:
    with pytest.raises(Refusal, match="暂无到期记录"):
        archive_disposal.create_disposal_list(kept=WORDS, reason="看过", by=world.clerk, now=DUE)

    with pytest.raises(Refusal, match="鉴定意见"):
        archive_disposal.create_disposal_list(kept=WORDS, reason=" ", by=world.clerk, now=DUE)

    for by in (ANONYMOUS, world.worker):
        with pytest.raises(Http404):
            archive_disposal.create_disposal_list(kept=WORDS, reason="看过", by=by, now=DUE)

    access_log_category = next(
        category for category in retention.list_data_categories() if category.name == "access.looks"
    )
    with pytest.raises(Http404):
        archive_disposal.create_disposal_list(kept=access_log_category, reason="看过", by=world.clerk, now=DUE)


def test_one_colleague_lists_and_another_approves_on_the_pages(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    number = create_answered_voice(world, "灯坏了")
    monkeypatch.setattr("django.utils.timezone.now", lambda: DUE)
    requester = signed_in("office-1", "office", world.street)
    approver = signed_in("gh-colleague", "office", world.street)

    assert "已结案事项的原话" in requester.get("/desk/archives/").content.decode()
    assert number in requester.get("/desk/archives/voice.words/").content.decode()

    list_url = requester.post("/desk/archives/voice.words/", {"reason": "看过"})["Location"]
    assert "须由另一位同事审批" in requester.get(list_url).content.decode()

    approver.post(list_url, {"agree": "1"})
    assert Appraisal.objects.get().agreed
    assert "今晚销毁" in requester.get(list_url).content.decode()


@pytest.mark.parametrize("spared", [{"灯坏了"}, {"灯坏了", "门坏了"}])
def test_files_are_taken_off_a_list_until_the_night(world: World, spared: set[str]) -> None:
    numbers = {words: create_answered_voice(world, words) for words in ("灯坏了", "门坏了")}
    disposal_list = archive_disposal.create_disposal_list(kept=WORDS, reason="看过", by=world.clerk, now=DUE)
    decide_as_colleague(world, disposal_list, agreed=True)
    office = signed_in("office-1", "office", world.street)
    list_url = f"/desk/archives/list/{disposal_list.uuid}/"
    office.post(list_url, {"spare": "1", "names": [numbers[words] for words in spared]})
    run_nightly_disposal()

    assert read_sealed_texts() & numbers.keys() == spared

    colleague = signed_in("gh-colleague", "office", world.street)  # the night has removed the old session
    too_late = colleague.post(list_url, {"spare": "1", "names": numbers["门坏了"]})
    assert too_late.status_code == 422
