"""Checks of `mulin verify` for the newspaper: each printed file must match its hash in the register."""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Iterator

from mulin.apps.press.actions.issue_publishing import KIND
from mulin.apps.press.models import Issue
from mulin.core.records import checks
from mulin.core.records.checks import Finding
from mulin.core.records.models import Entry

ISSUE_FILE_EVENTS = ("issue_printed", "issue_photo_gone", "issue_recalled", "issue_reprinted", "issue_taken_back")


def _replay_recorded_file_hashes() -> dict[tuple[str, int], dict[str, str]]:
    """Return the hashes that the register holds for each edition of an issue, by place path and issue number."""
    hashes_by_issue: dict[tuple[str, int], dict[str, str]] = defaultdict(dict)
    entries = Entry.objects.filter(thread__kind=KIND, verb__in=ISSUE_FILE_EVENTS).order_by("seq")
    for path, verb, payload in entries.values_list("thread__place_path", "verb", "payload"):
        details = json.loads(payload)
        issue_key = (path, details["issue"])
        if verb == "issue_taken_back":
            hashes_by_issue.pop(issue_key, None)
            continue
        # A recalled issue has no files until it is reprinted.
        if verb == "issue_recalled":
            hashes_by_issue[issue_key].clear()
        hashes_by_issue[issue_key] |= details.get("files", {})
    return hashes_by_issue


def _verify_printed_issues() -> Iterator[int | Finding]:
    hashes_by_issue = _replay_recorded_file_hashes()
    for issue in Issue.objects.exclude(printed_at=None).prefetch_related("outputs__file").defer("content", "sheet"):
        files = {output.kind: output.file.sha256 for output in issue.outputs.all()}
        recorded_files = hashes_by_issue.pop((issue.place_path, issue.number), None)
        if recorded_files != files:
            yield Finding(str(issue), "报纸文件与台账不一致")
        yield 1  # one more issue examined

    # The issues still left are in the register but not in the database.
    for path, number in hashes_by_issue:
        yield Finding(f"{path} {number}", "台账中已出版的报纸缺失")


def register_issue_checks() -> None:
    checks.register(checks.Check("社区报", Issue.objects.exclude(printed_at=None).count, _verify_printed_issues))
