"""补记: a meeting or activity that has taken place is recorded, corrected and taken back through one form.

It is 28 December 2026. Unless told otherwise, `street.write_up` has the secretary record the talk 电动车充电恳谈会 of
the day before. The form's points are `note-0`, `note-1` and so on; `report-0` also files that point as a voice.

A page's `submit` sends its form and asserts that it is accepted, while `send` also returns a refusal. On a page with
several forms, a positional argument such as "/open/" picks the first form whose `action` contains it.
"""

from __future__ import annotations

from datetime import date, datetime, timedelta
from typing import Any

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.urls import resolve
from django.utils import timezone
from time_machine import TimeMachineFixture

from mulin.apps.culture.models import Occasion, Presence
from mulin.apps.deliberation.models import Resolution
from mulin.apps.press.models import Article
from mulin.apps.voice.actions.intake import withdraw_voice
from mulin.apps.voice.models import Voice
from mulin.core.dates import ZONE
from mulin.core.gate import SYSTEM, Grant, Viewer
from mulin.core.meetings.models import Attendance, Meeting
from mulin.core.people.changes.erasure import erase_person
from mulin.core.people.personal_data import list_personal_data_stores
from mulin.core.records.models import Attachment
from mulin.core.worklog.deleted import purge_deleted_writeups
from mulin.core.worklog.files import delete_expired_temporary_files
from mulin.core.worklog.models import Note, TemporaryFile, Writeup
from tests.apps.care.town import sign_in_by_card
from tests.browsing import Page
from tests.new_street import NewStreet, build_photo, list_verify_findings, read_word_text
from tests.new_street import street as street  # noqa: PLC0414 - a fixture


def list_photos(page: Page) -> list[Any]:
    return page.main.xpath(".//img")


def list_attendee_names(page: Page) -> list[str]:
    return [name.text for name in page.main.xpath('.//ul[@class="event-names"]/li')]


def read_minutes(record: Page) -> str:
    return record.open("?do=minutes").main.xpath(".//textarea")[0].text


@pytest.mark.main_path("basics")
def test_yesterdays_talk_is_one_form_and_becomes_a_held_meeting(street: NewStreet) -> None:
    notes = {"note-0": "1幢的车棚没有插座。\n物业介绍了方案。", "note-1": "贺敏反映，坡道结冰。", "report-1": "on"}

    page = street.write_up(
        clock="19:00", room="车棚", names="贺敏、高立群 林晓舟", headcount=23, notified_on="2026-12-26", **notes
    )

    assert "2026年12月27日 19:00 · 车棚" in page.text
    assert "桂明月 · 12月28日补记" in page.text
    assert "以下人员无居民档案，仅记录姓名：林晓舟" in page.text

    meeting = Meeting.objects.get()
    assert (meeting.kind, meeting.state, meeting.unnamed) == ("talk", "held", 20)  # 23, less the three named
    assert {(seat.name, seat.person is None) for seat in meeting.attendance.all()} == {
        ("贺敏", False),
        ("高立群", False),
        ("林晓舟", True),
    }
    assert [note.text for note in Note.objects.all()] == [
        "1幢的车棚没有插座。",
        "物业介绍了方案。",
        "贺敏反映，坡道结冰。",
    ]

    report = Voice.objects.get()
    assert (report.speaker, report.words.text, report.state) == (
        street.people["贺敏"],
        "贺敏反映，坡道结冰。",
        "waiting",
    )
    assert " 23 " in street.open("/office/meetings/").text
    assert list_verify_findings() == []


def test_a_lecture_needs_only_kind_title_and_day(street: NewStreet) -> None:
    page = street.write_up("worker", category="activity", title="冬季防火讲座")

    assert page.status == 200
    occasion = Occasion.objects.get()
    assert occasion.activity.kind == "lecture"
    assert timezone.localdate(occasion.starts_at) == date(2026, 12, 27)
    assert occasion.minutes == 0
    assert "00:00" not in page.text
    assert "冬季防火讲座" in street.open("/desk/activities/?over=1", "worker").text
    assert list_verify_findings() == []


@pytest.mark.parametrize("category", ["talk", "activity"])
def test_a_record_is_on_no_public_page(street: NewStreet, category: str) -> None:
    page = street.write_up(category=category, title="低保复核", names="贺敏", photo=build_photo())
    number = resolve(page.url).kwargs["number"]
    photo_url = page.main.xpath(".//img/@src")[0]

    public_urls = [
        "/",
        "/meetings/",
        "/activities/?over=1",
        "/calendar/",
        "/calendar.ics",
        "/search/?q=复核",
        "/register/",
        "/api/v1/meetings/",
        "/sitemap.xml",
    ]
    for url in public_urls:
        # An empty role is a passer-by.
        response = street.open(url, role="")
        assert "低保复核".encode() not in response.content, url

    for url in (f"/meetings/{number}/", f"/activities/{number}/", f"/post/{number}/"):
        assert street.open(url, role="").status == 404, url
    assert street.open(photo_url, role="").response["Content-Type"] != "image/jpeg"
    assert street.open(photo_url).response["Content-Type"] == "image/jpeg"


def test_a_bad_photo_among_nine_loses_neither_the_others_nor_the_text(street: NewStreet) -> None:
    colours = ("red", "green", "blue", "yellow", "black", "white", "orange", "purple")
    photos = [*(build_photo(f"{colour}.jpg", colour) for colour in colours), SimpleUploadedFile("bad.jpg", b"no photo")]

    page = street.write_up(photo=photos, agreed="加两排插座。")

    assert "“bad.jpg”未保存：文件不是照片" in page.text
    assert "加两排插座。" in page.text
    assert len(list_photos(page)) == 8


def test_the_same_event_typed_twice_is_asked_about_and_keeps_its_photo(street: NewStreet) -> None:
    street.write_up("worker")

    question = street.write_up(title="电动自行车充电恳谈会", photo=build_photo(), agreed="加插座。")
    assert question.status == 422
    assert Meeting.objects.count() == 1
    assert "12月27日 电动车充电恳谈会" in question.text

    page = question.submit(is_new="on")
    assert Meeting.objects.count() == 2
    assert len(list_photos(page)) == 1
    assert TemporaryFile.objects.count() == 0
    assert "加插座。" in page.text


def test_a_form_sent_twice_records_once(street: NewStreet) -> None:
    form = street.open("/desk/worklog/new/")

    pages = [form.submit(category="activity", title="包饺子", day="2026-12-22") for _press in range(2)]

    assert pages[0].url == pages[1].url
    assert Occasion.objects.count() == 1


def test_a_namesake_is_asked_about(street: NewStreet) -> None:
    """Two residents are called 王建国, at the doors 401 and 402. `street.people` holds the one at 402."""
    question = street.write_up(names="王建国\n贺敏")
    assert "请选择“王建国”对应的居民" in question.text

    question.submit(**question.choose("王建国 · 3幢402"))

    assert {seat.person for seat in Attendance.objects.all()} == {street.people["王建国"], street.people["贺敏"]}


@pytest.mark.parametrize(
    ("typed", "message"),
    [
        ({"day": "2026-12-29"}, "补记的时间不能晚于当前时间"),
        ({"day": "2016-12-27"}, "请核对年份"),
        ({"names": "贺敏 高立群", "headcount": 1}, "名单中有 2 人，多于总人数"),
        ({"category": "party_meeting"}, "请勾选会议类型：党员大会、支委会、党小组会或党课"),
        ({"category": "service", "minutes": 60}, "须填写开始时间"),
    ],
)
def test_impossible_input_is_refused_with_its_reason(street: NewStreet, typed: dict[str, Any], message: str) -> None:
    page = street.write_up(agreed="加插座。", **typed)

    assert page.status == 422
    assert message in page.text
    assert "加插座。" in page.text


@pytest.mark.parametrize("category", ["talk", "activity"])
def test_day_and_attendees_are_corrected_and_a_stale_edit_keeps_that(street: NewStreet, category: str) -> None:
    page = street.write_up(category=category, names="贺敏 高立群", **{"note-0": "第一条"})
    stale_form = page.follow("编辑")

    # Each attendee has a ticked box. `choose` ticks only 贺敏's, which removes 高立群; `names` adds 段建军.
    form = page.follow("编辑")
    page = form.submit(day="2026-12-20", names="段建军", **form.choose("贺敏"), **{"note-0": "改过的"})

    assert "2026年12月20日" in page.text
    assert "改过的" in page.text
    assert list_attendee_names(page) == ["贺敏", "段建军"]

    page = stale_form.submit(room="车棚")
    assert all(text in page.text for text in ("车棚", "2026年12月20日", "改过的"))
    assert list_attendee_names(page) == ["贺敏", "段建军"]
    assert list_verify_findings() == []


@pytest.mark.parametrize("category", ["talk", "activity"])
def test_a_deleted_record_counts_nowhere_and_leaves_its_report(street: NewStreet, category: str) -> None:
    page = street.write_up(
        category=category, names="贺敏", photo=build_photo(), **{"note-0": "灯坏了", "report-0": "on"}
    )

    worklog_page = page.follow("删除").submit()

    assert "该时段暂无记录" in worklog_page.text
    assert street.open(page.url).status == 404
    purge_deleted_writeups(now=timezone.now() + timedelta(days=29))
    assert Attachment.objects.count() == 1
    purge_deleted_writeups(now=timezone.now() + timedelta(days=31))
    for model in (Attendance, Presence, Attachment, Note):
        assert model.objects.count() == 0, model
    assert Voice.objects.count() == 1
    assert list_verify_findings() == []


def test_a_worker_writes_up_a_talk_but_sees_no_party_work(street: NewStreet) -> None:
    party_day = street.write_up(category="party_day", title="敬老走访")
    workers_talk = street.write_up("worker")
    workers_party_day = street.write_up("worker", category="party_day", title="另一场")

    assert workers_talk.status == 200
    assert workers_party_day.status == 422
    assert street.open(party_day.url, "worker").status == 404
    assert "敬老走访" not in street.open("/desk/worklog/", "worker").text


def call_meeting(street: NewStreet, way: str, **details: Any) -> Page:
    """Call a meeting for last night whose notice went up only the day before."""
    record = street.open("/desk/meetings/new/").submit(way=way, title="车棚的事")
    record = record.submit(starts_at="2026-12-27T19:00", room="车棚门口", **details)
    return record.open("item/").submit(title="车棚怎么改")


def test_a_planned_talk_with_a_short_notice_is_finished_through_the_same_form(street: NewStreet) -> None:
    record = call_meeting(street, "talk").open("posted/").submit(posted_at="2026-12-26T09:00", where="公开栏")

    page = record.follow("补记").submit(names="贺敏", headcount=6, **{"result-1": "加两排插座。"})

    assert "车棚怎么改：加两排插座。" in page.text
    assert "通　　知|12月26日在公开栏张贴通知。" in read_word_text(page.follow("下载台账").content)
    assert "时间：2026年12月27日 星期日 19:00\n" in read_minutes(record)
    assert Meeting.objects.get().state == "held"
    assert list_verify_findings() == []


def test_a_meeting_that_votes_keeps_its_procedure(street: NewStreet) -> None:
    record = call_meeting(street, "council", entitled=9)
    refused_page = record.open("posted/").send(posted_at="2026-12-26T09:00", where="公开栏")

    # A council needs 3 days' notice. This one is posted 1 day before the meeting, which is 2 days short.
    assert "目前还差 2 天" in refused_page.text

    vote = {"vote-text-1": "加插座", "vote-yes-1": 2, "vote-mover-1": "贺敏", "vote-seconder-1": "高立群"}
    form = record.follow("补记").send(names="贺敏 高立群", posted_on="2026-12-26", **vote)
    assert "目前还差 2 天" in form.text
    assert not Attendance.objects.exists()

    # It did take place, so it can be recorded as a meeting that decides nothing.
    page = form.submit(is_informal="on")
    assert "“加插座”：赞成 2 票，反对 0 票，弃权 0 票。" in page.text
    assert not Resolution.objects.exists()
    assert list_verify_findings() == []


def test_minutes_typed_in_the_room_a_day_late_carry_the_day_of_the_talk(street: NewStreet) -> None:
    record = call_meeting(street, "talk")

    room = record.open("room/").submit("/sheet/", sheet="贺敏\n高立群").submit("/open/")
    room.submit("/result/", text="加两排插座。").submit("/end/")

    assert "时间：2026年12月27日 星期日 19:00\n" in read_minutes(record)


def test_a_planned_activity_takes_its_attendance_and_photos(
    street: NewStreet, time_machine: TimeMachineFixture
) -> None:
    form = street.open("/desk/activities/new/", "worker")
    record = form.submit(
        kind="lecture", title="防跌倒讲座", day="2026-12-28", starts="14:00", ends="15:00", spot="东门", then_post=[]
    )
    time_machine.move_to(datetime(2026, 12, 29, 9, tzinfo=ZONE))
    street.sign_everybody_out()

    form = street.open(f"{record.url}1/", "worker").follow("补记")
    page = form.submit(names="贺敏", headcount=30, photo=build_photo())

    assert Occasion.objects.get().came == 30
    assert len(list_photos(page)) == 1

    photos_page = street.open(f"{record.url}1/", "worker").follow("照片和台账")
    assert photos_page.main.xpath('.//input[@type="file"]')
    assert list_verify_findings() == []


def test_missing_files_are_listed_until_added_or_waived(street: NewStreet) -> None:
    street.write_up()

    missing_files_page = street.open("/desk/worklog/?lacking=1")
    # A photo is added, and `no_sheet` says that this event needs no sign-in sheet.
    missing_files_page.follow("缺照片").submit(photo=build_photo(), no_sheet="on")

    assert "电动车充电恳谈会" not in street.open(missing_files_page.url).text
    # The cell for photos says "1 photo", and the next one, for the sign-in sheet, "not needed".
    assert "1 张照片 不需要" in street.open("/desk/worklog/").text


def test_the_files_of_an_abandoned_form_are_deleted_after_a_day(street: NewStreet) -> None:
    street.write_up(day="2027-01-01", photo=build_photo())  # refused, as the day is still to come

    delete_expired_temporary_files(now=timezone.now() + timedelta(hours=23))
    assert TemporaryFile.objects.count() == 1
    delete_expired_temporary_files(now=timezone.now() + timedelta(hours=25))
    assert TemporaryFile.objects.count() == 0


def test_an_article_and_a_group_post_name_nobody(street: NewStreet) -> None:
    notes = {"note-0": "贺敏讲了一课。", "note-1": "大家包了三百个饺子。"}
    page = street.write_up(
        category="activity", title="冬至包饺子", clock="14:00", names="贺敏", headcount=46, photo=build_photo(), **notes
    )

    form = page.follow("写成报道")
    form.submit(**form.choose("照片 1"))

    assert "12月27日下午，桂花社区开展“冬至包饺子”活动，46人参加。感谢大家的支持！" in page.follow("发到群里").text
    article = Article.objects.get()
    assert article.state == "draft"
    assert article.photos.count() == 1
    assert "大家包了三百个饺子。" in article.words
    assert "贺敏" not in article.words


def test_the_writer_of_an_article_is_told_to_check_it_for_names(street: NewStreet) -> None:
    page = street.write_up(category="activity", title="看望王奶奶", names="贺敏", **{"note-0": "老周送来了饺子。"})

    form = page.follow("写成报道")

    assert "不含姓名" not in form.text
    assert "标题等处仍可能有姓名，请注意核对。" in form.text


def test_erasing_a_person_takes_her_name_out_of_the_notes(street: NewStreet) -> None:
    street.write_up(names="贺敏", agreed="由贺敏汇总。", **{"note-0": "贺敏讲了一课。"})
    (store,) = (store for store in list_personal_data_stores() if store.name == "worklog")

    assert [line.text for line in store.lines(street.people["贺敏"])] == ["贺敏讲了一课。", "由贺敏汇总。"]

    erase_person(person=street.people["贺敏"], by=SYSTEM, now=timezone.now())

    assert Note.objects.get().text == "（已删除）讲了一课。"
    assert Writeup.objects.get().agreed == "由（已删除）汇总。"


def test_a_photo_that_is_sent_again_is_held_once(street: NewStreet) -> None:
    form = street.write_up(title="", photo=build_photo())  # refused for its empty title, so the form comes back
    form_sent_again = form.send(photo=build_photo())

    assert "已上传 1 个" in form_sent_again.text


def test_a_point_that_becomes_an_urgent_report_is_warned_of(street: NewStreet) -> None:
    points = {"note-0": "5幢楼道闻到燃气味，可能漏气", "report-0": "on", "note-1": "灯坏了", "report-1": "on"}

    page = street.write_up(**points)

    number = Voice.objects.exclude(danger="").get().thread.number
    assert f"{number} 已标为紧急。登记不能代替报警" in page.text
    assert page.text.count("已标为紧急") == 1

    report_page = street.open(f"/desk/voice/{number}/")
    assert "反映人未留电话，请立即到现场查看" in report_page.text
    assert "请立即联系反映人" not in report_page.text


def test_a_withdrawn_urgent_report_is_no_longer_warned_of(street: NewStreet) -> None:
    page = street.write_up(**{"note-0": "5幢楼道闻到燃气味，可能漏气", "report-0": "on"})
    assert "已标为紧急" in page.text

    worker = Viewer(ref="system", grants=(Grant("voice.record"),))
    withdraw_voice(number=Voice.objects.get().thread.number, by=worker, now=timezone.now())

    assert "已标为紧急" not in street.open(page.url).text


def test_a_deleted_record_comes_back_without_somebody_who_was_erased_meanwhile(street: NewStreet) -> None:
    opinion = {"opinion-speaker-0": "段建军", "opinion-text-0": "插座太少"}
    page = street.write_up(
        category="party_day", names="贺敏 段建军 林晓舟", headcount=9, photo=build_photo(), **opinion
    )
    worklog_page = page.follow("删除").submit()
    erase_person(person=street.people["段建军"], by=SYSTEM, now=timezone.now())
    assert "恢复已删除的记录" not in street.open(worklog_page.url, "worker").text

    page = worklog_page.follow("恢复已删除的记录").submit()

    assert list_attendee_names(page) == ["贺敏", "林晓舟"]
    assert all(text in page.text for text in ("（已删除）：插座太少", "7 人未登记姓名", "第二党支部", "2026年12月27日"))
    assert len(list_photos(page)) == 1
    assert list_verify_findings() == []


def test_an_activity_becomes_a_talk_and_back_without_retyping(street: NewStreet) -> None:
    page = street.write_up(
        category="activity", names="贺敏", photo=build_photo(), **{"note-0": "灯坏了", "report-0": "on"}
    )

    for category, counts in (("talk", (1, 0)), ("activity", (0, 1))):
        page = page.follow("编辑").submit(category=category)

        assert (Attendance.objects.count(), Presence.objects.count()) == counts
        assert "灯坏了 已转诉求" in page.text
        assert len(list_photos(page)) == 1

    assert Voice.objects.count() == 1
    assert list_verify_findings() == []


def test_no_page_leads_to_the_public_page_that_a_written_up_talk_lacks(street: NewStreet) -> None:
    street.write_up(names="高立群")
    seat = Attendance.objects.get()
    number = seat.meeting.thread.number
    file = street.open(f"/desk/people/{street.people['高立群'].uuid}/")
    assert file.main.xpath(f'.//a[@href="/desk/meetings/{number}/"]')
    assert not file.main.xpath(f'.//a[@href="/meetings/{number}/"]')

    corrected = street.open(f"/desk/meetings/{number}/seat/{seat.uuid}/who/").send(who="贺敏")
    assert corrected.status == 200
    assert "已更正为贺敏。" in corrected.text

    own_year = Page(sign_in_by_card(street.people["贺敏"]), "/me/year/")
    assert "电动车充电恳谈会" in own_year.text
    assert not own_year.main.xpath(f'.//a[@href="/meetings/{number}/"]')
