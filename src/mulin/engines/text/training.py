"""Training the title and detail classifiers, and measuring them on held-out examples."""

from __future__ import annotations

import math
import zlib
from collections.abc import Iterable
from dataclasses import dataclass, replace
from typing import NamedTuple

import numpy as np
import numpy.typing as npt

from mulin.engines.text.linear import ClassifierSettings, NgramClassifier
from mulin.engines.text.quality import Quality, measure_categoriser_quality

# `sizes` are the lengths of the n-grams, `cost` is the SVM's penalty for an error, and `reach` is the length to which a
# text's vector is scaled. `say` multiplies the classifier's scores, so a title counts less when the two are added.
TITLE = ClassifierSettings(sizes=(1, 2), cost=1.0, reach=1.0, say=0.6)
DETAIL = ClassifierSettings(sizes=(1, 2, 3), cost=0.5, reach=1.4)
MIN_EXAMPLES_TO_MEASURE = 50  # fewer examples of a kind give no quality figure
MIN_EXAMPLES_FOR_MARGIN = 200  # fewer examples give no margin
_PIECE_LENGTH = 60  # characters: the opening and the end of a message's details are much like a title
_PIECE_SHARE = np.float32(0.3)
_MIN_WORD_SHARE = 0.3
_MAX_WORD_SHARE = 3.0
_EXAMPLES_AT_FULL_WORD_SHARE = 1000
_FOLDS = 3


class _TrainingText(NamedTuple):
    text: str
    category: int
    share: np.float32  # its weight in training; 1 is a full example


def _list_training_texts(labelled_texts: Iterable[tuple[int, str]], share: np.float32) -> list[_TrainingText]:
    return [_TrainingText(text, category, share) for category, text in labelled_texts if text]


def _compute_keyword_share(example_count: int) -> np.float32:
    """Return how many examples a keyword is worth in training; the more examples there are, the less it is worth.

    For example, it is worth 2 among 500 examples and 1 among 1,000, but never more than 3 or less than 0.3.
    """
    unlimited_share = _EXAMPLES_AT_FULL_WORD_SHARE / max(example_count, 1)
    return np.float32(min(max(unlimited_share, _MIN_WORD_SHARE), _MAX_WORD_SHARE))


def _train_classifier(
    training_texts: list[_TrainingText], category_count: int, settings: ClassifierSettings
) -> NgramClassifier:
    texts = [item.text for item in training_texts]
    classes = np.array([item.category for item in training_texts], np.int64)
    shares = np.array([item.share for item in training_texts], np.float32)
    return NgramClassifier.train(texts, classes, category_count, shares, settings)


@dataclass(frozen=True)
class TrainingSet:
    """The training data: normalised texts with their categories, and each category's keywords."""

    titles: list[str]
    details: list[str]
    classes: npt.NDArray[np.int64]
    words: list[tuple[int, str]]  # (category, keyword)
    count: int  # of categories

    def train_classifiers(self, use: npt.NDArray[np.bool_]) -> tuple[NgramClassifier, NgramClassifier]:
        """Train the title and detail classifiers, each on both kinds of text, since these share their vocabulary.

        `use` marks the examples to train on.
        """
        example_indices = np.flatnonzero(use).tolist()
        titles = [(int(self.classes[i]), self.titles[i]) for i in example_indices]
        details = [(int(self.classes[i]), self.details[i]) for i in example_indices]
        whole_texts = [
            *_list_training_texts(titles, share=np.float32(1)),
            *_list_training_texts(details, share=np.float32(1)),
            *_list_training_texts(self.words, share=_compute_keyword_share(len(example_indices))),
        ]
        detail_classifier = _train_classifier(whole_texts, self.count, DETAIL)

        # The title classifier also learns from the opening and the end of the details.
        openings = [(category, text[:_PIECE_LENGTH]) for category, text in details]
        endings = [(category, text[-_PIECE_LENGTH:]) for category, text in details]
        pieces = _list_training_texts(openings + endings, share=_PIECE_SHARE)
        title_classifier = _train_classifier(whole_texts + pieces, self.count, TITLE)
        return title_classifier, detail_classifier

    def cross_validate(self) -> dict[str, Quality]:
        """Cross-validate, scoring each example with a model that saw neither it nor a duplicate of it.

        A message may be filed under its best category without a worker only if that category's score leads the second
        by `Quality.margin`. `filed` is the share of examples with such a lead, and `filed_right` the share of those
        whose category was right.
        """
        # The fold comes from a hash of the text, so that duplicates always fall into the same fold.
        texts = [title or detail for title, detail in zip(self.titles, self.details, strict=True)]
        folds = np.array([zlib.crc32(text.encode()) % _FOLDS for text in texts])

        title_scores = np.zeros((len(self.classes), self.count), np.float32)
        detail_scores = np.zeros_like(title_scores)
        has_title = np.array([bool(text) for text in self.titles], bool)
        has_detail = np.array([bool(text) for text in self.details], bool)

        for held_out_fold in range(_FOLDS):
            title_classifier, detail_classifier = self.train_classifiers(folds != held_out_fold)
            rows = np.flatnonzero(folds == held_out_fold)
            title_scores[rows] = title_classifier.values([self.titles[i] for i in rows.tolist()])
            detail_scores[rows] = detail_classifier.values([self.details[i] for i in rows.tolist()])

        qualities = {}
        for kind, scores, has_text in (
            ("title", title_scores, has_title),
            ("detail", detail_scores, has_detail),
            ("both", title_scores + detail_scores, has_title & has_detail),
        ):
            example_count = has_text.sum()
            if example_count < MIN_EXAMPLES_TO_MEASURE:
                continue

            quality = measure_categoriser_quality(scores[has_text], self.classes[has_text])
            if example_count < MIN_EXAMPLES_FOR_MARGIN:
                # Too few examples to trust a margin. No lead reaches infinity, so nothing is filed automatically.
                quality = replace(quality, margin=math.inf, filed=0.0, filed_right=0.0)
            qualities[kind] = quality

        return qualities
