"""Local search over the assignment of stories to pages, with each page solved exactly.

A piece is a story or one part of a story, given as its index in `cells.story_parts`. A story with `must` is required.
"""

from __future__ import annotations

import random
from collections.abc import Mapping, Sequence
from itertools import cycle
from typing import Final

from mulin.engines.typeset.newspaper.cells import CellLayouts, CostsByHeight
from mulin.engines.typeset.newspaper.grid import COLUMNS
from mulin.engines.typeset.newspaper.pages import PageSolver, SolvedPage

MOST_ON_A_PAGE: Final = 8
WRONG_SECTION_COST: Final = 40  # a piece far from its section
BURIED_LEAD_COST: Final = 150  # the most important piece not on the first page
UNPLACED: Final = -1
_LEAD_PRIORITY: Final = 9  # from here on, a story belongs on the front page
_FRONT_PAGE_PRIORITY: Final = 7  # from here on, a story may stand on the front page at no cost
_FRONT_PAGE: Final = 0
_LEAST_SHARE_OF_AREA: Final = 0.9  # of its best area, which a page must have free for a story to fit
_SWAP_PROBABILITY: Final = 0.7


class PageAssignmentSearch:
    """A local search for the page of each story, keeping every move that lowers the issue's cost."""

    def __init__(self, cells: CellLayouts, pages: PageSolver, rows: Sequence[int], pinned: Mapping[int, int]) -> None:
        """Start from a first assignment; `rows` has each page's height, `pinned` the pieces with a fixed page."""
        self.cells = cells
        self.pages = pages
        self._rows = rows
        self._pinned = pinned
        self._pieces_by_importance = sorted(range(len(cells.story_parts)), key=self._get_importance_sort_key)
        self._page_by_section = self._assign_pages_to_news_sections()
        self._assignment = [UNPLACED] * len(cells.story_parts)  # the page of each piece
        self._assign_initial_pages()

    def _assign_initial_pages(self) -> None:
        """Give pinned pieces their page first, then the required ones, then the rest, each by importance."""

        def get_placing_sort_key(piece: int) -> tuple[bool, bool]:
            is_movable = piece not in self._pinned
            is_optional = not self.cells.story_parts[piece].story.must
            return is_movable, is_optional

        placing_order = sorted(self._pieces_by_importance, key=get_placing_sort_key)
        free_lines = [page_rows * COLUMNS for page_rows in self._rows]
        for piece in placing_order:
            page = self._choose_initial_page(piece, free_lines)
            self._assignment[piece] = page
            if page != UNPLACED:
                free_lines[page] -= self.estimate_story_area(piece)

    def _get_importance_sort_key(self, piece: int) -> tuple[int, bool, int]:
        """Sort by falling priority; of equal stories the required one comes first, then the earlier one."""
        story = self.cells.story_parts[piece].story
        return -story.priority, not story.must, piece

    def _assign_pages_to_news_sections(self) -> dict[str, int]:
        """Deal the sections out over the inner pages in turn; in an issue of one page all are on that page."""
        stories = [story_part.story for story_part in self.cells.story_parts]
        sections = dict.fromkeys(story.section for story in stories if story.section)  # each once, in order
        inner_pages = range(1, len(self._rows))
        return dict(zip(sections, cycle(inner_pages or [_FRONT_PAGE])))

    def estimate_story_area(self, piece: int) -> int:
        """Return the area, in lines of one column, that a story takes at its best size with headline and photo."""
        # `costs` is indexed by height, so `argmin` is the best height at that width.
        costs_and_areas = [
            (int(costs.min()), int(costs.argmin()) * width) for width, costs in self._list_story_costs_by_width(piece)
        ]
        _cost, area = min(costs_and_areas)
        return area

    def _list_story_costs_by_width(self, piece: int) -> list[tuple[int, CostsByHeight]]:
        return [(width, self.cells.get_costs_by_height(piece, width)) for width in range(1, COLUMNS + 1)]

    def _choose_initial_page(self, piece: int, free_lines: Sequence[int]) -> int:
        """Return the page that suits a piece best among those it fits on, the emptiest of equals; or `UNPLACED`.

        A required piece that fits nowhere goes on the emptiest page all the same. So does a short one, for which
        the photos there may shrink.
        """
        if piece in self._pinned:
            return self._pinned[piece]

        area = self.estimate_story_area(piece)
        story = self.cells.story_parts[piece].story
        is_always_tried = story.must or story.is_short
        open_pages = [page for page in range(len(free_lines)) if self._assignment.count(page) < MOST_ON_A_PAGE]
        fitting_pages = [page for page in open_pages if free_lines[page] >= area * _LEAST_SHARE_OF_AREA]
        if not fitting_pages and is_always_tried and open_pages:
            return max(open_pages, key=lambda page: free_lines[page])

        return min(
            fitting_pages,
            key=lambda page: (self._get_wrong_page_penalty(piece, page), -free_lines[page]),
            default=UNPLACED,
        )

    def _get_wrong_page_penalty(self, piece: int, page: int) -> int:
        story = self.cells.story_parts[piece].story
        if story.priority >= _LEAD_PRIORITY:
            return 0 if page == _FRONT_PAGE else BURIED_LEAD_COST
        if page == _FRONT_PAGE and len(self._rows) > 1:
            return 0 if story.priority >= _FRONT_PAGE_PRIORITY else WRONG_SECTION_COST

        section_page = self._page_by_section.get(story.section)
        return 0 if section_page is None or section_page == page else WRONG_SECTION_COST

    def get_solved_page(self, number: int) -> SolvedPage:
        """Return the layout of one page under the current assignment of stories."""
        return self._solve_page_layout(self._assignment, number)

    def _solve_page_layout(self, assignment: Sequence[int], number: int) -> SolvedPage:
        pieces = tuple(piece for piece in self._pieces_by_importance if assignment[piece] == number)
        return self.pages.solve(self._rows[number], pieces)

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
        """Try random moves and swaps of stories between pages until the solver's steps (`nodes`) reach the budget."""
        cost = self._compute_total_cost(self._assignment)
        movable_pieces = [piece for piece in range(len(self._assignment)) if piece not in self._pinned]
        while movable_pieces and self.pages.nodes < budget:
            # Count every attempt, even one answered from the cache, so that the loop always ends.
            self.pages.nodes += 1
            assignment = self._propose_random_move(chance, movable_pieces)
            most_stories_on_a_page = max(assignment.count(page) for page in range(len(self._rows)))
            if most_stories_on_a_page > MOST_ON_A_PAGE:
                continue

            new_cost = self._compute_total_cost(assignment)
            if new_cost < cost:
                self._assignment = assignment
                cost = new_cost

    def _propose_random_move(self, chance: random.Random, movable_pieces: Sequence[int]) -> list[int]:
        assignment = list(self._assignment)
        first = chance.choice(movable_pieces)
        second = chance.choice(movable_pieces)
        if assignment[first] != assignment[second] and chance.random() < _SWAP_PROBABILITY:
            assignment[first], assignment[second] = assignment[second], assignment[first]
        else:
            assignment[first] = chance.randrange(len(self._rows))
        return assignment
