"""The monthly report: every figure is exactly its rows, on the page, in the document, in the files and on the map.

A voice is a resident's report, and a matter is the case that is opened from it. `later(days=n)` is noon on day n,
counted from 2 March 2026. The communities are `world.gh` (桂花新村社区, BG/GH/) and `world.yx` (银杏里社区, BG/YX/).

`create_two_matters` hears two voices at the counter in `world.gh` on day 0, and opens a matter in the category "shared"
from each. The first is promised, delivered and judged solved by day 6. The second is never answered, and becomes late.
"""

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
from tests.apps.reports.briefs import create_matter, create_two_matters, sign_in_secretary
from tests.browsers import signed_in
from tests.queries import no_query_per_row
from tests.world import World, later

pytestmark = pytest.mark.django_db
MARCH = Month(202603)
W = "{http://schemas.openxmlformats.org/wordprocessingml/2006/main}"
LINK = re.compile(r'href="(/office/month/2026-03/rows/[^"]+)">(\d+)<')  # the address of a figure's rows, and the figure


def record_march(world: World) -> None:
    """Record a March with two matters and four voices.

    Two voices are the matters' own. One, from the box in `world.yx`, belongs to no matter. One comes by telephone in
    `world.gh` and is linked to the second matter.
    """
    _first_matter, second_matter = create_two_matters(world)
    intake.record_voice(by=world.worker, now=later(days=1), words="路灯", channel="box", place=world.yx)
    repeat_slip = intake.record_voice(
        by=world.worker, now=later(days=1), words="灯又不亮", channel="phone", place=world.door
    )
    number = repeat_slip.voice.thread.number
    linking.link_voice_to_matter(voice=number, matter=second_matter, by=world.worker, now=later(days=1))


@pytest.fixture
def office(world: World) -> Client:
    """Sign in as the office, after the March of `record_march`."""
    record_march(world)
    return signed_in("office-1", "office", world.street)


def count_rows_behind_link(client: Client, link: str) -> int:
    page = client.get(link.replace("&amp;", "&")).text
    return page.count('scope="row">')


def fetch_document(client: Client, month: str = "2026-03"):
    response = client.get(f"/office/month/{month}/month.docx")
    return docx.Document(io.BytesIO(response.content))


def list_table_cells(document) -> list:
    rows = [row for table in document.tables for row in table.rows]
    return [cell for row in rows for cell in row.cells]


def test_what_happened_is_counted(world: World, office: Client) -> None:
    figures = counting.get_month_figures(MARCH, now=later(days=20))
    counts = {figure_name: figures.get_count(figure_name) for figure_name in counting.FIGURE_TYPES}

    # "heard" counts all voices, and "about" those that are linked to a matter. "opened" and "late" count matters.
    assert counts == {
        "heard": 4, "about": 3, "opened": 2, "promised": 1, "delivered": 1, "solved": 1, "not_solved": 0, "unjudged": 0,
        "reopened": 0, "late": 1, "raised": 1, "meetings": 0, "urged": 0, "watched": 0, "decided": 0, "withdrawn": 0,
    }  # fmt: skip
    assert [(key, figures.get_count("heard", key=key)) for key in figures.list_breakdown_keys("heard")] == [
        ("counter", 2),
        ("box", 1),
        ("phone", 1),
    ]
    assert figures.get_count("heard", place="BG/YX/") == 1
    assert not counting.get_month_figures(Month(202602), now=later()).get_count("heard")


def test_a_month_that_is_over_stays_when_a_voice_goes_to_another_community(world: World) -> None:
    slip = intake.record_voice(by=world.worker, now=later(), words="路灯", channel="box", place=world.gh)

    def count_heard(place: str, days: int) -> dict[str, int]:
        month = Month(202603, place)
        figures = counting.get_month_figures(month, "heard", now=later(days=days))
        rows = counting.list_records_counted_in_month("heard", month, key="", now=later(days=days))
        return {"figure": figures.get_count("heard"), "rows": rows.count()}

    assert count_heard("BG/GH/", days=40) == {"figure": 1, "rows": 1}

    location.transfer_voice_to_community(
        number=slip.voice.thread.number, community=world.yx, text="那边的灯", by=world.worker, now=later(days=41)
    )
    assert count_heard("BG/GH/", days=42) == {"figure": 1, "rows": 1}
    assert count_heard("BG/YX/", days=42) == {"figure": 0, "rows": 0}


def test_every_figure_is_as_many_rows_as_its_link_leads_to(world: World, office: Client) -> None:
    report = build_month_report(MARCH, [world.gh, world.yx], world.clerk, now=later(days=20))
    nonzero_lines = 0
    for _section, line in report.iter_lines():
        rows = counting.list_records_counted_in_month(
            line.figure_name, Month(MARCH.number, line.place), line.key, now=later(days=20)
        )
        assert rows.count() == line.n, line
        if line.n > 0:
            nonzero_lines += 1

    assert nonzero_lines > 12

    links = LINK.findall(office.get("/office/month/2026-03/").content.decode())
    assert len(links) > 30

    for link, count in links:
        assert count_rows_behind_link(office, link) == int(count), link


def test_a_voice_taken_out_of_its_matter_is_no_longer_counted_under_its_category(world: World, office: Client) -> None:
    figures = counting.get_month_figures(MARCH, now=later(days=20))
    voice = counting.list_records_counted_in_month("about", MARCH, key="", now=later(days=20)).get(channel="phone")
    matter = voice.links.get().matter.thread.number
    count_before = figures.get_count("about")
    linking.unlink_voice_from_matter(
        voice=voice.thread.number, matter=matter, reason="别的灯", by=world.worker, now=later(days=2)
    )

    figures_after = counting.get_month_figures(MARCH, now=later(days=20))
    shared_rows = counting.list_records_counted_in_month("about", MARCH, key="shared", now=later(days=20))
    assert figures_after.get_count("about") == count_before - 1
    assert shared_rows.count() == count_before - 1


def test_one_community_alone(world: World, office: Client) -> None:
    page = office.get("/office/month/2026-03/?place=BG/YX/").content.decode()
    heard_match = re.search(r'rows/heard/\?place=BG%2FYX%2F&amp;key=">(\d+)<', page)

    assert heard_match
    assert heard_match.group(1) == "1"

    report = build_month_report(Month(202603, "BG/GH/"), [world.gh], world.clerk, now=later(days=20))
    assert report.sections[0].lines[0].n == 3


def parse_docx_parts(document: bytes) -> dict[str, ET.Element]:
    with zipfile.ZipFile(io.BytesIO(document)) as archive:
        assert archive.testzip() is None
        return {
            name: ET.fromstring(archive.read(name))  # noqa: S314 - made by ourselves a line above
            for name in archive.namelist()
            if name.endswith((".xml", ".rels"))
        }


def read_docx_text(element: ET.Element) -> str:
    return "".join(node.text or "" for node in element.iter(f"{W}t"))


def test_the_document_opens_with_headings_tables_comments_and_chinese_fonts(world: World, office: Client) -> None:
    save_monthly_report_comment(
        month=MARCH, section="heard", text="<灯> & 路\n第二段", version=0, within="BG/", by=world.clerk, now=later()
    )
    response = office.get("/office/month/2026-03/month.docx")
    xml_parts = parse_docx_parts(response.content)

    assert {"[Content_Types].xml", "_rels/.rels", "word/document.xml", "word/styles.xml"} <= set(xml_parts)

    body = xml_parts["word/document.xml"]
    texts = [read_docx_text(paragraph) for paragraph in body.iter(f"{W}p")]
    assert {"<灯> & 路", "第二段", "二、诉求情况", "四、回访评价"} <= set(texts)

    table_rows = [[read_docx_text(cell) for cell in row.iter(f"{W}tc")] for row in body.iter(f"{W}tr")]
    assert ["收到诉求", "4", "—", "—"] in table_rows
    assert ["来源 · 窗口", "2", "—", "—"] in table_rows
    assert len(list(body.iter(f"{W}tbl"))) >= 6  # only a lower bound: each section with figures has a table
    assert len(list(body.iter(f"{W}drawing"))) == 2  # the charts that compare the months and the communities

    _title, source_line, _summary_heading, first_summary_line, *_rest = texts
    assert source_line.startswith("数据来源：公开台账")
    assert not any("点击" in text for text in texts)  # the document never tells its reader to click
    assert first_summary_line == "1. 2026年3月，百果街道收到诉求4条。"

    fonts = {font.get(f"{W}eastAsia") for font in xml_parts["word/styles.xml"].iter(f"{W}rFonts")}
    assert {"仿宋", "黑体", "方正小标宋简体"} <= fonts

    # The page number stands on the right of odd pages and on the left of even ones.
    footers = [part for name, part in xml_parts.items() if name.startswith("word/footer")]
    assert {alignment.get(f"{W}val") for part in footers for alignment in part.iter(f"{W}jc")} == {"left", "right"}

    properties = {}
    for node in xml_parts["docProps/core.xml"]:
        _namespace, _brace, name = node.tag.rpartition("}")
        properties[name] = node.text or ""
    assert properties["title"] == "百果街道 2026年3月 月报"
    assert properties["creator"] == "百果街道"
    assert properties["description"] == ""
    assert properties["created"] > "2026"


def read_table_texts(table) -> list[list[str]]:
    return [[cell.text for cell in row.cells] for row in table.rows]


@pytest.mark.main_path("basics")
def test_the_document_holds_the_figures_of_the_page(world: World, office: Client) -> None:
    document = fetch_document(office)
    figures = []
    for table in document.tables:
        headings, *rows = read_table_texts(table)
        if headings == ["指标", "本月", "上月", "去年同月"]:
            figures += [(f"{label} 本月", int(this_month)) for label, this_month, _last_month, _last_year in rows]

    community_table = next(table for table in document.tables if table.rows[0].cells[0].text == "社区")
    (_community_heading, *figure_names), *rows = read_table_texts(community_table)
    for community, *cells in rows:
        for figure_name, cell in zip(figure_names, cells, strict=True):
            this_month, *_comparisons = cell.split()
            figures.append((f"{community} {figure_name}", int(this_month)))

    page = office.get("/office/month/2026-03/").content.decode()
    page_figures = re.findall(r'rows/[^"]+">(\d+)<span class="visually-hidden"> ([^<]+)<', page)

    assert figures == [(label, int(count)) for count, label in page_figures]
    assert len(figures) > 30

    section_headings = [
        paragraph.text
        for paragraph in document.paragraphs
        if paragraph.style is not None and paragraph.style.name == "Heading 1"
    ]
    assert section_headings == [
        "一、本月概要", "二、诉求情况", "三、办理情况", "四、回访评价", "五、会议议定", "六、逾期事项",
        "七、催办和督办", "八、热点问题", "九、逾期上报", "十、会议召开", "十一、其他各项工作", "十二、存在的问题",
        "十三、各社区",
    ]  # fmt: skip


def test_each_figure_of_the_document_leads_to_its_rows(world: World, office: Client) -> None:
    cells = list_table_cells(fetch_document(office))
    hyperlinks = [link for cell in cells for link in cell.paragraphs[0].hyperlinks]
    links = {link.address: int(link.text) for link in hyperlinks if link.text.isdecimal()}

    assert len(links) > 40

    for link, count in links.items():
        address = link.removeprefix("http://testserver")
        assert office.get(address).content.decode().count('scope="row">') == count, link


def test_the_document_is_an_a4_sheet_whose_tables_stand_apart(world: World, office: Client) -> None:
    document = fetch_document(office)
    section = document.sections[0]

    assert (round(section.page_width.mm), round(section.page_height.mm)) == (210, 297)
    text_width = Emu(section.page_width - section.left_margin - section.right_margin)
    assert round(text_width.mm) == 156

    body_tags = [child.tag for child in document.element.body]
    assert (f"{W}tbl", f"{W}tbl") not in set(pairwise(body_tags)), "Word makes one table of two that touch"
    assert {language.get(f"{W}eastAsia") for language in document.styles.element.iter(f"{W}lang")} == {"zh-CN"}
    for table in document.tables:
        assert round(sum(column.width.mm for column in table.columns)) == 156


def test_what_is_late_is_late_from_the_day_after_its_last(world: World, office: Client) -> None:
    last_day_in_time = date(2026, 3, 4)
    Matter.objects.exclude(phase="closed").update(due_at=start_of_day(last_day_in_time + timedelta(days=1)))

    assert "2026年3月5日起逾期" in office.get("/office/month/2026-03/").content.decode()

    document = fetch_document(office)
    assert "2026年3月5日" in [cell.text for cell in list_table_cells(document)]


def test_files_hold_the_figures_of_the_page(world: World, office: Client) -> None:
    def format_as_csv_row(row: dict[str, object]) -> dict[str, str]:
        return {key: "" if value is None else str(value) for key, value in row.items()}

    csv_text = office.get("/office/month/2026-03/month.csv").content.decode("utf-8-sig")
    csv_rows = list(csv.DictReader(io.StringIO(csv_text)))
    json_report = json.loads(office.get("/office/month/2026-03/month.json").content)

    assert [format_as_csv_row(row) for row in json_report["figures"]] == csv_rows

    heard_rows = [row for row in json_report["figures"] if row["what"] == "heard" and row["section"] == "heard"]
    assert [(row["key"], row["n"]) for row in heard_rows] == [("", 4), ("counter", 2), ("box", 1), ("phone", 1)]
    assert set(json_report["rates"]) == {"answered", "solved", "satisfied"}


def test_the_map_and_its_table_say_the_same(world: World, office: Client) -> None:
    world.gh.shape = json.dumps({"type": "Polygon", "coordinates": [[[120.1, 30.1], [120.2, 30.1], [120.2, 30.2]]]})
    world.gh.save(update_fields=["shape"])
    page = office.get("/office/map/?month=2026-03&category=shared").content.decode()

    # The outline begins at its westernmost corner, which lies on the map's left margin of 10.
    assert '<polygon points="10,' in page

    _head, from_main = page.split("<main", 1)
    main, _end_tag, _footer = from_main.partition("</main")
    assert "style=" not in main

    # Both count the matters opened in the category, not their voices.
    map_counts = re.findall(r'aria-label="桂花新村社区 (\d+)"', page)
    table_counts = re.findall(
        r'place=BG%2FGH%2F&amp;key=shared"><span class="bars__label">[^<]+</span>.*?<b>(\d+)', page
    )
    assert map_counts == table_counts == ["2"]
    assert office.get("/office/map/?month=soon").status_code == 200


def test_a_comment_is_saved_and_never_overwritten_unseen(world: World, office: Client) -> None:
    address = "/office/month/2026-03/"
    comment_form = {"section": "late", "text": "电梯公司月底到", "version": "0"}

    response = office.post(address, comment_form)
    assert response.status_code == 302
    assert "电梯公司月底到" in office.get(address).content.decode()

    stale_response = office.post(address, {**comment_form, "text": "另一位写的"})
    assert stale_response.status_code == 422

    page = stale_response.content.decode()
    assert "另一位写的" in page
    assert "电梯公司月底到" in page
    assert 'name="version" value="1"' in page, "she has seen it, so saving again is her choice"

    response = office.post(address, {**comment_form, "text": "改好的", "version": "1"})
    assert response.status_code == 302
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
    for invalid_month in ("2026-13", "2026-00", "202603", "soon", "2026-3", "٢٠٢٦-٠٣"):
        assert parse_month(invalid_month) == 0
        assert office.get(f"/office/month/{invalid_month}/").status_code == 404
    assert office.get("/office/month/2026-03/?place=XX/").status_code == 404

    today = to_local_date(timezone.now())
    current_month = Month(int(f"{today:%Y%m}"))
    page = office.get(f"/office/month/{current_month.text}/").content.decode()
    assert f"/office/month/{Month(current_month.following).text}/" not in page, "it has not begun"
    assert office.get("/office/month/2026-03/rows/nothing/").status_code == 404


def test_secretary_has_the_report_of_their_own_community_only(world: World, office: Client) -> None:
    secretary = sign_in_secretary(world.yx)
    address = "/office/month/2026-03/"
    page = secretary.get(address).text

    assert "2026年3月，银杏里社区收到诉求1条。" in page
    assert "桂花新村" not in page
    assert "热点问题" not in page, "she is not told that there are none"

    links = LINK.findall(page)
    assert len(links) > 10
    for link, count in links:
        assert count_rows_behind_link(secretary, link) == int(count), link
    assert secretary.get(f"{address}month.json").json()["place"] == "BG/YX/"
    assert secretary.get(f"{address}month.docx").status_code == 200

    for ending in ("", "month.docx", "month.csv", "rows/heard/"):
        for other_place in ("BG/", "BG/GH/"):
            assert secretary.get(f"{address}{ending}?place={other_place}").status_code == 404

    comment_form = {"section": "heard", "text": "意见箱新装的", "version": "0"}
    response = secretary.post(f"{address}?place=BG/GH/", comment_form)
    assert response.status_code == 404

    response = secretary.post(address, comment_form)
    assert response.status_code == 302
    assert list(MonthNote.objects.values_list("place_path", "text")) == [("BG/YX/", "意见箱新装的")]
    assert "意见箱新装的" in secretary.get(f"{address}?do=note&section=heard").text
    assert "意见箱新装的" not in office.get(address).text


def test_the_offices_comment_on_hot_topics_is_kept_from_the_secretary(world: World, office: Client) -> None:
    secretary = sign_in_secretary(world.yx)
    address = "/office/month/2026-03/?place=BG/YX/"
    comment_form = {"section": "topics", "text": "五户反映同一位邻居", "version": "0"}

    response = office.post(address, comment_form)
    assert response.status_code == 302
    assert "五户反映同一位邻居" in office.get(f"{address}&do=note&section=topics").text
    assert secretary.get(f"{address}&do=note&section=topics").status_code == 404

    response = secretary.post(address, comment_form | {"text": "没有的事", "version": "1"})
    assert response.status_code == 404
    assert MonthNote.objects.get().text == "五户反映同一位邻居"


def test_a_comment_that_is_too_long_keeps_its_old_version(office: Client) -> None:
    """The second post is both too long and stale, as the first post has raised the stored version from 0 to 1.

    It is refused for its length, so its writer has not been shown the other text yet. The returned form must still
    carry version 0, or her next post would overwrite that text unseen.
    """
    address = "/office/month/2026-03/"
    comment_form = {"section": "late", "text": "电梯公司月底到", "version": "0"}

    response = office.post(address, comment_form)
    assert response.status_code == 302

    response = office.post(address, comment_form | {"text": "长" * (LONGEST_NOTE + 1)})
    assert response.status_code == 422
    assert response.context["form"]["version"].value() == "0"


def test_each_figure_of_a_community_is_compared(office: Client) -> None:
    page = office.get("/office/month/2026-04/").content.decode()
    _before, _link, after_link = page.partition("桂花新村社区 收到诉求</span></a>")
    cell, _end_tag, _after = after_link.partition("</td>")

    assert re.findall(r"<i>(\S+) </i>([^<]+)", cell) == [("上月", "3"), ("去年同月", "—")]

    community_rows = read_table_texts(fetch_document(office, "2026-04").tables[-1])
    heard_cells = [heard for community, heard, *_other_cells in community_rows if community == "桂花新村社区"]
    assert heard_cells == ["0\n3/—"]  # this month, then last month and a year ago


def test_a_month_not_yet_counted_sends_no_query_per_row(office: Client) -> None:
    cache.clear()
    # Fill the caches that do not depend on the month. July's report counts neither March nor the months that March is
    # compared with, so those figures are still to be computed.
    office.get("/office/month/2026-07/")
    office.get("/office/month/2026-03/rows/heard/")
    categories.get_category_name("repair")  # asking for any one name caches all the categories
    with no_query_per_row():
        assert office.get("/office/month/2026-03/").status_code == 200


def test_month_page_query_count_does_not_grow(world: World, office: Client) -> None:
    def assert_no_query_per_row() -> None:
        office.get("/office/month/2026-03/")  # fills the caches
        with no_query_per_row():  # fails if any statement is sent more than a few times
            office.get("/office/month/2026-03/")

    assert_no_query_per_row()

    for index in range(6):
        create_matter(world, f"第 {index} 盏灯", intake.ANONYMOUS)
    assert_no_query_per_row()
