"""In a community with two staff, no link or button leads to a refusal, and nothing typed or sent is lost or doubled."""

from __future__ import annotations

from mulin.apps.care.models import Assessment, Pair
from mulin.apps.press.models import Issue
from mulin.apps.voice.models import Voice
from mulin.core.access.models import RoleGrant
from mulin.core.groups.models import Group
from mulin.core.jobs.models import Job
from mulin.core.meetings.models import Attendance, Listed
from mulin.core.people.models import Person
from tests.browsing import Page
from tests.mission.installation import (
    ADMIN,
    PARTY_MEMBERS,
    PASSER_BY,
    SECRETARY,
    VILLAGE_WORKER,
    WORKER,
    Installation,
    build_csv,
    run_jobs,
)
from tests.mission.test_what_exists import paste_pairs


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


def test_a_withdrawn_report_has_no_button_to_withdraw_it(small_site: Installation) -> None:
    small_site.open("/say/", PASSER_BY).submit(words="楼道灯不亮")
    url = f"/slip/{Voice.objects.get().thread.number}/"
    small_site.open(f"{url}withdraw/", PASSER_BY).submit()

    page = small_site.open(f"{url}forget/", PASSER_BY)

    assert page.url == url
    assert "该反映已撤回。" in page.text


def test_a_cancelled_meeting_has_no_button_to_prepare_it(small_site: Installation) -> None:
    form = small_site.open("/desk/meetings/new/", SECRETARY).submit(way="居民听证会", title="停车收费听证会")
    meeting = form.press("保存并公布", starts_at="2026-12-10T09:00", room="会议室")
    meeting.follow("应到名单").follow("新增人员").press("加入名单", names="贺敏")
    meeting.open("cancel/").submit(reason="改期")

    for url in ("invitations/", "item/", "posted/", f"roll/{Listed.objects.get().uuid}/off/"):
        page = meeting.open(url)

        assert "该会议已取消。" in page.text
        assert list_buttons(page) == []


def test_a_sign_in_is_deleted_from_a_meeting_that_was_written_up(small_site: Installation) -> None:
    form = small_site.open_branch().follow("补记")
    form.submit(category="talk", title="恳谈会", day="2026-11-30", room="会议室", **form.choose(*PARTY_MEMBERS))
    seat = Attendance.objects.get(name="贺敏")

    form = small_site.open(f"/desk/meetings/{seat.meeting.thread.number}/seat/{seat.uuid}/who/?do=strike", SECRETARY)

    assert "已删除贺敏的签到。" in form.submit().text


def test_a_stand_in_cannot_be_asked_for_a_helper_who_is_not_away(small_site: Installation) -> None:
    paste_pairs(small_site, "高立群 钱美芳 2021年3月")

    page = small_site.open(f"/desk/care/pairs/{Pair.objects.get().uuid}/stand-in/", WORKER)

    assert "该帮扶人未请假，无需替班。" in page.text
    assert "安排替班" not in list_buttons(page)


def test_a_serving_member_has_no_button_to_leave_the_roll(small_site: Installation) -> None:
    committee = Group.objects.get(kind="committee")
    offices = small_site.open(f"/desk/groups/{committee.uuid}/offices/?do=give", SECRETARY)
    offices.submit(who="贺敏", title="委员", starts_on="2026-01-01")
    form = small_site.open("/desk/meetings/new/?all=1", SECRETARY).submit(way="delegates", title="例会")
    meeting = form.press("保存并公布", starts_at="2026-12-20T09:00", room="会议室")

    page = meeting.open(f"roll/{Listed.objects.get(name='贺敏').uuid}/off/")

    assert "贺敏 仍在任，是本会议的组成人员" in page.text
    assert list_buttons(page) == []


def test_care_that_she_no_longer_consents_to_is_not_offered_for_resuming(small_site: Installation) -> None:
    paste_pairs(small_site, "高立群 钱美芳 2021年3月")
    uuid = Person.objects.get(name="钱美芳").uuid
    small_site.open(f"/desk/people/{uuid}/withdraw/", WORKER).submit(purpose="care")

    assert Assessment.objects.get().end_recorded_at
    assert "撤销结束帮扶" not in small_site.open(f"/desk/care/people/{uuid}/", WORKER).text


def test_only_a_matters_own_community_gets_the_link_to_hide_its_texts(site: Installation) -> None:
    report = site.open(record_report(site, "楼道灯不亮"), WORKER)
    report.follow("受理").press("受理", title="修楼道灯", category="other", ask="安和物业")
    url = f"/t/{Voice.objects.get().thread.number}/"

    assert "隐去公开的文字或照片" in site.open(url, WORKER).text
    assert "隐去公开的文字或照片" not in site.open(url, VILLAGE_WORKER).text


def test_a_printer_and_the_source_of_a_home_service_are_shown(small_site: Installation) -> None:
    services = small_site.open("/desk/nearby/coming/?do=add", SECRETARY)
    permits = small_site.open("/desk/newspaper/permits/?do=enter", SECRETARY)
    permit = {
        "name": "桂花简讯",
        "number": "浙内准字1号",
        "starts_on": "2026-01-01",
        "ends_on": "2026-12-31",
        "copies": 500,
    }

    assert "电话问过" in services.submit(name="好邻居", does="送餐", phone="0571-88001111", source="电话问过").text
    assert (
        "新华印刷厂 本社区居民"
        in permits.submit(kind="internal", printer="新华印刷厂", readers="本社区居民", **permit).text
    )


def test_the_last_administrator_has_no_button_to_give_up_her_role(small_site: Installation) -> None:
    page = small_site.open(f"/desk/grants/{RoleGrant.objects.get(role='steward').uuid}/end/", ADMIN)

    assert "须至少保留一位管理员" in page.text
    assert list_buttons(page) == []


def test_the_last_administrator_has_no_link_to_disable_her_account(small_site: Installation) -> None:
    accounts = small_site.open("/desk/logins/", ADMIN)

    assert accounts.follow(WORKER).main.xpath('.//a[contains(@href, "do=disable")]')
    assert not accounts.follow("周敏").main.xpath('.//a[contains(@href, "do=disable")]')


def test_a_report_without_an_evaluation_has_no_button_to_delete_one(small_site: Installation) -> None:
    record_report(small_site, "楼道灯不亮")

    page = small_site.open(f"/desk/judge/{Voice.objects.get().thread.number}/undo/", WORKER)

    assert "没有可删除的评价" in page.text
    assert list_buttons(page) == []


def test_a_wrong_row_of_headings_keeps_the_preview_and_what_was_typed(small_site: Installation) -> None:
    preview = small_site.open("/desk/rounds/import/", WORKER).submit(file=build_csv("姓名,备注", "贺敏,已领"))

    page = preview.send(do="store", purpose="发米油", headings="5")

    assert "第 5 行及以下没有内容" in page.text
    assert page.main.xpath('.//input[@name="purpose"]/@value') == ["发米油"]


def test_a_report_that_was_passed_on_has_no_link_to_its_speakers_record(site: Installation) -> None:
    url = record_report(site, "村口的路灯不亮")
    record_url = f"/desk/people/{Voice.objects.get().speaker.uuid}/"
    assert record_url in site.open(url, WORKER).main.xpath(".//a/@href")

    site.open(f"{url}?do=elsewhere", WORKER).submit(community="荷塘村", text="在荷塘村")
    page = site.open(url, VILLAGE_WORKER)

    assert "高立群" in page.text
    assert record_url not in page.main.xpath(".//a/@href")


def test_a_worker_has_no_button_to_add_a_photo_to_what_is_published(small_site: Installation) -> None:
    draft = small_site.open("/desk/press/new/?kind=notice", WORKER).submit(title="停水", text="星期五上午停水。")
    url = draft.url.partition("?")[0]
    small_site.open(f"{url}?do=send", WORKER).submit()
    small_site.open(f"{url}?do=hang", WORKER).submit()

    page = small_site.open(f"{url}photo/", WORKER)

    assert "照片须由有发布权限的同事添加或修改" in page.text
    assert list_buttons(page) == []
    assert list_buttons(small_site.open(f"{url}photo/", SECRETARY)) == ["上传照片"]


def test_a_disabled_account_is_offered_no_role(small_site: Installation) -> None:
    account = small_site.open("/desk/logins/", ADMIN).follow(WORKER)
    assert "授予角色" in account.text

    account.follow("停用账号").submit()

    assert account.open(account.url).main.xpath('.//a[contains(@href, "do=grant")]') == []
