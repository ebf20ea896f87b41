"""Asking staff for the day on which a step on a report or matter happened."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

from django import forms

from mulin.core.forms.act_day import ActDayField
from mulin.core.workbench import Action


def add_act_day_field[AnyForm: forms.BaseForm](form: AnyForm) -> AnyForm:
    """Add the field `on`, which is named after the keyword that the actions take."""
    form.fields["on"] = ActDayField()
    return form


def with_act_day(action: Action) -> Action:
    """Return the action with a form that also asks for the day."""

    def build_form(*form_args: Any) -> forms.BaseForm:
        return add_act_day_field(action.form(*form_args))

    return replace(action, form=build_form)
