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
from typing import Any, NamedTuple

import numpy as np
import numpy.typing as npt
import scipy

from mulin.engines.text.graph_clustering import cluster_graph_nodes
from mulin.engines.text.neighbours import build_neighbour_graph
from mulin.engines.text.ngrams import normalize_without_spaces, weight_and_normalize_rows
from mulin.engines.text.places import Gazetteer, places
from mulin.engines.text.tfidf import build_message_vectors
from mulin.engines.text.topic_labels import find_shared_phrases, guess_place_name

NEIGHBOURS = 15  # a message is linked to so many of its nearest ones
LEAST_COSINE = 0.1  # but only to those that are at least this similar
# The density that a group needs in order to hold together: the weight of its links, averaged over all pairs of its
# messages. A higher value gives smaller and tighter topics.
GAMMA = 0.02
SAME_CENTRE = 0.4  # two groups are merged if the cosine of their centres reaches this
MAX_TOPIC_SIZE = 2000
_MESSAGES_READ = 20  # messages of a topic that are read for its words
_CHARACTERS_READ = 60  # characters of each
_MIN_SIZE_TO_MERGE = 3
_PHRASES_SOUGHT = 8
_MAX_KEYWORDS = 5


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


class _Cluster(NamedTuple):
    members: list[int]  # indices of the messages
    heat: float
    people: int


def _group_indices_by_cluster(clusters: npt.NDArray[np.int64]) -> list[list[int]]:
    """Return the indices of each cluster's messages, given each message's cluster number."""
    by_cluster = np.argsort(clusters, kind="stable")
    # With the messages sorted by cluster, a cluster starts wherever the number changes.
    cluster_starts = np.flatnonzero(np.diff(clusters[by_cluster])) + 1
    return [members.tolist() for members in np.split(by_cluster, cluster_starts)]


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

    # Identical messages are clustered as one, and only afterwards mapped back to their senders.
    contents = [(message.title, message.text) for message in messages]
    distinct_contents = list(dict.fromkeys(contents))
    distinct_vectors = build_message_vectors(
        [title for title, _text in distinct_contents], [text for _title, text in distinct_contents]
    )

    # For the messages A, B, A this is [0, 1, 0]. Indexing by it gives each message the result of its content.
    index_by_content = {content: index for index, content in enumerate(distinct_contents)}
    content_indices = np.array([index_by_content[content] for content in contents], np.int64)
    clusters = _cluster_messages(distinct_vectors)[content_indices]
    vectors = distinct_vectors[content_indices]

    now = now or max(message.time for message in messages)
    candidates = []
    for members in _group_indices_by_cluster(clusters):
        heat, people = _compute_topic_trending_score([messages[index] for index in members], now, half_life)
        if people >= fewest:
            candidates.append(_Cluster(members, heat, people))

    candidates.sort(key=lambda cluster: (-cluster.heat, cluster.members))
    return [
        _summarise_message_cluster(
            messages, vectors, cluster.members, heat=cluster.heat, people=cluster.people, gazetteer=gazetteer
        )
        for cluster in candidates[:most]
    ]


def _compute_topic_trending_score(
    messages: Sequence[Message], now: datetime, half_life: timedelta
) -> tuple[float, int]:
    """Return how many people wrote on a topic, both time-decayed and plain; future times count as now."""
    last_time_by_reporter: dict[str, datetime] = {}
    for message in messages:
        earlier_time = last_time_by_reporter.get(message.reporter)
        if earlier_time is None or message.time > earlier_time:
            last_time_by_reporter[message.reporter] = message.time

    ages_in_half_lives = (max((now - time) / half_life, 0.0) for time in last_time_by_reporter.values())
    heat = round(sum(2.0**-age for age in ages_in_half_lives), 6)
    return heat, len(last_time_by_reporter)


def _cluster_messages(vectors: scipy.sparse.csr_matrix) -> npt.NDArray[np.int64]:
    """Return the cluster number of each message vector."""
    graph = build_neighbour_graph(vectors, NEIGHBOURS, LEAST_COSINE)
    clusters = cluster_graph_nodes(graph, GAMMA, MAX_TOPIC_SIZE)
    return _merge_similar_clusters(vectors, clusters)


def _compute_centroids(
    vectors: scipy.sparse.csr_matrix, clusters: npt.NDArray[np.int64], wanted_clusters: npt.NDArray[np.int64]
) -> scipy.sparse.csr_matrix:
    """Return a row of unit length for each of the wanted clusters, which are in ascending order."""
    is_member = np.isin(clusters, wanted_clusters)  # by message
    row_of_member = np.searchsorted(wanted_clusters, clusters[is_member])
    member_count = len(row_of_member)

    # `membership` has a row for each cluster, with a 1 for each of its messages, so the product sums them. For example,
    # members of the clusters 4, 7, 4 have the `row_of_member` [0, 1, 0], which gives [[1, 0, 1], [0, 1, 0]].
    ones = np.ones(member_count, np.float32)
    membership = scipy.sparse.csr_matrix(
        (ones, (row_of_member, np.arange(member_count))), shape=(len(wanted_clusters), member_count)
    )
    sums = (membership @ vectors[is_member]).tocsr()
    equal_weights = np.ones(sums.shape[1], np.float32)
    return weight_and_normalize_rows(sums, equal_weights)


def _merge_similar_clusters(vectors: scipy.sparse.csr_matrix, clusters: npt.NDArray[np.int64]) -> npt.NDArray[np.int64]:
    """Merge clusters of three or more messages whose centroids are similar, most similar first, up to the cap."""
    sizes = np.bincount(clusters)
    large_clusters = np.flatnonzero(sizes >= _MIN_SIZE_TO_MERGE)
    if len(large_clusters) < 2:
        return clusters

    centroids = _compute_centroids(vectors, clusters, large_clusters)
    # An edge's `row` and `col` are positions in `large_clusters`, and its `data` is their cosine.
    similar_pairs = build_neighbour_graph(centroids, NEIGHBOURS, SAME_CENTRE).tocoo()

    # lexsort sorts by its last key first: the most similar pair leads, and row and column break ties.
    order = np.lexsort((similar_pairs.col, similar_pairs.row, -similar_pairs.data))
    cluster_pairs = zip(large_clusters[similar_pairs.row[order]], large_clusters[similar_pairs.col[order]], strict=True)

    # `merged_into[n]` is the cluster that now holds the messages of cluster n: [0, 1, 0] after 2 is merged into 0.
    merged_into = np.arange(len(sizes))
    for one, other in cluster_pairs:
        first = merged_into[one]
        second = merged_into[other]
        if first != second and sizes[first] + sizes[second] <= MAX_TOPIC_SIZE:
            kept_cluster = min(first, second)
            absorbed = max(first, second)
            merged_into[merged_into == absorbed] = kept_cluster
            sizes[kept_cluster] += sizes[absorbed]

    return merged_into[clusters]


def _sum_sparse_rows(rows: scipy.sparse.csr_matrix) -> tuple[npt.NDArray[np.int64], npt.NDArray[np.float64]]:
    """Return the columns that occur in some rows, in ascending order, and the sum of each.

    `rows.sum(axis=0)` would give a value for every one of the millions of hashed columns, nearly all of them 0.
    """
    # `rows.data` holds the stored values, and `rows.indices` the column of each.
    columns, position_in_columns = np.unique(rows.indices.astype(np.int64), return_inverse=True)
    sums = np.bincount(position_in_columns, weights=rows.data, minlength=len(columns)).astype(np.float64)
    return columns, sums


def _compute_similarities_to_centre(
    rows: scipy.sparse.csr_matrix, columns: npt.NDArray[np.int64], centre: npt.NDArray[np.float64]
) -> npt.NDArray[Any]:
    """Return each row's dot product with the centre, which has a value for each of `columns`."""
    # Narrow the matrix to `columns`, so that it lines up with `centre`. For example, if `columns` is [7, 900], a value
    # in column 900 moves to column 1. The values (`data`) and their division into rows (`indptr`) stay as they are.
    new_column_numbers = np.searchsorted(columns, rows.indices)
    narrow_rows = scipy.sparse.csr_matrix(
        (rows.data, new_column_numbers, rows.indptr), shape=(rows.shape[0], len(columns))
    )
    return np.asarray(narrow_rows @ centre)


def _summarise_message_cluster(
    messages: Sequence[Message],
    vectors: scipy.sparse.csr_matrix,
    members: list[int],
    *,
    heat: float,
    people: int,
    gazetteer: Gazetteer | None,
) -> Topic:
    """Describe a cluster as a topic, from the messages nearest to its centre, which is the sum of their vectors."""
    rows = vectors[members]
    columns, centre = _sum_sparse_rows(rows)
    similarities = _compute_similarities_to_centre(rows, columns, centre)

    # Rounding makes ties of values that differ only by floating-point error, and ties keep the members' order.
    nearest_members = [members[index] for index in np.argsort(-similarities.round(9), kind="stable").tolist()]

    nearest_messages = [messages[index] for index in nearest_members[:_MESSAGES_READ]]
    place, keywords = _find_topic_place_and_keywords(nearest_messages, columns, centre, gazetteer)
    times = [messages[index].time for index in members]
    return Topic(
        members=tuple(members),
        example=nearest_members[0],
        place=place,
        words=keywords,
        people=people,
        first=min(times),
        last=max(times),
        heat=heat,
    )


def _find_topic_place_and_keywords(
    messages: Sequence[Message],
    columns: npt.NDArray[np.int64],
    centre: npt.NDArray[np.float64],
    gazetteer: Gazetteer | None,
) -> tuple[str, tuple[str, ...]]:
    """Return the place and the keywords of the messages nearest to a topic's centroid."""
    texts = [normalize_without_spaces(message.title or message.text)[:_CHARACTERS_READ] for message in messages]
    phrases = find_shared_phrases(texts, columns, centre, _PHRASES_SOUGHT)

    if gazetteer:
        place = _find_most_named_place(messages, gazetteer)
    else:
        guessed_names = (guess_place_name(phrase) for phrase in phrases)
        place = next((name for name in guessed_names if name), "")

    keywords = [phrase for phrase in phrases if phrase != place]
    return place, tuple(keywords[:_MAX_KEYWORDS])


def _find_most_named_place(messages: Sequence[Message], gazetteer: Gazetteer) -> str:
    """Return the place that most messages name, or "" if fewer than a third of them do."""
    place_counts: Counter[str] = Counter()
    for message in messages:
        spans = places(f"{message.title}\n{message.text}", gazetteer)
        place_counts.update({place for span in spans for place in span.places})
    if not place_counts:
        return ""

    top_place = min(place_counts, key=lambda place: (-place_counts[place], place))  # the name breaks ties
    return top_place if 3 * place_counts[top_place] >= len(messages) else ""
