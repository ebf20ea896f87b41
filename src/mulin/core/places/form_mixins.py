"""Form mixins that limit a place field, declared by the form itself, to the places that its view allows."""

from __future__ import annotations

from typing import Any

from django import forms
from django.db.models import QuerySet

from mulin.core.places.models import Place


class PlaceChoicesMixin(forms.Form):
    """A form mixin that limits the field `place` to the queryset `places`."""

    def __init__(self, *args: Any, places: QuerySet[Place], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["place"].queryset = places  # type: ignore[attr-defined]


class CommunityChoicesMixin(forms.Form):
    """A form mixin that limits the field `community` to the queryset `communities`."""

    def __init__(self, *args: Any, communities: QuerySet[Place], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["community"].queryset = communities  # type: ignore[attr-defined]
