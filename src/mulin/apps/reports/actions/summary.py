"""Working on a summary's draft and outline. All of it can be changed again, so it writes no entry."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import datetime

from django.db import transaction
from django.http import Http404

from mulin.apps.reports.models import SummaryLine, SummaryOutline
from mulin.apps.reports.queries.summary import DEFAULT_TITLES, SummarySubject, load_outline
from mulin.apps.reports.rules.outline import parse_outline
from mulin.apps.reports.summary_lines import DraftLine, DraftSection
from mulin.apps.reports.work_summary import WorkSummary
from mulin.core import gate
from mulin.core.forms.concurrent_edits import describe_edit_conflict
from mulin.core.gate import Viewer
from mulin.core.refusals import Changed


@dataclass(frozen=True, kw_only=True)
class LineEdit:
    """What was sent for a line; `opened_text` and `wording` are the writer's and Mulin's words as the form had them."""

    text: str
    opened_text: str = ""
    wording: str = ""
    is_checked: bool = False  # she has compared her words with that wording
    continues: bool | None = None
    target: DraftSection | None = None
    teaches: bool = False
    step: int = 0  # up or down


@contextmanager
def _lock_drafts(subject: SummarySubject, by: Viewer) -> Iterator[SummaryOutline]:
    """Check the permission and hold the outline's row, so that two editors write in turn."""
    if not gate.has_permission(by, "write", SummaryOutline(**subject.owner_lookups)):
        raise Http404

    with transaction.atomic():
        outline_row, _created = SummaryOutline.objects.select_for_update().get_or_create(
            place_path=subject.place.path, author=subject.author
        )
        yield outline_row


def _store_columns(
    subject: SummarySubject, column: str, values_by_key: Mapping[str, object], by: Viewer, now: datetime
) -> None:
    """Write one column of some lines, and leave what a colleague has put into the others."""
    rows = [
        SummaryLine(**subject.draft_lookups, key=key, by=by.ref, at=now, **{column: value})
        for key, value in values_by_key.items()
    ]
    SummaryLine.objects.bulk_create(
        rows, update_conflicts=True, update_fields=[column, "by", "at"], unique_fields=[*subject.draft_lookups, "key"]
    )


def tick_summary_line(*, subject: SummarySubject, line_key: str, is_ticked: bool, by: Viewer, now: datetime) -> None:
    """Put a line into the paper, or leave it out."""
    with _lock_drafts(subject, by):
        _store_columns(subject, "is_ticked", {line_key: is_ticked}, by, now)


def _apply_text(row: SummaryLine, edit: LineEdit) -> None:
    """Take her words if she changed them, unless a colleague has changed them too."""
    is_mulins = edit.text.split() == edit.wording.split() and edit.text != edit.opened_text
    text = "" if is_mulins else edit.text
    if text not in (edit.opened_text, row.text):
        if row.text != edit.opened_text:
            raise Changed(describe_edit_conflict(row.text, text))
        if not row.text:
            row.is_ticked = True
        row.former_text = row.text or row.former_text
        row.text = text
        row.wording = edit.wording
    elif edit.is_checked and text == row.text:
        row.wording = edit.wording

    if not row.text:
        row.wording = ""


def _compute_positions(summary: WorkSummary, line: DraftLine, step: int) -> dict[str, int]:
    """Return the positions of a section's listed lines after one of them has moved a step."""
    keys = [other.key for other in summary.lines if other.heading == line.heading and other.is_listed]
    if line.key not in keys:
        keys.append(line.key)

    position = keys.index(line.key)
    keys.insert(max(position + step, 0), keys.pop(position))
    return {key: position for position, key in enumerate(keys)}


def save_summary_line(*, summary: WorkSummary, line: DraftLine, edit: LineEdit, by: Viewer, now: datetime) -> None:
    """Rewrite, add or move a line; an empty text restores Mulin's wording, or deletes a line that has none."""
    subject = summary.subject
    with _lock_drafts(subject, by) as outline_row:
        row, _created = SummaryLine.objects.get_or_create(**subject.draft_lookups, key=line.key, defaults={"at": now})
        _apply_text(row, edit)
        if not (row.text or line.result):
            row.delete()
            return

        if edit.target:
            row.heading = edit.target.title
            row.position = None
        elif row.text and not row.heading:
            row.heading = line.heading  # her words stay there, also if the record goes
        if edit.continues is not None:
            row.continues = edit.continues
        row.by = by.ref
        row.at = now
        row.save()

        if edit.step and not edit.target:
            _store_columns(subject, "position", _compute_positions(summary, line, edit.step), by, now)

        if edit.target and edit.teaches and line.category and not edit.target.is_enumerated:
            # The lines that move along would otherwise push others out of their new heading's first three.
            ticks = {other.key: True for other in summary.lines if other.is_proposed and other.stored.is_ticked is None}
            _store_columns(subject, "is_ticked", ticks, by, now)
            outline_row.categories[line.category] = edit.target.title
            outline_row.save()


def save_summary_outline(*, subject: SummarySubject, text: str, by: Viewer) -> None:
    """Replace the headings; an empty text returns to the sub-district's, or to Mulin's."""
    with _lock_drafts(subject, by) as outline_row:
        former_outline, _row = load_outline(subject)
        if parse_outline(text) == list(former_outline.headings):
            return

        if text:
            outline_row.successors = former_outline.successors
            outline_row.categories = former_outline.categories
        else:
            # What stood under her headings goes back to those whose place they took.
            outline_row.successors = {former_outline.follow_title(title): title for title in DEFAULT_TITLES}
            for title in DEFAULT_TITLES:
                outline_row.successors.pop(title, None)
        outline_row.text = text
        outline_row.save()


def save_heading_successors(*, subject: SummarySubject, successors: Mapping[str, str], by: Viewer) -> None:
    """Say under which headings go the lines of those that the outline does not have."""
    with _lock_drafts(subject, by) as outline_row:
        outline, _row = load_outline(subject)
        # A renamed heading follows too, as the communities' drafts may have lines under it.
        outline_row.successors |= {outline.follow_title(title): other for title, other in successors.items()}
        outline_row.successors |= successors
        outline_row.save()


def save_summary_signature(*, subject: SummarySubject, signature: str, has_letterhead: bool, by: Viewer) -> None:
    with _lock_drafts(subject, by) as outline_row:
        outline_row.signature = signature
        outline_row.has_letterhead = has_letterhead
        outline_row.save()
