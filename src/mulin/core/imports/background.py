"""Background jobs for long imports: the whole list is validated, then valid rows are written in batches.

Nobody else has to wait, and the next worker finishes a killed worker's list: rows already stored are
recognised and not written again. Places, units and facilities depend on other rows of their own list,
so they are written in one batch.
"""

from __future__ import annotations

from datetime import datetime, timedelta
from uuid import UUID

from django.http import Http404
from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core import jobs
from mulin.core.access.viewers import get_viewer_by_ref
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.imports import history, rejected_rows, remembered_choices, staging
from mulin.core.imports.lists import (
    check_draft,
    import_draft,
    prepare_import_draft,
    with_coordinate_system,
)
from mulin.core.imports.models import Import
from mulin.core.imports.questions import ImportDraft
from mulin.core.imports.registry import IMPORT_TYPES, ImportType
from mulin.core.imports.undo import undoing
from mulin.core.jobs.kinds import Text
from mulin.core.jobs.models import Job, State
from mulin.core.jobs.work import JobRun
from mulin.core.places.models import Place
from mulin.core.refusals import Refusal

IMPORT_JOB = "import.list"
UNDO_JOB = "import.undo"
HEARTBEAT_ROWS = 1000  # rows checked between two heartbeats


def run_import_job(work: JobRun) -> None:
    """Validate an uploaded list, then import its valid rows.

    `work.facts` holds the job's arguments. `work.cursor` outlives a killed worker: "row" counts the rows dealt with,
    and "source" is the id of the `Import` row, which is created once the whole list has been validated.
    """
    kind = IMPORT_TYPES[work.facts["list"]]
    upload_uuid = work.facts["upload"]
    has_unwritten_rows = work.cursor.get("row", 0) < work.facts["rows"]
    if has_unwritten_rows:
        by = _get_requesting_viewer(work, kind)
        staged_upload = staging.find_staged_upload(UUID(upload_uuid), owner=by.ref, now=work.now())
        if staged_upload is None:
            _finish_import_record(work)
            raise Refusal(_("上传的名单已失效，请重新上传。"))

        kind = with_coordinate_system(kind, staged_upload.coordinates)
        sheet = rejected_rows.read_staged_list(staged_upload, kind.longest)
        community = Place.objects.filter(path=work.facts["whose"]).first()  # of the rows that name none
        columns = work.facts.get("columns")  # of a job that an earlier version queued
        draft = prepare_import_draft(kind, sheet, columns, by=by, community=community, given=staged_upload.answers)
        if draft.open_questions:
            _finish_import_record(work)
            raise Refusal(_("还有问题待确认：%(question)s") % {"question": draft.open_questions[0].text})

        is_validated = "source" in work.cursor
        if not is_validated:
            _validate_whole_list(work, kind, draft)
            _begin_import_record(work, staged_upload, draft)

        _write_rows_in_batches(work, kind, draft)

    _finish_import_record(work)
    if not staging.load_upload_problems(upload_uuid):
        staging.delete_staged_upload(upload_uuid)


def _get_requesting_viewer(work: JobRun, kind: ImportType) -> Viewer:
    """Return the user who requested the import, with today's permissions; raise Http404 if these are lacking."""
    by = get_viewer_by_ref(work.job.asked_by, today=to_local_date(work.now()))
    if not by.can_somewhere(kind.verb):
        raise Http404
    return by


def _validate_whole_list(work: JobRun, kind: ImportType, draft: ImportDraft) -> None:
    """Validate the whole list before any row is written, and store the problems with the upload."""

    def send_heartbeat(done: int, _total: int) -> None:
        if done % HEARTBEAT_ROWS == 0:
            # An empty step is the job's sign of life during a long validation.
            with work.step():
                pass

    with work.step(size=0):  # the progress shows no share while the list is validated
        pass

    sheet = draft.sheet
    problems = []
    # A list that is written all at once, or whose invalid rows are always skipped (`partly`), is checked when written.
    if kind.batch and not kind.partly:
        problems = check_draft(kind, draft, work.now(), progress=send_heartbeat).problems

    staging.save_upload_problems(work.facts["upload"], problems)
    bad_line_numbers = {problem.line for problem in problems}
    if sheet.lines and len(bad_line_numbers) == len(sheet.lines):
        raise Refusal(_("所有行均有错误，未导入任何数据。"))


def _begin_import_record(work: JobRun, staged: staging.StagedUpload, draft: ImportDraft) -> None:
    """Create the upload's `Import` row, refusing an upload that was already imported."""
    with work.step(done=0, size=work.facts["rows"]) as step:
        if Import.objects.filter(upload=staged.uuid).exists():
            raise Refusal(_("该名单已导入。"))

        step.cursor["source"] = record_upload(staged, draft, work.now()).pk


def record_upload(upload: staging.StagedUpload, draft: ImportDraft, now: datetime) -> Import:
    """Create an upload's `Import` row, and remember the user's choices if she wishes."""
    source = history.create_import_record(
        kind=upload.kind,
        name=upload.name,
        sheet=upload.sheet,
        data=upload.data,
        upload=UUID(upload.uuid),
        by=draft.by,
        now=now,
    )
    if upload.remember:
        remembered_choices.remember_choices(draft, source)
    return source


def _finish_import_record(work: JobRun) -> None:
    """Mark the import as finished, so that the rows written so far can be undone."""
    source_id = work.cursor.get("source", 0)  # no row has 0: the job may end before it has created one
    source = Import.objects.filter(pk=source_id, state=Import.State.WRITING).first()
    if source is not None:
        history.mark_import_done(source)


def _write_rows_in_batches(work: JobRun, kind: ImportType, draft: ImportDraft) -> None:
    """Write the valid rows in batches; rows that have become invalid since the check are skipped and reported."""
    sheet = draft.sheet
    row_count = len(sheet.lines)
    upload_uuid = work.facts["upload"]
    batch_size = kind.batch or row_count
    source = Import.objects.get(pk=work.cursor["source"])
    known_problems = staging.load_upload_problems(upload_uuid)

    for start in range(work.cursor.get("row", 0), row_count, batch_size):
        end = min(start + batch_size, row_count)
        batch = sheet.slice_rows(start, end)
        batch_line_numbers = {line.number for line in batch.lines}
        known_batch_problems = [problem for problem in known_problems if problem.line in batch_line_numbers]
        with work.step(done=end, size=row_count, row=end):
            # Invalid rows are left out, so that none stops its batch; the known ones are not checked again.
            plan = import_draft(
                kind, draft, batch, now=work.now(), leave_out=True, wrong=known_batch_problems, source=source
            )
            work.report_counters(**{name: getattr(source, name) for name in RESULT_LABELS})

            # `plan.problems` holds `known_batch_problems` as well as any new ones, so it replaces this batch's share.
            other_problems = [problem for problem in known_problems if problem.line not in batch_line_numbers]
            known_problems = sorted([*other_problems, *plan.problems], key=lambda problem: problem.line)
            staging.save_upload_problems(upload_uuid, known_problems)


def run_undo_job(work: JobRun) -> None:
    """Undo a long import in batches of a few hundred rows."""
    source = Import.objects.get(uuid=work.facts["import"])
    by = get_viewer_by_ref(work.job.asked_by, today=to_local_date(work.now()))

    has_more = True
    row_count = source.new + source.changed
    done_count = work.cursor.get("row", 0)
    while has_more:
        done_count = min(done_count + undoing.CHUNK, row_count)
        with work.step(done=done_count, size=row_count, row=done_count):
            has_more = undoing.undo_next_batch(source, by=by, now=work.now())


RESULT_LABELS: dict[str, Text] = {
    "new": gettext_lazy("新增"),
    "changed": gettext_lazy("更新"),
    "same": gettext_lazy("无变化"),
    "left_out": gettext_lazy("未导入"),
}


def _get_import_job_title(job: Job) -> Text:
    return _("导入%(what)s") % {"what": str(IMPORT_TYPES[job.asked["list"]].title).lower()}


def _build_import_result_link(job: Job) -> tuple[str, Text] | None:
    source = Import.objects.filter(upload=job.asked["upload"]).first()
    if source is not None:
        return reverse("imports:one", args=[source.uuid]), _("查看导入结果")
    if job.state == State.FAILED:
        return reverse("imports:staged", args=[job.asked["upload"]]), _("查看错误")
    return reverse(f"imports:{job.asked['list']}"), _("继续导入")


def _build_undo_result_link(job: Job) -> tuple[str, Text] | None:
    return reverse("imports:one", args=[job.asked["import"]]), _("查看撤销结果")


def register_import_jobs() -> None:
    jobs.register(
        IMPORT_JOB,
        run_import_job,
        title=gettext_lazy("导入名单"),
        title_for=_get_import_job_title,
        tells=RESULT_LABELS,
        leads_to=_build_import_result_link,
        lease=timedelta(minutes=5),
    )
    jobs.register(
        UNDO_JOB,
        run_undo_job,
        title=gettext_lazy("撤销导入"),
        leads_to=_build_undo_result_link,
        lease=timedelta(minutes=5),
    )
