"""For which reasons a membership ends (articles 8, 17 and 18 of the law on rural collectives)."""

from __future__ import annotations

import pytest

from mulin.apps.collective.rules import law
from mulin.core.refusals import Refusal


@pytest.mark.parametrize("reason", ["died", "nationality", "elsewhere", "civil_servant", "left", "charter"])
def test_a_lawful_reason_is_accepted_only_with_its_ground(reason):
    law.require_lawful_end_reason(reason, "章程第 5 条")
    with pytest.raises(Refusal, match="请填写依据"):
        law.require_lawful_end_reason(reason, " ")


@pytest.mark.parametrize("reason", ["marriage", "divorce", "study", "work", "prison", "changed", ""])
def test_any_other_reason_is_refused(reason):
    with pytest.raises(Refusal, match="第 8、18 条"):
        law.require_lawful_end_reason(reason, "证明")


@pytest.mark.parametrize(
    "ground", ["结婚迁出", "外嫁", "入赘", "离婚", "丧偶", "上学", "考上大学", "参军", "外出务工", "经商", "服刑"]
)
def test_the_charter_cannot_name_what_the_law_forbids(ground):
    with pytest.raises(Refusal, match="第 8、18 条"):
        law.require_lawful_end_reason("charter", f"第 5 条：{ground}")
    law.require_lawful_end_reason("elsewhere", f"{ground}以后成了菱角村合作社的成员")
