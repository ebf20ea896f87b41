"""The next step of an election, as a sentence and as the page's primary button.

An election's `step` is the stage that it has reached. In order, these are "list" (the voter list), "candidates",
"ballots" (printing), "boxes" (voting), "count", "result" and "offices" (the elected take office).
"""

from __future__ import annotations

from dataclasses import dataclass

from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.election.desk.step_actions import ElectionDesk
from mulin.apps.election.policies import may_oversee_election
from mulin.apps.election.queries.eligibility import list_obstacles_to_taking_office
from mulin.apps.election.rules.preparation import NOTICES
from mulin.apps.election.rules.state import ElectionState, Vote
from mulin.core.workbench import Link

_MAIN_PAGE = "keep"  # the name of an election's main staff page


@dataclass(frozen=True)
class NextStep:
    """An election's next step: a sentence, and the name of its action or a link to its page."""

    text: str
    target: str | Link = ""


def _find_next_voter_list_step(desk: ElectionDesk) -> NextStep:
    """Return the next step while some problem with the voter list still prevents a vote."""
    file = desk.file
    state = desk.file.state
    has_open_objection = any(objection.upheld is None for objection in state.list_objections.values())
    if has_open_objection:
        link = Link(_("处理申诉"), desk.build_page_url("register", do="ruling"), "scale")
        return NextStep(_("处理对选民名单的申诉。"), link)

    # If representatives elect at a meeting, the voters are that meeting's roll, and nobody is registered here.
    is_elected_by_representatives = file.row.meeting is not None
    listed_count, _present_count = file.headcount
    if not listed_count:
        # The page "many" registers the residents of whole buildings at once. That is of no use if only representatives
        # or the members of a Party branch (`rules.party`) vote.
        is_elected_by_residents = not is_elected_by_representatives and not state.rules.party
        return _build_voter_registration_step(desk, page="many" if is_elected_by_residents else "register")

    has_current_posting = state.find_first_posting_date("list") and "list" not in state.outdated_notices
    for kind in ("rulings", "proxies"):  # these notices supplement the posted list
        if has_current_posting and kind in state.outdated_notices:
            return _build_posting_step(desk, kind, _("打印并张贴%(notice)s。") % {"notice": NOTICES[kind]})

    if is_elected_by_representatives:
        # With nobody to register, posting the list is the step offered for any other problem.
        return _build_posting_step(desk, "list", _("张贴选民名单。"))
    if not has_current_posting:
        return _build_posting_step(desk, "list", _("核对“选民名单”，登记完成后打印张贴。"))

    # The list is posted, but has another problem, such as having been posted too late. Such problems have no step of
    # their own, so the general step for the voter list is shown.
    return _build_voter_registration_step(desk, page="register")


def _build_voter_registration_step(desk: ElectionDesk, page: str) -> NextStep:
    return NextStep(_("登记选民，公布选民名单。"), Link(_("编制选民名单"), desk.build_page_url(page), "clipboard-list"))


def _build_posting_step(desk: ElectionDesk, kind: str, text: str) -> NextStep:
    return NextStep(text, Link(_("登记公告张贴"), desk.build_page_url(_MAIN_PAGE, do="notice", kind=kind)))


def _find_next_candidate_step(desk: ElectionDesk) -> NextStep:
    state = desk.file.state
    has_unchecked = any(not (candidate.checked or candidate.withdrawn) for candidate in state.candidates.values())
    # A recommendation round is counted, but decides nothing.
    is_recommendation_counted = state.rules.recommends and state.counted_votes and not state.decided_votes
    if has_unchecked and is_recommendation_counted:
        if state.rules.party:
            text = _("将推荐结果报上级党委，登记经批准的正式候选人。")
        else:
            text = _("按得票顺序审查，确定正式候选人。")
        link = Link(_("确定正式候选人"), desk.build_page_url("candidates", do="approve"), "shield-check")
        return NextStep(text, link)

    return NextStep(
        _("登记提名，完成资格审查。"), Link(_("确定候选人"), desk.build_page_url("candidates"), "users-round")
    )


def _find_next_ballot_printing_step(state: ElectionState) -> NextStep:
    has_polling_station = any(not is_mobile for is_mobile in state.boxes.values())
    if not has_polling_station:
        return NextStep(_("设置投票站，办理委托后确定选票。"), "box")
    if state.recommending:
        return NextStep(_("如有人报名，请先在“候选人”中登记，再确定并打印推荐票。"), "print")
    if state.decided_votes:  # an earlier vote has left seats open
        return NextStep(_("缺额另行选举，确定并打印选票。"), "print")
    return NextStep(_("确定并打印选票。"), "print")


def _find_next_ballot_box_step(state: ElectionState, vote: Vote) -> NextStep:
    # `state.boxes` has every ballot box, and `vote.boxes` those that have been opened in this vote.
    are_all_boxes_opened = vote.boxes.keys() == state.boxes.keys()
    if are_all_boxes_opened:
        return NextStep(_("各票箱已开箱，核对票数后开始计票。"), "begin")  # begin the count

    needs_seals = not state.rules.in_hall  # in a hall, everybody votes into one box that stays in sight
    if needs_seals and len(vote.seals) < len(state.boxes):
        return NextStep(_("当众验箱、封箱，登记封条号。"), "custody")  # seal a box

    text = _("发放并填写推荐票，然后开箱清点。") if vote.recommending else _("发放选票、投票，然后开箱清点。")
    return NextStep(text, "papers")  # open a box and enter its number of ballots


def _find_next_vote_counting_step(desk: ElectionDesk, vote: Vote, section: str) -> NextStep:
    """Return the next step of a count whose result cannot be announced yet."""
    # `vote.tables` maps each counting table's number to its outcome, or to None while it is still counting. With all
    # tables closed, the only remaining obstacle is that they counted another number of ballots than the boxes held.
    are_all_tables_closed = vote.tables and all(vote.tables.values())
    if are_all_tables_closed:
        return NextStep(_("还有选票未计。请增设计票桌，或由监票人重新开启计票有误的计票桌。"), "table")

    # `vote.on_paper` holds the numbers of the tables that tally on paper and enter only their totals.
    is_paper_table_open = any(vote.tables[order] is None for order in vote.on_paper)
    if is_paper_table_open:
        text = _("唱票、画“正”字，并在计票单上签字。两名计票人凭各自的口令，在本人手机上录入合计。")
    else:
        text = _("唱票、计票，每桌计完由监票人确认。")

    if not vote.tables:
        return NextStep(text, "table")
    if section != "tables":
        return NextStep(text, Link(_("查看计票进度"), desk.build_page_url("tables"), "eye"))
    if is_paper_table_open:
        return NextStep(text, Link(_("口令单（每人一张）"), desk.build_page_url("paper", "seats"), "printer"))
    return NextStep(text, Link(_("投屏"), desk.build_page_url("wall"), "monitor"))


def _find_next_inauguration_step(desk: ElectionDesk) -> NextStep:
    state = desk.file.state
    if any(list_obstacles_to_taking_office(desk.file, timezone.localdate())):
        text = _("有当选人暂不能任职，请审查资格或登记退出。")
        return NextStep(text, Link(_("确定候选人"), desk.build_page_url("candidates"), "users-round"))
    if state.open_seats:
        return NextStep(_("另行选举后仍有缺额。可以让已当选人员先任职，以后再补选，也可以再次选举。"), "offices")

    if state.rules.party:
        return NextStep(_("将选举结果报上级党委，批准后张贴。"), "offices")
    return NextStep(_("打印并张贴选举结果公告。"), "offices")


def _find_next_objection_step(desk: ElectionDesk) -> NextStep:
    # Once the elected have taken office, only the higher body that oversees the election may rule on an objection.
    have_elected_taken_office = desk.file.state.begun_on is not None
    if have_elected_taken_office and not may_oversee_election(desk.request.viewer, desk.file.row):
        return NextStep(_("对结果的异议待街道（乡镇）答复。"))
    return NextStep(_("答复对结果的异议。如需重新计票，请在“更多操作”中办理。"), "answer")


def _find_next_running_vote_step(desk: ElectionDesk, vote: Vote, step: str, section: str) -> NextStep:
    if step == "result":
        return NextStep(_("各桌已计完，张数相符，可以公布票数。"), "announce")
    if step == "boxes":
        return _find_next_ballot_box_step(desk.file.state, vote)
    return _find_next_vote_counting_step(desk, vote, section)


def _find_next_preparation_step(desk: ElectionDesk, step: str) -> NextStep:
    if step == "list":
        return _find_next_voter_list_step(desk)
    if step == "candidates":
        return _find_next_candidate_step(desk)
    return _find_next_ballot_printing_step(desk.file.state)


def find_election_next_step(desk: ElectionDesk, step: str, section: str = _MAIN_PAGE) -> NextStep:
    """Return an election's next step, which is empty only once the election is over and handed over.

    `step` is the stage that the election has reached, and `section` the name of the page being shown.
    """
    state = desk.file.state
    if state.running_vote:
        return _find_next_running_vote_step(desk, state.running_vote, step, section)

    if state.is_contested:
        return _find_next_objection_step(desk)
    if state.is_over:
        return NextStep(_("上一届向新一届移交工作。"), "handed") if state.awaits_handover else NextStep("")

    has_winners = any(state.seated.values())
    # `may_leave_vacant` means that a further vote for the open seats has been tried, so they may now stay empty.
    if step == "offices" or (state.may_leave_vacant and has_winners):
        return _find_next_inauguration_step(desk)
    return _find_next_preparation_step(desk, step)
