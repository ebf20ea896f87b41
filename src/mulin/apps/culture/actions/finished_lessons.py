"""A person's statement that she has finished a lesson. It is hers alone, so it writes no register entry."""

from __future__ import annotations

from datetime import date, datetime

from django.http import Http404
from django.utils.translation import gettext as _

from mulin.apps.culture.models import FinishedLesson, Lesson
from mulin.apps.culture.policies import RUN_PERMISSION
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.people.models import Person
from mulin.core.people.rules.presence import require_present
from mulin.core.records.act_days import require_day_since
from mulin.core.refusals import require


def _require_self_or_worker(person: Person, by: Viewer) -> None:
    if str(person.uuid) != by.participant and not by.can(RUN_PERMISSION, person.place_path):
        raise Http404


def mark_lesson_finished(*, lesson: Lesson, person: Person, by: Viewer, now: datetime, on: date | None = None) -> None:
    """Note that a person says she has finished a lesson; noting it again replaces the day."""
    _require_self_or_worker(person, by)
    if lesson.published_at is None:
        raise Http404

    day = on or to_local_date(now)
    require_day_since(day, lesson.published_at, now)
    is_own = str(person.uuid) == by.participant
    if not is_own:
        require_present(person, on=day, by=by, as_guest=True)

    statement = {"finished_on": day, "recorded_at": now, "noted_by": "" if is_own else by.ref}
    FinishedLesson.objects.update_or_create(lesson=lesson, person=person, defaults=statement)


def unmark_lesson_finished(*, lesson: Lesson, person: Person, by: Viewer) -> None:
    """Take back a person's statement that she has finished a lesson, even one that has been withdrawn since."""
    _require_self_or_worker(person, by)
    deleted_count, _counts = FinishedLesson.objects.filter(lesson=lesson, person=person).delete()
    require(deleted_count, _("这一课没有记为学完，不用撤销。"))
