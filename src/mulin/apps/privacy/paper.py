"""PDFs of the privacy notice and of compliance sheets."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date

from django.http import HttpResponse
from django.utils.translation import gettext as _

from mulin.apps.privacy.queries import DocumentSection, get_data_controller
from mulin.core.exports.disclosure import NOBODY
from mulin.core.exports.pdf_response import render_pdf_response
from mulin.core.i18n.language import is_english_active
from mulin.core.places.queries import choose_duty_phone, find_subdistrict
from mulin.engines import typeset
from mulin.engines.typeset import blocks


def render_sections_pdf(
    title: str, sections: Sequence[DocumentSection], *, today: date, signing: Sequence[str] = ()
) -> HttpResponse:
    """Render titled sections as a PDF, optionally with lines for signatures."""
    parts: list[blocks.Block] = []
    for section in sections:
        parts += [typeset.Heading(section.title), *map(typeset.Paragraph, section.paragraphs)]
        parts += [
            typeset.Paragraph(_("%(name)s：%(value)s") % {"name": name, "value": value})
            for name, value in section.facts
        ]

    if signing:
        parts.append(blocks.Signing(signing))

    record = typeset.Record(
        community=get_data_controller().name,
        title=title,
        blocks=parts,
        phone=choose_duty_phone(find_subdistrict()),
        day=today,
        english=is_english_active(),
    )
    return render_pdf_response("record", record, file="privacy", discloses=NOBODY)
