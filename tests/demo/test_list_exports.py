"""Every list of the office can be saved as a table, as long as the list on the page and in Chinese."""

from __future__ import annotations

import csv
import io

import pytest
from django.test import Client

from mulin.apps.voice.imports.columns import VOICES
from mulin.apps.voice.models import Commitment
from mulin.core.groups.models import Group
from mulin.core.meetings.models import Listed
from mulin.core.spreadsheet.fields import guess_column_mapping
from mulin.demo import build

# Each list's address, and the first heading of its table.
EXPORTED_ROW_FOR_ROW = {
    "/desk/people/": "姓名",
    "/desk/places/": "类别",
    "/desk/groups/": "名称",
    "/desk/nearby/facilities/": "名称",
    "/desk/matters/": "台账号",
    "/office/list/?state=running": "台账号",
    "/desk/calls/": "台账号",
    "/desk/meetings/": "台账号",
    "/desk/hours/?state=credited": "谁去帮",
    "/desk/hours/teams/": "义工队",
    "/desk/hours/asked/?past": "姓名",
    "/desk/care/contacts/": "哪里",
    "/desk/nearby/coming/": "哪一家",
    "/desk/told/": "台账号",
    "/desk/surveys/": "台账号",
    "/office/meetings/held/": "台账号",
    "/office/meetings/raised/": "台账号",
    "/desk/briefs/": "台账号",
    "/desk/press/?state=published": "台账号",
    "/desk/signs/": "立在哪里",
}
EXPORTED_WITH_OTHER_ROWS = {  # lines of the table are not rows of the page
    "/desk/voices/": "台账号",
    "/desk/resolutions/": "台账号",
    "/desk/hours/card/": "卡号",
    "/desk/care/?show=all": "姓名",
    "/desk/care/?list=helpers": "姓名",
    "/desk/care/?list=visits": "去谁家",
    "/office/meetings/": "社区",
    "/desk/rights/": "号码",
    "/desk/care/asks/": "姓名",
}


@pytest.fixture
def office(demo: build.DemoInfo, settings: object) -> Client:
    settings.MULIN_MODE = "demo"
    client = Client(headers={"accept-language": "en"})
    client.post("/demo/step/office/")
    return client


@pytest.fixture
def steward(office: Client) -> Client:
    office.post("/demo/step/steward/")
    return office


def _download_table(client: Client, path: str) -> list[list[str]]:
    separator = "&" if "?" in path else "?"
    response = client.get(f"{path}{separator}save=csv", follow=True)
    assert response.status_code == 200, path
    return list(csv.reader(io.StringIO(response.content.decode("utf-8-sig"))))


def test_every_row_of_a_list_is_in_its_table(office: Client) -> None:
    for path, first_heading in EXPORTED_ROW_FOR_ROW.items():
        page = office.get(path, follow=True)
        headings, *rows = _download_table(office, path)

        if path == "/desk/people/":
            # The residents are over 5,000, too many for a workbook to be made within the request.
            assert "save=xlsx" not in page.text
        else:
            assert "save=xlsx" in page.text, path
        assert headings[0] == first_heading, path
        assert len(rows) == page.context["page"].paginator.count, path
        assert all(len(row) == len(headings) for row in rows), path


def test_gaps_are_exported_row_for_row_and_then_who_is_uncounted(office: Client) -> None:
    path = "/desk/nearby/gaps/market/"
    gap_count = office.get(path).context["page"].paginator.count
    headings, *rows = _download_table(office, path)

    assert (headings[1], headings[-1]) == ("在哪里", "备注")
    assert sum(bool(row[1]) for row in rows) == gap_count
    assert {row[-1][:4] for row in rows[gap_count:]} == {"未计入："}


def test_exports_with_more_lines_than_their_page_are_rectangular(office: Client) -> None:
    for path, first_heading in EXPORTED_WITH_OTHER_ROWS.items():
        headings, *rows = _download_table(office, path)

        assert headings[0] == first_heading, path
        assert all(len(row) == len(headings) for row in rows), path


def test_saved_voices_are_known_by_their_number(office: Client) -> None:
    """The number keeps a re-import from adding the same voices again."""
    headings, *_rows = _download_table(office, "/desk/voices/")
    assert {"words", "number"} <= guess_column_mapping(VOICES, tuple(headings)).keys()


def test_steward_exports_the_logins(steward: Client) -> None:
    page = steward.get("/desk/logins/")
    headings, *rows = _download_table(steward, "/desk/logins/")

    assert headings == ["姓名", "登录名", "什么人", "哪里的", "角色", "能不能进门"]
    assert len(rows) == page.context["page"].paginator.count


def test_team_members_and_meeting_roll_are_exported(office: Client) -> None:
    team = office.get("/desk/hours/teams/").context["page"][0]
    member_headings, *_members = _download_table(office, f"/desk/hours/teams/{team.uuid}/")
    assert member_headings == ["姓名", "社区", "哪天参加"]

    meeting_number = Listed.objects.values_list("meeting__thread__number", flat=True)[0]
    roll_headings, *roll = _download_table(office, f"/desk/meetings/{meeting_number}/roll/")
    assert roll_headings[0] == "姓名"
    assert len(roll) == Listed.objects.filter(meeting__thread__number=meeting_number).count()


def test_commitments_are_exported(office: Client) -> None:
    headings, *rows = _download_table(office, "/desk/matters/?list=promises")

    assert headings[4:7] == ["答应了什么", "哪天答应的", "哪天前办好"]
    assert len(rows) == Commitment.objects.count()

    # The same browser signs in as a unit, which exports only its own matters.
    office.post("/demo/step/unit/")
    unit = Group.objects.get(name="桂花新村物业")
    _headings, *unit_rows = _download_table(office, "/unit/")
    unit_column = 7
    assert {row[unit_column] for row in unit_rows} == {unit.name}
    assert "save=xlsx" in office.get("/unit/").content.decode()
