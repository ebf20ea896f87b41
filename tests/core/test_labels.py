"""Labels in stored data still resolve after a model has moved to another app."""

from __future__ import annotations

import json

from django.apps import apps

from mulin.apps.surveys.models import SurveyAnswer
from mulin.core.db.labels import get_model_by_stored_label, get_stored_label
from mulin.core.people import merging
from tests.apps.surveys import surveys
from tests.apps.surveys.test_surveys import record_answer
from tests.world import build_world


def test_a_model_is_stored_under_the_app_that_made_its_table() -> None:
    for model in apps.get_models(include_auto_created=True):
        assert get_model_by_stored_label(get_stored_label(model)) is model
        if model.__module__.startswith("mulin.apps."):
            stored_app, _dot, _model_name = get_stored_label(model).partition(".")
            table_prefix, _underscore, _table_name = model._meta.db_table.partition("_")
            assert stored_app == table_prefix, model


def test_merge_stored_under_a_former_label_can_be_undone(db: None) -> None:
    world = build_world()
    surveys.create_households(12)
    survey = surveys.open_street_survey(world, total=12)
    record_answer(survey, surveys.list_invitation_codes(survey)[0])
    SurveyAnswer.objects.update(person=world.wang)
    keys_by_old_value = [[None, [SurveyAnswer.objects.get().pk]]]
    # A step is the model's label, the field, its new value, and the rows that had each old value.
    step = ["voice.SurveyAnswer", "person", str(world.wang.pk), keys_by_old_value]

    merging.undo_stored_steps(json.dumps([step]))

    assert SurveyAnswer.objects.get().person is None
