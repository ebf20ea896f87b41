"""What is public, as lines of text. `python -m tests.promises.surface` adds the present ones to `released/`.

It needs a migrated database, such as the demo's: the OpenAPI document names the categories.
"""

from __future__ import annotations

import argparse
import ast
import hashlib
import inspect
import json
import pkgutil
import re
from collections.abc import Iterator
from importlib import import_module
from pathlib import Path
from typing import Any

from django.test import Client
from django.urls import URLResolver, get_resolver

import mulin.engines
from mulin.project.cli import parser
from mulin.project.ready import prepare

RELEASED = Path(__file__).with_name("released")
PACKAGE = Path(mulin.__file__).parent
PROSE = {"description", "summary", "title", "example", "examples", "tags"}


def paths(resolver: URLResolver | None = None, prefix: str = "/") -> Iterator[str]:
    for one in (resolver or get_resolver()).url_patterns:
        path = prefix + re.sub(r"<(\w+):\w+>", r"<\1>", str(one.pattern))
        yield from paths(one, path) if isinstance(one, URLResolver) else [path]


def _leaves(node: Any, at: str) -> Iterator[str]:
    if isinstance(node, dict):
        for key, value in node.items():
            if key not in PROSE or at.endswith("properties"):
                yield from _leaves(value, f"{at}.{key}")
    elif isinstance(node, list) and "requestBody" in at and at.endswith(".required"):
        yield f"{at} = {sorted(node)}"  # as one line, because to ask for more breaks a client
    elif isinstance(node, list):
        for value in node:
            yield from _leaves(value, f"{at}[{value.get('name', '') if isinstance(value, dict) else ''}]")
    else:
        yield f"{at.replace('.properties.', '/')} = {json.dumps(node, ensure_ascii=False)}"


def openapi() -> Iterator[str]:
    for path, operations in Client().get("/api/openapi.json").json()["paths"].items():
        for method, operation in operations.items():
            needed = sorted(one["name"] for one in operation.get("parameters", []) if one.get("required"))
            yield f"{path} {method} needs {needed}"
            for line in _leaves(operation, f"{path} {method}"):
                yield line.replace(".content.application/json.schema", ".json")


def commands(command: argparse.ArgumentParser | None = None) -> Iterator[str]:
    command = command or parser()
    actions = [one for one in command._actions if one.help != argparse.SUPPRESS]  # argparse has no public list
    yield f"{command.prog} needs {[one.dest for one in actions if one.required]}"
    for action in actions:
        if isinstance(action.choices, dict):
            for inner in action.choices.values():
                yield from commands(inner)
            continue
        for name in action.option_strings or [action.dest]:
            for value in action.choices or ["" if action.nargs == 0 else "VALUE"]:
                yield f"{command.prog} {name} {value}".strip()


def variables() -> Iterator[str]:
    """Those that the code names, apart from the list that `mulin check` keeps of them."""
    for path in PACKAGE.rglob("*.py"):
        if path.parent.name != "checking":
            yield from re.findall(r'"(MULIN_[A-Z_]+|DATABASE_URL)"', path.read_text(encoding="utf-8"))


def engines() -> Iterator[str]:
    for found in pkgutil.iter_modules(mulin.engines.__path__):
        engine = import_module(f"mulin.engines.{found.name}")
        for name in getattr(engine, "__all__", ()):
            thing, label = getattr(engine, name), f"{found.name}.{name}"
            if not (inspect.isfunction(inspect.unwrap(thing)) or hasattr(thing, "__match_args__")):
                yield label
                continue
            parameters = inspect.signature(thing).parameters.values()
            yield f"{label} needs {[one.name for one in parameters if one.default is one.empty]}"
            for place, one in enumerate(parameters):
                if one.default is not one.empty:
                    yield f"{label} takes {one.name}" + ("" if one.kind == one.KEYWORD_ONLY else f" at {place}")


def migrations() -> Iterator[str]:
    for path in PACKAGE.rglob("migrations/0*.py"):
        yield f"{path.parts[-3]}/{path.name} {hashlib.sha256(path.read_text('utf-8').encode()).hexdigest()[:16]}"


def imports_of(path: Path) -> Iterator[str]:
    for node in ast.walk(ast.parse(path.read_text(encoding="utf-8"))):
        if isinstance(node, ast.Import):
            yield from (one.name for one in node.names)
        elif isinstance(node, ast.ImportFrom):
            yield "." * node.level + (node.module or "")


SURFACES = {one.__name__: one for one in (paths, openapi, commands, variables, engines, migrations)}


def released(name: str) -> set[str]:
    return set((RELEASED / f"{name}.txt").read_text(encoding="utf-8").splitlines())


if __name__ == "__main__":
    prepare()
    for title, lines in SURFACES.items():
        every = sorted(released(title) | set(lines()))
        (RELEASED / f"{title}.txt").write_text("\n".join(every) + "\n", encoding="utf-8")
