"""The parts that the reference pages share: the frame, tables, links to the source and docstrings."""

from __future__ import annotations

import inspect
from collections.abc import Iterable, Sequence
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[2]
SOURCE = ROOT / "src" / "mulin"


def format_page(title: str, source: str, blocks: Iterable[str]) -> str:
    origin = f"`make reference` writes this page from {source}."
    return "\n\n".join([f"# {title}", origin, *blocks]) + "\n"


def format_table(headings: Sequence[str], rows: Iterable[Sequence[str]]) -> str:
    lines = [_format_row(headings), "|" + "---|" * len(headings)]
    lines += [_format_row(row) for row in rows]
    return "\n".join(lines)


def _format_row(cells: Sequence[str]) -> str:
    one_line_cells = [" ".join(cell.split()).replace("|", "\\|") for cell in cells]
    return "| " + " | ".join(one_line_cells) + " |"


def get_source_path(definition: Any) -> str:
    """Return the file of a module, class or function below `src/mulin/`."""
    return Path(inspect.getfile(definition)).resolve().relative_to(SOURCE).as_posix()


def link_to_source(label: str, definition: Any) -> str:
    return f"[{label}](../src/mulin/{get_source_path(definition)})"


def read_docstring(definition: Any) -> str:
    """Return a docstring, with a numpydoc section on what is raised turned into a sentence."""
    if not definition.__doc__:
        raise LookupError(f"{definition.__module__}.{definition.__name__} needs a docstring for the reference.")

    text, _heading, raised = inspect.cleandoc(definition.__doc__).partition("Raises\n------\n")
    if not raised:
        return text
    error, reason = raised.split(maxsplit=1)
    return f"{text}Raises `{error}`: {reason}"


def read_summary(definition: Any) -> str:
    summary, _blank_line, _details = read_docstring(definition).partition("\n\n")
    return summary


def read_details(definition: Any) -> str:
    _summary, _blank_line, details = read_docstring(definition).partition("\n\n")
    return details
