"""Form mixins that limit a field of places to those its view allows. The form declares the field itself."""

from __future__ import annotations

from typing import Any

from django import forms
from django.db.models import QuerySet

from mulin.core.places.models import Place


class WithPlaces(forms.Form):
    """Its field `place` offers `places`."""

    def __init__(self, *args: Any, places: QuerySet[Place], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["place"].queryset = places  # type: ignore[attr-defined]


class WithCommunities(forms.Form):
    """Its field `community` offers `communities`."""

    def __init__(self, *args: Any, communities: QuerySet[Place], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["community"].queryset = communities  # type: ignore[attr-defined]
