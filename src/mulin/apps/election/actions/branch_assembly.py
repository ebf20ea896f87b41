"""The entry in the work log by which a branch's election counts as a members' assembly (党员大会)."""

from __future__ import annotations

from mulin.apps.election.actions.election_transaction import ElectionTransaction
from mulin.apps.election.rules.state import Vote
from mulin.core.worklog.actions import NoteInput, WriteupInput, write_up_event
from mulin.core.worklog.models import Category, PartyForm
from mulin.core.worklog.queries import PERMISSION, list_events
from mulin.core.worklog.sources import EventFacts, EventQuery


def log_members_assembly(locked: ElectionTransaction, vote: Vote) -> None:
    """Write up the meeting at which a branch voted, unless its assembly of that day is logged or called already."""
    election = locked.row
    day = locked.state.day
    now = locked.writer.now
    # The election committee keeps no work log, so it is lent the permissions for this one record.
    recorder = locked.writer.by.with_grant(PERMISSION, election.place.path)
    recorder = recorder.with_grant("meeting.call", election.place.path)

    events = list_events(
        EventQuery(viewer=recorder, first_day=day, last_day=day, group=election.group, unfinished=True)
    )
    if any(PartyForm.ASSEMBLY in event.counts_as for event in events):
        return

    facts = EventFacts(
        category=Category.PARTY_MEETING,
        title="换届选举党员大会",
        starts_at=min(election.starts_at, now),
        room=election.room,
        place=election.place,
        group=election.group,
        headcount=vote.present,
    )
    note = NoteInput(
        f"换届选举（{locked.number}）：有选举权的党员{vote.entitled}人，"
        f"发出选票{vote.papers.issued}张，收回{vote.papers.returned}张。"
    )
    content = WriteupInput(counts_as=[PartyForm.ASSEMBLY], notes=[note])
    write_up_event(facts=facts, content=content, by=recorder, now=now)
