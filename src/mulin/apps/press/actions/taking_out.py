"""Taking photos, their captions and names out of the newspaper.

A PDF holds a caption as glyphs and again as alternative text, so a printed issue is set anew from its stored pieces.
"""

from __future__ import annotations

from collections.abc import Collection
from contextlib import suppress
from dataclasses import replace
from datetime import datetime
from uuid import UUID

from django.db.models import F, Q, Value
from django.db.models.functions import Replace
from django.utils.translation import gettext_lazy

from mulin.apps.press.actions.issues import PPI, first_pages, keep_pictures, lay_out_again, smaller
from mulin.apps.press.actions.printing import KIND, keep_files, large_print
from mulin.apps.press.models.issues import Correction, Issue, Output, Slot
from mulin.apps.press.queries import issues as queries
from mulin.apps.press.rules import composing
from mulin.apps.press.rules.masking import masked
from mulin.core import jobs
from mulin.core.events import FileRemoved
from mulin.core.gate import SYSTEM
from mulin.core.jobs.work import JobRun
from mulin.core.places.acts import write_place_entries
from mulin.core.records import attachments
from mulin.core.records.locking import lock_row
from mulin.engines.typeset import BadSheet, NoFont
from mulin.engines.typeset.newspaper import Layout, page_pictures, printed, spread

JOB = "press.reprint"
AT_ONCE = 2  # pages; setting more would hold the database for seconds, so a job does it
SLOT_TEXTS = ("offered", "offered_deck", "offered_text", "title", "deck", "text")
NODES = 300  # every piece is pinned to its page, so there is little to search


def on_file_removed(event: FileRemoved) -> None:
    """Remove a deleted photo and its caption from the newspaper."""
    take_out(files=[event.file], now=event.at)


def take_out(
    *, now: datetime, files: Collection[str] = (), names: Collection[str] = (), keys: Collection[str] = ()
) -> None:
    """Remove photos from all issues, and names from the pieces with the given keys; needs a transaction."""
    for name in names:
        texts = {field: Replace(field, Value(name), Value(masked(name, names))) for field in SLOT_TEXTS}
        Slot.objects.filter(key__in=keys).update(**texts)
        Correction.objects.filter(key__in=keys).update(text=texts["text"])
    touched = Q(printed_at=None) & ~Q(laid=F("version"))  # its pages may be about to show them
    for text in (*files, *names):
        touched |= Q(content__contains=text)
    for uuid in list(Issue.objects.filter(touched).order_by("pk").values_list("uuid", flat=True)):
        issue = lock_row(Issue, "place", uuid=uuid)
        if issue is None:
            continue
        pieces = [replace(one, photo=None) if one.photo and one.photo.file in files else one for one in issue.pieces]
        pieces = [masked(one, names) if one.key in keys else one for one in pieces]
        if issue.printed_at is None:
            lay_out_again(issue, by=SYSTEM, now=now)
        elif pieces != issue.pieces:
            issue.content = composing.dump(pieces)
            _recall(issue, now)


def _refit(issue: Issue, pages: int, then: datetime) -> Layout:
    """Lay out a printed issue again with each piece on its old page, or else with one more page.

    Raises
    ------
    BadSheet
        A piece would be lost.
    """
    pieces, fillers = issue.pieces, queries.fillers(issue, then)
    photos, pins = queries.photos(pieces), {piece.key: piece.page for piece in pieces}
    stories = [replace(composing.as_story(piece, photos, issue.site), must=True) for piece in pieces]
    layout = spread(stories, [pages], pins=pins, seed=issue.seed, node_budget=NODES, fillers=fillers)
    if layout.dropped:
        layout = spread(stories, [pages + 1], seed=issue.seed, node_budget=issue.node_budget, fillers=fillers)
    if layout.dropped:
        raise BadSheet("稿件", layout.dropped[0].reason)
    return layout


def _recall(issue: Issue, now: datetime) -> None:
    """Delete a printed issue's PDFs and page images at once, then reprint it or queue the reprint.

    The files go whether or not new ones can be made. The web edition remains.
    """
    pages = max(issue.pictures.count(), *(piece.page for piece in issue.pieces))
    issue.remarks = "[]"  # they quote headlines
    issue.save(update_fields=["content", "remarks"])
    keep_pictures(issue, [])
    with write_place_entries(issue.place_path, kind=KIND, title=issue.name, by=SYSTEM, now=now, public=True) as acts:
        for output in issue.outputs.select_related("file"):
            output.delete()
            attachments.delete_attachment(output.file, by=SYSTEM, now=now)
        acts.add_entry("issue_recalled", name=issue.name, issue=issue.number)
    if pages <= AT_ONCE:
        with suppress(BadSheet, NoFont):  # the job tries again and reports the cause
            reprint(uuid=issue.uuid, pages=pages, now=now)
            return
    jobs.enqueue_job(JOB, by=SYSTEM, now=now, facts={"issue": str(issue.uuid), "pages": pages})


def reprint(*, uuid: UUID, pages: int, now: datetime) -> None:
    """Make new files for a recalled issue, unless it has files by then or was recalled again."""
    issue = Issue.objects.select_related("place").get(uuid=uuid)
    then, content = issue.laid_at or now, issue.content
    paper, layout = queries.paper(issue, then), _refit(issue, pages, then)
    issue.content = composing.dump(queries.standing(issue.pieces, first_pages(layout)))
    made = {Output.Kind.PAPER: printed(paper, layout).pdf, Output.Kind.LARGE: large_print(issue, paper)}
    pictures = [smaller(png) for png in page_pictures(paper, layout, ppi=PPI)]
    with write_place_entries(issue.place_path, kind=KIND, title=issue.name, by=SYSTEM, now=now, public=True) as acts:
        unchanged = Issue.objects.filter(pk=issue.pk, content=content).exclude(printed_at=None)
        if not issue.outputs.exists() and unchanged.update(content=issue.content):
            keep_pictures(issue, pictures)
            files = keep_files(issue, acts.thread, made, now)
            acts.add_entry("issue_reprinted", name=issue.name, issue=issue.number, files=files)


def _run(work: JobRun) -> None:
    with work.held():
        reprint(uuid=UUID(work.facts["issue"]), pages=work.facts["pages"], now=work.now())


def register() -> None:
    jobs.register(JOB, _run, title=gettext_lazy("排报纸"))
