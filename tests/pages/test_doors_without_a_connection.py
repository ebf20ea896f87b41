"""Two phones answer doors in a stairwell without signal; nothing is lost or doubled."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import timedelta
from pathlib import Path
from typing import Any
from urllib.parse import quote

import pytest
from django.utils import timezone
from playwright.sync_api import Page, Playwright
from pytest_django.live_server_helper import LiveServer

from mulin.apps.rounds.actions.hand_outs import HandOutTerms
from mulin.apps.rounds.actions.tables import TableTerms, create_tables
from mulin.apps.rounds.models import Answer, Attempt, Row
from mulin.apps.rounds.queries.targets import TargetList, list_person_targets
from mulin.apps.rounds.rules.kinds import TEMPLATES
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM
from mulin.core.people import actions as people
from mulin.core.people.actions.absences import record_time_away
from mulin.core.people.models import ContactRecord, Person
from mulin.core.places.actions import get_or_create_door
from mulin.core.places.models import Place
from tests.pages.installations import ONE_COMMUNITY, SUB_DISTRICT, town
from tests.pages.offline_phone import Phone, cut_off

__all__ = ["town"]
pytestmark = [pytest.mark.browser, pytest.mark.django_db(transaction=True)]

# The last two names differ in their middle character, and are later merged as one person.
DOORS = {"周德明": "701", "沈桂英": "702", "蒋宝林": "703", "蒋保林": "704"}
# Everything that the phone stores about the round, as one text.
STORED_TEXT = """async () => {
  const pack = await kept.noted("doors"), drafts = await kept.of(pack.owner, "/desk/rounds/doors/");
  const parts = drafts.flatMap((draft) => draft.parts.map((part) => new TextDecoder().decode(part.bytes)));
  return JSON.stringify([pack, drafts, parts]);
}"""


@pytest.fixture
def phones(
    playwright: Playwright, browser_type_launch_args: dict[str, Any], town: LiveServer, tmp_path: Path
) -> Iterator[list[Phone]]:
    devices = [Phone(playwright, tmp_path / name, browser_type_launch_args, town.url) for name in ("first", "second")]
    yield devices
    for phone in devices:
        phone.context.close()


def start_round(kind: str) -> None:
    now = timezone.now()
    community = Place.objects.get(code="GH")
    for name, number in DOORS.items():
        door = get_or_create_door(community=community, text=f"3-{number}", by=SYSTEM, now=now)
        people.add_person(name=name, place=door, birth_year=1940, phone="13700137000", by=SYSTEM, now=now)

    template = TEMPLATES[kind]
    hand_out = HandOutTerms("visit", to_local_date(now), checks_safety=template.checks_safety)
    terms = TableTerms(title="低保老人", purpose="冬季关爱", columns=template.columns, hand_out=hand_out)
    targets = TargetList("people", list_person_targets(Person.objects.filter(name__in=DOORS)))
    create_tables(kind=kind, terms=terms, targets=targets, by=SYSTEM, now=now)


def open_walk(phone: Phone) -> Page:
    page = phone.page()
    page.goto(f"{phone.url}/desk/rounds/doors/")
    page.wait_for_selector("[data-offline][data-ready]", state="attached")
    return page


def go_into_stairwell(phone: Phone, login: str) -> Page:
    phone.sign_in(login)
    page = open_walk(phone)
    page.evaluate("async () => { await navigator.serviceWorker.ready; }")
    cut_off(page)
    return open_walk(phone)


def answer_door(page: Page, number: str, *options: str) -> None:
    page.wait_for_selector(f"h1:has-text('{number}')")
    for option in options:
        page.locator(".knock label", has_text=option).first.click()
    page.click(".knock .button--primary")


def wait_for_arrivals(page: Page, count: int) -> None:
    page.wait_for_selector(f"[data-doors-arrived] p:nth-child({count})")
    page.wait_for_selector("[data-door-outbox]", state="hidden")


@pytest.mark.parametrize(
    ("order", "town"),
    [((0, 1), SUB_DISTRICT), ((1, 0), SUB_DISTRICT), ((0, 1), ONE_COMMUNITY)],
    ids=["first_phone_first", "second_phone_first", ONE_COMMUNITY],
    indirect=["town"],
)
def test_two_phones_return_in_either_order_after_a_death_and_a_merge(
    phones: list[Phone], order: tuple[int, int]
) -> None:
    start_round("welfare")
    now = timezone.now()
    last_day = to_local_date(now) + timedelta(days=2)
    record_time_away(person=Person.objects.get(name="周德明"), ends_on=last_day, by=SYSTEM, now=now)
    logins = ("gh-worker", "gh-colleague")
    first, second = (go_into_stairwell(phone, login) for phone, login in zip(phones, logins, strict=True))

    # Offline, the first phone answers 701 to 703; the second answers 702 and 704, and finds nobody at 703.
    first.click(".walk a:has-text('701')")
    first.wait_for_selector(".knock .note:has-text('已登记外出或住院')")
    for number in ("701", "702", "703"):
        answer_door(first, number, "还好", "正常")
    first.wait_for_selector("[data-door-outbox]:has-text('703')")
    second.click(".walk a:has-text('702')")
    answer_door(second, "702", "不舒服", "正常")
    second.wait_for_selector("h1:has-text('703')")
    second.click("button[value=missed]")
    answer_door(second, "704", "还好", "正常")
    second.wait_for_selector("[data-door-outbox]:has-text('704')")

    # What the phone keeps is unreadable: no name, title, telephone or answer.
    # An answer would be stored as URL-encoded form data, so the start of 不舒服 is looked for in that form.
    stored_text = second.evaluate(STORED_TEXT)
    for word in (*DOORS, "低保老人", "137001", quote("不舒")):
        assert word not in stored_text
    assert not Attempt.objects.exists()

    # Meanwhile the resident of 701 is recorded as dead, and those of 703 and 704 turn out to be one person.
    system: dict[str, Any] = {"by": SYSTEM, "now": timezone.now()}
    people.record_departure(person=Person.objects.get(name="周德明"), died=True, **system)
    people.merge_people(keep=Person.objects.get(name="蒋宝林"), other=Person.objects.get(name="蒋保林"), **system)

    for index in order:
        phone = phones[index]
        phone.context.clear_cookies()  # the login has ended meanwhile
        phone.context.set_offline(False)
        phone.page().wait_for_selector("[data-door-outbox] a[href*='/in/']")
        phone.sign_in(logins[index])
        wait_for_arrivals(open_walk(phone), count=3)
        open_walk(phone)  # opening the page again must send nothing twice

    assert sorted(Attempt.objects.values_list("row__person__name", "outcome")) == [
        ("周德明", "reached"),  # 701, first phone
        ("沈桂英", "reached"),  # 702, first phone
        ("沈桂英", "reached"),  # 702, second phone
        ("蒋宝林", "missed"),  # 703, second phone
        ("蒋宝林", "reached"),  # 703, first phone
        ("蒋宝林", "reached"),  # 704, second phone
    ]
    assert Answer.objects.count() == 10  # two for each of the five doors that opened
    assert list(ContactRecord.objects.values_list("channel", flat=True)) == ["visit"] * 6
    # A stop is one resident on the round. The merge joins those of 703 and 704, and 701 stays despite the death.
    assert Row.objects.filter(outcome="reached").count() == 3
    # The answer 不舒服 (unwell) at 702 counts as a need for help.
    assert list(ContactRecord.objects.filter(finding="help").values_list("person__name", flat=True)) == ["沈桂英"]


def test_saving_opens_the_next_door_and_dialling_keeps_the_answers(phones: list[Phone]) -> None:
    start_round("inspection")
    phone = phones[0]
    phone.sign_in("gh-worker")
    page = open_walk(phone)
    page.click(".walk a:has-text('701')")
    page.wait_for_selector("[data-door][data-door*='701'] >> nth=0")
    page.wait_for_selector("[data-offline][data-ready]", state="attached")

    for question in page.locator(".question").all():
        question.locator("label", has_text="正常").click()
    page.locator("label", has_text="联系上本人").click()
    page.click("button[name=call]")
    page.wait_for_selector("[data-number] a:has-text('13700137000')")
    page.click(".knock .button--primary")

    page.wait_for_selector("h1:has-text('702')")
    assert list(Answer.objects.values_list("value", "attempt__channel")) == [("正常", "call")] * 3
