"""Nobody checks their own work in the time bank, whatever their permissions.

`world.worker` and `world.colleague` work in the community `world.gh`, and `world.stranger` in the second community,
`world.yx` (银杏里). `world.clerk` works at the sub-district office. The `card` fixture credits `world.li` with a visit
of two hours in `world.gh`.
"""

from __future__ import annotations

from dataclasses import replace

import pytest
from django.http import Http404

from mulin.apps.timebank.actions import accounts, claims, corrections, helping, objections, settlements, transfers
from mulin.apps.timebank.actions.helping import HelpPlan
from mulin.apps.timebank.models import Help, Holder, Posting
from mulin.core.access.models import Login
from mulin.core.records.tasks import list_open_tasks
from mulin.core.refusals import Refusal
from tests.apps.care.town import build_card_viewer, list_tasks_of_kind
from tests.apps.timebank.test_earning import create_planned_help, create_third_worker, list_findings
from tests.browsers import signed_in
from tests.world import NOON, World, later

pytestmark = pytest.mark.django_db
NOW = later(days=3)


@pytest.mark.both_databases
def test_who_arranged_help_last_cannot_approve_it(world: World) -> None:
    help_arranged_by_worker = create_planned_help(world)
    plan = HelpPlan("visit", helper=world.li, recipient=world.wang, starts=later(hours=30), ends=later(hours=31))
    # Scheduling with an existing `row` rearranges that help.
    help_session = helping.schedule_help_session(
        plan=plan, row=help_arranged_by_worker, place_path=world.gh.path, by=world.colleague, now=NOON
    )
    helping.record_help_given(
        row=help_session, began=plan.starts, ended=plan.ends, by=build_card_viewer(world.li), now=NOW
    )
    helping.confirm_help(row=help_session, by=build_card_viewer(world.wang), now=NOW)

    with pytest.raises(Refusal, match="安排"):
        claims.approve_help(row=help_session, by=world.colleague, now=NOW)
    refused_in_batch = claims.approve_help_batch(uuids=[help_session.uuid], by=world.colleague, now=NOW)
    assert refused_in_batch
    assert not list_open_tasks(world.colleague, now=NOW, only="hours.approve")

    assert list_open_tasks(world.worker, now=NOW, only="hours.approve")
    approved_help = claims.approve_help(row=help_session, by=world.worker, now=NOW)
    assert approved_help.state == "credited"


@pytest.mark.both_databases
def test_two_workers_credit_and_correct_help_that_one_of_them_arranged(world: World) -> None:
    help_session = create_planned_help(world)  # by `world.worker`
    began = later(hours=24)
    helping.record_help_given(row=help_session, began=began, ended=later(hours=26), by=world.colleague, now=NOW)
    assert claims.approve_help_batch(uuids=[help_session.uuid], by=world.worker, now=NOW, confirms=True) == []

    corrections.correct_help_times(row=help_session, began=began, ended=later(hours=25), by=world.colleague, now=NOW)
    helping.confirm_help(row=help_session, by=world.worker, now=NOW)

    assert len(list_open_tasks(world.worker, now=NOW, only="hours.approve")) == 1
    assert claims.approve_help(row=help_session, by=world.worker, now=NOW).minutes == 60
    assert list_findings() == []


def test_two_workers_and_the_office_can_finish_a_corrected_record(world: World) -> None:
    """The first confirmer may approve, and the first recorder may answer an objection, as nobody else is left."""
    help_session = create_planned_help(world)
    began, ended = later(hours=24), later(hours=26)
    helping.record_help_given(row=help_session, began=began, ended=ended, by=world.worker, now=NOW)
    helping.confirm_help(row=help_session, by=world.colleague, now=NOW)
    recipient = build_card_viewer(world.wang)
    objections.object_to_help(row=help_session, objection="other", words="只来了一小时", by=recipient, now=NOW)
    corrections.correct_help_times(row=help_session, began=began, ended=later(hours=25), by=world.clerk, now=NOW)
    helping.confirm_help(row=help_session, by=recipient, now=NOW)

    with pytest.raises(Refusal, match="其他同事"):
        claims.approve_help(row=help_session, by=world.clerk, now=NOW)
    assert claims.approve_help(row=help_session, by=world.colleague, now=NOW).state == "credited"

    objections.object_to_help(row=help_session, objection="other", words="还是不对", by=recipient, now=NOW)
    for involved in (world.colleague, world.clerk):
        with pytest.raises(Refusal, match="其他同事"):
            objections.answer_help_objection(row=help_session, counts=True, why="没有错", by=involved, now=NOW)
    answered_help = objections.answer_help_objection(
        row=help_session, counts=True, why="没有错", by=world.worker, now=NOW
    )
    assert answered_help.objected_at is None


@pytest.mark.both_databases
def test_a_keeper_does_not_audit_her_own_card(world: World, card: Holder) -> None:
    keeper_and_holder = replace(world.clerk, person=str(world.li.uuid))
    transfers.donate_minutes_to_public_pool(holder=card, minutes=30, by=world.worker, now=NOW, key="given")
    donation = Posting.objects.get(key="given")

    with pytest.raises(Refusal, match="您本人"):
        transfers.reverse_ledger_posting(holder=card, number=donation.number, by=keeper_and_holder, now=NOW)

    accounts.freeze_or_thaw_account(row=card, kind="freeze", by=world.worker, now=NOW)
    with pytest.raises(Refusal, match="您本人"):
        accounts.freeze_or_thaw_account(row=card, kind="thaw", by=keeper_and_holder, now=NOW)


def test_a_keeper_is_not_offered_to_thaw_her_own_card(world: World, card: Holder) -> None:
    accounts.freeze_or_thaw_account(row=card, kind="freeze", by=world.worker, now=NOW)
    Login.objects.filter(username="office-1").update(resident=world.li)
    url = f"/desk/hours/card/{world.li.uuid}/"

    assert "do=thaw" in signed_in("gh-worker", "worker", world.gh).get(url).text
    assert "do=thaw" not in signed_in("office-1", "office", world.street).get(url).text


@pytest.mark.both_databases
@pytest.mark.usefixtures("card")
def test_each_community_signs_its_own_line(world: World) -> None:
    """The office draws up a settlement, each community signs its own line, and the office then posts it.

    Only a permission that was granted at a community itself lets somebody sign for it, so the office's does not.
    """
    # `home_path` is the helper's community. Help given in another one leaves a balance between the two,
    # so each of them gets a line in the settlement.
    Help.objects.update(home_path=world.yx.path)
    settlement = settlements.create_settlement(by=world.clerk, now=NOW)
    second_clerk = replace(create_third_worker(world), grants=world.clerk.grants)
    # The signer and the drawer get the permissions of both communities and the office, so only their part bars them.
    all_grants = world.worker.grants + world.stranger.grants + world.clerk.grants
    signer = replace(world.worker, grants=all_grants)
    drawer = replace(world.clerk, grants=all_grants)
    settlements.sign_settlement(row=settlement, path=world.gh.path, by=signer, now=NOW)

    assert len(list_tasks_of_kind(world.worker, "hours.clearing")) == 0  # has signed
    assert len(list_tasks_of_kind(world.stranger, "hours.clearing")) == 1  # has yet to sign
    assert len(list_tasks_of_kind(second_clerk, "hours.clearing")) == 1  # has yet to post it

    # Nobody else signs for the second community.
    for viewer_without_permission in (second_clerk, world.colleague):
        with pytest.raises(Http404):
            settlements.sign_settlement(row=settlement, path=world.yx.path, by=viewer_without_permission, now=NOW)
    for viewer_with_a_part in (signer, drawer):
        with pytest.raises(Refusal, match="授予“社工”角色"):
            settlements.sign_settlement(row=settlement, path=world.yx.path, by=viewer_with_a_part, now=NOW)

    # An objection is no signature.
    settlements.sign_settlement(row=settlement, path=world.yx.path, objection="少算了一次", by=world.stranger, now=NOW)
    with pytest.raises(Refusal, match="银杏里社区尚未签字"):
        settlements.post_settlement_to_ledger(row=settlement, by=second_clerk, now=NOW)

    # Once both have signed, somebody who did not sign posts it.
    settlements.sign_settlement(row=settlement, path=world.yx.path, by=world.stranger, now=NOW)
    with pytest.raises(Refusal, match="其他同事"):
        settlements.post_settlement_to_ledger(row=settlement, by=signer, now=NOW)
    assert len(list_tasks_of_kind(drawer, "hours.clearing")) == 1
    posted_settlement = settlements.post_settlement_to_ledger(row=settlement, by=drawer, now=NOW)
    assert posted_settlement.agreed_at
    assert not list_findings()
