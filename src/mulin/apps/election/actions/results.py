"""Announcing a vote's result, and the offices and matters that follow from it.

Votes are counted by candidate key. A candidate's key is its `order` as text, such as "3". A name that voters wrote on
their ballots (a write-in) and that belongs to no candidate has WRITE_IN_PREFIX and the normalised name as its key,
such as "+王芳", until the announcement makes it a candidate. The `key` parameter of an action is unrelated: it is the
form's one-time token.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Mapping, Sequence
from dataclasses import replace
from datetime import date, datetime, timedelta
from typing import Any

from django.db.models import Q
from django.utils import translation
from django.utils.translation import gettext as _

from mulin.apps.election.actions.branch_assembly import log_members_assembly
from mulin.apps.election.actions.candidates import list_candidates_in_same_family
from mulin.apps.election.actions.election_transaction import ElectionTransaction, election_transaction
from mulin.apps.election.actions.scheduling import record_posted_notice
from mulin.apps.election.models import Candidate, Pledge
from mulin.apps.election.queries import count, schedule
from mulin.apps.election.queries.election_file import (
    WRITE_IN_PREFIX,
    compute_candidate_digest,
    compute_write_in_spelling_digest,
)
from mulin.apps.election.queries.eligibility import list_obstacles_to_taking_office
from mulin.apps.election.queries.write_ins import find_write_in_person, suggest_write_in_spelling_merges
from mulin.apps.election.rules import ballots, rules_text, voting
from mulin.apps.election.rules.state import TableGroupTotals, Vote
from mulin.core.dates import to_local_date
from mulin.core.events import PledgeMade, PledgeTaken, publish_event
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.groups.actions import add_group_member, appoint_to_office, end_group_membership, end_office_term
from mulin.core.groups.eligibility import describe_ineligibility_for_office
from mulin.core.groups.models import Office
from mulin.core.i18n.date_formats import format_chinese_date
from mulin.core.meetings import actions as meetings
from mulin.core.meetings.actions.scheduling import clean_required_line
from mulin.core.meetings.models import Meeting
from mulin.core.places.normalization import build_name_key
from mulin.core.records.act_days import build_day_fact
from mulin.core.records.attachments import create_attachment
from mulin.core.records.models import Attachment
from mulin.core.refusals import require

ONE_DAY = timedelta(days=1)


def _create_write_in_candidate(
    locked: ElectionTransaction, name: str, *, woman: bool, is_barred: bool
) -> dict[str, Any]:
    """Create a candidate for a name written on ballots, and return what the register records of it with the result.

    A name shared with a candidate elects nobody. If exactly one voter or resident has the name, the candidate is linked
    to that person, who is then notified, is checked for age and household like any candidate, and gets any office won.
    """
    is_name_shared = any(build_name_key(other.name) == build_name_key(name) for other in locked.candidates.values())
    person = None if is_name_shared else find_write_in_person(locked, name)
    if is_name_shared:
        ineligibility = "无法确认是哪一位"
    elif is_barred or describe_ineligibility_for_office(person, locked.state.day):
        ineligibility = "没有被选举权"
    else:
        ineligibility = ""

    note = ineligibility if is_name_shared else ""  # a candidate's `note` is what tells namesakes apart
    candidate = locked.row.candidates.create(
        order=len(locked.candidates) + 1,
        person=person,
        name=name,
        note=note,
        proposer=Candidate.Proposer.BALLOT,
        withdrawn=bool(ineligibility),
    )
    locked.candidates[str(candidate.order)] = candidate

    payload = {
        "key": str(candidate.order),
        "woman": woman,
        "barred": ineligibility,
        "digest": compute_candidate_digest(candidate, pledges=[]),
    }
    # Nobody has declared a write-in's relatives, so only the candidates at the same door are known.
    if housemate_keys := list_candidates_in_same_family(locked, candidate, kin_orders=()):
        payload["kin"] = housemate_keys
    return payload


def _clean_write_in_spelling_merges(
    locked: ElectionTransaction, vote: Vote, joins: Sequence[tuple[str, str]]
) -> dict[str, str]:
    """Validate the merges of misspelt write-ins, and return the target's candidate key by each spelling's digest.

    Each of `joins` is a spelling and the key of a like-sounding name that is to get its votes, such as ("王方", "3").
    The result goes into the public register, which stores a digest (hash) in place of the spelling itself.
    """
    targets_by_spelling = dict(joins)
    find_candidate_key = locked.build_write_in_resolver(vote)
    suggestions = suggest_write_in_spelling_merges(locked, count.compute_vote_totals(locked, vote))
    allowed_joins = {(suggestion.name, suggestion.target) for suggestion in suggestions}
    require(allowed_joins.issuperset(joins), _("只能合并读音相近的另选人姓名。"))

    message = _("同一种写法只能合并给一个人。已合并给他人的写法，不能再并入其他写法。")
    has_one_target_each = len(targets_by_spelling) == len(joins)
    require(has_one_target_each, message)

    # Merges may not form a chain: if A is merged into B, B cannot be merged into C.
    merged_away_keys = {find_candidate_key(spelling) for spelling in targets_by_spelling}
    require(merged_away_keys.isdisjoint(targets_by_spelling.values()), message)
    return {compute_write_in_spelling_digest(name): target for name, target in targets_by_spelling.items()}


def _store_tally_sheet_photos(locked: ElectionTransaction, vote: Vote, photos: Mapping[int, bytes]) -> dict[str, str]:
    """Store the photos of the counting tables' tally sheets, and return each photo's hash by its table's number.

    The totals of a table with very few ballots nearly reveal single ballots, so they are published only pooled with
    another table's. The photo of any table in such a pool would undo that, and is for staff only.
    """
    digests_by_table = {}
    unpooled_tables = {tables[0] for tables in voting.pool_small_counting_tables(vote) if len(tables) == 1}
    tables_counted_on_paper = vote.on_paper
    for table in sorted(tables_counted_on_paper & photos.keys()):
        audience = Attachment.PUBLIC if table in unpooled_tables else Attachment.STAFF
        attachment = create_attachment(
            locked.row.thread, photos[table], role="sheet", audience=audience, now=locked.writer.now
        )
        digests_by_table[str(table)] = attachment.sha256
    return digests_by_table


def _create_candidates_for_write_ins(
    locked: ElectionTransaction, vote: Vote, *, women: Collection[str], barred: Collection[str]
) -> dict[str, dict[str, Any]]:
    """Make a candidate of each name that was written in; return their payloads by the key that the name had so far.

    The new candidates are added to `locked.candidates`, so later totals count those names under their new keys.
    """
    total_lines = count.compute_vote_totals(locked, vote).lines
    write_in_keys = [line.name for line in total_lines if line.name.startswith(WRITE_IN_PREFIX)]
    # Such a key holds the name without dots or spaces, but the candidate gets the name as it was typed.
    normalized_names = sorted({locked.get_candidate_name(write_in_key) for write_in_key in write_in_keys})
    typed_names = count.list_write_in_spellings(locked, vote) if normalized_names else {}

    payloads = {}
    for normalized_name in normalized_names:
        payloads[WRITE_IN_PREFIX + normalized_name] = _create_write_in_candidate(
            locked, typed_names[normalized_name], woman=normalized_name in women, is_barred=normalized_name in barred
        )
    return payloads


def _settle_write_ins(
    locked: ElectionTransaction,
    vote: Vote,
    *,
    joins: Sequence[tuple[str, str]],
    women: Collection[str],
    barred: Collection[str],
) -> tuple[Vote, list[dict[str, Any]]]:
    """Merge misspelt write-ins and make candidates of the rest; return the merged vote and the candidates' payloads.

    The comments follow a vote in which people wrote in both 王芳 and 王方, and `joins` merges 王方 into "+王芳".
    """
    # 1. Record the merges, so that the totals count 王方 for "+王芳".
    merges = _clean_write_in_spelling_merges(locked, vote, joins) if joins else {}
    merged_vote = replace(vote, write_in_merges=merges)

    # 2. Add each write-in that is left to `locked.candidates`. "+王芳" becomes candidate "7", say.
    payloads_by_old_key = _create_candidates_for_write_ins(locked, merged_vote, women=women, barred=barred)

    # 3. The key "+王芳" is no longer in use, so 王方 must now count for "7".
    new_keys = {old_key: payload["key"] for old_key, payload in payloads_by_old_key.items()}
    return _rename_merge_targets(merged_vote, new_keys), list(payloads_by_old_key.values())


def _rename_merge_targets(vote: Vote, new_keys: Mapping[str, str]) -> Vote:
    merges = {digest: new_keys.get(target, target) for digest, target in vote.write_in_merges.items()}
    return replace(vote, write_in_merges=merges)


def announce_vote_result(
    *,
    number: str,
    by: Viewer,
    now: datetime,
    on: date | None = None,
    women: Collection[str] = (),
    barred: Collection[str] = (),
    joins: Sequence[tuple[str, str]] = (),
    photos: Mapping[int, bytes] | None = None,
    key: str = "",
) -> None:
    """Publish the totals of the counting tables.

    `women` and `barred` list the write-in names known to be women or ineligible. `joins` pairs spellings
    with the key of the name for which they count. `photos` shows the signed tally sheets, by table.
    """
    with election_transaction(number, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        running_vote = voting.require_finished_count(locked.state)
        vote, write_in_payloads = _settle_write_ins(locked, running_vote, joins=joins, women=women, barred=barred)
        if vote.recommending:  # a stray recommendation for another post does not put anybody forward for it
            sums = count.compute_vote_totals(locked, vote)
            for write_in in write_in_payloads:
                write_in["posts"] = ballots.list_most_recommended_posts(sums, write_in["key"])

        pooled_totals = []
        for tables in voting.pool_small_counting_tables(vote):
            totals = TableGroupTotals(tables, count.compute_vote_totals(locked, vote, tables))
            pooled_totals.append(voting.serialize_table_group_totals(totals))

        payload: dict[str, Any] = {"piles": pooled_totals, "written": write_in_payloads, **build_day_fact(on, now)}
        if vote.write_in_merges:
            payload["joined"] = vote.write_in_merges
        if photo_digests := _store_tally_sheet_photos(locked, vote, photos or {}):
            payload["photos"] = photo_digests
        locked.apply_entry("result_announced", payload)
        if locked.state.rules.party and not vote.recommending and not vote.original_vote_number:
            log_members_assembly(locked, vote)

        # A `recommending` vote only helps to choose the candidates and elects nobody, so it leaves no seat unfilled.
        if locked.state.open_seats and not vote.recommending:
            next_ballot = ballots.build_next_ballot(locked.state)
            next_ballot_keys = {candidate_key for _post, candidate_key in next_ballot.lines}
            people = [locked.candidates[candidate_key].person for candidate_key in sorted(next_ballot_keys)]
            locked.notify_people(people, "名额未选满，您仍是下一次投票的候选人。")


def compute_last_day_in_office(day: date, years: int) -> date:
    """Return the last day of a term of office that begins on the given day.

    >>> compute_last_day_in_office(date(2026, 12, 25), 5), compute_last_day_in_office(date(2028, 2, 29), 5)
    (datetime.date(2031, 12, 24), datetime.date(2033, 2, 28))
    """
    # Counted from the first of the month, because 29 February may not exist in the last year.
    first_of_month = day.replace(year=day.year + years, day=1)
    anniversary = first_of_month + timedelta(days=day.day - 1)
    return anniversary - ONE_DAY


def _list_current_terms_of_office(locked: ElectionTransaction, first_day: date) -> list[Office]:
    offices = locked.row.group.offices.filter(Q(ends_on=None) | Q(ends_on__gte=first_day), starts_on__lte=first_day)
    return list(offices.select_related("group", "person").order_by("pk"))


def _end_previous_terms_of_office(locked: ElectionTransaction, first_day: date, now: datetime) -> None:
    """End the previous term's offices on the eve of the new term, since an office is still held on its last day."""
    group = locked.row.group
    for office in _list_current_terms_of_office(locked, first_day):
        last_day = max(first_day - ONE_DAY, office.starts_on + ONE_DAY)  # a term must end after the day it starts
        if office.ends_on is None or office.ends_on > last_day:
            end_office_term(office=office, on=last_day, by=SYSTEM, now=now)
            message = f"新一届成员已就任，您的{office.title}任期至{format_chinese_date(last_day)}结束。"
            locked.notify_people([office.person], message)

    if locked.state.rules.body == "committee":  # a branch keeps its members
        for membership in group.memberships.filter(ends_on=None).select_related("person"):
            last_day = max(first_day - ONE_DAY, membership.starts_on)
            end_group_membership(group=group, person=membership.person, on=last_day, by=SYSTEM, now=now)


def _record_winners_in_meeting_agenda(locked: ElectionTransaction, now: datetime) -> None:
    meeting = locked.row.meeting
    if meeting is None or meeting.state != Meeting.State.OPEN:
        return

    with translation.override("zh-hans"):
        text = "当选：" + "；".join(f"{post}{names}" for post, names in schedule.list_winners_by_office(locked)) + "。"

    for item in meeting.agenda.filter(about=locked.number, disposition=""):
        meetings.record_agenda_item_result(
            number=meeting.thread.number, order=item.order, text=text, by=locked.convenor, now=now
        )


def _publish_dated_pledges(
    locked: ElectionTransaction, candidate: Candidate, holder: str, by: Viewer, now: datetime
) -> None:
    """Publish each of a winner's pledges that has a deadline and is not a matter yet."""
    group_uuid = str(locked.row.group.uuid)
    for pledge in locked.pledges.get(candidate.pk, []):
        if pledge.due_on and not pledge.number:
            due = max(pledge.due_on, to_local_date(now))
            publish_event(
                PledgeMade(
                    election=locked.number,
                    pledge=str(pledge.uuid),
                    group=group_uuid,
                    holder=holder,
                    what=pledge.text,
                    due=due,
                    by=by.ref,
                    at=now,
                )
            )


def _appoint_winners(locked: ElectionTransaction, first_day: date, by: Viewer, now: datetime) -> None:
    """Start each winner's term of office on its first day, notify the winner and publish the dated pledges."""
    group = locked.row.group
    rules = locked.state.rules
    last_day = compute_last_day_in_office(first_day, rules.term_years)
    winner_keys_by_post = locked.state.seated
    name_counts = Counter(
        build_name_key(locked.candidates[key].name) for keys in winner_keys_by_post.values() for key in keys
    )

    for post, keys in winner_keys_by_post.items():
        title = rules_text.OFFICES[rules.body][post]
        for key in keys:
            candidate = locked.candidates[key]
            has_elected_namesake = name_counts[build_name_key(candidate.name)] > 1
            note = candidate.note if has_elected_namesake else ""
            # If a Party branch has a list of members, `appoint_to_office` refuses anybody who is not on it, so the
            # winner is added first. An empty list is left empty, or the winner would seem to be the only member.
            is_party_branch = rules.party
            if is_party_branch and candidate.person and group.memberships.exists():
                add_group_member(group=group, person=candidate.person, by=SYSTEM, now=now)

            office = appoint_to_office(
                group=group,
                title=title,
                person=candidate.person,
                holder_name=candidate.name,
                note=note,
                starts_on=first_day,
                ends_on=last_day,
                by=SYSTEM,
                now=now,
            )
            candidate.office = office
            candidate.save(update_fields=["office"])
            locked.notify_people([candidate.person], f"您已当选{title}，任期至{format_chinese_date(last_day)}。")
            _publish_dated_pledges(locked, candidate, f"{title}{office.holder_name}", by, now)


def install_elected_officers(
    *,
    number: str,
    where: str,
    by: Viewer,
    now: datetime,
    photo: bytes | None = None,
    vacant: bool = False,
    approved_by: str = "",
    on: date | None = None,
    key: str = "",
) -> None:
    """Post the result `on` a day, end the old offices, start the new ones then, and turn dated pledges into matters.

    `vacant` is the worker's confirmation that seats which are still open will be filled later.
    """
    with election_transaction(number, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        day = on or to_local_date(now)
        rules = locked.state.rules
        record_posted_notice(locked, "result", day, where, photo)

        # The terms that end now are written down, so that they can go on if the result is set aside.
        current_offices = _list_current_terms_of_office(locked, day)
        payload: dict[str, Any] = {"ended": {str(office.uuid): str(office.ends_on or "") for office in current_offices}}
        if rules.party:
            payload["approved_by"] = clean_required_line(
                approved_by,
                max_length=80,
                missing_message=_("党组织的选举结果须经上级党委批准，请填写批准单位和文号。"),
            )

        # The entry's own refusals, such as a missing result, come first. A refusal after it rolls the entry back.
        locked.apply_entry("offices_begun", {"vacant": vacant, **payload, **build_day_fact(day, now)})
        obstacles = list(list_obstacles_to_taking_office(locked, day))
        require(not obstacles, "".join(obstacles))

        _record_winners_in_meeting_agenda(locked, now)
        _end_previous_terms_of_office(locked, day, now)
        _appoint_winners(locked, day, by, now)

        locked.notify_people(
            [candidate.person for candidate in locked.candidates.values() if candidate.stands and not candidate.office],
            "您本次未当选，感谢参选。",
        )


def on_pledge_became_matter(event: PledgeTaken) -> None:
    """Store the number of the matter that an election pledge became."""
    Pledge.objects.filter(uuid=event.pledge).update(number=event.number)


def record_committee_handover(*, number: str, on: date, by: Viewer, now: datetime, key: str = "") -> None:
    """Record that the outgoing body handed its seals, files and accounts to the new one."""
    with election_transaction(number, by=by, now=now, key=key) as locked:
        if not locked.is_replay:
            locked.apply_entry("work_handed_over", {"on": on.isoformat()})
