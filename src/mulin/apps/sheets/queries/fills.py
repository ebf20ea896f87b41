"""Opening a stored fill, and comparing its list of residents with the previous one."""

from __future__ import annotations

import json
from collections.abc import Collection
from dataclasses import dataclass
from datetime import datetime, timedelta

from django.db.models import Q

from mulin.apps.sheets import encryption
from mulin.apps.sheets.models import Fill
from mulin.apps.sheets.queries.form_loading import OpenForm, parse_form_file
from mulin.apps.sheets.queries.initial_setup import list_completed_form_fills
from mulin.apps.sheets.queries.plan import FillPlan
from mulin.apps.sheets.queries.row_subjects import PURPOSE, sort_in_roll_order
from mulin.apps.sheets.rules.setup import LISTS, FormSetup, strip_dates_from_title
from mulin.core import gate
from mulin.core.dates import start_of_day, to_local_date
from mulin.core.gate import Viewer
from mulin.core.jobs.models import Job, State
from mulin.core.people.access_log import log_person_access
from mulin.core.people.encryption import decrypt_file
from mulin.core.people.models import SENSITIVE, Person
from mulin.core.refusals import catch_refusal

CONVERSION = "sheets.convert"
OPEN_FOR = timedelta(days=1)


def _read_stored_file(fill: Fill, now: datetime, secret: str) -> bytes:
    """Return a fill's file, or empty bytes if it has expired or its key is not at hand.

    While staff collect a list's missing values on a round of home visits, its file is kept until `kept_until`,
    encrypted with the server's key. Any other file lasts one day, and a `sealed` one is encrypted with the browser's.
    """
    data = bytes(fill.file)
    if fill.kept_until is not None:
        if to_local_date(now) > fill.kept_until:
            return b""
        try:
            return decrypt_file(data)
        except OSError:
            return b""

    if now - fill.made_at >= OPEN_FOR:
        return b""
    if fill.sealed and data:
        return encryption.decrypt_upload(data, secret)
    return data


def open_stored_form_file(fill: Fill, viewer: Viewer, now: datetime, secret: str = "") -> OpenForm | None:
    """Open the file of a form being filled; None if it is another worker's, expired, or the browser has no key."""
    if not gate.has_permission(viewer, "change", fill):
        return None

    data = _read_stored_file(fill, now, secret)
    if not data:
        return None

    setup = FormSetup.from_json(fill.setup)
    answers = json.loads(fill.answers or "{}")
    parsed = parse_form_file(data, setup, viewer)

    # `fill.day` is the date as of which the residents are listed. If it was simply the day of the upload, and the
    # file has since been kept for a round of visits, it moves on to today, so that whoever has died drops out.
    # It stays if the form prints a date, or if the office set one when it sent the form out (a collection).
    is_kept_for_round = fill.kept_until is not None
    is_day_prescribed = parsed.day or fill.collection_id
    follows_today = is_kept_for_round and fill.day == to_local_date(fill.made_at) and not is_day_prescribed
    day = to_local_date(now) if follows_today else fill.day
    return OpenForm(
        data, parsed, setup, fill.place, day, viewer, now, answers, title_key=strip_dates_from_title(fill.title)
    )


def find_conversion_job(fill: Fill, viewer: Viewer) -> Job | None:
    """Return the job that has yet to convert a fill's file, or that could not."""
    jobs = Job.objects.filter(key=f"{CONVERSION}:{fill.uuid}").exclude(state=State.DONE)
    return gate.filter_visible(jobs, viewer, "read").first()


@dataclass(frozen=True)
class ListChanges:
    """The residents added and removed since a form was last filled in, or else compared with its own rows."""

    new: list[Person]
    removed: list[Person]
    last: Fill | None = None


def list_people_in_filled_form(fill: Fill, viewer: Viewer) -> list[Person]:
    """Return the residents listed in a filled form whom the viewer may see."""
    return sort_in_roll_order(
        gate.filter_visible(
            Person.objects.filter(pk__in=fill.listed.filter(on_first_sheet=True).values("person")), viewer, "list"
        )
    )


def _compare_with_selection(opened: OpenForm, plan: FillPlan, listed_people: Collection[Person]) -> ListChanges | None:
    """Compare a form's own rows with whom its selection finds today; None without a selection that can be run."""
    with catch_refusal():
        if selection := opened.selection:
            selected_people = dict.fromkeys(sort_in_roll_order(selection.run(opened.viewer, opened.now).people))

            # Somebody whom an unmatched row may mean is not called new.
            candidates = {person for match in plan.matches if match.is_open for person in match.candidates}
            known_people = candidates.union(listed_people)
            new_people = [person for person in selected_people if person not in known_people]
            removed_people = [person for person in listed_people if person not in selected_people]
            return ListChanges(new_people, removed_people)
    return None


def compare_with_previous_list(fill: Fill, opened: OpenForm, plan: FillPlan) -> ListChanges | None:
    """Return the residents added to and removed from a list; None if there is nothing to compare with.

    A file that came with rows of its own (`has_rows`) is compared with the residents who would be selected today.
    A blank one is compared with the last time that the same form was filled in for this place.
    """
    # A plan with an `update` brings the file's rows up to date, and already holds who is added and removed.
    if opened.setup.mode not in LISTS or plan.refusal or plan.update:
        return None

    listed_people = dict.fromkeys(plan.listed_residents)  # each once, in order
    if opened.has_rows:
        return _compare_with_selection(opened, plan, listed_people)

    if opened.is_other_sheet:  # of a workbook with several sheets, a fill remembers only the first sheet's people
        return None

    earlier_fills = list_completed_form_fills(fill.form, fill.place).exclude(pk=fill.pk)
    if not opened.viewer.can(SENSITIVE, fill.place_path):  # being on a list can reveal a resident's tag
        earlier_fills = earlier_fills.filter(made_by=opened.viewer.ref)

    # A fill with the same reference date that was completed today is only an earlier try at this one, so it is
    # used only if there is no other.
    has_other_reference_date = ~Q(day=fill.day)
    was_completed_before_today = Q(done_at__lt=start_of_day(to_local_date(opened.now)))
    separate_fills = earlier_fills.filter(has_other_reference_date | was_completed_before_today)
    last_fill = separate_fills.first() or earlier_fills.first()
    if last_fill is None:
        return None

    previous_people = dict.fromkeys(list_people_in_filled_form(last_fill, opened.viewer))
    gone_people = [person for person in previous_people if person not in listed_people]
    # The preview logs the people whom it shows in the list. Those who are gone are not in it, so they are logged here.
    log_person_access(
        [person.uuid for person in gone_people], field="name", purpose=PURPOSE, viewer=opened.viewer, now=opened.now
    )
    new_people = [person for person in listed_people if person not in previous_people]
    return ListChanges(new_people, gone_people, last_fill)
