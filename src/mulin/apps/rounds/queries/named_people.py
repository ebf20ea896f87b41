"""Whom the cells of a column of people name: a resident, or else a colleague or an outsider, who stays a text."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from datetime import date

from django.utils.translation import gettext as _

from mulin.apps.rounds.models import Table
from mulin.core.access.grid_workers import list_grid_worker_candidates
from mulin.core.gate import Viewer
from mulin.core.people.matching.reader import read_lines
from mulin.core.people.matching.resolver import Resolution, Scope, resolve_mentions
from mulin.core.people.models import Person


@dataclass(frozen=True)
class NamedPerson:
    """A cell's text and its resident. `remark` says why there is none, and `is_doubtful` that one may be meant."""

    text: str
    person: Person | None = None
    remark: str = ""
    is_doubtful: bool = False


def _build_named_person(text: str, resolution: Resolution | None, *, is_colleague: bool) -> NamedPerson:
    has_candidates = bool(resolution and resolution.candidates)
    is_marked_outsider = bool(resolution and resolution.mention.is_unregistered)
    if is_marked_outsider or (is_colleague and not has_candidates):
        return NamedPerson(text)

    remark = _("“%(text)s”按文字保存，未关联居民档案。") % {"text": text}
    if resolution is None or not has_candidates:
        return NamedPerson(text, remark=remark)
    if is_colleague:
        advice = _("如指同名居民，请加上门牌。")
        return NamedPerson(text, remark=f"{remark} {advice}")
    if resolution.person:
        return NamedPerson(f"{resolution.person.name} {resolution.mention.remark}".strip(), resolution.person)

    advice = _("请填写全名和门牌。")
    return NamedPerson(text, remark=f"{remark} {resolution.question} {advice}", is_doubtful=True)


def find_named_people(table: Table, texts: Iterable[str], viewer: Viewer, day: date) -> dict[str, NamedPerson]:
    """Return whom each text means on a day. One that names several people stays a text."""
    path = table.place_path
    distinct_texts = list(dict.fromkeys(texts))
    lines = zip(distinct_texts, read_lines(distinct_texts, path, on=day), strict=True)
    mentions = {text: line.mentions[0] for text, line in lines if len(line.mentions) == 1}

    resolutions = resolve_mentions(list(mentions.values()), Scope(viewer, path), on=day)
    resolution_by_text = dict(zip(mentions, resolutions, strict=True))
    colleagues = set(list_grid_worker_candidates([path], day)[path].values())
    return {
        text: _build_named_person(text, resolution_by_text.get(text), is_colleague=text in colleagues)
        for text in distinct_texts
    }
