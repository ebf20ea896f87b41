"""The result of a vote, and the offices and matters that follow from it."""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection
from datetime import date, datetime, timedelta
from typing import Any

from django.db.models import Q
from django.utils import translation

from mulin.apps.election.actions.holding import Held, holding
from mulin.apps.election.actions.opening import put_up
from mulin.apps.election.models import Candidate, Pledge, Sheet
from mulin.apps.election.queries import count, plan
from mulin.apps.election.queries.file import UNKNOWN, candidate_digest
from mulin.apps.election.rules import ballots, marks, voting, wording
from mulin.apps.election.rules.state import Pile, Vote
from mulin.core.events import PledgeMade, PledgeTaken, publish
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.groups.actions import appoint, end_office, leave
from mulin.core.meetings import actions as meetings
from mulin.core.meetings.models import Meeting
from mulin.core.places.normal import name_key
from mulin.core.records.days import local_day
from mulin.core.refusals import need

A_DAY = timedelta(days=1)


def _spellings(held: Held, vote: Vote) -> dict[str, str]:
    """The names written in as they were typed, by the key they are counted under, which has no dots or blanks."""
    sheets = Sheet.objects.filter(table__election=held.row, table__vote=vote.number, agreed__contains="\n")
    typed = sheets.order_by("pk").values_list("agreed", flat=True)
    return {name_key(name): name for text in typed for _post, name in marks.read(text).written}


def _write_in(held: Held, name: str, *, woman: bool, barred: bool) -> dict[str, Any]:
    """Make a candidate of a name on the ballots. One that two candidates bear elects neither.

    If just one voter has the name, it is she: so she is told, her household stands aside, and an office is hers.
    """
    shared = any(name_key(one.name) == name_key(name) for one in held.candidates.values())
    bearers = held.row.voters.filter(Q(person__name_key=name_key(name)) | Q(name=name)).select_related("person")[:2]
    why = "分不清是哪一位" if shared else "没有被选举权" if barred else ""
    row = held.row.candidates.create(
        order=len(held.candidates) + 1,
        person=bearers[0].person if len(bearers) == 1 and not shared else None,
        name=name,
        note=why if shared else "",
        proposer=Candidate.Proposer.BALLOT,
        withdrawn=bool(why),
    )
    held.candidates[str(row.order)] = row
    return {"key": str(row.order), "woman": woman, "barred": why, "digest": candidate_digest(row, [])}


def announce(
    *, number: str, by: Viewer, now: datetime, women: Collection[str] = (), barred: Collection[str] = (), key: str = ""
) -> None:
    """Publish the sums of the tables. `women` and `barred` say what is known of names that were written in."""
    with holding(number, by, now, key) as held:
        if held.again:
            return
        vote = voting.current(held.state, "counting")
        need(not voting.against_result(vote), voting.against_result(vote))
        names = sorted({held.name(one.name) for one in count.sums(held, vote).lines if one.name.startswith(UNKNOWN)})
        typed = _spellings(held, vote) if names else {}
        written = [_write_in(held, typed[name], woman=name in women, barred=name in barred) for name in names]
        piles = [voting.pile_facts(Pile(tables, count.sums(held, vote, tables))) for tables in voting.pooled(vote)]
        held.move("result_announced", piles=piles, written=written)
        if held.state.open_seats and not vote.recommending:
            again = {key for _post, key in ballots.next_ballot(held.state).lines}
            held.tell([held.candidates[key].person for key in sorted(again)], "名额没有选满，下一次投票您还是候选人。")


def term_ends(day: date, years: int) -> date:
    """The last day of a term that begins on a day.

    >>> term_ends(date(2026, 12, 25), 5), term_ends(date(2028, 2, 29), 5)
    (datetime.date(2031, 12, 24), datetime.date(2033, 2, 28))
    """
    return day.replace(year=day.year + years, day=1) + timedelta(days=day.day - 2)


def _end_old(held: Held, today: date, now: datetime) -> None:
    """The old offices end with yesterday, the last day of an office being one on which it is held."""
    group, current = held.row.group, Q(ends_on=None) | Q(ends_on__gte=today)
    for office in group.offices.filter(current, starts_on__lte=today).select_related("group", "person"):
        last = max(today - A_DAY, office.starts_on + A_DAY)
        if office.ends_on is None or office.ends_on > last:
            end_office(office=office, on=last, by=SYSTEM, now=now)
            held.tell([office.person], f"新一届上任了，您上一届的{office.title}任期到 {last} 为止。")
    if held.state.rules.body == "committee":  # a branch keeps its members
        for one in group.memberships.filter(ends_on=None).select_related("person"):
            leave(group=group, person=one.person, on=max(today - A_DAY, one.starts_on), by=SYSTEM, now=now)


def _tell_meeting(held: Held, by: Viewer, now: datetime) -> None:
    meeting = held.row.meeting
    if meeting is None or meeting.state != Meeting.State.OPEN:
        return
    with translation.override("zh-hans"):
        text = "当选：" + "；".join(f"{post}{names}" for post, names in plan.elected(held)) + "。"
    for item in meeting.agenda.filter(about=held.number, disposition=""):
        meetings.dispose(number=meeting.thread.number, order=item.order, text=text, by=by, now=now)


def begin_offices(
    *,
    number: str,
    where: str,
    by: Viewer,
    now: datetime,
    photo: bytes | None = None,
    vacant: bool = False,
    key: str = "",
) -> None:
    """The result hangs: the old offices end, the new begin today, and each promise with a day becomes a matter."""
    with holding(number, by, now, key) as held:
        if held.again:
            return
        today, group, rules = local_day(now), held.row.group, held.state.rules
        put_up(held, "result", today, where, photo)
        held.move("offices_begun", vacant=vacant)
        _tell_meeting(held, by, now)
        _end_old(held, today, now)
        term: dict[str, Any] = {"starts_on": today, "ends_on": term_ends(today, rules.term_years)}
        names = Counter(name_key(held.candidates[one].name) for keys in held.state.seated.values() for one in keys)
        for post, keys in held.state.seated.items():
            title = wording.OFFICES[rules.body][post]
            for row in (held.candidates[one] for one in keys):
                note = row.note if names[name_key(row.name)] > 1 else ""
                row.office = office = appoint(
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
                held.tell([row.person], f"您当选{title}，任期到 {term['ends_on']}。")
                for one in held.pledges.get(row.pk, []):
                    if one.due_on:
                        holder, due = f"{title}{office.holder_name}", max(one.due_on, today)
                        publish(PledgeMade(number, str(one.uuid), str(group.uuid), holder, one.text, due, by.ref, now))
        held.tell([one.person for one in held.candidates.values() if one.stands and not one.office], "这次您没有当选。")


def on_pledge_taken(event: PledgeTaken) -> None:
    """Remember under which number a promise goes on."""
    Pledge.objects.filter(uuid=event.pledge).update(number=event.number)


def hand_over(*, number: str, on: date, by: Viewer, now: datetime, key: str = "") -> None:
    """The old body has handed seals, files and accounts to the new."""
    with holding(number, by, now, key) as held:
        if not held.again:
            held.move("work_handed_over", on=on.isoformat())
