"""Rendering validated documents to PDF or PNG with typst."""

from __future__ import annotations

import json
from collections.abc import Sequence
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Any, Final, Literal, cast

import typst

from mulin.engines.typeset.ballot import Ballot
from mulin.engines.typeset.brief import Brief
from mulin.engines.typeset.card import Card
from mulin.engines.typeset.document import BadSheet, NarrowText, Piece
from mulin.engines.typeset.election_ballot import ElectionBallot
from mulin.engines.typeset.fonts import FontBook
from mulin.engines.typeset.form import Form
from mulin.engines.typeset.glyphs import TextSanitizer
from mulin.engines.typeset.label import Label
from mulin.engines.typeset.large_print import LargePrint
from mulin.engines.typeset.letter import Letter
from mulin.engines.typeset.list_sheet import ListSheet
from mulin.engines.typeset.notice import Notice
from mulin.engines.typeset.phone_picture import PhonePicture
from mulin.engines.typeset.poster import Poster
from mulin.engines.typeset.qr import SvgImage
from mulin.engines.typeset.receipt import Slip
from mulin.engines.typeset.record import Record
from mulin.engines.typeset.small_form import SmallForm
from mulin.engines.typeset.svg_pages import Drawn
from mulin.engines.typeset.theme import Look
from mulin.engines.typeset.volume import Volume

TEMPLATES: Final = Path(__file__).with_name("templates")
PDF_STANDARD: Final = "ua-1"
LARGE_RUN: Final = 8  # pages or pieces
COMPILATIONS_KEPT: Final = 10  # typst drops what so many compilations have not used
DOCUMENT_CLASSES: Final[dict[str, type[Piece]]] = {
    "slip": Slip,
    "large_print": LargePrint,
    "notice": Notice,
    "card": Card,
    "letter": Letter,
    "list": ListSheet,
    "form": Form,
    "volume": Volume,
    "brief": Brief,
    "poster": Poster,
    "record": Record,
    "ballot": Ballot,
    "election_ballot": ElectionBallot,
    "small_form": SmallForm,
    "drawn": Drawn,
    "label": Label,
    "phone_picture": PhonePicture,
}
DocumentKind = Literal[
    "slip",
    "large_print",
    "notice",
    "card",
    "letter",
    "list",
    "form",
    "volume",
    "brief",
    "poster",
    "record",
    "ballot",
    "election_ballot",
    "small_form",
    "drawn",
    "label",
    "phone_picture",
]


@dataclass(frozen=True)
class Sheet:
    """A rendered PDF, with its page count and the characters that no font could draw.

    Attributes
    ----------
    pdf
        A tagged PDF/UA-1 file; equal input on equal fonts gives equal bytes.
    pages
        How many pages it has.
    missing
        Characters no face could draw, as "U+1F600 GRINNING FACE"; on the paper each stands as 〔U+1F600〕.

    """

    pdf: bytes
    pages: int
    missing: tuple[str, ...]


def sheet(
    name: DocumentKind, data: Piece | Sequence[Piece], *, book: FontBook | None = None, look: Look | None = None
) -> Sheet:
    """Render one document, or a batch of the same kind, as a PDF.

    Parameters
    ----------
    name
        `"slip"`, `"large_print"`, `"notice"`, `"card"`, `"label"`, `"letter"`, `"list"`, `"form"`,
        `"volume"`, `"brief"`, `"poster"`, `"record"`, `"ballot"`, `"election_ballot"`, `"small_form"`, `"drawn"`
        or `"phone_picture"`.
    data
        A piece of that kind, or several; several become one file in their order.
    book
        The faces to use; this machine's own when not given.
    look
        Whose colours and mark it wears.

    Returns
    -------
    Sheet
        The file, its number of pages, and the characters that could not be drawn.

    Raises
    ------
    BadSheet
        When the name is unknown, the data is not of its kind, or the pieces of a run want different paper.
    NoFont
        When the machine has no Chinese typeface.

    Examples
    --------
    >>> from datetime import date
    >>> letter = Letter(sender="桂花新村社区", phone="0571-8800 1234", recipient=["王桂芳", "3幢2单元501"],
    ...     day=date(2026, 11, 24), greeting="王阿姨：", paragraphs=["路灯修好了" + chr(0x20000)],
    ...     signature=["小张"])
    >>> printed = sheet("letter", letter)
    >>> printed.pdf[:5], printed.pages, printed.missing
    (b'%PDF-', 1, ('U+20000',))

    """
    font_book = book or FontBook.of_machine()
    compiler, missing = _build_typst_compiler(name, data, font_book, look)
    pdf = cast("bytes", compiler.compile(format="pdf", pdf_standards=PDF_STANDARD))
    pages = int(compiler.query("<end>", field="value", one=True))
    piece_count = len(data) if isinstance(data, Sequence) else 1
    if pages > LARGE_RUN or piece_count > LARGE_RUN:
        _flush_typst_cache(font_book)
    return Sheet(pdf=pdf, pages=pages, missing=missing)


def pictures(
    name: DocumentKind,
    data: Piece | Sequence[Piece],
    *,
    ppi: int = 110,
    book: FontBook | None = None,
    look: Look | None = None,
) -> list[bytes]:
    """Render a document as one PNG per page, for a preview on screen.

    Parameters and errors are those of `sheet`; `ppi` is the resolution in pixels per inch.
    """
    compiler, _ = _build_typst_compiler(name, data, book or FontBook.of_machine(), look)
    images = cast("bytes | list[bytes]", compiler.compile(format="png", ppi=ppi))
    return [images] if isinstance(images, bytes) else images


def marks(name: DocumentKind, data: Piece | Sequence[Piece], *, book: FontBook | None = None) -> list[dict[str, Any]]:
    """Return the page and vertical position of each named marker in a rendered document.

    Returns
    -------
    list of dict
        `name`, `page` from 1, and `y` in points from the top of the page, in reading order. A slip has `number`,
        `fold` and `secret`.

    """
    compiler, _ = _build_typst_compiler(name, data, book or FontBook.of_machine())
    markers: list[dict[str, Any]] = json.loads(compiler.query("<mark>", field="value"))
    return markers


def _flush_typst_cache(book: FontBook) -> None:
    """Make typst drop its memory cache: forty receipts leave 100 MB behind, and ten such runs a gigabyte."""
    compiler = typst.Compiler(font_paths=book.handle)
    for _ in range(COMPILATIONS_KEPT + 1):
        compiler.compile(b"", format="svg")


def _build_typst_compiler(
    name: str, data: Piece | Sequence[Piece], book: FontBook, look: Look | None = None
) -> tuple[typst.Compiler, tuple[str, ...]]:
    pieces = _validate_document_batch(name, data)
    first_piece = pieces[0]
    sanitizer = TextSanitizer(book, first_piece.room)
    content = {
        "fonts": book.chains,
        "look": asdict(look) if look else {},
        "title": sanitizer.make_printable(first_piece.heading),
        "pieces": [_make_template_data_printable(piece.content(), sanitizer) for piece in pieces],
    }
    compiler = typst.Compiler(
        str(TEMPLATES / f"{first_piece.template}.typ"),
        root=str(TEMPLATES),
        font_paths=book.handle,
        # Content goes in as JSON data and never as markup, so nothing a person types can become typst code.
        sys_inputs={"content": json.dumps(content, ensure_ascii=False)},
        package_path=str(TEMPLATES),  # holds no package, and nothing is fetched
        package_cache_path=str(TEMPLATES),
    )
    return compiler, sanitizer.missing


def _validate_document_batch(name: str, data: Piece | Sequence[Piece]) -> list[Piece]:
    if name not in DOCUMENT_CLASSES:
        raise BadSheet("文档类型", "只能是 " + "、".join(DOCUMENT_CLASSES))

    pieces: list[Any] = list(data) if isinstance(data, list | tuple) else [data]
    if not pieces:
        raise BadSheet("内容", "不能为空")

    document_class = DOCUMENT_CLASSES[name]
    if not all(type(piece) is document_class for piece in pieces):
        raise BadSheet("内容", f"“{name}”仅接受 {document_class.__name__}")

    # Only some kinds have a choice of paper, or of landscape (`lying`).
    paper_formats = {(getattr(piece, "paper", ""), getattr(piece, "lying", False)) for piece in pieces}
    if len(paper_formats) > 1:
        raise BadSheet("纸张", "同一批次须使用同一种纸张")

    return pieces


def _make_template_data_printable(value: Any, sanitizer: TextSanitizer) -> Any:
    """Make every string in the template data printable, leaving drawings as they are."""
    if isinstance(value, str):
        return sanitizer.make_printable(value)
    if isinstance(value, NarrowText):
        return sanitizer.make_printable(value.text, value.room)
    if isinstance(value, SvgImage):
        return value._asdict()
    if isinstance(value, list):
        return [_make_template_data_printable(child, sanitizer) for child in value]
    if isinstance(value, dict):
        return {key: _make_template_data_printable(child, sanitizer) for key, child in value.items()}

    return value
