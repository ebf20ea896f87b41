"""Actions that note that a resident is away or in hospital. They write no register entry (personal data)."""

from __future__ import annotations

from datetime import date, datetime, timedelta

from django.db import transaction
from django.utils.translation import gettext as _

from mulin.core.dates import start_of_day, to_act_moment, to_local_date
from mulin.core.events import ContactsChanged, publish_event
from mulin.core.gate import Viewer
from mulin.core.people.changes.contacts import CONTACT_PERMISSION
from mulin.core.people.journal.recording import FIRST_YEAR
from mulin.core.people.models import Person, TimeAway
from mulin.core.people.queries.absences import list_unended_absences
from mulin.core.people.rules.presence import require_not_departed
from mulin.core.places.permission import require_permission_at
from mulin.core.records.act_days import require_day_since
from mulin.core.refusals import require

LONGEST_ABSENCE = timedelta(days=366)


def _lock_unended_absences(person: Person, by: Viewer, now: datetime) -> list[TimeAway]:
    require_permission_at(by, CONTACT_PERMISSION, person.place_path)
    list(Person.records.select_for_update(no_key=True).filter(pk=person.pk).values_list("pk"))  # takes the lock
    return list_unended_absences(person, now)


def record_time_away(
    *, person: Person, ends_on: date, by: Viewer, now: datetime, reason: str = "", starts_on: date | None = None
) -> None:
    """Note that a resident is away, or correct her present absence; its reason and first day stay unless given."""
    today = to_local_date(now)
    with transaction.atomic():
        absences = _lock_unended_absences(person, by, now)
        require_not_departed(person)

        absence = absences[-1] if absences else TimeAway(person=person, reason=TimeAway.Reason.AWAY, starts_on=today)
        absence.reason = reason or absence.reason
        absence.starts_on = starts_on or min(absence.starts_on, today)
        absence.ends_on = ends_on
        require(absence.reason in TimeAway.Reason.values, _("请从列表中选择。"))
        require(today <= ends_on <= today + LONGEST_ABSENCE, _("预计回家的日期须在今天起一年以内。"))
        require(absence.starts_on <= ends_on, _("离家日期不能晚于预计回家的日期。"))
        require(absence.starts_on.year >= FIRST_YEAR, _("日期过早，请核对年份。"))

        absence.recorded_at = now
        absence.recorded_by = by.ref
        absence.save()
        if absences:  # the corrected days may leave a failed contact unexplained
            publish_event(ContactsChanged((str(person.uuid),), now))


def end_time_away(
    *, person: Person, by: Viewer, now: datetime, was_mistake: bool = False, on: date | None = None
) -> None:
    """Note that a resident is home again; if she was never away, the contacts that failed meanwhile raise an alarm."""
    with transaction.atomic():
        absences = TimeAway.objects.filter(pk__in=[absence.pk for absence in _lock_unended_absences(person, by, now)])
        if was_mistake:
            absences.delete()
            publish_event(ContactsChanged((str(person.uuid),), now))
        else:
            absences.filter(starts_on__gt=to_local_date(now)).delete()
            for absence in absences:
                require_day_since(on, start_of_day(absence.starts_on), now)

            ended_at = to_act_moment(on, now)
            absences.update(ended_at=ended_at, end_recorded_at=now)
            if ended_at < now:  # contacts that failed since then are no longer excused
                publish_event(ContactsChanged((str(person.uuid),), now))
