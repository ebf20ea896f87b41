"""A season of changing plans. A reader of the delivered messages alone must end up knowing the truth."""

from __future__ import annotations

from datetime import timedelta
from typing import Any

import pytest
from django.db.models import F

from mulin.core.records import checks
from tests.project.year import delivery_channels, notified_resident, plan_change_stories
from tests.project.year.notified_street import ListeningStreet
from tests.project.year.table_auditor import rows

pytestmark = pytest.mark.django_db


@pytest.fixture(autouse=True)
def _gateways(settings: Any) -> None:
    for name, value in delivery_channels.SETTINGS.items():
        setattr(settings, name, value)


def simulate_days(seed: int, days: int) -> ListeningStreet:
    """Start each story at its interval and live the days. Fail if a resident ends up with a wrong belief."""
    street = ListeningStreet(seed)
    book = street.add_thing(kind="book")
    for first_day, interval, story in (
        (0, 9, lambda: plan_change_stories.activity(street, "course")),
        (2, 14, lambda: plan_change_stories.activity(street, "festival")),
        (1, 7, lambda: plan_change_stories.meeting(street)),
        (3, 7, lambda: plan_change_stories.booking(street)),
        (0, 10, lambda: plan_change_stories.book(street, book)),
        (8, 8, lambda: plan_change_stories.room_closes(street)),
        (6, 5, lambda: plan_change_stories.gone_by_mistake(street)),
        (9, 10, lambda: plan_change_stories.second_record(street)),
    ):
        for day in range(first_day, days, interval):
            street.begin(story(), later=day, forgets=0)  # `forgets` is the chance that a story is dropped at a pause

    for _day in range(days):
        street.live_a_day()

    if street.faults:
        pytest.fail("\n".join(street.faults[:12]), pytrace=False)

    assert list(checks.run_integrity_checks()) == []

    return street


def test_residents_know_the_current_plans_and_lose_no_turn_unnotified() -> None:
    """A turn (an offered place or a reserved book) may lapse, but only after a deadline that the resident was told.

    `simulate_days` checks that and the residents' beliefs. The assertions here show that the run met every case.
    """
    street = simulate_days(seed=1, days=68)  # over Qingming and the first of May

    # `understood` counts the kinds of sentence that residents have read. `stuck` says why stories ended early.
    kinds_of_message = {*notified_resident.SENTENCES, "room closed", "room open", "offer", "book"}
    assert set(street.understood) >= kinds_of_message, street.stuck
    assert set(street.fates) == {"works", "refused", "lost", "unconfirmed"}  # every way for a sending to end
    assert set(street.count_lost_turns()) == {"place", "book"}  # turns of both kinds lapsed, and were checked

    # `done` counts the actions that succeeded. These two end `gone_by_mistake` and `second_record`, and each of those
    # stories must have reached its end several times.
    assert street.done["moves.undo_departure"] >= 3
    assert street.done["merging.merge_people"] >= 3

    # A festival's own dates are cancelled only by the rain in its story.
    assert rows("culture.Occasion", activity__kind="festival", cancelled=True).exists()

    # The check is not blind: it finds a change that nobody was told of.
    faults_before = list(street.find_faults())
    rows("culture.Occasion").update(ends_at=F("ends_at") + timedelta(minutes=5))
    faults_after = list(street.find_faults())
    assert len(faults_after) > len(faults_before)


@pytest.mark.soak
@pytest.mark.parametrize("seed", range(2, 12))
def test_residents_know_the_current_plans_over_most_of_a_year(seed: int) -> None:
    simulate_days(seed, days=240)
