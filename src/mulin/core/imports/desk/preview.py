"""The preview of an uploaded list before anything is stored: parsed values, changes and open questions."""

from __future__ import annotations

import secrets
from collections.abc import Mapping
from dataclasses import replace
from functools import partial
from typing import Any
from urllib.parse import urlencode
from uuid import UUID

from django.contrib import messages
from django.core.paginator import Paginator
from django.db import transaction
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.core import jobs
from mulin.core.imports import history, rejected_rows, remembered_choices, staging, workbooks
from mulin.core.imports.background import IMPORT_JOB, record_upload
from mulin.core.imports.coordinates import detect_coordinate_system, locate_point_per_coordinate_system
from mulin.core.imports.desk.column_rows import build_column_rows, read_changed_answers, read_changed_columns
from mulin.core.imports.desk.forms import QuestionsForm
from mulin.core.imports.desk.history_views import show_import
from mulin.core.imports.desk.views import get_own_upload_or_404
from mulin.core.imports.lists import (
    check_draft,
    import_draft,
    prepare_import_draft,
    suggest_import_type,
    with_coordinate_system,
)
from mulin.core.imports.models import Import
from mulin.core.imports.plan import ImportPlan, list_unmapped_required_fields
from mulin.core.imports.quantities import list_quantity_columns
from mulin.core.imports.questions import ImportDraft
from mulin.core.imports.registry import IMPORT_TYPES, ImportType
from mulin.core.imports.shape_form import ListShapeForm
from mulin.core.imports.shape_memory import ShapeMemory
from mulin.core.imports.value_descriptions import build_parsed_preview
from mulin.core.places.coordinates import CoordinateSystem
from mulin.core.places.models import Place
from mulin.core.places.queries import list_communities
from mulin.core.places.walking_network import load_walking_map
from mulin.core.records import idempotency
from mulin.core.spreadsheet import BadTable, Sheet, WhichSheet
from mulin.core.spreadsheet.fields import Mapped
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import get_form_status_code, refusal_as_message
from mulin.core.workbench import get_posted_action

MOST_COLUMN_OFFERS = 20
PAGE_SIZE = 100
MAP_EDIT_PERMISSION = "map.edit"
MAP_RADIUS_METRES = 800  # wide enough to show where the other coordinate systems would put the point
MAX_INLINE_ROWS = 500  # longer lists are imported in the background
_UPLOAD_OPTIONS = {"instead", "sheet", "coordinates"}  # `instead` names another type of import
_LONGEST_SHEET_NAME = 120
_CLICK_KEY_LENGTH = 32


@declare_page_access(signed_in=True, post=True)
def preview_upload(request: Request, uuid: UUID) -> HttpResponse:
    """Preview what an uploaded list would do; a POST imports its valid rows."""
    finished_import = Import.objects.filter(upload=uuid, by=request.viewer.ref).first()
    if finished_import is not None:  # a double click, or the browser's back button
        if request.method == "GET":
            return show_import(request, finished_import.uuid)
        return redirect("imports:one", finished_import.uuid)

    upload, kind = get_own_upload_or_404(request, uuid)
    if request.method == "POST" and any(option in request.POST for option in _UPLOAD_OPTIONS):
        return _update_upload_options(request, upload)

    try:
        upload, sheet = _read_upload(request, upload, kind)
    except WhichSheet as error:
        return _choose_worksheets_to_import(request, upload, kind, error.names)

    if kind.points and not upload.coordinates:  # its rows may hold coordinates, of a system that is not chosen yet
        coordinates = detect_coordinate_system(sheet.head) or rejected_rows.find_embedded_coordinate_system(sheet)
        if coordinates:
            upload = replace(upload, coordinates=coordinates)
            kind = with_coordinate_system(kind, coordinates)
            staging.save_upload_metadata(upload)

    return _preview_or_import_worksheet(request, upload, kind, sheet)


def _choose_community_code(upload: staging.StagedUpload, communities: Mapping[str, Place]) -> str:
    """Return the code of the community for the rows that name none, or "" if the user has yet to choose it."""
    if upload.community is None:
        return workbooks.choose_default_community(upload, list(communities))
    return upload.community


def _open_shape_memory(upload: staging.StagedUpload, community: Place | None) -> ShapeMemory:
    return ShapeMemory(upload.data, upload.sheet, community.path if community else "")


def _read_upload(
    request: Request, upload: staging.StagedUpload, kind: ImportType
) -> tuple[staging.StagedUpload, Sheet]:
    """Read an upload; at first, in the shape that is remembered for such a file, which the upload then keeps."""
    read = partial(rejected_rows.read_staged_list, upload, kind.longest)
    if upload.shape or upload.heading_line:
        return upload, read()

    communities = {place.code: place for place in _list_own_communities(request, kind)}
    community = communities.get(_choose_community_code(upload, communities))
    sheet = remembered_choices.read_as_remembered(read, _open_shape_memory(upload, community), community)
    return replace(upload, shape=sheet.outline.shape.to_json()), sheet


def _save_shape(upload: staging.StagedUpload, kind: ImportType, form: ListShapeForm) -> None:
    """Save the form's shape with the upload, or give the form an error if the file cannot be read so."""
    try:
        rejected_rows.read_staged_list(upload, kind.longest, form.shape)
    except BadTable as error:
        form.add_error(None, str(error))
        return

    # An answer about a row goes by its number, which a list that is turned gives to another row.
    is_turned = form.shape.label_column != form.outline.shape.label_column
    answers = {} if is_turned else upload.answers
    staging.save_upload_metadata(replace(upload, shape=form.shape.to_json(), answers=answers))


def _choose_worksheets_to_import(
    request: Request, upload: staging.StagedUpload, kind: ImportType, names: tuple[str, ...]
) -> HttpResponse:
    """Offer the sheets of a workbook, or go on to the next sheet when all are being imported.

    Sheets are imported one at a time, each as an upload of its own. The button "all_sheets" queues their names in
    `upload.waiting` and starts with the first. After that, the button "next_sheet" posts the name to go on with.
    """
    sheet_choices = workbooks.list_sheet_choices(names, by=request.viewer, verb=kind.verb)
    if "all_sheets" in request.POST:
        upload = workbooks.queue_worksheets_for_import(upload, sheet_choices)
        next_sheet = next(iter(upload.waiting), None)
    else:
        next_sheet = request.POST.get("next_sheet")

    if next_sheet in upload.waiting:
        sheet_upload = workbooks.stage_queued_worksheet_as_upload(upload, next_sheet, now=timezone.now())
        return redirect("imports:staged", sheet_upload.uuid)

    barred_names = [choice.name for choice in sheet_choices if not choice.allowed]
    context = {
        "upload": upload,
        "kind": kind,
        "names": names,
        "barred": barred_names,
        "allowed": len(barred_names) < len(names),
    }
    return render(request, "imports/which.html", context)


def _preview_or_import_worksheet(
    request: Request, upload: staging.StagedUpload, kind: ImportType, sheet: Sheet
) -> HttpResponse:
    """Render the parsed list, or store it if the posted form leaves no question open.

    The `draft` is the list with the chosen columns and answers applied. The `plan` says what its rows would change.
    """
    upload, draft = _apply_posted_choices(request, upload, kind, sheet)
    if request.method == "POST" and (response := _change_shape(request, upload, kind, draft)):
        return response
    if request.method == "POST" and _needs_preview_again(request, draft):
        return redirect(request.path)
    if list_unmapped_required_fields(kind.fields, draft.mapped):
        return _render_preview(request, upload, kind, draft, None)

    plan = None
    if request.method == "POST" and not draft.open_questions:
        _save_choices_with_upload(upload, draft)
        if upload.remember:
            _open_shape_memory(upload, draft.community).remember(sheet.outline, timezone.now())
        if len(draft.sheet.lines) > MAX_INLINE_ROWS or kind.partly:
            return _queue_import_job(request, upload, draft)

        plan, stored_import = _store_valid_rows(request, upload, kind, draft)
        if stored_import is not None:
            return redirect("imports:one", stored_import.uuid)

    return _render_preview(request, upload, kind, draft, plan or _build_preview_plan(kind, draft))


def _change_shape(
    request: Request, upload: staging.StagedUpload, kind: ImportType, draft: ImportDraft
) -> HttpResponse | None:
    """Answer a POST that changes the head or the rows; nothing is stored before she has seen the new reading."""
    form = ListShapeForm(request.POST, outline=draft.sheet.outline)
    if form.changes_shape:
        _save_shape(upload, kind, form)
    elif form.is_valid():
        return redirect(request.path) if "heading_line" in request.POST else None

    if form.errors and "heading_line" in request.POST:  # a former field, which the form does not show
        messages.error(request, _("该行不能作为表头，请核对行号。"))
    elif form.errors:
        lacks_columns = list_unmapped_required_fields(kind.fields, draft.mapped)
        plan = None if lacks_columns else _build_preview_plan(kind, draft)
        return _render_preview(request, upload, kind, draft, plan, shape_form=form)
    elif get_posted_action(request) == "store":
        messages.warning(request, _("选项已更改，尚未导入。请核对新的预览后再导入。"))
    return redirect(request.path)


def _render_preview(
    request: Request,
    upload: staging.StagedUpload,
    kind: ImportType,
    draft: ImportDraft,
    plan: ImportPlan | None,
    *,
    shape_form: ListShapeForm | None = None,
) -> HttpResponse:
    """Render the preview; there is no plan while a required field lacks its column."""
    first_point_maps = _build_map_previews(request, draft.sheet, draft.mapped) if kind.points else []
    awaits_coordinate_system = bool(first_point_maps) and not upload.coordinates
    problems = plan.problems if plan else []
    context = {
        "upload": upload,
        "kind": kind,
        "plan": plan,
        "draft": draft,
        "columns": build_column_rows(draft, problems),
        "forget": not upload.remember,
        "missing": list_unmapped_required_fields(kind.fields, draft.mapped),
        "communities": _list_own_communities(request, kind),
        "questions": QuestionsForm(draft),
        "shape_form": shape_form or ListShapeForm(outline=draft.sheet.outline),
        "column_offers": _list_column_offers(request, kind, draft),
        "maps": first_point_maps,
        **_build_preview_context(request, upload, kind, draft.sheet, draft.mapped if plan else {}),
        **_paginate_problems(request, problems),
    }
    if plan:
        context["checked"] = plan.rows  # of a long list, only the first rows may have been checked
        context["readings"] = build_parsed_preview(kind.code, draft, plan)
        context["can_store"] = plan.good and not (draft.open_questions or awaits_coordinate_system)
    return render(request, "imports/staged.html", context, status=get_form_status_code(request))


def _list_column_offers(request: Request, kind: ImportType, draft: ImportDraft) -> list[tuple[str, str]]:
    """Return the heading and URL of each unread column for which the import type offers a link."""
    offers = []
    for heading in draft.unread_columns[:MOST_COLUMN_OFFERS]:
        url = kind.offer_column(heading, request.viewer, request.path)
        if url:
            offers.append((heading, url))
    return offers


def _save_choices_with_upload(upload: staging.StagedUpload, draft: ImportDraft) -> None:
    """Save with the upload what its background job and its file of rejected rows need later.

    The job reads `answers` from here, because they may quote cells and a job's own arguments may hold no free text.
    The file of rejected rows carries `choices` (the columns and answers), so that it is read the same way when it is
    uploaded again. `quantities` tells that file which columns hold amounts, such as money or areas.
    """
    choices = rejected_rows.collect_choices_for_rejects_file(draft, upload.coordinates)
    quantities = [column for _code, column, _measure in list_quantity_columns(draft)]
    answers = draft.answers | draft.list_column_choices()
    staging.save_upload_metadata(replace(upload, answers=answers, choices=choices, quantities=quantities))


def _update_upload_options(request: Request, upload: staging.StagedUpload) -> HttpResponse:
    """Save the posted sheet, coordinate system or import type with the upload."""
    kind = IMPORT_TYPES.get(request.POST.get("instead", upload.kind))
    if kind is not None and request.viewer.can_somewhere(kind.verb):
        sheet = request.POST.get("sheet", upload.sheet)[:_LONGEST_SHEET_NAME]
        posted_system = request.POST.get("coordinates", "")
        coordinates = posted_system if posted_system in CoordinateSystem else upload.coordinates
        is_same_list = kind.code == upload.kind and sheet == upload.sheet
        answers = upload.answers if is_same_list else {}
        if sheet != upload.sheet:
            upload = replace(upload, shape="", heading_line=0)
        upload = replace(upload, kind=kind.code, sheet=sheet, coordinates=coordinates, answers=answers)
        staging.save_upload_metadata(upload)

    return redirect("imports:staged", upload.uuid)


def _list_own_communities(request: Request, kind: ImportType) -> list[Place]:
    return list(list_communities().filter(request.viewer.build_scope_filter(kind.verb, "path")))


def _read_field_columns(sent: Mapping[str, Any], kind: ImportType, sheet: Sheet) -> Mapped | None:
    """Return the columns of a request that names them by field, as in name=0&door=1, or None if it does not."""
    numbers = {field.code: sent[field.code] for field in kind.fields if field.code in sent}
    columns = {str(column): column for column in range(len(sheet.head)) if [*numbers.values()].count(str(column)) == 1}
    return {code: columns[number] for code, number in numbers.items() if number in columns} if numbers else None


def _apply_posted_choices(
    request: Request, upload: staging.StagedUpload, kind: ImportType, sheet: Sheet
) -> tuple[staging.StagedUpload, ImportDraft]:
    """Run the import's steps with the choices so far and the posted ones, which are saved with the upload."""
    sent = request.POST or request.GET
    communities = {place.code: place for place in _list_own_communities(request, kind)}
    code = _choose_community_code(upload, communities)

    def prepare_draft(community_code: str, answers: dict[str, str]) -> ImportDraft:
        community = communities.get(community_code)
        mapped = _read_field_columns(sent, kind, sheet)
        remembered = remembered_choices.RememberedChoices(kind, sheet.head, request.viewer, community)
        return prepare_import_draft(
            kind,
            sheet,
            mapped,
            by=request.viewer,
            community=community,
            given=answers,
            remembered=remembered,
            is_shown=True,
        )

    chosen_code = sent.get("whose", code)
    if request.method != "POST":
        return upload, prepare_draft(chosen_code, upload.answers)

    # Only what differs from the page as it was shown is a choice; the other columns may follow from it.
    draft = prepare_draft(code, upload.answers)
    answers = read_changed_columns(sent, draft, upload.answers) | read_changed_answers(sent, draft)
    if (chosen_code, answers) != (code, upload.answers):
        draft = prepare_draft(chosen_code, answers)

    remember = "remember" in sent or "shown" not in sent
    upload = replace(
        upload, answers=answers, community=draft.community.code if draft.community else "", remember=remember
    )
    staging.save_upload_metadata(upload)
    return upload, draft


def _needs_preview_again(request: Request, draft: ImportDraft) -> bool:
    """Return whether a POST leads back to the preview instead of storing the list.

    The page has two buttons. "check" asks for a new preview, and "store" goes ahead only if the user has seen and
    confirmed what would be stored. A POST that names neither button goes ahead without these tests.
    """
    button = get_posted_action(request)
    if button != "store":
        return button == "check"

    # A question that nobody has answered falls back to its default answer, which the user must first confirm.
    if any(asked.awaits_choice for asked in draft.asked_questions.values()):
        messages.warning(request, _("还有问题待确认，尚未导入。"))
        return True
    if request.POST.get("shown") != draft.fingerprint:
        messages.warning(request, _("选项已更改，尚未导入。请核对新的预览后再导入。"))
        return True
    return False


def _build_preview_plan(kind: ImportType, draft: ImportDraft) -> ImportPlan:
    """Validate a list for the preview; only the first rows of a long one, unless it has quantities to total."""
    return check_draft(kind, draft, timezone.now(), None if kind.previews_all_rows else MAX_INLINE_ROWS)


def _build_preview_context(
    request: Request, upload: staging.StagedUpload, kind: ImportType, sheet: Sheet, mapped: Mapped
) -> dict[str, Any]:
    better_kind = suggest_import_type(kind, sheet.head)
    if better_kind and not request.viewer.can_somewhere(better_kind.verb):
        better_kind = None

    workbook = None
    if upload.digest:
        workbook = workbooks.find_unfinished_workbook(upload.digest, by=request.viewer, now=timezone.now())

    return {
        "rows": len(sheet.lines),
        "change_columns": [_("涉及记录"), _("项目"), _("原内容"), _("更新为"), _("行号")],
        "tree_columns": [_("楼栋或组"), _("单元"), _("门牌数"), _("名单行数")],
        "told": [*sheet.told, *kind.remarks(sheet, mapped)],  # notes on how the list was read
        "key": secrets.token_hex(16),
        "earlier": history.find_previous_import(upload.data, kind.code, upload.sheet),
        "workbook": workbook,
        "other": better_kind,
    }


def _build_map_previews(request: Request, sheet: Sheet, mapped: Mapped) -> list[tuple[CoordinateSystem, str]]:
    """Link to a map of the list's first point under each coordinate system, if a base map is available."""
    points = locate_point_per_coordinate_system(sheet, mapped)
    has_map = request.viewer.can_somewhere(MAP_EDIT_PERMISSION) and load_walking_map(timezone.now()) is not None
    if not has_map:
        return [(source, "") for source in points]

    previews = []
    for source, point in points.items():
        query = urlencode({"at": point, "half": MAP_RADIUS_METRES, "points": point})
        previews.append((source, f"{reverse('nearby:map')}?{query}"))
    return previews


def _paginate_problems(request: Request, problems: list[Any]) -> dict[str, Any]:
    page = Paginator(problems, PAGE_SIZE).get_page(request.GET.get("page"))
    return {"problems": problems, "left_out": len({problem.line for problem in problems}), "page": page}


def _store_valid_rows(
    request: Request, upload: staging.StagedUpload, kind: ImportType, draft: ImportDraft
) -> tuple[ImportPlan | None, Import | None]:
    """Revalidate and store the valid rows exactly once, and return the plan and the import.

    A repeated submission gives no plan, a list without a valid row gives no import, and a refusal gives neither.
    """
    now = timezone.now()
    token = f"import:{upload.uuid}"
    with refusal_as_message(request):
        with transaction.atomic():
            earlier_uuid = idempotency.claim_form_token(token, now=now)
            if earlier_uuid is not None:
                return None, Import.objects.get(uuid=earlier_uuid)

            source = record_upload(upload, draft, now)
            plan = import_draft(kind, draft, now=now, leave_out=True, source=source)
            refused_lines = {problem.line for problem in plan.problems}
            if len(refused_lines) == plan.rows:
                # No row is valid: roll back the `Import` row and the claimed token, so that the user can try again.
                transaction.set_rollback(True)
                return plan, None

            history.mark_import_done(source)
            idempotency.store_form_token_result(token, str(source.uuid))

        if plan.problems:
            staging.save_upload_problems(upload.uuid, plan.problems)
        else:
            staging.delete_staged_upload(upload.uuid)

        return plan, source

    return None, None  # reached only after a refusal


def _queue_import_job(request: Request, upload: staging.StagedUpload, draft: ImportDraft) -> HttpResponse:
    """Queue a long list for import in the background; a double submission creates only one job."""
    now = timezone.now()
    community = draft.community
    posted_key = request.POST.get("key", "")[:_CLICK_KEY_LENGTH]
    click_key = "".join(character for character in posted_key if character.isascii() and character.isalnum())
    with transaction.atomic():
        job = jobs.enqueue_job(
            IMPORT_JOB,
            by=request.viewer,
            now=now,
            key=f"{IMPORT_JOB}:{upload.uuid}:{click_key}",
            facts={
                "upload": upload.uuid,
                "list": upload.kind,
                "rows": len(draft.sheet.lines),
                "whose": community.path if community else "",
            },
        )

    return redirect("jobs:progress", job.uuid)
