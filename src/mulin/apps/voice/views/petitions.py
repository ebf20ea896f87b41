"""A petition's page for its speaker, and its letters as PDFs."""

from __future__ import annotations

from typing import Any

from django.http import Http404, HttpResponse
from django.shortcuts import get_object_or_404, render
from django.utils import timezone, translation
from django.utils.translation import gettext_noop

from mulin.apps.voice.models import Petition
from mulin.apps.voice.queries.disclosures import build_speaker_disclosure
from mulin.apps.voice.queries.petitions import build_petition_letters
from mulin.apps.voice.queries.speaker_home import get_speaker_home
from mulin.apps.voice.rules import petition as rules
from mulin.core import gate
from mulin.core.exports.pdf_response import needs_large_print, render_pdf_response
from mulin.core.gate import Viewer
from mulin.core.places.queries import choose_duty_phone, find_subdistrict, format_full_address
from mulin.core.records.writing import load_thread_entries
from mulin.core.web.pages import Request, declare_page_access
from mulin.engines import typeset

# The typesetter takes lines of up to 120 characters.
_LONGEST_NAME = 100
_LONGEST_ADDRESS = 120


def get_petition_or_404(viewer: Viewer, number: str, verb: str) -> Petition:
    """Return the petition with this number, or raise `Http404` unless the viewer has the permission."""
    petitions = Petition.objects.select_related("voice__thread", "voice__words", "voice__speaker", "voice__place")
    petition = get_object_or_404(petitions, voice__thread__number=number)
    gate.require_permission(viewer, verb, petition)
    return petition


def build_petition_context(row: Petition) -> dict[str, Any]:
    """Return the template context that a petition's speaker page and staff page share."""
    entries = load_thread_entries(row.voice.thread)
    return {
        "row": row,
        "number": row.voice.thread.number,
        "state": rules.compute_petition_state_from_entries(entries),
        "letters": build_petition_letters(entries),
        "provisions": rules.list_petition_provisions(),
        "today": timezone.localdate(),
    }


@declare_page_access(everybody=True)
def show_own_petition(request: Request, number: str) -> HttpResponse:
    """Show a petition's deadlines, letters and right to review to its speaker."""
    petition = get_petition_or_404(request.viewer, number, "read")
    return render(request, "voice/petition.html", build_petition_context(petition))


@declare_page_access(everybody=True)
def download_petition_letter(request: Request, number: str, order: int) -> HttpResponse:
    """Return one of a petition's letters as a PDF, always in Chinese."""
    voice = get_petition_or_404(request.viewer, number, "read").voice
    with translation.override("zh-hans"):
        letters = build_petition_letters(load_thread_entries(voice.thread))
        address = voice.address
        if not address:
            address = format_full_address(get_speaker_home(voice, request.viewer))

    if not 1 <= order <= len(letters):
        raise Http404

    letter = letters[order - 1]
    speaker = voice.speaker or voice.speaker_group
    speaker_name = speaker.name if speaker else voice.speaker_name
    name = speaker_name[:_LONGEST_NAME] or "信访人"
    sheet = typeset.Letter(
        sender=letter.sender,
        phone=choose_duty_phone(find_subdistrict()),
        recipient=[name, address[:_LONGEST_ADDRESS]],
        day=letter.day,
        subject=letter.title,
        greeting=f"{name}：",
        paragraphs=[*letter.paragraphs, f"如需查询，请提供编号 {number}。"],
        signature=[f"{letter.sender}（盖章）"],
        large=needs_large_print(voice.speaker_id),
    )

    discloses = build_speaker_disclosure([voice], gettext_noop("打印信访的告知书"), field="address")
    return render_pdf_response("letter", sheet, file=f"{number}-{order}", discloses=discloses)
