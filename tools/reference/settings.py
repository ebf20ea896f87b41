"""The page of settings: the variables that `mulin check` knows."""

from __future__ import annotations

from mulin.operations.checking import variables
from tools.reference import markdown


def render_page() -> str:
    blocks = [markdown.read_details(variables)]
    for subject, meanings in variables.MEANINGS_BY_SUBJECT.items():
        rows = [(f"`{name}`", meaning) for name, meaning in meanings.items()]
        blocks += [f"## {subject}", markdown.format_table(["Variable", "Meaning"], rows)]
    return markdown.format_page("Settings", markdown.link_to_source("their declarations", variables), blocks)
