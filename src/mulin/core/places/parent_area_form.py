"""The action that asks for the areas above a place, on the place's page and wherever one of them is needed."""

from __future__ import annotations

from functools import partial
from typing import Any

from django import forms
from django.utils.translation import gettext as _

from mulin.core.gate import Viewer
from mulin.core.places import parent_areas
from mulin.core.places.models import Place
from mulin.core.workbench import Action


class ParentAreasForm(forms.Form):
    """A name for each area that the tree of places lacks."""

    def __init__(self, *args: Any, place: Place, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.initial = parent_areas.get_area_names(place)
        for key in reversed(parent_areas.list_askable_areas()):
            self.fields[key] = forms.CharField(
                label=parent_areas.AREA_LABELS[key], max_length=parent_areas.LONGEST_AREA_NAME, required=False
            )


def build_parent_areas_action(place: Place, viewer: Viewer) -> Action:
    """Return the action that gives or corrects the names of the areas above a place."""

    def save_names(form: ParentAreasForm) -> None:
        # A name that is only inherited from the sub-district must go on following it.
        names = {key: form.cleaned_data[key] for key in form.changed_data}
        parent_areas.update_area_names(place=place, names=names, by=viewer)

    return Action(
        _("所属行政区划"),
        save_names,
        partial(ParentAreasForm, place=place),
        note=_("请填写全称。只需填写一次，此后的表格自动沿用；用不到的可留空。"),
        button=_("保存"),
        icon="map-pin",
        edits=True,
    )
