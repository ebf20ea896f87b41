"""The staff list and record of resolutions.

In `story`, the meeting `story.council` has passed two resolutions. `story.resolution` is the number of one that is in
force and gives duties to `story.unit`. `story.waiting` is that of one that has only passed, and has no duties.
"""

from __future__ import annotations

from datetime import timedelta

import pytest
from django.test import Client
from django.utils import timezone

from tests.apps.deliberation.parking_story import Story
from tests.browsers import signed_in
from tests.queries import no_query_per_row
from tests.staff_pages import read_filled_button, read_rows

pytestmark = pytest.mark.django_db


@pytest.fixture
def keeper(story: Story) -> Client:
    return signed_in("gh-colleague", "secretary", story.place)


def test_the_filled_button_leads_from_the_duties_to_an_objection(story: Story, keeper: Client) -> None:
    url = f"/desk/resolutions/{story.waiting}/"
    duty = {"what": "立牌子", "owner": story.unit.uuid, "due": timezone.localdate() + timedelta(days=30)}
    steps = (
        ("新增分工", f"{url}?do=duty", duty),
        ("张贴公示", f"{url}?do=post", {"where": "公开栏"}),
        ("登记异议", f"/resolutions/{story.waiting}/object/", {"text": "挡路", "channel": "paper"}),
        ("答复异议", f"{url}?do=answer", {"orders": [1], "upheld": "upheld", "reason": "确实挡路"}),
    )

    for label, address, form_values in steps:
        assert read_filled_button(keeper.get(url).text) == (label, address)
        assert keeper.get(address).status_code == 200
        response = keeper.post(address, form_values)
        assert response.url == url

    final_page = keeper.get(url).text
    assert "已撤销" in final_page
    assert read_filled_button(final_page) is None


def test_the_list_is_filtered_by_state_and_unit(story: Story, keeper: Client) -> None:
    keeper.get("/desk/resolutions/")  # fills the caches that all pages share
    for query, number in (("state=passed", story.waiting), (f"unit={story.unit.uuid}", story.resolution)):
        with no_query_per_row():
            (row,) = read_rows(keeper.get(f"/desk/resolutions/?{query}").text)
        assert number in row[0]


def test_a_meeting_that_was_held_asks_for_its_minutes_first(story: Story, keeper: Client) -> None:
    url = f"/desk/meetings/{story.council}/"
    assert read_filled_button(keeper.get(url).text) == ("公布纪要", f"{url}?do=minutes")

    # `based_on` is the version of the minutes from which the text was written, and 0 means that there was none.
    keeper.post(url, {"do": "minutes", "text": "划线。", "based_on": 0})
    assert read_filled_button(keeper.get(url).text) == ("确认纪要", f"{url}?do=confirm")
    # The form for the first minutes is no longer offered, so its address leads back to the meeting.
    assert keeper.get(f"{url}?do=minutes").url == url
