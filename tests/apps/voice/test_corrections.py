"""Corrections of a voice or matter: the right version counts, the wrong one stays with staff, people are told again.

`NOON` is on 2 March 2026, and `later(...)` counts from it. A matter's urgency (`klass`) sets its time limit: 2 hours
for "danger", 24 hours for "utility" and 7 days for "ordinary".

The argument `report` names an entry in a matter's log by its kind and its position among those of that kind, counted
from 0. So "delivered_0" is the first report that the work is done.
"""

from __future__ import annotations

import re
from datetime import date, datetime, timedelta

import pytest
from django.http import Http404
from django.test import Client

from mulin.apps.voice.actions import (
    assistance,
    attention,
    deadlines,
    evaluations,
    finishing,
    intake,
    matter_corrections,
    matter_merging,
    matters,
    unit_actions,
    verdicts,
    voice_corrections,
)
from mulin.apps.voice.actions.intake import Speaker
from mulin.apps.voice.actions.photos import Photo
from mulin.apps.voice.models import Channel, Commitment, Dispatch, Matter, Round, Voice
from mulin.apps.voice.queries.call_list import list_speakers_to_call
from mulin.apps.voice.queries.matter_filters import match_matter_flag
from mulin.apps.voice.queries.speaker_input import load_locations_and_supplements
from mulin.apps.voice.queries.timeline import build_thread_history
from mulin.apps.voice.queries.unit import list_unit_matters
from mulin.apps.voice.queries.voices import build_speaker_page
from mulin.core.dates import end_of_day
from mulin.core.gate import Viewer
from mulin.core.notifications import actions as notifications
from mulin.core.notifications.models import Notification
from mulin.core.publications.news import NewsPeriod
from mulin.core.records import checks, tasks
from mulin.core.records.models import Attachment, Entry, Sealed
from mulin.core.refusals import Changed, Refusal
from tests.news_stories import list_stories
from tests.world import NOON, World, build_jpeg, later

SEVEN_DAYS = end_of_day(date(2026, 3, 9))  # the deadline of an ordinary matter that was reported at NOON
ANYBODY = ""


def record_report(world: World, photos: tuple[Photo, ...] = ()) -> str:
    speaker = Speaker(name="周阿姨", phone="13800000001")
    receipt = intake.record_voice(
        words="楼道灯坏了",
        channel=Channel.COUNTER,
        place=world.gh,
        speaker=speaker,
        photos=photos,
        by=world.worker,
        now=NOON,
    )
    return receipt.voice.thread.number


def open_matter(world: World, klass: str = "ordinary", photos: tuple[Photo, ...] = ()) -> str:
    number = record_report(world, photos)
    wording = {"title": "灯坏了", "description": "楼道", "category": "other"}
    matters.open_matter(number=number, klass=klass, ask=world.property, by=world.worker, now=NOON, **wording)
    return number


def report_result(world: World, number: str, hours: int = 1) -> None:
    finishing.finish_matter(
        number=number, text="水管修好了", photos=[Photo(build_jpeg())], by=world.unit, now=later(hours=hours)
    )


def ring_speaker(world: World, number: str, hours: float) -> None:
    notifications.record_contact_attempt(numbers=[number], reached=True, by=world.worker, now=later(hours=hours))


def read_pending(recipient: str) -> str:
    """Join the texts of the pending notifications to a voice's speaker (by its number), or to ANYBODY."""
    pending_notifications = Notification.objects.filter(done_at=None, number__startswith=recipient).order_by("pk")
    return "".join(pending_notifications.values_list("text", flat=True))


def list_news_for_unit() -> set[str]:
    return set(Dispatch.objects.get().pending_news)


def read_public_history() -> str:
    return "".join(line.what + line.text for line in build_thread_history(Matter.objects.get().thread))


def read_register() -> str:
    return "".join(Entry.objects.values_list("payload", flat=True))


def assert_verifies() -> None:
    assert not list(checks.run_integrity_checks())


def test_speaker_reads_the_replaced_answer(world: World) -> None:
    number = record_report(world)
    intake.answer_voice_directly(number=number, text="周三来办", by=world.worker, now=later(hours=1))
    voice = voice_corrections.correct_voice_ending(
        number=number, text="周四来办", reason="看错了日历", by=world.colleague, now=later(hours=2)
    )

    assert build_speaker_page(voice, now=later(hours=2)).answer == "周四来办"
    assert read_pending(number) == "您3月2日反映的事，此前的答复有误，社区已重新答复，请凭回执查看。"
    assert not re.search("周三|周四|日历", read_register())
    assert_verifies()


def test_a_wrong_referral_goes_back_to_waiting(world: World) -> None:
    number = record_report(world)
    intake.refer_voice_elsewhere(number=number, where="供电所", by=world.worker, now=later(hours=1))
    voice = voice_corrections.correct_voice_ending(
        number=number, text="", back=True, reason="是物业的灯", by=world.worker, now=later(hours=2)
    )

    assert voice.state == "waiting"
    assert read_pending(number) == "您3月2日反映的事，此前处理有误，社区将重新办理。"
    story = build_speaker_page(voice, now=later(hours=2)).story
    assert "供电所" not in "".join(line.text for line in story)
    assert_verifies()


def test_answer_that_was_taken_back_disappears_from_the_receipt(world: World) -> None:
    number = record_report(world)
    intake.answer_voice_directly(number=number, text="周三来办", by=world.worker, now=later(hours=1))
    voice = voice_corrections.correct_voice_ending(
        number=number, text="", back=True, reason="答错了人", by=world.worker, now=later(hours=2)
    )

    assert build_speaker_page(voice, now=later(hours=2)).answer == ""


def test_the_second_of_two_corrections_from_one_version_is_refused(world: World) -> None:
    number = record_report(world)
    intake.answer_voice_directly(number=number, text="周三", by=world.worker, now=NOON)
    arguments = {"number": number, "reason": "错了", "based_on": "1", "now": later(hours=1)}
    # The same key twice is one request sent again, which is harmless.
    voice_corrections.correct_voice_ending(text="周四", by=world.worker, key="once", **arguments)
    voice_corrections.correct_voice_ending(text="周四", by=world.worker, key="once", **arguments)

    with pytest.raises(Changed):
        voice_corrections.correct_voice_ending(text="周五", by=world.colleague, **arguments)
    assert Entry.objects.filter(verb="voice_put_right").count() == 1


def test_staff_must_give_a_reason(world: World) -> None:
    number = record_report(world)
    with pytest.raises(Refusal, match="更正原因"):
        voice_corrections.correct_voice_phone(number=number, phone="13800000002", by=world.worker, now=NOON)


@pytest.mark.parametrize("heard", [False, True])
def test_a_result_taken_back_restores_the_deadline(world: World, *, heard: bool) -> None:
    """Everything that the result set off is undone. `heard` says whether the speaker had been told of it."""
    number = open_matter(world)
    report_result(world, number)
    if heard:
        ring_speaker(world, number, hours=2)
    matter = matter_corrections.take_back_unit_result(
        number=number, report="delivered_0", reason="报到了别的事上", by=world.unit, now=later(days=3)
    )

    # The matter waits for the unit again, and the period for evaluating it (`window_ends`) is gone.
    assert (matter.phase, matter.due_at, matter.window_ends) == ("asked", SEVEN_DAYS, None)
    # The result had counted as the unit's first answer.
    assert Round.objects.values_list("answered_at", "answer_due").get() == (None, SEVEN_DAYS)
    # Work that is done without a promise is stored as a commitment, which only this manager shows.
    assert not Commitment.with_unpromised.exists()
    # Nobody is to be rung for an evaluation, and the result's photo and text are no longer public.
    assert not list_speakers_to_call(world.callback, now=later(days=3))
    assert not Attachment.objects.filter(audience="public").exists()
    assert "水管" not in read_pending(number) + read_public_history()
    # Only a speaker who heard the result is told that it was wrong (有误).
    assert ("有误" in read_pending(number)) == heard
    assert_verifies()


def test_a_result_can_be_reported_again_after_it_was_taken_back(world: World) -> None:
    number = open_matter(world)
    unit_actions.make_commitment(number=number, what="换灯", due=date(2026, 3, 5), by=world.unit, now=NOON)
    for report, reported_hour in (("delivered_0", 1), ("delivered_1", 3)):
        report_result(world, number, hours=reported_hour)
        matter = matter_corrections.take_back_unit_result(
            number=number, report=report, reason="报错", by=world.worker, now=later(hours=reported_hour + 1)
        )
        assert (matter.phase, matter.due_at) == ("promised", end_of_day(date(2026, 3, 5)))
        assert Commitment.objects.get().delivered_at is None

    assert list_news_for_unit() == {"resumed"}

    assert_verifies()


def test_cannot_be_done_taken_back_revives_commitment_and_pause(world: World) -> None:
    number = open_matter(world)
    unit_actions.make_commitment(number=number, what="换灯", due=date(2026, 3, 5), by=world.unit, now=NOON)
    deadlines.pause_matter_clock(
        number=number, reason="material", until=date(2026, 3, 11), text="", by=world.worker, now=NOON
    )
    unit_actions.explain_why_matter_unsolvable(
        number=number, text="没钱", ground="预算", by=world.unit, now=later(hours=1)
    )
    matter_corrections.take_back_unit_result(
        number=number, report="explained_0", reason="点错了", by=world.unit, now=later(hours=2)
    )

    assert Commitment.objects.get().dropped_at is None
    matter = deadlines.resume_matter_clock(number=number, by=world.worker, now=later(days=1))
    assert matter.due_at == end_of_day(date(2026, 3, 6))  # the promised day, plus one day of pause
    assert_verifies()


def test_whoever_heard_only_of_the_closing_is_told_that_the_result_was_wrong(world: World) -> None:
    number = open_matter(world)
    report_result(world, number)
    # The message about the result lapses, and the speaker is reached only after the matter has closed.
    Notification.objects.update(done_at=later(days=1), outcome=Notification.Outcome.LAPSED)
    verdicts.close_evaluation_windows(now=later(days=20))
    ring_speaker(world, number, hours=20 * 24 + 1)

    matter_corrections.take_back_unit_result(
        number=number, report="delivered_0", reason="报错", by=world.worker, now=later(days=21)
    )

    assert "有误" in read_pending(number)


@pytest.mark.parametrize(("promised", "expected_rows"), [(False, []), (True, [("换灯", "3月9日", "尚未到期")])])
def test_the_newspaper_does_not_tell_a_result_that_was_taken_back(
    world: World, *, promised: bool, expected_rows: list[tuple[str, ...]]
) -> None:
    number = open_matter(world)
    if promised:
        unit_actions.make_commitment(number=number, what="换灯", due=date(2026, 3, 9), by=world.unit, now=NOON)
    report_result(world, number)
    matter_corrections.take_back_unit_result(
        number=number, report="delivered_0", reason="报错", by=world.unit, now=later(hours=2)
    )

    stories = list_stories("", NewsPeriod(world.gh.path, later(days=-1), later(days=1)))

    assert f"matter:{number}" not in [story.key for story in stories]
    assert [row[2:] for story in stories for row in story.table.rows] == expected_rows


def test_result_cannot_be_taken_back_after_it_was_evaluated(world: World) -> None:
    number = open_matter(world)
    report_result(world, number)
    evaluations.record_evaluation(
        voice=number,
        heard=True,
        solved=False,
        satisfied=1,
        how="slip",
        by=Viewer(slips=frozenset({number})),
        now=later(hours=2),
    )
    with pytest.raises(Refusal, match="反映人已评价"):
        matter_corrections.take_back_unit_result(
            number=number, report="delivered_0", reason="报错", by=world.worker, now=later(hours=3)
        )


def test_a_corrected_result_replaces_text_and_photo(world: World, client: Client) -> None:
    number = open_matter(world)
    report_result(world, number)
    wrong_photo = Attachment.objects.get()
    matter_corrections.correct_unit_report(
        number=number,
        report="delivered_0",
        text="灯换好了",
        remove=[wrong_photo.sha256],
        photos=[Photo(build_jpeg("red"))],
        reason="贴错了",
        by=world.unit,
        now=later(hours=2),
    )

    page = client.get(f"/t/{number}/").text
    assert "灯换好了" in page
    assert "已更正办理情况" in page
    assert not re.search("水管|贴错了", page + read_pending(number))
    assert "说已办好：灯换好了。请问解决了吗？" in read_pending(number)

    new_photo_url = re.findall(r'<img src="(/photo[^"]+)"', page)[0]
    assert client.get(new_photo_url).status_code == 200
    assert client.get(f"/photo/{wrong_photo.uuid}/").status_code == 404
    assert_verifies()


def test_raised_urgency_counts_from_now_and_brings_the_promise_forward(world: World) -> None:
    number = open_matter(world)
    unit_actions.make_commitment(number=number, what="换灯", due=date(2026, 3, 20), by=world.unit, now=NOON)
    matter = matter_corrections.correct_matter_urgency(
        number=number, klass="danger", reason="漏电", by=world.worker, now=later(days=1)
    )

    # The 2 hours of "danger" run from the correction, at noon on 3 March, and the promise moves to that day too.
    assert (matter.klass, matter.due_at) == ("danger", later(days=1, hours=2))
    assert Commitment.objects.get().due_on == date(2026, 3, 3)
    assert list_news_for_unit() == {"danger", "date"}
    assert "有危险" in read_pending(number)

    matter = matter_corrections.correct_matter_urgency(
        number=number, klass="ordinary", reason="点错了", by=world.worker, now=later(days=1, minutes=1)
    )
    assert matter.due_at == end_of_day(date(2026, 3, 20))
    assert "有危险" not in read_pending(ANYBODY)
    assert_verifies()


def test_urgency_lowered_in_two_steps_keeps_the_promised_day(world: World) -> None:
    number = open_matter(world)
    unit_actions.make_commitment(number=number, what="换灯", due=date(2026, 3, 20), by=world.unit, now=NOON)
    arguments = {"number": number, "reason": "点错了", "by": world.worker}
    matter_corrections.correct_matter_urgency(klass="danger", now=later(hours=1), **arguments)
    matter_corrections.correct_matter_urgency(klass="utility", now=later(hours=2), **arguments)

    matter = matter_corrections.correct_matter_urgency(klass="ordinary", now=later(hours=3), **arguments)

    assert Commitment.objects.get().due_on == date(2026, 3, 20)
    assert matter.due_at == end_of_day(date(2026, 3, 20))
    assert_verifies()


@pytest.mark.parametrize(
    ("hours", "was_late", "answer_due"),
    [(1, False, SEVEN_DAYS), (3, True, NOON + timedelta(hours=2))],
    ids=["within_two_hours", "after_two_hours"],
)
def test_lowered_urgency_keeps_having_been_late(
    world: World, hours: int, *, was_late: bool, answer_due: datetime
) -> None:
    """`Matter.due_at` is the current deadline, and `Round.answer_due` the one by which the unit's answer is rated.

    Lowering the urgency always moves the first. It moves the second only if the 2 hours of "danger" had not run out,
    so that a correction cannot turn a late answer into a timely one.
    """
    number = open_matter(world, klass="danger")
    matter = matter_corrections.correct_matter_urgency(
        number=number, klass="ordinary", reason="只是灯", by=world.worker, now=later(hours=hours)
    )
    assert matter.due_at == SEVEN_DAYS

    report_result(world, number, hours=4)
    assert Round.objects.get().answer_due == answer_due
    once_late_matters = Matter.objects.filter(match_matter_flag("was_late", world.worker, later(hours=5)))
    assert once_late_matters.exists() == was_late
    assert ("更正前已逾期" in read_public_history()) == was_late
    assert_verifies()


def test_what_went_to_the_wrong_phone_is_sent_again(world: World) -> None:
    number = open_matter(world)
    report_result(world, number)
    ring_speaker(world, number, hours=2)
    assert read_pending(number) == ""

    slip = Viewer(slips=frozenset({number}))
    voice = voice_corrections.correct_voice_phone(number=number, phone="13800000002", by=slip, now=later(hours=3))
    assert voice.telephone == "13800000002"
    assert read_pending(number).count("请问解决了吗？") == 1
    assert not Notification.objects.filter(outcome="told").exists()
    assert "1380000000" not in read_register()  # what both the wrong and the right number begin with

    intake.withdraw_voice(number=number, forget=True, by=slip, now=later(hours=4))
    assert not Sealed.objects.filter(text__contains="1380000000").exists()
    assert_verifies()


def test_replaced_photo_is_hidden_from_the_unit_until_it_is_erased(world: World) -> None:
    number = open_matter(world, photos=(Photo(build_jpeg()),))
    wrong_photo = Attachment.objects.get()
    slip = Viewer(slips=frozenset({number}))
    voice_corrections.correct_voice_photos(
        number=number, remove=[str(wrong_photo.uuid)], photos=[Photo(build_jpeg("red"))], by=slip, now=later(hours=1)
    )

    new_photo = Attachment.objects.latest("pk")
    attention.send_held_photos(number=number, uuids=[str(new_photo.uuid)], by=world.worker, now=later(hours=1))

    supplements = load_locations_and_supplements(Matter.objects.get(), staff=False).added
    shown_uuids = [photo.uuid for supplement in supplements for photo in supplement.photos]
    assert shown_uuids == [new_photo.uuid]
    assert Voice.objects.get().state == "linked"

    intake.withdraw_voice(number=number, forget=True, by=slip, now=later(hours=2))
    assert not Attachment.objects.exists()


def list_task_names(viewer: Viewer) -> list[str]:
    return [task.kind.name for task in tasks.list_open_tasks(viewer, now=later(days=7))]


def test_a_second_unit_does_its_part_while_the_first_stays_responsible(world: World) -> None:
    number = open_matter(world)
    arguments = {"number": number, "unit": world.water, "now": later(hours=1)}
    assistance.add_assisting_unit(text="查水管", by=world.worker, **arguments)
    assert Dispatch.objects.get(is_assisting=True, ended_at=None).unit == world.water
    assert list_task_names(world.water_unit) == ["voice.assist"]
    assert list_unit_matters((world.water.pk,)).count() == 1
    with pytest.raises(Http404):
        finishing.finish_matter(number=number, text="好了", photos=[Photo(build_jpeg())], by=world.water_unit, now=NOON)

    matter = assistance.report_assistance(text="水管不漏", by=world.water_unit, **arguments)
    assert (matter.phase, matter.holder, matter.due_at) == ("asked", world.property, SEVEN_DAYS)
    assert list_task_names(world.water_unit) == []
    assert "自来水营业所已完成协办部分水管不漏" in read_public_history()
    assert_verifies()


def test_a_second_units_part_follows_a_merge(world: World) -> None:
    surviving_number = open_matter(world)
    merged_number = open_matter(world)
    arguments = {"by": world.worker, "now": later(hours=1)}
    assistance.add_assisting_unit(number=merged_number, unit=world.water, text="查水管", **arguments)
    matter_merging.merge_matters(number=merged_number, into=surviving_number, reason="同一件事", **arguments)

    assert [task.key for task in tasks.list_open_tasks(world.water_unit, now=later(hours=2))] == [surviving_number]
    assert "查水管" in Client().get(f"/t/{surviving_number}/").text
    assert_verifies()


def test_a_second_unit_taken_off_loses_the_matter(world: World) -> None:
    number = open_matter(world)
    arguments = {"number": number, "unit": world.water, "by": world.worker, "now": later(hours=1)}
    assistance.add_assisting_unit(text="查水管", **arguments)
    assistance.remove_assisting_unit(text="选错了", **arguments)

    assert not Dispatch.objects.get(unit=world.water).awaits_proof
    assert not list_unit_matters((world.water.pk,)).exists()
    assert_verifies()
