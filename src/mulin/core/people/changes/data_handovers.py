"""The record of residents' data given to other bodies (网络数据安全管理条例, article 12)."""

from __future__ import annotations

import json
from collections.abc import Iterable
from datetime import datetime

from django.db import connection, transaction
from django.db.models import QuerySet
from django.utils.translation import gettext as _

from mulin.core.gate import Viewer
from mulin.core.people.models import Handover, HandoverSubject, Person
from mulin.core.places.normalization import collapse_whitespace
from mulin.core.refusals import require, require_max_length

_INSERT_SUBJECT_SQL = "INSERT INTO people_handoversubject (handover_id, person_id) VALUES (%s, %s)"


def log_data_handover(
    people: Iterable[Person], *, recipient: str, purpose: str, columns: Iterable[str], viewer: Viewer, now: datetime
) -> Handover | None:
    """Record that these columns about these people were given to another body; None if there are no people.

    Each of them can read the recipient, purpose and columns. The caller has already checked that the viewer
    may see them.
    """
    recipient = require_max_length(collapse_whitespace(recipient), 120)
    purpose = require_max_length(collapse_whitespace(purpose), 200)
    require(recipient, _("请填写接收单位。"))
    require(purpose, _("请填写用途。"))

    person_ids = list(dict.fromkeys(person.pk for person in people))
    if not person_ids:
        return None

    distinct_columns = list(dict.fromkeys(map(str, columns)))
    with transaction.atomic(), connection.cursor() as cursor:
        handover = Handover.objects.create(
            recipient=recipient,
            purpose=purpose,
            columns=json.dumps(distinct_columns, ensure_ascii=False),
            count=len(person_ids),
            made_at=now,
            made_by=viewer.ref,
        )
        # Not `bulk_create`: on SQLite that sends a query for every 499 rows.
        cursor.executemany(_INSERT_SUBJECT_SQL, [(handover.pk, person_id) for person_id in person_ids])
    return handover


def list_data_handovers(person: Person) -> QuerySet[Handover]:
    """Return the handovers of data to other bodies that included a person, newest first."""
    including_person = HandoverSubject.objects.filter(person=person).values("handover")
    return Handover.objects.filter(pk__in=including_person).order_by("-made_at", "-pk")


def list_own_handovers(viewer: Viewer) -> QuerySet[Handover]:
    """Return the handovers of data to other bodies that included the signed-in resident."""
    if not viewer.person:
        return Handover.objects.none()
    including_person = HandoverSubject.objects.filter(person__uuid=viewer.person).values("handover")
    return Handover.objects.filter(pk__in=including_person).order_by("-made_at", "-pk")


def describe_handover(row: Handover) -> str:
    """Return a sentence for the resident with a data handover's recipient, purpose and columns."""
    sentence = _("已提供给%(recipient)s，用于%(purpose)s。内容：%(columns)s")
    return sentence % {
        "recipient": row.recipient,
        "purpose": row.purpose,
        "columns": _("、").join(json.loads(row.columns)),
    }
