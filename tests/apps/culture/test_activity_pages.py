"""An activity through its pages: at the counter, on a phone, and for a resident who runs it.

`world.wang` (王桂芳) and `world.li` (李志强) live in building 3 (3 幢) of the community `world.gh`, at "BG/GH/".
`Class` announces a course titled 手机课 on `day`, counted from today, and it first meets three days later. A page has
several forms, and the posted field "do" says which one was sent.
"""

from __future__ import annotations

from urllib.parse import urlsplit

import pytest
import time_machine
from django.test import Client
from django.utils import timezone
from icalendar import Calendar

from mulin.apps.culture.actions import dates, lessons, lottery
from mulin.apps.culture.actions.planning import OccasionPlan
from mulin.apps.culture.models import Activity, Occasion, Presence, SignUp
from mulin.core.access.actions import issue_neighbour_card
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM
from mulin.core.people.models import Proof
from tests.apps.culture.activity_setup import Class, add_neighbours, at_day_hour, get_or_create_room
from tests.browsers import signed_in
from tests.world import build_world


@pytest.fixture
def world(db):
    return build_world()


def sign_in_by_card(person) -> Client:
    client = Client()
    issued_card = issue_neighbour_card(person, by=SYSTEM, now=timezone.now())
    response = client.post("/card/", {"number": issued_card.card.number, "pin": issued_card.pin})

    assert response.status_code == 302

    return client


@pytest.mark.main_path("activities")
def test_a_class_from_the_counter_to_the_certificate(world):
    desk = signed_in("gh-worker", "worker", world.gh)
    hall = get_or_create_room("礼堂", 30)
    activity_data = {"kind": "course", "title": "手机课", "place": "BG/GH/", "room": hall.uuid, "leader": "李志强"}
    time_data = {"day": str(to_local_date(at_day_hour(6))), "starts": "上午9点", "ends": "十一点"}

    # The worker announces it. The room gives the seats, and sign-up closes at 17:00 three days before the class.
    response = desk.post("/desk/activities/new/", activity_data | time_data)
    assert response.status_code == 302

    activity = Activity.objects.get()
    assert (activity.places, activity.closes_at, activity.leader) == (30, at_day_hour(3, 17), world.li)

    # She signs up a resident with a child from outside, and prints their slip.
    public_url = f"/activities/{activity.number}/"
    desk_url = f"/desk/activities/{activity.number}/"
    misspelt_response = desk.post(public_url, {"do": "come", "who": "王贵方"})
    assert "未找到“王贵方”" in misspelt_response.text

    # 不在册 ("not registered") after a name marks that person as a guest; it is not a second name.
    slip_url = desk.post(public_url, {"do": "come", "who": "王桂芳", "others": "小宝，不在册"})["Location"]
    assert "小宝" in desk.get(slip_url).text
    assert "王桂芳" not in Client().get(slip_url).text
    assert desk.get(f"{desk_url}slip.pdf?{urlsplit(slip_url).query}").content.startswith(b"%PDF")

    # After the class, a colleague takes the roll.
    with time_machine.travel(at_day_hour(6, 12)):
        desk = signed_in("gh-colleague", "worker", world.gh)
        roll_url = f"{desk_url}1/"
        # Only people with a seat are on the roll. Closing the sign-up list seats both, as there is room for all.
        lottery.advance_due_lotteries(now=timezone.now())
        roll_data = {
            "do": "roll",
            "based_on": "new",  # the version of the roll that the form showed; "new" until one is saved
            f"m-{world.wang.uuid.hex}": "1",  # Wang's mark; "1" is present
            "others": "李志强\n过路人",  # they came without signing up; 过路人 is a passer-by with no record
        }

        incomplete_response = desk.post(roll_url, roll_data)
        assert "以下人员尚未标记：小宝" in incomplete_response.text
        roll_response = desk.post(roll_url, roll_data | {"rest": "on"})  # everybody unmarked was present
        assert roll_response.status_code == 302

        presences = {presence.who: presence.person for presence in Presence.objects.all()}
        assert Presence.objects.count() == 4
        assert presences["王桂芳"].guest is False
        assert presences["李志强"].guest is False
        assert presences["小宝"].guest is True
        assert presences["过路人"] is None

        # An excuse is kept on the sign-up, so 请假 ("2") is offered only to those who signed up.
        roll_page = desk.get(f"{roll_url}?do=roll").text
        assert f'name="m-{world.wang.uuid.hex}" value="2"' in roll_page
        assert f'name="m-{world.li.uuid.hex}" value="0"' in roll_page
        assert f'name="m-{world.li.uuid.hex}" value="2"' not in roll_page
        assert "2 请假（未报名者记为未到）" in roll_page

        # A roll has been saved now, so a form that is still based on "new" is out of date.
        stale_page = desk.post(roll_url, roll_data | {"others": ""}).text
        assert "点名册已被他人修改" in stale_page
        assert 'name="based_on" value="new"' in stale_page, (
            "a second press does not replace the roll that she has not seen"
        )
        assert 'name="based_on" value="new"' not in desk.get(roll_url, {"do": "roll"}).text

        # The pupil gets her certificate, which anybody can check without learning her name.
        pupil_client = sign_in_by_card(world.wang)
        certificate = pupil_client.post(public_url, {"do": "certify"}, follow=True)
        assert certificate.content.startswith(b"%PDF")
        assert "手机课" in pupil_client.get("/me/year/").text

        proof_page = Client().get("/hours/proof/", {"number": Proof.objects.get().number.lower()}).text
        assert "与当前点名册一致" in proof_page
        assert "王桂芳" not in proof_page


def test_leader_with_a_card_sees_names_but_no_door_or_telephone(world):
    (pupil,) = add_neighbours(world.door, 1)
    course = Class(world.gh, day=-3, leader=world.li, dates=3)
    course.sign_up(world.wang)
    leader = sign_in_by_card(world.li)
    pupil_client = sign_in_by_card(pupil)
    for path in (f"/desk/activities/{course.number}/", f"/desk/activities/{course.number}/1/"):
        text = leader.get(path).text
        assert "王桂芳" in text
        assert "3 幢" not in text
        assert world.wang.phone not in text
        assert pupil_client.get(path).status_code == 404

    public_url = f"/activities/{course.number}/"
    code = SignUp.objects.get().code

    assert pupil_client.get(f"/desk/activities/{course.number}/slip.pdf?code={code}").status_code == 404

    # A card acts only for its holder, whatever code or name is sent.
    cancel_response = pupil_client.post(public_url, {"do": "give_back", "code": code})
    assert cancel_response.status_code == 404
    sign_up_response = pupil_client.post(public_url, {"do": "come", "who": "李志强"})
    assert sign_up_response.status_code == 302
    assert SignUp.objects.latest("pk").person == pupil


def test_the_wall_sheet_and_the_download_show_the_draw_and_no_name(world):
    people = add_neighbours(world.door, 5)
    course = Class(world.gh, day=-2, seats=2)
    course.sign_up(*people)
    course.draw()
    public_url = f"/activities/{course.number}/"
    text = Client().get(public_url).text
    words, day_code, places, *ticket_lines = Client().get(f"{public_url}draw.txt").text.splitlines()

    # `Class` sets the draw's seed phrase to 活到老，学到老, which is published without punctuation. The other seed is
    # `day_code`, the checksum of the day on which sign-up closed.
    assert (words, day_code, places) == ("活到老学到老", course.row.day_code, "2")
    # A line gives a sign-up's code, its number of people, and its chances in the draw. Everybody signed up alone, and
    # has one chance because they have lost no earlier draw.
    assert sorted(ticket_lines) == sorted(f"{sign_up.code} 1 1" for sign_up in SignUp.objects.all())
    for sign_up in SignUp.objects.all():
        assert sign_up.code in text
        assert sign_up.who not in text
    assert Client().get(f"{public_url}list.pdf").content.startswith(b"%PDF")


def test_a_subscribed_calendar_follows_a_move(world):
    course = Class(world.gh)

    def read_event():
        (calendar_event,) = Calendar.from_ical(Client().get("/calendar.ics").content).walk("VEVENT")
        return calendar_event

    original_event = read_event()
    dates.reschedule_activity_occasion(
        order=1,
        to=OccasionPlan(at_day_hour(5, 14), at_day_hour(5, 16), spot="三楼"),
        why="老师有事",
        **course.build_arguments(days=1),
    )

    moved_event = read_event()
    assert str(moved_event["uid"]) == str(original_event["uid"])
    assert moved_event["dtstart"].dt == at_day_hour(5, 14)
    assert moved_event["sequence"] > original_event["sequence"]

    month = f"{to_local_date(Occasion.objects.get().starts_at):%Y-%m}"
    assert "手机课" in Client().get("/calendar/", {"month": month, "place": "BG/GH/"}).text
    assert "手机课" not in Client().get("/calendar/", {"month": month, "place": "BG/YX/"}).text


def test_a_course_leads_to_its_published_lessons(world):
    course = Class(world.gh)
    as_worker = {"by": world.worker, "now": at_day_hour(0, 9)}

    def create_lesson(title):
        content = lessons.LessonContent(title, "先开机。", course=course.row)
        return lessons.create_lesson(words=content, place=world.gh, **as_worker)

    published_number = create_lesson("怎么发语音").number
    create_lesson("还没写完的")
    lessons.submit_lesson_for_review(number=published_number, **as_worker)
    lessons.publish_lesson(number=published_number, **as_worker | {"by": world.clerk})
    page = Client().get(f"/activities/{course.number}/").text

    assert f'href="/lessons/{published_number}/"' in page
    assert "还没写完的" not in page


def test_the_cached_programme_follows_the_money_and_the_gaps_are_always_fresh(world):
    """The page's sidebar, which shows the budget, is cached. The count of missing helpers (还缺) is outside it."""
    course = Class(world.gh, helpers=2)
    desk = signed_in("gh-worker", "worker", world.gh)
    public_url = f"/activities/{course.number}/"
    desk_url = f"/desk/activities/{course.number}/"

    assert "还缺 2 人" in desk.get(public_url).text

    response = desk.post(public_url, {"do": "help", "who": "王桂芳", "shift": Occasion.objects.get().uuid})
    assert response.status_code == 302
    assert "还缺 1 人" in desk.get(public_url).text

    tea_expense = {
        "do": "money",
        "planned": "yes",  # a line of the budget (预算), not money already spent
        "kind": "food",
        "what": "茶叶",
        "fen": "30",  # typed in yuan, and stored in fen
        "day": to_local_date(at_day_hour(3)),
    }
    response = desk.post(desk_url, tea_expense)
    assert response.status_code == 302
    assert "预算 ¥30.00" in desk.get(public_url).text

    # "counter" cancels a line of money by entering its opposite.
    reversal = {"do": "counter", "line": course.row.thread.money.get().uuid, "why": "不买"}
    response = desk.post(desk_url, reversal)
    assert response.status_code == 302
    assert "预算 ¥30.00" not in desk.get(public_url).text
