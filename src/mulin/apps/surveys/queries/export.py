"""A survey's published results as a CSV table: what the page shows, and nothing that it suppresses.

Individual answers are never exported: with a weight, an age and a community beside it a person's answer
could be identified, and any cell that the page suppresses could be counted from them.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from django.utils.translation import gettext as _

from mulin.apps.surveys.models import CountingUnit, Survey
from mulin.apps.surveys.queries.surveys import list_survey_questions
from mulin.apps.surveys.rules.results import MIN_CELL_SIZE
from mulin.core.questions import AGREE, BUDGET, MANY, NUMBER, ONE, RANK, SCALE, TEXT, format_condition_options

CSV_HEADERS = ("part", "question", "by", "group", "answered", "option", "chose", "permille", "low", "high")
HIDDEN = ""


def build_results_csv_rows(survey: Survey) -> Iterator[list[str]]:
    """Yield the header, then one row per option of each question, overall and by age group and community."""
    yield list(CSV_HEADERS)
    results = survey.published_results
    for part, name in (("sample", "questions"), ("others", "others")):
        for plain in results.get(name, []) if part == "sample" or results["apart"] > 0 else []:
            for one in plain.get("statements", [plain]):
                yield from ([part, one["key"], *map(str, row)] for row in _build_question_csv_rows(one))


def _build_question_csv_rows(plain: dict[str, Any]) -> Iterator[list[Any]]:
    if plain["n"] < 0:
        yield ["", "", HIDDEN, "", *[HIDDEN] * 4]
        return
    for row in plain["rows"]:
        if row["count"] < 0:
            yield ["", "", plain["n"], row["label"], *[HIDDEN] * 4]
        else:
            doubts = [row.get("low", ""), row.get("high", "")]
            yield ["", "", plain["n"], row["label"], row["count"], row["permille"], *doubts]
    for by, crossed in sorted(plain.get("by", {}).items()):
        for place, (group, n) in enumerate(zip(crossed["groups"], crossed["n"], strict=True)):
            for label, cells in zip(crossed["labels"], crossed["cells"], strict=True):
                share = HIDDEN if cells[place] < 0 else cells[place]
                yield [by, group, n, label, "", share, "", ""]


def format_results_codebook(survey: Survey) -> str:
    """Return the Markdown codebook that explains the CSV's columns and questions."""
    counted = _("人") if survey.counting == CountingUnit.PERSON else _("户")
    lines = [f"# {survey.title}", "", survey.purpose, ""]
    lines += [
        _("- part：sample 是抽到的，others 是自己来答的（不算轻重，不代表全体）"),
        _("- question：第几题，下面写着问的是什么"),
        _("- by、group：空着是全部；age 是按年纪，place 是按社区（写路径）；* 是太小的几组合起来"),
        _("- answered：这一组里答了这题的有几份"),
        _("- option：答案；排先后的题是排在最前面的"),
        _("- chose：选它的有几份"),
        _("- permille：算过轻重的千分之几，说的是%(unit)s") % {"unit": counted},
        _("- low、high：照这样抽一百次，大约九十五次真的数落在这两个千分数之间"),
        _("- 空着的格子：不到 %(k)s 份，或者放出来就能算出别的不到 %(k)s 份的格子。和网页上不显示的是同样的格子")
        % {"k": MIN_CELL_SIZE},
        "",
    ]
    kinds = {
        ONE: _("选一个"),
        MANY: _("选几个"),
        SCALE: _("打分，1 到 5"),
        NUMBER: _("填一个数"),
        RANK: _("排先后"),
        TEXT: _("自己写"),
        BUDGET: _("钱或地方不够，勾先办哪几样（不算轻重）"),
        AGREE: _("几句话，同意不同意（点后面是第几句；yes 同意，no 不同意，pass 说不好）"),
    }
    asked = {one.key: one for one in list_survey_questions(survey)}
    for one in asked.values():
        among = format_condition_options(asked[one.when], one.among) if one.when else ""
        condition = _("%(question)s 选了%(among)s才答") % {"question": one.when, "among": among} if among else ""
        lines.append(f"## {one.key} {one.label}")
        lines.append(
            " · ".join(filter(None, [kinds[one.kind], one.span if one.kind == SCALE else one.unit, condition]))
        )
        lines += [f"- {number} = {option}" for number, option in enumerate(one.offered, 1)]
        lines.append("")
    return "\n".join(lines)
