"""The style sheets hold nothing that no page uses, and neither does the folder of components."""

from __future__ import annotations

import re
from functools import cache
from pathlib import Path
from typing import NamedTuple

import pytest

import mulin

PACKAGE = Path(mulin.__file__).parent
SHEETS = sorted(PACKAGE.glob("**/static/**/*.css"))
# The gallery shows what there is, so it keeps nothing alive.
SOURCE = "\n".join(
    file.read_text(encoding="utf-8")
    for file in sorted(PACKAGE.rglob("*"))
    if file.suffix in {".html", ".py", ".js"} and not file.name.startswith("gallery") and "vendor" not in file.parts
)
NAME = r"[a-z][\w-]*"
CLASS_PLACES = (
    r"""class=\\?"((?:\{%.*?%\}|\{\{.*?\}\}|[^"])*)""",  # an attribute, with the template tags in it
    r"block main_class %\}([^{]*)",
    # The rest of a line in a script or in Python, after one of these:
    # - `className` or `classList`;
    # - `class` or `classes` with a colon or comma and a space, as in a widget's `{"class": "wide"}`;
    # - `style`, the keyword with which a table cell is given its class, as in `Cell(text, style="soft")`.
    r"(?m)(?:className|classList|[Cc]lass(?:es)?\b[\"']?[:,] | ?\bstyle\b)(.*)$",
)


class SourceNames(NamedTuple):
    words: set[str]  # every word of the source
    class_names: set[str]  # the words that stand where classes are written
    stems: set[str]  # the beginnings of names to which a value is appended


@cache
def read_names(source: str) -> SourceNames:
    words = set(re.findall(r"[\w-]+", source))
    class_names = set()
    for pattern in CLASS_PLACES:
        for text in re.findall(pattern, source):
            class_names.update(re.findall(NAME, text))

    # A stem ends in - or _ and stands before { or ${. It is "note--" in note--{{ tone }} and in note--${tone}.
    stems = set(re.findall(rf"\b({NAME}[-_])\$?\{{", source))
    return SourceNames(words, class_names, stems)


def find_unused_classes(css: str, source: str) -> list[str]:
    """A plain word must stand where classes are written. A compound may stand anywhere, or be built from its stem."""
    # Comments and declarations go, which leaves the selectors.
    selectors = re.sub(r"/\*.*?\*/|\{[^{}]*\}", " ", css, flags=re.DOTALL)
    words, class_names, stems = read_names(source)

    def is_used(name: str) -> bool:
        is_built_from_stem = any(name.startswith(stem) and name.removeprefix(stem) in words for stem in stems)
        is_compound_in_source = not name.isalpha() and name in words
        return name in class_names or is_built_from_stem or is_compound_in_source

    styled_names = set(re.findall(rf"\.({NAME})", selectors))
    own_names = {name for name in styled_names if not name.startswith("leaflet-")}  # the vendored script sets those
    return sorted(name for name in own_names if not is_used(name))


@pytest.mark.parametrize("sheet", SHEETS, ids=lambda sheet: sheet.name)
def test_every_class_is_used(sheet: Path) -> None:
    assert find_unused_classes(sheet.read_text(encoding="utf-8"), SOURCE) == []


def test_an_unused_class_is_found() -> None:
    css = ".door, .note--warm, .note--cold, .row__end { top: .5em } /* .said */ @media print { p.gone { top: 0 } }"
    source = """door = "warm"\n<p class="{% if a == "b" %}gone{% endif %} note--{{ tone }}">"""
    assert find_unused_classes(css, source) == ["door", "note--cold", "row__end"]


def test_every_component_is_used() -> None:
    used = {name.replace("-", "_") for name in re.findall(r"<c-ui\.([\w-]+)", SOURCE)}
    components = {file.stem for file in PACKAGE.glob("**/templates/cotton/ui/*.html")}

    assert sorted(components - used) == []
