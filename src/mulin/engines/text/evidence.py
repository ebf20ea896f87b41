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
    edges = np.flatnonzero(np.diff(np.concatenate(([False], is_strong, [False])).astype(np.int8)))
    weights: dict[str, float] = {}
    for begin, end in zip(edges[::2].tolist(), edges[1::2].tolist(), strict=True):
        for start in range(begin, end, _MAX_TERM_LENGTH):
            stop = min(start + _MAX_TERM_LENGTH, end)
            piece = text[start:stop]
            if any(character.isalnum() for character in piece):
                weights[piece] = weights.get(piece, 0.0) + float(felt[start:stop].sum())

    if any(len(piece) > 1 for piece in weights):
        weights = {piece: value for piece, value in weights.items() if len(piece) > 1}

    strongest_first = sorted(weights.items(), key=lambda piece_weight: (-piece_weight[1], piece_weight[0]))
    return [Term(words, value) for words, value in strongest_first[:most]]
