"""Taking photos, their captions and names out of the newspaper.

An issue holds its text twice. Its `slots` are the stories on offer, with the editors' changes. Its `content` is the
JSON of the pieces as they were last laid out, which `issue.pieces` parses. An issue that is not yet printed is laid
out again from the current news and its slots. For a printed issue, `content` itself is changed.

A PDF holds a caption as glyphs and again as alternative text, so a printed issue is set anew from its stored pieces.
"""

from __future__ import annotations

import json
from collections.abc import Callable, Collection
from contextlib import suppress
from dataclasses import replace
from datetime import datetime
from functools import partial
from uuid import UUID

from django.db.models import F, Q, Value
from django.db.models.functions import Replace
from django.utils.translation import gettext_lazy

from mulin.apps.press.actions.issue_publishing import KIND, render_large_print_edition, store_newspaper_issue_pdfs
from mulin.apps.press.actions.issues import (
    PPI,
    compress_page_image,
    map_pieces_to_start_pages,
    replace_page_images,
    request_new_newspaper_layout,
)
from mulin.apps.press.models.issues import Correction, Issue, Output, Slot
from mulin.apps.press.queries import issues as queries
from mulin.apps.press.rules import issue_composition
from mulin.apps.press.rules.issue_composition import ComposedPiece
from mulin.apps.press.rules.masking import mask_names
from mulin.core import jobs
from mulin.core.events import FileRemoved
from mulin.core.gate import SYSTEM
from mulin.core.jobs.work import JobRun
from mulin.core.places.place_entries import write_place_register_entries
from mulin.core.places.queries import get_community_path
from mulin.core.records import attachments
from mulin.core.records.locking import lock_row
from mulin.core.records.models import Thread
from mulin.core.takedowns.masking import Rewrite, rewrite_value
from mulin.core.takedowns.registry import TextChange
from mulin.engines.typeset import BadSheet, NoFont
from mulin.engines.typeset.newspaper import Layout, fit_to_fewest_pages, render_issue_pdf, render_issue_pngs

JOB = "press.reprint"
MAX_PAGES_REPRINTED_INLINE = 2  # typesetting more pages would hold the database for seconds, so a job does it
SLOT_TEXTS = ("offered", "offered_deck", "offered_text", "title", "deck", "text")
PIECE_REFERENCES = ("key", "section", "number", "link")
REFIT_NODE_BUDGET = 300  # every piece is pinned to its page, so there is little to search


def on_file_removed(event: FileRemoved) -> None:
    """Remove a deleted photo and its caption from the newspaper."""
    redact_newspaper_issues(files=[event.file], now=event.at)


def _remove_photo(piece: ComposedPiece, files: Collection[str]) -> ComposedPiece:
    """Return a piece without its photo, if that is one of these files."""
    if piece.photo and piece.photo.file in files:
        return replace(piece, photo=None)
    return piece


def redact_newspaper_issues(
    *, now: datetime, files: Collection[str] = (), names: Collection[str] = (), keys: Collection[str] = ()
) -> None:
    """Remove photos from all issues, and names from the pieces with the given keys; needs a transaction.

    `mask_names` replaces the names with 某某 ("so-and-so"), either in a string or in all the texts of a piece.
    """
    for name in names:
        placeholder = mask_names(name, names)  # 某某, or the name itself if it is too short to be masked
        masked_texts = {field: Replace(field, Value(name), Value(placeholder)) for field in SLOT_TEXTS}
        Slot.objects.filter(key__in=keys).update(**masked_texts)
        Correction.objects.filter(key__in=keys).update(text=masked_texts["text"])

    # `version` counts an issue's changes and `laid` is the version last laid out. While they differ a layout is
    # pending, which may already have read the photos or names although they are not in `content` yet.
    affected = Q(printed_at=None) & ~Q(laid=F("version"))
    for text in (*files, *names):
        affected |= Q(content__contains=text)

    for uuid in list(Issue.objects.filter(affected).order_by("pk").values_list("uuid", flat=True)):
        issue = lock_row(Issue, "place", uuid=uuid)
        if issue is None:
            continue

        if issue.printed_at is None:
            # The new layout starts again from the current photos and texts, so `content` need not be edited.
            request_new_newspaper_layout(issue, by=SYSTEM, now=now)
            continue

        pieces = [_remove_photo(piece, files) for piece in issue.pieces]
        pieces = [mask_names(piece, names) if piece.key in keys else piece for piece in pieces]
        if pieces != issue.pieces:
            issue.content = issue_composition.dump_newspaper_pieces(pieces)
            _recall_printed_newspaper_issue(issue, now)


def _choose_rewrite(change: TextChange, key: str, *, is_about_newspaper: bool) -> Rewrite:
    """Return the function that applies a take-down to the texts of the piece with this key.

    `change.rewrite` is for a text about a thread that was taken down. `change.rewrite_copy` is for any other text,
    in which it changes only quotations from that thread.
    """
    _kind, _colon, thread_number = key.partition(":")  # the key of a piece about a thread is "kind:number"
    if is_about_newspaper or thread_number in change.numbers:
        return change.rewrite
    return change.rewrite_copy


def _rewrite_row_texts(row: Slot | Correction, fields: Collection[str], rewrite: Rewrite) -> bool:
    """Rewrite and save text columns, cutting what no longer fits; return whether any changed."""
    changed_fields = []
    for name in fields:
        text = rewrite_value(getattr(row, name), rewrite)
        if text != getattr(row, name):
            max_length = getattr(row._meta.get_field(name), "max_length", None)
            setattr(row, name, text[:max_length])
            changed_fields.append(name)

    if changed_fields:
        row.save(update_fields=changed_fields)

    return bool(changed_fields)


def _rewrite_issue_pieces(
    issue: Issue, get_rewrite_for_key: Callable[[str], Rewrite], hidden_files: Collection[str]
) -> list[ComposedPiece]:
    """Return an issue's pieces with their texts rewritten and hidden photos removed; the issue is not changed."""
    stored_pieces = json.loads(issue.content)
    rewritten_pieces = [
        rewrite_value(piece, get_rewrite_for_key(piece["key"]), fixed_keys=PIECE_REFERENCES) for piece in stored_pieces
    ]
    pieces = issue_composition.load_newspaper_pieces(json.dumps(rewritten_pieces))
    return [_remove_photo(piece, hidden_files) for piece in pieces]


def rewrite_newspaper_issues(change: TextChange) -> None:
    """Apply a take-down of public text, or its restoration, to the community's issues.

    A printed issue that changes is set anew.
    """
    issues = Issue.objects.filter(place_path__startswith=get_community_path(change.place_path))
    # The places whose newspaper is itself what was taken down.
    newspaper_paths = set(
        Thread.objects.filter(kind=KIND, number__in=change.numbers).values_list("place_path", flat=True)
    )
    for uuid in list(issues.order_by("pk").values_list("uuid", flat=True)):
        issue = lock_row(Issue, "place", uuid=uuid)
        if issue is None:
            continue

        get_rewrite_for_key = partial(_choose_rewrite, change, is_about_newspaper=issue.place_path in newspaper_paths)
        any_slot_changed = False
        for slot in issue.slots.all():
            if _rewrite_row_texts(slot, SLOT_TEXTS, get_rewrite_for_key(slot.key)):
                any_slot_changed = True
        for correction in Correction.objects.filter(issue=issue):
            _rewrite_row_texts(correction, ["text"], get_rewrite_for_key(correction.key))

        pieces = _rewrite_issue_pieces(issue, get_rewrite_for_key, change.hidden_files)
        if issue.printed_at is None:
            if any_slot_changed or pieces != issue.pieces:
                request_new_newspaper_layout(issue, by=SYSTEM, now=change.now)
        elif pieces != issue.pieces:
            issue.content = issue_composition.dump_newspaper_pieces(pieces)
            _recall_printed_newspaper_issue(issue, change.now)


def _redo_printed_newspaper_layout(issue: Issue, pages: int) -> Layout:
    """Lay out a printed issue again with each piece on its old page, or else with one more page.

    Raises
    ------
    BadSheet
        A piece would be lost.
    """
    pieces = issue.pieces
    photos = queries.read_photo_files(pieces)
    pinned_pages = {piece.key: piece.page for piece in pieces}
    stories = [
        replace(issue_composition.build_typesetter_story(piece, photos, issue.site), must=True) for piece in pieces
    ]

    layout = fit_to_fewest_pages(stories, [pages], pins=pinned_pages, seed=issue.seed, node_budget=REFIT_NODE_BUDGET)
    if layout.dropped:
        layout = fit_to_fewest_pages(stories, [pages + 1], seed=issue.seed, node_budget=issue.node_budget)

    if layout.dropped:
        raise BadSheet("稿件", layout.dropped[0].reason)

    return layout


def _recall_printed_newspaper_issue(issue: Issue, now: datetime) -> None:
    """Save a printed issue's changed `content`, delete its PDFs and page images, then reprint it or queue that.

    The files go whether or not new ones can be made. The web edition remains.
    """
    # `pictures` holds one image for each printed page, but is empty if an earlier recall still awaits its reprint.
    # The pages on which the pieces start then give the best count available.
    page_image_count = issue.pictures.count()
    start_pages = [piece.page for piece in issue.pieces]
    pages = max(page_image_count, *start_pages)
    issue.remarks = "[]"  # they quote headlines
    issue.save(update_fields=["content", "remarks"])
    replace_page_images(issue, [])
    with write_place_register_entries(
        issue.place_path, kind=KIND, title=issue.name, by=SYSTEM, now=now, public=True
    ) as writer:
        for output in issue.outputs.select_related("file"):
            output.delete()
            attachments.delete_attachment(output.file, by=SYSTEM, now=now)
        writer.add_entry("issue_recalled", name=issue.name, issue=issue.number)

    if pages <= MAX_PAGES_REPRINTED_INLINE:
        with suppress(BadSheet, NoFont):  # the job tries again and reports the cause
            reprint_newspaper_issue(uuid=issue.uuid, pages=pages, now=now)
            return

    jobs.enqueue_job(JOB, by=SYSTEM, now=now, facts={"issue": str(issue.uuid), "pages": pages})


def reprint_newspaper_issue(*, uuid: UUID, pages: int, now: datetime) -> None:
    """Make new files for a recalled newspaper issue, unless it has files by then or was recalled again."""
    issue = Issue.objects.select_related("place").get(uuid=uuid)
    laid_at = issue.laid_at or now
    recalled_content = issue.content
    paper = queries.build_masthead(issue, laid_at)
    layout = _redo_printed_newspaper_layout(issue, pages)
    placed_pieces = queries.assign_pieces_to_pages(issue.pieces, map_pieces_to_start_pages(layout))
    issue.content = issue_composition.dump_newspaper_pieces(placed_pieces)

    pdfs = {
        Output.Kind.PAPER: render_issue_pdf(paper, layout).pdf,
        Output.Kind.LARGE: render_large_print_edition(issue, paper),
    }
    pictures = [compress_page_image(png) for png in render_issue_pngs(paper, layout, ppi=PPI)]

    with write_place_register_entries(
        issue.place_path, kind=KIND, title=issue.name, by=SYSTEM, now=now, public=True
    ) as writer:
        if issue.outputs.exists():
            return

        unchanged_issue = Issue.objects.filter(pk=issue.pk, content=recalled_content).exclude(printed_at=None)
        was_updated = unchanged_issue.update(content=issue.content)
        if was_updated:
            replace_page_images(issue, pictures)
            hashes = store_newspaper_issue_pdfs(issue, writer.thread, pdfs, now)
            writer.add_entry("issue_reprinted", name=issue.name, issue=issue.number, files=hashes)


def _run_reprint_job(work: JobRun) -> None:
    with work.keep_lease_alive():
        reprint_newspaper_issue(uuid=UUID(work.facts["issue"]), pages=work.facts["pages"], now=work.now())


def register_reprint_job() -> None:
    jobs.register(JOB, _run_reprint_job, title=gettext_lazy("报纸排版"))
