"""A place's own figure may be stricter than the law's, never laxer."""

from dataclasses import replace

import pytest

from mulin.core.meetings.rules import Share
from mulin.core.meetings.rules.legal_limits import (
    is_laxer_than_law,
    is_laxer_than_subdistrict,
    is_notice_period_statutory,
)
from mulin.core.meetings.rules.shipped_procedures import SHIPPED


@pytest.mark.parametrize(
    ("code", "name", "allowed", "lax"),
    [
        ("assembly", "notice_days", (10, 11), (9, 0)),
        ("assembly", "posting_days", (15, 16), (14,)),
        ("assembly", "quorum", (Share(2, 4, strictly=True), Share(51, 100)), (Share(1, 2), None)),
        ("delegates", "quorum", (Share(4, 6), Share(2, 3, strictly=True)), (Share(66, 100, strictly=True),)),
        ("assembly", "base", ("present",), ("cast",)),
        ("assembly", "demand_share", (Share(2, 20), Share(1, 11)), (Share(1, 9), Share(1, 10, strictly=True), None)),
        ("delegates", "demand_representatives", (Share(1, 5), Share(1, 6)), (Share(1, 4),)),
        ("delegates", "every_months", (6, 3), (7, 0)),
        ("land_hearing", "summary_days", (7, 6), (8,)),
        ("delegates", "notice_days", (0, 2), ()),  # no law sets it
        ("hearing", "material_days", (1,), ()),  # the law that is cited does not bind here
    ],
)
def test_which_figures_fall_short_of_the_law(code, name, allowed, lax):
    for value in allowed:
        assert is_laxer_than_law(SHIPPED[code], name, value) is False, value
    for value in lax:
        assert is_laxer_than_law(SHIPPED[code], name, value) is True, value


def test_stricter_subdistrict_figure_binds_only_where_a_law_sets_it():
    statutory_procedure = replace(SHIPPED["assembly"], notice_days=12, sources={})
    local_procedure = replace(SHIPPED["delegates"], notice_days=12, sources={})

    assert is_laxer_than_subdistrict(statutory_procedure, "notice_days", 12) is False
    assert is_laxer_than_subdistrict(statutory_procedure, "notice_days", 11) is True
    assert not is_laxer_than_subdistrict(local_procedure, "notice_days", 1)

    assert is_notice_period_statutory(statutory_procedure) is True
    assert is_notice_period_statutory(local_procedure) is False
