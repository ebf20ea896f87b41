"""What every bench obeys: names, exit status, the page that is published."""

from __future__ import annotations

import json
import os
from collections.abc import Iterator
from datetime import UTC, datetime
from pathlib import Path
from types import SimpleNamespace

import pytest

from mulin import bench
from mulin.bench import contract, report
from mulin.bench.pages import town
from mulin.core.records.models import Once
from mulin.demo import build
from mulin.project import cli
from tests import world


class Fake:
    """A bench that yields the given figures. With `missing`, it then stops because it lacks something that it needs."""

    TITLE = "Fake: nothing in particular"

    def __init__(self, *figures: bench.Figure, missing: str = "") -> None:
        self.figures = figures
        self.missing = missing

    def run(self, options: bench.Options) -> Iterator[bench.Figure]:
        assert options.quick

        yield from self.figures
        if self.missing:
            raise bench.Missing(self.missing)


PLAIN = bench.Figure("post.ratio_orm", value=0.5, rounds=3, peer="ORM", peer_value=2.0, target=1.0)
NO_PEER = bench.Figure(
    "batch.ratio_orm", value=2.0, unit="s", rounds=3, peer="pgbench", peer_value=None, target=1.0, note="a|b"
)


@pytest.fixture
def fake(monkeypatch: pytest.MonkeyPatch) -> SimpleNamespace:
    loaded = SimpleNamespace(bench=Fake(PLAIN, NO_PEER))
    monkeypatch.setattr(bench, "load_benchmark", lambda _name: loaded.bench)
    return loaded


def test_every_bench_has_a_title_and_its_names_are_promised() -> None:
    assert set(contract.REQUIRED_FIGURES) <= set(bench.list_benchmark_names())
    for name in bench.list_benchmark_names():
        assert bench.load_benchmark(name).TITLE


def test_a_large_figure_is_printed_whole() -> None:
    figure = bench.Figure("town.residents", value=49_993, peer="roll", peer_value=20_000)

    printed_words = bench.format_benchmark_result_line(figure).split()

    assert printed_words[:4] == ["town.residents", "49,993", "roll", "20,000"]


def test_successful_run_exits_with_0_and_reports_its_cost(fake: SimpleNamespace, tmp_path: Path) -> None:
    file = tmp_path / "f.json"

    exit_code = cli.main(["bench", "ledger", "--quick", "--json", str(file)])

    assert exit_code == 0

    run_report = json.loads(file.read_text(encoding="utf-8"))
    assert run_report["bench"] == "ledger"
    assert run_report["data"] == "synthetic"
    assert run_report["quick"] is True
    assert run_report["problem"] == ""

    names = [figure["name"] for figure in run_report["figures"]]
    assert names == ["post.ratio_orm", "batch.ratio_orm", "run.cpu_s", "run.peak_mb"]

    plain_figure = run_report["figures"][0]
    assert (plain_figure["ratio"], plain_figure["reached"]) == (0.25, True)  # 0.5 against the peer's 2.0

    # The report's "missing" lists the figures that `contract.REQUIRED_FIGURES` demands of "ledger" and that were not
    # measured. Both of these are demanded, and the fake yields only the second.
    assert "crash.lost" in run_report["missing"]
    assert "post.ratio_orm" not in run_report["missing"]
    assert fake.bench.figures == (PLAIN, NO_PEER)


def test_bench_that_cannot_measure_exits_with_2(fake: SimpleNamespace, capsys: pytest.CaptureFixture[str]) -> None:
    fake.bench = Fake(missing="install it")

    exit_code = cli.main(["bench", "ledger", "--quick"])

    assert exit_code == 2
    assert "install it" in capsys.readouterr().out


def test_the_page_names_gaps_and_missing_peers(fake: SimpleNamespace, tmp_path: Path) -> None:
    fake.bench = Fake(PLAIN, NO_PEER, missing="no server")
    page = tmp_path / "performance.md"

    exit_code = cli.main(["bench", "ledger", "--quick", "--markdown", str(page)])

    assert exit_code == 2

    text = page.read_text(encoding="utf-8")
    assert "| Single transfers on PostgreSQL: rate over the ORM's | 0.5 | ORM: 2 | ≤ 1 ✓ |  |" in text
    assert "| Batches on PostgreSQL: rate over the ORM's | 2 s | pgbench: not installed | ≤ 1 ✗ | a/b |" in text
    assert "**Could not be measured to the end:** no server" in text
    assert "`crash.drift`" in text  # required of "ledger", and not measured


def test_the_page_keeps_the_last_result_of_each_bench(fake: SimpleNamespace, tmp_path: Path) -> None:
    page = tmp_path / "performance.md"

    def run_bench(*arguments: str) -> None:
        exit_code = cli.main(["bench", *arguments, "--quick", "--markdown", str(page)])
        assert exit_code == 0

    run_bench("ledger")
    run_bench("pages")
    run_bench("pages", "--database", "postgresql")
    fake.bench = Fake(NO_PEER)
    run_bench("ledger")

    text = page.read_text(encoding="utf-8")
    assert [line for line in text.splitlines() if line.startswith("## ")] == [
        "## ledger, sqlite", "## pages, postgresql", "## pages, sqlite",
    ]  # fmt: skip
    assert text.count("| 0.5 | ORM: 2 |") == 2, "only the two runs of pages still have it"


def test_narrowly_missed_target_is_not_rounded_away(fake: SimpleNamespace, tmp_path: Path) -> None:
    fake.bench = Fake(bench.Figure("search.precision", 0.99998, target=1, at_most=False))
    page = tmp_path / "performance.md"

    cli.main(["bench", "voice", "--quick", "--markdown", str(page)])

    assert "| Search: precision | 0.99998 |  | ≥ 1 ✗ |  |" in page.read_text(encoding="utf-8")


@pytest.mark.parametrize(
    ("value", "shown"), [(49_993, "49,993"), (999.7, "1,000"), (13.094, "13.1"), (0.0000571, "0.0000571"), (0, "0")]
)
def test_a_number_is_shown_without_an_exponent(fake: SimpleNamespace, tmp_path: Path, value: float, shown: str) -> None:
    fake.bench = Fake(bench.Figure("build.cpu_s@1e5", value, "s"), bench.Figure("unheard_of", 1))
    page = tmp_path / "performance.md"

    cli.main(["bench", "voice", "--quick", "--markdown", str(page)])

    text = page.read_text(encoding="utf-8")
    assert f"| Generating the requests: CPU time, among 100,000 | {shown} s |" in text
    assert "| `unheard_of` | 1 |" in text


def test_a_page_has_one_row(fake: SimpleNamespace, tmp_path: Path) -> None:
    fake.bench = Fake(
        bench.Figure("home.cpu_ms", 70, "ms", peer="bare Django view", peer_value=14),
        bench.Figure("home.anew_ms", 140, "ms"),
        bench.Figure("home.ratio_to_list", 5.2, "×", target=4),
        bench.Figure("home.queries", 25),
        bench.Figure("home.ratio_to_bare", 5, "×"),
        bench.Figure("town.matters", 20_000),
    )
    page = tmp_path / "performance.md"

    cli.main(["bench", "pages", "--quick", "--markdown", str(page)])

    rows = [line for line in page.read_text(encoding="utf-8").splitlines() if line.startswith("| ")]
    assert rows[1] == "| Home page | 140 ms | 70 ms | 25 | 5.2 × | ≤ 4 ✗ | 14 ms |"
    assert rows[3] == "| Matters | 20,000 |  |  |  |"


def test_each_part_says_when_and_under_what_load() -> None:
    text = report.describe_run_environment(datetime(2026, 3, 2, 4, 5, tzinfo=UTC), load=(3.21, 2.0, 1.04))
    assert "2026-03-02 04:05 UTC" in text
    assert "3.2 (1 min), 1.0 (15 min)" in text


@pytest.mark.django_db
def test_a_given_database_is_used_only_if_it_is_empty_or_a_demo(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    # `set_up_django_in_folder` sets environment variables. It gets a copy, so that they do not reach other tests.
    monkeypatch.setattr(os, "environ", dict(os.environ))
    monkeypatch.setattr("django.setup", lambda: None)  # the test's own database stands for the given one
    monkeypatch.setattr("mulin.demo.clock.restart_demo_clock", lambda: None)  # nor must the demo's clock
    url = "postgresql:///given"

    # An empty database is used; one with a town in it is refused.
    town.set_up_django_in_folder(tmp_path, url)
    world.build_world()
    with pytest.raises(bench.Missing, match="DATABASE_URL"):
        town.set_up_django_in_folder(tmp_path, url)

    # The marker of a built demo makes it usable again. Its values do not matter here.
    day, seed, resident_count, action_count = "2026-03-02", 1, 1, 1
    demo_details = json.dumps([day, seed, resident_count, action_count])
    Once.objects.create(key=build.BUILT_KEY, at=world.NOON, result=demo_details)
    town.set_up_django_in_folder(tmp_path, url)


def test_a_mistyped_page_is_refused_before_the_town_is_built(capsys: pytest.CaptureFixture[str]) -> None:
    exit_code = cli.main(["bench", "pages", "home", "dsek"])

    assert exit_code == 2
    assert "没有叫 dsek 的页面；有：home、matter_list、" in capsys.readouterr().out


def test_single_pages_miss_no_figure_and_never_replace_the_published_run(
    fake: SimpleNamespace, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    page = tmp_path / "performance.md"

    assert cli.main(["bench", "pages", "home", "--quick"]) == 0
    assert "missing" not in capsys.readouterr().out

    assert cli.main(["bench", "pages", "home", "--quick", "--markdown", str(page)]) == 2
    assert not page.exists()
    assert cli.main(["bench", "ledger", "home", "--quick"]) == 2


@pytest.mark.django_db
@pytest.mark.parametrize("size", [town.TownSize(residents=1500, matters=0), town.TownSize(residents=5000, matters=600)])
def test_a_kept_town_of_another_size_is_refused(size: town.TownSize, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(town, "migrate_database", lambda: None)  # the test's database is migrated
    day, seed, resident_count, action_count = "2026-03-02", 1, 5000, 1
    demo_details = json.dumps([day, seed, resident_count, action_count])
    Once.objects.create(key=build.BUILT_KEY, at=world.NOON, result=demo_details)

    town.build_benchmark_town(town.TownSize(residents=5007, matters=0))
    with pytest.raises(bench.Missing, match="has 5,000 residents and 0 matters, not"):
        town.build_benchmark_town(size)
