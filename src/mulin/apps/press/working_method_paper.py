"""A method (工作法) as a PDF."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date

from django.http import HttpRequest, HttpResponse
from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.press.models import Method
from mulin.apps.press.queries.working_methods import MethodFigure
from mulin.apps.press.rules.working_methods import PARTS
from mulin.core.exports.disclosure import NOBODY
from mulin.core.exports.pdf_response import render_pdf_response
from mulin.core.i18n.date_formats import format_full_date
from mulin.core.i18n.language import is_english_active
from mulin.core.places.queries import choose_duty_phone, find_subdistrict
from mulin.core.web.colleague_links import build_colleague_url
from mulin.engines import typeset
from mulin.engines.typeset.blocks import Block


def render_working_method_pdf(
    request: HttpRequest, method: Method, figures: Sequence[MethodFigure], *, today: date
) -> HttpResponse:
    """Render a working method as an A4 PDF: problem, steps, people, cost and result."""
    card = method.card
    requirements = []
    for name in ("people", "cost"):
        label, _max_length = PARTS[name]
        requirements.append((str(label), getattr(card, name)))

    blocks: list[Block] = [
        typeset.Paragraph(card.problem),
        typeset.Heading(_("具体做法")),
        typeset.Points([typeset.Point(step) for step in card.steps]),
        typeset.Heading(_("所需条件")),
        typeset.Facts(requirements),
        typeset.Heading(_("取得的成效")),
        typeset.Paragraph(card.result or _("暂无")),
    ]

    figure_texts = [f"{figure.title} {figure.value}" for figure in figures if figure.value]
    if figure_texts:
        period = _("截至%(day)s的一年内") % {"day": format_full_date(figures[0].until)}
        blocks.append(typeset.Facts([(period, " · ".join(figure_texts))]))
    if method.came_from:
        origin = _("借鉴自%(place)s的“%(title)s”。") % {"place": method.came_from.whose, "title": method.came_from}
        blocks.append(typeset.Framed(origin, card.why))

    poster = typeset.Poster(
        community=method.whose,
        kind=_("工作法"),
        title=card.title,
        blocks=blocks,
        day=today,
        phone=choose_duty_phone(method.place, find_subdistrict()),
        link=build_colleague_url(request, reverse("press:method", args=[method.thread.number])),
        scan=_("扫码查看最新数据"),
        number=method.thread.number,
        english=is_english_active(),
    )
    return render_pdf_response(
        "poster", poster, file=method.thread.number, place_path=method.place_path, discloses=NOBODY
    )
