"""Setting and removing the photo at the top of a community's or the sub-district's home page."""

from __future__ import annotations

import io
from datetime import datetime

from django.utils.translation import gettext as _
from PIL import Image

from mulin.apps.press.actions.branding import PUBLISH_PERMISSION
from mulin.apps.press.actions.branding_thread import branding_transaction
from mulin.apps.press.queries.branding import HOME_PHOTO, find_home_photo
from mulin.core.gate import Viewer
from mulin.core.places.models import Place
from mulin.core.places.permission import require_permission_at
from mulin.core.records import attachments
from mulin.core.records.models import Attachment
from mulin.core.refusals import require

MAX_PHOTO_SIZE = (1280, 1280)  # every visitor loads it, most of them on a phone


def _shrink_photo(data: bytes) -> bytes:
    cleaned, content_type, _width, _height = attachments.sanitize_upload(data)
    require(content_type == "image/jpeg", _("只能上传照片。"))
    buffer = io.BytesIO()
    with Image.open(io.BytesIO(cleaned)) as image:
        image.thumbnail(MAX_PHOTO_SIZE, Image.Resampling.LANCZOS)
        image.save(buffer, "JPEG", quality=95)
    return buffer.getvalue()


def set_home_photo(*, place: Place, data: bytes, caption: str, by: Viewer, now: datetime) -> Attachment:
    """Publish a new home page photo and delete the file of the previous one."""
    require_permission_at(by, PUBLISH_PERMISSION, place.path)
    caption = " ".join(caption.split())[:200]
    require(caption, _("请填写照片描述。"))
    photo = _shrink_photo(data)

    with branding_transaction(place.path, by=by, now=now) as writer:
        if earlier_photo := find_home_photo(place.path):
            attachments.delete_attachment(earlier_photo, by=by, now=now)
        attachment = attachments.create_attachment(
            writer.thread, photo, role=HOME_PHOTO, audience=Attachment.PUBLIC, caption=caption, now=now
        )
        writer.add_entry("home_photo_set", files=[attachment.sha256])

    return attachment


def remove_home_photo(*, place: Place, by: Viewer, now: datetime) -> None:
    """Delete the home page photo, if there is one, so that the page shows the drawing again."""
    require_permission_at(by, PUBLISH_PERMISSION, place.path)
    if find_home_photo(place.path) is None:
        return
    with branding_transaction(place.path, by=by, now=now):
        if photo := find_home_photo(place.path):  # read again under the lock
            attachments.delete_attachment(photo, by=by, now=now)
