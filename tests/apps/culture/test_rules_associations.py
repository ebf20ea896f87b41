"""The steps of an association, the terms of filing and registering, and the credit code."""

from __future__ import annotations

from datetime import date

from mulin.apps.culture.rules import associations
from tests.boundary_values import refusal_of

TERMS = associations.FilingRequirements(
    starts_on=date(2027, 1, 1), members=10, fen=500_00, papers=("章程", "名单", "照片"), source="区里的办法"
)
STEPS_TO_STATE = {
    "nothing": "",
    "idea": "begun",
    "filed": "begun filed",
    "registered": "begun filed registered",
    "asleep": "begun filed asleep",
    "closed": "begun closed",
}


def compute_state(steps: str) -> str:
    return associations.compute_association_state(f"association_{step}" for step in steps.split())


def test_which_step_may_follow_which_state() -> None:
    steps = ("begun", "applied", "returned", "filed", "registered", "asleep", "woke", "closed")
    allowed = {}
    for state, history in STEPS_TO_STATE.items():
        allowed_steps = [step for step in steps if not refusal_of(compute_state, f"{history} {step}")]
        allowed[state] = {step: compute_state(f"{history} {step}") for step in allowed_steps}

    assert allowed == {
        "nothing": {"begun": "idea"},
        "idea": {
            "applied": "idea",
            "returned": "idea",
            "filed": "filed",
            "registered": "registered",
            "closed": "closed",
        },
        "filed": {"registered": "registered", "asleep": "asleep", "closed": "closed"},
        "registered": {"asleep": "asleep", "closed": "closed"},
        "asleep": {"woke": "filed", "closed": "closed"},
        "closed": {},
    }
    assert refusal_of(compute_state, "filed").startswith("社团状态已变化")


def test_reactivation_restores_the_previous_state_and_other_entries_change_nothing() -> None:
    assert compute_state("") == ""
    # "account" is the entry for an annual account, which is no step and leaves the state as it is.
    assert compute_state("begun account filed registered asleep account woke") == "registered"


def test_registering_needs_more_members_funds_and_papers_than_filing() -> None:
    defaults = {
        step: (terms.members, terms.fen, len(terms.papers)) for step, terms in associations.DEFAULT_REQUIREMENTS.items()
    }
    assert defaults == {"filed": (10, 0, 5), "registered": (50, 3_000_000, 6)}


def test_requirements_are_met_at_their_limits_and_every_shortfall_is_named() -> None:
    def lacks(members: int, fen: int, papers: tuple[str, ...] = TERMS.papers) -> str:
        return refusal_of(associations.require_filing_requirements_met, TERMS, members=members, fen=fen, papers=papers)

    assert lacks(members=10, fen=500_00) == ""
    assert lacks(members=11, fen=500_01) == ""
    assert lacks(members=9, fen=500_00) == "成员须达到 10 人，现有 9 人。 依据：区里的办法。"
    assert lacks(members=10, fen=499_99) == "活动资金须达到 500 元。 依据：区里的办法。"
    assert (
        lacks(members=10, fen=0, papers=("名单",))
        == "活动资金须达到 500 元。 缺少材料：章程、照片。 依据：区里的办法。"
    )


def test_committees_and_businesses_are_no_associations() -> None:
    for name in ("桂花合唱团", "居委会之友", "店小二剧社"):
        assert refusal_of(associations.require_resident_founders, "neighbours", name) == ""
    for name in ("桂花居委会", "李村村民委员会", "便民超市 ", "老王理发店（东门）"):
        assert "不属于社团" in refusal_of(associations.require_resident_founders, "neighbours", name)
    for founders in ("committee", "owners", "business"):
        assert "不属于社团" in refusal_of(associations.require_resident_founders, founders, "桂花合唱团")


def test_check_character_follows_from_the_first_17_characters_of_a_credit_code() -> None:
    # GB 32100-2015: a character's value is its index in "0123456789ABCDEFGHJKLMNPQRTUWXY", and the values are weighted
    # 1, 3, 9, 27 and so on. The check character has the value that brings their sum to a multiple of 31.
    check_characters = {
        "91350100M000100Y4": "3",
        "0" * 17: "0",
        "1" + "0" * 16: "Y",  # 31 - 1 = 30
        "50000000000000000": "T",  # 31 - 5 = 26
    }
    for prefix, expected_character in check_characters.items():
        assert associations.compute_credit_check_character(prefix) == expected_character


def test_credit_code_has_18_characters_a_valid_check_character_and_begins_with_five() -> None:
    assert associations.parse_credit_code(" ５0000000-00000000 0t") == "50000000000000000T"
    too_short = "5000000000000000T"  # 17 characters
    too_long = "500000000000000000T"  # 19 characters
    with_letter_o = "5O000000000000000T"  # I, O, S, V and Z do not occur in a code
    for text in (too_short, too_long, with_letter_o):
        assert refusal_of(associations.parse_credit_code, text).startswith("统一社会信用代码应为 18 位")
    assert refusal_of(associations.parse_credit_code, "50000000000000000U").startswith("代码有误")
    assert refusal_of(associations.parse_credit_code, "91350100M000100Y43").startswith("该代码不是民政部门核发的")
