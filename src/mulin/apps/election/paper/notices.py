"""The notices posted before and after an election's vote, and the blank forms for voters."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from dataclasses import replace
from datetime import timedelta
from itertools import groupby

from django.utils.text import Truncator
from django.utils.translation import gettext as _

from mulin.apps.election.paper.page_layout import ElectionLetterhead
from mulin.apps.election.queries import count, schedule, voter_register
from mulin.apps.election.queries.election_file import ElectionFile
from mulin.apps.election.rules import result_text, rules_text
from mulin.apps.election.rules.defaults import ElectionRules
from mulin.apps.election.rules.preparation import NOTICES
from mulin.core.i18n.date_formats import format_full_date
from mulin.core.i18n.language import is_english_active
from mulin.core.meetings.models import Capacity
from mulin.core.places.models import Kind
from mulin.core.refusals import require
from mulin.engines.typeset import (
    Block,
    Column,
    Facts,
    Framed,
    Heading,
    ListSheet,
    Paragraph,
    Point,
    Points,
    Poster,
    Record,
    Signing,
    Table,
)

NAMES_PER_LINE = 6  # names in a line of the voters' list
_SIGNATURE_LINES = 12  # on the blank nomination form


def _build_election_summary_block(frame: ElectionLetterhead) -> Facts:
    state = frame.file.state
    electorate = rules_text.get_election_rule_description(state.rules, "code").words  # who elects under these rules
    return Facts(
        [
            (_("时间"), frame.when),
            (_("地点"), state.room),
            (_("名额"), schedule.describe_election_seats(state)),
            (_("选举人"), electorate),
        ]
    )


def _build_election_rules_block(frame: ElectionLetterhead, *names: str) -> Points:
    descriptions = [
        description
        for description in rules_text.list_election_rule_descriptions(frame.file.state.rules)
        if description.name in names
    ]
    return Points(
        [Point(_("%(title)s：%(words)s") % vars(description), description.ground) for description in descriptions]
    )


def build_election_day_notice(frame: ElectionLetterhead) -> list[Poster]:
    """Build the notice of the election day and the deadlines that precede it."""
    dates = Table(
        [Column(_("最迟日期"), share=2), Column(_("事项安排"), share=3)],
        [[format_full_date(planned.day), planned.title] for planned in schedule.list_election_dates(frame.file.state)],
    )
    return [
        frame.build_poster(
            NOTICES["day"],
            [_build_election_summary_block(frame), dates, _build_election_rules_block(frame, "proposers", "proxies")],
        )
    ]


def _summarize_candidate_platform(candidate: schedule.CandidateRow) -> str:
    """Return the beginning of a candidate's statement followed by all the pledges."""
    parts = [Truncator(candidate.record.speech).chars(200)]
    for pledge in candidate.pledges:
        deadline = _("%(day)s前") % {"day": format_full_date(pledge.due_on)} if pledge.due_on else ""
        words = _("%(name)s（%(note)s）") % {"name": pledge.text, "note": deadline} if deadline else pledge.text
        parts.append(_("%(title)s：%(words)s") % {"title": _("竞选承诺"), "words": words})
    return "　".join(part for part in parts if part)


def build_candidates_notice(frame: ElectionLetterhead) -> list[Poster]:
    """Build the notice of the candidates with proposers and pledges; all names head the first page."""
    candidates = [
        candidate for candidate in schedule.list_candidate_rows(frame.file) if not candidate.withdrawal_reason
    ]
    # Being recommended makes nobody a candidate.
    if frame.file.state.rules.recommends and any(candidate.checked for candidate in candidates):
        candidates = [candidate for candidate in candidates if candidate.checked or candidate.needs_recheck]

    names_by_post = defaultdict(list)
    rows = []
    for candidate in candidates:
        check_status = _("%(who)s审查") % {"who": candidate.record.checker} if candidate.checked else _("待审查")
        if candidate.has_departed:
            check_status = _("已迁出或去世")
        else:
            names_by_post[candidate.posts].append(str(candidate.record))
        rows.append(
            [
                str(candidate.record),
                _("，").join([candidate.proposed, check_status]),
                _summarize_candidate_platform(candidate),
            ]
        )

    blocks: list[Block] = [_build_election_summary_block(frame)]
    if rows:
        lines = (
            _("%(title)s：%(words)s") % {"title": posts, "words": _("、").join(names)}
            for posts, names in names_by_post.items()
        )
        columns = [Column(_("姓名"), share=3), Column(_("提名和审查"), share=4), Column(_("设想和承诺"), share=11)]
        blocks += [Framed("\n".join([_("候选人"), *lines]), _("候选人按姓氏笔画排列。")), Table(columns, rows)]

    return [frame.build_poster(NOTICES["candidates"], blocks, paper="A3")]


def build_voting_notice(frame: ElectionLetterhead) -> list[Poster]:
    """Build the notice on where and how to vote, and on what the count does and does not prove."""
    file = frame.file
    blocks: list[Block] = [_build_election_summary_block(frame)]
    if not file.state.rules.in_hall and file.state.boxes:
        rows = []
        for box in file.row.boxes.filter(order__in=file.state.boxes).prefetch_related("places"):
            served_places = _("、").join(place.title for place in box.places.all()) or _("其他选民")
            voters = _("为行动不便的选民上门服务") if box.mobile else served_places
            rows.append([box.name, voters])
        blocks.append(Table([Column(_("投票地点"), share=2), Column(_("适用选民"), share=3)], rows))

    blocks += [
        Paragraph(describe_ballot_marking() + _("会场设有秘密写票处。本人不便填写选票的，可以请信任的人代写。")),
        _build_election_rules_block(frame, "turnout", "majority", "void"),
        Heading(_("计票和监督说明")),
        Points([Point(sentence) for sentence in result_text.describe_what_ballot_count_proves()]),
    ]
    return [frame.build_poster(NOTICES["voting"], blocks, paper="A3")]


def describe_ballot_marking() -> str:
    """Return the instructions for marking a ballot, identical on the notice and on the ballot."""
    return _(
        "赞成画 ○，反对画 ×，不画为弃权。另选他人的，请在空格内写上姓名并画 ○。每个职务画 ○ 的人数不得多于应选名额。"
    )


def _build_votes_table(report: count.VoteReport) -> Table:
    """Build a result's table with a row per name and, if several tables counted, each one's votes in favour."""
    has_several_piles = len(report.vote.piles) > 1  # a pile is the totals of one or more counting tables
    if is_english_active():
        widths = {"post": 7, "name": 8, "sum": 5, "result": 12}
    else:
        widths = {"post": 4, "name": 10, "sum": 3, "result": 10}

    columns = [Column(_("职务"), share=widths["post"]), Column(_("姓名"), share=widths["name"])]
    blank_title = _("未推荐") if report.vote.recommending else _("弃权")
    columns += [
        Column(title, share=widths["sum"], align="center") for title in (_("赞成"), _("反对"), blank_title, _("无效"))
    ]
    if has_several_piles:
        columns.append(Column(_("各桌赞成"), share=6, align="center"))
    has_outcomes = any(row.outcome_text for post in report.posts for row in post.rows)  # a recommendation has none
    if has_outcomes:
        columns.append(Column(_("结果"), share=widths["result"]))

    name_with_note = _("%(name)s（%(note)s）")
    rows = []
    for post in report.posts:
        for row in post.rows:
            name = name_with_note % {"name": row.name, "note": _("另选人")} if row.line.written else row.name
            cells = [post.title, name, *map(str, (row.line.yes, row.line.no, row.line.blank, row.line.void))]
            if has_several_piles:
                cells.append(" + ".join(str(pile.yes) for pile in row.piles))
            rows.append([*cells, row.outcome_text] if has_outcomes else cells)

    return Table(columns, rows)


def _join_into_paragraph(sentences: list[str]) -> Paragraph:
    separator = " " if is_english_active() else ""
    return Paragraph(separator.join(sentence.strip() for sentence in sentences))


def _describe_ballot_figures(report: count.VoteReport) -> list[str]:
    """Return the sentences on how many ballots there were: in all, void, in each box and at the counting tables."""
    vote = report.vote
    sentences = [report.papers] if vote.entitled else []
    if report.sums:
        counts = {"void": report.sums.void, "decided": len(vote.ruled_ballots)}
        sentences += [_("其中整张无效 %(void)s 张，经监票人认定 %(decided)s 张。") % counts, report.method]

    clauses = [
        _("%(box)s发出 %(issued)s 张、收回 %(returned)s 张") % {"box": name, **vars(figures)}
        for name, figures in report.boxes
    ]
    if len(vote.piles) > 1:
        pile_clause = _("第 %(tables)s 桌计 %(n)s 张")
        clauses += [
            pile_clause % {"tables": _("、").join(map(str, pile.tables)), "n": pile.sums.papers} for pile in vote.piles
        ]
    if clauses:
        sentences.append(_("；").join(clauses) + _("。"))

    return sentences


def _build_vote_report_blocks(report: count.VoteReport, rules: ElectionRules) -> Iterator[Block]:
    yield Heading(report.title)
    if report.set_aside:
        yield Paragraph(report.set_aside)

    yield _join_into_paragraph(_describe_ballot_figures(report))
    if report.posts:
        yield _build_votes_table(report)

    has_ballots_void_for_one_post = report.sums and any(post.void > report.sums.void for post in report.posts)
    if has_ballots_void_for_one_post:
        yield Paragraph(rules_text.format_rule_citation(rules, "void"))
    if report.notes:
        yield _join_into_paragraph(report.notes)


def build_election_result_notice(frame: ElectionLetterhead) -> list[Poster]:
    """Build the result notice: the winners, and every vote with its figures and rules."""
    file = frame.file
    state = frame.file.state
    blocks: list[Block] = []
    if winners := schedule.list_winners_by_office(file):
        heading = _("当选人员")
        term = _("任期 %(n)s 年。") % {"n": state.rules.term_years}
        vacancy_note = _("尚有 %(n)s 个缺额。") % {"n": state.open_seats} if state.open_seats else ""
        names = "\n".join(
            _("%(title)s：%(words)s") % {"title": post, "words": winner_names} for post, winner_names in winners
        )
        blocks.append(Framed(f"{heading}\n{names}", note=term + vacancy_note, tone="good"))

    blocks.append(
        Paragraph(f"{frame.when} · {state.room} · {state.rules.name} · {schedule.describe_election_seats(state)}")
    )
    reports = count.list_vote_reports_valid_first(file)
    for report in reports:
        blocks += _build_vote_report_blocks(report, state.rules)
    if not reports:
        blocks.append(Paragraph(_("暂无选举结果。")))

    withdrawals = [
        f"{candidate.record} {candidate.withdrawal_reason}"
        for candidate in schedule.list_candidate_rows(file)
        if candidate.withdrawal_reason
    ]
    if withdrawals:
        blocks.append(Paragraph(_("退出人员：%(who)s") % {"who": _("；").join(withdrawals)}))

    if state.approved_by:
        blocks.append(Paragraph(_("批准单位：%(body)s。") % {"body": state.approved_by}))
    blocks += [Paragraph(ruling) for ruling in count.describe_result_objection_rulings(file)]
    blocks.append(Paragraph(rules_text.describe_how_to_object(state.rules)))
    blocks.append(Signing([_("监票人"), _("主持人")]))

    # `begun_on` is the day on which the winners took office. A copy printed after that keeps this date.
    dated_frame = replace(frame, day=state.begun_on or frame.day)
    return [dated_frame.build_poster(NOTICES["result"], blocks, paper="A3")]


def _list_voters_with_buildings(file: ElectionFile) -> list[tuple[str, str]]:
    """Return each voter's building or hamlet and name; door numbers are kept off the posted list."""
    titles = {place.pk: title for place, title in voter_register.list_community_subplaces(file)}
    buildings_and_names = []
    for voter in voter_register.list_voters_by_door(file):
        place = voter.person.place if voter.person else None
        if place and place.kind == Kind.DOOR:
            place = place.parent
        building = titles.get(place.pk, place.title) if place else ""
        buildings_and_names.append((building, voter.name))

    return buildings_and_names


def build_posted_voter_list(frame: ElectionLetterhead) -> list[ListSheet]:
    """Build the voter list for posting, several neighbours to a line so that thousands fit a notice board."""
    file = frame.file
    rules = frame.file.state.rules
    # Only an election by the residents' representatives has a meeting. Its voters are on that meeting's roll.
    representatives_meeting = file.row.meeting
    if representatives_meeting:
        representatives = representatives_meeting.roll.filter(capacity=Capacity.REPRESENTATIVE).order_by("pk")
        homes_and_names = [("", representative.name) for representative in representatives]
    else:
        homes_and_names = _list_voters_with_buildings(file)

    require(homes_and_names, _("名单中暂无人员。"))

    shows_homes = not representatives_meeting  # representatives are listed without an address
    columns = [Column(_("姓名"), share=4)] * NAMES_PER_LINE
    if shows_homes:
        columns.insert(0, Column(_("住址"), share=7))

    rows = []
    for home, neighbours in groupby(homes_and_names, key=lambda home_and_name: home_and_name[0]):
        names = [name for _home, name in neighbours]
        for start in range(0, len(names), NAMES_PER_LINE):
            line_names = names[start : start + NAMES_PER_LINE]
            line_names += [""] * (NAMES_PER_LINE - len(line_names))
            rows.append([home, *line_names] if shows_homes else line_names)

    intro = [_("投票时间 %(when)s，选民共 %(n)s 人。") % {"when": frame.when, "n": len(homes_and_names)}]
    if rules.objection_days:
        deadline = file.state.objections_until or frame.day + timedelta(days=rules.objection_days)
        ruling_rule = rules_text.get_election_rule_description(rules, "ruling_days")
        how_to_object = _("对名单有异议的，请于 %(day)s前（含当天）向选举委员会申诉。")
        when_ruled = _("选举委员会将在 %(period)s内作出处理决定（%(ground)s）。")
        intro.append(
            how_to_object % {"day": format_full_date(deadline)}
            + when_ruled % {"period": ruling_rule.words, "ground": ruling_rule.ground}
        )

    return [frame.build_list_sheet(NOTICES["list"], columns, rows, intro, row_mm=6, number_head=_("行"))]


def build_proxy_voter_list(frame: ElectionLetterhead) -> list[ListSheet]:
    """Build the posted list of proxies and their holders."""
    rows = [[voter.name, voter.holder.name] for voter in voter_register.list_voters_by_door(frame.file) if voter.holder]
    intro = [
        _("共 %(n)s 人委托投票。") % {"n": len(rows)}
        + rules_text.format_rule_citation(frame.file.state.rules, "proxies")
    ]
    columns = [Column(_("委托人")), Column(_("受托人"))]
    blank_rows = 0 if rows else 1
    return [frame.build_list_sheet(NOTICES["proxies"], columns, rows, intro, blank_rows=blank_rows)]


def build_voter_list_rulings_notice(frame: ElectionLetterhead) -> list[Record]:
    """Build the notice of rulings on objections to the voter list, without the objectors' names or texts."""
    objections_with_states = zip(
        frame.file.row.objections.select_related("ruling"), frame.file.state.objections, strict=True
    )
    rows = []
    for objection, objection_state in objections_with_states:
        is_about_result = objection_state.vote
        if objection.ruling and not is_about_result:
            verdict = _("成立，更正名单") if objection_state.upheld else _("不成立")
            rows.append([format_full_date(objection.on), verdict, objection.ruling.text])

    require(rows, _("暂无已处理的申诉。"))
    table = Table([Column(_("收到日期"), share=3), Column(_("结果"), share=3), Column(_("理由"), share=6)], rows)
    return [frame.build_record_sheet(NOTICES["rulings"], [table, Signing([_("选举委员会")])])]


def build_blank_election_forms(frame: ElectionLetterhead) -> list[Record]:
    """Build the blank forms for an objection, a nomination with signatures, and a proxy."""
    rules = frame.file.state.rules

    def build_blank_fields(*labels: str) -> Facts:
        return Facts([(name, "") for name in labels])

    signature_columns = [Column(_("姓名")), Column(_("门牌")), Column(_("签名"))]
    signatures_table = Table(signature_columns, [["", "", ""]] * _SIGNATURE_LINES, row_mm=12)
    reason_box = Table([Column(_("申诉事由"))], [[""]], row_mm=70)
    signing = Signing([_("签名"), _("日期")])

    sheets = [
        frame.build_record_sheet(
            _("选民名单申诉表"), [build_blank_fields(_("姓名"), _("门牌"), _("电话")), reason_box, signing]
        ),
        frame.build_record_sheet(
            _("联名提名表"),
            [
                build_blank_fields(_("候选人"), _("职务")),
                Paragraph(rules_text.format_rule_citation(rules, "proposers")),
                signatures_table,
            ],
        ),
    ]

    if rules.proxies:
        declaration = Paragraph(
            _("本人因选举期间外出，委托以下选民代为投票。") + rules_text.format_rule_citation(rules, "proxies")
        )
        party_fields = build_blank_fields(_("委托人"), _("门牌"), _("受托人"), _("门牌"))
        sheets.append(
            frame.build_record_sheet(
                _("委托投票书"), [declaration, party_fields, Signing([_("委托人"), _("受托人"), _("日期")])]
            )
        )

    return sheets
