"""Half a year of 200 people and 15 units, lived through the real actions and the nightly clock; in soak, years."""

from __future__ import annotations

from datetime import date
from itertools import cycle, product

import pytest
from django.db.models import F

from mulin.apps.timebank.models import Service
from mulin.core.meetings.rules.shipped_procedures import COUNCIL, DEFAULT_PROCEDURES
from mulin.core.records import checks
from mulin.core.records import tasks as records_tasks
from tests.project.year import care_stories, matter_stories, table_auditor
from tests.project.year.street import Street
from tests.project.year.table_auditor import rows

# This street has no collective.
PROCEDURES = [
    procedure for procedure in DEFAULT_PROCEDURES if not procedure.steps and "collective" not in procedure.convenes
]
# Actions that happen seldom, and that must still have happened by the end.
RARE = (
    "absence.propose_stand_in",
    "applications.approve_card_application",
    "matters.decide_extension_request",
    "moves.undo_departure",
    "objections.answer_help_objection",
    "issue_publishing.publish_newspaper_issue",
    "resolutions.revoke_resolution",
    "article_review.confirm_published_article",
)
pytestmark = pytest.mark.django_db


def schedule_stories(street: Street, days: int) -> None:
    care_stories.enrol(street)
    for index, procedure in enumerate(PROCEDURES):
        start_day = index * (days - 45) // len(PROCEDURES)  # evenly spread, none in the last 45 days
        # `forgets` is the chance that a story is dropped at a pause; these must reach their end.
        street.begin(matter_stories.meeting(street, procedure), later=start_day, forgets=0)

    services = cycle(Service.values)
    kinds = cycle(["story", "notice", "letter"])
    partings = cycle(["enough", "dies", "mistake", "moves"])
    for first_day, interval, story in (
        (0, 30, lambda: care_stories.match(street)),
        (1, 12, lambda: matter_stories.matter(street)),
        (2, 40, lambda: matter_stories.meeting(street, COUNCIL, fickle=True)),
        (3, 10, lambda: care_stories.favour(street, next(services))),
        (4, 30, lambda: matter_stories.article(street, next(kinds))),
        (5, 5, lambda: care_stories.visit(street)),
        (20, 30, lambda: care_stories.parting(street, next(partings))),
        (45, 80, lambda: care_stories.holiday(street)),
        (90, 60, lambda: care_stories.redemption(street)),
        (100, 180, lambda: matter_stories.issue(street, street.world.gh)),
    ):
        for day in range(first_day, days, interval):
            street.begin(story(), later=day)


def list_task_keys(street: Street) -> list[str]:
    return [task.key for viewer in street.staff for task in records_tasks.list_open_tasks(viewer, now=street.now)]


def simulate_days(seed: int, days: int) -> tuple[Street, set[tuple[int, date]]]:
    """Live the days, and assert every 90 days that the auditor finds no fault.

    Return the street and `absent`: the people who counted as dead or gone, with the days on which they did. The
    auditor's `untold` does not require that they were notified on those days.
    """
    street = Street(seed)
    absent = set()
    schedule_stories(street, days)
    for day in range(1, days + 1):
        street.live_a_day()
        departed_ids = rows("people.Person", left_on__isnull=False).values_list("pk", flat=True)
        # The clock now stands at the next morning. Whoever is gone now was gone on the day just lived, and is gone at
        # least at the start of the new one.
        yesterday_and_today = (street.day(-1), street.day())
        absent.update(product(departed_ids, yesterday_and_today))
        if day % 90 == 0:
            faults = [
                *table_auditor.without_owner(list_task_keys(street), street.now),
                *table_auditor.untold(absent),
                *table_auditor.on_both_sides(),
            ]
            assert faults == [], street.day()
            assert list(checks.run_integrity_checks()) == [], street.day()

    return street, absent


@pytest.mark.once
def test_every_open_step_has_an_owner_and_everybody_is_notified() -> None:
    """`simulate_days` makes the checks that the name promises. The assertions here show that the run met every case.

    `street.done` counts the actions that succeeded, and `street.stuck` says why stories ended early.
    """
    street, absent = simulate_days(seed=20, days=180)

    held_procedures = rows("meetings.Meeting", state="confirmed").values_list("procedure", flat=True)
    held_codes = {code.partition("@")[0] for code in held_procedures}  # without the version after "@"
    assert held_codes == {procedure.code for procedure in PROCEDURES}, street.stuck
    # `care_stories.visit` draws one of these five outcomes for each visit; "nobody" means that nobody was met.
    assert set(rows("care.Visit").values_list("outcome", flat=True)) >= {"well", "thing", "worse", "danger", "nobody"}
    assert set(rows("timebank.Help").values_list("service", flat=True)) == set(Service.values)

    # `kinds_of_news` reads from the tables which kinds of event have happened that somebody had to be told of. These
    # are all the kinds that the auditor knows, each line with the stories that bring them about.
    assert table_auditor.kinds_of_news() == {
        *("promise", "delivery"),  # of a unit's commitment, in `matter`
        *("called", "cancelled", "invitation", "decision"),  # in `meeting`
        *("posting", "in force", "due day", "objection"),  # of a resolution, which follows a `meeting` that votes
        "answer",  # to an opinion, in a `meeting` that is a hearing
        *("pair", "parting", "visit", "denial"),  # in `match`, `parting` and `visit`
        *("favour", "application"),  # in `favour` and `redemption`
    }
    assert [name for name in RARE if not street.done[name]] == [], street.stuck

    # The auditor is not blind. With empty lists of tasks it finds things without an owner.
    ownerless_faults = list(table_auditor.without_owner(tasks=[], now=street.now))
    assert ownerless_faults

    # Without the notifications about care (whose numbers begin with "BF-"), it finds people who were not told.
    rows("notifications.Notification", about__startswith="BF-").delete()
    untold_faults = list(table_auditor.untold(absent))
    assert untold_faults

    # It finds an approver who also arranged the help.
    rows("timebank.Help", state="credited").update(arranger=F("approver"))
    both_sides_faults = list(table_auditor.on_both_sides())
    assert both_sides_faults


@pytest.mark.soak
@pytest.mark.parametrize("seed", range(10))
def test_whole_years_leave_no_fault(seed: int) -> None:
    simulate_days(seed, days=360)
