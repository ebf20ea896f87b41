"""Opening hours that name half days but no times."""

from __future__ import annotations

from django import forms

from mulin.apps.nearby.forms.desk import HoursField


class HoursForm(forms.Form):
    hours = HoursField()


def test_times_are_proposed_and_saved_once_they_were_shown() -> None:
    typed = "周二、四、六上午"
    reading = "周二、周四、周六 08:00–12:00（未写钟点，如有出入请写明）"
    assert HoursForm({"hours": typed, "hours_reading": ""}).errors == {"hours": [f"{typed} → {reading}"]}

    form = HoursForm({"hours": typed, "hours_reading": reading})
    assert form.is_valid()
    assert form.cleaned_data["hours"] == "Tu,Th,Sa 08:00-12:00"
