"""Where a newspaper's text blocks really end on the page."""

from __future__ import annotations

import json

from mulin.engines.typeset.fonts import FontBook
from mulin.engines.typeset.newspaper.layout import Layout
from mulin.engines.typeset.newspaper.rendering import _build_typst_compiler
from mulin.engines.typeset.newspaper.story import Newspaper


def measure_text_block_end_positions(
    paper: Newspaper, layout: Layout, *, book: FontBook | None = None
) -> list[tuple[float, float]]:
    """Return the planned and the actual position of each text block's last line, in points from the top."""
    # With any non-empty `watched`, the Typst template notes these two positions at the end of each block, as metadata
    # with the label <foot>.
    compiler, _ = _build_typst_compiler(paper, layout, book or FontBook.of_machine(), watched="yes")
    return [tuple(pair) for pair in json.loads(compiler.query("<foot>", field="value"))]
