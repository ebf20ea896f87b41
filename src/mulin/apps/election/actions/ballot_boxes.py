"""Election day actions: ballot boxes, printing ballots, seals, and the figures with which a count begins."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime, timedelta

from django.db.models import Max
from django.utils.translation import gettext as _

from mulin.apps.election.actions.election_transaction import ElectionTransaction, election_transaction
from mulin.apps.election.actions.voters import MOBILE_BOX_CANCELLED_NOTICE
from mulin.apps.election.models import Box, Custody
from mulin.apps.election.policies import may_oversee_election
from mulin.apps.election.queries.election_file import compute_ballot_box_custody_digest
from mulin.apps.election.queries.schedule import list_ballot_candidate_name_problems
from mulin.apps.election.rules import ballot_marks, ballots, voting
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.meetings.actions.scheduling import clean_required_line
from mulin.core.parsing import normalize_input
from mulin.core.places.models import Place
from mulin.core.places.normalization import build_name_key
from mulin.core.refusals import Refusal, require


def add_ballot_box(
    *, number: str, name: str, mobile: bool, by: Viewer, now: datetime, places: Sequence[Place] = (), key: str = ""
) -> None:
    """Add a polling station for the given places, or a mobile box; the first station serves all other voters."""
    with election_transaction(number, by=by, now=now, key=key) as held:
        if held.is_replay:
            return
        boxes = held.row.boxes.filter(order__in=held.state.boxes)
        said = clean_required_line(name, 40, _("请填写票箱名称。"))
        require(not held.state.rules.in_hall, _("此类选举只在会场投票。"))
        require(not boxes.filter(name=said).exists(), _("票箱名称已存在。"))
        first = all(held.state.boxes.values())
        require(mobile or first or places, _("请选择本站覆盖的楼栋或村组。"))
        require(not (mobile and places), _("流动票箱不按住址分配，请在选民名单中为需要上门的选民安排。"))
        if other := boxes.filter(places__in=places).first():
            raise Refusal(_("部分楼栋或村组已分配给%(box)s。") % {"box": other.name})
        order = held.row.boxes.aggregate(last=Max("order", default=0))["last"] + 1
        held.apply_entry("box_added", {"box": order, "mobile": mobile})
        Box.objects.create(election=held.row, order=order, name=said, mobile=mobile).places.set(places)


def remove_ballot_box(*, number: str, box: int, by: Viewer, now: datetime, key: str = "") -> None:
    """Remove a ballot box and send its voters to the first polling station."""
    with election_transaction(number, by=by, now=now, key=key) as held:
        if not held.is_replay:
            require(not held.state.rules.in_hall, _("此类选举只在会场投票。"))
            held.apply_entry("box_removed", {"box": box})
            require(not held.state.running or not all(held.state.boxes.values()), _("请先设置投票站。"))
            served = held.row.voters.filter(box__order=box)
            held.notify_people([one.person for one in served.select_related("person")], MOBILE_BOX_CANCELLED_NOTICE)
            served.update(box=None)


def record_ballots_printed(*, number: str, printed: int, by: Viewer, now: datetime, key: str = "") -> None:
    """Fix the names on the ballot and the number of ballots printed, which begins a vote."""
    with election_transaction(number, by=by, now=now, key=key) as held:
        if held.is_replay:
            return
        against = list_ballot_candidate_name_problems(held)
        require(not against, "".join(against))
        listed, present = held.headcount
        least = held.state.rules.turnout.least(listed) if present else listed
        require(printed >= least, _("至少需印制 %(n)s 张。") % {"n": least})
        names = {
            post.key: held.sort_by_stroke_order(post.names) for post in ballots.build_next_ballot(held.state).posts
        }
        held.apply_entry("ballots_printed", {"names": names, "printed": printed, "listed": listed})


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
    with election_transaction(number, by=by, now=now, key=key) as held:
        if held.is_replay:
            return
        vote = voting.get_running_vote(held.state, "voting")
        names = ballot_marks.split_typed_names(keepers)
        require(box in held.state.boxes and _normalize_seal_number(seal), _("请选择票箱并填写封条号。"))
        require(len(set(map(build_name_key, names))) == len(names) >= 2, _("请填写至少两名保管人员，姓名用顿号分隔。"))
        for name in names:
            held.require_no_conflict(name)
        before = held.boxes[box].custody.filter(vote=vote.number).last()
        moment = at or now
        require(moment <= now + timedelta(minutes=5), _("时间不能晚于当前时间。"))
        require(
            before is None or before.at.replace(second=0, microsecond=0) <= moment, _("时间不能早于上一次交接时间。")
        )
        row = Custody(
            box=held.boxes[box],
            vote=vote.number,
            keepers="、".join(names),
            seal=_normalize_seal_number(seal),
            at=moment,
        )
        require(len(row.keepers) <= 400 and len(row.seal) <= 40, _("填写的内容过长。"))
        # The public entry holds only the number of custodians and a digest, not their names.
        held.apply_entry(
            "box_handed",
            {"box": box, "seal": row.seal, "keepers": len(names), "digest": compute_ballot_box_custody_digest(row)},
        )
        row.save()


def _build_voter_attendance_payload(held: ElectionTransaction) -> dict[str, int | None]:
    return dict(zip(("due", "present"), held.headcount, strict=True))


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
    with election_transaction(number, by=by, now=now, key=key) as held:
        if held.is_replay:
            return
        held.apply_entry(
            "box_opened",
            {
                "box": box,
                "seal": _normalize_seal_number(seal),
                "papers": [issued, spoiled, left, returned],
                **_build_voter_attendance_payload(held),
            },
        )
        vote = held.state.running
        waits = vote and vote.phase == "voting" and held.state.rules.in_hall
        if vote and waits and not voting.compute_turnout_and_faults(held.state, vote, *held.headcount).faults:
            held.apply_entry("count_begun", {**_build_voter_attendance_payload(held)})


def begin_ballot_count(*, number: str, mixed: bool, by: Viewer, now: datetime, key: str = "") -> None:
    """Accept the boxes' figures and begin the count, or void the vote if the figures require it."""
    with election_transaction(number, by=by, now=now, key=key) as held:
        if held.is_replay:
            return
        voting.get_running_vote(held.state, "voting")
        held.apply_entry("count_begun", {**_build_voter_attendance_payload(held)})
        # Ballots of several boxes are mixed first: counting a small box alone would show who voted for whom.
        needless = len(held.state.boxes) == 1 or not held.state.running
        require(mixed or needless, _("请先将各票箱的选票混匀，再分到各计票桌，以免泄露选民的投票情况。"))


def declare_running_vote_void(*, number: str, reason: str, by: Viewer, now: datetime, key: str = "") -> None:
    """Declare the running vote void. The reason is public."""
    with election_transaction(number, by=by, now=now, key=key) as held:
        if not held.is_replay:
            # Or whoever runs it could annul a published result by ordering a recount first.
            recount = held.state.running and held.state.running.recounts
            require(
                not recount or by.ref == SYSTEM.ref or may_oversee_election(by, held.row),
                _("选举无效须由街道（乡镇）认定。"),
            )
            held.apply_entry("ballots_voided", {"reason": clean_required_line(reason, 200, _("请填写原因。"))})
