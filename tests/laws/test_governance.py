"""The rules of demands, mandates and the yearly appraisal that are not figures of a procedure.

A `Rule` begins with its name, the figure as shown, its source and a function that tries a case. `check` asserts that
the function returns false for the `refused` case and then true for the `accepted` one. `check_shown` asserts that a
page has the figure and the source.

`TODAY` is 24 November 2026, and `later` counts from it.
"""

from __future__ import annotations

from datetime import date, timedelta

import pytest
from django.db import transaction

from mulin.apps.governance.actions import appraisals, demands, mandates
from mulin.apps.governance.rules import compute_appraisal_grade
from mulin.core.groups.office_holders import list_serving_members
from mulin.core.records.models import Thread
from mulin.core.refusals import Refusal
from mulin.portal.public_pages import get_thread_link
from tests.apps.governance.meeting_setup import ACTING, Sitting, add_resident, appoint_supervisor
from tests.core.street_setup import TODAY, build, later
from tests.laws.rule import Rule


def is_dismissed_after(times, town):
    """Rate a committee member unfit at so many appraisals in a row, and return whether that dismisses them.

    A try that dismisses nobody is rolled back, so that its ratings do not count towards the next try. One that does is
    kept, because the test then opens the page of its last appraisal.
    """
    with transaction.atomic():
        chair = appoint_supervisor(town.gh)
        for index in range(times):
            start = later(days=index - 2)  # two days ago and then yesterday, so that both are over by `TODAY`
            sitting = Sitting(town.gh, "yearly_appraisal", "representative", listed=4, start=start).open(chair)
            member = sitting.row.roll.get(capacity="committee")
            # Five vote: the four listed representatives, and the committee member, who is on the roll by office.
            votes = {member: (2, 0, 3)}  # fit, fair, unfit
            # Ratings that end somebody's office are saved only if the worker has `confirmed` them.
            appraisals.record_committee_ratings(votes=votes, confirmed=True, **sitting.how)
        dismissed = not list_serving_members("committee", town.gh.path, TODAY)
        transaction.set_rollback(not dismissed)

    return dismissed


def is_called_in_time(days, town):
    demand = demands.start_meeting_demand(
        place=town.gh, body="assembly", topic="电梯", person=add_resident(f"居民{days}", town.door), **ACTING
    )
    return TODAY + timedelta(days) <= demand.due_on


def allows_mandate_until(until, town):
    try:
        mandates.record_mandate(
            place=town.gh, subjects=["report"], record="记录本", starts_on=TODAY, ends_on=until, **ACTING
        )
    except Refusal:
        return False
    return True


def is_rated_unfit(unfit_votes, _town):
    return compute_appraisal_grade(fit=0, unfit=unfit_votes, present=32) == "unfit"


# By the kind of thread (register record) whose public page shows the rules.
RULES = {
    "rating": [
        Rule(
            "dismissal",
            "连续两次被评议不称职",
            "《城市居民委员会组织法》第 37 条",
            is_dismissed_after,
            accepted=2,
            refused=1,
        ),
        Rule("unfit", "过半数", "本地做法", is_rated_unfit, accepted=17, refused=16),
    ],
    "demand": [Rule("calling", "30 天内", "本地做法", is_called_in_time, accepted=30, refused=31)],
    "mandate": [
        Rule(
            "term",
            "不超过五年",
            "本地做法",
            allows_mandate_until,
            accepted=date(2031, 11, 24),
            refused=date(2031, 11, 25),
        )
    ],
}


@pytest.mark.django_db
@pytest.mark.parametrize("kind", RULES)
def test_rules_hold_and_stand_on_their_page(kind, client):
    town = build()
    for rule in RULES[kind]:
        rule.check(town)

        # Trying the cases has created the appraisal, demand or mandate whose page is opened.
        thread = Thread.objects.filter(kind=kind).last()
        page = client.get(get_thread_link(thread)).text
        rule.check_shown(page)
