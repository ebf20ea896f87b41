"""Locking an activity for an action, and the notification helpers that the actions share."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import datetime

from django.db.models import QuerySet
from django.http import Http404

from mulin.apps.culture import policies
from mulin.apps.culture.models import Activity, Occasion
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.notifications import private_notices
from mulin.core.people.models import Person
from mulin.core.records.locking import lock_row_or_404
from mulin.core.records.transaction import ActionTransaction, action_transaction
from mulin.core.records.writing import RegisterWriter

THREAD = "activity"
PLANNED = "planned"
CANCELLED = "cancelled"
REPORTED = "reported"


@dataclass
class ActivityTransaction(ActionTransaction):
    """An action's transaction on one locked activity."""

    activity: Activity

    @property
    def actor_is_organiser(self) -> bool:
        """Return whether the actor runs the activity."""
        return policies.may_run_activity(self.writer.by, self.activity, to_local_date(self.writer.now))

    def get_occasion(self, order: int) -> Occasion:
        """Return the activity's date (occasion) with this number, or raise 404."""
        occasion = next(iter(self.activity.occasions.filter(order=order)), None)
        if occasion is None:
            raise Http404
        return occasion

    def list_upcoming_occasions(self) -> QuerySet[Occasion]:
        """Return the activity's occasions that are neither cancelled nor over."""
        return self.activity.occasions.filter(cancelled=False, ends_at__gt=self.writer.now)

    def notify_people(self, notes: Iterable[tuple[Person | None, str, str]]) -> None:
        """Notify each person once per reference, through the channel that the person chose.

        Each note is a person, a reference and a text. A note without a person is skipped.
        """
        unique_notes = {
            (person.pk, reference): private_notices.PersonalNote(person, reference, f"“{self.activity.title}”：{text}")
            for person, reference, text in notes
            if person is not None
        }
        if unique_notes:
            private_notices.queue_personal_notes(list(unique_notes.values()), now=self.writer.now, by=self.writer.by)


@contextmanager
def activity_transaction(
    number: str, *, by: Viewer, now: datetime, key: str = "", check_permission: bool = True
) -> Iterator[ActivityTransaction]:
    """Lock an activity for somebody who runs it; without `check_permission` the caller checks who may act.

    `key` is the submitted form's one-time token. If it has been used before, the yielded transaction has
    `is_replay` set, and the action must change nothing.
    """

    def lock_activity(writer: RegisterWriter) -> ActivityTransaction:
        select_related = ("thread", "leader")  # loaded with the activity, but not locked
        activity = lock_row_or_404(Activity, *select_related, thread__number=number)
        return ActivityTransaction(writer, activity)

    def require_organiser(locked: ActivityTransaction) -> None:
        if not locked.actor_is_organiser:
            raise Http404

    guard = require_organiser if check_permission else None
    with action_transaction(lock_activity, guard, by=by, now=now, key=key) as locked:
        yield locked


def format_leader_vacancy_key(activity: Activity) -> str:
    """Return the key that identifies an activity's vacant leader post."""
    return f"leader:{activity.number}"
