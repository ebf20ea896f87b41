"""Optimistic locking of edits: a short hash of a row's content, carried through the form."""

from __future__ import annotations

import hashlib
from typing import Any

from django.db.models import Model

from mulin import canon


def compute_row_fingerprint(row: Model, *fields: str) -> str:
    """Return a short hash of the current values of a row's fields; equal content gives an equal hash."""
    values: list[Any] = [getattr(row, name) for name in fields]
    text = canon.to_canonical_json([None if value is None else str(value) for value in values])
    return hashlib.sha256(text.encode()).hexdigest()[:16]
