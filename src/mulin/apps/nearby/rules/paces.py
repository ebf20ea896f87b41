"""The walking paces, and how far a facility is searched for."""

from __future__ import annotations

from django.utils.functional import Promise
from django.utils.translation import gettext_lazy as _

SEARCH_LIMIT_SECONDS = 2700  # how far to search for a facility that is not within ten minutes
OLD = "old"
PACES: dict[str, str | Promise] = {  # the walker profiles of `engines.reach`
    OLD: _("老年人"),
    "adult": _("成年人"),
    "wheelchair": _("轮椅"),
    "pram": _("推婴儿车"),
}


def get_paces(*, estimated: bool) -> dict[str, str | Promise]:
    """Return the paces on offer; a drawing shows no steps, so it says nothing about wheels."""
    return {code: PACES[code] for code in (OLD, "adult")} if estimated else PACES
