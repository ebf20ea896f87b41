"""Advice for a resident who writes of a danger in a request for help, which waits for a worker's decision."""

from __future__ import annotations

from django.contrib import messages
from django.http import HttpRequest
from django.utils.translation import gettext as _

from mulin.core.danger.advice import choose_danger_advice
from mulin.core.danger.reading import detect_danger


def advise_on_danger(request: HttpRequest, words: str) -> None:
    """Say whom to ring if the words show a sure danger."""
    if kind := detect_danger(words):
        advice = choose_danger_advice(kind, words)
        messages.warning(request, _("这里不是报警和急救平台，请不要等社区回复。") + " " + advice.sentence)
