"""When each task after a meeting is due. The meeting is on Tuesday, 24 November 2026."""

from __future__ import annotations

from datetime import date

import pytest

from mulin.apps.deliberation import actions
from mulin.core.gate import SYSTEM
from mulin.core.meetings import actions as meetings
from mulin.core.records import tasks
from mulin.core.refusals import Refusal
from tests.apps.governance.meeting_setup import Sitting
from tests.core.street_setup import NOW, build, later

pytestmark = pytest.mark.django_db

MEETING_DAY = date(2026, 11, 24)  # the day of `NOW`
POSTING_END = date(2026, 12, 11)  # a posting lasts 15 days, and `posted_resolution` is posted on 26 November


@pytest.fixture
def town():
    return build()


@pytest.fixture
def sitting(town):
    assembly = Sitting(town.gh, "assembly", "resident", listed=2)
    meetings.classify_agenda_item(order=1, subject="everyday", **assembly.how)
    return assembly.open()


@pytest.fixture
def resolution_number(sitting):
    number = sitting.resolve()
    sitting.close()
    return number


@pytest.fixture
def posted_resolution(town, resolution_number):
    """A resolution with three duties, posted on 26 November; the posting was recorded a day later."""
    due_dates = {"装灯": date(2026, 12, 9), "补漆": date(2026, 12, 14), "立牌子": date(2026, 12, 20)}
    for duty_text, due in due_dates.items():
        actions.add_resolution_duty(
            number=resolution_number, owner=town.property, what=duty_text, due=due, **as_system_on(date(2026, 11, 25))
        )

    posted_at = moment_on(date(2026, 11, 26))
    return actions.post_resolution(
        number=resolution_number, where="北门", posted_at=posted_at, **as_system_on(date(2026, 11, 27))
    )


def moment_on(day):
    return later(days=(day - MEETING_DAY).days)


def as_system_on(day):
    return {"by": SYSTEM, "now": moment_on(day)}


def list_due_dates(town, kind, today=MEETING_DAY):
    return [task.due for task in tasks.list_open_tasks(town.secretary, now=moment_on(today), only=kind)]


def object_on_paper(number, day):
    actions.object_to_resolution(number=number, text="太贵", channel="paper", name="老周", **as_system_on(day))


def test_requested_meeting_must_be_scheduled_within_a_week(town):
    meetings.create_meeting(title="晾衣架", place=town.gh, procedure="council", by=SYSTEM, now=NOW)
    assert list_due_dates(town, "meetings.call") == [date(2026, 12, 1)]


def test_minutes_and_posting_are_due_in_a_week_and_signatures_a_week_after_the_minutes(town, sitting):
    sitting.resolve()
    sitting.close()

    assert list_due_dates(town, "meetings.minutes") == list_due_dates(town, "resolutions.post") == [date(2026, 12, 1)]

    minutes_day = date(2026, 11, 26)
    meetings.post_minutes(number=sitting.number, text="议定了。", **as_system_on(minutes_day))
    assert list_due_dates(town, "meetings.confirm", today=minutes_day) == [date(2026, 12, 3)]


def test_duty_cannot_be_due_before_the_earliest_end_of_the_posting(town, resolution_number):
    """The resolution is not posted yet. The earliest end is 15 days after the meeting on 24 November: 9 December."""
    acting = as_system_on(date(2026, 11, 25))

    with pytest.raises(Refusal, match="公示最早于12月9日期满"):
        actions.add_resolution_duty(
            number=resolution_number, owner=town.property, what="装灯", due=date(2026, 12, 8), **acting
        )


def test_resolution_is_to_be_put_in_force_when_its_posting_ends(town, posted_resolution):
    assert list_due_dates(town, "resolutions.force", today=date(2026, 11, 27)) == [POSTING_END]


def test_objection_must_be_answered_within_five_working_days(town, resolution_number, posted_resolution):
    friday = date(2026, 11, 27)
    object_on_paper(resolution_number, friday)

    assert list_due_dates(town, "resolutions.objections", today=friday) == [date(2026, 12, 4)]


def test_duties_due_before_a_late_entry_into_force_keep_their_days_after_the_posting(
    resolution_number, posted_resolution
):
    object_on_paper(resolution_number, date(2026, 11, 27))
    actions.answer_objections(
        number=resolution_number, orders=[1], upheld=False, reason="比过价了", **as_system_on(date(2026, 11, 28))
    )

    actions.put_resolution_in_force(number=resolution_number, **as_system_on(date(2026, 12, 20)))

    # Only a duty that is due before the entry into force on 20 December moves. Its new day is 20 December plus the
    # days that it had after the posting's end on 11 December.
    assert {duty.what: duty.due_on for duty in posted_resolution.duties.all()} == {
        "装灯": date(2026, 12, 20),  # was due before the posting ended, so 0 days
        "补漆": date(2026, 12, 23),  # was due on 14 December, so 3 days
        "立牌子": date(2026, 12, 20),  # was due on 20 December anyway
    }
