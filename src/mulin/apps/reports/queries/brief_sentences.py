"""A brief's figures as up to five sentences, in which each clause links to the rows it counts.

The web page and the printed brief use the same sentences.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass

from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from mulin.apps.reports.models import Brief
from mulin.apps.reports.queries.brief import BriefEvidence
from mulin.apps.voice.rules.rates import Rate, RateKind
from mulin.core.dates import to_local_date
from mulin.core.i18n.date_formats import format_full_date

# The three counts of a rate. `GOOD` out of `ALL` gives its percentage. `SILENT` counts the cases without any response:
# the unit never answered, or no resident gave an evaluation.
GOOD = "good"
ALL = "all"
SILENT = "silent"
_PUBLISHED_RATE_PARTS = (GOOD, ALL, SILENT)  # a published brief stores each rate as a list in this order


@dataclass(frozen=True)
class Clause:
    """A clause in a proposal (brief) that states one statistic: wording, name, value now and at publication."""

    words: str
    figure_name: str
    n: int
    published_n: int | None = None

    @property
    def changed(self) -> bool:
        """Return whether the figure differs from its value at publication."""
        return self.published_n is not None and self.published_n != self.n

    @property
    def text(self) -> str:
        """Return the clause's words, followed by the figure at publication if that differs."""
        if not self.changed:
            return self.words
        return self.words + _("（公布时为 %(n)s）") % {"n": self.published_n}


@dataclass(frozen=True)
class Sentence:
    """A sentence of a brief: a figure in large type, the clause that continues it, and further clauses."""

    figure: str
    first_clause: Clause
    other_clauses: tuple[Clause, ...]

    @property
    def parts(self) -> tuple[Clause, ...]:
        """Return all clauses of the sentence."""
        return (self.first_clause, *self.other_clauses)

    @property
    def words(self) -> str:
        """Return the text that follows the sentence's large-type number as one string, for printing."""
        return _("，").join([self.first_clause.text, *(clause.text for clause in self.other_clauses)]) + _("。")


class _ClauseBuilder:
    """A builder of one brief's clauses, each with its count now and, if the brief is published, at publication."""

    def __init__(self, brief: Brief, evidence: BriefEvidence) -> None:
        self.counts = evidence.figures
        self.rate_by_kind = dict(evidence.rates.list_rates_with_kinds())
        self.published_counts = brief.counted.get("figures", {})
        self.published_rates = brief.counted.get("rates", {})

    def build(self, words: str, figure_name: str) -> Clause:
        return Clause(words, figure_name, self.counts[figure_name], self.published_counts.get(figure_name))

    def build_from_template(self, template: str, figure_name: str) -> Clause:
        return self.build(template % {"n": self.counts[figure_name]}, figure_name)

    def build_for_rate(self, kind: RateKind, words: str, part: str) -> Clause:
        rate = self.rate_by_kind[kind]
        count_by_part = {GOOD: rate.good, ALL: rate.n, SILENT: rate.silent}

        published_count = None
        if kind in self.published_rates:
            published_count = self.published_rates[kind][_PUBLISHED_RATE_PARTS.index(part)]

        return Clause(words, figure_name=f"{kind}-{part}", n=count_by_part[part], published_n=published_count)


def build_brief_sentences(brief: Brief, evidence: BriefEvidence) -> list[Sentence]:
    """Build a brief's non-empty sentences on reports, commitments, results, timeliness and satisfaction."""
    clauses = _ClauseBuilder(brief, evidence)
    reports_sentence = _build_reports_sentence(clauses, evidence)
    optional = (
        _build_promises_sentence(clauses),
        _build_results_sentence(clauses),
        _build_timeliness_sentence(clauses),
        _build_satisfaction_sentence(clauses),
    )
    return [reports_sentence, *(sentence for sentence in optional if _has_something_to_say(sentence))]


def _build_reports_sentence(clauses: _ClauseBuilder, evidence: BriefEvidence) -> Sentence:
    counts = clauses.counts
    return _build_sentence(
        clauses.build(ngettext("件事项", "件事项", counts["matters"]), "matters"),
        [
            clauses.build_from_template(
                ngettext("共收到反映 %(n)d 次", "共收到反映 %(n)d 次", counts["voices"]), "voices"
            ),
            clauses.build_from_template(
                ngettext("来自 %(n)d 位已登记的居民", "来自 %(n)d 位已登记的居民", counts["people"]), "people"
            ),
            clauses.build_from_template(
                ngettext("身份未确认的反映 %(n)d 次", "身份未确认的反映 %(n)d 次", counts["nameless"]), "nameless"
            ),
            *_build_earliest_voice_date_clause(evidence),
        ],
    )


def _build_promises_sentence(clauses: _ClauseBuilder) -> Sentence:
    return _build_sentence(
        clauses.build(ngettext("次承诺办理", "次承诺办理", clauses.counts["promised"]), "promised"),
        [
            clauses.build_from_template(_("办结 %(n)d 次"), "delivered"),
            clauses.build_from_template(_("逾期办结 %(n)d 次"), "late"),
            clauses.build_from_template(_("承诺后未办理 %(n)d 次"), "dropped"),
        ],
    )


def _build_results_sentence(clauses: _ClauseBuilder) -> Sentence:
    kind = RateKind.SOLVED
    rate = clauses.rate_by_kind[kind]
    judged_words = _append_percentage(_("有评价的共 %(n)s 次") % {"n": rate.n}, rate)
    return _build_sentence(
        clauses.build_for_rate(kind, ngettext("次评为已解决", "次评为已解决", rate.good), GOOD),
        [
            clauses.build_for_rate(kind, judged_words, ALL),
            clauses.build_from_template(_("未解决 %(n)d 次"), "not_solved"),
            clauses.build_from_template(_("未评价 %(n)d 次"), "unjudged"),
            clauses.build_from_template(_("办理中 %(n)d 次"), "running"),
        ],
    )


def _build_timeliness_sentence(clauses: _ClauseBuilder) -> Sentence:
    kind = RateKind.ANSWERED
    rate = clauses.rate_by_kind[kind]
    due_words = _append_percentage(_("应答复的共 %(n)s 次") % {"n": rate.n}, rate)
    return _build_sentence(
        clauses.build_for_rate(kind, ngettext("次按时答复", "次按时答复", rate.good), GOOD),
        [
            clauses.build_for_rate(kind, due_words, ALL),
            clauses.build_for_rate(kind, _("始终未答复 %(n)d 次") % {"n": rate.silent}, SILENT),
        ],
    )


def _build_satisfaction_sentence(clauses: _ClauseBuilder) -> Sentence:
    kind = RateKind.SATISFIED
    rate = clauses.rate_by_kind[kind]
    rated_words = _append_percentage(_("有满意度评价的共 %(n)s 次") % {"n": rate.n}, rate)
    return _build_sentence(
        clauses.build_for_rate(kind, ngettext("次获过半数满意", "次获过半数满意", rate.good), GOOD),
        [
            clauses.build_for_rate(kind, rated_words, ALL),
            clauses.build_for_rate(kind, _("未评满意度 %(n)d 次") % {"n": rate.silent}, SILENT),
        ],
    )


def _has_something_to_say(sentence: Sentence) -> bool:
    return bool(sentence.other_clauses or sentence.first_clause.n or sentence.first_clause.changed)


def _build_sentence(lead: Clause, rest: Iterable[Clause]) -> Sentence:
    """Build a sentence of statistics, omitting later clauses whose number is zero now and at publication."""
    return Sentence(str(lead.n), lead, tuple(clause for clause in rest if clause.n or clause.changed))


def _build_earliest_voice_date_clause(evidence: BriefEvidence) -> list[Clause]:
    if evidence.first_heard_at is None:
        return []
    day = format_full_date(to_local_date(evidence.first_heard_at))
    # The clause states no count; n=1 keeps `_build_sentence` from omitting it as zero.
    return [Clause(_("最早反映于 %(day)s") % {"day": day}, figure_name="first", n=1)]


def _append_percentage(words: str, rate: Rate) -> str:
    if not rate.n:
        return words
    if not rate.enough:
        return _("%(words)s（样本过少，不计比例）") % {"words": words}
    return _("%(words)s（占 %(percent)s%%）") % {"words": words, "percent": rate.percent}
