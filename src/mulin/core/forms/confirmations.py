"""The way of a user's answer to `refusals.Unconfirmed`: from a box in the form's summary to `Viewer.confirmations`."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from django import forms
from django.utils.datastructures import MultiValueDict

from mulin.core.forms import readback
from mulin.core.refusals import CONFIRMATION_PREFIX, Unconfirmed


def list_posted_confirmations(data: Mapping[str, Any]) -> list[str]:
    """Return the confirmations among a form's values. One value may hold several, with spaces between them.

    Any field may carry them, so that a choice between people need not be followed by a second question.
    """
    if not isinstance(data, MultiValueDict):
        return []

    confirmations = []
    for _name, values in data.lists():
        for value in values:
            if isinstance(value, str) and value.startswith(CONFIRMATION_PREFIX):
                confirmations.extend(value.split())
    return sorted(set(confirmations))


def ask_for_confirmation(form: forms.BaseForm, question: Unconfirmed) -> None:
    """Put an action's question into the form's summary, with a box to tick."""
    form.add_error(None, forms.ValidationError(str(question), code=readback.CODE))
    form.asked_confirmations = question.confirmations  # type: ignore[attr-defined]  # for django/forms/summary.html
