"""The kinds of problem, the ones that a report's words suggest, and which matters are private."""

from __future__ import annotations

from typing import NamedTuple

from django.core.cache import cache
from django.db.models import Q

from mulin.apps.voice.models import Channel, Matter, ProblemKind, Voice
from mulin.apps.voice.queries.categories import get_current_category_names
from mulin.apps.voice.queries.urgency import propose_urgent_category
from mulin.apps.voice.rules.kinds import rank_kinds
from mulin.core.danger.words import Danger

KEY = "mulin.problem-kinds"
_CACHE_SECONDS = 60
# Until a kind says otherwise, a building would point at somebody who is ill, poor, in a quarrel or a victim.
PERSONAL_CATEGORIES = frozenset({"care", "health", "noise", "safety", "papers", "resettlement", "school"})
DANGERS_OF_VICTIMS = frozenset({Danger.ATTACK, Danger.SELF_HARM})


def get_all_kinds() -> dict[str, ProblemKind]:
    """Return every kind by its code, also those no longer in use; cached for a minute."""
    kinds: dict[str, ProblemKind] | None = cache.get(KEY)
    if kinds is None:
        kinds = {kind.code: kind for kind in ProblemKind.objects.order_by("pk")}
        cache.set(KEY, kinds, _CACHE_SECONDS)
    return kinds


def find_kind(code: str) -> ProblemKind | None:
    """Return the kind with a code, such as a matter's `problem_kind`; None for ""."""
    return get_all_kinds().get(code) if code else None


def list_current_kinds() -> list[ProblemKind]:
    """Return the kinds that may be chosen, in the order of their categories."""
    ranks = {code: rank for rank, code in enumerate(get_current_category_names())}
    kinds = [kind for kind in get_all_kinds().values() if kind.in_use and kind.category in ranks]
    return sorted(kinds, key=lambda kind: ranks[kind.category])


def suggest_kinds(text: str) -> list[ProblemKind]:
    """Return the kinds whose words a text has, the likeliest first."""
    kinds = {kind.code: kind for kind in list_current_kinds()}
    words_by_kind = {code: f"{kind.name} {kind.words}" for code, kind in kinds.items()}
    return [kinds[match.code] for match in rank_kinds(text, words_by_kind)]


def tells_of_victim(voice: Voice) -> bool:
    """Return whether a report may be about violence or self-harm."""
    return bool({voice.danger, voice.possible_danger} & DANGERS_OF_VICTIMS)


def get_given_category(voice: Voice) -> str:
    """Return the current category that a hotline or another system gave a report, or ""."""
    came_by_open311 = voice.channel == Channel.OPEN311 and hasattr(voice, "posted")
    category = voice.posted.service_code if came_by_open311 else voice.category
    return category if category in get_current_category_names() else ""


def propose_kind(voice: Voice) -> ProblemKind | None:
    """Return the kind that a report's words suggest, within the category that its danger or a hotline has decided."""
    if voice.danger in DANGERS_OF_VICTIMS:
        return None

    decided_category = propose_urgent_category(voice) or get_given_category(voice)
    fitting = (kind for kind in suggest_kinds(voice.shown_words) if decided_category in {"", kind.category})
    return next(fitting, None)


class Problem(NamedTuple):
    """What a matter is about; `in_home` means that the work is inside somebody's flat."""

    category: str
    kind: ProblemKind | None = None
    in_home: bool = False

    @property
    def kind_code(self) -> str:
        """The kind's code, or ""."""
        return self.kind.code if self.kind else ""

    @property
    def is_private(self) -> bool:
        """Whether the problem concerns one household, so that the public learns only its estate."""
        if self.in_home:
            return True
        return self.kind.is_private if self.kind else self.category in PERSONAL_CATEGORIES


def get_matter_problem(matter: Matter) -> Problem:
    """Return a matter's category and kind; it costs no query per matter."""
    return Problem(matter.category, find_kind(matter.problem_kind), matter.in_home)


def is_matter_private(matter: Matter) -> bool:
    """Return whether a matter is shown without its building, kind and pictures."""
    return get_matter_problem(matter).is_private


def match_private_matters() -> Q:
    """Return `is_matter_private` as a condition on matters."""
    kinds = get_all_kinds()
    private_codes = [code for code, kind in kinds.items() if Problem(kind.category, kind).is_private]
    is_private_by_category = Q(category__in=sorted(PERSONAL_CATEGORIES)) & ~Q(problem_kind__in=list(kinds))
    return Q(in_home=True) | Q(problem_kind__in=private_codes) | is_private_by_category
