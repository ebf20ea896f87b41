"""The associations that a resident leads, among her own items."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.culture.queries import associations as queries
from mulin.core.access.own_items import OwnItem, Stage
from mulin.core.dates import to_local_date
from mulin.core.groups.queries import list_groups_managed_by
from mulin.core.web.pages import Request


def list_led_associations(request: Request, now: datetime) -> Iterator[OwnItem]:
    """Yield the way to each association that the viewer manages; it waits for her while its account is owed."""
    if not request.viewer.person:
        return

    today = to_local_date(now)
    managed_groups = list(list_groups_managed_by(request.viewer, today))
    if not managed_groups:
        return

    led_associations = queries.get_association_queryset().filter(group__in=managed_groups)
    owing_ids = set(queries.filter_owing_account(led_associations, today.year - 1).values_list("pk", flat=True))
    for association in led_associations.order_by("pk"):
        url = reverse("culture:association_keep", args=[association.number])
        if association.pk in owing_ids:
            last_day = queries.get_account_due_day(today.year - 1)
            yield OwnItem(Stage.WAITING, _("请公示上年度账目"), str(association), url, "users-round", last_day)
        else:
            yield OwnItem(Stage.COMING, _("管理社团"), str(association), url, "users-round")
