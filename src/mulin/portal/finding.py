"""Reading any number of sources of search in one query."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from django.db.models import Case, Expression, Q, QuerySet, Value, When, Window
from django.db.models.functions import RowNumber
from django.utils.functional import Promise

from mulin.core.gate import Viewer
from mulin.core.language import title
from mulin.core.places.queries import community_title
from mulin.core.records.lines import Line, cells, day_of
from mulin.core.retelling import retold
from mulin.portal.templatetags.mulin import day

CELLS = ("key", "path", "day", "phone", "label", "label_en", "head", "head_en", "text_en", "text")
Cells = dict[str, str]


@dataclass(frozen=True)
class Source:
    """Rows that are found, and the columns (named in `CELLS`) that say what each is.

    Sources with one `code` share a section. `labels` gives the words for the codes in the column `label`.
    With `near`, those of the visitor's own community come first.
    """

    code: str
    title: str | Promise
    find: Callable[[Viewer, str], QuerySet[Any]]
    url: Callable[[Cells], str]
    columns: Mapping[str, str | Expression]
    labels: Mapping[str, Any] = field(default_factory=dict)
    order: tuple[str, ...] = ("-pk",)
    near: bool = False
    read: Callable[[str], str] = str


@dataclass(frozen=True)
class Found:
    """One result in the visitor's language."""

    url: str
    head: str
    text: str
    beside: tuple[str, ...]
    phone: str


def _part(turn: int, source: Source, viewer: Viewer, words: str, *, most: int, home: str) -> QuerySet[Any]:
    rows, order = source.find(viewer, words), list[str | Expression](source.order)
    if source.near and home:
        order.insert(0, Case(When(Q((f"{source.columns['path']}__startswith", home)), then=0), default=1))
    keys = (rows if rows.ordered and order == ["-pk"] else rows.order_by(*order)).values("pk")[:most]
    line = Line(*(source.columns.get(name, Value("")) for name in CELLS))
    shown: QuerySet[Any] = rows.model.objects.filter(pk__in=keys).order_by()
    return shown.values_list(Value(turn), Window(RowNumber(), order_by=order), line)


def _found(source: Source, written: str) -> Found:
    row = dict(zip(CELLS, cells(written, len(CELLS)), strict=True))
    label = source.labels.get(row["label"]) or title(row["label"], row["label_en"])
    beside = (label, row["path"] and community_title(row["path"]), row["day"] and day(day_of(row["day"])))
    head, text = title(row["head"], row["head_en"]), source.read(title(row["text"], row["text_en"]))
    bits = tuple(str(bit) for bit in beside if bit)
    return Found(source.url(row), retold(head) or str(source.title), text, bits, row["phone"])


def find(sources: Sequence[Source], viewer: Viewer, words: str, *, most: int, home: str = "") -> dict[str, list[Found]]:
    """The first `most` results of each source, by the code of its section."""
    first, *rest = (_part(turn, source, viewer, words, most=most, home=home) for turn, source in enumerate(sources))
    found: dict[str, list[Found]] = {}
    for turn, _rank, written in sorted(first.union(*rest, all=True) if rest else first):
        found.setdefault(sources[turn].code, []).append(_found(sources[turn], written))
    return found
