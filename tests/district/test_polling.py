"""A district reads its streets: totals, silence, bad answers, and changes to the list.

`start(name)` starts a mock street, and its `add()` connects it to the district. It sends its `counts` as this month's,
always has 3 matters running and 1 late, and has a history of two days, 1 and 2 January 2026. `instead[part]` replaces
one part of its API with a status code, JSON, bytes or a function that writes the response.
"""

from __future__ import annotations

import csv
import io
import re
import time
from datetime import timedelta
from typing import NamedTuple

import pytest
import time_machine
from django.utils import timezone

from mulin.core.gate import SYSTEM
from mulin.core.jobs import running
from mulin.core.jobs.models import Job
from mulin.core.refusals import Refusal
from mulin.district import actions, client, polling
from mulin.district.addresses import parse_street_url
from mulin.district.models import Alarm, Street
from mulin.operations.upkeep.alerts import list_grave_problems
from tests.browsers import signed_in
from tests.district.mock_streets import TOKEN, poll_all_streets, serve_street
from tests.queries import record_statements

PAGE = "/desk/district/"


class Totals(NamedTuple):
    """The overview's row of totals; a figure that is not known shows as a dash."""

    opened: int | str
    running: int | str
    late: int | str
    on_time_rate: str
    solved_rate: str


def read_totals(office, query=""):
    cells = office.get(PAGE + query).context["total"]
    return Totals(*(cell.text for cell in cells))


def download_rows(office, query=""):
    response = office.get(f"{PAGE}?save=csv{query}")
    return list(csv.DictReader(io.StringIO(response.content.decode("utf-8-sig"))))


def test_totals_add_counts_in_a_fixed_order_and_follow_a_late_correction(start, office):
    small_street = start("小街道")
    large_street = start("大街道")
    small_street.counts = {"opened": 10, "judged": 10, "solved": 10}
    large_street.counts = {"opened": 95, "judged": 90, "solved": 45}
    small_street.add()
    stored_large_street = large_street.add()

    # 55 of 100 are solved, though the two streets' rates average 75%.
    assert read_totals(office) == Totals(opened=105, running=6, late=2, on_time_rate="—", solved_rate="55%")
    assert [(row["街道"], row["受理"]) for row in download_rows(office)] == [
        ("小街道", "10"),
        ("大街道", "95"),
        ("合计", "105"),
    ]

    large_street.counts["solved"] = 40
    poll_all_streets()
    assert read_totals(office).solved_rate == "50%"

    actions.change_street_display_position(street=stored_large_street, position=1, by=SYSTEM)
    assert [row["街道"] for row in download_rows(office)] == ["大街道", "小街道", "合计"]


def build_distance(key, version=1, amounts=(), **first_count):
    """Build one indicator as a street sends it.

    `first_count` is the month's count as first stored ("kept"): `good` cases out of `n`, or the `median` of `n`
    amounts. `amounts` are pairs of an amount and how often it occurs.
    """
    common_fields = {"first": "2026-01-01", "last": "2026-01-31", "distance": "care", "recounted": None}
    amount_counts = [{"amount": amount, "n": count} for amount, count in amounts]
    kept = {"good": 0, "silent": 0, "median": None, **first_count}
    return {"key": key, "version": version, **common_fields, "kept": kept, "amounts": amount_counts}


def test_distances_pool_amounts_and_leave_out_another_version(start, office):
    """A "distance" is a group of indicators, such as "care" (弱势关爱), which has "helped", "visited" and "walk".

    The district adds up only the figures that follow its own version of an indicator's definition. That is version 1 of
    "helped" and version 2 of "walk".
    """
    first = start("甲街道")
    second = start("乙街道")
    newer = start("丙街道")
    first.distances = [
        build_distance("helped", good=10, n=10),
        build_distance("walk", version=2, amounts=[(2, 9), (4, 1)], n=10, median=2),
    ]
    second.distances = [
        build_distance("helped", good=10, n=40),
        build_distance("walk", version=2, amounts=[(20, 3)], n=3, median=20),
    ]
    second.distances[0]["recounted"] = {"good": 20, "n": 40, "silent": 0, "median": None}
    newer.distances = [build_distance("helped", version=99, good=50, n=50), build_distance("unheard-of", good=1, n=1)]
    for street in (first, second, newer):
        street.add()

    sections = office.get(PAGE).context["distances"]
    care = next(section for section in sections if section["title"] == "弱势关爱")

    assert [(cell.text, cell.note) for cell in care["total"]] == [
        ("40%", "20/50 · 重新统计后 60%"),  # helped: 10 + 10 of 50, or 10 + 20 after the second street's recount
        ("—", "无可比数据"),  # visited: no street sent it
        ("2 分钟", "13"),  # walk: the median of all 13 walks
    ]
    assert "丙街道" in care["lacking"]

    total_row = download_rows(office)[-1]
    assert [value for heading, value in total_row.items() if "几分钟" in heading] == ["2", "13"]


def test_silent_street_is_stale_then_missing_but_never_zero(start, office, world):
    silent_street = start("甲街道")
    other_street = start("乙街道")
    silent_street.counts = {"opened": 7}
    other_street.counts = {"opened": 5}
    answered_at = silent_street.add().answered_at
    other_street.add()
    silent_street.instead["status"] = 401
    poll_all_streets()

    assert read_totals(office).opened == 12
    assert "数据只更新到最近一次连接成功时" in office.get(PAGE).text
    assert download_rows(office)[-1]["数据情况"].startswith("旧数据：甲街道")
    assert Street.objects.get(name="甲街道").answered_at == answered_at
    assert "已被街道作废" in office.get(f"{PAGE}streets/").text

    # 32 days later it is another month, and `span=1` asks for that month alone. The silent street has never sent it.
    with time_machine.travel(timezone.now() + timedelta(days=32)):
        poll_all_streets()
        later_office = signed_in("office-1", "office", world.street)
        rows = download_rows(later_office, "&span=1")
        # The rows are the silent street, the other street and the total.
        assert [(row["受理"], row["在办"]) for row in rows] == [("", ""), ("5", "3"), ("5", "3")]
        assert rows[-1]["数据情况"].startswith("缺：甲街道")
        assert "有街道超过一天未应答。" in list_grave_problems(timezone.now())


def answer_slowly(handler):
    handler.send_response(200)
    handler.end_headers()
    for _turn in range(3000):
        handler.wfile.write(b" ")
        time.sleep(0.02)


@pytest.mark.parametrize(
    ("part", "answer", "problem"),
    [
        pytest.param("status", 404, "too-old", id="no_such_endpoint"),
        pytest.param("status", {"format": 2}, "too-new", id="newer_format"),
        pytest.param("status", 503, "busy", id="unavailable"),
        pytest.param("status", b"<html>", "invalid", id="not_json"),
        pytest.param("history", b"[" * 5000, "invalid", id="nested_too_deep"),
        pytest.param("history", lambda _handler: None, "unreachable", id="no_response"),
        pytest.param("figures", {"months": []}, "invalid", id="missing_fields"),
        pytest.param("figures", b" " * 20_001, "too-large", id="one_byte_over_the_limit"),
        pytest.param("distances", answer_slowly, "slow", id="trickling_response"),
    ],
)
def test_a_bad_answer_leaves_the_old_figures(start, office, monkeypatch, *, part, answer, problem):
    street = start("甲街道")
    street.counts = {"opened": 7}
    street.add()
    monkeypatch.setattr(client, "MAX_RESPONSE_BYTES", 20_000)
    answer_seconds = 0.5 if problem == "slow" else 20
    monkeypatch.setattr(client, "ANSWER_SECONDS", answer_seconds)

    street.counts = {"opened": 8}
    street.instead[part] = answer
    poll_all_streets()

    assert Street.objects.get().problem == problem
    assert read_totals(office).opened == 7
    assert Alarm.objects.count() == 0


@pytest.mark.parametrize(
    "counts",
    [{"opened": -1}, {"opened": 1.5}, {"opened": True}, {"opened": "3"}, {"solved": 1}],
    ids=["negative", "fraction", "boolean", "text", "solved_but_never_judged"],
)
def test_impossible_counts_are_refused_and_the_history_is_still_witnessed(start, office, counts):
    street = start("甲街道")
    street.counts = counts
    stored_street = street.add()

    assert (stored_street.problem, stored_street.figures) == ("invalid", "")
    assert stored_street.codes.count() == 2  # one for each of the mock street's days
    assert list(read_totals(office)) == ["—"] * 5


def test_a_newer_street_may_send_more_and_its_name_stays_text(start, office):
    street = start("<b>甲</b>")
    street.status = {"version": "9.0", "added_later": [1.5]}
    street.counts = {"opened": 2, "added_later": 4}
    stored_street = street.add()

    assert stored_street.problem == ""

    text = office.get(PAGE).text
    assert "&lt;b&gt;甲" in text
    assert ">9.0<" in text


def test_the_token_does_not_follow_a_redirect(start):
    street = start("甲街道")
    elsewhere = start("别处")

    def redirect(handler):
        handler.send_response(307)
        handler.send_header("Location", elsewhere.address + handler.path)
        handler.end_headers()

    street.instead["status"] = redirect
    with pytest.raises(Refusal, match="该地址会跳转到其他地址，无法连接"):
        street.add()

    assert street.tokens == [f"Bearer {TOKEN}"]
    assert elsewhere.tokens == []
    assert Street.objects.count() == 0


@pytest.mark.parametrize(
    "typed",
    [
        "http://street.example",
        "street.example",
        "https://a:b@street.example",
        "https://",
        "https://a b",
        "https://[::1",
    ],
)
def test_invalid_street_address_is_refused(typed):
    with pytest.raises(Refusal):
        parse_street_url(typed)


def test_a_street_is_listed_once_and_can_move_go_and_come_back(start, office):
    street = start("甲街道")
    other_street = start("乙街道")
    stored_street = street.add()
    action_arguments = {"by": SYSTEM, "now": timezone.now()}

    # Added twice, it is listed once.
    added_again = street.add()
    assert added_again == stored_street
    assert TOKEN not in stored_street.token

    # It moves to a second address.
    with serve_street(street) as second_address:
        with pytest.raises(Refusal, match="已接入"):
            actions.connect_street_server(address=second_address, token=TOKEN, **action_arguments)
        with pytest.raises(Refusal, match="台账与当前街道不一致"):
            actions.change_street_server_url(street=stored_street, address=other_street.address, **action_arguments)
        actions.change_street_server_url(street=stored_street, address=f"{second_address}/desk/", **action_arguments)
        assert Street.objects.get().address == second_address

    # It is removed.
    actions.disconnect_street_server(street=stored_street, **action_arguments)
    assert Street.objects.get().token == ""
    assert office.get(PAGE).context["rows"] == []

    # It comes back with another code for a day that the district has seen.
    street.days["2026-01-02"] = "CCCC-CCCC-CCCC"
    returned_street = street.add()
    assert returned_street == stored_street
    assert Alarm.objects.get().kind == "changed"


def test_hourly_job_polls_every_street_and_page_queries_do_not_grow(start, office):
    # The page's queries are counted with one street, after a first request has warmed it up.
    streets = [start(f"第{number}街道") for number in range(7)]
    streets[0].add()
    office.get(PAGE)
    with record_statements() as queries_for_one:
        office.get(PAGE)

    # All seven are connected with nothing opened. Then each opens 2 matters, but the first stops answering.
    for street in streets:
        street.add()
        street.counts = {"opened": 2}

    streets[0].instead["status"] = 500
    now = timezone.now()
    for _twice in range(2):
        polling.queue_hourly_poll(now)
    job = running.run_next_job(timezone.now)

    assert job.told == '{"answered":6,"silent":1}'  # the job's result counters
    assert Job.objects.count() == 1
    assert read_totals(office).opened == 12  # 2 in each of the 6 streets that answered

    # Seven streets need no more queries than one.
    with record_statements() as queries_for_seven:
        office.get(PAGE)
    assert len(queries_for_seven) <= len(queries_for_one)


@pytest.mark.main_path("basics")
def test_the_administrator_adds_a_street_in_the_browser(start, world):
    street = start("甲街道")
    steward = signed_in("gh-colleague", "steward", world.street)
    fields = {"do": "add", "address": street.address, "token": f" {TOKEN}\n"}
    street.instead["status"] = 401
    response = steward.post(f"{PAGE}streets/", fields)

    assert response.status_code == 422
    assert "已被街道作废" in response.text
    assert street.address in response.text

    street.instead.clear()
    response = steward.post(f"{PAGE}streets/", fields, follow=True)

    assert "BBBB-BBBB-BBBB" in response.text  # the code of the street's last day


def test_district_pages_exist_only_in_a_district_installation(office, settings):
    polling.queue_hourly_poll(timezone.now())

    assert not Job.objects.exists()
    assert PAGE not in office.get("/desk/menu/").text
    assert [office.get(PAGE + path).status_code for path in ("", "streets/", "methods/")] == [404] * 3

    settings.MULIN_DISTRICT = True
    assert PAGE in office.get("/desk/menu/").text
    assert "暂无接入的街道" in office.get(PAGE).text


def test_the_overview_draws_each_streets_months_and_counts_those_that_answer(start, office):
    answering = start("甲街道")
    broken = start("乙街道")
    answering.counts = {"opened": 7}
    broken.instead["figures"] = 503
    answering.add()
    broken.add()
    page = office.get(PAGE)

    assert "共 2 个街道，1 个应答正常" in page.text

    drawn_sparkline, missing_sparkline = (sparkline for _row, sparkline, _cells in page.context["rows"])
    assert re.search(r"<desc>0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 7 \(截至\d+月\d+日\)</desc>", drawn_sparkline)
    assert 'class="chart__begun"' in page.text
    assert missing_sparkline == "—"
