"""The counts that a form held when it was handed in, and how a later filling for the same day differs."""

from __future__ import annotations

import json
from collections.abc import Iterator
from hashlib import sha256

from django.utils.translation import gettext as _

from mulin.apps.sheets.models import Fill
from mulin.apps.sheets.queries.form_loading import OpenForm
from mulin.apps.sheets.queries.plan import FillPlan, PlannedRow
from mulin.apps.sheets.queries.row_subjects import RowSubject
from mulin.apps.sheets.rules.setup import strip_dates_from_title
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.i18n.date_formats import format_short_date

_MOST_NAMED_CELLS = 10
_KEY_LENGTH = 16


def _iter_counts(opened: OpenForm, plan: FillPlan) -> Iterator[tuple[str, str, int]]:
    """Yield each counted cell's key, label and number. The key is a digest, so that none of the file's text is kept."""
    # A fill's place and day can be changed after its download.
    form = f"{strip_dates_from_title(opened.parsed.title)} {opened.setup.sheet} {opened.place.path} {opened.day}"
    blank_figures = {key: count.cells[0] for key, count in plan.counts.items() if count.slot.blank and opened.layout}
    for row in (*plan.rows, PlannedRow(RowSubject(), figures=blank_figures)):
        for slot_key, figure in row.figures.items():
            if figure.count:
                cell = f"{form} {row.row_number or row.subject.label} {slot_key}"
                label = f"{row.subject.label} {opened.slots_by_key[slot_key].label}".strip()
                yield sha256(cell.encode()).hexdigest()[:_KEY_LENGTH], label, figure.count.number


def serialize_handed_counts(opened: OpenForm, plan: FillPlan) -> str:
    numbers = {key: number for key, _label, number in _iter_counts(opened, plan)}
    return json.dumps(numbers) if numbers else ""


def _load_handed_counts(opened: OpenForm) -> dict[str, tuple[int, str]]:
    """Return by key the last number that was handed in for a form's place and day, and when that was."""
    fills = Fill.objects.filter(place=opened.place, day=opened.day).exclude(handed_counts="").order_by("done_at", "pk")
    handed_counts: dict[str, tuple[int, str]] = {}
    for fill in gate.filter_visible(fills, opened.viewer, "list").only("done_at", "made_at", "handed_counts"):
        day = format_short_date(to_local_date(fill.done_at or fill.made_at))
        handed_counts |= {key: (number, day) for key, number in json.loads(fill.handed_counts).items()}
    return handed_counts


def describe_changed_counts(opened: OpenForm, plan: FillPlan) -> Iterator[str]:
    """Yield a sentence for each count that differs from the form's last filling for the same place and day."""
    counts = list(_iter_counts(opened, plan))
    if not counts:
        return

    handed_counts = _load_handed_counts(opened)
    changes = []
    for key, label, number in counts:
        handed_number, day = handed_counts.get(key, (number, ""))
        if handed_number != number:
            changes.append({"day": day, "cell": label, "old": handed_number, "new": number})

    for change in changes[:_MOST_NAMED_CELLS]:
        yield _("%(cell)s：%(day)s填报的是 %(old)s，现为 %(new)s。") % change
    if changes:
        yield _("与上次填报不同的数字共 %(n)s 个。如已上报，请向接收单位说明更正。") % {"n": len(changes)}
