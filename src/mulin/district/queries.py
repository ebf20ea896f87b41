"""Queries about connected sub-districts, for the district's pages and the operator's alarms."""

from __future__ import annotations

from datetime import datetime, timedelta

from django.conf import settings
from django.db.models import Q, QuerySet

from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.district.models import Alarm, Street

SILENT_AFTER = timedelta(days=1)


def list_active_streets(viewer: Viewer) -> QuerySet[Street]:
    """List the connected sub-districts in their fixed order, which is never a ranking."""
    return gate.filter_visible(Street.objects.filter(removed_at=None), viewer, "list").order_by("position", "pk")


def count_open_alarms() -> int:
    """Count unacknowledged alarms; outside a district installation, return 0 without a query."""
    if not settings.MULIN_DISTRICT:
        return 0
    return Alarm.objects.filter(acknowledged_at=None).count()


def count_unresponsive_streets(now: datetime) -> int:
    """Count the sub-districts that have sent no figures for a day."""
    if not settings.MULIN_DISTRICT:
        return 0
    silent = Q(answered_at__lt=now - SILENT_AFTER) | Q(answered_at=None, added_at__lt=now - SILENT_AFTER)
    return Street.objects.filter(silent, removed_at=None).count()
