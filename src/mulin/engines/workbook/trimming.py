"""Cutting empty formatting out of a worksheet before it is parsed.

Who selects a whole sheet and sets a height or borders makes a spreadsheet write a million empty rows. Parsing these
takes gigabytes, so they are found by searching the bytes.
"""

from __future__ import annotations

import re
from itertools import islice

_LONGEST_EMPTY_STRETCH = 2_000_000  # bytes: about 8,000 ruled rows of ten columns
_KEPT_ROWS = 1000  # of a longer stretch, so that the form still has prepared rows
_KEPT_BYTES = 500_000
_DATA_START = re.compile(rb"<(\w+:|)sheetData>")
_NODES_PER_CELL = 14


def trim_empty_formatting(xml: bytes) -> bytes:
    """Return a large worksheet without its long stretches of empty rows and its empty cells beyond column IZ."""
    data_start = _DATA_START.search(xml) if len(xml) > _LONGEST_EMPTY_STRETCH else None
    if data_start is None:
        return xml

    prefix = data_start[1]
    if b' r="JA' in xml:
        far_cell = rb'<%bc r="(?:[A-Z]{3}|[J-Z][A-Z])\d[^>/]*+(?:/>|></%bc>)' % (prefix, prefix)
        xml = re.sub(b"%b(?:%b){0,999}" % (far_cell, far_cell), b"", xml)

    row_start = b"<%brow " % prefix
    content_tags = [b"<" + prefix + tag for tag in (b"v", b"is", b"f")]
    content = re.compile(b"<%b[vif]" % prefix)
    data_end = xml.rfind(b"</%bsheetData>" % prefix)

    pieces = []
    piece_start = 0
    position = data_start.end()
    while (window_end := position + _LONGEST_EMPTY_STRETCH) < data_end:
        last_content = max(xml.rfind(tag, position + 1, window_end) for tag in content_tags)
        if last_content > 0:
            position = last_content
            continue

        kept_rows = islice(re.compile(row_start).finditer(xml, position, position + _KEPT_BYTES), _KEPT_ROWS + 1)
        cut_start = max((row.start() for row in kept_rows), default=data_end)
        next_content = content.search(xml, position + 1, data_end)
        position = next_content.start() if next_content else data_end
        cut_end = xml.rfind(row_start, 0, position) if next_content else data_end

        # A row without a number would move up.
        if cut_start < cut_end and (not next_content or xml.startswith(row_start + b'r="', cut_end)):
            pieces.append(xml[piece_start:cut_start])
            piece_start = cut_end

    return b"".join([*pieces, xml[piece_start:]])


def estimate_cell_count(xml: bytes) -> int:
    """Return about how many cells, rows and merges a part has, or how many would cost as much to parse."""
    node_count = xml.count(b"<") + 2 * xml.count(b"=")
    return max(xml.count(b' r="') + xml.count(b' ref="'), node_count // _NODES_PER_CELL)
