"""What somebody did before dying can still be written down afterwards."""

from __future__ import annotations

import pytest

from mulin.apps.care.models import Visit
from mulin.apps.culture.models import Presence
from mulin.apps.timebank.models import Help
from mulin.core.meetings.models import Attendance
from mulin.core.worklog.models import Writeup
from tests.new_street import NewStreet, list_verify_findings
from tests.new_street import street as street  # noqa: PLC0414 - a fixture


@pytest.fixture(autouse=True)
def _record_death(street: NewStreet) -> None:
    """The party member 吕福生 died on 22 December."""
    street.add_members()
    record = street.open(f"/desk/people/{street.people['吕福生'].uuid}/")
    (url, *_others) = record.main.xpath('.//a[contains(., "去世")]/@href')
    record.open(url).submit(on="2026-12-22", died="on")


def test_deceased_is_recognised_only_for_days_before_his_death(street: NewStreet) -> None:
    form = street.open_branch().follow("补记").submit(day="2026-12-15", list_members="1")
    form.submit(category="party_day", title="清理楼道", **form.choose("吕福生"))
    street.write_up(category="activity", title="剪纸课", day="2026-12-18", names="吕福生")
    # For a day after his death the form asks back, and stores the name without the person.
    question = street.write_up(category="activity", title="包饺子", day="2026-12-26", names="吕福生")
    question.submit(**question.choose("以上都不是，仅登记姓名"))

    person = street.people["吕福生"]
    assert Attendance.objects.get().person == person
    assert list(Presence.objects.order_by("pk").values_list("person", flat=True)) == [person.pk, None]
    assert list_verify_findings() == []


def test_earlier_visit_and_hours_of_the_deceased_can_be_entered(street: NewStreet) -> None:
    # A line without a day takes the day of the line above, so 吕福生's visit is on 22 December, the day he died.
    visit_fields = {
        "person-1": "钱美芳",
        "helper-1": "贺敏",
        "day-1": "2026-12-22",
        "person-2": "吕福生",
        "helper-2": "段建军",
    }
    question = street.open("/desk/care/visits/?do=sheet", "worker").send(**visit_fields)
    question.submit(**question.choose("吕福生"))
    street.open("/desk/hours/?do=past", "worker").submit(
        helpers="吕福生", day="2026-12-17", began="9:00", ended="10:00"
    )

    assert Visit.objects.latest("pk").pair.person == street.people["吕福生"]
    assert Help.objects.get().helper == street.people["吕福生"]
    assert list_verify_findings() == []


@pytest.mark.parametrize("field", ["role-chair-0", "role-recorder-0", "role-absent-0", "opinion-speaker-0"])
def test_a_role_after_his_death_is_asked_about_once(street: NewStreet, field: str) -> None:
    typed = {"category": "work", "opinion-text-0": "路灯要修。", field: "贺敏、吕福生"}
    earlier = street.open("/desk/worklog/new/", "secretary").submit(title="月中例会", day="2026-12-18", **typed)
    assert "月中例会" in earlier.text

    question = street.open("/desk/worklog/new/", "secretary").send(title="月底例会", day="2026-12-26", **typed)
    assert "档案显示“吕福生”已去世" in question.text
    assert Writeup.objects.count() == 1

    record = question.submit(**question.choose("已核对，仍然登记"))
    assert "贺敏、吕福生" in Writeup.objects.latest("pk").proceedings
    record.follow("编辑").submit(room="二楼")

    # The earlier meeting is asked about when it moves past his death.
    assert "档案显示“吕福生”已去世" in earlier.follow("编辑").send(day="2026-12-23").text
