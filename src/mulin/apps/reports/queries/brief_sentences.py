"""A brief's figures as up to five sentences, in which each clause links to the rows it counts.

The web page and the printed brief use the same sentences.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass

from django.utils import dateformat
from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from mulin.apps.reports.models import Brief
from mulin.apps.reports.queries.brief import BriefEvidence
from mulin.apps.voice.rules.rates import Rate, RateKind
from mulin.core.dates import to_local_date

GOOD = "good"
ALL = "all"
SILENT = "silent"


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


def build_brief_sentences(brief: Brief, evidence: BriefEvidence) -> list[Sentence]:
    """Build a brief's non-empty sentences on reports, commitments, results, timeliness and satisfaction."""
    published_figures = brief.counted.get("figures", {})
    published_rates = brief.counted.get("rates", {})
    counts = evidence.figures

    def build_clause(words: str, figure_name: str) -> Clause:
        return Clause(words, figure_name, counts[figure_name], published_figures.get(figure_name))

    def build_clause_from_template(template: str, figure_name: str) -> Clause:
        return build_clause(template % {"n": counts[figure_name]}, figure_name)

    def build_rate_clause(kind: RateKind, words: str, part: str) -> Clause:
        rate = dict(evidence.rates.list_rates_with_kinds())[kind]
        index = (GOOD, ALL, SILENT).index(part)  # the order in which a published brief stores them
        published_count = published_rates[kind][index] if kind in published_rates else None
        count = (rate.good, rate.n, rate.silent)[index]
        return Clause(words, figure_name=f"{kind}-{part}", n=count, published_n=published_count)

    answered, solved, satisfied = evidence.rates
    reports_sentence = _build_sentence(
        build_clause(ngettext("件事项", "件事项", counts["matters"]), "matters"),
        [
            build_clause_from_template(
                ngettext("共收到反映 %(n)d 次", "共收到反映 %(n)d 次", counts["voices"]), "voices"
            ),
            build_clause_from_template(
                ngettext("来自 %(n)d 位已登记的居民", "来自 %(n)d 位已登记的居民", counts["people"]), "people"
            ),
            build_clause_from_template(
                ngettext("身份未确认的反映 %(n)d 次", "身份未确认的反映 %(n)d 次", counts["nameless"]), "nameless"
            ),
            *_build_earliest_voice_date_clause(evidence),
        ],
    )

    promises_sentence = _build_sentence(
        build_clause(ngettext("次承诺办理", "次承诺办理", counts["promised"]), "promised"),
        [
            build_clause_from_template(_("办结 %(n)d 次"), "delivered"),
            build_clause_from_template(_("逾期办结 %(n)d 次"), "late"),
            build_clause_from_template(_("承诺后未办理 %(n)d 次"), "dropped"),
        ],
    )

    judged_words = _append_percentage(_("有评价的共 %(n)s 次") % {"n": solved.n}, solved)
    results_sentence = _build_sentence(
        build_rate_clause(RateKind.SOLVED, ngettext("次评为已解决", "次评为已解决", solved.good), GOOD),
        [
            build_rate_clause(RateKind.SOLVED, judged_words, ALL),
            build_clause_from_template(_("未解决 %(n)d 次"), "not_solved"),
            build_clause_from_template(_("未评价 %(n)d 次"), "unjudged"),
            build_clause_from_template(_("办理中 %(n)d 次"), "running"),
        ],
    )

    due_words = _append_percentage(_("应答复的共 %(n)s 次") % {"n": answered.n}, answered)
    timeliness_sentence = _build_sentence(
        build_rate_clause(RateKind.ANSWERED, ngettext("次按时答复", "次按时答复", answered.good), GOOD),
        [
            build_rate_clause(RateKind.ANSWERED, due_words, ALL),
            build_rate_clause(RateKind.ANSWERED, _("始终未答复 %(n)d 次") % {"n": answered.silent}, SILENT),
        ],
    )

    rated_words = _append_percentage(_("有满意度评价的共 %(n)s 次") % {"n": satisfied.n}, satisfied)
    satisfaction_sentence = _build_sentence(
        build_rate_clause(RateKind.SATISFIED, ngettext("次获过半数满意", "次获过半数满意", satisfied.good), GOOD),
        [
            build_rate_clause(RateKind.SATISFIED, rated_words, ALL),
            build_rate_clause(RateKind.SATISFIED, _("未评满意度 %(n)d 次") % {"n": satisfied.silent}, SILENT),
        ],
    )

    optional = (promises_sentence, results_sentence, timeliness_sentence, satisfaction_sentence)
    return [reports_sentence, *(sentence for sentence in optional if _has_something_to_say(sentence))]


def _has_something_to_say(sentence: Sentence) -> bool:
    return bool(sentence.other_clauses or sentence.first_clause.n or sentence.first_clause.changed)


def _build_sentence(lead: Clause, rest: Iterable[Clause]) -> Sentence:
    """Build a sentence of statistics, omitting later clauses whose number is zero now and at publication."""
    return Sentence(str(lead.n), lead, tuple(clause for clause in rest if clause.n or clause.changed))


def _build_earliest_voice_date_clause(evidence: BriefEvidence) -> list[Clause]:
    if evidence.first_heard_at is None:
        return []
    day = dateformat.format(to_local_date(evidence.first_heard_at), _("Y年n月j日"))
    # The clause states no count; n=1 keeps `_build_sentence` from omitting it as zero.
    return [Clause(_("最早反映于 %(day)s") % {"day": day}, figure_name="first", n=1)]


def _append_percentage(words: str, rate: Rate) -> str:
    if not rate.n:
        return words
    if not rate.enough:
        return _("%(words)s（样本过少，不计比例）") % {"words": words}
    return _("%(words)s（占 %(percent)s%%）") % {"words": words, "percent": rate.percent}
