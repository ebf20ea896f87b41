"""The staff list and record of meetings."""

import lxml.html
import pytest

from mulin.core.meetings.models import Listed, Meeting
from tests.core.meetings.test_preparation_pages import create_and_call_meeting, format_time_in_days
from tests.core.street_setup import build, sign_in_with_role
from tests.staff_pages import read_filled_button, read_rows

pytestmark = pytest.mark.django_db


@pytest.fixture
def town():
    return build()


@pytest.fixture
def desk(town):
    return sign_in_with_role("secretary", town.gh)


def test_primary_button_leads_to_the_next_step(town, desk):
    meeting_url = create_and_call_meeting(desk, town)
    steps = (
        ("新增议题", "item/", {"title": "北门装道闸"}),
        ("应到名单", "roll/", {"names": "周师傅\n吴阿姨", "capacity": "member"}),
        ("张贴通知", "posted/", {"posted_at": format_time_in_days(0), "where": "东门宣传栏"}),
        ("发送材料", "items/1/material/", {"text": "两种报价"}),
    )

    for label, part, form_data in steps:
        html = desk.get(meeting_url).text
        assert read_filled_button(html) == (label, meeting_url + part)

        response = desk.post(meeting_url + part, form_data)
        assert response.status_code == 302

    html = desk.get(meeting_url).text
    assert read_filled_button(html) == ("进入会场", meeting_url + "room/")

    main = lxml.html.fromstring(html).find(".//main")
    assert main.xpath(".//form") == []

    history = main.xpath(".//ol[@class='timeline']/li/header/b/text()")
    assert history == ["发送材料", "张贴通知", "名单新增 2 人", "新增议题", "确定时间地点", "新建会议"]


def test_a_cancelled_meeting_offers_no_change(town, desk):
    meeting_url = create_and_call_meeting(desk, town, way="free:talk")
    desk.post(meeting_url + "cancel/", {"reason": "下大雪"})
    html = desk.get(meeting_url).text

    assert read_filled_button(html) is None
    assert "下大雪" in html
    for part in ("call/", "item/", "cancel/", "room/"):
        assert meeting_url + part not in html


def test_the_list_is_filtered_by_state_and_kind(town, desk):
    create_and_call_meeting(desk, town)
    desk.post("/desk/meetings/new/", {"way": "free:talk", "title": "春季恳谈", "place": town.gh.pk})

    for query, expected_state in (("state=wanted", "待安排"), ("kind=council", "待召开")):
        rows = read_rows(desk.get(f"/desk/meetings/?{query}").text)
        assert [state for _meeting, state, *_ in rows] == [expected_state]

    exported_csv = desk.get("/desk/meetings/?state=wanted&save=csv").content.decode()
    assert exported_csv.count("\n") == 2  # the head and one meeting


def test_several_lines_of_the_roll_are_named_and_removed_at_once(town, desk):
    roll_url = create_and_call_meeting(desk, town) + "roll/"
    desk.post(roll_url, {"names": "周师傅\n吴阿姨\n李老师", "capacity": "member"})
    selection_query = "&".join(f"id={line.uuid}" for line in Listed.objects.exclude(name="李老师"))

    # The action "name" records that the selected people agree to be named in public.
    response = desk.post(f"{roll_url}?do=name&{selection_query}", {"named": "yes"})
    assert response.status_code == 302
    assert set(Listed.objects.filter(named=True).values_list("name", flat=True)) == {"周师傅", "吴阿姨"}

    response = desk.post(f"{roll_url}?do=strike&{selection_query}")
    assert response.status_code == 302
    assert list(Meeting.objects.get().roll.values_list("name", flat=True)) == ["李老师"]
