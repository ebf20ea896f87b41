"""Queries for paper: forms by their code, print statistics, and receipts in delivery order."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Any
from urllib.parse import urlsplit

from django.db.models import Count, Q, QuerySet
from django.utils.translation import gettext as _

from mulin import canon
from mulin.apps.voice.models import Sheet, Voice, VoiceLink
from mulin.apps.voice.rules.text_cleaning import is_text_quoted_from_speaker
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.places.models import Place
from mulin.core.places.normalization import build_natural_sort_key
from mulin.core.places.queries import format_full_address, get_community_path, get_community_title
from mulin.core.refusals import Refusal

CODE_LENGTH = 8
MAX_SUMMARY_ROWS = 60  # lines: three forms in each of the communities


def parse_paper_form_code(text: str) -> str:
    """Return the normalised form code from typed text or a QR code's URL, or "" if there is none."""
    if "/" in text:
        text = urlsplit(text.strip()).path.strip("/").split("/")[-1]
    code = canon.normalize_typed_code(text)
    return f"{code[:4]}-{code[4:]}" if len(code) == CODE_LENGTH else ""


def get_paper_form_by_code(text: str, viewer: Viewer) -> Sheet:
    """Return the paper form with a typed or scanned code, or raise a refusal."""
    sheets = gate.filter_visible(Sheet.objects.select_related("place", "voice__thread"), viewer, "type")
    sheet = sheets.filter(code=parse_paper_form_code(text)).first()
    if sheet is None:
        raise Refusal(_("未找到该表格，请核对二维码下方的 8 位编号。通用空白表（编号以 ML 开头）无法在此查找。"))
    return sheet


def count_printed_paper_forms(viewer: Viewer) -> list[dict[str, Any]]:
    """Count the paper forms printed and typed back in, per form type and community."""
    sheets = gate.filter_visible(Sheet.objects.all(), viewer, "list").values("place", "form")
    counted = sheets.annotate(printed=Count("pk"), back=Count("pk", filter=Q(typed_at__isnull=False)))
    rows = list(counted.order_by("place__name", "place", "form")[:MAX_SUMMARY_ROWS])
    places = Place.objects.in_bulk([row["place"] for row in rows])
    return [{**row, "name": Sheet.Form(row["form"]).label, "where": places[row["place"]].title} for row in rows]


def list_recently_typed_paper_forms(viewer: Viewer) -> QuerySet[Sheet]:
    """Return the paper forms that the viewer typed in, latest first."""
    sheets = gate.filter_visible(Sheet.objects.filter(typed_by=viewer.ref), viewer, "list")
    return sheets.order_by("-typed_at", "-pk")


def _is_place_below_community_level(voice: Voice) -> bool:
    # A path has one slash for each level, and the sub-district is the first.
    community_depth = max(get_community_path(voice.place_path).count("/"), 1)
    return voice.place_path.count("/") > community_depth


def format_receipt_address(voice: Voice) -> str:
    """Return the address within its community to which a voice's receipt is delivered; empty if none was given."""
    if not _is_place_below_community_level(voice):
        return voice.address
    return format_full_address(voice.place).removeprefix(f"{get_community_title(voice.place_path)} ")


def get_receipt_subject_lines(voices: Sequence[Voice]) -> dict[int, str]:
    """Return the subject to print on each voice's receipt: its matter's public title, or else only its kind.

    A title quoted from the speaker's words is withheld although it is public: the receipt shows it beside the
    speaker's door.
    """
    links = VoiceLink.objects.filter(voice__in=voices, undone_at=None).order_by("pk")
    titles = dict(links.values_list("voice", "matter__title"))

    subjects = {}
    for voice in voices:
        title = None if voice.confidential else titles.get(voice.pk)
        if title and not is_text_quoted_from_speaker(title, voice.shown_words):
            subjects[voice.pk] = title
        else:
            subjects[voice.pk] = voice.get_kind_display()
    return subjects


def sort_receipts_for_delivery(numbers: Iterable[str], *, named_only: bool) -> list[str]:
    """Sort voice numbers in walking order: door by door in each community, then written addresses, then others."""
    voices = Voice.objects.filter(thread__number__in=list(numbers)).select_related("thread")
    if named_only:
        voices = voices.exclude(speaker=None, speaker_group=None, speaker_name="")

    def build_walking_order_key(voice: Voice) -> tuple[int, list[str], int]:
        if _is_place_below_community_level(voice):
            return 0, build_natural_sort_key(voice.place_path), voice.pk
        if voice.address:
            return 1, build_natural_sort_key(voice.place_path + voice.address), voice.pk
        return 2, build_natural_sort_key(voice.place_path), voice.pk

    return [voice.thread.number for voice in sorted(voices, key=build_walking_order_key)]
