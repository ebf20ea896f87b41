"""A resident's private yearly summary: duties, learning, service and meetings."""

from __future__ import annotations

from datetime import date

import pytest

from mulin.apps.timebank.actions import claims
from mulin.core.groups import actions as groups
from mulin.portal.my_year import build_resident_yearly_summary
from tests.apps.timebank.test_earning import create_confirmed_help
from tests.world import NOON, build_world, later

pytestmark = pytest.mark.django_db


def test_yearly_summary_holds_only_the_residents_own_records() -> None:
    world = build_world()

    # On 3 March `world.li` pays `world.wang` a visit (上门看望) of two hours, which is approved the next day.
    claims.approve_help(row=create_confirmed_help(world), by=world.colleague, now=later(days=2))
    team = groups.create_group(key="t", kind="team", name="桂花义工队", place=world.gh, by=world.clerk, now=NOON)
    groups.add_group_member(group=team, person=world.li, by=world.clerk, now=NOON)
    today = date(2026, 3, 7)
    summary = build_resident_yearly_summary(world.li, today)

    assert summary["service"] == [("上门看望", 1, 120)]  # once, for 120 minutes
    assert [membership.group for membership in summary["groups"]] == [team]

    other_summary = build_resident_yearly_summary(world.wang, today)
    for part in ("service", "groups", "duties", "party", "meetings", "homes"):
        assert not other_summary[part], part
