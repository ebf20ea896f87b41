"""What a work summary said when it was downloaded, and how it differs now.

A summary counts what its reader may see, so it is compared only with her own downloads.
"""

from __future__ import annotations

from dataclasses import dataclass
from datetime import date, datetime

from mulin.apps.reports.models import SummaryDownload
from mulin.apps.reports.work_summary import WorkSummary
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.publications.summary_titles import blank_titles
from mulin.core.worklog.periods import Period


@dataclass(frozen=True)
class ChangedParagraph:
    """The sentences of a paragraph that only the downloaded version has, and those that only today's has."""

    heading: str
    was: str
    now: str


@dataclass(frozen=True)
class SummaryChanges:
    """How a summary differs from the version that was downloaded on a day."""

    downloaded_on: date
    paragraphs: list[ChangedParagraph]


def _build_lookups(period: Period, place_path: str, viewer: Viewer) -> dict[str, str | date]:
    return {"first_day": period.first, "last_day": period.last, "place_path": place_path, "by": viewer.ref}


def remember_download(summary: WorkSummary, period: Period, place_path: str, viewer: Viewer, now: datetime) -> None:
    """Keep a summary's sentences without their titles, unless its period has days to come."""
    if period.last > to_local_date(now):
        return

    sentences = {heading: list(map(blank_titles, texts)) for heading, texts in summary.sentences.items()}
    SummaryDownload.objects.create(**_build_lookups(period, place_path, viewer), sentences=sentences, at=now)


def _list_changed_paragraphs(summary: WorkSummary, download: SummaryDownload) -> list[ChangedParagraph]:
    paragraphs = []
    for heading in dict.fromkeys([*summary.sentences, *download.sentences]):
        old_sentences = download.sentences.get(heading, [])
        new_sentences = {blank_titles(sentence): sentence for sentence in summary.sentences.get(heading, [])}

        old_text = "".join(sentence for sentence in old_sentences if sentence not in new_sentences)
        new_text = "".join(sentence for blanked, sentence in new_sentences.items() if blanked not in old_sentences)
        if old_text or new_text:
            paragraphs.append(ChangedParagraph(heading, old_text, new_text))
    return paragraphs


def find_changes(summary: WorkSummary, period: Period, place_path: str, viewer: Viewer) -> SummaryChanges | None:
    """Compare a summary with the latest download that differs: downloading it again tells its recipient nothing."""
    downloads = SummaryDownload.objects.filter(**_build_lookups(period, place_path, viewer))
    for download in downloads.order_by("-pk"):
        if paragraphs := _list_changed_paragraphs(summary, download):
            return SummaryChanges(to_local_date(download.at), paragraphs)
    return None
