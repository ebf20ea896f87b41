"""Detection of a spreadsheet's file format from its bytes, since its name is unreliable."""

from __future__ import annotations

import io
import zipfile
from functools import partial
from struct import error as StructError  # noqa: N812 - an exception, named like one
from xml.etree.ElementTree import ParseError

import xlrd
from django.utils.translation import gettext as _
from lxml.etree import LxmlError

from mulin.core.spreadsheet import markup, text, xls
from mulin.core.spreadsheet.encoding import decode_unknown_encoding
from mulin.core.spreadsheet.grid import SheetSource
from mulin.core.spreadsheet.table import BadTable
from mulin.core.spreadsheet.xlsx import XlsxReader

_OLD_EXCEL = b"\xd0\xcf\x11\xe0"
_BARE_EXCEL = b"\x09\x08"  # Excel 5 without the container
CORRUPT_FILE_ERRORS = (
    *(zipfile.BadZipFile, LxmlError, ParseError, xlrd.XLRDError, xlrd.compdoc.CompDocError, StructError),
    *(KeyError, ValueError, TypeError, IndexError, AttributeError, AssertionError, OSError, EOFError),
    *(NotImplementedError, RuntimeError, ArithmeticError),
)


def open_spreadsheet(data: bytes, most_unpacked: int) -> list[SheetSource]:
    """Detect a file's format and return its sheets.

    Raises
    ------
    BadTable
        It is no table, or broken, or has a password. The message says what to do.
    """
    other_kind = _detect_non_spreadsheet(data)
    if other_kind:
        raise BadTable(
            _("该文件是%(kind)s，不是表格。仅支持 Excel、CSV，以及含表格的 Word、PDF。") % {"kind": other_kind}
        )

    try:
        if data.startswith(b"PK"):
            return _open_zip_workbook(data, most_unpacked)
        if data.startswith((_OLD_EXCEL, _BARE_EXCEL)):
            return _open_legacy_workbook(data)

        opening_text = _decode_opening_text(data)
        if markup.is_excel_2003_xml(opening_text):
            return markup.open_excel_2003_xml(data)
        if markup.is_html_document(opening_text):
            return markup.open_html_tables(data)
    except BadTable:
        raise
    except CORRUPT_FILE_ERRORS as error:
        raise BadTable(get_damaged_file_message()) from error

    return [SheetSource("", hidden=False, grid=partial(text.parse_csv_grid, decode_unknown_encoding(data)))]


def _decode_opening_text(data: bytes) -> str:
    """Decode the start of a file well enough to recognise XML or HTML tags in it."""
    has_utf16_mark = data.startswith((b"\xff\xfe", b"\xfe\xff"))
    encoding = "utf-16" if has_utf16_mark else "latin-1"
    return data[:3000].decode(encoding, "replace").removeprefix("ï»¿")  # the mark of UTF-8, read as Latin-1


def get_damaged_file_message() -> str:
    """Return the message that tells the user what to do about a corrupt Excel file."""
    return _("该 Excel 文件无法打开，可能已损坏。请用 Excel 或 WPS 另存后重新上传。")


def _detect_non_spreadsheet(data: bytes) -> str:
    """Name the type of a file that is not a spreadsheet, from its first bytes; return "" otherwise."""
    if data[4:8] == b"ftyp":  # MP4 and HEIC files have it after four bytes of length
        return _("照片或视频")

    kinds_by_signature = {
        b"\xff\xd8\xff": _("图片"),
        b"\x89PNG": _("图片"),
        b"GIF8": _("图片"),
        b"BM": _("图片"),
        b"RIFF": _("图片"),
        b"{\\rtf": _("Word 文档"),
        b"Rar!": _("压缩包"),
        b"7z\xbc\xaf": _("压缩包"),
        b"\x1f\x8b": _("压缩包"),
    }
    if _is_text_starting_with_bm(data):
        return ""
    return next((kind for signature, kind in kinds_by_signature.items() if data.startswith(signature)), "")


def _is_text_starting_with_bm(data: bytes) -> bool:
    """Return whether a file that starts with "BM", like a bitmap, is actually text."""
    return data[:2] == b"BM" and b"\x00" not in data[:30]


def _open_zip_workbook(data: bytes, most_unpacked: int) -> list[SheetSource]:
    with zipfile.ZipFile(io.BytesIO(data)) as file:
        names = {name.replace("\\", "/").lower() for name in file.namelist()}
        mimetype = file.read("mimetype")[:80] if "mimetype" in names else b""

    advice = _("请用相应的软件另存为 .xlsx 后重新上传。")
    if "xl/workbook.bin" in names:
        raise BadTable(_("这是二进制的 Excel 文件（.xlsb）。") + advice)
    if b"opendocument.spreadsheet" in mimetype:
        raise BadTable(_("这是 OpenDocument 表格（.ods）。") + advice)
    if any(name.endswith(".iwa") or name == "index.zip" for name in names):
        raise BadTable(_("这是苹果电脑的 Numbers 表格（.numbers）。请在 Numbers 中导出为 Excel 后重新上传。"))
    if b"opendocument.text" in mimetype:
        raise BadTable(_("这是 OpenDocument 文档（.odt）。请另存为 .docx 后重新上传。"))
    if any(name.startswith("ppt/") for name in names):
        raise BadTable(_("该文件是演示文稿，不是表格。仅支持 Excel、CSV，以及含表格的 Word、PDF。"))
    if not any(name.startswith("xl/") for name in names):
        raise BadTable(_("该文件是压缩包，请解压后上传其中的表格。"))

    return XlsxReader(data, most_unpacked).list_worksheets()


def _open_legacy_workbook(data: bytes) -> list[SheetSource]:
    if "EncryptedPackage".encode("utf-16-le") in data:
        raise BadTable(xls.get_password_protected_message())
    if "WordDocument".encode("utf-16-le") in data:
        raise BadTable(_("这是旧格式的 Word 文档。请用 Word 或 WPS 另存为 .docx 后重新上传。"))
    return xls.open_xls_workbook(data)
