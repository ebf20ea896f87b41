"""The district as a witness of its streets' histories.

A street's register is a chain of hashed entries, and each finished day has a check code. The district stores each code
that it sees as a `WitnessedCode`, and the number of the last entry as `Street.head_seq`. An `Alarm` is raised if a
later poll contradicts them; its `days` is the number of days whose code changed, vanished or was put in afterwards.

`start(name)` starts a mock of a street's server, and its `add()` connects it to the district and polls it once. The
mock begins with five hashes in `entries`, the first of which identifies its register, and with two `days`:
"AAAA-AAAA-AAAA" for 2026-01-01 and "BBBB-BBBB-BBBB" for 2026-01-02.
"""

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

    assert Alarm.objects.count() == 0
    assert WitnessedCode.objects.count() == 3  # two days and the new one
    assert Street.objects.get().head_seq == 6  # five entries and the new one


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
    ids=[
        "day_code_changed",
        "earlier_day_added",
        "days_removed",
        "last_entry_removed",
        "entry_inserted",
        "all_entries_differ",
        "own_verification_failed",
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

    for page in pages:
        assert url in office.get(page).text
    assert ALERT in list_grave_problems(timezone.now())

    # It is acknowledged with a reason, and only once.
    for reason, status_code in ((" ", 422), ("从备份恢复过", 302), ("别的说法", 422)):
        response = office.post(url, {"do": "acknowledge", "reason": reason})
        assert response.status_code == status_code, reason

    for page in pages:
        assert url not in office.get(page).text
    assert ALERT not in list_grave_problems(timezone.now())

    # The reason and both codes stay on record.
    for page in (url, stored_street.url):
        text = office.get(page).text
        assert "从备份恢复过" in text
        assert "BBBB-BBBB-BBBB" in text
        assert "ZZZZ-ZZZZ-ZZZZ" in text

    with pytest.raises(DatabaseError), transaction.atomic():
        WitnessedCode.objects.update(code="")

    # Changing the code back is a change too.
    street.days["2026-01-02"] = "BBBB-BBBB-BBBB"
    poll_all_streets()
    assert Alarm.objects.count() == 2
    assert list(checks.run_integrity_checks()) == []


def test_an_overtaken_answer_is_dropped(start):
    street = start("甲街道")
    stored_street = street.add()
    request = PollRequest(street.address, TOKEN, months=["2026-01", "2026-02"], entry=stored_street.head_seq)
    stale_answer = fetch_street_poll_data(request)
    street.entries.append(hash_text("new"))
    poll_all_streets()
    polling.store_poll_result(stored_street, stale_answer, timezone.now())

    assert Alarm.objects.count() == 0
    assert Street.objects.get().head_seq == 6


@pytest.mark.parametrize("removed", [False, True])
def test_a_street_that_is_added_again_with_another_register_raises_an_alarm(start, office, removed):
    street = start("甲街道")
    stored_street = street.add()
    if removed:
        actions.disconnect_street_server(street=stored_street, by=SYSTEM, now=timezone.now())

    street.entries.reverse()
    added_again = street.add()

    assert added_again == stored_street
    assert stored_street.codes.count() == 2

    alarm = Alarm.objects.get()
    assert (alarm.street, alarm.kind) == (stored_street, "replaced")
    assert "是否重新安装过" in office.get(alarm.url).text
