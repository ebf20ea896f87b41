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
_PIECE = 60  # characters: the opening and the end of a message's details are much like a title
_PIECE_SHARE = np.float32(0.3)
_WORD_SHARE = 0.3, 3.0  # of an example: among very many examples, and while there are few
_MANY = 1000  # examples among which a word counts as one of them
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
        add_training_texts(((int(self.classes[i]), self.titles[i]) for i in example_indices), np.float32(1))
        add_training_texts(((int(self.classes[i]), self.details[i]) for i in example_indices), np.float32(1))
        add_training_texts(self.words, np.float32(np.clip(_MANY / max(len(example_indices), 1), *_WORD_SHARE)))
        detail_classifier = NgramClassifier.train(
            texts, np.array(classes, np.int64), self.count, np.array(shares, np.float32), DETAIL
        )

        add_training_texts(((int(self.classes[i]), self.details[i][:_PIECE]) for i in example_indices), _PIECE_SHARE)
        add_training_texts(((int(self.classes[i]), self.details[i][-_PIECE:]) for i in example_indices), _PIECE_SHARE)
        title_classifier = NgramClassifier.train(
            texts, np.array(classes, np.int64), self.count, np.array(shares, np.float32), TITLE
        )
        return title_classifier, detail_classifier

    def cross_validate(self) -> dict[str, Quality]:
        """Cross-validate, scoring each example with a model that saw neither it nor a duplicate of it."""
        # The fold comes from a hash of the text, so that duplicates always fall into the same fold.
        texts = [title or detail for title, detail in zip(self.titles, self.details, strict=True)]
        folds = np.array([zlib.crc32(text.encode()) % _FOLDS for text in texts])

        # One layer of scores each for the title, the detail and both together.
        scores = np.zeros((3, len(self.classes), self.count), np.float32)
        has_title = np.array([bool(text) for text in self.titles], bool)
        has_detail = np.array([bool(text) for text in self.details], bool)

        for held_out_fold in range(_FOLDS):
            title_classifier, detail_classifier = self.train_classifiers(folds != held_out_fold)
            rows = np.flatnonzero(folds == held_out_fold)
            scores[0, rows] = title_classifier.values([self.titles[i] for i in rows.tolist()])
            scores[1, rows] = detail_classifier.values([self.details[i] for i in rows.tolist()])

        scores[2] = scores[0] + scores[1]

        qualities = {}
        for kind, layer, rows in (
            ("title", 0, has_title),
            ("detail", 1, has_detail),
            ("both", 2, has_title & has_detail),
        ):
            if rows.sum() >= MIN_EXAMPLES_TO_MEASURE:
                quality = measure_categoriser_quality(scores[layer, rows], self.classes[rows])
                quality_without_margin = replace(quality, margin=math.inf, filed=0.0, filed_right=0.0)
                qualities[kind] = quality if rows.sum() >= MIN_EXAMPLES_FOR_MARGIN else quality_without_margin

        return qualities
