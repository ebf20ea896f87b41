"""Meetings, a dispute and shared assets, each from start to end through the pages alone.

These are rows 2, 3, 4, 10, 18b and 20 of the table of practices in the mission statement of the project.

Each test begins on 1 December 2026. The branch has seven `PARTY_MEMBERS`: 高立群, 贺敏, 段建军, 程嘉敏, 陆文华, 许志远
and 吕福生. On a page, `follow` opens a link, `submit` and `press` send a form, and `choose` gives the values that tick
the boxes with these labels.
"""

from __future__ import annotations

import pytest
from django.urls import reverse
from django.utils import timezone
from time_machine import TimeMachineFixture

from mulin.core.gate import SYSTEM
from mulin.core.people.actions import record_departure
from mulin.core.people.models import Person
from tests.mission.installation import (
    OFFICE,
    PARTY_MEMBERS,
    PASSER_BY,
    RESIDENTS,
    SECRETARY,
    WORKER,
    Installation,
    finish_job,
)
from tests.mission.second_people import hand_over
from tests.new_street import read_word_text


@pytest.mark.main_path("meetings")
def test_a_hearing_answers_its_opinions_and_confirms_its_minutes(
    site: Installation, time_machine: TimeMachineFixture
) -> None:
    # The hearing is announced with its agenda, its roll and its papers.
    form = site.open("/desk/meetings/new/", SECRETARY).submit(way="居民听证会", title="停车：收费听证会")
    hearing = form.press("保存并公布", starts_at="2026-12-10T14:00", room="会议室")
    hearing.follow("新增议题").submit(title="停车每月收费100元")
    hearing.follow("应到名单").follow("新增人员").press("加入名单", names="\n".join(RESIDENTS), affected="on")
    hearing.open(hearing.url).follow("发送材料").submit(text="收费方案")
    hearing.follow("张贴通知").submit(where="公开栏")

    # It is held, and one resident objects.
    site.move_to(time_machine, "2026-12-10T14:00")
    room = site.open(hearing.url, SECRETARY).follow("进入会场")
    room = room.press("全部签到", sheet="\n".join([*RESIDENTS[:9], "周旁听"])).press("宣布开会")
    room = room.press("保存", who="贺敏", side="反对", words="老人的车应当减半。")
    room.press("保存结果", text="收费方案照意见修改").press("散会")

    # Her opinion is answered and the minutes are posted.
    hearing = site.open(hearing.url, SECRETARY)
    hearing.follow("答复意见").follow("答复").submit(answer="adopted", reason="老人的车减半收费。")
    hearing.follow("公布纪要").submit()

    # Once the minutes are confirmed, anybody can read the answer.
    site.move_to(time_machine, "2026-12-30T09:00")
    form = site.open(hearing.url, SECRETARY).follow("确认纪要")
    form.submit(**form.choose("高立群"))

    public_page = site.open(hearing.url.removeprefix("/desk"), PASSER_BY)
    assert "老人的车减半收费。" in public_page.text

    log = site.open("/desk/worklog/?from=2026-12-01&to=2026-12-31", SECRETARY)
    record = read_word_text(log.open_first_row().follow("下载台账").content)
    assert record.count("老人的车应当减半") == 1
    assert "贺敏（反对）：老人的车应当减半。" in record
    assert "应到人数|10 人|实到人数|9 人" in record
    assert "列　　席|1 人" in record
    assert "收费听证会纪要" not in record


@pytest.mark.main_path("meetings")
def test_the_service_centre_goes_from_a_members_words_to_an_appraisal_in_eleven_forms(
    site: Installation, time_machine: TimeMachineFixture
) -> None:
    # Computing a site for the centre (form 6) needs a map with the street's two buildings on it. These longitudes
    # put them near the two ends of the map's only road.
    site.add_map("120.002", "120.018")
    site.sent_forms.clear()
    members = PARTY_MEMBERS[:6]

    # Forms 1 to 3: a talk is written up, and a member's words become a matter and lead to a council.
    # `note-0` is the talk's first point, and `report-0` also files it as a resident's report.
    form = site.open_branch().follow("补记")
    words = {"note-0": "贺敏建议，办事很不方便，建一个服务中心。", "report-0": "on"}
    talk = form.submit(
        category="talk", title="服务中心恳谈会", day="2026-11-30", room="会议室", **form.choose(*members), **words
    )
    form = talk.follow("已转诉求，待受理").follow("受理")
    matter = form.press("受理", title="建服务中心", category="other", ask="百果街道办事处")
    council = talk.follow("召开后续会议").submit(starts_at="2026-12-09T14:00", posted_on="2026-12-01")
    assert "服务中心议事会" in council.text
    # A talk that was written up afterwards is not public, so the council's public page must not name it.
    assert "服务中心恳谈会" not in site.open(council.url.removeprefix("/desk"), PASSER_BY).text

    # Forms 4 to 6: the council resolves to build the centre, and the office computes a site for it.
    site.move_to(time_machine, "2026-12-10T09:00")
    form = site.open(council.url, SECRETARY).follow("登记表决结果")
    motion = {"text": "建设社区服务中心", "mover": "贺敏", "seconder": "高立群", "yes": 6, "no": 0}
    resolution = form.submit(owner="百果街道办事处", due="2029-06-30", **motion, **form.choose(*members))
    resolution.open("?do=post").submit(where="公开栏")

    job = site.open("/desk/nearby/sites/new/", OFFICE).press("开始测算", need="办事窗口", place="桂花社区")
    assert "已证明最优" in finish_job(job).follow("查看结果").text

    # Forms 7 and 8: the resolution comes into force, and the office plans its milestones.
    site.move_to(time_machine, "2026-12-24T09:00")
    site.open(resolution.url, SECRETARY).open("?do=force").submit()
    form = site.open(matter.url, OFFICE).follow("列入计划")
    milestones = {"text": "完成立项", "due": "2027-06-30", "later": "2028年6月主体完工\n2029年6月启用"}
    matter = form.submit(told_by="负责人", **milestones)
    assert "已纳入规划：2027年6月30日前，完成立项；此后：2028年6月主体完工；2029年6月启用" in matter.text

    public_url = matter.follow("预览公开页面").url

    # Forms 9 to 11: half a year later the members appraise the progress. `result-1` is the outcome of agenda item 1.
    milestone_tasks = reverse("tasks", query={"kind": "voice.milestone"})
    assert "完成立项" not in site.open(milestone_tasks, SECRETARY).text
    site.move_to(time_machine, "2027-07-01T09:00")
    assert "完成立项" in site.open(milestone_tasks, SECRETARY).text
    appraisal = site.open(council.url, SECRETARY).follow("召开后续会议").submit(starts_at="2027-06-30T14:00")
    form = appraisal.follow("补记")
    record = form.submit(**form.choose(*members), **{"result-1": "立项已经完成。"})
    form = appraisal.open(appraisal.url).follow("登记评议结果")
    ratings = dict.fromkeys(members, "满意") | {"许志远": "一般"}
    form.submit(**{form.find_field(name): ratings[name] for name in members})

    rating = "“建设社区服务中心”的进展：6人参加评议，5人满意。"
    assert rating in read_word_text(record.follow("下载台账").content)
    assert rating in appraisal.open("?do=minutes").text
    assert "2028年6月主体完工" in site.open(public_url, PASSER_BY).text
    assert len(site.sent_forms) == 11

    # Two slips were mistyped: one said 满意, and one was blank.
    form = appraisal.open(appraisal.url).follow("更正评议结果")
    hand_over(appraisal, WORKER)
    colleagues_form = site.open(form.url, WORKER)
    form.submit(**{form.find_field("许志远"): "满意", form.find_field("贺敏"): ""})
    assert "5人参加评议，5人满意。" in record.open(record.url).text

    # A colleague had the form open meanwhile, and reads the first slip otherwise. Its writer has died since.
    record_departure(person=Person.objects.get(name="许志远"), died=True, by=SYSTEM, now=timezone.now())
    question = colleagues_form.send(**{form.find_field("许志远"): "不满意"})
    assert "同事刚将此项改为“满意”，您填写的是“不满意”" in question.text
    question.submit()
    assert "5人参加评议，4人满意。" in record.open(record.url).text


@pytest.mark.main_path("basics")
def test_a_party_day_counts_in_the_branchs_year(site: Installation) -> None:
    form = site.open_branch().follow("补记")
    form.submit(category="party_day", title="清理楼道", day="2026-11-15", **form.choose(*PARTY_MEMBERS[:6]))

    # The branch's page shows the party days held and due in each quarter. One is due every month, so 3 in a quarter.
    record_list = site.open_branch().follow("1 / 3")
    record = read_word_text(record_list.follow("下载").content)
    assert "党员人数|7人|实到人数|6人" in record
    assert "未到人员|吕福生" in record


@pytest.mark.main_path("collective")
def test_a_collectives_rent_reaches_its_posted_account(site: Installation) -> None:
    books = site.open("/collective/", SECRETARY).follow("建账").submit(place="桂花社区", name="桂花经济合作社")
    books.follow("登记资产").submit(name="东街店面", kind="店面", area="60平方米")

    form = books.follow("补录已有合同")
    terms = {"starts_on": "2026-12-01", "ends_on": "2029-11-30", "yearly": "12000"}
    lease = form.submit(tenant="老王面馆", **terms, **form.choose("东街店面"))
    lease.follow("登记租金").submit()
    books.follow("公布账目").submit()

    assert "12,000.00" in site.open(books.follow("预览公开页面").url, PASSER_BY).text


@pytest.mark.main_path("governance")
def test_residents_signatures_bring_a_meeting(site: Installation) -> None:
    # A tenth of the ten adults is one signature, which the initiator gives.
    form = site.open("/governance/GH/demand/", SECRETARY)
    demand = form.submit(who="贺敏", topic="加装电梯")

    public_page = site.open(demand.url, PASSER_BY)
    assert "共 10，需 1，已签 1" in public_page.text
    assert "最迟将于" in public_page.text
    assert "贺敏" not in public_page.text
    assert "加装电梯" in site.open("/desk/meetings/", SECRETARY).text


@pytest.mark.main_path("mediation")
def test_a_dispute_ends_in_an_agreement_that_is_kept(site: Installation) -> None:
    form = site.open("/mediation/", SECRETARY).follow("登记纠纷")
    case = form.submit(first="高立群", second="贺敏", text="楼上漏水", mediator="桂明月")
    for party in (1, 2):
        case = case.follow("登记答复").submit(party=party, answer="private")

    case = case.follow("登记调解经过").submit(on="2026-12-01", text="双方都到了")
    case = case.follow("起草协议").submit(text="重做防水", perform_by="2026-12-01")
    case = case.follow("登记签字盖章").submit(parties=[1, 2], mediator="on", stamped="on", on="2026-12-01")
    case = case.follow("登记送达").submit(parties=[1, 2])
    case.follow("登记回访").submit(kept="yes", text="修好了")

    closed_case = site.open("/mediation/?show=closed", SECRETARY).open_first_row()
    assert "已履行，归档" in closed_case.text
    assert "重做防水" in closed_case.text
