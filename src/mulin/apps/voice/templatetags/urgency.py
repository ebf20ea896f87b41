"""Template filters that let the notices about danger and held photos be included with nothing but a report."""

from __future__ import annotations

from django import template
from django.utils import timezone

from mulin.apps.voice.models import Matter, Voice
from mulin.apps.voice.queries import emergency_phones
from mulin.apps.voice.queries.dispatch_content import list_held_photos
from mulin.apps.voice.queries.emergency_phones import ADVICE_LASTS
from mulin.apps.voice.queries.urgency import list_just_typed_voices
from mulin.apps.voice.rules.mandatory_report import may_need_mandatory_report
from mulin.core.danger.advice import Call, DangerAdvice
from mulin.core.gate import Viewer
from mulin.core.records.models import Attachment

register = template.Library()


@register.filter
def danger_advice(voice: Voice) -> DangerAdvice | None:
    """Return whom to ring about a report, while its danger is current."""
    return emergency_phones.find_current_danger_advice(voice, timezone.now())


@register.filter
def held_photos(voice: Voice) -> list[Attachment]:
    """Return the photos of a report that wait for a worker to pass them on."""
    return list_held_photos(voice)


@register.filter
def holiday_calls(voice: Voice) -> list[Call]:
    """Return whom to ring about what cannot wait for a holiday to end."""
    return emergency_phones.list_holiday_calls(voice, timezone.localdate())


@register.filter
def unit_danger_advice(matter: Matter) -> DangerAdvice | None:
    """Return whom a unit should ring about a danger that it has reported itself."""
    return emergency_phones.find_advice_for_unit(matter, timezone.now())


@register.filter
def was_danger_just_denied(voice: Voice) -> bool:
    """Return whether the speaker answered "no danger" so recently that the answer may still need changing."""
    if voice.danger_question != Voice.DangerQuestion.DENIED or voice.state in Voice.GONE:
        return False
    return voice.danger_asked_at is not None and timezone.now() - voice.danger_asked_at < ADVICE_LASTS


@register.filter
def typed_danger_questions(viewer: Viewer) -> list[Voice]:
    """Return the reports that a worker has just typed in and that may be about a danger."""
    return list(list_just_typed_voices(viewer, timezone.now()).filter(danger_question__in=Voice.OPEN_QUESTIONS))


@register.filter
def has_reportable_words(voice: Voice) -> bool:
    """Return whether the duty to report may apply to a report or to what was added to it."""
    additions = voice.corrections.values_list("words__text", flat=True)
    spoken_texts = [transcript.shown_text for transcript in voice.transcripts.all()]
    return may_need_mandatory_report(
        "\n".join([voice.unmasked_words, *additions, *spoken_texts]), voice.danger or voice.possible_danger
    )


@register.filter
def just_typed_reportable_words(viewer: Viewer) -> bool:
    """Return whether the duty to report may apply to the report that a worker has just typed in."""
    latest = list_just_typed_voices(viewer, timezone.now()).first()
    return latest is not None and has_reportable_words(latest)


@register.filter
def alarm_status(voice: Voice) -> str:
    """Return, for staff, who has been sent a message about an urgent report."""
    return emergency_phones.describe_alarm_status(voice, timezone.now())


@register.filter
def danger_warnings(numbers: list[str]) -> list[str]:
    """Return the warnings about those of the reports with these numbers that are urgent and not taken yet."""
    return emergency_phones.list_danger_warnings(numbers)
