"""Answering a form that changed cells with the list itself, which then holds the undo as it does for the script.

The undo of a thousand cells fits into no address, so a redirect would lose it.
"""

from __future__ import annotations

from copy import copy

from django.http import HttpRequest, HttpResponse, QueryDict
from django.urls import resolve

_UNDO_CHANGES = "mulin.undo_changes"  # a key of `META` that no header can set


class ListWithUndo(HttpResponse):
    """The list at a request's path as a GET with `query` would show it, with a button that posts `undo_changes`."""

    def __init__(self, request: HttpRequest, query: str, undo_changes: str) -> None:
        super().__init__()
        self.page_request = copy(request)
        self.page_request.method = "GET"
        self.page_request.GET = QueryDict(query)
        self.page_request.POST = QueryDict()
        self.page_request.META = {**request.META, "QUERY_STRING": query, _UNDO_CHANGES: undo_changes}

    def render(self) -> HttpResponse:
        """Run the list's view again; Django calls this once the first run, with all that it changes, has ended."""
        match = resolve(self.page_request.path_info)
        response: HttpResponse = match.func(self.page_request, *match.args, **match.kwargs)
        return response


def get_undo_changes(request: HttpRequest) -> str:
    """Return the changes that take back what this request has changed, as JSON; "" if there are none."""
    return str(request.META.get(_UNDO_CHANGES, ""))
