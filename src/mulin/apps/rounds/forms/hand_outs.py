"""The forms for handing rows out again, and for taking that back."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, cast

from django import forms
from django.utils.translation import gettext_lazy as _

from mulin.apps.rounds.actions.hand_outs import WAYS, HandOutTerms
from mulin.core.forms.fields import PlannedDayField, TokenField


class HandOutForm(forms.Form):
    """The way, handler and deadline of a further round."""

    key = TokenField()
    way = forms.ChoiceField(label=_("方式"), choices=[(way.value, way.label) for way in WAYS], widget=forms.RadioSelect)
    handler = forms.ChoiceField(label=_("经办人"), required=False)
    due_on = PlannedDayField(label=_("截止日期"))

    def __init__(self, *args: Any, handlers: Mapping[str, str], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        handler_field = cast("forms.ChoiceField", self.fields["handler"])
        handler_field.choices = [("", str(_("仍由原经办人联系"))), *handlers.items()]

    def read_terms(self) -> HandOutTerms:
        """Return the terms of a valid form."""
        values = self.cleaned_data
        return HandOutTerms(values["way"], values["due_on"], values["handler"])


class HandBackForm(forms.Form):
    """The round that the page offered to take back, so that a second press does not take the one before it."""

    number = forms.IntegerField(widget=forms.HiddenInput)
