"""Pairs that exist already, and visits and hours that were never booked.

In `street` it is 28 December 2026. Two of its residents are named 王建国, at the doors 401 and 402;
`street.people["王建国"]` is the one at 402.

`page.send(...)` posts the page's form and returns the next page; `page.submit(...)` also asserts that it was accepted.
`page.choose(label)` gives the form value that ticks the box with that label and no other box of its field.
"""

from __future__ import annotations

from datetime import date
from typing import Any

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.utils import timezone

from mulin.apps.care.actions.visits import confirm_or_deny_visit
from mulin.apps.care.imports.import_types import HELPERS, HOMES
from mulin.apps.care.models import Assessment, Helper, Pair, Visit
from mulin.apps.care.queries.matching import compute_pairing_proposal
from mulin.apps.care.table import export_helper_rows, export_household_rows
from mulin.apps.diary.models import DiaryEntry
from mulin.apps.timebank.models import Help
from mulin.core.access.viewers import build_login_viewer
from mulin.core.gate import SYSTEM
from mulin.core.imports.lists import import_list
from mulin.core.refusals import Refusal
from mulin.core.spreadsheet.fields import guess_column_mapping
from mulin.core.spreadsheet.reading import read_spreadsheet
from tests.browsing import Page
from tests.new_street import NewStreet, finish_import, list_verify_findings, undo_import
from tests.new_street import street as street  # noqa: PLC0414 - a fixture
from tests.portal.full_export.archives import export_all


def enter_pair(street: NewStreet, helper: str = "高立群", person: str = "钱美芳", **typed: Any) -> Page:
    form = street.open("/desk/care/", "worker").follow("登记结对")
    return form.send(helper=helper, person=person, **{"agreed": "on", **typed})


def enter_visits(street: NewStreet, *lines: dict[str, Any]) -> Page:
    values = {}
    for index, line in enumerate(lines, 1):
        values |= {f"{column}-{index}": value for column, value in line.items()}
    return street.open("/desk/care/visits/", "worker").follow("录入帮扶记录表").send(**values)


def confirm_and_approve(street: NewStreet, help_record: Help) -> Help:
    url = f"/desk/hours/{help_record.uuid}/"
    street.open(f"{url}?do=next", "colleague").submit()
    return Help.objects.get(pk=help_record.pk)


def test_existing_pair_is_entered_in_one_form_and_kept_by_later_proposals(street: NewStreet) -> None:
    refused_page = enter_pair(street, agreed=[])
    assert "须经本人同意才能登记" in refused_page.text

    accepted_page = enter_pair(street, since="2019-03-01")
    assert accepted_page.status == 200

    # Another household and another helper make a later proposal.
    for name, action, form_values in (
        ("孙国平", "assess", {"needs": "company", "risk": "4", "agreed": "on"}),
        ("贺敏", "enlist", {"kind": "party", "capacity": 3, "skills": "company", "trained_until": "2027-06-01"}),
    ):
        street.open(f"/desk/care/people/{street.people[name].uuid}/?do={action}", "worker").submit(**form_values)

    proposal = compute_pairing_proposal("BG/GH/", timezone.now())

    pair = Pair.objects.get()
    assert pair.state == "active"
    assert timezone.localdate(pair.began_at) == date(2019, 3, 1)
    assert pair.next_due == date(2027, 1, 27)  # today + the default interval of 30 days

    assessment = Assessment.objects.get(person=street.people["孙国平"])
    helper = Helper.objects.get(person=street.people["贺敏"])
    assert [(line.home, line.helper) for line in proposal.lines] == [(str(assessment.uuid), str(helper.uuid))]

    second_helper_page = enter_pair(street, helper="贺敏")
    assert "钱美芳已与高立群结对" in second_helper_page.text
    assert list_verify_findings() == []


def test_pairs_are_imported_and_the_import_is_undone(street: NewStreet) -> None:
    table = "序号,结对党员,帮扶对象,门牌,结对时间\n1,高立群,钱美芳,3幢302,2019.3.1\n2,高立群,王建国,3-402,\n"
    question = street.open("/desk/import/pairs/", "worker").send(file=SimpleUploadedFile("结对.csv", table.encode()))

    finished = finish_import(question.send(do="check", **question.choose("是，均已征得本人同意")))
    assert {pair.person for pair in Pair.objects.filter(state="active")} == {
        street.people["钱美芳"],
        street.people["王建国"],
    }
    assert Helper.objects.get().capacity == 2

    undo_import(finished)
    for model in (Pair, Helper, Assessment):
        assert model.objects.count() == 0, model


def test_an_unbooked_visit_earns_hours_only_after_a_colleague_has_seen_it(street: NewStreet) -> None:
    enter_pair(street)

    enter_visits(street, {"person": "钱美芳", "helper": "高立群", "day": "2026-11-02", "clock": "14:00", "minutes": 90})
    visit = Visit.objects.get()
    assert visit.state == "ended"
    assert Help.objects.count() == 0

    with pytest.raises(Refusal, match="不能自行核实"):
        confirm_visit(street, "worker", visit)
    confirm_visit(street, "colleague", visit)

    credited_help = confirm_and_approve(street, Help.objects.get())
    assert (credited_help.state, credited_help.minutes) == ("credited", 90)
    assert list_verify_findings() == []


def confirm_visit(street: NewStreet, role: str, visit: Visit) -> None:
    viewer = build_login_viewer(street.logins[role], today=timezone.localdate())
    confirm_or_deny_visit(visit=visit, happened=True, by=viewer, now=timezone.now())


def test_a_line_typed_twice_is_named_and_nothing_is_saved(street: NewStreet) -> None:
    line = {"person": "钱美芳", "helper": "高立群", "day": "2026-12-02"}

    page = enter_visits(street, line, {"person": "孙国平", "helper": "贺敏"}, line)

    assert "当天已登记过这次走访。" in page.main.xpath("string(.//tbody/tr[3])")
    assert Visit.objects.count() == 0
    assert DiaryEntry.objects.count() == 0


def test_the_sheet_takes_no_visit_without_a_helper(street: NewStreet) -> None:
    line = {"person": "钱美芳", "day": "2026-12-02"}
    refusal = enter_visits(street, line | {"minutes": "600", "outcome": "还行"})
    for reason in ("您本人的走访请用随手记", "不超过 480", "须填写开始时间", "没有“还行”这个结果"):
        assert reason in refusal.text

    assert not DiaryEntry.objects.exists()


def test_the_released_address_opens_the_note_and_still_takes_its_fields(street: NewStreet) -> None:
    url = "/desk/care/visits/?do=past"
    note = street.open(url, "worker")
    assert note.url == "/desk/diary/note/?how=visit"
    assert note.follow("录入帮扶记录表").url == "/desk/care/visits/?do=sheet"

    # A line without a helper is the worker's own visit. The outcome "thing" means that the community has to act.
    fields = {"key": "k", "person-0": "王建国", "day-0": "2026-12-02", "outcome-0": "thing", "outcome-9": "well"}
    fields |= {"person-1": "钱美芳", "helper-1": "高立群", "clock-1": "14:00", "minutes-1": "90", "outcome-1": "well"}
    client = street.get_client("worker")
    [(name, [answer])] = Page(client, url, fields).choose("王建国 · 3幢402").items()
    assert "已登记 2 次走访" in Page(client, url, fields | {name.replace("person-1", "person-0"): answer}).text

    visit = Visit.objects.get()
    assert (visit.minutes, visit.outcome, timezone.localdate(visit.began_at)) == (90, "well", date(2026, 12, 2))
    entry = DiaryEntry.objects.get(is_shared=False)
    assert (entry.text, entry.place, entry.follow_on) == (
        "走访王建国：有事要社区办。",
        street.people["王建国"].place,
        date(2026, 12, 28),  # a visit that found a problem is followed up on the day on which it is entered
    )


def test_hours_of_many_helpers_are_one_form(street: NewStreet) -> None:
    form = street.open("/desk/hours/", "worker").follow("补记时长")
    form_values = {"day": "2026-12-19", "began": "09:00", "ended": "11:00"}

    unknown_name_page = form.send(helpers="贺敏 林晓舟", **form_values)
    assert "是否登记“林晓舟”？ 未找到此人" in unknown_name_page.text

    form.submit(helpers="贺敏、高立群、段建军", **form_values)
    assert list(Help.objects.values_list("state", flat=True)) == ["given"] * 3

    repeated_page = form.open(form.url).send(helpers="贺敏", **form_values)
    assert "贺敏在该时段已有服务记录" in repeated_page.text

    credited_help = confirm_and_approve(street, Help.objects.earliest("pk"))
    assert credited_help.minutes == 120


def test_a_day_of_service_keeps_its_helpers_hours_in_step(street: NewStreet) -> None:
    # `write_up` records the activity in the work log, which gives each person named a record of hours (`Help`).
    page = street.write_up(
        "worker", category="service", title="楼道清理", clock="09:00", minutes=120, names="贺敏 高立群"
    )

    # The edit form has a box for each earlier participant. Only 贺敏 stays ticked, and 段建军 is added by name.
    form = page.follow("编辑")
    page = form.submit(names="段建军", **form.choose("贺敏"))
    assert sorted(Help.objects.filter(state="given").values_list("helper__name", flat=True)) == ["段建军", "贺敏"]

    confirm_and_approve(street, Help.objects.get(helper=street.people["贺敏"]))
    deletion_page = page.follow("删除").send()
    assert "贺敏的时长已审核入账" in deletion_page.text
    assert "1名志愿者经审核计入服务时长2小时。" in street.open("/desk/worklog/summary/").text


@pytest.mark.parametrize(("clock", "shown"), [("", "12月2日"), ("14:00", "12月2日 14:00")])
def test_visit_shows_only_as_much_of_its_time_as_was_entered(street: NewStreet, clock: str, shown: str) -> None:
    enter_pair(street)
    enter_visits(street, {"person": "钱美芳", "helper": "高立群", "day": "2026-12-02", "clock": clock})

    pair_url = f"/desk/care/pairs/{Pair.objects.get().uuid}/"
    for url in ("/desk/care/visits/", "/desk/care/confirm/", pair_url):
        text = street.open(url, "colleague").text
        assert shown in text, url
        assert "00:00" not in text, url
        assert "–14:00" not in text, url


def test_page_of_a_pair_leads_to_entering_its_visits_afterwards(street: NewStreet) -> None:
    enter_pair(street)

    form = street.open(f"/desk/care/pairs/{Pair.objects.get().uuid}/", "worker").follow("录入帮扶记录表")
    form.submit(**{"person-1": "钱美芳", "helper-1": "高立群", "day-1": "2026-12-02"})

    assert Visit.objects.get().pair == Pair.objects.get()


def test_exports_give_no_date_that_nobody_entered(street: NewStreet) -> None:
    form = street.open("/desk/care/?do=pairs", "worker")
    form.submit(text="志愿者 老人 结对时间\n高立群 钱美芳 2021年3月\n贺敏 孙国平", agreed="on")
    assert {helper.kind for helper in Helper.objects.all()} == {"volunteer"}

    archive = export_all(street)
    [name] = [name for name in archive.zip.namelist() if name.endswith("/结对.xlsx")]
    starts = [value for row in archive.read_table(name) for heading, value in row.items() if "开始时间" in heading]
    assert starts == ["2021-03", None]

    for kind, rows in (
        (HOMES, export_household_rows(Pair.objects.all())),
        (HELPERS, export_helper_rows(Helper.objects.all())),
    ):
        sheet = read_spreadsheet("\n".join(",".join(str(cell or "") for cell in row) for row in rows).encode())
        plan = import_list(kind, sheet, guess_column_mapping(kind.fields, sheet.head), by=SYSTEM, now=timezone.now())
        assert (plan.same, plan.problems) == (2, [])
