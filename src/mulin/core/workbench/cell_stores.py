"""Reading and writing the cells of a staff list: together where their editors share a store, else one by one."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterable, Sequence
from typing import Any, NamedTuple

from django.db import transaction
from django.db.models import Model
from django.utils.translation import gettext as _

from mulin.core.forms.concurrent_edits import describe_edit_conflict
from mulin.core.refusals import Changed, Refusal, require
from mulin.core.workbench.columns import CellEditor, CellOrder, CellStore

MAX_ROLL_CELLS = 200  # in a block, during which SQLite's other writers wait; they give up after 20 s


class CellWrite(NamedTuple):
    """A cell's value before and after a change, and what its editor has to say about it.

    `snapshots` are the editor's from before and after, if they differ.
    """

    old: str
    stored: str
    remark: str = ""
    snapshots: tuple[Any, Any] | None = None


class CellConflict(Changed):
    """Says that a cell no longer holds the value that a change was to replace."""

    def __init__(self, editor: CellEditor, stored: str, submitted: str) -> None:
        super().__init__(describe_edit_conflict(editor.describe(stored), editor.describe(submitted)))
        self.stored = stored


Outcomes = dict[int, CellWrite | Refusal]  # by the position of their order


class _OneCellStore:
    """The store of one cell whose editor has none."""

    subject: Model

    def can_group(self, _order: CellOrder) -> bool:
        return False

    def read(self, orders: Sequence[CellOrder]) -> list[tuple[str, Any]]:
        (order,) = orders
        subject = type(order.subject)._base_manager.filter(pk=order.subject.pk).first()
        if subject is None:
            raise Refusal(_("该行已删除。"))

        self.subject = subject
        return [(order.editor.read(subject), order.editor.snapshot(subject))]

    def write(self, orders: Sequence[CellOrder]) -> list[str | Refusal]:
        (order,) = orders
        if order.snapshots and order.editor.restore:
            outcome = order.editor.restore(self.subject, order.value, *order.snapshots)
        else:
            outcome = order.editor.write(self.subject, order.value)
        return [outcome if isinstance(outcome, str) else ""]


def _lock_subjects(orders: Iterable[CellOrder]) -> None:
    """Lock in a fixed order, so that blocks pasted into differently sorted lists cannot deadlock."""
    keys_by_model = defaultdict(set)
    first_locks = {}
    for order in orders:
        keys_by_model[type(order.subject)].add(order.subject.pk)
        first_locks[type(order.subject)] = order.editor.lock_first

    for model in sorted(keys_by_model, key=lambda model: model.__name__):
        rows = model._base_manager.filter(pk__in=keys_by_model[model])
        if lock_first := first_locks[model]:
            lock_first(rows)
        list(rows.order_by("pk").select_for_update(no_key=True).values_list("pk"))


def _is_confirmation(order: CellOrder) -> bool:
    """Return whether a value was knowingly typed over itself in a cell that waits for an entry."""
    is_retyped = bool(order.value) and order.was in {None, order.value} and order.snapshots is None
    return is_retyped and order.editor.awaits_value is not None and order.editor.awaits_value(order.subject)


def _write_to_store(store: CellStore, orders: dict[int, CellOrder]) -> Outcomes:
    earlier_states = dict(zip(orders, store.read(list(orders.values())), strict=True))
    outcomes: Outcomes = {}
    for position, order in orders.items():
        old, before = earlier_states[position]
        # A cell that already holds the new value is no conflict, nor is an undo that was sent twice.
        is_stored = old == order.value and (order.snapshots is None or order.snapshots[0] == before)
        if is_stored and not _is_confirmation(order):
            outcomes[position] = CellWrite(old, old)
        elif order.was not in {None, old}:
            outcomes[position] = CellConflict(order.editor, old, order.value)

    positions = [position for position in orders if position not in outcomes]
    if not positions:
        return outcomes

    due_orders = [orders[position] for position in positions]
    remarks = store.write(due_orders)
    for position, remark, (stored, after) in zip(positions, remarks, store.read(due_orders), strict=True):
        old, before = earlier_states[position]
        snapshots = None if before == after or orders[position].snapshots else (before, after)
        outcomes[position] = remark if isinstance(remark, Refusal) else CellWrite(old, stored, remark, snapshots)
    return outcomes


def _write_group(store: CellStore, orders: dict[int, CellOrder], *, is_locked: bool) -> Outcomes:
    try:
        with transaction.atomic():
            if not is_locked:
                _lock_subjects(orders.values())
            return _write_to_store(store, orders)
    except Refusal as refusal:
        return dict.fromkeys(orders, refusal)


def _require_few_roll_cells(orders: Iterable[CellOrder]) -> None:
    count = sum(order.editor.writes_through and order.snapshots is None for order in orders)
    message = _("其中 %(n)s 格要写入居民档案，一次最多 %(most)s 格，请分批操作。")
    require(count <= MAX_ROLL_CELLS, message % {"n": count, "most": MAX_ROLL_CELLS})


def write_cells(orders: dict[int, CellOrder], *, is_block: bool) -> Outcomes:
    """Carry out orders. A block needs the caller's transaction, to be rolled back after any refusal.

    A refused cell does not end the work, so that one attempt shows all of a colleague's changes.
    """
    if is_block:
        _require_few_roll_cells(orders.values())
        _lock_subjects(orders.values())

    groups = defaultdict[tuple[CellStore, int], dict[int, CellOrder]](dict)
    turns = Counter[Model]()  # cells that may change each other take turns: every row's first, then its second
    single_orders = {}
    seen_cells = set()
    for position, order in orders.items():
        store = order.editor.store
        # A store takes new values all or none, and undoes each cell that it can.
        suits_store = is_block == (order.snapshots is None)
        if store and store.can_group(order) and suits_store and (order.subject, order.column) not in seen_cells:
            turns[order.subject] += order.editor.writes_through
            turn = turns[order.subject] if order.editor.writes_through else 0
            groups[store, turn][position] = order
        else:
            single_orders[position] = order
        seen_cells.add((order.subject, order.column))

    outcomes: Outcomes = {}
    for (store, _turn), group in groups.items():
        outcomes |= _write_group(store, group, is_locked=is_block)

    for position, order in single_orders.items():
        outcomes |= _write_group(order.editor.store or _OneCellStore(), {position: order}, is_locked=is_block)
    return outcomes
