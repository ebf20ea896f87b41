"""What sets the kinds of activities, and of their money, apart."""

from __future__ import annotations

from mulin.apps.culture.rules import kinds, money


def test_each_trait_belongs_to_its_kinds_of_activity() -> None:
    kinds_by_trait = {
        "signs_up": "course outing",
        "earns": "course lecture outing festival campaign show stall shift",
        "learning": "course lecture",
        "has_parts": "festival campaign",
        "regular": "practice shift",
        "takes_room": "course lecture outing festival campaign show stall practice",
    }

    for trait, expected_kinds in kinds_by_trait.items():
        assert list(kinds.list_kinds_with_trait(trait)) == expected_kinds.split(), trait
    assert kinds.list_activity_kind_choices()[:2] == [("course", "科普大学课程"), ("lecture", "讲座")]


def test_only_grants_and_gifts_are_income() -> None:
    incoming = {code: kind.incoming for code, kind in money.KINDS.items()}
    assert incoming == {"things": False, "food": False, "hire": False, "other": False, "grant": True, "gift": True}
