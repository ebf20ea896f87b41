"""Notices and tasks, through the pages."""

from __future__ import annotations

from datetime import date, timedelta

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.utils import timezone

from mulin.apps.voice.models import EmergencyPhones
from mulin.core.access.actions.absences import record_absence
from mulin.core.access.models import RoleGrant
from mulin.core.access.viewers import build_login_viewer
from mulin.core.circulars.models import Answer, Circular, File
from mulin.core.circulars.queries import count_office_requests
from mulin.core.gate import SYSTEM
from mulin.core.places.actions import add_place
from mulin.core.places.models import Place
from mulin.core.places.queries import clear_community_cache
from mulin.core.records import retention
from mulin.portal.places.actions import merge_communities
from tests.core.circulars.circular_pages import (
    NEW,
    move_to,
    read_lines,
    read_own_tasks,
    read_table,
    read_workbook,
    send_task,
)
from tests.portal.full_export.archives import export_all
from tests.sent_messages import take_messages  # noqa: F401 - a fixture

TASK_ROW = "街道 春季灭鼠投药 办完回复 12月31日 已办好"


def build_document(name: str = "注意事项.docx") -> SimpleUploadedFile:
    return SimpleUploadedFile(name, b"PK words")


def test_a_notice_is_read_by_opening_it_and_is_never_a_task(town, time_machine):
    notice = town.open(NEW, "office").press("下发", title="例会改到 14:30", new_files=build_document())
    assert read_lines(notice) == ["桂花社区 未读", "银杏社区 未读", "荷塘村 未读"]
    assert read_own_tasks(town, "secretary") == []

    # The link for the WeChat group is the same for all, and the office's own look reads nothing.
    assert f"【街道下发】例会改到 14:30 http://testserver{notice.url}" in notice.follow("复制到微信").text
    notice.follow("银杏社区")
    page = town.open(notice.url, "worker")
    assert page.follow("注意事项.docx").content == b"PK words"
    assert read_lines(notice) == ["桂花社区 已读", "银杏社区 未读", "荷塘村 未读"]
    assert not Answer.objects.exclude(changed_at=None, changed_by="").exists()
    assert town.open(page.url, "neighbour").status == 404

    move_to(town, time_machine, "2027-01-04T09:00")
    assert "街道通知" in town.open("/desk/", "secretary").text
    move_to(town, time_machine, "2027-01-05T09:00")
    assert "街道通知" not in town.open("/desk/", "secretary").text
    assert "例会改到 14:30" in town.open("/desk/", "neighbour").text

    # A correction must be read again.
    town.open(notice.url, "office").follow("修改内容或延期").submit(title="例会改到 15:00")
    assert "例会改到 15:00 1月5日 09:00 · 有修改" in town.open("/desk/", "secretary").text
    assert File.objects.count() == 1

    move_to(town, time_machine, "2027-01-28T09:00")
    assert "街道通知" not in town.open("/desk/", "neighbour").text


@pytest.mark.quick
def test_a_task_is_answered_with_one_press_and_the_sender_gets_a_row_when_all_have(town):
    task = send_task(town)
    assert read_own_tasks(town, "secretary") == [TASK_ROW]
    assert read_own_tasks(town, "worker") == read_own_tasks(town, "office") == []

    todo = town.open("/desk/", "secretary").press("已办好")
    assert todo.url == "/desk/"
    assert read_own_tasks(town, "secretary") == []

    # A press by mistake is taken back from the message.
    todo.follow("撤回报送").submit().press("已办好")

    town.open(task.url, "neighbour").press("无此情况", words="没有地下室", new_files=build_document("说明.docx"))
    assert read_workbook(task.open(task.url).press("下载汇总"))[1:] == [
        "桂花社区 已报送 2026-12-28 00:00:00 已办好",
        "银杏社区 已报送 2026-12-28 00:00:00 无此情况 没有地下室 说明.docx",
        "荷塘村 未报送",
    ]

    form = task.open(task.url).follow("代录")
    assert form.send(outcome="done").status == 422
    form.submit(outcome="done", told_by="周丽")
    assert read_lines(task)[2] == "荷塘村 已报送 12月28日 已办好 周丽告知，赵刚代录"
    assert "代录" not in task.open(task.url).follow("银杏社区").text
    assert [row[:13] for row in read_own_tasks(town, "office")] == ["查看报送情况：春季灭鼠投药"]

    task.open(task.url).follow_main_button().submit()
    assert read_own_tasks(town, "office") == []
    assert "这项下发已结束" in town.open(task.url, "secretary").text


def test_an_answer_is_returned_taken_back_and_not_overwritten_unseen(town, time_machine):
    task = send_task(town)
    stale_page = town.open(task.url, "worker")
    town.open(task.url, "secretary").press("已办好", words="投了两箱")

    refused = stale_page.send(outcome="nil", words="没有老鼠")
    assert refused.status == 422
    assert "这份回复刚有变动" in refused.text
    assert "桂明月 已办好 投了两箱" in refused.text
    assert "没有老鼠" in refused.text

    task.open(task.url).press("下载汇总")
    town.open(task.url, "worker").follow("撤回报送").submit()
    assert read_lines(task)[0] == "桂花社区 已读 12月28日 报送后已撤回"
    assert "桂花社区的报送有变动，请重新下载" in task.open(task.url).text
    town.open(task.url, "worker").press("已办好")

    move_to(town, time_machine, "2027-01-08T16:00")  # a Friday, after the deadline
    form = town.open(task.url, "office").follow("退回")
    assert form.send(reason=" ").status == 422
    form.submit(reason="南车棚漏了")
    assert read_own_tasks(town, "secretary") == ["街道 春季灭鼠投药 南车棚漏了 退回 1月11日 修改"]
    assert len(read_own_tasks(town, "office")) == 1

    # It ends by itself 30 days after its deadline, and a new deadline opens it again.
    move_to(town, time_machine, "2027-01-30T09:00")
    last_page = town.open(task.url, "secretary")
    assert len(read_own_tasks(town, "secretary")) == 1
    move_to(town, time_machine, "2027-01-31T09:00")
    assert read_own_tasks(town, "secretary") == read_own_tasks(town, "office") == []
    late_answer = town.get_client("secretary").post(last_page.url, {"do": "submit", "outcome": "done"})
    assert "这项下发已结束" in late_answer.text

    town.open(task.url, "office").follow("重新开启").submit(due_on="2027-02-02")
    assert read_own_tasks(town, "secretary") == ["街道 春季灭鼠投药 南车棚漏了 退回 2月2日 修改"]

    # A return on the last day keeps it running for a working day.
    town.open(task.url, "secretary").press("已办好")
    move_to(town, time_machine, "2027-03-04T16:00")
    town.open(task.url, "office").follow("退回").submit(reason="北门也漏了")
    move_to(town, time_machine, "2027-03-05T16:00")
    assert "已报送" in town.open(task.url, "secretary").press("已办好").text


def test_a_reminder_goes_once_a_day_to_whom_it_concerns_and_never_at_night(town, time_machine, take_messages):  # noqa: F811
    EmergencyPhones.objects.create(place=town.community, secretary="13800000001")
    EmergencyPhones.objects.create(place=town.street, secretary="13800000009")  # the office's own
    task = send_task(town, due_on="2027-01-08")
    town.open(task.url, "neighbour")

    move_to(town, time_machine, "2026-12-28T22:00")
    page = town.open(task.url, "office")
    page.press("提醒 2 个")
    assert "今天已提醒过" in page.client.post(page.url, {"do": "remind"}, follow=True).text
    assert "今天已提醒" in read_table(town.open("/desk/circulars/", "office"))[0]
    assert "街道已提醒" in read_own_tasks(town, "secretary")[0]
    assert "街道已提醒" not in read_own_tasks(town, "neighbour")[0]
    assert take_messages() == []

    move_to(town, time_machine, "2026-12-29T08:01")
    assert take_messages() == [("13800000001", "街道提醒：“春季灭鼠投药”2027年1月8日截止，请在待办中办理。")]

    # Whoever answers before the message leaves does not get it.
    move_to(town, time_machine, "2027-01-06T10:00")
    town.open(task.url, "office").press("提醒 3 个")
    town.open("/desk/", "secretary").press("已办好")
    assert take_messages() == []


def test_the_row_follows_an_assignment_an_absence_and_a_secretary_who_leaves(town):
    task = send_task(town)
    secretary = build_login_viewer(town.logins["secretary"], today=date(2026, 12, 28))
    days = {"starts_on": date(2026, 12, 28), "ends_on": date(2026, 12, 30)}

    form = town.open(task.url, "secretary").follow("交给同事")
    assert "赵刚" not in form.text
    form.submit(**form.choose("王芳"))
    assert read_own_tasks(town, "secretary") == []
    assert "桂明月指派" in read_own_tasks(town, "worker")[0]

    send_task(town, "清理楼道")
    record_absence(
        login=town.logins["secretary"], stand_in=town.logins["colleague"], by=secretary, now=timezone.now(), **days
    )
    assert [row[:12] for row in read_own_tasks(town, "colleague")] == ["街道 清理楼道 代桂明月"]

    RoleGrant.objects.filter(login=town.logins["secretary"]).update(ended_at=timezone.now())
    assert len(read_own_tasks(town, "worker")) == 2


def test_communities_are_added_left_out_and_merged_while_a_task_runs(town):
    task = send_task(town, audience="community")
    town.open("/desk/", "secretary").press("已办好")
    add_place(parent=town.street, kind="community", code="XQ", name="新区社区", by=SYSTEM, now=timezone.now())
    assert "没有发给 新区社区、荷塘村" in task.open(task.url).text
    assert "不用您办理" in town.open(send_task(town, audience="village").url, "worker").text

    task.open(task.url).follow("修改内容或延期").submit(text="地下室也要投")
    assert "报送后街道有修改" in town.open("/desk/", "secretary").text
    assert read_own_tasks(town, "neighbour") == ["街道 春季灭鼠投药 有修改 地下室也要投 办完回复 12月31日 已办好"]

    form = task.open(task.url).follow("修改内容或延期")
    assert "桂花社区已报送，不能去掉" in form.send(communities=["BG/YX/"]).text
    form.submit(communities=["BG/GH/", "BG/YX/", "BG/XQ/"])
    assert read_lines(task)[1:] == ["新区社区 未读", "银杏社区 未读"]

    places = {place.code: place for place in Place.objects.filter(kind__in=("community", "village"))}
    office = build_login_viewer(town.logins["office"], today=date(2026, 12, 28))
    merger = {"on": date(2026, 12, 28), "by": office, "now": timezone.now()}
    merge_communities(place=places["XQ"], into=places["GH"], **merger)
    assert read_lines(task)[1:] == ["银杏社区 未读"]
    assert read_own_tasks(town, "secretary") == []

    # The village was not asked, so the answer of the community that it takes over is still owed.
    merge_communities(place=places["YX"], into=places["HT"], **merger)
    assert read_lines(task)[1:] == ["银杏社区 未读"]


def test_a_mistake_is_withdrawn_and_sent_again_and_the_figures_measure_the_office(town):
    # An upload outlives a form that comes back.
    form = town.open(NEW, "office").send(title="灭鼠", text="药到仓库领", want="task", new_files=build_document())
    assert "请填写截止日期" in form.text
    mistake = form.press("下发", due_on="2026-12-29", audience="chosen", communities=["BG/GH/"])

    withdrawn = mistake.follow("撤销下发").submit()
    assert read_own_tasks(town, "secretary") == []
    assert "已撤销，不用办理" in town.open("/desk/", "secretary").text

    again = withdrawn.follow("照此再发一次").press("下发", due_on="2026-12-30")
    assert "药到仓库领 注意事项.docx" in again.text
    assert read_lines(again) == ["桂花社区 未读"]

    send_task(town)
    town.open(NEW, "office").press("下发", title="例会")
    listing = town.open("/desk/circulars/", "office")
    assert (
        "下发 3 件，前 30 天 0 件 其中要回复或填表 2 件，前 30 天 0 件 只给了不到 3 个工作日 1 件 "
        "一个社区手上最多 2 件没办完"
    ) in listing.text
    assert count_office_requests(date(2026, 12, 29), date(2026, 12, 31)) == (0, 0, 0)
    assert (
        read_table(listing)[1]
        == "春季灭鼠投药 办完回复 · 12月28日 · 赵刚 已报送 0 / 3 未读 3 剩 3 天 12月31日 提醒 3 个"
    )


def test_bad_attachments_are_refused_and_files_go_with_their_circular(town):
    refused = town.open(NEW, "office").send(title="通知", new_files=[build_document("a.exe"), build_document()])
    assert "“a.exe”未保存" in refused.text
    assert not Circular.objects.exists()
    send_task(town, new_files=build_document("方案.docx"), audience="village")
    assert town.open(File.objects.get(name="方案.docx").url, "worker").status == 404

    def list_files_after(days: int) -> list[str]:
        for name in ("circulars.uploads", "sheets.collections"):
            category = retention.find_retention_category(name)
            retention.delete_expired_batch(category, now=timezone.now() + timedelta(days=days))
        return list(File.objects.values_list("name", flat=True))

    assert list_files_after(399) == ["方案.docx"]
    assert list_files_after(401) == []
    assert not Answer.objects.exists()


def test_the_full_export_holds_what_a_community_was_sent_and_its_own_answers(town):
    task = send_task(town, new_files=build_document("方案.docx"))
    send_task(town, "秸秆禁烧", audience="village", new_files=build_document("村里的.docx"))
    town.open(task.url, "worker").press("已办好", words="另加了四处", new_files=build_document("照片说明.docx"))
    town.open(task.url, "neighbour").press("无此情况", words="没有地下室", new_files=build_document("邻居的.docx"))

    archive = export_all(town)
    exported = archive.read_all_text() + " ".join(archive.zip.namelist())
    own_words = ["春季灭鼠投药", "另加了四处", "方案.docx", "照片说明.docx"]
    other_words = ["秸秆禁烧", "没有地下室", "村里的.docx", "邻居的.docx"]
    assert [words for words in own_words + other_words if words in exported] == own_words
    assert [archive.zip.read(name) for name in archive.zip.namelist() if name.endswith(".docx")] == [b"PK words"] * 2


def test_a_community_alone_has_no_circulars(street):
    assert "/desk/circulars/" in street.open("/desk/").response.text

    Place.objects.filter(kind="street").update(name="桂花社区")
    clear_community_cache()

    assert "/desk/circulars/" not in street.open("/desk/").response.text
    assert street.open("/desk/circulars/").status == street.open(NEW, "office").status == 404
    assert "下发" not in street.open("/office/communities/", "office").text
