"""Template tags of the staff area's list pattern."""

from __future__ import annotations

from datetime import datetime

from django import template
from django.db.models import Model

from mulin.core.access import actor_names
from mulin.core.access.actions.saved_views import list_saved_views
from mulin.core.access.models import SavedView
from mulin.core.records import day_corrections
from mulin.core.workbench.list_request import ListRequest
from mulin.portal.first_steps.offer import FirstStepHint, get_empty_page_hint_once

register = template.Library()


@register.simple_tag(takes_context=True)
def saved_views(context: template.Context, list_request: ListRequest) -> list[tuple[SavedView, bool]]:
    """Return the viewer's saved views of a list, each with whether it is the current one."""
    if not list_request.listing.filters:
        return []
    request = context["request"]
    return [(view, list_request.is_current_tab(view.url)) for view in list_saved_views(request.viewer, request.path)]


@register.filter
def corrected_days(row: Model | None) -> list[tuple[str, str, datetime]]:
    """List each correction of a record's dates as a sentence, with who made it and when."""
    if not row:
        return []
    corrections = list(day_corrections.list_date_corrections(row))
    if not corrections:
        return []

    names = actor_names.get_public_actor_names(correction.by for correction in corrections)
    return [
        (
            day_corrections.describe_date_correction(correction.label, correction.was, correction.value),
            names.get(correction.by, ""),
            correction.at,
        )
        for correction in corrections
    ]


@register.simple_tag(takes_context=True)
def first_step(context: template.Context) -> FirstStepHint | None:
    """Return the hint for an empty page: its purpose and first step."""
    request = context.get("request")
    return get_empty_page_hint_once(request) if request else None
