"""Who may call each action of press."""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta
from functools import partial
from uuid import uuid4

from mulin.apps.press.actions import (
    home_photo,
    identity,
    issues,
    methods,
    permits,
    photos,
    praising,
    printing,
    reviewing,
    signs,
    writing,
)
from mulin.apps.press.actions.writing import Wording
from mulin.apps.press.models import Article, Issue, Permit, Slot
from mulin.apps.press.queries.signs import Spot
from mulin.apps.press.rules import composing, method_file
from mulin.apps.press.rules.blocks import Paragraph
from mulin.apps.press.rules.methods import Card
from mulin.apps.voice.actions import intake, matters
from mulin.core.people.actions import withdraw_consent
from mulin.core.records import attachments
from mulin.engines.identity import MOTIFS
from tests import town
from tests.actions.lines import Step
from tests.actions.scene import Scene, who_may
from tests.world import photo

WRITER = "press.write"
PUBLISHER = "press.publish"
NOT_THE_AUTHOR = "press.publish but not author"
STORY = Wording("灯亮了", (Paragraph("三幢的灯换好了。"),))
CARD = Card("居民听证会", "没有人听", ("贴图纸", "一条一条听"), "十五人", "一个晚上", "有回音")
UNCHECKED = {issues.lay_out_again: Step(issues.reshape), photos.take_back: Step(withdraw_consent, through=photos)}


@who_may(
    {
        writing.begin: WRITER,
        writing.save: WRITER,
        writing.correct: PUBLISHER,
        photos.add: WRITER,
        photos.describe: WRITER,
        photos.remove: WRITER,
        reviewing.send: WRITER,
        reviewing.give_back: WRITER,
        reviewing.approve: NOT_THE_AUTHOR,
        reviewing.withdraw: PUBLISHER,
        reviewing.hang: WRITER,
        reviewing.confirm: NOT_THE_AUTHOR,
        reviewing.drop: WRITER,
    }
)
def test_articles(s: Scene) -> None:
    do, taken = partial(s.do, by=s.worker), photos.Taken("新灯", "小周")
    s.party("author", s.worker)
    uuid = do(writing.begin, said=STORY, place=s.world.gh).uuid
    do(writing.save, uuid=uuid, said=replace(STORY, deck="等了两个月"), based_on=1)
    picture = do(photos.add, uuid=uuid, data=photo(), taken=taken)
    do(photos.describe, photo=picture, alt="三幢的新灯", credit="小周", focus=(50, 50))
    do(reviewing.send, uuid=uuid)
    do(reviewing.give_back, uuid=uuid, note="再看看")
    reviewing.send(uuid=uuid, by=s.worker, now=s.now)
    do(reviewing.approve, uuid=uuid, by=s.secretary)

    once_published = partial(do, allowed="press.write and press.publish", by=s.secretary)
    once_published(photos.add, uuid=uuid, data=photo("red"), taken=taken)
    once_published(photos.describe, photo=picture, alt="新灯", credit="小周", focus=(50, 50))
    do(photos.remove, photo=picture)
    version = Article.objects.get().version
    do(writing.correct, uuid=uuid, said=STORY, correction="删了一句", based_on=version, by=s.secretary)
    do(reviewing.withdraw, uuid=uuid, why="写错了", by=s.secretary)

    notice, spare = (
        writing.begin(said=replace(STORY, kind=kind), place=s.world.gh, by=s.worker, now=s.now).uuid
        for kind in ("notice", "story")
    )
    reviewing.send(uuid=notice, by=s.worker, now=s.now)
    do(reviewing.hang, uuid=notice)
    do(reviewing.confirm, uuid=notice, by=s.secretary)
    do(reviewing.drop, uuid=spare)


@who_may(
    {
        praising.propose: "voice.read and press.write but not praised",
        praising.agree: "press.write and people.edit or praised and press.write",
        praising.decline: "press.write and people.edit or praised and press.write",
    }
)
def test_praise(s: Scene) -> None:
    do = partial(s.do, by=s.worker)
    s.party("praised", s.world.li)
    voice = intake.record(words="李师傅常帮忙", channel="counter", place=s.world.gh, **s.system).voice.thread.number
    wording = {"title": "谢谢李师傅", "description": "常帮忙", "category": "other", "klass": "ordinary"}
    matters.open_matter(number=voice, by=s.worker, now=s.now, **wording)  # its number is public, its words are not
    uuid = do(praising.propose, voice=voice, person=s.world.li, said=STORY).uuid
    do(praising.agree, uuid=uuid)
    do(praising.decline, uuid=uuid)


def lay_out(s: Scene, issue: Issue, permit: Permit) -> None:
    """The issue as its job leaves it, without the typesetting: one piece, with a photograph of a report."""
    thread = intake.record(words="灯坏了", channel="counter", place=s.world.gh, **s.system).voice.thread
    file = attachments.create_attachment(thread, photo(), role="after", now=s.now)
    shot = composing.Shot(str(file.uuid), "灯", "灯")
    piece = composing.Copy(key="a", section="", title="灯亮了", text=("好。",), photo=shot, page=1)
    issue.refresh_from_db()
    issue.content, issue.sheet, issue.laid = composing.dump([piece]), b"%PDF-1.4 %%EOF", issue.version
    issue.permit, issue.licence, issue.state = permit, permit.licence, Issue.State.PROOF
    issue.save()


@who_may(
    {
        permits.enter: PUBLISHER,
        permits.sample_sent: PUBLISHER,
        permits.retire: PUBLISHER,
        issues.begin: PUBLISHER,
        issues.reshape: PUBLISHER,
        issues.change: PUBLISHER,
        photos.name_people: PUBLISHER,
        printing.print_issue: "press.publish but not rewriter",
        printing.take_back: PUBLISHER,
        printing.correct: PUBLISHER,
    }
)
def test_the_newspaper(s: Scene) -> None:
    do, shape = partial(s.do, by=s.secretary), issues.Shape(name="桂花情况", day=s.today, pages=2)
    term = {"starts_on": s.today, "ends_on": s.today + timedelta(days=300), "readers": "居民", "copies": 500}
    permit = Permit(place=s.world.gh, kind="internal", name="桂花情况", number="001", printer="印刷厂", **term)
    do(permits.enter, permit=permit)
    issue = do(issues.begin, place=s.world.gh, shape=shape)
    do(issues.reshape, uuid=issue.uuid, shape=replace(shape, motto="大家办"))
    slot = Slot.objects.create(issue=issue, key="a", offered="灯亮了", offered_weight=5)
    do(issues.change, uuid=issue.uuid, slot=slot.uuid, edit=composing.Edit(text="好了。"), version=1, by=s.clerk)
    s.party("rewriter", s.clerk)
    Slot.objects.filter(pk=slot.pk).update(stands=1)

    lay_out(s, issue, permit)
    do(photos.name_people, issue=issue, key="a", people="nobody", shown=[])
    do(printing.print_issue, uuid=issue.uuid, version=issue.version)
    issue = do(printing.take_back, uuid=issue.uuid)
    printing.print_issue(uuid=issue.uuid, version=issue.version, by=s.secretary, now=s.now)
    do(printing.correct, uuid=issue.uuid, key="a", text="是四幢")
    do(permits.sample_sent, uuid=issue.uuid)
    do(permits.retire, uuid=permit.uuid)


@who_may(
    {
        methods.write: WRITER,
        methods.change: WRITER,
        methods.show: PUBLISHER,
        methods.withdraw: PUBLISHER,
        methods.bring: PUBLISHER,
        methods.copy: WRITER,
        identity.choose: PUBLISHER,
        home_photo.set_home_photo: PUBLISHER,
        home_photo.remove_home_photo: PUBLISHER,
        signs.plan: "map.edit",
        signs.put_up: "map.edit",
        signs.take_down: "map.edit",
    }
)
def test_methods_identity_and_signs(s: Scene) -> None:
    do, place = partial(s.do, by=s.secretary), s.world.gh
    number = do(methods.write, card=CARD, place=place).thread.number
    do(methods.change, number=number, card=replace(CARD, title="听证会"), based_on=1)
    do(methods.show, number=number)
    do(methods.change, number=number, card=CARD, based_on=2, allowed="press.write and press.publish")
    do(methods.withdraw, number=number)
    sent = method_file.write([method_file.Sent(str(uuid4()), 1, "", "别的街道", CARD)], made=s.today)
    do(methods.copy, number=do(methods.bring, data=sent, place=place).thread.number, place=place)
    do(identity.choose, place=place, name="桂花", name_en="Osmanthus", hue=40, motif=next(iter(MOTIFS)))
    do(home_photo.set_home_photo, place=place, data=photo(), caption="桂花树")
    do(home_photo.remove_home_photo, place=place)

    town.build(place)
    spot = Spot(heading=90, **town.at(700))
    sign = do(signs.plan, place=place, kind="post", name="三幢门口", spot=spot, needs=["market"])
    do(signs.put_up, sign=sign)
    do(signs.take_down, sign=sign)
