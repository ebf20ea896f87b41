"""Views for uploading an import file and downloading blank templates."""

from __future__ import annotations

from collections.abc import Sequence
from uuid import UUID

from django.contrib import messages
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.core.access.capabilities import ROLES
from mulin.core.csv_export import build_csv
from mulin.core.exports import NOBODY, mark_as_download
from mulin.core.pages import Request, declare_page_access, may_open_url
from mulin.core.practices.state import get_feature_switches
from mulin.core.submit import get_form_status_code
from mulin.project.imports import hints, returned, staging
from mulin.project.imports.forms import UploadForm
from mulin.project.imports.lists import KINDS, Kind, located
from mulin.project.imports.plan import Problem
from mulin.project.spreadsheet import MOST_BYTES, BadTable, WhichSheet, read

STEWARD = "access.manage"  # sets the street up, so she is told which role brings in the lists that she may not


def _upload(request: Request, kind: Kind) -> HttpResponse:
    viewer = request.viewer
    may = viewer.can_somewhere(kind.verb)
    if request.method == "POST" and not may:
        raise Http404
    form = UploadForm(request.POST or None, request.FILES or None)
    if form.is_valid():
        file = form.cleaned_data["file"]
        try:
            data = file.read(MOST_BYTES + 1)
            read(data, longest=kind.longest)
        except WhichSheet:
            return _keep(request, kind, data, file.name)
        except BadTable as bad:
            form.add_error("file", str(bad))
        else:
            return _keep(request, kind, data, file.name)
    context = {
        "form": form,
        "kind": kind,
        "kinds": [
            other
            for other in KINDS.values()
            if may_open_url(reverse(f"imports:{other.code}"), viewer)
            and get_feature_switches().is_enabled_for(f"imports:{other.code}", viewer)
        ],
        "columns": hints.columns(kind),
        "roles": [] if may else [str(role.name) for role in ROLES.values() if kind.verb in role.verbs],
    }
    return render(request, "imports/upload.html", context, status=get_form_status_code(request))


def _keep(request: Request, kind: Kind, data: bytes, name: str | None) -> HttpResponse:
    owner, now = request.viewer.ref, timezone.now()
    return redirect("imports:staged", staging.keep(data, kind=kind.code, owner=owner, name=name or "", now=now).uuid)


@declare_page_access(verb="places.edit", post=True)
def places(request: Request) -> HttpResponse:
    """Upload a list of places to import."""
    return _upload(request, KINDS["places"])


@declare_page_access(verb="people.edit", or_verb=STEWARD, post=True)
def people(request: Request) -> HttpResponse:
    """Upload a list of residents to import."""
    return _upload(request, KINDS["people"])


@declare_page_access(verb="places.edit", post=True)
def units(request: Request) -> HttpResponse:
    """Upload a list of units to import."""
    return _upload(request, KINDS["units"])


@declare_page_access(verb=STEWARD, post=True)
def logins(request: Request) -> HttpResponse:
    """Upload a list of accounts to create."""
    return _upload(request, KINDS["logins"])


@declare_page_access(verb="care.work", post=True)
def helpers(request: Request) -> HttpResponse:
    """Upload the member list of a volunteer team or party branch, to enrol as helpers."""
    return _upload(request, KINDS["helpers"])


@declare_page_access(verb="care.work", post=True)
def homes(request: Request) -> HttpResponse:
    """Upload the signed forms of residents who need a helper."""
    return _upload(request, KINDS["homes"])


@declare_page_access(verb="map.edit", or_verb=STEWARD, post=True)
def facilities(request: Request) -> HttpResponse:
    """Upload a list of neighbourhood facilities to import."""
    return _upload(request, KINDS["facilities"])


@declare_page_access(verb="voice.record", post=True)
def voices(request: Request) -> HttpResponse:
    """Upload residents' reports that were received elsewhere, such as by a hotline."""
    return _upload(request, KINDS["voices"])


@declare_page_access(verb="collective.keep", post=True)
def collective(request: Request, code: str) -> HttpResponse:
    """Upload a collective's assets, earlier contracts or members."""
    return _upload(request, KINDS[code])


@declare_page_access(verb="things.lend", post=True)
def books(request: Request) -> HttpResponse:
    """Upload the book list of a reading room."""
    return _upload(request, KINDS["books"])


def _template(kind: Kind) -> HttpResponse:
    response = HttpResponse(build_csv([hints.heads(kind)]), content_type="text/csv; charset=utf-8")
    return mark_as_download(response, f"{kind.code}.csv", discloses=NOBODY)


@declare_page_access(verb="people.edit", or_verb=STEWARD)
def people_form(request: Request) -> HttpResponse:  # noqa: ARG001
    """Download the blank import template for residents."""
    return _template(KINDS["people"])


@declare_page_access(verb="map.edit", or_verb=STEWARD)
def facilities_form(request: Request) -> HttpResponse:  # noqa: ARG001
    """Download the blank import template for facilities."""
    return _template(KINDS["facilities"])


@declare_page_access(verb="things.lend")
def books_form(request: Request) -> HttpResponse:  # noqa: ARG001
    """Download the blank import template for books."""
    return _template(KINDS["books"])


@declare_page_access(verb="care.work")
def care_form(request: Request, kind: str) -> HttpResponse:  # noqa: ARG001
    """Download the blank import template for helpers or for care needs."""
    if kind not in {"helpers", "homes"}:
        raise Http404
    return _template(KINDS[kind])


@declare_page_access(verb="voice.record")
def voices_form(request: Request) -> HttpResponse:  # noqa: ARG001
    """Download the blank import template for residents' reports."""
    return _template(KINDS["voices"])


@declare_page_access(verb="places.edit", or_verb="collective.keep")
def form(request: Request, kind: str) -> HttpResponse:  # noqa: ARG001
    """Download the blank import template for places, units, accounts or a collective's lists."""
    if kind not in {"places", "units", "logins", "assets", "contracts", "stakes"}:
        raise Http404
    return _template(KINDS[kind])


def mine(request: Request, uuid: UUID) -> tuple[staging.Staged, Kind]:
    """Return the user's own staged upload and its import type, or raise Http404."""
    viewer = request.viewer
    staged = staging.find(uuid, owner=viewer.ref, now=timezone.now())
    if staged is None or not viewer.can_somewhere(KINDS[staged.kind].verb):
        raise Http404
    return staged, located(KINDS[staged.kind], staged.coordinates)


def _asked(kind: Kind, problems: Sequence[Problem]) -> list[str]:
    """List the columns, absent from the blank template, that the error messages ask the user to fill in."""
    labels = (str(one.label) for one in kind.fields if not one.offered)
    return [label for label in labels if any(f"“{label}”" in one.what for one in problems)]


@declare_page_access(signed_in=True)
def left_out(request: Request, uuid: UUID) -> HttpResponse:
    """Download an import's rejected rows with their reasons, to be corrected and uploaded again."""
    upload, kind = mine(request, uuid)
    data, problems = upload.data, staging.problems_of(upload.uuid)
    sheet = returned.without_reasons(read(data, sheet=upload.sheet, longest=kind.longest))
    file = returned.build(
        data, sheet, problems, more=_asked(kind, problems), choices=upload.choices, quantities=upload.quantities
    )
    response = HttpResponse(file.data, content_type=file.kind)
    # These are rows of her own upload that were not stored: Mulin holds nothing on the people in them.
    return mark_as_download(response, f"left-out.{file.ending}", discloses=NOBODY)


@declare_page_access(signed_in=True, get=False, post=True)
def drop(request: Request, uuid: UUID) -> HttpResponse:
    """Delete an uploaded list without importing it."""
    upload, kind = mine(request, uuid)
    staging.drop(upload.uuid)
    messages.success(request, _("不导入了，上传的文件已经删掉。"))
    return redirect(f"imports:{kind.code}")
