"""The template tag that previews a change to a place, whose rows lie in every app."""

from __future__ import annotations

from django import template
from django.utils import timezone

from mulin.core.places.models import Place
from mulin.portal.places.preview import count_touched_rows

register = template.Library()


@register.simple_tag
def touched_rows(place: Place, action_name: str) -> list[tuple[str, int]]:
    """Return, by title, how much of everything the named change of a place would touch."""
    return count_touched_rows(place, timezone.localdate(), is_double=action_name == "double")
