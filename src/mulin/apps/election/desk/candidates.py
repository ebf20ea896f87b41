"""Staff pages for the candidates of an election."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from django.http import Http404, HttpResponse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.election.actions import candidates as candidate_actions
from mulin.apps.election.desk import branch_parts
from mulin.apps.election.desk.history import list_election_history
from mulin.apps.election.desk.step_actions import ElectionDesk
from mulin.apps.election.forms import people as forms
from mulin.apps.election.policies import RUN_PERMISSION
from mulin.apps.election.queries import schedule
from mulin.apps.election.queries.election_file import ElectionFile, get_election_file_or_404
from mulin.apps.election.queries.eligibility import list_obstacles_to_taking_office
from mulin.apps.election.queries.schedule import CandidateRow
from mulin.apps.election.rules import ballots, guards, preparation, rules_text
from mulin.core.exports.disclosure import NOBODY
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import (
    Action,
    Cell,
    ChoiceFilter,
    Column,
    Export,
    Link,
    Listing,
    ListTab,
    Record,
    SearchFilter,
    serve_list,
    serve_record,
)

# A candidate is "checked" once found eligible, which makes the nomination official.
_LABEL_AND_STYLE_BY_STATUS = {
    "unchecked": (gettext_lazy("待审查"), "state state--waiting"),
    "lapsed": (gettext_lazy("须重新审查"), "state state--waiting"),
    "checked": (gettext_lazy("审查通过"), "state state--doing"),
    "elected": (gettext_lazy("当选"), "state state--done"),
    "withdrawn": (gettext_lazy("已退出"), "state"),
}


def _get_status(candidate: CandidateRow) -> str:
    if candidate.withdrawal_reason:
        return "withdrawn"
    if candidate.office_won:
        return "elected"
    if candidate.checked:
        return "checked"
    return "lapsed" if candidate.needs_recheck else "unchecked"


def _build_status_cell(candidate: CandidateRow) -> Cell:
    label, style = _LABEL_AND_STYLE_BY_STATUS[_get_status(candidate)]
    return Cell(label, note=candidate.withdrawal_reason or candidate.office_won, style=style)


@declare_page_access(verb=RUN_PERMISSION, post=True)
def list_election_candidates(request: Request, number: str) -> HttpResponse:
    """List an election's candidates, with the actions to nominate and confirm them."""
    election = get_election_file_or_404(number, request.viewer, "run")
    desk = ElectionDesk(request, election)
    candidates = schedule.list_candidate_rows(election)

    listing = Listing(
        title=gettext_lazy("候选人"),
        subtitle=schedule.describe_election_seats(election.state),
        parent=desk.parent,
        rows=candidates,
        columns=_build_columns(desk),
        views=[ListTab(_("全部")), ListTab(_("待审查"), "?state=unchecked&state=lapsed")],
        filters=[SearchFilter(_("姓名"), ["record__name"]), _build_status_filter()],
        export=Export(NOBODY),
        actions={
            "notice": desk.build_notice_action(),
            "approve": _build_confirm_several_action(desk, candidates),
            "several": _build_nominate_several_action(desk),
            "nominate": _build_nominate_one_action(desk),
        },
        primary="nominate" if candidates else "several",
        empty=_("暂无候选人。"),
    )

    obstacles = _list_obstacles(election)
    printouts = [desk.build_printout_link(_("候选人公告"), "candidates")]
    context = desk.build_context("candidates") | {"against": obstacles, "papers": printouts}
    return serve_list(request, listing, "election/section_list.html", context)


def _build_columns(desk: ElectionDesk) -> list[Column]:
    def build_name_cell(candidate: CandidateRow) -> Cell:
        return Cell(str(candidate.record), desk.build_page_url("candidate", candidate.record.order))

    return [
        Column(gettext_lazy("姓名"), build_name_cell),
        Column(gettext_lazy("状态"), _build_status_cell),
        Column(gettext_lazy("参选职务"), "posts"),
        Column(gettext_lazy("性别"), lambda candidate: _("女") if candidate.woman else _("男"), sort="woman"),
        Column(gettext_lazy("提名方式"), "proposed", sort="proposed"),
        Column(gettext_lazy("审查人"), lambda candidate: candidate.record.checker if candidate.checked else ""),
    ]


def _build_status_filter() -> ChoiceFilter:
    choices = [(status, label) for status, (label, _style) in _LABEL_AND_STYLE_BY_STATUS.items()]
    return ChoiceFilter(
        "state",
        _("状态"),
        choices,
        apply=lambda candidates, ticked_statuses: [
            candidate for candidate in candidates if _get_status(candidate) in ticked_statuses
        ],
    )


def _is_taking_nominations(election: ElectionFile) -> bool:
    state = election.state
    return not state.is_over and not state.running_vote and state.open_seats > 0


def _list_obstacles(election: ElectionFile) -> list[str]:
    """List what is wrong with the candidates: for the next vote if one is needed, or else for taking office."""
    if _is_taking_nominations(election):
        return [
            *ballots.list_candidate_problems_blocking_vote(election.state),
            *schedule.list_ballot_candidate_name_problems(election),
        ]
    if election.state.is_over:
        return []

    obstacles = list(list_obstacles_to_taking_office(election, timezone.localdate()))
    if election.state.running_vote:
        obstacles += schedule.describe_departed_candidates(election)
    return obstacles


def _format_nomination_note(election: ElectionFile) -> str:
    criteria = rules_text.describe_eligibility_criteria(election.state.rules)
    return _("姓名和参选职务会公开。候选人及其同住人员须回避本次选举的工作。") + criteria


def _format_check_note(election: ElectionFile) -> str:
    criteria = rules_text.describe_eligibility_criteria(election.state.rules)
    return _("审查通过后即为正式候选人，本人会收到通知。审查人的姓名将公开。") + criteria


def _build_nominate_one_action(desk: ElectionDesk) -> Action:
    election = desk.file
    return desk.build_action(
        _("登记提名"),
        forms.NominationForm,
        candidate_actions.nominate_candidate,
        guard=desk.build_guard("candidate_nominated"),
        note=_format_nomination_note(election),
        icon="plus",
    )


def _build_nominate_several_action(desk: ElectionDesk) -> Action:
    election = desk.file
    election_page_url = desk.build_page_url("keep")
    return desk.build_action(
        _("批量登记提名"),
        forms.NominationsForm,
        candidate_actions.nominate_several_candidates,
        then=election_page_url,
        guard=desk.build_guard("candidate_nominated"),
        note=_format_nomination_note(election) + _("如有人同名或互为近亲属，请在登记后点击姓名补充信息。"),
        fields="election/nominations_fields.html",
        icon="users-round",
    )


def _build_confirm_several_action(desk: ElectionDesk, candidates: Sequence[CandidateRow]) -> Action:
    election = desk.file
    election_page_url = desk.build_page_url("keep")
    has_unchecked = any(not (candidate.checked or candidate.withdrawal_reason) for candidate in candidates)
    return desk.build_action(
        _("确定正式候选人"),
        forms.ConfirmCandidatesForm,
        candidate_actions.confirm_several_candidates,
        parts=branch_parts.list_approval_parts(election, desk.request.viewer),
        then=election_page_url,
        guard=desk.build_guard("candidate_checked"),
        offered=election.state.open_seats > 0 and has_unchecked,
        note=_format_check_note(election),
        icon="shield-check",
    )


@declare_page_access(verb=RUN_PERMISSION, post=True)
def manage_candidate(request: Request, number: str, order: int) -> HttpResponse:
    """Show the staff page of an election's `order`-th candidate, with the eligibility check, pledges and withdrawal."""
    election = get_election_file_or_404(number, request.viewer, "run")
    candidate = _get_candidate_or_404(election, order)
    desk = ElectionDesk(request, election)
    actions = {
        "check": _build_check_action(desk, candidate),
        "describe": _build_edit_pledges_action(desk, candidate),
        "withdraw": _build_withdraw_action(desk, candidate),
    }
    can_be_checked = actions["check"].is_offered

    def build_context() -> dict[str, Any]:
        return desk.build_context("candidates") | {
            "candidate": candidate,
            "status": _build_status_cell(candidate),
            "can_be_checked": can_be_checked,
            "history": list_election_history(election, order),
        }

    page = Record(
        title=str(candidate.record),
        url=request.path,
        parent=Link(_("候选人"), desk.build_page_url("candidates")),
        template="election/candidate.html",
        facts="election/candidate_facts.html",
        context=build_context,
    )
    return serve_record(request, page, actions, next_step="check" if can_be_checked else "describe")


def _get_candidate_or_404(election: ElectionFile, order: int) -> CandidateRow:
    for candidate in schedule.list_candidate_rows(election):
        if candidate.record.order == order:
            return candidate
    raise Http404


def _build_check_action(desk: ElectionDesk, candidate: CandidateRow) -> Action:
    def require_checkable() -> None:
        guards.require_step_possible(desk.file.state, "candidate_checked")
        preparation.require_candidate_unchecked(desk.file.state, str(candidate.record.order))

    return desk.build_action(
        _("登记资格审查"),
        forms.EligibilityCheckForm,
        candidate_actions.confirm_candidate_eligible,
        about=candidate.record,
        then=desk.build_page_url("candidates"),
        guard=require_checkable,
        note=_format_check_note(desk.file),
        button=_("资格审查通过"),
        icon="shield-check",
    )


def _build_edit_pledges_action(desk: ElectionDesk, candidate: CandidateRow) -> Action:
    return desk.build_action(
        _("编辑竞选承诺"),
        forms.CandidateProfileForm,
        candidate_actions.update_candidate_profile,
        about=candidate.record,
        guard=desk.build_guard("candidate_described"),
        offered=not candidate.withdrawal_reason,
        note=_("任职设想和承诺会公开，并印在候选人公告上。"),
        button=_("保存"),
        icon="pencil-line",
        edits=True,
    )


def _build_withdraw_action(desk: ElectionDesk, candidate: CandidateRow) -> Action:
    def require_withdrawable() -> None:
        guards.require_step_possible(desk.file.state, "candidate_withdrew")
        preparation.require_candidate_withdrawable(desk.file.state, str(candidate.record.order))

    return desk.build_action(
        _("退出或取消资格"),
        forms.WithdrawalForm,
        candidate_actions.withdraw_candidate,
        about=candidate.record,
        guard=require_withdrawable,
        note=_(
            "原因会公开，此操作不可撤销。如在投票或计票期间退出，得票不再计入。如在当选后退出，票数不变，该名额空缺。"
        ),
        icon="log-out",
    )
