"""Stopping the link with which a unit opens a matter without a login, and making a new one."""

from __future__ import annotations

from datetime import datetime

from django.utils.translation import gettext as _

from mulin.apps.voice.actions.transition import MatterTransaction, matter_transaction
from mulin.apps.voice.dispatch_links import replace_dispatch_link
from mulin.apps.voice.models import Dispatch
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group
from mulin.core.refusals import Refusal

LINK_REVOKED = "dispatch_link_revoked"
LINK_RENEWED = "dispatch_link_renewed"


def _get_running_dispatch(locked: MatterTransaction, unit: Group) -> Dispatch:
    dispatch = Dispatch.objects.filter(matter=locked.matter, unit=unit, ended_at=None).first()
    if dispatch is None:
        raise Refusal(_("%(unit)s已不再办理该事项，其链接已失效。") % {"unit": unit.title})
    return dispatch


def revoke_dispatch_link(*, number: str, unit: Group, by: Viewer, now: datetime) -> None:
    """Stop a unit's link to a matter; the unit keeps the matter and its deadline."""
    with matter_transaction(number, "matter.open", by=by, now=now) as locked:
        dispatch = _get_running_dispatch(locked, unit)
        if dispatch.link_revoked_at is not None:
            return

        dispatch.link_revoked_at = now
        dispatch.save(update_fields=["link_revoked_at"])
        locked.apply_entry(LINK_REVOKED, {"to": str(unit.uuid), "to_name": unit.name})


def renew_dispatch_link(*, number: str, unit: Group, by: Viewer, now: datetime, key: str = "") -> Dispatch:
    """Make a new link to a matter for a unit, and return its dispatch; nothing is sent."""
    with matter_transaction(number, "matter.open", by=by, now=now, key=key) as locked:
        dispatch = _get_running_dispatch(locked, unit)
        if not locked.is_replay:
            replace_dispatch_link(dispatch)
            locked.apply_entry(LINK_RENEWED, {"to": str(unit.uuid), "to_name": unit.name})
        return dispatch
