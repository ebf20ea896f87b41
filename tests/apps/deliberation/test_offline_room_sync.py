"""Two devices record one meeting, each offline for a while: nothing is lost and nothing is duplicated.

`post_act` sends one act, such as "come" (sign in) or "say", as the room's page does. `act` is the uuid that the device
gives it, by which a repetition is recognised. That of a sign-in also becomes the id of the new seat.

With "say", `how` is the kind of contribution that the recorder chose, and `usual` the kind to use if none was chosen.
A "remark" raises a problem, so it is also registered as a resident's report, a `Voice`.
"""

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
from tests.apps.deliberation.meeting_setup import NAMES, create_evening
from tests.browsers import signed_in


@pytest.mark.django_db
def test_person_signed_in_on_both_devices_has_one_seat_and_keeps_all_notes():
    evening = create_evening()
    other_device = signed_in("gh-worker", "secretary", evening.town.gh)

    def minute(minutes: int) -> str:
        return (evening.began + timedelta(minutes=minutes)).isoformat()

    # She is signed in on both devices.
    evening.post_act("open", at=minute(0))
    seat_id = uuid4()
    first_response = evening.post_act("come", act=seat_id, who="陆春梅", at=minute(1))
    second_response = evening.post_act("come", client=other_device, who="陆春梅", at=minute(2))
    assert first_response["seat"] == second_response["seat"] == str(seat_id), (
        "the second device goes on with the seat she has"
    )
    assert "已签到" in second_response["said"]

    # A remark is sent twice, because the answer to the first was lost.
    remark_act = uuid4()
    for _time in range(2):
        evening.post_act(
            "say", client=other_device, act=remark_act, seat=seat_id, item=1, words="灯坏了", how="remark", at=minute(9)
        )
    assert Attendance.objects.count() == Remark.objects.count() == Voice.objects.count() == 1
    assert Voice.objects.get().heard_at == evening.began + timedelta(minutes=9)

    # A speech from before she came is refused; one from a device whose clock is fast is not.
    early_response = evening.post_act("say", seat=seat_id, item=1, words="还没来", usual="speech", at=minute(0))
    assert "不在会场" in early_response["error"]

    future_time = (timezone.now() + timedelta(hours=1)).isoformat()
    future_response = evening.post_act("say", seat=seat_id, item=1, words="钟快了", usual="speech", at=future_time)
    assert future_response["said"]

    # A guest has one seat too. `pick="name"` signs somebody in by the typed name, without looking for a resident.
    first_guest_response = evening.post_act("come", client=evening.keeper, who="过路的周老师", pick="name")
    second_guest_response = evening.post_act("come", client=other_device, who="过路的周老师", pick="name")
    assert first_guest_response["seat"] == second_guest_response["seat"]


@pytest.mark.both_databases
@pytest.mark.django_db(transaction=True)
def test_two_devices_send_all_they_hold_at_the_same_moment():
    evening = create_evening()
    clients = [evening.keeper, signed_in("gh-worker", "secretary", evening.town.gh)]
    evening.post_act("open")
    barrier = threading.Barrier(4)
    # The ids of each device's acts, which both of its tabs send.
    arrival_ids = [[uuid4() for _ in NAMES] for _ in clients]
    remark_ids = [[uuid4() for _ in NAMES] for _ in clients]

    def send_with_retry(device: int, action: str, act: object, **form_values: object) -> dict[str, str]:
        while True:
            with suppress(OperationalError):
                response = evening.post_act(action, client=clients[device], act=act, **form_values)
                assert "error" not in response, response
                return response

    def send_all_acts(device: int) -> None:
        """Sign in six people, then record a remark for each."""
        barrier.wait()
        seats = []
        for act, name in zip(arrival_ids[device], NAMES, strict=True):
            response = send_with_retry(device, "come", act, who=name)
            seats.append(response["seat"])
        for index, act in enumerate(remark_ids[device]):
            send_with_retry(device, "say", act, item=1, seat=seats[index], words=f"{device} 说 {index}", how="remark")
        connections.close_all()

    # Each of the two devices sends from two tabs at once.
    threads = [threading.Thread(target=send_all_acts, args=(device,)) for device in (0, 1, 0, 1)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()

    assert sorted(Attendance.objects.values_list("name", flat=True)) == sorted(NAMES)
    assert Remark.objects.count() == Voice.objects.count() == 12
    expected_texts = {f"{device} 说 {index}" for device in (0, 1) for index in range(6)}
    assert {remark.text.text for remark in Remark.objects.select_related("text")} == expected_texts
    assert not Speech.objects.exists()
    assert list(checks.run_integrity_checks()) == []
