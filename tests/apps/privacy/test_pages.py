"""The office's pages for assessment sheets."""

import pytest
from django.utils import timezone

from mulin.apps.privacy.models import Sheet
from mulin.apps.privacy.rules import QUESTIONS
from mulin.core.records import tasks as records_tasks
from tests.browsers import signed_in
from tests.staff_pages import read_filled_button, read_rows
from tests.world import build_world

pytestmark = pytest.mark.django_db


@pytest.mark.main_path("basics")
def test_an_audit_is_submitted_approved_by_a_colleague_and_filed():
    street = build_world().street
    author = signed_in("office-1", "office", street)
    colleague = signed_in("gh-colleague", "office", street)
    form_values = {"subject": "课程报名", "year": 2025, **dict.fromkeys(QUESTIONS["audit"], "查过了")}
    sheet_url = author.post("/desk/privacy/new/audit/", form_values).url

    assert read_filled_button(author.get(sheet_url).text) is None
    assert read_filled_button(colleague.get(sheet_url).text) == ("审批", f"{sheet_url}?do=decide")

    approval = colleague.post(sheet_url, {"approved": "yes"})
    assert approval.url == sheet_url
    unfiled_rows = read_rows(author.get("/desk/privacy/?state=unfiled").text)
    assert [subject for subject, *_cells in unfiled_rows] == ["课程报名"]
    assert read_filled_button(author.get(sheet_url).text) == ("登记报送", f"{sheet_url}?do=file")

    filing = author.post(sheet_url, {"authority": "区网信办", "on": timezone.localdate()})
    assert filing.url == sheet_url
    assert "区网信办" in author.get(sheet_url).text
    assert read_rows(author.get("/desk/privacy/?state=unfiled").text) == []


def test_a_returned_sheet_waits_for_its_author_until_it_is_submitted_again():
    street = build_world().street
    author = signed_in("office-1", "office", street)
    colleague = signed_in("gh-colleague", "office", street)
    new_url = "/desk/privacy/new/impact/"

    def submit(client, subject):
        answers = dict.fromkeys(QUESTIONS["impact"], "查过了")
        return client.post(new_url, {"subject": subject, "year": 2026, **answers}).url

    def get_returned_subjects():
        """The subjects of the returned sheets that are among the author's tasks."""
        viewer = author.get(new_url).wsgi_request.viewer
        tasks = records_tasks.list_open_tasks(viewer, now=timezone.now(), only="privacy.sheet")
        returned_subjects = set(Sheet.objects.filter(approved=False).values_list("subject", flat=True))
        return {task.text for task in tasks} & returned_subjects

    def get_prefilled_subject(client, address):
        return client.get(address).context["form"].initial.get("subject")

    sheet_urls = {subject: submit(author, subject) for subject in ("课程报名", "门禁照片")}
    for sheet_url in sheet_urls.values():
        colleague.post(sheet_url, {"approved": "no", "note": "写明保存多久"})
    assert get_prefilled_subject(colleague, new_url) is None

    # A returned sheet of the colleague is no task of the author.
    colleagues_sheet_url = submit(colleague, "借书登记")
    author.post(colleagues_sheet_url, {"approved": "no", "note": "写明谁能看"})
    assert get_returned_subjects() == {"课程报名", "门禁照片"}

    for subject, sheet_url in sheet_urls.items():
        _label, resubmit_url = read_filled_button(author.get(sheet_url).text)
        assert get_prefilled_subject(author, resubmit_url) == subject
    assert get_prefilled_subject(author, f"{new_url}?from=nothing") is None

    # A sheet on a subject that was used before replaces only the returned sheet on that subject.
    submit(author, "课程报名")
    assert get_returned_subjects() == {"门禁照片"}
    assert get_prefilled_subject(author, new_url) == "门禁照片"

    # The author may have been asked to change the subject. So a sheet on a new subject replaces any of the author's
    # sheets that were returned before it.
    submit(author, "门禁的人脸照片")
    assert get_returned_subjects() == set()
    assert get_prefilled_subject(author, new_url) is None
