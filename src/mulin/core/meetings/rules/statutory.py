"""The procedures that a law prescribes: assemblies, representatives' meetings, appraisals, village groups, owners."""

from __future__ import annotations

from dataclasses import replace
from datetime import date
from typing import Any

from mulin.core.meetings.rules.laws import build_citations_by_rule, format_citation
from mulin.core.meetings.rules.procedure import CHANNELS, Procedure
from mulin.core.meetings.rules.share import Share

SINCE = date(2000, 1, 1)
EDITION = 1  # raise it when a shipped figure changes, so that existing installations get a new version
HALF = Share(1, 2, strictly=True)
TWO_THIRDS = Share(2, 3)
THIRD = Share(1, 3)
FIFTH = Share(1, 5)
ADULT = 18
POSTING_DAYS = 15


def _copy_procedure_with_changes(
    base_procedure: Procedure, code: str, title: str, title_en: str, **facts: Any
) -> Procedure:
    return replace(base_procedure, code=code, title=title, title_en=title_en, **facts)


_VOTING = Procedure(  # the base of those below, which give it a code and titles
    code="",
    starts_on=SINCE,
    title="",
    title_en="",
    kind="assembly",
    edition=EDITION,
    phase="decide",
    convenes=("committee",),
    notice_days=3,
    quorum=TWO_THIRDS,
    majority=HALF,
    channels=CHANNELS,
    summary_days=7,
    posting_days=POSTING_DAYS,
)
# A procedure's `sources` list, by article number, the rules that the article sets. These rules are set together:
_CALLING = "convenes eligible least_age notice_days short_notice demand_share demand_representatives"
_COUNTING = "quorum majority base"

ASSEMBLY = _copy_procedure_with_changes(
    _VOTING,
    "assembly",
    "居民会议（全体成年居民）",
    "Residents' assembly (every adult)",
    held_in="community",
    eligible="residents",
    least_age=ADULT,
    notice_days=10,
    short_notice=True,
    quorum=HALF,
    demand_share=Share(1, 10),
    demand_representatives=THIRD,
    powers="all",
    sources=build_citations_by_rule("residents", {26: _CALLING, 27: _COUNTING, 30: "powers", 34: "posting_days"}),
)
VILLAGE_ASSEMBLY = _copy_procedure_with_changes(
    ASSEMBLY,
    "village_assembly",
    "村民会议（全体成年村民）",
    "Villagers' assembly (every adult)",
    held_in="village",
    every_months=12,
    sources=build_citations_by_rule(
        "villagers", {25: f"{_CALLING} every_months", 26: _COUNTING, 28: "powers", 35: "posting_days"}
    ),
)
DELEGATES = _copy_procedure_with_changes(
    _VOTING,
    "delegates",
    "居民代表会议",
    "Meeting of residents' representatives",
    kind="delegates",
    held_in="community",
    eligible="delegates",
    least_age=ADULT,
    representatives_share=Share(4, 5),
    demand_representatives=FIFTH,
    every_months=6,
    powers="delegated",
    sources=build_citations_by_rule(
        "residents",
        {
            28: "convenes eligible representatives_share demand_representatives every_months",
            29: _COUNTING,
            30: "powers",
            34: "posting_days",
        },
    ),
)
VILLAGE_DELEGATES = _copy_procedure_with_changes(
    DELEGATES,
    "village_delegates",
    "村民代表会议",
    "Meeting of villagers' representatives",
    held_in="village",
    women_share=THIRD,
    every_months=3,
    sources=build_citations_by_rule(
        "villagers",
        {
            28: "powers",
            29: "eligible representatives_share women_share",
            30: f"convenes demand_representatives every_months {_COUNTING}",
            35: "posting_days",
        },
    ),
)
VILLAGE_GROUP = _copy_procedure_with_changes(
    _VOTING,
    "village_group",
    "村民小组会议（全体成年村民）",
    "Village group meeting (every adult)",
    kind="group",
    held_in="village",
    of_part=True,
    eligible="residents",
    least_age=ADULT,
    powers="everyday",
    sources=build_citations_by_rule("villagers", {28: "powers", 32: f"eligible least_age {_COUNTING}"}),
)
OWNERS = _copy_procedure_with_changes(
    _VOTING,
    "owners",
    "业主大会",
    "Owners' meeting",
    kind="owners",
    convenes=("owners", "committee"),
    eligible="owners",
    of_part=True,
    by_area=True,
    base="returned",
    notice_days=15,
    demand_share=FIFTH,
    powers="owners",
    sources=build_citations_by_rule("code", {278: f"eligible by_area powers {_COUNTING}"})
    | build_citations_by_rule("property", {13: "demand_share", 14: "notice_days"}),
)
MEMBER_ASSEMBLY = _copy_procedure_with_changes(
    _VOTING,
    "member_assembly",
    "集体经济组织成员大会",
    "Members' assembly of a rural collective",
    kind="collective",
    convenes=("collective",),
    eligible="stakeholders",
    least_age=ADULT,
    notice_days=10,
    material_days=10,
    majority=TWO_THIRDS,
    base="entitled",
    proxies=3,
    powers="collective",
    sources=build_citations_by_rule(
        "collectives", {26: "powers", 27: f"eligible notice_days {_COUNTING}", 46: "material_days"}
    ),
)
MEMBER_DELEGATES = _copy_procedure_with_changes(
    MEMBER_ASSEMBLY,
    "member_delegates",
    "集体经济组织成员代表大会",
    "Members' delegates of a rural collective",
    eligible="member_delegates",
    least_age=0,
    representatives_least=21,
    proxies=0,
    powers="collective_delegated",
    sources=build_citations_by_rule(
        "collectives", {28: "eligible representatives_least powers majority base", 46: "material_days"}
    ),
)


def _build_committee_appraisal_procedure(
    base_procedure: Procedure, code: str, title: str, title_en: str, source: str
) -> Procedure:
    """Build the procedure by which representatives appraise the committee; it passes no resolutions."""
    sources = {name: basis for name, basis in base_procedure.sources.items() if name != "majority"}
    return _copy_procedure_with_changes(
        base_procedure,
        code,
        title,
        title_en,
        phase="",
        majority=None,
        channels=(),
        powers="",
        posting_days=0,
        demand_representatives=None,
        every_months=12,
        supervisor_chairs=True,
        sources=sources | {"every_months": source, "supervisor_chairs": source},
    )


STATUTORY = (
    ASSEMBLY,
    _copy_procedure_with_changes(
        ASSEMBLY,
        "household_assembly",
        "居民会议（每户一位代表）",
        "Residents' assembly (one for each household)",
        eligible="households",
    ),
    DELEGATES,
    _build_committee_appraisal_procedure(
        DELEGATES,
        "yearly_appraisal",
        "居委会成员民主评议",
        "Yearly appraisal of the residents' committee",
        format_citation("residents", 37),
    ),
    VILLAGE_ASSEMBLY,
    _copy_procedure_with_changes(
        VILLAGE_ASSEMBLY,
        "village_households",
        "村民会议（每户一位代表）",
        "Villagers' assembly (one for each household)",
        eligible="households",
        quorum=TWO_THIRDS,
    ),
    VILLAGE_DELEGATES,
    _build_committee_appraisal_procedure(
        VILLAGE_DELEGATES,
        "village_appraisal",
        "村委会成员民主评议",
        "Yearly appraisal of the villagers' committee",
        format_citation("villagers", 38),
    ),
    VILLAGE_GROUP,
    _copy_procedure_with_changes(
        VILLAGE_GROUP,
        "group_households",
        "村民小组会议（每户一位代表）",
        "Village group meeting (one for each household)",
        eligible="households",
    ),
    _copy_procedure_with_changes(
        _VOTING,
        "supervisors",
        "居（村）务监督委员会会议",
        "Meeting of the supervising committee",
        kind="supervisors",
        convenes=("supervisors",),
        eligible="supervisors",
        powers="everyday",
        sources=build_citations_by_rule("residents", {30: "powers", 36: "eligible"}),
    ),
    OWNERS,
    _copy_procedure_with_changes(
        OWNERS,
        "owners_major",
        "业主大会（重大事项）",
        "Owners' meeting (major matters)",
        majority=Share(3, 4),
        powers="owners_major",
    ),
    MEMBER_ASSEMBLY,
    MEMBER_DELEGATES,
)
