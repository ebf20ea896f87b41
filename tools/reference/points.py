"""The page of registration points: every function that adds to a `Registry` of its module."""

from __future__ import annotations

import ast
import inspect
import re
from collections import defaultdict
from collections.abc import Callable, Iterator
from pkgutil import resolve_name
from typing import Any

from mulin.core import registry
from tools.reference import markdown

PUBLIC_POINTS = markdown.ROOT / "tests" / "promises" / "released" / "points.txt"
REGISTRY_VARIABLE = re.compile(r"(?m)^(\w+)\b.* = (?:\w+\.)*Registry\b")

Point = Callable[..., Any]


def render_page() -> str:
    # A public point is shown under the path that was promised, which may be shorter than that of its definition.
    promised_paths = [line.split()[0] for line in PUBLIC_POINTS.read_text(encoding="utf-8").splitlines()]
    public_paths = {resolve_name(path): path for path in promised_paths}

    rows_by_package = defaultdict(list)
    for point in list_points():
        path = public_paths.get(point, f"{point.__module__}.{point.__name__}")
        name = markdown.link_to_source(f"`{path}`", point)
        if point not in public_paths:
            name += " (private)"
        rows_by_package[_name_package(path)].append([name, _format_parameters(point), markdown.read_docstring(point)])

    blocks = [markdown.read_details(registry)]
    for package, rows in sorted(rows_by_package.items()):
        blocks += [f"## {package}", markdown.format_table(["Function", "Takes", "What it does"], sorted(rows))]
    return markdown.format_page("Registration points", "the functions' docstrings", blocks)


def list_points() -> Iterator[Point]:
    for path in sorted(markdown.SOURCE.rglob("*.py")):
        source = path.read_text(encoding="utf-8")
        if "Registry" not in source:  # parsing every file would take several seconds
            continue

        module = ".".join(path.relative_to(markdown.SOURCE.parent).with_suffix("").parts).removesuffix(".__init__")
        adders = {f"{variable}.add" for variable in REGISTRY_VARIABLE.findall(source)}
        for node in ast.parse(source).body:
            if isinstance(node, ast.FunctionDef) and adders & _list_called_names(node):
                yield resolve_name(f"{module}:{node.name}")


def _list_called_names(function: ast.FunctionDef) -> set[str]:
    return {ast.unparse(node.func) for node in ast.walk(function) if isinstance(node, ast.Call)}


def _name_package(path: str) -> str:
    _mulin, layer, package, *_rest = path.split(".")
    return f"{layer}.{package}" if layer in {"apps", "core"} else layer


def _format_parameters(point: Point) -> str:
    """Return the parameters as a call names them, with the optional ones in brackets."""
    names = []
    for parameter in inspect.signature(point).parameters.values():
        name = parameter.name
        if parameter.kind == parameter.VAR_POSITIONAL:
            name = f"*{name}"
        elif parameter.kind == parameter.KEYWORD_ONLY:
            name = f"{name}="
        names.append(name if parameter.default is parameter.empty else f"[{name}]")
    return f"`{', '.join(names)}`"
