"""Reviewing and publishing an article: checked by a second person, published now or on a day.

`apply_article_transition(writer, article, verb, payload, *fields)` records the event `verb` in the register, and moves
the article to the state that follows from it. It saves that state, and any further `fields` that the caller has set.
"""

from __future__ import annotations

from datetime import datetime
from uuid import UUID

from django.utils.translation import gettext as _

from mulin.apps.press import search
from mulin.apps.press.actions.articles import (
    PUBLISH,
    apply_article_transition,
    lock_article,
    mark_article_unreviewed,
    require_referenced_photos,
)
from mulin.apps.press.models import Article, Kind, Praise, Review, State
from mulin.apps.press.queries.reviewers import choose_review_permission
from mulin.apps.press.rules import article_states
from mulin.apps.press.rules.blocks import list_article_text_lines
from mulin.core import gate
from mulin.core.access.second_person import describe_task_taker
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.records.locking import lock_row_or_404
from mulin.core.records.writing import RegisterWriter, write_to_register
from mulin.core.refusals import Refusal, require


def submit_article_for_review(*, uuid: UUID, by: Viewer, now: datetime) -> Article:
    with write_to_register(by=by, now=now) as writer:
        article = lock_article(uuid, by)
        if not list_article_text_lines(article.parts):
            raise Refusal(_("请填写正文。"))
        require_referenced_photos(article)
        if article.kind == Kind.PRAISE:
            agreed_praise = Praise.objects.filter(article=article).exclude(agreed_at=None)
            require(agreed_praise.exists(), _("被表扬人尚未同意，请先征求本人意见。"))

        apply_article_transition(writer, article, "article_sent", {"revision": article.version})

    return article


def list_article_authors(article: Article) -> set[str]:
    """Return everybody who wrote an article's text, added a photo or changed a photo's description."""
    return {
        *article.revisions.values_list("by", flat=True),
        *article.photos.values_list("by", flat=True),
        *article.unreviewed_by.split(),
    }


def list_barred_reviewers(article: Article) -> set[str]:
    """Return who changed an article last; earlier versions did not note that, and barred all its authors."""
    return set(article.unreviewed_by.split()) or list_article_authors(article)


def _lock_article_for_review(uuid: UUID, by: Viewer) -> Article:
    article = lock_row_or_404(Article, "thread", "place", uuid=uuid)
    gate.require_permission(by, choose_review_permission(article, by), article)
    return article


def _clear_pending_review(article: Article) -> None:
    article.unreviewed_at = None
    article.unreviewed_by = ""
    article.save(update_fields=["unreviewed_at", "unreviewed_by"])


def require_urgent_notice(article: Article) -> None:
    """Refuse publication before review to all but a notice that awaits its review."""
    require(article.kind == Kind.NOTICE, _("只有紧急公告可以先发布、后审核。"))
    article_states.compute_next_article_state(article.state, "article_hung")


def publish_urgent_notice(*, uuid: UUID, by: Viewer, now: datetime) -> Article:
    """Publish an urgent notice before its review."""
    with write_to_register(by=by, now=now) as writer:
        article = lock_article(uuid, by)
        authors = list_article_authors(article) | {by.ref}
        require_urgent_notice(article)
        require(not article.expire_at or article.expire_at > now, _("有效期不能早于发布时间，请先修改日期。"))
        # Only a return by somebody else blocks the notice: an author may also take it back to draft.
        returning_reviews = article.reviews.filter(revision=article.version, verdict=Review.Verdict.RETURNED)
        require(not returning_reviews.exclude(by__in=authors).exists(), _("该稿件已被退回，请先修改。"))

        article.publish_at = now
        # "article_hung" is the event of a notice being put up before its review.
        apply_article_transition(writer, article, "article_hung", {"content": article.digest}, "publish_at")
        mark_article_unreviewed(article, list_barred_reviewers(article) | {by.ref}, now)
        search.reindex_article(article)

    return article


def require_article_confirmable(article: Article, by: Viewer) -> None:
    """Refuse unless the article became public without a review, and through somebody else."""
    require(article.state == State.PUBLISHED and article.unreviewed_at, _("该文章无需补审，可能已由同事审核。"))
    if by.ref in article.unreviewed_by.split():
        why = _("该文章由您撰写或发布，须由其他同事审核。")
        reviewer = describe_task_taker("press.unreviewed", article.thread.number, article.place_path)
        raise Refusal(f"{why} {reviewer}")


def confirm_published_article(*, uuid: UUID, by: Viewer, now: datetime) -> Article:
    """Approve content that is already public: an urgent notice, a correction or a later photo."""
    with write_to_register(by=by, now=now) as writer:
        article = _lock_article_for_review(uuid, by)
        require_article_confirmable(article, by)

        writer.add_entry(article.thread, "article_reviewed", {"revision": article.version})
        _clear_pending_review(article)
        _record_article_review(article, Review.Verdict.APPROVED, note="", by=by, now=now)
    return article


def _record_article_review(article: Article, verdict: str, note: str, by: Viewer, now: datetime) -> None:
    Review.objects.create(
        article=article, revision=article.version, verdict=verdict, note=note.strip()[:500], by=by.ref, at=now
    )


def return_article_to_writer(*, uuid: UUID, note: str, by: Viewer, now: datetime) -> Article:
    """Return an article to draft with a note on what to change; its writer may do so too."""
    if not note.strip():
        raise Refusal(_("请填写修改意见。"))

    with write_to_register(by=by, now=now) as writer:
        article = lock_article(uuid, by)
        article.publish_at = None
        apply_article_transition(writer, article, "article_returned", {}, "publish_at")
        _record_article_review(article, Review.Verdict.RETURNED, note, by, now)
    return article


def require_impartial_reviewer(article: Article, by: Viewer) -> None:
    """Refuse a reviewer who wrote the article, or whom it praises."""
    if by.ref in list_barred_reviewers(article):
        why = _("您参与了该文章的撰写，须由其他同事审核发布。")
        reviewer = describe_task_taker("press.review", article.thread.number, article.place_path)
        raise Refusal(f"{why} {reviewer}")
    if article.kind == Kind.PRAISE and by.person:
        own_praise = Praise.objects.filter(article=article, person__uuid=by.person)
        require(not own_praise.exists(), _("您是被表扬人，须由其他同事审核发布。"))


def approve_article(*, uuid: UUID, by: Viewer, now: datetime, on: datetime | None = None, note: str = "") -> Article:
    """Approve an article for publication now or at a later time; whoever changed it last may not."""
    with write_to_register(by=by, now=now) as writer:
        article = _lock_article_for_review(uuid, by)
        require_impartial_reviewer(article, by)

        publish_at = on if on and on > now else now
        if article.expire_at and article.expire_at <= publish_at:
            raise Refusal(_("有效期不能早于发布时间，请先修改日期。"))

        _clear_pending_review(article)
        article.publish_at = publish_at
        if publish_at > now:
            apply_article_transition(
                writer, article, "article_approved", {"from": publish_at.isoformat(timespec="minutes")}, "publish_at"
            )
        else:
            _publish_article(writer, article)

        _record_article_review(article, Review.Verdict.APPROVED, note, by, now)

    return article


def _publish_article(writer: RegisterWriter, article: Article) -> None:
    apply_article_transition(writer, article, "article_published", {"content": article.digest}, "publish_at")
    search.reindex_article(article)


def publish_scheduled_articles(*, now: datetime) -> int:
    """Publish the approved articles whose time has come, and return how many."""
    published_count = 0
    due_articles = Article.objects.filter(state=State.SCHEDULED, publish_at__lte=now)
    for uuid in due_articles.order_by("publish_at", "pk").values_list("uuid", flat=True):
        with write_to_register(by=SYSTEM, now=now) as writer:
            article = lock_article(uuid, SYSTEM, PUBLISH)
            # Checked again under the lock: the article may have been returned since the query.
            if article.state == State.SCHEDULED and article.publish_at and article.publish_at <= now:
                _publish_article(writer, article)
                published_count += 1

    return published_count


def withdraw_article(*, uuid: UUID, why: str, by: Viewer, now: datetime) -> Article:
    """Withdraw a published article; its page remains and gives the reason."""
    why = " ".join(why.split())
    if not why:
        raise Refusal(_("请填写撤稿原因，读者可以看到。"))

    with write_to_register(by=by, now=now) as writer:
        article = lock_article(uuid, by, PUBLISH)
        article.why = why[:300]
        apply_article_transition(writer, article, "article_withdrawn", {"why": article.why}, "why")
        search.reindex_article(article)

    return article


def discard_article(*, uuid: UUID, by: Viewer, now: datetime) -> Article:
    """Discard an article that was never published."""
    with write_to_register(by=by, now=now) as writer:
        article = lock_article(uuid, by)
        apply_article_transition(writer, article, "article_dropped", {})
    return article
