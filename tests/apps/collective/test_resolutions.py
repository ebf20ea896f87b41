"""Only a draft's own motion, passed by the right body, binds it; and a dividend through the pages.

A draft is a payout plan or a lease that awaits a meeting's vote. `village` has four members, who each get a portion
of a payout. One is a child, so a meeting's roll (its list of voters) has three people. `village.pass_resolution` holds
a meeting that passes the draft's own motion, or `text` instead. `village.create_lease` drafts a lease at 12,000 yuan a
year, paid quarterly. `keeper` is a client signed in as the village's secretary.
"""

from __future__ import annotations

import html
import json
import re
from datetime import timedelta
from uuid import uuid4

import pytest
from django.test import Client
from django.utils import timezone

from mulin.apps.collective import motions
from mulin.apps.collective.actions import payouts, resolutions
from mulin.apps.collective.actions.transaction import books_transaction
from mulin.apps.collective.models import Payout, Portion
from mulin.apps.deliberation.models import Resolution
from mulin.core.meetings import actions as meetings
from mulin.core.meetings import queries as meeting_queries
from mulin.core.records import checks
from mulin.core.refusals import Refusal
from mulin.operations.verifying import run_register_verification
from tests.apps.collective.village import as_system, day, sign_village_contract
from tests.browsers import signed_in

pytestmark = pytest.mark.usefixtures("_verified")


def create_plan(village, title="年度分配", **more):
    return payouts.create_payout_plan(
        books=village.books, title=title, fen=9000_00, pay_on=day(), **more, **as_system(ago=160)
    )


def test_another_motion_leaves_a_plan_undecided_and_says_so(village, keeper):
    payout = create_plan(village)
    opposing_resolution = village.pass_resolution(payout, text="今年不分红，钱留着修路")

    assert Payout.objects.get().state == "draft"
    assert Portion.objects.count() == 0
    for client in (Client(), keeper):
        page = client.get(f"/payouts/{payout.thread.number}/").text
        assert f"决议 {opposing_resolution} 表决通过的内容不是本草案" in page

    village.pass_resolution(payout)
    assert Payout.objects.get().state == "decided"
    assert Portion.objects.count() == 4
    assert checks.list_check_notes() == []


def test_a_motion_with_another_rent_allows_no_lease(village):
    contract = village.create_lease("Z02", ago=160, rise_fen=500_00)
    own_motion = motions.format_draft_motion(contract)

    assert "首年租金12000元，每季度交，每1年涨500元" in own_motion.replace(",", "")

    village.pass_resolution(contract, text=own_motion.replace("500元", "900元"))
    with pytest.raises(Refusal, match="生效决议"):
        sign_village_contract(contract)


def test_the_room_offers_the_drafts_motion(village, keeper):
    payout = create_plan(village)
    sitting_arguments = village.open_meeting(payout, ago=0)
    for line in village.books.group.meetings.get().roll.all():
        meetings.sign_in_attendee(listed=line.uuid, **sitting_arguments)
    meetings.open_meeting_sitting(**sitting_arguments)
    room = keeper.get(f"/desk/meetings/{sitting_arguments['number']}/room/").text

    offered_motion = re.search(r'id="moves"[^>]*>(?P<text>.*?)<', room)["text"]
    assert html.unescape(offered_motion) == motions.format_draft_motion(payout)


def test_whether_delegates_may_decide_a_payout_follows_from_its_money_and_not_from_its_title(village):
    # The law reserves land compensation for the assembly of all members; ordinary income is open to their delegates.
    # The title's 宅基地 (house plots) and 量化 (allotting shares) would reserve an agenda item that is typed by hand.
    income_plan = create_plan(village, title="宅基地租金量化分配", source=Payout.Source.GAIN)
    land_plan = create_plan(village, source=Payout.Source.COMPENSATION)
    with pytest.raises(Refusal, match="请选择会议类别"):
        resolutions.propose_draft_to_meeting(row=land_plan, procedure="member_delegates", **as_system())

    resolutions.propose_draft_to_meeting(row=income_plan, procedure="member_assembly", **as_system())
    meeting = resolutions.propose_draft_to_meeting(row=land_plan, procedure="member_assembly", **as_system())

    income_item, land_item = meeting_queries.load_meeting_state(meeting).items.values()
    assert income_item.subject == "collective"  # the assembly or the delegates may decide it
    assert land_item.subject == "members_only"  # only the assembly may


def test_verify_notes_what_an_earlier_release_took_for_consent(village, capsys):
    payout = create_plan(village)
    resolution_number = village.pass_resolution(payout, text="今年不分红")
    with books_transaction(payout.books, payout, **as_system()) as locked:  # as that release wrote it
        payout.resolution = resolution_number
        payout.decided_on = day(ago=140)
        payout.in_force_on = day(ago=120)
        payouts.allocate_payout_portions(locked, payout)
        locked.save_with_entry(payout, "allowed", resolution=resolution_number)

    exit_code = run_register_verification()

    assert exit_code == 0
    assert f"· {payout.thread.number}:已依据决议 {resolution_number}（“今年不分红”）" in capsys.readouterr().out
    assert Payout.objects.get().state == "decided"


class Secretary:
    """A secretary who follows the filled button of each page, which is its next step, and counts the forms sent."""

    def __init__(self, village, time_machine):
        self.place = village.place
        self.clock = time_machine
        self.forms = 0
        self.wait(days=0)

    def wait(self, days):
        self.clock.move_to(timezone.now() + timedelta(days=days))
        self.client = signed_in("gh-colleague", "secretary", self.place)

    def follow(self, address):
        """Check that the page names the next step, and return where its filled button leads.

        The sentence about the next step is `turn` in the template context. It is usually shown after the label 下一步
        ("next step"), but meeting and resolution pages leave the label out when the step is to wait.
        """
        page = self.client.get(address)
        assert "下一步" in page.text or page.context["turn"], address
        return page.context["action_menu"].primary.href

    def take_next_step(self, address, **typed):
        """Send the form behind the page's filled button; return where it redirects."""
        return self.send(self.follow(address), **typed)

    def send(self, address, **typed):
        """Send the form as the page fills it in, with the typed values; return where it redirects."""
        form = self.client.get(address).context["form"]
        data = {field.name: field.value() for field in form if field.value() not in (None, False)}
        response = self.client.post(address, data | {"key": uuid4().hex} | typed)

        assert response.status_code == 302, response.context["form"].errors

        self.forms += 1
        return response.url


def hold_meeting(village, secretary):
    """Plan a dividend and call its meeting, in four forms; then wait until the meeting's day has passed.

    Return the addresses of the payout and the meeting, the roll's uuids by name, and a vote's common fields.
    """
    plan_url = f"/desk/collective/{village.books.thread.number}/?do=plan"
    today = day()
    payout_url = secretary.send(plan_url, title="分红", fen=9000, pay_on=today + timedelta(days=40))
    meeting = secretary.take_next_step(payout_url, procedure="member_assembly")  # propose the plan to a meeting
    secretary.take_next_step(meeting, starts_at=f"{today + timedelta(days=11)}T00:00", room="礼堂")  # call it
    posted_at = f"{timezone.localtime():%Y-%m-%dT%H:%M}"
    secretary.take_next_step(meeting, where="公开栏", posted_at=posted_at)  # record that its notice is posted
    secretary.wait(days=12)

    assert secretary.follow(payout_url) == meeting

    roll = {roll_line.name: str(roll_line.uuid) for roll_line in village.books.group.meetings.get().roll.all()}
    return payout_url, meeting, roll, {"mover": roll["荷大"], "seconder": roll["荷二"], "channel": "hand"}


def test_a_dividend_takes_nine_forms_with_its_minutes_and_each_step_is_named(village, time_machine):
    secretary = Secretary(village, time_machine)
    payout_url, meeting, _roll, vote = hold_meeting(village, secretary)  # forms 1 to 4

    # Form 5 records the vote. With ticks="absent", the people ticked are the absent ones. Nobody is ticked, so all
    # three voters are present.
    resolution = secretary.take_next_step(meeting, ticks="absent", yes=2, no=1, **vote)

    assert secretary.follow(payout_url) == resolution

    secretary.take_next_step(meeting)  # form 6 publishes the minutes, as they were drafted
    secretary.take_next_step(resolution, where="公开栏")  # form 7 posts the resolution for objections
    secretary.wait(days=20)
    secretary.take_next_step(resolution)  # form 8 puts it in force
    assert secretary.follow(resolution) == payout_url

    secretary.take_next_step(payout_url)  # form 9 records the payment
    payout = Payout.objects.get()
    assert payout.state == "paid"
    assert payout.decided_on == day(ago=21)  # `hold_meeting` returned a day after the meeting, and 20 more have passed
    assert secretary.forms == 9
    assert Resolution.objects.get().state == "delivered"
    assert list(checks.run_integrity_checks()) == []


def test_a_vote_from_paper_must_add_up_and_a_lost_one_decides_nothing(village, time_machine):
    secretary = Secretary(village, time_machine)
    payout_url, meeting, roll, vote = hold_meeting(village, secretary)
    # All three voters are ticked as present, so the votes must add up to 3. The mover and the seconder must be present.
    form = {"item": 1, "ticks": "present", "people": list(roll.values()), "key": "k", **vote}

    for wrong_values, message in (
        ({"yes": 2, "no": 0}, "票数合计为 2"),
        ({"yes": 4, "no": 0}, "多于在场"),
        ({"yes": 1, "no": 0, "people": [roll["荷大"]]}, "均须到会"),
    ):
        refusal = secretary.client.post(f"{meeting}?do=vote", form | wrong_values)
        assert message in refusal.text
        assert not village.books.group.meetings.get().attendance.exists()

    for _press in range(2):
        secretary.client.post(f"{meeting}?do=vote", form | {"yes": 1, "no": 2})

    held_meeting = village.books.group.meetings.get()
    assert held_meeting.state == "held"
    assert held_meeting.motions.get().state == "failed"
    assert Resolution.objects.count() == 0

    disposal = json.loads(held_meeting.thread.entries.get(verb="disposed").payload)
    assert disposal["text"].startswith("未通过")
    assert secretary.follow(payout_url) == f"{payout_url}?do=propose"


def test_the_accountant_keeps_the_books_and_calls_no_meeting(village):
    client = signed_in("gh-worker", "accountant", village.place)
    payout = create_plan(village)
    desk_url = f"/desk/collective/{village.books.thread.number}/"
    payout_url = f"/payouts/{payout.thread.number}/"

    for path in ("/desk/", "/collective/", desk_url, f"{desk_url}members/", "/desk/import/stakes/"):
        assert client.get(path).status_code == 200, path

    line = {"do": "money", "key": "k", "kind": "tax", "fen": 5, "day": day(), "what": "印花税"}
    booking = client.post(desk_url, line)
    assert booking.status_code == 302

    assert "请由书记提交会议" in client.get(payout_url).text
    proposal = client.post(payout_url, {"do": "propose", "key": "p", "procedure": "member_assembly"})
    assert proposal.status_code == 404
    assert client.get("/desk/meetings/").status_code == 404
