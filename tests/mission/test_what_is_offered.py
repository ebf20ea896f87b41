"""In a community with two staff, no link or button leads to a refusal, and nothing typed or sent is lost or doubled."""

from __future__ import annotations

from mulin.apps.press.models import Issue
from mulin.apps.voice.models import Voice
from mulin.core.jobs.models import Job
from mulin.core.people.models import Person
from tests.browsing import Page
from tests.mission.installation import SECRETARY, WORKER, Installation, run_jobs


def record_report(site: Installation, words: str) -> str:
    """Take a report at the counter, and return the address of its staff page."""
    site.open("/desk/say/", WORKER).press("保存", door="1幢101", name="高立群", words=words)
    return f"/desk/voice/{Voice.objects.latest('pk').thread.number}/"


def list_buttons(page: Page) -> list[str]:
    return [button.text_content().strip() for button in page.main.xpath('.//form[@method="post"]//button')]


def test_only_who_may_set_the_emergency_phones_gets_the_link(small_site: Installation) -> None:
    url = record_report(small_site, "楼道里有很重的煤气味")

    assert "设置应急电话" in small_site.open(url, SECRETARY).text
    assert "请立即" in small_site.open(url, WORKER).text
    assert "设置应急电话" not in small_site.open(url, WORKER).text


def test_the_reason_for_joining_a_report_to_a_matter_is_shown(small_site: Installation) -> None:
    first_report = small_site.open(record_report(small_site, "楼道灯不亮"), WORKER)
    first_report.follow("受理").press("受理", title="修楼道灯", category="other", ask="安和物业")
    number = Voice.objects.get().thread.number

    form = small_site.open(record_report(small_site, "晚上下楼看不见") + "?do=link", WORKER)
    form.submit(number=number, reason="同一个单元的灯")

    assert "同一个单元的灯" in small_site.open(f"/t/{number}/", WORKER).text


def test_a_task_that_is_hers_alone_has_no_button_to_claim_it(small_site: Installation) -> None:
    draft = small_site.open("/desk/press/new/?kind=notice", WORKER).submit(title="停水", text="星期五上午停水。")
    url = draft.url.partition("?")[0]
    small_site.open(f"{url}?do=send", WORKER).submit()
    small_site.open(f"{url}?do=back", SECRETARY).submit(note="写上几点")
    task_list = small_site.open("/desk/tasks/?kind=press.returned", WORKER)
    (token,) = task_list.main.xpath('.//input[@name="id"]/@value')

    page = task_list.open(f"/desk/tasks/?do=take&id={token}")

    assert "无法认领" in page.text
    assert list_buttons(page) == []


def test_an_act_that_was_partly_overwritten_has_no_button_to_undo_it(small_site: Installation) -> None:
    url = f"/desk/people/{Person.objects.get(name='贺敏').uuid}/"
    small_site.open(f"{url}edit/", WORKER).submit(name="贺小敏", birth_year="1951")
    small_site.open(f"{url}edit/", WORKER).submit(name="贺晓敏")
    history = small_site.open(f"{url}changes/", WORKER)
    last_act_url, earlier_act_url, *_older = history.main.xpath('.//a[contains(@href, "/undo/")]/@href')

    page = history.open(earlier_act_url)

    assert "相关内容此后又被修改，无法恢复原值。" in page.text
    assert list_buttons(page) == []
    assert list_buttons(history.open(last_act_url)) == ["确认撤销"]


def test_a_newspaper_that_is_begun_twice_is_laid_out_once(small_site: Installation) -> None:
    form = small_site.open("/desk/newspaper/new/", SECRETARY)
    first_url = form.submit().url
    run_jobs()
    job_count = Job.objects.count()

    assert form.submit().url == first_url
    assert Issue.objects.count() == 1
    assert Job.objects.count() == job_count
