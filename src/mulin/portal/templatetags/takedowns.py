"""Template tags that tell the public of take-downs and lead staff to them, on the pages of every app."""

from __future__ import annotations

from typing import Any

from django import template
from django.db.models import Q
from django.template.loader import render_to_string
from django.urls import reverse
from django.utils.safestring import SafeString

from mulin.core import gate
from mulin.core.records import numbering
from mulin.core.records.models import Thread
from mulin.core.takedowns import registry
from mulin.core.takedowns.entry_text import describe_hidden_content
from mulin.core.takedowns.masking import list_takedown_numbers
from mulin.core.takedowns.models import Takedown
from mulin.core.takedowns.policies import WORKER
from mulin.core.workbench import Record

register = template.Library()


def _is_staff(context: template.Context) -> bool:
    viewer = context.get("viewer")
    return bool(viewer and viewer.can_somewhere(WORKER))


def _get_requested_number(context: template.Context) -> str:
    """Return the register number in the page's address, or ""."""
    match = getattr(context.get("request"), "resolver_match", None)
    if not match:
        return ""
    number = str(match.kwargs.get("number", ""))
    return number if numbering.PATTERN.fullmatch(number) else ""


def _find_takedown_url(context: template.Context, number: str) -> str:
    """Return the address at which staff take down what this page shows; "" for others, and where there is none."""
    if not _is_staff(context):
        return ""
    if numbering.PATTERN.fullmatch(number):
        return reverse("takedown", args=[number])

    # A page that shows copies of texts, such as a newspaper, names the thread that they belong to.
    if "takedown_threads" in context:
        thread = context["takedown_threads"].first()
        if thread:
            return reverse("takedown", args=[thread.number])

    match = getattr(context.get("request"), "resolver_match", None)
    if match and any(match.view_name in directory.pages for directory in registry.list_directories()):
        return reverse("takedown-directories")
    return ""


def _is_in_her_places(context: template.Context, number: str) -> bool:
    """Return whether a thread is one that the viewer looks after; staff also read other communities' public pages."""
    return Thread.objects.filter(context["viewer"].build_scope_filter(WORKER), number=number).exists()


def _list_notices(number: str, content: str) -> list[tuple[Takedown, str]]:
    """Return the take-downs of a thread, and those whose placeholders stand in the content."""
    condition = Q()
    if placeholders := list_takedown_numbers(content):
        condition |= Q(pk__in=placeholders)
    if number:
        # The pages of a report that joined a matter show that matter.
        continuation = Thread.objects.filter(number=number).values("continues_in")
        condition |= Q(affected_threads__number=number) | Q(affected_threads__number__in=continuation)
    if not condition:
        return []

    takedowns = gate.filter_visible(Takedown.objects.filter(condition), gate.ANONYMOUS, "list").distinct()
    return [
        (takedown, describe_hidden_content(has_words=bool(takedown.words_id), has_photos=bool(takedown.photo_count)))
        for takedown in takedowns.select_related("office").order_by("pk")
    ]


@register.filter
def is_taken_down(text: object) -> bool:
    """Return whether words were hidden from a text, such as a telephone number, which then cannot be dialled."""
    return bool(list_takedown_numbers(str(text)))


@register.simple_block_tag(takes_context=True)
def takedown_notice(context: template.Context, content: SafeString) -> str:
    """Follow the content of a page by what was hidden from it, by which office and why."""
    # An error page must not need the database.
    if context.template and (context.template.name or "").startswith("errors/"):
        return content

    number = _get_requested_number(context)
    notices = _list_notices(number, content)
    url = _find_takedown_url(context, number)
    if url and number and not _is_in_her_places(context, number):
        url = ""
    if not notices and not url:
        return content
    return content + render_to_string("portal/takedown_notice.html", {"notices": notices, "url": url})


@register.inclusion_tag("portal/takedown_notice.html", takes_context=True)
def takedown_link(context: template.Context, record: Record) -> dict[str, Any]:
    """Link a staff record to the page for taking down its public texts."""
    # `group_post` is a register number too: that of the public thread which the page offers for sharing in a chat
    # group. It is "" if the page offers none.
    thread_number = record.group_post or record.number
    return {"url": _find_takedown_url(context, str(thread_number))}
