"""The ten minutes in which a serious action can be undone.

The action takes effect at once. Undoing it is another action, which considers what happened meanwhile
and notifies people through `core.notifications.retracting`. An action's `note` says what will follow,
and `<c-ui.way_back>` offers the undo button.
"""

from __future__ import annotations

from datetime import datetime, timedelta

from django.utils.translation import gettext as _

from mulin.core.refusals import Refusal

WINDOW = timedelta(minutes=10)


def find_undo_deadline(done_at: datetime | None, now: datetime) -> datetime | None:
    """Return the moment until which an action can be undone; None if that has passed or nothing was done."""
    if not done_at:
        return None

    deadline = done_at + WINDOW
    return deadline if now < deadline else None


def require_undo_window(done_at: datetime | None, now: datetime) -> datetime:
    """Refuse unless the action can still be undone, and return the time of the action."""
    if done_at is None:
        raise Refusal(_("无法撤回：该操作已撤回，或已有后续操作。"))
    if find_undo_deadline(done_at, now) is None:
        raise Refusal(_("已超过十分钟，无法撤销。"))
    return done_at
