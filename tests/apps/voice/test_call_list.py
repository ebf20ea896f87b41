"""Follow-up calls: the phone number and the questions on one page, and each attempt's outcome in the list.

`town.first` and `town.second` are the numbers of two residents' reports. Both belong to one matter that was reported
done, so both residents are to be called. The posted field `rung` is the outcome of a call that gave no evaluation:
"declined", or "later" for any other. "later" without a time to call again means that nobody answered (未联系上).
"""

from __future__ import annotations

from datetime import timedelta

import pytest
from django.test import Client
from django.utils import timezone

from mulin.apps.voice.actions import linking, unit_actions
from mulin.apps.voice.models import Commitment, Evaluation, Matter
from tests.browsers import signed_in
from tests.project.homes import Town, populate_town
from tests.world import build_jpeg

pytestmark = pytest.mark.django_db


@pytest.fixture
def town() -> Town:
    town = populate_town()
    now = timezone.now()
    linking.link_voice_to_matter(voice=town.second, matter=town.first, reason="同一件", by=town.world.worker, now=now)
    delivery = {
        "commitment": Commitment.objects.get().uuid,
        "text": "换了",
        "photos": [unit_actions.Photo(build_jpeg())],
    }
    unit_actions.deliver_commitment(number=town.first, by=town.world.unit, now=now, **delivery)
    return town


@pytest.fixture
def caller(town: Town) -> Client:
    return signed_in("callback", "callback", town.world.street)


def list_calls(caller: Client) -> list[tuple[str, int | None]]:
    """Return the list of calls in its order: each voice's number and its tries, None if there were none."""
    return [(voice.thread.number, voice.tries) for voice in caller.get("/desk/calls/").context["page"]]


def post_call_attempt(
    caller: Client, number: str, outcome: str = "later", retry_in_hours: int = 0, key: str = ""
) -> int:
    """Record an attempt to call, and return the response's status."""
    again_at = ""
    if retry_in_hours:
        again_at = f"{timezone.localtime() + timedelta(hours=retry_in_hours):%Y-%m-%dT%H:%M}"

    response = caller.post(f"/desk/judge/{number}/", {"rung": outcome, "rung-again_at": again_at, "rung-key": key})
    return response.status_code


def test_phone_number_is_shown_with_the_questions(town: Town, caller: Client) -> None:
    page = caller.post(f"/desk/phone/{town.first}/").text
    assert page.index("tel:00000001001") < page.index("本人不愿评价") < page.index("这件事解决了吗")


@pytest.mark.both_databases
def test_tries_are_counted_once_and_order_the_list(town: Town, caller: Client, time_machine) -> None:
    """The order is: call-backs that are due, the ordinary calls by fewest tries, later call-backs, and refusals."""
    for _press in range(2):
        status = post_call_attempt(caller, town.first, key="a" * 32)
        assert status == 302
    assert list_calls(caller) == [(town.second, None), (town.first, 1)]

    post_call_attempt(caller, town.second, "declined")
    assert list_calls(caller) == [(town.first, 1), (town.second, 1)]

    post_call_attempt(caller, town.second, retry_in_hours=2)  # the speaker agreed to a later call after all
    assert list_calls(caller) == [(town.first, 1), (town.second, 2)]

    time_machine.move_to((timezone.now() + timedelta(hours=3)).timestamp())
    later_caller = signed_in("callback", "callback", town.world.street)
    assert list_calls(later_caller) == [(town.second, 2), (town.first, 1)]
    assert not Evaluation.objects.exists()


def test_callback_outside_the_assessment_period_is_refused(town: Town, caller: Client) -> None:
    status_in_the_past = post_call_attempt(caller, town.first, retry_in_hours=-2)
    status_after_the_period = post_call_attempt(caller, town.first, retry_in_hours=24 * 60)

    assert status_in_the_past == 422
    assert status_after_the_period == 422
    assert list_calls(caller) == [(town.first, None), (town.second, None)]


def test_attempts_are_counted_per_round(town: Town, caller: Client) -> None:
    post_call_attempt(caller, town.first, "declined")
    Matter.objects.update(round=2)
    assert list_calls(caller) == [(town.first, None), (town.second, None)]


def test_calling_in_turn_opens_the_next_number_and_lists_each_outcome(town: Town, caller: Client) -> None:
    assert caller.get("/desk/calls/").context["first"].thread.number == town.first

    # back=next is carried through the forms, and leads from each saved call straight on to the next number.
    phone_page = caller.post(f"/desk/phone/{town.first}/", {"back": "next"})
    assert 'name="back" value="next"' in phone_page.text

    next_page = caller.post(f"/desk/judge/{town.first}/", {"rung": "later", "back": "next"}, follow=True)
    assert next_page.redirect_chain == [(f"/desk/phone/{town.second}/", 307)]
    assert not next_page.context["form"].is_bound

    answers = {"solved": "yes", "heard": "yes", "satisfied": "4", "how": "phone", "comment": "亮堂多了", "back": "next"}
    list_page = caller.post(f"/desk/judge/{town.second}/", answers, follow=True)
    assert list_page.redirect_chain == [("/desk/calls/", 302)]
    text = list_page.text
    assert text.index("未联系上</small>") < text.index("今日已回访") < text.index("· 满意 ·") < text.index("亮堂多了")

    worker = signed_in("gh-worker", "worker", town.world.gh)
    assert "亮堂多了" not in worker.get("/desk/calls/").text


def test_a_call_for_a_unit_waits_on_today_and_has_the_number_beside_its_form() -> None:
    town = populate_town()
    call = unit_actions.request_call_to_reporting_resident(
        number=town.first, text="几点在家", by=town.world.unit, now=timezone.now()
    )
    worker = signed_in("gh-worker", "worker", town.world.gh)
    call_url = f"/desk/calls/{call.pk}/"

    assert call_url in worker.get("/desk/").text

    page = worker.post(f"/desk/phone/{town.first}/", {"call": call.pk}).text
    assert page.index("tel:00000001001") < page.index(f'action="{call_url}"')

    worker.post(call_url, {"text": "下午都在"})
    assert call_url not in worker.get("/desk/").text
