"""Serving a photo sent with a voice to its speaker, staff and those who work on its matter; if released, to all."""

from __future__ import annotations

from django.http import Http404, HttpResponse
from django.utils.translation import gettext_noop

from mulin.apps.voice.models import Matter, Voice
from mulin.apps.voice.queries.disclosures import build_speaker_disclosure
from mulin.apps.voice.queries.dispatch_content import list_photos_for_unit
from mulin.apps.voice.queries.public_photos import list_released_photos
from mulin.apps.voice.rules.attachment_roles import REPLACED_PHOTO, RESIDENT_PHOTO_ROLES
from mulin.core import gate, storage
from mulin.core.exports.disclosure import mark_as_download
from mulin.core.gate import Viewer
from mulin.core.records.models import Attachment
from mulin.core.web.pages import Request, declare_page_access


def _may_see_voice_photo(viewer: Viewer, voice: Voice, photo: Attachment) -> bool:
    if gate.has_permission(viewer, "read", voice):
        return True
    if voice.photos_public and photo in list_released_photos(Matter.objects.filter(thread=voice.thread_id)):
        return True
    if not list_photos_for_unit([voice]).filter(pk=photo.pk).exists():
        return False

    matter = Matter.objects.filter(links__voice=voice, links__undone_at=None).select_related("holder").first()
    return matter is not None and gate.has_permission(viewer, "work", matter)


@declare_page_access(everybody=True)
def serve_resident_photo(request: Request, uuid: str) -> HttpResponse:
    """Serve a photo or document sent with a voice; anybody without access gets a 404."""
    viewer = request.viewer
    attachment = Attachment.objects.filter(uuid=uuid, role__in=[*RESIDENT_PHOTO_ROLES, REPLACED_PHOTO]).first()
    if attachment is None:
        raise Http404

    voices = Voice.objects.select_related("thread", "speaker", "speaker_group")
    voice = voices.filter(thread=attachment.thread_id).first()
    if voice is None or not _may_see_voice_photo(viewer, voice, attachment):
        raise Http404
    # Only local staff still see a photo that was removed.
    if attachment.role == REPLACED_PHOTO and not viewer.can("voice.read", voice.place_path):
        raise Http404

    data = storage.read_file(attachment.path)
    if data is None:
        raise Http404

    response = HttpResponse(data, content_type=attachment.content_type)
    if attachment.content_type != "image/jpeg":
        discloses = build_speaker_disclosure([voice], gettext_noop("下载交来的文件"), field="words")
        mark_as_download(response, f"{attachment.uuid}.pdf", discloses=discloses)
    response["Cache-Control"] = "private, no-store"
    return response
