"""Acts of the room on a meeting that was called without a procedure, as the older ones are."""

from __future__ import annotations

from datetime import timedelta
from uuid import UUID, uuid4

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
    return world.build_world()


@pytest.fixture
def keeper(town):
    return Viewer(ref="login:secretary", name="书记", grants=(Grant("meeting.call", "BG/GH/"),))


@pytest.fixture
def talk(town, keeper):
    """The number of a talk with one agenda item, called for START."""
    meeting = meetings.create_meeting(
        kind="talk", title="停车恳谈", place=town.gh, convenor=town.committee, by=keeper, now=NOON
    )
    number = meeting.thread.number
    meetings.add_agenda_item(number=number, title="停车怎么停", by=keeper, now=NOON)
    meetings.call_meeting(number=number, starts_at=START, room="二楼", by=keeper, now=NOON)
    return number


def sign_in(number, keeper, person):
    return meetings.sign_in_attendee(number=number, person=person, by=keeper, now=at(-5)).uuid


def assert_integrity():
    assert list(checks.run_integrity_checks()) == []


def test_a_speech_is_sealed_and_its_gist_can_be_forgotten(town, keeper, talk):
    wang_seat = sign_in(talk, keeper, town.wang)
    floor_request = actions.request_floor(number=talk, item=1, seat=wang_seat, side="against", by=keeper, now=at(3))
    speech = actions.record_speech(
        number=talk,
        item=1,
        seat=wang_seat,
        side="against",
        seconds=95,
        gist="三轮车没有地方停",
        speech=floor_request.uuid,
        by=keeper,
        now=at(5),
    )

    assert speech.pk == floor_request.pk
    assert (speech.state, speech.seconds, speech.gist.text) == ("spoken", 95, "三轮车没有地方停")
    assert "三轮车" not in "".join(Entry.objects.values_list("payload", flat=True))

    assert_integrity()
    entries = load_thread_entries(speech.meeting.thread)
    descriptions = [entry_text.describe_entry("meeting", entry) for entry in entries]
    sentences = [sentence for sentence, _detail in descriptions]
    assert sentences[-2:] == ["1 人申请发言", "1 人发言"]

    exported_texts = [row.text for store in personal_data.collect_personal_data(town.wang) for row in store.rows]
    assert "三轮车没有地方停" in exported_texts

    for store in reversed(personal_data.list_personal_data_stores()):  # the order of an erasure
        if store.name in {"deliberation", "meetings"}:
            store.erase(town.wang, SYSTEM, at(90))

    speech.refresh_from_db()
    assert speech.gist.text == ""
    assert speech.seat.person is None

    assert_integrity()


def test_an_act_that_arrives_twice_is_done_once(town, keeper, talk):
    wang_seat = sign_in(talk, keeper, town.wang)
    act = uuid4()
    for _time in range(2):
        actions.record_speech(
            number=talk, item=1, seat=wang_seat, side="for", gist="好", act=act, at=at(2), by=keeper, now=at(30)
        )

    assert Speech.objects.get().spoke_at == at(2)
    assert Sealed.objects.count() == 1

    for _time in range(2):
        actions.record_meeting_remark(
            number=talk, words="灯坏了", seat=wang_seat, act=UUID(int=7), at=at(3), by=keeper, now=at(30)
        )
    assert Voice.objects.count() == Remark.objects.count() == 1

    assert_integrity()


def test_a_remark_is_a_voice_of_who_said_it(town, keeper, talk):
    wang_seat = sign_in(talk, keeper, town.wang)
    remark = actions.record_meeting_remark(
        number=talk, words="北门晚上没有灯", item=1, seat=wang_seat, by=keeper, now=at(9), at=at(8)
    )
    voice = Voice.objects.select_related("thread", "words", "speaker").get()

    assert (voice.thread.number, voice.channel, voice.heard_at) == (remark.number, "talk", at(8))
    assert (voice.speaker, voice.words.text, voice.state) == (town.wang, "北门晚上没有灯", "waiting")
    assert remark.text == voice.words, "said once, kept once"
    assert remark.seat_id == Attendance.objects.get(uuid=wang_seat).pk

    guest = meetings.sign_in_attendee(number=talk, name="路过的人", by=keeper, now=at(9))
    actions.record_meeting_remark(number=talk, words="我要发言", seat=guest.uuid, by=keeper, now=at(10))
    assert Voice.objects.latest("pk").speaker_name == "路过的人"

    actions.record_meeting_remark(number=talk, words="不知道谁说的", by=keeper, now=at(11))
    with pytest.raises(Refusal, match="请填写反映的内容"):
        actions.record_meeting_remark(number=talk, words="  ", by=keeper, now=at(12))
    assert Voice.objects.count() == Remark.objects.count() == 3

    assert_integrity()


def test_a_remark_on_the_item_of_a_matter_joins_that_matter(town, keeper, talk):
    wang_seat = sign_in(talk, keeper, town.wang)
    first_remark = actions.record_meeting_remark(number=talk, words="北门没有灯", seat=wang_seat, by=keeper, now=at(1))
    matter_number = first_remark.number
    matters.open_matter(
        number=matter_number,
        title="北门的灯",
        description="没有灯",
        category="shared",
        klass="ordinary",
        by=town.worker,
        now=at(60),
    )
    second_talk = meetings.create_meeting(kind="talk", title="再谈", place=town.gh, by=keeper, now=at(90)).thread.number
    meetings.add_agenda_item(number=second_talk, title="北门的灯", about=matter_number, by=keeper, now=at(90))
    meetings.call_meeting(number=second_talk, starts_at=at(100), room="二楼", by=keeper, now=at(90))
    li_seat = meetings.sign_in_attendee(number=second_talk, person=town.li, by=keeper, now=at(100)).uuid
    remark = actions.record_meeting_remark(
        number=second_talk, words="我家门口也没有", item=1, seat=li_seat, by=keeper, now=at(101)
    )
    voice = Voice.objects.get(thread__number=remark.number)

    assert (voice.state, voice.thread.continues_in) == ("linked", matter_number)

    assert_integrity()


def test_nothing_is_noted_before_the_meeting_or_by_others(town, keeper, talk):
    wang_seat = sign_in(talk, keeper, town.wang)
    with pytest.raises(Refusal, match="未在进行中"):
        actions.record_meeting_remark(number=talk, words="早了", seat=wang_seat, by=keeper, now=at(-1))

    with pytest.raises(Refusal, match="不能晚于当前时间"):
        actions.record_meeting_remark(number=talk, words="晚了", seat=wang_seat, by=keeper, now=at(1), at=at(2))

    with pytest.raises(Http404):
        actions.record_meeting_remark(number=talk, words="别人", seat=wang_seat, by=town.stranger, now=at(1))

    with pytest.raises(Refusal, match="未选择议事规程"):
        actions.propose_motion(number=talk, item=1, text="装灯", mover=wang_seat, by=keeper, now=at(1))

    with pytest.raises(Refusal, match="该议题不存在"):
        actions.record_meeting_remark(number=talk, words="哪一个", item=9, seat=wang_seat, by=keeper, now=at(1))
    assert not Voice.objects.exists()

    assert_integrity()


@pytest.mark.parametrize(
    "tamper",
    [
        lambda: Speech.objects.update(seconds=5),
        lambda: Speech.objects.update(side="for"),
        lambda: Speech.objects.all().delete(),
        lambda: Remark.objects.update(number="GH-2026-000009-9"),
    ],
    ids=["seconds", "side", "speech_deleted", "remark_number"],
)
def test_the_nightly_check_sees_what_was_changed(town, keeper, talk, tamper):
    wang_seat = sign_in(talk, keeper, town.wang)
    actions.record_speech(number=talk, item=1, seat=wang_seat, side="against", by=keeper, now=at(1))
    actions.record_meeting_remark(number=talk, words="灯坏了", by=keeper, now=at(2))
    assert_integrity()
    tamper()

    assert [finding.where for finding in checks.run_integrity_checks()] == [talk]


def test_follow_up_meeting_takes_up_the_matters_of_this_one(town, keeper, talk):
    """A follow-up meeting takes up the matters that came out of this one, unless another meeting already has them."""
    wang_seat = sign_in(talk, keeper, town.wang)
    for words in ("北门没有灯", "垃圾没人收"):
        actions.record_meeting_remark(number=talk, words=words, seat=wang_seat, by=keeper, now=at(1))

    # A remark counts only once it is opened as a matter, which happens to the first remark and not to the second.
    matter_number = Remark.objects.earliest("pk").number
    matters.open_matter(
        number=matter_number,
        title="北门的灯",
        description="没有灯",
        category="shared",
        klass="ordinary",
        by=town.worker,
        now=at(60),
    )
    # A request that is repeated with the same `key` returns the same meeting and creates no second one.
    for _time in range(2):
        follow_up = actions.create_follow_up_meeting(
            number=talk, kind="council", title="北门的灯怎么装", key="once", by=keeper, now=at(70)
        )

    assert list(follow_up.agenda.values_list("title", "about")) == [("北门的灯", matter_number)]

    series = follow_up.series_step.series
    assert [step.meeting.thread.number for step in series.steps.order_by("pk")] == [talk, follow_up.thread.number]

    assert_integrity()

    # The only matter now waits for `follow_up`, so nothing is left for another meeting.
    with pytest.raises(Refusal, match="没有需要继续审议的事项"):
        actions.create_follow_up_meeting(number=talk, kind="council", title="又一次", by=keeper, now=at(80))


@pytest.mark.parametrize("act", [actions.request_floor, actions.record_speech])
def test_nobody_speaks_on_an_item_that_is_not_on_the_agenda(town, keeper, talk, act):
    wang_seat = sign_in(talk, keeper, town.wang)
    with pytest.raises(Refusal, match="该议题不存在"):
        act(number=talk, item=9, seat=wang_seat, side="for", by=keeper, now=at(3))
    assert not Speech.objects.exists()
