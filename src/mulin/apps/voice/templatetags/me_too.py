"""The tags that offer 我也遇到了. What they show depends on the visitor, so they stay out of shared caches."""

from __future__ import annotations

from django import template

from mulin.apps.voice.models import Matter
from mulin.apps.voice.queries.me_too import can_be_joined, map_matters_to_own_voices
from mulin.apps.voice.views.me_too import build_offer_context
from mulin.apps.voice.views.receipt_session import build_phone_viewer
from mulin.core.places.models import Place

register = template.Library()


@register.inclusion_tag("voice/me_too_button.html", takes_context=True)
def me_too_button(context: template.Context, matter: Matter) -> dict[str, object]:
    """Show the button on a matter's page, or that the visitor is in the matter already."""
    if not can_be_joined(matter):
        return {}

    number = matter.thread.number
    own_number = map_matters_to_own_voices(build_phone_viewer(context["request"])).get(number)
    return {"number": number, "own_number": own_number, "is_wide": True}


@register.inclusion_tag("voice/me_too_offer.html", takes_context=True)
def me_too_offer(context: template.Context, place: Place | None) -> dict[str, object]:
    """Show the open matters of the place that a resident has picked on the form."""
    return build_offer_context(context["request"], place)
