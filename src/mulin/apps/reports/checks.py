"""Checks for `mulin verify`: published briefs are unchanged and the entries they cite are in the register."""

from __future__ import annotations

import json
from collections.abc import Iterator

from mulin import canon
from mulin.apps.reports.models import Brief
from mulin.core.records import checks
from mulin.core.records.checks import Finding
from mulin.core.records.models import Entry
from mulin.core.records.writing import load_thread_entries

_ONE_BRIEF_CHECKED = 1
CHECKED_ENTRY_TYPES = ("brief_published", "brief_answered")


def _verify_briefs() -> Iterator[int | Finding]:
    """Compare every brief with its register entries.

    A check yields a `Finding` for each fault, and a number for the rows just examined, which advances the progress.
    """
    # A brief's `head` is the register's latest hash at the time of publication.
    heads = {*Brief.objects.values_list("head", flat=True)}
    known_heads = {canon.GENESIS, *Entry.objects.filter(hash__in=heads).values_list("hash", flat=True)}

    for brief in Brief.objects.select_related("thread").order_by("pk").iterator():
        payload_by_verb = {
            entry.verb: entry.payload
            for entry in load_thread_entries(brief.thread)
            if entry.verb in CHECKED_ENTRY_TYPES
        }
        for mismatch in _list_brief_mismatches(brief, payload_by_verb, known_heads):
            yield Finding(brief.thread.number, mismatch)
        yield _ONE_BRIEF_CHECKED


def _list_brief_mismatches(
    brief: Brief, payload_by_verb: dict[str, dict[str, object]], known_heads: set[str]
) -> Iterator[str]:
    published = payload_by_verb.get("brief_published")
    answered = payload_by_verb.get("brief_answered")
    if brief.state == Brief.State.DRAFT:
        if payload_by_verb:
            yield "台账显示已公布，但建议仍为草稿"
        return

    if published is None:
        yield "建议已公布，但台账中没有公布记录"
        return
    if published["content"] != brief.digest:
        yield "公布后被修改：标题、主送单位、建议内容、数据或依据与台账的校验值不一致"
    if brief.head not in known_heads:
        yield "台账中找不到公布时记录的校验值"

    stored_answer = (brief.answer, str(brief.answered_on)) if brief.state == Brief.State.ANSWERED else None
    registered_answer = (answered["text"], answered["on"]) if answered else None
    if stored_answer != registered_answer:
        yield "答复与台账不一致"

    yield from _list_citation_mismatches(brief)


def _list_citation_mismatches(brief: Brief) -> Iterator[str]:
    """Compare a brief's matters, and the register entry cited for each, with what was frozen at publication."""
    try:
        frozen_figures = json.loads(brief.figures)
        cited = {number: (seq, entry_hash) for number, seq, entry_hash in frozen_figures["cited"]}
        numbers = [*frozen_figures["matters"]]
    except ValueError, KeyError, TypeError:
        yield "无法读取公布时记录的数据"
        return

    stored_matters = brief.matters.values_list("thread__number", flat=True)
    if set(numbers) != set(cited) or set(numbers) != set(stored_matters):
        yield "依据事项与公布时不一致"

    entries = Entry.objects.filter(seq__in=[seq for seq, _hash in cited.values()])
    registered = {
        seq: (number, entry_hash) for seq, number, entry_hash in entries.values_list("seq", "thread__number", "hash")
    }
    for number, (seq, entry_hash) in cited.items():
        if seq not in registered:
            yield f"引用的台账第 {seq} 条（{number}）已丢失"
        elif registered[seq] != (number, entry_hash):
            yield f"引用的台账第 {seq} 条（{number}）与公布时不一致"


def register_checks() -> None:
    checks.register(checks.Check("建议", Brief.objects.count, _verify_briefs))
