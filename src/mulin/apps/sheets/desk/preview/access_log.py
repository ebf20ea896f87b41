"""Logging access to the data of the people whom a preview shows."""

from __future__ import annotations

from collections.abc import Sequence

from mulin.apps.sheets.queries import row_subjects
from mulin.apps.sheets.queries.form_loading import OpenForm
from mulin.apps.sheets.queries.plan import FillPlan, PlannedRow
from mulin.apps.sheets.queries.row_subjects import RowSubject
from mulin.apps.sheets.rules.setup import RowMode
from mulin.core.people.access_log import log_person_access
from mulin.core.people.models import Person


def log_people_in_rows(opened: OpenForm, planned_rows: Sequence[PlannedRow]) -> None:
    """Log the fields that these rows show of the residents, or of the people in the records, that they are about."""
    shown_subjects = [planned_row.subject for planned_row in planned_rows]
    if record_type := opened.record_type:  # set if the rows are an app's records, such as hotline tickets
        _log_people_in_records(opened, shown_subjects, field=record_type.field)
    else:
        _log_residents(opened, shown_subjects)


def _log_people_in_records(opened: OpenForm, records: list[RowSubject], *, field: str) -> None:
    """Log one access to `field` for everybody whose data the records show."""
    uuids = {person_uuid for record in records for person_uuid in record.people}
    log_person_access(uuids, field=field, purpose=row_subjects.PURPOSE, viewer=opened.viewer, now=opened.now)


def _log_residents(opened: OpenForm, subjects: list[RowSubject]) -> None:
    """Log the sensitive fields that the form reads about the residents whom `subjects` are about.

    The row loader logs each such field as it reads it, so the rows are loaded again and then discarded.
    """
    residents = list(dict.fromkeys(subject.person for subject in subjects if subject.person))
    if not residents:
        return
    # A form that lists whole households would otherwise also load, and log, members who are not in `residents`.
    row_subjects.load_person_or_household_rows(opened, residents, log=True, only_given_people=True)


def log_household_members_on_form(opened: OpenForm, shown_rows: Sequence[PlannedRow]) -> None:
    """Log the fields of the small table of household members that a form about one person may have."""
    if opened.setup.mode == RowMode.ONE and shown_rows:
        members = Person.objects.filter(uuid__in=shown_rows[0].subject.people)
        row_subjects.load_member_rows(opened, list(members), log=True)


def log_people_added_or_removed(opened: OpenForm, plan: FillPlan) -> None:
    """Log the names of the people whom an update adds to or removes from the uploaded list."""
    if plan.update:
        removed_people = [match.person for match in plan.update.removed if match.person]
        listed_people = [*plan.update.added, *removed_people]
        uuids = [person.uuid for person in listed_people]
        log_person_access(uuids, field="name", purpose=row_subjects.PURPOSE, viewer=opened.viewer, now=opened.now)
