"""Benchmark of message categorisation, similar-message search and topic detection, against TF-IDF with a linear SVM.

Without `--test` the labelled messages are judged by ten-fold cross-validation: a title and its details are always in
the same fold, and details without a title go with the title that is most like them. With `--test` the model is trained
on `--train` and on the messages in `--data`, less every message of the test.
"""

from __future__ import annotations

import re
import statistics
import time
import zlib
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import Any

import numpy as np

from mulin.bench import Figure, Missing, Options, is_comparison_library_installed, time_callables_in_alternation
from mulin.bench.text_data import (
    SYNTHETIC_PATTERNS,
    generate_shuffled_messages,
    generate_topic_messages,
    get_benchmark_messages_folder,
    load_training_data,
    read_labelled_csv,
    read_topic_test_messages_xlsx,
)
from mulin.engines.text import Example, Index, Model, Topic, categorise, topics, train
from mulin.engines.text.ngrams import normalize_without_spaces
from mulin.engines.text.quality import compute_macro_f1

TITLE = "Categories, the same issue and hot topics in Chinese messages, beside TF-IDF + linear SVM"
PEER = "tfidf+LinearSVC"
FOLDS = 10  # the model in use learns from every message: nine tenths come nearer to that than four fifths
KINDS = ("titles", "details", "messages")
TARGETS = {"titles": 0.90, "details": 0.90, "messages": 0.92}
JACCARD = (0.65, 0.60, 0.45)
# The three clearest recurring problems of the public collection: what a person looking for them would search.
PATTERNS = (
    (r"丽发", r"搅拌|噪音|粉尘|扬尘|灰尘"),
    (r"伊景园|滨河苑", r"车位"),
    (r"人才", r"购房|买房|住房", r"补贴|补助"),
)


@dataclass(frozen=True)
class Scores:
    """A classifier's decision values and the true categories, for titles, details and whole messages."""

    values: dict[str, np.ndarray[Any, Any]]
    truth: dict[str, np.ndarray[Any, Any]]

    def compute_macro_f1(self, kind: str) -> float | None:
        """Return the macro-F1 for one kind of text, or None if there are no cases."""
        values = self.values[kind]
        return compute_macro_f1(self.truth[kind], values.argmax(axis=1), values.shape[1]) if len(values) else None

    def compute_top3_accuracy(self, kind: str) -> float | None:
        """Return the share of cases whose true category is among the three highest scored."""
        order = np.argsort(-self.values[kind], axis=1)[:, :3]
        return float((order == self.truth[kind][:, None]).any(axis=1).mean()) if len(order) else None


class TfidfBaseline:
    """The baseline classifier: separate TF-IDF and LinearSVC models for titles and details, summed for messages."""

    def __init__(self, examples: Sequence[Example], labels: Sequence[str]) -> None:
        from sklearn.feature_extraction.text import TfidfVectorizer  # noqa: PLC0415
        from sklearn.svm import LinearSVC  # noqa: PLC0415

        self.views: list[tuple[Any, Any] | None] = []
        for part in ("title", "detail"):
            rows = [
                (normalize_without_spaces(getattr(e, part)), labels.index(e.label))
                for e in examples
                if getattr(e, part)
            ]
            if len({at for _, at in rows}) < len(labels) or len(labels) < 3:
                self.views.append(None)
                continue
            vectors = TfidfVectorizer(analyzer="char", ngram_range=(1, 3), sublinear_tf=True, min_df=2)
            svm = LinearSVC(C=0.5, random_state=0).fit(
                vectors.fit_transform([t for t, _ in rows]), [at for _, at in rows]
            )
            self.views.append((vectors, svm))

    def compute_decision_values(
        self, titles: Sequence[str], details: Sequence[str], count: int
    ) -> np.ndarray[Any, Any]:
        """Return the summed decision values of compacted titles and details."""
        total = np.zeros((len(titles), count))
        for view, texts in zip(self.views, (titles, details), strict=True):
            there = [at for at, text in enumerate(texts) if text]
            if view and there:
                total[there] += view[1].decision_function(view[0].transform([texts[at] for at in there]))
        return total


def run(options: Options) -> Iterator[Figure]:
    """Measure categorisation accuracy and speed, then topic detection and similar-message search."""
    known, words = load_training_data(options)
    test = read_labelled_csv(options.files["test"]) if "test" in options.files else []
    peer = PEER if is_comparison_library_installed("sklearn") else ""
    folds = []
    if test:
        taken = {normalize_without_spaces(text) for e in test for text in (e.title, e.detail) if text}
        # No text of the test set may be trained on.
        known = [
            e for e in known if not {normalize_without_spaces(e.title), normalize_without_spaces(e.detail)} & taken
        ]
        folds = [(known, test)]
    else:
        fold = _assign_cross_validation_folds(known)
        for held in range(1 if options.quick else FOLDS):
            learn = [e for e, at in zip(known, fold, strict=True) if at != held]
            folds.append((learn, [e for e, at in zip(known, fold, strict=True) if at == held]))
    if options.quick:
        folds = [(learn[::2], held) for learn, held in folds]
    if not folds[0][0]:
        raise Missing("没有可学的留言：--train 文件除去与 --test 相同的以后是空的")
    labels = sorted({e.label for e in known} | {e.label for e in test})
    ours, plain, last = _score_cross_validation_folds(folds, labels, words, with_peer=bool(peer))
    note = f"{len(folds[0][0])} learnt, " + (f"{len(test)} held back" if test else f"{len(folds)} of {FOLDS} folds")
    for kind in KINDS:
        theirs = plain.compute_macro_f1(kind) if plain else None
        yield Figure(
            f"{kind}.macro_f1",
            ours.compute_macro_f1(kind),
            "",
            len(folds),
            PEER,
            theirs,
            TARGETS[kind],
            at_most=False,
            note=note,
        )
        yield Figure(f"baseline.{kind}.macro_f1", theirs, "", note="" if plain else "scikit-learn is not installed")
    kind = "messages" if len(ours.truth["messages"]) else "details" if len(ours.truth["details"]) else "titles"
    yield Figure("messages.top3", ours.compute_top3_accuracy(kind), target=0.99, at_most=False, note=f"of {kind}")
    yield from _bench_classifier_speed(folds, labels, words, last, options, with_peer=bool(peer))
    yield from _bench_topic_detection(options)


def _score_cross_validation_folds(
    folds: list[tuple[list[Example], list[Example]]], labels: list[str], words: dict[str, list[str]], *, with_peer: bool
) -> tuple[Scores, Scores | None, Model]:
    ours: dict[str, list[np.ndarray[Any, Any]]] = {kind: [] for kind in KINDS}
    theirs: dict[str, list[np.ndarray[Any, Any]]] = {kind: [] for kind in KINDS}
    truth: dict[str, list[int]] = {kind: [] for kind in KINDS}
    model: Model | None = None
    for learn, held in folds:
        model = train(learn, words, measure=False)
        columns = [labels.index(label) for label in model.labels]
        plain = TfidfBaseline(learn, labels) if with_peer else None
        for kind in KINDS:
            cases = [e for e in held if (e.title or kind == "details") and (e.detail or kind == "titles")]
            titles = ["" if kind == "details" else normalize_without_spaces(e.title) for e in cases]
            details = ["" if kind == "titles" else normalize_without_spaces(e.detail) for e in cases]
            values = np.full((len(cases), len(labels)), -np.inf)
            values[:, columns] = model.values(titles, details)
            ours[kind].append(values)
            truth[kind] += [labels.index(e.label) for e in cases]
            if plain:
                theirs[kind].append(plain.compute_decision_values(titles, details, len(labels)))
    assert model is not None  # noqa: S101
    right = {kind: np.array(truth[kind], np.int64) for kind in KINDS}
    peer = Scores({kind: np.concatenate(theirs[kind]) for kind in KINDS}, right) if with_peer else None
    return Scores({kind: np.concatenate(ours[kind]) for kind in KINDS}, right), peer, model


def _bench_classifier_speed(
    folds: list[tuple[list[Example], list[Example]]],
    labels: list[str],
    words: dict[str, list[str]],
    model: Model,
    options: Options,
    *,
    with_peer: bool,
) -> Iterator[Figure]:
    learn, held = folds[-1]
    trained: list[Model] = []
    contestants: dict[str, Any] = {"ours": lambda: trained.append(train(learn, words))}
    if with_peer:
        contestants["peer"] = lambda: TfidfBaseline(learn, labels)
    times = time_callables_in_alternation(1 if options.quick else 3, **contestants)
    peer_s = times["peer"].cpu_s if with_peer else None
    note = "margins measured on three folds included"
    yield Figure("train.cpu_s", times["ours"].cpu_s, "s", times["ours"].rounds, PEER, peer_s, 60, note=note)
    measured = trained[-1]
    for kind, quality in measured.qualities.items():
        cases = [e for e in held if bool(e.title) == (kind != "detail") and bool(e.detail) == (kind != "title")]
        rankings = [(categorise(measured, e.detail, title=e.title, reasons=0), e.label) for e in cases]
        filed = [
            ranking.suggestions[0].label == label for ranking, label in rankings if ranking.margin >= quality.margin
        ]
        if filed:
            yield Figure(
                f"{kind}.filed", len(filed) / len(cases), note=f"above the published margin {quality.margin:.3f}"
            )
            yield Figure(f"{kind}.filed_right", sum(filed) / len(filed), target=0.98, at_most=False)
    yield Figure("model.mb", len(measured.to_bytes()) / 1e6, "MB")
    took = []
    for e in held[:300]:
        start = time.thread_time()
        categorise(model, e.detail, title=e.title)
        took.append((time.thread_time() - start) * 1000)
    yield Figure("suggest.ms", statistics.median(took), "ms", len(took), target=10, note="CPU, with reasons, median")
    yield Figure("suggest.p95_ms", float(np.percentile(took, 95)), "ms", len(took))


def _bench_topic_detection(options: Options) -> Iterator[Figure]:
    if "topics" in options.files or options.data:
        said = read_topic_test_messages_xlsx(
            options.files.get("topics") or get_benchmark_messages_folder(options) / "messages_hot_topics.xlsx"
        )
        patterns: tuple[tuple[str, ...], ...] = PATTERNS
    else:
        said = generate_topic_messages()
        patterns = SYNTHETIC_PATTERNS
    start = time.process_time()
    found = topics(said)
    took = time.process_time() - start
    ranks = []
    for number, (pattern, target) in enumerate(zip(patterns, JACCARD, strict=True), 1):
        human = {at for at, m in enumerate(said) if all(re.search(part, m.title + m.text) for part in pattern)}
        best = max(found, key=lambda topic: _compute_jaccard(topic, human), default=None)
        if not human or best is None:
            yield Figure(f"topics.jaccard.{number}", None, note="the pattern finds no message here")
            continue
        ranks.append(found.index(best) + 1)
        note = f"rank {ranks[-1]}, {len(human)} by pattern, {len(best.members)} found, {best.people} people"
        yield Figure(f"topics.jaccard.{number}", _compute_jaccard(best, human), target=target, at_most=False, note=note)
    yield Figure("topics.in_top5", sum(rank <= 5 for rank in ranks), target=3, at_most=False)
    yield Figure("topics.cpu_s", took, "s", note=f"{len(said)} messages")
    count = 10_000 if options.quick else 100_000
    many = generate_shuffled_messages(said, count)
    start = time.process_time()
    topics(many)
    name = "batch_10k.cpu_s" if options.quick else "batch_100k.cpu_s"
    yield Figure(name, time.process_time() - start, "s", target=60, note="sentences of the messages shuffled")
    index = Index()
    adds = []
    asks = []
    for at, message in enumerate(many):
        start = time.thread_time()
        index.add(str(at), message.text, title=message.title)
        adds.append((time.thread_time() - start) * 1000)
    for message in many[:: max(count // 300, 1)]:
        start = time.thread_time()
        index.similar(message.text, title=message.title)
        asks.append((time.thread_time() - start) * 1000)
    yield Figure("index.add_p99_ms", float(np.percentile(adds, 99)), "ms", len(adds), target=5, note=f"up to {count}")
    yield Figure("similar.p95_ms", float(np.percentile(asks, 95)), "ms", len(asks), note=f"among {count}")


def _compute_jaccard(topic: Topic, human: set[int]) -> float:
    members = set(topic.members)
    return len(members & human) / len(members | human)


def _assign_cross_validation_folds(known: Sequence[Example]) -> list[int]:
    """Assign cross-validation folds, putting details without a title in the fold of the most similar title."""
    fold = [
        zlib.crc32((normalize_without_spaces(e.title) or normalize_without_spaces(e.detail)).encode()) % FOLDS
        for e in known
    ]
    index = Index()
    for at, e in enumerate(known):
        if e.title:
            index.add(str(at), e.title)
    for at, e in enumerate(known):
        near = [] if e.title else index.similar(e.detail, 1)
        if near:
            fold[at] = fold[int(near[0].key)]
    return fold
