"""The badges shown beside a resident in lists: stored marks, plus 高龄 and 流动人口 derived from the record."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field
from datetime import date, datetime

from django.utils.translation import gettext as _

from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.people.facts import Condition
from mulin.core.people.facts.selection import PURPOSE
from mulin.core.people.models import Person
from mulin.core.people.queries import mark_kinds
from mulin.core.people.queries.marks import read_resident_marks
from mulin.core.people.rules.ages import compute_age
from mulin.core.people.rules.choices import HukouKind

VERY_OLD = 80
TONES = {mark_kinds.ALONE: "warm", mark_kinds.DIBAO: "lake", mark_kinds.DISABLED: "plum"}


@dataclass(frozen=True, order=True)
class Badge:
    """A resident's mark as displayed, with the filter that finds all who have it; sorted by importance."""

    rank: int
    title: str
    tone: str = field(compare=False)
    condition: Condition = field(compare=False)


def list_resident_badges(
    people: Sequence[Person], viewer: Viewer, now: datetime, day: date | None = None
) -> dict[int, list[Badge]]:
    """Return each resident's badges on a day; reading stored marks needs permission and is logged."""
    kinds = mark_kinds.list_visible_resident_mark_kinds(viewer) if people else []
    marks_by_person = read_resident_marks(people, viewer=viewer, purpose=PURPOSE, now=now, on=day) if kinds else {}

    flag_kinds = [kind for kind in kinds if kind.is_flag]
    badges_by_code = {
        kind.code: Badge(rank, kind.title, TONES.get(kind.code, ""), Condition("mark", (kind.code,)))
        for rank, kind in enumerate(flag_kinds)
    }
    next_rank = len(badges_by_code)
    very_old_badge = Badge(next_rank, _("高龄"), tone="gold", condition=Condition("age", (str(VERY_OLD),)))
    hukou_badges = {
        kind.value: Badge(next_rank + 1, str(kind.label), tone="", condition=Condition("hukou", (kind.value,)))
        for kind in (HukouKind.NEWCOMER, HukouKind.AWAY)
    }

    badges_by_person = {}
    for person in people:
        badges = [badges_by_code[code] for code in marks_by_person.get(person.pk, {}) if code in badges_by_code]
        age = compute_age(person, day or to_local_date(now))
        is_very_old = age is not None and age >= VERY_OLD
        if is_very_old and not person.left_on:
            badges.append(very_old_badge)
        if person.hukou_kind in hukou_badges:
            badges.append(hukou_badges[person.hukou_kind])
        badges_by_person[person.pk] = sorted(badges)
    return badges_by_person
