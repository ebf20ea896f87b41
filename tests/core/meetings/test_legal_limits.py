"""A place's own figure may be stricter than the law's, never laxer.

`SHIPPED` has the law's figures. `Share(1, 2)` is at least half, and with `strictly` more than half. A value of 0 or
None switches a rule off, which is laxer than any figure.
"""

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
        # For these a higher figure is stricter.
        ("assembly", "notice_days", (10, 11), (9, 0)),  # the law says 10
        ("assembly", "posting_days", (15, 16), (14,)),  # the law says 15
        # The law says more than half.
        ("assembly", "quorum", (Share(2, 4, strictly=True), Share(51, 100)), (Share(1, 2), None)),
        # The law says two thirds.
        ("delegates", "quorum", (Share(4, 6), Share(2, 3, strictly=True)), (Share(66, 100, strictly=True),)),
        # This is no figure, so any change from the law's "present" is laxer.
        ("assembly", "base", ("present",), ("cast",)),
        # For these a lower figure is stricter: fewer people can demand a meeting, or less time may pass.
        # The law says a tenth.
        ("assembly", "demand_share", (Share(2, 20), Share(1, 11)), (Share(1, 9), Share(1, 10, strictly=True), None)),
        ("delegates", "demand_representatives", (Share(1, 5), Share(1, 6)), (Share(1, 4),)),  # the law says a fifth
        ("delegates", "every_months", (6, 3), (7, 0)),  # the law says 6
        ("land_hearing", "summary_days", (7, 6), (8,)),  # the law says 7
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
    """A law sets the notice period of an assembly, but none sets that of a meeting of delegates.

    `sources` holds the law that each figure cites, and a figure that the sub-district has changed cites none. Whether a
    law sets it must therefore be looked up in the shipped procedure of the same code.
    """
    statutory_procedure = replace(SHIPPED["assembly"], notice_days=12, sources={})
    local_procedure = replace(SHIPPED["delegates"], notice_days=12, sources={})

    assert is_laxer_than_subdistrict(statutory_procedure, "notice_days", 12) is False
    assert is_laxer_than_subdistrict(statutory_procedure, "notice_days", 11) is True
    assert not is_laxer_than_subdistrict(local_procedure, "notice_days", 1)

    assert is_notice_period_statutory(statutory_procedure) is True
    assert is_notice_period_statutory(local_procedure) is False
