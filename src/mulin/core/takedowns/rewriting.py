"""Rewriting the stored texts of threads so that rows, masks of entries, digests and the search index agree.

Rows are changed in place. A register entry is never changed: it gets a mask (`EntryMask`), a payload that is shown in
place of its own. A quote is a `Sealed` row, which holds a resident's own words that a thread's page shows.
"""

from __future__ import annotations

import hashlib
import json
from collections.abc import Callable, Collection
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any

from django.db.models import Model
from django.utils.translation import gettext as _

from mulin import canon
from mulin.core.notifications.models import Notification
from mulin.core.records import search
from mulin.core.records.models import Entry, EntryMask, Sealed, SealKey, Thread
from mulin.core.records.sealed_texts import compute_text_mac
from mulin.core.refusals import Refusal
from mulin.core.takedowns import registry
from mulin.core.takedowns.masking import Rewrite, rewrite_value
from mulin.core.takedowns.registry import TextChange
from mulin.core.takedowns.texts import StoredText, ThreadTexts, get_fixed_keys


@dataclass
class RewriteResult:
    """What a rewriting changed. `masks` has the SHA-256 of each changed mask by its entry's number, "" if it went."""

    thread_ids: set[int] = field(default_factory=set)
    quotes: list[Sealed] = field(default_factory=list)
    masks: dict[str, str] = field(default_factory=dict)


def compute_sha256(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()


def _list_column_digests(column: StoredText) -> list[str]:
    """Return the digests that an entry may hold of a column or its row.

    Which of them an app has put into its entries is not known here, so all are listed. Published content, such as an
    article or a lesson, has a `digest` property. The rows of a collective's books have `compute_digest()`.
    """
    row = column.row
    if isinstance(row, Sealed):
        return [compute_text_mac(bytes(SealKey.objects.get(sealed=row).secret), row.text)]

    digests = [compute_sha256(str(column.value))]
    if hasattr(row, "digest"):
        digests.append(row.digest)
    if hasattr(row, "compute_digest"):
        digests.append(row.compute_digest())
    return digests


def _list_digests(threads: Collection[Thread], columns: Collection[StoredText]) -> list[str]:
    digests = [digest for column in columns for digest in _list_column_digests(column)]
    for declaration in registry.list_declarations():
        if declaration.digests:
            digests += [digest for thread in threads for digest in declaration.digests(thread)]
    return digests


def _save_column(column: StoredText, value: object) -> None:
    limit = column.field.max_length
    if limit and len(str(value)) > limit:
        raise Refusal(_("“%(text)s”将超出长度限制，请先缩短后重试。") % {"text": column.value})

    row = column.row
    setattr(row, column.field.name, value)
    type(row)._default_manager.filter(pk=row.pk).update(**{column.field.name: value})


def _save_mask(entry: Entry, payload: str) -> str:
    """Store what is shown of an entry; return its SHA-256, or "" if that is the entry as written."""
    if payload == entry.payload:
        EntryMask.objects.filter(entry=entry).delete()
        return ""
    EntryMask.objects.update_or_create(entry=entry, defaults={"payload": payload})
    return compute_sha256(payload)


def _reindex_rows(rows: Collection[Model]) -> None:
    # A search kind does not name its model. Indexing another model's row of the same key anew changes nothing.
    for kind in search.list_search_kinds():
        search.refresh_search_index(kind.name, sorted({row.pk for row in rows}))


def _save_columns(threads: Collection[Thread], changes: list[tuple[StoredText, Any]]) -> dict[str, str]:
    """Save the columns' new values; return the new digest for each old one that this changed."""
    columns = [column for column, _value in changes]
    old_digests = _list_digests(threads, columns)
    for column, value in changes:
        _save_column(column, value)
    new_digests = _list_digests(threads, columns)
    return {old: new for old, new in zip(old_digests, new_digests, strict=True) if old != new}


def rewrite_thread_texts(
    threads: Collection[Thread], stored: ThreadTexts, get_rewrite: Callable[[int], Rewrite], *, now: datetime
) -> RewriteResult:
    """Rewrite the locked texts of threads, each with the function that `get_rewrite` gives for its primary key."""
    changes = []
    for column in stored.columns:
        value = rewrite_value(column.value, get_rewrite(column.thread_id))
        if value != column.value:
            changes.append((column, value))
    changed_columns = [column for column, _value in changes]

    # Entries hold digests of the old texts. Those would no longer match their rows, and would let a guess at the hidden
    # words be tested, so the loop below replaces them with the digests of the saved texts.
    new_digest_by_old = _save_columns(threads, changes)

    result = RewriteResult(
        thread_ids={column.thread_id for column in changed_columns},
        quotes=[column.row for column in changed_columns if isinstance(column.row, Sealed)],
    )
    for entry in stored.entries:
        payload = json.loads(entry.shown_payload)
        untouchable_keys = get_fixed_keys(entry)  # the payload keys that the entry's app exempts from take-downs
        rewritten_payload = rewrite_value(
            payload, get_rewrite(entry.thread_id), digests=new_digest_by_old, fixed_keys=untouchable_keys
        )
        if rewritten_payload != payload:
            result.masks[str(entry.seq)] = _save_mask(entry, canon.to_canonical_json(rewritten_payload))
            result.thread_ids.add(entry.thread_id)

    # A quote is searched as part of its `owner`, such as the report whose words it holds. Other columns have no owner.
    _reindex_rows([column.owner or column.row for column in changed_columns])
    # Programs that fetch what has changed get the new wording.
    Thread.objects.filter(pk__in=result.thread_ids).update(changed_at=now)
    return result


def rewrite_copies(change: TextChange, related_numbers: Collection[str]) -> None:
    """Rewrite the copies outside the threads: messages, whether sent or not, and whatever apps keep.

    A message about one of the changed threads gets the full `change.rewrite`. In a message about a related thread, the
    same words may mean something else, so it gets `change.rewrite_copy`, which changes only quotations.
    """
    for message in Notification.objects.filter(about__in=[*change.numbers, *related_numbers]):
        rewrite = change.rewrite if message.about in change.numbers else change.rewrite_copy
        stored_fields = {"text": message.text, "short": message.short, "dates": message.dates}
        rewritten_fields = rewrite_value(stored_fields, rewrite)
        if rewritten_fields != stored_fields:
            Notification.objects.filter(pk=message.pk).update(**rewritten_fields)

    for declaration in registry.list_declarations():
        if declaration.rewrite_copies:
            declaration.rewrite_copies(change)
