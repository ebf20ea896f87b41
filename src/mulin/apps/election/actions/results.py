"""Announcing a vote's result, and the offices and matters that follow from it."""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Mapping, Sequence
from dataclasses import replace
from datetime import date, datetime, timedelta
from typing import Any

from django.db.models import Q
from django.utils import translation
from django.utils.translation import gettext as _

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
from mulin.core.meetings import actions as meetings
from mulin.core.meetings.actions.scheduling import clean_required_line
from mulin.core.meetings.models import Meeting
from mulin.core.places.normalization import build_name_key
from mulin.core.records.attachments import create_attachment
from mulin.core.records.models import Attachment
from mulin.core.refusals import require

ONE_DAY = timedelta(days=1)


def _create_write_in_candidate(held: ElectionTransaction, name: str, *, woman: bool, barred: bool) -> dict[str, Any]:
    """Create a candidate for a name written on ballots; a name shared with a candidate elects nobody.

    If exactly one voter or resident has the name, the candidate is linked to that person, who is then
    notified, is checked for age and household like any candidate, and gets any office won.
    """
    shared = any(build_name_key(one.name) == build_name_key(name) for one in held.candidates.values())
    person = None if shared else find_write_in_person(held, name)
    why = (
        "无法确认是哪一位"
        if shared
        else "没有被选举权"
        if barred or describe_ineligibility_for_office(person, held.state.day)
        else ""
    )
    row = held.row.candidates.create(
        order=len(held.candidates) + 1,
        person=person,
        name=name,
        note=why if shared else "",
        proposer=Candidate.Proposer.BALLOT,
        withdrawn=bool(why),
    )
    held.candidates[str(row.order)] = row
    fact = {"key": str(row.order), "woman": woman, "barred": why, "digest": compute_candidate_digest(row, [])}
    return fact | ({"kin": kin} if (kin := list_candidates_in_same_family(held, row, ())) else {})


def _clean_write_in_spelling_merges(
    held: ElectionTransaction, vote: Vote, joins: Sequence[tuple[str, str]]
) -> dict[str, str]:
    """Check that each write-in spelling merges into one like-sounding name that is not itself merged away."""
    joined = dict(joins)
    key_of = held.build_write_in_resolver(vote)
    alike = {
        (one.name, one.target) for one in suggest_write_in_spelling_merges(held, count.compute_vote_totals(held, vote))
    }
    require(alike.issuperset(joins), _("只能合并读音相近的另选人姓名。"))
    apart = len(joined) == len(joins) and not {*map(key_of, joined)} & {*joined.values()}
    require(apart, _("一种写法只能计给一人；已合并给他人的写法，不能再作为合并对象。"))
    return {compute_write_in_spelling_digest(name): target for name, target in joined.items()}


def _store_tally_sheet_photos(held: ElectionTransaction, vote: Vote, photos: Mapping[int, bytes]) -> dict[str, str]:
    """Store the tally sheets' photos; a very small table's is for staff only, as it nearly reveals single ballots."""
    kept = {}
    alone = {tables[0] for tables in voting.pool_small_counting_tables(vote) if len(tables) == 1}
    for table in sorted(vote.on_paper & photos.keys()):
        audience = Attachment.PUBLIC if table in alone else Attachment.STAFF
        kept[str(table)] = create_attachment(
            held.row.thread, photos[table], role="sheet", audience=audience, now=held.writer.now
        ).sha256
    return kept


def announce_vote_result(
    *,
    number: str,
    by: Viewer,
    now: datetime,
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
    with election_transaction(number, by=by, now=now, key=key) as held:
        if held.is_replay:
            return
        vote = voting.get_running_vote(held.state, "counting")
        require(
            not voting.describe_obstacle_to_announcing_result(vote), voting.describe_obstacle_to_announcing_result(vote)
        )
        vote = replace(vote, joined=_clean_write_in_spelling_merges(held, vote, joins) if joins else {})
        names = sorted(
            {
                held.get_candidate_name(one.name)
                for one in count.compute_vote_totals(held, vote).lines
                if one.name.startswith(WRITE_IN_PREFIX)
            }
        )
        typed = count.list_write_in_spellings(held, vote) if names else {}
        written = [
            _create_write_in_candidate(held, typed[name], woman=name in women, barred=name in barred) for name in names
        ]
        keys = {WRITE_IN_PREFIX + name: one["key"] for name, one in zip(names, written, strict=True)}
        vote = replace(vote, joined={digest: keys.get(target, target) for digest, target in vote.joined.items()})
        piles = [
            voting.serialize_table_group_totals(TableGroupTotals(tables, count.compute_vote_totals(held, vote, tables)))
            for tables in voting.pool_small_counting_tables(vote)
        ]
        more = {"joined": vote.joined, "photos": _store_tally_sheet_photos(held, vote, photos or {})}
        held.apply_entry(
            "result_announced", {"piles": piles, "written": written, **{name: one for name, one in more.items() if one}}
        )
        if held.state.open_seats and not vote.recommending:
            again = {key for _post, key in ballots.build_next_ballot(held.state).lines}
            held.notify_people(
                [held.candidates[key].person for key in sorted(again)], "名额未选满，您仍是下一次投票的候选人。"
            )


def compute_last_day_in_office(day: date, years: int) -> date:
    """Return the last day of a term of office that begins on the given day.

    >>> compute_last_day_in_office(date(2026, 12, 25), 5), compute_last_day_in_office(date(2028, 2, 29), 5)
    (datetime.date(2031, 12, 24), datetime.date(2033, 2, 28))
    """
    return day.replace(year=day.year + years, day=1) + timedelta(days=day.day - 2)


def _list_current_terms_of_office(held: ElectionTransaction, today: date) -> list[Office]:
    rows = held.row.group.offices.filter(Q(ends_on=None) | Q(ends_on__gte=today), starts_on__lte=today)
    return list(rows.select_related("group", "person").order_by("pk"))


def _end_previous_terms_of_office(held: ElectionTransaction, today: date, now: datetime) -> None:
    """End the previous term's offices as of yesterday, since an office is still held on its last day."""
    group = held.row.group
    for office in _list_current_terms_of_office(held, today):
        last = max(today - ONE_DAY, office.starts_on + ONE_DAY)
        if office.ends_on is None or office.ends_on > last:
            end_office_term(office=office, on=last, by=SYSTEM, now=now)
            held.notify_people([office.person], f"新一届已任职，您的{office.title}任期至 {last} 结束。")
    if held.state.rules.body == "committee":  # a branch keeps its members
        for one in group.memberships.filter(ends_on=None).select_related("person"):
            end_group_membership(
                group=group, person=one.person, on=max(today - ONE_DAY, one.starts_on), by=SYSTEM, now=now
            )


def _record_winners_in_meeting_agenda(held: ElectionTransaction, now: datetime) -> None:
    meeting = held.row.meeting
    if meeting is None or meeting.state != Meeting.State.OPEN:
        return
    with translation.override("zh-hans"):
        text = "当选：" + "；".join(f"{post}{names}" for post, names in schedule.list_winners_by_office(held)) + "。"
    for item in meeting.agenda.filter(about=held.number, disposition=""):
        meetings.record_agenda_item_result(
            number=meeting.thread.number, order=item.order, text=text, by=held.convenor, now=now
        )


def install_elected_officers(
    *,
    number: str,
    where: str,
    by: Viewer,
    now: datetime,
    photo: bytes | None = None,
    vacant: bool = False,
    approved_by: str = "",
    key: str = "",
) -> None:
    """Post the result, end the old offices, start the new ones today and turn dated pledges into matters."""
    with election_transaction(number, by=by, now=now, key=key) as held:
        if held.is_replay:
            return
        today = to_local_date(now)
        group = held.row.group
        rules = held.state.rules
        record_posted_notice(held, "result", today, where, photo)
        # The terms that end now are written down, so that they can go on if the result is set aside.
        fact: dict[str, Any] = {
            "ended": {str(one.uuid): str(one.ends_on or "") for one in _list_current_terms_of_office(held, today)}
        }
        if rules.party:
            fact["approved_by"] = clean_required_line(
                approved_by, 80, _("党组织的选举结果须经上级党委批准，请填写批准单位和文号。")
            )
        held.apply_entry("offices_begun", {"vacant": vacant, **fact})
        against = list(list_obstacles_to_taking_office(held, today))
        require(not against, "".join(against))
        _record_winners_in_meeting_agenda(held, now)
        _end_previous_terms_of_office(held, today, now)
        term: dict[str, Any] = {"starts_on": today, "ends_on": compute_last_day_in_office(today, rules.term_years)}
        names = Counter(
            build_name_key(held.candidates[one].name) for keys in held.state.seated.values() for one in keys
        )
        for post, keys in held.state.seated.items():
            title = rules_text.OFFICES[rules.body][post]
            for row in (held.candidates[one] for one in keys):
                note = row.note if names[build_name_key(row.name)] > 1 else ""
                if rules.party and row.person and group.memberships.exists():  # the register has shown her a member
                    add_group_member(group=group, person=row.person, by=SYSTEM, now=now)
                row.office = office = appoint_to_office(
                    group=group,
                    title=title,
                    person=row.person,
                    holder_name=row.name,
                    note=note,
                    by=SYSTEM,
                    now=now,
                    **term,
                )
                row.save(update_fields=["office"])
                held.notify_people([row.person], f"您已当选{title}，任期至 {term['ends_on']}。")
                for one in held.pledges.get(row.pk, []):
                    if one.due_on and not one.number:
                        holder = f"{title}{office.holder_name}"
                        due = max(one.due_on, today)
                        publish_event(
                            PledgeMade(number, str(one.uuid), str(group.uuid), holder, one.text, due, by.ref, now)
                        )
        held.notify_people(
            [one.person for one in held.candidates.values() if one.stands and not one.office],
            "您本次未当选，感谢参选。",
        )


def on_pledge_became_matter(event: PledgeTaken) -> None:
    """Store the number of the matter that an election pledge became."""
    Pledge.objects.filter(uuid=event.pledge).update(number=event.number)


def record_committee_handover(*, number: str, on: date, by: Viewer, now: datetime, key: str = "") -> None:
    """Record that the outgoing body handed its seals, files and accounts to the new one."""
    with election_transaction(number, by=by, now=now, key=key) as held:
        if not held.is_replay:
            held.apply_entry("work_handed_over", {"on": on.isoformat()})
