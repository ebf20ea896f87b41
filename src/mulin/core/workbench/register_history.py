"""The timeline of a record, read from the register entries of its thread."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from datetime import date

from django.utils.translation import gettext as _

from mulin.core.access import actor_names
from mulin.core.parsing import amounts
from mulin.core.records import entry_text, money
from mulin.core.records.day_corrections import mark_late_entry
from mulin.core.records.models import Thread
from mulin.core.records.writing import DAY_CORRECTED, EntryData, parse_entry_rows
from mulin.core.workbench.action_pages import Text
from mulin.core.workbench.record_pages import TimelineItem


def _describe_money_sums(entry: EntryData) -> str:
    """Describe a money entry's income and expenses separately; a reversal is shown without its sign."""
    sums: dict[str, int] = {}
    for label, incoming in ((_("收入"), True), (_("支出"), False)):
        total = sum(line["fen"] for line in entry.payload["lines"] if line["in"] == incoming)
        sums[label] = abs(total)
    text = " · ".join(f"{label} {amounts.format_amount(fen)}" for label, fen in sums.items() if fen)

    # A reversal repeats the day of its line, and a budget's line has not happened.
    paid_days = [line["day"] for line in entry.payload["lines"] if not line["planned"] and not line["counters"]]
    return mark_late_entry(text, date.fromisoformat(min(paid_days)), entry.at) if paid_days else text


def build_register_timeline(
    thread: Thread,
    titles: Mapping[str, tuple[Text, str]],
    *,
    describe: Callable[[EntryData], str] | None = None,
    keep: Callable[[EntryData], bool] | None = None,
    limit: int | None = None,
    names_residents: bool = False,
) -> list[TimelineItem]:
    """Return a timeline of a thread's newest register entries that pass a filter.

    It names staff, and residents only with `names_residents`, which is for records that residents manage.
    `titles` gives the staff wording and the icon of an entry type; without one, the public register's is used.
    """
    newest_entries = parse_entry_rows(thread.entries.order_by("-seq")[:limit])
    entries = [entry for entry in newest_entries if keep is None or keep(entry)]
    get_names = actor_names.get_actor_names_with_residents if names_residents else actor_names.get_public_actor_names
    names = get_names(entry.actor for entry in entries)

    timeline = []
    for entry in entries:
        if entry.verb == money.VERB:
            title, _detail = money.describe_money_entry(entry)
            icon = "piggy-bank"
            text = _describe_money_sums(entry)
        elif entry.verb == DAY_CORRECTED:
            title, text = entry_text.describe_entry(thread.kind, entry)
            icon = "calendar-days"
        else:
            staff_title, icon = titles.get(entry.verb, ("", "check"))
            title = str(staff_title)
            if not title:
                title, _detail = entry_text.describe_entry(thread.kind, entry)
            text = describe(entry) if describe else ""
        timeline.append(TimelineItem(entry.at, title, who=names.get(entry.actor, ""), text=text, icon=icon))
    return timeline
