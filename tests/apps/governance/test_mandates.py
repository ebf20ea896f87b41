"""Representatives decide for everybody only where the assembly empowered them.

Three subjects are reserved for the assembly of all residents: "everybody" (matters that concern all of them),
"charter" and "report". A mandate lets the representatives' meeting ("delegates") decide some of these. Its `record`
names what gave it: a paper record or a resolution's number. In `town`, `gh` is a community and `yx` a village.
`TODAY` is 24 November 2026.
"""

from __future__ import annotations

from datetime import timedelta

import pytest

from mulin.apps.deliberation import actions as floor
from mulin.apps.governance.actions import mandates
from mulin.core.refusals import Refusal
from tests.apps.governance.meeting_setup import ACTING, Sitting
from tests.core.street_setup import NOW, TODAY, later, sign_in_with_role

DAY = timedelta(days=1)


def record_mandate(place, **overrides):
    facts = {"subjects": ["everybody"], "record": "记录本第 3 页", "starts_on": TODAY, "ends_on": TODAY} | overrides
    return mandates.record_mandate(place=place, **facts, **ACTING)


def record_party_discussion(sitting):
    mandates.set_agenda_item_topic_category(
        order=1, subject="everybody", party_on=TODAY, party_record="支委会记录", **sitting.how
    )
    return sitting


def test_a_mandate_has_to_cover_subject_place_and_day(town):
    sitting = record_party_discussion(Sitting(town.gh, "delegates", "representative", listed=4).open())
    record_mandate(town.gh, subjects=["report"])
    record_mandate(town.yx)
    record_mandate(town.gh, starts_on=TODAY - DAY, ends_on=TODAY - DAY)
    with pytest.raises(Refusal, match="授权"):
        sitting.move()

    record_mandate(town.gh)
    own_resolution = sitting.resolve()

    # Only a resolution of the local assembly can give a mandate, and this one is the representatives' own.
    with pytest.raises(Refusal, match="不能作为授权依据。请填写本地"):
        record_mandate(town.gh, record=f"见{own_resolution}号决议")


def test_a_mandate_ends_with_its_resolution(town):
    assembly = Sitting(town.gh, "assembly", "resident", listed=2).open()
    with pytest.raises(Refusal, match="党组织"):
        assembly.move()

    resolution = record_party_discussion(assembly).resolve()
    record_mandate(town.gh, record=resolution)
    sitting = record_party_discussion(Sitting(town.gh, "delegates", "representative", listed=4).open())
    floor.revoke_resolution(number=resolution, reason="数错了", **ACTING)
    with pytest.raises(Refusal, match="授权"):
        sitting.move()


@pytest.mark.parametrize(
    "overrides",
    [
        pytest.param({"subjects": ["charter"]}, id="a_village_cannot_delegate_its_charter"),
        pytest.param({"ends_on": TODAY - DAY}, id="ends_before_it_starts"),
        pytest.param({"ends_on": TODAY.replace(year=2031) + DAY}, id="a_day_longer_than_five_years"),
    ],
)
def test_impossible_mandates_of_a_village_are_refused(town, overrides):
    with pytest.raises(Refusal):
        record_mandate(town.yx, **overrides)


def test_the_meetings_page_leads_to_what_is_missing(town):
    assembly = Sitting(town.gh, "assembly", "resident", listed=2)
    manage_url = f"/desk/meetings/{assembly.number}/"
    secretary = sign_in_with_role("secretary", town.gh)
    address = f"{manage_url}items/1/subject/"

    assert address in secretary.get(manage_url).text

    # The record of a party discussion is refused without that discussion's date, `party_on`.
    response = secretary.post(address, {"subject": "charter", "party_record": "支委会"})
    assert response.status_code == 422

    # An everyday matter is not reserved for the assembly and needs no party discussion, so the page stops asking.
    response = secretary.post(address, {"subject": "everyday"})
    assert response.status_code == 302
    assert "请登记研究日期" not in secretary.get(manage_url).text


def test_a_mandate_is_given_today_at_the_latest_and_covers_no_earlier_meeting(town):
    with pytest.raises(Refusal, match="不能晚于今天"):
        record_mandate(town.gh, starts_on=TODAY + DAY, ends_on=TODAY + DAY)

    sitting = Sitting(town.gh, "delegates", "representative", listed=4, start=later(days=-1)).open()
    mandates.set_agenda_item_topic_category(
        order=1, subject="everybody", party_on=TODAY - DAY, party_record="支委会记录", **sitting.how
    )
    record_mandate(town.gh)
    sitting.how["now"] = NOW
    with pytest.raises(Refusal, match="授权"):
        sitting.move()

    record_mandate(town.gh, starts_on=TODAY - DAY)
    motion = sitting.move()

    assert motion.state == "closed"  # `move` was not refused, and has closed the debate ready for the vote
