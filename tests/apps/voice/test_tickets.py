"""A hotline's tickets: the earlier deadline rules, secrecy is kept, and the reply comes from the record.

`NOON` is on 2 March 2026, and `later(...)` counts from it. `build_march_time(4)` is the midnight at which 4 March
begins, so as a deadline it means "by the end of 3 March".
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import replace
from datetime import date, datetime

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext
from django.urls import reverse

from mulin.apps.voice import ticket_rows
from mulin.apps.voice.actions import (
    deadlines,
    evaluations,
    finishing,
    intake,
    linking,
    matter_merging,
    matters,
    reopening,
    speaker_corrections,
    tickets,
    unit_actions,
    verdicts,
)
from mulin.apps.voice.actions.photos import Photo
from mulin.apps.voice.actions.tickets import HotlineTicket
from mulin.apps.voice.desk import matter_forms
from mulin.apps.voice.models import Commitment, Matter, Round, Voice
from mulin.apps.voice.personal_data import erase_voice
from mulin.apps.voice.queries.similar import find_similar_items
from mulin.core.dates import ZONE
from mulin.core.exports.row_sources import RowQuery
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.notifications.models import Notification
from mulin.core.records import checks, tasks
from mulin.core.records.models import Sealed
from mulin.core.refusals import Refusal
from tests.browsers import signed_in
from tests.world import NOON, World, build_jpeg, build_world, later

WORDING = {"title": "井盖响", "description": "北门井盖松动", "category": "shared", "klass": "ordinary"}


def build_march_time(day: int, hour: int = 0) -> datetime:
    return datetime(2026, 3, day, hour, tzinfo=ZONE)


@pytest.fixture
def world(db: None) -> Iterator[World]:
    yield build_world()
    assert list(checks.run_integrity_checks()) == []


def record_ticket(world: World, ticket: str = "DH01", due: datetime | None = None, **more: object) -> str:
    hotline_ticket = HotlineTicket(
        ticket, due_at=due, handed_at=build_march_time(2, hour=9), confidential=bool(more.pop("confidential", False))
    )
    arguments = {"words": "井盖半夜响", "community": world.gh, "by": world.worker, "now": NOON, **more}
    return tickets.record_hotline_ticket(ticket=hotline_ticket, **arguments).thread.number


def accept_ticket(world: World, number: str) -> str:
    matters.open_matter(number=number, ask=world.property, by=world.worker, now=NOON, **WORDING)
    return number


def get_due(number: str) -> datetime | None:
    return Matter.objects.get(thread__number=number).due_at


def promise_repair(world: World, number: str, day: int = 20) -> None:
    unit_actions.make_commitment(number=number, what="换井盖", due=date(2026, 3, day), by=world.unit, now=NOON)


def deliver_repair(world: World, number: str) -> None:
    promise_repair(world, number)
    commitment_uuid = Commitment.objects.get(matter__thread__number=number).uuid
    proof = {"text": "井盖已更换。", "photos": [Photo(build_jpeg())], "by": world.unit, "now": later(days=1)}
    unit_actions.deliver_commitment(number=number, commitment=commitment_uuid, **proof)


def evaluate_by_slip(number: str, *, solved: bool, satisfied: int) -> None:
    answers = {"heard": True, "solved": solved, "satisfied": satisfied}
    evaluations.record_evaluation(
        voice=number, how="slip", by=Viewer(slips=frozenset({number})), now=later(days=2), **answers
    )


def set_due(world: World, number: str, due: datetime | None, ticket: str = "DH01") -> None:
    hotline_ticket = HotlineTicket(ticket, due_at=due, handed_at=build_march_time(2, hour=9))
    tickets.correct_hotline_ticket(number=number, ticket=hotline_ticket, by=world.worker, now=NOON)


def read_rows(world: World, keys: list[str] | None = None, by: Viewer | None = None) -> list[dict]:
    query = RowQuery(by or world.worker, world.street.path, date(2026, 3, 1), date(2026, 3, 31), keys)
    return [dict(row.values) for row in ticket_rows.list_ticket_rows(query)]


def list_tasks(viewer: Viewer, kind: str) -> list[date]:
    return [task.due for task in tasks.list_open_tasks(viewer, now=NOON, only=kind)]


def test_earlier_deadline_applies_to_the_waiting_voice_and_to_the_matter(world: World) -> None:
    urgent_number = record_ticket(world, due=build_march_time(2, hour=17))
    slow_number = record_ticket(world, "DH02", due=build_march_time(30))

    urgent_voice, slow_voice = Voice.objects.order_by("pk")
    assert urgent_voice.due_at == build_march_time(2, hour=17)
    assert slow_voice.due_at == build_march_time(3, hour=12)  # the voice's own deadline, a day after it was recorded

    regular_number = accept_ticket(world, record_ticket(world, "DH03"))
    regular_due = get_due(regular_number)
    accept_ticket(world, urgent_number)
    accept_ticket(world, slow_number)

    assert get_due(urgent_number) == build_march_time(2, hour=17)
    assert get_due(slow_number) == regular_due
    assert Round.objects.get(matter__thread__number=urgent_number).answer_due == build_march_time(2, hour=17)


def test_no_promise_extension_or_pause_outlasts_the_hotline_until_it_is_answered(world: World) -> None:
    number = accept_ticket(world, record_ticket(world, due=build_march_time(4)))
    promise_repair(world, number, day=10)
    unit_actions.propose_commitment_date(number=number, due=date(2026, 3, 12), text="等井盖", by=world.unit, now=NOON)
    matters.decide_extension_request(number=number, agreed=True, by=world.worker, now=NOON)
    deadlines.pause_matter_clock(
        number=number, reason="material", until=date(2026, 3, 3), text="", by=world.worker, now=NOON
    )

    # A deadline at midnight makes the day before it the task's last day.
    assert get_due(number) == build_march_time(4)
    assert list_tasks(world.unit, "voice.unit_deliver") == [date(2026, 3, 3)]

    set_due(world, number, build_march_time(6))
    assert get_due(number) == build_march_time(6)

    tickets.mark_ticket_replied(number=number, by=world.worker, now=NOON)
    # The matter's own deadline returns: the agreed 12 March plus the pause of 2 and 3 March is the end of the 14th.
    assert get_due(number) == build_march_time(15)
    assert list_tasks(world.unit, "voice.unit_deliver") == [date(2026, 3, 14)]

    tickets.mark_ticket_replied(number=number, replied=False, by=world.worker, now=NOON)
    assert get_due(number) == build_march_time(6)


def test_lateness_by_the_hotline_is_reported_once_whatever_the_own_clock_does(world: World) -> None:
    number = accept_ticket(world, record_ticket(world, due=build_march_time(3)))
    promise_repair(world, number)

    after_deadline = build_march_time(4, hour=1)
    escalated_count = deadlines.escalate_overdue_matters(now=after_deadline)
    assert escalated_count == 1

    deadlines.pause_matter_clock(
        number=number, reason="material", until=date(2026, 3, 5), text="", by=world.worker, now=after_deadline
    )
    escalated_again_count = deadlines.escalate_overdue_matters(now=build_march_time(4, hour=2))
    assert escalated_again_count == 0


def test_hotline_deadline_follows_its_ticket_through_links_splits_and_merges(world: World) -> None:
    matter_number = accept_ticket(world, record_ticket(world, "DH02"))
    ticket_number = record_ticket(world, due=build_march_time(3))
    regular_due = get_due(matter_number)
    arguments = {"by": world.worker, "now": NOON, "reason": "同一处"}
    linking.link_voice_to_matter(voice=ticket_number, matter=matter_number, **arguments)

    assert get_due(matter_number) == build_march_time(3)

    linking.unlink_voice_from_matter(voice=ticket_number, matter=matter_number, **arguments)
    assert get_due(matter_number) == regular_due
    assert Voice.objects.get(ticket="DH01").due_at == build_march_time(3)

    linking.link_voice_to_matter(voice=ticket_number, matter=matter_number, **arguments)
    matter_merging.split_matter(number=matter_number, voices=[ticket_number], **WORDING, **arguments)
    assert get_due(matter_number) == regular_due
    assert get_due(ticket_number) == build_march_time(3)

    matter_merging.merge_matters(number=ticket_number, into=matter_number, **arguments)
    set_due(world, ticket_number, build_march_time(3, hour=9))
    assert get_due(matter_number) == build_march_time(3, hour=9)

    matter_merging.unmerge_matter(number=ticket_number, **arguments)
    assert get_due(matter_number) == regular_due
    assert get_due(ticket_number) == build_march_time(3, hour=9)

    matter_merging.merge_matters(number=ticket_number, into=matter_number, **arguments)
    intake.withdraw_voice(number=ticket_number, by=world.worker, now=NOON)
    assert get_due(matter_number) == regular_due


@pytest.mark.parametrize(("day", "still_applies"), [(4, False), (5, True)])
def test_a_second_round_keeps_only_a_deadline_that_is_still_ahead(
    world: World, day: int, *, still_applies: bool
) -> None:
    """A ticket is a task of its own ("voice.ticket_reply") only while no running matter carries its deadline.

    A delivered matter carries none. When it is reopened, it takes the deadline up again unless that has passed.
    """
    number = accept_ticket(world, record_ticket(world, due=build_march_time(day)))
    deliver_repair(world, number)

    assert list_tasks(world.worker, "voice.ticket_reply") == [date(2026, 3, day - 1)]

    evaluate_by_slip(number, solved=False, satisfied=2)  # begins the second round at noon on 4 March

    has_hotline_deadline = get_due(number) == build_march_time(day)
    is_reply_task_gone = list_tasks(world.worker, "voice.ticket_reply") == []
    assert has_hotline_deadline is still_applies
    assert is_reply_task_gone is still_applies


@pytest.mark.parametrize(
    ("ticket", "message"),
    [
        (HotlineTicket("ＤＨ 01"), "已登记"),
        (HotlineTicket(" "), "工单号"),
        (
            HotlineTicket("DH02", due_at=build_march_time(2, hour=8), handed_at=build_march_time(2, hour=9)),
            "不能早于交办时间",
        ),
        (HotlineTicket("DH02", handed_at=build_march_time(3)), "不能晚于当前时间"),
        (HotlineTicket("DH02", due_at=build_march_time(3).replace(year=2062)), "年份"),
    ],
)
def test_a_ticket_typed_wrong_or_twice_is_refused(world: World, ticket: HotlineTicket, message: str) -> None:
    record_ticket(world)
    with pytest.raises(Refusal, match=message):
        tickets.record_hotline_ticket(ticket=ticket, words="井盖响", community=world.gh, by=world.worker, now=NOON)


def test_return_row_follows_the_record_and_marks_silence_as_not_evaluated(world: World) -> None:
    number = record_ticket(world, due=build_march_time(6), heard_at=build_march_time(1, hour=22))
    accept_ticket(world, number)
    running_number = accept_ticket(world, record_ticket(world, "DH02"))
    promise_repair(world, running_number)
    deliver_repair(world, number)
    verdicts.close_evaluation_windows(now=later(days=30))
    finished_row, running_row = read_rows(world)

    assert finished_row["ticket"] == "DH01"
    assert finished_row["heard"] == date(2026, 3, 1)
    assert finished_row["due"] == date(2026, 3, 5)
    assert finished_row["finished"] == date(2026, 3, 3)
    assert finished_row["solved"] is None
    assert finished_row["satisfaction"] == "未评价"
    assert finished_row["handler"] == "gh-worker"
    assert finished_row["reply"] == "3月2日受理。3月2日交桂花新村物业办理。3月3日办结：井盖已更换。"
    assert running_row["reply"].endswith("3月2日桂花新村物业承诺3月20日前：换井盖。目前仍在办理。")
    assert (running_row["finished"], running_row["due"]) == (None, None)
    assert [row["ticket"] for row in read_rows(world, keys=["dh 02", "DH99"])] == ["DH02"]
    assert read_rows(world, by=world.stranger) == []


@pytest.mark.parametrize(
    ("solved", "satisfied", "word"), [(True, 4, "满意"), (True, 3, "基本满意"), (False, 2, "不满意")]
)
def test_solved_and_satisfied_are_the_callers_own(world: World, satisfied: int, word: str, *, solved: bool) -> None:
    number = accept_ticket(world, record_ticket(world))
    silent_number = record_ticket(world, "DH02")
    linking.link_voice_to_matter(voice=silent_number, matter=number, by=world.worker, now=NOON)
    deliver_repair(world, number)
    evaluate_by_slip(number, solved=solved, satisfied=satisfied)
    verdicts.close_evaluation_windows(now=later(days=30))

    assert [(row["solved"], row["satisfaction"]) for row in read_rows(world)] == [(solved, word), (None, "未评价")]


def test_reopening_clears_solved_and_finished_in_the_return_row(world: World) -> None:
    number = accept_ticket(world, record_ticket(world))
    deliver_repair(world, number)
    evaluate_by_slip(number, solved=True, satisfied=5)
    evaluations.reopen_closed_matter(
        voice=number, text="又响了", by=Viewer(slips=frozenset({number})), now=later(days=5)
    )

    assert [(row["solved"], row["finished"]) for row in read_rows(world)] == [(None, None)]


def test_the_workers_wording_is_kept_whole_continued_and_erased(world: World) -> None:
    number = accept_ticket(world, record_ticket(world))
    wording = "社区已到现场查看。" * 40
    tickets.save_ticket_reply(number=number, text=wording, by=world.worker, now=NOON)
    deliver_repair(world, number)

    assert read_rows(world)[0]["reply"] == f"{wording}3月3日办结：井盖已更换。"

    tickets.save_ticket_reply(number=number, text="", by=world.worker, now=later(days=1))
    assert read_rows(world)[0]["reply"].startswith("3月2日受理。")

    erase_voice(Voice.objects.get(), by=SYSTEM, now=later(days=2))
    assert not Sealed.objects.filter(text=wording).exists()


def test_a_ticket_put_back_to_waiting_keeps_its_new_day(world: World) -> None:
    number = record_ticket(world, due=build_march_time(30))
    intake.answer_voice_directly(number=number, text="已告知物业", by=world.worker, now=NOON)
    reopening.disagree_with_answer(number=number, by=world.worker, now=later(days=5))
    arguments = {"number": number, "by": world.worker, "now": later(days=5, hours=1)}

    earlier_ticket = HotlineTicket("DH01", due_at=build_march_time(8, hour=9))
    assert tickets.correct_hotline_ticket(ticket=earlier_ticket, **arguments).due_at == build_march_time(8, hour=9)
    assert tickets.mark_ticket_replied(**arguments).due_at == build_march_time(8, hour=12)


def test_more_rows_need_no_more_queries(world: World) -> None:
    query_counts = {}
    for row_count, ticket in enumerate(("DH01", "DH02", "DH03"), start=1):
        number = accept_ticket(world, record_ticket(world, ticket))
        deliver_repair(world, number)
        with CaptureQueriesContext(connection) as queries:
            read_rows(world)
        query_counts[row_count] = len(queries)

    # The first reading may also have to fill caches, so only the second and the third are compared.
    assert query_counts[2] == query_counts[3]


def test_a_confidential_caller_is_named_in_nothing_public_and_on_no_sheet(world: World) -> None:
    caller = {"name": "王桂芳", "phone": "00000001001", "words": "王桂芳（13900001234）反映楼上搭建", "where": "3-201"}
    number = record_ticket(world, confidential=True, **caller)
    row = read_rows(world)[0]

    assert (row["words"], row["caller"], row["where"]) == ("***（***）反映楼上搭建", "保密来电人", None)

    arguments = {"number": number, "by": world.worker, "now": NOON}
    with pytest.raises(Refusal, match="保密"):
        matters.open_matter(**{**WORDING, "description": "王桂芳反映搭建"}, **arguments)
    with pytest.raises(Refusal, match="保密"):
        intake.set_voice_publication_consent(public=True, **arguments)
    with pytest.raises(Refusal, match="保密"):
        speaker_corrections.reassign_voice_speaker(person=world.wang, **arguments)

    accept_ticket(world, number)
    with pytest.raises(Refusal, match="保密"):
        unit_actions.reply_to_evaluation(text="已致电 0000-0001-001", **arguments)
    unit_actions.reply_to_evaluation(text="已上门查看", **arguments)

    # Her name and number are those of the resident `world.wang`. Notifications about the ticket exist, but are
    # addressed by the voice's number alone and linked to no resident.
    notified_people = Notification.objects.values_list("person", flat=True).distinct()
    assert list(notified_people) == [None]


@pytest.mark.parametrize("text", ["已答复王桂芳", "已致电 139 0000 1234"])
@pytest.mark.parametrize(
    ("action", "field", "other_arguments"),
    [
        (finishing.finish_matter, "text", {"photos": [], "without_photo": True}),
        (unit_actions.make_commitment, "what", {"due": date(2026, 3, 5)}),
        (unit_actions.report_matter_progress, "text", {}),
        (unit_actions.set_next_milestone, "text", {"due": date(2026, 3, 5)}),
        (unit_actions.explain_why_matter_unsolvable, "ground", {"text": "不属于小区范围"}),
    ],
)
def test_a_text_naming_a_confidential_caller_is_refused_to_a_worker_but_not_to_a_unit(
    world: World, action: Callable[..., Matter], field: str, other_arguments: dict, text: str
) -> None:
    number = accept_ticket(world, record_ticket(world, confidential=True, name="王桂芳", phone="13900001234"))
    unit_actions.accept_matter(number=number, by=world.unit, now=NOON)
    if action is unit_actions.report_matter_progress:
        promise_repair(world, number, day=5)
    arguments = {"number": number, "now": NOON, field: text, **other_arguments}

    with pytest.raises(Refusal, match="来电人要求保密"):
        action(by=world.worker, **arguments)

    # A refusal would tell the unit who called.
    action(by=world.unit, **arguments)


def test_a_worker_can_extend_a_commitment_in_which_the_unit_named_a_confidential_caller(world: World) -> None:
    number = accept_ticket(world, record_ticket(world, confidential=True, name="王桂芳"))
    by_unit = {"number": number, "by": world.unit, "now": NOON}
    unit_actions.make_commitment(what="请王桂芳师傅换井盖", due=date(2026, 3, 5), **by_unit)
    unit_actions.propose_commitment_date(text="等配件", due=date(2026, 3, 9), **by_unit)

    matters.decide_extension_request(number=number, agreed=True, by=world.worker, now=NOON)

    assert Commitment.objects.get().due_on == date(2026, 3, 9)


def test_marking_confidential_later_detaches_the_voice_from_person_and_door(world: World) -> None:
    fields = {"words": "王桂芳说楼上搭建", "channel": "phone", "place": world.door, "words_public": True}
    receipt = intake.record_voice(speaker=intake.Speaker(person=world.wang), by=world.worker, now=NOON, **fields)
    number = receipt.voice.thread.number
    accept_ticket(world, number)
    ticket = replace(HotlineTicket("DH01"), confidential=True)
    voice = tickets.correct_hotline_ticket(number=number, ticket=ticket, by=world.worker, now=NOON)

    assert voice.shown_words == "***说楼上搭建"
    assert (voice.speaker, voice.place, voice.words_public) == (None, world.gh, False)
    assert voice.telephone == "00000001001"  # `world.wang`'s number, which stays on the voice


def test_the_return_sheet_masks_the_local_landline_of_a_caller_made_confidential_later(world: World) -> None:
    number = record_ticket(world, name="甄女士", phone="66668888", words="甄女士（66668888）反映楼上搭建")
    ticket = HotlineTicket("DH01", handed_at=build_march_time(2, hour=9), confidential=True)
    tickets.correct_hotline_ticket(number=number, ticket=ticket, by=world.worker, now=NOON)

    assert read_rows(world)[0]["words"] == "***（***）反映楼上搭建"


def record_voice_made_confidential_later(world: World) -> Voice:
    fields = {"words": "王桂芳说楼上搭建", "channel": "phone", "place": world.door}
    receipt = intake.record_voice(speaker=intake.Speaker(person=world.wang), by=world.worker, now=NOON, **fields)
    ticket = HotlineTicket("DH02", confidential=True)
    return tickets.correct_hotline_ticket(number=receipt.voice.thread.number, ticket=ticket, by=world.worker, now=NOON)


def test_search_results_mask_a_caller_made_confidential_later(world: World) -> None:
    number = record_voice_made_confidential_later(world).thread.number
    intake.add_voice_supplement(number=number, words="王桂芳又来电", by=world.worker, now=NOON)
    worker = signed_in("gh-worker", "worker", world.gh)

    page = worker.get(reverse("search", query={"q": "楼上搭建"})).text

    assert "***说" in page
    assert "***又来电" in page
    assert "王桂芳" not in page


@pytest.mark.parametrize("url", ["/search/", "/desk/tickets/", "/desk/voices/"])
def test_a_request_is_not_found_by_its_callers_name_while_it_is_confidential(world: World, url: str) -> None:
    number = record_voice_made_confidential_later(world).thread.number
    worker = signed_in("gh-worker", "worker", world.gh)

    assert "***说" in worker.get(url, {"q": "楼上搭建"}).text
    assert "楼上搭建" not in worker.get(url, {"q": "王桂芳"}).text

    tickets.correct_hotline_ticket(number=number, ticket=HotlineTicket("DH02"), by=world.worker, now=NOON)
    assert "楼上搭建" in worker.get(url, {"q": "王桂芳"}).text


@pytest.mark.parametrize(
    ("added_words", "task_type", "expected"),
    [
        ("", "voice.waiting", "***说楼上搭建"),
        ("请回电王桂芳 000 0000 1001", "voice.later_words", "请回电*** ***"),
        ("王桂芳家楼道里煤气味很重", "voice.danger", "***家楼道里煤气味很重"),
    ],
)
def test_tasks_mask_a_caller_made_confidential_later(
    world: World, added_words: str, task_type: str, expected: str
) -> None:
    number = record_voice_made_confidential_later(world).thread.number
    if added_words:
        accept_ticket(world, number)
        intake.add_voice_supplement(number=number, words=added_words, by=Viewer(slips=frozenset({number})), now=NOON)

    [task] = tasks.list_open_tasks(world.worker, now=NOON, only=task_type)

    assert task.text == expected


def test_a_task_quotes_an_ordinary_caller_unchanged(world: World) -> None:
    record_ticket(world, name="王桂芳", words='王桂芳说"楼上搭建"')

    [task] = tasks.list_open_tasks(world.worker, now=NOON, only="voice.waiting")

    assert task.text == '王桂芳说"楼上搭建"'


def test_similar_requests_mask_a_caller_made_confidential_later(world: World) -> None:
    record_voice_made_confidential_later(world)

    [item] = find_similar_items("有人说楼上搭建", viewer=world.worker, path=world.gh.path, now=NOON)

    assert "".join(piece.text for piece in item.pieces) == "***说楼上搭建"


@pytest.mark.parametrize("is_linked", [False, True])
def test_a_callers_name_finds_no_similar_request_while_it_is_confidential(world: World, *, is_linked: bool) -> None:
    number = record_voice_made_confidential_later(world).thread.number
    if is_linked:
        matter_number = accept_ticket(world, record_ticket(world))
        linking.link_voice_to_matter(voice=number, matter=matter_number, by=world.worker, now=NOON)

    def count_similar(text: str) -> int:
        return len(find_similar_items(text, viewer=world.worker, path=world.gh.path, now=NOON))

    assert (count_similar("王桂芳反映"), count_similar("楼上搭建")) == (0, 1)

    tickets.correct_hotline_ticket(number=number, ticket=HotlineTicket("DH02"), by=world.worker, now=NOON)
    assert count_similar("王桂芳反映") == 1

    confidential_ticket = HotlineTicket("DH02", confidential=True)
    tickets.correct_hotline_ticket(number=number, ticket=confidential_ticket, by=world.worker, now=NOON)
    assert count_similar("王桂芳反映") == 0


def test_the_split_form_masks_a_caller_made_confidential_later(world: World) -> None:
    matter_number = accept_ticket(world, record_ticket(world))
    number = record_voice_made_confidential_later(world).thread.number
    linking.link_voice_to_matter(voice=number, matter=matter_number, by=world.worker, now=NOON)
    matter = Matter.objects.get(thread__number=matter_number)

    with CaptureQueriesContext(connection) as queries:
        [(_number, label)] = matter_forms._list_splittable_voices(matter)

    assert label.endswith("***说楼上搭建")
    assert len(queries) == 1


def test_the_form_for_a_new_matter_masks_a_caller_made_confidential_later(world: World) -> None:
    first_number = record_ticket(world)
    number = record_voice_made_confidential_later(world).thread.number
    worker = signed_in("gh-worker", "worker", world.gh)

    page = worker.get(reverse("voice:voice_desk", args=[first_number], query={"do": "open", "together": number})).text

    assert "***说楼上搭建 · " in page
    assert "王桂芳" not in page
