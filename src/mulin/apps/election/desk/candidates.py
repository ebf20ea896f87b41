"""Staff pages for the candidates of an election."""

from __future__ import annotations

from typing import Any

from django.http import Http404, HttpResponse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.election.actions import candidates as candidate_actions
from mulin.apps.election.desk.history import list_election_history
from mulin.apps.election.desk.step_actions import ElectionDesk
from mulin.apps.election.forms import people as forms
from mulin.apps.election.policies import RUN_PERMISSION
from mulin.apps.election.queries import schedule
from mulin.apps.election.queries.election_file import get_election_file_or_404
from mulin.apps.election.queries.eligibility import list_obstacles_to_taking_office
from mulin.apps.election.rules import ballots, rules_text
from mulin.core.exports.disclosure import NOBODY
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import (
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

STATES = {
    "unchecked": (gettext_lazy("待审查"), "state state--waiting"),
    "lapsed": (gettext_lazy("须重新审查"), "state state--waiting"),
    "checked": (gettext_lazy("审查通过"), "state state--doing"),
    "elected": (gettext_lazy("当选"), "state state--done"),
    "withdrawn": (gettext_lazy("已退出"), "state"),
}


def _get_candidate_state(candidate: schedule.CandidateRow) -> str:
    if candidate.withdrawn:
        return "withdrawn"
    if candidate.office_won:
        return "elected"
    if candidate.checked:
        return "checked"
    return "lapsed" if candidate.needs_recheck else "unchecked"


def _build_candidate_state_cell(candidate: schedule.CandidateRow) -> Cell:
    label, style = STATES[_get_candidate_state(candidate)]
    # `withdrawn` is the reason for a withdrawal.
    return Cell(label, note=candidate.withdrawn or candidate.office_won, style=style)


@declare_page_access(verb=RUN_PERMISSION, post=True)
def list_election_candidates(request: Request, number: str) -> HttpResponse:
    """List an election's candidates, with the actions to nominate and confirm them."""
    file = get_election_file_or_404(number, request.viewer, "run")
    desk = ElectionDesk(request, file)
    state = file.state
    needs_candidates = not state.is_over and not state.running_vote and state.open_seats > 0
    criteria = rules_text.describe_eligibility_criteria(state.rules)
    note = _("姓名和参选职务会公开。候选人及其同住人员须回避本次选举的工作。") + criteria
    candidates = schedule.list_candidate_rows(file)

    nominate_several = desk.build_action(
        _("批量登记提名"),
        forms.NominationsForm,
        candidate_actions.nominate_several_candidates,
        then=desk.build_page_url("keep"),
        offered=needs_candidates,
        note=note + _("如有同名或互为近亲属的，请在登记后点击姓名补充。"),
        fields="election/nominations_fields.html",
        icon="users-round",
    )
    has_unchecked = any(not (candidate.checked or candidate.withdrawn) for candidate in candidates)
    confirm_several = desk.build_action(
        _("确定正式候选人"),
        forms.ConfirmCandidatesForm,
        candidate_actions.confirm_several_candidates,
        then=desk.build_page_url("keep"),
        offered=needs_candidates and not state.recommending and has_unchecked,
        note=_("审查通过即为正式候选人，本人会收到通知。审查人公开。") + criteria,
        icon="shield-check",
    )
    nominate_one = desk.build_action(
        _("登记提名"),
        forms.NominationForm,
        candidate_actions.nominate_candidate,
        offered=needs_candidates,
        note=note,
        icon="plus",
    )

    listing = Listing(
        title=gettext_lazy("候选人"),
        subtitle=schedule.describe_election_seats(state),
        parent=desk.parent,
        rows=candidates,
        columns=[
            Column(
                gettext_lazy("姓名"),
                lambda candidate: Cell(str(candidate.row), desk.build_page_url("candidate", candidate.row.order)),
            ),
            Column(gettext_lazy("状态"), _build_candidate_state_cell),
            Column(gettext_lazy("参选职务"), "posts"),
            Column(gettext_lazy("性别"), lambda candidate: _("女") if candidate.woman else _("男"), sort="woman"),
            Column(gettext_lazy("提名方式"), "proposed", sort="proposed"),
            Column(gettext_lazy("审查人"), lambda candidate: candidate.row.checker if candidate.checked else ""),
        ],
        views=[ListTab(_("全部")), ListTab(_("待审查"), "?state=unchecked&state=lapsed")],
        filters=[
            SearchFilter(_("姓名"), ["row__name"]),
            ChoiceFilter(
                "state",
                _("状态"),
                [(name, label) for name, (label, _style) in STATES.items()],
                apply=lambda rows, ticked: [
                    candidate for candidate in rows if _get_candidate_state(candidate) in ticked
                ],
            ),
        ],
        export=Export(NOBODY),
        actions={
            "notice": desk.build_notice_action(),
            "approve": confirm_several,
            "several": nominate_several,
            "nominate": nominate_one,
        },
        primary="nominate" if candidates else "several",
        empty=_("暂无候选人。"),
    )

    if needs_candidates:
        obstacles = [
            *ballots.list_candidate_problems_blocking_vote(state),
            *schedule.list_ballot_candidate_name_problems(file),
        ]
    elif state.is_over:
        obstacles = []
    else:
        obstacles = list(list_obstacles_to_taking_office(file, timezone.localdate()))

    context = desk.build_context("candidates") | {
        "against": obstacles,
        "papers": [desk.build_printout_link(_("候选人公告"), "candidates")],
    }
    return serve_list(request, listing, "election/section_list.html", context)


@declare_page_access(verb=RUN_PERMISSION, post=True)
def manage_candidate(request: Request, number: str, order: int) -> HttpResponse:
    """Show one candidate's staff page, with the eligibility check, pledges and withdrawal."""
    file = get_election_file_or_404(number, request.viewer, "run")
    candidates = schedule.list_candidate_rows(file)
    candidate = next((other for other in candidates if other.row.order == order), None)
    if candidate is None:
        raise Http404

    desk = ElectionDesk(request, file)
    state = file.state
    is_standing = not state.is_over and not candidate.withdrawn
    can_be_checked = is_standing and not (state.running_vote or candidate.checked or state.recommending)
    actions = {
        "check": desk.build_action(
            _("登记资格审查"),
            forms.EligibilityCheckForm,
            candidate_actions.confirm_candidate_eligible,
            about=candidate.row,
            then=desk.build_page_url("candidates"),
            offered=can_be_checked,
            note=_("审查通过即为正式候选人，本人会收到通知。审查人公开。")
            + rules_text.describe_eligibility_criteria(state.rules),
            button=_("资格审查通过"),
            icon="shield-check",
        ),
        "describe": desk.build_action(
            _("编辑竞选承诺"),
            forms.CandidateProfileForm,
            candidate_actions.update_candidate_profile,
            about=candidate.row,
            offered=is_standing and not state.running_vote,
            note=_("任职设想和承诺会公开，并印在候选人公告上。"),
            button=_("保存"),
            icon="pencil-line",
            edits=True,
        ),
        "withdraw": desk.build_action(
            _("退出或取消资格"),
            forms.WithdrawalForm,
            candidate_actions.withdraw_candidate,
            about=candidate.row,
            offered=is_standing,
            note=_("原因会公开，不能撤回。选票已印制的，该候选人的得票不再计入。"),
            icon="log-out",
        ),
    }

    def build_context() -> dict[str, Any]:
        return desk.build_context("candidates") | {
            "one": candidate,
            "status": _build_candidate_state_cell(candidate),
            "to_check": actions["check"].offered,
            "history": list_election_history(file, order),
        }

    record = Record(
        title=str(candidate.row),
        url=request.path,
        parent=Link(_("候选人"), desk.build_page_url("candidates")),
        template="election/candidate.html",
        facts="election/candidate_facts.html",
        context=build_context,
    )
    next_step = "check" if actions["check"].offered else "describe"
    return serve_record(request, record, actions, next_step=next_step)
