"""Rewriting URLs of earlier versions into the query parameters that list and record pages read today."""

from __future__ import annotations

from collections.abc import Mapping

from django.http import QueryDict

from mulin.core.web.pages import Request
from mulin.core.workbench.action_pages import PARAMETER


def set_requested_action(request: Request, name: str) -> None:
    """Rewrite a request as `?do=name`, for URLs whose path or another field names the action."""
    query = request.GET.copy()
    query[PARAMETER] = name
    request.GET = query  # type: ignore[assignment]  # only the stubs forbid a mutable one


def translate_legacy_query(request: Request, sorts: Mapping[str, str]) -> None:
    """Translate an earlier version's query string: its `sort` names, and the list filters packed into `from`."""
    query = request.GET.copy()
    if "=" in query.get("from", ""):
        packed = QueryDict(request.GET["from"])
        del query["from"]
        query.update({name: packed[name] for name in ("q", "state", "place", "category", "sort") if name in packed})

    order = query.get("sort", "")
    name = order.removeprefix("-")
    if name in sorts:
        query["sort"] = order.replace(name, sorts[name])
    request.GET = query  # type: ignore[assignment]  # only the stubs forbid a mutable one
