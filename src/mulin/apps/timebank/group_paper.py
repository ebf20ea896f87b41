"""PDFs about many people: the yearly poster, a team's roster, and a settlement between communities."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date

from django.http import HttpRequest, HttpResponse
from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop, pgettext

from mulin.apps.timebank.models import Clearing
from mulin.apps.timebank.paper import build_letterhead
from mulin.apps.timebank.queries import community_balances, totals
from mulin.apps.timebank.queries.anchored_head import find_last_sealed_ledger_hash
from mulin.apps.timebank.rules.refusal_text import format_minutes
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import NOBODY, Disclosure
from mulin.core.exports.pdf_response import render_pdf_response
from mulin.core.groups.models import Group
from mulin.core.i18n.begun_periods import mark_begun_year
from mulin.core.i18n.date_formats import format_full_date
from mulin.core.people.models import Person
from mulin.core.places.queries import find_subdistrict, list_communities
from mulin.core.web.colleague_links import build_colleague_url
from mulin.engines import typeset

WRITE_MM = 12  # the height of a row that is filled in by hand
LINES = 16  # the rows that fit on a page


def _get_subdistrict_path() -> str:
    place = find_subdistrict()
    return place.path if place else ""


def render_yearly_hours_poster(request: HttpRequest, year: int, *, today: date) -> HttpResponse:
    """Render the notice-board poster of a year's hours, with the same figures as the public page."""
    overall_total, community_totals = totals.compute_yearly_help_totals(year)
    pool = totals.compute_public_pool_yearly_totals(year)
    blocks: list[typeset.Block] = []
    if overall_total:
        facts = [
            (
                _("参与服务"),
                _("%(n)s 位邻居，%(times)s 次") % {"n": overall_total.helpers, "times": overall_total.times},
            ),
            (_("合计"), format_minutes(overall_total.minutes)),
        ]
        blocks.append(typeset.Facts(facts, large=True))
    else:
        too_few_text = _("参与服务的邻居不足 %(least)s 位，为保护隐私，暂不公布数据。") % {
            "least": totals.MIN_PUBLIC_HELPERS
        }
        blocks.append(typeset.Paragraph(too_few_text))

    if community_totals:
        columns = [
            typeset.Column(_("社区"), share=5),
            typeset.Column(pgettext("column", "邻居"), share=2, align="right"),
            typeset.Column(_("次数"), share=2, align="right"),
            typeset.Column(_("时间"), share=4, align="right"),
        ]
        rows = [
            (title, str(total.helpers), str(total.times), format_minutes(total.minutes))
            for title, total in community_totals
        ]
        blocks.append(typeset.Table(columns, rows))

    pool_params = {
        "donated": format_minutes(pool.donated),
        "surplus": format_minutes(pool.surplus),
        "granted": format_minutes(pool.granted),
    }
    pool_text = (
        _("公益时间池：居民捐赠 %(donated)s，超限转入 %(surplus)s，资助有需要的邻居 %(granted)s。") % pool_params
    )
    if year == today.year:
        pool_text += _("当前余额 %(left)s。") % {"left": format_minutes(totals.get_public_pool_balance())}

    blocks.append(typeset.Paragraph(pool_text))

    last_seal = find_last_sealed_ledger_hash()
    if last_seal:
        checksum_text = _(
            "截至%(day)s，账本共 %(rows)s 行，账本校验码为 %(head)s。任何改动都会使其变化，可在网上核对。"
        )
        checksum_params = {
            "day": format_full_date(last_seal.day),
            "rows": last_seal.rows,
            "head": last_seal.head,
        }
        blocks.append(typeset.Paragraph(checksum_text % checksum_params))

    day_code = last_seal.code if last_seal else ""
    poster = typeset.Poster(
        kind=_("爱心储蓄卡"),
        title=mark_begun_year(_("%(year)s 年度账目") % {"year": year}, year, today),
        blocks=blocks,
        day=today,
        link=build_colleague_url(request, f"{reverse('timebank:bank')}?year={year}"),
        scan=_("扫码查看账目"),
        day_code=day_code,
        **build_letterhead(_get_subdistrict_path()),
    )
    return render_pdf_response("poster", poster, file=f"hours-{year}", discloses=NOBODY)


def render_team_roster(team: Group, people: Sequence[Person], *, today: date) -> HttpResponse:
    """Render a volunteer team's sheet, with blanks for times, recipients and their signatures."""
    sheet = typeset.ListSheet(
        title=_("%(team)s服务登记表") % {"team": team.title},
        day=today,
        columns=[
            typeset.Column(_("队员"), share=3),
            typeset.Column(_("日期和起止时间"), share=5),
            typeset.Column(_("服务对象和内容"), share=5),
            typeset.Column(_("服务对象签名"), share=4),
        ],
        rows=[(person.name, "", "", "") for person in people],
        intro=[_("填好后请交至社区窗口，由未参与服务的工作人员审核。")],
        blank_rows=max(2, LINES - len(people)),
        row_mm=WRITE_MM,
        **build_letterhead(team.place.path),
    )
    discloses = Disclosure([person.uuid for person in people], "name", gettext_noop("打印义工队的登记表"))
    return render_pdf_response("list", sheet, file="team", place_path=team.place.path, discloses=discloses)


def render_settlement_pdf(settlement: Clearing) -> HttpResponse:
    """Render a settlement of who owes whom, for the communities to sign before it is posted."""
    titles = {place.path: place.title for place in list_communities(ended=True)}
    debts = community_balances.list_settlement_debts(settlement, titles)
    columns = [
        typeset.Column(_("应付社区"), share=4),
        typeset.Column(_("应收社区"), share=4),
        typeset.Column(_("时间"), share=3),
    ]
    status_text = _("已结清并入账。") if settlement.agreed_at else _("尚未结清：双方核对签字后，由其他同事记账。")
    signature_facts = []
    for signature in settlement.signatures.select_related("place", "signer").order_by("place__path"):
        if signature.signed_at:
            signature_text = f"{signature.signer or ''} {format_full_date(signature.signed_at)}"
        else:
            signature_text = _("未签字")
        signature_facts.append((signature.place.title, signature_text))

    blocks: list[typeset.Block] = [
        typeset.Paragraph(_("跨社区服务中，接受时长多于提供时长的社区应归还差额。")),
        typeset.Table(columns, [(debtor, creditor, format_minutes(minutes)) for debtor, creditor, minutes in debts]),
    ]
    if signature_facts:
        blocks.append(typeset.Facts(signature_facts))
    signing_paths = sorted(community_balances.parse_settlement_lines(settlement))
    blocks.append(typeset.Signing([titles.get(path, path) for path in signing_paths]))

    record = typeset.Record(
        title=_("社区间结算单"),
        standing=status_text,
        blocks=blocks,
        day=to_local_date(settlement.drawn_at),
        proof=_("依据账本中已审核的服务记录计算，截至%(day)s。") % {"day": format_full_date(settlement.drawn_at)},
        **build_letterhead(_get_subdistrict_path()),
    )
    return render_pdf_response("record", record, file="between", discloses=NOBODY)
