"""Suggesting categories for a message, each with the words that decided it.

Nothing is filed by itself unless the first category leads the second by the published margin, and the margin is
measured in training on examples the model had not seen.
"""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np

from mulin.engines.text.evidence import Term, extract_influential_terms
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

    views = [(view, part) for view, part in ((model.title, title), (model.detail, detail)) if part]
    readings = [(part, view.extract_features(part)) for view, part in views]
    if readings:
        values = np.sum([reading.values() for _, reading in readings], axis=0)
    else:
        values = model.title.weights[-1] + model.detail.weights[-1]  # the last row of the weights is the bias
    order = np.argsort(-values, kind="stable")
    margin = float(values[order[0]] - values[order[1]]) if len(order) > 1 else 0.0

    suggestions = []
    top_indexes = order[:most].tolist()
    influences = [(part, reading.compute_character_influence(len(part), top_indexes)) for part, reading in readings]
    for rank, index in enumerate(top_indexes):
        term_weights: dict[str, float] = {}
        for part, influence in influences:
            for term in extract_influential_terms(part, influence[rank], reasons):
                term_weights[term.words] = term_weights.get(term.words, 0.0) + term.weight
        strongest_first = sorted(term_weights, key=lambda words: (-term_weights[words], words))
        evidence = tuple(Term(words, term_weights[words]) for words in strongest_first[:reasons])
        suggestions.append(Suggestion(model.labels[index], float(values[index]), evidence))

    quality = model.qualities.get(classify_message_by_parts(title, detail))
    has_evidence = bool(suggestions and suggestions[0].evidence)
    sure = quality is not None and margin >= quality.margin and has_evidence
    return Ranking(tuple(suggestions), margin, sure)


def classify_message_by_parts(title: str, detail: str) -> str:
    """Return whether a message has a `title`, a `detail` or `both`; each case has its own confidence threshold."""
    if not title:
        return "detail"
    return "both" if detail else "title"
