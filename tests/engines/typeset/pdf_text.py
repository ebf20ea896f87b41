"""Reads the text of a typst PDF back through its fonts' Unicode tables, so that a test sees what a reader sees."""

import re
import zlib

ESCAPES = {b"n": b"\n", b"r": b"\r", b"t": b"\t", b"b": b"\b", b"f": b"\f"}
LITERAL_STRING = rb"\((?:\\.|[^\\()])*\)"
for _ in range(3):  # parentheses may stand unescaped where they balance
    LITERAL_STRING = rb"\((?:\\.|[^\\()]|" + LITERAL_STRING + rb")*\)"
LITERAL_OR_HEX_STRING = re.compile(rb"(" + LITERAL_STRING + rb")|<([0-9A-Fa-f]+)>", re.DOTALL)
ARRAY = rb"\[(?:[^\[\]()]|" + LITERAL_STRING + rb")*\]"
# Groups: the name and size of a font that is chosen (Tf), or the operand of text that is shown (Tj, TJ).
FONT_OR_TEXT_OPERATOR = re.compile(
    rb"/(f\d+) ([\d.]+) Tf|(" + ARRAY + rb"|" + LITERAL_STRING + rb"|<[0-9A-Fa-f]+>)\s*T[Jj]", re.DOTALL
)
TOFU = "\ufffd"


def extract_pdf_text(pdf: bytes) -> str:
    """All text in drawing order, without places to break; a glyph without Unicode is `TOFU`."""
    objects, pages = _parse_objects(pdf)
    characters = []
    for page in pages:
        tables = _read_font_tables(objects, page)
        content = _read_page_content(objects, page)
        table: dict[int, str] = {}
        for font, _size, operand in FONT_OR_TEXT_OPERATOR.findall(content):
            if font:
                table = tables[font]
            characters += [table.get(glyph, TOFU) for glyph in _list_glyphs(operand)]

        characters.append("\n")

    return "".join(characters).replace("\u200b", "")


def extract_font_sizes(pdf: bytes) -> set[float]:
    """Every size of type in the file, in points."""
    objects, pages = _parse_objects(pdf)
    sizes = set()
    for page in pages:
        content = _read_page_content(objects, page)
        for _font, size, _operand in FONT_OR_TEXT_OPERATOR.findall(content):
            if size:
                sizes.add(round(float(size), 1))
    return sizes


def extract_pdf_colours(pdf: bytes) -> set[bytes]:
    """Every colour that is set, as its components."""
    objects, pages = _parse_objects(pdf)
    colours = set()
    for page in pages:
        content = _read_page_content(objects, page)
        colours |= {colour.strip() for colour in re.findall(rb"([\d. ]+) (?:scn|SCN)\b", content)}
    return colours


def _parse_objects(pdf: bytes) -> tuple[dict[int, bytes], list[bytes]]:
    """Return the body of every object by its number, and the bodies of those that are pages."""
    numbered_bodies = re.findall(rb"(?:^|\n)(\d+) 0 obj\n(.*?)endobj", pdf, re.DOTALL)
    objects = {int(number): body for number, body in numbered_bodies}
    pages = [body for body in objects.values() if body.startswith(b"<</Type/Page/")]
    return objects, pages


def _read_page_content(objects: dict[int, bytes], page: bytes) -> bytes:
    return _read_stream(objects[_find_reference(page, b"Contents")])


def _list_glyphs(operand: bytes) -> list[int]:
    """Return the glyph numbers in the strings of a text operand; each takes two bytes."""
    glyphs = []
    for literal, hex_digits in LITERAL_OR_HEX_STRING.findall(operand):
        inside_parentheses = literal[1:-1]
        codes = bytes.fromhex(hex_digits.decode()) if hex_digits else _unescape(inside_parentheses)
        glyphs += [int.from_bytes(codes[offset : offset + 2], "big") for offset in range(0, len(codes), 2)]
    return glyphs


def _read_font_tables(objects: dict[int, bytes], page: bytes) -> dict[bytes, dict[int, str]]:
    """Return the glyph-to-text table of each font of the page, by the font's name."""
    resources = objects[_find_reference(page, b"Resources")]
    fonts = {name: int(number) for name, number in re.findall(rb"/(f\d+) (\d+) 0 R", resources)}
    tables = {}
    for name, number in fonts.items():
        cmap_number = _find_reference(objects[number], b"ToUnicode")
        cmap = _read_stream(objects[cmap_number])
        tables[name] = _parse_unicode_table(cmap)
    return tables


def _find_reference(body: bytes, key: bytes) -> int:
    match = re.search(rb"/" + key + rb" (\d+) 0 R", body)
    assert match, (key, body[:200])
    return int(match[1])


def _read_stream(body: bytes) -> bytes:
    head, _, rest = body.partition(b"stream\n")
    length = int(re.search(rb"/Length (\d+)", head)[1])
    stream = rest[:length]
    return zlib.decompress(stream) if b"FlateDecode" in head else stream


def _unescape(text: bytes) -> bytes:
    def decode_escape(match: re.Match[bytes]) -> bytes:
        escape = match[1]
        if escape[:1].isdigit():  # a byte in octal
            return bytes([int(escape, 8)])
        return ESCAPES.get(escape, escape)

    return re.sub(rb"\\([0-7]{1,3}|.)", decode_escape, text, flags=re.DOTALL)


def _parse_unicode_table(cmap: bytes) -> dict[int, str]:
    table = {}
    for section in re.findall(rb"beginbfchar(.*?)endbfchar", cmap, re.DOTALL):
        for glyph_hex, text_hex in re.findall(rb"<([0-9A-F]+)>\s*<([0-9A-F]+)>", section):
            table[int(glyph_hex, 16)] = bytes.fromhex(text_hex.decode()).decode("utf-16-be")
    return table
