"""A clock that runs 30 days ahead and comes back."""

from __future__ import annotations

from datetime import timedelta

import pytest
from django.utils import timezone

from mulin.core.dates import start_of_day, to_local_date
from mulin.core.jobs.models import Job
from mulin.core.records.models import Day
from mulin.operations import nightly
from mulin.operations.serving import worker
from mulin.operations.serving.clock_jumps import ClockJumpDetector
from tests.project.homes import populate_town

pytestmark = pytest.mark.django_db
MONTH = timedelta(days=30)


def test_no_day_is_sealed_while_the_clock_is_ahead(time_machine) -> None:
    populate_town()  # its records begin three days ago, so three days are over and can be sealed
    now = timezone.now()
    detector = ClockJumpDetector()
    observations = []
    for offset in (timedelta(0), MONTH, timedelta(0)):
        time_machine.move_to(now + offset, tick=False)
        worker._run_periodic_tasks_if_clock_trusted(detector)
        observations.append((Day.objects.count(), detector.jumped))

    # The sealed days and whether a jump is noted: before the jump, during it and after it.
    assert observations == [(3, False), (3, True), (3, False)]


def test_a_jump_that_lasts_a_day_is_believed() -> None:
    now = timezone.now()
    detector = ClockJumpDetector()

    assert detector.is_clock_trusted(now, uptime=0)

    # The jump is first seen after one hour, and believed 24 hours later.
    for hours, expected in ((1, False), (24, False), (25, True), (26, True)):
        is_trusted = detector.is_clock_trusted(now + MONTH + timedelta(hours=hours), uptime=3600 * hours)
        assert is_trusted == expected, hours


@pytest.mark.parametrize(("error", "trusted"), [(timedelta(0), True), (MONTH, False)])
def test_a_weekend_of_sleep_is_no_jump_and_hides_none(error: timedelta, trusted: bool) -> None:  # noqa: FBT001
    friday = timezone.now()
    weekend = timedelta(hours=65)
    detector = ClockJumpDetector()
    detector.is_clock_trusted(friday, uptime=0)

    assert detector.is_clock_trusted(friday + weekend + error, uptime=weekend.total_seconds()) is trusted


def test_a_clock_that_began_in_the_past_may_be_corrected() -> None:
    """The time cannot really be earlier than the register's last entry.

    A clock that starts before it is therefore compared with that entry's time, and may be up to a day ahead of it.
    """
    last_entry_at = populate_town().photo.thread.opened_at  # the town's last entry has this time too
    detector = ClockJumpDetector()

    assert detector.is_clock_trusted(last_entry_at - 100 * MONTH, uptime=0)
    assert detector.is_clock_trusted(last_entry_at + timedelta(hours=12), uptime=60)


def test_nightly_jobs_run_under_a_wrong_clock_are_queued_again_on_their_day() -> None:
    noon = start_of_day(to_local_date(timezone.now())) + timedelta(hours=12)
    for now in (noon + MONTH, noon, noon + MONTH, noon + MONTH):
        nightly.queue_due_nightly_jobs(now)

    assert Job.objects.filter(kind=nightly.VERIFY).count() == 3  # the last call repeats the one before it
