"""A blank form as a circular (街道下发): what the office sees before sending it, and the joined file afterwards.

A source is the uuid of the office's fill, or that of an earlier circular whose form is sent again.
"""

from __future__ import annotations

import secrets
from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import replace
from datetime import datetime
from uuid import UUID

from django.http import HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.sheets.actions import collections, fills, uploads
from mulin.apps.sheets.desk.answers import RequestedForm, build_join_action
from mulin.apps.sheets.desk.fill import serve_filled_file
from mulin.apps.sheets.desk.questions import list_other_sheet_questions, list_questions
from mulin.apps.sheets.forms.fills import MAX_UPLOAD_MEGABYTES
from mulin.apps.sheets.models import Collection, Fill
from mulin.apps.sheets.queries.fills import find_conversion_job, open_stored_form_file
from mulin.apps.sheets.queries.form_loading import FILL_PERMISSION, OpenForm, list_writable_columns
from mulin.apps.sheets.queries.other_sheets import plan_other_sheets
from mulin.apps.sheets.queries.plan_builders import compute_form_fill_values
from mulin.apps.sheets.queries.submissions import SubmissionGaps, count_empty_cells, open_collected_form
from mulin.apps.sheets.rules.setup import SERIAL, RowMode
from mulin.core import gate
from mulin.core.circulars import kinds
from mulin.core.circulars.actions.sending import get_sending_place
from mulin.core.circulars.kinds import CircularKind, Delivery, Figures, Submission, Work, Workload
from mulin.core.circulars.models import Answer, Circular
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.jobs.models import State
from mulin.core.parsing import parse_uuid
from mulin.core.places.queries import get_community_path
from mulin.core.practices.state import get_feature_switches
from mulin.core.refusals import Refusal, require
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action


def _build_repeated_fill(collection: Collection, viewer: Viewer, now: datetime) -> Fill:
    """Return an unsaved fill of a form that was sent before, for today unless the form prints its day."""
    blank = open_collected_form(collection, viewer, now)
    return Fill(
        form=collection.form,
        place=blank.place,
        place_path=blank.place.path,
        title=collection.circular.title,
        file_name=collection.file_name,
        file=blank.data,
        setup=replace(blank.setup, first_day="", confirmed_notes=()).to_json(),
        day=blank.parsed.day or to_local_date(now),
        made_by=viewer.ref,
        made_at=now,
    )


def _open_source(source: str, viewer: Viewer, now: datetime, *, saved: bool = False) -> tuple[Fill, OpenForm]:
    """Return the office's fill with its form, or refuse one that cannot be sent."""
    deleted = _("上传的文件已删除，请重新上传。")
    uuid = parse_uuid(source)
    if uuid is None:
        raise Refusal(deleted)

    fill = Fill.objects.filter(uuid=uuid, place=get_sending_place(viewer), made_by=viewer.ref).first()
    if collection := Collection.objects.filter(circular__uuid=uuid).first():
        fill = _build_repeated_fill(collection, viewer, now)

    if fill and (job := find_conversion_job(fill, viewer)):
        require(job.state != State.FAILED, _("旧格式的文件未能转换，请另存为 .xlsx 或 .docx 后重新上传。"))
        raise Refusal(_("旧格式的文件正在转换，请过几秒再提交一次。"))
    require(not (fill and fill.sealed), collections.NOT_BLANK)
    opened = open_stored_form_file(fill, viewer, now) if fill else None
    if fill is None or opened is None:
        raise Refusal(deleted)

    collections.require_mergeable_form(opened)
    if saved and fill.pk is None:
        fill.save()
    return fill, opened


class FormKind(CircularKind):
    """What circulars need of blank forms."""

    def is_offered(self, viewer: Viewer) -> bool:
        """Return whether 填表 is switched on."""
        return get_feature_switches().is_enabled_for("sheets:forms", viewer)

    def hold_upload(self, name: str, data: bytes, viewer: Viewer, now: datetime) -> str:
        """Start the office's fill of a blank form; a file that may name people is not kept."""
        too_large = _("文件不能超过 %(n)s MB，请删除不需要的工作表和图片。") % {"n": MAX_UPLOAD_MEGABYTES}
        require(len(data) <= MAX_UPLOAD_MEGABYTES * 2**20, too_large)

        # Nobody keeps this key: a file that would be sealed under it is refused.
        upload = uploads.Upload(name, data, secrets.token_urlsafe())
        fill = uploads.start_form_fill(upload=upload, place=get_sending_place(viewer), by=viewer, now=now)
        if fill.sealed:
            fill.delete()
            raise Refusal(str(collections.NOT_BLANK))
        return str(fill.uuid)

    def find_source(self, circular: Circular) -> str:
        """Return the circular itself, whose form is kept with it."""
        return str(circular.uuid)

    def measure_workload(self, source: str, viewer: Viewer, now: datetime) -> Workload:
        """Fill the form for the whole sub-district, and count what stays empty; this shows nobody."""
        fill, opened = _open_source(source, viewer, now)
        plan = compute_form_fill_values(opened)
        slots = [
            slot for slot in list_writable_columns(opened) if slot.column and slot.heads and not slot.column.hidden
        ]
        slots = [slot for slot in slots if opened.setup.get(slot).source != SERIAL]
        labels = {slot.label for slot in slots}
        empty_counts = {label: n for label, n in count_empty_cells(opened, plan.rows).items() if label in labels}

        if plan.refusal or not plan.rows:
            added_columns = [slot.label for slot in slots if plan.refusal or not opened.setup.get(slot).source]
        else:
            added_columns = [
                label if count == len(plan.rows) else _("%(label)s（缺 %(n)s 格）") % {"label": label, "n": count}
                for label, count in empty_counts.items()
            ]
        filled_slots = [slot for slot in slots if any(planned_row.is_filled(slot) for planned_row in plan.rows)]

        questions = [*list_questions(opened, plan), *list_other_sheet_questions(plan_other_sheets(opened))]
        warnings = [_("这张表目前不能按档案自动填写。如果填的是居民，请点“核对各列”。")] if plan.refusal else []
        if opened.setup.others:
            warnings.append(_("仅收集工作表“%(sheet)s”。") % {"sheet": opened.parsed.sheet})

        scope = "" if plan.refusal else plan.scope_description
        if opened.day.isoformat() not in scope:  # a selection of residents names its day itself
            scope = " · ".join(filter(None, (scope, f"{_('统计日期')} {format_short_date(opened.day)}")))

        return Workload(
            title=opened.setup.title or fill.title,
            name=fill.file_name,
            description=_("%(scope)s · 共 %(n)s 列") % {"scope": scope, "n": len(slots)},
            row_counts=Counter(get_community_path(person.place_path) for person in plan.listed_residents),
            added_columns=added_columns,
            filled_column_count=sum(slot.label not in empty_counts for slot in filled_slots),
            warnings=warnings,
            questions=[] if plan.refusal else [question.text for question in questions],
            is_complete=bool(filled_slots) and not added_columns and not plan.refusal,
            recipient=None if opened.setup.mode == RowMode.COUNTS else opened.setup.recipient,
        )

    def open_check(self, source: str, viewer: Viewer, now: datetime) -> tuple[str, str]:
        """Return the office's fill and its page 核对表格."""
        fill, _opened = _open_source(source, viewer, now, saved=True)
        return str(fill.uuid), reverse("sheets:fill", args=[fill.uuid])

    def download_filled(self, source: str, recipient: str, purpose: str, viewer: Viewer, now: datetime) -> HttpResponse:
        """Fill the form in and hand it over, as its own page does."""
        fill, opened = _open_source(source, viewer, now, saved=True)
        download, people = fills.hand_over_filled_form(
            fill=fill, opened=opened, recipient=recipient, purpose=purpose, by=viewer, now=now
        )
        return serve_filled_file(download, people, opened.record_type.field if opened.record_type else "name")

    def prepare_delivery(self, source: str, viewer: Viewer, now: datetime) -> Delivery:
        """Return the function that keeps the blank form with its circular, and its setup for the next time."""
        fill, opened = _open_source(source, viewer, now, saved=True)
        confirmed = replace(opened, setup=fills.confirm_proposed_setup(opened.setup, compute_form_fill_values(opened)))

        def deliver(circular: Circular, _communities: object) -> None:
            collections.store_collected_form(circular=circular, fill=fill, opened=confirmed, by=viewer, now=now)

        return deliver

    def load_work(self, request: Request, answer: Answer, now: datetime) -> Work:
        """Return the community's form as it would be submitted."""
        return RequestedForm(answer, request.viewer, now).build_work()

    def prepare_submission(self, answer: Answer, viewer: Viewer, now: datetime) -> Submission | None:
        """Return the function that stores the form as the records fill it, or keeps a completed file."""
        return RequestedForm(answer, viewer, now).prepare_submission()

    def release_submission(self, answer: Answer) -> None:
        """Take a submission out of the joined file, and delete its rows unless they are returned to be corrected."""
        Fill.objects.filter(answer=answer).update(answer=None)
        if answer.state != Answer.State.RETURNED:
            collections.select_released_fills(answer).update(submitted_rows=b"")

    def measure_answers(self, answers: Sequence[Answer], viewer: Viewer) -> Mapping[int, Figures]:
        """Return the rows and gaps that the forms had when they were submitted."""
        submitted_fills = gate.filter_visible(Fill.objects.filter(answer__in=answers), viewer, "list")
        figures = {}
        for answer_id, row_count, stored_gaps, day, sent_day in submitted_fills.values_list(
            "answer", "rows", "gaps", "day", "collection__day"
        ):
            gaps = SubmissionGaps.from_json(stored_gaps)
            remarks = [_("、").join(f"{label} {count}" for label, count in gaps.empty.items())]
            if gaps.unlisted:
                remarks.append(_("符合条件但未列入：%(n)s 人") % {"n": gaps.unlisted})
            if day != sent_day:
                remarks.append(f"{_('统计日期')} {format_short_date(day)}")
            figures[answer_id] = Figures(row_count, sum(gaps.empty.values()), _("；").join(filter(None, remarks)))
        return figures

    def build_join_action(self, request: Request, circular: Circular, now: datetime) -> Action | None:
        """Return the action that fills the office's own file with the submitted rows, if there are any."""
        if not Fill.objects.filter(answer__circular=circular).exists():
            return None
        return build_join_action(Collection.objects.get(circular=circular), request.viewer, now)


def register_circular_kind() -> None:
    kinds.register(Circular.Kind.FORM, FormKind())


@declare_page_access(verb=FILL_PERMISSION, post=True)
def redirect_to_circular(request: Request, uuid: UUID | None = None) -> HttpResponse:
    """Lead from the former list or page of collections to that of circulars."""
    if uuid is None:
        return redirect("circulars:list")
    return redirect(gate.get_visible_or_404(Circular.objects.all(), request.viewer, "read", uuid=uuid).url)
