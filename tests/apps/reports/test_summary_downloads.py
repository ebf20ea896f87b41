"""A work summary says how it differs from the version that was downloaded. The table is filled on 28 December 2026."""

from __future__ import annotations

from datetime import timedelta
from io import BytesIO

import docx
from django.utils import timezone
from time_machine import TimeMachineFixture

from mulin.apps.reports.models import SummaryDownload
from mulin.core.gate import SYSTEM
from mulin.core.people.changes.erasure import erase_person
from tests.apps.rounds.running_tables import create_table, type_payment
from tests.contact_pages import mark_as_alone
from tests.new_street import NOW, NewStreet, street
from tests.roll_pages import get_person
from tests.round_pages import answer_door, get_row, open_row_door

__all__ = ["street"]

SUMMARY = "/desk/worklog/summary/?from=2026-12-01&to=2026-12-31&place=BG/GH/"
NOTICE = "下载的版本不同"


def download_summary(street: NewStreet) -> str:
    response = street.open(SUMMARY, "office").client.get(f"{SUMMARY}&save=docx")
    return "".join(paragraph.text for paragraph in docx.Document(BytesIO(response.getvalue())).paragraphs)


def test_an_erasure_and_a_late_visit_show_as_changes(street: NewStreet, time_machine: TimeMachineFixture) -> None:
    mark_as_alone("高立群", "贺敏", "段建军")
    create_table(title="“医保”贺敏等")
    type_payment(get_row("贺敏"), "已缴费")
    download_summary(street)
    assert not SummaryDownload.objects.exists()  # the month has days to come

    time_machine.move_to(NOW + timedelta(days=8), tick=True)
    street.sign_everybody_out()
    assert "“‘医保’某居民等”1人" in download_summary(street)
    assert "医保" not in str(SummaryDownload.objects.get().sentences)
    assert NOTICE not in street.open(SUMMARY, "office").text

    erase_person(person=get_person("贺敏"), by=SYSTEM, now=timezone.now())
    text = street.open(SUMMARY, "office").text
    assert "1月5日下载的版本不同" in text
    assert "下载时 ……1人……。 现为 无" in text

    for name in ("高立群", "段建军"):
        answer_door(open_row_door(street, name), {"缴费情况": "已缴费"}, day="2026-12-29")
    paper = download_summary(street)
    assert "”2人" in paper
    assert NOTICE not in paper

    notice = street.open(SUMMARY, "office").text.partition("现将")[0]
    assert "下载时 ……1人……。 现为" in notice
    assert "”2人" in notice
    assert NOTICE not in street.open(SUMMARY.replace("BG/GH/", "own"), "office").text
    assert NOTICE not in street.open(SUMMARY.replace("12-01", "12-02"), "office").text

    # An earlier release worded its totals differently.
    street.write_up(headcount=23, day="2026-12-27")
    SummaryDownload.objects.update(sentences={"议事": ["召开恳谈议事会1场，完成登记表1张。"]})
    assert NOTICE not in street.open(SUMMARY, "office").text
    SummaryDownload.objects.update(sentences={"议事": ["召开恳谈议事会2场，完成登记表1张。"]})
    assert "下载时 召开恳谈议事会2场。 现为 召开恳谈议事会1场。" in street.open(SUMMARY, "office").text

    SummaryDownload.objects.update(by="login:colleague")
    assert NOTICE not in street.open(SUMMARY, "office").text
