"""The message categoriser: its trained classifiers, their measured quality, and its serialised form.

A message's title and its detail each have a classifier, a linear support vector machine over character n-grams. Their
decision values are added. The model is trained on the workers' own decisions, and starts from the categories' words.
"""

from __future__ import annotations

import hashlib
import json
import struct
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import asdict, dataclass

import numpy as np

from mulin.engines.text.linear import NgramClassifier
from mulin.engines.text.ngrams import Floats, normalize_without_spaces
from mulin.engines.text.quality import Quality
from mulin.engines.text.training import MIN_EXAMPLES_TO_MEASURE, TrainingSet

MAX_MESSAGE_LENGTH = 20_000  # characters of a message that are read

_MAGIC = b"MULIN-CATEGORIES"
_VERSION = 2
_HEAD = struct.Struct("<16sIIII32s")  # magic, version, lengths of the three parts, SHA-256 of the parts


class ModelError(ValueError):
    """The error for bytes that are not a model, are damaged, or have an unsupported version."""


@dataclass(frozen=True)
class Example:
    """A training example: a message that a worker assigned to a category; either text may be empty."""

    label: str
    title: str = ""
    detail: str = ""


@dataclass(frozen=True)
class Model:
    """A message categoriser made of a title classifier and a detail classifier over the same labels.

    Attributes
    ----------
    labels
        The categories, sorted.
    title, detail
        The two classifiers.
    examples
        How many examples it was trained on.
    qualities
        For ``title``, ``detail`` and ``both``, where there were enough examples of the kind.

    """

    labels: tuple[str, ...]
    title: NgramClassifier
    detail: NgramClassifier
    examples: int
    qualities: Mapping[str, Quality]

    @classmethod
    def from_taxonomy(cls, words: Mapping[str, Iterable[str]]) -> Model:
        """Build a new installation's categoriser from the keywords of its categories alone.

        Examples
        --------
        >>> model = Model.from_taxonomy({"环境保护": ["噪音", "油烟", "污水"], "交通运输": ["公交", "停车", "道路"]})
        >>> model.labels[model.values(["楼下烧烤店油烟太大"], [""]).argmax()]
        '环境保护'

        """
        return train([], words)

    def values(self, titles: Sequence[str], details: Sequence[str]) -> Floats:
        """Return the summed decision values of messages, from normalised titles and details (either may be empty).

        Returns
        -------
        ndarray of float32, shape (n, labels)

        """
        values = np.zeros((len(titles), len(self.labels)), np.float32)
        is_empty = np.array([not title and not detail for title, detail in zip(titles, details, strict=True)], bool)
        for classifier, texts in ((self.title, titles), (self.detail, details)):
            # A classifier scores the messages that have its text; a message with neither text is scored by both.
            has_text = np.array([bool(text) for text in texts], bool)
            rows = np.flatnonzero(has_text | is_empty)
            values[rows] += classifier.values([texts[row] for row in rows.tolist()])
        return values

    def to_bytes(self) -> bytes:
        """Serialise the categoriser deterministically, without any executable code."""
        metadata = {
            "labels": self.labels,
            "examples": self.examples,
            "qualities": {kind: asdict(quality) for kind, quality in sorted(self.qualities.items())},
        }
        parts = (json.dumps(metadata, ensure_ascii=True).encode(), self.title.to_bytes(), self.detail.to_bytes())
        body = b"".join(parts)
        return _HEAD.pack(_MAGIC, _VERSION, *map(len, parts), hashlib.sha256(body).digest()) + body

    @classmethod
    def from_bytes(cls, data: bytes) -> Model:
        """Load a serialised categoriser, checking its version and checksum.

        Raises
        ------
        ModelError
            The bytes are something else, damaged, or of another version.

        """
        if len(data) < _HEAD.size:
            raise ModelError("too short for a model")

        magic, version, metadata_length, title_length, detail_length, digest = _HEAD.unpack_from(data)
        body = data[_HEAD.size :]
        if magic != _MAGIC:
            raise ModelError("not a model")
        if version != _VERSION:
            raise ModelError(f"version {version} of the model, this program reads {_VERSION}")
        if metadata_length + title_length + detail_length != len(body) or hashlib.sha256(body).digest() != digest:
            raise ModelError("the model is damaged")

        title_start = metadata_length
        detail_start = title_start + title_length
        metadata = json.loads(body[:title_start])
        title = NgramClassifier.from_bytes(body[title_start:detail_start])
        detail = NgramClassifier.from_bytes(body[detail_start:])

        qualities = {}
        for kind, fields in metadata["qualities"].items():
            fields["table"] = tuple(tuple(row) for row in fields["table"])
            qualities[kind] = Quality(**fields)
        return cls(tuple(metadata["labels"]), title, detail, metadata["examples"], qualities)


def train(
    examples: Iterable[Example], words: Mapping[str, Iterable[str]] | None = None, *, measure: bool = True
) -> Model:
    """Train a categoriser on examples, and measure how far its suggestions can be trusted.

    A message may be put in a category without a worker's decision only if that category's score exceeds the second
    best by a certain margin. Cross-validation finds that margin, which is stored in the model's `qualities`.

    Parameters
    ----------
    examples
        Messages with their category. The order does not matter beyond rounding; equal input gives equal bytes.
    words
        Words of each category (the taxonomy); a category may have words and no example yet.
    measure
        Whether to find, by training three more times on two thirds, how good the model is. Without it nothing
        is ever filed by itself.

    Raises
    ------
    ValueError
        There is no category at all.

    Examples
    --------
    >>> model = train([Example("路灯", "三号楼路灯不亮"), Example("噪音", "夜里施工太吵")])
    >>> model.labels[model.values(["路灯坏了"], [""]).argmax()]
    '路灯'

    """
    messages = [
        Example(
            label=example.label,
            title=normalize_without_spaces(example.title[:MAX_MESSAGE_LENGTH]),
            detail=normalize_without_spaces(example.detail[:MAX_MESSAGE_LENGTH]),
        )
        for example in examples
    ]
    keywords = [
        (label, normalize_without_spaces(word)) for label, label_words in (words or {}).items() for word in label_words
    ]
    labels = tuple(sorted({message.label for message in messages} | {label for label, _word in keywords}))
    if not labels:
        raise ValueError("no category to learn")

    class_by_label = {label: index for index, label in enumerate(labels)}
    classes = np.array([class_by_label[message.label] for message in messages], np.int64)
    titles = [message.title for message in messages]
    details = [message.detail for message in messages]
    keyword_examples = [(class_by_label[label], word) for label, word in keywords]
    training_set = TrainingSet(titles, details, classes, keyword_examples, len(labels))

    all_rows = np.ones(len(messages), bool)
    title_classifier, detail_classifier = training_set.train_classifiers(all_rows)
    should_measure = measure and len(messages) >= MIN_EXAMPLES_TO_MEASURE
    qualities = training_set.cross_validate() if should_measure else {}
    return Model(labels, title_classifier, detail_classifier, len(messages), qualities)
