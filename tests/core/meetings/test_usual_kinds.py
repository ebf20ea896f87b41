"""The order in which the kinds of meeting are offered."""

from __future__ import annotations

from tests.new_street import NewStreet
from tests.new_street import street as street  # noqa: PLC0414 - a fixture


def test_calling_a_meeting_offers_the_usual_kinds_first(street: NewStreet) -> None:
    form = street.open("/desk/meetings/new/")
    short_list = form.main.xpath('.//select[@name="way"]//option/text()')
    form = form.follow("显示全部会议类别")

    first_group = form.main.xpath('.//select[@name="way"]/optgroup[1]/option/text()')
    all_kinds = form.main.xpath('.//select[@name="way"]//option/text()')

    assert first_group == [
        "民生恳谈会",
        "居民议事会",
        "居民听证会",
        "居民评议会",
        "党员恳谈会",
        "党员议事会",
        "党员评议会",
    ]
    assert len(all_kinds) == len(set(all_kinds))
    assert short_list == first_group
    assert "重大事项听证会" in all_kinds
