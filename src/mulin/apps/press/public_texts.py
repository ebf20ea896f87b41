"""Registration of the texts of articles and the newspaper, for take-downs."""

from __future__ import annotations

from collections.abc import Iterator

from mulin.apps.press.actions.issue_publishing import KIND
from mulin.apps.press.actions.redaction import rewrite_newspaper_issues
from mulin.apps.press.models.issues import Issue
from mulin.core.records.models import Thread
from mulin.core.takedowns import registry


def _iter_printed_texts(thread: Thread) -> Iterator[str]:
    """Yield the texts that can be taken down under a thread, if it is a newspaper's.

    All issues of a place share one thread, so these are the texts of every printed issue, latest first. They may
    differ from the articles that they were taken from.
    """
    is_newspaper_thread = thread.kind == KIND
    if not is_newspaper_thread:
        return

    issues = Issue.objects.filter(place_path=thread.place_path).exclude(printed_at=None).defer("sheet")
    for issue in issues.order_by("-number"):
        for piece in issue.pieces:
            yield from (piece.title, piece.deck, piece.byline, *piece.text)
            if piece.photo:
                yield from (piece.photo.caption, piece.photo.alt, piece.photo.credit)


def register_public_texts() -> None:
    registry.register(
        "press",
        registry.PublicTexts(
            untouched=("press.Review", "press.Photo.names"),
            copies=_iter_printed_texts,
            rewrite_copies=rewrite_newspaper_issues,
        ),
    )
