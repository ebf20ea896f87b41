"""The kinds of activities and their traits; a new kind needs only one more line here."""

from __future__ import annotations

from dataclasses import dataclass

from django.utils.functional import Promise
from django.utils.translation import pgettext_lazy


@dataclass(frozen=True)
class ActivityKind:
    """A kind of activity, with the flags that decide how activities of this kind behave.

    Attributes
    ----------
    signs_up
        Attendees must sign up first.
    earns
        Helping earns time on the savings card.
    learning
        Presence counts as learning and can be certified.
    has_parts
        Other activities can be its parts.
    regular
        It meets so often that the calendar shows it once a month.
    takes_room
        Nothing else can be in its room meanwhile.
    """

    code: str
    title: str | Promise
    signs_up: bool = False
    earns: bool = True
    learning: bool = False
    has_parts: bool = False
    regular: bool = False
    takes_room: bool = True


KINDS = {
    kind.code: kind
    for kind in (
        ActivityKind("course", pgettext_lazy("activity", "科普大学课程"), signs_up=True, learning=True),
        ActivityKind("lecture", pgettext_lazy("activity", "讲座"), learning=True),
        ActivityKind("outing", pgettext_lazy("activity", "邻里活动"), signs_up=True),
        ActivityKind("festival", pgettext_lazy("activity", "睦邻节"), has_parts=True),
        ActivityKind("campaign", pgettext_lazy("activity", "公益行动"), has_parts=True),
        ActivityKind("show", pgettext_lazy("activity", "节目")),
        ActivityKind("stall", pgettext_lazy("activity", "摊位")),
        ActivityKind("practice", pgettext_lazy("activity", "社团日常活动"), earns=False, regular=True),
        ActivityKind("shift", pgettext_lazy("activity", "志愿值班"), regular=True, takes_room=False),
    )
}


def list_activity_kind_choices() -> list[tuple[str, str | Promise]]:
    """Return the codes and titles of the activity kinds, as form choices."""
    return [(kind.code, kind.title) for kind in KINDS.values()]


def list_kinds_with_trait(trait: str) -> list[str]:
    """Return the codes of the activity kinds that have a trait.

    >>> list_kinds_with_trait("learning")
    ['course', 'lecture']
    """
    return [kind.code for kind in KINDS.values() if getattr(kind, trait)]
