"""Views for uploading an import file and downloading blank templates."""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress
from uuid import UUID

from django.contrib import messages
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.core.access.capabilities import ROLES
from mulin.core.exports.disclosure import NOBODY, mark_as_download
from mulin.core.exports.spreadsheets import build_csv
from mulin.core.gate import Viewer
from mulin.core.imports import hints, rejected_rows, staging
from mulin.core.imports.desk.forms import UploadForm
from mulin.core.imports.lists import with_coordinate_system
from mulin.core.imports.plan import RowProblem
from mulin.core.imports.registry import IMPORT_TYPES, ImportType, list_import_types
from mulin.core.practices.state import get_feature_switches
from mulin.core.spreadsheet import MOST_BYTES, BadTable, WhichSheet, convert_to_spreadsheet, read_spreadsheet
from mulin.core.web.pages import Request, View, declare_page_access, may_open_url
from mulin.core.web.submit import get_form_status_code

ADMIN_PERMISSION = "access.manage"  # an administrator is told which role may import the other lists


def _get_admin_verb(kind: ImportType) -> str:
    """Return the permission with which an administrator opens the pages of an import type, or ""."""
    return ADMIN_PERMISSION if kind.shown_to_admins else ""


def build_upload_view(kind: ImportType) -> View:
    """Build the view on which a list of one type is uploaded."""

    @declare_page_access(verb=kind.verb, or_verb=_get_admin_verb(kind), post=True)
    def upload_list(request: Request) -> HttpResponse:
        return _serve_upload_page(request, kind)

    return upload_list


def _is_offered_to(kind: ImportType, viewer: Viewer) -> bool:
    url_name = f"imports:{kind.code}"
    return may_open_url(reverse(url_name), viewer) and get_feature_switches().is_enabled_for(url_name, viewer)


def _serve_upload_page(request: Request, kind: ImportType) -> HttpResponse:
    viewer = request.viewer
    may_import = viewer.can_somewhere(kind.verb)
    if request.method == "POST" and not may_import:
        raise Http404

    form = UploadForm(request.POST or None, request.FILES or None)
    if form.is_valid():
        file = form.cleaned_data["file"]
        try:
            data = convert_to_spreadsheet(file.read(MOST_BYTES + 1))  # the extra byte shows that a file is too large
            with suppress(WhichSheet):  # readable, but the user has yet to choose a sheet
                read_spreadsheet(data, longest=kind.longest)  # only as a check
        except BadTable as error:
            form.add_error("file", str(error))
        else:
            upload = staging.stage_upload(data, kind=kind.code, owner=viewer.ref, name=file.name, now=timezone.now())
            return redirect("imports:staged", upload.uuid)

    offered_kinds = [other_kind for other_kind in list_import_types() if _is_offered_to(other_kind, viewer)]
    roles_that_may_import = []
    if not may_import:
        roles_that_may_import = [str(role.name) for role in ROLES.values() if kind.verb in role.verbs]

    context = {
        "form": form,
        "kind": kind,
        "kinds": offered_kinds,
        "template_url": _get_template_url(kind),
        "columns": hints.list_column_hints(kind),
        "roles": roles_that_may_import,
    }
    return render(request, "imports/upload.html", context, status=get_form_status_code(request))


def _get_template_url(kind: ImportType) -> str:
    if kind.template_page:
        return reverse(kind.template_page, args=[kind.code])
    return reverse(f"imports:{kind.code}_form")


def _build_template_response(kind: ImportType) -> HttpResponse:
    response = HttpResponse(build_csv([hints.build_template_headings(kind)]), content_type="text/csv; charset=utf-8")
    return mark_as_download(response, f"{kind.code}.csv", discloses=NOBODY)


def build_template_view(kind: ImportType) -> View:
    """Build the view that downloads the blank template of one type of list."""

    @declare_page_access(verb=kind.verb, or_verb=_get_admin_verb(kind))
    def download_template(request: Request) -> HttpResponse:
        return _build_template_response(kind)

    return download_template


def _serve_shared_template(page: str, code: str) -> HttpResponse:
    kind = IMPORT_TYPES.get(code)
    if kind is None or kind.template_page != page:
        raise Http404
    return _build_template_response(kind)


@declare_page_access(verb="care.work")
def download_care_template(request: Request, kind: str) -> HttpResponse:
    """Download the blank import template for helpers or for care needs."""
    return _serve_shared_template("imports:care_form", kind)


@declare_page_access(verb="places.edit", or_verb="collective.keep")
def download_import_template(request: Request, kind: str) -> HttpResponse:
    """Download the blank import template for places, units, accounts or a collective's lists."""
    return _serve_shared_template("imports:form", kind)


def get_own_upload_or_404(request: Request, uuid: UUID) -> tuple[staging.StagedUpload, ImportType]:
    """Return the user's own staged upload and its import type, or raise Http404."""
    viewer = request.viewer
    upload = staging.find_staged_upload(uuid, owner=viewer.ref, now=timezone.now())
    if upload is None or not viewer.can_somewhere(IMPORT_TYPES[upload.kind].verb):
        raise Http404
    return upload, with_coordinate_system(IMPORT_TYPES[upload.kind], upload.coordinates)


def _list_extra_columns_errors_request(
    kind: ImportType, head: Sequence[str], problems: Sequence[RowProblem]
) -> list[str]:
    """List the columns, absent from the blank template, that the error messages ask the user to fill in."""
    extra_fields = (field for field in kind.fields if not field.offered)
    # A list that has the column under a former label does not get it a second time.
    labels = (str(field.label) for field in extra_fields if set(field.former_labels).isdisjoint(head))
    return [label for label in labels if any(f"“{label}”" in problem.what for problem in problems)]


@declare_page_access(signed_in=True)
def download_rejected_rows(request: Request, uuid: UUID) -> HttpResponse:
    """Download an import's rejected rows with their reasons, to be corrected and uploaded again."""
    upload, kind = get_own_upload_or_404(request, uuid)
    data = upload.data
    problems = staging.load_upload_problems(upload.uuid)
    sheet = rejected_rows.read_staged_list(upload, kind.longest)
    file = rejected_rows.build_rejected_rows_file(
        data,
        sheet,
        problems,
        more=_list_extra_columns_errors_request(kind, sheet.head, problems),
        choices=upload.choices,
        quantities=upload.quantities,
    )
    response = HttpResponse(file.data, content_type=file.kind)
    # These are rows of the user's own upload that were not stored: Mulin holds nothing on the people in them.
    return mark_as_download(response, f"left-out.{file.ending}", discloses=NOBODY)


@declare_page_access(signed_in=True, get=False, post=True)
def discard_upload(request: Request, uuid: UUID) -> HttpResponse:
    """Delete an uploaded list without importing it."""
    upload, kind = get_own_upload_or_404(request, uuid)
    staging.delete_staged_upload(upload.uuid)
    messages.success(request, _("已取消导入，上传的文件已删除。"))
    return redirect(f"imports:{kind.code}")
