"""Acts of the room on a meeting that was called without a procedure, as the older ones are."""

from __future__ import annotations

from datetime import timedelta
from uuid import uuid4

import pytest
from django.http import Http404

from mulin.apps.deliberation import actions
from mulin.apps.deliberation.models import Remark, Speech
from mulin.apps.voice.actions import matters
from mulin.apps.voice.models import Voice
from mulin.core.gate import SYSTEM, Grant, Viewer
from mulin.core.meetings import actions as meetings
from mulin.core.meetings.models import Attendance
from mulin.core.people import personal_data
from mulin.core.records import checks, entry_text
from mulin.core.records.models import Entry, Sealed
from mulin.core.records.writing import load_thread_entries
from mulin.core.refusals import Refusal
from tests import world
from tests.world import NOON

pytestmark = pytest.mark.django_db
START = NOON + timedelta(hours=7)


def at(minutes: float):
    return START + timedelta(minutes=minutes)


@pytest.fixture
def town():
    return world.build()


@pytest.fixture
def keeper(town):
    return Viewer(ref="login:secretary", name="书记", grants=(Grant("meeting.call", "BG/GH/"),))


@pytest.fixture
def talk(town, keeper):
    """A talk that is open, with two who signed in."""
    row = meetings.create_meeting(
        kind="talk", title="停车恳谈", place=town.gh, convenor=town.committee, by=keeper, now=NOON
    )
    number = row.thread.number
    meetings.add_agenda_item(number=number, title="停车怎么停", by=keeper, now=NOON)
    meetings.call_meeting(number=number, starts_at=START, room="二楼", by=keeper, now=NOON)
    return number


def sits(number, keeper, person):
    return meetings.sign_in_attendee(number=number, person=person, by=keeper, now=at(-5)).uuid


def nothing_found():
    assert list(checks.run_integrity_checks()) == []


def test_a_speech_is_sealed_and_its_gist_can_be_forgotten(town, keeper, talk):
    wang = sits(talk, keeper, town.wang)
    waits = actions.request_floor(number=talk, item=1, seat=wang, side="against", by=keeper, now=at(3))
    said = actions.record_speech(
        number=talk,
        item=1,
        seat=wang,
        side="against",
        seconds=95,
        gist="三轮车没有地方停",
        speech=waits.uuid,
        by=keeper,
        now=at(5),
    )
    assert (said.pk, said.state, said.seconds, said.gist.text) == (waits.pk, "spoken", 95, "三轮车没有地方停")
    assert "三轮车" not in "".join(Entry.objects.values_list("payload", flat=True))
    nothing_found()
    told = [entry_text.describe_entry("meeting", line)[0] for line in load_thread_entries(said.meeting.thread)]
    assert told[-2:] == ["1 人申请发言", "1 人发言"]
    copy = [row.text for part in personal_data.collect_personal_data(town.wang) for row in part.rows]
    assert "三轮车没有地方停" in copy
    for part in personal_data.list_personal_data_stores():
        if part.name in {"deliberation", "meetings"}:
            part.erase(town.wang, SYSTEM, at(90))
    said.refresh_from_db()
    assert said.gist.text == ""
    assert said.seat.person is None
    nothing_found()


def test_an_act_that_arrives_twice_is_done_once(town, keeper, talk):
    wang = sits(talk, keeper, town.wang)
    act = uuid4()
    for _time in range(2):
        actions.record_speech(
            number=talk, item=1, seat=wang, side="for", gist="好", act=act, at=at(2), by=keeper, now=at(30)
        )
    assert Speech.objects.get().spoke_at == at(2)
    assert Sealed.objects.count() == 1
    for _time in range(2):
        actions.record_meeting_remark(
            number=talk, words="灯坏了", seat=wang, act=act.__class__(int=7), at=at(3), by=keeper, now=at(30)
        )
    assert Voice.objects.count() == Remark.objects.count() == 1
    nothing_found()


def test_a_remark_is_a_voice_of_who_said_it(town, keeper, talk):
    wang = sits(talk, keeper, town.wang)
    remark = actions.record_meeting_remark(
        number=talk, words="北门晚上没有灯", item=1, seat=wang, by=keeper, now=at(9), at=at(8)
    )
    voice = Voice.objects.select_related("thread", "words", "speaker").get()
    assert (voice.thread.number, voice.channel, voice.heard_at) == (remark.number, "talk", at(8))
    assert (voice.speaker, voice.words.text, voice.state) == (town.wang, "北门晚上没有灯", "waiting")
    assert (remark.text, remark.seat_id) == (voice.words, Attendance.objects.get(uuid=wang).pk), "said once, kept once"
    guest = meetings.sign_in_attendee(number=talk, name="路过的人", by=keeper, now=at(9))
    actions.record_meeting_remark(number=talk, words="我要发言", seat=guest.uuid, by=keeper, now=at(10))
    assert Voice.objects.latest("pk").speaker_name == "路过的人"
    actions.record_meeting_remark(number=talk, words="不知道谁说的", by=keeper, now=at(11))
    with pytest.raises(Refusal, match="请填写反映的内容"):
        actions.record_meeting_remark(number=talk, words="  ", by=keeper, now=at(12))
    assert Voice.objects.count() == Remark.objects.count() == 3
    nothing_found()


def test_a_remark_on_the_item_of_a_matter_joins_that_matter(town, keeper, talk):
    wang = sits(talk, keeper, town.wang)
    first = actions.record_meeting_remark(number=talk, words="北门没有灯", seat=wang, by=keeper, now=at(1)).number
    matters.open_matter(
        number=first, title="北门的灯", description="没有灯", category="shared", klass="ordinary", by=town.worker,
        now=at(60),
    )  # fmt: skip
    second = meetings.create_meeting(kind="talk", title="再谈", place=town.gh, by=keeper, now=at(90)).thread.number
    meetings.add_agenda_item(number=second, title="北门的灯", about=first, by=keeper, now=at(90))
    meetings.call_meeting(number=second, starts_at=at(100), room="二楼", by=keeper, now=at(90))
    li = meetings.sign_in_attendee(number=second, person=town.li, by=keeper, now=at(100)).uuid
    remark = actions.record_meeting_remark(
        number=second, words="我家门口也没有", item=1, seat=li, by=keeper, now=at(101)
    )
    voice = Voice.objects.get(thread__number=remark.number)
    assert (voice.state, voice.thread.continues_in) == ("linked", first)
    nothing_found()


def test_nothing_is_noted_before_the_meeting_or_by_others(town, keeper, talk):
    wang = sits(talk, keeper, town.wang)
    with pytest.raises(Refusal, match="未在进行中"):
        actions.record_meeting_remark(number=talk, words="早了", seat=wang, by=keeper, now=at(-1))
    with pytest.raises(Refusal, match="不能晚于当前时间"):
        actions.record_meeting_remark(number=talk, words="晚了", seat=wang, by=keeper, now=at(1), at=at(2))
    with pytest.raises(Http404):
        actions.record_meeting_remark(number=talk, words="别人", seat=wang, by=town.stranger, now=at(1))
    with pytest.raises(Refusal, match="未选择议事规程"):
        actions.propose_motion(number=talk, item=1, text="装灯", mover=wang, by=keeper, now=at(1))
    with pytest.raises(Refusal, match="该议题不存在"):
        actions.record_meeting_remark(number=talk, words="哪一个", item=9, seat=wang, by=keeper, now=at(1))
    assert not Voice.objects.exists()
    nothing_found()


@pytest.mark.parametrize(
    "tamper",
    [
        lambda: Speech.objects.update(seconds=5),
        lambda: Speech.objects.update(side="for"),
        lambda: Speech.objects.all().delete(),
        lambda: Remark.objects.update(number="GH-2026-000009-9"),
    ],
)
def test_the_nightly_check_sees_what_was_changed(town, keeper, talk, tamper):
    wang = sits(talk, keeper, town.wang)
    actions.record_speech(number=talk, item=1, seat=wang, side="against", by=keeper, now=at(1))
    actions.record_meeting_remark(number=talk, words="灯坏了", by=keeper, now=at(2))
    nothing_found()
    tamper()
    assert [found.where for found in checks.run_integrity_checks()] == [talk]


def test_the_next_of_the_three_meetings_takes_up_what_came_of_this_one(town, keeper, talk):
    wang = sits(talk, keeper, town.wang)
    for words in ("北门没有灯", "垃圾没人收"):
        actions.record_meeting_remark(number=talk, words=words, seat=wang, by=keeper, now=at(1))
    first = Remark.objects.earliest("pk").number
    matters.open_matter(
        number=first, title="北门的灯", description="没有灯", category="shared", klass="ordinary", by=town.worker,
        now=at(60),
    )  # fmt: skip
    for _time in range(2):
        following = actions.create_follow_up_meeting(
            number=talk, kind="council", title="北门的灯怎么装", key="once", by=keeper, now=at(70)
        )
    assert list(following.agenda.values_list("title", "about")) == [("北门的灯", first)]
    series = following.series_step.series
    assert [step.meeting.thread.number for step in series.steps.order_by("pk")] == [talk, following.thread.number]
    nothing_found()
    with pytest.raises(Refusal, match="没有需要继续审议的事项"):
        actions.create_follow_up_meeting(number=talk, kind="council", title="又一次", by=keeper, now=at(80))


@pytest.mark.parametrize("act", [actions.request_floor, actions.record_speech])
def test_nobody_speaks_on_an_item_that_is_not_on_the_agenda(town, keeper, talk, act):
    wang = sits(talk, keeper, town.wang)
    with pytest.raises(Refusal, match="该议题不存在"):
        act(number=talk, item=9, seat=wang, side="for", by=keeper, now=at(3))
    assert not Speech.objects.exists()
