"""PDFs of the time bank: the card, its large-print statement, the helper's slip, and the certificate."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from django.http import HttpRequest, HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.apps.timebank.models import Help, Holder, Proof
from mulin.apps.timebank.queries.statement import build_card_statement
from mulin.apps.timebank.rules.refusal_text import format_minutes
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import Disclosure
from mulin.core.exports.pdf_response import render_pdf_response
from mulin.core.i18n.date_formats import format_full_date
from mulin.core.i18n.language import is_english_active
from mulin.core.places.queries import choose_duty_phone, find_community_of_path, find_subdistrict
from mulin.core.web.colleague_links import build_colleague_or_own_url
from mulin.core.web.public_links import to_public_url
from mulin.engines import typeset

STATEMENT_LINES = 12  # lines on the holder's large-print sheet; the export of personal data has all


def build_letterhead(path: str) -> dict[str, Any]:
    """Return a printout's community name, duty phone and language for a place path."""
    community = find_community_of_path(path)
    subdistrict = find_subdistrict()
    place = community or subdistrict
    return {
        "community": place.title if place else _("睦邻"),
        "phone": choose_duty_phone(community, subdistrict),
        "english": is_english_active(),
    }


def render_timebank_card(request: HttpRequest, holder: Holder) -> HttpResponse:
    """Render a time-bank card with its number and QR code; it needs no phone and tells a finder only the name."""
    community = find_community_of_path(holder.place_path)
    subdistrict = find_subdistrict()
    place = community or subdistrict

    card = typeset.Card(
        name=holder.person.name,
        community=place.title if place else _("睦邻"),
        token=build_colleague_or_own_url(request, reverse("timebank:card_door", args=[holder.number])),
        number=str(holder.number),
        phone=choose_duty_phone(community, subdistrict),
        title=_("爱心储蓄卡"),
        english=is_english_active(),
    )

    discloses = Disclosure([holder.person.uuid], "name", gettext_noop("打印爱心储蓄卡"))
    return render_pdf_response(
        "card", card, file=f"card-{holder.number}", place_path=holder.place_path, discloses=discloses
    )


def render_card_statement(holder: Holder, *, now: datetime) -> HttpResponse:
    """Render a card's statement in large print: the balance and the latest lines."""
    statement = build_card_statement(holder.account)
    steps = []
    for line in statement.lines[:STATEMENT_LINES]:
        sign = "+" if line.minutes > 0 else ""
        steps.append(
            typeset.Step(f"{line.what} {sign}{format_minutes(line.minutes)}", format_full_date(line.at), "line")
        )

    blocks: list[Any] = [
        typeset.Paragraph(_("%(name)s，卡号 %(number)s") % {"name": holder.person.name, "number": holder.number}),
        typeset.Heading(_("卡内余额 %(time)s") % {"time": format_minutes(statement.balance)}),
    ]
    if steps:
        blocks += [typeset.Heading(_("近期明细")), typeset.Steps(steps)]

    blocks.append(typeset.Paragraph(_("如对明细有疑问，请致电社区，我们当天为您查询。")))

    sheet = typeset.LargePrint(
        title=_("爱心储蓄卡"), blocks=blocks, printed=to_local_date(now), **build_letterhead(holder.place_path)
    )
    discloses = Disclosure([holder.person.uuid], "hours", gettext_noop("打印给本人"))
    return render_pdf_response(
        "large_print", sheet, file=f"hours-{holder.number}", place_path=holder.place_path, discloses=discloses
    )


def render_help_time_slip(request: HttpRequest, help_session: Help) -> HttpResponse:
    """Render the slip that a helper takes along, with blanks for the actual times and the recipient's signature."""
    starts = timezone.localtime(help_session.planned_from or help_session.asked_at)
    ends = timezone.localtime(help_session.planned_until or help_session.asked_at)
    recipient_name = help_session.served.name if help_session.served else _("社区")
    params = {
        "who": help_session.helper.name if help_session.helper else "",
        "served": recipient_name,
        "what": help_session.get_service_display(),
        "when": f"{format_full_date(starts)} {starts:%H:%M}-{ends:%H:%M}",
    }

    intro = [_("%(who)s为%(served)s提供服务：%(what)s，约定时间 %(when)s。") % params]
    if help_session.from_card:
        intro.append(_("本次时长从%(served)s的卡内扣除，签名即表示同意。") % {"served": recipient_name})
    if help_session.insurance:
        intro.append(_("保险：%(policy)s") % {"policy": help_session.insurance})
    intro.append(_("服务结束后，请填写起止时间，由服务对象签名后交回窗口。本单重复提交只计一次。"))

    slip = typeset.Form(
        title=_("志愿服务单"),
        intro=intro,
        fields=[
            typeset.Blank(_("起止时间"), lines=1),
            typeset.Choice(_("服务对象意见"), [_("服务属实"), *map(str, Help.Objection.labels)]),
            typeset.Blank(_("服务对象签名"), lines=1, hint=_("无签名无效")),
        ],
        hand_in=_("社区服务窗口"),
        link=build_colleague_or_own_url(request, reverse("timebank:help", args=[help_session.uuid])),
        code=str(help_session.uuid)[:8].upper(),
        **build_letterhead(help_session.place_path),
    )

    discloses = Disclosure(
        [person.uuid for person in (help_session.helper, help_session.served) if person],
        "name",
        gettext_noop("打印帮忙条"),
    )
    return render_pdf_response(
        "form", slip, file=f"slip-{help_session.uuid}", place_path=help_session.place_path, discloses=discloses
    )


def render_hours_certificate(request: HttpRequest, proof: Proof) -> HttpResponse:
    """Render a certificate of hours, whose number lets anybody compare it with the ledger online."""
    facts = [
        (_("姓名"), proof.person.name),
        (_("起止日期"), f"{format_full_date(proof.first_on)} — {format_full_date(proof.last_on)}"),
    ]
    if proof.kinds:
        facts.append((_("服务内容"), _("、").join(proof.kinds)))
    facts += [
        (_("服务次数"), str(proof.times)),
        (_("合计"), format_minutes(proof.minutes)),
        (_("编号"), proof.number),
        (_("记录单位"), build_letterhead(proof.place_path)["community"]),
    ]

    link = to_public_url(request.build_absolute_uri(f"{reverse('timebank:proof')}?number={proof.number}"))
    certificate = typeset.Record(
        title=_("志愿服务时长证明"),
        standing=_("依据爱心储蓄卡账本计算，每次服务均经确认，并由记录人以外的人审核。"),
        blocks=[typeset.Facts(facts, large=True), typeset.Signing([_("出具单位（盖章）"), _("日期")])],
        day=to_local_date(proof.issued_at),
        proof=_("可扫码或在网上输入编号查验真伪。") if link else "",
        link=link,
        scan=_("扫码查验"),
        **build_letterhead(proof.place_path),
    )

    discloses = Disclosure([proof.person.uuid], "hours", gettext_noop("打印证明"))
    return render_pdf_response(
        "record", certificate, file=f"hours-{proof.number}", place_path=proof.place_path, discloses=discloses
    )
