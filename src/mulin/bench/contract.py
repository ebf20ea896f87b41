"""The figures that every release must publish, by benchmark; an unmeasured one is reported as missing."""

from __future__ import annotations

from collections.abc import Iterable

PAGES = ("home", "matter_list", "matter_detail", "thread_public", "desk", "intake_post", "register")
VOICE = ("intake.p95_ms", "list.p95_ms", "search.p95_ms", "topics_refresh.cpu_s")
REQUIRED_FIGURES: dict[str, tuple[str, ...]] = {
    "backup": ("backup.s", "restore.s", "drill.s", "mb"),
    "budget": ("ticks.same_winners", "ticks.cpu_s", "shares.same_winners", "shares.cpu_s"),
    "culture": ("draw10000.script_cpu_s", "draw10000.equal", "roll40.cpu_ms", "phones30.longer_ms"),
    "danger": ("dangers.noticed", "letters.advised", "letters.asked", "titles.advised", "titles.asked"),
    "export": ("job.cpu_s", "peak.mb"),
    "names": ("lines1000.queries", "lines1000.wrong", "lines1000.cpu_s"),
    "past": ("worker.list.ratio", "office.list.ratio", "import.new.ratio", "import.changed.ratio"),
    "sharing": ("import.s", "import.broken_named", "find.cpu_ms", "loan.cpu_ms", "loan.queries"),
    "tally": ("polls.equal", "count5000.cpu_s"),
    "collective": ("share5000.cpu_s", "share5000.fen_off", "read_in.cpu_s", "board.queries", "board.cpu_ms"),
    "pages": tuple(f"{page}.{metric}" for page in PAGES for metric in ("cpu_ms", "queries", "ratio_to_bare")),
    "voice": (
        *(f"{name}@{size}" for name in VOICE for size in ("1e4", "1e5")),
        *(f"growth_exponent.{name}" for name in ("intake", "list", "search", "topics_refresh")),
    ),
    "text": (
        "titles.macro_f1",
        "details.macro_f1",
        "messages.macro_f1",
        "messages.top3",
        "baseline.titles.macro_f1",
        "train.cpu_s",
        "suggest.ms",
        "topics.jaccard.1",
        "topics.jaccard.2",
        "topics.jaccard.3",
        "topics.in_top5",
        "batch_100k.cpu_s",
    ),
    "repeats": tuple(
        f"{trial}.{case}_offered" for trial in ("few", "many", "short") for case in ("repeats", "unrelated")
    ),
    "reach": (
        "nearest.ms",
        "nearest.ratio_pandana",
        "nearest.ratio_scipy",
        "million.s",
        "growth_exponent.nearest",
        "pbf.s",
        "pbf.ratio_pyrosm",
        "what_if.median_ms",
        "agreement.max_m",
    ),
    "siting": (
        "pmed.optimal",
        "pmed.proven",
        "pmed.cpu_s",
        "highs.ratio_min",
        "equity300.cpu_s",
        "certificates.verified",
    ),
    "pairing": (
        "match.cpu_s",
        "match.ratio_scipy",
        "match.same_objective",
        "greedy.cost_ratio",
        "repair.ratio_full",
        "repair.other_pairs_changed_max",
    ),
    "press": (
        "paper4.s",
        "paper4.white_percent",
        "paper4.must_in",
        "paper8.s",
        "typst.ratio_weasyprint",
        "kit.cpu_s",
        "public_page.cpu_ms",
    ),
    "identity": ("kit.cpu_s",),
    "forms": ("fill5000.cpu_s", "fill5000.ratio_openpyxl", "tenfold.ratio"),
    "ledger": (
        "post.ratio_orm",
        "batch.ratio_orm",
        "batch.ratio_pgbench",
        "hot.ratio_orm",
        "sqlite8.errors",
        "sqlite8.worst_wait_s",
        "crash.lost",
        "crash.doubled",
        "crash.drift",
    ),
}


def list_missing_benchmark_measurements(bench: str, measured: Iterable[str]) -> list[str]:
    """Return the names of a benchmark's required figures that were not measured."""
    measured_names = set(measured)
    return [name for name in REQUIRED_FIGURES.get(bench, ()) if name not in measured_names]
