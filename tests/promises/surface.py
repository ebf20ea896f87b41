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


def list_url_paths(resolver: URLResolver | None = None, prefix: str = "/") -> Iterator[str]:
    for pattern in (resolver or get_resolver()).url_patterns:
        path = prefix + re.sub(r"<(\w+):\w+>", r"<\1>", str(pattern.pattern))
        if isinstance(pattern, URLResolver):
            yield from list_url_paths(pattern, path)
        else:
            yield path


def _flatten_json(node: Any, path: str) -> Iterator[str]:
    """Yield a line for each value in a part of the OpenAPI document, without its prose."""
    if isinstance(node, dict):
        for key, value in node.items():
            if key not in PROSE or path.endswith("properties"):
                yield from _flatten_json(value, f"{path}.{key}")
    elif isinstance(node, list) and "requestBody" in path and path.endswith(".required"):
        yield f"{path} = {sorted(node)}"  # as one line, because to ask for more breaks a client
    elif isinstance(node, list):
        for value in node:
            name = value.get("name", "") if isinstance(value, dict) else ""
            yield from _flatten_json(value, f"{path}[{name}]")
    else:
        yield f"{path.replace('.properties.', '/')} = {json.dumps(node, ensure_ascii=False)}"


def list_api_lines() -> Iterator[str]:
    for path, operations in Client().get("/api/openapi.json").json()["paths"].items():
        for method, operation in operations.items():
            parameters = operation.get("parameters", [])
            required_names = sorted(parameter["name"] for parameter in parameters if parameter.get("required"))
            yield f"{path} {method} needs {required_names}"

            for line in _flatten_json(operation, f"{path} {method}"):
                yield line.replace(".content.application/json.schema", ".json")


def list_command_options(command: argparse.ArgumentParser | None = None) -> Iterator[str]:
    command = command or parser()
    # argparse has no public list of a parser's arguments.
    actions = [action for action in command._actions if action.help != argparse.SUPPRESS]
    yield f"{command.prog} needs {[action.dest for action in actions if action.required]}"

    for action in actions:
        if isinstance(action.choices, dict):
            for subcommand in action.choices.values():
                yield from list_command_options(subcommand)
            continue

        placeholder = "" if action.nargs == 0 else "VALUE"
        for name in action.option_strings or [action.dest]:
            for value in action.choices or [placeholder]:
                yield f"{command.prog} {name} {value}".strip()


def list_environment_variables() -> Iterator[str]:
    """Yield the variables that the code names, apart from the list that `mulin check` keeps of them."""
    for path in PACKAGE.rglob("*.py"):
        if path.parent.name != "checking":
            yield from re.findall(r'"(MULIN_[A-Z_]+|DATABASE_URL)"', path.read_text(encoding="utf-8"))


def _describe_signature(label: str, exported: Any) -> Iterator[str]:
    parameters = inspect.signature(exported).parameters.values()
    required_names = [parameter.name for parameter in parameters if parameter.default is parameter.empty]
    yield f"{label} needs {required_names}"

    for position, parameter in enumerate(parameters):
        if parameter.default is parameter.empty:
            continue
        if parameter.kind == parameter.KEYWORD_ONLY:
            yield f"{label} takes {parameter.name}"
        else:
            yield f"{label} takes {parameter.name} at {position}"


def list_engine_signatures() -> Iterator[str]:
    for module in pkgutil.iter_modules(mulin.engines.__path__):
        engine = import_module(f"mulin.engines.{module.name}")
        for name in getattr(engine, "__all__", ()):
            exported = getattr(engine, name)
            label = f"{module.name}.{name}"
            is_record_class = hasattr(exported, "__match_args__")
            if inspect.isfunction(inspect.unwrap(exported)) or is_record_class:
                yield from _describe_signature(label, exported)
            else:
                yield label


def list_point_signatures() -> Iterator[str]:
    """Yield the signatures of the registration points that are public; a new one is private until it has a line."""
    for path in {line.split()[0] for line in read_released_lines("points")}:
        yield from _describe_signature(path, pkgutil.resolve_name(path))


def list_migration_hashes() -> Iterator[str]:
    for path in PACKAGE.rglob("migrations/0*.py"):
        digest = hashlib.sha256(path.read_text("utf-8").encode()).hexdigest()
        yield f"{path.parts[-3]}/{path.name} {digest[:16]}"


def list_imported_modules(path: Path) -> Iterator[str]:
    for node in ast.walk(ast.parse(path.read_text(encoding="utf-8"))):
        if isinstance(node, ast.Import):
            yield from (alias.name for alias in node.names)
        elif isinstance(node, ast.ImportFrom):
            yield "." * node.level + (node.module or "")


# The name of a file in `released/`, and the function that lists today's lines.
SURFACES = {
    "paths": list_url_paths,
    "openapi": list_api_lines,
    "commands": list_command_options,
    "variables": list_environment_variables,
    "engines": list_engine_signatures,
    "points": list_point_signatures,
    "migrations": list_migration_hashes,
}


def read_released_lines(name: str) -> set[str]:
    return set((RELEASED / f"{name}.txt").read_text(encoding="utf-8").splitlines())


if __name__ == "__main__":
    prepare()
    for name, list_lines in SURFACES.items():
        all_lines = sorted(read_released_lines(name) | set(list_lines()))
        (RELEASED / f"{name}.txt").write_text("\n".join(all_lines) + "\n", encoding="utf-8")
