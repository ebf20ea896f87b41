"""Saving what a door's page sent, and finding the page that follows.

A row is one person or place that has to be reached. A door's page has a section for each row at that door. A walk is
the list of doors that a worker goes through.
"""

from __future__ import annotations

from datetime import datetime
from uuid import UUID

from django.contrib import messages
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions.attempts import record_door_visit
from mulin.apps.rounds.forms.door import SentDoor
from mulin.apps.rounds.queries.doors import Walk
from mulin.core.web.pages import Request


def save_door_and_continue(
    request: Request, sent_door: SentDoor, walk: Walk, now: datetime, visit_uuid: UUID | None = None
) -> str:
    """Record a visit that is being entered now, say so, and return the address of the next door or of the list."""
    remarks = record_door_visit(visit=sent_door.build_visit(now, visit_uuid), by=request.viewer, now=now)
    for remark in remarks:
        messages.warning(request, remark)
    # `sections` covers only the rows that still exist. If all were deleted while the page was open, nothing has been
    # saved, and there is no row from which to find the next door.
    if not sent_door.sections:
        return walk.build_list_url()

    row = sent_door.sections[0].row
    messages.success(request, _("已保存：%(door)s") % {"door": row.door_title})

    # A call is made from its table, and leads back there.
    if all(walk.is_call(section.row) for section in sent_door.sections):
        return walk.build_table_url(row)

    next_door = walk.find_next_door(row)
    if next_door:
        return walk.build_door_url(next_door.first_row.uuid, previous=row.uuid)
    return walk.build_list_url()
