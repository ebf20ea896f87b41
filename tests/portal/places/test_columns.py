"""Every column that names a place is accounted for when places move or are merged."""

from __future__ import annotations

from django.apps import apps

from mulin.portal.places.columns import FOLLOWING, STAYING, list_place_columns

USUAL_COLUMNS = {"place", "place_path"}
# A model that goes along takes all its columns with it, so any further one has been thought about.
FURTHER_COLUMNS = {
    "people.Change": {"old_place", "new_place"},
    "people.Dwelling": {"door"},
    "people.Household": {"door"},
    "rounds.Row": {"noted_place"},
    "sharing.Loan": {"from_path", "to_path"},
    "timebank.Help": {"home_path"},
    "voice.Voice": {"spot"},
}


def test_every_model_that_names_a_place_follows_or_stays() -> None:
    models = apps.get_models(include_auto_created=True)
    with_place = [model._meta.label for model in models if list_place_columns(model)]
    accounted = [*(following.label for following in FOLLOWING), *" ".join(STAYING.values()).split()]

    assert set(accounted) == set(with_place), "say in portal/places/columns.py what becomes of its rows"
    assert len(accounted) == len(with_place)


def test_a_new_column_of_a_model_that_follows_is_noticed() -> None:
    further_columns = {
        following.label: {field.name for field in list_place_columns(following.model)} - USUAL_COLUMNS
        for following in FOLLOWING
    }

    assert {label: names for label, names in further_columns.items() if names} == FURTHER_COLUMNS
