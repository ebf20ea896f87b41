"""A voice that came in with the wrong file keeps its number and counts nowhere."""

from __future__ import annotations

from typing import Any

import pytest
from django.http import Http404
from django.test import Client

from mulin.apps.reports.actions import topics
from mulin.apps.reports.queries import month
from mulin.apps.reports.queries.overview import compute_overview
from mulin.apps.voice.actions import intake, voiding
from mulin.apps.voice.actions.intake import Speaker
from mulin.apps.voice.models import Voice
from mulin.apps.voice.queries import service_requests, voices
from mulin.apps.voice.rules.month import Month
from mulin.core.gate import SYSTEM
from mulin.core.records import checks, figures, retention, search
from mulin.core.records.models import Entry, Thread
from mulin.core.refusals import Refusal
from tests.browsers import signed_in
from tests.world import NOON, World, later


def record_imported_voice(world: World, words: str = "三楼的灯不亮", **more: Any) -> Voice:
    return intake.record_voice(by=world.worker, now=NOON, words=words, channel="import", place=world.gh, **more).voice


def test_voided_voice_keeps_its_number_and_is_in_no_list_or_figure(world: World) -> None:
    voided_voice = record_imported_voice(world, "狗叫")
    valid_voice = record_imported_voice(world, "灯不亮")
    number = voided_voice.thread.number
    voiding.void_mistaken_voice(number=number, by=world.worker, now=later(minutes=5))
    voided_voice.refresh_from_db()

    assert (voided_voice.state, voided_voice.due_at, voided_voice.thread.number) == ("mistake", None, number)
    assert Thread.objects.get(number=number).state == "mistake"
    assert [voice.pk for voice in voices.list_unhandled_voices(world.worker)] == [valid_voice.pk]

    listed_voices = service_requests.filter_service_requests(service_requests.ServiceRequestFilters())
    assert [voice.pk for voice in listed_voices] == [valid_voice.pk]

    filter_by_number = service_requests.ServiceRequestFilters(numbers=(number,))
    voices_by_number = service_requests.filter_service_requests(filter_by_number)
    assert [row["status"] for row in service_requests.serialize_service_requests(voices_by_number)] == ["closed"]

    day = NOON.date()
    heard_figure = figures.find_quotable_figure("heard")
    assert heard_figure
    assert heard_figure.ask("BG/GH/", day, day) == 1
    this_month = Month(day.year * 100 + day.month)
    assert month.FIGURE_TYPES["heard"].rows(this_month, NOON).count() == 1
    assert compute_overview(world.clerk, span=1, now=later(minutes=6)).channels.total() == 1

    _clusters, clustered_voices, _place_names = topics.cluster_recent_voices(later(minutes=6))
    assert len(clustered_voices) == 1
    assert not search.filter_by_search(Voice.objects.all(), "voice", "狗叫")
    assert list(checks.run_integrity_checks()) == []


def test_voiding_is_entered_in_the_register_without_words(world: World) -> None:
    voice = record_imported_voice(world)
    voiding.void_mistaken_voice(number=voice.thread.number, by=world.worker, now=NOON)
    entry = Entry.objects.get(verb="entered_by_mistake")

    assert (entry.thread, entry.payload, entry.actor) == (voice.thread, "{}", world.worker.ref)


def test_integrity_check_finds_a_voided_voice_without_an_entry(world: World) -> None:
    voice = record_imported_voice(world)
    Voice.objects.filter(pk=voice.pk).update(state="mistake")

    assert any("录入有误" in finding.what for finding in checks.run_integrity_checks())


def test_voice_that_was_acted_on_cannot_be_voided(world: World) -> None:
    answered_voice = record_imported_voice(world)
    confirmed_voice = record_imported_voice(world)
    supplemented_voice = record_imported_voice(world)
    intake.answer_voice_directly(number=answered_voice.thread.number, text="今天换", by=world.worker, now=NOON)
    intake.confirm_transcribed_voice_text(number=confirmed_voice.thread.number, by=world.colleague, now=NOON)
    intake.add_voice_supplement(number=supplemented_voice.thread.number, words="四楼也是", by=world.worker, now=NOON)
    for voice in (answered_voice, confirmed_voice, supplemented_voice):
        with pytest.raises(Refusal, match=voice.thread.number):
            voiding.void_mistaken_voice(number=voice.thread.number, by=SYSTEM, now=NOON)

    assert not Voice.objects.filter(state="mistake").exists()


def test_worker_of_another_community_cannot_void_a_voice(world: World) -> None:
    number = record_imported_voice(world).thread.number
    with pytest.raises(Http404):
        voiding.void_mistaken_voice(number=number, by=world.stranger, now=NOON)


def test_voided_voice_refuses_further_actions(world: World) -> None:
    number = record_imported_voice(world).thread.number
    voiding.void_mistaken_voice(number=number, by=world.worker, now=NOON)
    with pytest.raises(Refusal, match="录入有误已撤销"):
        intake.add_voice_supplement(number=number, words="还有", by=world.worker, now=NOON)
    with pytest.raises(Refusal, match="录入有误已撤销"):
        intake.withdraw_voice(number=number, by=world.worker, now=NOON)
    with pytest.raises(Refusal, match="录入有误"):
        intake.answer_voice_directly(number=number, text="好", by=world.worker, now=NOON)


def test_pages_say_that_the_voice_was_voided(world: World) -> None:
    voice = record_imported_voice(world, with_slip=False, speaker=Speaker(name="王女士", phone="13800000000"))
    voiding.void_mistaken_voice(number=voice.thread.number, by=world.worker, now=NOON)

    assert "因录入有误已撤销" in Client().get(f"/t/{voice.thread.number}/").content.decode()

    worker = signed_in("gh-worker", "worker", world.gh)
    page = worker.get(f"/desk/voice/{voice.thread.number}/").content.decode()
    assert "录入有误" in page
    for action_label in ("当场答复了", "印回执", "看电话号码"):
        assert action_label not in page


def test_words_of_a_voided_voice_are_kept_for_a_month(world: World) -> None:
    voice = record_imported_voice(world, where="三幢门口")
    voiding.void_mistaken_voice(number=voice.thread.number, by=world.worker, now=NOON)

    deleted_on_day_30 = list(retention.delete_all_expired(now=later(days=30)))
    assert "voice.mistakes" not in {name for name, count in deleted_on_day_30 if count}

    deleted_on_day_31 = list(retention.delete_all_expired(now=later(days=31)))
    assert ("voice.mistakes", 1) in deleted_on_day_31

    voice.refresh_from_db()
    assert (voice.where, voice.words.text) == ("", "")
    assert list(checks.run_integrity_checks()) == []
