"""Local search over the assignment of stories to pages, with each page solved exactly."""

from __future__ import annotations

import random
from collections.abc import Mapping, Sequence
from typing import Final

from mulin.engines.typeset.newspaper.cells import CellLayouts, CostsByHeight
from mulin.engines.typeset.newspaper.grid import COLUMNS
from mulin.engines.typeset.newspaper.pages import PageSolver, SolvedPage

MOST_ON_A_PAGE: Final = 8
WRONG_SECTION_COST: Final = 40  # a piece far from its section
BURIED_LEAD_COST: Final = 150  # the most important piece not on the first page
UNPLACED: Final = -1


class PageAssignmentSearch:
    """A local search for the page of each story, keeping every move that lowers the issue's cost."""

    def __init__(self, cells: CellLayouts, pages: PageSolver, rows: Sequence[int], pinned: Mapping[int, int]) -> None:
        self.cells = cells
        self.pages = pages
        self._rows = rows
        self._pinned = pinned
        self._rank = sorted(range(len(cells.items)), key=self._get_importance_sort_key)
        self._homes = self._assign_pages_to_news_sections()
        self._place = [UNPLACED] * len(cells.items)

        free_lines = [page_rows * COLUMNS for page_rows in rows]
        for piece in sorted(self._rank, key=lambda piece: (piece not in pinned, not cells.items[piece].story.must)):
            page = self._choose_initial_page(piece, free_lines)
            self._place[piece] = page
            if page != UNPLACED:
                free_lines[page] -= self.estimate_story_area(piece)

    def _get_importance_sort_key(self, piece: int) -> tuple[int, bool, int]:
        story = self.cells.items[piece].story
        return -story.priority, not story.must, piece

    def _assign_pages_to_news_sections(self) -> dict[str, int]:
        sections = dict.fromkeys(
            story_part.story.section for story_part in self.cells.items if story_part.story.section
        )
        inner_page_count = max(1, len(self._rows) - 1)
        return {section: (1 + index % inner_page_count) % len(self._rows) for index, section in enumerate(sections)}

    def estimate_story_area(self, piece: int) -> int:
        """Return the area, in lines of one column, that a story takes at its best size with headline and photo."""
        costs_and_areas = [
            (int(costs.min()), int(costs.argmin()) * width) for width, costs in self._list_story_costs_by_width(piece)
        ]
        _cost, area = min(costs_and_areas)
        return area

    def _list_story_costs_by_width(self, piece: int) -> list[tuple[int, CostsByHeight]]:
        return [(width, self.cells.get_costs_by_height(piece, width)) for width in range(1, COLUMNS + 1)]

    def _choose_initial_page(self, piece: int, free_lines: Sequence[int]) -> int:
        if piece in self._pinned:
            return self._pinned[piece]

        area = self.estimate_story_area(piece)
        is_required = self.cells.items[piece].story.must
        open_pages = [page for page in range(len(free_lines)) if self._place.count(page) < MOST_ON_A_PAGE]
        fitting_pages = [page for page in open_pages if free_lines[page] >= area * 0.9]
        if not fitting_pages and is_required and open_pages:
            return max(open_pages, key=lambda page: free_lines[page])

        return min(
            fitting_pages,
            key=lambda page: (self._get_wrong_page_penalty(piece, page), -free_lines[page]),
            default=UNPLACED,
        )

    def _get_wrong_page_penalty(self, piece: int, page: int) -> int:
        story = self.cells.items[piece].story
        if story.priority >= 9:
            return BURIED_LEAD_COST if page else 0
        if not page and len(self._rows) > 1:
            return 0 if story.priority >= 7 else WRONG_SECTION_COST
        return WRONG_SECTION_COST if self._homes.get(story.section, page) != page else 0

    def get_solved_page(self, number: int) -> SolvedPage:
        """Return the layout of one page under the current assignment of stories."""
        return self._solve_page_layout(self._place, number)

    def _solve_page_layout(self, assignment: Sequence[int], number: int) -> SolvedPage:
        return self.pages.solve(self._rows[number], tuple(piece for piece in self._rank if assignment[piece] == number))

    def _compute_total_cost(self, assignment: Sequence[int]) -> int:
        omission_cost = sum(
            self.pages.get_omission_cost(piece) for piece, page in enumerate(assignment) if page == UNPLACED
        )
        wrong_page_cost = sum(
            self._get_wrong_page_penalty(piece, page) for piece, page in enumerate(assignment) if page != UNPLACED
        )
        layout_cost = sum(self._solve_page_layout(assignment, number).cost for number in range(len(self._rows)))
        return omission_cost + wrong_page_cost + layout_cost

    def run(self, chance: random.Random, budget: int) -> None:
        """Try random moves and swaps of stories between pages until the step budget is used."""
        cost = self._compute_total_cost(self._place)
        movable_pieces = [piece for piece in range(len(self._place)) if piece not in self._pinned]
        while movable_pieces and self.pages.nodes < budget:
            # Count every attempt, even one answered from the cache, so that the loop always ends.
            self.pages.nodes += 1
            assignment = self._propose_random_move(chance, movable_pieces)
            most_stories_on_a_page = max(assignment.count(page) for page in range(len(self._rows)))
            if most_stories_on_a_page > MOST_ON_A_PAGE:
                continue

            new_cost = self._compute_total_cost(assignment)
            if new_cost < cost:
                self._place = assignment
                cost = new_cost

    def _propose_random_move(self, chance: random.Random, movable_pieces: Sequence[int]) -> list[int]:
        assignment = list(self._place)
        first = chance.choice(movable_pieces)
        second = chance.choice(movable_pieces)
        if assignment[first] != assignment[second] and chance.random() < 0.7:
            assignment[first], assignment[second] = assignment[second], assignment[first]
        else:
            assignment[first] = chance.randrange(len(self._rows))
        return assignment
