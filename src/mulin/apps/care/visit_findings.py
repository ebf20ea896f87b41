"""What the log of visits prints of a helper's visit: its outcome, and none of her words."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any
from uuid import UUID

from mulin.apps.care.models import Visit
from mulin.apps.care.rules.codes import OUTCOMES
from mulin.core.people.models import ContactRecord


def map_visit_findings(contacts: Sequence[ContactRecord], **_signal: Any) -> dict[UUID, str]:
    visits = Visit.objects.filter(uuid__in={contact.source_uuid for contact in contacts}, outcome__in=OUTCOMES)
    return {uuid: str(OUTCOMES[outcome]) for uuid, outcome in visits.values_list("uuid", "outcome")}
