"""Template tags that tell the public of take-downs and lead staff to them, on the pages of every app."""

from __future__ import annotations

from typing import Any

from django import template
from django.db.models import Q

from mulin.core import gate
from mulin.core.records import numbering
from mulin.core.records.models import Thread
from mulin.core.takedowns.entry_text import describe_hidden_content
from mulin.core.takedowns.masking import list_takedown_numbers
from mulin.core.takedowns.models import Takedown
from mulin.core.takedowns.policies import WORKER
from mulin.core.workbench import Record

register = template.Library()


def _is_staff(context: template.Context) -> bool:
    viewer = context.get("viewer")
    return bool(viewer and viewer.can_somewhere(WORKER))


def _is_offered(context: template.Context, number: str) -> bool:
    return bool(numbering.PATTERN.fullmatch(number)) and _is_staff(context)


def _list_notices(condition: Q) -> list[tuple[Takedown, str]]:
    takedowns = gate.filter_visible(Takedown.objects.filter(condition), gate.ANONYMOUS, "list").distinct()
    return [
        (takedown, describe_hidden_content(has_words=bool(takedown.words_id), has_photos=bool(takedown.photo_count)))
        for takedown in takedowns.select_related("office").order_by("pk")
    ]


def _build_notice_of_copies(context: template.Context) -> dict[str, Any]:
    """Return the notice of a page without a number, which names its text and the thread that it stands under."""
    numbers = list_takedown_numbers(context["takedown_text"])
    thread = context["takedown_threads"].first() if _is_staff(context) else None
    return {"notices": _list_notices(Q(pk__in=numbers)), "number": thread.number if thread else ""}


@register.inclusion_tag("portal/takedown_notice.html", takes_context=True)
def takedown_notice(context: template.Context) -> dict[str, Any]:
    """Say on any page whose address has a register number what was hidden, by which office and why."""
    if "takedown_text" in context:
        return _build_notice_of_copies(context)

    match = getattr(context.get("request"), "resolver_match", None)
    number = str(match.kwargs.get("number", "")) if match else ""
    template_name = (context.template.name if context.template else "") or ""
    # An error page must not need the database.
    if not numbering.PATTERN.fullmatch(number) or template_name.startswith("errors/"):
        return {}

    # The pages of a report that joined a matter show that matter.
    continuation = Thread.objects.filter(number=number).values("continues_in")
    notices = _list_notices(Q(affected_threads__number=number) | Q(affected_threads__number__in=continuation))
    return {"notices": notices, "number": number if _is_offered(context, number) else ""}


@register.inclusion_tag("portal/takedown_notice.html", takes_context=True)
def takedown_link(context: template.Context, record: Record) -> dict[str, Any]:
    """Link a staff record that has a register number to the page for taking down its public texts."""
    number = str(record.group_post or record.number)
    return {"number": number if _is_offered(context, number) else ""}
