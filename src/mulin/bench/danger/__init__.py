"""Benchmark of reading danger: how many dangers are noticed, and how many other texts are taken for one.

The dangers and everyday reports in `messages.txt` are made up. The letters are real, and hardly any is an emergency,
so each one that gets advice or the question counts against the reader.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence
from pathlib import Path

from mulin.bench import Figure, Options, text_data
from mulin.core.danger.reading import Level, read_danger
from mulin.core.danger.resemblance import read_examples
from mulin.engines.text.ngrams import normalize_without_spaces

TITLE = "danger: how many new messages of danger are raised or asked about, and how many everyday ones and real letters"
MESSAGES = Path(__file__).with_name("messages.txt")
TUNING_FILE = "full_messages_labelled.csv"
QUICK_COUNT = 200


def _count_levels(texts: Sequence[str]) -> Counter[Level]:
    signs = (read_danger(text) for text in texts)
    return Counter(sign.level for sign in signs if sign)


def _build_share(
    name: str, count: int, total: int, what: str, *, target: float | None = None, at_most: bool = True
) -> Figure:
    percent = round(100 * count / total, 1)
    return Figure(name, percent, "%", target=target, at_most=at_most, note=f"{count:,} of {total:,} {what}")


def _measure_harmless_texts(name: str, texts: Sequence[str], what: str) -> Iterator[Figure]:
    levels = _count_levels(texts)
    yield _build_share(f"{name}.advised", levels[Level.SURE], len(texts), what, target=2)
    yield _build_share(f"{name}.asked", levels[Level.POSSIBLE], len(texts), what, target=10)


def _read_distinct_texts(path: Path) -> dict[str, str]:
    """Return a file's titles and letters, each under a spelling that its copies share."""
    examples = text_data.read_labelled_csv(path)
    texts = (text.strip() for example in examples for text in (example.title, example.detail))
    return {normalize_without_spaces(text): text for text in texts if text}


def _measure_real_texts(options: Options) -> Iterator[Figure]:
    """Measure the letters and titles that are not in the file on which the reader was tuned."""
    folder = text_data.get_benchmark_messages_folder(options)
    tuning_texts = _read_distinct_texts(folder / TUNING_FILE)

    for name, file in (("letters", "details_labelled.csv"), ("titles", "titles_labelled.csv")):
        texts = [text for key, text in _read_distinct_texts(folder / file).items() if key not in tuning_texts]
        if options.quick:
            texts = texts[:QUICK_COUNT]
        yield from _measure_harmless_texts(name, texts, f"real {name} that played no part in the tuning")


def run(options: Options) -> Iterator[Figure]:
    """Measure the made-up messages, and with a data folder the real letters."""
    dangers, everyday_reports = read_examples(MESSAGES)
    levels = _count_levels(dangers)
    what = "made-up dangers, model-labelled, written after the tuning"
    yield _build_share("dangers.noticed", levels.total(), len(dangers), what, target=90, at_most=False)
    yield _build_share("dangers.raised", levels[Level.SURE], len(dangers), "raise the alarm without a question")
    yield from _measure_harmless_texts("everyday", everyday_reports, "made-up everyday reports")

    if options.data:
        yield from _measure_real_texts(options)
