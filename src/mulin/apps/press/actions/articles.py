"""Creating and editing an article, and correcting it publicly once it is published.

Only a draft's creation is entered in the register; its revisions are stored in a table of their own.
"""

from __future__ import annotations

import json
from collections.abc import Collection
from dataclasses import dataclass
from datetime import date, datetime
from functools import partial
from typing import Any
from uuid import UUID

from django.http import Http404
from django.utils.translation import gettext as _

from mulin import canon
from mulin.apps.press import search
from mulin.apps.press.models import Article, Kind, Revision, State
from mulin.apps.press.rules import article_states
from mulin.apps.press.rules.blocks import (
    Block,
    Picture,
    dump_article_blocks,
    list_article_text_lines,
    load_article_blocks,
)
from mulin.apps.press.rules.masking import mask_names
from mulin.core import gate
from mulin.core.dates import end_of_day, to_local_date
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.places.models import Place
from mulin.core.records import idempotency
from mulin.core.records.locking import lock_row_or_404
from mulin.core.records.writing import RegisterWriter, write_to_register
from mulin.core.refusals import Changed, Refusal
from mulin.core.takedowns.actions import keep_words_hidden
from mulin.core.takedowns.masking import rewrite_value

THREAD = "article"
WRITE = "press.write"
PUBLISH = "press.publish"
MAX_ARTICLE_LENGTH = 30_000
FIRST_YEAR = 2000
LAST_YEAR = 2100


@dataclass(frozen=True)
class ArticleContent:
    """The text an editor entered for an article; `until` is its last day in lists, None for no limit."""

    title: str
    blocks: tuple[Block, ...]
    kind: str = Kind.STORY
    section: str = ""
    title_en: str = ""
    deck: str = ""
    byline: str = ""
    until: date | None = None


def lock_article(uuid: UUID, by: Viewer, verb: str = WRITE) -> Article:
    """Lock and return an article, raising 404 unless the viewer has the permission."""
    article = lock_row_or_404(Article, "thread", "place", uuid=uuid)
    gate.require_permission(by, verb, article)
    return article


def apply_article_transition(
    writer: RegisterWriter, article: Article, verb: str, payload: dict[str, Any], *fields: str
) -> None:
    """Write a register entry for an article and update the state of the article and its thread.

    `fields` are the further fields of the article to save.
    """
    article.state = article_states.compute_next_article_state(article.state, verb)
    writer.add_entry(article.thread, verb, payload)
    article.save(update_fields=["state", *fields])
    is_public = article.state == State.PUBLISHED
    writer.update_thread(article.thread, state=article.state, public=is_public, title=article.title)


def _set_article_content(article: Article, content: ArticleContent) -> None:
    """Validate entered content and copy it onto an article without saving."""
    for name in ("title", "title_en", "deck", "byline", "section"):
        setattr(article, name, " ".join(getattr(content, name).split()))

    if not article.title:
        raise Refusal(_("请填写标题。"))
    text_length = sum(len(line) for line in list_article_text_lines(content.blocks))
    if text_length > MAX_ARTICLE_LENGTH:
        raise Refusal(_("正文不能超过 %(n)s 字，请分篇发布。") % {"n": MAX_ARTICLE_LENGTH})
    if content.until and not FIRST_YEAR <= content.until.year < LAST_YEAR:
        raise Refusal(_("有效期不正确，请核对。"))

    was_praise = article.kind == Kind.PRAISE
    is_praise = content.kind == Kind.PRAISE
    if article.pk and was_praise != is_praise:
        raise Refusal(_("“好人好事”不能改为其他类别，其他文章也不能改为“好人好事”。请新建文章。"))

    article.kind = content.kind
    article.blocks = dump_article_blocks(content.blocks)
    article.expire_at = end_of_day(content.until) if content.until else None


def _record_article_revision(article: Article, by: Viewer, now: datetime, correction: str = "") -> None:
    Revision.objects.create(
        article=article, number=article.version, words=article.words, by=by.ref, at=now, correction=correction
    )
    record_last_author(article, by)


def record_last_author(article: Article, by: Viewer) -> None:
    """Note who changed an article last. She has seen what the others wrote, so any of them can review her change."""
    article.unreviewed_by = by.ref
    article.save(update_fields=["unreviewed_by"])


CONTENT_FIELDS = ("kind", "section", "title", "title_en", "deck", "byline", "blocks", "expire_at", "version")


def create_article(
    *, said: ArticleContent, place: Place, by: Viewer, now: datetime, key: str = "", about: str = ""
) -> Article:
    """Create a draft article with a register number that is not public yet."""
    if not by.can(WRITE, place.path):
        raise Http404

    article = Article(place=place, place_path=place.path, made_by=by.ref, made_at=now, about=about)
    _set_article_content(article, said)
    with write_to_register(by=by, now=now) as writer:
        earlier_uuid = idempotency.claim_form_token(key, now=now)
        if earlier_uuid is not None:
            return Article.objects.select_related("thread", "place").get(uuid=earlier_uuid)

        street_code, *lower_codes = place.path.strip("/").split("/")
        place_code = lower_codes[0] if lower_codes else street_code  # the community's, if there is one
        article.thread = writer.open_thread(
            kind=THREAD,
            place_code=place_code,
            place_path=place.path,
            state=State.DRAFT,
            year=to_local_date(now).year,
            title=article.title,
        )
        article.save()
        _record_article_revision(article, by, now)
        writer.add_entry(article.thread, "article_begun", {"kind": article.kind})
        idempotency.store_form_token_result(key, str(article.uuid))

    return article


def _keep_article_words_hidden(article: Article, earlier_words: str) -> None:
    """Put the placeholders back where a form that was opened before a take-down still holds the hidden words."""
    keep_hidden = partial(keep_words_hidden, earlier_versions=[earlier_words])
    for name in ("title", "title_en", "deck", "byline", "blocks"):
        text = rewrite_value(getattr(article, name), keep_hidden)
        if text != getattr(article, name):
            max_length = getattr(Article._meta.get_field(name), "max_length", None)
            setattr(article, name, text[:max_length])


def _apply_article_content_changes(article: Article, content: ArticleContent, based_on: int) -> bool:
    """Copy new content onto an article and return whether it differs; refuse a concurrent edit."""
    earlier_words = article.words  # its whole content as JSON
    earlier_expiry = article.expire_at
    _set_article_content(article, content)
    _keep_article_words_hidden(article, earlier_words)

    if (article.words, article.expire_at) == (earlier_words, earlier_expiry):
        return False
    if article.version != based_on:
        raise Changed(_("内容已被他人修改。您填写的内容仍保留，请对照最新内容后重新保存。"))

    article.version += 1
    return True


def update_article_draft(*, uuid: UUID, said: ArticleContent, based_on: int, by: Viewer, now: datetime) -> Article:
    """Save new content for a draft article, keeping the earlier revisions.

    Raises
    ------
    Changed
        Somebody else edited it after the form was opened; `based_on` is the version the form showed.
    """
    with write_to_register(by=by, now=now) as writer:
        article = lock_article(uuid, by)
        if article.state != State.DRAFT:
            raise Refusal(_("文章当前状态为“%(state)s”，不能直接编辑。") % {"state": article.get_state_display()})
        if _apply_article_content_changes(article, said, based_on):
            article.save(update_fields=CONTENT_FIELDS)
            _record_article_revision(article, by, now)
            writer.update_thread(article.thread, title=article.title)

    return article


def correct_article(
    *, uuid: UUID, said: ArticleContent, correction: str, based_on: int, by: Viewer, now: datetime
) -> Article:
    """Correct a published article and attach a permanent public note of what was wrong."""
    correction = " ".join(correction.split())
    if not correction:
        raise Refusal(_("请填写更正说明，将显示在文章下方。"))

    with write_to_register(by=by, now=now) as writer:
        article = lock_article(uuid, by, PUBLISH)
        if not _apply_article_content_changes(article, said, based_on):
            raise Refusal(_("文章未作修改，无需更正。"))

        require_referenced_photos(article)
        payload = {"content": article.digest, "correction": correction}
        apply_article_transition(writer, article, "article_corrected", payload, *CONTENT_FIELDS)
        _record_article_revision(article, by, now, correction)
        mark_article_unreviewed(article, [by.ref], now)
        search.reindex_article(article)

    return article


def mark_article_unreviewed(article: Article, refs: Collection[str], now: datetime) -> None:
    """Mark a published article as checked only by the given people; a colleague must review it the same day."""
    article.unreviewed_by = " ".join(sorted(refs))
    article.unreviewed_at = article.unreviewed_at or now
    article.save(update_fields=["unreviewed_by", "unreviewed_at"])


def _redact_article_json(article_json: str, photos: Collection[int], names: Collection[str]) -> dict[str, str]:
    fields: dict[str, str] = json.loads(article_json)
    remaining_blocks = tuple(
        block
        for block in load_article_blocks(fields["blocks"])
        if not (isinstance(block, Picture) and block.photo in photos)
    )
    masked_headings = {name: mask_names(fields[name], names) for name in ("title", "title_en", "deck", "byline")}
    masked_blocks = dump_article_blocks(mask_names(remaining_blocks, names))
    return fields | masked_headings | {"blocks": masked_blocks}


def redact_article(*, uuid: UUID, photos: Collection[int], names: Collection[str], now: datetime) -> None:
    """Remove the given photos and names from an article and its earlier revisions."""
    with write_to_register(by=SYSTEM, now=now) as writer:
        article = lock_article(uuid, SYSTEM)
        for revision in article.revisions.all():
            revision.words = canon.to_canonical_json(_redact_article_json(revision.words, photos, names))
            revision.correction = mask_names(revision.correction, names)
            revision.save(update_fields=["words", "correction"])

        for photo in article.photos.all():
            photo.alt, photo.credit = mask_names((photo.alt, photo.credit), names)
            photo.save(update_fields=["alt", "credit"])

        earlier_words = article.words
        for name, value in _redact_article_json(earlier_words, photos, names).items():
            setattr(article, name, value)

        if article.words != earlier_words:
            article.version += 1
            # The register holds the hash of the text, so the changed text needs a new entry.
            apply_article_transition(writer, article, "article_masked", {"content": article.digest}, *CONTENT_FIELDS)
            _record_article_revision(article, SYSTEM, now)
            search.reindex_article(article)


def require_referenced_photos(article: Article) -> None:
    """Refuse an article whose text refers to a photo that it does not have."""
    photo_numbers = set(article.photos.values_list("number", flat=True))
    for block in article.parts:
        if isinstance(block, Picture) and block.photo not in photo_numbers:
            raise Refusal(_("未找到第 %(n)s 张照片，请先上传，或删除该行。") % {"n": block.photo})
