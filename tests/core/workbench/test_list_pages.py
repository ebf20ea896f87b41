"""The list pattern, over a queryset and over a plain sequence.

The list is the view `list_people` in `desk.py` beside this file. It shows the four residents of the `people` fixture,
by default in this order:

1. 赵一, born in 1960, registered on 2026-03-02.
2. =钱二, without a birth year, registered on 2026-03-03. A spreadsheet would take this name for a formula.
3. 赵三, born in 1950, registered on 2026-03-04.
4. 孙四, born in 1970, registered on 2026-03-05.

`q` searches the names, `year` chooses birth years, and `from` and `to` limit the day of registration. The list can be
sorted only by the birth year, and a row without one comes last in either direction.
"""

from __future__ import annotations

from urllib.parse import quote

import lxml.html
import pytest
from django.http import HttpResponse
from django.test import Client

from mulin.core.access.models import Look, SavedView
from mulin.core.people.models import Person
from tests.browsers import signed_in
from tests.markup import compact_markup
from tests.world import World

pytestmark = pytest.mark.both_databases

People = dict[str, Person]


@pytest.fixture(params=["queryset", "sequence"])
def url(request: pytest.FixtureRequest) -> str:
    return f"/people/{request.param}/"


def select_xpath(response: HttpResponse, xpath: str) -> list[str]:
    markup = compact_markup(response.content.decode())
    return lxml.html.fromstring(markup).xpath(xpath)


def list_names(response: HttpResponse) -> list[str]:
    return select_xpath(response, "//tbody/tr/th/a/text()")


# The list has three rows to a page.
@pytest.mark.parametrize(
    ("query", "names"),
    [
        ("", ["赵一", "=钱二", "赵三"]),
        ("page=2", ["孙四"]),
        ("q=赵", ["赵一", "赵三"]),
        ("q=赵+三", ["赵三"]),
        ("year=1950&year=1970", ["赵三", "孙四"]),
        ("year=&q=&from=", ["赵一", "=钱二", "赵三"]),
        ("q=赵&year=1950&year=1970", ["赵三"]),
        ("from=2026-03-03&to=2026-03-04", ["=钱二", "赵三"]),
        ("to=2026年3月2日", ["赵一"]),
        ("sort=birth_year", ["赵三", "赵一", "孙四"]),
        ("sort=-birth_year", ["孙四", "赵一", "赵三"]),
        ("sort=-birth_year&page=2", ["=钱二"]),
        ("sort=phone", ["赵一", "=钱二", "赵三"]),
    ],
)
def test_filters_and_sorting_choose_the_rows(worker: Client, url: str, query: str, names: list[str]) -> None:
    assert list_names(worker.get(f"{url}?{query}")) == names


@pytest.mark.parametrize(
    ("query", "error"),
    [
        ("year=1999", "选项无效"),
        ("from=2026-03-04&to=2026-03-01", "结束日期不能早于开始日期"),
        ("from=2026-02-30", "登记日期"),
    ],
)
def test_an_unreadable_filter_shows_its_error_and_no_rows(worker: Client, url: str, query: str, error: str) -> None:
    for response in (worker.get(f"{url}?{query}"), worker.get(f"{url}?{query}&save=csv")):
        assert list_names(response) == []
        assert error in "".join(select_xpath(response, "//*[@id='errors']//text()"))


def test_a_chip_removes_only_its_own_filter(worker: Client, url: str) -> None:
    response = worker.get(f"{url}?q=a&year=1950&sort=birth_year&page=1")
    expected = [f"{url}?year=1950&sort=birth_year", f"{url}?q=a&sort=birth_year"]
    assert select_xpath(response, "//a[@class='chip']/@href") == expected


def test_the_tab_of_the_filters_is_current_in_any_order(worker: Client, url: str) -> None:
    current_tab_xpath = "//nav[@aria-label='视图']/a[@aria-current]/text()"
    assert select_xpath(worker.get(f"{url}?year=1950&sort=birth_year"), current_tab_xpath) == ["五〇年生"]
    assert select_xpath(worker.get(url), current_tab_xpath) == ["全部"]
    assert select_xpath(worker.get(f"{url}?year=1960"), current_tab_xpath) == []


def test_the_export_follows_filters_and_order_and_is_logged(worker: Client, url: str, people: People) -> None:
    response = worker.get(f"{url}?from=2026-03-03&sort=-birth_year&page=2&save=csv")
    assert response.content.decode("utf-8-sig").splitlines() == ["姓名,出生年份", "孙四,1970", "赵三,1950", "'=钱二,"]

    logged_uuids = {str(subject) for subject in Look.objects.values_list("subject", flat=True)}
    assert logged_uuids == {str(people[name].uuid) for name in ("孙四", "赵三", "=钱二")}


def test_only_ticked_rows_are_exported(worker: Client, url: str, people: People) -> None:
    response = worker.get(f"{url}?save=ticked&id={people['孙四'].uuid}")
    assert response["Content-Type"].endswith("spreadsheetml.sheet")
    assert [str(look.subject) for look in Look.objects.all()] == [str(people["孙四"].uuid)]


def test_a_bulk_action_shows_and_changes_the_ticked_rows(worker: Client, url: str, people: People) -> None:
    action_url = f"{url}?q=%E8%B5%B5&do=year&id={people['赵一'].uuid}&id={people['赵三'].uuid}"  # q is 赵
    assert select_xpath(worker.get(action_url), "//ul[@class='lines']//div/text()") == ["赵一", "赵三"]

    response = worker.post(action_url, {"do": "year", "year": "1944"})
    assert response.url == f"{url}?q=%E8%B5%B5"
    assert list(Person.objects.order_by("pk").values_list("birth_year", flat=True)) == [1944, None, 1944, 1970]


@pytest.mark.parametrize("query", ["do=year", "do=year&id=nonsense", "save=ticked"])
def test_the_bulk_bar_asks_for_ticks(worker: Client, url: str, query: str) -> None:
    response = worker.get(f"{url}?{query}", follow=True)
    assert response.redirect_chain == [(url, 302)]
    assert "未选择记录" in response.content.decode()


def test_a_row_hidden_by_the_gate_cannot_be_ticked(world: World, url: str, people: People) -> None:
    stranger = signed_in("yx-worker", "worker", world.yx)
    stranger.post(f"{url}?id={people['赵一'].uuid}", {"do": "year", "year": "1944"})
    assert Person.objects.get(name="赵一").birth_year == 1960


def test_saved_view_is_private_and_keeps_no_residents_name(worker: Client, world: World, url: str) -> None:
    (save_url,) = select_xpath(worker.get(f"{url}?q=赵&year=1960"), "//a[contains(., '存为视图')]/@href")
    response = worker.post(save_url, {"name": "六〇年生"})
    assert response.url == f"{url}?year=1960"

    tabs_xpath = "//nav[@aria-label='视图']/a/text()"
    assert select_xpath(worker.get(url), tabs_xpath) == ["全部", "五〇年生", "六〇年生"]

    colleague = signed_in("gh-colleague", "worker", world.gh)
    (delete_url,) = select_xpath(worker.get(f"{url}?year=1960"), "//a[contains(., '删除视图')]/@href")
    assert select_xpath(colleague.get(url), tabs_xpath) == ["全部", "五〇年生"]
    colleagues_response = colleague.post(delete_url)
    assert colleagues_response.status_code == 404

    own_response = worker.post(delete_url)
    assert own_response.status_code == 302
    assert not SavedView.objects.exists()


def test_the_eleventh_view_is_refused_but_one_can_be_replaced(worker: Client) -> None:
    save_url = f"/desk/views/?list={quote('/people/queryset/?year=1950')}"
    statuses = [worker.post(save_url, {"name": number}).status_code for number in range(11)]
    assert statuses == [302] * 10 + [422]

    replacing_response = worker.post(save_url, {"name": "3"})
    assert replacing_response.status_code == 302


@pytest.mark.parametrize("address", ["//example.org/?a=1", "https://example.org/?a=1", "/nowhere/?a=1", "/desk/"])
def test_only_a_filtered_page_of_ours_can_be_saved(worker: Client, address: str) -> None:
    response = worker.post(f"/desk/views/?list={quote(address)}", {"name": "别处"})
    assert response.status_code == 404


def test_a_form_posted_without_a_name_runs_the_default_action(worker: Client, url: str, people: People) -> None:
    response = worker.post(url, {"id": people["孙四"].uuid, "year": "1944"})

    assert response.url == url
    assert Person.objects.get(name="孙四").birth_year == 1944
