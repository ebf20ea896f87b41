"""The monthly report: every figure is exactly its rows, on the page, in the document, in the files and on the map."""

from __future__ import annotations

import csv
import io
import json
import re
import zipfile
from datetime import date, timedelta
from itertools import pairwise
from xml.etree import ElementTree as ET

import docx
import pytest
from django.core.cache import cache
from django.http import Http404
from django.test import Client
from django.urls import reverse
from django.utils import timezone
from docx.shared import Emu

from mulin.apps.reports.actions.month import save_monthly_report_comment
from mulin.apps.reports.models import MonthNote
from mulin.apps.reports.queries import month as counting
from mulin.apps.reports.queries.month_report import build_month_report
from mulin.apps.reports.rules.month import LONGEST_NOTE
from mulin.apps.voice.actions import intake, linking, location
from mulin.apps.voice.models import Matter
from mulin.apps.voice.queries import categories
from mulin.apps.voice.rules.month import Month, parse_month
from mulin.core.dates import start_of_day, to_local_date
from mulin.core.refusals import Changed, Refusal
from tests.apps.reports.briefs import a_matter, sign_in_secretary, two_matters
from tests.browsers import signed_in
from tests.queries import no_query_per_row
from tests.world import World, later

pytestmark = pytest.mark.django_db
MARCH = Month(202603)
W = "{http://schemas.openxmlformats.org/wordprocessingml/2006/main}"
LINK = re.compile(r'href="(/office/month/2026-03/rows/[^"]+)">(\d+)<')


@pytest.fixture
def office(world: World) -> Client:
    _one, two = two_matters(world)
    intake.record_voice(by=world.worker, now=later(days=1), words="路灯", channel="box", place=world.yx)
    again = intake.record_voice(by=world.worker, now=later(days=1), words="灯又不亮", channel="phone", place=world.door)
    number = again.voice.thread.number
    linking.link_voice_to_matter(voice=number, matter=two, by=world.worker, now=later(days=1))
    return signed_in("office-1", "office", world.street)


def test_what_happened_is_counted(world: World, office: Client) -> None:
    found = counting.get_month_figures(MARCH, now=later(days=20))
    counted = {what: found.get_count(what) for what in counting.FIGURE_TYPES}
    assert counted == {
        "heard": 4, "about": 3, "opened": 2, "promised": 1, "delivered": 1, "solved": 1, "not_solved": 0, "unjudged": 0,
        "reopened": 0, "late": 1, "raised": 0, "meetings": 0, "urged": 0, "watched": 0, "decided": 0,
    }  # fmt: skip
    assert [(key, found.get_count("heard", key=key)) for key in found.list_breakdown_keys("heard")] == [
        ("counter", 2),
        ("box", 1),
        ("phone", 1),
    ]
    assert found.get_count("heard", place="BG/YX/") == 1
    assert not counting.get_month_figures(Month(202602), now=later()).get_count("heard")


def test_a_month_that_is_over_stays_when_a_voice_goes_to_another_community(world: World) -> None:
    slip = intake.record_voice(by=world.worker, now=later(), words="路灯", channel="box", place=world.gh)

    def heard(place: str, days: int) -> tuple[int, int]:
        month = Month(202603, place)
        figure = counting.get_month_figures(month, "heard", now=later(days=days)).get_count("heard")
        return figure, counting.list_records_counted_in_month("heard", month, "", now=later(days=days)).count()

    assert heard("BG/GH/", 40) == (1, 1)
    location.transfer_voice_to_community(
        number=slip.voice.thread.number, community=world.yx, text="那边的灯", by=world.worker, now=later(days=41)
    )
    assert (heard("BG/GH/", 42), heard("BG/YX/", 42)) == ((1, 1), (0, 0))


def test_every_figure_is_as_many_rows_as_its_link_leads_to(world: World, office: Client) -> None:
    found = build_month_report(MARCH, [world.gh, world.yx], world.clerk, now=later(days=20))
    checked = 0
    for _section, line in found.iter_lines():
        rows = counting.list_records_counted_in_month(
            line.what, Month(MARCH.number, line.place), line.key, now=later(days=20)
        )
        assert rows.count() == line.n, line
        checked += line.n > 0
    assert checked > 12
    links = LINK.findall(office.get("/office/month/2026-03/").content.decode())
    assert len(links) > 30
    for link, n in links:
        shown = office.get(link.replace("&amp;", "&")).content.decode()
        assert shown.count('scope="row">') == int(n), link


def test_a_voice_taken_out_of_its_matter_is_no_longer_counted_under_its_category(world: World, office: Client) -> None:
    found = counting.get_month_figures(MARCH, now=later(days=20))
    voice = counting.list_records_counted_in_month("about", MARCH, "", now=later(days=20)).get(channel="phone")
    matter = voice.links.get().matter.thread.number
    before = found.get_count("about")
    linking.unlink_voice_from_matter(
        voice=voice.thread.number, matter=matter, reason="别的灯", by=world.worker, now=later(days=2)
    )
    assert counting.get_month_figures(MARCH, now=later(days=20)).get_count("about") == before - 1
    assert counting.list_records_counted_in_month("about", MARCH, "shared", now=later(days=20)).count() == before - 1


def test_one_community_alone(world: World, office: Client) -> None:
    page = office.get("/office/month/2026-03/?place=BG/YX/").content.decode()
    heard = re.search(r'rows/heard/\?place=BG%2FYX%2F&amp;key=">(\d+)<', page)
    assert heard
    assert heard.group(1) == "1"
    assert (
        build_month_report(Month(202603, "BG/GH/"), [world.gh], world.clerk, now=later(days=20)).sections[0].lines[0].n
        == 3
    )


def parts(document: bytes) -> dict[str, ET.Element]:
    with zipfile.ZipFile(io.BytesIO(document)) as packed:
        assert packed.testzip() is None
        return {
            name: ET.fromstring(packed.read(name))  # noqa: S314 - made by ourselves a line above
            for name in packed.namelist()
            if name.endswith((".xml", ".rels"))
        }


def test_the_document_opens_with_headings_tables_comments_and_chinese_fonts(world: World, office: Client) -> None:
    save_monthly_report_comment(
        month=MARCH, section="heard", text="<灯> & 路\n第二段", version=0, within="BG/", by=world.clerk, now=later()
    )
    answer = office.get("/office/month/2026-03/month.docx")
    found = parts(answer.content)
    assert {"[Content_Types].xml", "_rels/.rels", "word/document.xml", "word/styles.xml"} <= set(found)
    body = found["word/document.xml"]
    texts = ["".join(node.text or "" for node in one.iter(f"{W}t")) for one in body.iter(f"{W}p")]
    assert {"<灯> & 路", "第二段", "二、诉求情况", "四、回访评价"} <= set(texts)
    cells = [
        ["".join(t.text or "" for t in c.iter(f"{W}t")) for c in row.iter(f"{W}tc")] for row in body.iter(f"{W}tr")
    ]
    assert ["收到诉求", "4", "—", "—"] in cells
    assert ["来源 · 窗口", "2", "—", "—"] in cells
    assert len(list(body.iter(f"{W}tbl"))) >= 6
    assert len(list(body.iter(f"{W}drawing"))) == 2
    assert texts[1].startswith("数据来源：公开台账")
    assert not any("点击" in text for text in texts)
    assert texts[3] == "1. 2026年3月，百果街道收到诉求4条。"
    fonts = {one.get(f"{W}eastAsia") for one in found["word/styles.xml"].iter(f"{W}rFonts")}
    assert {"仿宋", "黑体", "方正小标宋简体"} <= fonts
    feet = [part for name, part in found.items() if name.startswith("word/footer")]
    assert {one.get(f"{W}val") for part in feet for one in part.iter(f"{W}jc")} == {"left", "right"}
    about = {node.tag.rpartition("}")[2]: node.text or "" for node in found["docProps/core.xml"]}
    assert (about["title"], about["creator"], about["description"]) == ("百果街道 2026年3月 月报", "百果街道", "")
    assert about["created"] > "2026"


def test_the_document_holds_the_figures_of_the_page(world: World, office: Client) -> None:
    document = docx.Document(io.BytesIO(office.get("/office/month/2026-03/month.docx").content))
    figures = [
        (f"{row.cells[0].text} 本月", int(row.cells[1].text))
        for table in document.tables
        if [cell.text for cell in table.rows[0].cells] == ["指标", "本月", "上月", "去年同月"]
        for row in table.rows[1:]
    ]
    across = next(table for table in document.tables if table.rows[0].cells[0].text == "社区")
    for row in across.rows[1:]:
        heads = [f"{row.cells[0].text} {cell.text}" for cell in across.rows[0].cells]
        figures += [(head, int(cell.text.split()[0])) for head, cell in zip(heads[1:], row.cells[1:], strict=True)]
    page = office.get("/office/month/2026-03/").content.decode()
    shown = re.findall(r'rows/[^"]+">(\d+)<span class="visually-hidden"> ([^<]+)<', page)
    assert figures == [(label, int(n)) for n, label in shown]
    assert len(figures) > 30
    assert [p.text for p in document.paragraphs if p.style is not None and p.style.name == "Heading 1"] == [
        "一、本月概要", "二、诉求情况", "三、办理情况", "四、回访评价", "五、会议议定", "六、逾期事项",
        "七、催办和督办", "八、热点问题", "九、逾期上报", "十、会议召开", "十一、各社区",
    ]  # fmt: skip


def test_each_figure_of_the_document_leads_to_its_rows(world: World, office: Client) -> None:
    document = docx.Document(io.BytesIO(office.get("/office/month/2026-03/month.docx").content))
    links = {
        link.address: int(link.text)
        for table in document.tables
        for row in table.rows
        for cell in row.cells
        for link in cell.paragraphs[0].hyperlinks
        if link.text.isdecimal()
    }
    assert len(links) > 40
    for link, n in links.items():
        address = link.removeprefix("http://testserver")
        assert office.get(address).content.decode().count('scope="row">') == n, link


def test_the_document_is_an_a4_sheet_whose_tables_stand_apart(world: World, office: Client) -> None:
    document = docx.Document(io.BytesIO(office.get("/office/month/2026-03/month.docx").content))
    section = document.sections[0]
    assert (round(section.page_width.mm), round(section.page_height.mm)) == (210, 297)
    assert round(Emu(section.page_width - section.left_margin - section.right_margin).mm) == 156
    body = [child.tag for child in document.element.body]
    assert (f"{W}tbl", f"{W}tbl") not in set(pairwise(body)), "Word makes one table of two that touch"
    assert {one.get(f"{W}eastAsia") for one in document.styles.element.iter(f"{W}lang")} == {"zh-CN"}
    for table in document.tables:
        assert round(sum(column.width.mm for column in table.columns)) == 156


def test_what_is_late_is_late_from_the_day_after_its_last(world: World, office: Client) -> None:
    last_good = date(2026, 3, 4)
    Matter.objects.exclude(phase="closed").update(due_at=start_of_day(last_good + timedelta(days=1)))
    assert "2026年3月5日起逾期" in office.get("/office/month/2026-03/").content.decode()
    document = docx.Document(io.BytesIO(office.get("/office/month/2026-03/month.docx").content))
    assert "2026年3月5日" in [cell.text for table in document.tables for row in table.rows for cell in row.cells]


def test_files_hold_the_figures_of_the_page(world: World, office: Client) -> None:
    read_back = list(
        csv.DictReader(io.StringIO(office.get("/office/month/2026-03/month.csv").content.decode("utf-8-sig")))
    )
    told = json.loads(office.get("/office/month/2026-03/month.json").content)
    assert [
        {key: "" if value is None else str(value) for key, value in row.items()} for row in told["figures"]
    ] == read_back
    heard = [row for row in told["figures"] if row["what"] == "heard" and row["section"] == "heard"]
    assert [(row["key"], row["n"]) for row in heard] == [("", 4), ("counter", 2), ("box", 1), ("phone", 1)]
    assert set(told["rates"]) == {"answered", "solved", "satisfied"}


def test_the_map_and_its_table_say_the_same(world: World, office: Client) -> None:
    world.gh.shape = json.dumps({"type": "Polygon", "coordinates": [[[120.1, 30.1], [120.2, 30.1], [120.2, 30.2]]]})
    world.gh.save(update_fields=["shape"])
    page = office.get("/office/map/?month=2026-03&category=shared").content.decode()
    assert '<polygon points="10,' in page
    assert "style=" not in page.split("<main", 1)[1].split("</main", 1)[0]
    drawn = re.findall(r'aria-label="桂花新村社区 (\d+)"', page)
    listed = re.findall(r'place=BG%2FGH%2F&amp;key=shared"><span class="bars__label">[^<]+</span>.*?<b>(\d+)', page)
    assert drawn == listed == ["2"]
    assert office.get("/office/map/?month=soon").status_code == 200


def test_a_comment_is_saved_and_never_overwritten_unseen(world: World, office: Client) -> None:
    address = "/office/month/2026-03/"
    said = {"section": "late", "text": "电梯公司月底到", "version": "0"}
    assert office.post(address, said).status_code == 302
    assert "电梯公司月底到" in office.get(address).content.decode()
    late = office.post(address, {**said, "text": "另一位写的"})
    assert late.status_code == 422
    page = late.content.decode()
    assert "另一位写的" in page
    assert "电梯公司月底到" in page
    assert 'name="version" value="1"' in page, "she has seen it, so saving again is her choice"
    assert office.post(address, {**said, "text": "改好的", "version": "1"}).status_code == 302
    assert MonthNote.objects.get().text == "改好的"
    with pytest.raises(Changed):
        save_monthly_report_comment(
            month=MARCH, section="late", text="x", version=1, within="BG/", by=world.clerk, now=later()
        )
    with pytest.raises(Refusal):
        save_monthly_report_comment(
            month=MARCH,
            section="late",
            text="长" * (LONGEST_NOTE + 1),
            version=2,
            within="BG/",
            by=world.clerk,
            now=later(),
        )
    with pytest.raises(Http404):
        save_monthly_report_comment(
            month=MARCH, section="late", text="x", version=2, within="BG/", by=world.worker, now=later()
        )


def test_only_the_office_and_only_real_months(world: World, office: Client) -> None:
    worker = signed_in("gh-worker", "worker", world.gh)
    for name in ("month", "month_docx", "month_csv", "month_json"):
        assert worker.get(reverse(f"reports:{name}", args=["2026-03"])).status_code == 404
        assert Client().get(reverse(f"reports:{name}", args=["2026-03"])).status_code == 302
    for wrong in ("2026-13", "2026-00", "202603", "soon", "2026-3", "٢٠٢٦-٠٣"):
        assert parse_month(wrong) == 0
        assert office.get(f"/office/month/{wrong}/").status_code == 404
    assert office.get("/office/month/2026-03/?place=XX/").status_code == 404
    now = Month(int(f"{to_local_date(timezone.now()):%Y%m}"))
    page = office.get(f"/office/month/{now.text}/").content.decode()
    assert f"/office/month/{Month(now.following).text}/" not in page, "it has not begun"
    assert office.get("/office/month/2026-03/rows/nothing/").status_code == 404


def test_a_secretary_has_the_report_of_her_own_community_only(world: World, office: Client) -> None:
    secretary = sign_in_secretary(world.yx)
    address = "/office/month/2026-03/"
    page = secretary.get(address).text
    assert "2026年3月，银杏里社区收到诉求1条。" in page
    assert "桂花新村" not in page
    assert "热点问题" not in page, "she is not told that there are none"
    links = LINK.findall(page)
    assert len(links) > 10
    for link, n in links:
        assert secretary.get(link.replace("&amp;", "&")).text.count('scope="row">') == int(n), link
    assert secretary.get(f"{address}month.json").json()["place"] == "BG/YX/"
    assert secretary.get(f"{address}month.docx").status_code == 200
    for ending in ("", "month.docx", "month.csv", "rows/heard/"):
        for other in ("BG/", "BG/GH/"):
            assert secretary.get(f"{address}{ending}?place={other}").status_code == 404
    said = {"section": "heard", "text": "意见箱新装的", "version": "0"}
    assert secretary.post(f"{address}?place=BG/GH/", said).status_code == 404
    assert secretary.post(address, said).status_code == 302
    assert list(MonthNote.objects.values_list("place_path", "text")) == [("BG/YX/", "意见箱新装的")]
    assert "意见箱新装的" in secretary.get(f"{address}?do=note&section=heard").text
    assert "意见箱新装的" not in office.get(address).text


def test_the_offices_comment_on_hot_topics_is_kept_from_the_secretary(world: World, office: Client) -> None:
    secretary = sign_in_secretary(world.yx)
    address = "/office/month/2026-03/?place=BG/YX/"
    said = {"section": "topics", "text": "五户反映同一位邻居", "version": "0"}
    assert office.post(address, said).status_code == 302
    assert "五户反映同一位邻居" in office.get(f"{address}&do=note&section=topics").text
    assert secretary.get(f"{address}&do=note&section=topics").status_code == 404
    assert secretary.post(address, said | {"text": "没有的事", "version": "1"}).status_code == 404
    assert MonthNote.objects.get().text == "五户反映同一位邻居"


def test_a_comment_that_is_too_long_keeps_its_old_version(office: Client) -> None:
    address = "/office/month/2026-03/"
    said = {"section": "late", "text": "电梯公司月底到", "version": "0"}
    assert office.post(address, said).status_code == 302
    refused = office.post(address, said | {"text": "长" * (LONGEST_NOTE + 1)})
    assert (refused.status_code, refused.context["form"]["version"].value()) == (422, "0")


def test_each_figure_of_a_community_is_compared(office: Client) -> None:
    page = office.get("/office/month/2026-04/").content.decode()
    cell = page.partition("桂花新村社区 收到诉求</span></a>")[2].partition("</td>")[0]
    assert re.findall(r"<i>(\S+) </i>([^<]+)", cell) == [("上月", "3"), ("去年同月", "—")]
    document = docx.Document(io.BytesIO(office.get("/office/month/2026-04/month.docx").content))
    assert [row.cells[1].text for row in document.tables[-1].rows if row.cells[0].text == "桂花新村社区"] == ["0\n3/—"]


def test_a_month_not_yet_counted_sends_no_query_per_row(office: Client) -> None:
    cache.clear()
    office.get("/office/month/2026-07/")  # what all pages share; other months than those compared below
    office.get("/office/month/2026-03/rows/heard/")
    categories.get_category_name("repair")
    with no_query_per_row():
        assert office.get("/office/month/2026-03/").status_code == 200


def test_a_month_is_counted_in_a_fixed_number_of_questions(world: World, office: Client) -> None:
    for _more in range(2):
        office.get("/office/month/2026-03/")
        with no_query_per_row():
            office.get("/office/month/2026-03/")
        for n in range(6):
            a_matter(world, f"第 {n} 盏灯", intake.ANONYMOUS)
