"""Election day actions: ballot boxes, printing ballots, seals, and the figures with which a count begins."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime, timedelta

from django.db.models import Max
from django.utils.translation import gettext as _

from mulin.apps.election.actions.election_transaction import ElectionTransaction, election_transaction
from mulin.apps.election.actions.voters import MOBILE_BOX_CANCELLED_NOTICE
from mulin.apps.election.models import Box, Custody, Election
from mulin.apps.election.policies import may_oversee_election
from mulin.apps.election.queries.election_file import ElectionFile, compute_ballot_box_custody_digest
from mulin.apps.election.queries.schedule import list_ballot_candidate_name_problems
from mulin.apps.election.rules import ballot_marks, ballots, guards, voting
from mulin.apps.election.rules.state import ElectionState
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.meetings.actions.scheduling import clean_required_line
from mulin.core.parsing import normalize_input
from mulin.core.places.models import Place
from mulin.core.places.normalization import build_name_key
from mulin.core.refusals import Refusal, require

_MAX_CLOCK_LEAD = timedelta(minutes=5)
_MAX_KEEPERS_LENGTH = 400  # the length of `Custody.keepers`
_MAX_SEAL_LENGTH = 40  # the length of `Custody.seal`


def _has_polling_station(locked: ElectionTransaction) -> bool:
    mobile_by_box = locked.state.boxes
    return any(not is_mobile for is_mobile in mobile_by_box.values())


def require_boxes_arrangeable(state: ElectionState, verb: str) -> None:
    """Refuse to add or remove a ballot box; an election in one hall has a single fixed box."""
    require(not state.rules.in_hall, _("此类选举只在会场投票。"))
    guards.require_step_possible(state, verb)


def add_ballot_box(
    *, number: str, name: str, mobile: bool, by: Viewer, now: datetime, places: Sequence[Place] = (), key: str = ""
) -> None:
    """Add a polling station for the given places, or a mobile box; the first station serves all other voters."""
    with election_transaction(number, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        boxes = locked.row.boxes.filter(order__in=locked.state.boxes)
        box_name = clean_required_line(name, max_length=40, missing_message=_("请填写票箱名称。"))
        require_boxes_arrangeable(locked.state, "box_added")
        require(not boxes.filter(name=box_name).exists(), _("票箱名称已存在。"))
        is_first_station = not _has_polling_station(locked)
        require(mobile or is_first_station or places, _("请选择本站覆盖的楼栋或村组。"))
        require(not (mobile and places), _("流动票箱不按住址分配，请在选民名单中为需要上门的选民安排。"))
        if conflicting_box := boxes.filter(places__in=places).first():
            raise Refusal(_("部分楼栋或村组已分配给%(box)s。") % {"box": conflicting_box.name})

        order = locked.row.boxes.aggregate(last=Max("order", default=0))["last"] + 1
        locked.apply_entry("box_added", {"box": order, "mobile": mobile})
        new_box = Box.objects.create(election=locked.row, order=order, name=box_name, mobile=mobile)
        new_box.places.set(places)


def remove_ballot_box(*, number: str, box: int, by: Viewer, now: datetime, key: str = "") -> None:
    """Remove a ballot box and send its voters to the first polling station."""
    with election_transaction(number, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        require_boxes_arrangeable(locked.state, "box_removed")
        locked.apply_entry("box_removed", {"box": box})
        require(not locked.state.running_vote or _has_polling_station(locked), _("请先设置投票站。"))

        box_voters = locked.row.voters.filter(box__order=box)
        locked.notify_people(
            [voter.person for voter in box_voters.select_related("person")], MOBILE_BOX_CANCELLED_NOTICE
        )
        box_voters.update(box=None)


def require_ballots_ready(file: ElectionFile) -> None:
    """Refuse to print ballots before the voter list, the candidates and their names are settled."""
    guards.require_step_possible(file.state, "ballots_printed")
    name_problems = list_ballot_candidate_name_problems(file)
    require(not name_problems, "".join(name_problems))

    listed_count, _present_count = file.headcount
    voting.require_voters_and_candidates_ready(file.state, listed_count)


def record_ballots_printed(*, number: str, printed: int, by: Viewer, now: datetime, key: str = "") -> None:
    """Fix the names on the ballot and the number of ballots printed, which begins a vote."""
    with election_transaction(number, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        require_ballots_ready(locked)

        # Normally every listed voter needs a ballot. At a meeting only those who attend get one, so once sign-in has
        # begun, the minimum is the smallest turnout that makes the vote valid.
        listed_count, present_count = locked.headcount  # `present_count` is None unless the election is at a meeting
        has_meeting_sign_in_begun = bool(present_count)
        minimum_ballots = listed_count
        if has_meeting_sign_in_begun:
            minimum_ballots = locked.state.rules.turnout.least(listed_count)
        require(printed >= minimum_ballots, _("至少需印制 %(n)s 张。") % {"n": minimum_ballots})

        names_by_post = {
            post.key: locked.sort_by_stroke_order(post.names) for post in ballots.build_next_ballot(locked.state).posts
        }
        locked.apply_entry("ballots_printed", {"names": names_by_post, "printed": printed, "listed": listed_count})


def _normalize_seal_number(typed: str) -> str:
    return normalize_input(typed).upper().replace(" ", "")


def record_ballot_box_custody(
    *,
    number: str,
    box: int,
    seal: str,
    keepers: str,
    by: Viewer,
    now: datetime,
    at: datetime | None = None,
    key: str = "",
) -> None:
    """Record that a ballot box was shown empty and sealed, or changed hands; `keepers` names its custodians."""
    with election_transaction(number, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        vote = voting.get_running_vote(locked.state, "voting")
        names = ballot_marks.split_typed_names(keepers)
        seal_number = _normalize_seal_number(seal)
        require(box in locked.state.boxes and seal_number, _("请选择票箱并填写封条号。"))
        are_names_distinct = len({build_name_key(name) for name in names}) == len(names)
        require(len(names) >= 2 and are_names_distinct, _("请填写至少两名保管人员，姓名用顿号分隔。"))
        for name in names:
            locked.require_no_conflict(name)

        previous_custody = locked.boxes[box].custody.filter(vote=vote.number).last()
        handed_at = at or now
        require(handed_at <= now + _MAX_CLOCK_LEAD, _("时间不能晚于当前时间。"))
        if previous_custody is not None:
            # A typed time has no seconds, so it is compared with the minute of the previous handover.
            previous_minute = previous_custody.at.replace(second=0, microsecond=0)
            require(previous_minute <= handed_at, _("时间不能早于上一次交接时间。"))

        custody = Custody(
            box=locked.boxes[box], vote=vote.number, keepers="、".join(names), seal=seal_number, at=handed_at
        )
        fits_columns = len(custody.keepers) <= _MAX_KEEPERS_LENGTH and len(custody.seal) <= _MAX_SEAL_LENGTH
        require(fits_columns, _("填写的内容过长。"))

        # The public entry holds only the number of custodians and a digest, not their names.
        locked.apply_entry(
            "box_handed",
            {
                "box": box,
                "seal": custody.seal,
                "keepers": len(names),
                "digest": compute_ballot_box_custody_digest(custody),
            },
        )
        custody.save()


def _build_voter_attendance_payload(locked: ElectionTransaction) -> dict[str, int | None]:
    listed_count, present_count = locked.headcount
    return {"due": listed_count, "present": present_count}


def record_ballot_box_opened(
    *,
    number: str,
    issued: int,
    spoiled: int,
    left: int,
    returned: int,
    by: Viewer,
    now: datetime,
    box: int = 1,
    seal: str = "",
    key: str = "",
) -> None:
    """Record an opened box's ballot figures; a one-room election then starts counting, unless they void it."""
    with election_transaction(number, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        locked.apply_entry(
            "box_opened",
            {
                "box": box,
                "seal": _normalize_seal_number(seal),
                "papers": [issued, spoiled, left, returned],
                **_build_voter_attendance_payload(locked),
            },
        )

        vote = locked.state.running_vote
        if vote and vote.phase == "voting" and locked.state.rules.in_hall:
            listed_count, present_count = locked.headcount
            faults = voting.compute_turnout_and_faults(locked.state, vote, listed_count, present_count).faults
            if not faults:
                locked.apply_entry("count_begun", {**_build_voter_attendance_payload(locked)})


def require_count_can_begin(file: ElectionFile) -> None:
    """Refuse to begin a count until every box is open and the voter list is in order."""
    vote = voting.get_running_vote(file.state, "voting")
    voting.require_all_boxes_open(file.state, vote)
    listed_count, _present_count = file.headcount
    ballots.require_voter_list_in_order(file.state, listed_count)


def begin_ballot_count(*, number: str, mixed: bool, by: Viewer, now: datetime, key: str = "") -> None:
    """Accept the boxes' figures and begin the count, or void the vote if the figures require it."""
    with election_transaction(number, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        require_count_can_begin(locked)
        # Applying this entry checks the figures and voids the vote if they are faulty, as with too low a turnout.
        locked.apply_entry("count_begun", {**_build_voter_attendance_payload(locked)})
        was_vote_voided = not locked.state.running_vote

        # Ballots of several boxes are mixed first: counting a small box alone would show who voted for whom.
        # Only now is it known whether there will be a count. A refusal here rolls the entry back.
        is_mixing_needless = len(locked.state.boxes) == 1 or was_vote_voided
        require(mixed or is_mixing_needless, _("请先将各票箱的选票混匀，再分到各计票桌，以免泄露选民的投票情况。"))


def require_vote_voidable(state: ElectionState, election: Election, by: Viewer) -> None:
    """Refuse to void a vote that is not running, or a recount for anybody but the higher body."""
    vote = voting.get_running_vote(state, "voting", "counting")

    # Otherwise the organiser could annul a published result by ordering a recount first.
    is_recount = bool(vote.original_vote_number)
    if is_recount and by.ref != SYSTEM.ref:
        require(may_oversee_election(by, election), _("选举无效须由街道（乡镇）认定。"))


def declare_running_vote_void(*, number: str, reason: str, by: Viewer, now: datetime, key: str = "") -> None:
    """Declare the running vote void. The reason is public."""
    with election_transaction(number, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        require_vote_voidable(locked.state, locked.row, by)
        cleaned_reason = clean_required_line(reason, max_length=200, missing_message=_("请填写原因。"))
        locked.apply_entry("ballots_voided", {"reason": cleaned_reason})
