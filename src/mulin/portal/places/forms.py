"""Forms for changes to places."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from django import forms
from django.db.models import QuerySet
from django.utils.translation import gettext_lazy as _

from mulin.core.forms.act_day import ActDayField
from mulin.core.places.models import Place


class DayForm(forms.Form):
    """A form for the day from which a change holds."""

    on = ActDayField(label=_("变更日期"))


class TargetForm(forms.Form):
    """A form for the place into which another goes."""

    target = forms.ModelChoiceField(Place.objects.none(), to_field_name="uuid", empty_label=_("请选择"))

    def __init__(
        self, *args: Any, label: str, places: QuerySet[Place], describe: Callable[[Place], str], **kwargs: Any
    ) -> None:
        super().__init__(*args, **kwargs)
        field: Any = self.fields["target"]
        field.label = label
        field.label_from_instance = describe
        field.queryset = places


class DatedTargetForm(TargetForm, DayForm):
    """A form for the place into which another goes, and the day."""

    field_order = ["target", "on"]
