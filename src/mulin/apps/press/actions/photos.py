"""Adding photos to an article: each needs alternative text, its author's name, and the consent of those on it."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime
from uuid import UUID

from django.db import transaction
from django.db.models import Max
from django.http import Http404
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.press.actions.articles import (
    PUBLISH,
    lock_article,
    mark_article_unreviewed,
    record_last_author,
    redact_article,
)
from mulin.apps.press.actions.issue_publishing import KIND
from mulin.apps.press.actions.praise import take_down_praise_articles
from mulin.apps.press.actions.redaction import redact_newspaper_issues
from mulin.apps.press.models import Article, Issue, Photo, Praise, State
from mulin.apps.press.queries.issue_offers import list_offered_photos
from mulin.apps.press.rules.issue_composition import CHOSEN_PHOTO
from mulin.core import gate, storage
from mulin.core.dates import to_local_date
from mulin.core.events import ConsentWithdrawn
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.people.actions.consents import record_consent
from mulin.core.people.models import Person, Purpose
from mulin.core.people.queries import has_consented
from mulin.core.people.rules.consent import may_be_under_14
from mulin.core.places.place_entries import write_place_register_entries
from mulin.core.publications import news
from mulin.core.records import attachments
from mulin.core.records.models import Attachment
from mulin.core.records.writing import write_to_register
from mulin.core.refusals import Refusal, require

STATES_OPEN_TO_PHOTOS = (State.DRAFT, State.REVIEW, State.PUBLISHED)
ALT_AND_CREDIT_REQUIRED = gettext_lazy("请填写照片描述和摄影者。")
_MAX_ALT_LENGTH = 300
_MAX_CREDIT_LENGTH = 40
_MAX_WORDING_LENGTH = 300


@dataclass(frozen=True)
class PhotoDetails:
    """A photo's alternative text, photographer, crop focus and the people shown on it."""

    alt: str
    credit: str
    people: str = Photo.People.NOBODY
    shown: Sequence[Person] = ()
    focus: tuple[int, int] = (50, 40)  # per cent from the left and from the top


def _record_photo_consent(person: Person, photo: Photo, by: Viewer, now: datetime) -> None:
    """Record a person's consent to a photo; for a child, require the guardian's consent on record."""
    number = photo.file.thread.number
    if may_be_under_14(person.birth_year, to_local_date(now), person.birth_date):
        refusal = _("%(name)s未满十四周岁，请先在其档案中登记监护人对使用照片的同意。") % {"name": person.name}
        require(has_consented(person, Purpose.PHOTO, subject=number, now=now), refusal)
    else:
        wording = _("可以在社区报和社区网上用有我的这张照片，并写上我的名字：%(alt)s") % {"alt": photo.alt}
        wording = wording[:_MAX_WORDING_LENGTH]
        record_consent(person=person, purpose=Purpose.PHOTO, subject=number, wording=wording, by=by, now=now)


def _require_pictured_people_named(people: str, shown: Sequence[Person]) -> None:
    if shown and people != Photo.People.AGREED:
        raise Refusal(_("照片中有可辨认的人员，须经所有人同意才能使用。"))
    require(shown or people == Photo.People.NOBODY, _("请填写可辨认人员的姓名，以便其日后撤回同意。"))


def _get_article_uuid(photo: Photo) -> UUID:
    if photo.article is None:
        raise Http404
    return photo.article.uuid


def _copy_photo_for_newspaper(file: Attachment, issue: Issue, by: Viewer, now: datetime) -> Attachment:
    data = storage.read_file(file.path) or b""
    with write_place_register_entries(
        issue.place_path, kind=KIND, title=issue.name, by=by, now=now, public=True
    ) as writer:
        copy = attachments.create_attachment(writer.thread, data, role=CHOSEN_PHOTO, now=now)
        writer.add_entry("article_photo", files=[copy.sha256])
    return copy


def _choose_piece_photo(issue: Issue, key: str, chosen: str, by: Viewer, now: datetime) -> Attachment:
    """Give a piece one of its offered photos; one from the work log stays private, and the newspaper gets a copy."""
    slot = issue.slots.get(key=key)
    file = next((photo.file for photo in list_offered_photos(slot, by) if str(photo.file.uuid) == chosen), None)
    if file is None:
        raise Refusal(_("该稿件没有照片。"))

    if file.audience != Attachment.PUBLIC:
        file = _copy_photo_for_newspaper(file, issue, by, now)
    issue.slots.filter(key=key).update(photo=file.uuid, no_photo=False)
    return file


def record_people_on_photo(
    *,
    issue: Issue,
    key: str,
    people: str,
    shown: Sequence[Person],
    by: Viewer,
    now: datetime,
    chosen: str = "",
    caption: str = "",
) -> Photo:
    """Record who is on a newspaper story's photo, or on the `chosen` one that replaces it; earlier names are kept.

    `key` identifies the story among the issue's pieces. `shown` are the recognisable people, and `people` is the
    `Photo.People` code that says whether they agreed. `caption` serves a photo that has none.
    """
    gate.require_permission(by, PUBLISH, issue)
    _require_pictured_people_named(people, shown)
    photo_files = [piece.photo.file for piece in issue.pieces if piece.key == key and piece.photo]
    with transaction.atomic():
        file: Attachment | None
        if chosen:
            file = _choose_piece_photo(issue, key, chosen, by, now)
        else:  # the people on an article's photo were recorded when it was added to the article
            file = Attachment.objects.select_for_update().filter(uuid__in=photo_files).exclude(role="article").first()
        if file is None:
            raise Refusal(_("该稿件没有照片。"))

        # `number` counts an article's photos from 1. This photo belongs to no article.
        alt = (file.caption or caption or issue.slots.get(key=key).heading)[:_MAX_ALT_LENGTH]
        defaults = {"number": 0, "alt": alt, "people": people, "by": by.ref, "at": now}
        photo, _created = Photo.objects.get_or_create(file=file, defaults=defaults)
        if caption and photo.article is None:
            photo.alt = alt
            photo.save(update_fields=["alt"])

        recorded_people = list(photo.shown.order_by("pk"))
        new_people = [person for person in dict.fromkeys(shown) if person not in recorded_people]
        for person in new_people:
            _record_photo_consent(person, photo, by, now)

        if new_people:
            photo.shown.add(*new_people)
            photo.people = people
            photo.names = "、".join(person.name for person in (*recorded_people, *new_people))
            photo.save(update_fields=["people", "names"])

    return photo


def add_article_photo(*, uuid: UUID, data: bytes, taken: PhotoDetails, by: Viewer, now: datetime) -> Photo:
    """Attach a photo to an article; the photo becomes public when the article does."""
    alt = " ".join(taken.alt.split())
    credit = " ".join(taken.credit.split())
    if not alt or not credit:
        raise Refusal(str(ALT_AND_CREDIT_REQUIRED))

    _require_pictured_people_named(taken.people, taken.shown)
    with write_to_register(by=by, now=now) as writer:
        article = lock_article(uuid, by)
        if article.state == State.PUBLISHED:
            gate.require_permission(by, PUBLISH, article)
            mark_article_unreviewed(article, [by.ref], now)
        if article.state not in STATES_OPEN_TO_PHOTOS:
            raise Refusal(_("文章当前状态为“%(state)s”，不能添加照片。") % {"state": article.get_state_display()})

        file = attachments.create_attachment(article.thread, data, role="article", audience=Attachment.PUBLIC, now=now)
        if file.content_type != "image/jpeg":
            raise Refusal(_("只能上传照片。"))

        last_number = article.photos.aggregate(last=Max("number"))["last"] or 0
        focus_x, focus_y = taken.focus
        photo = Photo.objects.create(
            article=article,
            number=last_number + 1,
            file=file,
            alt=alt[:_MAX_ALT_LENGTH],
            credit=credit[:_MAX_CREDIT_LENGTH],
            focus_x=focus_x,
            focus_y=focus_y,
            people=taken.people,
            names="、".join(person.name for person in dict.fromkeys(taken.shown)),
            by=by.ref,
            at=now,
        )
        for person in taken.shown:
            _record_photo_consent(person, photo, by, now)

        photo.shown.set(taken.shown)
        record_last_author(article, by)
        writer.add_entry(article.thread, "article_photo", {"files": [file.sha256]})

    return photo


def update_photo_details(
    *, photo: Photo, alt: str, credit: str, focus: tuple[int, int], by: Viewer, now: datetime
) -> None:
    """Update a photo's alternative text, photographer and crop focus."""
    photo.alt = " ".join(alt.split())[:_MAX_ALT_LENGTH]
    photo.credit = " ".join(credit.split())[:_MAX_CREDIT_LENGTH]
    photo.focus_x, photo.focus_y = focus
    if not photo.alt or not photo.credit:
        raise Refusal(str(ALT_AND_CREDIT_REQUIRED))

    with write_to_register(by=by, now=now) as writer:
        article = lock_article(_get_article_uuid(photo), by)
        if article.state == State.PUBLISHED:
            gate.require_permission(by, PUBLISH, article)

        is_text_unchanged = Photo.objects.filter(pk=photo.pk, alt=photo.alt, credit=photo.credit).exists()
        if not is_text_unchanged and article.state != State.DRAFT:
            mark_article_unreviewed(article, [by.ref], now)

        photo.save(update_fields=["alt", "credit", "focus_x", "focus_y"])
        writer.add_entry(article.thread, "article_photo", {"files": [photo.file.sha256]})


def remove_article_photo(*, photo: Photo, by: Viewer, now: datetime) -> None:
    """Remove a photo and its file from an article, even a published one."""
    with write_to_register(by=by, now=now):
        article = lock_article(_get_article_uuid(photo), by)
        if article.state != State.DRAFT:
            redact_article(uuid=article.uuid, photos=[photo.number], names=(), now=now)
        attachments.delete_attachment(photo.file, by=by, now=now)


def _build_piece_key(photo: Photo) -> str:
    """Return the key of the newspaper piece that may print a photo."""
    kind = "article" if photo.article else "matter"
    return f"{kind}:{photo.file.thread.number}"


def remove_person_photos(person: Person, photos: Sequence[Photo], *, by: Viewer, now: datetime) -> None:
    """Remove a person's photos, their captions and the name from those articles, in every edition."""
    if not photos:
        return

    piece_keys = [_build_piece_key(photo) for photo in photos]

    # The same picture may be attached to a matter, where the newspaper finds it. Articles have their own consents.
    same_pictures = Attachment.objects.filter(
        sha256__in=[photo.file.sha256 for photo in photos], audience=Attachment.PUBLIC
    )
    same_pictures = same_pictures.exclude(pk__in=[photo.file_id for photo in photos])
    copies = list(same_pictures.exclude(role="article").select_related("thread"))

    files = [*copies, *(photo.file for photo in photos)]
    redact_newspaper_issues(files=[str(file.uuid) for file in files], names=[person.name], keys=piece_keys, now=now)
    for copy in copies:
        attachments.delete_attachment(copy, by=by, now=now)

    for photo in photos:
        if photo.article:
            redact_article(uuid=photo.article.uuid, photos=[photo.number], names=[person.name], now=now)
        attachments.delete_attachment(photo.file, by=by, now=now)


def remove_person_name_from_articles(person: Person, *, now: datetime, subject: str = "") -> None:
    """Remove a person's name from the thanks and articles that rested on their consent.

    A stored consent's subject is an article's number, or "" for the thanks in the newspaper. If `subject` is given,
    only the consent to that article is acted on; otherwise all of them are.
    """
    consent_subjects = set(person.consents.filter(purpose=Purpose.NEWS).values_list("subject", flat=True))
    numbers = {number for number in consent_subjects if not subject or number == subject}
    if numbers:
        piece_keys = [f"article:{number}" if number else news.THANKS for number in numbers]
        redact_newspaper_issues(names=[person.name], keys=piece_keys, now=now)

    for article in Article.objects.filter(thread__number__in=numbers):
        redact_article(uuid=article.uuid, photos=(), names=[person.name], now=now)


def on_consent_withdrawn(event: ConsentWithdrawn) -> bool:
    """Remove the praise, names or photos that were published under a withdrawn consent."""
    if event.purpose == Purpose.NEWS:
        praise = Praise.objects.filter(person__uuid=event.person)
        if event.subject:
            praise = praise.filter(article__thread__number=event.subject)
        has_praise = praise.filter(declined=False).exists()
        take_down_praise_articles(praise, now=event.at)
        remove_person_name_from_articles(Person.objects.get(uuid=event.person), subject=event.subject, now=event.at)
        return has_praise

    if event.purpose == Purpose.PHOTO:
        photos = Photo.objects.filter(shown__uuid=event.person).select_related("file__thread", "article")
        if event.subject:
            photos = photos.filter(file__thread__number=event.subject)
        found_photos = list(photos)
        remove_person_photos(Person.objects.get(uuid=event.person), found_photos, by=SYSTEM, now=event.at)
        return bool(found_photos)
    return False
