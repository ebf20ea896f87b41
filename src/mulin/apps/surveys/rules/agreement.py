"""Results of statements answered with yes, no or pass. Each is counted alone; people are not clustered."""

from __future__ import annotations

from collections.abc import Sequence

from django.utils.translation import gettext as _
from django.utils.translation import pgettext

from mulin.engines.tally import Share

ANSWERS = ("yes", "no", "pass")  # stored as 1, 2, 3; 0 where a statement was left out
_YES = 1
_NO = 2
NEARLY_ALL = Share(4, 5)
MANY = Share(3, 10)
SHARED = "shared"
REFUSED = "refused"
DIVIDES = "divides"
OPEN = "open"
FEW = "few"


def list_agreement_labels() -> list[str]:
    """Return the labels of the three answers: agree, disagree and not sure."""
    return [_("同意"), pgettext("statement", "不同意"), _("说不好")]


def get_agreement_level_headings() -> dict[str, str]:
    """Return the heading for each level of agreement with a survey statement, in display order."""
    return {
        SHARED: _("普遍同意"),
        REFUSED: _("普遍不同意"),
        DIVIDES: _("分歧较大"),
        OPEN: _("尚无定论"),
        FEW: _("作答人数过少"),
    }


def classify_agreement(answers: Sequence[int], weights: Sequence[int]) -> str:
    """Classify how far respondents agree with a statement; "not sure" counts in the total, never as agreement.

    >>> [classify_agreement([1, 2, 3], weights) for weights in ([8, 1, 1], [7, 0, 3], [3, 3, 4], [1, 9, 0])]
    ['shared', 'open', 'divides', 'refused']
    """
    weighted_answers = list(zip(answers, weights, strict=True))
    yes = sum(weight for answer, weight in weighted_answers if answer == _YES)
    no = sum(weight for answer, weight in weighted_answers if answer == _NO)
    total = sum(weights)
    if NEARLY_ALL.reached(max(yes, no), total):
        return SHARED if yes > no else REFUSED
    return DIVIDES if MANY.reached(min(yes, no), total) else OPEN
