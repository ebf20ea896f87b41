"""Template filters that let the notices about danger be included with nothing but a report."""

from __future__ import annotations

from django import template
from django.utils import timezone

from mulin.apps.voice.models import Voice
from mulin.apps.voice.queries import emergency_phones
from mulin.core.danger.advice import DangerAdvice

register = template.Library()


@register.filter
def danger_advice(voice: Voice) -> DangerAdvice | None:
    """Return whom to ring about a report, while its danger is current."""
    return emergency_phones.find_current_danger_advice(voice, timezone.now())


@register.filter
def alarm_status(voice: Voice) -> str:
    """Return, for staff, who has been sent a message about an urgent report."""
    return emergency_phones.describe_alarm_status(voice, timezone.now())


@register.filter
def danger_warnings(numbers: list[str]) -> list[str]:
    """Return the warnings about those of the reports with these numbers that are urgent and not taken yet."""
    return emergency_phones.list_danger_warnings(numbers)
