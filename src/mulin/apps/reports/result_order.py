"""The order in which papers tell results: by practice, as the page of switches lists them."""

from __future__ import annotations

from collections.abc import Sequence

from mulin.core.practices.registry import Practice, find_owning_feature, list_switchable_features
from mulin.core.publications.results import Result, ResultKind
from mulin.core.web.routes import resolve_route

WORK_KINDS = (ResultKind.COUNT, ResultKind.RESULT)


def find_practice(result: Result) -> Practice | None:
    """Return the practice to whose page a result links."""
    return find_owning_feature(resolve_route(result.link).view_name) if result.link else None


def sort_by_practice(results: Sequence[Result]) -> list[Result]:
    """Return the work by practice, and then the problems and next steps; equals keep their order."""
    positions = {practice.code: position for position, practice in enumerate(list_switchable_features())}
    work = [result for result in results if result.kind in WORK_KINDS]

    # Links that differ only in a record's number lead to one page, and resolving thousands of them is slow.
    examples = {(result.category, result.link.replace(result.number, "")): result for result in work}

    # A category stays together, so the work log's total of meetings goes with the meetings, whose practice is later.
    category_positions: dict[str, int] = {}
    for result in examples.values():
        practice = find_practice(result)
        position = positions[practice.code] if practice else 0
        category_positions[result.category] = max(position, category_positions.get(result.category, 0))

    work.sort(key=lambda result: category_positions[result.category])
    return [*work, *(result for result in results if result.kind not in WORK_KINDS)]
