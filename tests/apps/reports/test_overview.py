"""The overview: every figure is exactly its rows, the files say the same, a fixed number of queries.

A voice is a resident's report, and a matter is the case that is opened from it. `later(days=n)` is noon on day n,
counted from Monday 2 March 2026. The shared helpers do the following, whatever the current time is:

- `create_matter` hears a voice at the counter on 2 March, from a door in building 3 of `world.gh` (BG/GH/3/). It opens
  a matter in the category "shared", which has the same number as the voice, and returns that number.
- `deliver_and_evaluate` promises the work for 5 March, delivers it late on 7 March, and records the resident's verdict.
- `create_two_matters` creates one matter that is delivered in that way and judged solved, and one that stays open.
"""

from __future__ import annotations

import csv
import io
import json
import re
from datetime import date
from typing import NamedTuple

import lxml.html
import pytest
from django.core.cache import cache
from django.test import Client

from mulin.apps.voice.actions import intake, matter_merging, unit_actions
from mulin.apps.voice.actions.intake import Speaker
from mulin.apps.voice.models import Commitment, Matter, Voice
from mulin.apps.voice.queries.matters import compute_week_end
from mulin.core.places.models import Place
from tests.apps.reports.briefs import create_matter, create_two_matters, deliver_and_evaluate, sign_in_secretary
from tests.browsers import signed_in
from tests.queries import no_query_per_row
from tests.world import World, later

pytestmark = pytest.mark.django_db
LIST_URL_PREFIXES = ("/desk/matters/?", "/desk/voices/", "/office/rows/", "/office/month/2026-03/rows/")


@pytest.fixture
def office(world: World, monkeypatch: pytest.MonkeyPatch) -> Client:
    """Sign in as the office on 6 March, with four matters and one voice from the box that belongs to none.

    One matter is solved. Of the three that are still running, one is late and one is due this week.
    """
    now = later(days=4)
    monkeypatch.setattr("django.utils.timezone.now", lambda: now)
    create_two_matters(world)
    late_matter = create_matter(world, "灯一直不亮", intake.ANONYMOUS)
    due_soon_matter = create_matter(world, "灯快不亮了", intake.ANONYMOUS)
    Matter.objects.filter(thread__number=late_matter).update(due_at=later(days=1))
    Matter.objects.filter(thread__number=due_soon_matter).update(due_at=compute_week_end(now))
    intake.record_voice(by=world.worker, now=later(days=1), words="路灯", channel="box", place=world.yx)
    return signed_in("office-1", "office", world.street)


def get_uncached_page(client: Client, address: str = "/office/") -> str:
    cache.clear()
    return client.get(address).content.decode()


class HeadlineFigure(NamedTuple):
    figure: str
    note: str


def read_headline(page: str) -> dict[str, HeadlineFigure]:
    """The figures at the top of the page, by their labels."""
    links = lxml.html.fromstring(page).xpath("//ul[contains(@class, 'figures')]//a")
    return {link.findtext("span"): HeadlineFigure(link.findtext("b"), link.findtext("small")) for link in links}


def read_figures(page: str) -> list[tuple[str, str]]:
    """Each link from a figure to a list, with the figure as it is shown."""
    links = lxml.html.fromstring(page).xpath("//main//a[b or parent::td]")
    figures = [(link.get("href"), link.findtext("b") or "".join(link.xpath("text()"))) for link in links]
    return [(address, figure) for address, figure in figures if address.startswith(LIST_URL_PREFIXES)]


def count_rows(client: Client, address: str) -> int:
    response = client.get(address, follow=True)
    assert response.status_code == 200, address
    assert 'id="errors"' not in response.text, address

    return len(lxml.html.fromstring(response.text).xpath("//table[contains(@class, 'table--cards')]/tbody/tr"))


def check_figures(client: Client, address: str) -> dict[str, str]:
    """Assert that each figure of the page equals the number of rows it links to; return the figures by link."""
    figures = read_figures(get_uncached_page(client, address))
    figure_by_link = dict(figures)

    # A link that occurs with two different figures would be one key of the dict, but two pairs in the set.
    assert len(figure_by_link) == len(set(figures)), "the same rows show the same figure everywhere"

    for link, figure_text in figure_by_link.items():
        # A figure is a count ("3") or a share ("1/3"); a dash stands for 0/0.
        figure = figure_text.replace("—", "0/0")
        if "/" in figure:
            # A share links to the rows of its denominator: those that were due, or those that were judged. The rows of
            # its numerator are at the same address with "on-time" or "solved" instead.
            numerator, denominator = figure.split("/")
            numerator_link = link.replace("/due/", "/on-time/").replace("/judged/", "/solved/")
            assert count_rows(client, link) == int(denominator), link
            assert count_rows(client, numerator_link) == int(numerator), numerator_link
        else:
            assert count_rows(client, link) == int(figure), link

    return figure_by_link


def test_every_figure_of_the_office_leads_to_exactly_its_rows(office: Client) -> None:
    figures = check_figures(office, "/office/")

    assert figures["/desk/matters/?state=late"] == "1"
    assert figures["/desk/matters/?state=week"] == "1"
    assert figures["/desk/matters/?state=running"] == "3"
    assert figures["/office/rows/opened/?from=2025-04-01&to=2026-03-31"] == "4"  # opened in the last twelve months
    assert figures["/office/month/2026-03/rows/heard/?place=&key=counter"] == "4"  # each matter's own voice
    assert figures["/office/month/2026-03/rows/heard/?place=&key=box"] == "1"
    assert figures["/desk/voices/"] == "1"  # the voice that still waits for a matter
    assert len(figures) > 45  # only a lower bound, so that `check_figures` cannot pass by finding few links


def test_secretary_sees_their_own_community_by_category(world: World, office: Client) -> None:
    secretary = sign_in_secretary(world.gh)
    figures = check_figures(secretary, "/office/community/?span=1")

    assert figures["/desk/matters/?state=running&place=BG%2FGH%2F&category=shared"] == "3"
    assert figures["/desk/voices/?place=BG%2FGH%2F"] == "0"

    # The secretary of another community sees none of these matters.
    other_secretary = sign_in_secretary(world.yx)
    other_page = get_uncached_page(other_secretary, "/office/community/")
    assert read_headline(other_page)["在办"].figure == "0"
    assert count_rows(other_secretary, "/office/rows/delivered/") == 0
    for forbidden_url in (
        "/office/",
        "/office/community/?place=BG/GH/",
        "/office/community/?place=BG/",
        "/office/rows/x/",
    ):
        assert other_secretary.get(forbidden_url).status_code == 404

    # The office may open a community's overview.
    office_page = get_uncached_page(office, "/office/community/?place=BG/GH/")
    assert read_headline(office_page)["在办"].figure == "3"


def test_done_in_time_and_solved_are_counted_apart(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("django.utils.timezone.now", lambda: later(days=10))  # today is 12 March
    numbers = [create_matter(world, f"第 {index} 盏灯", Speaker(person=world.wang)) for index in range(6)]
    on_time, done_late, not_done, not_due, merged, _open = numbers

    # Both are promised for 5 March and delivered on 7 March. Moving one promise to 7 March puts that one on time.
    deliver_and_evaluate(world, on_time, voice=on_time, solved=False)
    Commitment.objects.filter(matter__thread__number=on_time).update(due_on=date(2026, 3, 7))
    deliver_and_evaluate(world, done_late, voice=done_late, solved=True)

    # Neither of these is delivered. The first promise has passed, and the second is still ahead.
    for number, due in ((not_done, date(2026, 3, 6)), (not_due, date(2026, 3, 20))):
        unit_actions.make_commitment(number=number, what="换灯", due=due, by=world.unit, now=later(hours=3))

    matter_merging.merge_matters(number=merged, into=not_due, by=world.worker, now=later(days=1), reason="同一盏")
    office = signed_in("office-1", "office", world.street)
    headline = read_headline(get_uncached_page(office))

    # Matters opened: the six, less the merged one.
    assert headline["受理事项"] == ("5", "本月 5")
    # Done in time: `on_time`, out of the three that were due (`on_time`, `done_late` and `not_done`).
    assert headline["按时办结率"] == ("1/3", "单位办结 1/3")
    # Solved: `done_late`, out of the two that were judged (`on_time` and `done_late`).
    assert headline["解决率"] == ("1/2", "居民确认 1/2")

    missed_page = office.get("/office/rows/missed/").text
    assert on_time not in missed_page
    assert done_late in missed_page
    assert not_done in missed_page
    assert not_due not in missed_page

    solved_page = office.get("/office/rows/solved/").text
    assert on_time not in solved_page
    assert done_late in solved_page

    check_figures(office, "/office/?span=3")


def test_a_month_begins_at_local_midnight(world: World, office: Client) -> None:
    first, second, *_rest = Matter.objects.order_by("pk")
    # 16:00 UTC is midnight in China: the first matter falls in February, the second in January.
    Matter.objects.filter(pk=first.pk).update(opened_at="2026-01-31T16:00:00Z")
    Matter.objects.filter(pk=second.pk).update(opened_at="2026-01-31T15:59:59Z")
    figures = dict(read_figures(get_uncached_page(office)))

    for days in ("from=2026-01-01&to=2026-01-31", "from=2026-02-01&to=2026-02-28"):
        address = f"/office/rows/opened/?{days}"
        assert figures[address] == "1"
        assert count_rows(office, address) == 1


def test_pins_stand_on_buildings_and_personal_matters_have_none(world: World, office: Client) -> None:
    Place.objects.update(lon_e7=None, lat_e7=None, shape="")
    page = get_uncached_page(office)

    assert "map__pin" not in page
    assert dict(read_figures(page))["/office/rows/pinned/?building=BG%2FGH%2F3%2F"] == "3", "a table stands in"

    # The building and the door get different coordinates. Doors are never drawn, so the building is the only point.
    Place.objects.filter(path="BG/GH/3/").update(lon_e7=1_201_000_000, lat_e7=301_000_000)
    Place.objects.filter(pk=world.door.pk).update(lon_e7=1_202_000_000, lat_e7=302_000_000)
    page = get_uncached_page(office)
    pin_corners_and_titles = re.findall(r'points="([^"]+)"><title>([^<]+)', page)
    # A single point lies at the centre of the map, (250, 148). As one of its matters is late, the pin is a triangle
    # around that point rather than a circle.
    assert pin_corners_and_titles == [("250,140 258,154 242,154", "桂花新村社区 3 幢：在办 3，逾期 1")]

    Matter.objects.update(category="care")  # a personal category: a pin would show where somebody frail lives
    page = get_uncached_page(office)
    assert "在办 3" not in page
    assert count_rows(office, "/office/rows/pinned/?building=BG/GH/3/") == 0


def test_an_installation_without_any_matter_has_an_overview(world: World) -> None:
    office = signed_in("office-1", "office", world.street)
    for address in ("/office/", "/office/community/"):
        headline = read_headline(get_uncached_page(office, address))
        assert [entry.figure for entry in headline.values()] == ["0", "0", "0", "—", "—", "0"]


def test_the_former_list_leads_to_the_list_of_matters(office: Client) -> None:
    expected = {"": 1, "?state=week": 1, "?state=running&place=BG/": 3, "?state=running&place=BG/YX/": 0}
    assert {query: count_rows(office, f"/office/list/{query}") for query in expected} == expected


def download_csv_rows(client: Client, address: str) -> list[dict[str, str]]:
    text = client.get(address).content.decode("utf-8-sig")
    return list(csv.DictReader(io.StringIO(text)))


def test_the_export_has_the_counts_behind_each_rate(office: Client) -> None:
    rows = download_csv_rows(office, "/office/?save=csv")

    street_row = rows[-1]
    expected = {
        # Opened, running and late matters.
        "社区 / 村": "全街道",
        "受理": "4",
        "在办": "3",
        "逾期": "1",
        # The solved matter's promise is the only one that was due, and it was delivered late.
        "应办结": "1",
        "按时办结": "0",
        # It is also the only matter that was judged.
        "有评价": "1",
        "居民确认解决": "1",
        "2026-03 受理": "4",
    }
    assert {head: street_row[head] for head in expected} == expected
    assert rows[0]["社区 / 村"] == "桂花新村社区"


def test_the_files_hold_the_figures_of_the_page(office: Client) -> None:
    page = get_uncached_page(office)
    json_report = json.loads(office.get("/office/office.json").content)
    csv_rows = download_csv_rows(office, "/office/office.csv")

    json_rows_as_text = [{key: str(value) for key, value in row.items()} for row in json_report["figures"]]
    assert json_rows_as_text == csv_rows

    street_rows = [row for row in json_report["figures"] if not row["place"]]
    late_counts = [row["n"] for row in street_rows if row["what"] == "late"]
    assert read_headline(page)["逾期"].figure == str(late_counts[0])

    channels = {row["key"]: row["n"] for row in street_rows if row["what"] == "heard"}
    assert channels == {"counter": 4, "box": 1}
    assert sum(channels.values()) == Voice.objects.count()
    assert json_report["window"] == ["2026-01", "2026-02", "2026-03"]

    rate_names = {row["what"] for row in json_report["figures"] if row["section"] == "rates"}
    assert rate_names == {"answered", "solved", "satisfied"}


def test_overview_query_count_does_not_grow(world: World, office: Client) -> None:
    # `no_query_per_row` fails if any statement is sent more than a few times. It must pass with the fixture's four
    # matters, and again with six more.
    for _round in range(2):
        get_uncached_page(office)  # fills the cache afresh
        with no_query_per_row():
            office.get("/office/")

        for index in range(6):
            create_matter(world, f"第 {index} 盏灯", intake.ANONYMOUS)


def test_what_happens_is_counted_at_once(world: World, office: Client) -> None:
    assert "共收到 5 条" in get_uncached_page(office)
    intake.record_voice(by=world.worker, now=later(days=2), words="又一条", channel="phone", place=world.yx)
    assert "共收到 6 条" in office.get("/office/").content.decode()


def test_the_pile_narrows_to_a_community(world: World, office: Client) -> None:
    assert "路灯" in office.get("/desk/voices/?place=BG/YX/").content.decode()
    assert "路灯" not in office.get("/desk/voices/?place=BG/GH/").content.decode()
    assert office.get("/desk/voices/?place=BG/GH/3/").status_code == 404


def test_overview_is_for_the_office_only(world: World, office: Client) -> None:
    worker = signed_in("gh-worker", "worker", world.gh)

    for address in (
        "/office/",
        "/office/list/",
        "/office/office.csv",
        "/office/office.json",
        "/office/map/",
        "/office/community/",
        "/office/rows/due/",
    ):
        assert worker.get(address).status_code == 404
        assert Client().get(address).status_code == 302
