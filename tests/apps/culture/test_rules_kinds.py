"""What sets the kinds of activities, and of their money, apart."""

from __future__ import annotations

from mulin.apps.culture.rules import kinds, money


def test_the_traits_of_the_kinds() -> None:
    traits = {
        "signs_up": "course outing",
        "earns": "course lecture outing festival campaign show stall shift",
        "learning": "course lecture",
        "whole": "festival campaign",
        "regular": "practice shift",
        "takes_room": "course lecture outing festival campaign show stall practice",
    }

    assert {trait: " ".join(kinds.list_kinds_with_trait(trait)) for trait in traits} == traits
    assert kinds.list_activity_kind_choices()[:2] == [("course", "科普大学课程"), ("lecture", "讲座")]


def test_only_grants_and_gifts_are_income() -> None:
    incoming = {code: kind.incoming for code, kind in money.KINDS.items()}
    assert incoming == {"things": False, "food": False, "hire": False, "other": False, "grant": True, "gift": True}
