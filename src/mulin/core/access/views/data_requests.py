"""Staff pages that record and answer residents' requests for a copy, correction or erasure of their data."""

from __future__ import annotations

import json
from datetime import date, datetime, timedelta
from functools import partial
from typing import Any
from uuid import UUID

from django.contrib import messages
from django.db.models import QuerySet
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
from mulin.core.access.typed_days import find_answer_typing_time
from mulin.core.dates import drop_unknown_time, to_local_date
from mulin.core.exports.disclosure import Disclosure, iter_column_uuids, render_printout
from mulin.core.gate import Viewer
from mulin.core.people import actions, personal_data, queries
from mulin.core.people.actions.data_requests import (
    Correction,
    record_answer_told,
    require_answer_untold,
    require_request_unanswered,
    undo_answer_told,
)
from mulin.core.people.actions.delegations import RIGHTS
from mulin.core.people.desk.resident_list import list_more_resident_views, list_resident_tabs
from mulin.core.people.desk.resident_record import build_person_action_page_header, get_person_or_404
from mulin.core.people.forms.data_copy import DataCopyForm
from mulin.core.people.forms.erasure import ErasureConfirmationForm
from mulin.core.people.forms.residents import (
    AnswerToldForm,
    CorrectionRequestForm,
    DataRequestForm,
    RequestAnswerForm,
    RequestRefusalForm,
)
from mulin.core.people.models import REQUEST_STATUS, DataRequest, Person
from mulin.core.people.traces import copying, removal
from mulin.core.records.day_corrections import mark_late_entry
from mulin.core.refusals import find_refusal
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
from mulin.core.workbench.day_pages import CORRECT_DAY

ROWS = 25
PRINT_WINDOW = timedelta(hours=2)  # how long the worker who granted a copy may print it
Kind = DataRequest.Kind
State = DataRequest.State


def _build_data_request_status_cell(data_request: DataRequest) -> Cell:
    style = "tag tag--gold" if data_request.state == State.OPEN else "tag"
    return Cell(data_request.status, style=style)


def _build_data_request_due_cell(data_request: DataRequest, today: date) -> Cell:
    if data_request.state == State.OPEN:
        return build_due_cell(data_request.due_on, today)
    return Cell(data_request.due_on, style="soft")


def _build_requester_cell(data_request: DataRequest) -> Cell:
    name = data_request.person.name if data_request.person else _("已删除")
    return Cell(name, href=reverse("access:request", args=[data_request.uuid]), note=data_request.thread.number)


def _build_data_request_disclosure(data_requests: QuerySet[DataRequest]) -> Disclosure:
    person_uuids = iter_column_uuids(data_requests, "person__uuid")
    return Disclosure(person_uuids, field="request", purpose=gettext_noop("导出资料申请的名单"))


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
            Column(_("居民"), _build_requester_cell),
            Column(_("类别"), lambda data_request: data_request.get_kind_display(), sort="kind"),
            Column(_("状态"), _build_data_request_status_cell, sort="state"),
            Column(_("申请日期"), lambda data_request: to_local_date(data_request.asked_at), sort="asked_at"),
            Column(
                _("答复时限"), lambda data_request: _build_data_request_due_cell(data_request, today), sort="due_on"
            ),
        ],
        export=Export(_build_data_request_disclosure, build_data_request_export_rows),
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
        cleaned_data = form.cleaned_data
        delegate = Person.objects.get(uuid=cleaned_data["delegate"]) if cleaned_data["delegate"] else None
        data_request = actions.create_data_request(
            person=person,
            kind=kind,
            proof=cleaned_data["proof"],
            channel=cleaned_data["channel"],
            delegate=delegate,
            wrong=form.build_correction(),
            note=cleaned_data["note"],
            on=cleaned_data["on"],
            key=cleaned_data["key"],
            by=viewer,
            now=now,
        )
        messages.success(request, _("已登记，编号 %(number)s。") % {"number": data_request.thread.number})
        return redirect("access:request", data_request.uuid)

    notes: dict[str, str] = {
        Kind.COPY: _("向本人提供全部资料及查阅记录，可打印或下载。"),
        Kind.CORRECTION: _("请填写有误的项目和正确内容。如无法更正，须向申请人说明理由。"),
        Kind.ERASURE: _("登记后将列出要删除和保留的资料，请向本人宣读后再删除。"),
    }

    delegates = queries.list_delegates(person, RIGHTS, on=to_local_date(now))
    delegate_choices = [(str(delegate.uuid), delegate.name) for delegate in delegates]
    form_class = CorrectionRequestForm if kind == Kind.CORRECTION else DataRequestForm
    form_factory = partial(form_class, kind=kind, delegates=delegate_choices)
    action = Action(
        get_data_request_labels()[kind],
        create_request_from_form,
        form_factory,
        note=notes[kind],
        button=_("登记申请"),
        success="",
    )
    return serve_action(request, build_person_action_page_header(person), action)


def _get_data_request_or_404(request: Request, uuid: UUID) -> DataRequest:
    data_requests = DataRequest.objects.select_related(
        "thread", "words", "reason", "delegate", "person__place", "person__household"
    )
    data_request = gate.get_visible_or_404(data_requests, request.viewer, "read", uuid=uuid)
    if not request.viewer.can("people.edit", data_request.place_path):
        raise Http404
    return data_request


def _may_print_personal_data_copy(data_request: DataRequest, viewer: Viewer, now: datetime) -> bool:
    is_granted_copy = data_request.kind == Kind.COPY and data_request.state == State.DONE
    if not is_granted_copy or data_request.answered_by != viewer.ref:
        return False

    typed_at = find_answer_typing_time(data_request)
    return typed_at is not None and now < typed_at + PRINT_WINDOW


def _load_erasure_summary(data_request: DataRequest) -> list[data_request_documents.ErasureSummary]:
    """Return, for each store of personal data, its title, how many items an erasure deleted, and what it kept."""
    if data_request.kind != Kind.ERASURE:
        return []

    titles_by_name = {store.name: store.title for store in personal_data.list_personal_data_stores()}
    titles_by_name[removal.PART] = _("出现姓名或号码的记录")
    store_results = json.loads(data_request.result) if data_request.result else []

    summary = []
    for store_result in store_results:
        store_name = store_result["part"]
        title = titles_by_name.get(store_name, store_name)
        summary.append((title, store_result["gone"], store_result["kept"]))
    return summary


def _list_data_request_history(data_request: DataRequest) -> list[TimelineItem]:
    actor_names = get_public_actor_names([data_request.recorded_by, data_request.answered_by, data_request.told_by])
    asked_item = TimelineItem(
        drop_unknown_time(data_request.asked_at),
        pgettext("history", "登记申请"),
        actor_names.get(data_request.recorded_by, _("本人")),
        mark_late_entry("", data_request.asked_at, data_request.thread.opened_at),
        icon="inbox",
    )
    if data_request.answered_at is None:
        return [asked_item]

    reason = data_request.reason.text if data_request.reason else ""
    icon = "x" if data_request.state == State.REFUSED else "check"
    answerer = actor_names.get(data_request.answered_by, "")
    text = mark_late_entry(reason, data_request.answered_at, find_answer_typing_time(data_request))
    answered_item = TimelineItem(
        drop_unknown_time(data_request.answered_at), data_request.status, answerer, text, icon=icon
    )
    if data_request.told_at is None:
        return [answered_item, asked_item]

    is_sent = data_request.told_by == gate.SYSTEM.ref
    title = _("答复已发送给申请人") if is_sent else _("已告知申请人")
    teller = "" if is_sent else actor_names.get(data_request.told_by, "")
    told_item = TimelineItem(drop_unknown_time(data_request.told_at), title, teller, icon="send")
    return [told_item, answered_item, asked_item]


def _build_data_request_detail_page(data_request: DataRequest, viewer: Viewer, now: datetime) -> Record:
    def build_data_request_context() -> dict[str, Any]:
        correction = Correction.from_request(data_request)
        is_open = data_request.state == State.OPEN and data_request.person is not None
        field_label = dict(actions.FIELDS).get(correction.field, "") if correction else ""

        erasure_plan = []
        if is_open and data_request.person and data_request.kind == Kind.ERASURE:
            erasure_plan = personal_data.preview_person_erasure(data_request.person)

        return {
            "row": data_request,
            "wrong": correction,
            "field": field_label,
            "history": _list_data_request_history(data_request),
            "status": _build_data_request_status_cell(data_request),
            "due": build_due_cell(data_request.due_on, to_local_date(now)) if is_open else None,
            "plan": erasure_plan,
            "may_erase": viewer.can("people.erase", data_request.place_path),
            "may_print": _may_print_personal_data_copy(data_request, viewer, now),
            "result": _load_erasure_summary(data_request),
        }

    return Record(
        title=_("资料申请：%(kind)s") % {"kind": data_request.get_kind_display()},
        number=data_request.thread.number,
        url=reverse("access:request", args=[data_request.uuid]),
        parent=Link(_("资料申请"), reverse("access:requests")),
        template="access/request.html",
        facts="access/request_facts.html",
        context=build_data_request_context,
        dated=data_request,
    )


def _build_data_request_actions(data_request: DataRequest, viewer: Viewer, now: datetime) -> dict[str, Action]:
    refusal = find_refusal(partial(require_request_unanswered, data_request))
    is_open = refusal is None and data_request.person is not None
    correction = Correction.from_request(data_request)
    is_manual_correction = correction is not None and correction.field == "other"
    if is_manual_correction:
        correction_note = _("请先在对应页面修改该项内容，再回到本页确认。")
    else:
        correction_note = _("请先核对证件。确认后立即更正，更正前后的内容都会保密存档。")

    is_open_copy = is_open and data_request.kind == Kind.COPY
    request_actions = {
        "give": Action(
            _("交付副本"),
            lambda form: actions.grant_copy_request(
                request=data_request, chosen=form.chosen, by=viewer, now=now, **form.cleaned_data
            ),
            partial(DataCopyForm, person=data_request.person if is_open_copy else None, viewer=viewer),
            offered=is_open_copy,
            intro="access/copy_traces.html",
            note=_("确认后，您可在两小时内打印或下载副本。交付对象和时间将记入公开台账，该居民也能看到您的查阅记录。"),
            success=_("已登记，请打印副本交给本人。"),
        ),
        "correct": Action(
            _("更正资料"),
            lambda form: actions.grant_correction_request(
                request=data_request, by=viewer, now=now, **form.cleaned_data
            ),
            RequestAnswerForm,
            offered=is_open and data_request.kind == Kind.CORRECTION,
            note=correction_note,
            success=_("已更正，可打印答复交给本人。"),
        ),
        "refuse": Action(
            _("驳回申请"),
            lambda form: actions.refuse_data_request(request=data_request, by=viewer, now=now, **form.cleaned_data),
            RequestRefusalForm,
            offered=is_open,
            success=_("已驳回，请打印答复交给本人。"),
            icon="x",
        ),
        "told": Action(
            _("已告知申请人"),
            lambda form: record_answer_told(request=data_request, by=viewer, now=now, **form.cleaned_data),
            AnswerToldForm,
            guard=partial(require_answer_untold, data_request),
            note=_("请在告知结果或交付书面答复后再登记。"),
            button=_("保存"),
            icon="check",
            frequent=True,
        ),
        "untold": Action(
            _("撤回告知"),
            lambda _form: undo_answer_told(request=data_request, by=viewer, now=now),
            offered=data_request.told_at is not None,
            note=_("将重新通知申请人；无法通知的，列入待办。"),
            success=_("已撤回。"),
            icon="undo-2",
        ),
    }
    if viewer.can("people.erase", data_request.place_path):
        is_open_erasure = is_open and data_request.kind == Kind.ERASURE
        request_actions["erase"] = Action(
            _("删除资料"),
            lambda form: actions.grant_erasure_request(
                request=data_request, decisions=form.decisions, told=form.cleaned_data["told"], by=viewer, now=now
            ),
            partial(ErasureConfirmationForm, person=data_request.person if is_open_erasure else None, viewer=viewer),
            offered=is_open_erasure,
            intro="access/erasure_traces.html",
            note=_("删除后无法恢复。在办诉求将撤回，邻里卡立即停用，回执也无法再查询。"),
            success=_("已删除。删除结果见下方，可打印给本人。"),
        )

    return request_actions


def _list_answer_document_links(data_request: DataRequest, viewer: Viewer, now: datetime) -> list[Link]:
    """Return links to the documents that can be given to the requester now, the usual one first."""
    if data_request.person and _may_print_personal_data_copy(data_request, viewer, now):
        return [
            Link(_("打印副本"), reverse("access:copy_pdf", args=[data_request.uuid]), "printer"),
            Link(_("在线查看和打印"), reverse("access:copy", args=[data_request.uuid]), "eye"),
            Link(_("下载数据文件"), reverse("access:copy_json", args=[data_request.uuid]), "download"),
        ]

    if _has_answer_letter(data_request):
        return [Link(_("打印答复"), reverse("access:answer_pdf", args=[data_request.uuid]), "printer")]
    return []


def _has_answer_letter(data_request: DataRequest) -> bool:
    is_reason_erased = data_request.reason is not None and not data_request.reason.text
    is_granted_copy = data_request.kind == Kind.COPY and data_request.state == State.DONE
    return not (data_request.state == State.OPEN or is_reason_erased or is_granted_copy)


@declare_page_access(verb="people.edit", post=True)
@never_cache
def show_data_request(request: Request, uuid: UUID) -> HttpResponse:
    """Show a data request and its answer; for an erasure, also what is deleted and what is kept."""
    data_request = _get_data_request_or_404(request, uuid)
    viewer = request.viewer
    now = timezone.now()

    document_links = _list_answer_document_links(data_request, viewer, now)
    granting_action = {Kind.COPY: "give", Kind.CORRECTION: "correct", Kind.ERASURE: "erase"}[Kind(data_request.kind)]
    record = _build_data_request_detail_page(data_request, viewer, now)
    request_actions = _build_data_request_actions(data_request, viewer, now)
    own_step = "told" if data_request.untold else granting_action
    next_step = document_links[0] if document_links else own_step

    # A record's action "correct" usually leads on to its dates, but here it grants a request for correction.
    links = [*document_links]
    if data_request.channel != DataRequest.Channel.CARD or find_answer_typing_time(data_request):
        links.append(Link(_("更正日期"), f"{record.url}?do={CORRECT_DAY}", "calendar-days"))
    return serve_record(request, record, request_actions, next_step=next_step, links=links)


@declare_page_access(verb="people.edit", post=True)
@never_cache
def serve_data_request_action(request: Request, uuid: UUID, what: str) -> HttpResponse:
    """Serve a data request's actions at their former URLs."""
    data_request = _get_data_request_or_404(request, uuid)
    viewer = request.viewer
    now = timezone.now()
    record = _build_data_request_detail_page(data_request, viewer, now)
    action = _build_data_request_actions(data_request, viewer, now).get(what)
    if action is None:
        raise Http404
    if request.method != "POST" and not action.is_offered:
        return redirect(record.url)

    return serve_action(request, record, action, what)


@declare_page_access(verb="people.edit")
@never_cache
def download_personal_data_copy(request: Request, uuid: UUID, form: str = "html") -> HttpResponse:
    """Let the worker who granted a copy request download the resident's data for two hours; log the access.

    `form` is the file format: "html", "pdf" or "json".
    """
    data_request = _get_data_request_or_404(request, uuid)
    viewer = request.viewer
    now = timezone.now()
    if data_request.person is None or not _may_print_personal_data_copy(data_request, viewer, now):
        raise Http404

    parts = copying.collect_granted_copy(data_request.person, data_request.result, viewer)
    disclosure = Disclosure([data_request.person.uuid], field="everything", purpose=data_request.thread.number)
    if form == "json":
        return data_request_documents.build_data_copy_json_response(
            data_request.person, parts, now=now, discloses=disclosure
        )
    if form == "pdf":
        document = data_request_documents.build_data_copy_document(data_request.person, parts, today=to_local_date(now))
        return paper.render_pdf_or_explain(
            name="copy", kind="list", piece=document, place_path=data_request.person.place_path, discloses=disclosure
        )

    context = {"row": data_request, "person": data_request.person, "parts": parts, "today": to_local_date(now)}
    return render_printout(request, "access/copy.html", context, discloses=disclosure)


@declare_page_access(verb="people.edit")
@never_cache
def download_data_request_answer(request: Request, uuid: UUID) -> HttpResponse:
    """Download the letter that answers a data subject request; a granted request for a copy has no letter."""
    data_request = _get_data_request_or_404(request, uuid)
    if not _has_answer_letter(data_request):
        raise Http404

    letter = data_request_documents.build_data_request_answer_letter(
        data_request, _load_erasure_summary(data_request), today=to_local_date(timezone.now())
    )
    person_uuid = data_request.person.uuid if data_request.person else None
    disclosure = Disclosure([person_uuid], field="request", purpose=data_request.thread.number)
    return paper.render_pdf_or_explain(
        name="answer", kind="letter", piece=letter, place_path=data_request.place_path, discloses=disclosure
    )
