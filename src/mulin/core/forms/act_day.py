"""The field for the day on which something was done, shared by all forms that record an act."""

from __future__ import annotations

from datetime import date
from typing import Any

from django import forms
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core.forms.fields import DayField, read_sent_day


class ActDayBoundField(forms.BoundField):
    """A bound field that tells its template whether to stay folded."""

    @property
    def is_folded(self) -> bool:
        """Return whether the field says today and has no error, so that nobody needs to open it."""
        return not self.errors and read_sent_day(self) in {None, timezone.localdate()}


class ActDayField(DayField):
    """The day of an act: folded, set to today, and never in the future.

    A form that is sent without it means today, so forms of older releases keep working.
    """

    bound_field_class = ActDayBoundField

    def __init__(self, **kwargs: Any) -> None:
        options: dict[str, Any] = {"label": gettext_lazy("发生日期"), "initial": timezone.localdate, **kwargs}
        super().__init__(required=False, template_name="django/forms/act_day.html", **options)

    def clean(self, value: Any) -> date:
        """Return the day that was entered, or today if none was."""
        today = timezone.localdate()
        day: date = super().clean(value) or today
        if day > today:
            raise forms.ValidationError(_("日期不能晚于今天。"), code="future")
        return day


class ActDayForm(forms.Form):
    """The form of an act of which only the day is asked."""

    on = ActDayField()
