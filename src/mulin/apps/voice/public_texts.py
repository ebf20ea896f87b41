"""What take-downs must know of reports and matters, and the check of public texts that follows an erasure.

A take-down masks some words in the public texts under a register number. By default it rewrites every typed text in
the rows of that number's thread.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator
from datetime import datetime

from django.db.models import F, Q

from mulin.apps.voice.actions.withheld_texts import erase_withheld_texts
from mulin.apps.voice.models import Matter, Voice, VoiceLink
from mulin.core.records.models import Sealed, Thread
from mulin.core.takedowns import registry
from mulin.core.takedowns.actions import request_text_review


def _list_quoted_voices(thread: Thread) -> Iterator[tuple[Voice, Sealed]]:
    """Yield the reports of a matter whose speakers agreed to be quoted, with their words."""
    voices = Voice.objects.filter(Voice.match_shown_words(), links__matter__thread=thread, links__undone_at=None)
    for voice in voices.select_related("words", "shortened_words").order_by("pk"):
        yield voice, voice.shortened_words or voice.words


def _outdate_open_forms(change: registry.TextChange) -> None:
    """Raise the `version` of the changed matters, so that a form opened before the take-down counts as outdated.

    Such a form still holds the old wording, and saving it unchecked would publish the masked words again.
    """
    Matter.objects.filter(thread__number__in=change.numbers).update(version=F("version") + 1)


def request_review_of_matters(voices: Collection[Voice], *, now: datetime) -> None:
    """Make a task to check the public texts of every matter that these reports are or were part of."""
    matter_threads = VoiceLink.objects.filter(voice__in=voices).values("matter__thread")
    own_threads = [voice.thread_id for voice in voices]  # a matter shares the thread of the voice it began with
    request_text_review(Thread.objects.filter(Q(pk__in=matter_threads) | Q(pk__in=own_threads), kind="matter"), now=now)
    # What a unit typed may name the speaker too, and is not needed for the record.
    erase_withheld_texts(Matter.objects.filter(thread__in=matter_threads).exclude(withheld_text=None), now=now)


def register_public_texts() -> None:
    registry.register(
        "voice",
        registry.PublicTexts(
            # A take-down leaves these alone. The first two are private, and the others hold codes.
            untouched=(
                *("voice.Voice", "voice.CallRequest"),
                *("voice.Matter.category", "voice.Matter.problem_kind"),
                *("voice.Decision", "voice.Dispatch", "voice.NextStep"),
            ),
            quotes=_list_quoted_voices,
            # Called during a take-down for copies of the texts outside the thread. Here those are the open forms.
            rewrite_copies=_outdate_open_forms,
        ),
    )
