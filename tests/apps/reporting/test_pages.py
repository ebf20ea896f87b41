"""The staff pages of mandatory reports."""

import pytest
from django.utils import timezone

from mulin.apps.reporting.models import Report
from tests.browsers import signed_in
from tests.staff_pages import read_filled_button, read_rows
from tests.world import build_world

pytestmark = pytest.mark.django_db


@pytest.mark.main_path("basics")
def test_a_report_is_noted_and_then_reported_or_dismissed_by_a_colleague():
    place = build_world().gh
    worker = signed_in("gh-worker", "worker", place)
    colleague = signed_in("gh-colleague", "worker", place)
    report_form = {"kind": "child", "place": place.path, "text": "孩子没有人照看"}
    first_url = worker.post("/must-report/", report_form).url
    second_url = worker.post("/must-report/", report_form).url

    assert read_filled_button(worker.get(first_url).text) == ("登记报告结果", f"{first_url}?do=report")
    assert "?do=dismiss" not in worker.get(first_url).text
    assert "?do=dismiss" in colleague.get(first_url).text

    authority_form = {"authority": "police", "at": f"{timezone.localtime():%Y-%m-%dT%H:%M}", "text": "张警官"}
    reported = worker.post(first_url, authority_form)
    assert reported.url == first_url

    dismissed_by_author = worker.post(second_url, {"dismiss": "1", "text": "记重了"})
    assert dismissed_by_author.status_code == 422

    dismissed_by_colleague = colleague.post(second_url, {"dismiss": "1", "text": "记重了"})
    assert dismissed_by_colleague.url == second_url
    assert not Report.objects.filter(closed_at=None).exists()

    for state, label in (("reported", "已报告"), ("dismissed", "已撤销")):
        rows = read_rows(worker.get(f"/desk/must-report/?state={state}").text)
        state_labels = [row[1] for row in rows]
        assert state_labels == [label]
