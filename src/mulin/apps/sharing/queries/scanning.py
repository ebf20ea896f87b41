"""Resolving a scanned or typed line to copies, a book box or a reader."""

from __future__ import annotations

import re

import zxingcpp
from django.db.models import Exists, OuterRef, Q
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.sharing.models import Box, Copy, Item, Loan, Station
from mulin.apps.sharing.rules import codes
from mulin.core.access.person_lookup import find_scanned_or_typed_card
from mulin.core.gate import Viewer
from mulin.core.people import search
from mulin.core.people.matching import typed_person
from mulin.core.people.matching.resolver import MatchDoubt, Resolution, Scope, resolve_mention
from mulin.core.people.models import Person
from mulin.core.people.rules.presence import has_departed
from mulin.core.places.normalization import build_name_key, collapse_whitespace
from mulin.core.records import qr_reading
from mulin.core.refusals import Refusal, require

_Format = zxingcpp.BarcodeFormat
FORMATS = (_Format.QRCode, _Format.Code128, _Format.Code39, _Format.EAN13, _Format.Codabar)
_ONE_SCAN = re.compile(r"[!-~]{6,}")  # six or more visible ASCII characters
_ISBN_BARCODE_LENGTH = 13
_QUOTED_LENGTH = 60  # of a typed text that a refusal quotes
is_out = Exists(Loan.objects.filter(copy=OuterRef("pk"), state=Loan.State.OUT))


def _is_isbn_barcode(code: str) -> bool:
    return len(code) >= _ISBN_BARCODE_LENGTH and bool(codes.parse_isbn(code))


def read_barcodes_from_photo(photo: bytes) -> list[str]:
    """Return the codes in a photo, cards first.

    A book may show both the library's own label and the publisher's ISBN. The label identifies the very copy, so
    ISBNs are returned only if the photo shows no label.
    """
    scans = list(dict.fromkeys(qr_reading.read_qr_codes(photo, FORMATS)))
    require(scans, _("未识别到条码。请靠近后重新拍摄，或输入条码下方的数字。"))

    cards = [code for code in scans if "://" in code]  # a card's code is a link
    barcodes = [code for code in scans if code not in cards]
    ordered_scans = cards + barcodes

    has_label = any(not _is_isbn_barcode(code) for code in barcodes)
    if has_label:
        return [code for code in ordered_scans if not _is_isbn_barcode(code)]
    return ordered_scans


def split_scans(line: str) -> list[str]:
    """Split a line into scans if a scanner separated them with spaces; otherwise return it as one.

    >>> split_scans("7K3Q-9XHB 1010000011"), split_scans("王桂芳 3-201"), split_scans("7K3Q 9XHB"), split_scans(" ")
    (['7K3Q-9XHB', '1010000011'], ['王桂芳 3-201'], ['7K3Q 9XHB'], [])
    """
    words = line.split()
    if all(_ONE_SCAN.fullmatch(word) for word in words):
        return words
    return [collapse_whitespace(line)]


def find_copies_by_code(text: str, station: Station) -> list[Copy]:
    """Return the copies with a barcode, or else the station's copies with that ISBN.

    If several share a barcode, those on another station's shelves are ruled out.
    """
    code = codes.normalize_code(text)
    if not codes.is_barcode(code):
        return []

    copies = Copy.objects.select_related("item").order_by("pk")
    matches = list(copies.filter(barcode=code))
    if not matches:
        isbn = codes.parse_isbn(code)
        if isbn:
            at_station = Q(station=station, item__in=Item.objects.filter(isbn=isbn))
            matches = list(copies.filter(at_station).exclude(state=Copy.State.WITHDRAWN))
    if len(matches) < 2:
        return matches

    match_ids = [copy.pk for copy in matches]
    duplicates = list(copies.filter(pk__in=match_ids).select_related("station__facility").annotate(out=is_out))
    plausible_copies: list[Copy] = []
    for copy in duplicates:
        is_shelved_elsewhere = copy.station_id != station.pk and not copy.out and copy.state == Copy.State.KEPT
        if not is_shelved_elsewhere:
            plausible_copies.append(copy)
    return plausible_copies or list(duplicates)


def find_box_by_barcode(text: str) -> Box | None:
    """Return the book box with a scanned barcode, or None."""
    code = codes.normalize_code(text)
    return Box.objects.filter(barcode=code).first() if codes.is_barcode(code) else None


def find_card_holder(text: str) -> Person | None:
    """Return the holder of a scanned neighbour card or savings card number, or None."""
    if card := find_scanned_or_typed_card(text):
        return card.person
    holder_id = search.find_card_holder(text)
    return Person.objects.filter(pk=holder_id).first() if holder_id else None


def identify_reader(text: str, viewer: Viewer) -> Person:
    """Return the person identified by a card, or by name and address; refuse if it is unclear.

    A worker needs no address if only one resident of that name is visible to them.
    """
    if holder := find_card_holder(text):
        return holder

    placeholders = {"text": text[:_QUOTED_LENGTH]}
    require("://" not in text, _("无法识别该卡。请扫描邻里卡，或输入姓名和门牌。"))
    if codes.parse_isbn(text):
        raise Refusal(_("书号为 %(text)s 的图书尚未入库。") % placeholders)
    if codes.is_barcode(codes.normalize_code(text)):
        raise Refusal(_("未找到条码或卡号“%(text)s”，请重新扫描。") % placeholders)

    return _identify_reader_by_name(text, viewer)


def _identify_reader_by_name(text: str, viewer: Viewer) -> Person:
    today = timezone.localdate()
    mention = typed_person.read_typed_person(text).mention
    among_visible = Resolution(mention)
    if viewer.can_somewhere("people.read"):
        among_visible = resolve_mention(mention, Scope(viewer), on=today)
    if among_visible.person:
        return among_visible.person

    # Readers come from any community. Beyond those whom the viewer may see, only a whole name with its address counts.
    placeholders = {"text": text[:_QUOTED_LENGTH]}
    namesakes = []
    if mention.place_paths and not mention.doubt:
        candidates = resolve_mention(mention, Scope(None), on=today).candidates
        at_address = [person for person in candidates if person.place_path.startswith(mention.place_paths)]
        namesakes = [person for person in at_address if person.name_key == build_name_key(mention.name)]

    residents = [person for person in namesakes if not has_departed(person)]
    require(len(residents) < 2, _("“%(text)s”对应多位居民，请补充小区或村名。") % placeholders)
    if residents:
        return residents[0]

    if among_visible.why is MatchDoubt.LEFT:
        departed = among_visible.candidates[0]
        if departed.name_key == build_name_key(mention.name) and (departed in namesakes or not mention.address):
            return departed  # as by her card: lending asks about her, and a request is refused

    raise Refusal(
        _("未找到居民“%(text)s”。请输入全名和门牌，如 王桂芳 3-201。如尚未建档，请先联系社工登记。") % placeholders
    )
