"""A linear classifier over the character n-grams of one part of a message: its title or its details.

Weight of n-gram j in a text: (1 + ln count) * idf_j * sqrt(s_j), rows brought to one length; s_j is the standard
deviation over the classes of the log-odds ln p(j | class) / p(j | other classes), so that n-grams that tell the classes
apart weigh more than merely rare ones.

Source: Wang and Manning, "Baselines and bigrams: simple, good sentiment and topic classification", ACL 2012, use the
log-odds of two classes as weights; the spread over many classes keeps one matrix for all of them.
"""

from __future__ import annotations

import io
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

import numpy as np
import numpy.typing as npt
import scipy

from mulin.engines.text import svm
from mulin.engines.text.ngrams import (
    Floats,
    Vocabulary,
    compute_smoothed_idf,
    extract_ngrams,
    weight_and_normalize_rows,
)

_ENOUGH_FOR_RARE = 1000  # from so many texts on, an n-gram that stands in one text only is dropped


@dataclass(frozen=True)
class ClassifierSettings:
    """The n-gram sizes and training parameters of one classifier.

    `cost` is the SVM's penalty for an error and `reach` the length of a text's vector. `say` multiplies
    the decision values, which sets this classifier's weight when those of title and details are added.
    """

    sizes: tuple[int, ...]
    cost: float
    reach: float
    say: float = 1.0


@dataclass(frozen=True)
class TextFeatures:
    """One text's n-gram features, with the classifier's weights for them.

    Attributes
    ----------
    columns : for each size, the column of each n-gram in reading order, -1 if unknown
    held : ndarray of int64, shape (m,), ascending
        The distinct known columns.
    counts, parts : ndarrays, shape (m,)
        How often each occurs, and its entry in the text's vector.
    weights, bias : ndarrays of float32, shapes (m, k) and (k,)
    """

    columns: tuple[npt.NDArray[np.int64], ...]
    held: npt.NDArray[np.int64]
    counts: npt.NDArray[np.int64]
    parts: npt.NDArray[np.float64]
    weights: Floats
    bias: Floats

    def values(self) -> npt.NDArray[np.float64]:
        """Return the text's decision value for each class, shape (k,)."""
        values: npt.NDArray[np.float64] = self.parts @ self.weights + self.bias
        return values

    def compute_character_influence(self, length: int, chosen: Sequence[int]) -> npt.NDArray[np.float64]:
        """Return how much each character of the text supports each chosen class against the others.

        For example, the n-gram 路灯 adds 0.8 more to a class than to the average class, and occurs twice in the text.
        Each occurrence then counts for 0.4, and each of its two characters for 0.2. A character's influence is the sum
        over all n-grams that cover it.

        Returns
        -------
        ndarray of float64, shape (chosen, length of the text)
        """
        influence = np.zeros((len(chosen), length))
        knows_any_ngram = len(self.held) > 0
        if not knows_any_ngram:
            return influence

        support_by_feature = self._compute_support_per_occurrence(chosen)
        for ngrams_of_one_size in self.columns:
            support_by_ngram = self._arrange_in_reading_order(support_by_feature, ngrams_of_one_size)
            _spread_over_characters(support_by_ngram, influence)

        return influence

    def _compute_support_per_occurrence(self, chosen: Sequence[int]) -> npt.NDArray[np.float64]:
        """Return what one occurrence of each distinct n-gram adds to each chosen class, shape (chosen, m)."""
        # How much each distinct n-gram favours a class over the mean of all classes, shape (m, chosen).
        class_advantage = self.weights[:, list(chosen)] - self.weights.mean(axis=1, keepdims=True)
        vector_entry_per_occurrence = self.parts / self.counts  # (m,)
        support: npt.NDArray[np.float64] = (vector_entry_per_occurrence[:, None] * class_advantage).T
        return support

    def _arrange_in_reading_order(
        self, support_by_feature: npt.NDArray[np.float64], columns: npt.NDArray[np.int64]
    ) -> npt.NDArray[np.float64]:
        """Return the support of each n-gram in `columns`, or 0 for an unknown one; shape (chosen, len(columns)).

        For example, with `held` [4, 9], the `columns` [9, -1, 4] get the support of feature 1, then 0, then that of
        feature 0.
        """
        # An unknown n-gram is looked up as the first feature, and its result is then replaced by 0.
        feature_indices = np.searchsorted(self.held, columns.clip(min=self.held[0]))
        is_known = columns >= 0
        return np.where(is_known, support_by_feature[:, feature_indices], 0)


def _spread_over_characters(support_by_ngram: npt.NDArray[np.float64], influence: npt.NDArray[np.float64]) -> None:
    """Add each n-gram's support to `influence`, in equal parts for the characters that it covers.

    For example, the text ABC has the n-grams AB and BC of size 2. The first round adds half of their support to their
    first characters, A and B. The second adds the other half to their second characters, B and C.
    """
    text_length = influence.shape[1]
    ngram_count = support_by_ngram.shape[1]
    ngram_size = text_length - ngram_count + 1
    support_per_character = support_by_ngram / ngram_size
    for offset in range(ngram_size):
        influence[:, offset : offset + ngram_count] += support_per_character


@dataclass(frozen=True)
class NgramClassifier:
    """A trained linear classifier for message titles or for message details.

    Attributes
    ----------
    vocabulary
        The n-grams, d of them.
    scale : ndarray of float32, shape (d,)
        idf_j * sqrt(s_j).
    weights : ndarray of float32, shape (d + 1, k)
        The hyperplanes, the bias last.
    reach
        The length of a text's vector.

    """

    vocabulary: Vocabulary
    scale: Floats
    weights: Floats
    reach: float

    @classmethod
    def train(
        cls,
        texts: Sequence[str],
        classes: npt.NDArray[np.int64],
        count: int,
        shares: Floats,
        settings: ClassifierSettings,
    ) -> NgramClassifier:
        """Train a classifier of `count` classes on normalised texts, each with its class and its share.

        A share is the text's weight in training: 1 is a full example.
        """
        min_texts = 2 if len(texts) >= _ENOUGH_FOR_RARE else 1
        vocabulary = Vocabulary.learn(texts, settings.sizes, min_texts)
        ngram_counts = vocabulary.build_count_matrix(texts)

        # An n-gram weighs more the rarer it is, and the better it tells the classes apart.
        rarity = compute_smoothed_idf(ngram_counts)
        spread_over_classes = _compute_ngram_log_odds_spread(ngram_counts, classes, class_count=count)
        scale = rarity * np.sqrt(spread_over_classes)

        vectors = _build_feature_vectors(ngram_counts, scale, settings.reach)
        error_cost_by_text = shares * np.float32(settings.cost)
        weights = svm.fit_linear_svm(vectors, classes, count, error_cost_by_text)
        weights *= np.float32(settings.say)  # this classifier's weight against that of the message's other part

        # Kept in half precision, so that a stored model answers exactly as the one just trained.
        return cls(vocabulary, _round_to_float16(scale), _round_to_float16(weights), settings.reach)

    def values(self, texts: Sequence[str]) -> Floats:
        """Return the decision values of normalised texts, shape (n, k)."""
        counts = self.vocabulary.build_count_matrix(texts)
        values: Floats = _build_feature_vectors(counts, self.scale, self.reach) @ self.weights
        return values

    def extract_features(self, text: str) -> TextFeatures:
        """Return one normalised text's n-gram features; faster than building a matrix of one row."""
        columns = []
        for size in self.vocabulary.sizes:
            grams, _rows = extract_ngrams([text], [size])
            columns.append(self.vocabulary.get_column_indices(grams))

        all_columns = np.concatenate(columns)
        known_columns, counts = np.unique(all_columns[all_columns >= 0], return_counts=True)

        raw_vector = (1 + np.log(counts)) * self.scale[known_columns].astype(np.float64)
        length = float(np.sqrt((raw_vector * raw_vector).sum())) or 1.0
        vector = (raw_vector * (self.reach / length)).astype(np.float64)
        return TextFeatures(
            columns=tuple(columns),
            held=known_columns,
            counts=counts,
            parts=vector,
            weights=self.weights[known_columns],
            bias=self.weights[-1],
        )

    def to_bytes(self) -> bytes:
        """Serialise the classifier, with 8 bytes per n-gram and 2 per weight."""
        buffer = io.BytesIO()
        np.savez_compressed(
            buffer,
            sizes=np.array(self.vocabulary.sizes, "<i8"),
            grams=self.vocabulary.grams.astype("<i8"),
            scale=self.scale.astype("<f2"),
            weights=self.weights.astype("<f2"),
            reach=np.array(self.reach, "<f8"),
        )
        return buffer.getvalue()

    @classmethod
    def from_bytes(cls, data: bytes) -> NgramClassifier:
        """Load a serialised classifier, refusing any pickled objects in it."""
        with np.load(io.BytesIO(data), allow_pickle=False) as arrays:
            vocabulary = Vocabulary(tuple(arrays["sizes"].tolist()), arrays["grams"].astype(np.int64))
            scale = arrays["scale"].astype(np.float32)
            weights = arrays["weights"].astype(np.float32)
            reach = float(arrays["reach"])

        scale_fits = scale.shape == (vocabulary.width,)
        weights_fit = weights.ndim == 2 and len(weights) == vocabulary.width + 1  # the last row is the bias
        if not (scale_fits and weights_fit):
            raise ValueError("the parts of the model do not fit together")
        return cls(vocabulary, scale, weights, reach)


def _round_to_float16(weights: npt.NDArray[np.floating[Any]]) -> Floats:
    rounded: Floats = weights.astype(np.float16).astype(np.float32)
    return rounded


def _count_texts_by_class_and_ngram(
    counts: scipy.sparse.csr_matrix, classes: npt.NDArray[np.int64], class_count: int
) -> npt.NDArray[np.float64]:
    """Return how many texts of each class hold each n-gram, shape (classes, n-grams)."""
    # `counts` has a row for each text and a column for each n-gram, and stores an entry where a text has the n-gram.
    entries = counts.tocoo(copy=False)
    class_of_entry = classes[entries.row]
    ngram_of_entry = entries.col

    # `bincount` counts single numbers, so each pair gets one. With 100 n-grams, class 2 and n-gram 7 become 207.
    ngram_count = counts.shape[1]
    cell_of_entry = class_of_entry * ngram_count + ngram_of_entry
    cells = np.bincount(cell_of_entry, minlength=class_count * ngram_count)
    return cells.reshape(class_count, ngram_count).astype(np.float64)


def _compute_ngram_log_odds_spread(
    counts: scipy.sparse.csr_matrix, classes: npt.NDArray[np.int64], class_count: int
) -> npt.NDArray[np.float64]:
    """Return the standard deviation over the classes of each n-gram's add-one smoothed log-odds."""
    in_class = _count_texts_by_class_and_ngram(counts, classes, class_count)
    in_other_classes = in_class.sum(axis=0) - in_class

    # Adding one keeps an n-gram that a class never uses from having the probability 0.
    in_class += 1
    in_other_classes += 1
    log_odds = np.log(in_class / in_class.sum(axis=1, keepdims=True))
    log_odds -= np.log(in_other_classes / in_other_classes.sum(axis=1, keepdims=True))
    spread: npt.NDArray[np.float64] = log_odds.std(axis=0)
    ngram_count = counts.shape[1]
    return spread if class_count > 1 else np.ones(ngram_count)


def _build_feature_vectors(counts: scipy.sparse.csr_matrix, scale: Floats, reach: float) -> scipy.sparse.csr_matrix:
    """Return the texts' feature vectors, with a final column of ones for the bias."""
    vectors = weight_and_normalize_rows(counts, scale) * np.float32(reach)
    bias_column = scipy.sparse.csr_matrix(np.ones((counts.shape[0], 1), np.float32))
    return scipy.sparse.hstack([vectors, bias_column], format="csr")
