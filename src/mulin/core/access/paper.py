"""Neighbour cards and PIN letters as PDF; the card has no PIN on it, and the letter no QR code."""

from __future__ import annotations

from django.http import HttpResponse
from django.utils.translation import gettext as _
from django.utils.translation import pgettext

from mulin.core.access import tokens
from mulin.core.access.models import Card
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import Disclosure
from mulin.core.exports.pdf_response import build_pdf_unavailable_response, needs_large_print, render_pdf_response
from mulin.core.i18n.language import is_english_active
from mulin.core.places.queries import choose_duty_phone, find_community_of_path, find_subdistrict
from mulin.engines import typeset
from mulin.engines.typeset.rendering import DocumentKind


def get_letterhead(path: str) -> tuple[str, str]:
    """Return the community name and duty telephone that head a document from a place."""
    community = find_community_of_path(path)
    subdistrict = find_subdistrict()
    if community:
        name = community.name
    elif subdistrict:
        name = subdistrict.name
    else:
        name = _("社区")
    return name, choose_duty_phone(community, subdistrict)


def build_card_document(card: Card, link: str) -> typeset.Card:
    """Build the printable neighbour card."""
    community, phone = get_letterhead(card.person.place_path)
    return typeset.Card(
        name=card.person.name,
        community=community,
        token=link,
        number=tokens.format_code_in_groups(card.number),
        phone=phone,
        english=is_english_active(),
    )


def build_pin_letter(card: Card, pin: str) -> typeset.Letter:
    """Build the printable letter that gives a resident the card's PIN."""
    community, phone = get_letterhead(card.person.place_path)
    return typeset.Letter(
        sender=community,
        phone=phone,
        recipient=[card.person.name, card.person.place.title],
        day=to_local_date(card.issued_at),
        greeting=_("%(name)s：") % {"name": card.person.name},
        paragraphs=[
            _(
                "这是您邻里卡的六位密码。请将卡和密码分开保管，不要把密码写在卡上或告诉他人。"
                "社区工作人员不会向您索要密码。"
            ),
            _("用手机扫描卡上的二维码，或在社区的电脑上输入卡号，再输入密码，即可查询办理进度。"),
            _("密码连续输错五次，卡会被锁定，请到社区服务窗口解锁。卡丢失后请立即来电，我们会停用旧卡并为您补办。"),
        ],
        signature=[community],
        subject=_("您的邻里卡密码"),
        code_label=pgettext("card", "密码"),
        large=needs_large_print(card.person_id),
        code=f"{pin[:3]} {pin[3:]}",
        english=is_english_active(),
    )


def render_pdf_or_explain(
    name: str, kind: DocumentKind, piece: typeset.Piece, place_path: str, *, discloses: Disclosure
) -> HttpResponse:
    """Return a document as a PDF response, or a page that explains why it could not be typeset."""
    try:
        return render_pdf_response(kind, piece, file=name, place_path=place_path, discloses=discloses)
    except typeset.BadSheet as reason:
        return build_pdf_unavailable_response(reason)
