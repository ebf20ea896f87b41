"""The record of each import and of the rows it wrote."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Iterator
from datetime import datetime
from itertools import islice
from posixpath import commonpath
from uuid import UUID

from django.db.models import F

from mulin.core.gate import Viewer
from mulin.core.imports.journal import ImportJournal, WrittenRow
from mulin.core.imports.models import Changed, Import, Made
from mulin.core.imports.plan import ImportPlan
from mulin.core.imports.remembered_choices import RememberedChoices

CHUNK = 500


def hash_import_file(data: bytes) -> str:
    """Return the SHA-256 by which a repeated upload of the same file is recognised."""
    return hashlib.sha256(data).hexdigest()


def create_import_record(
    *,
    kind: str,
    name: str,
    data: bytes,
    by: Viewer,
    now: datetime,
    sheet: str = "",
    upload: UUID | None = None,
    memory: RememberedChoices | None = None,
) -> Import:
    """Create the `Import` row for an import that has not written anything yet."""
    return Import.objects.create(
        kind=kind,
        name=name[:120],
        sheet=sheet[:120],
        sha256=hash_import_file(data),
        by=by.ref,
        at=now,
        upload=upload,
        headings=memory.headings if memory else "",
        choices=memory.as_json() if memory else "",
    )


def record_import_batch(source: Import, plan: ImportPlan, journal: ImportJournal) -> None:
    """Record the rows that a batch of an import created and changed; call it in the batch's transaction."""
    ends = [source.place_path] if source.place_path else []  # the first and the last path: what they share, all share
    wrote = journal.list_written_rows()
    while some := list(islice(wrote, CHUNK)):
        paths = [*ends, *(one.path for one in some)]
        ends = [min(paths), max(paths)]
        Made.objects.bulk_create(_build_created_row_records(source, some))
        Changed.objects.bulk_create(
            Changed(
                source=source,
                model=one.model._meta.label,  # noqa: SLF001 - Django's documented options
                key=one.pk,
                person_id=one.person,
                old=json.dumps(one.old, ensure_ascii=False),
                new=json.dumps(one.new, ensure_ascii=False),
            )
            for one in some
            if one.old is not None
        )

    common_path = commonpath(ends) if ends else ""
    source.place_path = f"{common_path}/" if common_path else ""
    source.rows = F("rows") + plan.rows
    source.new = F("new") + plan.new
    source.changed = F("changed") + plan.changed
    source.same = F("same") + plan.same
    source.left_out = F("left_out") + len({problem.line for problem in plan.problems})
    source.save()
    source.refresh_from_db()


def _build_created_row_records(source: Import, written_rows: list[WrittenRow]) -> Iterator[Made]:
    for model in dict.fromkeys(one.model for one in written_rows if one.old is None):
        rows = {one.pk: [one.check, ""] for one in written_rows if one.model is model and one.old is None}
        yield Made(source=source, model=model._meta.label, rows=json.dumps(rows))  # noqa: SLF001


def mark_import_done(source: Import) -> None:
    """Mark an import as completely written."""
    source.state = Import.State.DONE
    source.save(update_fields=["state"])


def find_previous_import(data: bytes, kind: str, sheet: str = "") -> Import | None:
    """Return the last import of the same file and sheet that was not undone."""
    there = Import.objects.filter(sha256=hash_import_file(data), kind=kind, sheet=sheet[:120]).exclude(
        state=Import.State.UNDONE
    )
    return there.order_by("-at").first()
