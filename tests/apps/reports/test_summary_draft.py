"""Finishing a summary through its page. The results are given, so that these tests hold whatever the apps say."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest

from mulin.core.access.models import Login
from mulin.core.publications.results import Heading, Result, ResultKind
from tests.browsing import Page
from tests.new_street import NewStreet, read_word_text, street

__all__ = ["street"]

YEAR = "/desk/worklog/summary/?period=year&place=BG/GH/"
LAMPS = "3月，物业装好路灯，13位反映人确认解决。"


def build_result(text: str, **facts: Any) -> Result:
    usual = {"kind": ResultKind.RESULT, "category": "lamps", "heading": Heading.SERVICES, "community": "桂花社区"}
    return Result(key=text, sentences=[text], **(usual | facts))


@pytest.fixture
def results(monkeypatch: pytest.MonkeyPatch) -> list[Result]:
    given_results = [build_result(LAMPS, link="/desk/worklog/", source="事项")]
    monkeypatch.setattr("mulin.apps.reports.work_summary.list_results", lambda _scope: given_results)
    return given_results


def read_paper(street: NewStreet, url: str = YEAR, role: str = "secretary") -> list[str]:
    """Return the paragraphs between the opening and the signature."""
    return read_word_text(street.open(f"{url}&save=docx", role).content).splitlines()[2:-2]


def toggle_tick(page: Page, words: str) -> Page:
    (value,) = page.main.xpath('.//li[contains(., $words)]/button[@role="checkbox"]/@value', words=words)
    return page.submit(press=value)


def begin_line(page: Page, heading: str) -> Page:
    (value,) = page.main.xpath(".//div[contains(h3, $heading)]/button[last()]/@value", heading=heading)
    return page.submit(press=value)


def test_three_of_thousands_are_ticked_and_the_others_can_be_found(street: NewStreet, results: list[Result]) -> None:
    results += [build_result(f"修好第{number}盏灯。") for number in range(1, 2001)]
    page = street.open(YEAR)
    assert page.follow("事项").url == "/desk/worklog/"

    page = toggle_tick(page, "第1盏").press("另有 1998 条可选")
    assert "第30盏" not in page.text
    assert "第30盏" in page.follow("下一页").text
    toggle_tick(page.open(page.url.partition("#")[0] + "&q=1999"), "第1999盏")
    street.open(YEAR).press("修好第1999盏").press("上移")

    assert read_paper(street) == ["主要工作", f"民生服务。{LAMPS}修好第1999盏灯。修好第2盏灯。"]
    assert "3月，桂花社区物业装好路灯" in read_paper(street, YEAR.removesuffix("GH/"), "office")[1]


def test_a_long_section_breaks_into_paragraphs_between_its_points(street: NewStreet, results: list[Result]) -> None:
    long_story = "修路。" * 110
    results[:] = [build_result(long_story), build_result("修好水管。"), build_result(LAMPS)]

    assert read_paper(street) == ["主要工作", f"民生服务。{long_story}", f"修好水管。{LAMPS}"]


def test_her_words_outlast_a_change_and_a_withdrawal(street: NewStreet, results: list[Result]) -> None:
    editor = street.open(YEAR).press(LAMPS)
    results[0] = replace(results[0], sentences=[LAMPS.replace("13", "14")])
    page = editor.press("完成", text="灯亮了，13位居民满意")
    assert "灯亮了，13位居民满意 改写后记录有更新，现为： 3月，物业装好路灯，14位" in page.text

    page = page.press("更新数字").press("完成")
    assert "记录有更新" not in page.text
    page = page.press("灯亮了，14位").press("恢复原文")
    assert "灯亮了" not in page.text
    page.press("3月").press("换回这段文字")

    results[0] = build_result("修好水管。")
    assert read_paper(street)[1] == "民生服务。修好水管。"
    page = street.open(YEAR)
    assert "原记录已撤回" in page.text
    page.press("灯亮了").press("完成")
    assert read_paper(street)[1] == "民生服务。修好水管。灯亮了，14位居民满意。"


@pytest.mark.both_databases
@pytest.mark.usefixtures("results")
def test_two_editors_lose_nothing(street: NewStreet) -> None:
    her_editor = street.open(YEAR).press(LAMPS)
    his_editor = street.open(YEAR, "office").press(LAMPS)
    her_editor.press("完成", text="书记写的。")
    his_editor.press("完成", target="平安建设")
    assert read_paper(street)[1] == "平安建设。书记写的。"

    conflict = his_editor.send(press="done", text="街道写的。")
    assert conflict.status == 422
    assert "同事刚将此项改为“书记写的。”" in conflict.text
    assert "上一次的文字： 书记写的。" in conflict.press("完成").press("街道写的").text
    assert Page(street.get_client("worker"), her_editor.url, {"text": "社工写的"}).status == 404


def test_the_streets_headings_serve_a_community_and_a_move_teaches(street: NewStreet, results: list[Result]) -> None:
    results += [
        build_result("办了睦邻节。", category="festival", heading=Heading.CULTURE),
        build_result("下水道反复堵塞。", kind=ResultKind.PROBLEM),
        build_result("改造管网。", kind=ResultKind.NEXT_STEP),
    ]
    outline = "一、做法\n（一）办好民生实事\n（二）守牢底线\n二、问题和不足\n三、2020年工作打算"
    streets_page = street.open(YEAR.removesuffix("GH/"), "office")
    streets_page.follow("修改或粘贴").submit(text=outline).submit()

    page = street.open(YEAR).press(LAMPS).press("完成", target="守牢底线")
    page = begin_line(page, "不足").press("完成", text="原因是管网老化", continues="on")
    editor = begin_line(page, "不足")
    editor.press("完成", text="人手不够。")
    editor.press("完成", text="人手不够。")  # pressed twice
    streets_page.follow("修改或粘贴").submit(text=outline.replace("问题和不足", "不足")).submit()

    assert read_paper(street) == [
        "一、做法",
        f"（一）守牢底线。{LAMPS}",
        "（二）文化活动。办了睦邻节。",
        "二、不足",
        "一是下水道反复堵塞。原因是管网老化。二是人手不够。",
        "三、2027年工作打算",
        "改造管网。",
    ]
    results[0] = build_result("换了楼道灯。")
    months_paper = read_paper(street, YEAR.replace("year", "month"))
    assert (months_paper[1], months_paper[-2]) == ("（一）守牢底线。换了楼道灯。", "三、下一步工作打算")


def test_the_material_has_no_personal_data(street: NewStreet, results: list[Result]) -> None:
    results[:] = [build_result("走访9次，看望2人。", material="走访9次。"), build_result("为孙国平祝寿。")]
    Login.objects.filter(username="colleague").update(display_name="民生")  # a name that is also a word
    page = street.open(YEAR).press("走访9次").press("完成", text="九次看望那对老夫妻。")
    own_text = "王芳帮钱美芳修好水管，电话13900001234。慰问低保家庭3户。"
    page = begin_line(page, "民生服务").press("完成", text=own_text)

    material = page.follow("复制素材").main.xpath("string(.//textarea)")

    assert material.splitlines()[-4:] == ["民生服务", "- 走访9次。", "- 为某居民祝寿。", "- 某居民帮某居民修好水管。"]
    assert read_paper(street)[1] == f"民生服务。九次看望那对老夫妻。为孙国平祝寿。{own_text}"


@pytest.mark.usefixtures("results")
def test_the_signature_is_kept_and_a_month_without_figures_has_no_annex(street: NewStreet) -> None:
    page = street.open(YEAR).follow("红头和落款").submit(signature="桂花社区党委", has_letterhead="on")

    paper = read_word_text(page.open("?period=month&save=docx&annex=on").content).splitlines()

    assert paper[0] == "桂花社区党委"
    assert paper[-3:] == [f"民生服务。{LAMPS}", "桂花社区党委", "2026年12月28日"]
