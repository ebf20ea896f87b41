"""A survey's published results as a CSV table: what the page shows, and nothing that it suppresses.

Individual answers are never exported: with a weight, an age and a community beside it a person's answer
could be identified, and any cell that the page suppresses could be counted from them.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from django.utils.translation import gettext as _

from mulin.apps.surveys.models import CountingUnit, Survey
from mulin.apps.surveys.queries.surveys import list_survey_questions
from mulin.apps.surveys.rules.results import MIN_CELL_SIZE
from mulin.core.questions import AGREE, BUDGET, MANY, NUMBER, ONE, RANK, SCALE, TEXT, Question, format_condition_options

CSV_HEADERS = ("part", "question", "by", "group", "answered", "option", "chose", "permille", "low", "high")
HIDDEN = ""


def build_results_csv_rows(survey: Survey) -> Iterator[list[str]]:
    """Yield the header, then one row per option of each question, overall and by age group and community."""
    yield list(CSV_HEADERS)
    results = survey.published_results
    for part, results_key in (("sample", "questions"), ("others", "others")):
        # `apart` counts the answers from outside the sample; it is negative if they are too few to show.
        if part == "others" and results["apart"] <= 0:
            continue
        for question_result in results.get(results_key, []):
            # An agreement question has a result of its own for each statement.
            for tabulated in question_result.get("statements", [question_result]):
                for row in _build_question_csv_rows(tabulated):
                    yield [part, tabulated["key"], *map(str, row)]


def _build_question_csv_rows(tabulated: dict[str, Any]) -> Iterator[list[Any]]:
    """Yield a question's cells from the column "by" on; a negative figure in the results is a suppressed one."""
    hidden_figures = [HIDDEN] * 4  # chose, permille, low and high
    if tabulated["n"] < 0:
        yield ["", "", HIDDEN, "", *hidden_figures]
        return

    for row in tabulated["rows"]:
        if row["count"] < 0:
            yield ["", "", tabulated["n"], row["label"], *hidden_figures]
        else:
            interval = [row.get("low", ""), row.get("high", "")]
            yield ["", "", tabulated["n"], row["label"], row["count"], row["permille"], *interval]

    for grouping, cross_table in sorted(tabulated.get("by", {}).items()):
        yield from _build_cross_table_csv_rows(grouping, cross_table)


def _build_cross_table_csv_rows(grouping: str, cross_table: dict[str, Any]) -> Iterator[list[Any]]:
    """Yield a row for each group and option; the table's `cells` have a row per option and a column per group."""
    groups = zip(cross_table["groups"], cross_table["n"], strict=True)
    for column, (group, answer_count) in enumerate(groups):
        for option, shares in zip(cross_table["labels"], cross_table["cells"], strict=True):
            share = HIDDEN if shares[column] < 0 else shares[column]
            yield [grouping, group, answer_count, option, "", share, "", ""]


def _describe_question_condition(question: Question, question_by_key: Mapping[str, Question]) -> str:
    """Describe when a question is asked: if the one named by `when` was answered with an option in `among`."""
    if not question.when:
        return ""

    options_text = format_condition_options(question_by_key[question.when], question.among)
    if not options_text:
        return ""
    return _("%(question)s 选%(among)s时作答") % {"question": question.when, "among": options_text}


def format_results_codebook(survey: Survey) -> str:
    """Return the Markdown codebook that explains the CSV's columns and questions."""
    unit = _("人") if survey.counting == CountingUnit.PERSON else _("户")
    lines = [f"# {survey.title}", "", survey.purpose, ""]
    lines += [
        _("- part：sample 为样本户，others 为样本外作答（不加权，不代表全体）"),
        _("- question：题号，题目见下文"),
        _("- by、group：留空为全部；age 为按年龄，place 为按社区（以路径表示）；* 为合并后的小样本组"),
        _("- answered：该组中回答本题的份数"),
        _("- option：答案；排序题为排在首位的选项"),
        _("- chose：选择该项的份数"),
        _("- permille：加权后的千分比，统计单位为%(unit)s") % {"unit": unit},
        _("- low、high：置信区间的下限和上限（千分比），置信度为百分之九十五"),
        _("- 空单元格：不足 %(k)s 份的不显示，能推算出不足 %(k)s 份数据的也不显示（与网页一致）")
        % {"k": MIN_CELL_SIZE},
        "",
    ]
    kinds = {
        ONE: _("单选"),
        MANY: _("多选"),
        SCALE: _("评分（1 至 5 分）"),
        NUMBER: _("填写数字"),
        RANK: _("排序"),
        TEXT: _("开放题"),
        BUDGET: _("预算分配（不加权）"),
        AGREE: _("观点表态（小数点后为语句序号；yes 同意，no 不同意，pass 说不好）"),
    }

    question_by_key = {question.key: question for question in list_survey_questions(survey)}
    for question in question_by_key.values():
        condition = _describe_question_condition(question, question_by_key)
        lines.append(f"## {question.key} {question.label}")
        measure = question.span if question.kind == SCALE else question.unit
        lines.append(" · ".join(filter(None, [kinds[question.kind], measure, condition])))
        lines += [f"- {number} = {option}" for number, option in enumerate(question.offered, 1)]
        lines.append("")

    return "\n".join(lines)
