"""Disclosure declarations: every download or printable page declares whose personal data it contains.

The declaration travels on the response. `core.access.export_log` writes it to the access log, and refuses a download
that has none.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from typing import Any
from uuid import UUID

from django.db.models import Expression, QuerySet
from django.http import HttpRequest, HttpResponse
from django.http.response import HttpResponseBase
from django.shortcuts import render
from django.utils.http import content_disposition_header


@dataclass(frozen=True)
class Disclosure:
    """A declaration of the people an export names, the data it shows of them, and its purpose.

    `people` are uuids, read once and only if the export is delivered; None stands for somebody who is not registered.
    `field` is a key of `core.access.actor_names.get_access_log_field_labels`. `purpose` is a set phrase, marked
    with `gettext_noop`.
    """

    people: Iterable[UUID | None]
    field: str
    purpose: str


NOBODY = Disclosure((), "", "")  # figures, blank forms, and what is public anyway, such as the names of officeholders


def iter_column_uuids(rows: QuerySet[Any], *columns: str | Expression) -> Iterator[UUID | None]:
    """Yield the uuids in the given columns of a queryset; the one query runs only on iteration."""
    for row in rows.values_list(*columns):
        yield from row


def attach_disclosure[AnyResponse: HttpResponseBase](response: AnyResponse, discloses: Disclosure) -> AnyResponse:
    """Attach to a response the declaration of whose personal data it exports, and return the response."""
    vars(response)["disclosure"] = discloses  # through `vars`, since Django's response declares no such attribute
    return response


def find_disclosure(response: HttpResponseBase) -> Disclosure | None:
    """Return a response's declaration of whose personal data it exports, or None for an ordinary page."""
    disclosure: Disclosure | None = vars(response).get("disclosure")
    return disclosure


def mark_as_download[AnyResponse: HttpResponseBase](
    response: AnyResponse, name: str, *, discloses: Disclosure, inline: bool = False
) -> AnyResponse:
    """Give a response a file name and declare whose personal data it holds; `inline` shows it in the browser."""
    header = content_disposition_header(as_attachment=not inline, filename=name)
    response["Content-Disposition"] = header or "attachment"
    return attach_disclosure(response, discloses)


def render_printout(
    request: HttpRequest, template: str, context: Mapping[str, Any], *, discloses: Disclosure
) -> HttpResponse:
    """Render a page that is made to be printed, one that extends `plain.html`."""
    return attach_disclosure(render(request, template, context), discloses)
