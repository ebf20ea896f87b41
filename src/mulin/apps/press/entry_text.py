"""Sentences for the register entries of articles and newspaper issues."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from django.utils.translation import gettext as _

from mulin.core.records import entry_text
from mulin.core.records.writing import EntryData

ENTRY_TEXTS: dict[str, Callable[[dict[str, Any]], tuple[str, str]]] = {
    "article_begun": lambda _fact: (_("已新建稿件"), ""),
    "article_photo": lambda _fact: (_("文章已添加照片"), ""),
    "article_sent": lambda _fact: (_("文章已提交审核"), ""),
    "article_returned": lambda _fact: (_("文章已退回修改"), ""),
    "article_approved": lambda _fact: (_("文章审核通过，将定时发布"), ""),
    "article_published": lambda _fact: (_("文章已发布"), ""),
    "article_corrected": lambda fact: (_("文章已更正"), fact["correction"]),
    "article_withdrawn": lambda fact: (_("文章已撤稿"), fact["why"]),
    "article_dropped": lambda _fact: (_("稿件已作废"), ""),
    "article_hung": lambda _fact: (_("紧急公告已先行发布，当天补审"), ""),
    "article_reviewed": lambda _fact: (_("已发布的内容通过补审"), ""),
    "article_masked": lambda _fact: (_("已删除文章中的照片说明或姓名"), ""),
    "issue_recalled": lambda fact: (_("%(name)s第 %(issue)s 期已删除照片或姓名") % fact, ""),
    "issue_reprinted": lambda fact: (
        _("%(name)s第 %(issue)s 期已重新排版") % fact,
        _("报纸的 SHA-256：%(sha256)s") % {"sha256": fact["files"]["paper"]},
    ),
    "issue_printed": lambda fact: (
        _("%(name)s第 %(issue)s 期已出版，共 %(pages)s 版") % fact,
        _("报纸的 SHA-256：%(sha256)s") % {"sha256": fact["files"]["paper"]},
    ),
    "issue_taken_back": lambda fact: (_("%(name)s第 %(issue)s 期已撤回修改") % fact, ""),
    "issue_photo_gone": lambda fact: (
        _("%(name)s第 %(issue)s 期已删除一张照片") % fact,
        _("报纸的 SHA-256：%(sha256)s") % {"sha256": fact["files"]["paper"]},
    ),
    "issue_corrected": lambda fact: (
        _("已更正%(name)s第 %(issue)s 期的“%(piece)s”") % fact,
        fact["text"],
    ),
    "redacted": lambda _fact: (_("已删除一张照片或一个文件"), ""),
}


def describe_press_entry(line: EntryData) -> tuple[str, str]:
    """Return the sentence and detail text for a register entry of an article or issue."""
    return ENTRY_TEXTS[line.verb](line.payload)


def register_entry_text() -> None:
    entry_text.register(("article", "newspaper"), describe_press_entry)
