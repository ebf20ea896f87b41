"""Template tags that tell the public of take-downs and lead staff to them, on the pages of every app."""

from __future__ import annotations

from typing import Any

from django import template

from mulin.core import gate
from mulin.core.records import numbering
from mulin.core.takedowns.entry_text import describe_hidden_content
from mulin.core.takedowns.models import Takedown
from mulin.core.takedowns.policies import WORKER
from mulin.core.workbench import Record

register = template.Library()


def _is_offered(context: template.Context, number: str) -> bool:
    viewer = context.get("viewer")
    return bool(viewer and numbering.PATTERN.fullmatch(number) and viewer.can_somewhere(WORKER))


@register.inclusion_tag("portal/takedown_notice.html", takes_context=True)
def takedown_notice(context: template.Context) -> dict[str, Any]:
    """Say on any page whose address has a register number what was hidden, by which office and why."""
    match = getattr(context.get("request"), "resolver_match", None)
    number = str(match.kwargs.get("number", "")) if match else ""
    # An error page must not need the database.
    if not numbering.PATTERN.fullmatch(number) or (context.template.name or "").startswith("errors/"):
        return {}

    takedowns = gate.filter_visible(Takedown.objects.filter(affected_threads__number=number), gate.ANONYMOUS, "list")
    notices = [
        (takedown, describe_hidden_content(has_words=bool(takedown.words_id), has_photos=bool(takedown.photo_count)))
        for takedown in takedowns.select_related("office").order_by("pk")
    ]
    return {"notices": notices, "number": number if _is_offered(context, number) else ""}


@register.inclusion_tag("portal/takedown_notice.html", takes_context=True)
def takedown_link(context: template.Context, record: Record) -> dict[str, Any]:
    """Link a staff record that has a register number to the page for taking down its public texts."""
    number = str(record.group_post or record.number)
    return {"number": number if _is_offered(context, number) else ""}
