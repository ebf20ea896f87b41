"""Reading any number of sources of search in one query."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from itertools import groupby, islice
from operator import itemgetter
from typing import Any

from django.db.models import Case, Expression, Func, Q, QuerySet, Value, When, Window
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
    With `near`, those of the visitor's own community come first. With `verb`, only its holders are asked about.
    `short` lists hold some hundred rows at most: all that match are read, which is cheaper than a query within a query.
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
    verb: str = ""
    short: bool = False

    @property
    def named(self) -> list[str]:
        """The cells that it has, in the order of `CELLS`."""
        return [name for name in CELLS if name in self.columns]


@dataclass(frozen=True)
class Found:
    """One result in the visitor's language."""

    url: str
    head: str
    text: str
    beside: tuple[str, ...]
    phone: str


def _part(turn: int, source: Source, rows: QuerySet[Any], *, most: int, home: str) -> QuerySet[Any]:
    order = list[str | Expression](source.order)
    if source.near and home:
        order.insert(0, Case(When(Q((f"{source.columns['path']}__startswith", home)), then=0), default=1))
    newest = order == ["-pk"]
    if not source.short:
        keys = (rows if rows.ordered and newest else rows.order_by(*order)).values("pk")[:most]
        rows = rows.model.objects.filter(pk__in=keys)
    rank = Func("pk", template="-%(expressions)s") if newest else Window(RowNumber(), order_by=order)
    line = Line(*(source.columns[name] for name in source.named))
    return rows.order_by().values_list(Value(turn), rank, line)


def _found(source: Source, written: str) -> Found:
    row = dict.fromkeys(CELLS, "") | dict(zip(source.named, cells(written, len(source.columns)), strict=True))
    label = source.labels.get(row["label"]) or title(row["label"], row["label_en"])
    beside = (label, row["path"] and community_title(row["path"]), row["day"] and day(day_of(row["day"])))
    head, text = title(row["head"], row["head_en"]), source.read(title(row["text"], row["text_en"]))
    bits = tuple(str(bit) for bit in beside if bit)
    return Found(source.url(row), retold(head) or str(source.title), text, bits, row["phone"])


def find(sources: Sequence[Source], viewer: Viewer, words: str, *, most: int, home: str = "") -> dict[str, list[Found]]:
    """The first `most` results of each source, by the code of its section."""
    parts = [
        _part(turn, source, source.find(viewer, words), most=most, home=home)
        for turn, source in enumerate(sources)
        if not source.verb or viewer.can_somewhere(source.verb)
    ]
    found: dict[str, list[Found]] = {}
    lines = sorted(parts[0].union(*parts[1:], all=True)) if parts else []
    for turn, some in groupby(lines, key=itemgetter(0)):
        first = (_found(sources[turn], written) for _turn, _rank, written in islice(some, most))
        found.setdefault(sources[turn].code, []).extend(first)
    return found
