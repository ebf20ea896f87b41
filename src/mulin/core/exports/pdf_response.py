"""An HTTP response with a PDF, or with an explanation where this machine cannot make one."""

from __future__ import annotations

import dataclasses
from collections.abc import Callable, Sequence
from typing import Any

from django.http import HttpResponse

from mulin.core.exports.disclosure import Disclosure, mark_as_download
from mulin.core.registry import DeprecatedList, Registry
from mulin.core.web.public_links import to_public_url
from mulin.engines import typeset
from mulin.engines.typeset.rendering import DocumentKind

KINDS_WITH_RESIDENTS_LINK = ("slip", "notice", "poster")  # the codes on other papers are also scanned by staff
_theme_providers: Registry[object, Callable[[str], typeset.Look | None]] = Registry()
_large_print_checks: Registry[str, Callable[[int], bool]] = Registry()


def register_large_print_check(name: str, check: Callable[[int], bool]) -> None:
    """Register an app's test of whether the person with a primary key needs large print."""
    _large_print_checks.add(name, check)


sees_badly = DeprecatedList(register_large_print_check)


def needs_large_print(person: int | None) -> bool:
    """Return whether letters to the person with this primary key are set in large print."""
    return person is not None and any(check(person) for check in _large_print_checks.values())


def register_theme_provider(dresser: Callable[[str], typeset.Look | None]) -> None:
    """Register a function that returns the print theme of the community at a place path."""
    _theme_providers.add(dresser, dresser)


def find_print_theme(path: str) -> typeset.Look | None:
    """Return the colours and logo for documents printed for a place, or None to use Mulin's default theme."""
    if not path:
        return None

    for provider in _theme_providers.values():
        theme = provider(path)
        if theme:
            return theme
    return None


def _make_link_public(piece: Any) -> Any:
    link = to_public_url(piece.link)
    return piece if link == piece.link else dataclasses.replace(piece, link=link)


def typeset_with_local_theme(
    kind: DocumentKind, data: typeset.Piece | Sequence[typeset.Piece], place_path: str
) -> typeset.Sheet:
    """Typeset a printable document in the colours and logo of the place's community, if it has chosen any."""
    if kind in KINDS_WITH_RESIDENTS_LINK:
        data = [_make_link_public(piece) for piece in data] if isinstance(data, Sequence) else _make_link_public(data)

    theme = find_print_theme(place_path)
    return typeset.sheet(kind, data, look=theme) if theme else typeset.sheet(kind, data)


def render_pdf_response(
    kind: DocumentKind,
    data: typeset.Piece | Sequence[typeset.Piece],
    *,
    file: str,
    discloses: Disclosure,
    place_path: str = "",
) -> HttpResponse:
    """Return an uncached PDF response, typeset in the theme of the place's community.

    Without a Chinese font the answer is a 503; the printable HTML page still works.
    """
    try:
        sheet = typeset_with_local_theme(kind, data, place_path)
    except typeset.NoFont as reason:
        return build_pdf_unavailable_response(reason)
    response = HttpResponse(sheet.pdf, content_type="application/pdf")
    response["Cache-Control"] = "no-store"
    return mark_as_download(response, f"{file}.pdf", discloses=discloses, inline=True)


def build_pdf_unavailable_response(reason: Exception) -> HttpResponse:
    """Return a plain-text 503 response that says why this machine cannot render the file."""
    return HttpResponse(f"{reason}\n", status=503, content_type="text/plain; charset=utf-8")
