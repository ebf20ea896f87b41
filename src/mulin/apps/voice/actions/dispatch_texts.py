"""Storing what a worker releases of a report to the units: its dispatch text (派单内容) and its photos."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any, NamedTuple

from django.utils.translation import gettext as _

from mulin.apps.voice.models import Voice
from mulin.apps.voice.rules.text_cleaning import clean_limited_text
from mulin.apps.voice.rules.tickets import redact_caller_details
from mulin.core.records.models import Sealed
from mulin.core.records.sealed_texts import store_sealed_text
from mulin.core.records.writing import EntryData, RegisterWriter
from mulin.core.refusals import require

DISPATCH_TEXT_SAVED = "dispatch_text_saved"


class ReleasedContent(NamedTuple):
    """A report's dispatch text, which may be empty, and whether its photos are kept from the units."""

    text: str
    withholds_photos: bool = False


def store_dispatch_text(writer: RegisterWriter, voice: Voice, content: ReleasedContent) -> None:
    """Store what the units get of a locked report; an earlier text stays sealed until the words are erased."""
    text = clean_limited_text(content.text)
    withholds_photos = content.withholds_photos
    stored_text = voice.dispatch_text.text if voice.dispatch_text else ""
    if (text, withholds_photos) == (stored_text, voice.photos_withheld):
        return

    require(not (text and voice.words.shredded_at), _("原话已删除，不能再填写派单内容。"))
    names_caller = voice.confidential and redact_caller_details(text, voice.speaker_name, voice.speaker_phone) != text
    require(not names_caller, _("来电人要求保密，请从派单内容中删除来电人的姓名和电话。"))

    payload: dict[str, Any] = {"photos_withheld": withholds_photos}
    voice.dispatch_text = None
    if text:
        voice.dispatch_text, payload["dispatch_text"] = store_sealed_text(text)
    voice.photos_withheld = withholds_photos
    voice.save(update_fields=["dispatch_text", "photos_withheld"])
    writer.add_entry(voice.thread, DISPATCH_TEXT_SAVED, payload, on_behalf_of="")


def list_sealed_dispatch_texts(entries: Iterable[EntryData]) -> list[Sealed]:
    """Return every version of a report's dispatch text that is not yet erased, given the entries of its thread."""
    payloads = [entry.payload for entry in entries if entry.verb == DISPATCH_TEXT_SAVED]
    uuids = [payload["dispatch_text"]["sealed"] for payload in payloads if "dispatch_text" in payload]
    return list(Sealed.objects.filter(uuid__in=uuids, shredded_at=None).order_by("pk"))
