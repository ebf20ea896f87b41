"""Linking, splitting, merging and unmerging: which deadline holds, whose evaluations count, and floods of equal
voices.
"""

from __future__ import annotations

from datetime import date, datetime, timedelta

import pytest
from django.http import Http404
from django.test import Client

from mulin.apps.voice.actions import evaluations, intake, linking, matter_merging, matters, unit_actions, verdicts
from mulin.apps.voice.actions.intake import Speaker
from mulin.apps.voice.actions.receipts import Receipt
from mulin.apps.voice.actions.unit_actions import Photo
from mulin.apps.voice.models import Commitment, Evaluation, Matter, Voice
from mulin.apps.voice.queries import voices
from mulin.apps.voice.rules.matter import Phase
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.records import checks
from mulin.core.records.models import Entry
from mulin.core.refusals import Refusal
from tests.apps.voice.test_matter_workflow import (
    build_slip_holder,
    is_register_intact,
    open_sample_matter,
    promise_and_deliver,
    record_sample_voice,
)
from tests.browsers import signed_in
from tests.world import NOON, World, build_jpeg, later

pytestmark = pytest.mark.django_db


def split_off_voices(world: World, number: str, moving_numbers: list[str], **more: object) -> Matter:
    arguments = {
        "voices": moving_numbers,
        "title": "单元门关不上",
        "description": "一单元的门。",
        "category": "property",
        "klass": "ordinary",
        "reason": "说的是门，不是灯",
        "by": world.worker,
        "now": later(days=2),
        **more,
    }
    return matter_merging.split_matter(number=number, **arguments)


def open_matter_of_three_voices(world: World) -> tuple[str, str, str]:
    """Return the numbers of a matter's three voices.

    The matter is opened from `first` and has its number. `second` is the oldest voice, recorded at `NOON`.
    """
    second = record_sample_voice(world, "门关不上").voice.thread.number
    first = record_sample_voice(world, now=later(hours=5), speaker=Speaker(person=world.li)).voice.thread.number
    third = record_sample_voice(world, "单元门坏了", now=later(hours=6), speaker=Speaker()).voice.thread.number
    open_sample_matter(world, first, now=later(hours=7))
    for number in (second, third):
        linking.link_voice_to_matter(voice=number, matter=first, by=world.worker, now=later(hours=8), reason="")
    return first, second, third


def read_voice_facts(number: str) -> tuple[object, ...]:
    voice = Voice.objects.select_related("words").get(thread__number=number)
    return voice.words.text, voice.slip_mac, voice.recorded_at, voice.heard_at, voice.recorded_by


def record_lamp_voices(world: World, count: int, words: str = "第{}盏灯") -> list[str]:
    """Record one voice for each of `count` lamps and return their numbers."""
    return [record_sample_voice(world, words.format(index)).voice.thread.number for index in range(count)]


def test_some_voices_become_a_matter_of_their_own_and_both_have_their_own_clock(world: World) -> None:
    first, second, third = open_matter_of_three_voices(world)
    facts_before = [read_voice_facts(number) for number in (first, second, third)]
    shared_matter = Matter.objects.get(thread__number=first)

    assert shared_matter.clock_start == NOON, "the oldest voice governs"

    new_matter = split_off_voices(world, first, [second, third])
    old_matter = Matter.objects.get(thread__number=first)
    assert (new_matter.thread.number, new_matter.voice_count, new_matter.clock_start) == (second, 2, NOON)
    assert (old_matter.voice_count, old_matter.clock_start) == (1, later(hours=5))
    assert old_matter.due_at is not None
    assert shared_matter.due_at is not None
    assert old_matter.due_at >= shared_matter.due_at

    old_verbs = [entry.verb for entry in Entry.objects.filter(thread=old_matter.thread).order_by("seq")]
    assert old_verbs[-3:] == ["unlinked", "unlinked", "split"]
    new_verbs = list(Entry.objects.filter(thread=new_matter.thread).order_by("seq").values_list("verb", flat=True))
    assert new_verbs[-1] == "opened"
    assert [read_voice_facts(number) for number in (first, second, third)] == facts_before
    assert is_register_intact()

    # Merging the two and undoing that leaves the voices untouched as well.
    matter_merging.merge_matters(number=second, into=first, by=world.worker, now=later(days=3), reason="还是一件")
    merged_matter = Matter.objects.get(thread__number=first)
    assert (merged_matter.voice_count, merged_matter.clock_start) == (3, NOON)

    matter_merging.unmerge_matter(number=second, by=world.worker, now=later(days=4), reason="就是两件")
    assert Matter.objects.get(thread__number=second).voice_count == 2
    assert [read_voice_facts(number) for number in (first, second, third)] == facts_before
    assert is_register_intact()


def test_an_extension_is_not_reviewed_while_its_matter_is_merged(world: World) -> None:
    number, other_number = record_lamp_voices(world, 2)
    open_sample_matter(world, number)
    open_sample_matter(world, other_number)
    unit_actions.make_commitment(number=number, what="换灯", due=date(2026, 3, 5), by=world.unit, now=NOON)
    unit_actions.propose_commitment_date(number=number, due=date(2026, 3, 20), text="缺货", by=world.unit, now=NOON)
    worker = signed_in("gh-worker", "worker", world.gh)
    page = worker.get(f"/desk/matter/{number}/").text
    assert "审核延期" in page
    assert ">申请延期</span>" in page

    matter_merging.merge_matters(number=number, into=other_number, by=world.worker, now=later(hours=1), reason="一件")
    page = worker.get(f"/desk/matter/{number}/").text
    assert "审核延期" not in page
    assert ">申请延期</span>" not in page
    with pytest.raises(Refusal, match="请先取消合并"):
        matters.decide_extension_request(number=number, agreed=True, by=world.worker, now=later(hours=2))

    matter_merging.unmerge_matter(number=number, by=world.worker, now=later(hours=3), reason="两件")
    matter = matters.decide_extension_request(number=number, agreed=True, by=world.worker, now=later(hours=4))
    assert matter.due_at == datetime.fromisoformat("2026-03-21T00:00+08:00")


def test_invalid_splits_are_refused(world: World) -> None:
    first, second, third = open_matter_of_three_voices(world)
    for moving_numbers, message in (
        ([], "请勾选"),
        ([first], "不能单独拆分"),
        ([first, second, third], "不能单独拆分"),
    ):
        with pytest.raises(Refusal, match=message):
            split_off_voices(world, first, moving_numbers)

    with pytest.raises(Refusal, match="拆分原因"):
        split_off_voices(world, first, [second], reason=" ")

    with pytest.raises(Http404):
        split_off_voices(world, first, [second], by=world.stranger)

    unrelated_number = record_sample_voice(world, "另一条").voice.thread.number
    with pytest.raises(Refusal, match="不属于本事项"):
        split_off_voices(world, first, [unrelated_number])
    assert Matter.objects.count() == 1
    assert is_register_intact()


def test_split_off_matter_inherits_the_escalation_level(world: World) -> None:
    numbers = open_matter_of_three_voices(world)
    first, second, _third = numbers
    promise_and_deliver(world, first, start=20)
    for number in numbers:
        by = Viewer(slips=frozenset({number}))
        evaluated_at = later(hours=30)
        evaluations.record_evaluation(
            voice=number, heard=True, solved=False, satisfied=1, how="slip", by=by, now=evaluated_at
        )

    matter = Matter.objects.get(thread__number=first)

    assert matter.level > 0

    new_matter = split_off_voices(world, first, [second])
    assert (new_matter.level, new_matter.holder_id) == (matter.level, matter.holder_id)
    assert is_register_intact()


def test_a_merged_matter_is_unmerged_after_the_other_was_delivered(world: World) -> None:
    source_slip = record_sample_voice(world)
    target_slip = record_sample_voice(world, "二楼的灯", now=later(hours=1))
    source_number = source_slip.voice.thread.number
    target_number = target_slip.voice.thread.number
    open_sample_matter(world, source_number, now=later(hours=2))
    open_sample_matter(world, target_number, now=later(hours=2))
    facts_before = [read_voice_facts(source_number), read_voice_facts(target_number)]
    matter_merging.merge_matters(
        number=source_number, into=target_number, by=world.worker, now=later(hours=3), reason="同一盏灯"
    )

    assert Matter.objects.get(thread__number=target_number).clock_start == NOON

    worker = signed_in("gh-worker", "worker", world.gh)
    target_link = f'href="/desk/matter/{target_number}/"'
    assert target_link in worker.get(f"/desk/matter/{source_number}/").content.decode()

    matter = promise_and_deliver(world, target_number, start=4)
    assert matter.phase == Phase.DONE

    unmerged_matter = matter_merging.unmerge_matter(
        number=source_number, by=world.worker, now=later(days=1), reason="是两盏灯"
    )
    target_matter = Matter.objects.get(thread__number=target_number)
    assert (unmerged_matter.phase, unmerged_matter.voice_count, unmerged_matter.clock_start) == (Phase.ASKED, 1, NOON)
    assert target_link not in worker.get(f"/desk/matter/{source_number}/").content.decode()
    assert unmerged_matter.due_at is not None
    assert (target_matter.phase, target_matter.voice_count) == (Phase.DONE, 1)
    assert target_matter.clock_start == later(hours=1)
    assert [read_voice_facts(source_number), read_voice_facts(target_number)] == facts_before

    # Only the speaker of the delivered matter can evaluate.
    evaluations.record_evaluation(
        voice=target_number,
        heard=True,
        solved=True,
        satisfied=5,
        how="slip",
        by=build_slip_holder(target_slip),
        now=later(days=2),
    )
    assert Matter.objects.get(thread__number=target_number).outcome == "solved"

    with pytest.raises(Refusal, match="现在还不能评价"):
        evaluations.record_evaluation(
            voice=source_number,
            heard=True,
            solved=True,
            satisfied=5,
            how="slip",
            by=build_slip_holder(source_slip),
            now=later(days=2),
        )
    assert is_register_intact()


def test_a_merge_never_puts_an_answer_off(world: World) -> None:
    lamp = record_sample_voice(world, "灯不亮").voice.thread.number
    cable = record_sample_voice(world, "电线掉下来了").voice.thread.number
    open_sample_matter(world, lamp)
    open_sample_matter(world, cable, klass="danger")
    due = Matter.objects.get(thread__number=cable).due_at
    with pytest.raises(Refusal, match=f"请改为将 {lamp} 合并到本事项"):
        matter_merging.merge_matters(number=cable, into=lamp, by=world.worker, now=later(hours=1), reason="同一根线")
    assert Matter.objects.get(thread__number=cable).due_at == due

    matter_merging.merge_matters(number=lamp, into=cable, by=world.worker, now=later(hours=1), reason="同一根线")
    assert Matter.objects.get(thread__number=cable).due_at == due
    assert is_register_intact()


def merge_two_lamps_by_mistake(world: World) -> tuple[list[Receipt], str, str]:
    """Merge a matter of one voice (the source) into one of three voices (the target), and deliver the target.

    Return the four voices' slips, with the source's first, and the numbers of the source and of the target.
    """
    slips = [
        record_sample_voice(world, f"第{index}盏灯不亮", now=later(minutes=index), speaker=Speaker())
        for index in range(4)
    ]
    source_slip, target_slip, *linked_slips = slips
    source_number = source_slip.voice.thread.number
    target_number = target_slip.voice.thread.number
    open_sample_matter(world, source_number, now=later(hours=1))
    open_sample_matter(world, target_number, now=later(hours=1))
    for slip in linked_slips:
        linking.link_voice_to_matter(
            voice=slip.voice.thread.number, matter=target_number, by=world.worker, now=later(hours=1), reason=""
        )

    matter_merging.merge_matters(
        number=source_number, into=target_number, by=world.worker, now=later(hours=2), reason="同一盏灯"
    )
    promise_and_deliver(world, target_number, start=3)
    return slips, source_number, target_number


def record_evaluation(slip: Receipt, at: datetime, *, solved: bool) -> None:
    number = slip.voice.thread.number
    evaluations.record_evaluation(
        voice=number, heard=True, solved=solved, satisfied=4, how="slip", by=Viewer(slips=frozenset({number})), now=at
    )


def test_unmerging_removes_the_leavers_evaluation_and_the_others_decide(world: World) -> None:
    """The leaver is the source's only speaker, who says "not solved". The target has three speakers of its own."""
    slips, source_number, target_number = merge_two_lamps_by_mistake(world)
    leavers_slip, target_slip, linked_slip, last_slip = slips
    record_evaluation(leavers_slip, later(days=1), solved=False)
    record_evaluation(target_slip, later(days=1), solved=True)
    record_evaluation(linked_slip, later(days=1), solved=True)

    # Somebody who has evaluated cannot be split off. Only undoing a merge takes an evaluation out of the count.
    with pytest.raises(Refusal, match="请取消合并"):
        split_off_voices(world, target_number, [linked_slip.voice.thread.number])

    unmerged_matter = matter_merging.unmerge_matter(
        number=source_number, by=world.worker, now=later(days=2), reason="是两盏灯"
    )
    target_matter = Matter.objects.get(thread__number=target_number)

    assert (unmerged_matter.phase, unmerged_matter.voice_count, unmerged_matter.judged_count) == (Phase.ASKED, 1, 0)
    assert (target_matter.phase, target_matter.voice_count) == (Phase.DONE, 3)
    assert target_matter.judged_count == 2  # the leaver's "not solved" no longer counts
    assert target_matter.judged_yes == 2
    assert Evaluation.objects.count() == 3, "what was said stays"

    # Merging again brings the leaver's evaluation back into the count, so the leaver cannot give a second one.
    matter_merging.merge_matters(
        number=source_number, into=target_number, by=world.worker, now=later(days=2), reason="还是一盏"
    )
    assert Matter.objects.get(thread__number=target_number).judged_count == 3

    with pytest.raises(Refusal, match="本轮已评价"):
        record_evaluation(leavers_slip, later(days=2), solved=True)

    # After a second unmerging only the target's three speakers count. Two have said "solved", which is a majority
    # even when the last one says "not solved".
    matter_merging.unmerge_matter(number=source_number, by=world.worker, now=later(days=2), reason="是两盏灯")
    record_evaluation(last_slip, later(days=3), solved=False)
    target_matter.refresh_from_db()
    assert (target_matter.outcome, target_matter.judged_yes, target_matter.judged_count) == ("solved", 2, 3)
    assert is_register_intact()


# One verdict for each of the four speakers; None is silence, and the first speaker leaves with the unmerged matter.
# Expected are the phase, the outcome and the number of evaluations of the matter that the other three stay in.
@pytest.mark.parametrize(
    ("answers", "expected"),
    [
        ((True, None, None, None), ("closed", "unjudged", 0)),
        ((True, True, True, False), ("closed", "solved", 3)),
        # A tie is left, which is not solved. The matter reopens for a new round, which has no evaluations yet.
        ((True, True, False, None), ("open", "", 0)),
    ],
)
def test_closed_matter_is_recounted_after_unmerging(
    world: World, answers: tuple[bool | None, ...], expected: tuple[str, str, int]
) -> None:
    slips, source_number, target_number = merge_two_lamps_by_mistake(world)
    for slip, solved in zip(slips, answers, strict=True):
        if solved is not None:
            record_evaluation(slip, later(days=1), solved=solved)

    verdicts.close_evaluation_windows(now=later(days=20))

    assert Matter.objects.get(thread__number=target_number).outcome == "solved"

    matter_merging.unmerge_matter(number=source_number, by=world.worker, now=later(days=21), reason="是两盏灯")
    target_matter = Matter.objects.get(thread__number=target_number)
    assert (target_matter.phase, target_matter.outcome, target_matter.judged_count) == expected
    assert Client().get(f"/t/{target_number}/").status_code == 200
    assert is_register_intact()


def test_what_was_promised_before_the_merge_is_promised_again_after_it_is_undone(world: World) -> None:
    source_number, target_number = record_lamp_voices(world, count=2)
    for number in (source_number, target_number):
        open_sample_matter(world, number)

    unit_actions.accept_matter(number=source_number, by=world.unit, now=later(hours=1))
    day = to_local_date(later(days=3))
    unit_actions.make_commitment(number=source_number, what="换灯", due=day, by=world.unit, now=later(hours=1))
    matter_before = Matter.objects.get(thread__number=source_number)
    matter_merging.merge_matters(
        number=source_number, into=target_number, by=world.worker, now=later(hours=2), reason="同一盏"
    )
    unmerged_matter = matter_merging.unmerge_matter(
        number=source_number, by=world.worker, now=later(hours=3), reason="不是"
    )

    assert (unmerged_matter.phase, unmerged_matter.due_at) == (Phase.PROMISED, matter_before.due_at)

    promise = Commitment.objects.get()
    unit_actions.deliver_commitment(
        number=source_number,
        commitment=promise.uuid,
        text="好了",
        photos=[Photo(build_jpeg())],
        by=world.unit,
        now=later(hours=4),
    )
    assert Matter.objects.get(thread__number=source_number).phase == Phase.DONE
    assert is_register_intact()


def test_unlinked_voice_stays_out_and_chained_merges_are_undone_from_the_last(world: World) -> None:
    source_number, extra_number, target_number, final_number = record_lamp_voices(world, count=4)
    for number in (source_number, target_number, final_number):
        open_sample_matter(world, number)

    linking.link_voice_to_matter(
        voice=extra_number, matter=source_number, by=world.worker, now=later(hours=2), reason=""
    )
    matter_merging.merge_matters(
        number=source_number, into=target_number, by=world.worker, now=later(hours=3), reason="同一件"
    )
    linking.unlink_voice_from_matter(
        voice=extra_number, matter=target_number, by=world.worker, now=later(hours=4), reason="不是"
    )
    matter_merging.merge_matters(
        number=target_number, into=final_number, by=world.worker, now=later(hours=5), reason="同一件"
    )
    with pytest.raises(Refusal, match=f"请先取消 {target_number} 的合并"):
        matter_merging.unmerge_matter(number=source_number, by=world.worker, now=later(hours=6), reason="不是")

    matter_merging.unmerge_matter(number=target_number, by=world.worker, now=later(hours=6), reason="不是")
    matter_merging.unmerge_matter(number=source_number, by=world.worker, now=later(hours=7), reason="不是")

    for number in (source_number, target_number, final_number):
        assert Matter.objects.get(thread__number=number).voice_count == 1
    assert Voice.objects.get(thread__number=extra_number).state == "waiting"
    assert is_register_intact()


def record_flood(world: World, count: int) -> list[str]:
    arguments = {"now": NOON, "words": "楼下垃圾站太臭了", "channel": "web", "place": world.gh, "with_slip": False}
    return [intake.record_voice(by=Viewer(), **arguments).voice.thread.number for _ in range(count)]


def test_a_thousand_equal_voices_are_one_row_and_one_press_joins_them_all(world: World) -> None:
    record_flood(world, 1000)
    other_number = record_sample_voice(world, "楼道灯不亮", now=later(minutes=1)).voice.thread.number
    other_community_slip = intake.record_voice(
        by=world.clerk, now=NOON, words="楼下垃圾站太臭了", channel="web", place=world.yx
    )
    # Collapsing keeps one voice for each text in a community, and annotates it with `same`, the number of such voices.
    collapsed_voices = voices.collapse_identical_voices(voices.list_unhandled_voices(world.worker))
    heaps = list(collapsed_voices.values_list("thread__number", "same"))

    assert [size for _number, size in heaps] == [1000, 1]

    page = signed_in("gh-worker", "worker", world.gh).get("/desk/voices/").content.decode()
    assert "相同诉求 1000 条" in page
    assert '待受理<i class="n">1001</i>' in page

    first_number, _size = heaps[0]
    matter = open_sample_matter(world, first_number, same=True)  # also links the community's voices with this text
    assert matter.voice_count == 1000
    assert Voice.objects.filter(state="linked").count() == 1000

    remaining_voices = voices.collapse_identical_voices(voices.list_unhandled_voices(world.clerk))
    assert set(remaining_voices.values_list("same", flat=True)) == {1}

    other_community_slip.voice.refresh_from_db()
    assert other_community_slip.voice.state == "waiting", "the same words elsewhere are another thing"
    assert Voice.objects.get(thread__number=other_number).state == "waiting"
    assert list(checks.run_integrity_checks()) == []


def test_named_voices_are_opened_together(world: World) -> None:
    first_number, second_number, third_number = record_lamp_voices(world, count=3, words="第{}盏灯不亮")
    with pytest.raises(Http404):
        open_sample_matter(world, first_number, together=[second_number, "GH-2026-999999-9"])
    assert Voice.objects.get(thread__number=first_number).state == "waiting", "all or nothing"

    matter = open_sample_matter(world, first_number, together=[second_number])
    assert matter.voice_count == 2

    with pytest.raises(Refusal, match="已处理"):
        open_sample_matter(world, third_number, together=[second_number])
    assert is_register_intact()


def test_sender_over_the_daily_limit_is_refused_without_losing_any_text(world: World) -> None:
    client = Client()
    words = "楼下垃圾站太臭了，天天如此"
    fields = {"community": world.gh.pk, "words": words, "kind": "complaint"}
    responses = [client.post("/say/", {**fields, "key": f"flood-{index}"}) for index in range(40)]

    accepted_count = [response.status_code for response in responses].count(302)
    assert accepted_count == Voice.objects.count() == 30

    last_response = responses[-1]
    assert last_response.status_code == 422
    assert "今日提交次数已达上限" in last_response.content.decode()
    assert words in last_response.content.decode()


@pytest.mark.parametrize(
    ("fields", "status", "message"),
    [
        ({"words": "长" * 50_000}, 422, "最多 20000 个字，当前 50000 个字"),
        ({"words": "🏮👵🏽‍🦳🇨🇳"}, 302, ""),
        ({"words": "灯坏了", "name": "13800000000"}, 422, "像是电话号码"),
        ({"words": "灯坏了", "name": "000-1234 5678"}, 422, "像是电话号码"),
        ({"words": "灯坏了", "name": "3幢的老李"}, 302, ""),
    ],
)
def test_odd_input_gets_a_clear_answer(world: World, fields: dict[str, str], status: int, message: str) -> None:
    response = Client().post("/say/", {"community": world.gh.pk, "kind": "complaint", **fields})

    assert response.status_code == status
    assert message in response.content.decode()
    if status == 422:
        assert Voice.objects.count() == 0
        assert fields["words"][:20] in response.content.decode(), "what was typed is kept"
    else:
        assert Voice.objects.count() == 1


def test_emoji_alone_are_kept_and_find_nothing(world: World) -> None:
    slip = record_sample_voice(world, "😀😀😀😀😀")
    page = signed_in("gh-worker", "worker", world.gh).get(f"/desk/voice/{slip.voice.thread.number}/")

    assert page.status_code == 200
    assert "😀😀😀😀😀" in page.content.decode()


def test_resident_links_an_own_voice_to_a_running_matter(world: World) -> None:
    number = record_sample_voice(world).voice.thread.number
    open_sample_matter(world, number)
    client = Client()
    fields = {"community": world.gh.pk, "words": "楼道灯不亮，晚上不敢下楼，怕摔", "kind": "complaint", "key": "own"}
    client.post("/say/", fields)
    own_voice = Voice.objects.latest("pk")

    said_url = f"/said/{own_voice.thread.number}/"
    strangers_response = Client().post(f"{said_url}me-too/", {"number": number})
    assert strangers_response.status_code == 404

    joined_page = client.post(f"{said_url}me-too/", {"number": number}, follow=True)
    assert f"合并办理，事项编号 {number}" in joined_page.content.decode()

    own_voice.refresh_from_db()
    assert own_voice.state == "linked"
    assert own_voice.links.get().reason == linking.SELF_LINK_REASON
    assert is_register_intact()


def test_joining_a_finished_matter_or_one_of_another_community_is_refused(world: World) -> None:
    number = record_sample_voice(world).voice.thread.number
    open_sample_matter(world, number)
    local_slip = record_sample_voice(world)
    remote_slip = record_sample_voice(world, place=world.yx, by=world.clerk)
    slip_holder = Viewer(slips=frozenset({local_slip.voice.thread.number, remote_slip.voice.thread.number}))
    with pytest.raises(Refusal, match="其他社区"):
        linking.link_own_voice_to_matter(
            voice=remote_slip.voice.thread.number, matter=number, by=slip_holder, now=later(hours=3)
        )

    promise_and_deliver(world, number)
    with pytest.raises(Refusal, match="已办好或已结案"):
        linking.link_own_voice_to_matter(
            voice=local_slip.voice.thread.number, matter=number, by=slip_holder, now=NOON + timedelta(days=1)
        )
    assert is_register_intact()


def test_a_withdrawn_voice_is_not_brought_back_by_unlinking_or_splitting(world: World) -> None:
    first, second, third = open_matter_of_three_voices(world)
    intake.withdraw_voice(number=second, by=world.worker, now=later(hours=5), forget=True)

    with pytest.raises(Refusal, match="已撤回"):
        linking.unlink_voice_from_matter(
            voice=second, matter=first, reason="另一件事", by=world.worker, now=later(hours=6)
        )
    with pytest.raises(Refusal, match="已撤回"):
        split_off_voices(world, first, [second])

    assert [voice.thread.number for voice in voices.list_splittable_voices(Matter.objects.get())] == [third]
