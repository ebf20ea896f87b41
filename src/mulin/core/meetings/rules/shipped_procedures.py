"""The procedures a new installation starts with, and each figure's source. They are edited later, as data.

A figure is one rule of a procedure, such as `notice_days=3`. `sources` maps a figure's name to the law or practice
behind it. A figure without a source is Mulin's own default, and `UNVERIFIED` marks one that was not checked against
the official text. `docs/practices/procedures.md` says which texts were read.

The figures whose names do not explain them:

- `convenes` lists the kinds of organisation that may call the meeting, and `eligible` says who counts as a voter.
- `quorum` is the share of the entitled voters who must be present. `Share(1, 2)` is at least half and `HALF` is
  more than half: of 10 people, 5 and 6. `THIRD` and `TWO_THIRDS` are at least that share.
- `majority` is the share needed to pass a motion; a meeting without one does not vote. It is a share of the voters
  present or, with `base="entitled"`, of all who are entitled to vote. `channels` are the methods of voting.
- `notice_days` and `material_days` are how long before the meeting its notice and reading material are due. With
  `material_first`, late material stops the meeting from opening. `summary_days` is how soon the minutes are due,
  and `posting_days` is how long a resolution stays posted. Those named in `working` count working days.
- `powers="everyday"` lets a meeting decide everyday matters only. `powers="advises"` also lets it vote on any other
  subject, but only as a proposal to the meeting that decides.
- `affected_share` is the share of the listed representatives who must be affected by the matter.
- `steps` makes the procedure a sequence of meetings; it lists the codes of their procedures in order.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace

from django.utils.translation import gettext_noop

from mulin.core.meetings.rules.laws import format_citation
from mulin.core.meetings.rules.procedure import UNVERIFIED, Procedure
from mulin.core.meetings.rules.share import Share
from mulin.core.meetings.rules.statutory import EDITION, HALF, POSTING_DAYS, SINCE, STATUTORY, THIRD, TWO_THIRDS

ALL_VOTING_METHODS = ("hand", "paper", "secret")
COMMUNITY_CONVENORS = ("committee", "branch", "office")
PARTY = ("branch", "office")

WENLING = gettext_noop("温岭松门镇 1999 年以来民主恳谈会的做法（不是法规）")
NANTANG = gettext_noop("南塘、文华社区所用罗伯特议事规则的做法（不是法规）")
SHANGHAI = gettext_noop("上海市居民委员会工作条例第十六、十七、二十三条（2020 年文本）")
CONSULTING = format_citation("residents", 32)

_DEBATE_RULES = {"speech_seconds": 120, "speeches_each": 2, "alternate": True, "neutral_chair": True}
_DEBATE_SOURCES = dict.fromkeys(_DEBATE_RULES, NANTANG)


def _build_default_meeting_procedure(
    code: str, title: str, title_en: str, kind: str, *, sources: Mapping[str, str] | None = None, **facts: object
) -> Procedure:
    """Build the first version of a procedure; `facts` are its figures, as fields of `Procedure`."""
    return Procedure(code, SINCE, title, title_en, kind, edition=EDITION, sources=sources or {}, **facts)  # type: ignore[arg-type]


TALK = _build_default_meeting_procedure(
    code="talk",
    title="民生恳谈会",
    title_en="Residents' forum",
    kind="talk",
    phase="talk",
    convenes=COMMUNITY_CONVENORS,
    notice_days=3,
    speech_seconds=180,
    summary_days=7,
    sources={"convenes": CONSULTING, "eligible": WENLING, "majority": WENLING},
)
COUNCIL = _build_default_meeting_procedure(
    code="council",
    title="居民议事会",
    title_en="Residents' council",
    kind="council",
    phase="decide",
    convenes=COMMUNITY_CONVENORS,
    eligible="members",
    notice_days=3,
    material_days=2,
    quorum=TWO_THIRDS,
    majority=HALF,
    channels=ALL_VOTING_METHODS,
    summary_days=7,
    posting_days=POSTING_DAYS,
    powers="everyday",
    sources={
        "convenes": CONSULTING,
        "powers": format_citation("residents", 30),
        "posting_days": format_citation("residents", 34),
        "notice_days": UNVERIFIED,
        "material_days": UNVERIFIED,
        "quorum": UNVERIFIED,
        **_DEBATE_SOURCES,
    },
    **_DEBATE_RULES,
)
APPRAISAL = _build_default_meeting_procedure(
    code="appraisal",
    title="居民评议会",
    title_en="Review meeting",
    kind="appraisal",
    phase="appraise",
    convenes=COMMUNITY_CONVENORS,
    eligible="affected",
    notice_days=3,
    summary_days=7,
    sources={"eligible": SHANGHAI, "convenes": SHANGHAI},
)
MAJOR_HEARING = _build_default_meeting_procedure(
    code="major_hearing",
    title="重大事项听证会",
    title_en="Hearing on a major matter",
    kind="hearing",
    phase="decide",
    convenes=("office", "bureau"),
    eligible="representatives",
    notice_days=15,
    material_days=7,
    material_first=True,
    quorum=TWO_THIRDS,
    representatives_least=15,
    affected_share=THIRD,
    answer_opinions=True,
    speech_seconds=180,
    summary_days=7,
    working=("summary_days",),
    sources={
        **dict.fromkeys(
            ("notice_days", "quorum", "representatives_least", "affected_share", "answer_opinions"), UNVERIFIED
        ),
        "material_days": format_citation("decisions", 16),
        "summary_days": format_citation("land", 17, binds=False),
    },
)
DEFAULT_PROCEDURES = (
    _build_default_meeting_procedure(
        code="three_meetings",
        title="三会：恳谈、议事、评议",
        title_en="The three meetings",
        kind="talk",
        steps=("talk", "council", "appraisal"),
    ),
    TALK,
    COUNCIL,
    APPRAISAL,
    _build_default_meeting_procedure(
        code="hearing",
        title="居民听证会",
        title_en="Residents' hearing",
        kind="hearing",
        phase="decide",
        convenes=("committee", "office"),
        eligible="representatives",
        notice_days=7,
        material_days=7,
        quorum=TWO_THIRDS,
        affected_share=THIRD,
        answer_opinions=True,
        speech_seconds=180,
        summary_days=7,
        working=("summary_days",),
        sources={"convenes": CONSULTING, "material_days": format_citation("decisions", 16, binds=False)},
    ),
    MAJOR_HEARING,
    replace(
        MAJOR_HEARING,
        code="land_hearing",
        title="土地等自然资源事项听证会",
        title_en="Hearing on land and natural resources",
        notice_days=30,
        material_days=10,
        working=("material_days", "summary_days"),
        sources={
            **MAJOR_HEARING.sources,
            "notice_days": format_citation("land", 13),
            "material_days": format_citation("land", 15),
            "summary_days": format_citation("land", 17),
        },
    ),
    _build_default_meeting_procedure(
        code="mediation",
        title="协调会",
        title_en="Mediation",
        kind="mediation",
        convenes=("committee",),
        eligible="affected",
        notice_days=1,
        summary_days=3,
        consent=True,
        sources={"convenes": SHANGHAI, "consent": format_citation("mediation", 17, 23)},
    ),
    _build_default_meeting_procedure(
        code="party_three",
        title="党务公开三会：恳谈、议事、评议",
        title_en="The three open party meetings",
        kind="talk",
        steps=("party_talk", "party_council", "party_appraisal"),
    ),
    _build_default_meeting_procedure(
        code="party_talk",
        title="党员恳谈会",
        title_en="Members' forum",
        kind="talk",
        phase="talk",
        convenes=PARTY,
        eligible="party",
        notice_days=3,
        speech_seconds=180,
        summary_days=7,
    ),
    _build_default_meeting_procedure(
        code="party_council",
        title="党员议事会",
        title_en="Members' council",
        kind="council",
        phase="decide",
        convenes=PARTY,
        eligible="party",
        notice_days=3,
        quorum=TWO_THIRDS,
        majority=HALF,
        base="entitled",
        channels=ALL_VOTING_METHODS,
        summary_days=7,
        posting_days=7,
        powers="advises",
        sources={"quorum": UNVERIFIED, "majority": UNVERIFIED, "base": UNVERIFIED, **_DEBATE_SOURCES},
        **_DEBATE_RULES,
    ),
    _build_default_meeting_procedure(
        code="party_appraisal",
        title="党员评议会",
        title_en="Members' review meeting",
        kind="appraisal",
        phase="appraise",
        convenes=PARTY,
        eligible="party",
        notice_days=3,
        summary_days=7,
    ),
    *STATUTORY,
    _build_default_meeting_procedure(
        code="four_steps",
        title="四议两公开",
        title_en="Four discussions, two public notices",
        kind="party",
        steps=("branch_proposes", "committees_discuss", "members_review", "village_delegates"),
        sources={"steps": UNVERIFIED},
    ),
    _build_default_meeting_procedure(
        code="branch_proposes",
        title="党支部提议",
        title_en="The Party branch makes a proposal",
        kind="party",
        phase="decide",
        convenes=("branch",),
        eligible="party",
        quorum=Share(1, 2),
        base="entitled",
        sources=dict.fromkeys(("quorum", "majority", "base"), format_citation("branches", 11)),
        majority=HALF,
        channels=ALL_VOTING_METHODS,
        posting_days=7,
        powers="advises",
    ),
    _build_default_meeting_procedure(
        code="committees_discuss",
        title="村“两委”商议",
        title_en="Both committees discuss it",
        kind="party",
        phase="decide",
        convenes=("branch", "committee"),
        eligible="members",
        quorum=HALF,
        majority=HALF,
        channels=ALL_VOTING_METHODS,
        posting_days=POSTING_DAYS,
        powers="advises",
        sources={"posting_days": format_citation("villagers", 35)},
    ),
    _build_default_meeting_procedure(
        code="members_review",
        title="党员大会审议",
        title_en="Party members review it",
        kind="party",
        phase="decide",
        convenes=("branch",),
        eligible="party",
        notice_days=3,
        quorum=TWO_THIRDS,
        majority=HALF,
        base="entitled",
        channels=ALL_VOTING_METHODS,
        posting_days=7,
        powers="advises",
        sources={
            "quorum": UNVERIFIED,
            "majority": format_citation("branches", 11),
            "base": format_citation("branches", 11),
        },
    ),
)
SHIPPED = {procedure.code: procedure for procedure in DEFAULT_PROCEDURES}
