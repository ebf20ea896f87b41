"""Converting between old and new Office formats with LibreOffice, where it is installed."""

from __future__ import annotations

import os
import shutil
import subprocess
import tempfile
from pathlib import Path

from django.utils.translation import gettext as _
from lxml import etree, html

from mulin import operating_system
from mulin.core.records.attachments import BadFile
from mulin.core.spreadsheet.encoding import decode_unknown_encoding

TIME_LIMIT = 30  # seconds; a form takes about three
LARGEST_RESULT = 20 * 2**20  # bytes
NEW_FORMATS = {"xls": "xlsx", "doc": "docx"}
_FILTERS = {"xlsx": "Calc MS Excel 2007 XML", "xls": "MS Excel 97", "docx": "MS Word 2007 XML", "doc": "MS Word 97"}
_HTML_FILTERS = {"xlsx": "calc_HTML_WebQuery", "docx": "HTML (StarWriter)"}
# "Never" is 0 in Writer (sw/inc/linkenum.hxx) and 1 in Calc (ScLkUpdMode).
_SETTINGS = (
    ("Common/Security/Scripting", "DisableMacrosExecution", "true"),
    ("Common/Security/Scripting", "MacroSecurityLevel", "3"),
    ("Common/Security/Scripting", "BlockUntrustedRefererLinks", "true"),
    ("Common/Security/Scripting", "DisableActiveContent", "true"),
    ("Writer/Content/Update", "Link", "0"),
    ("Calc/Content/Update", "Link", "1"),
)
_LINKING_TAGS = ("img", "link", "iframe", "frame", "object", "embed", "script", "applet", "meta", "base", "input")
_LINKING_ATTRIBUTES = ("src", "href", "background", "data")
_INHERITED_VARIABLES = ("PATH", "LANG", "LC_ALL", "SYSTEMROOT")
_BINARY_OFFICE_SIGNATURES = (b"PK", b"\xd0\xcf")  # ZIP and OLE
_HTML_SAMPLE_CHARS = 3000


def find_libreoffice() -> str | None:
    """Return the path of LibreOffice's program, or None if it is not installed."""
    return operating_system.find_program("soffice", "LibreOffice/program") or shutil.which("libreoffice")


def convert_office_file(data: bytes, source: str, target: str) -> bytes:
    """Convert a file between formats named by their extensions, such as xls and xlsx.

    Each conversion has a profile and a folder of its own, which are deleted afterwards.

    Raises
    ------
    BadFile
        LibreOffice is missing, cannot read the file or takes too long. The message says what to do.
    """
    program = find_libreoffice()
    if program is None:
        raise BadFile(_("服务器未安装 LibreOffice，无法转换格式。请用 Excel、Word 或 WPS 另存。"))

    with tempfile.TemporaryDirectory(prefix="mulin-convert-", ignore_cleanup_errors=True) as folder_name:
        folder = Path(folder_name)
        options = _write_source(folder / f"form.{source}", data, target)
        profile = _write_profile(folder / "profile")
        command = [program, f"-env:UserInstallation={profile.as_uri()}", "--headless", "--norestore", *options]
        _run([*command, "--convert-to", f"{target}:{_FILTERS[target]}", f"form.{source}"], folder)

        converted_file = folder / f"form.{target}"
        if not converted_file.exists():
            message = _("文件无法转换，可能已加密或损坏。请用 WPS 或 Office 打开，另存为 .%(format)s。")
            raise BadFile(message % {"format": target})
        if converted_file.stat().st_size > LARGEST_RESULT:
            raise BadFile(_("文件过大，请删除不需要的工作表和图片后重新上传。"))
        return converted_file.read_bytes()


def _write_source(path: Path, data: bytes, target: str) -> list[str]:
    """Save the file to convert, and return the options that it needs."""
    from mulin.core.spreadsheet import markup  # its libraries are slow to load

    text = "" if data.startswith(_BINARY_OFFICE_SIGNATURES) else decode_unknown_encoding(data)
    if target not in _HTML_FILTERS or not markup.is_html_document(text[:_HTML_SAMPLE_CHARS]):
        path.write_bytes(data)
        return []

    # Registers export web pages under an Office name. LibreOffice would fetch what such a page links to.
    page = html.document_fromstring(markup.strip_xml_declaration(text))
    etree.strip_elements(page, *_LINKING_TAGS, with_tail=False)
    etree.strip_attributes(page, *_LINKING_ATTRIBUTES)
    markup_bytes = html.tostring(page, encoding="ascii")
    path.write_bytes(markup_bytes.replace(b"url(", b"(").replace(b"@import", b""))  # links in style sheets
    return [f"--infilter={_HTML_FILTERS[target]}"]


def _write_profile(profile: Path) -> Path:
    items = "".join(
        f'<item oor:path="/org.openoffice.Office.{path}"><prop oor:name="{name}"><value>{value}</value></prop></item>'
        for path, name, value in _SETTINGS
    )
    settings_file = profile / "user" / "registrymodifications.xcu"
    settings_file.parent.mkdir(parents=True)
    settings_file.write_text(f'<oor:items xmlns:oor="http://openoffice.org/2001/registry">{items}</oor:items>', "utf-8")
    return profile


def _run(command: list[str], folder: Path) -> None:
    # Pass on only a few variables: the others may hold Mulin's secrets.
    environment = {name: os.environ[name] for name in _INHERITED_VARIABLES if name in os.environ}
    environment |= dict.fromkeys(("HOME", "TMPDIR", "TEMP"), str(folder))
    devnull = subprocess.DEVNULL

    with subprocess.Popen(  # noqa: S603 - no part of the command comes from the user
        command, cwd=folder, env=environment, stdin=devnull, stdout=devnull, stderr=devnull, start_new_session=True
    ) as process:
        try:
            process.wait(TIME_LIMIT)
        except subprocess.TimeoutExpired as error:
            message = _("格式转换超过 %(n)s 秒，已停止。请用 WPS 或 Office 另存为新格式（.xlsx、.docx）。")
            raise BadFile(message % {"n": TIME_LIMIT}) from error
        finally:
            if process.poll() is None:  # `soffice` only starts the program that does the work
                operating_system.kill_process_tree(process)
