"""The rules of meetings: procedures, figure, source, the nearest case that is accepted and the nearest refused."""

from __future__ import annotations

import re
from dataclasses import replace

import pytest

from mulin.apps.deliberation.paper.pre_meeting import describe_speaking_rules
from mulin.core.meetings.queries.procedures import get_procedure_in_force
from mulin.core.meetings.rules.procedure_text import list_procedure_rules_for_display
from mulin.core.meetings.rules.shipped_procedures import COUNCIL, DEFAULT_PROCEDURES
from tests.laws import meeting_cases
from tests.laws.rule import Rule
from tests.markup import compact_markup

# Each takes the number of an article and returns its citation.
CITY = "《城市居民委员会组织法》第 {} 条".format
VILLAGE = "《村民委员会组织法》第 {} 条".format
CODE = "《民法典》第 {} 条".format
PROPERTY = "《物业管理条例》第 {} 条".format
LAND = "《自然资源听证规定》第 {} 条".format
DECISIONS = "《重大行政决策程序暂行条例》第 {} 条".format
BRANCH = "《中国共产党支部工作条例（试行）》第 {} 条".format
COLLECTIVE = "《农村集体经济组织法》第 {} 条".format
# What the page shows in place of a law: a local rule, a text that was not checked, and a practice of debate.
LOCAL = "本地规定"
UNREAD = "未核对原文"
NANTANG = "罗伯特议事规则的做法（不是法规）"

# Codes of procedures, separated by spaces.
ASSEMBLY = "assembly household_assembly"
VILLAGERS = "village_assembly village_households"
DELEGATES = "delegates yearly_appraisal"
VILLAGE_DELEGATES = "village_delegates village_appraisal"
GROUP = "village_group group_households"
OWNERS = "owners owners_major"
MAJOR = "major_hearing land_hearing"
SMALL = f"talk appraisal party_talk party_council party_appraisal supervisors {DELEGATES} {VILLAGE_DELEGATES} {GROUP}"
MEMBERS = "member_assembly member_delegates"

# Majorities as the page words them: over half of those present, and over half of those entitled to attend.
PRESENT = "在场有表决权人员超过一半"
ENTITLED = "应到人员超过一半"

# Agenda items, as changes to the item of `meeting_cases.powers`. Only some meetings may decide an important question
# for all residents. The party organisation must have discussed it, and representatives need the assembly's mandate.
FOR_EVERYBODY = {}  # such a question, with the discussion and the mandate
NOT_DISCUSSED_BY_PARTY = {"party_on": None}
WITHOUT_MANDATE = {"mandate_until": None}
EVERYDAY = {"subject": "everyday"}

# By a procedure's field: the codes of procedures, the figure as shown, its source, a case that is accepted and one that
# is refused. The function of the field's name in `meeting_cases` tries a case; the comments here say what a case is.
TABLE = {
    # Days between the notice and the meeting.
    "notice_days": [
        ("member_assembly", "提前 10 天", COLLECTIVE(27), 10, 9),
        ("member_delegates", "提前 10 天", LOCAL, 10, 9),
        (ASSEMBLY, "提前 10 天", CITY(26), 10, 9),
        (VILLAGERS, "提前 10 天", VILLAGE(25), 10, 9),
        (OWNERS, "提前 15 天", PROPERTY(14), 15, 14),
        ("land_hearing", "提前 30 天", LAND(13), 30, 29),
        ("major_hearing", "提前 15 天", UNREAD, 15, 14),
        ("hearing", "提前 7 天", LOCAL, 7, 6),
        ("council", "提前 3 天", UNREAD, 3, 2),
        (f"{SMALL} members_review", "提前 3 天", LOCAL, 3, 2),
        ("mediation", "提前 1 天", LOCAL, 1, 0),
    ],
    # The reason given for a notice of only one day.
    "short_notice": [
        (ASSEMBLY, "特殊情况", CITY(26), "围墙要倒", ""),
        (VILLAGERS, "特殊情况", VILLAGE(25), "要发大水", ""),
    ],
    # Calendar days between sending the papers and the meeting, which is on a Tuesday.
    "material_days": [
        (MEMBERS, "提前 10 天", COLLECTIVE(46), 10, 9),
        ("hearing major_hearing", "提前 7 天", DECISIONS(16), 7, 6),
        ("land_hearing", "提前 10 个工作日", LAND(15), 14, 13),
        ("council", "提前 2 天", UNREAD, 2, 1),
    ],
    # A voter's age.
    "least_age": [
        ("member_assembly", "满 18 周岁", LOCAL, 18, 17),
        (ASSEMBLY, "满 18 周岁", CITY(26), 18, 17),
        (VILLAGERS, "满 18 周岁", VILLAGE(25), 18, 17),
        (GROUP, "满 18 周岁", VILLAGE(32), 18, 17),
        (f"{DELEGATES} {VILLAGE_DELEGATES}", "满 18 周岁", LOCAL, 18, 17),
    ],
    # People present, of 48.
    "quorum": [
        ("member_assembly", "至少三分之二", COLLECTIVE(27), 32, 31),
        ("member_delegates", "至少三分之二", LOCAL, 32, 31),
        (DELEGATES, "至少三分之二", CITY(29), 32, 31),
        (VILLAGE_DELEGATES, "至少三分之二", VILLAGE(30), 32, 31),
        (ASSEMBLY, "超过一半", CITY(27), 25, 24),
        ("village_assembly", "超过一半", VILLAGE(26), 25, 24),
        ("village_households", "至少三分之二", VILLAGE(26), 32, 31),
        (GROUP, "至少三分之二", VILLAGE(32), 32, 31),
        (OWNERS, "至少三分之二", CODE(278), 32, 31),
        ("branch_proposes", "至少一半", BRANCH(11), 24, 23),
        (f"council party_council members_review {MAJOR}", "至少三分之二", UNREAD, 32, 31),
        ("hearing supervisors", "至少三分之二", LOCAL, 32, 31),
        ("committees_discuss", "超过一半", LOCAL, 25, 24),
    ],
    # Votes in favour, when 40 of 48 vote.
    "majority": [
        ("member_assembly", "应到人员至少三分之二", COLLECTIVE(27), 32, 31),
        ("member_delegates", "应到人员至少三分之二", COLLECTIVE(28), 32, 31),
        (ASSEMBLY, PRESENT, CITY(27), 21, 20),
        ("delegates", PRESENT, CITY(29), 21, 20),
        (VILLAGERS, PRESENT, VILLAGE(26), 21, 20),
        ("village_delegates", PRESENT, VILLAGE(30), 21, 20),
        (GROUP, PRESENT, VILLAGE(32), 21, 20),
        ("owners", "参与表决人员超过一半", CODE(278), 21, 20),
        ("owners_major", "参与表决人员至少 3/4", CODE(278), 30, 29),
        ("branch_proposes members_review", ENTITLED, BRANCH(11), 25, 24),
        ("party_council", ENTITLED, UNREAD, 25, 24),
        ("council supervisors committees_discuss", PRESENT, LOCAL, 21, 20),
    ],
    # Of 48 owners of 3,000 square metres: (how many vote, the area that votes, the area that agrees).
    "by_area": [
        (OWNERS, "人数和面积都须达到", CODE(278), (32, 2000, 1900), (31, 2000, 1900)),
        (OWNERS, "人数和面积都须达到", CODE(278), (32, 2000, 1900), (32, 1999, 1900)),
        ("owners", "人数和面积都须达到", CODE(278), (32, 2000, 1001), (32, 2000, 1000)),
        ("owners_major", "人数和面积都须达到", CODE(278), (32, 2000, 1500), (32, 2000, 1499)),
    ],
    # Representatives, beside 7 committee members.
    "representatives_share": [
        (DELEGATES, "至少 4/5", CITY(28), 28, 27),
        (VILLAGE_DELEGATES, "至少 4/5", VILLAGE(29), 28, 27),
    ],
    # Women, on a roll of 48.
    "women_share": [(VILLAGE_DELEGATES, "至少三分之一", VILLAGE(29), 16, 15)],
    # Representatives on the roll.
    "representatives_least": [
        (MAJOR, "至少 15 名", UNREAD, 15, 14),
        ("member_delegates", "至少 21 名", COLLECTIVE(28), 21, 20),
    ],
    # Representatives whom the agenda affects, of 15.
    "affected_share": [(MAJOR, "至少三分之一", UNREAD, 5, 4), ("hearing", "至少三分之一", LOCAL, 5, 4)],
    # Signatures, among 1,000 adults.
    "demand_share": [
        (ASSEMBLY, "至少 1/10", CITY(26), 100, 99),
        (VILLAGERS, "至少 1/10", VILLAGE(25), 100, 99),
        (OWNERS, "至少 1/5", PROPERTY(13), 200, 199),
    ],
    # Signatures, among 41 representatives.
    "demand_representatives": [
        (ASSEMBLY, "至少三分之一", CITY(26), 14, 13),
        (VILLAGERS, "至少三分之一", VILLAGE(25), 14, 13),
        ("delegates", "至少 1/5", CITY(28), 9, 8),
        ("village_delegates", "至少 1/5", VILLAGE(30), 9, 8),
    ],
    # The day of the next meeting, after one in November 2026. Periods are calendar quarters, half-years or years, and
    # the meeting is due by the end of the next one. For example, after July to December that is 30 June.
    "every_months": [
        ("delegates", "每 6 个月", CITY(28), "2027-06-30", "2027-07-01"),
        ("village_delegates", "每 3 个月", VILLAGE(30), "2027-03-31", "2027-04-01"),
        (VILLAGERS, "每 12 个月", VILLAGE(25), "2027-12-31", "2028-01-01"),
        ("yearly_appraisal", "每 12 个月", CITY(37), "2027-12-31", "2028-01-01"),
        ("village_appraisal", "每 12 个月", VILLAGE(38), "2027-12-31", "2028-01-01"),
    ],
    # An agenda item. The further subjects are the ordinary and the major decisions of flat owners ("owners" and
    # "owners_major"), a rural collective's business ("collective"), and what only all its members may decide
    # ("members_only").
    "powers": [
        ("member_assembly", "全部事务", COLLECTIVE(26), {"subject": "members_only"}, FOR_EVERYBODY),
        ("member_delegates", "五项除外", COLLECTIVE(28), {"subject": "collective"}, {"subject": "members_only"}),
        (f"{ASSEMBLY} delegates", "先经党组织", CITY(30), FOR_EVERYBODY, NOT_DISCUSSED_BY_PARTY),
        (f"{VILLAGERS} village_delegates", "先经党组织", VILLAGE(28), FOR_EVERYBODY, NOT_DISCUSSED_BY_PARTY),
        ("delegates", "授权的事", CITY(30), FOR_EVERYBODY, WITHOUT_MANDATE),
        ("village_delegates", "授权的事", VILLAGE(28), FOR_EVERYBODY, WITHOUT_MANDATE),
        ("council supervisors", "日常事务", CITY(30), EVERYDAY, FOR_EVERYBODY),
        (GROUP, "日常事务", VILLAGE(28), EVERYDAY, FOR_EVERYBODY),
        ("owners", "使用维修资金", CODE(278), {"subject": "owners"}, {"subject": "owners_major"}),
        ("owners_major", "筹集维修资金", CODE(278), {"subject": "owners_major"}, FOR_EVERYBODY),
        (
            "party_council branch_proposes committees_discuss members_review",
            "只提出建议",
            LOCAL,
            EVERYDAY,
            FOR_EVERYBODY,
        ),
    ],
    # Seconds of one speech.
    "speech_seconds": [
        ("council party_council", "每次 2 分钟", NANTANG, 120, 121),
        (f"talk party_talk hearing {MAJOR}", "每次 3 分钟", LOCAL, 180, 181),
    ],
    # Speeches of one person on one item.
    "speeches_each": [("council party_council", "每人最多 2 次", NANTANG, 2, 3)],
    # Calendar days from the meeting, on a Tuesday, to its minutes.
    "summary_days": [
        (MAJOR, "后 7 个工作日", LAND(17), 9, 10),
        ("hearing", "后 7 个工作日", LOCAL, 9, 10),
        (f"{SMALL} council {ASSEMBLY} {VILLAGERS} {OWNERS} {MEMBERS}", "后 7 天", LOCAL, 7, 8),
        ("mediation", "后 3 天", LOCAL, 3, 4),
    ],
    # Days for which the result is posted.
    "posting_days": [
        (f"{ASSEMBLY} delegates council", "公示 15 天", CITY(34), 15, 14),
        (f"{VILLAGERS} village_delegates committees_discuss", "公示 15 天", VILLAGE(35), 15, 14),
        (f"{GROUP} {OWNERS} {MEMBERS} supervisors", "公示 15 天", LOCAL, 15, 14),
        ("party_council branch_proposes members_review", "公示 7 天", LOCAL, 7, 6),
    ],
}


def list_table_rules(procedure_code):
    """Return a rule for each row of the table that names the procedure."""
    rules = []
    for field_name, rows in TABLE.items():
        allows = getattr(meeting_cases, field_name)
        for codes, figure, source, accepted, refused in rows:
            if procedure_code in codes.split():
                rules.append(Rule(field_name, figure, source, allows, accepted, refused))
    return rules


def read_html_by_rule_name(client, procedure):
    """Return what the procedure's page shows beside the title of each rule."""
    # A row of the page: <th scope="row">title</th>the figure and its source</tr>
    page = compact_markup(client.get(f"/procedures/{procedure.code}/").text)
    html_by_title = dict(re.findall(r'<th scope="row">(.*?)</th>(.*?)</tr>', page))
    return {rule.name: html_by_title[rule.title] for rule in list_procedure_rules_for_display(procedure)}


# A procedure with `steps` is only a sequence of other procedures, and has no page of its own.
@pytest.mark.django_db
@pytest.mark.parametrize("code", [procedure.code for procedure in DEFAULT_PROCEDURES if not procedure.steps])
def test_a_procedure_applies_and_shows_the_figures_of_the_table(code, client):
    procedure = get_procedure_in_force(code, meeting_cases.DAY)
    rules = list_table_rules(code)

    fields_with_a_figure = {field_name for field_name in TABLE if getattr(procedure, field_name)}
    assert {rule.name for rule in rules} == fields_with_a_figure

    html_by_rule = read_html_by_rule_name(client, procedure)
    for rule in rules:
        rule.check(procedure)
        rule.check_shown(html_by_rule[rule.name])
        # An organisation law is shown as binding from the year it took effect; a local figure as adjustable.
        if "组织法" in rule.source:
            year_in_force = 2025 if "集体" in rule.source else 2026
            assert re.search(f"{year_in_force}.*起.*法定要求", html_by_rule[rule.name])
        elif rule.source in (LOCAL, UNREAD, NANTANG):
            assert "本地可调整" in html_by_rule[rule.name]


def test_the_notice_does_not_round_a_local_speaking_time():
    assert "每次 1:30 分钟" in describe_speaking_rules(replace(COUNCIL, speech_seconds=90))
