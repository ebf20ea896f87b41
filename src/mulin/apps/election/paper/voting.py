"""Election day printouts: ballots, voter signature sheets, box records, tally sheets and seat codes."""

from __future__ import annotations

from collections import defaultdict

from django.db.models import QuerySet
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.election.actions.counting import compute_counting_seat_access_code
from mulin.apps.election.models import Box, Seat, Voter
from mulin.apps.election.paper.notices import describe_ballot_marking
from mulin.apps.election.paper.page_layout import ElectionLetterhead
from mulin.apps.election.queries import voter_register
from mulin.apps.election.queries.election_file import ElectionFile
from mulin.apps.election.rules import result_text, rules_text
from mulin.apps.election.rules.state import Vote
from mulin.apps.election.rules.voting import get_running_vote
from mulin.core.refusals import require
from mulin.engines.typeset import (
    Block,
    Column,
    Contest,
    ElectionBallot,
    Facts,
    Framed,
    ListSheet,
    Paragraph,
    Record,
    Signing,
    Table,
)

BALLOTS_PER_FILE = 200


def build_election_ballots(frame: ElectionLetterhead, first: int) -> list[ElectionBallot]:
    """Build the running vote's ballots from a given stub number on; withdrawn names stay, so all look alike."""
    file = frame.file
    vote = frame.file.state.running_vote
    if vote is None or first < 1:
        return []

    heading = _("%(post)s（推荐 %(n)s 名）") if vote.recommending else _("%(post)s（选 %(n)s 名）")
    contests = [
        Contest(
            title=heading % {"post": rules_text.get_elected_office_title(file.state.rules, post.key), "n": post.seats},
            names=[(file.candidates[key].name, file.candidates[key].note) for key in post.names],
            blanks=post.seats,
        )
        for post in vote.posts
    ]

    if vote.recommending:
        title = _("推荐票")
        marking_rule = _(
            "本票仅用于推荐，不是正式选举。请为您推荐的人选画 ○；推荐他人的，"
            "请在空格内写上姓名并画 ○。每个职务的推荐人数不得多于名额。"
        )
        write_in_label = _("推荐他人")
    else:
        title = _("选票")
        marking_rule = _("候选人按姓氏笔画排列。") + describe_ballot_marking()
        write_in_label = _("另选他人")
    last = min(vote.printed, first + BALLOTS_PER_FILE - 1)

    return [
        ElectionBallot(
            election=str(file.row),
            title=title,
            vote=result_text.format_vote_title(file.state, vote),
            contests=contests,
            rule=marking_rule + _("请勿签名。"),
            write_in=write_in_label,
            seal=_("盖章处"),
            stub=_("存根 第 %(n)s 号") % {"n": f"{stub_number:04}"},
            tear=_("发放时沿虚线撕下，存根由工作人员留存"),
            number=file.number,
        )
        for stub_number in range(first, last + 1)
    ]


def build_voter_signature_sheets(frame: ElectionLetterhead) -> list[ListSheet]:
    """Build each box's sheet on which voters sign for ballots; a proxy is listed right below its holder."""
    stations = voter_register.StationAssigner(frame.file)
    voters = voter_register.list_voters_by_door(frame.file)
    voters_by_holder: dict[int | None, list[Voter]] = defaultdict(list)
    for voter in voters:
        voters_by_holder[voter.holder_id].append(voter)

    rows_by_box: dict[Box | None, list[list[str]]] = defaultdict(list)
    for voter in voters_by_holder[None]:  # those who vote in person
        givers = voters_by_holder.get(voter.pk, ())  # those whose proxy this voter holds
        for signed_for in (voter, *givers):
            proxy_note = _("由%(name)s代投") % {"name": voter.name} if signed_for != voter else ""
            door = signed_for.person.place.title if signed_for.person else ""
            rows_by_box[stations.find_voter_box(voter)].append([signed_for.name, door, proxy_note, ""])

    require(rows_by_box, _("名单中暂无人员。"))
    columns = [
        Column(_("姓名"), share=3),
        Column(_("门牌"), share=4),
        Column(_("委托情况"), share=3),
        Column(_("领票签名"), share=4),
    ]
    intro = _("共 %(n)s 人。不在本表的选民不在此领票。请勿记录存根号。")
    return [
        frame.build_list_sheet(
            _("领票签名表 %(box)s") % {"box": box or ""},
            columns,
            rows_by_box[box],
            [intro % {"n": len(rows_by_box[box])}],
            row_mm=11,
        )
        for box in (*stations.boxes, None)
        if rows_by_box[box]
    ]


def build_ballot_box_custody_forms(frame: ElectionLetterhead) -> list[Record]:
    """Build the sheet that travels with each ballot box, recording its custodians and ballot figures."""
    file = frame.file
    sheets = []
    vote = get_running_vote(file.state, "voting", "counting")
    columns = [Column(_("时间"), share=2), Column(_("封条号"), share=2), Column(_("保管人员签名"), share=5)]
    figure_labels = (_("发出张数"), _("写错换回张数"), _("剩余张数"), _("收回张数"))

    for order in file.state.boxes:
        box = file.boxes[order]
        papers = vote.boxes.get(order)
        rows = [
            [f"{timezone.localtime(handover.at):%m-%d %H:%M}", handover.seal, handover.keepers]
            for handover in box.custody.filter(vote=vote.number)
        ]
        blank_rows = [["", "", ""]] * 4
        figures = [""] * len(figure_labels)
        if papers:
            figures = [str(figure) for figure in (papers.issued, papers.spoiled, papers.left, papers.returned)]

        blocks: list[Block] = [
            Paragraph(_("投票前当众查验空箱并加封。每次交接须查验封条，并登记一行。")),
            Table(columns, [*rows, *blank_rows], row_mm=13),
            Facts(list(zip(figure_labels, figures, strict=True))),
            Signing([_("监票人")]),
        ]
        sheets.append(frame.build_record_sheet(_("票箱记录 %(box)s") % {"box": box}, blocks))

    return sheets


def _list_tally_sheet_rows(file: ElectionFile, vote: Vote) -> list[list[str]]:
    """Return a row for each printed name, numbered as on the ballot, and blank rows for each post's write-ins."""
    rows = []
    line_numbers = {line: number for number, line in enumerate(vote.ballot.lines, 1)}
    for post in vote.posts:
        office_title = rules_text.get_elected_office_title(file.state.rules, post.key)
        for key in post.names:
            numbered_name = f"{line_numbers[post.key, key]}　{file.get_candidate_name(key)}"
            withdrawn_note = _("已退出") if key in vote.ballot.struck else ""
            rows.append([office_title, numbered_name, withdrawn_note, "", ""])
        write_in_row_count = post.seats + 2 if vote.recommending else 1
        rows += [[office_title, "", "", "", ""]] * write_in_row_count
    return rows


def build_counting_table_tally_sheets(frame: ElectionLetterhead) -> list[Record]:
    """Build a tally sheet per counting table, for counting by hand alongside the devices or in a power cut."""
    file = frame.file
    vote = get_running_vote(file.state, "voting", "counting")
    rows = _list_tally_sheet_rows(file, vote)

    office_titles = [rules_text.get_elected_office_title(file.state.rules, post.key) for post in vote.posts]
    # `vote.on_paper` holds the numbers of the tables that tally on paper and type in only their totals. A ballot may
    # be void for one post and valid for the others, so with several posts those totals include such a count per post.
    has_paper_table = bool(vote.on_paper)
    spoiled_fields = []
    if len(office_titles) > 1 and has_paper_table:
        spoiled_fields = [
            (_("仅%(post)s一栏无效的张数") % {"post": office_title}, "") for office_title in office_titles
        ]

    columns = [
        Column(_("职务"), share=3),
        Column(_("姓名"), share=7),
        Column(_("赞成（画“正”字）"), share=8),
        Column(_("反对"), share=3),
        Column(_("赞成合计"), share=3),
    ]
    blocks: list[Block] = [
        Paragraph(_("唱票人用铅笔在每张选票背面从 1 起编写序号，先念序号，再唱票。") + _("另选人请填写在空行内。")),
        Table(columns, rows, row_mm=12),
        Facts([(_("本桌选票总数"), ""), (_("整张无效"), ""), *spoiled_fields]),
        Signing([str(label) for label in Seat.Role.labels]),
    ]

    title = _("%(vote)s计票单 第 %(n)s 桌")
    vote_title = result_text.format_vote_title(file.state, vote)
    table_orders = list(vote.tables) or [1]  # one sheet even before any table is set up
    return [frame.build_record_sheet(title % {"vote": vote_title, "n": order}, blocks) for order in table_orders]


def list_active_counting_seats(file: ElectionFile) -> QuerySet[Seat]:
    """Return the occupied seats at the counting tables of the running vote."""
    vote = get_running_vote(file.state, "voting", "counting")
    return Seat.objects.filter(table__election=file.row, table__vote=vote.number, relieved=False)


def _describe_counting_task(role: str, *, on_paper: bool) -> str:
    if on_paper:
        if role == Seat.Role.CALLER:
            return _("当众逐张唱票。")
        if role == Seat.Role.SCRUTINEER:
            return _("监督唱票和计票，认定无效票。两人录入的合计不一致时，请他们对照计票单重新核对。")
        return _("根据唱票，在计票单上画“正”字。全员签字后，在本人设备上独立录入合计，不得查看另一人的录入。")

    if role == Seat.Role.CALLER:
        return _("唱票人用铅笔在每张选票背面从 1 起编写序号，先念序号，再唱票。")
    if role == Seat.Role.SCRUTINEER:
        return _("监督唱票。两名计票人录入不一致时，由您验票认定。唱票结束后，请点击“完成本桌计票”。")
    return _("根据唱票，在本人设备上独立录入，不得查看另一人的录入或相互商量。断网时可继续录入。")


def build_counting_access_code_printouts(frame: ElectionLetterhead) -> list[Record]:
    """Build a sheet per counting seat with its access code, instructions and a declaration to sign."""
    file = frame.file
    vote = get_running_vote(file.state, "voting", "counting")
    seats = list_active_counting_seats(file).select_related("table")
    require(seats, _("暂无计票桌。"))

    candidate_names = _("、").join(dict.fromkeys(file.get_candidate_name(key) for _post, key in vote.ballot.lines))
    sign_in_url = frame.counting_url
    sheets = []
    for seat in seats.order_by("table__order", "pk"):
        task = _describe_counting_task(seat.role, on_paper=seat.table.order in vote.on_paper)
        blocks: list[Block] = [Facts([(_("姓名"), seat.name)]), Paragraph(task)]
        qr_options = {}
        if seat.role != Seat.Role.CALLER and not seat.device:
            access_code = compute_counting_seat_access_code(seat)
            if sign_in_url:
                instructions = _("扫描右上角二维码，或打开 %(link)s 输入此口令。请勿泄露，计票结束后口令失效。")
                blocks.append(Framed(access_code, instructions % {"link": sign_in_url}))
                # The code is in the URL fragment, which browsers do not send to the server.
                qr_options = {"link": f"{sign_in_url}#{access_code}", "scan": _("扫码登录")}
            else:
                instructions = _("手机和其他电脑目前无法登录，请开启“局域网共享”后重新打印。请勿泄露此口令。")
                blocks.append(Framed(access_code, instructions))

        blocks += [
            Paragraph(_("候选人：%(names)s。本人不是候选人，也不是候选人的近亲属。") % {"names": candidate_names}),
            Signing([_("签名"), _("日期")]),
        ]
        table_label = _("第 %(n)s 桌") % {"n": seat.table.order}
        sheets.append(frame.build_record_sheet(f"{table_label} {seat.get_role_display()}", blocks, **qr_options))

    return sheets
