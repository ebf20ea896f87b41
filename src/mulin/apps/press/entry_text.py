"""Sentences for the register entries of articles and newspaper issues."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from django.utils.translation import gettext as _

from mulin.core.records import entry_text
from mulin.core.records.writing import EntryData

ENTRY_TEXTS: dict[str, Callable[[dict[str, Any]], tuple[str, str]]] = {
    "article_begun": lambda _fact: (_("在写一篇文章"), ""),
    "article_photo": lambda _fact: (_("文章加了一张照片"), ""),
    "article_sent": lambda _fact: (_("文章写好了，请别人看"), ""),
    "article_returned": lambda _fact: (_("文章还要改"), ""),
    "article_approved": lambda _fact: (_("文章有人看过了，到日子就发布"), ""),
    "article_published": lambda _fact: (_("发布了文章"), ""),
    "article_corrected": lambda fact: (_("更正了文章"), fact["correction"]),
    "article_withdrawn": lambda fact: (_("撤下了文章"), fact["why"]),
    "article_dropped": lambda _fact: (_("这篇文章不写了"), ""),
    "article_hung": lambda _fact: (_("紧急公告先发布了，当天请别人看"), ""),
    "article_reviewed": lambda _fact: (_("发布的内容有别人看过了"), ""),
    "article_masked": lambda _fact: (_("文章去掉了照片的说明或名字"), ""),
    "issue_recalled": lambda fact: (_("%(name)s第 %(issue)s 期去掉了照片或名字") % fact, ""),
    "issue_reprinted": lambda fact: (
        _("%(name)s第 %(issue)s 期重新排好了") % fact,
        _("报纸的 SHA-256：%(sha256)s") % {"sha256": fact["files"]["paper"]},
    ),
    "issue_printed": lambda fact: (
        _("出版了%(name)s第 %(issue)s 期，%(pages)s 版") % fact,
        _("报纸的 SHA-256：%(sha256)s") % {"sha256": fact["files"]["paper"]},
    ),
    "issue_taken_back": lambda fact: (_("%(name)s第 %(issue)s 期撤回了，改好再出") % fact, ""),
    "issue_photo_gone": lambda fact: (
        _("%(name)s第 %(issue)s 期去掉了一张照片") % fact,
        _("报纸的 SHA-256：%(sha256)s") % {"sha256": fact["files"]["paper"]},
    ),
    "issue_corrected": lambda fact: (
        _("更正了%(name)s第 %(issue)s 期的“%(piece)s”") % fact,
        fact["text"],
    ),
    "redacted": lambda _fact: (_("去掉了一张照片或一个文件"), ""),
}


def describe_press_entry(line: EntryData) -> tuple[str, str]:
    """Return the sentence and detail text for a register entry of an article or issue."""
    return ENTRY_TEXTS[line.verb](line.payload)


def register_entry_text() -> None:
    entry_text.register(("article", "newspaper"), describe_press_entry)
