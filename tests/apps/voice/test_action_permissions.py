"""Who may call each action of voice."""

from __future__ import annotations

from dataclasses import replace
from datetime import date, timedelta
from functools import partial
from uuid import uuid4

from mulin.apps.voice import personal_data
from mulin.apps.voice.actions import (
    answering,
    attributing,
    categories,
    clocks,
    imported,
    intake,
    joining,
    judging,
    many,
    matters,
    mistaken,
    opening,
    own,
    petitions,
    photos,
    promising,
    routes,
    rules,
    sheets,
    slips,
    speakers,
    tickets,
    urging,
    whereabouts,
)
from mulin.apps.voice.actions.intake import Speaker
from mulin.apps.voice.actions.slips import Slip
from mulin.apps.voice.actions.transition import lock_matter
from mulin.apps.voice.models import Commitment, Learnt, Matter, Sheet, Voice
from mulin.apps.voice.rules import petition
from mulin.core.gate import Viewer
from mulin.core.groups.actions import appoint_to_office
from mulin.core.people.actions import grant_erasure_request
from mulin.core.people.models import Person
from mulin.core.places.models import Place
from mulin.core.records.writing import write_to_register
from tests.actions.lines import Open, Step
from tests.actions.scene import Scene, who_may
from tests.world import photo

OWN = "voice.record or speaker or slip"
OPENER = "matter.open"
HOLDER = "matter.open or unit"
WORDING = {"title": "楼道灯", "description": "灯不亮", "category": "shared", "klass": "ordinary"}
UNCHECKED = {
    intake.record: Open("anybody may speak, also without an account"),
    joining.say_too: Open("anybody may speak, and only the voice that she records is linked"),
    many.for_each: Open("it only repeats the action it is given, which checks"),
    categories.decide: Step(matters.open_matter),
    opening.join: Step(joining.link),
    photos.drop_hers: Step(intake.withdraw),
    personal_data.release: Step(grant_erasure_request, through=personal_data),
    personal_data.shred_texts: Step(grant_erasure_request, through=personal_data),
}


def record(s: Scene, speaker: Person | None = None, by: Viewer | None = None) -> Slip:
    said = {"words": "楼道的灯坏了", "channel": "counter", "place": s.world.door}
    return intake.record(speaker=Speaker(person=speaker or s.world.wang), by=by or s.worker, now=s.now, **said)


def record_at(s: Scene, place: Place) -> str:
    return intake.record(words="路灯坏了", channel="counter", place=place, **s.system).voice.thread.number


def hear(s: Scene, speaker: Person | None = None) -> str:
    """The number of a new voice; the parties `speaker` and `slip` are now hers and whoever holds her slip."""
    number = record(s, speaker).voice.thread.number
    s.party("speaker", speaker or s.world.wang)
    s.party("slip", Viewer(slips=frozenset({number})))
    return number


def open_matter(s: Scene, speaker: Person | None = None) -> str:
    """The number of a new matter that the property unit has to answer."""
    number = hear(s, speaker)
    s.party("unit", s.world.unit)
    matters.open_matter(number=number, ask=s.world.property, by=s.worker, now=s.now, **WORDING)
    return number


@who_may(
    {
        intake.correct: OWN,
        intake.consent: OWN,
        intake.confirm: f"{OWN} but not recorder",
        intake.withdraw: OWN,
        own.act: OWN,
        whereabouts.say_where: "voice.record",
        whereabouts.hand_to: OPENER,
        attributing.put_down_to: "voice.record and people.read",
        speakers.recognise: "voice.record or voice.judge or speaker",
        slips.print_slips: "voice.record",
        intake.answer: OPENER,
        intake.refer: OPENER,
        imported.close_imported: OPENER,
        mistaken.entered_by_mistake: "voice.record",
        mistaken.retype: "recorder",
        sheets.print_sheets: "voice.record",
        sheets.type_in: "voice.record",
        tickets.record_ticket: "voice.record",
        tickets.correct_ticket: OPENER,
        tickets.save_reply: OPENER,
        tickets.mark_replied: OPENER,
    }
)
def test_a_voice(s: Scene) -> None:
    do = partial(s.do, by=s.worker)
    s.party("recorder", s.worker)
    number = hear(s)
    do(intake.correct, number=number, words="是三楼的灯")
    do(intake.consent, number=number, public=True)
    do(own.act, number=number, what="hide", text="")
    do(intake.confirm, number=number, by=s.colleague)
    do(whereabouts.say_where, number=number, text="三楼", at_home=False)
    do(speakers.recognise, number=number)
    do(slips.print_slips, numbers=[number], succeeded=bool)
    do(intake.withdraw, number=number)
    do(attributing.put_down_to, number=hear(s), person=s.world.li)
    do(intake.answer, number=hear(s), text="明天就换")
    do(intake.refer, number=hear(s), where="供电所")
    do(imported.close_imported, voice=record(s).voice, state=Voice.State.ANSWERED, reply="换好了")
    do(whereabouts.hand_to, number=hear(s), community=s.world.yx, text="是银杏里的楼")
    do(mistaken.entered_by_mistake, number=hear(s))
    call = do(tickets.record_ticket, ticket=tickets.Ticket("DH01"), words="井盖响", community=s.world.gh).thread.number
    do(tickets.correct_ticket, number=call, ticket=tickets.Ticket("DH02"))
    do(tickets.save_reply, number=call, text="已修好")
    do(tickets.mark_replied, number=call)

    wrong = hear(s)
    Voice.objects.filter(thread__number=wrong).update(slip_printed_at=None)
    do(mistaken.retype, number=wrong, record=lambda: record(s))
    (sheet,) = do(sheets.print_sheets, form=Sheet.Form.values[0], place=s.world.gh, copies=1)
    do(sheets.type_in, code=sheet.code, act=lambda _sheet: wrong)


@who_may(
    {
        matters.open_matter: OPENER,
        matters.edit: OPENER,
        matters.ask: OPENER,
        categories.recategorise: OPENER,
        joining.link: OPENER,
        joining.others: OPENER,
        joining.link_own: "speaker or slip",
        joining.unlink: OPENER,
        joining.split: OPENER,
        joining.merge: OPENER,
        joining.unmerge: OPENER,
    }
)
def test_opening_and_joining(s: Scene) -> None:
    do, number = partial(s.do, by=s.worker), hear(s)
    matter = do(matters.open_matter, number=number, **WORDING)
    version = Matter.objects.get().version
    do(matters.edit, number=number, title="楼道的灯", description="不亮", based_on=version)
    do(matters.ask, number=number, unit=s.world.property)
    s.party("unit", s.world.unit)
    do(categories.recategorise, number=number, category="other", reason="分错了")

    second = hear(s, s.world.li)
    do(joining.others, matter.thread.voice, together=[second])
    do(joining.link, voice=second, matter=number)
    do(joining.unlink, voice=second, matter=number, reason="不是一件事")
    do(joining.link_own, voice=second, matter=number, by=s.party("speaker", s.world.li))
    do(joining.split, number=number, voices=[second], reason="两件事", **WORDING)
    do(joining.merge, number=second, into=number, reason="还是一件事")
    do(joining.unmerge, number=second, reason="并错了")

    # Between two communities it takes the verb in both.
    far = record_at(s, s.world.yx)
    matters.open_matter(number=far, by=s.clerk, now=s.now, **WORDING)
    both = {"reason": "一件事", "allowed": "matter.open and matter.open elsewhere", "by": s.clerk}
    do(joining.merge, number=far, into=number, **both)
    do(joining.link, voice=record_at(s, s.world.yx), matter=number, **both)


@who_may(
    {
        answering.accept: HOLDER,
        answering.take_back: HOLDER,
        answering.want_call: HOLDER,
        answering.plan: HOLDER,
        answering.promise: HOLDER,
        answering.propose_date: HOLDER,
        answering.report: HOLDER,
        answering.deliver: HOLDER,
        answering.reply: HOLDER,
        answering.explain: HOLDER,
        answering.decline: HOLDER,
        answering.hand_over: HOLDER,
        answering.answer_handover: "matter.open or next unit but not unit",
        matters.note_call: "voice.record",
        matters.agree_date: "matter.open but not unit",
        clocks.pause: "matter.open but not unit",
        clocks.resume: OPENER,
        urging.urge: "matter.steer",
        urging.watch: "matter.steer",
        urging.end_watch: "matter.steer",
    }
)
def test_answering(s: Scene) -> None:
    number, unit, day = open_matter(s), s.world.unit, s.today + timedelta(days=3)
    do = partial(s.do, number=number, by=unit)
    do(answering.accept, by=s.worker)
    do(answering.take_back)
    answering.accept(number=number, by=unit, now=s.now)
    do(answering.take_back, allowed="unit")  # what it accepted itself
    do(urging.urge, text="请快一点", due=day, by=s.clerk)
    do(urging.watch, text="街道盯着", due=day, by=s.clerk)
    do(urging.end_watch, text="不盯了", by=s.clerk)
    do(clocks.pause, reason=next(iter(clocks.PAUSES)), until=day, text="等配件", by=s.worker)
    do(clocks.resume, by=s.worker)
    s.do(matters.note_call, request=do(answering.want_call, text="几楼？"), outcome="三楼", by=s.worker)
    do(answering.plan, text="先买灯", due=day)
    do(answering.promise, what="换灯", due=day)
    do(answering.propose_date, due=day + timedelta(days=2), text="灯没到")
    do(matters.agree_date, agreed=False, by=s.worker)
    answering.propose_date(number=number, due=day + timedelta(days=2), text="来电话说灯没到", by=s.colleague, now=s.now)
    s.party("proposer", replace(s.colleague, groups=frozenset()))
    do(matters.agree_date, agreed=True, allowed="matter.open but not unit or proposer", by=s.worker)
    do(answering.report, text="灯到了")
    do(answering.deliver, commitment=Commitment.objects.get().uuid, text="换了", photos=[photos.Photo(photo())])
    do(answering.reply, text="再坏请告诉我们")

    # A second unit with a promise of its own does not answer for that of the first.
    shared = open_matter(s)
    answering.promise(number=shared, what="换灯", due=day, by=unit, now=s.now)
    with write_to_register(**s.system) as writer:
        held = lock_matter(writer, shared)
        promising.commit(held, name=str(uuid4()), owner=s.world.water, what="修水管", due=day)
        held.save_and_notify()
    first = {"number": shared, "commitment": Commitment.objects.get(delivered_at=None, what="换灯").uuid}
    do(answering.propose_date, **first, due=day + timedelta(days=2), text="灯没到")
    do(answering.deliver, **first, text="换了", photos=[photos.Photo(photo())])

    do(answering.explain, number=open_matter(s), text="不归我们管", ground="物业合同")
    do(answering.decline, number=(returned := open_matter(s)), reason="不是我们的灯")
    do(matters.ask, number=returned, unit=s.world.property, allowed="matter.steer", by=s.clerk)
    answering.accept(number=returned, by=unit, now=s.now)
    do(answering.hand_over, number=returned, unit=s.world.water, text="是水管")
    s.dismiss("other unit")
    do(answering.answer_handover, number=returned, agreed=True, text="", by=s.party("next unit", s.world.water_unit))


@who_may(
    {
        judging.note_try: "voice.judge",
        judging.judge: "voice.judge but not unit or unit's officer or recorder",
        attributing.judged_by_another: "voice.judge and matter.steer or caller and voice.judge but not unit",
        judging.say_again: OWN,
    }
)
def test_judging(s: Scene) -> None:
    other, number, callback = hear(s, s.world.li), open_matter(s), s.world.callback
    joining.link(voice=other, matter=number, by=s.worker, now=s.now)
    answering.explain(number=number, text="不归我们管", ground="物业合同", by=s.world.unit, now=s.now)
    s.party("recorder", replace(s.worker, groups=frozenset()))
    s.party("caller", callback)
    s.party("unit's officer", person := s.person("物业经理"))
    appoint_to_office(group=s.world.property, title="经理", person=person, starts_on=date(2024, 1, 1), **s.system)
    do = partial(s.do, by=callback)
    judge = partial(do, judging.judge, heard=True, solved=True, satisfied=5)
    outsider = {"allowed": "voice.record and people.read but not unit", "by": s.secretary}
    do(attributing.put_down_to, number=other, person=s.person("赵春兰"), **outsider)
    do(speakers.recognise, number=other, allowed="voice.record or voice.judge but not unit")
    do(judging.note_try, voice=Voice.objects.get(thread__number=number), declined=False, again_at=None)
    judge(voice=number, how="phone")
    do(attributing.judged_by_another, number=number)
    judge(voice=number, how="card", allowed="speaker or slip", by=s.party("speaker", s.world.wang))
    do(intake.withdraw, number=other, allowed="voice.record but not unit or recorder", by=s.secretary)
    do(judging.say_again, voice=number, text="又坏了", by=s.secretary)


@who_may(
    {
        petitions.receive: OPENER,
        petitions.issue: "matter.steer",
        petitions.serve: "matter.steer",
        petitions.stand_aside: "matter.steer",
        petitions.set_limits: "rules.set anywhere",
        rules.set_class: "rules.set anywhere",
        rules.set_least: "rules.set anywhere",
        routes.add_route: "rules.set",
        routes.end_route: "rules.set",
        categories.set_category: "rules.set anywhere",
        categories.use: "system.run anywhere",
    }
)
def test_petitions_and_local_rules(s: Scene) -> None:
    do, number = partial(s.do, by=s.clerk), hear(s)
    do(petitions.receive, number=number, by=s.worker)
    do(petitions.stand_aside, number=number, aside=[s.party("concerned", s.colleague).ref])
    do(petitions.issue, number=number, verb=petition.ACCEPTED, allowed="matter.steer but not concerned")
    do(petitions.serve, number=number, on=s.today, way=next(iter(petition.WAYS)))
    do(petitions.issue, number=number, verb=petition.ANSWERED, text="答复", authority="区政府")

    dated = {"starts_on": s.today + timedelta(days=1), "source": "街道的办法"}
    do(petitions.set_limits, limits=petition.STATUTORY, **dated)
    do(rules.set_class, code="ordinary", version=rules.Version("一般", "Ordinary", 0, 5, 0, 10, 1, 2, 3), **dated)
    do(rules.set_least, least=5, **dated)
    do(routes.end_route, route=do(routes.add_route, place=s.world.gh, category="shared", unit=s.world.water, **dated))
    do(categories.set_category, code="pets", name="养犬", name_en="Dogs", words="狗", order=99)
    Learnt.objects.create(version=1, made_at=s.now, examples=20, last_decision=0, sha256="", data=b"")
    do(categories.use, version=1, by=s.steward)
