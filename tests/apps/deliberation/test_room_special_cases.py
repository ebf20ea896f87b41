"""Rarer events in a meeting room: a card held to the camera, a unit's delegate, an amended motion.

`create_evening` calls a council with two agenda items and the six members of `NAMES`. A vote may be taken by hand, on
paper and by secret ballot together, so the count form has fields such as `hand_yes`, `paper_yes` and `secret_yes`.
`paper_issued` and `secret_issued` are the numbers of ballots that were given out.
"""

from __future__ import annotations

from io import BytesIO

import pytest
import segno
from django.db.models import Sum
from django.utils import timezone
from PIL import Image

from mulin.apps.deliberation.models import Motion
from mulin.core.access.actions import issue_neighbour_card
from mulin.core.gate import SYSTEM
from mulin.core.meetings.models import Attendance, Listed, Meeting
from mulin.core.people.actions import record_departure
from mulin.core.records import checks
from tests.apps.deliberation.meeting_setup import NAMES, Evening, create_evening
from tests.world import build_jpeg

pytestmark = pytest.mark.django_db


def photograph_qr_code(text: str) -> BytesIO:
    """A QR code as it lies on a table, held a little askew."""
    qr_png = BytesIO()
    jpeg = BytesIO()
    segno.make(text).save(qr_png, kind="png", scale=8)

    table = Image.new("RGB", (900, 700), (190, 180, 170))
    table.paste(Image.open(qr_png).convert("RGB"), (250, 180))
    table.rotate(7).save(jpeg, "JPEG")

    jpeg.name = "card.jpg"
    jpeg.seek(0)
    return jpeg


def get_sign_in_number(name: str) -> str:
    """The number by which the room's forms know a member, where members signed in in the order of `NAMES`."""
    return str(NAMES.index(name) + 1)


def create_open_evening() -> Evening:
    evening = create_evening()
    for name in NAMES:
        evening.submit_form("come", who=name)
    evening.submit_form("open")
    return evening


@pytest.mark.parametrize(("purpose", "offers_ballots"), [("hear", False), ("decide", True)])
def test_ballots_are_offered_only_for_a_meeting_with_an_item_to_decide(purpose, offers_ballots):
    evening = create_evening(items=1, purpose=purpose)

    page = evening.keeper.get(f"/desk/meetings/{evening.number}/").content.decode()

    assert "paper/sign-in.pdf" in page
    assert ("paper/ballots.pdf" in page) is offers_ballots
    assert ("paper/tally.pdf" in page) is offers_ballots


@pytest.mark.parametrize(("purpose", "offers_ballots"), [("hear", False), ("evaluate", False), ("decide", True)])
def test_before_any_motion_the_room_offers_ballots_only_for_an_item_to_decide(purpose, offers_ballots):
    page = create_evening(items=1, purpose=purpose).get_page("?item=1")

    assert "书面票、无记名票" in page
    assert ("paper/ballots.pdf" in page) is offers_ballots
    assert ("paper/tally.pdf" in page) is offers_ballots


def test_the_room_offers_ballots_for_a_motion_on_an_item_to_evaluate():
    evening = create_evening(items=1, purpose="evaluate")
    for name in NAMES:
        evening.submit_form("come", who=name)
    evening.submit_form("open")
    evening.submit_form("move", item=1, who="陆春梅", text="认可整改结果")

    page = evening.get_page("?item=1")

    assert "paper/ballots.pdf" in page
    assert "paper/tally.pdf" in page
    assert "认可整改结果" in evening.keeper.get(f"/meetings/{evening.number}/paper/ballots/").text


def test_member_signed_in_by_card_photo_counts_as_a_member():
    evening = create_evening()
    card = issue_neighbour_card(evening.people[0], by=SYSTEM, now=timezone.now())
    evening.submit_form("card", photo=photograph_qr_code(f"https://mulin.example/in/card/?t={card.token}"))
    seat = Attendance.objects.get()

    assert (seat.person, seat.capacity) == (evening.people[0], "member")

    refusal_page = evening.submit_form("card", photo=BytesIO(build_jpeg()))
    assert "无法识别照片中的二维码" in refusal_page


def test_a_photo_of_a_dead_members_card_signs_nobody_in():
    evening = create_evening()
    now = timezone.now()
    card = issue_neighbour_card(evening.people[0], by=SYSTEM, now=now)
    record_departure(person=evening.people[0], on=timezone.localdate(evening.began), died=True, by=SYSTEM, now=now)

    page = evening.submit_form("card", photo=photograph_qr_code(f"https://mulin.example/in/card/?t={card.token}"))

    assert "档案显示“陆春梅”已去世" in page
    assert not Attendance.objects.exists()


def test_listed_members_are_signed_in_by_their_buttons():
    evening = create_evening()
    page = evening.get_page()
    picks = [f"listed:{uuid}" for uuid in Listed.objects.order_by("pk").values_list("uuid", flat=True)]

    assert f"还有 {len(picks)} 人未到" in page
    assert all(pick in page for pick in picks)

    for pick in picks:
        evening.submit_form("come", pick=pick)
    assert list(Attendance.objects.order_by("pk").values_list("name", flat=True)) == list(NAMES)
    assert "人未到" not in evening.get_page()

    refusal_page = evening.submit_form("come")
    assert "请填写签到人" in refusal_page


def test_whoever_comes_for_a_unit_has_no_vote():
    evening = create_open_evening()
    evening.submit_form("unit", who="郑师傅", unit=evening.town.property.uuid)
    seat = Attendance.objects.get(name="郑师傅")

    assert (seat.unit, seat.capacity) == (evening.town.property, "unit")
    assert "<dd><b>6</b></dd>" in evening.get_page()  # only the six members are counted

    refusal_page = evening.submit_form("unit", who="郑师傅")
    assert "请选择所代表的单位" in refusal_page


def test_an_amendment_is_voted_first_and_who_stands_aside_does_not_vote():
    evening = create_open_evening()
    evening.submit_form("aside", item=1, who=get_sign_in_number("邵永福"))
    assert "有表决权 5 人" in evening.get_page()

    evening.submit_form("move", item=1, who=get_sign_in_number("陆春梅"), text="北门装道闸")
    evening.submit_form("second", item=1, who=get_sign_in_number("沈国强"))
    main_motion = Motion.objects.get()

    # A move that names another `motion` is an amendment to it.
    evening.submit_form(
        "move", item=1, who=get_sign_in_number("顾秀英"), text="北门、南门都装道闸", motion=main_motion.uuid
    )
    assert "表决票" in evening.get_page()
    # A ballot is printed for each of the six members present, even the one who stands aside on this item.
    ballots = evening.keeper.get(f"/meetings/{evening.number}/paper/ballots/").content.decode()
    assert ballots.count("北门、南门都装道闸") == 6, "what is voted on first"

    # The amendment passes and becomes the text of the main motion.
    evening.submit_form("second", item=1, who=get_sign_in_number("范建平"))
    evening.submit_form("vote", item=1)
    evening.submit_form("count", item=1, hand_yes=4, hand_no=1)
    main_motion.refresh_from_db()
    assert (main_motion.text, main_motion.state) == ("北门、南门都装道闸", "moved")

    # The main motion: 2 paper and 4 secret ballots are refused, because only five may vote.
    evening.submit_form("vote", item=1)
    refusal_page = evening.submit_form("count", item=1, paper_issued=2, paper_yes=2, secret_issued=4, secret_yes=4)
    assert "共 6 票，多于在场有表决权的 5 人，请重新清点。" in refusal_page

    # Of 2 paper and 3 secret ballots, 1 + 2 say yes, which is a majority of five.
    evening.submit_form(
        "count", item=1, paper_issued=2, paper_yes=1, paper_no=1, secret_issued=3, secret_yes=2, secret_invalid=1
    )
    main_motion.refresh_from_db()
    assert main_motion.state == "passed"
    assert main_motion.counts.aggregate(yes=Sum("yes"), invalid=Sum("invalid")) == {"yes": 3, "invalid": 1}
    assert list(checks.run_integrity_checks()) == []


def test_a_meeting_without_a_procedure_is_kept_in_the_same_room():
    evening = create_evening(procedure="")
    evening.submit_form("come", who="陆春梅")
    # pick="name" signs in somebody who is no registered resident, by the typed name. 𠮷 takes four bytes in UTF-8.
    evening.submit_form("come", who="过路的𠮷田", pick="name")
    remark_by_default = {"usual": "remark"}  # the page's hidden field: what words become if no kind is chosen
    evening.submit_form("say", item=1, who=get_sign_in_number("陆春梅"), words="楼道里堆着纸箱", **remark_by_default)
    evening.submit_form("result", item=1, text="周日一起清")
    evening.submit_form("result", item=2, postponed="1")

    refusal_page = evening.submit_form("end")
    assert "请填写会议纪要" in refusal_page
    assert "下一步由您办" in evening.keeper.get(f"/desk/meetings/{evening.number}/").text

    evening.submit_form("end", summary="周日上午一起清楼道")
    # The postponed item waits for a second meeting.
    assert [meeting.state for meeting in Meeting.objects.order_by("pk")] == ["held", "wanted"]

    page = evening.keeper.get(f"/desk/meetings/{evening.number}/").content.decode()
    assert "会后办理" in page
    assert "下一步由您办" not in page
    assert list(checks.run_integrity_checks()) == []
