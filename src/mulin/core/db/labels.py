"""Stable model labels for stored data: the key files of backups and the steps of a merge.

Such data outlives the code that wrote it, so a model that moves to another app goes on under its first label.
"""

from __future__ import annotations

from django.apps import apps
from django.db.models import Model

# Today's label, and the stored one.
MOVED = {
    "diary.DiaryAddition": "voice.DiaryAddition",
    "diary.DiaryEntry": "voice.DiaryEntry",
    "diary.DiaryEntry_people": "voice.DiaryEntry_people",
    "diary.DiaryHandOver": "voice.DiaryHandOver",
    "diary.DiaryThing": "voice.DiaryThing",
    "diary.DiaryVoice": "voice.DiaryVoice",
    "people.Change": "people.FormerValue",  # the journal took over its rows, with their uuids
    "people.Proof": "timebank.Proof",
    "reports.Brief": "voice.Brief",
    "reports.Brief_matters": "voice.Brief_matters",
    "reports.MonthNote": "voice.MonthNote",
    "reports.Topic": "voice.Topic",
    "reports.Topic_voices": "voice.Topic_voices",
    "rounds.Round": "care.Round",
    "rounds.Stop": "care.Stop",
    "surveys.Invitation": "voice.Invitation",
    "surveys.PopulationFigure": "voice.PopulationFigure",
    "surveys.Survey": "voice.Survey",
    "surveys.SurveyAnswer": "voice.SurveyAnswer",
    "surveys.SurveyWords": "voice.SurveyWords",
}
_CURRENT_BY_STORED_LABEL = {stored: label for label, stored in MOVED.items()}


def get_stored_label(model: type[Model]) -> str:
    """Return the model label (app and model name) by which stored data refers to a Django model."""
    label = str(model._meta.label)
    return MOVED.get(label, label)


def get_model_by_stored_label(stored: str) -> type[Model]:
    """Return the model that a stored label names."""
    return apps.get_model(_CURRENT_BY_STORED_LABEL.get(stored, stored))
