"""Registration of working methods (工作法) with core: permissions, entry texts and checks."""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Callable, Iterator
from typing import Any

from django.db.models import Q, QuerySet
from django.utils.translation import gettext as _

from mulin.apps.press.models import Method
from mulin.apps.press.rules import working_methods as rules
from mulin.apps.press.rules.working_methods import SHOWN
from mulin.core import gate
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.records import checks, entry_text
from mulin.core.records.checks import Finding
from mulin.core.records.models import SHOWN_PAYLOAD, Entry
from mulin.core.records.writing import EntryData
from mulin.core.refusals import Refusal

WRITE = "press.write"
KIND = "method"
ENTRY_TEXTS: dict[str, Callable[[dict[str, Any]], tuple[str, str]]] = {
    "method_written": lambda _fact: (_("已新建工作法"), ""),
    "method_copied": lambda fact: (_("已借鉴工作法 %(from)s，正在调整") % fact, ""),
    "method_shown": lambda _fact: (_("工作法已公开"), ""),
    "method_withdrawn": lambda _fact: (_("工作法已撤回"), ""),
    "method_brought": lambda fact: (_("已从%(home)s导入工作法") % fact, ""),
}


class MethodPolicy:
    """The access policy for working methods: public once published, before that for the place's writers."""

    def visible(self, rows: QuerySet[Method], viewer: Viewer, purpose: str) -> QuerySet[Method]:
        """Return working methods: the viewer's own for staff pages, own and published to read, else published."""
        writable = viewer.build_scope_filter(WRITE)
        published = Q(state=SHOWN)
        if purpose == "desk":
            return rows.filter(writable)
        if purpose == "read":
            return rows.filter(writable | published)
        return rows.filter(published)

    def may(self, viewer: Viewer, verb: str, row: Method) -> bool:
        """Allow anybody to read a published working method; anything else needs the permission at its place."""
        if verb == "read" and row.state == SHOWN:
            return True
        permission = WRITE if verb == "read" else verb
        return viewer.ref == SYSTEM.ref or viewer.can(permission, row.place_path)


def describe_working_method_entry(line: EntryData) -> tuple[str, str]:
    """Return the sentence and detail text for a register entry of a working method."""
    return ENTRY_TEXTS[line.verb](line.payload)


def _verify_working_methods() -> Iterator[int | Finding]:
    """Compare each method's state and content with its register entries; yield the faults, and 1 for each method."""
    events_by_thread: dict[int, list[tuple[str, str]]] = defaultdict(list)
    entries = Entry.objects.filter(thread__kind=KIND).order_by("seq").values_list("thread_id", "verb", SHOWN_PAYLOAD)
    for thread_id, verb, payload in entries.iterator():
        events_by_thread[thread_id].append((verb, json.loads(payload).get("content", "")))

    for method in Method.objects.select_related("thread").order_by("pk").iterator(chunk_size=500):
        state = ""
        latest_digest = ""
        try:
            for verb, digest in events_by_thread[method.thread_id]:
                state = rules.compute_next_working_method_state(state, verb)
                latest_digest = digest or latest_digest
        except Refusal, KeyError:
            state = ""  # an impossible history, which matches no stored state

        content_differs = state == SHOWN and latest_digest != method.digest
        if state != method.state or content_differs:
            yield Finding(method.thread.number, "工作法与台账不一致")

        yield 1


def register_working_methods() -> None:
    """Register the policy, entry texts and check of working methods."""
    gate.register(Method, MethodPolicy())
    entry_text.register((KIND,), describe_working_method_entry)
    checks.register(checks.Check("工作法", Method.objects.count, _verify_working_methods))
