"""Who may call each action of press.

`@who_may` gives each action a line that says who may call it. `s.do(action, by=...)` first tries the call as several
other people, rolling each try back, and then makes it as `by`. The test fails if the action accepts somebody whom its
line does not allow or refuses somebody whom it does, or if an action of the table is never called.

In a line, a word with a dot is a permission, and any other word is a person whom `s.party` has given that name. "and"
binds closer than "or", and "but not" refuses that person whatever permissions they hold. `allowed=` replaces the
table's line for one call.

`UNCHECKED` lists the actions that check nobody. Each has a `Step`, which names an action that checks and then calls it.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta
from functools import partial
from uuid import uuid4

from mulin.apps.press.actions import (
    article_review,
    articles,
    branding,
    home_photo,
    issue_publishing,
    issues,
    permits,
    photos,
    praise,
    street_signs,
    working_methods,
)
from mulin.apps.press.actions.articles import ArticleContent
from mulin.apps.press.models import Article, Issue, Permit, Slot
from mulin.apps.press.queries.street_signs import SignPosition
from mulin.apps.press.rules import issue_composition, working_method_file
from mulin.apps.press.rules.blocks import Paragraph
from mulin.apps.press.rules.working_methods import MethodCard
from mulin.apps.voice.actions import intake, matters
from mulin.core.people.actions import withdraw_consent
from mulin.core.records import attachments
from mulin.engines.identity import MOTIFS
from tests import street_map
from tests.actions.permission_lines import Step
from tests.actions.scenarios import Scene, who_may
from tests.world import build_jpeg

WRITER = "press.write"
PUBLISHER = "press.publish"
NOT_THE_AUTHOR = "press.publish but not author"
STORY = ArticleContent("灯亮了", (Paragraph("三幢的灯换好了。"),))
CARD = MethodCard(
    title="居民听证会",
    problem="没有人听",
    steps=("贴图纸", "一条一条听"),
    people="十五人",
    cost="一个晚上",
    result="有回音",
)
UNCHECKED = {
    issues.request_new_newspaper_layout: Step(issues.update_newspaper_issue_settings),
    photos.remove_person_photos: Step(withdraw_consent, through=photos),
}


@who_may(
    {
        articles.create_article: WRITER,
        articles.update_article_draft: WRITER,
        articles.correct_article: PUBLISHER,
        photos.add_article_photo: WRITER,
        photos.update_photo_details: WRITER,
        photos.remove_article_photo: WRITER,
        article_review.submit_article_for_review: WRITER,
        article_review.return_article_to_writer: WRITER,
        article_review.approve_article: NOT_THE_AUTHOR,
        article_review.withdraw_article: PUBLISHER,
        article_review.publish_urgent_notice: WRITER,
        article_review.confirm_published_article: NOT_THE_AUTHOR,
        article_review.discard_article: WRITER,
    }
)
def test_articles(s: Scene) -> None:
    do = partial(s.do, by=s.worker)
    photo_details = photos.PhotoDetails(alt="新灯", credit="小周")
    s.party("author", s.worker)

    # A story is written, sent back and approved.
    article_uuid = do(articles.create_article, said=STORY, place=s.world.gh).uuid
    do(articles.update_article_draft, uuid=article_uuid, said=replace(STORY, deck="等了两个月"), based_on=1)
    picture = do(photos.add_article_photo, uuid=article_uuid, data=build_jpeg(), taken=photo_details)
    do(photos.update_photo_details, photo=picture, alt="三幢的新灯", credit="小周", focus=(50, 50))
    do(article_review.submit_article_for_review, uuid=article_uuid)
    do(article_review.return_article_to_writer, uuid=article_uuid, note="再看看")
    article_review.submit_article_for_review(uuid=article_uuid, by=s.worker, now=s.now)
    do(article_review.approve_article, uuid=article_uuid, by=s.secretary)

    # The published story is changed and withdrawn.
    once_published = partial(do, allowed="press.write and press.publish", by=s.secretary)
    once_published(photos.add_article_photo, uuid=article_uuid, data=build_jpeg("red"), taken=photo_details)
    once_published(photos.update_photo_details, photo=picture, alt="新灯", credit="小周", focus=(50, 50))
    do(photos.remove_article_photo, photo=picture)
    version = Article.objects.get().version
    do(articles.correct_article, uuid=article_uuid, said=STORY, correction="删了一句", based_on=version, by=s.secretary)
    do(article_review.withdraw_article, uuid=article_uuid, why="写错了", by=s.secretary)

    # An urgent notice is published first and confirmed afterwards; a spare draft is discarded.
    by_worker_here = {"place": s.world.gh, "by": s.worker, "now": s.now}
    notice_uuid = articles.create_article(said=replace(STORY, kind="notice"), **by_worker_here).uuid
    spare_uuid = articles.create_article(said=replace(STORY, kind="story"), **by_worker_here).uuid
    article_review.submit_article_for_review(uuid=notice_uuid, by=s.worker, now=s.now)
    do(article_review.publish_urgent_notice, uuid=notice_uuid)
    do(article_review.confirm_published_article, uuid=notice_uuid, by=s.secretary)
    do(article_review.discard_article, uuid=spare_uuid)


@who_may(
    {
        praise.create_praise_article: "voice.read and press.write but not praised",
        praise.record_praise_consent: "press.write and people.edit or praised and press.write",
        praise.decline_praise_article: "press.write and people.edit or praised and press.write",
    }
)
def test_praise(s: Scene) -> None:
    do = partial(s.do, by=s.worker)
    s.party("praised", s.world.li)
    slip = intake.record_voice(words="李师傅常帮忙", channel="counter", place=s.world.gh, **s.system)
    voice_number = slip.voice.thread.number
    wording = {"title": "谢谢李师傅", "description": "常帮忙", "category": "other", "klass": "ordinary"}
    # Once the voice is a matter, everybody can see its thread. Only the action's own check of "voice.read" then keeps
    # others from its words, and that check is what is tested.
    matters.open_matter(number=voice_number, by=s.worker, now=s.now, **wording)

    article_uuid = do(praise.create_praise_article, voice=voice_number, person=s.world.li, said=STORY).uuid
    do(praise.record_praise_consent, uuid=article_uuid)
    do(praise.decline_praise_article, uuid=article_uuid)


def fake_layout(s: Scene, issue: Issue, permit: Permit) -> None:
    """Put the issue in the state that its layout job leaves, without typesetting: one piece with a photo."""
    thread = intake.record_voice(words="灯坏了", channel="counter", place=s.world.gh, **s.system).voice.thread
    attachment = attachments.create_attachment(thread, build_jpeg(), role="after", now=s.now)
    piece_photo = issue_composition.PiecePhoto(file=str(attachment.uuid), alt="灯", caption="灯")
    piece = issue_composition.ComposedPiece(
        key="a", section="", title="灯亮了", text=("好。",), photo=piece_photo, page=1
    )

    issue.refresh_from_db()
    issue.content = issue_composition.dump_newspaper_pieces([piece])
    issue.sheet = b"%PDF-1.4 %%EOF"
    issue.laid = issue.version  # the pages were laid out from the latest version
    issue.permit = permit
    issue.licence = permit.licence
    issue.state = Issue.State.PROOF
    issue.save()


@who_may(
    {
        permits.create_printing_permit: PUBLISHER,
        permits.record_sample_copy_sent: PUBLISHER,
        permits.retire_printing_permit: PUBLISHER,
        issues.create_newspaper_issue: PUBLISHER,
        issues.update_newspaper_issue_settings: PUBLISHER,
        issues.update_newspaper_piece_slot: PUBLISHER,
        photos.record_people_on_photo: PUBLISHER,
        issue_publishing.publish_newspaper_issue: "press.publish but not rewriter",
        issue_publishing.unpublish_newspaper_issue: PUBLISHER,
        issue_publishing.add_newspaper_correction: PUBLISHER,
    }
)
def test_the_newspaper(s: Scene) -> None:
    do = partial(s.do, by=s.secretary)
    issue_settings = issues.IssueSettings(name="桂花情况", day=s.today, pages=2)
    term = {"starts_on": s.today, "ends_on": s.today + timedelta(days=300), "readers": "居民", "copies": 500}
    permit = Permit(place=s.world.gh, kind="internal", name="桂花情况", number="001", printer="印刷厂", **term)
    do(permits.create_printing_permit, permit=permit)
    issue = do(issues.create_newspaper_issue, place=s.world.gh, shape=issue_settings)
    do(issues.update_newspaper_issue_settings, uuid=issue.uuid, shape=replace(issue_settings, motto="大家办"))
    slot = Slot.objects.create(issue=issue, key="a", offered="灯亮了", offered_weight=5)
    do(
        issues.update_newspaper_piece_slot,
        uuid=issue.uuid,
        slot=slot.uuid,
        edit=issue_composition.PieceEdit(text="好了。"),
        version=1,  # of the slot, not of the issue
        by=s.clerk,
    )
    # Whoever rewrote a piece may not publish the issue, provided that the piece is on a page. `stands` is that page.
    s.party("rewriter", s.clerk)
    Slot.objects.filter(pk=slot.pk).update(stands=1)

    fake_layout(s, issue, permit)
    do(photos.record_people_on_photo, issue=issue, key="a", people="nobody", shown=[])
    do(issue_publishing.publish_newspaper_issue, uuid=issue.uuid, version=issue.version)
    issue = do(issue_publishing.unpublish_newspaper_issue, uuid=issue.uuid)
    issue_publishing.publish_newspaper_issue(uuid=issue.uuid, version=issue.version, by=s.secretary, now=s.now)
    do(issue_publishing.add_newspaper_correction, uuid=issue.uuid, key="a", text="是四幢")
    do(permits.record_sample_copy_sent, uuid=issue.uuid)
    do(permits.retire_printing_permit, uuid=permit.uuid)


@who_may(
    {
        working_methods.create_working_method: WRITER,
        working_methods.update_working_method: WRITER,
        working_methods.publish_working_method: PUBLISHER,
        working_methods.withdraw_working_method: PUBLISHER,
        working_methods.import_working_method_file: PUBLISHER,
        working_methods.copy_working_method: WRITER,
        branding.choose_logo: PUBLISHER,
        home_photo.set_home_photo: PUBLISHER,
        home_photo.remove_home_photo: PUBLISHER,
        street_signs.plan_street_sign: "map.edit",
        street_signs.record_sign_installed: "map.edit",
        street_signs.record_sign_removed: "map.edit",
    }
)
def test_methods_identity_and_signs(s: Scene) -> None:
    do = partial(s.do, by=s.secretary)
    place = s.world.gh
    number = do(working_methods.create_working_method, card=CARD, place=place).thread.number
    do(working_methods.update_working_method, number=number, card=replace(CARD, title="听证会"), based_on=1)
    do(working_methods.publish_working_method, number=number)
    do(
        working_methods.update_working_method,
        number=number,
        card=CARD,
        based_on=2,
        allowed="press.write and press.publish",
    )
    do(working_methods.withdraw_working_method, number=number)

    exported_method = working_method_file.ExportedMethod(
        uuid=str(uuid4()), revision=1, came_from="", home="别的街道", card=CARD
    )
    method_file = working_method_file.dump_working_method_file([exported_method], exported_on=s.today)
    imported_method = do(working_methods.import_working_method_file, data=method_file, place=place)
    do(working_methods.copy_working_method, number=imported_method.thread.number, place=place)

    any_motif = next(iter(MOTIFS))
    do(branding.choose_logo, place=place, name="桂花", name_en="Osmanthus", hue=40, motif=any_motif)
    do(home_photo.set_home_photo, place=place, data=build_jpeg(), caption="桂花树")
    do(home_photo.remove_home_photo, place=place)

    street_map.build_street_map(place)
    spot = SignPosition(heading=90, **street_map.build_point(east=700))
    sign = do(street_signs.plan_street_sign, place=place, kind="post", name="三幢门口", spot=spot, needs=["market"])
    do(street_signs.record_sign_installed, sign=sign)
    do(street_signs.record_sign_removed, sign=sign)
