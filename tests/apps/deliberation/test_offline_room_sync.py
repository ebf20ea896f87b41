"""Two devices record one meeting, each offline for a while: nothing is lost and nothing is duplicated."""

from __future__ import annotations

import threading
from contextlib import suppress
from datetime import timedelta
from uuid import uuid4

import pytest
from django.db import OperationalError, connections
from django.utils import timezone

from mulin.apps.deliberation.models import Remark, Speech
from mulin.apps.voice.models import Voice
from mulin.core.meetings.models import Attendance
from mulin.core.records import checks
from tests.apps.deliberation.meeting_setup import NAMES, Evening, begin
from tests.browsers import signed_in


@pytest.mark.django_db
def test_whoever_both_signed_in_sits_there_once_and_every_note_finds_her():
    evening = begin()
    other_device = signed_in("gh-worker", "secretary", evening.town.gh)

    def minute(n: int) -> str:
        return (evening.began + timedelta(minutes=n)).isoformat()

    evening.sends("open", at=minute(0))
    seat_id = uuid4()
    first_response = evening.sends("come", act=seat_id, who="陆春梅", at=minute(1))
    second_response = evening.sends("come", client=other_device, who="陆春梅", at=minute(2))
    assert first_response["seat"] == second_response["seat"] == str(seat_id), (
        "the second device goes on with the seat she has"
    )
    assert "已签到" in second_response["said"]

    remark_act = uuid4()
    for _time in range(2):  # the answer was lost
        evening.sends(
            "say", client=other_device, act=remark_act, seat=seat_id, item=1, words="灯坏了", how="remark", at=minute(9)
        )
    assert Attendance.objects.count() == Remark.objects.count() == Voice.objects.count() == 1
    assert Voice.objects.get().heard_at == evening.began + timedelta(minutes=9)

    early_response = evening.sends(
        "say", seat=seat_id, item=1, words="还没来", usual="speech", at=evening.began.isoformat()
    )
    assert "不在会场" in early_response["error"]

    future_time = (timezone.now() + timedelta(hours=1)).isoformat()
    assert evening.sends("say", seat=seat_id, item=1, words="钟快了", usual="speech", at=future_time)["said"]

    responses = [
        evening.sends("come", client=device, who="过路的周老师", pick="name")
        for device in (evening.keeper, other_device)
    ]
    assert responses[0]["seat"] == responses[1]["seat"], "who is no more than a name sits there once too"


@pytest.mark.django_db(transaction=True)
def test_two_devices_send_all_they_hold_at_the_same_moment():
    evening = begin()
    clients = [evening.keeper, signed_in("gh-worker", "secretary", evening.town.gh)]
    evening.sends("open")
    start = threading.Barrier(4)
    acts = [[uuid4() for _ in range(12)] for _ in clients]

    def device(which: int) -> None:
        """Six people, then six notes of one of them; each device sends from two tabs at once."""
        start.wait()
        seats = [told(evening, which, "come", acts[which][n], who=name)["seat"] for n, name in enumerate(NAMES)]
        for n, act in enumerate(acts[which][6:]):
            told(evening, which, "say", act, item=1, seat=seats[n], words=f"{which} 说 {n}", how="remark")
        connections.close_all()

    def told(evening: Evening, which: int, what: str, act: object, **sent: object) -> dict[str, str]:
        while True:
            with suppress(OperationalError):
                answer = evening.sends(what, client=clients[which], act=act, **sent)
                assert "error" not in answer, answer
                return answer

    devices = [threading.Thread(target=device, args=(n % 2,)) for n in range(4)]
    for one in devices:
        one.start()
    for one in devices:
        one.join()
    assert sorted(Attendance.objects.values_list("name", flat=True)) == sorted(NAMES)
    assert Remark.objects.count() == Voice.objects.count() == 12
    assert {row.text.text for row in Remark.objects.select_related("text")} == {
        f"{w} 说 {n}" for w in (0, 1) for n in range(6)
    }
    assert not Speech.objects.exists()
    assert list(checks.run_integrity_checks()) == []
