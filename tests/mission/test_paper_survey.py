"""A community of two staff enters its paper questionnaires in one table."""

from __future__ import annotations

import pytest
from time_machine import TimeMachineFixture

from mulin.apps.surveys.models import Invitation, SurveyAnswer
from mulin.apps.surveys.queries.surveys import get_invitation_code
from tests.browsing import Page
from tests.mission.installation import PASSER_BY, SECRETARY, WORKER, Installation, build_csv

QUESTIONS = "1. 最需要什么？\nA.食堂 B.活动室\n2. 何时有空？（多选）\n上午\n下午\n晚上\n3. 其他建议"
HEADINGS = "年龄,最需要什么,第2题,其他建议"
THIRTY = ["67,A,AC,", "3,1,13,", ",食堂,上午、晚上,", "45岁,b,下午,多种树", "80,②,2,"] * 6


def write_survey(site: Installation, **changes: str) -> Page:
    values = {"title": "需要什么", "purpose": "定明年先办的事", "questions": QUESTIONS, "closes_on": "2026-12-18"}
    return site.open("/desk/surveys/", SECRETARY).follow("新增问卷").submit(**values | changes)


def upload(site: Installation, survey: Page, *lines: str) -> Page:
    return site.open(survey.url, WORKER).follow("批量录入答卷").send(file=build_csv(*lines))


@pytest.mark.main_path("surveys")
def test_a_survey_of_thirty_sheets_is_published_in_five_forms(
    small_site: Installation, time_machine: TimeMachineFixture
) -> None:
    survey = write_survey(small_site).follow("开始调查").submit()
    table = upload(small_site, survey, HEADINGS, *THIRTY)
    assert "共 30 份，其中 30 份没有问卷码" in table.text
    assert "1 60 到 74 岁 食堂 上午、晚上 2" in table.text
    assert not SurveyAnswer.objects.exists()

    table.press("保存")
    survey.open(survey.url).follow("结束并公布结果").submit()
    small_site.move_to(time_machine, "2026-12-01T09:15")

    results = small_site.open(survey.url.removeprefix("/desk"), PASSER_BY).text
    assert "共 30 份，均为自愿填写，不代表全体居民，因此不计算误差" in results
    assert "食堂 60%" in results
    assert "下午 40%" in results
    assert len(small_site.sent_forms) == 5


def test_a_publication_is_taken_back_for_forgotten_sheets(
    small_site: Installation, time_machine: TimeMachineFixture
) -> None:
    survey = write_survey(small_site).follow("开始调查").submit()
    upload(small_site, survey, HEADINGS, *[",A,,"] * 17).press("保存")
    closed = survey.open("?do=finish").submit()
    assert "结果自动公布" in closed.text
    closed.press("撤销，继续回收")

    saved = upload(small_site, survey, HEADINGS, *[",B,,"] * 3).press("保存")
    assert "食堂（17 份）、活动室（3 份）" in saved.text
    assert "（3 份）" not in survey.open("?do=close").submit().text  # the secretary typed none

    small_site.move_to(time_machine, "2026-12-01T09:15")
    preview = small_site.open(survey.url, SECRETARY).follow("预览结果")
    assert "多数答卷选择：食堂。" in preview.text
    assert "以下选项不予显示：活动室" in preview.text


def test_a_file_that_comes_again_adds_only_its_new_rows_and_a_batch_is_taken_back(small_site: Installation) -> None:
    survey = write_survey(small_site).follow("开始调查").submit()
    assert "文件为空" in upload(small_site, survey, " ").text

    table = upload(small_site, survey, HEADINGS, *THIRTY[:5])
    table.press("保存")
    table.press("保存")
    again = upload(small_site, survey, HEADINGS, "30,A,B,", *THIRTY[:5])
    assert "有 5 行与已录入的答卷相同" in again.text
    assert "请选择是否跳过" in again.send().text
    saved = again.press("保存", repeats="skip")
    assert SurveyAnswer.objects.count() == 6

    saved.follow("撤销一批答卷").submit(stack=SurveyAnswer.objects.earliest("pk").stack)
    assert SurveyAnswer.objects.get().values == '{"q1":[1],"q2":[2]}'


def test_a_past_survey_is_typed_with_a_mistake(small_site: Installation) -> None:
    draft = write_survey(
        small_site, opens_on="2026-11-02", closes_on="2026-11-20", questions="1. 看法（观点表态）\n收费\n种树\n2. 建议"
    )
    question = draft.follow("开始调查").send()
    survey = question.submit(**question.choose("已核对"))

    table = survey.follow("批量录入答卷").send(**{"q1_2-1": "还行", "q2-1": "想有个食堂", "reply-1": "需要"})
    assert "“还行”与本题选项不符" in table.text
    assert "留言已登记为诉求" in table.send(**{"q1_2-1": "不同意"}).press("保存").text
    assert SurveyAnswer.objects.get().values == '{"q1":[0,2]}'

    assert "本份没有问卷码" in survey.press("录入纸质问卷").press("保存本份", age=3, q1=11).text


def test_codes_count_once_and_work_again_after_their_batch_is_taken_back(small_site: Installation) -> None:
    survey = write_survey(small_site)
    survey.follow("抽样").follow("调查全部住户").submit()
    survey = survey.follow("开始调查").submit()
    first, second = map(get_invitation_code, Invitation.objects.all()[:2])
    survey.press("录入纸质问卷").press("保存本份", door="phone", code=first, age=3, q1=2)
    lines = ("问卷码,年龄,Q1", f"{first},3,A", f"{second},3,A")

    assert "问卷码不正确" in upload(small_site, survey, *lines, "XXXX,3,A").send().text
    assert SurveyAnswer.objects.count() == 1

    upload(small_site, survey, *lines).press("保存")
    saved = upload(small_site, survey, *lines).press("保存")
    assert "第 1、2 行已经录过" in saved.text

    form = saved.follow("撤销一批答卷")
    assert "同事录入" not in form.text
    form.submit(stack=SurveyAnswer.objects.latest("pk").stack)
    assert list(SurveyAnswer.objects.values_list("door", "replaced_at")) == [("phone", None)]
    assert Invitation.objects.filter(outcome="answered").count() == 1
