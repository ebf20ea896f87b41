"""Exports: every file or page to print declares whom it names.

The declaration travels on the response. `core.access.export_log` writes it to the access log, and refuses a download
that has none.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from typing import Any, TypeVar
from uuid import UUID

from django.db.models import Expression, QuerySet
from django.http import HttpRequest, HttpResponse
from django.http.response import HttpResponseBase
from django.shortcuts import render
from django.utils.http import content_disposition_header

AnyResponse = TypeVar("AnyResponse", bound=HttpResponseBase)


@dataclass(frozen=True)
class Disclosure:
    """Whom an export names, what it shows of them, and what it is for.

    `people` are uuids, read once and only if the export is delivered; None stands for somebody who is not registered.
    `field` is a key of `core.access.naming.fields`. `purpose` is a set phrase, marked with `gettext_noop`.
    """

    people: Iterable[UUID | None]
    field: str
    purpose: str


NOBODY = Disclosure((), "", "")  # figures, blank forms, and what is public anyway, such as the names of officeholders


def uuids_in(rows: QuerySet[Any], *columns: str | Expression) -> Iterator[UUID | None]:
    """The values in those columns of the rows. The one query runs only when they are read."""
    for row in rows.values_list(*columns):
        yield from row


def declare(response: AnyResponse, discloses: Disclosure) -> AnyResponse:
    """Attach the declaration to a response."""
    vars(response)["disclosure"] = discloses
    return response


def disclosure_of(response: HttpResponseBase) -> Disclosure | None:
    """What was declared of a response; None for an ordinary page."""
    found: Disclosure | None = vars(response).get("disclosure")
    return found


def as_download(response: AnyResponse, name: str, *, discloses: Disclosure, inline: bool = False) -> AnyResponse:
    """Make a response a file of that name; `inline` lets the browser show it."""
    response["Content-Disposition"] = content_disposition_header(not inline, name) or "attachment"
    return declare(response, discloses)


def render_printout(
    request: HttpRequest, template: str, context: Mapping[str, Any], *, discloses: Disclosure
) -> HttpResponse:
    """Render a page that is made to be printed, one that extends `plain.html`."""
    return declare(render(request, template, context), discloses)
