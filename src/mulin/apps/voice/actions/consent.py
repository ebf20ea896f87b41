"""A speaker's consent to publishing a voice's original words, and its withdrawal."""

from __future__ import annotations

from datetime import datetime

from django.db.models import Q
from django.utils.translation import gettext as _

from mulin.apps.voice.actions.locking import get_represented_speaker, lock_voice, require_speaker_or_worker
from mulin.apps.voice.models import Voice
from mulin.core.events import ConsentWithdrawn
from mulin.core.gate import Viewer
from mulin.core.people import queries as people
from mulin.core.people.models import Person, Purpose
from mulin.core.records.writing import write_to_register
from mulin.core.refusals import Refusal


def require_guardian_consent(person: Person | None, now: datetime, number: str = "") -> None:
    """Refuse to publish the words of a child under 14 unless a guardian's consent is already on record."""
    if person is None or not people.needs_guardian_consent(person, now=now):
        return
    if not people.has_consented(person, Purpose.WORDS, now=now, subject=number):
        raise Refusal(_("本人未满十四周岁，公开原话须经监护人同意，请先登记监护人的委托和同意。"))


def on_consent_withdrawn(event: ConsentWithdrawn) -> bool:
    """Unpublish a person's words and photos when consent is withdrawn, however the consent was given."""
    if event.purpose != Purpose.WORDS:
        return False

    is_released = Q(words_public=True) | Q(photos_public=True)
    voices = Voice.objects.filter(is_released, speaker__uuid=event.person).select_related("thread")
    if event.subject:
        voices = voices.filter(thread__number=event.subject)

    with write_to_register(by=Viewer(ref=event.by), now=event.at, on_behalf_of=event.person) as writer:
        public_voices = list(voices.order_by("pk"))
        for voice in public_voices:
            voice.words_public = False
            voice.photos_public = False
            voice.save(update_fields=["words_public", "photos_public"])
            writer.add_entry(voice.thread, "consent_withdrawn", {})
    return bool(public_voices)


def set_voice_publication_consent(*, number: str, public: bool, by: Viewer, now: datetime) -> Voice:
    """Give or withdraw consent to showing a voice's words on the public page, which a worker then checks."""
    with write_to_register(by=by, now=now) as writer:
        voice = lock_voice(number)
        require_speaker_or_worker(by, voice)

        if public and voice.confidential:
            raise Refusal(_("来电人要求保密，原话不能公开。"))
        # A recording identifies its speaker.
        if public and voice.only_aloud:
            raise Refusal(_("录音可能暴露身份，不能公开。"))
        if public and voice.has_no_words:
            raise Refusal(_("这条反映没有原话，无需公开。"))
        if public:
            require_guardian_consent(voice.speaker, now, number)

        if voice.words_public != public:
            voice.words_public = public
            if public:
                voice.words_released_at = now
                voice.words_review = Voice.WordsReview.WAITING
            voice.save(update_fields=["words_public", "words_released_at", "words_review"])
            verb = "consented" if public else "consent_withdrawn"
            writer.add_entry(voice.thread, verb, {}, on_behalf_of=get_represented_speaker(by, voice))
    return voice
