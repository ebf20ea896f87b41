"""Who may call each action of election. The seats at a counting table act by their codes and are no viewers.

`who_may` takes a line for each action that says who may call it. A word with a dot is a permission, and any other is a
party whom the test adds with `s.party` and removes with `s.dismiss`. Everybody who is named after "but not" must be
refused, whatever permissions they hold.

`s.do` first tries a call as each party and as staff with too few permissions, rolling each try back, and then makes it
as `by`. The test fails if an outcome disagrees with the line, or if an action of the table is never called.

A `Poll` sets the election up as the system user, and `poll.how` holds its `number`, `by` and `now` for an action.
"""

from __future__ import annotations

from datetime import timedelta
from functools import partial

from mulin.apps.election.actions import (
    ballot_boxes,
    candidates,
    counting,
    result_objections,
    results,
    scheduling,
    voters,
)
from mulin.apps.election.models import Seat
from tests.actions.scenarios import Scene, who_may
from tests.apps.election.election_setup import CREW, Poll

RUNNER = "election.run but not candidate or candidate's family"


def nominate_a_resident(s: Scene, poll: Poll) -> None:
    """Nominate Wang, which bars her and her household from running this election."""
    s.party("candidate", s.world.wang)
    s.party("candidate's family", s.person("王小芳", s.world.door))
    poll.nominate(s.world.wang, "head", woman=True)


@who_may(
    {
        scheduling.open_election: "election.run",
        scheduling.reschedule_election: RUNNER,
        scheduling.post_election_notices: RUNNER,
        scheduling.take_steps_together: RUNNER,
        scheduling.cancel_election: RUNNER,
        voters.register_voters: RUNNER,
        voters.remove_voter: RUNNER,
        voters.remove_named_voters: RUNNER,
        voters.record_proxy: RUNNER,
        voters.revoke_proxy: RUNNER,
        voters.assign_mobile_ballot_box: RUNNER,
        voters.object_to_voter_list: "election.run or voter but not candidate or candidate's family",
        voters.rule_on_voter_list_objection: RUNNER,
        ballot_boxes.add_ballot_box: RUNNER,
        ballot_boxes.remove_ballot_box: RUNNER,
        candidates.nominate_candidate: RUNNER,
        candidates.nominate_several_candidates: RUNNER,
        candidates.confirm_several_candidates: RUNNER,
        candidates.update_candidate_profile: RUNNER,
        candidates.confirm_candidate_eligible: RUNNER,
        candidates.withdraw_candidate: RUNNER,
    }
)
def test_who_may_prepare_an_election(s: Scene) -> None:
    poll = Poll(s.world.committee, "residents", days=25).register(many=3, hung=None)  # the list is not posted yet
    nominate_a_resident(s, poll)
    s.party("voter", poll.people[0])
    do = partial(s.do, number=poll.number, by=s.secretary)
    (first_voter, second_voter, third_voter) = poll.lines

    do(scheduling.reschedule_election, starts_at=s.now + timedelta(days=30), room="礼堂")
    do(voters.register_voters, people=[s.world.li], ground="hukou")
    do(scheduling.take_steps_together, steps=[partial(voters.register_voters, people=["周八"], ground="hukou")])
    do(voters.remove_named_voters, names=["周八"])
    do(voters.remove_voter, voter=third_voter)
    do(scheduling.post_election_notices, kind="list", on=s.today, where="公告栏")
    do(voters.object_to_voter_list, person=poll.people[0], text="漏了我老伴")
    do(voters.rule_on_voter_list_objection, order=1, upheld=True, text="补上")
    do(voters.record_proxy, voter=first_voter, holder=second_voter, on=s.today)
    do(voters.revoke_proxy, voter=first_voter)
    do(ballot_boxes.add_ballot_box, name="流动票箱", mobile=True)
    do(voters.assign_mobile_ballot_box, voter=first_voter, box=1)
    do(ballot_boxes.remove_ballot_box, box=1)

    # A candidate's `order` is the number of the nomination: Wang is 1, 丁一 will be 2, and 王二 will be 3.
    do(candidates.nominate_candidate, who="丁一", posts=["member"], woman=False, proposer="party")
    do(candidates.update_candidate_profile, order=2, woman=False, speech="多走动")
    do(candidates.confirm_candidate_eligible, order=2, checker="选举委员会")
    do(candidates.withdraw_candidate, order=2, reason="本人不愿意")
    do(
        candidates.nominate_several_candidates,
        nominees=[candidates.Nominee("王二", "member", woman=False)],
        proposer="party",
    )
    do(candidates.confirm_several_candidates, orders=[3], checker="选举委员会")

    # Nobody may record their own nomination. `allowed` replaces the table's line for this one call.
    nominee = s.person("想参选的书记")
    s.party("nominee", nominee)
    do(
        candidates.nominate_candidate,
        who=nominee,
        posts=["member"],
        woman=False,
        proposer="party",
        allowed="election.run but not candidate or candidate's family or nominee",
    )
    s.dismiss("nominee")

    do(scheduling.cancel_election, reason="改期")
    new_election = {"code": "residents", "starts_at": s.now, "room": "礼堂", "deputies": 0, "members": 4}
    s.do(scheduling.open_election, group=s.world.committee, **new_election, by=s.secretary)


@who_may(
    {
        ballot_boxes.record_ballots_printed: RUNNER,
        ballot_boxes.declare_running_vote_void: RUNNER,
        ballot_boxes.record_ballot_box_custody: RUNNER,
        ballot_boxes.record_ballot_box_opened: RUNNER,
        ballot_boxes.begin_ballot_count: RUNNER,
        counting.create_counting_table: RUNNER,
        counting.replace_counting_table_member: RUNNER,
        results.announce_vote_result: RUNNER,
        results.install_elected_officers: RUNNER,
        # Candidates are no longer barred once the elected have taken office, and the handover comes after that.
        results.record_committee_handover: "election.run",
        result_objections.object_to_result: RUNNER,
        result_objections.rule_on_result_objection: RUNNER,
        result_objections.order_recount: RUNNER,
        result_objections.annul_election: "election.run and election.oversee but not candidate or candidate's family",
    }
)
def test_who_may_run_the_vote_and_the_count(s: Scene) -> None:
    poll = Poll(s.world.committee, "residents").register(many=3)
    nominate_a_resident(s, poll)
    poll.nominate("王二", "head")
    for name in ("冯三", "刘四", "李五", "陈六", "黄七"):
        poll.nominate(name)

    ballot_boxes.add_ballot_box(name="一号票箱", mobile=False, **poll.how)
    do = partial(s.do, number=poll.number, by=s.secretary)
    do(ballot_boxes.record_ballots_printed, printed=3)
    do(ballot_boxes.declare_running_vote_void, reason="印错了")
    poll.print_ballots(printed=3)
    do(ballot_boxes.record_ballot_box_custody, box=1, seal="A1", keepers="老周、老严")
    do(ballot_boxes.record_ballot_box_opened, issued=3, spoiled=0, left=0, returned=3, seal="A1")
    do(ballot_boxes.begin_ballot_count, mixed=True)

    # `CREW` names a counting table's four people: the caller, the "first" and the "second" typist, and the scrutineer.
    # `declared` confirms that none of them has a close relative standing.
    crew_by_role = dict(zip(Seat.Role.values, CREW, strict=True))
    do(counting.create_counting_table, **crew_by_role, declared=True)
    # `poll.type` needs `poll.seats`. `poll.create_table` would have set it, but this table was created through `do`.
    poll.seats = {seat.role: seat for seat in Seat.objects.all()}
    do(counting.replace_counting_table_member, seat=poll.seats["caller"].uuid, who="唱票小钱", declared=True)
    # A paper has a mark for each of two heads and five members. This one is for ("o") one head and four members.
    papers = ["-ooooo-"] * 3
    poll.type("first", papers).type("second", papers)  # each typist types in every paper
    counting.close_counting_table(seat=poll.seats["scrutineer"], now=s.now)

    do(results.announce_vote_result)
    do(result_objections.object_to_result, person=None, text="念错了一张")
    do(result_objections.order_recount, vote=2, reason="有人说念错了")  # vote 1 was declared void above
    poll.count(papers)
    results.announce_vote_result(**poll.how)
    do(result_objections.rule_on_result_objection, order=1, upheld=False, reason="重计的票数一样")
    do(results.install_elected_officers, where="公告栏")
    do(results.record_committee_handover, on=s.today)
    do(result_objections.annul_election, reason="查实贿选", by=s.world.clerk)
