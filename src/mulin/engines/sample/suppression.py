"""Cell suppression: hiding small counts, and enough others that none can be derived from the totals."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

Cell = tuple[int, int]


def cover_list(counts: Sequence[int], k: int) -> list[bool]:
    """Return which counts in a list must be hidden for privacy when the list's total is published.

    Counts from 1 to k - 1 are hidden. When what is hidden together is under k, or stands alone, the next smallest goes
    too. Zeros say nothing about anybody and stay.

    Examples
    --------
    >>> cover_list([60, 25, 4, 11, 0], 10)
    [False, False, True, True, False]
    >>> cover_list([60, 40], 10)
    [False, False]
    """
    hidden = {index for index, count in enumerate(counts) if 0 < count < k}
    smallest_first = sorted((count, index) for index, count in enumerate(counts) if count >= k)
    for _count, smallest_index in smallest_first:
        is_covered = len(hidden) >= 2 and sum(counts[index] for index in hidden) >= k
        if not hidden or is_covered:
            break
        hidden.add(smallest_index)
    return [index in hidden for index in range(len(counts))]


def cover_table(table: Sequence[Sequence[int]], k: int) -> list[list[bool]] | None:
    """Return which cells of a table must be suppressed when its totals are published, or None to hide it all.

    Cells from 1 to k - 1 are hidden first. The totals give away a cell that is hidden alone in its row or column, so
    further cells are hidden, the smallest that help, until two conditions hold:

    - In each row and column, the hidden cells together count k or more.
    - Every hidden cell is a corner of a closed path of hidden cells, such as a rectangle. Adding 1 and subtracting 1 in
      turn around the path changes no total, so the totals cannot tell its cells' counts (Gusfield 1988).

    Examples
    --------
    The 4 must be hidden. Then 20 is hidden to cover its row, 22 to cover its column, and 12 to close the rectangle.

    >>> cover_table([[4, 30, 20], [40, 25, 31], [22, 60, 12]], 10)
    [[True, False, True], [False, False, False], [True, False, True]]
    """
    hidden = set()
    for r, row in enumerate(table):
        hidden |= {(r, c) for c, count in enumerate(row) if 0 < count < k}

    while True:
        exposed = next(_iter_cells_revealed_by_totals(table, hidden, k), None)
        if exposed is None:
            break
        exposed_cell, direction = exposed
        next_cell = _choose_next_cell_to_hide(table, hidden, exposed_cell, direction)
        if next_cell is None:
            return None
        hidden.add(next_cell)

    return [[(r, c) in hidden for c in range(len(row))] for r, row in enumerate(table)]


def _iter_cells_revealed_by_totals(
    table: Sequence[Sequence[int]], hidden: set[Cell], k: int
) -> Iterator[tuple[Cell, str]]:
    """Yield each hidden table cell that the totals would reveal, with where a further cell must be hidden."""
    for row, column in sorted(hidden):
        if sum(table[r][c] for r, c in hidden if r == row) < k:  # too few people are hidden in its row
            yield (row, column), "row"
        elif sum(table[r][c] for r, c in hidden if c == column) < k:
            yield (row, column), "column"
        elif not _is_in_cycle_of_hidden_cells(hidden, (row, column)):
            yield (row, column), "path"


def _is_in_cycle_of_hidden_cells(hidden: set[Cell], cell: Cell) -> bool:
    """Return whether a chain of other hidden table cells connects a cell's row to its column."""
    cell_row, cell_column = cell
    reached_rows = {cell_row}
    reached_columns = set[int]()
    has_grown = True
    other_cells = hidden - {cell}
    while has_grown:
        previous_size = len(reached_rows) + len(reached_columns)
        reached_columns |= {c for r, c in other_cells if r in reached_rows}
        reached_rows |= {r for r, c in other_cells if c in reached_columns}
        has_grown = len(reached_rows) + len(reached_columns) > previous_size

    return cell_column in reached_columns


def _list_rectangle_closing_cells(candidates: list[Cell], hidden: set[Cell], exposed_cell: Cell) -> list[Cell]:
    """Return the candidates that line up with hidden cells in both the row and the column of the exposed cell.

    In this table E is the exposed cell, H are other hidden cells, and hiding X closes a rectangle:

        E . H
        H . X
    """
    exposed_row, exposed_column = exposed_cell
    rows_of_corners = {r for r, c in hidden if c == exposed_column}  # E and the H below it
    columns_of_corners = {c for r, c in hidden if r == exposed_row}  # E and the H beside it
    return [(r, c) for r, c in candidates if r in rows_of_corners and c in columns_of_corners]


def _choose_next_cell_to_hide(
    table: Sequence[Sequence[int]], hidden: set[Cell], exposed_cell: Cell, direction: str
) -> Cell | None:
    """Return the next table cell to hide, so that the totals no longer reveal `exposed_cell`; None if there is none.

    `direction` is "row" or "column" if too few people are hidden there, and "path" if the cell lies on no closed path
    of hidden cells. Of the cells that would help, the smallest is chosen.
    """
    candidates = []
    for r, row in enumerate(table):
        for c, count in enumerate(row):
            if count and (r, c) not in hidden and _can_path_turn_at(table, r, c):
                candidates.append((r, c))

    exposed_row, exposed_column = exposed_cell
    in_row = [(r, c) for r, c in candidates if r == exposed_row]
    in_column = [(r, c) for r, c in candidates if c == exposed_column]

    closing_cells = _list_rectangle_closing_cells(candidates, hidden, exposed_cell)

    if direction == "row":
        preferences = [in_row]
    elif direction == "column":
        preferences = [in_column]
    else:
        # The shortest closed path is a rectangle. A longer one may turn anywhere, so as a last resort any cell will do.
        preferences = [closing_cells, in_row + in_column, candidates]

    for cells in preferences:
        if cells:
            _count, smallest_cell = min((table[r][c], (r, c)) for r, c in cells)
            return smallest_cell

    return None


def _can_path_turn_at(table: Sequence[Sequence[int]], r: int, c: int) -> bool:
    """Return whether a cell's row and column each hold another count that is not zero."""
    filled_in_row = sum(1 for count in table[r] if count)
    filled_in_column = sum(1 for row in table if row[c])
    return filled_in_row > 1 and filled_in_column > 1
