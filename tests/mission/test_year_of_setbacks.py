"""A year in which things fail, slip and are paid late, typed through the pages; its papers say so."""

from __future__ import annotations

import re
from dataclasses import dataclass

import pytest
from time_machine import TimeMachineFixture

from mulin.apps.press.models import Issue
from tests.browsing import Page
from tests.mission.installation import (
    COLLEAGUE,
    FORTY_RESIDENTS,
    OFFICE,
    PASSER_BY,
    RESIDENTS,
    SECRETARY,
    WORKER,
    Installation,
    finish_job,
)
from tests.mission.test_meetings_afterwards import fill_row
from tests.new_street import build_photo, read_word_text

VILLAGERS = FORTY_RESIDENTS[10:34]
COUNCILLORS = RESIDENTS[:7]
PROPERTY = "安和物业"
STREET_OFFICE = "百果街道办事处"
OF_THE_YEAR = (
    "经安和物业办理，历时10天办结：灯换好了。反映人确认解决。",
    "通过决议3项，1项决议的交办任务已完成，1项决议有未能办成的事项。",
    "会议就“车棚翻建招标方案”以6票赞成通过：照此执行。安和物业承办的“招标并翻建车棚”未能办成。",
    "表决通过“2026年度分红”分配方案。已于7月6日完成：向成员发放共48,000元。",
    "截至12月31日，荷塘合作社有1份合同欠租，共12,000.00元。",
    "新开放便民设施1处：桂花食堂。",
    "落实关于“中心花园整治”的决议，安和物业原定9月30日前完成的“添置长椅8张”已逾期。",
    "百果街道办事处已于3月22日列入计划，下一节点“完成立项”原定5月31日到期，已逾期。",
    "跟进“下水道堵塞”，安和物业承诺2028年1月3日前完成：疏通管道。",
)


@dataclass
class Year:
    """The installation with its clock. The sub-district office keeps the village's books."""

    site: Installation
    clock: TimeMachineFixture

    def move_to(self, day: str) -> None:
        self.site.move_to(self.clock, f"{day}T09:00")

    def open(self, page: Page, user: str = SECRETARY) -> Page:
        return self.site.open(page.url, user)

    def accept(self, title: str, unit: str) -> Page:
        self.site.open("/desk/say/", WORKER).press("保存", door="1幢101", name="高立群", words=f"请管一管：{title}。")
        form = self.site.open("/desk/voices/", WORKER).open_first_row().follow("受理")
        return form.press("受理", title=title, category="other", ask=unit)

    def answer(self, matter: Page, action: str, user: str = WORKER, **typed: str) -> None:
        self.open(matter, user).follow(action).submit(told_by="负责人", **typed)

    def call_back(self, *, solved: str) -> None:
        call = self.site.open("/desk/calls/", COLLEAGUE).follow("登记回访")
        call.press("保存回访", solved=solved, heard="yes", satisfied="3", how="phone")

    def call_council(self, question: str, day: str, matter: Page | None = None) -> Page:
        form = self.site.open("/desk/meetings/new/", SECRETARY).submit(
            way="居民议事会", title=f"{int(day[5:7])}月议事会"
        )
        council = form.press("保存并公布", starts_at=f"{day}T14:00", room="会议室")
        number = re.findall(r"[A-Z]+-\d{4}-\d{6}-\d", matter.url)[0] if matter else ""
        council.follow("新增议题").submit(title=question, about=number, purpose="decide")
        council.follow("应到名单").follow("新增人员").press("加入名单", names="\n".join(COUNCILLORS))
        return council

    def resolve(self, council: Page, text: str, *, posted_on: str, **duty: str) -> Page:
        form = self.open(council).follow("补记")
        vote = fill_row("vote", 1, text=text, yes=6, no=1, mover=COUNCILLORS[0], seconder=COUNCILLORS[1])
        form.submit(posted_on=posted_on, material_on=posted_on, **form.choose(*COUNCILLORS), **vote)
        resolution = self.site.open("/desk/resolutions/", SECRETARY).follow(text)
        resolution.follow("新增分工").submit(**duty)
        return resolution.open("?do=post").submit(where="公开栏")

    def print_newspaper(self, place: str) -> str:
        finish_job(self.site.open("/desk/newspaper/new/", OFFICE).submit(place=place))
        pieces = Issue.objects.latest("pk").pieces
        return "".join(f"{piece.title}｜{''.join(piece.text)}\n" for piece in pieces)

    def read_summary(self, first: str, last: str) -> str:
        page = self.site.open(f"/desk/worklog/summary/?from={first}&to={last}&save=docx", OFFICE)
        return read_word_text(page.content)


def open_village_books(year: Year) -> tuple[Page, Page]:
    """Open the books with their members and two leases; return their page and that of the lease that will be paid."""
    site = year.site
    rows = (f"{name},荷塘村一组{number}号,1960" for number, name in enumerate(VILLAGERS, 1))
    site.import_list("people", OFFICE, "姓名,家庭住址,出生年份", *rows)
    books = site.open("/collective/", OFFICE).follow("建账").submit(place="荷塘村", name="荷塘合作社")
    site.import_list("stakes", OFFICE, "姓名,股数", *(f"{name},10" for name in VILLAGERS))
    books.follow("登记收支").submit(kind="建账结余", fen="300000", day="2027-01-01", what="上年结转")

    leases = []
    for shop, tenant in (("村口店面", "老王面馆"), ("桥头仓库", "顺达货运")):
        books.follow("登记资产").submit(name=shop, kind="店面", area="60平方米")
        form = books.follow("补录已有合同")
        terms = {"starts_on": "2027-01-05", "ends_on": "2030-01-04", "yearly": "12000"}
        leases.append(form.submit(tenant=tenant, **terms, **form.choose(shop)))
    return books, leases[0]


def propose_dividend(year: Year, books: Page) -> tuple[Page, Page]:
    plan = (
        year.open(books, OFFICE).follow("拟订分配方案").submit(title="2026年度分红", fen="48000", pay_on="2027-04-30")
    )
    meeting = plan.follow("提交会议表决").submit(procedure="集体经济组织成员代表大会")
    meeting.follow("安排会议").submit(starts_at="2027-04-08T09:00", room="村委会议室")
    meeting.follow("应到名单").follow("新增人员").press("加入名单", names="\n".join(VILLAGERS[:22]))
    return plan, meeting


def vote_dividend(year: Year, meeting: Page) -> Page:
    form = year.open(meeting, OFFICE).follow("补记")
    vote = fill_row("vote", 1, yes=21, mover=VILLAGERS[0], seconder=VILLAGERS[1])
    form.submit(posted_on="2027-03-22", **vote, **form.choose(*VILLAGERS[:21]))
    resolution = year.site.open("/desk/resolutions/", OFFICE).open_first_row()
    return resolution.open("?do=post").submit(where="村务公开栏")


@pytest.mark.full
def test_the_papers_of_a_year_with_setbacks_are_true(site: Installation, time_machine: TimeMachineFixture) -> None:
    year = Year(site, time_machine)
    year.move_to("2027-01-05")
    books, lease = open_village_books(year)
    pairs = "\n".join(f"{helper} {old} 2026年3月" for old, helper in zip(RESIDENTS[:5], RESIDENTS[5:], strict=True))
    site.open("/desk/care/", WORKER).follow("批量登记结对").submit(text=pairs, agreed="on")

    # March: a lamp is promised, a centre is planned, a shed comes before the council, and the office is listed.
    year.move_to("2027-03-01")
    lamp = year.accept("1幢路灯不亮", PROPERTY)
    year.answer(lamp, "承诺时限", text="换灯", due="2027-03-05")
    centre = year.accept("建社区服务中心", STREET_OFFICE)
    shed = year.accept("车棚漏雨", PROPERTY)
    council = year.call_council("车棚翻建招标方案", "2027-03-10", shed)
    site.open("/desk/nearby/facilities/new/", WORKER).submit(need="办事窗口", name="居委会办公室", source="现场查看")

    year.move_to("2027-03-11")
    duty = {"what": "招标并翻建车棚", "owner": PROPERTY, "due": "2027-06-30"}
    shed_resolution = year.resolve(council, "照此执行", posted_on="2027-03-01", **duty)
    year.answer(lamp, "办结", text="灯换好了", without_photo="on")
    year.call_back(solved="yes")

    year.move_to("2027-03-22")
    year.open(centre, OFFICE).follow("列入计划").submit(text="完成立项", due="2027-05-31", told_by="负责人")
    plan, members_meeting = propose_dividend(year, books)
    march_paper = year.print_newspaper("百果街道")
    assert "百果街道办事处已于3月22日列入计划，下一节点“完成立项”定于5月31日前。" in march_paper
    assert "3月10日，议事会就“车棚翻建招标方案”表决通过：照此执行。" in march_paper
    assert "荷塘合作社：资产和收益，请集体经济组织成员（代表）参加。" in march_paper
    assert not re.search("欢迎|的进展|居委会办公室", march_paper)
    assert "下一节点“完成立项”定于5月31日前。" in site.open("/matters/", PASSER_BY).text

    # April and May: the dividend is voted, and paid late and in part. The rent comes four months late.
    year.move_to("2027-04-09")
    year.open(shed_resolution).open("?do=force").submit()
    dividend_resolution = vote_dividend(year, members_meeting)
    accounts = year.open(books, OFFICE).follow("公布账目").submit(period="2027年1月1日至2027年3月31日")
    accounts.follow("登记张贴").submit(where="村务公开栏", photo=build_photo())
    council = year.call_council("中心花园整治", "2027-05-18")

    year.move_to("2027-05-20")
    duty = {"what": "添置长椅8张", "owner": PROPERTY, "due": "2027-09-30"}
    bench_resolution = year.resolve(council, "同意", posted_on="2027-04-09", **duty)
    year.open(dividend_resolution, OFFICE).open("?do=force").submit()
    form = year.open(plan, OFFICE).follow("登记部分发放")
    form.submit(without=form.main.xpath('.//input[@name="without"]/@value')[0])
    year.open(lease, OFFICE).follow("登记租金").submit()

    # July: the tender fails, the last household is paid, and a canteen opens. The centre and the benches slip.
    year.move_to("2027-07-06")
    year.open(bench_resolution).open("?do=force").submit()
    year.answer(shed, "无法办理", text="两次招标均流标", ground="投标单位不足三家")
    year.open(plan, OFFICE).follow("登记补发").submit()
    canteen = {"need": "老年食堂", "name": "桂花食堂", "source": "现场查看", "opened_on": "2027-07-01"}
    site.open("/desk/nearby/facilities/new/", WORKER).submit(**canteen)
    year.move_to("2027-07-30")
    july_paper = year.print_newspaper("桂花社区") + year.print_newspaper("荷塘村")
    assert "生活圈新添桂花食堂｜" in july_paper
    assert "“车棚漏雨”未能办成，已说明原因｜" in july_paper
    assert july_paper.count("48,000元") == 1

    public_page = site.open(shed_resolution.url.removeprefix("/desk"), PASSER_BY).text
    assert "议题 车棚翻建招标方案" in public_page
    assert not re.search("全部办结|已评议", public_page)
    assert "照此执行 议题：车棚翻建招标方案 有事项未能办成" in site.open("/resolutions/", PASSER_BY).text

    # December: a promise is still open at the year's end. What happens in January is next year's.
    year.move_to("2027-12-27")
    drain = year.accept("下水道堵塞", PROPERTY)
    year.answer(drain, "承诺时限", text="疏通管道", due="2028-01-03")
    year.move_to("2028-01-01")
    summary = year.read_summary("2027-01-01", "2027-12-31")
    assert [sentence for sentence in OF_THE_YEAR if summary.count(sentence) != 1] == []
    assert not re.search("的进展|评为未解决|居委会办公室", summary)

    year.move_to("2028-01-10")
    year.answer(drain, "办结", text="已疏通", without_photo="on")
    year.answer(centre, "办结", OFFICE, text="服务中心已立项", without_photo="on")

    text, _signature, _day = summary.rpartition(STREET_OFFICE)
    assert year.read_summary("2027-01-01", "2027-12-31").startswith(text)

    half_year = year.read_summary("2027-01-01", "2027-06-30")
    assert "截至6月30日已发放46,000元，尚有2,000元未发放。" in half_year
    assert "安和物业应于9月30日前完成：添置长椅8张。" in half_year
    assert not re.search("未能办成|交办任务已完成|桂花食堂", half_year)

    july_report = read_word_text(site.open("/office/month/2027-07/month.docx", OFFICE).content)
    assert "居民确认解决0件，未解决或无法办理1件。" in july_report

    # The shed's tender failed in July, and the benches became late in October.
    march_report = read_word_text(site.open("/office/month/2027-03/month.docx", OFFICE).content)
    assert "截至3月31日，该决议尚未生效。安和物业应于6月30日前完成：招标并翻建车棚。" in march_report
    may_page = site.open("/office/month/2027-05/", OFFICE).text
    assert "截至5月31日，该决议尚未生效。安和物业应于9月30日前完成：添置长椅8张。" in may_page
