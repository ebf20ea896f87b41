"""Who may call each action of culture."""

from __future__ import annotations

from dataclasses import replace
from datetime import date
from functools import partial

from mulin.apps.culture.actions import (
    associations,
    cardless,
    checking,
    closing,
    dates,
    lessons,
    offers,
    places,
    planning,
    rolls,
    signing,
    uploading,
)
from mulin.apps.culture.actions.planning import When, Words
from mulin.apps.culture.rules import filing
from mulin.core.gate import ANONYMOUS
from mulin.core.groups.actions import appoint_to_office, create_group
from mulin.core.records import money
from tests.actions.lines import Open
from tests.actions.scene import Scene, who_may
from tests.apps.culture.classes import Class, at

KEEPERS = "activity.run or leader"
RUNNERS = "activity.run or leader or officer"
UNCHECKED = {
    cardless.sign_up: Open("anybody may sign up as a guest, within the limit for unchecked sign-ups"),
    cardless.accept: Open("the secret of the receipt is the permission"),
    cardless.give_back: Open("the secret of the receipt is the permission"),
}


@who_may(
    {
        associations.set_terms: "association.file anywhere",
        associations.found: "activity.run",
        associations.describe: KEEPERS,
        associations.admit: "activity.run",
        associations.release: KEEPERS,
        associations.apply: KEEPERS,
        associations.send_back: "association.file",
        associations.file: "association.file but not leader",
        associations.stop: KEEPERS,
        associations.wake: KEEPERS,
        associations.post: KEEPERS,
        associations.hand_over: "activity.run",
    }
)
def test_an_association(s: Scene) -> None:
    wang, li, about = s.world.wang, s.world.li, associations.About("腰鼓队", "culture", "arts", "一起打腰鼓")
    s.party("leader", wang)
    s.party("member", li)
    s.do(associations.set_terms, step="filed", terms=filing.Terms(s.today, 1, 0, (), "本地办法"), by=s.clerk)
    row = s.do(associations.found, about=about, place=s.world.gh, leader=wang, by=s.worker)
    do = partial(s.do, number=row.number, by=s.worker)
    do(associations.admit, people=[li])
    do(associations.describe, about=replace(about, meets="周三"))
    do(associations.apply)
    do(associations.send_back, why="少一份章程", by=s.clerk)
    do(associations.file, step="filed", papers=(), by=s.clerk)
    once_filed = {"allowed": "activity.run and association.file or leader and association.file", "by": s.clerk}
    do(associations.describe, about=replace(about, name="秧歌队"), **once_filed)
    do(associations.stop, why="天冷", for_good=False)
    do(associations.wake)
    do(associations.post, year=s.today.year)
    do(associations.release, person=li)
    do(associations.hand_over, leader=li)
    do(associations.stop, why="没人了", for_good=True, allowed="activity.run and association.file", by=s.clerk)


def announce_course(s: Scene, **more: object) -> Class:
    """A course of a club, with a leader of its own."""
    club = create_group(key="GH:club", kind="association", name="老年学堂", place=s.world.gh, **s.system)
    officer, former, leader = s.person("周会长"), s.person("老会长"), s.person("吴老师")
    appoint_to_office(
        group=club, title="会长", person=former, starts_on=date(2020, 1, 1), ends_on=date(2021, 1, 1), **s.system
    )
    appoint_to_office(group=club, title="会长", person=officer, starts_on=date(2022, 1, 1), **s.system)
    for name, person in (("officer", officer), ("former officer", former), ("leader", leader), ("guest", s.world.wang)):
        s.party(name, person)
    return Class(s.world.gh, group=club, leader=leader, **more)


@who_may(
    {
        planning.announce: "activity.run or officer",
        planning.describe: RUNNERS,
        planning.book: RUNNERS,
        planning.counter: RUNNERS,
        planning.report: RUNNERS,
        dates.add: RUNNERS,
        dates.move: RUNNERS,
        dates.cancel: RUNNERS,
        dates.change_day: RUNNERS,
    }
)
def test_planning_an_activity(s: Scene) -> None:
    fair = announce_course(s, kind="festival").row
    when = [When(at(5, 9), at(5, 11), spot="广场")]
    announce = partial(s.do, planning.announce, kind="course", words=Words("剪纸"), place=s.world.gh, by=s.worker)
    announce(when=when, group=fair.group)
    announce(when=when, allowed="activity.run")
    announce(when=[When(at(3, 9), at(3, 10), spot="三楼")], parent=fair, allowed=RUNNERS)

    do = partial(s.do, number=fair.number, by=s.worker)
    do(planning.describe, words=Words("睦邻节"), leader=fair.leader)
    do(dates.add, when=when)
    do(dates.move, order=2, to=When(at(6, 9), at(6, 11), spot="广场"), why="下雨")
    do(dates.cancel, order=2, why="还下雨")
    do(dates.change_day, day=None, why="不办了")
    do(planning.book, sums=[money.MoneyLineInput("gift", 5000, s.today, incoming=True)])
    do(planning.counter, uuid=str(money.list_money_lines(fair.thread).get().uuid), why="记错了")
    do(planning.report, outcome="没有办成")


@who_may(
    {
        signing.sign_up: f"{RUNNERS} or guest",
        signing.sign_up_all: f"{RUNNERS} or guest",
        signing.give_back: f"{RUNNERS} or guest",
        signing.accept: f"{RUNNERS} or guest",
        places.change: RUNNERS,
        places.posted: RUNNERS,
        closing.change: RUNNERS,
        offers.record_told: RUNNERS,
    }
)
def test_places_of_a_course(s: Scene) -> None:
    course, wang = announce_course(s, seats=2, kept=1), s.world.wang
    do = partial(s.do, number=course.number, by=s.worker)
    do(signing.give_back, code=do(signing.sign_up, party=[wang]))
    do(signing.give_back, code=do(signing.sign_up, party=[wang], kept=True, allowed=f"{RUNNERS} but not guest"))
    do(
        signing.give_back,
        code=do(signing.sign_up, party=[wang], namesake=True, allowed=f"{RUNNERS} or guest and activity.run anywhere"),
    )
    do(signing.sign_up, party=["没登记的人"], allowed=RUNNERS)
    do(closing.change, closes_at=at(1, 16))
    course.sign(s.world.li)
    course.draw()

    s.now = at(2, 9)
    do(places.posted)
    (code,) = do(signing.sign_up_all, parties=[[wang]])
    do(places.change, places=9, kept=1)
    do(offers.record_told, code=code)
    do(signing.accept, code=code)


@who_may({checking.check: "activity.run and people.edit"})
def test_checking_sign_ups_made_without_a_card(s: Scene) -> None:
    course = announce_course(s, seats=8)
    cardless.sign_up(name="王桂芳", door="3-201", phone="00000001001", **course.how(by=ANONYMOUS))
    s.do(checking.check, number=course.number, answers={course.row.sign_ups.get().uuid: s.world.wang}, by=s.worker)


@who_may(
    {
        signing.help_at: f"{RUNNERS} or guest",
        rolls.take: RUNNERS,
        rolls.confirm: f"{RUNNERS} but not recorder or guest",
        rolls.certify: f"{RUNNERS} or guest",
    }
)
def test_the_roll(s: Scene) -> None:
    course, wang = announce_course(s, helpers=1), s.world.wang
    do = partial(s.do, number=course.number, by=s.worker)
    do(signing.help_at, order=1, people=[wang])
    s.now = at(3, 12)
    do(rolls.take, order=1, came=[wang, s.world.li])
    do(rolls.certify, person=s.world.li, allowed=RUNNERS)
    do(rolls.certify, allowed=RUNNERS)
    s.party("recorder", s.worker)
    do(rolls.confirm, order=1, by=s.colleague)
    s.party("guest", s.world.li)
    do(rolls.certify, person=s.world.li)


@who_may(
    {
        lessons.begin: "press.write",
        lessons.save: "press.write",
        lessons.caption: "press.write",
        uploading.receive: "press.write",
        lessons.mute: "press.write",
        lessons.send: "press.write",
        lessons.publish: "press.publish but not writer",
        lessons.give_back: "press.write",
        lessons.drop: "press.write",
    }
)
def test_a_lesson(s: Scene) -> None:
    words = lessons.Words("防诈骗", "不转账。")
    do = partial(s.do, number=s.do(lessons.begin, words=words, place=s.world.gh, by=s.worker).number, by=s.worker)
    s.party("writer", s.worker)
    do(lessons.save, words=replace(words, teacher="吴老师"))
    do(lessons.caption, data="WEBVTT\n\n00:00:01.000 --> 00:00:02.000\n不转账\n".encode())
    do(uploading.receive, size=1000, mark="m", offset=0, data=[b"ID3" + bytes(97)])
    do(lessons.mute)
    do(lessons.send)
    do(lessons.publish, by=s.secretary)
    do(lessons.give_back, note="再改改")
    do(lessons.drop)
