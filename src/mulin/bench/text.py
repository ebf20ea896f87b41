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
from mulin.engines.text import Example, Index, Message, Model, Topic, categorise, topics, train
from mulin.engines.text.ngrams import normalize_without_spaces
from mulin.engines.text.quality import compute_macro_f1

TITLE = "Categories, the same issue and hot topics in Chinese messages, beside TF-IDF + linear SVM"
PEER = "tfidf+LinearSVC"
# The model in use learns from every message; training on nine tenths comes nearer to that than on four fifths.
FOLDS = 10
KINDS = ("titles", "details", "messages")
TARGETS = {"titles": 0.90, "details": 0.90, "messages": 0.92}
JACCARD = (0.65, 0.60, 0.45)  # the target overlap for each of the patterns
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
        if not len(values):
            return None
        return compute_macro_f1(self.truth[kind], values.argmax(axis=1), values.shape[1])

    def compute_top3_accuracy(self, kind: str) -> float | None:
        """Return the share of cases whose true category is among the three highest scored."""
        top_three = np.argsort(-self.values[kind], axis=1)[:, :3]
        if not len(top_three):
            return None
        is_among_top_three = (top_three == self.truth[kind][:, None]).any(axis=1)
        return float(is_among_top_three.mean())


class TfidfBaseline:
    """The baseline classifier: separate TF-IDF and LinearSVC models for titles and details, summed for messages."""

    def __init__(self, examples: Sequence[Example], labels: Sequence[str]) -> None:
        from sklearn.feature_extraction.text import TfidfVectorizer
        from sklearn.svm import LinearSVC

        # The vectorizer and SVM for titles, then those for details; None where there is too little to learn from.
        self.views: list[tuple[Any, Any] | None] = []
        for part in ("title", "detail"):
            labelled = [example for example in examples if getattr(example, part)]
            texts = [normalize_without_spaces(getattr(example, part)) for example in labelled]
            label_indices = [labels.index(example.label) for example in labelled]
            # The decision values need a column for each label; with two labels an SVM gives only one.
            if len(set(label_indices)) < len(labels) or len(labels) < 3:
                self.views.append(None)
                continue

            vectorizer = TfidfVectorizer(analyzer="char", ngram_range=(1, 3), sublinear_tf=True, min_df=2)
            svm = LinearSVC(C=0.5, random_state=0).fit(vectorizer.fit_transform(texts), label_indices)
            self.views.append((vectorizer, svm))

    def compute_decision_values(
        self, titles: Sequence[str], details: Sequence[str], count: int
    ) -> np.ndarray[Any, Any]:
        """Return the summed decision values of compacted titles and details."""
        total = np.zeros((len(titles), count))
        for view, texts in zip(self.views, (titles, details), strict=True):
            positions = [position for position, text in enumerate(texts) if text]
            if view and positions:
                vectorizer, svm = view
                vectors = vectorizer.transform([texts[position] for position in positions])
                total[positions] += svm.decision_function(vectors)
        return total


def _list_normalized_texts(example: Example) -> set[str]:
    return {normalize_without_spaces(example.title), normalize_without_spaces(example.detail)}


def _drop_test_texts(examples: Sequence[Example], test_examples: Sequence[Example]) -> list[Example]:
    """Return the examples that share no title or details with the test set, which must not be trained on."""
    test_texts: set[str] = set()
    for example in test_examples:
        test_texts.update(normalize_without_spaces(text) for text in (example.title, example.detail) if text)
    return [example for example in examples if test_texts.isdisjoint(_list_normalized_texts(example))]


def _split_into_folds(examples: Sequence[Example], fold_count: int) -> list[tuple[list[Example], list[Example]]]:
    """Return the examples to train on and those held out, for each of the first folds."""
    numbered_examples = list(zip(examples, _assign_cross_validation_folds(examples), strict=True))
    folds = []
    for held_fold in range(fold_count):
        training = [example for example, number in numbered_examples if number != held_fold]
        held_out = [example for example, number in numbered_examples if number == held_fold]
        folds.append((training, held_out))
    return folds


def run(options: Options) -> Iterator[Figure]:
    """Measure categorisation accuracy and speed, then topic detection and similar-message search."""
    examples, words = load_training_data(options)
    test_examples = read_labelled_csv(options.files["test"]) if "test" in options.files else []
    with_peer = is_comparison_library_installed("sklearn")

    if test_examples:
        examples = _drop_test_texts(examples, test_examples)
        folds = [(examples, test_examples)]
    else:
        folds = _split_into_folds(examples, fold_count=1 if options.quick else FOLDS)

    if options.quick:
        folds = [(training[::2], held_out) for training, held_out in folds]
    first_training, _held_out = folds[0]
    if not first_training:
        raise Missing("没有可学的留言：--train 文件除去与 --test 相同的以后是空的")

    labels = sorted({example.label for example in examples} | {example.label for example in test_examples})
    our_scores, baseline_scores, last_model = _score_cross_validation_folds(folds, labels, words, with_peer=with_peer)
    split_note = f"{len(test_examples)} held back" if test_examples else f"{len(folds)} of {FOLDS} folds"
    note = f"{len(first_training)} learnt, {split_note}"
    yield from _list_accuracy_figures(our_scores, baseline_scores, fold_count=len(folds), note=note)
    yield from _bench_classifier_speed(folds, labels, words, last_model, options, with_peer=with_peer)
    yield from _bench_topic_detection(options)


def _list_accuracy_figures(
    our_scores: Scores, baseline_scores: Scores | None, *, fold_count: int, note: str
) -> Iterator[Figure]:
    for kind in KINDS:
        baseline_f1 = baseline_scores.compute_macro_f1(kind) if baseline_scores else None
        yield Figure(
            f"{kind}.macro_f1",
            our_scores.compute_macro_f1(kind),
            rounds=fold_count,
            peer=PEER,
            peer_value=baseline_f1,
            target=TARGETS[kind],
            at_most=False,
            note=note,
        )
        yield Figure(
            f"baseline.{kind}.macro_f1",
            baseline_f1,
            note="" if baseline_scores else "scikit-learn is not installed",
        )

    # The top-three share is taken from the fullest kind of text that has cases.
    if len(our_scores.truth["messages"]):
        fullest_kind = "messages"
    elif len(our_scores.truth["details"]):
        fullest_kind = "details"
    else:
        fullest_kind = "titles"
    top3_accuracy = our_scores.compute_top3_accuracy(fullest_kind)
    yield Figure("messages.top3", top3_accuracy, target=0.99, at_most=False, note=f"of {fullest_kind}")


def _select_cases(examples: list[Example], kind: str) -> tuple[list[Example], list[str], list[str]]:
    """Return the examples that have this kind of text, with their titles and details; an unused part is blank."""
    uses_title = kind != "details"
    uses_detail = kind != "titles"
    cases = examples
    if uses_title:
        cases = [example for example in cases if example.title]
    if uses_detail:
        cases = [example for example in cases if example.detail]

    titles = [normalize_without_spaces(example.title) if uses_title else "" for example in cases]
    details = [normalize_without_spaces(example.detail) if uses_detail else "" for example in cases]
    return cases, titles, details


def _score_cross_validation_folds(
    folds: list[tuple[list[Example], list[Example]]], labels: list[str], words: dict[str, list[str]], *, with_peer: bool
) -> tuple[Scores, Scores | None, Model]:
    """Return our scores and the baseline's on the held-out examples of all folds, and the last fold's model."""
    our_values: dict[str, list[np.ndarray[Any, Any]]] = {kind: [] for kind in KINDS}
    baseline_values: dict[str, list[np.ndarray[Any, Any]]] = {kind: [] for kind in KINDS}
    truth: dict[str, list[int]] = {kind: [] for kind in KINDS}
    model: Model | None = None

    for training, held_out in folds:
        model = train(training, words, measure=False)
        columns = [labels.index(label) for label in model.labels]  # where the model's labels stand among all labels
        baseline = TfidfBaseline(training, labels) if with_peer else None
        for kind in KINDS:
            cases, titles, details = _select_cases(held_out, kind)
            values = np.full((len(cases), len(labels)), -np.inf)  # a label that the model never saw ranks last
            values[:, columns] = model.values(titles, details)
            our_values[kind].append(values)
            truth[kind] += [labels.index(example.label) for example in cases]
            if baseline:
                baseline_values[kind].append(baseline.compute_decision_values(titles, details, len(labels)))

    assert model is not None  # noqa: S101
    true_labels = {kind: np.array(truth[kind], np.int64) for kind in KINDS}
    our_scores = Scores({kind: np.concatenate(our_values[kind]) for kind in KINDS}, true_labels)
    baseline_scores = None
    if with_peer:
        baseline_scores = Scores({kind: np.concatenate(baseline_values[kind]) for kind in KINDS}, true_labels)
    return our_scores, baseline_scores, model


def _bench_classifier_speed(
    folds: list[tuple[list[Example], list[Example]]],
    labels: list[str],
    words: dict[str, list[str]],
    model: Model,
    options: Options,
    *,
    with_peer: bool,
) -> Iterator[Figure]:
    """Yield the training time, the figures for automatic filing, the model's size and the time of one suggestion.

    `model` was trained on the last fold with `measure=False`. The timed training is the full one, which trains three
    more times to measure how far a suggestion must lead to be trusted (see `_list_filing_figures`). Only the full
    training fills `Model.qualities`; the classifiers are the same, so either model serves for timing suggestions.
    """
    training, held_out = folds[-1]
    trained_models: list[Model] = []
    contestants: dict[str, Any] = {"ours": lambda: trained_models.append(train(training, words, measure=True))}
    if with_peer:
        contestants["peer"] = lambda: TfidfBaseline(training, labels)

    rounds = 1 if options.quick else 3
    timings = time_callables_in_alternation(rounds, **contestants)
    peer_s = timings["peer"].cpu_s if with_peer else None
    note = "margins measured on three folds included"
    our_timing = timings["ours"]
    yield Figure(
        "train.cpu_s",
        our_timing.cpu_s,
        "s",
        rounds=our_timing.rounds,
        peer=PEER,
        peer_value=peer_s,
        target=60,
        note=note,
    )

    measured_model = trained_models[-1]
    yield from _list_filing_figures(measured_model, held_out)
    yield Figure("model.mb", len(measured_model.to_bytes()) / 1e6, "MB")
    yield from _bench_suggestion_speed(model, held_out[:300])


def _list_filing_figures(model: Model, held_out: Sequence[Example]) -> Iterator[Figure]:
    """Yield the share of messages that could be filed under a category unaided, and the share of those filed rightly.

    A message's `ranking.margin` is the lead of its best category's score over the second best. Training sets
    `quality.margin`, the "published margin", to the lead from which at least 98 % of suggestions are right. A message
    counts as filed if its lead reaches that threshold.
    """
    # The model has one threshold for each combination of parts that a message can have: "title", "detail" or "both".
    for parts, quality in model.qualities.items():
        has_title = parts in {"title", "both"}
        has_detail = parts in {"detail", "both"}
        cases = [
            example for example in held_out if bool(example.title) == has_title and bool(example.detail) == has_detail
        ]

        filed_count = 0
        right_count = 0
        for example in cases:
            ranking = categorise(model, example.detail, title=example.title, reasons=0)
            if ranking.margin >= quality.margin:
                filed_count += 1
                if ranking.suggestions[0].label == example.label:
                    right_count += 1

        if filed_count:
            note = f"above the published margin {quality.margin:.3f}"
            yield Figure(f"{parts}.filed", filed_count / len(cases), note=note)
            yield Figure(f"{parts}.filed_right", right_count / filed_count, target=0.98, at_most=False)


def _bench_suggestion_speed(model: Model, examples: Sequence[Example]) -> Iterator[Figure]:
    times_ms = []
    for example in examples:
        start = time.thread_time()
        categorise(model, example.detail, title=example.title)
        times_ms.append((time.thread_time() - start) * 1000)

    median_ms = statistics.median(times_ms)
    yield Figure("suggest.ms", median_ms, "ms", rounds=len(times_ms), target=10, note="CPU, with reasons, median")
    yield Figure("suggest.p95_ms", float(np.percentile(times_ms, 95)), "ms", rounds=len(times_ms))


def _bench_topic_detection(options: Options) -> Iterator[Figure]:
    if "topics" in options.files or options.data:
        path = options.files.get("topics") or get_benchmark_messages_folder(options) / "messages_hot_topics.xlsx"
        messages = read_topic_test_messages_xlsx(path)
        patterns: tuple[tuple[str, ...], ...] = PATTERNS
    else:
        messages = generate_topic_messages()
        patterns = SYNTHETIC_PATTERNS

    yield from _bench_topic_accuracy(messages, patterns)

    count = 10_000 if options.quick else 100_000
    shuffled_messages = generate_shuffled_messages(messages, count)
    start = time.process_time()
    topics(shuffled_messages)
    name = "batch_10k.cpu_s" if options.quick else "batch_100k.cpu_s"
    yield Figure(name, time.process_time() - start, "s", target=60, note="sentences of the messages shuffled")

    yield from _bench_similarity_index(shuffled_messages, count)


def _bench_topic_accuracy(messages: Sequence[Message], patterns: Sequence[Sequence[str]]) -> Iterator[Figure]:
    """Compare the topics found with the known ones, whose messages are those that match every part of a pattern."""
    start = time.process_time()
    found_topics = topics(messages)
    cpu_s = time.process_time() - start
    ranks = []
    for number, (pattern, target) in enumerate(zip(patterns, JACCARD, strict=True), 1):
        expected_members = {
            position
            for position, message in enumerate(messages)
            if all(re.search(part, message.title + message.text) for part in pattern)
        }
        best_topic = max(found_topics, key=lambda topic: _compute_jaccard(topic, expected_members), default=None)
        if not expected_members or best_topic is None:
            yield Figure(f"topics.jaccard.{number}", None, note="the pattern finds no message here")
            continue

        rank = found_topics.index(best_topic) + 1
        ranks.append(rank)
        note = (
            f"rank {rank}, {len(expected_members)} by pattern, "
            f"{len(best_topic.members)} found, {best_topic.people} people"
        )
        yield Figure(
            f"topics.jaccard.{number}",
            _compute_jaccard(best_topic, expected_members),
            target=target,
            at_most=False,
            note=note,
        )

    yield Figure("topics.in_top5", sum(rank <= 5 for rank in ranks), target=3, at_most=False)
    yield Figure("topics.cpu_s", cpu_s, "s", note=f"{len(messages)} messages")


def _bench_similarity_index(shuffled_messages: Sequence[Message], count: int) -> Iterator[Figure]:
    index = Index()
    add_times = []
    search_times = []
    for position, message in enumerate(shuffled_messages):
        start = time.thread_time()
        index.add(str(position), message.text, title=message.title)
        add_times.append((time.thread_time() - start) * 1000)

    step = max(count // 300, 1)  # for about 300 searches
    for message in shuffled_messages[::step]:
        start = time.thread_time()
        index.similar(message.text, title=message.title)
        search_times.append((time.thread_time() - start) * 1000)

    add_p99_ms = float(np.percentile(add_times, 99))
    yield Figure("index.add_p99_ms", add_p99_ms, "ms", rounds=len(add_times), target=5, note=f"up to {count}")
    search_p95_ms = float(np.percentile(search_times, 95))
    yield Figure("similar.p95_ms", search_p95_ms, "ms", rounds=len(search_times), note=f"among {count}")


def _compute_jaccard(topic: Topic, expected_members: set[int]) -> float:
    members = set(topic.members)
    return len(members & expected_members) / len(members | expected_members)


def _assign_cross_validation_folds(examples: Sequence[Example]) -> list[int]:
    """Assign cross-validation folds, putting details without a title in the fold of the most similar title."""
    fold_numbers = []
    for example in examples:
        text = normalize_without_spaces(example.title) or normalize_without_spaces(example.detail)
        fold_numbers.append(zlib.crc32(text.encode()) % FOLDS)

    index = Index()
    for position, example in enumerate(examples):
        if example.title:
            index.add(str(position), example.title)

    for position, example in enumerate(examples):
        if example.title:
            continue
        similar_titles = index.similar(example.detail, most=1)
        if similar_titles:
            title_position = int(similar_titles[0].key)
            fold_numbers[position] = fold_numbers[title_position]

    return fold_numbers
