"""The register entries of a survey, as sentences."""

from __future__ import annotations

from collections.abc import Callable
from datetime import date
from typing import Any

from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from mulin.core.i18n.date_formats import format_short_date
from mulin.core.records.writing import EntryData


def _describe_survey_closed(fact: dict[str, Any]) -> tuple[str, str]:
    count = sum(fact["answers"].values())
    return ngettext("问卷回收结束，共收到 %(n)d 份", "问卷回收结束，共收到 %(n)d 份", count) % {"n": count}, ""


def _describe_survey_opened(fact: dict[str, Any]) -> tuple[str, str]:
    count = fact["questions"]
    return ngettext("问卷调查开始，共 %(n)d 道题", "问卷调查开始，共 %(n)d 道题", count) % {"n": count}, ""


def _describe_sample_drawn(fact: dict[str, Any]) -> tuple[str, str]:
    count = fact["drawn"]
    return ngettext("已按公布的办法抽取 %(n)d 户", "已按公布的办法抽取 %(n)d 户", count) % {"n": count}, fact["code"]


def _describe_sampling_announced(fact: dict[str, Any]) -> tuple[str, str]:
    count = sum(fact["sizes"].values())
    message = ngettext(
        "已公布抽样办法：口令“%(seed)s”，抽取 %(n)d 户", "已公布抽样办法：口令“%(seed)s”，抽取 %(n)d 户", count
    )
    return message % {"seed": fact["seed"], "n": count}, ""


def _describe_survey_extended(fact: dict[str, Any]) -> tuple[str, str]:
    new_closing_day = date.fromisoformat(fact["now"])  # `now` is the new value, and `was` the old one
    return _("截止日期延长至 %(day)s") % {"day": format_short_date(new_closing_day)}, ""


ENTRY_TEXTS: dict[str, Callable[[dict[str, Any]], tuple[str, str]]] = {
    "survey_made": lambda _fact: (_("已创建问卷草稿"), ""),
    "survey_announced": _describe_sampling_announced,
    "survey_drawn": _describe_sample_drawn,
    "survey_opened": _describe_survey_opened,
    "survey_corrected": lambda fact: (_("已更正问卷中的错别字"), f"{fact['was']} → {fact['now']}"),
    "survey_extended": _describe_survey_extended,
    "survey_closed": _describe_survey_closed,
    "survey_reopened": lambda _fact: (_("已撤销结束操作，问卷继续回收"), ""),
    "survey_final": lambda _fact: (_("问卷已最终结束，问卷码全部作废"), ""),
    "survey_published": lambda _fact: (_("已公布问卷结果"), ""),
}


def describe_survey_entry(line: EntryData) -> tuple[str, str]:
    """Return the sentence and detail text for a register entry of a survey."""
    return ENTRY_TEXTS[line.verb](line.payload)
