"""The preview of an uploaded list before anything is stored: parsed values, changes and open questions."""

from __future__ import annotations

import secrets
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
from mulin.core.imports.background import IMPORT_JOB
from mulin.core.imports.coordinates import detect_coordinate_system, locate_point_per_coordinate_system
from mulin.core.imports.desk.forms import ColumnMappingForm, QuestionsForm
from mulin.core.imports.desk.history_views import show_import
from mulin.core.imports.desk.views import get_own_upload_or_404
from mulin.core.imports.lists import import_list, prepare_import_draft, suggest_import_type, with_coordinate_system
from mulin.core.imports.models import Import
from mulin.core.imports.plan import ImportPlan
from mulin.core.imports.quantities import list_quantity_columns
from mulin.core.imports.questions import AnswerOrigin, ImportDraft
from mulin.core.imports.registry import IMPORT_TYPES, ImportType
from mulin.core.imports.value_descriptions import build_parsed_preview
from mulin.core.places.coordinates import CoordinateSystem
from mulin.core.places.queries import list_communities
from mulin.core.places.walking_network import load_walking_map
from mulin.core.records import idempotency
from mulin.core.spreadsheet import Sheet, WhichSheet, read_spreadsheet
from mulin.core.spreadsheet.fields import Mapped, find_ambiguous_fields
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
        uploaded_sheet = read_spreadsheet(upload.data, sheet=upload.sheet, longest=kind.longest)
        sheet = rejected_rows.strip_error_column_and_example_rows(uploaded_sheet)
    except WhichSheet as error:
        return _choose_worksheets_to_import(request, upload, kind, error.names)

    if kind.points and not upload.coordinates:  # its rows may hold coordinates, of a system that is not chosen yet
        coordinates = detect_coordinate_system(sheet.head) or rejected_rows.find_embedded_coordinate_system(sheet)
        if coordinates:
            upload = replace(upload, coordinates=coordinates)
            kind = with_coordinate_system(kind, coordinates)
            staging.save_upload_metadata(upload)

    return _preview_or_import_worksheet(request, upload, kind, sheet)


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
    # The columns and answers that were chosen for the last list with these headings. A corrected file of rejected
    # rows carries the columns that were chosen for its original list, and those win.
    last_choices = remembered_choices.load_remembered_choices(kind.code, sheet.head, request.viewer)
    last_choices = last_choices.with_returned_columns(sheet)
    form = _build_mapping_form(request, upload, kind, sheet, last_choices)
    show_preview = partial(_render_preview, request, upload, kind, sheet, form=form, last_choices=last_choices)
    if not form.is_valid():
        return show_preview(draft=None, plan=None)

    draft = _apply_posted_answers(request, upload, sheet, form, last_choices)
    if request.method == "POST":
        if _needs_preview_again(request, draft):
            return redirect(f"{request.path}?{urlencode(form.as_query())}")
        if not draft.open_questions:
            return _import_confirmed_list(
                request, upload, kind, sheet, form=form, last_choices=last_choices, draft=draft
            )

    return show_preview(draft=draft, plan=_build_preview_plan(kind, draft))


def _import_confirmed_list(
    request: Request,
    upload: staging.StagedUpload,
    kind: ImportType,
    sheet: Sheet,
    *,
    form: ColumnMappingForm,
    last_choices: remembered_choices.RememberedChoices,
    draft: ImportDraft,
) -> HttpResponse:
    """Store the list's valid rows, at once or in a job. Both remember the columns and answers for the next list."""
    _save_choices_with_upload(upload, sheet, draft)

    type_always_needs_job = kind.partly
    if len(draft.sheet.lines) > MAX_INLINE_ROWS or type_always_needs_job:
        return _queue_import_job(request, upload, form, draft)

    choices_for_next_list = last_choices.with_latest_choices(sheet.head, form.get_column_mapping(), draft)
    plan, stored_import = _store_valid_rows(request, upload, kind, draft, choices_for_next_list)
    if stored_import is not None:
        return redirect("imports:one", stored_import.uuid)

    # Nothing was stored. Either no row was valid, and the plan says why, or the import was refused without a plan.
    if plan is None:
        plan = _build_preview_plan(kind, draft)
    return _render_preview(request, upload, kind, sheet, form=form, last_choices=last_choices, draft=draft, plan=plan)


def _render_preview(
    request: Request,
    upload: staging.StagedUpload,
    kind: ImportType,
    sheet: Sheet,
    *,
    form: ColumnMappingForm,
    last_choices: remembered_choices.RememberedChoices,
    draft: ImportDraft | None,
    plan: ImportPlan | None,
) -> HttpResponse:
    """Render the preview; `draft` and `plan` are None while the form's choice of columns is invalid."""
    shown_sheet = draft.sheet if draft else sheet
    mapped = draft.mapped if draft else {}
    sheet_context = _build_preview_context(request, upload, kind, shown_sheet, mapped)
    first_point_maps = _build_map_previews(request, shown_sheet, mapped) if kind.points else []

    has_reviewed_columns = form.chosen
    ambiguous_fields = [] if has_reviewed_columns else _list_fields_with_ambiguous_columns(kind, sheet, last_choices)
    # An earlier import of this upload may have saved the problems of the rows that it left out.
    problems = plan.problems if plan else staging.load_upload_problems(upload.uuid)
    context = {
        "upload": upload,
        "kind": kind,
        "form": form,
        "plan": plan,
        "draft": draft,
        "doubts": ambiguous_fields,
        "remembered": not has_reviewed_columns and bool(last_choices.columns),
        "maps": first_point_maps,
        **sheet_context,
        **_paginate_problems(request, problems),
    }

    if draft and plan:
        context |= _build_plan_context(request, kind, draft, plan)
        # While several columns could hold one field, the page asks for the columns first. It then shows neither the
        # questions nor the button that stores the list.
        if not ambiguous_fields:
            awaits_coordinate_system = bool(first_point_maps) and not upload.coordinates
            valid_row_count = plan.good
            context["asks"] = bool(draft.asked_questions)  # whether the page shows questions, answered or not
            context["can_store"] = valid_row_count and not (draft.open_questions or awaits_coordinate_system)
    return render(request, "imports/staged.html", context, status=get_form_status_code(request))


def _build_plan_context(request: Request, kind: ImportType, draft: ImportDraft, plan: ImportPlan) -> dict[str, Any]:
    """Return the part of the preview that can be shown only once the columns are chosen."""
    filled_headings = {name for column, name in enumerate(draft.sheet.head) if not draft.is_column_empty(column)}
    return {
        "questions": QuestionsForm(draft),
        "unused": [name for name in draft.unread_columns if name in filled_headings],
        "empty_columns": [name for name in draft.unread_columns if name not in filled_headings],
        "checked": plan.rows,  # of a long list, only the first rows may have been checked
        "column_offers": _list_column_offers(request, kind, draft),
        "readings": build_parsed_preview(kind.code, draft, plan),  # how the cells were understood
    }


def _list_column_offers(request: Request, kind: ImportType, draft: ImportDraft) -> list[tuple[str, str]]:
    """Return the heading and URL of each unread column for which the import type offers a link."""
    offers = []
    for heading in draft.unread_columns[:MOST_COLUMN_OFFERS]:
        url = kind.offer_column(heading, request.viewer, request.path)
        if url:
            offers.append((heading, url))
    return offers


def _save_choices_with_upload(upload: staging.StagedUpload, sheet: Sheet, draft: ImportDraft) -> None:
    """Save with the upload what its background job and its file of rejected rows need later.

    The job reads `answers` from here, because they may quote cells and a job's own arguments may hold no free text.
    The file of rejected rows carries `choices` (the columns and answers), so that it is read the same way when it is
    uploaded again. `quantities` tells that file which columns hold amounts, such as money or areas.
    """
    choices = rejected_rows.collect_choices_for_rejects_file(sheet.head, draft, upload.coordinates)
    quantities = [column for _code, column, _measure in list_quantity_columns(draft)]
    staging.save_upload_metadata(replace(upload, answers=draft.answers, choices=choices, quantities=quantities))


def _update_upload_options(request: Request, upload: staging.StagedUpload) -> HttpResponse:
    """Save the posted sheet, coordinate system or import type with the upload, and redirect to the preview."""
    kind = IMPORT_TYPES.get(request.POST.get("instead", upload.kind))
    if kind is not None and request.viewer.can_somewhere(kind.verb):
        sheet = request.POST.get("sheet", upload.sheet)[:_LONGEST_SHEET_NAME]
        posted_system = request.POST.get("coordinates", "")
        coordinates = posted_system if posted_system in CoordinateSystem else upload.coordinates
        is_same_list = kind.code == upload.kind and sheet == upload.sheet
        answers = upload.answers if is_same_list else {}
        staging.save_upload_metadata(
            replace(upload, kind=kind.code, sheet=sheet, coordinates=coordinates, answers=answers)
        )

    return redirect("imports:staged", upload.uuid)


def _apply_posted_answers(
    request: Request,
    upload: staging.StagedUpload,
    sheet: Sheet,
    form: ColumnMappingForm,
    last_choices: remembered_choices.RememberedChoices,
) -> ImportDraft:
    """Run the import's questions with the posted answers, saving these with the upload."""
    prepare_draft = partial(
        prepare_import_draft,
        IMPORT_TYPES[upload.kind],
        sheet,
        form.get_column_mapping(),
        by=request.viewer,
        community=form.get_default_community(),
        remembered=last_choices.answers,
    )
    answers = upload.answers
    draft = prepare_draft(given=answers)

    while True:  # an answer may bring up another question, which the same form may answer
        posted_answers = {}
        for asked_question in draft.asked_questions.values():
            question = asked_question.question
            choice = question.find_choice(request.POST.get(question.field_name, ""))
            if choice:
                posted_answers[question.key] = choice
        has_new_answer = any(answers.get(key) != choice for key, choice in posted_answers.items())
        if not has_new_answer:
            return draft

        answers = answers | posted_answers
        staging.save_upload_metadata(replace(upload, answers=answers))
        draft = prepare_draft(given=answers)


def _needs_preview_again(request: Request, draft: ImportDraft) -> bool:
    """Return whether a POST leads back to the preview instead of storing the list.

    The page has two buttons. "check" asks for a new preview, and "store" goes ahead only if the user has seen and
    confirmed what would be stored. A POST that names neither button goes ahead without these tests.
    """
    button = get_posted_action(request)
    if button != "store":
        return button == "check"

    # A question that nobody has answered falls back to its default answer, which the user must first confirm.
    if any(question.origin is AnswerOrigin.DEFAULT for question in draft.asked_questions.values()):
        messages.warning(request, _("还有问题待确认，尚未导入。"))
        return True
    if request.POST.get("shown") != draft.fingerprint:
        messages.warning(request, _("选项已更改，尚未导入。请核对新的预览后再导入。"))
        return True
    return False


def _build_mapping_form(
    request: Request,
    upload: staging.StagedUpload,
    kind: ImportType,
    sheet: Sheet,
    last_choices: remembered_choices.RememberedChoices,
) -> ColumnMappingForm:
    communities = list_communities().filter(request.viewer.build_scope_filter(kind.verb, "path"))

    form_data: Any
    if request.method == "POST":
        form_data = request.POST
    elif request.GET.get("mapped"):
        form_data = request.GET
    else:
        columns = last_choices.choose_columns(kind.fields, sheet.head)
        form_data = ColumnMappingForm.build_form_data(kind.fields, columns)
        community_codes = list(communities.values_list("code", flat=True))
        form_data["whose"] = workbooks.choose_default_community(upload, community_codes)

    return ColumnMappingForm(form_data, import_fields=kind.fields, head=sheet.head, communities=communities)


def _build_preview_plan(kind: ImportType, draft: ImportDraft) -> ImportPlan:
    """Validate a list for the preview; only the first rows of a long one, unless it has quantities to total."""
    importer = kind.make(by=draft.by, now=timezone.now(), community=draft.community)
    sheet = draft.sheet if kind.previews_all_rows else draft.sheet.slice_rows(0, MAX_INLINE_ROWS)
    return importer.check(sheet, draft.mapped)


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


def _list_fields_with_ambiguous_columns(
    kind: ImportType, sheet: Sheet, last_choices: remembered_choices.RememberedChoices
) -> list[tuple[Any, tuple[str, ...]]]:
    """List the fields that several columns could hold and that no remembered choice settles."""
    labels = {field.code: field.label for field in kind.fields}
    return [
        (labels[code], names)
        for code, names in find_ambiguous_fields(kind.fields, sheet.head).items()
        if code not in last_choices.columns
    ]


def _paginate_problems(request: Request, problems: list[Any]) -> dict[str, Any]:
    page = Paginator(problems, PAGE_SIZE).get_page(request.GET.get("page"))
    return {"problems": problems, "left_out": len({problem.line for problem in problems}), "page": page}


def _store_valid_rows(
    request: Request,
    upload: staging.StagedUpload,
    kind: ImportType,
    draft: ImportDraft,
    choices: remembered_choices.RememberedChoices,
) -> tuple[ImportPlan | None, Import | None]:
    """Revalidate and store the valid rows exactly once, and return the plan and the import.

    A repeated submission gives no plan, a list without a valid row gives no import, and a refusal gives neither.
    """
    by = request.viewer
    now = timezone.now()
    token = f"import:{upload.uuid}"
    with refusal_as_message(request):
        with transaction.atomic():
            earlier_uuid = idempotency.claim_form_token(token, now=now)
            if earlier_uuid is not None:
                return None, Import.objects.get(uuid=earlier_uuid)

            source = history.create_import_record(
                kind=kind.code,
                name=upload.name,
                sheet=upload.sheet,
                data=upload.data,
                upload=UUID(upload.uuid),
                by=by,
                now=now,
                memory=choices,
            )
            plan = import_list(
                kind,
                draft.sheet,
                draft.mapped,
                by=by,
                now=now,
                community=draft.community,
                leave_out=True,
                source=source,
            )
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


def _queue_import_job(
    request: Request, upload: staging.StagedUpload, form: ColumnMappingForm, draft: ImportDraft
) -> HttpResponse:
    """Queue a long list for import in the background; a double submission creates only one job."""
    now = timezone.now()
    community = form.get_default_community()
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
                "columns": form.get_column_mapping(),
                "whose": community.path if community else "",
            },
        )

    return redirect("jobs:progress", job.uuid)
