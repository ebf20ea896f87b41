"""Whom typed lines mean: the reader and the resolver in one step, for every page that takes names."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import date

from django.utils.translation import gettext as _

from mulin.core.people.matching.reader import TypedLine, TypedName, read_lines
from mulin.core.people.matching.resolver import MatchDoubt, Resolution, Scope, resolve_mentions


@dataclass(frozen=True)
class ResolvedLine:
    """A line as it was read, and the answer for each of its names."""

    typed: TypedLine
    resolutions: tuple[Resolution, ...]

    def list_answers(self) -> list[tuple[TypedName, Resolution]]:
        """Return each name with its answer."""
        return list(zip(self.typed.names, self.resolutions, strict=True))


def _ask_if_nameless(resolution: Resolution) -> Resolution:
    """Turn a door or a number that leads to nobody into a question, as it is no name to record."""
    if resolution.mention.name or not resolution.is_nobody:
        return resolution
    return Resolution(replace(resolution.mention, doubt=_("未填写姓名。")), why=MatchDoubt.WORDING)


def resolve_lines(lines: Sequence[str], scope: Scope, *, on: date) -> list[ResolvedLine]:
    """Return whom each line means on a day; a unit is nobody."""
    typed_lines = read_lines(lines, scope.within, on=on)
    names = [name for line in typed_lines for name in line.names if not name.is_unit]
    answers = resolve_mentions([name.mention for name in names], scope, on=on)
    resolutions = dict(zip(names, map(_ask_if_nameless, answers), strict=True))
    return [
        ResolvedLine(line, tuple(resolutions.get(name, Resolution(name.mention)) for name in line.names))
        for line in typed_lines
    ]
