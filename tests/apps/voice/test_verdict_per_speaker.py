"""The verdict counts people: one say for each speaker, none for followers and staff, none for words taken back."""

from __future__ import annotations

import re
from html import unescape
from urllib.parse import parse_qs, urlsplit

import pytest
from django.http import Http404
from django.test import Client
from django.utils import timezone

from mulin.apps.voice.actions import evaluations, intake, linking, matter_merging, receipts, speakers, unit_actions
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
from tests.apps.voice.test_matter_workflow import clean, delivered, heard, opened
from tests.world import World, later, photo

pytestmark = pytest.mark.django_db
NOBODY = Viewer()


def slip_of(number: str) -> Viewer:
    return Viewer(slips=frozenset({number}))


def by_card(person: Person) -> Viewer:
    return Viewer(ref="login:card", person=str(person.uuid))


def say(number: str, *, solved: bool = True, by: Viewer | None = None, how: str = "slip", hours: float = 30) -> Matter:
    return evaluations.record_evaluation(
        voice=number, heard=True, solved=solved, satisfied=4, how=how, by=by or slip_of(number), now=later(hours=hours)
    )


def matter_of(world: World, speakers_: list[Speaker], *, done: bool = True) -> list[str]:
    """One matter of what these said, each in turn; with `done` it waits to be judged."""
    numbers = [heard(world, f"第{n}次说", speaker=one).voice.thread.number for n, one in enumerate(speakers_)]
    opened(world, numbers[0])
    for number in numbers[1:]:
        linking.link_voice_to_matter(voice=number, matter=numbers[0], by=world.worker, now=later(hours=1))
    if done:
        delivered(world, numbers[0])
    return numbers


def the_matter() -> Matter:
    return Matter.objects.get()


def test_whoever_spoke_three_times_has_one_say_and_all_her_slips_show_it(world: World) -> None:
    wang = Speaker(person=world.wang)
    li = Speaker(person=world.li)
    numbers = matter_of(world, [wang, wang, li, wang])
    assert (the_matter().voice_count, the_matter().speaker_count) == (4, 2)
    assert [row.thread.number for row in voices.list_voices_awaiting_evaluation(world.callback)] == [
        numbers[0],
        numbers[2],
    ]
    every = list(Voice.objects.order_by("pk"))
    assert voices.find_voice_ids_awaiting_evaluation(every) == {row.pk for row in every}
    say(numbers[3], solved=True)
    assert voices.find_voice_ids_awaiting_evaluation(every) == {every[2].pk}
    assert (the_matter().judged_count, the_matter().outcome) == (1, "")
    for number in (numbers[0], numbers[1], numbers[3]):
        own = voices.build_speaker_page(Voice.objects.get(thread__number=number), now=later(hours=31))
        assert (own.may_judge, own.judged is not None and own.judged.solved) == (False, True)
        with pytest.raises(Refusal, match="本轮已评价"):
            say(number, solved=False)
    assert [row.thread.number for row in voices.list_voices_awaiting_evaluation(world.callback)] == [numbers[2]]
    say(numbers[2], solved=False)
    assert the_matter().round == 2, "one of two is not more than half"
    turn = Round.objects.get(number=1)
    assert (turn.asked, turn.judged, turn.yes) == (2, 2, 1)
    assert clean()


@pytest.mark.parametrize(
    ("said", "people"),
    [
        ([("王大妈", "138 0000 1234"), ("王大妈", "13800001234")], 1),
        ([("王大妈", "13800001234"), ("李大爷", "13800001234")], 2),
        ([("", "13800001234"), ("", "+86 138-0000-1234")], 1),
        ([("", ""), ("", "")], 2),
        ([("王大妈", ""), ("王大妈", "")], 2),
        ([("", "138****1234"), ("", "138****1234")], 2),
    ],
)
def test_where_nobody_is_registered_name_and_telephone_say_who_it_is(
    world: World, said: list[tuple[str, str]], people: int
) -> None:
    matter_of(world, [Speaker(name=name, phone=phone) for name, phone in said])
    assert the_matter().speaker_count == people
    assert clean()


def test_who_is_registered_is_known_by_her_name_and_number_without_her_card(world: World) -> None:
    wang = world.wang
    matter_of(world, [Speaker(person=wang), Speaker(name=wang.name, phone=wang.phone), Speaker(name="别人", phone="1")])
    assert the_matter().speaker_count == 2
    assert clean()


def test_nobody_uses_up_her_say_with_her_name_and_number(world: World) -> None:
    typed = Speaker(name=world.wang.name, phone=world.wang.phone)
    hers, other = matter_of(world, [Speaker(person=world.wang), typed])
    Voice.objects.filter(thread__number=other).update(channel="web")
    assert the_matter().speaker_count == 1
    with pytest.raises(Refusal, match="邻里卡"):
        say(other, solved=True)
    own = voices.build_speaker_page(Voice.objects.get(thread__number=other), now=later(hours=31))
    assert (own.known_better, own.may_judge) == (True, False)
    assert say(hers, solved=False).round == 2


def test_a_mother_speaks_for_her_son_and_it_is_his_say(world: World) -> None:
    mother = Speaker(person=world.wang)
    matter_of(world, [mother, Speaker(name="王小明", phone=world.wang.phone)])
    assert the_matter().speaker_count == 2


def test_what_is_taken_back_counts_no_more_and_those_who_are_left_decide_at_once(world: World) -> None:
    numbers = matter_of(world, [Speaker(), Speaker(), Speaker()])
    say(numbers[0], solved=True)
    say(numbers[1], solved=False)
    intake.withdraw_voice(number=numbers[1], by=slip_of(numbers[1]), now=later(hours=31))
    assert (the_matter().speaker_count, the_matter().judged_count, the_matter().outcome) == (2, 1, "")
    intake.withdraw_voice(number=numbers[2], by=slip_of(numbers[2]), now=later(hours=32))
    assert (the_matter().outcome, the_matter().judged_yes, the_matter().judged_count) == ("solved", 1, 1)
    assert clean()


def test_whoever_has_a_part_in_it_takes_no_judgement_away_by_withdrawing(world: World) -> None:
    numbers = matter_of(world, [Speaker(), Speaker()])
    say(numbers[0], solved=False)
    with pytest.raises(Refusal, match="不能代本人撤回"):
        intake.withdraw_voice(number=numbers[0], by=world.worker, now=later(hours=31))
    assert the_matter().judged_count == 1
    intake.withdraw_voice(number=numbers[0], by=world.colleague, now=later(hours=31))
    assert the_matter().judged_count == 0
    assert clean()


def joined_by_phone(world: World, number: str, **speaker: str) -> Receipt:
    """我也是 on a telephone nobody knows."""
    return linking.record_voice_about_matter(
        about=number,
        record=lambda: heard(world, "我这里也一样", by=NOBODY, channel="web", speaker=Speaker(**speaker)),
        by=NOBODY,
        now=later(hours=2),
    )


def test_joins_that_nobody_checked_follow_and_do_not_outvote_her_who_spoke(world: World) -> None:
    (first,) = matter_of(world, [Speaker(person=world.wang)], done=False)
    joins = [joined_by_phone(world, first).voice.thread.number for _ in range(5)]
    assert (the_matter().speaker_count, the_matter().follower_count, the_matter().voice_count) == (1, 5, 6)
    delivered(world, first)
    for number in joins:
        with pytest.raises(Refusal, match="只能关注进展"):
            say(number, solved=True)
    assert [row.thread.number for row in voices.list_voices_awaiting_evaluation(world.callback)] == [first]
    say(first, solved=False)
    assert the_matter().round == 2
    with pytest.raises(Refusal):
        evaluations.reopen_closed_matter(voice=joins[0], text="又坏了", by=slip_of(joins[0]), now=later(hours=40))
    assert clean()


def test_a_follower_becomes_known_by_card_at_the_counter_and_by_a_call(world: World) -> None:
    (first,) = matter_of(world, [Speaker(person=world.wang)], done=False)
    card, counter, called, stays = (joined_by_phone(world, first).voice.thread.number for _ in range(4))
    with pytest.raises(Http404):
        speakers.promote_follower_to_evaluator(number=card, by=slip_of(card), now=later(hours=3))
    hers = Viewer(ref="login:card", person=str(world.li.uuid), slips=frozenset({card}))
    speakers.promote_follower_to_evaluator(number=card, by=hers, now=later(hours=3))
    assert Voice.objects.get(thread__number=card).speaker == world.li
    receipts.issue_receipts_for_printing(numbers=[counter], by=world.worker, now=later(hours=3), key="k", reason="补发")
    assert (the_matter().speaker_count, the_matter().follower_count) == (3, 2)
    delivered(world, first)
    say(called, how="phone", by=world.callback)
    assert (the_matter().speaker_count, the_matter().follower_count, the_matter().judged_count) == (4, 1, 1)
    for number in (first, card, counter):
        say(number)
    assert the_matter().outcome == "solved"
    assert stays
    assert clean()


def test_with_her_card_a_join_is_hers_and_counts_with_what_she_said(world: World) -> None:
    (first,) = matter_of(world, [Speaker(person=world.wang)], done=False)
    for person in (world.wang, world.li):
        viewer = by_card(person)
        linking.record_voice_about_matter(
            about=first,
            record=lambda viewer=viewer, person=person: heard(
                world, "又说一次", by=viewer, channel="web", speaker=Speaker(person=person)
            ),
            by=viewer,
            now=later(hours=2),
        )
    assert (the_matter().speaker_count, the_matter().follower_count) == (2, 0)
    assert clean()


def test_staff_of_the_unit_never_judge_as_residents_neither(world: World) -> None:
    numbers = matter_of(world, [Speaker(person=world.li), Speaker(person=world.wang)])
    add_group_member(group=world.property, person=world.li, by=SYSTEM, now=later())
    for by, how in ((slip_of(numbers[0]), "slip"), (by_card(world.li), "card"), (world.callback, "phone")):
        with pytest.raises(Refusal, match="单位"):
            say(numbers[0], by=by, how=how)
    own = voices.build_speaker_page(Voice.objects.get(thread__number=numbers[0]), now=later(hours=31))
    assert (own.staff, own.may_judge) == (True, False)
    facts = "".join(Entry.objects.filter(thread=the_matter().thread).values_list("payload", flat=True))
    assert str(world.li.uuid) not in facts, "the register does not say that one of them complained"
    say(numbers[1], solved=True)
    evaluations.close_evaluation_windows(now=later(days=20))
    assert (the_matter().outcome, the_matter().judged_count) == ("solved", 1)
    assert clean()


def test_two_records_of_one_person_are_one_say_from_the_merge_on_until_they_are_taken_apart(world: World) -> None:
    numbers = matter_of(world, [Speaker(person=world.wang), Speaker(person=world.li), Speaker()])
    kept = merge_people(keep=world.wang, other=world.li, by=world.worker, now=later(hours=25))
    assert the_matter().speaker_count == 2
    merge = find_undoable_merge(kept)
    assert merge is not None
    unmerge_people(merge=merge, by=world.worker, now=later(hours=26))
    assert the_matter().speaker_count == 3
    say(numbers[0], solved=False)
    say(numbers[1], solved=True)
    merge_people(keep=world.wang, other=world.li, by=world.worker, now=later(hours=32))
    assert (the_matter().judged_count, the_matter().judged_yes) == (1, 1), "her last word counts"
    say(numbers[2], solved=True)
    assert the_matter().outcome == "solved"
    assert clean()


def test_a_verdict_stays_as_it_was_said(world: World) -> None:
    numbers = matter_of(world, [Speaker(person=world.wang), Speaker(person=world.li)])
    for number in numbers:
        say(number)
    merge_people(keep=world.wang, other=world.li, by=world.worker, now=later(hours=40))
    intake.withdraw_voice(number=numbers[0], by=slip_of(numbers[0]), now=later(hours=41))
    assert (the_matter().outcome, the_matter().judged_yes, the_matter().speaker_count) == ("solved", 2, 2)
    evaluations.reopen_closed_matter(voice=numbers[1], text="又坏了", by=slip_of(numbers[1]), now=later(hours=42))
    assert the_matter().speaker_count == 1, "the next round counts who is left now"
    assert clean()


def test_followers_and_speakers_stay_what_they_are_when_matters_merge_and_split(world: World) -> None:
    first, again = matter_of(world, [Speaker(person=world.wang), Speaker(person=world.wang)], done=False)
    follows = joined_by_phone(world, first).voice.thread.number
    other = heard(world, "另一盏灯", speaker=Speaker(person=world.wang)).voice.thread.number
    opened(world, other)
    matter_merging.merge_matters(number=first, into=other, by=world.worker, now=later(hours=3), reason="同一盏")
    home = Matter.objects.get(thread__number=other)
    assert (home.speaker_count, home.follower_count, home.voice_count) == (1, 1, 4)
    speakers.promote_follower_to_evaluator(number=follows, by=world.worker, now=later(hours=4))
    matter_merging.unmerge_matter(number=first, by=world.worker, now=later(hours=5), reason="两盏")
    back = Matter.objects.get(thread__number=first)
    assert (back.speaker_count, back.follower_count) == (2, 0)
    late = joined_by_phone(world, first).voice.thread.number
    new = matter_merging.split_matter(
        number=first, voices=[again, late], title="门", description="门坏了", category="property", klass="ordinary",
        reason="说的是门", by=world.worker, now=later(hours=6),
    )  # fmt: skip
    assert (new.speaker_count, new.follower_count) == (1, 1)
    assert clean()


def test_a_member_of_the_staff_is_found_by_her_name_and_number_too(world: World) -> None:
    add_group_member(group=world.property, person=world.li, by=SYSTEM, now=later())
    numbers = matter_of(world, [Speaker(name=world.li.name, phone=world.li.phone), Speaker()])
    with pytest.raises(Refusal, match="单位"):
        say(numbers[0])


def test_what_the_page_thanks_her_for_is_her_own_answer(world: World) -> None:
    now = timezone.now()
    numbers = matter_of(world, [Speaker(), Speaker()], done=False)
    promised = unit_actions.make_commitment(
        number=numbers[0], what="换灯", due=to_local_date(now), by=world.unit, now=now
    )
    unit_actions.deliver_commitment(
        number=numbers[0],
        commitment=Commitment.objects.get(matter=promised).uuid,
        text="换好了",
        photos=[Photo(photo())],
        by=world.unit,
        now=now,
    )
    pages = []
    for number, solved in zip(numbers, ("yes", "no"), strict=True):
        client = Client()
        session = client.session
        session[RECEIPTS_SESSION_KEY] = [number]
        session.save()
        said = {"heard": "yes", "solved": solved, "satisfied": "4", "key": number}
        pages.append(client.post(f"/slip/{number}/judge/", said, follow=True).content.decode())
    assert "正在等待其他反映人评价" in pages[0]
    assert "这件事已解决" not in pages[0]
    assert re.search("已反馈给社区，现由.*继续办理", pages[1])


def test_her_card_leads_from_following_to_judging(world: World) -> None:
    (first,) = matter_of(world, [Speaker(person=world.li)], done=False)
    number = joined_by_phone(world, first).voice.thread.number
    phone = Client()  # fmt: skip
    wang = (Login.objects.create(
        username="person-wang", display_name="王桂芳", kind="resident", person=world.wang, created_at=later()
    ))  # fmt: skip
    session = phone.session
    session[RECEIPTS_SESSION_KEY] = [number]
    session.save()
    page = phone.get(f"/slip/{number}/").content.decode()
    back = parse_qs(urlsplit(unescape(page.split('href="/card/')[1].split('"')[0])).query)["next"][0]
    stranger = Client()
    assert stranger.get(f"/slip/{number}/mine/?t={number}:x:y")["Location"] == f"/slip/?number={number}"
    phone.logout()  # signing in forgets what was opened before
    phone.force_login(wang)
    assert phone.get(f"/slip/{number}/").status_code == 404
    assert phone.get(back)["Location"] == f"/slip/{number}/"
    assert phone.post(f"/slip/{number}/mine/")["Location"] == f"/slip/{number}/"
    assert (the_matter().speaker_count, the_matter().follower_count) == (2, 0)
    assert clean()
