"""A worker's check of the words that a speaker agreed to publish; until then no passer-by reads them.

The report's own words are never edited. If the worker leaves something out, the public reads a shortened copy.
"""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime
from typing import Any

from django.utils.translation import gettext as _

from mulin.apps.voice.actions.locking import lock_voice
from mulin.apps.voice.models import Voice
from mulin.apps.voice.queries.unit_reading import list_speaker_names
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.parsing.personal_details import is_shortened_from
from mulin.core.people.queries.details_in_text import remove_personal_details
from mulin.core.records.models import Sealed
from mulin.core.records.sealed_texts import store_sealed_text
from mulin.core.records.writing import EntryData, RegisterWriter, write_to_register
from mulin.core.refusals import require

WORDS_REVIEWED = "words_reviewed"


def propose_public_words(voice: Voice) -> str:
    """Return a report's words as a worker last passed them, or else without their personal details."""
    if voice.shortened_words or voice.shows_words:
        return voice.public_words
    return remove_personal_details(voice.shown_words, names=list_speaker_names(voice))


def store_words_review(writer: RegisterWriter, voice: Voice, text: str) -> None:
    """Publish a locked report's released words in this wording, or with "" keep them private."""
    text = text.replace("\r\n", "\n").strip()
    is_faithful = is_shortened_from(text, voice.shown_words) or text == voice.public_words
    require(is_faithful, _("公开的原话只能删减，不能改写。姓名可换成“某居民”，门牌可换成“某户”。"))

    review = Voice.WordsReview.PASSED if text else Voice.WordsReview.DECLINED
    is_same_wording = not text or text.split() == voice.public_words.split()
    if review == voice.words_review and is_same_wording:
        return

    payload: dict[str, Any] = {"published": bool(text)}
    if text.split() == voice.shown_words.split():
        voice.shortened_words = None
    elif not is_same_wording:
        voice.shortened_words, payload["shortened"] = store_sealed_text(text)

    voice.words_review = review
    voice.save(update_fields=["words_review", "shortened_words"])
    writer.add_entry(voice.thread, WORDS_REVIEWED, payload, on_behalf_of="")


def require_released_words(voice: Voice) -> None:
    """Refuse to review words whose speaker does not consent to their publication."""
    require(voice.has_released_words, _("反映人未同意公开原话，或已撤回同意。"))


def review_released_words(*, number: str, text: str, by: Viewer, now: datetime) -> Voice:
    """Decide what a passer-by reads of the words that a speaker released: this text, or with "" nothing."""
    with write_to_register(by=by, now=now) as writer:
        voice = lock_voice(number)
        gate.require_permission(by, "matter.open", voice)
        require_released_words(voice)
        store_words_review(writer, voice, text)
    return voice


def list_sealed_shortened_words(entries: Iterable[EntryData]) -> list[Sealed]:
    """Return every shortened copy of a report's words that is not yet erased, given the entries of its thread."""
    payloads = [entry.payload for entry in entries if entry.verb == WORDS_REVIEWED]
    uuids = [payload["shortened"]["sealed"] for payload in payloads if "shortened" in payload]
    return list(Sealed.objects.filter(uuid__in=uuids, shredded_at=None).order_by("pk"))
