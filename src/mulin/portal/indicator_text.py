"""The "four distances" indicators as sentences, for the web page, the poster and the newspaper."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from datetime import datetime
from functools import cached_property

from django.utils.html import conditional_escape, format_html
from django.utils.safestring import SafeString
from django.utils.translation import gettext as _

from mulin.core.dates import to_local_date
from mulin.core.i18n.date_formats import format_full_date, format_short_date, format_year_month
from mulin.core.i18n.language import is_english_active
from mulin.core.indicators.queries import IndicatorCell, IndicatorCount, IndicatorHistory
from mulin.core.places.drawn_map import is_estimated
from mulin.core.records import indicator_definitions
from mulin.core.records.indicator_definitions import (
    DISTANCES,
    OUTCOMES,
    Aggregation,
    EstimateWording,
    IndicatorDefinition,
    Text,
)
from mulin.core.records.rates import MIN_SAMPLE_SIZE, Rate


def join_sentences(sentences: list[str]) -> str:
    """Join the non-empty sentences, with spaces in English and without in Chinese."""
    return (" " if is_english_active() else "").join(filter(None, sentences))


def explain_why_figure_is_withheld() -> str:
    """Return the sentence explaining that a figure is withheld because it covers too few people."""
    return _("该数据涉及人数过少，或可能推算出少数人的情况，为保护隐私不予显示。")


def choose_indicator_wording(indicator: IndicatorDefinition) -> IndicatorDefinition | EstimateWording:
    """Return an indicator's own texts, or those that say 估计 if it counts walks on a drawing."""
    return indicator.estimate if indicator.estimate and is_estimated() else indicator


def format_indicator_value(indicator: IndicatorDefinition, cell: IndicatorCell) -> str:
    """Format an indicator's value as minutes or as a percentage."""
    if indicator.shape is Aggregation.MEDIAN:
        return _("%(n)s 分钟") % {"n": cell.figure}
    return f"{cell.figure}%"


@dataclass
class IndicatorText:
    """The display texts of one indicator for one place.

    `stored_figures` has a cell for every place, and `cell` is this place's: `good` of `n` answers, `silent` people
    who gave none, `noted` answers that a worker wrote down and `rushed` ones that came in a burst.
    """

    history: IndicatorHistory
    definition: IndicatorDefinition
    place: str

    @cached_property
    def _latest_figures(self) -> IndicatorCount | None:
        return self.history.find_current_count(self.definition)

    @property
    def stored_figures(self) -> IndicatorCount | None:
        """Return the stored figures for all places; None if there are none under this version of the definition."""
        latest = self._latest_figures
        if latest and latest.version == self.definition.version:
            return latest
        return None

    @cached_property
    def withheld_places(self) -> set[str]:
        """Return the places for which the indicator is withheld."""
        if not self.stored_figures:
            return set()
        return self.history.compute_suppressed_places(self.definition, self.stored_figures)

    @property
    def counted_once_at(self) -> datetime | None:
        """When a figure was counted that never is again; it tells of that day, which may be after its month."""
        return self.stored_figures.at if self.stored_figures and not self.definition.recounted else None

    def _has_data(self, count: IndicatorCount) -> bool:
        return not self.history.explain_missing_data(self.definition, count, self.place)

    @cached_property
    def cell(self) -> IndicatorCell | None:
        """Return the indicator's totals for the place, or None if there is nothing to count or they are withheld."""
        if self.stored_figures and self._has_data(self.stored_figures) and not self.is_withheld:
            return self.stored_figures[self.place]
        return None

    @property
    def is_withheld(self) -> bool:
        """Return whether the place's figure is withheld because it covers too few people."""
        return self.place in self.withheld_places

    @cached_property
    def wording(self) -> IndicatorDefinition | EstimateWording:
        """Return the source of the indicator's title, sentence and method."""
        return choose_indicator_wording(self.definition)

    @property
    def sentence(self) -> str:
        """Return the indicator's value as a sentence, or the reason why there is none."""
        if self.cell:
            return str(self.wording.sentence) % {"n": self.cell.figure}
        return _("%(title)s：%(words)s") % {"title": self.wording.title, "words": self._explain_missing_figure()}

    @property
    def _is_from_survey(self) -> bool:
        return self.definition.shape is Aggregation.ASKED

    def _explain_missing_figure(self) -> Text:
        if self.is_withheld:
            return explain_why_figure_is_withheld()
        if self.stored_figures:
            return self.history.explain_missing_data(self.definition, self.stored_figures, self.place)
        if self._latest_figures:
            return _("统计方法已调整，暂无新数据。")
        return _("近一年未调查。") if self._is_from_survey else _("尚未统计。")

    @property
    def sentence_html(self) -> SafeString:
        """Return the indicator's sentence as HTML, with the figure in bold."""
        if not self.cell:
            return conditional_escape(self.sentence)

        # A line break stands in for the figure, to split the sentence around it.
        before, after = (str(self.wording.sentence) % {"n": "\n"}).split("\n")
        return format_html("{}<b>{}</b>{}", before, self.cell.figure, after)

    @property
    def counts_note(self) -> str:
        """Return the figure's numerator and denominator in words."""
        if not self.cell:
            return ""
        # `of` is the indicator's wording for "so many of so many", with placeholders for the cell's fields, such as
        # `%(good)s` and `%(n)s`.
        counts_wording = str(self.definition.of)
        return counts_wording % self.cell._asdict()

    @property
    def non_response_note(self) -> str:
        """Return a sentence on how many people gave no answer, or ""."""
        if not self.stored_figures or self.is_withheld:
            return ""
        silent_count = self.stored_figures[self.place].silent
        return str(self.definition.silent) % {"n": silent_count} if silent_count else ""

    @property
    def sentence_with_non_responses(self) -> str:
        """Return the indicator's sentence followed by the number of non-responses."""
        return join_sentences([self.sentence, self.non_response_note])

    @property
    def caveats(self) -> list[IndicatorText]:
        """List the other indicators that must be read beside this one and have something to report."""
        caveat_texts = (
            IndicatorText(self.history, indicator, self.place)
            for indicator in indicator_definitions.list_caveat_indicators(self.definition, self.history.month)
        )
        return [text for text in caveat_texts if text.cell or text.non_response_note]

    @property
    def period_note(self) -> str:
        """Return a sentence on the period that the count covers."""
        if self.stored_figures is None:
            return ""

        # A survey runs from one day to another, whereas the other indicators are counted by month.
        format_day = format_full_date if self._is_from_survey else format_year_month
        first = format_day(self.stored_figures.first)
        last = format_day(self.stored_figures.last)
        if first == last:
            return _("统计月份为 %(month)s。") % {"month": last}

        return _("统计期间为 %(first)s至 %(last)s。") % {"first": first, "last": last}

    @property
    def sampling_error_note(self) -> str:
        """Return a sentence on the figure's sampling error, or ""."""
        if not self.cell or not self.definition.chance:  # `chance`: the figure is subject to sampling error
            return ""
        interval = self.cell.interval
        if not interval:
            return _("样本较少，仅供参考。")

        low, high = interval
        return _("考虑抽样误差，约在 %(low)s 至 %(high)s 之间。") % {"low": low, "high": high}

    @property
    def standard_notes(self) -> str:
        """Return the notes always shown with a figure: sample size, non-responses, period, error and last year."""
        last_year = self.last_year_note or self._no_last_year_note
        return join_sentences(
            [self.counts_note, self.non_response_note, self.period_note, self.sampling_error_note, last_year]
        )

    @property
    def _no_last_year_note(self) -> str:
        return _("去年无可比数据。") if self.cell else ""

    @cached_property
    def last_year_note(self) -> str:
        """Describe last year's figure and whether the difference is significant."""
        current = self.stored_figures
        previous = self.history.find_previous_count(self.definition, self.stored_figures)
        if previous is None or not self._has_data(previous):
            return ""
        if self.place in self.history.compute_suppressed_places(self.definition, previous):
            return ""
        if previous.version != self.definition.version:
            return _("统计方法已调整，不与往期比较。")

        placeholders = {
            "when": format_year_month(previous.month),
            "n": format_indicator_value(self.definition, previous[self.place]),
        }
        sentences = [_("%(when)s为 %(n)s。") % placeholders]
        if current and self.cell and self.history.has_boundary_changed(self.place, current, previous):
            sentences.append(_("此后辖区范围或人口变化较大，两期数据不可比。"))
        elif self.cell and self.definition.chance:
            verdicts = {0: _("差异不明显。"), 1: _("本期明显上升。"), -1: _("本期明显下降。")}
            sentences.append(verdicts[self.cell.compare_significantly(previous[self.place])])

        return join_sentences(sentences)

    @property
    def staff_entry_note(self) -> str:
        """Describe how many answers were entered by staff, and how many arrived in bursts."""
        cell = self.cell or IndicatorCell()
        sentences = []
        if cell.noted:
            sentences.append(_("%(n)s%% 的回答由工作人员代填。") % {"n": Rate(cell.noted, cell.n).percent})
        if cell.rushed:
            sentences.append(
                _("有 %(n)s 份答卷来自同一工作人员或同一社区，且集中在一小时内提交。") % {"n": cell.rushed}
            )
        return join_sentences(sentences)

    @cached_property
    def quality_warnings(self) -> str:
        """Return the data-quality warnings: staff-entered answers, their bias and any later recount."""
        if not self.stored_figures or not self.cell:
            return ""
        bias_notes = self._list_bias_notes(self.cell)
        recount_notes = self._list_recount_notes(self.stored_figures, self.cell)
        return join_sentences([self.staff_entry_note, *bias_notes, *recount_notes])

    def _list_bias_notes(self, cell: IndicatorCell) -> Iterator[str]:
        """Yield the sentence that compares the answers entered by staff with the others, if it may be shown."""
        staff_entered = Rate(cell.noted_good, cell.noted)
        self_entered = Rate(cell.good - cell.noted_good, cell.n - cell.noted)

        def is_safe_to_show(rate: Rate) -> bool:
            has_small_count = 0 < rate.good < MIN_SAMPLE_SIZE or 0 < rate.n - rate.good < MIN_SAMPLE_SIZE
            return bool(rate.n) and not has_small_count

        # Compare the two groups only if no count in either is small enough to identify somebody.
        if is_safe_to_show(staff_entered) and is_safe_to_show(self_entered):
            percentages = {"noted": staff_entered.percent, "own": self_entered.percent}
            yield _("代填的回答中为 %(noted)s%%，其余回答中为 %(own)s%%。") % percentages

    def _list_recount_notes(self, stored_figures: IndicatorCount, cell: IndicatorCell) -> Iterator[str]:
        """Yield the sentences on a later recount that gave another figure for this place.

        Stored figures stay as they are when the records behind them change. A later recount that differs is kept
        beside them as `again`, and its `erased` says that somebody's personal data was erased between the two counts.
        """
        recount = stored_figures.again
        if not recount:
            return

        recounted_cell = recount[self.place]
        is_unchanged = recounted_cell.good == cell.good and recounted_cell.n == cell.n
        if is_unchanged or self.place in self.history.compute_suppressed_places(self.definition, recount):
            return

        # The counts are left out: their difference would point to the one person whose record changed.
        placeholders = {
            "day": format_short_date(to_local_date(recount.at)),
            "n": format_indicator_value(self.definition, recounted_cell),
        }
        if recounted_cell.n:
            yield _("记录此后有变动，%(day)s重新统计为 %(n)s。") % placeholders
        else:
            yield _("相关记录现已不存在。")
        if recount.erased:
            yield _("统计后有居民删除了个人信息，已保存的统计结果不变。")


@dataclass(frozen=True)
class IndicatorSection:
    """One theme of the indicator report, with its lead indicator and its other indicators."""

    key: str
    title: Text
    lead: IndicatorText
    others: list[IndicatorText]

    @property
    def caveats(self) -> str:
        """Return the sentences that must be printed with the section's lead indicator."""
        return join_sentences([caveat.sentence_with_non_responses for caveat in self.lead.caveats])


def list_indicator_sections(history: IndicatorHistory, place: str) -> list[IndicatorSection]:
    """List the indicator report's sections, one for each theme that at least one app measures."""
    sections = []
    in_force = indicator_definitions.list_indicators_in_force(history.month)
    for key, title in (DISTANCES | OUTCOMES).items():
        indicators = [indicator for indicator in in_force if indicator.heading == key]
        indicators.sort(key=lambda indicator: not indicator.lead)  # the lead indicator first
        if indicators:
            lead, *others = [IndicatorText(history, indicator, place) for indicator in indicators]
            sections.append(IndicatorSection(key, title, lead, others))

    return sections
