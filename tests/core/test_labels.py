"""Labels in stored data still resolve after a model has moved to another app."""

from __future__ import annotations

import json

from django.apps import apps

from mulin.apps.surveys.models import SurveyAnswer
from mulin.core.db.labels import get_model_by_stored_label, get_stored_label
from mulin.core.people import merging
from tests.apps.surveys import surveys
from tests.apps.surveys.test_surveys import say
from tests.world import build


def test_a_model_is_stored_under_the_app_that_made_its_table() -> None:
    for model in apps.get_models(include_auto_created=True):
        assert get_model_by_stored_label(get_stored_label(model)) is model
        if model.__module__.startswith("mulin.apps."):
            assert get_stored_label(model).partition(".")[0] == model._meta.db_table.partition("_")[0], model


def test_a_merge_from_before_the_move_is_taken_apart(db: None) -> None:
    world = build()
    surveys.homes(12)
    survey = surveys.drawn(world, 12)
    say(survey, surveys.codes(survey)[0])
    SurveyAnswer.objects.update(person=world.wang)
    step = ["voice.SurveyAnswer", "person", str(world.wang.pk), [[None, [SurveyAnswer.objects.get().pk]]]]

    merging.undo_stored_steps(json.dumps([step]))

    assert SurveyAnswer.objects.get().person is None
