"""A community's side of a blank form that the office has sent: its preview, and the ways to complete it.

These steps have their address in this app, because the key of an uploaded file is in a cookie of that path.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime
from functools import cached_property, partial
from uuid import UUID

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.sheets import encryption
from mulin.apps.sheets.actions import collections, submissions, uploads
from mulin.apps.sheets.desk.fill import serve_filled_file
from mulin.apps.sheets.desk.questions import list_questions
from mulin.apps.sheets.forms.fills import FileForm, FileRecipientForm
from mulin.apps.sheets.models import Collection, Fill
from mulin.apps.sheets.queries import row_subjects
from mulin.apps.sheets.queries.files import build_file_download
from mulin.apps.sheets.queries.form_loading import FILL_PERMISSION, OpenForm
from mulin.apps.sheets.queries.gaps import build_gapped_form
from mulin.apps.sheets.queries.masking import format_masked_value
from mulin.apps.sheets.queries.plan import FillPlan, PlannedRow
from mulin.apps.sheets.queries.plan_builders import compute_form_fill_values
from mulin.apps.sheets.queries.submissions import (
    count_empty_cells,
    decrypt_rows,
    list_submitted_rows,
    open_collected_form,
    parse_figures,
)
from mulin.apps.sheets.rules.setup import SERIAL, FormSetup, RowMode
from mulin.core import gate
from mulin.core.circulars import rules
from mulin.core.circulars.kinds import PREVIEW_ROWS, PreviewColumn, Submission, Work
from mulin.core.circulars.models import Answer, Circular
from mulin.core.dates import to_local_date
from mulin.core.exports.form_gaps import GappedForm, get_gap_filler
from mulin.core.gate import Viewer
from mulin.core.imports.column_preview import mask_sample
from mulin.core.people.access_log import log_person_access
from mulin.core.people.models import SENSITIVE
from mulin.core.refusals import require
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, ActionSubject, Cell, Link, serve_action, serve_button
from mulin.core.workbench.action_pages import get_requested_action
from mulin.engines.workbook import Filled


def build_join_action(collection: Collection, viewer: Viewer, now: datetime, only: Answer | None = None) -> Action:
    """Return the action that downloads the office's file with all submissions, or `only` one."""
    setup = FormSetup.from_json(collection.setup)
    names_people = setup.mode != RowMode.COUNTS

    def download(form: FileRecipientForm) -> HttpResponse:
        file, people = submissions.merge_submitted_community_forms(
            collection=collection,
            recipient=form.cleaned_data.get("recipient", ""),
            purpose=form.cleaned_data.get("purpose", ""),
            by=viewer,
            now=now,
            only=only,
            in_old_format=form.cleaned_data.get("old_format", False),
        )
        return serve_filled_file(file, people)

    initial = {"recipient": setup.recipient, "purpose": setup.purpose or collection.circular.title}
    return Action(
        _("下载该社区的报表"),
        download,
        partial(FileRecipientForm, initial=initial, names_people=names_people, old_format=setup.old_format),
        note=_("已上传表格的社区按上传内容汇总，其余社区按当前居民档案汇总。") if names_people else "",
        success="",
        icon="download",
    )


class RequestedForm:
    """The form that one community would submit: the completed file that it has submitted, or else the records' rows."""

    def __init__(self, answer: Answer, viewer: Viewer, now: datetime) -> None:
        self.answer = answer
        self.viewer = viewer
        self.now = now
        self.collection = Collection.objects.select_related("circular").get(circular=answer.circular_id)
        self.is_open = answer.circular.is_running(to_local_date(now))
        self.url = reverse("sheets:answer", args=[answer.uuid])

        self.submitted_fill = Fill.objects.filter(answer=answer).defer("file").first()
        if answer.state == Answer.State.RETURNED and not answer.is_nil:
            self.submitted_fill = collections.select_released_fills(answer).order_by("done_at").last()
        self.has_own_file = bool(self.submitted_fill and FormSetup.from_json(self.submitted_fill.setup).is_submission)
        self.blank = open_collected_form(self.collection, viewer, now)
        self.fill = collections.build_requested_fill(self.collection, answer, viewer, now)
        setup = FormSetup.from_json(self.fill.setup)
        self.opened: OpenForm = replace(self.blank, setup=setup, place=self.fill.place, day=self.fill.day)

    @cached_property
    def plan(self) -> FillPlan:
        """What the records fill in now."""
        return compute_form_fill_values(self.opened)

    @cached_property
    def rows(self) -> list[PlannedRow]:
        """The rows as the office would get them."""
        if not (self.submitted_fill and self.has_own_file):
            return [] if self.plan.refusal else list_submitted_rows(self.blank, self.opened, self.plan)
        if self.submitted_fill.figures:
            return parse_figures(self.submitted_fill.figures)

        may_read = self.viewer.can(SENSITIVE, self.answer.place_path)
        return (decrypt_rows(bytes(self.submitted_fill.submitted_rows)) or []) if may_read else []

    def _log_shown_people(self, shown_rows: list[PlannedRow]) -> None:
        uuids = {uuid for planned_row in shown_rows for uuid in planned_row.subject.people}
        field = self.opened.record_type.field if self.opened.record_type else "name"
        log_person_access(uuids, field=field, purpose=row_subjects.PURPOSE, viewer=self.viewer, now=self.now)
        # The loader logs each sensitive field as it reads it.
        if residents := [planned_row.subject.person for planned_row in shown_rows if planned_row.subject.person]:
            row_subjects.load_person_or_household_rows(self.opened, residents, log=True, only_given_people=True)

    def _build_columns(self, empty_counts: dict[str, int]) -> list[PreviewColumn]:
        opened = self.opened
        shown_rows = self.rows[:PREVIEW_ROWS]
        self._log_shown_people(shown_rows)

        columns = []
        row_labels = {slot.row_number: slot.label for slot in self.blank.slots if slot.row_number}
        if row_labels:
            columns.append(PreviewColumn(_("项目"), [Cell(row_labels.get(row.row_number, "")) for row in shown_rows]))
        for slot in opened.slots:
            source = opened.setup.get(slot).source
            if not (slot.column and slot.heads) or slot.column.hidden or slot.column.formula or source == SERIAL:
                continue

            cells = []
            for planned_row in shown_rows:
                text = format_masked_value(opened, slot, planned_row.cells.get(slot.key))
                is_gap = slot.label in empty_counts and planned_row.cells.get(slot.key, "") is None
                # An unknown column may hold telephone numbers.
                cells.append(Cell(text if source else mask_sample(text), tags=((_("没填"), "gold"),) if is_gap else ()))
            columns.append(PreviewColumn(slot.label, cells, is_asked=not source or slot.label in empty_counts))
        return columns

    def build_gapped_form(self) -> GappedForm:
        """Return the form's gaps, for the table in which they are typed. Its file stays with the circular."""
        return build_gapped_form(self.opened, self.plan, url=self.answer.url, fill=self.fill, keep=lambda _until: None)

    def _list_links(self) -> list[Link]:
        links = [Link(_("下载空白表"), f"{self.url}?do=blank", "download")]
        if not self.is_open:
            return links

        own_drafts = Fill.objects.filter(collection=self.collection, place=self.fill.place, made_by=self.viewer.ref)
        latest = own_drafts.defer("file").order_by("pk").last()
        if latest and latest.done_at is None and FormSetup.from_json(latest.setup).is_submission:
            links.insert(0, Link(_("刚上传的表还没报送，去核对"), reverse("sheets:fill", args=[latest.uuid]), "eye"))
        if not self.plan.refusal:
            links.append(Link(_("核对各列，或下载后补填"), f"{self.url}?do=start", "list-checks"))
        return [*links, Link(_("上传填好的表"), f"{self.url}?do=upload", "upload")]

    def build_work(self) -> Work:
        """Return what the answer's page shows."""
        empty_counts = count_empty_cells(self.opened, self.rows)
        work = Work(
            columns=self._build_columns(empty_counts),
            row_count=len(self.rows),
            gap_count=sum(empty_counts.values()),
            links=self._list_links(),
            is_upload=self.has_own_file,
        )
        is_joined = self.submitted_fill and self.answer.is_submitted
        if is_joined and gate.has_permission(self.viewer, "steer", self.answer.circular):
            download = build_join_action(self.collection, self.viewer, self.now, self.answer)
            work = replace(work, actions={"one": download})
        if self.has_own_file or not self.is_open:
            return work
        if self.plan.refusal:
            return replace(work, refusal=_("这张表不能按档案自动填写。请下载空白表，填好后上传。"))

        work = replace(work, warnings=[question.text for question in list_questions(self.opened, self.plan)])
        gapped_form = self.build_gapped_form()
        unfilled_count = get_gap_filler().count_unfilled(gapped_form, self.viewer)
        if unfilled_count is None:
            return work

        share = Cell(_("分派没填的 %(n)s 行") % {"n": unfilled_count}, post=f"{self.url}?do=share")
        return replace(
            work, fill=Cell(_("打开填写"), post=f"{self.url}?do=fill"), share=share if unfilled_count else None
        )

    def prepare_submission(self) -> Submission:
        """Return the function that submits what `build_work` shows."""
        if self.submitted_fill and self.has_own_file:  # only the words have changed
            kept_fill = self.submitted_fill
            kept_fill.answer = self.answer
            return lambda _answer: kept_fill.save(update_fields=["answer", "submitted_rows"])
        return submissions.prepare_form_submission(self.fill, self.opened, self.now)

    def open_gap_table(self, *, to_share: bool) -> str:
        """Return the address of the table in which the gaps are typed, or of its 分派."""
        require(self.is_open, _("这项下发已结束。如需补报或修改，请联系街道重新开启。"))
        due_on = self.answer.due_on or self.answer.circular.last_day
        table_url, sharing_url = get_gap_filler().open_table(self.build_gapped_form(), due_on, self.viewer, self.now)
        return sharing_url if to_share else table_url


def _build_upload_action(request: Request, answer: Answer) -> Action:
    def upload_completed_file(form: FileForm) -> HttpResponse:
        file = form.cleaned_data["file"]
        secret = encryption.get_browser_secret(request)
        upload = uploads.Upload(file.name, file.read(), secret)
        fill = uploads.start_completed_form_fill(answer=answer, upload=upload, by=request.viewer, now=timezone.now())
        return encryption.set_secret_cookie(redirect("sheets:fill", fill.uuid), secret)

    note = _("核对后再报送。空白单元格将从居民档案补全，已填内容不变。")
    return Action(_("上传填好的表"), upload_completed_file, FileForm, note=note, success="")


@declare_page_access(verb=FILL_PERMISSION, post=True)
def serve_requested_form(request: Request, uuid: UUID) -> HttpResponse:
    """Serve a step in completing a requested form; without one, lead to the answer's page."""
    viewer = request.viewer
    now = timezone.now()
    answers = Answer.objects.filter(circular__kind=Circular.Kind.FORM).select_related("circular", "place")
    answer = gate.get_visible_or_404(answers, viewer, "read", uuid=uuid)
    name = get_requested_action(request)

    if name == "blank":
        collection = Collection.objects.get(circular=answer.circular)
        blank = open_collected_form(collection, viewer, now)
        return serve_filled_file(build_file_download(blank, Filled([blank.data]), collection.file_name), people=[])
    if name in {"fill", "share"} and request.method == "POST":
        requested_form = RequestedForm(answer, viewer, now)
        action = Action("", lambda _form: requested_form.open_gap_table(to_share=name == "share"), success="")
        return serve_button(request, {name: action}, answer.url, default_post=name, refusal_level=messages.WARNING)

    def start_filling(_form: object) -> str:
        fill = collections.start_filling_requested_form(answer=answer, by=viewer, now=now)
        return reverse("sheets:fill", args=[fill.uuid])

    start_note = _("可以调整名单条件和各列的填法，也可以下载已按档案填好的表，补填后再上传。")
    actions = {
        "start": Action(_("核对各列"), start_filling, note=start_note, success=""),
        "upload": _build_upload_action(request, answer),
    }
    if name not in actions:
        return redirect(answer.url)

    action = replace(actions[name], guard=partial(rules.require_running, answer.circular, to_local_date(now)))
    return serve_action(request, ActionSubject(title=answer.circular.title, url=answer.url), action, name)
