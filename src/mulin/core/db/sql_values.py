"""The type of what a query can annotate or group by."""

from __future__ import annotations

from django.db.models import Expression, F, Subquery

type SqlValue = Expression | F | Subquery
