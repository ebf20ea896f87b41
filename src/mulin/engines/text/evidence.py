"""Evidence for a suggested category: the pieces of a text that supported it most."""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np
import numpy.typing as npt

_MAX_TERM_LENGTH = 8
_SHARE_OF_PEAK = 0.3


@dataclass(frozen=True)
class Term:
    """A piece of a text and its contribution to a category's decision value."""

    words: str
    weight: float


def extract_influential_terms(text: str, felt: npt.NDArray[np.float64], most: int) -> list[Term]:
    """Return the pieces of a text whose characters have the most influence on a category.

    Parameters
    ----------
    text
        A compact text.
    felt : ndarray of float64, shape (len(text),)
        The influence of each character.
    most
        How many pieces to give.

    Returns
    -------
    list of Term
        Distinct pieces of at most eight characters, the weightiest first; a piece that occurs twice is named once
        with the sum.

    Examples
    --------
    >>> [t.words for t in extract_influential_terms("楼下路灯不亮", np.array([0, 0.1, 1, 1, 0, 0.2]), 2)]
    ['路灯']

    """
    if not len(felt) or felt.max() <= 0:
        return []

    is_strong = felt > _SHARE_OF_PEAK * felt.max()
    # With a weak character added at each end, the changes alternate: a run of strong ones begins, then it ends.
    padded = np.concatenate(([False], is_strong, [False])).astype(np.int8)
    edges = np.flatnonzero(np.diff(padded))
    run_begins = edges[::2].tolist()
    run_ends = edges[1::2].tolist()

    weights: dict[str, float] = {}
    for begin, end in zip(run_begins, run_ends, strict=True):
        for start in range(begin, end, _MAX_TERM_LENGTH):
            stop = min(start + _MAX_TERM_LENGTH, end)
            piece = text[start:stop]
            if any(character.isalnum() for character in piece):
                weights[piece] = weights.get(piece, 0.0) + float(felt[start:stop].sum())

    # Single characters are named only when there is nothing longer.
    if any(len(piece) > 1 for piece in weights):
        weights = {piece: value for piece, value in weights.items() if len(piece) > 1}

    terms = [Term(words, weight) for words, weight in weights.items()]
    terms.sort(key=lambda term: (-term.weight, term.words))
    return terms[:most]
