"""Staff pages for the register of voters and the objections to it.

Under rules that are `by_meeting`, the residents' representatives elect. Such an election has a meeting
(`file.row.meeting`), and that meeting's roll takes the place of the register of voters.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from typing import Any, NamedTuple
from uuid import UUID

from django.db.models import Q, QuerySet
from django.http import HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.functional import Promise
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, gettext_noop

from mulin.apps.election.actions import voters
from mulin.apps.election.desk.step_actions import ElectionDesk
from mulin.apps.election.forms import people as forms
from mulin.apps.election.models import Objection, Voter
from mulin.apps.election.policies import RUN_PERMISSION
from mulin.apps.election.queries import voter_register
from mulin.apps.election.queries.election_file import ElectionFile, get_election_file_or_404
from mulin.apps.election.rules import ballots, guards
from mulin.core import gate
from mulin.core.exports.disclosure import Disclosure, iter_column_uuids
from mulin.core.people.desk.call_button import build_call_cell
from mulin.core.places.models import Place, list_title_columns
from mulin.core.places.normalization import collapse_whitespace
from mulin.core.refusals import find_refusal
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import (
    Action,
    ActionSubject,
    Cell,
    ChoiceFilter,
    Column,
    Export,
    Link,
    Listing,
    ListTab,
    Record,
    SearchFilter,
    serve_action,
    serve_list,
    serve_record,
)


class _VotingMethod(NamedTuple):
    label: str | Promise
    condition: Q


VOTING_METHODS = {
    "self": _VotingMethod(gettext_lazy("到站投票"), Q(holder=None, box=None)),
    "proxy": _VotingMethod(gettext_lazy("委托投票"), Q(holder__isnull=False)),
    "mobile": _VotingMethod(gettext_lazy("流动票箱"), Q(holder=None, box__isnull=False)),
}
VOTER_LIST_COLUMNS = (
    *("uuid", "election", "name", "ground", "holder__name", "box__name", "person__left_on"),
    *list_title_columns("person__place"),
)


def _build_register_guard(file: ElectionFile) -> Callable[[], None]:
    return partial(guards.require_voter_register_changeable, file.state, timezone.now())


def _is_voter_register_open(file: ElectionFile) -> bool:
    return find_refusal(_build_register_guard(file)) is None


def _build_voter_register_actions(desk: ElectionDesk) -> dict[str, Action]:
    state = desk.file.state
    objections_url = desk.build_page_url("register", view="objections")

    def require_objection_possible() -> None:
        guards.require_step_possible(state, "list_objected")
        guards.require_voter_register_changeable(state, timezone.now())

    return {
        "objection": desk.build_action(
            _("登记申诉"),
            forms.ObjectionForm,
            voters.object_to_voter_list,
            then=objections_url,
            guard=require_objection_possible,
            note=_("申诉内容不公开。须在规定期限内处理，全部处理后才能确定选票。"),
        ),
        "notice": desk.build_notice_action(),
        "voter": desk.build_action(
            _("登记选民"),
            forms.RegisterVoterForm,
            voters.register_voters,
            then=desk.build_page_url("register", do="voter"),
            guard=_build_register_guard(desk.file),
            offered=not state.rules.by_meeting,
            note=_("保存后可继续登记下一人。名单公布后如有改动，须重新张贴。"),
            icon="plus",
        ),
        "ruling": desk.build_action(
            _("处理申诉"),
            forms.ListRulingForm,
            voters.rule_on_voter_list_objection,
            then=objections_url,
            guard=desk.build_guard("list_ruled"),
            note=_("处理结果须张贴。如申诉成立，还须在选民名单中登记或删除该选民。"),
            intro="election/ruling_intro.html",
            icon="scale",
        ),
    }


def _describe_how_voter_votes(voter: Voter) -> str:
    if voter.holder:
        return _("由%(name)s代投") % {"name": voter.holder.name}
    return voter.box.name if voter.box else _("到站投票")


def _filter_by_voting_method(rows: QuerySet[Voter], ticked: list[str]) -> QuerySet[Voter]:
    conditions = [VOTING_METHODS[name].condition for name in ticked]
    return rows.filter(Q(*conditions, _connector=Q.OR))


def _build_voters_listing(desk: ElectionDesk, **common: Any) -> Listing:
    file = desk.file
    register_url = desk.build_page_url("register")
    voter_rows = (
        file.row.voters.select_related("person__place", "holder", "box").only(*VOTER_LIST_COLUMNS).order_by("-pk")
    )

    def build_name_cell(voter: Voter) -> Cell:
        has_left = voter.person and voter.person.left_on
        tags = ((_("已迁出或去世"), "warm"),) if has_left else ()
        return Cell(voter.name, f"{register_url}{voter.uuid}/", tags=tags)

    def build_export_disclosure(exported_voters: QuerySet[Voter]) -> Disclosure:
        people = iter_column_uuids(exported_voters, "person__uuid", "holder__person__uuid")
        return Disclosure(people, "address", gettext_noop("导出选民名单"))

    filters: list[SearchFilter | ChoiceFilter] = [
        SearchFilter(_("姓名"), apply=lambda rows, words: rows.filter(name__contains=collapse_whitespace(words))),
        ChoiceFilter(
            "ground", _("登记依据"), [(ground, ground.label) for ground in voters.GROUNDS[file.state.rules.code]]
        ),
        ChoiceFilter(
            "way",
            _("投票方式"),
            [(name, method.label) for name, method in VOTING_METHODS.items()],
            apply=_filter_by_voting_method,
        ),
        ChoiceFilter(
            "left",
            _("待核对"),
            [("1", _("已迁出或去世"))],
            apply=lambda rows, _ticked: rows.filter(person__left_on__isnull=False),
        ),
    ]

    by_meeting = file.state.rules.by_meeting
    return Listing(
        rows=voter_rows,
        columns=[
            Column(gettext_lazy("姓名"), build_name_cell, sort="name"),
            Column(gettext_lazy("门牌"), "person__place__title", sort="person__place_path"),
            Column(gettext_lazy("登记依据"), lambda voter: Voter.Ground(voter.ground).label, sort="ground"),
            Column(gettext_lazy("投票方式"), _describe_how_voter_votes),
        ],
        filters=[] if by_meeting else filters,
        export=None if by_meeting else Export(build_export_disclosure),
        empty=_("本次由居民代表选举，代表名单请在代表会议中维护。") if by_meeting else _("暂无选民。"),
        **common,
    )


def _build_objections_listing(desk: ElectionDesk, **common: Any) -> Listing:
    state = desk.file.state

    def build_objection_state_cell(objection: Objection) -> Cell:
        upheld = state.objections[objection.order - 1].upheld  # objections are numbered from 1
        if upheld is None:
            return Cell(_("待处理"), style="state state--waiting")
        return Cell(_("成立，更正名单") if upheld else _("不成立"), style="state state--done")

    return Listing(
        rows=desk.file.row.objections.filter(order__in=list(state.list_objections)).select_related(
            "text", "ruling", "person"
        ),
        columns=[
            Column(
                _("申诉内容"),
                lambda objection: Cell(objection.text.text, note=_("第 %(n)s 件") % {"n": objection.order}),
            ),
            Column(_("申诉人"), "person__name"),
            Column(_("收到日期"), "on", sort="on"),
            Column(_("状态"), build_objection_state_cell),
            Column(_("理由"), "ruling__text"),
            Column(_("电话"), lambda objection: build_call_cell(objection.person, desk.request.viewer), exported=False),
        ],
        export=None,
        **common,
    )


def _choose_primary_button_and_links(
    desk: ElectionDesk, actions: dict[str, Action], listed_count: int
) -> tuple[str | Link, list[Link]]:
    """Return the voter list's main button and its further links.

    The button is the key of one of the `actions`, a `Link` to another page, or "" for no button.
    """
    file = desk.file
    primary = ""
    if actions["ruling"].is_offered:
        primary = "ruling"
    elif actions["voter"].is_offered:
        primary = "voter"

    if file.row.meeting:  # the voters are the representatives on the meeting's roll
        roll_url = reverse("meetings:roll", args=[file.row.meeting.thread.number])
        roll_link = Link(_("维护代表名单"), roll_url, "users-round")
        if not listed_count:  # the roll has to be filled in first
            return roll_link, []
        # No voters are registered on this page, so without an objection to rule on, what is left is to post the list.
        return primary or "notice", [roll_link]

    if _is_voter_register_open(file):
        return primary, [Link(_("按楼栋批量登记"), desk.build_page_url("many"), "building-2")]
    return primary, []


@declare_page_access(verb=RUN_PERMISSION, post=True)
def list_election_voters(request: Request, number: str) -> HttpResponse:
    """List the voters or, with `?view=objections`, objections to the list; representatives are listed elsewhere."""
    file = get_election_file_or_404(number, request.viewer, "run")
    desk = ElectionDesk(request, file)
    state = file.state
    actions = _build_voter_register_actions(desk)
    listed_count, _present_count = file.headcount
    obstacles = [] if state.is_over else list(ballots.list_voter_list_obstacles(state, listed_count))

    primary, links = _choose_primary_button_and_links(desk, actions, listed_count)

    papers = [desk.build_printout_link(_("选民名单"), "list")]
    if state.proxies:
        papers.append(desk.build_printout_link(_("委托投票名单"), "proxies"))
    if state.list_objections:
        papers.append(desk.build_printout_link(_("申诉处理结果"), "rulings"))

    views = [ListTab(_("全部"), count=listed_count)]
    if not state.rules.by_meeting:
        views += [ListTab(VOTING_METHODS[name].label, f"?way={name}") for name in ("proxy", "mobile")]

    build_listing = _build_objections_listing if request.GET.get("view") == "objections" else _build_voters_listing
    listing = build_listing(
        desk,
        title=gettext_lazy("选民名单"),
        subtitle=_("共登记 %(n)s 人") % {"n": listed_count},
        parent=desk.parent,
        views=[*views, ListTab(_("申诉"), "?view=objections", count=len(state.list_objections))],
        actions=actions,
        primary=primary,
        links=links,
    )

    departed_count = 0
    if _is_voter_register_open(file):
        departed_count = file.row.voters.filter(person__left_on__isnull=False).count()
    pending_objections = file.row.objections.filter(ruling=None, order__in=list(state.list_objections))

    context = desk.build_context("register") | {
        "against": obstacles,
        "papers": papers,
        "left": departed_count,
        "waiting": pending_objections.select_related("text", "person"),
    }
    return serve_list(request, listing, "election/section_list.html", context)


@dataclass(frozen=True)
class UnregisteredPlaceRow:
    """A compound, building or hamlet with its number of adults not on the voter register."""

    title: str
    path: str
    unregistered: int


def _serve_place_registration(desk: ElectionDesk, place: Place | None, place_title: str, parent: Link) -> HttpResponse:
    """Show or submit the form that registers the chosen residents of one building or hamlet."""
    is_whole_community = place == desk.file.row.place
    action = desk.build_action(
        _("登记所选居民"),
        forms.RegisterPlaceVotersForm,
        voters.register_voters,
        about=place,
        then=desk.build_page_url("keep") if is_whole_community else "",  # "keep" is the election's main page
        note=_("只登记表示参加选举的居民。名单公布后如有改动，须重新张贴。"),
        intro="election/many_intro.html",
    )
    context = desk.build_context("register") | {"most": voter_register.MOST_AT_ONCE}
    subject = ActionSubject(
        title=_("按楼栋批量登记"),
        url=desk.build_page_url("many"),
        number=place_title,
        parent=parent,
        context=lambda: context,
    )
    return serve_action(desk.request, subject, action, "voters")


@declare_page_access(verb=RUN_PERMISSION, post=True)
def register_voters_by_place(request: Request, number: str) -> HttpResponse:
    """List the buildings and hamlets or, with `?place=`, register the residents of one as voters."""
    file = get_election_file_or_404(number, request.viewer, "run")
    desk = ElectionDesk(request, file)
    titled_places = [(file.row.place, file.row.place.title), *voter_register.list_community_subplaces(file)]
    parent = Link(_("选民名单"), desk.build_page_url("register"))

    for place, title in titled_places:
        if place.path == request.GET.get("place"):
            return _serve_place_registration(desk, place, title, parent)
    # A form posted without a known place has no residents to choose from. It registers nobody and is shown again
    # with an error.
    if request.method == "POST":
        return _serve_place_registration(desk, place=None, place_title="", parent=parent)

    counts = voter_register.count_unregistered_residents(file, request.viewer)
    listing = Listing(
        title=_("按楼栋批量登记"),
        subtitle=str(file.row),
        parent=parent,
        rows=[UnregisteredPlaceRow(title, place.path, counts[place.path]) for place, title in titled_places],
        columns=[
            Column(_("楼栋或村组"), lambda row: Cell(row.title, desk.build_page_url("many", place=row.path))),
            Column(_("未登记的成年人"), "unregistered", sort="unregistered", numeric=True),
        ],
        filters=[SearchFilter(_("楼栋或村组"), ["title"])],
        export=None,
        per_page=200,
    )
    return serve_list(request, listing)


@declare_page_access(verb=RUN_PERMISSION, post=True)
def manage_voter(request: Request, number: str, uuid: UUID) -> HttpResponse:
    """Show one voter's staff page, with the actions for proxy, mobile box and removal."""
    file = get_election_file_or_404(number, request.viewer, "run")
    voter = gate.get_visible_or_404(
        file.row.voters.select_related("person__place", "holder", "box"), request.viewer, "run", uuid=uuid
    )
    desk = ElectionDesk(request, file)
    state = file.state
    has_mobile_box = any(is_mobile for is_mobile in state.boxes.values())

    actions = {
        "proxy": desk.build_action(
            _("登记委托"),
            forms.ProxyForm,
            voters.record_proxy,
            about=voter,
            guard=partial(voters.require_proxy_givable, state, voter, timezone.now()),
            note=_("须有书面委托。双方都会收到通知，委托投票名单须张贴。"),
            icon="handshake",
        ),
        "back": desk.build_action(
            _("撤回委托"),
            forms.VoterStepForm,
            voters.revoke_proxy,
            about=voter,
            guard=partial(voters.require_proxy_revocable, state, voter, timezone.now()),
            note=_("改由本人投票，双方都会收到通知。"),
            icon="undo-2",
        ),
        "mobile": desk.build_action(
            _("安排流动票箱"),
            forms.MobileBoxForm,
            voters.assign_mobile_ballot_box,
            about=voter,
            guard=_build_register_guard(file),
            offered=has_mobile_box,
            note=_("本人会收到通知。"),
            icon="vote",
        ),
        "strike": desk.build_action(
            _("从名单删除"),
            forms.RemoveVoterForm,
            voters.remove_voter,
            about=voter,
            then=desk.build_page_url("register"),
            guard=_build_register_guard(file),
            note=_("相关的委托一并取消。名单已公布的，须重新张贴。"),
            icon="trash-2",
        ),
    }

    def build_context() -> dict[str, Any]:
        return desk.build_context("register") | {
            "voter": voter,
            "way": _describe_how_voter_votes(voter),
            "station": voter_register.StationAssigner(file).find_voter_box(voter.holder or voter),
            "held": voter.held.all(),
        }

    record = Record(
        title=voter.name,
        url=request.path,
        parent=Link(_("选民名单"), desk.build_page_url("register")),
        template="election/voter.html",
        facts="election/voter_facts.html",
        context=build_context,
    )
    has_left = voter.person is not None and voter.person.left_on is not None
    next_step = "strike" if has_left else "proxy"
    return serve_record(request, record, actions, next_step=next_step)
