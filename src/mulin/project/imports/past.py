"""Pages of past imports: their results, the returned rows, and undoing."""

from __future__ import annotations

from uuid import UUID

from django.core.paginator import Paginator
from django.db import transaction
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone

from mulin.core import gate, jobs
from mulin.core.access.naming import names
from mulin.core.gate import Viewer
from mulin.core.pages import Request, page
from mulin.core.submit import press
from mulin.project.imports import kept, staging, undoing, workbooks
from mulin.project.imports.background import UNDO
from mulin.project.imports.lists import KINDS
from mulin.project.imports.models import Import
from mulin.project.imports.plan import Problem

ROWS, MANY = 50, 500


@page(signed_in=True)
def past(request: Request) -> HttpResponse:
    """Every list that whoever asks may look after, the newest first."""
    viewer = request.viewer
    kinds = [kind for kind in KINDS.values() if viewer.can_somewhere(kind.verb)]
    if not kinds:
        raise Http404
    rows = gate.visible(Import.objects.order_by("-at", "-pk"), viewer, "list")
    found = Paginator(rows, ROWS).get_page(request.GET.get("page"))
    whose = names(one.by for one in found)
    listed = [(one, KINDS[one.kind].title, whose.get(one.by, "")) for one in found]
    return render(request, "imports/past.html", {"page": found, "listed": listed, "kinds": kinds})


@page(signed_in=True)
def one(request: Request, uuid: UUID) -> HttpResponse:
    """One import: its figures, the rows that went back, what undoing it would do or could not do."""
    viewer, now = request.viewer, timezone.now()
    source = gate.get(Import.objects.all(), viewer, "read", uuid=uuid)
    problems = _returned(source, viewer)
    called = names([source.by, source.undone_by])
    context = {
        "import": source,
        "kind": KINDS[source.kind],
        "who": called.get(source.by, ""),
        "undone_by": called.get(source.undone_by, ""),
        "problems": problems,
        "page": Paginator(problems, ROWS).get_page(request.GET.get("page")),
        "wrote": source.made.exists() or source.changes.exists(),
        "workbook": source.sheet and workbooks.find_waiting(source.sha256, by=viewer, now=now),
        "days": kept.days(now),
        "stays": list(undoing.stays(source)) if source.state == Import.State.PARTLY else [],
    }
    return render(request, "imports/one.html", context)


def _returned(source: Import, viewer: Viewer) -> list[Problem]:
    """What was wrong, while the file is kept for whoever brought it."""
    if source.upload is None or staging.find(source.upload, owner=viewer.ref, now=timezone.now()) is None:
        return []
    return staging.problems_of(str(source.upload))


@page(signed_in=True, get=False, post=True)
def undo(request: Request, uuid: UUID) -> HttpResponse:
    """Take everything back that the list did, as far as nothing was built on it."""
    viewer, now = request.viewer, timezone.now()
    source = gate.get(Import.objects.all(), viewer, "read", uuid=uuid)
    with press(request):
        if source.new + source.changed > MANY:
            with transaction.atomic():
                if undoing.begin(source, by=viewer, now=now):
                    job = jobs.ask(UNDO, by=viewer, now=now, facts={"import": str(uuid)})
                    return redirect("jobs:progress", job.uuid)
        else:
            undoing.undo(source, by=viewer, now=now)
    return redirect("imports:one", uuid)
