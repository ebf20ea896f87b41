"""What an editor is offered for an issue: further photos of a piece, and events that nobody has reported on."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass

from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.press.models import Article, Issue, Photo, Slot, State
from mulin.apps.press.rules.issue_composition import ComposedPiece
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import ANONYMOUS, Viewer
from mulin.core.records.models import Attachment
from mulin.core.worklog.models import Category
from mulin.core.worklog.queries import list_events
from mulin.core.worklog.sources import Event, EventQuery

_MAX_EVENTS = 8
_MAX_NAMED_PIECES = 4
_INTERNAL_CATEGORIES = (Category.WORK, Category.PARTY_MEETING)


@dataclass(frozen=True)
class OfferedPhoto:
    """A photo for a piece, and the address at which the editor sees it."""

    file: Attachment
    url: str


def list_offered_photos(slot: Slot, viewer: Viewer) -> list[OfferedPhoto]:
    """Return the public photos of a piece's record, then those of its event in the viewer's work log."""
    if not slot.number:
        return []

    files = Attachment.objects.filter(thread__number=slot.number, content_type="image/jpeg").exclude(role="sheet")
    public_files = gate.filter_visible(files, ANONYMOUS, "read").order_by("pk")
    photos = [OfferedPhoto(file, reverse("photo", args=[file.uuid])) for file in public_files]

    article = Article.objects.filter(thread__number=slot.number).first()
    number = article.event_number if article else slot.number
    for event in list_events(EventQuery(viewer=viewer, numbers=[number])):
        photos += [
            OfferedPhoto(file, reverse("worklog:file", args=[number, event.order, file.uuid])) for file in event.photos
        ]
    return photos


def list_issue_events(issue: Issue, viewer: Viewer) -> list[Event]:
    """Return the events of an issue's period that may interest residents."""
    query = EventQuery(viewer=viewer, first_day=to_local_date(issue.since), path=issue.place_path)
    return [event for event in list_events(query) if event.category not in _INTERNAL_CATEGORIES]


def filter_unreported_events(events: list[Event]) -> list[Event]:
    """Keep some unannounced events without an article, those with photos first; only an article makes them public."""
    articles = Article.objects.filter(about__in=[event.key for event in events]).exclude(state=State.DROPPED)
    reported_keys = set(articles.values_list("about", flat=True))
    unreported_events = [event for event in events if not event.thread.public and event.key not in reported_keys]
    return sorted(unreported_events, key=lambda event: not event.photos)[:_MAX_EVENTS]


def name_pieces_with_unchecked_photos(pieces: Iterable[ComposedPiece]) -> str:
    """Return the titles of the pieces of whose photo nobody has said who is on it."""
    titles = {piece.photo.file: f"《{piece.heading}》" for piece in pieces if piece.photo}
    checked_files = set(map(str, Photo.objects.filter(file__uuid__in=titles).values_list("file__uuid", flat=True)))
    unchecked_titles = [title for file, title in titles.items() if file not in checked_files]

    named_titles = "".join(unchecked_titles[:_MAX_NAMED_PIECES])
    if len(unchecked_titles) <= _MAX_NAMED_PIECES:
        return named_titles
    return _("%(titles)s等 %(n)s 篇") % {"titles": named_titles, "n": len(unchecked_titles)}
