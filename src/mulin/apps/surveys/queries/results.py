"""A survey's published results prepared for pages and posters, with small cells suppressed."""

from __future__ import annotations

import json
import math
from dataclasses import dataclass, field
from typing import Any

from django.utils.translation import gettext as _

from mulin.apps.surveys.models import CountingUnit, Survey
from mulin.apps.surveys.queries.surveys import list_localized_questions, list_valid_answers
from mulin.apps.surveys.rules import agreement, budget_results
from mulin.apps.surveys.rules import questions as rules
from mulin.apps.surveys.rules.results import MERGED_GROUP, MIN_CELL_SIZE, list_counted_options
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.places.models import Place
from mulin.core.places.queries import COMMUNITIES
from mulin.core.publications import priorities
from mulin.core.publications.priorities import BudgetResult
from mulin.core.questions import AGREE, BUDGET, MANY, NUMBER, ONE, RANK, SCALE, Question

WEIGHT_ERROR_THRESHOLD = 10  # in thousandths; a larger gap between the weights and a known figure is reported


@dataclass(frozen=True)
class OptionResult:
    """The result of one option: its share in whole percent and its margin of error in words."""

    label: str
    percent: int | None
    margin_text: str
    is_hidden_majority: bool = False


@dataclass(frozen=True)
class ChartBar:
    """A bar of `charts/bars.html`: its length out of 1,000, its value and its margin of error."""

    width: int
    value: int
    says: str = ""


@dataclass(frozen=True)
class CrossTable:
    """A question's results by group: column heads with their n, and cells that are None if suppressed.

    Options and groups with nothing to show are left out; `has_omissions` says that there were some.

    Each row is an option's label and its cells. A cell is a percentage with its group's label, which the page needs
    on narrow screens, where the table is folded and has no column heads.
    """

    name: str
    heads: list[tuple[str, int]]
    rows: list[tuple[str, list[tuple[int | None, str]]]]
    has_omissions: bool = False


@dataclass(frozen=True)
class QuestionResult:
    """One survey question with all its publishable results."""

    number: int
    label: str
    note: str
    n: int | None
    lines: list[OptionResult]
    cross_tables: list[CrossTable]
    budget_result: BudgetResult | None = None  # shown in place of bars
    verdicts: list[tuple[str, list[tuple[str, str]]]] = field(default_factory=list)  # heading: statement, figures

    @property
    def suppressed_labels(self) -> str:
        """Return the labels of the options that are hidden because they, or others, were chosen by too few."""
        return _("、").join(line.label for line in self.lines if line.percent is None and not line.is_hidden_majority)

    @property
    def majority_note(self) -> str:
        """Name the options that are hidden because nearly everybody chose them, or return ""."""
        labels = _("、").join(line.label for line in self.lines if line.is_hidden_majority)
        message = _("多数答卷选择：%(labels)s。未选的不足 %(k)s 份，因此不显示比例。")
        return message % {"labels": labels, "k": MIN_CELL_SIZE} if labels else ""

    @property
    def bars(self) -> list[tuple[str, ChartBar]]:
        """Return a chart bar for each option that may be shown."""
        return [
            (line.label, ChartBar(width=10 * line.percent, value=line.percent, says=line.margin_text))
            for line in self.lines
            if line.percent is not None
        ]


def round_permille_to_percent(permille: int) -> int:
    """Convert thousandths to whole percent, rounding halves up."""
    return (permille + 5) // 10


def describe_margin_of_error(row: dict[str, Any]) -> str:
    """Describe a share's margin of error, or that too few answered; empty for answers outside the sample.

    A row's `low` and `high` are the ends of its interval in thousandths, and `points` is the distance to the farther
    end in percentage points. It is not `sure` if there were too few answers for an interval.
    """
    if "points" not in row:
        return ""
    if not row["points"]:
        return _("全部作答，无抽样误差")
    if not row["sure"]:
        return _("样本较少，仅供参考")

    share = round_permille_to_percent(row["permille"])
    if row["points"] <= share <= 100 - row["points"]:
        return _("误差 ±%(points)s 个百分点") % {"points": row["points"]}

    # "±" would reach beyond 0 or 100%, so the ends are given: the lower rounded down and the upper up.
    interval = {"low": row["low"] // 10, "high": math.ceil(row["high"] / 10)}
    return _("在 %(low)s%% 到 %(high)s%% 之间") % interval


def format_number_band(label: str, unit: str) -> str:
    """Format a range of numbers with its unit in words, such as 5 次和以下 or 6 到 10 次."""
    low, _dash, high = label.partition("-")
    if high:
        return _("%(low)s 到 %(high)s %(unit)s") % {"low": low, "high": high, "unit": unit}

    if label.startswith("≤"):
        pattern = _("%(n)s %(unit)s及以下")
    elif label.startswith("≥"):
        pattern = _("%(n)s %(unit)s及以上")
    else:
        pattern = "%(n)s %(unit)s"
    return (pattern % {"n": label.lstrip("≤≥"), "unit": unit}).strip()


def _format_option_label(label: str, question: Question) -> str:
    """Format a result row's label: a number range with its unit, a scale step with its words, or an option."""
    if question.kind == SCALE:
        return question.steps[int(label) - 1]
    if question.kind == NUMBER:
        return format_number_band(label, question.unit)
    return label if label in question.options else _(label)  # the yearly survey's options are translated


def _build_option_result(row: dict[str, Any], question: Question) -> OptionResult:
    label = _format_option_label(row["label"], question)
    if row["count"] < 0:  # a suppressed figure is stored as a negative one
        return OptionResult(label, None, _("人数过少，不予显示"), is_hidden_majority="majority" in row)
    return OptionResult(label, round_permille_to_percent(row["permille"]), describe_margin_of_error(row))


def _format_group_label(group: str, table_key: str, place_titles: dict[str, str]) -> str:
    if group == MERGED_GROUP:
        return _("人数较少的组合并")
    if table_key == "age":
        return rules.format_age_group(group)
    return place_titles.get(group, group)


def _build_cross_tables(
    tabulated: dict[str, Any], place_titles: dict[str, str], question: Question
) -> list[CrossTable]:
    """Return a question's tables by age and by place.

    A stored table has the options in `labels` and the age bands or communities in `groups`. `n[group]` is the number
    of answers, and `cells[option][group]` is a share in thousandths, or a negative number if it is suppressed.
    """
    table_names = {"age": _("按年龄"), "place": _("按社区")}
    cross_tables = []
    for key, table in sorted(tabulated.get("by", {}).items()):
        # Options and groups without any positive cell are left out.
        shown_options = [
            (label, cells) for label, cells in zip(table["labels"], table["cells"], strict=True) if max(cells) > 0
        ]
        shown_groups = [
            index for index in range(len(table["groups"])) if any(cells[index] > 0 for _label, cells in shown_options)
        ]
        if not shown_groups:
            continue  # nothing in it can be shown

        group_labels = {index: _format_group_label(table["groups"][index], key, place_titles) for index in shown_groups}
        heads = [(group_labels[index], table["n"][index]) for index in shown_groups]

        rows = []
        for label, cells in shown_options:
            row_cells = []
            for index in shown_groups:
                percent = None if cells[index] < 0 else round_permille_to_percent(cells[index])
                row_cells.append((percent, group_labels[index]))
            rows.append((_format_option_label(label, question), row_cells))

        has_omissions = len(shown_options) < len(table["cells"]) or len(shown_groups) < len(table["groups"])
        cross_tables.append(CrossTable(table_names[key], heads, rows, has_omissions=has_omissions))

    return cross_tables


def _format_agreement_percentages(tabulated: dict[str, Any]) -> str:
    """Format the shares who agree, disagree or are unsure about a survey statement, omitting suppressed ones."""
    shares = []
    for label, row in zip(agreement.list_agreement_labels(), tabulated["rows"], strict=False):
        if row["count"] > 0:
            share = f"{label} {round_permille_to_percent(row['permille'])}%"
            if margin := describe_margin_of_error(row):
                share += _("（%(doubt)s）") % {"doubt": margin}
            shares.append(share)
    return " · ".join(shares)


def _group_statements_by_agreement_level(
    tabulated: dict[str, Any], question: Question
) -> list[tuple[str, list[tuple[str, str]]]]:
    statements = list(zip(question.options, tabulated.get("statements", ()), strict=False))

    groups = []
    for verdict, heading in agreement.get_agreement_level_headings().items():
        lines = [
            (text, _format_agreement_percentages(statement))
            for text, statement in statements
            if statement["verdict"] == verdict
        ]
        if lines:
            groups.append((heading, lines))
    return groups


def _build_budget_priorities(tabulated: dict[str, Any], question: Question) -> BudgetResult:
    outcome = budget_results.parse_budget_outcome(question, tabulated["budget"])
    return priorities.build_budget_result(question.label, question.options, outcome, question.unit)


def list_survey_budget_results(number: str, viewer: Viewer) -> list[BudgetResult]:
    """Return the published results of a survey's budget questions, for other apps."""
    survey = gate.filter_visible(Survey.objects.filter(thread__number=number), viewer, "read").first()
    if survey is None:
        return []
    return [
        question_result.budget_result
        for question_result in list_question_results(survey)
        if question_result.budget_result
    ]


def list_question_results(survey: Survey, part: str = "questions") -> list[QuestionResult]:
    """Return each question's results, for the sample (`questions`) or for answers outside it (`others`)."""
    communities = Place.objects.filter(kind__in=COMMUNITIES) if part == "questions" else ()  # only the sample is split
    place_titles = {place.path: place.title for place in communities}
    numbered_questions = {
        question.key: (number, question) for number, question in enumerate(list_localized_questions(survey), 1)
    }
    notes = {
        MANY: _("本题为多选，合计可能超过 100%"),
        BUDGET: _("本题为多选，合计可能超过 100%"),
        AGREE: _("“普遍”指八成以上；“分歧较大”指同意和不同意的均在三成以上。人数过少的不予显示"),
        RANK: _("按排在首位的选项统计"),
    }

    question_results = []
    for tabulated in survey.published_results.get(part, []):
        number, question = numbered_questions[tabulated["key"]]
        answer_count = tabulated["n"] if tabulated["n"] >= 0 else None
        lines = [_build_option_result(row, question) for row in tabulated["rows"]]
        if "budget" in tabulated:
            note = budget_results.describe_budget_rule(question)
            budget_result = _build_budget_priorities(tabulated, question)
            question_results.append(
                QuestionResult(
                    number, question.label, note, answer_count, lines=[], cross_tables=[], budget_result=budget_result
                )
            )
            continue

        note = question.span if question.kind == SCALE else notes.get(question.kind, "")
        crosses = _build_cross_tables(tabulated, place_titles, question)
        verdicts = _group_statements_by_agreement_level(tabulated, question)
        question_results.append(
            QuestionResult(number, question.label, note, answer_count, lines, crosses, verdicts=verdicts)
        )

    return question_results


def _describe_people_or_household_basis(results: dict[str, Any]) -> list[str]:
    """Explain whether people or households are counted; empty for results published before that was stored."""
    placeholders = {"whole": results.get("whole", 0)}
    if results.get("counting") == CountingUnit.HOUSEHOLD:
        return [
            _("本调查按户统计：名单共 %(whole)s 户，每户一份答卷。百分比均为户数占比。") % placeholders,
            _("答卷按各地户数加权。"),
        ]

    if results.get("counting") == CountingUnit.PERSON:
        return [
            _(
                "本调查按人统计：名单共 %(whole)s 户，每户由下一个过生日的成员作答，"
                "代表家中所有符合年龄的成员。百分比均为人数占比。"
            )
            % placeholders,
            _("答卷按各地户数、家庭人数和各社区各年龄段人数加权。"),
        ]

    return []


def _describe_sample(results: dict[str, Any]) -> list[str]:
    """Explain who was sampled and how the answers were weighted.

    Of the households `asked`, `n` answered, and the others `refused`, were `away`, stood `empty` or were not reached.
    """
    sentences = [
        _("共抽取 %(asked)s 户，其中 %(n)s 户作答，%(refused)s 户拒答，%(away)s 户多次未联系上。")
        % {name: results[name] for name in ("asked", "n", "refused", "away")}
    ]
    reached_count = sum(results.get(name, 0) for name in ("n", "refused", "away", "empty"))
    if results["asked"] > reached_count:
        sentences.append(_("另有 %(n)s 户未访问到，也未交回问卷。") % {"n": results["asked"] - reached_count})

    sentences.extend(_describe_people_or_household_basis(results))
    sentences.append(_("加权后的有效样本量相当于 %(worth)s 份。") % {"worth": results["effective_tenths"] // 10})
    if results["trimmed"]:
        sentences.append(
            _("有 %(n)s 份答卷权重过高或过低，已限制在平均权重的四分之一至四倍之间。") % {"n": results["trimmed"]}
        )

    if results["off_permille"] >= WEIGHT_ERROR_THRESHOLD:
        sentences.append(
            _("部分地区或年龄段的答卷过少，加权后与已知数据仍相差 %(n)s 个百分点。")
            % {"n": round_permille_to_percent(results["off_permille"])}
        )

    sentences.append(
        _("误差范围是指：按同样方法抽样一百次，约九十五次算出的范围包含真实值。未作答住户可能另有看法，未计入误差。")
    )
    return sentences


def describe_survey_methodology(results: dict[str, Any]) -> list[str]:
    """Explain in a few plain sentences how a survey was sampled and weighted."""
    has_sample = bool(results["n"])
    sentences = _describe_sample(results) if has_sample else [_("本调查未抽样，答卷均为自愿填写，不代表全体居民。")]
    if not has_sample and results.get("asked"):
        sentences = [_("样本户均未凭问卷码作答。以下答卷按自愿填写统计，不代表全体居民。")]

    sentences.append(_("为保护隐私，不足 %(k)s 人的数据不予显示。") % {"k": MIN_CELL_SIZE})
    if has_sample and results["sources"]:
        sentences.append(_("加权依据：%(sources)s") % {"sources": _("；").join(results["sources"])})

    return sentences


def build_results_context(survey: Survey) -> dict[str, Any]:
    """Build the context of `surveys/outcome.html` from a survey's stored results."""
    results = survey.published_results
    # `apart` counts the answers from outside the sample; it is negative if they are too few to show.
    others = list_question_results(survey, "others") if results["apart"] > 0 else []
    return {
        "results": results,
        "how": describe_survey_methodology(results),
        "shown": list_question_results(survey),
        "others": others,
    }


def _format_tally(question: Question, answers: list[list[int]]) -> str:
    template = _("%(option)s（%(count)s 份）")
    return _("、").join(
        template % {"option": _format_option_label(label, question), "count": sum(map(is_chosen, answers))}
        for label, is_chosen in list_counted_options(question, answers)
    )


def tally_own_papers(survey: Survey, viewer: Viewer) -> list[tuple[str, str]]:
    """Return each question with its exact counts among the answers outside the sample that the viewer typed.

    A small survey's results hide most counts. These tell the typist nothing that she has not read.
    """
    own_answers = list_valid_answers(survey).filter(stratum="", stack__isnull=False, by=viewer.ref)
    papers = [json.loads(values) for values in own_answers.values_list("values", flat=True)]
    if len(papers) < MIN_CELL_SIZE:
        return []

    tallies = []
    for question in list_localized_questions(survey):
        answers = [paper[question.key] for paper in papers if paper.get(question.key)]
        if answers and question.kind == AGREE:
            statement = Question(question.key, ONE, "", tuple(agreement.list_agreement_labels()))
            for position, text in enumerate(question.options):
                tallies.append((text, _format_tally(statement, [[answer[position]] for answer in answers])))
        elif answers and question.kind != NUMBER:
            label = f"{question.label} · " + _("按排在首位的选项统计") if question.kind == RANK else question.label
            tallies.append((label, _format_tally(question, answers)))
    return tallies
