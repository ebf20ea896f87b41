"""Row locks with joined reads, bulk saving of locked rows, and detection of transient database errors."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Any

from django.db import InterfaceError, OperationalError, connection
from django.db.models import Model
from django.http import Http404

from mulin.core.records.standby import is_read_only_error
from mulin.core.storage import StorageUnavailable


def lock_row[AnyModel: Model](model: type[AnyModel], *joins: str, **lookup: Any) -> AnyModel | None:
    """Lock the row that matches the lookup, then read it with its joins; return None if there is none.

    In a single query PostgreSQL would find nothing if the row's foreign key changed during the wait.
    """
    manager = model._base_manager
    rows = manager.select_related(*joins) if joins else manager.all()
    if not connection.features.has_select_for_update:  # SQLite: the transaction holds the whole database
        return next(iter(rows.filter(**lookup)), None)

    locked_pks = list(manager.select_for_update(of=("self",)).filter(**lookup).values_list("pk", flat=True))
    if not locked_pks:
        return None
    return rows.get(pk=locked_pks[0])


def lock_row_or_404[AnyModel: Model](model: type[AnyModel], *joins: str, **lookup: Any) -> AnyModel:
    """Lock and return the row that matches the lookup, with its joins, or raise Http404."""
    row = lock_row(model, *joins, **lookup)
    if row is None:
        raise Http404
    return row


def bulk_save_locked_rows(rows: Sequence[Model], fields: list[str]) -> None:
    """Save some fields of many rows that the transaction has locked; `bulk_update` takes ten times as long."""
    if rows:
        manager = type(rows[0])._base_manager
        manager.bulk_create(rows, update_conflicts=True, unique_fields=["pk"], update_fields=fields)


def iter_exception_chain(error: BaseException | None) -> Iterator[BaseException]:
    """Yield an exception and each exception that caused it."""
    while error is not None:
        yield error
        error = error.__cause__ or error.__context__


def is_transient_error(error: BaseException) -> bool:
    """Return whether a retry may help: the database was locked, unreachable, a standby, or disconnected.

    This does not mean that nothing was saved: the answer to a COMMIT can be lost. SQLite's plain
    `SQLITE_ERROR` (no such table, say) is a bug and is not transient.
    """
    causes = list(iter_exception_chain(error))
    if any(isinstance(cause, StorageUnavailable) for cause in causes):  # the file storage may come back too
        return True
    if any(getattr(cause, "sqlite_errorname", "") == "SQLITE_ERROR" for cause in causes):
        return False
    return any(isinstance(cause, OperationalError | InterfaceError) or is_read_only_error(cause) for cause in causes)
