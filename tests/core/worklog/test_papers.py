"""A month typed from paper gives its Word records, its ZIP and a summary whose figures equal a recount.

It is 28 December 2026. The `street` fixture has the community 桂花社区 with the secretary 桂明月, who acts unless a
role is given, and the worker 王芳. `street.add_members` gives the party branch 第二党支部 seven members: 高立群, 贺敏,
段建军, 程嘉敏, 陆文华, 许志远 and 吕福生. `street.write_up` records the talk (恳谈会) 电动车充电恳谈会 of 27 December,
unless it is given another `category`, `title` or `day`.
"""

from __future__ import annotations

import io
import subprocess
import zipfile
from pathlib import Path

import docx
import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.utils import timezone

from mulin.core.jobs.running import run_next_job
from tests.browsing import Page
from tests.new_street import NewStreet, build_photo, read_word_text
from tests.new_street import street as street  # noqa: PLC0414 - a fixture


def type_in_a_month(street: NewStreet) -> Page:
    """Type two talks, three activities, a party day and ten visits in seven forms; return the party day's page."""
    street.add_members()
    events = [
        {
            "title": "充电恳谈会",
            "day": "2026-12-03",
            "headcount": 23,
            "note-0": "贺敏反映，车棚没有插座。",
            "report-0": "on",  # also files the note as a resident's report (诉求)
        },
        {"title": "停车恳谈会", "day": "2026-12-10", "headcount": 12},
        {"category": "activity", "title": "冬至包饺子", "day": "2026-12-22", "headcount": 46},
        {"category": "activity", "title": "反诈讲座", "day": "2026-12-12", "headcount": 38},
        {"category": "service", "title": "楼道清理", "day": "2026-12-19", "headcount": 18},
    ]
    for event_fields in events:
        page = street.write_up(**event_fields)
        assert page.status == 200

    visits = {}
    # The two residents are visited in turn from 1 to 10 December: four times by a helper, then six times by staff.
    for number, name in enumerate(["钱美芳", "孙国平"] * 5, 1):
        day = f"2026-12-{number}"
        if number <= 4:
            visits |= {f"person-{number}": name, f"day-{number}": day, f"helper-{number}": "高立群"}
        else:
            street.open("/desk/diary/write/").submit(door=name, how="visit", result="seen", on=day)
    street.open("/desk/care/visits/").follow("录入帮扶记录表").submit(**visits)

    branch = street.open_branch()
    branch.open(f"?do=member&person={street.people['吕福生'].uuid}").submit(status="housebound")
    form = branch.follow("补记")
    return form.submit(
        title="冬季敬老走访", day="2026-12-28", clock="09:00", room="党群服务中心", agreed="每天联系一次结对老人。",
        photo=[build_photo(), build_photo(colour="red")], sheet=build_photo(colour="white"),
        **form.choose("党课", "高立群", "贺敏", "段建军", "程嘉敏", "陆文华"),
        **{"note-0": "高立群讲党课。\x0b\n分组走访。"},
    )  # fmt: skip


def test_a_month_gives_the_record_the_archive_and_the_summary(street: NewStreet) -> None:
    party_day = type_in_a_month(street)

    # The party day's record.
    record = party_day.follow("下载台账").content
    assert read_word_text(record).splitlines() == [
        "桂花社区主题党日活动记录",
        "记录人：桂明月（2026年12月28日补记）\t主持人（签字）：",
        "附件：签到表",
        "",
        "活动主题|冬季敬老走访",
        "时　　间|2026年12月28日 09:00|地　　点|党群服务中心",
        "组织单位|第二党支部|活动形式|主题党日、党课",
        "党员人数|7人|实到人数|5人",
        "参加人员|高立群、贺敏、段建军、程嘉敏、陆文华",
        "未到人员|许志远、吕福生（行动不便）",
        "主要内容|一、高立群讲党课。",
        "二、分组走访。",
        "议定事项|每天联系一次结对老人。",
        "活动照片| ",
        "附　　件|签到表1页",
    ]

    media_names = [name for name in zipfile.ZipFile(io.BytesIO(record)).namelist() if "media/" in name]
    assert len(media_names) == 3  # two photos and the sign-in sheet

    # The log of visits.
    visit_log = street.open("/desk/worklog/visits/")
    lines = read_word_text(visit_log.follow("下载台账").content).splitlines()
    assert lines[0] == "桂花社区2026年12月走访台账"
    assert lines[3] == "1|2026年12月1日|钱美芳|3幢302|高立群|帮扶人走访|联系上本人|"
    assert lines[-1] == "10|2026年12月10日|孙国平|3幢303|桂明月|上门走访|联系上本人|"
    assert "共4条记录" in read_word_text(visit_log.open("?channel=helper").follow("下载台账").content)

    # The archive of the talks and the party day.
    worklog_page = street.open("/desk/worklog/")
    assert "共 6 场，142 人次" in worklog_page.text  # 23 + 12 + 46 + 38 + 18, and 5 at the party day

    job_page = worklog_page.open("?category=talk&category=party_day").follow("全部下载").submit()
    run_next_job(timezone.now)

    download = street.open(job_page.url).follow("下载压缩包")
    archive = zipfile.ZipFile(io.BytesIO(download.content))
    assert archive.namelist() == [
        "000 目录.docx",
        "001 2026-12-03 充电恳谈会.docx",
        "002 2026-12-10 停车恳谈会.docx",
        "003 2026-12-28 冬季敬老走访.docx",
    ]
    assert "共3场，40人次。" in read_word_text(archive.read("000 目录.docx"))  # 23 + 12 + 5
    assert street.open(download.url, "office").status == 404

    # The month's summary.
    summary = worklog_page.follow("生成工作总结").open("?period=month&save=docx")
    assert read_word_text(summary.content).splitlines() == [
        "桂花社区2026年12月工作总结",
        "桂花社区现有居民11户、11人，其中60岁及以上老人11人。现将2026年12月1日至28日工作情况报告如下。",
        "主要工作",
        (
            "（一）基层党建。开展主题党日活动1场，讲党课1次，共5人次参加。"
            "12月28日，开展主题党日活动“冬季敬老走访”，5人参加。议定：每天联系一次结对老人。"
        ),
        (
            "（二）民生服务。本月共收到居民诉求1件。社区工作人员入户走访6户次。"
            "召开恳谈议事会2场，35人次参加。会上反映的1个问题已登记为诉求。"
            "12月3日，召开“充电恳谈会”，23人参加。12月10日，召开“停车恳谈会”，12人参加。"
            "1名帮扶人上门走访4次，看望居民2人。"
        ),
        (
            "（三）文化活动。举办社区活动2场，84人次参加。开展志愿服务活动1场，18人参加。"
            "12月22日，开展“冬至包饺子”，到场46人。12月12日，开办“反诈讲座”，到场38人。"
            "12月19日，开展“楼道清理”，到场18人。"
        ),
        "桂花社区居委会",
        "2026年12月28日",
    ]


def test_a_summary_has_no_empty_section_and_a_worker_gets_only_her_own(street: NewStreet) -> None:
    street.write_up(headcount=9)
    street.write_up("worker", category="activity", title="包饺子", day="2026-12-22", headcount=46)

    response = street.open("/desk/worklog/summary/?period=last_week&save=docx", "worker")
    own_summary = read_word_text(response.content)

    assert own_summary.splitlines()[:5] == [
        "王芳2026年12月21日至27日工作总结",
        "现将本人2026年12月21日至27日工作情况报告如下。",
        "主要工作",
        "文化活动。举办社区活动1场，46人参加。12月22日，开展“包饺子”，到场46人。",
        "王芳",
    ]
    assert street.open("/desk/worklog/summary/?place=BG/GH/", "worker").status == 404
    assert "该时段暂无记录" in street.open("/desk/worklog/summary/?period=last_year&save=docx").text


def test_the_streets_summary_takes_a_letterhead_and_the_monthly_report(street: NewStreet) -> None:
    street.write_up(headcount=9, **{"note-0": "贺敏反映，车棚没有插座。", "report-0": "on"})

    response = street.open("/desk/worklog/summary/?save=docx&letterhead=on&annex=on", "office")
    text = read_word_text(response.content)

    assert text.startswith("百果街道办事处\n百果街道2026年12月工作总结\n")
    assert "附件：百果街道2026年12月月报" in text
    assert "收到居民诉求1件" in text
    assert "|收到诉求|1\n" in text
    assert "各类会议合计（含党组织会议）|1\n" in text
    assert "|0" not in text


def test_an_offices_own_word_form_is_filled_from_an_event(street: NewStreet) -> None:
    template = docx.Document()
    labels = ("会议主题", "时间", "会议地点", "参加人员", "主持人")
    for row, label in zip(template.add_table(rows=len(labels), cols=2).rows, labels, strict=True):
        row.cells[0].text = label
    file = io.BytesIO()
    template.save(file)
    page = street.write_up(room="车棚", names="贺敏 高立群")

    preview = page.follow("填入本单位表格").submit(file=SimpleUploadedFile("记录表.docx", file.getvalue()))

    assert "主持人 留空" in preview.text

    filled_form = preview.submit()
    assert read_word_text(filled_form.content).splitlines() == [
        "会议主题|电动车充电恳谈会",
        "时间|2026年12月27日",
        "会议地点|车棚",
        "参加人员|贺敏、高立群",
        "主持人|",
    ]


@pytest.mark.full
def test_libreoffice_opens_the_record_and_the_summary(street: NewStreet, tmp_path: Path) -> None:
    record = type_in_a_month(street).follow("下载台账")
    summary = street.open("/desk/worklog/summary/?save=docx&letterhead=on")
    (tmp_path / "record.docx").write_bytes(record.content)
    (tmp_path / "summary.docx").write_bytes(summary.content)

    profile = f"-env:UserInstallation={(tmp_path / 'profile').as_uri()}"
    command = ["soffice", profile, "--headless", "--convert-to", "pdf", "record.docx", "summary.docx"]
    subprocess.run(command, cwd=tmp_path, check=True, capture_output=True)

    for name, title in (("record", "主题党日活动记录"), ("summary", "12月工作总结")):
        command = ["pdftotext", f"{name}.pdf", "-"]
        text = subprocess.run(command, cwd=tmp_path, check=True, capture_output=True, text=True).stdout
        assert title in "".join(text.split())
        assert text.count("\f") == 2  # pdftotext ends each page with a form feed
