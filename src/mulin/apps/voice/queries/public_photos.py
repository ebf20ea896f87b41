"""Which of a resident's photos everybody may see: she has agreed, and a worker saw them when accepting her report."""

from __future__ import annotations

from collections.abc import Iterable

from django.db.models import F, Q, QuerySet

from mulin.apps.voice.models import Matter, Voice
from mulin.apps.voice.queries.kinds import is_matter_private
from mulin.core.records.models import Attachment

_IS_REPORT_PHOTO = Q(role="said", audience=Attachment.STAFF, content_type="image/jpeg")


def can_publish_photos(voice: Voice) -> bool:
    """Return whether a report has photos that would be public with its speaker's consent, now or once accepted."""
    if voice.at_home or not voice.thread.attachments.filter(_IS_REPORT_PHOTO).exists():
        return False
    if voice.state == Voice.State.WAITING:
        return True

    matter = Matter.objects.filter(thread=voice.thread_id).first()
    return matter is not None and _list_passed_photos([matter]).exists()


def _list_passed_photos(matters: Iterable[Matter]) -> QuerySet[Attachment]:
    """List the photos of the reports from which matters were opened, as far as the worker saw and passed them on."""
    threads = [matter.thread_id for matter in matters if not is_matter_private(matter)]
    photos = Attachment.objects.filter(
        _IS_REPORT_PHOTO,
        thread__in=threads,
        at__lte=F("thread__matter__opened_at"),
        thread__voice__state=Voice.State.LINKED,
        thread__voice__photos_withheld=False,
        thread__voice__confidential=False,
    )
    return photos.order_by("pk")


def list_released_photos(matters: Iterable[Matter]) -> QuerySet[Attachment]:
    """List the residents' photos that these matters show in public, oldest first."""
    return _list_passed_photos(matters).filter(thread__voice__photos_public=True)
