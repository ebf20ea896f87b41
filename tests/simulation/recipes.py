"""Ways through the forms whose values cannot be read from their HTML: ballots, maps, cards and the meeting room.

A recipe stops when the walker has changed what it expects. What it leaves half done, the walker goes on with.
"""

from __future__ import annotations

import re
from datetime import timedelta

from tests.mission.installation import ADMIN, SECRETARY, WORKER, build_csv, finish_job, place_next_on_streets
from tests.mission.second_people import act_on_all_rows, open_sheet
from tests.mission.test_branch_election import (
    APPROVAL,
    OPENING,
    RECOMMENDATION_BOX,
    RECOMMENDATIONS,
    WRITTEN_IN,
    build_sheet_photo,
    tick_candidates,
)
from tests.simulation.community import LINK_HOLDER, Community
from tests.simulation.files import build_map
from tests.simulation.sending import encode_value
from tests.simulation.tables import filter_rows


def _get_office(community: Community) -> str:
    """In a lone community the administrator sets the rules."""
    return "赵刚" if "赵刚" in community.logins else ADMIN


def issue_card(community: Community, name: str) -> None:
    """A resident gets her card at the counter, and signs in with it."""
    person = filter_rows("people.Person", name=name).get()
    paper = community.open(f"/desk/cards/{person.uuid}/", WORKER).submit()
    number = re.search(r"卡号 (\S+)", paper.text)[1]
    (pin, *_same) = paper.main.xpath('.//input[@name="pin"]/@value')

    community.open("/card/", name).submit(number=number, pin=pin)
    community.logins[name] = filter_rows("access.Login", person=person).get().pk


def adopt_map(community: Community) -> None:
    form = community.open("/desk/nearby/maps/", _get_office(community)).follow("上传地图")
    job = form.submit(file=encode_value(build_map()))
    finish_job(job).follow("查看地图").follow("启用地图").submit()

    for longitude in ("120.002", "120.018"):
        place_next_on_streets(community.open("/desk/nearby/draw/", WORKER), longitude)


def open_lending_room(community: Community) -> None:
    community.add_activity_room()
    stock = community.open("/desk/lend/", WORKER).submit(facility="桂花活动室", group="桂花社区居委会")
    stock.follow("无书号图书").submit(title="平凡的世界", barcode="B0001")
    stock.follow("工具、车辆、场地").submit(title="轮椅", barcode="T0001")
    community.account.codes += ["B0001", "T0001"]

    counter = community.open("/desk/lend/", WORKER).press("确定", code=community.account.residents[1])
    counter.press("办理借出", code="B0001")


def start_pairs(community: Community) -> None:
    helper, neighbour = community.account.residents[:2]
    spare = community.account.spare_residents[0]
    helpers = [f"{name},党员,有人说说话,2028-12-01" for name in (helper, community.account.residents[2])]
    homes = [f"{name},有人说说话,家里帮不上多少,每周一次,是" for name in (neighbour, spare)]
    community.import_list("helpers", WORKER, "姓名,以什么身份,会帮什么,培训管到哪天", *helpers)
    community.import_list("homes", WORKER, "姓名,需要帮什么,有多要紧,多久去一次,本人签了字", *homes)
    community.open("/desk/care/pairing/", WORKER).follow("生成结对方案").submit().follow("采用方案").submit()

    answers = community.open("/desk/care/answers/", WORKER)
    answers.submit(**answers.choose(f"愿意：{helper}", f"愿意：{neighbour}"))
    week = community.open("/desk/care/week/", WORKER)
    week.submit(**week.choose("已约定"))


def credit_hours(community: Community) -> None:
    """Twelve volunteers are enough for their hours to be published."""
    rows = [f"{name},{community.today},1.25" for name in community.account.residents[:12]]
    open_sheet(community).submit(file=build_csv("姓名,日期,时长", *rows)).press("保存")
    act_on_all_rows(community.open("/desk/hours/", SECRETARY), "approve")


def hold_hearing(community: Community) -> None:
    """The hearing is announced, and on its day the room is left open after the first speech."""
    names = "\n".join(community.account.residents[:10])
    day = community.today + timedelta(days=8)
    form = community.open("/desk/meetings/new/", SECRETARY).submit(way="居民听证会", title="停车收费听证会")
    hearing = form.press("保存并公布", starts_at=f"{day}T09:00", room="会议室")
    hearing.follow("新增议题").submit(title="停车每月收费100元")
    hearing.follow("应到名单").follow("新增人员").press("加入名单", names=names, affected="on")
    hearing.open(hearing.url).follow("发送材料").submit(text="收费方案")
    hearing.follow("张贴通知").submit(where="公开栏")

    community.wait(8)
    room = community.open(hearing.url, SECRETARY).follow("进入会场")
    room = room.press("全部签到", sheet=names).press("宣布开会")
    room = room.press("保存", who=community.account.residents[1], side="反对", words="老人的车应当减半。")
    if community.dice.random() < 0.7:
        room.press("保存结果", text="收费方案照意见修改").press("散会")


def pass_resolution(community: Community) -> None:
    members = community.account.residents[:6]
    form = community.open_branch().follow("补记")
    words = {"note-0": f"{members[1]}建议，建一个服务中心。", "report-0": "on"}
    typed = {"category": "talk", "title": "服务中心恳谈会", "day": str(community.today), "room": "会议室"}
    talk = form.submit(**typed, **form.choose(*members), **words)
    talk.follow("已转诉求，待受理").follow("受理").press("受理", title="建服务中心", category="other", ask="安和物业")
    day = community.today + timedelta(days=8)
    council = talk.follow("召开后续会议").submit(starts_at=f"{day}T14:00", posted_on=str(community.today))

    community.wait(9)
    form = community.open(council.url, SECRETARY).follow("登记表决结果")
    present = community.account.residents[:24]
    motion = {"text": "建设社区服务中心", "mover": members[1], "seconder": members[0], "yes": len(present), "no": 0}
    answer = form.send(owner="安和物业", due=str(day + timedelta(days=40)), **motion, **form.choose(*present))
    if "确认无误请再次提交" in answer.text:  # the deadline is a day off
        answer.submit()


def count_recommendations(community: Community) -> None:
    """A branch election gets as far as its candidates, with the first round counted twice."""
    opening = OPENING | {"starts_at": f"{community.today + timedelta(days=19)}T09:00"}
    election = community.open("/desk/elections/new/?do=party", SECRETARY).submit(**opening)
    counting_tables = election.follow_main_button().submit(**RECOMMENDATION_BOX)

    for seat in ("first", "second"):
        (code,) = counting_tables.main.xpath(".//*[@data-code=$seat]/text()", seat=seat)
        community.open("/count/", f"{LINK_HOLDER} {seat}").submit(code=code).press("提交合计", **RECOMMENDATIONS)

    form = counting_tables.open(counting_tables.url).follow_main_button()
    form.submit(sheet1=build_sheet_photo(), **APPROVAL, **tick_candidates(form, "贺敏", *WRITTEN_IN))


def open_books(community: Community) -> None:
    books = community.open("/collective/", SECRETARY).follow("建账").submit(place="桂花社区", name="桂花经济合作社")
    books.follow("登记资产").submit(name="东街店面", kind="店面", area="60平方米")
    form = books.follow("补录已有合同")
    terms = {"starts_on": "2026-11-01", "ends_on": "2029-10-31", "yearly": "12000"}
    form.submit(tenant="老王面馆", **terms, **form.choose("东街店面"))


def start_survey(community: Community) -> None:
    closes_on = str(community.today + timedelta(days=20))
    questions = "1. 最需要什么？\nA.食堂 B.活动室\n2. 其他建议"
    form = community.open("/desk/surveys/", SECRETARY).follow("新增问卷")
    survey = form.submit(title="需要什么", purpose="定明年先办的事", questions=questions, closes_on=closes_on)
    survey.follow("开始调查").submit()
