"""Writing an activity down in one step after it took place, and taking such a record back."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta

from django.utils.translation import gettext as _

from mulin.apps.culture.actions.attendance import record_attendance
from mulin.apps.culture.actions.dates import serialize_occasion
from mulin.apps.culture.actions.locking import CANCELLED, REPORTED, THREAD, ActivityTransaction, activity_transaction
from mulin.apps.culture.actions.planning import report_activity_outcome
from mulin.apps.culture.models import Activity, Occasion, Presence, SignUp
from mulin.apps.culture.models.activities import UNKNOWN_LENGTH
from mulin.apps.culture.policies import RUN_PERMISSION
from mulin.apps.culture.queries.attendance import EXCUSED, list_attendance_rows
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group
from mulin.core.people.models import Person
from mulin.core.places.models import Place
from mulin.core.places.permission import require_permission_at
from mulin.core.records.writing import RegisterWriter, write_to_register
from mulin.core.refusals import require

_LONGEST_SPOT = 60


@dataclass(frozen=True, kw_only=True)
class PastActivity:
    """What is known of an activity afterwards; an attendee is a person or a name, and `headcount` includes them all."""

    kind: str
    title: str
    starts_at: datetime
    place: Place
    spot: str = ""
    group: Group | None = None
    minutes: int = 0
    attendees: Sequence[Person | str] = ()
    headcount: int = 0
    outcome: str = ""  # the public summary of the whole activity


def _create_private_activity(past: PastActivity, writer: RegisterWriter) -> Activity:
    thread = writer.open_thread(
        kind=THREAD,
        place_code=past.place.code,
        place_path=past.place.path,
        state=REPORTED,
        year=to_local_date(writer.now).year,
        title=past.title,
    )
    return Activity.objects.create(
        thread=thread, kind=past.kind, title=past.title, place=past.place, place_path=past.place.path
    )


def _save_recorded_facts(locked: ActivityTransaction, past: PastActivity) -> None:
    """Store all facts of an activity that was never announced, which has exactly one date."""
    activity = locked.activity
    activity.kind = past.kind
    activity.title = past.title
    activity.group = past.group
    activity.save()

    occasion = activity.occasions.first() or Occasion(activity=activity, order=1)
    occasion.starts_at = past.starts_at
    length = timedelta(minutes=past.minutes) if past.minutes else UNKNOWN_LENGTH
    occasion.ends_at = past.starts_at + length
    occasion.spot = past.spot
    occasion.cancelled = False  # saving a withdrawn record restores it
    occasion.changed_at = locked.writer.now
    occasion.save()

    holder = past.group.name if past.group else ""
    locked.writer.update_thread(activity.thread, title=past.title, holder=holder, state=REPORTED)
    payload = {"kind": past.kind, "words": "", "occasion": serialize_occasion(occasion)}
    locked.writer.add_entry(activity.thread, "activity_recorded", payload)


def _save_actual_time_and_spot(locked: ActivityTransaction, order: int, past: PastActivity) -> None:
    """Move an announced date to when and where it really was; nobody is told, because it is over."""
    occasion = locked.get_occasion(order)
    if (occasion.starts_at, occasion.where) == (past.starts_at, past.spot):
        return

    if occasion.where != past.spot:
        occasion.room = None
        occasion.spot = past.spot[:_LONGEST_SPOT]
    occasion.ends_at += past.starts_at - occasion.starts_at
    occasion.starts_at = past.starts_at
    occasion.changed_at = locked.writer.now
    occasion.save()
    locked.writer.add_entry(locked.activity.thread, "occasion_moved", {"occasion": serialize_occasion(occasion)})
    if occasion.rolled_at:  # in the register, a moved date has no attendance
        _save_attendance(locked, order, past)


def _save_attendance(locked: ActivityTransaction, order: int, past: PastActivity) -> None:
    """Replace the attendance of date number `order` with the attendees and headcount of `past`."""
    occasion = locked.get_occasion(order)
    # Erasing somebody's personal data blanks both `person` and `name`. The row stays and counts in the headcount.
    erased_count = occasion.presences.filter(person=None, name="").count()

    # A person who signed up by name only appears in `past.attendees` as a plain name. The name is replaced by the
    # sign-up, so that she is not recorded as absent beside a stranger of her name.
    rows = list_attendance_rows(locked.activity, occasion)
    sign_ups_by_name = {row.name: row.sign_up for row in rows if row.person is None}
    came: list[Person | SignUp | str] = []
    for attendee in past.attendees:
        sign_up = sign_ups_by_name.get(attendee) if isinstance(attendee, str) else None
        came.append(sign_up or attendee)

    excused = [row.sign_up for row in rows if row.sign_up and row.mark == EXCUSED]
    unnamed_count = max(past.headcount - len(came) - erased_count, 0)

    record_attendance(
        number=locked.activity.number,
        order=order,
        came=came,
        excused=excused,
        guests=unnamed_count,
        by=locked.writer.by,
        now=locked.writer.now,
    )


def _changes_attendance(occasion: Occasion, past: PastActivity) -> bool:
    """Return whether `past` is a roll call, whose recorder may not confirm the hours; a bare summary is none."""
    if occasion.rolled_at is None:
        return bool(past.attendees or past.headcount) or not past.outcome

    presences = occasion.presences.exclude(person=None, name="").select_related("person")
    stored_attendees = {presence.person or presence.name for presence in presences}
    return (stored_attendees, occasion.came) != (set(past.attendees), past.headcount)


def sum_up_activity(*, number: str, order: int, past: PastActivity, by: Viewer, now: datetime, key: str = "") -> None:
    """Store what has changed of a date's attendance and of the activity's summary, as any organiser may."""
    with activity_transaction(number, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        if locked.activity.thread.public and _changes_attendance(locked.get_occasion(order), past):
            _save_attendance(locked, order, past)
        if past.outcome and past.outcome.splitlines() != locked.activity.outcome.splitlines():
            report_activity_outcome(number=number, outcome=past.outcome, by=by, now=now)


def record_past_activity(
    *, past: PastActivity, by: Viewer, now: datetime, number: str = "", order: int = 1
) -> Activity:
    """Record an activity after it took place, with who attended.

    Without `number`, a new activity is created, which is never shown publicly. With `number`, the record of that
    activity's date number `order` is completed or corrected.
    """
    require_permission_at(by, RUN_PERMISSION, past.place.path)
    require(past.starts_at + timedelta(minutes=past.minutes) <= now, _("服务尚未结束，请在结束后登记。"))

    with write_to_register(by=by, now=now) as writer:
        if not number:
            number = _create_private_activity(past, writer).number

        with activity_transaction(number, by=by, now=now) as locked:
            was_announced = locked.activity.thread.public  # only an activity announced beforehand is public
            if was_announced:
                _save_actual_time_and_spot(locked, order, past)
                sum_up_activity(number=number, order=order, past=past, by=by, now=now)
            else:
                _save_recorded_facts(locked, past)
                _save_attendance(locked, order, past)

    return locked.activity


def withdraw_recorded_activity(*, number: str, by: Viewer, now: datetime) -> None:
    """Take back an activity that was recorded afterwards by mistake."""
    with activity_transaction(number, by=by, now=now) as locked:
        thread = locked.activity.thread
        was_announced = thread.public
        require(not was_announced, _("该场次为事先安排，请在其详情页更正。"))

        Presence.objects.filter(occasion__activity=locked.activity).delete()
        locked.activity.occasions.update(cancelled=True, came=0, guests=0, rolled_at=None, changed_at=now)
        locked.writer.add_entry(thread, "occasion_cancelled", {"order": 1})
        locked.writer.update_thread(thread, state=CANCELLED)
