"""Staff pages that record and answer residents' requests for a copy, correction or erasure of their data."""

from __future__ import annotations

import json
from datetime import date, datetime, timedelta
from functools import partial
from typing import Any, cast
from uuid import UUID

from django.contrib import messages
from django.http import Http404, HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, gettext_noop, pgettext
from django.views.decorators.cache import never_cache

from mulin.core import gate
from mulin.core.access import data_request_documents, paper
from mulin.core.access.actor_names import get_public_actor_names
from mulin.core.access.profile import get_data_request_labels
from mulin.core.access.table import build_data_request_export_rows
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import Disclosure, iter_column_uuids, render_printout
from mulin.core.gate import Viewer
from mulin.core.people import actions, personal_data, queries
from mulin.core.people.actions.data_requests import Correction
from mulin.core.people.actions.delegations import RIGHTS
from mulin.core.people.forms import CorrectionRequestForm, DataRequestForm, ErasureConfirmationForm, RequestRefusalForm
from mulin.core.people.list_desk import list_more_resident_views, list_resident_tabs
from mulin.core.people.models import REQUEST_STATUS, DataRequest, Person
from mulin.core.people.record_desk import build_person_action_page_header, get_person_or_404
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import (
    Action,
    Cell,
    ChoiceFilter,
    Column,
    DateFilter,
    Export,
    Link,
    Listing,
    Record,
    SearchFilter,
    TimelineItem,
    build_due_cell,
    serve_action,
    serve_list,
    serve_record,
)

ROWS = 25
PRINT_WINDOW = timedelta(hours=2)  # so long the worker who handed out a copy may print it
Kind = DataRequest.Kind
State = DataRequest.State


def _build_data_request_status_cell(row: DataRequest) -> Cell:
    return Cell(row.status, style="tag tag--gold" if row.state == State.OPEN else "tag")


def _build_data_request_due_cell(row: DataRequest, today: date) -> Cell:
    return build_due_cell(row.due_on, today) if row.state == State.OPEN else Cell(row.due_on, style="soft")


@declare_page_access(verb="people.edit")
def show_data_request_list(request: Request) -> HttpResponse:
    """List the data subject requests, open ones first."""
    today = to_local_date(timezone.now())
    listing = Listing(
        title=gettext_lazy("资料申请"),
        subtitle=_("新申请请在居民档案的“更多操作”中登记"),
        rows=queries.list_data_requests(request.viewer),
        views=list_resident_tabs(request.viewer),
        more_views=list_more_resident_views(request.viewer),
        filters=[
            SearchFilter(_("姓名或编号"), ["person__name", "thread__number"]),
            ChoiceFilter("state", _("状态"), REQUEST_STATUS.items()),
            ChoiceFilter("kind", _("类别"), Kind.choices),
            DateFilter(_("申请日期"), "asked_at__date"),
        ],
        columns=[
            Column(
                _("居民"),
                lambda row: Cell(
                    row.person.name if row.person else _("已删除"),
                    href=reverse("access:request", args=[row.uuid]),
                    note=row.thread.number,
                ),
            ),
            Column(_("类别"), lambda row: row.get_kind_display(), sort="kind"),
            Column(_("状态"), _build_data_request_status_cell, sort="state"),
            Column(_("申请日期"), lambda row: to_local_date(row.asked_at), sort="asked_at"),
            Column(_("答复时限"), lambda row: _build_data_request_due_cell(row, today), sort="due_on"),
        ],
        export=Export(
            lambda rows: Disclosure(
                iter_column_uuids(rows, "person__uuid"), "request", gettext_noop("导出资料申请的名单")
            ),
            build_data_request_export_rows,
        ),
        per_page=ROWS,
    )
    return serve_list(request, listing)


@declare_page_access(verb="people.edit", post=True)
def add_data_request(request: Request, uuid: UUID) -> HttpResponse:
    """Record a resident's data request of the given `kind`; without one, redirect to the resident's record."""
    viewer = request.viewer
    now = timezone.now()
    person = get_person_or_404(viewer, uuid, "people.edit", guests=True)
    kind = request.POST.get("kind") or request.GET.get("kind", "")
    if kind not in Kind.values:
        return redirect("people:person", uuid)

    def create_request_from_form(form: DataRequestForm) -> HttpResponse:
        data = form.cleaned_data
        row = actions.create_data_request(
            person=person,
            kind=kind,
            proof=data["proof"],
            channel=data["channel"],
            delegate=Person.objects.get(uuid=data["delegate"]) if data["delegate"] else None,
            wrong=form.build_correction(),
            note=data["note"],
            key=data["key"],
            by=viewer,
            now=now,
        )
        messages.success(request, _("已登记，编号 %(number)s。") % {"number": row.thread.number})
        return redirect("access:request", row.uuid)

    notes: dict[str, str] = {
        Kind.COPY: _("向本人提供全部资料及查阅记录，可打印或下载。"),
        Kind.CORRECTION: _("请登记有误的项目和正确内容。无法更正的，须说明理由。"),
        Kind.ERASURE: _("登记后将列出要删除和保留的资料，请向本人宣读后再删除。"),
    }
    delegates = [(str(one.uuid), one.name) for one in queries.list_delegates(person, RIGHTS, on=to_local_date(now))]
    form = partial(
        CorrectionRequestForm if kind == Kind.CORRECTION else DataRequestForm, kind=kind, delegates=delegates
    )
    action = Action(
        get_data_request_labels()[kind],
        create_request_from_form,
        form,
        note=notes[kind],
        button=_("登记申请"),
        success="",
    )
    return serve_action(request, build_person_action_page_header(person), action)


def _get_data_request_or_404(request: Request, uuid: UUID) -> DataRequest:
    rows = DataRequest.objects.select_related(
        "thread", "words", "reason", "delegate", "person__place", "person__household"
    )
    row = gate.get_visible_or_404(rows, request.viewer, "read", uuid=uuid)
    if not request.viewer.can("people.edit", row.place_path):
        raise Http404
    return row


def _may_print_personal_data_copy(row: DataRequest, viewer: Viewer, now: datetime) -> bool:
    given = row.kind == Kind.COPY and row.state == State.DONE and row.answered_at is not None
    return given and row.answered_by == viewer.ref and now < cast("datetime", row.answered_at) + PRINT_WINDOW


def _load_erasure_summary(row: DataRequest) -> list[data_request_documents.ErasureSummary]:
    """Return what an erasure deleted and what it kept, by category."""
    titles = {holding.name: holding.title for holding in personal_data.list_personal_data_stores()}
    lines = json.loads(row.result) if row.result else []
    return [(titles.get(line["part"], line["part"]), line["gone"], line["kept"]) for line in lines]


def _list_data_request_history(row: DataRequest) -> list[TimelineItem]:
    named = get_public_actor_names([row.recorded_by, row.answered_by])
    asked = TimelineItem(
        row.asked_at, pgettext("history", "登记申请"), named.get(row.recorded_by, _("本人")), icon="inbox"
    )
    if row.answered_at is None:
        return [asked]
    reason = row.reason.text if row.reason else ""
    icon = "x" if row.state == State.REFUSED else "check"
    return [TimelineItem(row.answered_at, row.status, named.get(row.answered_by, ""), reason, icon=icon), asked]


def _build_data_request_detail_page(row: DataRequest, viewer: Viewer, now: datetime) -> Record:
    def build_data_request_context() -> dict[str, Any]:
        wrong = Correction.from_request(row)
        is_open = row.state == State.OPEN and row.person is not None
        return {
            "row": row,
            "wrong": wrong,
            "field": dict(actions.FIELDS).get(wrong.field, "") if wrong else "",
            "history": _list_data_request_history(row),
            "status": _build_data_request_status_cell(row),
            "due": build_due_cell(row.due_on, to_local_date(now)) if is_open else None,
            "plan": personal_data.preview_person_erasure(row.person)
            if is_open and row.person and row.kind == Kind.ERASURE
            else [],
            "may_erase": viewer.can("people.erase", row.place_path),
            "may_print": _may_print_personal_data_copy(row, viewer, now),
            "result": _load_erasure_summary(row),
        }

    return Record(
        title=_("资料申请：%(kind)s") % {"kind": row.get_kind_display()},
        number=row.thread.number,
        url=reverse("access:request", args=[row.uuid]),
        parent=Link(_("资料申请"), reverse("access:requests")),
        template="access/request.html",
        facts="access/request_facts.html",
        context=build_data_request_context,
    )


def _build_data_request_actions(row: DataRequest, viewer: Viewer, now: datetime) -> dict[str, Action]:
    is_open = row.state == State.OPEN and row.person is not None
    wrong = Correction.from_request(row)
    by_hand = wrong is not None and wrong.field == "other"
    found = {
        "give": Action(
            _("交付副本"),
            lambda _form: actions.grant_copy_request(request=row, by=viewer, now=now),
            offered=is_open and row.kind == Kind.COPY,
            note=_("确认后两小时内可打印或下载副本。交付对象和时间将记入公开台账，本人也可查到您的查阅记录。"),
            success=_("已登记交付，请打印副本交给本人。"),
        ),
        "correct": Action(
            _("更正资料"),
            lambda _form: actions.grant_correction_request(request=row, by=viewer, now=now),
            offered=is_open and row.kind == Kind.CORRECTION,
            note=_("请先在对应页面修改该项内容，再回到本页确认。")
            if by_hand
            else _("请先核对证件。确认后立即更正，更正前后的内容均密封留存。"),
            success=_("已更正，可打印答复交给本人。"),
        ),
        "refuse": Action(
            _("驳回申请"),
            lambda form: actions.refuse_data_request(
                request=row, reason=form.cleaned_data["reason"], by=viewer, now=now
            ),
            RequestRefusalForm,
            offered=is_open,
            success=_("已驳回，请打印答复交给本人。"),
            icon="x",
        ),
    }
    if viewer.can("people.erase", row.place_path):
        found["erase"] = Action(
            _("删除资料"),
            lambda _form: actions.grant_erasure_request(request=row, by=viewer, now=now),
            ErasureConfirmationForm,
            offered=is_open and row.kind == Kind.ERASURE,
            intro="access/erasure_plan.html",
            note=_("删除后无法恢复。在办诉求将撤回，邻里卡立即停用，回执也无法再查询。"),
            success=_("已删除。删除结果见下方，可打印给本人。"),
        )
    return found


def _list_answer_document_links(row: DataRequest, viewer: Viewer, now: datetime) -> list[Link]:
    """Return links to the documents that can be given to the requester now, the usual one first."""
    if row.person and _may_print_personal_data_copy(row, viewer, now):
        return [
            Link(_("打印副本"), reverse("access:copy_pdf", args=[row.uuid]), "printer"),
            Link(_("在线查看和打印"), reverse("access:copy", args=[row.uuid]), "eye"),
            Link(_("下载数据文件"), reverse("access:copy_json", args=[row.uuid]), "download"),
        ]
    return (
        [Link(_("打印答复"), reverse("access:answer_pdf", args=[row.uuid]), "printer")]
        if _has_answer_letter(row)
        else []
    )


def _has_answer_letter(row: DataRequest) -> bool:
    forgotten = row.reason is not None and not row.reason.text
    return not (row.state == State.OPEN or forgotten or (row.kind == Kind.COPY and row.state == State.DONE))


@declare_page_access(verb="people.edit", post=True)
@never_cache
def show_data_request(request: Request, uuid: UUID) -> HttpResponse:
    """Show a data request and its answer; for an erasure, also what is deleted and what is kept."""
    row = _get_data_request_or_404(request, uuid)
    viewer = request.viewer
    now = timezone.now()
    papers = _list_answer_document_links(row, viewer, now)
    step = {Kind.COPY: "give", Kind.CORRECTION: "correct", Kind.ERASURE: "erase"}[Kind(row.kind)]
    record = _build_data_request_detail_page(row, viewer, now)
    answers = _build_data_request_actions(row, viewer, now)
    return serve_record(request, record, answers, next_step=papers[0] if papers else step, links=papers)


@declare_page_access(verb="people.edit", post=True)
@never_cache
def serve_data_request_action(request: Request, uuid: UUID, what: str) -> HttpResponse:
    """Serve a data request's actions at their former URLs."""
    row = _get_data_request_or_404(request, uuid)
    viewer = request.viewer
    now = timezone.now()
    record = _build_data_request_detail_page(row, viewer, now)
    action = _build_data_request_actions(row, viewer, now).get(what)
    if action is None:
        raise Http404
    if request.method != "POST" and not action.offered:
        return redirect(record.url)
    return serve_action(request, record, action, what)


@declare_page_access(verb="people.edit")
@never_cache
def download_personal_data_copy(request: Request, uuid: UUID, form: str = "html") -> HttpResponse:
    """Let the worker who granted a copy request download the resident's data for two hours; log the access."""
    row = _get_data_request_or_404(request, uuid)
    viewer = request.viewer
    now = timezone.now()
    if row.person is None or not _may_print_personal_data_copy(row, viewer, now):
        raise Http404
    parts = personal_data.collect_personal_data(row.person)
    discloses = Disclosure([row.person.uuid], "everything", row.thread.number)
    if form == "json":
        return data_request_documents.build_data_copy_json_response(row.person, parts, now=now, discloses=discloses)
    if form == "pdf":
        piece = data_request_documents.build_data_copy_document(row.person, parts, today=to_local_date(now))
        return paper.render_pdf_or_explain("copy", "list", piece, row.person.place_path, discloses=discloses)
    context = {"row": row, "person": row.person, "parts": parts, "today": to_local_date(now)}
    return render_printout(request, "access/copy.html", context, discloses=discloses)


@declare_page_access(verb="people.edit")
@never_cache
def download_data_request_answer(request: Request, uuid: UUID) -> HttpResponse:
    """Download the letter that answers a data subject request; a granted request for a copy has no letter."""
    row = _get_data_request_or_404(request, uuid)
    if not _has_answer_letter(row):
        raise Http404
    piece = data_request_documents.build_data_request_answer_letter(
        row, _load_erasure_summary(row), today=to_local_date(timezone.now())
    )
    discloses = Disclosure([row.person.uuid if row.person else None], "request", row.thread.number)
    return paper.render_pdf_or_explain("answer", "letter", piece, row.place_path, discloses=discloses)
