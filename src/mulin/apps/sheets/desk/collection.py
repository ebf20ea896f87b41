"""Staff pages for form collections: the office's list and detail page, and a community's task page."""

from __future__ import annotations

from functools import partial
from typing import Any
from uuid import UUID

from django.db.models import Count, Q
from django.http import HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.sheets import encryption
from mulin.apps.sheets.actions import collections, submissions, uploads
from mulin.apps.sheets.desk.fill import serve_filled_file
from mulin.apps.sheets.desk.lists import list_form_tabs
from mulin.apps.sheets.forms.fills import DeadlineForm, FileForm, FileRecipientForm, ReturnAnswerForm
from mulin.apps.sheets.models import Answer, Collection
from mulin.apps.sheets.policies import COLLECT_PERMISSION
from mulin.apps.sheets.queries.files import build_file_download
from mulin.apps.sheets.queries.form_loading import FILL_PERMISSION
from mulin.apps.sheets.queries.submissions import SubmissionGaps, open_collected_form
from mulin.apps.sheets.rules.setup import FormSetup, RowMode
from mulin.core import gate
from mulin.core.access.actor_names import get_public_actor_names
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.parsing import parse_uuid
from mulin.core.places.queries import find_subdistrict
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, Cell, Column, Link, Listing, Record, build_due_cell, serve_list, serve_record
from mulin.engines.workbook import Filled


def _build_deadline_cell(collection: Collection, *, done: bool = False) -> Cell:
    is_over = done or collection.closed_at is not None
    return Cell(collection.due_on) if is_over else build_due_cell(collection.due_on, to_local_date(timezone.now()))


def _build_submission_state_cell(answer: Answer) -> Cell:
    if answer.fill_id:
        return Cell(_("已报送"), style="tag")
    if answer.collection.closed_at:
        return Cell(_("未报送"), style="tag")
    return Cell(_("已退回") if answer.returned_for else _("待报送"), style="tag tag--gold")


def _build_office_form_collections_table(viewer: Viewer) -> tuple[Any, list[Column]]:
    counts = {"asked": Count("answers"), "answered": Count("answers", filter=Q(answers__fill__isnull=False))}
    form_collections = Collection.objects.defer("blank").annotate(**counts).order_by("-sent_at", "-pk")
    columns = [
        Column(
            gettext_lazy("表格"),
            lambda collection: Cell(collection.title, href=reverse("sheets:collection", args=[collection.uuid])),
        ),
        Column(gettext_lazy("已报送"), lambda collection: f"{collection.answered} / {collection.asked}", numeric=True),
        Column(
            gettext_lazy("截止日期"),
            lambda collection: _build_deadline_cell(collection, done=collection.answered == collection.asked),
            sort="due_on",
        ),
        Column(gettext_lazy("状态"), lambda collection: _("已结束") if collection.closed_at else _("收表中")),
    ]
    return gate.filter_visible(form_collections, viewer, "list"), columns


def _build_community_requested_forms_table(viewer: Viewer) -> tuple[Any, list[Column]]:
    answers = Answer.objects.select_related("collection", "place").defer("collection__blank")
    columns = [
        Column(
            gettext_lazy("表格"),
            lambda answer: Cell(answer.collection.title, href=reverse("sheets:answer", args=[answer.uuid])),
        ),
        Column(gettext_lazy("社区"), "place__title"),
        Column(
            gettext_lazy("截止日期"), lambda answer: _build_deadline_cell(answer.collection, done=bool(answer.fill_id))
        ),
        Column(gettext_lazy("状态"), _build_submission_state_cell),
    ]
    return gate.filter_visible(answers.order_by("-collection__sent_at", "pk"), viewer, "list"), columns


@declare_page_access(verb=FILL_PERMISSION)
def list_form_collections(request: Request) -> HttpResponse:
    """List the form collections that the office runs, or those a community must answer."""
    viewer = request.viewer
    is_office = viewer.can_somewhere(COLLECT_PERMISSION)
    if is_office:
        rows, columns = _build_office_form_collections_table(viewer)
    else:
        rows, columns = _build_community_requested_forms_table(viewer)

    listing = Listing(
        title=gettext_lazy("填表"),
        rows=rows,
        columns=columns,
        views=list_form_tabs(viewer),
        links=[Link(_("上传表格"), reverse("sheets:forms", query={"do": "upload"}), "upload")],
        export=None,
        empty=_("暂无下发的表格。上传空白表并核对后，选择“下发给社区”。") if is_office else _("暂无街道下发的表格。"),
    )
    return serve_list(request, listing)


def _build_community_submission_rows(collection: Collection, viewer: Viewer) -> list[dict[str, Any]]:
    all_answers = (
        collection.answers.select_related("place", "fill")
        .defer("fill__file", "fill__submitted_rows")
        .order_by("place__kind", "place_path")
    )
    answers = list(gate.filter_visible(all_answers, viewer, "list"))
    actor_names = get_public_actor_names(answer.fill.made_by for answer in answers if answer.fill)
    return [
        {
            "answer": answer,
            "state": _build_submission_state_cell(answer),
            "by": actor_names.get(answer.fill.made_by, "") if answer.fill else "",
            "gaps": SubmissionGaps.from_json(answer.fill.gaps if answer.fill else ""),
        }
        for answer in answers
    ]


@declare_page_access(verb=COLLECT_PERMISSION, post=True)
def show_form_collection(request: Request, uuid: UUID) -> HttpResponse:
    """Show which communities have answered a form collection, and serve the merged file."""
    viewer = request.viewer
    now = timezone.now()
    collection = gate.get_visible_or_404(Collection.objects.all(), viewer, "read", uuid=uuid)
    answer_rows = _build_community_submission_rows(collection, viewer)
    setup = FormSetup.from_json(collection.setup)
    waiting_names = [answer_row["answer"].place.title for answer_row in answer_rows if not answer_row["answer"].fill_id]
    has_submissions = len(waiting_names) < len(answer_rows)
    is_open = collection.closed_at is None

    def get_chosen_answer() -> Answer:
        answer_uuid = parse_uuid(request.GET.get("row", ""))
        return gate.get_visible_or_404(collection.answers.all(), viewer, "read", uuid=answer_uuid)

    def download_merged_file(form: FileRecipientForm, only: Answer | None = None) -> HttpResponse:
        download, people = submissions.merge_submitted_community_forms(
            collection=collection,
            recipient=form.cleaned_data.get("recipient", ""),
            purpose=form.cleaned_data.get("purpose", ""),
            by=viewer,
            now=now,
            only=only,
            in_old_format=form.cleaned_data.get("old_format", False),
        )
        return serve_filled_file(download, people)

    def return_answer_to_community(form: ReturnAnswerForm) -> None:
        reason = form.cleaned_data["reason"]
        submissions.return_submitted_form_to_community(answer=get_chosen_answer(), reason=reason, by=viewer)

    names_people = setup.mode != RowMode.COUNTS
    initial = {"recipient": setup.recipient, "purpose": setup.purpose or collection.title}
    subdistrict = find_subdistrict()
    office_initial = {"recipient": subdistrict.name if subdistrict else "", "purpose": collection.title}

    join_note = ""
    if waiting_names:
        join_note += _("以下社区尚未报送，未计入汇总表：%(names)s。") % {"names": _("、").join(waiting_names)}
    if names_people:
        join_note += _("已上传表格的社区按上传内容汇总，其余社区按当前居民档案汇总。")

    actions = {
        "join": Action(
            _("下载汇总表"),
            download_merged_file,
            partial(FileRecipientForm, initial=initial, names_people=names_people, old_format=setup.old_format),
            offered=has_submissions,
            success="",
            note=join_note,
            icon="download",
        ),
        "one": Action(
            _("下载该社区的报表"),
            lambda form: download_merged_file(form, get_chosen_answer()),
            partial(FileRecipientForm, initial=office_initial, names_people=names_people),
            offered=has_submissions,
            in_menu=False,
            success="",
        ),
        "deadline": Action(
            _("修改截止日期") if is_open else _("重新收表"),
            lambda form: collections.set_form_collection_deadline(
                collection=collection, by=viewer, now=now, **form.cleaned_data
            ),
            partial(DeadlineForm, initial={"due_on": collection.due_on}),
            icon="calendar-days",
            edits=True,
        ),
        "close": Action(
            _("结束收表"),
            lambda _form: collections.close_form_collection(collection=collection, by=viewer, now=now),
            offered=is_open,
            note=_("结束后各社区不能再报送，相关待办随之关闭。汇总表仍可下载。"),
            icon="check",
        ),
        "return": Action(
            _("退回修改"),
            return_answer_to_community,
            ReturnAnswerForm,
            guard=partial(collections.require_collection_open, collection),
            in_menu=False,
            success=_("已退回。"),
        ),
    }

    context = {
        "collection": collection,
        "answers": answer_rows,
        "due": _build_deadline_cell(collection, done=not waiting_names),
    }
    record = Record(
        title=collection.title,
        url=request.path,
        parent=Link(_("街道下发"), reverse("sheets:collections")),
        template="sheets/collection.html",
        facts="sheets/collection_facts.html",
        context=lambda: {**context, "answered": len(answer_rows) - len(waiting_names)},
    )
    return serve_record(request, record, actions, next_step="join")


@declare_page_access(verb=FILL_PERMISSION, post=True)
def show_form_requested_from_community(request: Request, uuid: UUID) -> HttpResponse:
    """Show a community the form it must submit, with the action that starts filling it in."""
    viewer = request.viewer
    answer = gate.get_visible_or_404(
        Answer.objects.select_related("collection", "place", "fill"), viewer, "read", uuid=uuid
    )
    collection = answer.collection

    def start_filling(_form: object) -> str:
        fill = collections.start_filling_requested_form(answer=answer, by=viewer, now=timezone.now())
        return reverse("sheets:fill", args=[fill.uuid])

    def upload_completed_file(form: FileForm) -> HttpResponse:
        file = form.cleaned_data["file"]
        secret = encryption.get_browser_secret(request)
        upload = uploads.Upload(file.name, file.read(), secret)
        fill = uploads.start_completed_form_fill(answer=answer, upload=upload, by=viewer, now=timezone.now())
        return encryption.set_secret_cookie(redirect("sheets:fill", fill.uuid), secret)

    def download_blank_form(_form: object) -> HttpResponse:
        blank = open_collected_form(collection, viewer, timezone.now())
        download = build_file_download(blank, Filled([blank.data]), collection.file_name)
        return serve_filled_file(download, people=[])

    context = {"answer": answer, "collection": collection, "state": _build_submission_state_cell(answer)}
    context["gaps"] = SubmissionGaps.from_json(answer.fill.gaps if answer.fill else "")
    record = Record(
        title=collection.title,
        url=request.path,
        parent=Link(_("街道下发"), reverse("sheets:collections")),
        template="sheets/answer.html",
        facts="sheets/collection_facts.html",
        context=lambda: {**context, "due": _build_deadline_cell(collection, done=bool(answer.fill_id))},
    )
    require_open = partial(collections.require_collection_open, collection)
    actions = {
        "start": Action(_("开始填报"), start_filling, guard=require_open, success="", in_menu=False),
        "upload": Action(
            _("上传填好的表"),
            upload_completed_file,
            FileForm,
            guard=require_open,
            note=_("核对后再报送。空白单元格将从居民档案补全，已填内容不变。"),
            success="",
            icon="upload",
            frequent=True,
        ),
        "blank": Action(_("下载空白表"), download_blank_form, success="", icon="download"),
    }
    return serve_record(request, record, actions)
