"""Training the title and detail classifiers, and measuring them on held-out examples."""

from __future__ import annotations

import math
import zlib
from collections.abc import Iterable
from dataclasses import dataclass, replace

import numpy as np
import numpy.typing as npt

from mulin.engines.text.linear import ClassifierSettings, NgramClassifier
from mulin.engines.text.quality import Quality, measure_categoriser_quality

TITLE = ClassifierSettings(sizes=(1, 2), cost=1.0, reach=1.0, say=0.6)
DETAIL = ClassifierSettings(sizes=(1, 2, 3), cost=0.5, reach=1.4)
MIN_EXAMPLES_TO_MEASURE = 50  # fewer examples of a kind give no quality figure
MIN_EXAMPLES_FOR_MARGIN = 200  # fewer examples give no margin
_PIECE_LENGTH = 60  # characters: the opening and the end of a message's details are much like a title
_PIECE_SHARE = np.float32(0.3)
_MIN_WORD_SHARE = 0.3  # of an example: a keyword's weight among very many examples
_MAX_WORD_SHARE = 3.0  # and while there are few
_EXAMPLES_AT_FULL_WORD_SHARE = 1000  # among so many examples, a keyword counts as one of them
_FOLDS = 3


@dataclass(frozen=True)
class TrainingSet:
    """The training data: normalised texts with their categories, and each category's keywords."""

    titles: list[str]
    details: list[str]
    classes: npt.NDArray[np.int64]
    words: list[tuple[int, str]]
    count: int

    def train_classifiers(self, use: npt.NDArray[np.bool_]) -> tuple[NgramClassifier, NgramClassifier]:
        """Train the title and detail classifiers, each on both kinds of text, since these share their vocabulary."""
        texts: list[str] = []
        classes: list[int] = []
        shares: list[np.float32] = []

        def add_training_texts(labelled_texts: Iterable[tuple[int, str]], share: np.float32) -> None:
            for category, text in labelled_texts:
                if text:
                    texts.append(text)
                    classes.append(category)
                    shares.append(share)

        example_indices = np.flatnonzero(use).tolist()
        titles = [(int(self.classes[i]), self.titles[i]) for i in example_indices]
        details = [(int(self.classes[i]), self.details[i]) for i in example_indices]
        word_share = _EXAMPLES_AT_FULL_WORD_SHARE / max(len(example_indices), 1)

        add_training_texts(titles, np.float32(1))
        add_training_texts(details, np.float32(1))
        add_training_texts(self.words, np.float32(np.clip(word_share, _MIN_WORD_SHARE, _MAX_WORD_SHARE)))
        detail_classifier = NgramClassifier.train(
            texts, np.array(classes, np.int64), self.count, np.array(shares, np.float32), DETAIL
        )

        add_training_texts(((category, text[:_PIECE_LENGTH]) for category, text in details), _PIECE_SHARE)
        add_training_texts(((category, text[-_PIECE_LENGTH:]) for category, text in details), _PIECE_SHARE)
        title_classifier = NgramClassifier.train(
            texts, np.array(classes, np.int64), self.count, np.array(shares, np.float32), TITLE
        )
        return title_classifier, detail_classifier

    def cross_validate(self) -> dict[str, Quality]:
        """Cross-validate, scoring each example with a model that saw neither it nor a duplicate of it."""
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
                quality = replace(quality, margin=math.inf, filed=0.0, filed_right=0.0)
            qualities[kind] = quality

        return qualities
