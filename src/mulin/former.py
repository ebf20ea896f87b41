"""Keeps the former paths of renamed and removed modules importable, with a DeprecationWarning."""

from __future__ import annotations

import dataclasses
import sys
import warnings
from collections.abc import Callable, Iterable, Sequence
from functools import wraps
from importlib import import_module
from importlib.abc import Loader, MetaPathFinder
from importlib.machinery import ModuleSpec
from types import ModuleType
from typing import Any

# Former path, and the new name within the same package.
MODULES = {
    "mulin.apps.care.holdings": "personal_data",
    "mulin.apps.care.keeping": "retention",
    "mulin.apps.care.telling": "entry_text",
    "mulin.apps.collective.actions.keeping": "transaction",
    "mulin.apps.deliberation.holdings": "personal_data",
    "mulin.apps.deliberation.keeping": "retention",
    "mulin.apps.deliberation.telling": "entry_text",
    "mulin.apps.election.desk.keeping": "overview",
    "mulin.apps.nearby.holdings": "personal_data",
    "mulin.apps.nearby.telling": "entry_text",
    "mulin.apps.press.findable": "search",
    "mulin.apps.press.holdings": "personal_data",
    "mulin.apps.press.telling": "entry_text",
    "mulin.apps.sharing.actions.keeping": "setup",
    "mulin.apps.timebank.holdings": "personal_data",
    "mulin.apps.timebank.keeping": "retention",
    "mulin.apps.voice.actions.moving": "transition",
    "mulin.apps.voice.findable": "search",
    "mulin.apps.voice.holdings": "personal_data",
    "mulin.apps.voice.keeping": "retention",
    "mulin.core.access.holdings": "personal_data",
    "mulin.core.access.keeping": "retention",
    "mulin.core.access.telling": "entry_text",
    "mulin.core.below": "lookups",
    "mulin.core.groups.holdings": "personal_data",
    "mulin.core.meetings.actions.moving": "transition",
    "mulin.core.meetings.holdings": "personal_data",
    "mulin.core.meetings.keeping": "retention",
    "mulin.core.meetings.telling": "entry_text",
    "mulin.core.notifications.holdings": "personal_data",
    "mulin.core.notifications.keeping": "retention",
    "mulin.core.people.expected": "availability",
    "mulin.core.people.findable": "search",
    "mulin.core.people.holdings": "personal_data",
    "mulin.core.people.keeping": "retention",
    "mulin.core.people.own_holdings": "own_personal_data",
    "mulin.core.people.telling": "entry_text",
    "mulin.core.places.hours": "opening_hours",
    "mulin.core.places.hours_written": "opening_hours_parser",
    "mulin.core.printed": "pdf_response",
    "mulin.core.records.finding": "search",
    "mulin.core.records.forgetting": "vacuum",
    "mulin.core.records.once": "idempotency",
    "mulin.core.records.photographed": "qr_reading",
    "mulin.core.records.telling": "entry_text",
    "mulin.core.records.unchanged": "fragment_cache",
    "mulin.core.written": "csv_export",
    "mulin.portal.findable": "search.sources",
    "mulin.portal.finding": "search.query",
    "mulin.portal.unchanged": "page_cache",
    "mulin.project.backup.nights": "schedule",
    "mulin.project.backup.roll": "keys_file",
    "mulin.project.backup.shelf": "backup_folder",
    "mulin.project.backup.standing": "status",
    "mulin.project.imports.holdings": "personal_data",
    "mulin.project.serving.keeping": "supervisor",
}
# Actions, queries and rules that left `voice` for an app of their own, or joined another module of it.
MOVED = {
    "mulin.apps.voice.actions.brief": "mulin.apps.reports.actions.brief",
    "mulin.apps.voice.actions.diary": "mulin.apps.diary.actions.entries",
    "mulin.apps.voice.actions.diary_handover": "mulin.apps.diary.actions.handover",
    "mulin.apps.voice.actions.handover": "mulin.apps.voice.actions.answering",
    "mulin.apps.voice.actions.month": "mulin.apps.reports.actions.month",
    "mulin.apps.voice.actions.retyping": "mulin.apps.voice.actions.mistaken",
    "mulin.apps.voice.actions.speaker": "mulin.apps.voice.actions.intake",
    "mulin.apps.voice.actions.splitting": "mulin.apps.voice.actions.joining",
    "mulin.apps.voice.actions.survey": "mulin.apps.surveys.actions.running",
    "mulin.apps.voice.actions.survey_answers": "mulin.apps.surveys.actions.answers",
    "mulin.apps.voice.actions.survey_changes": "mulin.apps.surveys.actions.changes",
    "mulin.apps.voice.actions.survey_figures": "mulin.apps.surveys.actions.population",
    "mulin.apps.voice.actions.survey_sample": "mulin.apps.surveys.actions.sampling",
    "mulin.apps.voice.actions.topics": "mulin.apps.reports.actions.topics",
    "mulin.apps.voice.queries.brief": "mulin.apps.reports.queries.brief",
    "mulin.apps.voice.queries.brief_entry_text": "mulin.apps.reports.entry_text",
    "mulin.apps.voice.queries.brief_sentences": "mulin.apps.reports.queries.brief_sentences",
    "mulin.apps.voice.queries.diary": "mulin.apps.diary.queries.entries",
    "mulin.apps.voice.queries.diary_book": "mulin.apps.diary.queries.book",
    "mulin.apps.voice.queries.month": "mulin.apps.reports.queries.month",
    "mulin.apps.voice.queries.month_report": "mulin.apps.reports.queries.month_report",
    "mulin.apps.voice.queries.overview": "mulin.apps.reports.queries.overview",
    "mulin.apps.voice.queries.survey": "mulin.apps.surveys.queries.surveys",
    "mulin.apps.voice.queries.survey_entry_text": "mulin.apps.surveys.entry_text",
    "mulin.apps.voice.queries.survey_rows": "mulin.apps.surveys.queries.export",
    "mulin.apps.voice.queries.survey_sample": "mulin.apps.surveys.queries.frame",
    "mulin.apps.voice.queries.survey_shown": "mulin.apps.surveys.queries.results",
    "mulin.apps.voice.rules.brief": "mulin.apps.reports.rules.brief",
    "mulin.apps.voice.rules.diary": "mulin.apps.diary.rules",
    "mulin.apps.voice.rules.map_drawing": "mulin.apps.reports.rules.map_drawing",
    "mulin.apps.voice.rules.survey": "mulin.apps.surveys.rules.questions",
    "mulin.apps.voice.rules.survey_code": "mulin.apps.surveys.rules.codes",
    "mulin.apps.voice.rules.survey_results": "mulin.apps.surveys.rules.results",
    "mulin.project.imports.fields": "mulin.project.spreadsheet.fields",
    "mulin.project.imports.guessing": "mulin.project.spreadsheet.guessing",
    "mulin.project.imports.hotline_heads": "mulin.project.spreadsheet.hotline_heads",
    "mulin.project.imports.whose": "mulin.project.spreadsheet.whose",
}
# Names that changed together with their module.
MEMBERS = {
    "mulin.apps.voice.actions.moving": {"Moving": "MatterTransaction"},
    "mulin.core.meetings.actions.moving": {"Moving": "MeetingTransaction", "moving": "meeting_transaction"},
    "mulin.portal.unchanged": {"kept": "cached_rows", "remembered": "cached_page"},
}


def _prepared(make: Callable[..., Iterable[Any]]) -> Callable[..., list[Any]]:
    """A function that makes a queryset gives its rows instead."""
    return wraps(make)(lambda *values, **shape: list(make(*values, **shape)))


def _first(model: Any, *joins: str, **lookup: Any) -> Any:
    return model.objects.select_related(*joins).filter(**lookup).order_by("pk").first()


# Modules that are gone, and what stands in for the names that ARCHITECTURE.md taught.
REMOVED: dict[str, dict[str, object]] = {
    "mulin.core.frozen": {"replace": dataclasses.replace},
    "mulin.core.prepared": {"prepared": _prepared, "first": _first},
}


def current(path: str) -> str:
    """Today's path of a module.

    >>> current("mulin.core.records.finding.kinds"), current("mulin.core.gate")
    ('mulin.core.records.search.kinds', 'mulin.core.gate')
    """
    if path in MOVED:
        return MOVED[path]
    package, _dot, name = path.rpartition(".")
    return f"{current(package)}.{MODULES.get(path, name)}" if package else path


class FormerPaths(MetaPathFinder, Loader):
    """Answers the import of a former path with the module of today, so both names share one registry."""

    def find_spec(
        self, fullname: str, _path: Sequence[str] | None, _target: ModuleType | None = None, /
    ) -> ModuleSpec | None:
        """Claim former paths only."""
        return ModuleSpec(fullname, self) if fullname in REMOVED or current(fullname) != fullname else None

    def exec_module(self, module: ModuleType) -> None:
        """Fill or replace the empty module; the import system returns what it then finds in `sys.modules`."""
        path = module.__name__
        if path in REMOVED:
            warnings.warn(f"{path} was removed; use Django and the standard library", DeprecationWarning, stacklevel=2)
            vars(module).update(REMOVED[path])
            return
        warnings.warn(f"{path} was renamed to {current(path)}", DeprecationWarning, stacklevel=2)
        sys.modules[path] = renamed = import_module(current(path))
        for old, new in MEMBERS.get(path, {}).items():
            setattr(renamed, old, getattr(renamed, new))


def install() -> None:
    """Stand first among the finders, or the modules of a renamed package would load a second time."""
    sys.meta_path.insert(0, FormerPaths())
