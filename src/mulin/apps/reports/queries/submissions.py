"""What a monthly report counted when it was handed in (上报), and how it has changed since."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from datetime import datetime
from typing import NamedTuple

from django.db.models import Model, QuerySet
from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.reports.models import MonthSubmission
from mulin.apps.reports.queries.month import FIGURE_TYPES, list_records_counted_in_month
from mulin.apps.reports.queries.month_report import get_figure_label
from mulin.apps.voice.models import Commitment, Escalation, Round
from mulin.apps.voice.queries.rates import RateScope, list_rounds_counted_in_rate
from mulin.apps.voice.rules.month import Month
from mulin.apps.voice.rules.rates import RateKind
from mulin.core.meetings.models import AgendaItem

NumbersByFigure = dict[str, list[str]]  # a register number for each row that the figure counts

_NUMBER_LOOKUPS: dict[type[Model], str] = {
    Commitment: "matter__thread__number",
    Escalation: "matter__thread__number",
    Round: "matter__thread__number",
    AgendaItem: "meeting__thread__number",
}
_RATE_PARTS = ("good", "all")
_MAX_NAMED_RECORDS = 30
_PAGES_OF_RECORDS = {"heard": "voice:voice_desk", "decided": "deliberation:meeting", "meetings": "deliberation:meeting"}


class ChangedRecord(NamedTuple):
    """A record that a figure has gained or lost; its page shows the late entry or the correction."""

    number: str
    url: str
    is_added: bool

    @property
    def label(self) -> str:
        """Return the record's number, and whether the figure gained or lost it."""
        wording = _("计入 %(number)s") if self.is_added else _("不再计入 %(number)s")
        return wording % {"number": self.number}


class FigureChange(NamedTuple):
    """A figure that differs from the one handed in, with the first of the records that account for it."""

    label: str
    was: int
    now: int
    records: list[ChangedRecord]
    further_count: int

    @property
    def further_label(self) -> str:
        """Return how many records are not named, or "" if all are."""
        return _("另有 %(n)s 条未列出") % {"n": self.further_count} if self.further_count else ""


class Correction(NamedTuple):
    """The changes to a report between one handing in and the next; `until` is None for those since the last."""

    since: datetime
    until: datetime | None
    changes: list[FigureChange]
    marked_at: datetime  # later than `since` if the handing in was typed afterwards


def list_month_submissions(month: Month) -> QuerySet[MonthSubmission]:
    """Return the times that a place's report of a month was handed in, oldest first."""
    return MonthSubmission.objects.filter(month=month.number, place_path=month.place).order_by("pk")


def collect_counted_numbers(month: Month, now: datetime) -> NumbersByFigure:
    """Return the records behind each total and rate of a month that has ended."""
    numbers = {}
    for name in FIGURE_TYPES:
        records = list_records_counted_in_month(name, month, key="", now=now)
        lookup = _NUMBER_LOOKUPS.get(records.model, "thread__number")
        numbers[name] = sorted(records.values_list(lookup, flat=True))

    scope = RateScope((month.number,), place=month.place, until=month.end)
    for kind in RateKind:
        for part in _RATE_PARTS:
            rounds = list_rounds_counted_in_rate(kind, part, scope, now=now)
            numbers[f"{kind} {part}"] = sorted(rounds.values_list("matter__thread__number", flat=True))
    return numbers


def _map_figures_to_labels(month: Month) -> dict[str, str]:
    labels = {name: get_figure_label(name, month, month.end) for name in FIGURE_TYPES}
    rate_names = (_("按时答复率"), _("解决率"), _("满意率"))
    for kind, rate_name in zip(RateKind, rate_names, strict=True):
        labels[f"{kind} good"] = f"{rate_name} · {_('达标数')}"
        labels[f"{kind} all"] = f"{rate_name} · {_('总数')}"
    return labels


def _compare_figures(month: Month, earlier: NumbersByFigure, later: NumbersByFigure) -> Iterator[FigureChange]:
    for name, label in _map_figures_to_labels(month).items():
        if name not in earlier:  # the report was handed in before that figure was counted
            continue

        was = Counter(earlier[name])
        now = Counter(later[name])
        page = _PAGES_OF_RECORDS.get(name, "voice:thread")
        differences = [(number, True) for number in now - was] + [(number, False) for number in was - now]
        if not differences:
            continue

        named = differences[:_MAX_NAMED_RECORDS]
        records = [ChangedRecord(number, reverse(page, args=[number]), is_added) for number, is_added in named]
        yield FigureChange(label, was.total(), now.total(), records, further_count=len(differences) - len(named))


def list_month_corrections(month: Month, now: datetime) -> list[Correction]:
    """Return what changed after each handing in of a report, latest first; empty if it was never handed in."""
    submissions = list(list_month_submissions(month))
    if not submissions:
        return []

    versions: list[tuple[NumbersByFigure, datetime | None]] = [(row.numbers, row.at) for row in submissions]
    versions.append((collect_counted_numbers(month, now), None))
    corrections = [
        Correction(
            submission.submitted_at, until, list(_compare_figures(month, submission.numbers, later)), submission.at
        )
        for submission, (later, until) in zip(submissions, versions[1:], strict=True)
    ]
    return corrections[::-1]
