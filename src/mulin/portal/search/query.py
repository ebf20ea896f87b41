"""Running a search over its sources, with one query each."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any

from django.db.models import Case, Expression, Q, QuerySet, When
from django.utils.functional import Promise

from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.i18n.language import choose_localized_name
from mulin.core.i18n.stored_titles import translate_stored_text
from mulin.core.places.queries import get_community_title
from mulin.core.practices.state import get_feature_switches
from mulin.portal.templatetags.mulin import day

CELLS = ("key", "path", "day", "phone", "label", "label_en", "head", "head_en", "text_en", "text", "own")
Cells = dict[str, Any]


@dataclass(frozen=True)
class SearchSource:
    """One searchable kind of row, with the columns (named in `CELLS`) that describe each result.

    Sources with the same `code` share a section. `labels` gives the words for the codes in the column
    `label`. With `verb`, it is searched only for holders of that permission.
    """

    code: str
    title: str | Promise
    find: Callable[[Viewer, str], QuerySet[Any]]
    url: Callable[[Cells], str]
    columns: Mapping[str, str | Expression]
    labels: Mapping[str, Any] = field(default_factory=dict)
    order: tuple[str, ...] = ("-pk",)
    own_community_first: bool = False
    read: Callable[[str], str] = str  # turns the stored column `text` into what is shown
    verb: str = ""


@dataclass(frozen=True)
class SearchResult:
    """One search result in the visitor's language."""

    url: str
    head: str
    text: str
    details: tuple[str, ...]
    phone: str


def _fetch_search_result_rows(source: SearchSource, rows: QuerySet[Any], *, limit: int, home: str) -> list[Cells]:
    order = list[str | Expression](source.order)
    if source.own_community_first and home:
        is_at_home = Q((f"{source.columns['path']}__startswith", home))
        order.insert(0, Case(When(is_at_home, then=0), default=1))
    # The full-text index already returns the newest first.
    is_already_ordered = rows.ordered and order == ["-pk"]
    if not is_already_ordered:
        rows = rows.order_by(*order)

    value_rows = rows.values_list(*source.columns.values())[:limit]
    return [dict(zip(source.columns, values, strict=True)) for values in value_rows]


def _build_search_result(source: SearchSource, cells: Cells) -> SearchResult:
    row: Cells = {name: cells.get(name) or "" for name in CELLS}
    label = source.labels.get(row["label"]) or choose_localized_name(row["label"], row["label_en"])
    local_day = to_local_date(row["day"]) if isinstance(row["day"], datetime) else row["day"]
    community = get_community_title(row["path"]) if row["path"] else ""
    day_text = day(local_day) if local_day else ""

    head = choose_localized_name(row["head"], row["head_en"])
    text = source.read(choose_localized_name(row["text"], row["text_en"]))
    details = tuple(str(detail) for detail in (label, community, day_text) if detail)
    heading = translate_stored_text(head) or str(source.title)
    return SearchResult(url=source.url(row), head=heading, text=text, details=details, phone=row["phone"])


def search_all_sources(
    sources: Sequence[SearchSource], viewer: Viewer, words: str, *, most: int, home: str = ""
) -> dict[str, list[SearchResult]]:
    """Return the first `most` search results of each source, keyed by section code."""
    results_by_section: dict[str, list[SearchResult]] = {}
    switches = get_feature_switches()
    for source in sources:
        if source.verb and not viewer.can_somewhere(source.verb):
            continue
        if not switches.is_enabled_for(f"search.{source.code}", viewer):
            continue

        rows = source.find(viewer, words)
        for cells in _fetch_search_result_rows(source, rows, limit=most, home=home):
            result = _build_search_result(source, cells)
            if switches.is_url_enabled(result.url, viewer, cells.get("path") or ""):
                results_by_section.setdefault(source.code, []).append(result)

    return results_by_section
