"""A text field that tells its user that the text becomes public checks it for personal details."""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator
from pathlib import Path

import mulin
from tests.source_code import list_nodes

SOURCE = Path(mulin.__file__).parent
UNCHECKED_TEXT_FIELD = re.compile(
    r"forms\.CharField|(?!Public)\w*(Words|Text|Location)Field|_?build_(?!public)\w*(textarea|multiline)\w*"
)
SAYS_PUBLIC = re.compile(r"（公开|(将|会|对外|对读者)公开|公开台账")
# By the field's label.
EXCEPTIONS = {
    "承租方": "a party to a contract is named on purpose",
    "代交人（公开）": "so is whoever pays for it",
    "职务": "the title of an office",
    "批准单位和文号（公开）": "an authority and a document's number",
    "异议内容和理由": "only the answer to it is public",
    "办公时间（公开）": "opening hours",
    "单位和系统名称": "the name of a program",
    "主讲人": "a teacher is named on purpose",
}


def list_unchecked_public_fields() -> Iterator[str]:
    for path in sorted(SOURCE.rglob("*.py")):
        source = path.read_text(encoding="utf-8")
        if not SAYS_PUBLIC.search(source):
            continue

        for call in list_nodes(source):
            if isinstance(call, ast.Call) and UNCHECKED_TEXT_FIELD.fullmatch(ast.unparse(call.func)):
                texts = re.findall(r"_\('([^']+)'\)|_lazy\('([^']+)'\)", ast.unparse(call))
                label, *_help = ["".join(groups) for groups in texts] or [""]
                if SAYS_PUBLIC.search(ast.unparse(call)):
                    yield label


def test_a_field_that_says_it_is_public_is_checked_or_names_somebody_on_purpose() -> None:
    assert set(list_unchecked_public_fields()) == set(EXCEPTIONS)
