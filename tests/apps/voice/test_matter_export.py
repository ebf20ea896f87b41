"""The desk's list of matters as a file: the filters of the page, the gate, cells that are no formulas.

`create_sample_matters` opens three matters in the worker's community. The first has the title "=1+1 楼道灯", and only
the third is in the category "green".
"""

from __future__ import annotations

import codecs
import csv
import io
import json

from django.db import connection
from django.test import Client
from django.test.utils import CaptureQueriesContext

from tests.browsers import signed_in
from tests.portal.api.sample_data import NAME, PHONE, WORDS, create_matter, create_sample_matters
from tests.world import World


def download(client: Client, path: str) -> bytes:
    response = client.get(path)
    assert response.status_code == 200
    assert "attachment" in response["Content-Disposition"]

    return b"".join(response)


def test_table_and_json_say_the_same_with_the_filters_of_the_page(world: World) -> None:
    first, second, tree = create_sample_matters(world)
    worker = signed_in("gh-worker", "worker", world.gh)
    table = download(worker, "/desk/matters.csv")

    assert table.startswith(codecs.BOM_UTF8)

    csv_rows = list(csv.DictReader(io.StringIO(table.decode("utf-8-sig"))))
    json_rows = json.loads(download(worker, "/desk/matters.json"))
    assert [row["number"] for row in csv_rows] == [tree, second, first]
    assert [row["number"] for row in json_rows] == [tree, second, first]
    # The apostrophe keeps a spreadsheet from running the title as a formula.
    assert csv_rows[-1]["title"] == "'=1+1 楼道灯"
    assert json_rows[-1]["title"] == "=1+1 楼道灯"

    green_rows = json.loads(download(worker, "/desk/matters.json?category=green"))
    assert [row["number"] for row in green_rows] == [tree]
    assert json.loads(download(worker, "/desk/matters.json?q=no-such")) == []
    for private_text in (WORDS, NAME, PHONE):
        assert private_text.encode() not in table


def test_export_holds_only_the_viewers_places(world: World) -> None:
    create_sample_matters(world)
    other_worker = signed_in("yx-worker", "worker", world.yx)
    assert json.loads(download(other_worker, "/desk/matters.json")) == []

    office = signed_in("office-1", "office", world.street)
    office_rows = json.loads(download(office, "/desk/matters.json"))
    assert len(office_rows) == 3

    assert Client().get("/desk/matters.csv").status_code == 302

    unit = signed_in("unit-water", None, world.street)
    assert unit.get("/desk/matters.csv").status_code == 404


def test_query_count_does_not_grow_with_the_rows(world: World) -> None:
    create_sample_matters(world)
    worker = signed_in("gh-worker", "worker", world.gh)

    def count_queries() -> int:
        with CaptureQueriesContext(connection) as queries:
            download(worker, "/desk/matters.csv")
        return len(queries)

    download(worker, "/desk/matters.csv")
    queries_before = count_queries()

    for index in range(5):
        create_matter(world, f"再一件 {index}")

    assert count_queries() == queries_before
