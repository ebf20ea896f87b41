"""From a resident's words to the judged result, through the pages alone.

These are rows 1, 5, 19 and 21 of the table of practices in the mission statement of the project.

Each test begins on 1 December 2026. The only residents are the ten `RESIDENTS`, each at a door of their own.
"""

from __future__ import annotations

import re

import pytest
from django.urls import reverse
from django.utils import timezone
from time_machine import TimeMachineFixture

from mulin.apps.surveys.models import Invitation
from mulin.apps.surveys.queries.surveys import get_invitation_code
from mulin.operations.nightly import queue_due_nightly_jobs
from tests.mission.installation import (
    COLLEAGUE,
    OFFICE,
    PASSER_BY,
    RESIDENTS,
    WORKER,
    Installation,
    run_jobs,
)


@pytest.mark.main_path("diary", "basics")
def test_a_diary_entry_becomes_a_report_that_its_speaker_calls_solved(site: Installation) -> None:
    words = "高立群说，1幢门口的路灯不亮了。"
    diary = site.open("/desk/diary/", WORKER).press("保存", text=words, door="1幢101")
    assert diary.follow("2026 年").content.startswith(b"%PDF")
    diary.follow(words).follow("登记为诉求").submit()

    report = site.open(reverse("voice:pile"), WORKER).open_first_row()
    matter = report.follow("受理").press("受理", title="1幢路灯不亮", category="shared", ask="安和物业")
    matter.follow("办结").press("办结", text="灯换好了", without_photo="on", told_by="负责人")

    call = site.open("/desk/calls/", COLLEAGUE).follow("登记回访")
    call.press("保存回访", solved="yes", heard="yes", satisfied="5", how="phone")
    assert re.search("1幢路灯不亮 .*居民确认已解决", site.open("/matters/", PASSER_BY).text)


@pytest.mark.main_path("briefs")
def test_a_matter_is_carried_up_in_a_proposal_and_answered(site: Installation) -> None:
    site.open("/desk/say/", WORKER).press("保存", door="1幢101", name="高立群", words="河边的路太黑。")
    report = site.open(reverse("voice:pile"), WORKER).open_first_row()
    matter = report.follow("受理").press("受理", title="河边没有路灯", category="shared")

    form = site.open("/desk/briefs/", OFFICE).follow("新增建议")
    choice = form.submit(title="增设路灯", asked="区住建局", ask="请在河边增设路灯。")
    matter_number = matter.url.split("/")[-2]  # the address ends in /NUMBER/
    proposal = choice.open(f"?do=add&matter={matter_number}").submit()
    proposal = proposal.follow("公布建议").submit()
    proposal = proposal.follow("登记答复").submit(text="列入明年的计划。", on="2026-12-01")

    public_url = proposal.follow("预览公开页面").url
    public_text = site.open(public_url, PASSER_BY).text
    assert "河边没有路灯" in public_text
    assert "列入明年的计划。" in public_text


@pytest.mark.main_path("surveys")
def test_a_survey_on_paper_is_published(site: Installation, time_machine: TimeMachineFixture) -> None:
    form = site.open("/desk/surveys/", OFFICE).follow("新增问卷")
    survey = form.submit(title="需要什么", purpose="定明年先办的事", place="桂花社区", closes_on="2026-12-20")
    survey.follow("添加题目").submit(label="最需要什么", options="食堂\n活动室")
    survey.follow("抽样").follow("调查全部住户").submit()
    survey.open(survey.url).follow("开始调查").submit()

    form = site.open(survey.url, WORKER).press("录入纸质问卷")
    printed_codes = [get_invitation_code(invitation) for invitation in Invitation.objects.all()]
    # Answers on paper are typed as option numbers, counted from 1. Every household gives the third age group and, to
    # the first question (`q1`), the first option, 食堂.
    for code in printed_codes:
        form = form.press("保存本份", code=code, age=3, q1=1)
    survey.open(survey.url).follow("结束回收").submit()

    # Results cannot be published while the closing can still be undone, so the office waits until the next day.
    site.move_to(time_machine, "2026-12-02T09:00")
    site.open(survey.url, OFFICE).follow("公布结果").submit()
    public_text = site.open(survey.url.removeprefix("/desk"), PASSER_BY).text
    assert "共抽取 10 户，其中 10 户作答" in public_text
    assert "食堂 100%" in public_text


@pytest.mark.main_path("distances")
def test_the_four_distances_count_an_activity_that_was_written_up(
    site: Installation, time_machine: TimeMachineFixture
) -> None:
    """The "four distances" are the public monthly indicators of voice, care, culture and contact with residents."""
    form = site.open("/desk/worklog/", WORKER).follow("补记")
    form.submit(category="activity", title="健康讲座", day="2026-11-20", names="\n".join(RESIDENTS))

    # A nightly job stores the indicators of a month once it has ended; this run stores December's.
    site.move_to(time_machine, "2027-01-02T09:00")
    queue_due_nightly_jobs(timezone.now())
    run_jobs()

    assert "每 100 位居民中，有 100 位一年内在活动中实名签到过。" in site.open("/distances/", PASSER_BY).text
