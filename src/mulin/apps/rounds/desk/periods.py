"""A table's periods (期) as tabs below its rows, and the actions on them."""

from __future__ import annotations

from datetime import datetime
from functools import cached_property, partial

from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions.periods import (
    list_copied_columns,
    open_next_period,
    rename_period,
    require_latest_period,
)
from mulin.apps.rounds.desk.totals import format_total
from mulin.apps.rounds.forms.periods import NextPeriodForm, PeriodNameForm
from mulin.apps.rounds.models import Table
from mulin.apps.rounds.policies import RESULTS
from mulin.apps.rounds.queries.departures import load_row_people
from mulin.apps.rounds.queries.numbers import TableNumbers
from mulin.apps.rounds.queries.periods import find_repeat, select_kept_rows, select_periods
from mulin.apps.rounds.queries.rows import RELATED, log_table_access, select_counted_rows
from mulin.apps.rounds.rules.formulas import is_running
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.workbench import Action

NEXT_PERIOD = "next_period"
_MOST_NAMED_LEAVERS = 10


class PeriodTabs:
    """The periods of the table on a page."""

    def __init__(self, table: Table, viewer: Viewer, now: datetime) -> None:
        self.table = table
        self.viewer = viewer
        self.now = now
        self.is_offered = table.can_have_periods

    @cached_property
    def periods(self) -> list[Table]:
        """All periods, the earliest first; none until a second one has been opened."""
        return list(select_periods(self.table).only("uuid", "period_name")) if self.table.period_key else []

    @property
    def next_url(self) -> str:
        """The address at which the latest period is continued."""
        latest = self.periods[-1] if self.periods else self.table
        return reverse("rounds:round", args=[latest.uuid], query={"do": NEXT_PERIOD})

    def describe_repeat(self) -> str:
        """Say when the next period opens by itself, or return "" if it does not."""
        repeat = find_repeat(self.table)
        if repeat is None or self.table.is_former_period:
            return ""

        copied_columns = list_copied_columns(self.table)
        titles = [column.title for column in repeat.asked_columns if column in copied_columns]
        text = _("%(day)s自动开下一期，清空：%(columns)s") if titles else _("%(day)s自动开下一期")
        return text % {"day": format_short_date(repeat.opens_on), "columns": _("、").join(titles)}

    def _describe_leavers(self) -> str:
        counted_rows = select_counted_rows(self.viewer, RESULTS).filter(table=self.table)
        left_rows = counted_rows.exclude(pk__in=select_kept_rows(self.table))
        rows = list(left_rows.select_related(*RELATED).order_by("pk")[:_MOST_NAMED_LEAVERS])
        if not rows:
            return ""

        row_people = load_row_people(rows)
        log_table_access([person for people, _mark in row_people.values() for person in people], self.viewer, self.now)
        names = [
            _("%(name)s（%(title)s）") % {"name": row.title, "title": row_people[row.pk].departure} for row in rows
        ]
        return _("不带入 %(n)s 行：%(names)s。") % {"n": left_rows.count(), "names": _("、").join(names)}

    def _describe_balances(self) -> str:
        balances = [column for column in self.table.columns if column.formula and is_running(column)]
        if not balances:
            return ""

        rows = select_counted_rows(self.viewer, RESULTS).filter(table=self.table)
        totals = TableNumbers([self.table]).sum_rows(rows, balances)
        text = _("“%(column)s”在下一期从 0 算起；如需结转本期的 %(amount)s，请在下一期的第一行填入。")
        return "".join(
            text % {"column": column.title, "amount": format_total(column, totals[column.key])} for column in balances
        )

    def _describe_next_period(self) -> str:
        kept_text = _("带入 %(n)s 行，本期的内容不变。") % {"n": select_kept_rows(self.table).count()}
        repeat_text = _("本期的分派随之结束，下一期照样分派。") if find_repeat(self.table) else ""
        return kept_text + self._describe_leavers() + self._describe_balances() + repeat_text

    def _open_next_period(self, form: NextPeriodForm) -> str:
        period = open_next_period(table=self.table, terms=form.read_terms(), by=self.viewer, now=self.now)
        return reverse("rounds:round", args=[period.uuid])

    def build_actions(self, requested_name: str) -> dict[str, Action]:
        """Return the actions; only the requested one looks up what its page says."""
        table = self.table
        is_requested = requested_name == NEXT_PERIOD
        return {
            NEXT_PERIOD: Action(
                _("开下一期"),
                self._open_next_period,
                partial(NextPeriodForm, table=table, today=to_local_date(self.now)),
                guard=partial(require_latest_period, table),
                offered=self.is_offered,
                note=self._describe_next_period() if is_requested else "",
                in_menu=False,
            ),
            "rename_period": Action(
                _("修改本期名称"),
                lambda form: rename_period(table=table, name=form.cleaned_data["name"], by=self.viewer),
                partial(PeriodNameForm, initial={"name": table.period_name}),
                offered=table.period_key is not None,
                button=_("保存"),
                in_menu=False,
            ),
        }
