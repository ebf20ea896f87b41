"""Form mixins that limit a place field, declared by the form itself, to the places that its view allows."""

from __future__ import annotations

from typing import Any

from django import forms
from django.db.models import F, QuerySet
from django.utils.translation import gettext as _

from mulin.core.places.models import Place
from mulin.core.places.queries import is_community_alone


def limit_place_choices(field: Any, places: QuerySet[Place]) -> None:
    """Give a field its places.

    An installation usually serves a sub-district with several communities. If a single community runs it and only one
    place is on offer, there is nothing to choose, so the field is hidden.
    """
    field.queryset = places
    if is_community_alone() and len(places) == 1:
        field.widget = forms.HiddenInput()
        field.initial = places[0]


def describe_community_choice(place: Place) -> str:
    """Return a choice's label, which marks a community that is offered only for the days before its merger."""
    return _("%(place)s（合并前）") % {"place": place.title} if place.ended_on else place.title


def offer_communities_of_any_day(field: Any, communities: QuerySet[Place]) -> None:
    """Give the field of a dated form its communities, with the merged ones marked and last."""
    field.label_from_instance = describe_community_choice
    limit_place_choices(field, communities.order_by(F("ended_on").asc(nulls_first=True), "kind", "path"))


class PlaceChoicesMixin(forms.Form):
    """A form mixin that limits the field `place` to the queryset `places`."""

    def __init__(self, *args: Any, places: QuerySet[Place], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        limit_place_choices(self.fields["place"], places)


class CommunityChoicesMixin(forms.Form):
    """A form mixin that limits the field `community` to the queryset `communities`."""

    def __init__(self, *args: Any, communities: QuerySet[Place], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        limit_place_choices(self.fields["community"], communities)
