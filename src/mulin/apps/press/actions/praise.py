"""Praise articles (善人、善言、善举): a resident's praise becomes a draft until the praised person consents.

The speaker's words stay private: a worker retells them. Nothing is counted or ranked.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import date, datetime
from uuid import UUID

from django.db.models import QuerySet
from django.http import Http404
from django.utils.translation import gettext as _

from mulin.apps.press import search
from mulin.apps.press.actions.articles import (
    ArticleContent,
    apply_article_transition,
    create_article,
    lock_article,
    redact_article,
)
from mulin.apps.press.actions.redaction import redact_newspaper_issues
from mulin.apps.press.models import Article, Kind, Praise, State
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.people.actions.consents import record_consent, withdraw_consent
from mulin.core.people.models import Person, Purpose
from mulin.core.people.rules.presence import require_present
from mulin.core.places.models import Place
from mulin.core.places.queries import get_community_path
from mulin.core.records import idempotency
from mulin.core.records.models import Thread
from mulin.core.records.writing import write_to_register
from mulin.core.refusals import Refusal, require

CLOSED_VOICE_STATES = ("withdrawn", "mistake")  # states of a voice on which nobody works any more
DECLINED_REASON = "本人不愿意再登了"  # written to the register, which is always in Chinese


def get_readable_voice_thread(number: str, by: Viewer) -> Thread:
    """Return a voice's thread, raising 404 unless the viewer may read its text."""
    thread = gate.get_visible_or_404(Thread.objects.filter(kind__in=["voice", "matter"]), by, "read", number=number)
    if not by.can("voice.read", thread.place_path):
        raise Http404
    return thread


def create_praise_article(
    *, voice: str, person: Person, said: ArticleContent, by: Viewer, now: datetime, key: str = ""
) -> Article:
    """Create a draft article about a person who was praised in a resident's message (voice)."""
    thread = get_readable_voice_thread(voice, by)
    require(thread.state not in CLOSED_VOICE_STATES, _("该诉求已撤回，不能写成文章。"))
    is_confidential = Thread.objects.filter(pk=thread.pk, voice__confidential=True).exists()
    require(not is_confidential, _("来电人要求保密，原话不能公开。"))
    require(by.person != str(person.uuid), _("您是被表扬人，请由其他同事撰写。"))
    place = Place.objects.get(path=get_community_path(thread.place_path))

    with write_to_register(by=by, now=now) as writer:
        earlier_uuid = idempotency.claim_form_token(key, now=now)
        if earlier_uuid is not None:
            return Article.objects.select_related("thread").get(uuid=earlier_uuid)

        writer.lock_thread(voice)
        # A dropped draft may be started again, unless it was dropped because the person declined.
        existing_praise = Praise.objects.filter(voice=voice, person=person).exclude(
            article__state=State.DROPPED, declined=False
        )
        earlier_praise = existing_praise.select_related("article__thread").first()
        if earlier_praise:
            placeholders = {"name": person.name, "number": earlier_praise.article.thread.number}
            require(not earlier_praise.declined, _("已征求%(name)s的意见，本人不同意刊登。") % placeholders)
            raise Refusal(_("已根据该表扬为%(name)s撰写过文章：%(number)s。") % placeholders)

        require_present(person, on=to_local_date(now), by=by)
        article = create_article(said=replace(said, kind=Kind.PRAISE), place=place, by=by, now=now)
        Praise.objects.create(article=article, person=person, voice=voice)
        idempotency.store_form_token_result(key, str(article.uuid))

    return article


def _lock_praise_record_of_article(uuid: UUID, by: Viewer) -> Praise:
    article = lock_article(uuid, by)
    praise = Praise.objects.select_related("article__thread", "person").filter(article=article).first()
    if praise is None:
        raise Http404
    return praise


def require_praise_draft(article: Article) -> None:
    """Refuse to record consent to an article that is no longer a draft."""
    require(article.state == State.DRAFT, _("文章状态已变化，不能执行此操作，请刷新页面。"))


def record_praise_consent(
    *, uuid: UUID, by: Viewer, now: datetime, given_by: Person | None = None, on: date | None = None
) -> None:
    """Record that the praised person knows the article and consents; `given_by` is a child's guardian."""
    with write_to_register(by=by, now=now):
        praise = _lock_praise_record_of_article(uuid, by)
        require_praise_draft(praise.article)
        consent = record_consent(
            person=praise.person,
            purpose=Purpose.NEWS,
            subject=praise.article.thread.number,
            wording=_("可以在社区报和社区网上登这篇表扬，并写上我的名字。"),
            given_by=given_by,
            on=on,
            by=by,
            now=now,
        )
        require(consent.withdrawn_at is None, _("本人此后已撤回同意，须重新征得同意。"))
        Praise.objects.filter(pk=praise.pk, agreed_at=None).update(agreed_at=consent.given_at)


def decline_praise_article(*, uuid: UUID, by: Viewer, now: datetime) -> None:
    """Record that the praised person refuses the article, before or after publication."""
    with write_to_register(by=by, now=now):
        praise = _lock_praise_record_of_article(uuid, by)
        number = praise.article.thread.number
        # The handler of ConsentWithdrawn takes the article down.
        withdraw_consent(person=praise.person, purpose=Purpose.NEWS, subject=number, by=by, now=now)


def take_down_praise_articles(praise_records: QuerySet[Praise], *, now: datetime) -> None:
    """Withdraw or drop praise articles and remove the person's name from them and the newspaper.

    Removing the name is not enough: the article would still be about that person.
    """
    for praise in praise_records.filter(declined=False).select_related("article", "person").order_by("pk"):
        with write_to_register(by=SYSTEM, now=now) as writer:
            uuid = praise.article.uuid
            names = [praise.person.name]
            redact_article(uuid=uuid, photos=(), names=names, now=now)
            article = lock_article(uuid, SYSTEM)
            # Each transition changes `article.state`: a scheduled article goes back to draft and is then dropped.
            # The arguments after the payload name the fields to save with the state.
            if article.state == State.SCHEDULED:
                article.publish_at = None
                apply_article_transition(writer, article, "article_returned", {}, "publish_at")

            if article.state == State.PUBLISHED:
                article.why = DECLINED_REASON
                apply_article_transition(writer, article, "article_withdrawn", {"why": DECLINED_REASON}, "why")
                search.reindex_article(article)
            elif article.state in {State.DRAFT, State.REVIEW}:
                apply_article_transition(writer, article, "article_dropped", {})

            if article.state == State.WITHDRAWN:
                redact_newspaper_issues(names=names, keys=[f"article:{article.thread.number}"], now=now)

            Praise.objects.filter(pk=praise.pk).update(agreed_at=None, declined=True)
