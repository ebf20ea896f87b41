"""An election's staff page: its actions, its next step, and the header that its sections share.

In an `ElectionFile`, `row` is the `Election` and `state` is computed from its register entries. An election may
take several votes. `state.running_vote` is the one being cast or counted, or None before and between votes.

Some elections begin with a recommendation round, a vote that helps to choose the candidates and elects nobody.
`state.recommending` is true until that round has been counted, and the actions are then worded for it.
"""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from typing import Any

from django.http import HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.election.actions import ballot_boxes, counting, results, scheduling
from mulin.apps.election.desk import branch_parts
from mulin.apps.election.desk.next_step import find_election_next_step
from mulin.apps.election.desk.result_objections import build_result_challenge_actions
from mulin.apps.election.desk.step_actions import ElectionDesk
from mulin.apps.election.forms import election_day as election_day_forms
from mulin.apps.election.forms import scheduling as forms
from mulin.apps.election.forms.step_form import ReasonForm
from mulin.apps.election.models import Seat
from mulin.apps.election.queries import schedule
from mulin.apps.election.queries.count import list_result_objections
from mulin.apps.election.queries.election_file import ElectionFile, get_election_file_or_404
from mulin.apps.election.queries.eligibility import list_obstacles_to_taking_office
from mulin.apps.election.rules import ballots, result_text, rules_text, voting
from mulin.core.meetings.models import Meeting
from mulin.core.workbench import Action, Link, Record, build_due_cell, serve_record


def list_counting_seats(file: ElectionFile) -> list[Seat]:
    """Return the occupied seats at the running vote's counting tables, ordered by role."""
    if not file.state.running_vote:
        return []
    running_vote_number = len(file.state.votes)  # the running vote is the last, and votes count from 1
    seats = Seat.objects.filter(table__election=file.row, table__vote=running_vote_number, relieved=False)
    return sorted(seats.select_related("table"), key=lambda seat: Seat.Role.values.index(seat.role))


def list_ballot_posts_with_candidates(file: ElectionFile) -> list[tuple[str, int, list[str]]]:
    """Return each post on the next ballot with its number of seats and its candidates' names."""
    state = file.state
    if state.is_over or state.running_vote or not state.open_seats:
        return []

    posts = []
    for post in ballots.build_next_ballot(state).posts:
        if post.seats:
            title = rules_text.get_elected_office_title(state.rules, post.key)
            names = [file.get_candidate_name(key) for key in file.sort_by_stroke_order(post.names)]
            posts.append((title, post.seats, names))
    return posts


def _build_election_result_actions(desk: ElectionDesk) -> dict[str, Action]:
    state = desk.file.state
    group = _("选举安排")
    main_url = desk.build_page_url("keep")  # the election's main staff page

    return {
        "notice": desk.build_notice_action(group=group),
        "move": desk.build_action(
            _("变更时间地点"),
            forms.RescheduleElectionForm,
            scheduling.reschedule_election,
            guard=desk.build_guard("election_moved"),
            note=_("候选人会收到通知。已张贴的相关公告需要重新张贴。"),
            icon="calendar-days",
            group=group,
            edits=True,
        ),
        "announce": desk.build_action(
            _("公布推荐结果") if state.recommending else _("公布票数"),
            forms.AnnounceResultForm,
            results.announce_vote_result,
            parts=branch_parts.list_announcement_parts(desk.file, desk.request.viewer),
            then=main_url,
            guard=desk.build_guard("result_announced"),
            paper=_("各票箱的选票和计票单"),  # the form asks whether all these papers have been collected and typed in
            note=_("每人的得票数会立即公开，并记入公开台账。此后只能通过公开重新计票或认定无效来变更。"),
            icon="megaphone",
            group=group,
        ),
        "offices": desk.build_action(
            _("确认新班子上任"),
            forms.InstallOfficersForm,
            results.install_elected_officers,
            then=main_url,
            guard=desk.build_guard("offices_begun"),
            note=_("张贴后，上一届职务终止，新一届任期从今天算起；有完成时限的承诺将转为事项。"),
            intro="election/offices_intro.html",
            icon="users-round",
            group=group,
        ),
        "handed": desk.build_action(
            _("登记工作移交"),
            forms.OfficeHandoverForm,
            results.record_committee_handover,
            guard=desk.build_guard("work_handed_over"),
            offered=bool(state.rules.handover_days),
            note=_("移交日期会公开。登记后，本次选举不再显示在待办中。"),
            icon="handshake",
            group=group,
        ),
        "cancel": desk.build_action(
            _("取消选举"),
            ReasonForm,
            scheduling.cancel_election,
            guard=desk.build_guard("election_cancelled"),
            note=_("原因公开，候选人会收到通知。取消后不能恢复。"),
            icon="circle-x",
            group=group,
        ),
    }


def _build_voting_actions(desk: ElectionDesk, seats: list[Seat]) -> dict[str, Action]:
    state = desk.file.state
    day_url = desk.build_page_url("day")
    tables_url = desk.build_page_url("tables")
    needs_boxes = state.running_vote is not None or state.open_seats > 0
    if state.recommending:
        printing_note = _("推荐票列出已报名人员，并留有空行供推荐他人。确定后即可打印。")
    else:
        printing_note = _("确定后即可打印。如需再修改选票，须先宣布本次投票作废。")

    def choose_url_after_box_opened() -> str:
        fresh_file = get_election_file_or_404(desk.file.number, desk.request.viewer)
        return tables_url if fresh_file.state.phase == "counting" else day_url

    def build_voting_action(*args: Any, then: str | Callable[[], str] = day_url, **options: Any) -> Action:
        return desk.build_action(*args, then=then, group=_("投票和计票"), **options)

    return {
        "box": build_voting_action(
            _("新增投票站或流动票箱"),
            election_day_forms.BoxForm,
            ballot_boxes.add_ballot_box,
            guard=partial(ballot_boxes.require_boxes_arrangeable, state, "box_added"),
            offered=needs_boxes,
            note=_("投票站会印在投票公告上。"),
            icon="plus",
        ),
        "remove": build_voting_action(
            _("撤销票箱"),
            election_day_forms.BoxChoiceForm,
            ballot_boxes.remove_ballot_box,
            guard=partial(ballot_boxes.require_boxes_arrangeable, state, "box_removed"),
            offered=needs_boxes and bool(state.boxes),
            note=_("已安排使用该流动票箱的选民将改到投票站投票，并会收到通知。"),
            icon="minus",
        ),
        "print": build_voting_action(
            _("确定推荐票") if state.recommending else _("确定选票"),
            election_day_forms.PrintBallotsForm,
            ballot_boxes.record_ballots_printed,
            guard=partial(ballot_boxes.require_ballots_ready, desk.file),
            note=printing_note,
            intro="election/ballot_lines.html",
            icon="file-text",
        ),
        "custody": build_voting_action(
            _("登记封箱或交接"),
            election_day_forms.CustodyForm,
            ballot_boxes.record_ballot_box_custody,
            guard=desk.build_guard("box_handed"),
            offered=not state.rules.in_hall,
            note=_("封条号记入公开台账，开箱时须一致。"),
            icon="lock",
        ),
        "papers": build_voting_action(
            _("登记推荐票张数") if state.recommending else _("登记开箱票数"),
            election_day_forms.BallotFiguresForm,
            ballot_boxes.record_ballot_box_opened,
            parts=branch_parts.list_box_opening_parts(desk.file, desk.request.viewer),
            then=choose_url_after_box_opened,
            guard=desk.build_guard("box_opened"),
            note=_("发出、写错换回和剩余的张数相加，须等于印制张数。如登记有误，可重新登记。"),
            icon="vote",
        ),
        "begin": build_voting_action(
            _("确认票数"),
            election_day_forms.BeginCountForm,
            ballot_boxes.begin_ballot_count,
            then=choose_url_after_box_opened,
            guard=partial(ballot_boxes.require_count_can_begin, desk.file),
            note=_("确认后开始计票。如收回的票多于发出的票，或参加人数不足，本次投票无效。"),
            intro="election/papers_intro.html",
            icon="check",
        ),
        "table": build_voting_action(
            _("设置计票桌"),
            election_day_forms.CountingTableForm,
            counting.create_counting_table,
            then=tables_url,
            guard=desk.build_guard("table_seated"),
            note=_("计票人和监票人各有一个口令，无需账号即可登录。候选人及其同住人员不能参加。"),
            icon="users-round",
        ),
        "relief": build_voting_action(
            _("更换计票人员"),
            election_day_forms.ReplaceTableMemberForm,
            counting.replace_counting_table_member,
            about=seats,  # the form offers the holders of these seats as the people to replace
            then=tables_url,
            offered=bool(seats),
            note=_("原口令立即失效，已录入的票保留。"),
            icon="user-round",
        ),
        "void": build_voting_action(
            _("宣布本次推荐作废") if state.recommending else _("宣布本次投票作废"),
            ReasonForm,
            ballot_boxes.declare_running_vote_void,
            guard=partial(ballot_boxes.require_vote_voidable, state, desk.file.row, desk.request.viewer),
            note=_("原因公开，候选人会收到通知。作废后须重新印票、重新投票，不能撤回。"),
            icon="circle-x",
        ),
    }


def _list_election_step_obstacles(file: ElectionFile, plan: schedule.ElectionPlan) -> list[str]:
    state = file.state
    vote = file.state.running_vote
    obstacles = list(plan.obstacles)
    if vote is None:
        may_take_office = not state.is_over and (not state.open_seats or state.may_leave_vacant)
        if may_take_office:
            obstacles += list_obstacles_to_taking_office(file, timezone.localdate())
        return obstacles

    obstacles += schedule.describe_departed_candidates(file)

    all_boxes_open = vote.phase == "voting" and vote.boxes.keys() == state.boxes.keys()
    if all_boxes_open:
        entitled_count, signed_in_count = file.headcount  # the second is None unless the vote is held at a meeting
        checked_vote = voting.compute_turnout_and_faults(state, vote, entitled_count, signed_in_count)
        if checked_vote.faults:
            description = result_text.describe_void_vote(state, checked_vote)
            obstacles.append(description + _("如清点有误，请重新登记开箱票数；如无误，请点击“确认票数”。"))

    # Only an election by the residents' representatives has a meeting. NOTICED means announced but not yet opened.
    representatives_meeting = file.row.meeting
    if representatives_meeting and representatives_meeting.state == Meeting.State.NOTICED:
        obstacles.append(_("代表会议尚未开始。请进入会场，签到后点击“宣布开会”。"))

    return obstacles


def serve_election_staff_page_section(
    desk: ElectionDesk, section: str, template: str, context: Callable[[list[Seat]], dict[str, Any]]
) -> HttpResponse:
    """Serve one section of an election's staff page, or any of the election's actions."""
    file = desk.file
    plan = schedule.build_election_plan(desk.file)
    seats = list_counting_seats(desk.file)
    next_step = find_election_next_step(desk, plan.step, section)
    group = _("查看")

    contest_actions = build_result_challenge_actions(desk)

    def build_context() -> dict[str, Any]:
        return {
            **desk.build_context(section),
            "plan": plan,
            "next_step": next_step,
            "against": _list_election_step_obstacles(file, plan),
            "seats_to_fill": schedule.describe_election_seats(file.state),
            "lines": list_ballot_posts_with_candidates(file),
            "due": build_due_cell(file.state.due_on, timezone.localdate()),
            "remedies": [(name, action.label) for name, action in contest_actions.items() if action.is_offered],
            "waiting": list_result_objections(file).filter(ruling=None),
            **context(seats),
        }

    record = Record(
        title=str(file.row),
        number=file.number,
        url=desk.build_page_url(section),
        parent=Link(_("换届选举"), reverse("election:desk")),
        template=template,
        facts="election/facts.html",
        dated=file.row,
        group_post=file.number,
        context=build_context,
    )
    links = [
        Link(_("投屏"), desk.build_page_url("wall"), "monitor", group),
        Link(_("打印申诉、提名、委托空白表"), desk.build_page_url("paper", "forms"), "printer", group),
        Link(_("预览公开页面"), desk.build_page_url("election"), "eye", group),
    ]

    actions = _build_election_result_actions(desk) | _build_voting_actions(desk, seats)
    return serve_record(desk.request, record, actions | contest_actions, next_step=next_step.target, links=links)
