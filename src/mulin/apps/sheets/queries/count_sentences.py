"""A count in words, such as 全社区6月末的低保户数. A row leaves out what its columns say, and the other way round."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, timedelta

from django.utils.translation import gettext as _
from django.utils.translation import pgettext

from mulin.apps.sheets.queries.count_changes import ChangeCounter
from mulin.apps.sheets.queries.count_labels import REGISTERED_HERE
from mulin.apps.sheets.queries.form_loading import OpenForm
from mulin.apps.sheets.queries.plan import PlannedCount
from mulin.apps.sheets.rules.labels import Measure
from mulin.apps.sheets.rules.population_words import DECREASE, INCREASE
from mulin.core.dates import last_day_of_month, to_local_date
from mulin.core.i18n.date_formats import format_month, format_short_date, format_year_month
from mulin.core.people.facts import Condition
from mulin.core.people.facts.scope import AREAS
from mulin.core.people.rules.population import Term
from mulin.core.places.models import Kind
from mulin.core.worklog.periods import MONTH


class CountWording:
    """The words for the counts of one form, and for their parts: when, where and who."""

    def __init__(self, opened: OpenForm) -> None:
        self.opened = opened
        self._changes = ChangeCounter(opened)

    def _format_month(self, day: date) -> str:
        return format_month(day) if day.year == to_local_date(self.opened.now).year else format_year_month(day)

    def _format_day(self, day: date) -> str:
        if day == last_day_of_month(day):
            return pgettext("count", "%(month)s末") % {"month": self._format_month(day)}
        return format_short_date(day)

    def describe_time(self, measure: Measure, crossed: Measure) -> str:
        """Return the day, or the period with its movement; "" if only the crossing labels say it."""
        has_period = measure.unit or measure.is_previous
        is_period_crossed = crossed.unit or crossed.is_previous
        if not (measure.figure or has_period):
            return "" if crossed.figure or is_period_crossed else self._format_day(self.opened.day)
        if not crossed.figure:
            measure = measure.settle_period()

        sums = {"": "", INCREASE: _("新增（含出生、迁入）"), DECREASE: _("减少（含死亡、迁出）")}
        movement = sums[measure.figure] if measure.figure in sums else str(Term(measure.figure).label)
        if is_period_crossed and not has_period:
            return movement

        period = self._changes.get_period(measure)
        if measure.figure in {Term.OPENING, Term.CLOSING}:
            return self._format_day(period.last if measure.figure == Term.CLOSING else period.first - timedelta(days=1))
        days = self._format_month(period.first) if period.unit == MONTH else period.title
        return (pgettext("count", "%(period)s%(movement)s") % {"period": days, "movement": movement}).strip()

    def describe_area(self, conditions: Sequence[Condition], crossed: Measure) -> str:
        """Return the names of areas; "" if only the crossing labels say where."""
        if not conditions and not crossed.areas:
            return _("全街道") if self.opened.place.kind == Kind.STREET else _("全社区")
        return _("、").join(map(self.opened.scope.describe, conditions))

    def _describe_condition(self, condition: Condition) -> str:
        if condition == REGISTERED_HERE:
            return pgettext("count", "户籍")
        if condition.key == "sex" and condition.values in {("male",), ("female",)}:
            return pgettext("count", "男性") if "male" in condition.values else pgettext("count", "女性")
        return self.opened.scope.describe(condition)

    def describe_rows(self, table_key: str) -> str:
        """Return the name of the unit in which a table's rows are counted."""
        name = self.opened.table_names.get(table_key) or _("没有权限，或此项已停用")
        return _("登记表“%(table)s”的行数") % {"table": name}

    def describe_group(self, conditions: Sequence[Condition]) -> str:
        """Return who meets some conditions, wherever they live; "" for everybody."""
        detailed_keys = {condition.key.rpartition(".")[0] for condition in conditions}  # 一级残疾 says 残疾 too
        unsaid_keys = {*AREAS, *detailed_keys} - {"mark"}
        return _("、").join(
            self._describe_condition(condition) for condition in conditions if condition.key not in unsaid_keys
        )

    def _describe_subject(self, count: PlannedCount, measure: Measure) -> str:
        """Return who is counted and by what, such as 低保户数."""
        unit = pgettext("count", "人数")
        if measure.table:
            unit = self.describe_rows(measure.table)
        elif measure.households:
            unit = pgettext("count", "户数")
        elif count.crossed.households:
            unit = pgettext("count", "人数或户数")

        if group := self.describe_group(measure.narrow_by_title(count.title).conditions):
            return pgettext("count", "%(group)s%(unit)s") % {"group": group, "unit": unit}
        is_narrowed = measure.table or self.describe_group(count.crossed.conditions)
        return unit if is_narrowed else pgettext("count", "总%(unit)s") % {"unit": unit}

    def describe(self, count: PlannedCount) -> str:
        """Return a count's sentence; "" if its label is not understood."""
        if count.measure is None:
            return ""
        if self.opened.scope.is_elsewhere(count.measure.conditions):
            return _("不在本次填报范围内")

        areas = count.measure.narrow_by_title(count.title).areas
        parts = (self.describe_area(areas, count.crossed), self.describe_time(count.measure, count.crossed))
        scope = pgettext("count", "%(where)s%(when)s") % {"where": parts[0], "when": parts[1]}
        subject = self._describe_subject(count, count.measure)
        if not any(parts):
            return subject
        return pgettext("count", "%(scope)s的%(subject)s") % {"scope": scope.strip(", "), "subject": subject}
