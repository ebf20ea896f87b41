"""Portrait photos of contacts and helpers: shown after consent, removed when it is withdrawn."""

from __future__ import annotations

from datetime import datetime

from django.utils.translation import gettext as _

from mulin.apps.care.actions.care_thread import care_transaction
from mulin.apps.care.models import Contact, Helper
from mulin.core.gate import Viewer
from mulin.core.records import attachments
from mulin.core.records.models import Attachment
from mulin.core.refusals import require


def set_portrait(*, row: Contact | Helper, photo: bytes, agreed: bool, by: Viewer, now: datetime) -> None:
    """Store a contact's or helper's portrait photo, given consent. The caller checks the permission.

    A contact's photo is public; a helper's is shown to the households that the helper visits.
    """
    require(agreed, _("上传照片须经本人同意。"))
    if isinstance(row, Helper):
        path = row.person.place_path
        audience = Attachment.STAFF
    else:
        path = row.place_path
        audience = Attachment.PUBLIC

    with care_transaction(path, by=by, now=now) as entries:
        delete_portrait(row=row, by=by, now=now)
        attachment = attachments.create_attachment(entries.thread, photo, role="contact", audience=audience, now=now)
        require(attachment.content_type == "image/jpeg", _("只能上传照片。"))

        row.photo = attachment
        row.photo_agreed_at = now
        row.save(update_fields=["photo", "photo_agreed_at"])
        entries.add_entry("face_shown", files=[attachment.sha256])


def delete_portrait(*, row: Contact | Helper, by: Viewer, now: datetime) -> None:
    """Delete a contact's or helper's portrait photo and its file. The caller checks the permission."""
    if row.photo is not None:
        attachments.delete_attachment(row.photo, by=by, now=now)
        row.photo = None
