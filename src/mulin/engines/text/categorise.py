"""Suggesting categories for a message, each with the words that decided it.

Nothing is filed by itself unless the first category leads the second by the published margin, and the margin is
measured in training on examples the model had not seen.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import NamedTuple

import numpy as np
import numpy.typing as npt

from mulin.engines.text.evidence import Term, extract_influential_terms
from mulin.engines.text.linear import TextFeatures
from mulin.engines.text.model import MAX_MESSAGE_LENGTH, Model
from mulin.engines.text.ngrams import normalize_without_spaces

_MAX_TITLE_LENGTH = 40


@dataclass(frozen=True)
class Suggestion:
    """A suggested category with its decision value and the words that supported it, strongest first."""

    label: str
    value: float
    evidence: tuple[Term, ...]


@dataclass(frozen=True)
class Ranking:
    """Suggested categories, best first, with the first one's lead in score and whether that lead is decisive."""

    suggestions: tuple[Suggestion, ...]
    margin: float
    sure: bool


class _Part(NamedTuple):
    """A message's title or detail, with the features that its classifier found in it."""

    text: str
    features: TextFeatures

    def compute_scores(self) -> npt.NDArray[np.float64]:
        """Return the classifier's score for each label."""
        return self.features.values()


def categorise(model: Model, text: str, *, title: str = "", most: int = 3, reasons: int = 5) -> Ranking:
    """Rank the categories for a message.

    Parameters
    ----------
    model
        What `train` gave.
    text
        What was said. Without a title, a text of at most 40 characters is read as a title.
    title
        Its title, if it has one.
    most
        How many categories to give.
    reasons
        How many pieces of evidence to give for each.

    Returns
    -------
    Ranking
        An empty text gets the most frequent categories and is never sure.

    """
    title = normalize_without_spaces(title[:MAX_MESSAGE_LENGTH])
    detail = normalize_without_spaces(text[:MAX_MESSAGE_LENGTH])
    if not title and len(detail) <= _MAX_TITLE_LENGTH:
        title = detail
        detail = ""

    # The title and the detail each have their own classifier, and the two scores of a category are added.
    parts = []
    if title:
        parts.append(_Part(title, model.title.extract_features(title)))
    if detail:
        parts.append(_Part(detail, model.detail.extract_features(detail)))

    if parts:
        scores = np.sum([part.compute_scores() for part in parts], axis=0)
    else:
        scores = model.title.weights[-1] + model.detail.weights[-1]  # the last row of the weights is the bias
    best_first = np.argsort(-scores, kind="stable")  # indexes into `model.labels`
    margin = float(scores[best_first[0]] - scores[best_first[1]]) if len(best_first) > 1 else 0.0

    top_label_indexes = best_first[:most].tolist()
    evidence_by_rank = _collect_evidence(parts, top_label_indexes, max_terms=reasons)
    suggestions = [
        Suggestion(model.labels[label_index], float(scores[label_index]), evidence)
        for label_index, evidence in zip(top_label_indexes, evidence_by_rank, strict=True)
    ]

    # Training measures the lead that can be trusted, separately for each kind of message. A kind of which it had too
    # few examples has no entry in `qualities`, and its suggestions are never sure.
    quality = model.qualities.get(classify_message_by_parts(title, detail))
    has_evidence = bool(suggestions and suggestions[0].evidence)
    sure = quality is not None and margin >= quality.margin and has_evidence
    return Ranking(tuple(suggestions), margin, sure)


def _collect_evidence(parts: list[_Part], label_indexes: list[int], *, max_terms: int) -> list[tuple[Term, ...]]:
    """Return, for each of the labels in turn, the words of the message that support it most."""
    terms_by_label: list[list[Term]] = [[] for _label_index in label_indexes]
    for part in parts:
        # The influence has a row for each of the labels and a column for each character of the text.
        influence = part.features.compute_character_influence(len(part.text), label_indexes)
        for terms, label_influence in zip(terms_by_label, influence, strict=True):
            terms.extend(extract_influential_terms(part.text, label_influence, max_terms))
    return [_merge_terms(terms)[:max_terms] for terms in terms_by_label]


def _merge_terms(terms: list[Term]) -> tuple[Term, ...]:
    """Add up the weights of terms with the same words, and return them strongest first."""
    weights: dict[str, float] = {}
    for term in terms:
        weights[term.words] = weights.get(term.words, 0.0) + term.weight
    strongest_first = sorted(weights, key=lambda words: (-weights[words], words))
    return tuple(Term(words, weights[words]) for words in strongest_first)


def classify_message_by_parts(title: str, detail: str) -> str:
    """Return whether a message has a `title`, a `detail` or `both`; each case has its own confidence threshold."""
    if not title:
        return "detail"
    return "both" if detail else "title"
