"""Handing a diary over, the only way in which anybody but its writer can read it.

Like the rest of the diary it writes no register entry; the access log records it for everybody tagged.
"""

from __future__ import annotations

from datetime import datetime
from uuid import UUID

from django.http import Http404
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.apps.diary.models import DiaryHandOver
from mulin.core.access.actions.access_log import log_access
from mulin.core.access.models import Login
from mulin.core.gate import Viewer
from mulin.core.people.models import Person
from mulin.core.refusals import Refusal


def hand_over_diary(*, successor: UUID, by: Viewer, now: datetime) -> None:
    """Give a colleague read-only access to the actor's diary as it is now, but not to later entries."""
    login = Login.objects.filter(uuid=successor, kind=Login.Kind.STAFF, is_active=True).first()
    if login is None or not by.ref:
        raise Http404

    reader = Viewer(ref=f"login:{login.uuid}", name=login.display_name)
    if reader.ref == by.ref:
        raise Refusal(_("不能交接给自己。"))

    person_uuids = Person.objects.filter(diary_entries__author=by.ref).distinct().values_list("uuid", flat=True)
    with log_access(
        subjects=list(person_uuids), field="diary", purpose=gettext_noop("民情日记交接"), by=reader, now=now
    ):
        open_handovers = DiaryHandOver.objects.filter(author=by.ref, successor=reader.ref, ended_at=None)
        renewed_count = open_handovers.update(at=now)
        if not renewed_count:
            DiaryHandOver.objects.create(author=by.ref, successor=reader.ref, at=now)


def revoke_diary_handover(*, handover: UUID, by: Viewer, now: datetime) -> None:
    """End a colleague's access to the actor's diary."""
    ended_count = DiaryHandOver.objects.filter(uuid=handover, author=by.ref, ended_at=None).update(ended_at=now)
    if not ended_count:
        raise Http404
