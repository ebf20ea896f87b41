"""Stable names of models and fields for stored data: the key files of backups, the steps of a merge, and exports.

Such data outlives the code that wrote it, so a model or field that is moved or renamed goes on under its first name.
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
    "rounds.Row": "care.Stop",
    "rounds.Table": "care.Round",
    "surveys.Invitation": "voice.Invitation",
    "surveys.PopulationFigure": "voice.PopulationFigure",
    "surveys.Survey": "voice.Survey",
    "surveys.SurveyAnswer": "voice.SurveyAnswer",
    "surveys.SurveyWords": "voice.SurveyWords",
}
# The journal of an import has the labels of its day.
_RENAMED_MODELS = {"rounds.Round": "rounds.Table", "rounds.Stop": "rounds.Row"}
# Today's label, and that of a deleted model whose rows a migration gave it, with their uuids.
ABSORBED = {"rounds.Table": "rounds.SavedTemplate"}
_CURRENT_BY_STORED_LABEL = {stored: label for label, stored in MOVED.items()} | _RENAMED_MODELS
# By today's label in lower case: today's name of a field, and the stored one.
_RENAMED_FIELDS = {
    "circulars.answer": {"circular": "collection"},
    "rounds.answer": {"column": "question"},
    "rounds.attempt": {"row": "stop"},
    "rounds.handout": {"table": "round"},
    "rounds.reply": {"table": "round", "row": "stop"},
    "rounds.row": {"table": "round"},
    "rounds.table": {"stored_columns": "stored_questions"},
}


def get_stored_label(model: type[Model]) -> str:
    """Return the model label (app and model name) by which stored data refers to a Django model."""
    label = str(model._meta.label)
    return MOVED.get(label, label)


def get_model_by_stored_label(stored: str) -> type[Model]:
    """Return the model that a stored label names."""
    return apps.get_model(_CURRENT_BY_STORED_LABEL.get(stored, stored))


def get_stored_field_name(label: str, name: str) -> str:
    """Return the name by which stored data refers to a field; `label` is today's of its model."""
    return _RENAMED_FIELDS.get(label.lower(), {}).get(name, name)


def get_current_field_name(label: str, stored: str) -> str:
    """Return today's name of the field that a stored name means; `label` is today's of its model."""
    stored_names = _RENAMED_FIELDS.get(label.lower(), {})
    return next((name for name, stored_name in stored_names.items() if stored_name == stored), stored)
