"""The staff pages of mandatory reports."""

import pytest
from django.utils import timezone

from mulin.apps.reporting.models import Report
from tests.browsers import signed_in
from tests.staff_pages import read_filled_button, read_rows
from tests.world import build_world

pytestmark = pytest.mark.django_db


def test_a_report_is_noted_and_then_reported_or_dismissed_by_a_colleague():
    place = build_world().gh
    worker, colleague = (signed_in(name, "worker", place) for name in ("gh-worker", "gh-colleague"))
    report_form = {"kind": "child", "place": place.path, "text": "孩子没有人照看"}
    first_url, second_url = (worker.post("/must-report/", report_form).url for _each in range(2))

    assert read_filled_button(worker.get(first_url).text) == ("登记报告结果", f"{first_url}?do=report")
    assert ["?do=dismiss" in client.get(first_url).text for client in (worker, colleague)] == [False, True]

    authority_form = {"authority": "police", "at": f"{timezone.localtime():%Y-%m-%dT%H:%M}", "text": "张警官"}
    assert worker.post(first_url, authority_form).url == first_url
    assert worker.post(second_url, {"dismiss": "1", "text": "记重了"}).status_code == 422
    assert colleague.post(second_url, {"dismiss": "1", "text": "记重了"}).url == second_url
    assert not Report.objects.filter(closed_at=None).exists()
    for state, word in (("reported", "已报告"), ("dismissed", "已撤销")):
        assert [row[1] for row in read_rows(worker.get(f"/desk/must-report/?state={state}").text)] == [word]
