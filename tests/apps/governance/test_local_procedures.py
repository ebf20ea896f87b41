"""A secretary changes a figure for their own community, with its source and start date.

By default, an assembly has `notice_days=10`, `posting_days=15`, `summary_days=7` and no proxies. A law sets the first
two, which makes them binding: a community may not ask for fewer days than the law or the sub-district does. In the
helpers, `days` is how many days after today a change starts or a procedure is read.
"""

from __future__ import annotations

from datetime import timedelta

import pytest
import time_machine
from django.http import Http404
from django.test import Client

from mulin.core.meetings import actions, queries
from mulin.core.meetings.actions.procedures import create_procedure_version, override_procedure_locally
from mulin.core.meetings.forms.procedures import ProcedureForm
from mulin.core.meetings.queries.procedures import get_procedure_in_force
from mulin.core.meetings.rules import Share
from mulin.core.refusals import Refusal
from tests.core.street_setup import NOW, TODAY, later, make_viewer, sign_in_with_role

SOURCE = "省实施办法第 9 条"


def override_for_community(town, days=0, source=SOURCE, **figures):
    arguments = {"code": "assembly", "place": town.gh, "by": town.secretary, "now": NOW}
    return override_procedure_locally(figures=figures, starts_on=TODAY + timedelta(days), source=source, **arguments)


def set_for_sub_district(town, days=0, **figures):
    arguments = {"code": "assembly", "source": "街道办法", "by": make_viewer("office", town.street), "now": NOW}
    return create_procedure_version(figures=figures, starts_on=TODAY + timedelta(days), **arguments)


def get_community_procedure(town, days=0):
    return get_procedure_in_force("assembly", TODAY + timedelta(days), town.gh.path)


def test_local_figure_applies_in_its_community_from_its_start_date(town):
    override_for_community(town, days=5, notice_days=15, quorum=Share(2, 3))

    assert get_community_procedure(town, days=4).notice_days == 10
    local_procedure = get_community_procedure(town, days=5)
    assert local_procedure.notice_days == 15
    assert local_procedure.quorum == Share(2, 3)
    assert local_procedure.source("quorum") == SOURCE
    assert get_procedure_in_force("assembly", TODAY + timedelta(days=5), town.street.path).notice_days == 10


def test_local_override_is_refused_for_other_places_and_roles(town):
    arguments = {"code": "council", "figures": {"notice_days": 5}, "starts_on": TODAY, "source": SOURCE, "now": NOW}
    for place, by in ((town.street, town.secretary), (town.street, make_viewer("office", town.street))):
        with pytest.raises(Http404):
            override_procedure_locally(place=place, by=by, **arguments)
    with pytest.raises(Http404):
        override_procedure_locally(place=town.gh, by=make_viewer("worker", town.gh), **arguments)


def test_a_binding_figure_is_no_laxer_than_the_law_or_the_sub_district(town):
    with pytest.raises(Refusal, match="第 26 条规定“提前 10 天张贴”"):
        override_for_community(town, notice_days=9)

    # The law counts those who come in person towards an assembly's quorum, so a community may not allow proxies.
    with pytest.raises(Refusal, match="委托参会"):
        override_for_community(town, proxies=1)

    override_for_community(town, notice_days=12, summary_days=10)
    set_for_sub_district(town, days=3, notice_days=14, posting_days=20)

    assert get_community_procedure(town, days=2).notice_days == 12
    # From day 3, the sub-district's stricter 14 replaces the community's 12, and its 20 applies too. `summary_days`
    # is not binding, so the community's 10 stays.
    procedure = get_community_procedure(town, days=3)
    assert (procedure.notice_days, procedure.posting_days, procedure.summary_days) == (14, 20, 10)

    with pytest.raises(Refusal, match="街道办法"):
        override_for_community(town, days=3, notice_days=13)


def test_each_figure_keeps_its_source_and_can_be_taken_back(town):
    override_for_community(town, summary_days=10)
    override_for_community(town, days=1, source="居民公约", notice_days=12)

    procedure = get_community_procedure(town, days=1)
    assert procedure.source("summary_days") == SOURCE
    assert procedure.source("notice_days") == "居民公约"

    # Setting a figure back to the general one takes the override back, so the sub-district's next figure applies.
    override_for_community(town, days=2, summary_days=7)
    set_for_sub_district(town, days=3, summary_days=5)
    procedure = get_community_procedure(town, days=3)
    assert (procedure.summary_days, procedure.notice_days) == (5, 12)


@pytest.mark.parametrize("source", [" ", "\u200b", "?", "local", "law:residents:26"])
def test_a_source_cannot_pass_for_the_law_or_be_left_out(town, source):
    with pytest.raises(Refusal, match="依据"):
        override_for_community(town, source=source, notice_days=12)


@pytest.mark.parametrize(("days_ahead", "is_warned"), [(4, True), (5, False)])
def test_notice_period_that_only_the_community_sets_gives_a_warning(town, days_ahead, is_warned):
    code = "committees_discuss"  # it has no notice period by default
    arguments = {"place": town.gh, "by": town.secretary, "now": NOW}
    override_procedure_locally(code=code, figures={"notice_days": 5}, starts_on=TODAY, source=SOURCE, **arguments)
    meeting = actions.create_meeting(procedure=code, title="商议", **arguments)
    call_form = {"way": code, "title": "商议", "room": "礼堂", "starts_at": f"{TODAY + timedelta(days_ahead)} 19:00"}

    with time_machine.travel(NOW):
        desk = sign_in_with_role("secretary", town.gh)
        page = desk.post(f"/desk/meetings/{meeting.thread.number}/call/", call_form, follow=True).text

    assert "已保存。" in page
    assert ("如果通知还没有张贴，会议需要改期" in page) is is_warned


def test_the_page_changes_new_meetings_and_shows_everybody_why(town):
    arguments = {"by": town.secretary, "now": NOW}
    old_meeting = actions.create_meeting(procedure="assembly", title="旧会", place=town.gh, **arguments)
    actions.call_meeting(number=old_meeting.thread.number, starts_at=later(days=11), room="礼堂", **arguments)
    form = ProcedureForm(procedure=get_community_procedure(town))
    form_values = {field.name: field.value() for field in form} | {
        "notice_days": "１５",
        "starts_on": TODAY,
        "source": SOURCE,
    }
    with time_machine.travel(NOW):
        desk = sign_in_with_role("secretary", town.gh)
        address = f"/desk/procedures/assembly/{town.gh.code}/"

        assert address in desk.get("/procedures/assembly/").text
        assert desk.get(address.replace("assembly", "village_assembly")).status_code == 404
        response = desk.post(address, form_values, follow=True)
        assert SOURCE in response.text

        # A new meeting called 14 days ahead is one day short of the 15.
        new_meeting = actions.create_meeting(procedure="assembly", title="新会", place=town.gh, **arguments)
        call_form = {"way": "assembly", "title": "新会", "room": "礼堂", "starts_at": f"{TODAY + timedelta(14)} 19:00"}
        response = desk.post(f"/desk/meetings/{new_meeting.thread.number}/call/", call_form)
        assert "目前还差 1 天" in response.text

        general_page = Client().get("/procedures/assembly/").text
        assert SOURCE not in general_page
        assert f"?place={town.gh.code}" in general_page
        assert SOURCE in Client().get(f"/procedures/assembly/?meeting={new_meeting.thread.number}").text
        assert SOURCE not in Client().get(f"/procedures/assembly/?meeting={old_meeting.thread.number}").text
    assert queries.load_meeting_state(old_meeting).procedure.notice_days == 10
