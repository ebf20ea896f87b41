"""The verdict counts people: each speaker evaluates once, and followers, staff and withdrawn voices do not count.

A voice is one report, and a matter gathers the voices about one problem. `voice_count` counts its voices, and
`speaker_count` the different people behind those that may evaluate. A voice that joined anonymously only follows the
matter, and is in `follower_count` instead. `world.worker` records the voices, unless a test says otherwise.
"""

from __future__ import annotations

import re
from functools import partial
from html import unescape
from urllib.parse import parse_qs, urlsplit

import pytest
from django.http import Http404
from django.test import Client
from django.utils import timezone
from time_machine import TimeMachineFixture

from mulin.apps.voice.actions import (
    evaluations,
    intake,
    linking,
    matter_merging,
    receipts,
    speakers,
    unit_actions,
    verdicts,
)
from mulin.apps.voice.actions.intake import Speaker
from mulin.apps.voice.actions.receipts import Receipt
from mulin.apps.voice.actions.unit_actions import Photo
from mulin.apps.voice.models import Commitment, Matter, Round, Voice
from mulin.apps.voice.queries import voices
from mulin.core.access.models import Login
from mulin.core.access.viewers import RECEIPTS_SESSION_KEY
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.groups.actions import add_group_member
from mulin.core.people.actions.merging import find_undoable_merge, merge_people, unmerge_people
from mulin.core.people.models import Person
from mulin.core.records.models import Entry
from mulin.core.refusals import Refusal
from tests.apps.voice.test_matter_workflow import (
    is_register_intact,
    open_sample_matter,
    promise_and_deliver,
    record_sample_voice,
)
from tests.world import World, build_jpeg, later

pytestmark = pytest.mark.django_db
NOBODY = Viewer()


def build_slip_viewer(number: str) -> Viewer:
    return Viewer(slips=frozenset({number}))


def build_card_viewer(person: Person) -> Viewer:
    return Viewer(ref="login:card", person=str(person.uuid))


def evaluate_voice(
    number: str, *, solved: bool = True, by: Viewer | None = None, how: str = "slip", hours: float = 30
) -> Matter:
    return evaluations.record_evaluation(
        voice=number,
        heard=True,
        solved=solved,
        satisfied=4,
        how=how,
        by=by or build_slip_viewer(number),
        now=later(hours=hours),
    )


def create_matter_of_speakers(world: World, speakers_: list[Speaker], *, done: bool = True) -> list[str]:
    """Open one matter with a voice of each speaker and return their numbers; with `done` it waits to be evaluated."""
    numbers = [
        record_sample_voice(world, f"第{index}次说", speaker=speaker).voice.thread.number
        for index, speaker in enumerate(speakers_)
    ]
    open_sample_matter(world, numbers[0])
    for number in numbers[1:]:
        linking.link_voice_to_matter(voice=number, matter=numbers[0], by=world.worker, now=later(hours=1))
    if done:
        promise_and_deliver(world, numbers[0])
    return numbers


def load_only_matter() -> Matter:
    return Matter.objects.get()


def merge_and_deliver_two_matters(world: World) -> tuple[str, str]:
    """Merge Li's matter into Wang's, which then waits to be evaluated; return Wang's number and Li's."""
    [wangs] = create_matter_of_speakers(world, [Speaker(person=world.wang)], done=False)
    [lis] = create_matter_of_speakers(world, [Speaker(person=world.li)], done=False)
    matter_merging.merge_matters(number=lis, into=wangs, reason="同一件事", by=world.worker, now=later(hours=1))
    promise_and_deliver(world, wangs)
    return wangs, lis


def test_speaker_of_a_merged_matter_is_awaited_once(world: World) -> None:
    wangs, lis = merge_and_deliver_two_matters(world)

    awaiting_voices = voices.list_voices_awaiting_evaluation(world.callback)

    assert [voice.thread.number for voice in awaiting_voices] == [wangs, lis]


def test_speaker_of_a_merged_matter_is_not_awaited_after_evaluating(world: World) -> None:
    wangs, lis = merge_and_deliver_two_matters(world)

    evaluate_voice(lis)

    assert [voice.thread.number for voice in voices.list_voices_awaiting_evaluation(world.callback)] == [wangs]


def test_speaker_with_three_voices_evaluates_once_and_all_slips_show_it(world: World) -> None:
    wang = Speaker(person=world.wang)
    li = Speaker(person=world.li)
    numbers = create_matter_of_speakers(world, [wang, wang, li, wang])

    matter = load_only_matter()
    assert (matter.voice_count, matter.speaker_count) == (4, 2)
    awaiting_voices = voices.list_voices_awaiting_evaluation(world.callback)
    assert [voice.thread.number for voice in awaiting_voices] == [numbers[0], numbers[2]]

    all_voices = list(Voice.objects.order_by("pk"))
    assert voices.find_voice_ids_awaiting_evaluation(all_voices) == {voice.pk for voice in all_voices}

    # Wang evaluates by her last slip; only Li is still awaited.
    evaluate_voice(numbers[3], solved=True)
    assert voices.find_voice_ids_awaiting_evaluation(all_voices) == {all_voices[2].pk}
    matter = load_only_matter()
    assert (matter.judged_count, matter.outcome) == (1, "")

    for number in (numbers[0], numbers[1], numbers[3]):
        speaker_page = voices.build_speaker_page(Voice.objects.get(thread__number=number), now=later(hours=31))
        assert speaker_page.may_judge is False
        assert speaker_page.evaluation is not None
        assert speaker_page.evaluation.solved is True
        with pytest.raises(Refusal, match="本轮已评价"):
            evaluate_voice(number, solved=False)
    assert [voice.thread.number for voice in voices.list_voices_awaiting_evaluation(world.callback)] == [numbers[2]]

    # Li says that it is not solved.
    evaluate_voice(numbers[2], solved=False)
    assert load_only_matter().round == 2, "one of two is not more than half"

    first_round = Round.objects.get(number=1)
    assert (first_round.asked, first_round.judged, first_round.yes) == (2, 2, 1)
    assert is_register_intact()


@pytest.mark.parametrize(
    ("names_and_phones", "speaker_count"),
    [
        ([("王大妈", "138 0000 1234"), ("王大妈", "13800001234")], 1),
        ([("王大妈", "13800001234"), ("李大爷", "13800001234")], 2),
        ([("", "13800001234"), ("", "+86 138-0000-1234")], 1),
        ([("", ""), ("", "")], 2),
        ([("王大妈", ""), ("王大妈", "")], 2),
        ([("", "138****1234"), ("", "138****1234")], 2),
    ],
)
def test_unregistered_speakers_are_told_apart_by_name_and_phone(
    world: World, names_and_phones: list[tuple[str, str]], speaker_count: int
) -> None:
    create_matter_of_speakers(world, [Speaker(name=name, phone=phone) for name, phone in names_and_phones])
    assert load_only_matter().speaker_count == speaker_count
    assert is_register_intact()


def test_registered_speaker_is_recognised_by_name_and_phone_without_a_card(world: World) -> None:
    wang = world.wang
    create_matter_of_speakers(
        world, [Speaker(person=wang), Speaker(name=wang.name, phone=wang.phone), Speaker(name="别人", phone="1")]
    )

    assert load_only_matter().speaker_count == 2
    assert is_register_intact()


def test_typing_a_residents_name_and_phone_online_does_not_use_up_the_evaluation(world: World) -> None:
    typed_speaker = Speaker(name=world.wang.name, phone=world.wang.phone)
    wang_number, web_number = create_matter_of_speakers(world, [Speaker(person=world.wang), typed_speaker])
    Voice.objects.filter(thread__number=web_number).update(channel="web")

    assert load_only_matter().speaker_count == 1

    with pytest.raises(Refusal, match="邻里卡"):
        evaluate_voice(web_number, solved=True)

    speaker_page = voices.build_speaker_page(Voice.objects.get(thread__number=web_number), now=later(hours=31))
    assert (speaker_page.needs_other_credential, speaker_page.may_judge) == (True, False)

    matter = evaluate_voice(wang_number, solved=False)
    assert matter.round == 2


def test_a_receipt_does_not_tell_whose_name_and_phone_were_typed(
    world: World, time_machine: TimeMachineFixture
) -> None:
    Person.objects.filter(pk=world.li.pk).update(phone="13900005678")
    add_group_member(group=world.property, person=world.li, by=SYSTEM, now=later())
    employee = Speaker(name=world.li.name, phone="13900005678")
    other_speaker = Speaker(name=world.wang.name, phone=world.wang.phone)
    wang_number, *web_numbers = create_matter_of_speakers(world, [Speaker(person=world.wang), employee, other_speaker])
    Voice.objects.filter(thread__number__in=web_numbers).update(channel="web")
    evaluate_voice(wang_number)
    time_machine.move_to(later(hours=31))

    for number in web_numbers:
        client = Client()
        session = client.session
        session[RECEIPTS_SESSION_KEY] = [number]
        session.save()
        receipt = client.get(f"/slip/{number}/").content.decode()

        assert "评价前需要确认身份" in receipt
        assert "任职" not in receipt
        assert "您已评价" not in receipt
        with pytest.raises(Refusal, match="评价前需要确认身份"):
            evaluate_voice(number)


def test_another_name_on_the_same_phone_is_another_speaker(world: World) -> None:
    mother = Speaker(person=world.wang)
    create_matter_of_speakers(world, [mother, Speaker(name="王小明", phone=world.wang.phone)])
    assert load_only_matter().speaker_count == 2


def test_withdrawn_voice_stops_counting_and_the_remaining_speakers_decide(world: World) -> None:
    numbers = create_matter_of_speakers(world, [Speaker(), Speaker(), Speaker()])
    evaluate_voice(numbers[0], solved=True)
    evaluate_voice(numbers[1], solved=False)
    intake.withdraw_voice(number=numbers[1], by=build_slip_viewer(numbers[1]), now=later(hours=31))

    matter = load_only_matter()
    assert (matter.speaker_count, matter.judged_count, matter.outcome) == (2, 1, "")

    intake.withdraw_voice(number=numbers[2], by=build_slip_viewer(numbers[2]), now=later(hours=32))
    matter = load_only_matter()
    assert (matter.outcome, matter.judged_yes, matter.judged_count) == ("solved", 1, 1)
    assert is_register_intact()


def test_involved_worker_cannot_remove_an_evaluation_by_withdrawing_the_voice(world: World) -> None:
    """Whoever recorded a voice may not withdraw it for its speaker during the evaluation; a colleague may."""
    numbers = create_matter_of_speakers(world, [Speaker(), Speaker()])
    evaluate_voice(numbers[0], solved=False)
    with pytest.raises(Refusal, match="不能代反映人撤回"):
        intake.withdraw_voice(number=numbers[0], by=world.worker, now=later(hours=31))
    assert load_only_matter().judged_count == 1

    intake.withdraw_voice(number=numbers[0], by=world.colleague, now=later(hours=31))
    assert load_only_matter().judged_count == 0
    assert is_register_intact()


def join_anonymously(world: World, number: str, **speaker: str) -> Receipt:
    """Press 我也是 on an anonymous phone."""
    return linking.record_voice_about_matter(
        about=number,
        record=lambda: record_sample_voice(world, "我这里也一样", by=NOBODY, channel="web", speaker=Speaker(**speaker)),
        by=NOBODY,
        now=later(hours=2),
    )


def test_unverified_joiners_only_follow_and_cannot_outvote_the_speaker(world: World) -> None:
    (first_number,) = create_matter_of_speakers(world, [Speaker(person=world.wang)], done=False)
    follower_numbers = [join_anonymously(world, first_number).voice.thread.number for _ in range(5)]

    matter = load_only_matter()
    assert (matter.speaker_count, matter.follower_count, matter.voice_count) == (1, 5, 6)

    promise_and_deliver(world, first_number)
    for number in follower_numbers:
        with pytest.raises(Refusal, match="只能关注进展"):
            evaluate_voice(number, solved=True)
    assert [voice.thread.number for voice in voices.list_voices_awaiting_evaluation(world.callback)] == [first_number]

    evaluate_voice(first_number, solved=False)
    assert load_only_matter().round == 2

    with pytest.raises(Refusal):
        evaluations.reopen_closed_matter(
            voice=follower_numbers[0], text="又坏了", by=build_slip_viewer(follower_numbers[0]), now=later(hours=40)
        )
    assert is_register_intact()


def test_a_follower_becomes_known_by_card_at_the_counter_and_by_a_call(world: World) -> None:
    (first_number,) = create_matter_of_speakers(world, [Speaker(person=world.wang)], done=False)
    card_number, counter_number, called_number, _follower_number = (
        join_anonymously(world, first_number).voice.thread.number for _ in range(4)
    )

    # By card; the slip alone is not enough.
    with pytest.raises(Http404):
        speakers.promote_follower_to_evaluator(
            number=card_number, by=build_slip_viewer(card_number), now=later(hours=3)
        )

    card_holder = Viewer(ref="login:card", person=str(world.li.uuid), slips=frozenset({card_number}))
    speakers.promote_follower_to_evaluator(number=card_number, by=card_holder, now=later(hours=3))

    assert Voice.objects.get(thread__number=card_number).speaker == world.li

    # At the counter, where the receipt is printed again.
    receipts.issue_receipts_for_printing(
        numbers=[counter_number], by=world.worker, now=later(hours=3), key="k", reason="补发"
    )
    matter = load_only_matter()
    assert (matter.speaker_count, matter.follower_count) == (3, 2)

    # By a call that asks for the evaluation.
    promise_and_deliver(world, first_number)
    evaluate_voice(called_number, how="phone", by=world.callback)
    matter = load_only_matter()
    assert (matter.speaker_count, matter.follower_count, matter.judged_count) == (4, 1, 1)

    for number in (first_number, card_number, counter_number):
        evaluate_voice(number)
    assert load_only_matter().outcome == "solved"
    assert is_register_intact()


def test_join_by_card_counts_as_that_residents_voice(world: World) -> None:
    (first_number,) = create_matter_of_speakers(world, [Speaker(person=world.wang)], done=False)
    for person in (world.wang, world.li):
        viewer = build_card_viewer(person)
        speaker = Speaker(person=person)
        record_voice = partial(record_sample_voice, world, "又说一次", by=viewer, channel="web", speaker=speaker)
        linking.record_voice_about_matter(about=first_number, record=record_voice, by=viewer, now=later(hours=2))

    matter = load_only_matter()
    assert (matter.speaker_count, matter.follower_count) == (2, 0)
    assert is_register_intact()


def test_staff_of_the_unit_cannot_evaluate_even_as_residents(world: World) -> None:
    numbers = create_matter_of_speakers(world, [Speaker(person=world.li), Speaker(person=world.wang)])
    add_group_member(group=world.property, person=world.li, by=SYSTEM, now=later())
    for by, channel in (
        (build_slip_viewer(numbers[0]), "slip"),
        (build_card_viewer(world.li), "card"),
        (world.callback, "phone"),
    ):
        with pytest.raises(Refusal, match="单位"):
            evaluate_voice(numbers[0], by=by, how=channel)

    speaker_page = voices.build_speaker_page(Voice.objects.get(thread__number=numbers[0]), now=later(hours=31))

    assert (speaker_page.is_unit_staff, speaker_page.may_judge) == (True, False)

    payloads = "".join(Entry.objects.filter(thread=load_only_matter().thread).values_list("payload", flat=True))
    assert str(world.li.uuid) not in payloads, "the register does not say that one of them complained"

    evaluate_voice(numbers[1], solved=True)
    verdicts.close_evaluation_windows(now=later(days=20))
    matter = load_only_matter()
    assert (matter.outcome, matter.judged_count) == ("solved", 1)
    assert is_register_intact()


def test_merged_records_count_as_one_speaker_until_they_are_unmerged(world: World) -> None:
    numbers = create_matter_of_speakers(world, [Speaker(person=world.wang), Speaker(person=world.li), Speaker()])
    kept_person = merge_people(keep=world.wang, other=world.li, by=world.worker, now=later(hours=25))

    assert load_only_matter().speaker_count == 2

    merge = find_undoable_merge(kept_person)
    assert merge is not None

    unmerge_people(merge=merge, by=world.worker, now=later(hours=26))
    assert load_only_matter().speaker_count == 3

    evaluate_voice(numbers[0], solved=False)
    evaluate_voice(numbers[1], solved=True)
    merge_people(keep=world.wang, other=world.li, by=world.worker, now=later(hours=32))
    matter = load_only_matter()
    assert (matter.judged_count, matter.judged_yes) == (1, 1), "the merged speaker's last evaluation counts"

    evaluate_voice(numbers[2], solved=True)
    assert load_only_matter().outcome == "solved"
    assert is_register_intact()


def test_settled_verdict_survives_later_merges_and_withdrawals(world: World) -> None:
    numbers = create_matter_of_speakers(world, [Speaker(person=world.wang), Speaker(person=world.li)])
    for number in numbers:
        evaluate_voice(number)

    merge_people(keep=world.wang, other=world.li, by=world.worker, now=later(hours=40))
    intake.withdraw_voice(number=numbers[0], by=build_slip_viewer(numbers[0]), now=later(hours=41))

    matter = load_only_matter()
    assert (matter.outcome, matter.judged_yes, matter.speaker_count) == ("solved", 2, 2)

    evaluations.reopen_closed_matter(
        voice=numbers[1], text="又坏了", by=build_slip_viewer(numbers[1]), now=later(hours=42)
    )
    assert load_only_matter().speaker_count == 1, "the next round counts who is left now"
    assert is_register_intact()


def test_followers_and_speakers_stay_what_they_are_when_matters_merge_and_split(world: World) -> None:
    first_number, repeated_number = create_matter_of_speakers(
        world, [Speaker(person=world.wang), Speaker(person=world.wang)], done=False
    )
    follower_number = join_anonymously(world, first_number).voice.thread.number
    other_number = record_sample_voice(world, "另一盏灯", speaker=Speaker(person=world.wang)).voice.thread.number
    open_sample_matter(world, other_number)
    matter_merging.merge_matters(
        number=first_number, into=other_number, by=world.worker, now=later(hours=3), reason="同一盏"
    )
    target_matter = Matter.objects.get(thread__number=other_number)

    # Wang spoke three times, and somebody follows.
    assert target_matter.speaker_count == 1
    assert target_matter.follower_count == 1
    assert target_matter.voice_count == 4

    # A follower who is promoted while the matters are merged stays a speaker once they are unmerged.
    speakers.promote_follower_to_evaluator(number=follower_number, by=world.worker, now=later(hours=4))
    matter_merging.unmerge_matter(number=first_number, by=world.worker, now=later(hours=5), reason="两盏")
    unmerged_matter = Matter.objects.get(thread__number=first_number)
    assert unmerged_matter.speaker_count == 2  # Wang and the former follower
    assert unmerged_matter.follower_count == 0

    # A split takes a speaker and a follower along as they are.
    late_follower_number = join_anonymously(world, first_number).voice.thread.number
    split_off_matter = matter_merging.split_matter(
        number=first_number,
        voices=[repeated_number, late_follower_number],
        title="门",
        description="门坏了",
        category="property",
        klass="ordinary",
        reason="说的是门",
        by=world.worker,
        now=later(hours=6),
    )
    assert split_off_matter.speaker_count == 1  # Wang, by her second voice
    assert split_off_matter.follower_count == 1
    assert is_register_intact()


def test_staff_member_is_also_recognised_by_name_and_phone(world: World) -> None:
    add_group_member(group=world.property, person=world.li, by=SYSTEM, now=later())
    numbers = create_matter_of_speakers(world, [Speaker(name=world.li.name, phone=world.li.phone), Speaker()])
    with pytest.raises(Refusal, match="单位"):
        evaluate_voice(numbers[0])


def test_page_after_an_evaluation_reflects_the_speakers_own_answer(world: World) -> None:
    now = timezone.now()
    numbers = create_matter_of_speakers(world, [Speaker(), Speaker()], done=False)
    matter = unit_actions.make_commitment(
        number=numbers[0], what="换灯", due=to_local_date(now), by=world.unit, now=now
    )
    unit_actions.deliver_commitment(
        number=numbers[0],
        commitment=Commitment.objects.get(matter=matter).uuid,
        text="换好了",
        photos=[Photo(build_jpeg())],
        by=world.unit,
        now=now,
    )
    pages = []
    for number, solved in zip(numbers, ("yes", "no"), strict=True):
        client = Client()
        session = client.session
        session[RECEIPTS_SESSION_KEY] = [number]
        session.save()
        answers = {"heard": "yes", "solved": solved, "satisfied": "4", "key": number}
        response = client.post(f"/slip/{number}/judge/", answers, follow=True)
        pages.append(response.content.decode())

    page_after_yes, page_after_no = pages
    assert "正在等待其他反映人评价" in page_after_yes
    assert "这件事已解决" not in page_after_yes
    assert re.search("已反馈给社区，现由.*继续办理", page_after_no)


def test_follower_becomes_an_evaluator_by_signing_in_with_a_card(world: World) -> None:
    (first_number,) = create_matter_of_speakers(world, [Speaker(person=world.li)], done=False)
    number = join_anonymously(world, first_number).voice.thread.number
    wang_login = Login.objects.create(
        username="person-wang", display_name="王桂芳", kind="resident", person=world.wang, created_at=later()
    )

    # Signing in empties the session, and so closes the slip. The slip's link to the card sign-in therefore carries a
    # return address, "/slip/<number>/mine/?t=<signed token>", which opens the slip again.
    phone = Client()
    session = phone.session
    session[RECEIPTS_SESSION_KEY] = [number]
    session.save()
    page = phone.get(f"/slip/{number}/").content.decode()
    card_link = unescape(re.search(r'href="/card/([^"]*)"', page).group(1))
    return_url = parse_qs(urlsplit(card_link).query)["next"][0]

    # A made-up token only leads to the form that asks for the slip.
    stranger = Client()
    assert stranger.get(f"/slip/{number}/mine/?t={number}:x:y")["Location"] == f"/slip/?number={number}"

    # The follower signs in, and finds the slip closed until the return address has been visited.
    phone.logout()
    phone.force_login(wang_login)
    assert phone.get(f"/slip/{number}/").status_code == 404
    assert phone.get(return_url)["Location"] == f"/slip/{number}/"

    # A POST to "mine" claims the voice for the resident who is signed in.
    response = phone.post(f"/slip/{number}/mine/")

    assert response["Location"] == f"/slip/{number}/"
    matter = load_only_matter()
    assert (matter.speaker_count, matter.follower_count) == (2, 0)
    assert is_register_intact()
