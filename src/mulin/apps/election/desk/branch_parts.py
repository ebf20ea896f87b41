"""The further steps that the forms of a branch's election (公推直选) offer."""

from __future__ import annotations

from functools import partial

from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.election.actions import ballot_boxes, candidates, counting, scheduling, voters
from mulin.apps.election.forms.election_day import CountingTableForm, PrintBallotsPartForm
from mulin.apps.election.forms.joined import FormPart
from mulin.apps.election.forms.people import ConfirmCandidatesForm, NominationsForm, NonVotersForm
from mulin.apps.election.forms.scheduling import PostedNoticesForm
from mulin.apps.election.models import Election
from mulin.apps.election.queries.election_file import ElectionFile
from mulin.apps.election.queries.schedule import list_notices_to_post
from mulin.apps.election.rules.defaults import SHIPPED
from mulin.apps.election.rules.rules_text import describe_eligibility_criteria
from mulin.apps.election.rules.state import ElectionState
from mulin.core.gate import Viewer

_USUAL_SEATS = {"head": 1, "deputy": 1, "member": 5}


def list_opening_parts(viewer: Viewer) -> list[FormPart]:
    """Return what can be entered with the opening: members without a vote, nominees and the recommendation ballots."""
    # The election does not exist yet. This draft only lays out the fields; the actions check against the real one.
    state = ElectionState(rules=SHIPPED["party"], starts_at=timezone.now(), room="", seats=_USUAL_SEATS)
    draft = ElectionFile(Election(), state)
    nomination_note = _("姓名和参选职务会公开。候选人及其同住人员须回避本次选举的工作。")

    return [
        FormPart(
            "strike",
            _("选民名单"),
            partial(NonVotersForm, file=draft, viewer=viewer),
            voters.remove_named_voters,
            note=_("支部党员自动列入选民名单。"),
        ),
        FormPart(
            "several",
            _("已报名或被提名的人员"),
            partial(NominationsForm, file=draft, viewer=viewer),
            candidates.nominate_several_candidates,
            note=f"{nomination_note} {describe_eligibility_criteria(state.rules)}",
            is_folded=True,
        ),
        FormPart(
            "print",
            _("确定推荐票"),
            partial(PrintBallotsPartForm, file=draft, viewer=viewer),
            ballot_boxes.record_ballots_printed,
            note=_("推荐票列出已报名人员，并留有空行。到会居民也领取推荐票，请一并计入。"),
        ),
    ]


def list_box_opening_parts(file: ElectionFile, viewer: Viewer) -> list[FormPart]:
    """Return what can be entered with the ballot figures: the first counting table, and the notices posted before."""
    vote = file.state.running_vote
    if not file.state.rules.party or vote is None:
        return []

    return [
        FormPart(
            "table",
            _("设置计票桌"),
            partial(CountingTableForm, file=file, viewer=viewer),
            counting.create_counting_table,
            note=_("计票人和监票人各有一个口令，无需账号即可登录。候选人及其同住人员不能参加。"),
            offered=not vote.tables,
        ),
        FormPart(
            "notice",
            _("登记公告张贴"),
            partial(PostedNoticesForm, file=file, viewer=viewer),
            scheduling.post_election_notices,
            offered=bool(list_notices_to_post(file.state)),
            is_folded=True,
            precedes=True,
        ),
    ]


def list_approval_parts(file: ElectionFile, viewer: Viewer) -> list[FormPart]:
    """Return what can be entered with the approved candidates: the ballots."""
    if not file.state.rules.party:
        return []

    return [
        FormPart(
            "print",
            _("确定选票"),
            partial(PrintBallotsPartForm, file=file, viewer=viewer),
            ballot_boxes.record_ballots_printed,
            note=_("选票列出全部正式候选人。如需登记竞选承诺或近亲属，请暂不填写，登记后再确定选票。"),
        )
    ]


def list_announcement_parts(file: ElectionFile, viewer: Viewer) -> list[FormPart]:
    """Return what can be entered with the recommendation's totals: the approved candidates and their ballots."""
    if not (file.state.rules.party and file.state.recommending):
        return []

    advice = _("上级党委已批准的，可一并登记；尚未批准的，以下不填。")
    approval = FormPart(
        "approve",
        _("确定正式候选人"),
        partial(ConfirmCandidatesForm, file=file, viewer=viewer),
        candidates.confirm_several_candidates,
        note=f"{advice} {describe_eligibility_criteria(file.state.rules)}",
    )
    return [approval, *list_approval_parts(file, viewer)]
