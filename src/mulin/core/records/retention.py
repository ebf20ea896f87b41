"""Data retention: how long each category of data is kept, and deletion of the expired rows.

A package registers its categories in `AppConfig.ready`: the default days and their basis, which rows have
expired, and how one batch is removed. The days are dated settings (`RetentionRule`) that the administrator
may change, never below the legal minimum. Expired rows are queried anew in each step, so an interrupted
run simply continues.

Archives are never deleted automatically: expired ones are listed, and destroyed when two people have
agreed (`records.archive_disposal`).
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from datetime import date, datetime, timedelta
from typing import Any

from django.db import transaction
from django.db.models import QuerySet
from django.http import Http404
from django.utils.functional import Promise
from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.records.models import RetentionRule
from mulin.core.refusals import Refusal
from mulin.core.registry import Registry

BATCH = 200
YEAR = 365.25
LONGEST = 100 * 366
FOREVER = LONGEST  # archives that are kept for good
_LONGEST_SOURCE = 200
Text = str | Promise
ExpiredRows = QuerySet[Any] | Sequence[Any]


@dataclass(frozen=True)
class RetentionCategory:
    """A category of data with its default retention period and the way to delete it.

    Attributes
    ----------
    name, title
        Its code, and the name that the administrator sees.
    days, source
        How long by default, and on what ground.
    due
        Given the moment and the days, returns the expired rows.
    remove
        Deletes a batch of them, inside a transaction that is already open, and returns how many.
    floor, floor_source
        The least days a law demands, and which law.
    most
        The most days that can be set: some data is also deleted by periodic work, apart from the nightly job.
    archive
        Whether the law calls it archives, which nobody may destroy without appraisal and approval.
    exempt
        Says which rows `due` keeps for the default period even where a shorter one is set.

    """

    name: str
    title: Text
    days: int
    source: Text
    due: Callable[[datetime, int], ExpiredRows]
    remove: Callable[[Sequence[Any], datetime], int]
    floor: int = 0
    floor_source: Text = ""
    most: int = LONGEST
    archive: bool = False
    exempt: Text = ""


@dataclass(frozen=True)
class RetentionPeriod:
    """The retention period of a data category (`kept`), by its default or by a local rule."""

    kept: RetentionCategory
    rule: RetentionRule | None

    @property
    def days(self) -> int:
        """Return the retention period in days, never below the legal minimum."""
        days = self.rule.days if self.rule else self.kept.days
        return max(self.kept.floor, days)

    @property
    def span(self) -> str:
        """Return the retention period in words: permanent, whole years, or days."""
        if self.days >= FOREVER:
            return _("永久")

        years = round(self.days / YEAR)
        is_whole_years = years > 0 and abs(self.days - years * YEAR) < 1
        if is_whole_years:
            return ngettext("%(n)s 年", "%(n)s 年", years) % {"n": years}
        return ngettext("%(n)s 天", "%(n)s 天", self.days) % {"n": self.days}

    @property
    def source(self) -> Text:
        """Return the legal or local basis of the retention period in force."""
        if self.rule is None:
            return self.kept.source
        if self.rule.days < self.kept.floor:
            return self.kept.floor_source
        local = _("%(source)s（本地设定，%(day)s 起）") % {"source": self.rule.source, "day": self.rule.starts_on}
        return f"{local} {self.kept.exempt}" if self.exempts else local

    @property
    def exempts(self) -> bool:
        """Return whether some rows are kept longer than the local retention period."""
        return bool(self.kept.exempt) and self.days < self.kept.days


_categories: Registry[str, RetentionCategory] = Registry()


def register(kept: RetentionCategory) -> None:
    """Register a retention category, replacing one of the same name.

    Raises
    ------
    ValueError
        Its default lies below its floor.

    """
    if kept.days < kept.floor:
        raise ValueError(f"{kept.name}: {kept.days} days are fewer than the floor of {kept.floor}")
    _categories.add(kept.name, kept)


def list_data_categories() -> list[RetentionCategory]:
    """Return all retention categories, sorted by name."""
    return [_categories[name] for name in sorted(_categories)]


def list_auto_deleted_categories() -> list[RetentionCategory]:
    """Return the retention categories that are deleted automatically: all except archives."""
    return [category for category in list_data_categories() if not category.archive]


def find_retention_category(name: str) -> RetentionCategory | None:
    """Return the retention category with this name, or None."""
    return _categories.get(name)


def find_retention_rule(name: str, *, on: date) -> RetentionRule | None:
    """Return a category's local retention rule in force on a day, or None if the default applies."""
    return RetentionRule.objects.filter(kind=name, starts_on__lte=on).order_by("-starts_on", "-pk").first()


def get_retention_days(kept: RetentionCategory, *, on: date) -> int:
    """Return a category's retention days on a given day, never below the legal minimum."""
    return RetentionPeriod(kept, find_retention_rule(kept.name, on=on)).days


def list_retention_periods(*, on: date) -> list[RetentionPeriod]:
    """Return every category's retention period on a day, in one query."""
    rules = {rule.kind: rule for rule in RetentionRule.objects.filter(starts_on__lte=on).order_by("starts_on", "pk")}
    return [RetentionPeriod(category, rules.get(category.name)) for category in list_data_categories()]


def create_retention_rule(
    *, kept: RetentionCategory, days: int, starts_on: date, source: str, by: Viewer, now: datetime
) -> RetentionRule:
    """Set a category's retention days from a date on; the row records who did, so no register entry is written."""
    if not by.can_somewhere("system.run"):
        raise Http404
    if days < kept.floor:
        raise Refusal(_("至少须保存 %(days)s 天：%(law)s。") % {"days": kept.floor, "law": kept.floor_source})
    if not 1 <= days <= kept.most:
        raise Refusal(_("天数须在 1 至 %(most)s 之间。") % {"most": kept.most})
    if not source.strip():
        raise Refusal(_("请填写依据（相关规定或决定）。"))
    if starts_on < to_local_date(now):
        raise Refusal(_("生效日期不能早于今天。"))

    stored_source = source.strip()[:_LONGEST_SOURCE]
    return RetentionRule.objects.create(
        kind=kept.name, days=days, starts_on=starts_on, source=stored_source, set_by=by.ref, set_at=now
    )


def list_expired_rows(kept: RetentionCategory, *, now: datetime, days: int | None = None) -> ExpiredRows:
    """Return a category's expired rows, under the period in force or under `days` as a preview."""
    if days is None:
        return kept.due(now, get_retention_days(kept, on=to_local_date(now)))
    return kept.due(now, max(days, kept.floor))


def count_expired_rows(rows: ExpiredRows) -> int:
    """Count expired rows, given as a queryset or a list."""
    return rows.count() if isinstance(rows, QuerySet) else len(rows)


def delete_expired_batch(kept: RetentionCategory, *, now: datetime) -> int:
    """Delete one batch of expired rows and return how many, 0 if none are left; may run in a caller's transaction."""
    with transaction.atomic():
        rows = list(list_expired_rows(kept, now=now)[:BATCH])
        return kept.remove(rows, now) if rows else 0


def delete_all_expired(*, now: datetime) -> Iterator[tuple[str, int]]:
    """Delete all expired non-archive data, one transaction per batch, yielding each category's name and count."""
    for category in list_auto_deleted_categories():
        total = 0
        while deleted := delete_expired_batch(category, now=now):
            total += deleted
        yield category.name, total


def compute_retention_cutoff(now: datetime, days: int) -> datetime:
    """Return the moment `days` before now; anything older has expired."""
    return now - timedelta(days=days)


def delete_rows(rows: Sequence[Any], now: datetime) -> int:
    """Delete rows of one model and return how many; the usual `remove` of a retention category."""
    if not rows:
        return 0
    model = type(rows[0])
    deleted_count, _counts_by_model = model._default_manager.filter(pk__in=[row.pk for row in rows]).delete()
    return int(deleted_count)
