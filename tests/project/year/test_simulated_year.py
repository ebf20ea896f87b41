"""Years of 200 people and 15 units, lived through the real actions and the nightly clock, for `make soak`.

A story is a generator that takes one case, such as a meeting, through the product's actions over several days. The
auditor reads the database afterwards, without any of the product's code. Matters occur only where a meeting takes them
up; `tests/apps/voice/histories` tries their own ways.
"""

from __future__ import annotations

from collections.abc import Callable
from datetime import date
from itertools import cycle

import pytest
from django.db.models import F

from mulin.apps.timebank.models import Service
from mulin.core.meetings.rules.shipped_procedures import COUNCIL, DEFAULT_PROCEDURES
from mulin.core.records import checks
from mulin.core.records import tasks as records_tasks
from tests.project.year import care_stories, matter_stories, table_auditor
from tests.project.year.street import Story, Street
from tests.project.year.table_auditor import rows

pytestmark = pytest.mark.django_db

# This street has no collective.
MEETING_PROCEDURES = [
    procedure for procedure in DEFAULT_PROCEDURES if not procedure.steps and "collective" not in procedure.convenes
]
RARE_ACTIONS = (
    "absence.propose_stand_in",
    "applications.approve_card_application",
    "moves.undo_departure",
    "objections.answer_help_objection",
    "issue_publishing.publish_newspaper_issue",
    "resolutions.revoke_resolution",
    "article_review.confirm_published_article",
)
AUDIT_INTERVAL_DAYS = 90


def schedule_one_meeting_of_each_procedure(street: Street, days: int) -> None:
    """Spread the meetings evenly over all but the last 45 days, and let none be forgotten half-way."""
    for index, procedure in enumerate(MEETING_PROCEDURES):
        start_day = index * (days - 45) // len(MEETING_PROCEDURES)
        street.begin(matter_stories.meeting(street, procedure), later=start_day, forgets=0)


def schedule_recurring_stories(street: Street, days: int) -> None:
    def repeat(build_story: Callable[[], Story], *, first_day: int, every: int) -> None:
        for day in range(first_day, days, every):
            street.begin(build_story(), later=day)

    services = cycle(Service.values)
    article_kinds = cycle(["story", "notice", "letter"])
    reasons_for_parting = cycle(["enough", "dies", "mistake", "moves"])

    repeat(lambda: care_stories.match(street), first_day=0, every=30)
    repeat(lambda: matter_stories.meeting(street, COUNCIL, fickle=True), first_day=2, every=40)
    repeat(lambda: care_stories.favour(street, next(services)), first_day=3, every=10)
    repeat(lambda: matter_stories.article(street, next(article_kinds)), first_day=4, every=30)
    repeat(lambda: care_stories.visit(street), first_day=5, every=5)
    repeat(lambda: care_stories.parting(street, next(reasons_for_parting)), first_day=20, every=30)
    repeat(lambda: care_stories.holiday(street), first_day=45, every=80)
    repeat(lambda: care_stories.redemption(street), first_day=90, every=60)
    repeat(lambda: matter_stories.issue(street, street.world.gh), first_day=100, every=180)


class Simulation:
    """A street that lives through its stories for a number of days, and is audited on the way."""

    def __init__(self, seed: int, days: int) -> None:
        self.days = days
        self.street = Street(seed)
        # A person's id, and a day on which that person counted as dead or gone and so needed no notification.
        self.absences: set[tuple[int, date]] = set()

        care_stories.enrol(self.street)
        schedule_one_meeting_of_each_procedure(self.street, days)
        schedule_recurring_stories(self.street, days)

    def live_and_audit(self) -> None:
        for day_number in range(1, self.days + 1):
            day_lived = self.street.day()
            self.street.live_a_day()
            next_day = self.street.day()

            # Whoever is gone at the end of a day is still gone at the start of the next.
            for person_id in rows("people.Person", left_on__isnull=False).values_list("pk", flat=True):
                self.absences |= {(person_id, day_lived), (person_id, next_day)}

            if day_number % AUDIT_INTERVAL_DAYS == 0:
                self.assert_no_faults()

    def assert_no_faults(self) -> None:
        street = self.street
        task_keys = [
            task.key for viewer in street.staff for task in records_tasks.list_open_tasks(viewer, now=street.now)
        ]
        faults = [
            *table_auditor.find_ownerless_steps(task_keys, street.now),
            *table_auditor.find_unnotified_people(self.absences),
            *table_auditor.find_self_approvals(),
        ]
        assert faults == [], street.day()
        assert list(checks.run_integrity_checks()) == [], street.day()


def assert_every_case_occurred(street: Street) -> None:
    why_stories_ended_early = street.stuck

    versioned_codes = rows("meetings.Meeting", state="confirmed").values_list("procedure", flat=True)
    held_codes = {code.partition("@")[0] for code in versioned_codes}  # the version follows the "@"
    assert held_codes == {procedure.code for procedure in MEETING_PROCEDURES}, why_stories_ended_early

    visit_outcomes = set(rows("care.Visit").values_list("outcome", flat=True))
    assert visit_outcomes >= {"well", "thing", "worse", "danger", "nobody"}

    services_given = set(rows("timebank.Help").values_list("service", flat=True))
    assert services_given == set(Service.values)

    # News is an event that somebody had to be told of.
    commitment_news = {"promise", "delivery"}
    meeting_news = {"called", "cancelled", "invitation", "decision", "answer"}
    resolution_news = {"posting", "in force", "due day", "objection"}
    care_news = {"pair", "parting", "visit", "denial"}
    time_bank_news = {"favour", "application"}
    all_news = commitment_news | meeting_news | resolution_news | care_news | time_bank_news
    assert table_auditor.list_kinds_of_news() == all_news

    successes_by_action = street.done
    missing_actions = [action for action in RARE_ACTIONS if not successes_by_action[action]]
    assert missing_actions == [], why_stories_ended_early


def assert_auditor_finds_planted_faults(simulation: Simulation) -> None:
    """Plant one fault of each kind, which damages the simulation's data."""
    assert list(table_auditor.find_ownerless_steps(task_keys=[], now=simulation.street.now))

    care_notifications = rows("notifications.Notification", about__startswith="BF-")
    care_notifications.delete()
    assert list(table_auditor.find_unnotified_people(simulation.absences))

    rows("timebank.Help", state="credited").update(recorder=F("approver"))
    assert list(table_auditor.find_self_approvals())


@pytest.mark.soak
def test_every_open_step_has_an_owner_and_everybody_is_notified() -> None:
    simulation = Simulation(seed=20, days=180)

    simulation.live_and_audit()

    # An audit without faults proves something only if every case occurred and the auditor can see a fault.
    assert_every_case_occurred(simulation.street)
    assert_auditor_finds_planted_faults(simulation)


@pytest.mark.soak
@pytest.mark.parametrize("seed", range(10))
def test_whole_years_leave_no_fault(seed: int) -> None:
    Simulation(seed, days=360).live_and_audit()
