"""An election's calendar, counted back from election day, its next step, and its candidates as pages show them."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import date, timedelta
from itertools import product

from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.election.models import Candidate, Pledge
from mulin.apps.election.queries.election_file import ElectionFile
from mulin.apps.election.rules import ballots, result_text, rules_text, voting
from mulin.apps.election.rules.preparation import NOTICES, WRITTEN_ELSEWHERE
from mulin.apps.election.rules.state import ElectionState, Vote
from mulin.core.people.rules.presence import has_departed
from mulin.core.places.normalization import build_name_key

STEPS = {
    "list": gettext_lazy("名单"),
    "candidates": gettext_lazy("候选人"),
    "ballots": gettext_lazy("印制选票"),
    "boxes": gettext_lazy("投票"),
    "count": gettext_lazy("唱票、计票"),
    "result": gettext_lazy("公布结果"),
    "offices": gettext_lazy("上任"),
}
# These periods are customary; no national law sets them.
COMMITTEE_DAYS = 15
EARLIER = 10  # days by which the notice of election day precedes the voter list
CANDIDATES_DAYS = 5
VOTING_DAYS = 3


@dataclass(frozen=True)
class ElectionPlan:
    """An election's next step, the obstacles to it, and all steps as the progress bar shows them."""

    step: str
    obstacles: list[str]
    steps: list[tuple[str, str, str]]  # each step's title, an empty note, and "done", "now" or "todo"


def describe_ambiguous_names(file: ElectionFile) -> list[str]:
    """Return a warning for each name that two candidates on the next ballot share without distinguishing notes."""
    ballot_keys = {key for _post, key in ballots.build_next_ballot(file.state).lines}
    candidates = [file.candidates[key] for key in ballot_keys]
    ambiguous_names = set()
    for candidate, other in product(candidates, repeat=2):
        is_namesake = candidate != other and build_name_key(candidate.name) == build_name_key(other.name)
        if is_namesake and candidate.note in {"", other.note}:
            ambiguous_names.add(candidate.name)

    return sorted(
        {_("有两名候选人同名（%(name)s），请分别填写不同的“同名区分”。") % {"name": name} for name in ambiguous_names}
    )


def describe_departed_candidates(file: ElectionFile) -> list[str]:
    """Return a warning for each candidate on the running vote's ballot, or else the next, who moved away or died."""
    vote = file.state.running_vote
    ballot = vote.ballot if vote else ballots.build_next_ballot(file.state)
    ballot_keys = {key for _post, key in ballot.lines}
    departed = file.row.candidates.filter(order__in=ballot_keys, withdrawn=False, person__left_on__isnull=False)

    message = _("档案显示，候选人%(name)s已迁出或去世。请在“候选人”中点击姓名，登记退出。")
    return [message % {"name": candidate} for candidate in departed]


def list_ballot_candidate_name_problems(file: ElectionFile) -> list[str]:
    """Return the reasons why the names on the next ballot cannot be printed yet.

    Candidates and their households may not run the election. A write-in is exempt until their eligibility has been
    checked, which is when `stands` becomes true. One who goes on to the next ballot must therefore be checked first,
    or they could help to count their own votes.
    """
    keys = dict.fromkeys(key for _post, key in ballots.build_next_ballot(file.state).lines)
    message = _("%(name)s 是另选人，将参加下一次投票。请先在“候选人”中点击姓名，登记资格审查或退出。")
    return [
        *describe_departed_candidates(file),
        *describe_ambiguous_names(file),
        *(message % {"name": file.get_candidate_name(key)} for key in keys if not file.candidates[key].stands),
    ]


def _compute_next_running_vote_step(file: ElectionFile, vote: Vote) -> tuple[str, list[str]]:
    if vote.phase == "voting":
        # The voter list is checked again before counting begins, so its problems block this step too.
        listed_count, _present_count = file.headcount
        return "boxes", list(ballots.list_voter_list_obstacles(file.state, listed_count))

    obstacle = voting.describe_obstacle_to_announcing_result(vote)
    if not obstacle:
        return "result", []

    # Before the first counting table is set up, the obstacle would only say that no ballots have been counted.
    has_count_begun = bool(vote.tables)
    return "count", ([obstacle] if has_count_begun else [])


def _compute_next_election_step(file: ElectionFile) -> tuple[str, list[str]]:
    state = file.state
    if state.running_vote:
        return _compute_next_running_vote_step(file, state.running_vote)
    if state.is_over:
        return "", []
    if not state.open_seats:
        return "offices", []

    listed_count, _present_count = file.headcount
    obstacles = list(ballots.list_voter_list_obstacles(state, listed_count))
    if obstacles:
        return "list", obstacles

    obstacles = [*ballots.list_candidate_problems_blocking_vote(state), *list_ballot_candidate_name_problems(file)]
    if obstacles:
        return "candidates", obstacles
    return "ballots", []


def build_election_plan(file: ElectionFile) -> ElectionPlan:
    """Return an election's next step with its obstacles and the progress bar."""
    step, obstacles = _compute_next_election_step(file)
    # An election that is over has no next step, so every step counts as done.
    current_index = list(STEPS).index(step) if step else len(STEPS)
    progress_marks = []
    for index in range(len(STEPS)):
        if index < current_index:
            progress_marks.append("done")
        elif index == current_index:
            progress_marks.append("now")
        else:
            progress_marks.append("todo")

    titles: dict[str, object] = dict(STEPS)
    if file.state.recommending:
        titles |= {
            "ballots": _("印制推荐票"),
            "boxes": result_text.get_recommendation_round_title(file.state),
            "result": _("推荐结果"),
            "offices": _("正式选举"),
        }

    steps = [(str(title), "", mark) for title, mark in zip(titles.values(), progress_marks, strict=True)]
    return ElectionPlan(step=step, obstacles=obstacles, steps=steps)


@dataclass(frozen=True)
class ElectionCalendarRow:
    """A date in an election's calendar, with the notice to post by then and when that was posted."""

    day: date
    title: str
    notice: str = ""
    done_on: date | None = None  # when the notice was first posted, or the handover took place
    is_outdated: bool = False  # the posted notice is out of date

    @property
    def printable(self) -> bool:
        """Return whether Mulin prints this date's notice."""
        return bool(self.notice) and self.notice not in WRITTEN_ELSEWHERE


def _build_notice_row(state: ElectionState, kind: str, day: date) -> ElectionCalendarRow:
    return ElectionCalendarRow(
        day=day,
        title=str(NOTICES[kind]),
        notice=kind,
        done_on=state.find_first_posting_date(kind),
        is_outdated=kind in state.outdated_notices,
    )


def list_election_dates(state: ElectionState) -> list[ElectionCalendarRow]:
    """Return an election's deadlines and notice dates, in order."""
    rules = state.rules
    election_day = state.day
    # Rules with `list_days` of 0 set no deadline for the voter list. It is then posted with the notice of voting.
    list_day = election_day - timedelta(days=rules.list_days or VOTING_DAYS)
    objection_deadline = state.objections_until or list_day + timedelta(days=rules.objection_days)
    given_proxy_count = state.proxies
    has_proxy_notice = given_proxy_count or state.find_first_posting_date("proxies")

    notice_days = {}
    if not rules.party:  # a Party branch's election has no election committee to announce
        notice_days["committee"] = list_day - timedelta(days=COMMITTEE_DAYS)
    notice_days["day"] = list_day - timedelta(days=EARLIER)
    notice_days["list"] = list_day
    if state.list_objections:
        notice_days["rulings"] = objection_deadline + timedelta(days=rules.ruling_days)
    for kind in ("audit", "candidates", "meeting"):
        notice_days[kind] = election_day - timedelta(days=CANDIDATES_DAYS)
    if has_proxy_notice:
        # Proxies can be given until `proxy_days` before the election. Their list is posted on the eve, or on
        # election day itself if `proxy_days` is 0.
        notice_days["proxies"] = election_day - timedelta(days=min(1, rules.proxy_days))
    notice_days["voting"] = election_day - timedelta(days=VOTING_DAYS)

    rows = [_build_notice_row(state, kind, notice_day) for kind, notice_day in notice_days.items()]
    if rules.objection_days:
        rows.append(ElectionCalendarRow(objection_deadline, _("选民名单申诉截止")))
    max_proxies_per_holder = rules.proxies
    if max_proxies_per_holder:
        rows.append(ElectionCalendarRow(election_day - timedelta(days=rules.proxy_days), _("委托投票办理截止")))

    rows.append(ElectionCalendarRow(election_day, _("投票并当场计票")))
    rows.append(_build_notice_row(state, "result", election_day))
    if rules.handover_days:
        rows.append(
            ElectionCalendarRow(
                election_day + timedelta(days=rules.handover_days), _("工作移交截止"), done_on=state.handed_on
            )
        )

    return sorted(rows, key=lambda row: row.day)


def list_notices_to_post(state: ElectionState) -> list[ElectionCalendarRow]:
    """Return the notices that precede the vote and are not posted yet, or are outdated."""
    notice_rows = [row for row in list_election_dates(state) if row.notice not in {"", "result"}]
    return [row for row in notice_rows if row.is_outdated or not row.done_on]


def list_overdue_notices(state: ElectionState, today: date) -> list[str]:
    """Return the titles of overdue or outdated notices; these block no step, so nothing else reports them."""
    is_any_box_opened = state.running_vote and state.running_vote.boxes
    if state.is_over or state.decided_votes or is_any_box_opened:
        return []

    titles = []
    for row in list_election_dates(state):
        if row.notice not in {"day", "candidates", "voting"}:
            continue
        is_overdue = row.day <= today and not row.done_on
        if row.is_outdated or is_overdue:
            titles.append(row.title)

    return titles


@dataclass(frozen=True)
class CandidateRow:
    """A candidate as pages show one."""

    record: Candidate
    posts: str
    woman: bool
    checked: bool
    withdrawal_reason: str  # empty unless the candidate has withdrawn
    office_won: str
    pledges: list[Pledge]
    needs_recheck: bool = False
    has_departed: bool = False

    @property
    def proposed(self) -> str:
        """Describe who nominated the candidate."""
        if self.record.proposer == Candidate.Proposer.VOTERS:
            return _("%(n)s 名选民联名提名") % {"n": self.record.proposers}
        return str(Candidate.Proposer(self.record.proposer).label)


def list_candidate_rows(file: ElectionFile) -> list[CandidateRow]:
    """Return the candidates for display, ordered by highest post and then by stroke order.

    A write-in is included only if elected or standing again, or if the election has a recommendation round.
    """
    state = file.state
    offices_won = {
        key: rules_text.get_elected_office_title(state.rules, post)
        for post, keys in state.seated.items()
        for key in keys
    }
    ballot_lines = [line for vote in state.votes for line in vote.ballot.lines]
    keys_on_ballots = {key for _post, key in (*ballot_lines, *ballots.build_next_ballot(state).lines)}

    # A death after the election is over does not change its page.
    last_day = (state.begun_on or state.day) if state.is_over else date.max

    def get_highest_post_rank(key: str) -> int:
        return min(map(rules_text.POSTS.index, state.candidates[key].posts))

    rows = []
    for key in sorted(file.sort_by_stroke_order(state.candidates), key=get_highest_post_rank):
        candidate_state = state.candidates[key]
        candidate = file.candidates[key]
        is_write_in = candidate_state.is_write_in
        if not is_write_in or key in offices_won or key in keys_on_ballots or state.rules.recommends:
            rows.append(
                CandidateRow(
                    record=candidate,
                    posts=_("、").join(
                        rules_text.get_elected_office_title(state.rules, post) for post in candidate_state.posts
                    ),
                    woman=candidate_state.woman,
                    checked=candidate_state.checked,
                    withdrawal_reason=candidate_state.withdrawn,
                    office_won=offices_won.get(key, ""),
                    pledges=file.pledges.get(candidate.pk, []),
                    needs_recheck=candidate_state.needs_recheck,
                    has_departed=has_departed(candidate.person, last_day),
                )
            )

    return rows


def list_winners_by_office(file: ElectionFile) -> list[tuple[str, str]]:
    """Return each filled post with the names of those elected to it."""
    seated = file.state.seated
    rules = file.state.rules
    return [
        (rules_text.get_elected_office_title(rules, post), _("、").join(map(file.get_candidate_name, keys)))
        for post, keys in seated.items()
        if keys
    ]


def describe_election_seats(state: ElectionState) -> str:
    """Describe the posts and their numbers of seats in one line."""
    template = _("%(post)s %(n)s 名")
    return _("、").join(
        template % {"post": rules_text.get_elected_office_title(state.rules, post), "n": seats}
        for post, seats in state.seats.items()
    )
