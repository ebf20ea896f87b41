"""Answering a form that changed cells with the list itself, which then holds the undo as it does for the script.

The undo of a thousand cells fits into no address, so a redirect would lose it.
"""

from __future__ import annotations

from copy import copy

from django.http import HttpRequest, HttpResponse, QueryDict
from django.urls import resolve

_UNDO_CHANGES = "mulin.undo_changes"  # a key of `META` that no header can set


def render_list_with_undo(request: HttpRequest, query: str, undo_changes: str) -> HttpResponse:
    """Return the list at the request's path as a GET with this query would, with a button that posts the changes."""
    # The view runs again, because it counted its rows before they were changed.
    page_request = copy(request)
    page_request.method = "GET"
    page_request.GET = QueryDict(query)
    page_request.POST = QueryDict()
    page_request.META = {**request.META, "QUERY_STRING": query, _UNDO_CHANGES: undo_changes}

    match = resolve(request.path_info)
    response: HttpResponse = match.func(page_request, *match.args, **match.kwargs)
    return response


def get_undo_changes(request: HttpRequest) -> str:
    """Return the changes that take back what this request has changed, as JSON; "" if there are none."""
    return str(request.META.get(_UNDO_CHANGES, ""))
