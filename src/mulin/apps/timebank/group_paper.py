"""PDFs about many people: the yearly poster, a team's roster, and a settlement between communities."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date

from django.http import HttpRequest, HttpResponse
from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop, pgettext

from mulin.apps.timebank.models import Clearing
from mulin.apps.timebank.paper import build_letterhead, format_local_date, format_print_date
from mulin.apps.timebank.queries import community_balances, totals
from mulin.apps.timebank.queries.anchored_head import find_last_sealed_ledger_hash
from mulin.apps.timebank.rules.refusal_text import format_minutes
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import NOBODY, Disclosure
from mulin.core.exports.pdf_response import render_pdf_response
from mulin.core.groups.models import Group
from mulin.core.people.models import Person
from mulin.core.places.queries import find_subdistrict, list_communities
from mulin.engines import typeset

WRITE_MM = 12  # a row one can write in
LINES = 16  # how many fit on the page


def _get_subdistrict_path() -> str:
    place = find_subdistrict()
    return place.path if place else ""


def render_yearly_hours_poster(request: HttpRequest, number: int, *, today: date) -> HttpResponse:
    """Render the notice-board poster of a year's hours, with the same figures as the public page."""
    whole, places = totals.compute_yearly_help_totals(number)
    pool = totals.compute_public_pool_yearly_totals(number)
    blocks: list[typeset.Block] = []
    if whole:
        facts = [
            (_("参与服务"), _("%(n)s 位邻居，%(times)s 次") % {"n": whole.helpers, "times": whole.times}),
            (_("合计"), format_minutes(whole.minutes)),
        ]
        blocks.append(typeset.Facts(facts, large=True))
    else:
        few = _("参与服务的邻居不足 %(least)s 位，为保护隐私，暂不公布数据。") % {"least": totals.MIN_PUBLIC_HELPERS}
        blocks.append(typeset.Paragraph(few))
    if places:
        columns = [typeset.Column(_("社区"), 5)]
        columns += [typeset.Column(title, 2, "right") for title in (pgettext("column", "邻居"), _("次数"))]
        columns.append(typeset.Column(_("时间"), 4, "right"))
        rows = [(title, str(some.helpers), str(some.times), format_minutes(some.minutes)) for title, some in places]
        blocks.append(typeset.Table(columns, rows))
    flowed = {
        "donated": format_minutes(pool.donated),
        "surplus": format_minutes(pool.surplus),
        "granted": format_minutes(pool.granted),
    }
    kept = _("公益时间池：居民捐赠 %(donated)s，超限转入 %(surplus)s，资助有需要的邻居 %(granted)s。") % flowed
    if number == today.year:
        kept += _("当前余额 %(left)s。") % {"left": format_minutes(totals.get_public_pool_balance())}
    blocks.append(typeset.Paragraph(kept))
    end = find_last_sealed_ledger_hash()
    if end:
        said = _("截至%(day)s，账本共 %(rows)s 行，账本校验码为 %(head)s。任何改动都会使其变化，可在网上核对。")
        blocks.append(typeset.Paragraph(said % {"day": format_print_date(end.day), "rows": end.rows, "head": end.head}))
    piece = typeset.Poster(
        kind=_("爱心储蓄卡"),
        title=_("%(year)s 年度账目") % {"year": number},
        blocks=blocks,
        day=today,
        link=request.build_absolute_uri(f"{reverse('timebank:bank')}?year={number}"),
        scan=_("扫码查看账目"),
        day_code=end.code if end else "",
        **build_letterhead(_get_subdistrict_path()),
    )
    return render_pdf_response("poster", piece, file=f"hours-{number}", discloses=NOBODY)


def render_team_roster(row: Group, people: Sequence[Person], *, today: date) -> HttpResponse:
    """Render a volunteer team's sheet, with blanks for times, recipients and their signatures."""
    piece = typeset.ListSheet(
        title=_("%(team)s服务登记表") % {"team": row.title},
        day=today,
        columns=[
            typeset.Column(_("队员"), 3),
            typeset.Column(_("日期和起止时间"), 5),
            typeset.Column(_("服务对象和内容"), 5),
            typeset.Column(_("服务对象签名"), 4),
        ],
        rows=[(person.name, "", "", "") for person in people],
        intro=[_("事先约定的服务才能计入时长。填好后请交至社区窗口，由未参与服务的工作人员审核。")],
        blank_rows=max(2, LINES - len(people)),
        row_mm=WRITE_MM,
        **build_letterhead(row.place.path),
    )
    discloses = Disclosure([person.uuid for person in people], "name", gettext_noop("打印义工队的登记表"))
    return render_pdf_response("list", piece, file="team", place_path=row.place.path, discloses=discloses)


def render_settlement_pdf(row: Clearing) -> HttpResponse:
    """Render a settlement of who owes whom, for the communities to sign before it is posted."""
    titles = {place.path: place.title for place in list_communities()}
    lines = community_balances.list_settlement_debts(row, titles)
    columns = [typeset.Column(_("哪个社区"), 4), typeset.Column(_("应还社区"), 4), typeset.Column(_("时间"), 3)]
    agreed = _("已结清并入账。") if row.agreed_at else _("尚未结清：双方核对签字后，由其他同事记账。")
    signed = [
        (
            line.place.title,
            f"{line.signer or ''} {format_local_date(line.signed_at)}" if line.signed_at else _("未签字"),
        )
        for line in row.signatures.select_related("place", "signer").order_by("place__path")
    ]
    piece = typeset.Record(
        title=_("社区间结算单"),
        standing=agreed,
        blocks=[
            typeset.Paragraph(_("跨社区服务中，接受时长多于提供时长的社区应归还差额。")),
            typeset.Table(columns, [(who, to, format_minutes(minutes)) for who, to, minutes in lines]),
            *([typeset.Facts(signed)] if signed else []),
            typeset.Signing(
                [titles.get(path, path) for path in sorted(community_balances.parse_settlement_lines(row))]
            ),
        ],
        day=to_local_date(row.drawn_at),
        proof=_("依据账本中已审核的服务记录计算，截至%(day)s。") % {"day": format_local_date(row.drawn_at)},
        **build_letterhead(_get_subdistrict_path()),
    )
    return render_pdf_response("record", piece, file="between", discloses=NOBODY)
