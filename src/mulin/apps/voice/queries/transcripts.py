"""Reading the texts of a report's recordings."""

from __future__ import annotations

from collections.abc import Sequence
from copy import copy

from django.db.models import Case, Expression, F, OuterRef, Subquery, TextField, Value, When
from django.db.models.functions import Coalesce, Concat
from django.db.models.lookups import Exact, StartsWith
from django.utils.translation import gettext_lazy as _

from mulin.apps.voice.models import Transcript, Voice
from mulin.apps.voice.rules.attachment_roles import ADDITION_RECORDING, REPORT_RECORDING
from mulin.apps.voice.rules.text_cleaning import RECORDING_PLACEHOLDER, RECORDING_PREFIX, is_media_placeholder
from mulin.core.records.models import Sealed


def list_voice_transcripts(voice: Voice) -> list[Transcript]:
    """Return the transcripts of all a report's recordings, the oldest first."""
    return list(voice.transcripts.select_related("recording").order_by("recording"))


def select_words_or_transcript(words: Expression | F) -> Case:
    """Select some words of a report for a staff list; in place of a recording's placeholder, the latest transcript."""
    marked_draft = Concat(Value(_("（机器转写）"), output_field=TextField()), "draft", output_field=TextField())
    text = Case(When(draft="", then="confirmed_text"), default=marked_draft, output_field=TextField())
    transcripts = Transcript.objects.filter(voice=OuterRef("pk")).exclude(draft="", confirmed_text="")
    latest_text = Subquery(transcripts.order_by("-pk").values_list(text)[:1])

    is_placeholder = StartsWith(words, RECORDING_PREFIX) | Exact(words, RECORDING_PLACEHOLDER)
    return Case(When(is_placeholder, then=Coalesce(latest_text, words)), default=words, output_field=TextField())


def _select_report_transcripts(voice: Voice, transcripts: Sequence[Transcript]) -> list[Transcript]:
    """Return the transcripts that say what the report is about.

    A voice message to the official account is fetched after its report was recorded, so it is stored as an addition.
    """
    own_transcripts = [transcript for transcript in transcripts if transcript.recording.role == REPORT_RECORDING]
    if own_transcripts or not is_media_placeholder(voice.shown_words):
        return own_transcripts
    return [transcript for transcript in transcripts if transcript.recording.role == ADDITION_RECORDING]


def build_worded_voice(voice: Voice, transcripts: Sequence[Transcript], *, with_drafts: bool) -> Voice:
    """Return a report as if its speaker had typed what she recorded, from which to propose texts; it cannot be saved.

    Only a form that shows the drafts, and confirms them when it is sent, may ask for `with_drafts`.
    """
    report_transcripts = _select_report_transcripts(voice, transcripts)
    texts = [transcript.shown_text for transcript in report_transcripts if with_drafts or transcript.confirmed_at]
    if not any(texts):
        return voice

    typed_words = "" if is_media_placeholder(voice.shown_words) else voice.shown_words
    worded_voice = copy(voice)
    worded_voice.words = Sealed(text="\n".join(filter(None, [typed_words, *texts])))
    return worded_voice


def load_confirmed_voice(voice: Voice) -> Voice:
    """Return a report with the confirmed texts of its recordings as its words; see `build_worded_voice`."""
    return build_worded_voice(voice, list_voice_transcripts(voice), with_drafts=False)
