"""Staff actions for contesting a published election result."""

from __future__ import annotations

from functools import partial

from django.utils.translation import gettext as _

from mulin.apps.election.actions import result_objections
from mulin.apps.election.desk.step_actions import ElectionDesk
from mulin.apps.election.forms import result_objections as forms
from mulin.apps.election.policies import may_oversee_election
from mulin.apps.election.rules.guards import require_step_possible
from mulin.apps.election.rules.result_objections import require_higher_body_after_inauguration
from mulin.core.workbench import Action


def build_result_challenge_actions(desk: ElectionDesk) -> dict[str, Action]:
    """Return the staff actions on an election result: object, rule, recount and, for the higher body, annul."""
    state = desk.file.state
    group = _("异议和纠正")
    is_higher_body = may_oversee_election(desk.request.viewer, desk.file.row)
    offices_note = (
        _("新一届成员的职务立即终止，由上一届继续任职，直到确认新的选举结果。两届成员都会收到通知。")
        if state.begun_on
        else ""
    )

    def require_step_within_authority(verb: str) -> None:
        require_step_possible(state, verb)
        require_higher_body_after_inauguration(state, is_higher_body=is_higher_body)

    actions = {
        "contest": desk.build_action(
            _("登记对结果的异议"),
            forms.ResultObjectionForm,
            result_objections.object_to_result,
            then=desk.build_page_url("keep"),
            guard=desk.build_guard("result_objected"),
            offered=not state.cancelled,
            note=_("公开页面只显示收到异议，不显示异议人和内容。异议答复前，新一届成员不能任职。"),
            icon="inbox",
            group=group,
        ),
        "answer": desk.build_action(
            _("答复异议"),
            forms.ResultRulingForm,
            result_objections.rule_on_result_objection,
            then=desk.build_page_url("keep"),
            guard=partial(require_step_within_authority, "result_ruled"),
            note=_("结果和原因会公开，异议人会收到通知。如需重新计票或认定无效，请先在“更多操作”中办理，再答复。"),
            intro="election/ruling_intro.html",
            icon="scale",
            group=group,
        ),
        "recount": desk.build_action(
            _("重新计票"),
            forms.RecountForm,
            result_objections.order_recount,
            then=desk.build_page_url("tables"),
            guard=partial(require_step_within_authority, "recount_ordered"),
            offered=not state.cancelled,
            note=_("原因会公开，候选人会收到通知。原票数作废，与新票数一并公布。") + offices_note,
            icon="rotate-ccw",
            group=group,
        ),
    }
    if is_higher_body:
        actions["annul"] = desk.build_action(
            _("认定选举无效"),
            forms.InvalidationForm,
            result_objections.annul_election,
            then=desk.build_page_url("keep"),
            guard=desk.build_guard("election_annulled"),
            offered=not state.cancelled,
            note=_("原因会公开，此操作不可撤销，原票数仍然公开。选民名单和候选人不变，须重新印票、投票。")
            + offices_note,
            icon="circle-x",
            group=group,
        )

    return actions
