"""The cells of a count table that ask for figures of population change, such as 出生 or 上月末人数.

Their period is the month, quarter, half year or year of the form's reference date, and ends on that date.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import date, timedelta
from functools import cached_property, partial

from django.utils.translation import gettext as _

from mulin.apps.sheets.queries.counted_changes import CountedChange, build_counted_change
from mulin.apps.sheets.queries.form_loading import OpenForm
from mulin.apps.sheets.rules import labels, population_words
from mulin.apps.sheets.rules.labels import Measure
from mulin.apps.sheets.rules.population_words import DECREASE, INCREASE, get_report_period
from mulin.apps.sheets.rules.setup import Slot
from mulin.core.dates import choose_default_month, to_local_date
from mulin.core.people.facts import UNKNOWN, Condition, SelectionCount
from mulin.core.people.population import Balance, Population
from mulin.core.people.rules.population import DECREASES, INCREASES, Term
from mulin.core.refusals import require
from mulin.core.worklog.periods import MONTH, Period, get_period_of_day

_ENDS = (Term.OPENING, Term.CLOSING)


def _list_change_labels(opened: OpenForm, slots: list[Slot]) -> list[Measure]:
    """Return the form's headings that name a figure of change, as measures."""
    heads = dict.fromkeys(head for slot in slots for head in slot.heads)
    measures = (labels.parse_count_table_label(head, opened.vocabulary, changes=True) for head in heads)
    settled_measures = (measure.settle_period() for measure in measures if measure)
    return [measure for measure in settled_measures if measure.figure]


def asks_for_changes(opened: OpenForm) -> bool:
    """Return whether a form names nobody, and its table asks for several figures of population change."""
    slots = opened.main_slots
    has_names = any(slot.column and "姓名" in slot.label for slot in slots)
    return not has_names and len({measure.figure for measure in _list_change_labels(opened, slots)}) > 1


def find_counted_period(opened: OpenForm, title: str) -> Period | None:
    """Return the period that the title of a form with counts names."""
    has_counts = any(assignment.is_count for assignment in opened.setup.slots.values())
    return population_words.find_title_period(title, to_local_date(opened.now)) if has_counts else None


def find_named_day(opened: OpenForm, title: str) -> date | None:
    """Return the day that a form names. Counts are of their title's period, and movements else of the usual month."""
    printed_day = opened.parsed.day
    today = to_local_date(opened.now)
    period = find_counted_period(opened, title)
    if not asks_for_changes(opened):
        return printed_day or (min(period.last, today) if period else None)

    if printed_day and (period is None or period.first <= printed_day <= period.last):
        return printed_day
    if period is None and population_words.find_title_unit(title) == MONTH:
        period = get_period_of_day(choose_default_month(today, lambda _first: True), MONTH)
    return period.last if period else None


def find_first_counted_day(opened: OpenForm) -> date:
    """Return the earliest day whose roll a form counts; a report of changes opens with the eve of its period."""
    if not asks_for_changes(opened):
        return opened.day

    title_unit = population_words.find_title_unit(opened.parsed.title)
    units = {measure.unit or title_unit for measure in _list_change_labels(opened, opened.slots)}
    eves = [get_report_period(opened.day, unit).first - timedelta(days=1) for unit in units if unit]
    return min(eves, default=opened.day)


class ChangeCounter:
    """A counter of one form's figures of change, which remembers what a worker has to know about them."""

    def __init__(self, opened: OpenForm) -> None:
        self.opened = opened
        self.population = Population(opened.viewer, opened.now)
        self._balances: dict[int, Balance] = {}  # those that were used, by identity
        self.counted: dict[str, CountedChange] = {}  # by the URL of the figure
        self._asked_terms: set[Term] = set()
        self._lacks_erased_households = False
        self._has_regrouped_households = False
        self._first_days: dict[tuple[Condition, ...], date | None] = {}

    @cached_property
    def _usual_unit(self) -> str:
        """The unit for labels that name none: that of the figure at the start, or else the title's."""
        measures = _list_change_labels(self.opened, self.opened.slots)
        opening_units = (measure.unit for measure in measures if measure.figure == Term.OPENING)
        return next(opening_units, "") or population_words.find_title_unit(self.opened.parsed.title)

    def get_period(self, measure: Measure) -> Period:
        """Return the days that a figure covers; its `unit` is empty if the form's day cuts it short."""
        unit = measure.unit or self._usual_unit or MONTH
        period = get_report_period(self.opened.day, unit)
        if measure.is_previous:
            return get_report_period(period.first - timedelta(days=1), unit)
        return period if period.last == self.opened.day else Period(period.first, self.opened.day)

    def _compute_balance(self, measure: Measure) -> Balance:
        require(measure.unit or self._usual_unit, _("只能按月、季度、半年或年统计人口变动"))
        period = self.get_period(measure)
        conditions = self.opened.select_residents(*measure.conditions).conditions
        return self.population.compute_balance(period.first, period.last, conditions)

    def _require_roll_by(self, day: date, balance: Balance) -> None:
        if balance.area not in self._first_days:
            self._first_days[balance.area] = self.population.find_first_day(balance)
        first_day = self._first_days[balance.area]
        require(first_day and first_day <= day, _("当时尚未建立居民档案"))

    def count(self, measure: Measure) -> SelectionCount:
        """Count a cell's figure; raise a `Refusal` with the reason if it cannot be known."""
        terms = population_words.TERMS_BY_FIGURE[measure.figure]
        balance = self._compute_balance(measure)
        needed_day = balance.first - timedelta(days=1) if Term.OPENING in terms else balance.last
        self._require_roll_by(needed_day, balance)
        self._balances[id(balance)] = balance
        self._asked_terms.update(terms)

        url = balance.build_url(*terms)
        if measure.households:
            self._lacks_erased_households |= any(balance.erased[term] for term in terms)
            return SelectionCount(*self._count_households(balance, measure.figure), url, url)

        self.counted[url] = build_counted_change(balance, terms)
        lacking = self._compute_balance_of_lacking(measure)
        if lacking is None:
            return SelectionCount(balance.count(*terms), 0, url, url)
        return SelectionCount(balance.count(*terms), lacking.count(*terms), url, lacking.build_url(*terms))

    def _count_households(self, balance: Balance, figure: str) -> tuple[int, int]:
        """Count a figure's households and the residents in none. A household comes or goes with all its members."""
        count = partial(self.population.count_households, balance)
        if figure in _ENDS:
            return count(Term(figure))

        require(figure in {INCREASE, DECREASE}, _("此项变动只能按人统计"))
        gained = count(Term.CLOSING, absent_at=Term.OPENING)
        lost = count(Term.OPENING, absent_at=Term.CLOSING)
        self._has_regrouped_households |= count(Term.OPENING)[0] + gained[0] - lost[0] != count(Term.CLOSING)[0]
        return gained if figure == INCREASE else lost

    def _compute_balance_of_lacking(self, measure: Measure) -> Balance | None:
        """Return the balance of those whose sex or age is unknown, if the cell asks for either."""
        tested = next((condition for condition in measure.conditions if condition.key in {"sex", "age"}), None)
        if tested is None:
            return None
        others = [condition for condition in measure.conditions if condition.key != tested.key]
        return self._compute_balance(replace(measure, conditions=(*others, Condition(tested.key, (UNKNOWN,)))))

    def list_questions(self) -> list[str]:
        """Return what a worker has to confirm about the figures that were counted."""
        balances = list(self._balances.values())
        if not balances:
            return []

        questions = self.population.list_limits(*balances)
        if self._lacks_erased_households:
            questions.append(_("户数不含已删除的档案，可能偏少。"))
        if self._has_regrouped_households:
            questions.append(_("本期有分户或并户，期初户数加减后与期末不符，请核对。"))

        last_day = min(self.opened.day, self.population.today)
        if last_day < get_report_period(self.opened.day, self._usual_unit or MONTH).last:
            question = _("人口变动只统计到 %(day)s，本期尚未结束。如需填报其他时段，请修改统计时间。")
            questions.append(question % {"day": last_day})

        unasked_terms = [term for term in (*INCREASES, *DECREASES) if term not in self._asked_terms]
        missing = [str(term.label) for term in unasked_terms if any(balance.count(term) for balance in balances)]
        if missing and self._asked_terms > set(_ENDS):
            question = _("本期还有%(terms)s的居民，表中没有对应栏目，期初加减后与期末不符。请在“人口变动”中核对。")
            questions.append(question % {"terms": _("、").join(missing)})
        return questions
