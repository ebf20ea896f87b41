"""Who may call each action of the time bank.

`Scene.do` first tries each call as other viewers and rolls it back, then makes it as `by`. The test fails if anybody
is accepted or refused against the action's line. A line names permissions (they have a dot) and the parties that the
scenario adds. Every party after "but not" is refused even with all permissions: "hours.keep but not helper or served"
excludes both the helper and the person served.

`allowed=` replaces the line for one call whose arguments change who may make it. `succeeded=` tells from its result
whether an action accepted the call, for actions that do not raise when they refuse.
"""

from __future__ import annotations

from datetime import timedelta
from functools import partial

from mulin.apps.timebank.actions import (
    account_closure,
    accounts,
    applications,
    certificates,
    claims,
    corrections,
    goods,
    helping,
    notices,
    objections,
    opening_balances,
    past_help,
    redemptions,
    rule_sets,
    settlements,
    skills,
    transfers,
    volunteer_system,
)
from mulin.apps.timebank.desk import accounts as desk
from mulin.apps.timebank.models import Goods, Help, Holder, Posting, Skill
from mulin.core.people.models import Person
from tests.actions.permission_lines import Step
from tests.actions.scenarios import Scene, build_resident_viewer, who_may
from tests.world import _create_viewer

KEEPER = "hours.keep"
KEEPER_OR_HELPER = "hours.keep or helper"
KEEPER_OR_SERVED = "hours.keep or served"
NEITHER_SIDE = "hours.keep but not helper or served"
NO_PART = "hours.keep but not helper or served or arranger"
# Actions that check nothing themselves, each with a caller that checks first.
UNCHECKED = {
    accounts.get_or_open_account: Step(account_closure.close_time_bank_card),
    accounts.get_or_open_accounts: Step(claims.approve_help),
    accounts.get_or_open_account_atomically: Step(desk.show_card_account),
    helping.call_off_help: Step(helping.cancel_help),
    notices.notify_goods_redeemed: Step(goods.redeem_goods),
    notices.notify_help_planned: Step(helping.schedule_help_session),
    notices.notify_help_called_off: Step(helping.cancel_help),
    notices.notify_help_parties: Step(helping.schedule_help_session),
    corrections.reverse_help_credit: Step(corrections.correct_help_times),
}


def name_the_parties(scene: Scene) -> None:
    """Li helps Wang. The "arranger" is `scene.worker`, who plans every session of help in these tests."""
    scene.party("helper", scene.world.li)
    scene.party("served", scene.world.wang)
    scene.party("arranger", scene.worker)


def plan_for_tomorrow(scene: Scene, helper: Person | None = None, served: Person | None = None) -> helping.HelpPlan:
    starts = scene.now + timedelta(days=1)
    return helping.HelpPlan(
        service="visit",
        helper=helper or scene.world.li,
        recipient=served or scene.world.wang,
        starts=starts,
        ends=starts + timedelta(hours=2),
    )


def create_confirmed_help(scene: Scene, **people: Person) -> Help:
    plan = plan_for_tomorrow(scene, **people)
    help_session = helping.schedule_help_session(
        plan=plan, place_path=scene.world.gh.path, by=scene.worker, now=scene.now
    )
    scene.now = plan.ends
    helping.record_help_given(
        row=help_session, began=plan.starts, ended=plan.ends, by=build_resident_viewer(plan.helper), now=scene.now
    )
    return helping.confirm_help(row=help_session, by=build_resident_viewer(plan.recipient), now=scene.now)


def earn_hours(scene: Scene, **people: Person) -> Help:
    return claims.approve_help(row=create_confirmed_help(scene, **people), by=scene.colleague, now=scene.now)


@who_may(
    {
        helping.request_or_offer_help: KEEPER_OR_SERVED,
        helping.cancel_help: KEEPER_OR_SERVED,
        helping.schedule_help_session: KEEPER,
        helping.record_help_given: KEEPER_OR_HELPER,
        helping.confirm_help: "hours.keep or served but not helper or arranger",
        objections.object_to_help: KEEPER_OR_SERVED,
        objections.answer_help_objection: NO_PART,
        skills.publish_skill: KEEPER_OR_HELPER,
        skills.request_skill: KEEPER_OR_SERVED,
        skills.withdraw_skill: KEEPER_OR_HELPER,
        skills.volunteer_for_service: KEEPER_OR_HELPER,
        rule_sets.adopt_time_bank_rule_pack: "rules.set anywhere",
    }
)
def test_who_may_ask_for_and_give_help(scene: Scene) -> None:
    name_the_parties(scene)
    do = partial(scene.do, by=scene.worker)
    wang = scene.world.wang
    li = scene.world.li
    path = scene.world.gh.path

    help_request = do(helping.request_or_offer_help, person=wang, service="visit", words="说说话", is_offer=False)
    do(helping.cancel_help, row=help_request)

    plan = plan_for_tomorrow(scene)
    help_session = do(helping.schedule_help_session, plan=plan, place_path=path)
    scene.now = plan.ends
    # The worker records it, and so is both its arranger and its recorder.
    do(helping.record_help_given, row=help_session, began=plan.starts, ended=plan.ends)
    do(helping.confirm_help, row=help_session, by=scene.colleague)
    do(objections.object_to_help, row=help_session, objection="no")
    do(objections.answer_help_objection, row=help_session, counts=True, why="问过邻居", by=scene.secretary)

    do(skills.publish_skill, person=li, called="李师傅", service="visit", words="修家电", agreed=True)
    for _attempt in range(2):  # the second finds the request and the offer already there
        do(skills.request_skill, skill=Skill.objects.get(), person=wang, words="电扇坏了")
        do(skills.volunteer_for_service, person=li, service="errands", path=path)

    do(skills.withdraw_skill, skill=Skill.objects.get())
    do(rule_sets.adopt_time_bank_rule_pack, pack="nanjing", starts_on=scene.today + timedelta(days=9), by=scene.clerk)


@who_may(
    {
        claims.approve_help: NO_PART,
        claims.approve_help_batch: NO_PART,
        claims.review_help_on_hold: "hours.keep but not helper or served or arranger or approver",
        claims.reject_help: NEITHER_SIDE,
        corrections.correct_help_times: "hours.keep but not helper or served or approver",
        corrections.correct_help_people: "hours.keep but not helper or served or right helper",
        volunteer_system.mark_hours_reported: KEEPER,
        certificates.issue_hours_certificate: KEEPER_OR_HELPER,
    }
)
def test_who_may_decide_on_claims(scene: Scene) -> None:
    """The "approver" is `scene.colleague`, who approves all help here and makes each call that gives no other `by`."""
    name_the_parties(scene)
    scene.party("approver", scene.colleague)
    do = partial(scene.do, by=scene.colleague)

    # Approving, and reporting what was approved.
    first_help = do(claims.approve_help, row=create_confirmed_help(scene))
    second_help = create_confirmed_help(scene)
    do(claims.approve_help_batch, uuids=[second_help.uuid], succeeded=lambda refused: not refused)
    scene.wait(days=1)
    do(certificates.issue_hours_certificate, person=scene.world.li, year=first_help.ended.year)
    do(volunteer_system.mark_hours_reported, before=scene.today, succeeded=lambda marked_count: marked_count > 0)

    # Credited help may not be corrected by whoever approved it.
    do(
        corrections.correct_help_times,
        row=first_help,
        began=first_help.began,
        ended=first_help.ended - timedelta(minutes=30),
        by=scene.secretary,
    )

    # The correction has taken the approval back, so the approver may make the next one.
    right_helper = scene.person("赵义工")
    scene.party("right helper", right_helper)
    do(corrections.correct_help_people, row=first_help, helper=right_helper, recipient=scene.world.wang)

    # Help that was objected to may not be corrected by whoever recorded it. This one was never approved, so it has no
    # approver to bar. Li recorded it but is barred anyway as the helper, so the clerk is stored as its recorder.
    objected_help = objections.object_to_help(
        row=create_confirmed_help(scene), objection="no", by=scene.worker, now=scene.now
    )
    recorder = scene.party("recorder", scene.clerk)
    objected_help.recorder = recorder.ref.removeprefix("login:")
    objected_help.save()
    shorter_times = {"began": objected_help.began, "ended": objected_help.ended - timedelta(minutes=30)}
    do(
        corrections.correct_help_times,
        row=objected_help,
        **shorter_times,
        allowed="hours.keep but not helper or served or recorder",
    )

    do(claims.reject_help, row=create_confirmed_help(scene), reason="没有去")

    held_help = earn_hours(scene, helper=scene.world.wang, served=scene.world.li)  # held, because they serve each other
    assert held_help.state == Help.State.HELD
    do(claims.review_help_on_hold, row=held_help, accept=True, by=scene.secretary)


@who_may(
    {
        accounts.freeze_or_thaw_account: KEEPER,
        accounts.replace_lost_card: KEEPER,
        transfers.donate_minutes_to_public_pool: KEEPER_OR_HELPER,
        transfers.reverse_ledger_posting: "hours.keep but not helper or arranger",
        transfers.repay_time_bank_debt: KEEPER_OR_HELPER,
        applications.create_card_application: KEEPER_OR_HELPER,
        applications.approve_card_application: "hours.keep but not helper or arranger",
        applications.decline_card_application: "hours.keep but not helper or arranger",
        redemptions.redeem_hours: KEEPER,
        account_closure.close_time_bank_card: KEEPER,
    }
)
def test_who_may_act_on_a_card(scene: Scene) -> None:
    """The "helper", Li, holds the card. The "arranger" enters each donation and application, and may not review it."""
    name_the_parties(scene)
    do = partial(scene.do, by=scene.worker)
    li = scene.world.li
    first_help = earn_hours(scene)
    card = Holder.objects.get(person=li)

    do(accounts.freeze_or_thaw_account, row=card, kind="freeze")
    # A worker may freeze their own card, but not thaw it.
    do(accounts.freeze_or_thaw_account, row=card, kind="thaw", allowed="hours.keep but not helper")
    do(accounts.replace_lost_card, row=card, lost=card.number)
    do(transfers.donate_minutes_to_public_pool, holder=card, minutes=10)
    donation = Posting.objects.get(kind="donate")
    do(transfers.reverse_ledger_posting, holder=card, number=donation.pk, by=scene.colleague)

    gift = {"person": li, "kind": "gift", "minutes": 10, "to": scene.person("李小强"), "relation": "child"}
    gift_application = do(applications.create_card_application, **gift)
    do(applications.approve_card_application, row=gift_application, by=scene.colleague)
    # A holder may apply for a gift, but only a worker may apply to close a card.
    closing_application = do(applications.create_card_application, person=li, kind="close", minutes=0, allowed=KEEPER)
    do(applications.decline_card_application, row=closing_application, why="还在用", by=scene.colleague)

    # Li earned 120 minutes and gave 10 away. Any correction reverses all of a help's minutes until it is approved anew,
    # so he now owes 10. The help is then rejected for good, and he earns new hours with which to repay.
    corrections.correct_help_times(
        row=first_help,
        began=first_help.began,
        ended=first_help.ended - timedelta(hours=1),
        by=scene.secretary,
        now=scene.now,
    )
    claims.reject_help(row=first_help, reason="没有去", by=scene.colleague, now=scene.now)
    earn_hours(scene)
    do(transfers.repay_time_bank_debt, holder=card)

    # A redemption is a request for help that is paid from the card, so it is cancelled like any other `Help`.
    redemption = do(redemptions.redeem_hours, holder=card, minutes=30)
    helping.cancel_help(row=redemption, by=scene.worker, now=scene.now)
    do(account_closure.close_time_bank_card, row=card)


@who_may(
    {
        settlements.create_settlement: "hours.keep at street",
        settlements.discard_settlement: "hours.keep at street",
        settlements.sign_settlement: "hours.keep but not drawer or other keeper",
        settlements.post_settlement_to_ledger: "hours.keep at street but not keeper or other keeper",
    }
)
def test_who_may_settle_between_communities(scene: Scene) -> None:
    """A settlement is drawn up, signed for each community and posted. Nobody may take more than one of these steps.

    The "drawer" draws it up, the "keeper" signs for GH and the "other keeper" for YX.
    """
    # A helper from YX helps in GH, so that there is a balance between the two communities to settle.
    earn_hours(scene, helper=scene.person("外村的义工", scene.world.yx))
    scene.party("keeper", scene.worker)
    draft = scene.do(settlements.create_settlement, by=scene.clerk)
    scene.do(settlements.discard_settlement, row=draft, by=scene.clerk)

    drawer = scene.party("drawer", scene.clerk)
    settlement = settlements.create_settlement(by=drawer, now=scene.now)
    other_keeper = scene.party("other keeper", _create_viewer("yx-keeper", "worker", scene.world.yx, group=None))
    settlements.sign_settlement(row=settlement, path=scene.world.yx.path, by=other_keeper, now=scene.now)
    scene.do(settlements.sign_settlement, row=settlement, path=scene.world.gh.path, by=scene.worker)

    second_clerk = _create_viewer("office-2", "office", scene.world.street, group=None)
    scene.do(settlements.post_settlement_to_ledger, row=settlement, by=second_clerk)


@who_may({past_help.record_past_help: KEEPER})
def test_who_may_record_past_help(scene: Scene) -> None:
    earn_hours(scene)
    began = scene.wait(days=1)
    helper = scene.person("老周")
    ended = scene.wait(hours=1)
    past = past_help.PastHelp(
        service="activity", helpers=[helper], began=began, ended=ended, place_path=scene.world.gh.path
    )
    scene.do(past_help.record_past_help, past=past, by=scene.worker)


@who_may(
    {
        opening_balances.enter_opening_balance: KEEPER,
        goods.offer_goods: KEEPER,
        goods.redeem_goods: "hours.keep but not helper",
        goods.withdraw_goods: KEEPER,
    }
)
def test_who_may_enter_balances_and_hand_out_goods(scene: Scene) -> None:
    scene.party("helper", scene.world.li)
    do = partial(scene.do, by=scene.worker)
    earn_hours(scene)  # a card that is in use takes an old balance too
    balance = do(opening_balances.enter_opening_balance, person=scene.world.li, minutes=600)
    applications.approve_card_application(row=balance, by=scene.colleague, now=scene.now)

    do(goods.offer_goods, community=scene.world.gh, prices={"大米": 720}, source="居民代表会议")
    rice = Goods.objects.get()
    do(goods.redeem_goods, holder=Holder.objects.get(), goods=rice, quantity=1, on=scene.now.date(), key="rice")
    do(goods.withdraw_goods, row=rice)
