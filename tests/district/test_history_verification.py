"""The district as a witness of its streets' histories."""

from __future__ import annotations

import pytest
from django.db import DatabaseError, transaction
from django.utils import timezone

from mulin.core.gate import SYSTEM
from mulin.core.records import checks
from mulin.district import actions, polling
from mulin.district.fetching import PollRequest, fetch_street_poll_data
from mulin.district.models import Alarm, Street, WitnessedCode
from mulin.operations.upkeep.alerts import list_grave_problems
from tests.district.mock_streets import TOKEN, hash_text, poll_all_streets

ALERT = "有街道的历史记录与区级留存的不一致。"
FAULTY = {"at": "2026-01-03T03:00:00+08:00", "findings": 2}


def test_growing_history_raises_no_alarm(start):
    street = start("甲街道")
    street.add()
    street.days["2026-01-03"] = "CCCC-CCCC-CCCC"
    street.entries.append(hash_text("new"))
    poll_all_streets()

    assert (Alarm.objects.count(), WitnessedCode.objects.count(), Street.objects.get().head_seq) == (0, 3, 6)


@pytest.mark.parametrize(
    ("change", "kind", "days"),
    [
        (lambda street: street.days.update({"2026-01-01": "ZZZZ-ZZZZ-ZZZZ"}), "changed", 1),
        (lambda street: street.days.update({"2025-12-31": "ZZZZ-ZZZZ-ZZZZ"}), "changed", 1),
        (lambda street: street.days.clear(), "shortened", 2),
        (lambda street: street.entries.pop(), "shortened", 0),
        (lambda street: street.entries.insert(3, hash_text("put in")), "changed", 0),
        (lambda street: street.entries.reverse(), "replaced", 0),
        (lambda street: street.status.update(verification=FAULTY), "unverified", 0),
    ],
)
def test_a_change_raises_one_alarm(start, change, kind, days):
    street = start("甲街道")
    street.add()
    change(street)
    poll_all_streets()
    poll_all_streets()

    assert list(Alarm.objects.values_list("kind", "days")) == [(kind, days)]


def test_an_alarm_is_told_acknowledged_and_kept_with_the_first_code(start, office):
    street = start("甲街道")
    stored_street = street.add()
    street.days["2026-01-02"] = "ZZZZ-ZZZZ-ZZZZ"
    poll_all_streets()
    url = Alarm.objects.get().url
    pages = ("/desk/", "/desk/district/")

    assert [url in office.get(page).text for page in pages] == [True, True]
    assert ALERT in list_grave_problems(timezone.now())

    assert office.post(url, {"do": "acknowledge", "reason": " "}).status_code == 422
    assert office.post(url, {"do": "acknowledge", "reason": "从备份恢复过"}).status_code == 302
    assert office.post(url, {"do": "acknowledge", "reason": "别的说法"}).status_code == 422

    assert [url in office.get(page).text for page in pages] == [False, False]
    assert ALERT not in list_grave_problems(timezone.now())
    for page in (url, stored_street.url):
        assert all(text in office.get(page).text for text in ("从备份恢复过", "BBBB-BBBB-BBBB", "ZZZZ-ZZZZ-ZZZZ"))

    with pytest.raises(DatabaseError), transaction.atomic():
        WitnessedCode.objects.update(code="")

    street.days["2026-01-02"] = "BBBB-BBBB-BBBB"
    poll_all_streets()
    assert Alarm.objects.count() == 2
    assert list(checks.run_integrity_checks()) == []


def test_an_overtaken_answer_is_dropped(start):
    street = start("甲街道")
    stored_street = street.add()
    stale_answer = fetch_street_poll_data(
        PollRequest(street.address, TOKEN, ["2026-01", "2026-02"], stored_street.head_seq)
    )
    street.entries.append(hash_text("new"))
    poll_all_streets()
    polling.store_poll_result(stored_street, stale_answer, timezone.now())

    assert (Alarm.objects.count(), Street.objects.get().head_seq) == (0, 6)


@pytest.mark.parametrize("removed", [False, True])
def test_a_street_that_is_added_again_with_another_register_raises_an_alarm(start, office, removed):
    street = start("甲街道")
    stored_street = street.add()
    if removed:
        actions.disconnect_street_server(street=stored_street, by=SYSTEM, now=timezone.now())

    street.entries.reverse()

    assert street.add() == stored_street

    alarm = Alarm.objects.get()
    assert (alarm.street, alarm.kind, stored_street.codes.count()) == (stored_street, "replaced", 2)
    assert "是否重新安装过" in office.get(alarm.url).text
