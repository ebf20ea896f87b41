"""Photos on voices and matters: a unit's are public, a resident's are for the resident and the staff involved."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from django.utils.translation import ngettext

from mulin.apps.voice.models import Matter, Voice
from mulin.apps.voice.rules.attachment_roles import (
    RECORDING_ROLES,
    REPLACED_PHOTO,
    RESIDENT_PHOTO_ROLES,
    WITHHOLDABLE_PHOTO_ROLES,
)
from mulin.core.gate import Viewer
from mulin.core.records import attachments
from mulin.core.records.models import Attachment, Thread
from mulin.core.refusals import Refusal

MAX_PHOTOS = 3  # that a resident sends at a time
_LONGEST_CAPTION = 200  # characters


@dataclass(frozen=True)
class Photo:
    """An uploaded photo or document with its caption.

    A screenshot of a group chat (`is_chat_screenshot`) shows other residents' names and words, so no unit sees it.
    """

    data: bytes
    caption: str = ""
    is_chat_screenshot: bool = False


def read_uploaded_photos(data: Mapping[str, Any]) -> list[Photo]:
    """Return the photos in a form's cleaned data."""
    return [Photo(upload.read()) for upload in data.get("photos", ())]


def store_resident_photos(
    thread: Thread, photos: Sequence[Photo], *, role: str, now: datetime, audience: str = Attachment.STAFF
) -> dict[str, list[str]]:
    """Attach a resident's photos to a voice's thread and return their hashes for the entry; empty if none.

    Raises
    ------
    BadFile
        One cannot be kept.
    """
    if len(photos) > MAX_PHOTOS:
        message = ngettext("每次最多上传 %(n)s 张照片。", "每次最多上传 %(n)s 张照片。", MAX_PHOTOS)
        raise Refusal(message % {"n": MAX_PHOTOS})

    stored = []
    for photo in photos:
        own_audience = Attachment.WORDS if photo.is_chat_screenshot else audience
        stored.append(attachments.create_attachment(thread, photo.data, role=role, audience=own_audience, now=now))
    return {"photos": [attachment.sha256 for attachment in stored]} if stored else {}


def withhold_new_photos(voice: Voice, photos: Sequence[Photo]) -> None:
    """Keep a waiting report's photos from the units until a worker has looked; one may show a handwritten slip."""
    if voice.state == Voice.State.WAITING and any(not photo.is_chat_screenshot for photo in photos):
        voice.photos_withheld = True
        voice.save(update_fields=["photos_withheld"])


def store_later_photos(
    voice: Voice, photos: Sequence[Photo], *, role: str, by: Viewer, now: datetime
) -> dict[str, list[str]]:
    """Attach more photos to a locked report; those that no worker has seen are held, and make a task."""
    withhold_new_photos(voice, photos)
    waits_with_the_others = voice.photos_withheld and role in WITHHOLDABLE_PHOTO_ROLES
    if not photos or waits_with_the_others or by.can("voice.record", voice.place_path):
        return store_resident_photos(voice.thread, photos, role=role, now=now)

    if voice.added_since is None:
        voice.added_since = now
        voice.save(update_fields=["added_since"])
    return store_resident_photos(voice.thread, photos, role=role, now=now, audience=Attachment.HELD)


def delete_resident_attachments(voice: Voice, *, by: Viewer, now: datetime) -> None:
    """Remove every photo and recording that was sent with a voice."""
    sent_files = voice.thread.attachments.filter(role__in=[*RESIDENT_PHOTO_ROLES, *RECORDING_ROLES, REPLACED_PHOTO])
    for attachment in sent_files.select_related("thread").order_by("pk"):
        attachments.delete_attachment(attachment, by=by, now=now)


def store_public_photos(matter: Matter, photos: Sequence[Photo], *, role: str, now: datetime) -> list[str]:
    """Attach photos to a matter as public files and return their SHA-256 hashes."""
    stored = [
        attachments.create_attachment(
            matter.thread,
            photo.data,
            role=role,
            audience=Attachment.PUBLIC,
            caption=photo.caption.strip()[:_LONGEST_CAPTION],
            now=now,
        )
        for photo in photos
    ]
    return [attachment.sha256 for attachment in stored]
