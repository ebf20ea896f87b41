"""The main job through the actions: said, made a matter, promised, delivered, judged, reopened one level higher.

NOON is 12:00 on 2 March 2026 in Shanghai, and `later` counts from it. `world.unit` is a login of the property company.
"""

from __future__ import annotations

from datetime import date, datetime, timedelta
from zoneinfo import ZoneInfo

import pytest
from django.http import Http404

from mulin.apps.voice.actions import (
    evaluations,
    intake,
    linking,
    matter_merging,
    matters,
    receipts,
    unit_actions,
    verdicts,
)
from mulin.apps.voice.actions.intake import Speaker
from mulin.apps.voice.actions.unit_actions import Photo
from mulin.apps.voice.models import Commitment, Matter, Voice
from mulin.apps.voice.rules.matter import Phase
from mulin.core.gate import Viewer
from mulin.core.records import checks
from mulin.core.records.models import Entry
from mulin.core.refusals import Refusal
from tests.world import NOON, World, build_jpeg, later

pytestmark = pytest.mark.django_db


def record_sample_voice(world: World, words: str = "楼道灯不亮，晚上不敢下楼。", **more: object) -> intake.Receipt:
    arguments = {
        "by": world.worker,
        "now": NOON,
        "words": words,
        "channel": "counter",
        "place": world.door,
        "speaker": Speaker(person=world.wang),
        "words_for_unit": True,
        **more,
    }
    return intake.record_voice(**arguments)


def open_sample_matter(world: World, number: str, **more: object) -> Matter:
    arguments = {
        "number": number,
        "title": "3 幢楼道灯不亮",
        "description": "二楼到三楼的灯坏了。",
        "category": "shared",
        "klass": "ordinary",
        "ask": world.property,
        "by": world.worker,
        "now": later(hours=1),
        **more,
    }
    return matters.open_matter(**arguments)


def promise_and_deliver(world: World, number: str, *, by: Viewer | None = None, start: float = 2) -> Matter:
    """Promise a repair `start` hours after noon, and deliver it an hour later."""
    unit = by or world.unit
    matter = unit_actions.make_commitment(
        number=number, what="换灯", due=date(2026, 3, 5), by=unit, now=later(hours=start), key=f"p{start}"
    )
    commitment = Commitment.objects.filter(matter=matter).latest("pk")
    return unit_actions.deliver_commitment(
        number=number,
        commitment=commitment.uuid,
        text="换好了",
        photos=[Photo(build_jpeg())],
        by=unit,
        now=later(hours=start + 1),
    )


def build_slip_holder(slip: intake.Receipt) -> Viewer:
    return Viewer(slips=frozenset({slip.voice.thread.number}))


def is_register_intact() -> bool:
    return list(checks.run_integrity_checks()) == []


def test_matter_is_closed_when_its_speaker_says_it_is_solved(world: World) -> None:
    slip = record_sample_voice(world)
    number = slip.voice.thread.number

    assert number.startswith("GH-2026-000001-")
    retyped_secret = slip.secret.lower().replace("-", " ")
    assert receipts.is_receipt_secret_valid(slip.voice, retyped_secret)

    matter = open_sample_matter(world, number)
    assert matter.thread.number == number
    assert matter.phase == Phase.ASKED
    next_midnight = slip.voice.recorded_at.replace(hour=16, minute=0)  # 16:00 UTC is midnight in Shanghai
    assert matter.due_at == next_midnight + timedelta(days=7)

    unit_actions.accept_matter(number=number, by=world.unit, now=later(hours=2))
    matter = promise_and_deliver(world, number)
    assert (matter.phase, matter.outcome) == (Phase.DONE, "")

    matter = evaluations.record_evaluation(
        voice=number, heard=True, solved=True, satisfied=5, how="slip", by=build_slip_holder(slip), now=later(days=1)
    )
    assert (matter.phase, matter.outcome) == (Phase.CLOSED, "solved")
    assert is_register_intact()


def test_not_solved_reopens_one_level_higher_up_to_a_meeting(world: World) -> None:
    slip = record_sample_voice(world)
    number = slip.voice.thread.number
    open_sample_matter(world, number)
    holders = []
    # Each round takes 30 hours, and is delivered by whoever holds the matter at that level.
    for level, unit in enumerate([world.unit, world.worker, world.clerk]):
        promise_and_deliver(world, number, by=unit, start=2 + 30 * level)
        matter = evaluations.record_evaluation(
            voice=number,
            heard=True,
            solved=False,
            satisfied=2,
            how="slip",
            by=build_slip_holder(slip),
            now=later(hours=10 + 30 * level),
            key=f"j{level}",
        )
        holders.append((matter.level, matter.holder.key, matter.phase))

    assert holders == [(1, "GH:committee", "open"), (2, "street:office", "open"), (3, "street:office", "meeting")]

    with pytest.raises(Refusal, match="不在办理中"):
        unit_actions.make_commitment(
            number=number, what="再来", due=date(2026, 3, 20), by=world.clerk, now=later(days=5)
        )
    assert is_register_intact()


def test_a_recorder_without_a_record_is_not_taken_for_a_speaker_without_one(world: World) -> None:
    fields = {"words": "井盖半夜响", "channel": "phone", "place": world.gh}
    receipt = intake.record_voice(speaker=intake.Speaker(name="张先生"), by=world.worker, now=NOON, **fields)
    number = receipt.voice.thread.number
    open_sample_matter(world, number)
    promise_and_deliver(world, number)
    evaluation = {"voice": number, "heard": True, "solved": True, "satisfied": 5, "now": later(days=1)}

    with pytest.raises(Refusal, match="该诉求由您登记，请交由其他同事回访"):
        evaluations.record_evaluation(how="phone", by=world.worker, **evaluation)


def test_only_those_who_spoke_judge(world: World) -> None:
    """A speaker evaluates with the slip (`how="slip"`), or tells a member of staff who calls back (`how="phone"`).

    `world.worker` recorded the voice, `world.colleague` works beside her, `world.stranger` works in another community,
    and `world.callback` makes the sub-district's call-backs.
    """
    slip = record_sample_voice(world)
    number = slip.voice.thread.number
    open_sample_matter(world, number)
    promise_and_deliver(world, number)
    evaluation = {"voice": number, "heard": True, "solved": True, "satisfied": 5, "now": later(days=1)}
    with pytest.raises(Refusal, match="该诉求由您登记，请交由其他同事回访"):
        evaluations.record_evaluation(how="phone", by=world.worker, **evaluation)

    with pytest.raises(Http404):
        evaluations.record_evaluation(how="phone", by=world.stranger, **evaluation)

    with pytest.raises(Http404):
        evaluations.record_evaluation(how="slip", by=world.colleague, **evaluation)

    unit_with_slip = Viewer(ref=world.unit.ref, groups=world.unit.groups, slips=frozenset({number}))
    with pytest.raises(Refusal, match="承办单位不能评价"):
        evaluations.record_evaluation(how="slip", by=unit_with_slip, **evaluation)

    # The caller records the answer on behalf of the speaker.
    matter = evaluations.record_evaluation(how="phone", by=world.callback, **evaluation)
    assert matter.outcome == "solved"
    assert Entry.objects.get(verb="judged").on_behalf_of == str(world.wang.uuid)


def test_matter_that_nobody_evaluates_is_closed_as_unjudged_and_can_be_reopened(world: World) -> None:
    slip = record_sample_voice(world)
    number = slip.voice.thread.number
    open_sample_matter(world, number)
    promise_and_deliver(world, number)

    closed_count = verdicts.close_evaluation_windows(now=later(days=7))
    assert closed_count == 0

    closed_count = verdicts.close_evaluation_windows(now=later(days=8))
    assert closed_count == 1
    assert Matter.objects.get().outcome == "unjudged"

    reopened_matter = evaluations.reopen_closed_matter(
        voice=number, text="又不亮了", by=build_slip_holder(slip), now=later(days=20)
    )
    assert (reopened_matter.level, reopened_matter.phase, reopened_matter.outcome) == (1, "open", "")
    assert is_register_intact()


def test_many_voices_the_majority_decides_and_the_share_is_kept(world: World) -> None:
    speaker_slips = [record_sample_voice(world)]
    speaker_slips += [
        record_sample_voice(world, f"我也看见了 {index}", speaker=Speaker(name=f"邻居{index}")) for index in range(2)
    ]
    number = speaker_slips[0].voice.thread.number
    open_sample_matter(world, number)
    for slip in speaker_slips[1:]:
        linking.link_voice_to_matter(voice=slip.voice.thread.number, matter=number, by=world.worker, now=later(hours=2))

    promise_and_deliver(world, number, start=3)
    for slip, solved in zip(speaker_slips, [True, False, False], strict=True):
        matter = evaluations.record_evaluation(
            voice=slip.voice.thread.number,
            heard=True,
            solved=solved,
            satisfied=3,
            how="slip",
            by=build_slip_holder(slip),
            now=later(days=1),
        )

    # Only one of three said "solved", so the matter is reopened.
    assert matter.level == 1  # escalated from level 0, the unit
    assert matter.round == 2  # rounds count from 1
    assert '"share":[1,3,3]' in Entry.objects.get(verb="reopened").payload  # said solved, judged, spoke
    assert is_register_intact()


def test_declined_goes_to_the_office_the_same_moment(world: World) -> None:
    number = record_sample_voice(world).voice.thread.number
    open_sample_matter(world, number)
    matter = unit_actions.decline_matter(number=number, reason="灯杆归供电", by=world.unit, now=later(hours=3))

    assert (matter.holder, matter.phase) == (world.office, "returned")

    with pytest.raises(Http404):
        matters.assign_matter_to_unit(number=number, unit=world.water, by=world.stranger, now=later(hours=4))
    matter = matters.assign_matter_to_unit(number=number, unit=world.water, by=world.worker, now=later(hours=4))
    assert (matter.holder, matter.phase, matter.level) == (world.water, "asked", 0)


def test_approved_postponement_moves_the_promise_and_the_matters_deadline(world: World) -> None:
    number = record_sample_voice(world).voice.thread.number
    open_sample_matter(world, number)
    unit_actions.make_commitment(number=number, what="换灯", due=date(2026, 3, 5), by=world.unit, now=later(hours=2))
    with pytest.raises(Refusal, match="承诺时限已是3月5日"):
        unit_actions.propose_commitment_date(
            number=number, due=date(2026, 3, 5), text="忙", by=world.unit, now=later(hours=3)
        )

    unit_actions.propose_commitment_date(
        number=number, due=date(2026, 3, 9), text="灯没到货", by=world.unit, now=later(hours=3)
    )
    matter = matters.decide_extension_request(number=number, agreed=True, by=world.worker, now=later(hours=4))

    assert Commitment.objects.get().due_on == date(2026, 3, 9)
    end_of_9_march = datetime(2026, 3, 10, tzinfo=ZoneInfo("Asia/Shanghai"))
    assert matter.due_at == end_of_9_march
    assert is_register_intact()


def test_work_with_nothing_to_show_is_completed_without_a_photo(world: World) -> None:
    number = record_sample_voice(world).voice.thread.number
    open_sample_matter(world, number)
    unit_actions.make_commitment(
        number=number, what="劝阻噪音", due=date(2026, 3, 5), by=world.unit, now=later(hours=2)
    )
    delivery = {"commitment": Commitment.objects.get().uuid, "text": "已劝阻", "photos": [], "without_photo": True}
    unit_actions.deliver_commitment(number=number, by=world.unit, now=later(hours=3), **delivery)

    assert Commitment.objects.get().delivered_at == later(hours=3)


def test_missing_or_broken_photo_is_refused_and_nothing_is_recorded(world: World) -> None:
    number = record_sample_voice(world).voice.thread.number
    open_sample_matter(world, number)
    unit_actions.make_commitment(number=number, what="换灯", due=date(2026, 3, 5), by=world.unit, now=later(hours=2))
    commitment = Commitment.objects.get().uuid
    entry_count = Entry.objects.count()
    for photos in ([], [Photo(b"GIF89a not a photo")]):
        with pytest.raises((Refusal, ValueError)):
            unit_actions.deliver_commitment(
                number=number, commitment=commitment, text="好了", photos=photos, by=world.unit, now=later(hours=3)
            )

    assert Entry.objects.count() == entry_count
    assert Matter.objects.get().phase == "promised"


def test_a_second_press_records_once_and_shows_the_same_slip(world: World) -> None:
    first_slip = record_sample_voice(world, key="form-1")
    second_slip = record_sample_voice(world, key="form-1")

    assert first_slip.secret == second_slip.secret
    assert Voice.objects.count() == 1


def test_merging_keeps_every_slip_and_can_be_undone(world: World) -> None:
    old_slip = record_sample_voice(world)
    young_slip = record_sample_voice(world, "三楼也不亮", now=later(days=2), speaker=Speaker(person=world.li))
    old_number = old_slip.voice.thread.number
    young_number = young_slip.voice.thread.number
    open_sample_matter(world, old_number)
    open_sample_matter(world, young_number, now=later(days=2, hours=1))
    matter = matter_merging.merge_matters(
        number=old_number, into=young_number, by=world.worker, now=later(days=3), reason="同一盏灯"
    )

    assert matter.thread.number == young_number
    assert matter.clock_start == NOON  # the oldest voice governs
    assert matter.voice_count == 2
    assert is_register_intact()

    unmerged_matter = matter_merging.unmerge_matter(
        number=old_number, by=world.worker, now=later(days=4), reason="其实是两盏"
    )
    assert (unmerged_matter.phase, unmerged_matter.voice_count) == ("asked", 1), "it stands where it stood"
    assert Matter.objects.get(thread__number=young_number).voice_count == 1
    assert is_register_intact()


def test_a_voice_whose_matter_was_merged_leaves_only_with_the_whole_matter(world: World) -> None:
    first_number = record_sample_voice(world).voice.thread.number
    second_number = record_sample_voice(world).voice.thread.number
    open_sample_matter(world, first_number)
    open_sample_matter(world, second_number)
    matter_merging.merge_matters(
        number=second_number, into=first_number, by=world.worker, now=later(hours=2), reason="同一盏灯"
    )
    with pytest.raises(Refusal, match="取消合并"):
        linking.unlink_voice_from_matter(
            voice=second_number, matter=first_number, by=world.worker, now=later(hours=3), reason="不是"
        )

    matter_merging.unmerge_matter(number=second_number, by=world.worker, now=later(hours=3), reason="两盏灯")

    assert Matter.objects.get(thread__number=second_number).voice_count == 1


def test_forgetting_shreds_the_words_and_the_chain_stays_whole(world: World) -> None:
    slip = record_sample_voice(world, "我家里的事不想留着。")
    number = slip.voice.thread.number
    intake.withdraw_voice(number=number, by=build_slip_holder(slip), now=later(hours=1), forget=True)
    voice = Voice.objects.select_related("words").get()

    assert voice.words.text == ""
    assert voice.state == "withdrawn"
    assert is_register_intact()


def test_a_stranger_finds_nothing(world: World) -> None:
    number = record_sample_voice(world).voice.thread.number
    with pytest.raises(Http404):
        open_sample_matter(world, number, by=world.stranger)
    with pytest.raises(Http404):
        intake.withdraw_voice(number=number, by=Viewer(), now=later(hours=1))


@pytest.mark.parametrize(("words", "message"), [("  \n ", "请填写反映的内容"), ("字" * 20001, "最多 20000")])
def test_empty_or_overlong_words_are_refused_with_a_message(world: World, words: str, message: str) -> None:
    with pytest.raises(Refusal, match=message):
        record_sample_voice(world, words)


@pytest.mark.parametrize("words", ["😀😀", "𠀀𪚥龘", "a\x00b", "半个 \ud83d 字", "<script>alert(1)</script>"])
def test_strange_characters_survive(world: World, words: str) -> None:
    slip = record_sample_voice(world, words)
    assert Voice.objects.select_related("words").get(pk=slip.voice.pk).words.text
    assert is_register_intact()
