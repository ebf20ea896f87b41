"""Reads the text of a typst PDF back through its fonts' Unicode tables, so that a test sees what a reader sees."""

import re
import zlib

ESCAPES = {b"n": b"\n", b"r": b"\r", b"t": b"\t", b"b": b"\b", b"f": b"\f"}
QUOTED = rb"\((?:\\.|[^\\()])*\)"
for _ in range(3):  # parentheses may stand unescaped where they balance
    QUOTED = rb"\((?:\\.|[^\\()]|" + QUOTED + rb")*\)"
STRING = re.compile(rb"(" + QUOTED + rb")|<([0-9A-Fa-f]+)>", re.DOTALL)
ARRAY = rb"\[(?:[^\[\]()]|" + QUOTED + rb")*\]"
SHOWN = re.compile(rb"/(f\d+) ([\d.]+) Tf|(" + ARRAY + rb"|" + QUOTED + rb"|<[0-9A-Fa-f]+>)\s*T[Jj]", re.DOTALL)
TOFU = "\ufffd"


def extract_pdf_text(pdf: bytes) -> str:
    """All text in drawing order, without places to break; a glyph without Unicode is `TOFU`."""
    objects, pages = _parse_objects(pdf)
    characters = []
    for page in pages:
        tables = _read_font_tables(objects, page)
        content = _read_stream(objects[_find_reference(page, b"Contents")])
        table: dict[int, str] = {}
        for font, _, operand in SHOWN.findall(content):
            if font:
                table = tables[font]
            for quoted, digits in STRING.findall(operand):
                codes = bytes.fromhex(digits.decode()) if digits else _unescape(quoted[1:-1])
                glyphs = [int.from_bytes(codes[offset : offset + 2], "big") for offset in range(0, len(codes), 2)]
                characters += [table.get(glyph, TOFU) for glyph in glyphs]

        characters.append("\n")

    return "".join(characters).replace("\u200b", "")


def extract_font_sizes(pdf: bytes) -> set[float]:
    """Every size of type in the file, in points."""
    objects, pages = _parse_objects(pdf)
    contents = [_read_stream(objects[_find_reference(page, b"Contents")]) for page in pages]
    return {round(float(size), 1) for content in contents for _, size, _ in SHOWN.findall(content) if size}


def extract_pdf_colours(pdf: bytes) -> set[bytes]:
    """Every colour that is set, as its components."""
    objects, pages = _parse_objects(pdf)
    contents = [_read_stream(objects[_find_reference(page, b"Contents")]) for page in pages]
    return {colour.strip() for content in contents for colour in re.findall(rb"([\d. ]+) (?:scn|SCN)\b", content)}


def _parse_objects(pdf: bytes) -> tuple[dict[int, bytes], list[bytes]]:
    objects = {int(match[1]): match[2] for match in re.finditer(rb"(?:^|\n)(\d+) 0 obj\n(.*?)endobj", pdf, re.DOTALL)}
    return objects, [body for body in objects.values() if body.startswith(b"<</Type/Page/")]


def _read_font_tables(objects: dict[int, bytes], page: bytes) -> dict[bytes, dict[int, str]]:
    """Return the glyph-to-text table of each font of the page, by the font's name."""
    resources = objects[_find_reference(page, b"Resources")]
    fonts = {name: int(number) for name, number in re.findall(rb"/(f\d+) (\d+) 0 R", resources)}
    tables = {}
    for name, number in fonts.items():
        cmap = _read_stream(objects[_find_reference(objects[number], b"ToUnicode")])
        tables[name] = _parse_unicode_table(cmap)
    return tables


def _find_reference(body: bytes, key: bytes) -> int:
    match = re.search(rb"/" + key + rb" (\d+) 0 R", body)
    assert match, (key, body[:200])
    return int(match[1])


def _read_stream(body: bytes) -> bytes:
    head, _, rest = body.partition(b"stream\n")
    stream = rest[: int(re.search(rb"/Length (\d+)", head)[1])]
    return zlib.decompress(stream) if b"FlateDecode" in head else stream


def _unescape(text: bytes) -> bytes:
    def decode_escape(match: re.Match[bytes]) -> bytes:
        escape = match[1]
        return bytes([int(escape, 8)]) if escape[:1].isdigit() else ESCAPES.get(escape, escape)

    return re.sub(rb"\\([0-7]{1,3}|.)", decode_escape, text, flags=re.DOTALL)


def _parse_unicode_table(cmap: bytes) -> dict[int, str]:
    pairs = [
        pair
        for part in re.findall(rb"beginbfchar(.*?)endbfchar", cmap, re.DOTALL)
        for pair in re.findall(rb"<([0-9A-F]+)>\s*<([0-9A-F]+)>", part)
    ]
    return {int(code, 16): bytes.fromhex(text.decode()).decode("utf-16-be") for code, text in pairs}
