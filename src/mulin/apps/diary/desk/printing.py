"""Printing a diary: a year's volume, and the excerpts about one person.

Only its writer prints it, and whoever it was handed over to.
"""

from __future__ import annotations

from uuid import UUID

from django.contrib import messages
from django.core.paginator import Paginator
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.apps.diary.paper import render_diary_excerpts_for_person, render_diary_volume
from mulin.apps.diary.queries import volumes as queries
from mulin.apps.diary.queries.entries import ROWS, get_diary_handover_time
from mulin.core.access.actions.access_log import log_access
from mulin.core.access.actor_names import get_public_actor_names
from mulin.core.dates import to_local_date
from mulin.core.web.pages import Request, declare_page_access

YEARS = range(1900, 3000)


@declare_page_access(verb="voice.record")
def download_diary_volume(request: Request, year: int, part: int = 0, uuid: UUID | None = None) -> HttpResponse:
    """Return the PDF of a year's diary: the viewer's own or, with `uuid`, one that a colleague handed over.

    A year with too many entries for one volume is split into several, and `part` counts those from 1. It is 0 for a
    year's only volume.
    """
    viewer = request.viewer
    author = f"login:{uuid}" if uuid else viewer.ref
    handed_over_at = get_diary_handover_time(viewer, author) if author != viewer.ref else None
    if year not in YEARS:
        raise Http404

    entries = queries.list_diary_volume_entries(viewer, year, part, author=author, until=handed_over_at)
    writer = get_public_actor_names([author]).get(author, "") or _("已离职的社工")
    return render_diary_volume(entries, writer=writer, year=year, part=part, until=handed_over_at)


@declare_page_access(verb="voice.record", post=True)
def list_diary_entries_about_person(request: Request, uuid: UUID) -> HttpResponse:
    """List the viewer's entries about one person, to select and print for that person; each access is logged."""
    viewer = request.viewer
    now = timezone.now()
    person, entries = queries.get_person_and_diary_mentions(viewer, uuid)
    page = Paginator(entries, ROWS).get_page(request.GET.get("page"))
    if not page.paginator.count:
        raise Http404

    if request.method == "POST":
        selected_entries = queries.filter_selected_diary_entries(entries, set(request.POST.getlist("entry")))
        if not selected_entries:
            messages.error(request, _("请先勾选要打印的日记。"))
            return redirect("diary:about", uuid=uuid)
        return render_diary_excerpts_for_person(person, selected_entries, writer=viewer.name, today=to_local_date(now))

    with log_access(subjects=[person.uuid], field="diary", purpose=gettext_noop("把日记抄给本人"), by=viewer, now=now):
        return render(request, "diary/about.html", {"person": person, "page": page, "today": to_local_date(now)})
