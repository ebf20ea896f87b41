"""An election whose room is closed. A `Poll` is an election that is always opened in the room called 议事厅."""

from __future__ import annotations

from datetime import timedelta

import pytest

from mulin.apps.election.actions import candidates, scheduling
from mulin.apps.nearby.actions.facilities import close_facility
from mulin.core.gate import SYSTEM
from mulin.core.notifications import arrangement_checks
from mulin.core.records import tasks as records_tasks
from mulin.core.refusals import Refusal
from tests.apps.culture.activity_setup import get_or_create_room
from tests.apps.election.election_setup import Poll
from tests.browsers import signed_in
from tests.pending_notifications import deliver_all_notifications, deliver_pending_notifications, read_call_list
from tests.world import build_world


def test_closing_the_room_names_the_election_warns_its_candidates_and_asks_for_another(db: None) -> None:
    world = build_world()
    hall = get_or_create_room("议事厅", seats=None)
    poll = Poll(world.committee, "residents", days=30).nominate(world.li)
    deliver_pending_notifications(world.li, poll.now)

    def list_setback_tasks() -> list[str]:
        arrangement_checks.check_arrangements(now=poll.now)
        return [task.text for task in records_tasks.list_open_tasks(world.clerk, now=poll.now, only="election.setback")]

    assert list_setback_tasks() == []

    secretary = signed_in("gh-colleague", "secretary", world.gh)
    close_url = f"/desk/nearby/facilities/{hall.uuid}/close/"
    assert "桂花新村居委会换届选举" in secretary.get(close_url).text

    response = secretary.post(close_url)
    assert response.status_code == 302
    assert list_setback_tasks() == ["桂花新村居委会换届选举 · 场地已停用"]

    delivered_texts = deliver_pending_notifications(world.li, poll.now)
    assert delivered_texts == ["桂花新村居委会换届选举：议事厅已停用，请暂勿前往，新地点确定后另行通知。"]

    new_start = poll.now + timedelta(days=37)
    with pytest.raises(Refusal, match="议事厅当天不可用"):
        scheduling.reschedule_election(starts_at=new_start, room="议事厅", **poll.how)

    scheduling.reschedule_election(starts_at=new_start, room="食堂", **poll.how)
    assert list_setback_tasks() == []

    [text] = deliver_pending_notifications(world.li, poll.now)
    assert text.endswith("食堂投票。")


def test_unregistered_candidates_of_one_name_each_hear_of_a_change(db: None) -> None:
    world = build_world()
    hall = get_or_create_room("议事厅", seats=None)
    poll = Poll(world.committee, "residents", days=30)
    for note in ("", "1970 年生"):
        candidates.nominate_candidate(who="马兰", posts=["member"], woman=True, proposer="party", note=note, **poll.how)

    def assert_both_are_to_be_called_and_deliver(ending: str) -> None:
        calls = read_call_list(world.worker, poll.now)
        assert [name for name, _words in calls] == ["马兰", "马兰（1970 年生）"]
        assert all(words.endswith(ending) for _name, words in calls)
        assert len(records_tasks.list_open_tasks(world.worker, now=poll.now, only="notifications.unreachable")) == 2

        deliver_all_notifications(poll.now)

    close_facility(facility=hall, by=SYSTEM, now=poll.now)
    arrangement_checks.check_arrangements(now=poll.now)
    assert_both_are_to_be_called_and_deliver(ending="确定后另行通知。")

    scheduling.reschedule_election(starts_at=poll.now + timedelta(days=37), room="社区大食堂", **poll.how)
    assert_both_are_to_be_called_and_deliver(ending="社区大食堂投票。")
