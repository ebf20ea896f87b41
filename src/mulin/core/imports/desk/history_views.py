"""Pages of past imports: their results, their rejected rows, and undoing them."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from typing import Any
from uuid import UUID

from django.core.paginator import Paginator
from django.db import transaction
from django.http import Http404, HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core import gate, jobs
from mulin.core.access.actor_names import get_public_actor_names
from mulin.core.exports.disclosure import NOBODY
from mulin.core.gate import Viewer
from mulin.core.imports import staging, workbooks
from mulin.core.imports.background import UNDO_JOB
from mulin.core.imports.models import Import
from mulin.core.imports.plan import RowProblem
from mulin.core.imports.registry import IMPORT_TYPES, list_import_types
from mulin.core.imports.undo import undo_values, undoing
from mulin.core.practices.state import get_feature_switches
from mulin.core.registry import Registry
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import refusal_as_message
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
    serve_list,
    serve_record,
)

TITLE = gettext_lazy("导入记录")
PAGE_SIZE = 50
MAX_INLINE_UNDO_ROWS = 500
COLUMNS = (
    Column(
        gettext_lazy("文件"),
        lambda source: Cell(source.name or IMPORT_TYPES[source.kind].title, reverse("imports:one", args=[source.uuid])),
    ),
    Column(gettext_lazy("类别"), lambda source: IMPORT_TYPES[source.kind].title),
    Column(gettext_lazy("导入时间"), "at", sort="at"),
    Column(gettext_lazy("经办人"), "importer"),
    Column(gettext_lazy("新增行"), "new", sort="new", numeric=True),
    Column(gettext_lazy("修改行"), "changed", sort="changed", numeric=True),
    Column(gettext_lazy("未变行"), "same", numeric=True),
    Column(gettext_lazy("退回行"), "left_out", sort="left_out", numeric=True),
    Column(gettext_lazy("状态"), lambda source: source.get_state_display()),
)
_next_steps: Registry[str, Callable[[Viewer], Link | None]] = Registry()


def register_next_step(name: str, find_link: Callable[[Viewer], Link | None]) -> None:
    """Register a link that the page of a finished import may offer."""
    _next_steps.add(name, find_link)


@declare_page_access(signed_in=True)
def list_past_imports(request: Request) -> HttpResponse:
    """List the imports that the user may see, newest first."""
    viewer = request.viewer
    kinds = [kind for kind in list_import_types() if viewer.can_somewhere(kind.verb)]
    if not kinds:
        raise Http404

    listing = Listing(
        title=TITLE,
        rows=gate.filter_visible(Import.objects.order_by("-at", "-pk"), viewer, "list"),
        filters=[
            SearchFilter(_("文件名"), ["name"]),
            ChoiceFilter("kind", _("类别"), [(kind.code, kind.title) for kind in kinds]),
            ChoiceFilter("state", _("状态"), Import.State.choices),
            DateFilter(_("导入日期"), "at__date"),
        ],
        columns=COLUMNS,
        prepare=_attach_importer_names,
        export=Export(NOBODY),
        empty=_("暂无导入记录"),
    )
    enabled_kinds = [kind for kind in kinds if get_feature_switches().is_enabled_for(f"imports:{kind.code}", viewer)]
    return serve_list(request, listing, "imports/past.html", {"kinds": enabled_kinds})


def _attach_importer_names(rows: list[Import]) -> list[Import]:
    actor_names = get_public_actor_names(source.by for source in rows)
    for source in rows:
        vars(source)["importer"] = actor_names.get(source.by, "")
    return rows


def _build_import_context(source: Import, request: Request) -> dict[str, Any]:
    viewer = request.viewer
    now = timezone.now()
    problems = _list_rejected_row_problems(source, viewer)
    actor_names = get_public_actor_names([source.by, source.undone_by])
    next_step_links = (find_link(viewer) for find_link in _next_steps.values())

    workbook = None
    if source.sheet:
        workbook = workbooks.find_unfinished_workbook(source.sha256, by=viewer, now=now)

    unreverted_rows = []
    if source.state == Import.State.PARTLY:
        unreverted_rows = list(undoing.list_unreverted_rows(source))

    return {
        "import": source,
        "kind": IMPORT_TYPES[source.kind],
        "who": actor_names.get(source.by, ""),
        "undone_by": actor_names.get(source.undone_by, ""),
        "problems": problems,
        "page": Paginator(problems, PAGE_SIZE).get_page(request.GET.get("page")),
        "workbook": workbook,
        "next_steps": [link for link in next_step_links if link],
        "days": undo_values.get_undo_period_days(now),
        "stay_columns": [_("涉及记录"), _("原因")],
        "stays": unreverted_rows,
    }


@declare_page_access(signed_in=True, post=True)
def show_import(request: Request, uuid: UUID) -> HttpResponse:
    """Show one import: its counts, its rejected rows, and anything that an undo could not reverse."""
    source = gate.get_visible_or_404(Import.objects.all(), request.viewer, "read", uuid=uuid)
    wrote_rows = bool(source.new or source.changed) or undoing.has_rows_to_revert(source)
    action = Action(
        _("撤销本次导入"),
        lambda _form: _undo_now_or_in_background(source, request.viewer),
        guard=partial(undoing.require_undo_period_running, source, timezone.now()),
        offered=source.state in undoing.UNDOABLE_STATES and wrote_rows,
        intro="imports/undo.html",
        note=_("撤销后如需恢复，须重新导入文件。"),
        success="",
        icon="undo-2",
    )
    record = Record(
        title=source.name or IMPORT_TYPES[source.kind].title,
        url=request.path,
        parent=Link(TITLE, reverse("imports:past")),
        template="imports/one.html",
        facts="imports/facts.html",
        context=lambda: _build_import_context(source, request) | {"undoable": action.is_offered},
    )
    upload_link = Link(_("继续导入"), reverse(f"imports:{source.kind}"), "upload")
    return serve_record(request, record, {"undo": action}, links=[upload_link])


def _list_rejected_row_problems(source: Import, viewer: Viewer) -> list[RowProblem]:
    """Return an import's problems, to its uploader only and while the uploaded file is still kept."""
    if source.upload is None:
        return []
    if staging.find_staged_upload(source.upload, owner=viewer.ref, now=timezone.now()) is None:
        return []
    return staging.load_upload_problems(str(source.upload))


@declare_page_access(signed_in=True, get=False, post=True)
def submit_import_undo(request: Request, uuid: UUID) -> HttpResponse:
    """Undo everything an import did, except rows that later data depends on."""
    source = gate.get_visible_or_404(Import.objects.all(), request.viewer, "read", uuid=uuid)
    with refusal_as_message(request):
        return redirect(_undo_now_or_in_background(source, request.viewer))
    return redirect("imports:one", uuid)


def _undo_now_or_in_background(source: Import, by: Viewer) -> str:
    """Undo a small import now and a large one as a job; return the URL that shows the outcome."""
    now = timezone.now()
    if source.new + source.changed > MAX_INLINE_UNDO_ROWS:
        with transaction.atomic():
            if undoing.begin_import_undo(source, by=by, now=now):
                job = jobs.enqueue_job(UNDO_JOB, by=by, now=now, facts={"import": str(source.uuid)})
                return reverse("jobs:progress", args=[job.uuid])
    else:
        undoing.undo_whole_import(source, by=by, now=now)

    return reverse("imports:one", args=[source.uuid])
