"""Finding the title of a form among its cells."""

from __future__ import annotations

import re
from collections.abc import Sequence

from mulin.engines.workbook.labels import FormCell

_ATTACHMENT_PREFIX = re.compile(r"^附[件表]?\s*[\d一二三四五六七八九十-]*\s*[:：]?\s*")  # 附件1：
_SPACE_BETWEEN_CHINESE = re.compile(r"(?<=[\u4e00-\u9fff]) (?=[\u4e00-\u9fff])")
_MAX_TITLE_LENGTH = 60


def find_form_title(cells: Sequence[FormCell]) -> str:
    """Return the first short text that sounds like a form's name (…表, …册), or else the first short text."""
    # A title stands outside the table's frame, or is the very first cell, as when it is merged across the top row.
    possible_titles = [" ".join(cell.text.split()) for cell in cells if not cell.framed or cell is cells[0]]
    texts = [_ATTACHMENT_PREFIX.sub("", text) for text in possible_titles]
    candidates = [text for text in texts if 0 < len(text) <= _MAX_TITLE_LENGTH and not re.search("[:：。]", text)]

    first_candidate = candidates[0] if candidates else ""
    title = next((text for text in candidates if re.search("表|册|单|账|书", text)), first_candidate)
    return _SPACE_BETWEEN_CHINESE.sub("", title)
