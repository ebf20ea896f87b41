"""Who may write up an event, keep its files and take it back.

`who_may` gives each action the permission that it requires. `s.do` makes the assertions: it calls the action as other
viewers, who must be refused unless they hold that permission, and then for real as `by`. Its `allowed` is not passed
to the action, but replaces the table's permission for that one call.

`UNCHECKED` lists the actions that check nobody, with the reason. `tests.actions.test_every_action_has_a_line` reads
it, to see that no action is left out.
"""

from __future__ import annotations

from datetime import timedelta

from mulin.core.worklog import actions, archive
from mulin.core.worklog.sources import EventFacts
from tests.actions.scenarios import Scene, who_may

UNCHECKED = {archive.request_archive: "its job reads the events through the gate again, as whoever asked"}


def build_facts(s: Scene, category: str) -> EventFacts:
    starts_at = s.now - timedelta(days=1)
    return EventFacts(category=category, title="讲座", starts_at=starts_at, room="", place=s.world.gh, group=None)


@who_may(
    {
        actions.write_up_event: "activity.run",
        actions.update_event_files: "activity.run",
        actions.delete_recorded_event: "activity.run",
        actions.restore_deleted_event: "activity.run",
    }
)
def test_who_may_write_up_and_delete_events(s: Scene) -> None:
    content = actions.WriteupInput()
    for category in ("activity", "talk"):
        event_key = s.do(actions.write_up_event, facts=build_facts(s, category), content=content, by=s.worker)
        s.do(actions.update_event_files, event_key=event_key, needs_sheet=False, by=s.worker)
        s.do(actions.delete_recorded_event, event_key=event_key, by=s.worker)
        s.do(actions.restore_deleted_event, number=event_key.partition("/")[0], by=s.worker)

    party_day = build_facts(s, "party_day")
    allowed = "activity.run and meeting.call"
    s.do(actions.write_up_event, facts=party_day, content=content, allowed=allowed, by=s.secretary)
