"""What a work summary said when it was downloaded, and how it differs now.

A summary counts what its reader may see, so it is compared only with her own downloads.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterable
from dataclasses import dataclass
from datetime import date, datetime

from mulin.apps.reports.models import SummaryDownload
from mulin.apps.reports.summary_lines import compute_key
from mulin.apps.reports.work_summary import WorkSummary
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.publications.results import ResultKind
from mulin.core.publications.summary_titles import blank_titles

# The parts of `SummaryDownload.sentences`. Earlier releases kept a list of totals under each heading.
_TOTALS = "totals"
_DIGESTS = "digests"
_FIGURES = re.compile(r"(?:[\d.]+\w?)+")
_NUMBER = re.compile(r"[\d.]+")


@dataclass(frozen=True)
class SummaryChanges:
    """How the records differ from a download: the sentences of then and of now."""

    downloaded_on: date
    was: str
    now: str


def _build_lookups(summary: WorkSummary, viewer: Viewer) -> dict[str, str | date]:
    subject = summary.subject
    path = "" if subject.author else subject.place.path
    return {"first_day": subject.period.first, "last_day": subject.period.last, "place_path": path, "by": viewer.ref}


def _list_totals(summary: WorkSummary) -> list[str]:
    results = [line.result for line in summary.lines if line.result and line.heading]
    return [blank_titles(text) for result in results if result.kind == ResultKind.COUNT for text in result.sentences]


def _digest_text(text: str) -> list[str]:
    """Return what is kept of a line that may hold typed words: its hash, and its figures as in ……18组……."""
    figures = _FIGURES.findall(blank_titles(text))
    return [compute_key(text), "……".join(["", *figures, "。"])]


def remember_download(summary: WorkSummary, viewer: Viewer, now: datetime) -> None:
    """Keep the totals without typed titles and a digest of each ticked result, unless the period has days to come."""
    if summary.subject.period.last > to_local_date(now):
        return

    digests = {
        line.key: _digest_text(line.result.text)
        for line in summary.lines
        if line.is_ticked and line.result and line.result.kind in (ResultKind.RESULT, ResultKind.PROBLEM)
    }
    sentences = {_TOTALS: _list_totals(summary), _DIGESTS: digests}
    SummaryDownload.objects.create(**_build_lookups(summary, viewer), sentences=sentences, at=now)


def _map_clauses(sentences: Iterable[str]) -> dict[str, str]:
    """Return clauses by their words without the figures. Words that occur twice do not say what they count."""
    clauses = defaultdict(list)
    for clause in re.findall(r"[^，。；]+", "".join(sentences)):
        clauses[_NUMBER.sub("#", clause)].append(f"{clause}。")
    return {words: texts[0] for words, texts in clauses.items() if len(texts) == 1}


def _compare_earlier_wording(summary: WorkSummary, download: SummaryDownload) -> SummaryChanges:
    """Compare the download of an earlier release in those clauses that are still worded alike."""
    old_clauses = _map_clauses(text for texts in download.sentences.values() for text in texts)
    clauses = _map_clauses(_list_totals(summary))
    changed_words = [words for words, clause in clauses.items() if old_clauses.get(words, clause) != clause]
    return SummaryChanges(
        downloaded_on=to_local_date(download.at),
        was="".join(old_clauses[words] for words in changed_words),
        now="".join(clauses[words] for words in changed_words),
    )


def _compare_download(summary: WorkSummary, download: SummaryDownload) -> SummaryChanges:
    if _TOTALS not in download.sentences:
        return _compare_earlier_wording(summary, download)

    old_totals = download.sentences[_TOTALS]
    totals = _list_totals(summary)
    new_texts = [text for text in totals if text not in old_totals]
    old_texts = [text for text in old_totals if text not in totals]

    for key, (old_hash, old_figures) in download.sentences.get(_DIGESTS, {}).items():
        line = summary.find_line(key)
        if line is None or line.result is None:
            old_texts.append(old_figures)
        elif compute_key(line.result.text) != old_hash:
            old_texts.append(old_figures)
            new_texts.append(line.wording)

    return SummaryChanges(to_local_date(download.at), "".join(old_texts), "".join(new_texts))


def find_changes(summary: WorkSummary, viewer: Viewer) -> SummaryChanges | None:
    """Compare a summary with the latest download that differs: downloading it again tells its recipient nothing."""
    for download in SummaryDownload.objects.filter(**_build_lookups(summary, viewer)).order_by("-pk"):
        changes = _compare_download(summary, download)
        if changes.was or changes.now:
            return changes
    return None
