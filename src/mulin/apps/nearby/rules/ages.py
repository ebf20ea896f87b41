"""The age groups used for walking coverage: kindergarten, school, adults and two groups of older people."""

from __future__ import annotations

from django.utils.functional import Promise
from django.utils.translation import gettext_lazy as _

AGE_GROUPS: tuple[tuple[int, str | Promise], ...] = (  # the youngest of each group
    (0, _("6 岁以下")),
    (7, _("7 至 17 岁")),
    (18, _("18 至 59 岁")),
    (60, _("60 至 79 岁")),
    (80, _("80 岁以上")),
)
UNKNOWN_AGE_GROUP = len(AGE_GROUPS)
FIRST_OLD_AGE_GROUP = 3  # this group and the later ones are older people


def get_age_group(age: int | None) -> int:
    """Return the index of an age's group; an unknown age has an extra group at the end.

    >>> [get_age_group(age) for age in (0, 6, 7, 59, 60, 80, 101, None)]
    [0, 0, 1, 2, 3, 4, 4, 5]
    """
    if age is None:
        return UNKNOWN_AGE_GROUP
    groups_reached = sum(age >= youngest for youngest, _name in AGE_GROUPS)
    return groups_reached - 1
