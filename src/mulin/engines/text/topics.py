"""Trending topics: issues that many people report about the same place, found without a list of topics.

Each message is linked to its nearest ones by cosine, the graph is split into dense groups (constant Potts model), and
groups with similar centres are merged; identical messages count once in these steps. A topic's heat counts people,
not messages: a person who writes twenty times counts once.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta

import numpy as np
import numpy.typing as npt
import scipy

from mulin.engines.text.graph_clustering import cluster_graph_nodes
from mulin.engines.text.neighbours import build_neighbour_graph
from mulin.engines.text.ngrams import normalize_without_spaces, weight_and_normalize_rows
from mulin.engines.text.places import Gazetteer, places
from mulin.engines.text.tfidf import build_message_vectors
from mulin.engines.text.topic_labels import find_shared_phrases, guess_place_name

NEIGHBOURS = 15
LEAST_COSINE = 0.1
GAMMA = 0.02
SAME_CENTRE = 0.4
MAX_TOPIC_SIZE = 2000
_READ = 20  # messages of a topic that are read for its words
_OPENING = 60  # characters of each


@dataclass(frozen=True)
class Message:
    """One message for topic detection: its text, any stable identifier of its sender, and its time."""

    text: str
    reporter: str
    time: datetime
    title: str = ""


@dataclass(frozen=True)
class Topic:
    """A group of messages about the same issue.

    Attributes
    ----------
    members
        Indices of the messages, in the order given.
    example
        The member nearest to the centre.
    place
        The place most of them name, empty if none. Without a gazetteer it is guessed by the endings of names.
    words
        The words that hold them together, the weightiest first.
    people
        How many different people.
    first, last
        The times of the first and the last message.
    heat
        Sum over the people of 2 ** -(age of the person's last message / half-life).

    """

    members: tuple[int, ...]
    example: int
    place: str
    words: tuple[str, ...]
    people: int
    first: datetime
    last: datetime
    heat: float


def topics(
    messages: Sequence[Message],
    *,
    now: datetime | None = None,
    gazetteer: Gazetteer | None = None,
    half_life: timedelta = timedelta(days=180),
    fewest: int = 2,
    most: int = 50,
) -> list[Topic]:
    """Group messages into topics and rank them by how many people wrote, and how recently.

    Parameters
    ----------
    messages
        In any order; times either all with or all without a zone.
    now
        The time from which ages count; the time of the last message if not given.
    gazetteer
        The street's places.
    half_life
        The age at which a person counts half.
    fewest
        Topics with fewer people are left out.
    most
        How many topics to give.

    Returns
    -------
    list of Topic
        The hottest first. A message is in at most one.

    Examples
    --------
    >>> day = datetime(2030, 5, 1)
    >>> said = [Message("桂花里小区路灯坏了", "甲", day), Message("桂花里小区的路灯都坏了", "乙", day)]
    >>> topic, = topics([*said, Message("退休金怎么领", "丙", day)])
    >>> topic.members, topic.people, topic.heat
    ((0, 1), 2, 2.0)

    """
    if not messages:
        return []

    distinct_indices: dict[tuple[str, str], int] = {}
    # Identical messages are clustered as one, and only afterwards mapped back to their senders.
    distinct_index_of_message = np.array(
        [distinct_indices.setdefault((message.title, message.text), len(distinct_indices)) for message in messages],
        np.int64,
    )
    distinct_vectors = build_message_vectors(
        [title for title, _ in distinct_indices], [text for _, text in distinct_indices]
    )

    clusters = _cluster_messages(distinct_vectors)[distinct_index_of_message]
    vectors = distinct_vectors[distinct_index_of_message]

    now = now or max(message.time for message in messages)
    order = np.argsort(clusters, kind="stable")
    candidates: list[tuple[float, list[int], int]] = []

    cluster_starts = np.flatnonzero(np.diff(clusters[order])) + 1
    for cluster_members in np.split(order, cluster_starts):
        members = cluster_members.tolist()
        heat, people = _compute_topic_trending_score([messages[index] for index in members], now, half_life)
        if people >= fewest:
            candidates.append((heat, members, people))

    candidates.sort(key=lambda candidate: (-candidate[0], candidate[1]))  # by heat, then by members
    return [
        _summarise_message_cluster(messages, vectors, members, heat=heat, people=people, gazetteer=gazetteer)
        for heat, members, people in candidates[:most]
    ]


def _compute_topic_trending_score(
    messages: Sequence[Message], now: datetime, half_life: timedelta
) -> tuple[float, int]:
    """Return how many people wrote on a topic, both time-decayed and plain; future times count as now."""
    last_time_by_reporter: dict[str, datetime] = {}
    for message in messages:
        last_time_by_reporter[message.reporter] = max(
            message.time, last_time_by_reporter.get(message.reporter, message.time)
        )

    ages = (max((now - time) / half_life, 0.0) for time in last_time_by_reporter.values())
    return round(sum(2.0**-age for age in ages), 6), len(last_time_by_reporter)


def _cluster_messages(vectors: scipy.sparse.csr_matrix) -> npt.NDArray[np.int64]:
    """Return the cluster number of each message vector."""
    graph = build_neighbour_graph(vectors, NEIGHBOURS, LEAST_COSINE)
    clusters = cluster_graph_nodes(graph, GAMMA, MAX_TOPIC_SIZE)
    return _merge_similar_clusters(vectors, clusters)


def _merge_similar_clusters(vectors: scipy.sparse.csr_matrix, clusters: npt.NDArray[np.int64]) -> npt.NDArray[np.int64]:
    """Merge clusters of three or more messages whose centroids are similar, most similar first, up to the cap."""
    sizes = np.bincount(clusters)
    large_clusters = np.flatnonzero(sizes >= 3)
    if len(large_clusters) < 2:
        return clusters

    in_large_cluster = np.isin(clusters, large_clusters)
    rows = np.searchsorted(large_clusters, clusters[in_large_cluster])
    membership = scipy.sparse.csr_matrix(
        (np.ones(len(rows), np.float32), (rows, np.arange(len(rows)))), (len(large_clusters), len(rows))
    )
    sums = (membership @ vectors[in_large_cluster]).tocsr()
    centroids = weight_and_normalize_rows(sums, np.ones(sums.shape[1], np.float32))
    similar_pairs = build_neighbour_graph(centroids, NEIGHBOURS, SAME_CENTRE).tocoo()

    merged_into = np.arange(len(sizes))
    for edge in np.lexsort((similar_pairs.col, similar_pairs.row, -similar_pairs.data)).tolist():
        first = merged_into[large_clusters[similar_pairs.row[edge]]]
        second = merged_into[large_clusters[similar_pairs.col[edge]]]
        if first != second and sizes[first] + sizes[second] <= MAX_TOPIC_SIZE:
            merged_into[merged_into == max(first, second)] = min(first, second)
            sizes[min(first, second)] += sizes[max(first, second)]

    return merged_into[clusters]


def _summarise_message_cluster(
    messages: Sequence[Message],
    vectors: scipy.sparse.csr_matrix,
    members: list[int],
    *,
    heat: float,
    people: int,
    gazetteer: Gazetteer | None,
) -> Topic:
    rows = vectors[members]
    columns, column_of_entry = np.unique(rows.indices.astype(np.int64), return_inverse=True)
    centre = np.bincount(column_of_entry, rows.data, len(columns)).astype(np.float64)

    row_of_entry = np.repeat(np.arange(len(members)), np.diff(rows.indptr))
    similarities = np.bincount(row_of_entry, rows.data * centre[column_of_entry], len(members))
    nearest_members = [members[index] for index in np.argsort(-similarities.round(9), kind="stable").tolist()]

    place, keywords = _find_topic_place_and_keywords(
        [messages[index] for index in nearest_members[:_READ]], columns, centre, gazetteer
    )
    times = [messages[index].time for index in members]
    return Topic(tuple(members), nearest_members[0], place, keywords, people, min(times), max(times), heat)


def _find_topic_place_and_keywords(
    messages: Sequence[Message],
    columns: npt.NDArray[np.int64],
    centre: npt.NDArray[np.float64],
    gazetteer: Gazetteer | None,
) -> tuple[str, tuple[str, ...]]:
    """Return the place and the keywords of the messages nearest to a topic's centroid."""
    texts = [normalize_without_spaces(message.title or message.text)[:_OPENING] for message in messages]
    phrases = find_shared_phrases(texts, columns, centre, 8)

    place = ""
    if gazetteer:
        place_counts: Counter[str] = Counter()
        for message in messages:
            spans = places(f"{message.title}\n{message.text}", gazetteer)
            place_counts.update({place for span in spans for place in span.places})
        top_place, top_count = min(place_counts.items(), key=lambda pair: (-pair[1], pair[0]), default=("", 0))
        # At least a third of the messages must name the place.
        place = top_place if 3 * top_count >= len(messages) else ""
    else:
        place = next((name for name in map(guess_place_name, phrases) if name), "")

    return place, tuple(phrase for phrase in phrases if phrase != place)[:5]
