"""Every registry follows the one convention and has its row in docs/registration-points.md."""

from __future__ import annotations

import ast
import re
from collections.abc import Iterable, Iterator, MutableMapping, MutableSequence, MutableSet
from dataclasses import dataclass
from functools import cache
from pkgutil import resolve_name

import pytest

from mulin.core import events, gate
from mulin.core.registry import DeprecatedList, Registry
from mulin.portal.api import endpoints
from tests.source_code import list_nodes, parse_module
from tests.test_architecture import ROOT, SOURCE, list_source_files

PAGE = ROOT / "docs" / "registration-points.md"
OTHERWISE_NAMED = (events.subscribe, endpoints.api_endpoint)  # the usual name for events, and a decorator
MUTATORS = frozenset(
    ["add", "append", "clear", "discard", "extend", "insert", "pop", "remove", "setdefault", "sort", "update"]
)
COLLECTIONS = (MutableMapping, MutableSequence, MutableSet, Registry, DeprecatedList)
PLAIN_COLLECTION = re.compile(r"[\[{]|(dict|defaultdict|list|set)\(")


@dataclass(frozen=True)
class Module:
    """What the checks need to know of one source file."""

    registries: dict[str, list[str]]  # variable -> the functions that add to it
    plain_registries: list[str]  # lists, dicts and sets that a `register` function fills
    changed_imports: set[str]  # dotted paths in Mulin of the imported objects that it changes


def list_changed_names(nodes: Iterable[ast.AST]) -> Iterator[str]:
    """List the dotted names that the code changes in place: `a.b` for `a.b.append(x)` or `a.b[k] = x`."""
    for node in nodes:
        if not isinstance(node, ast.Call | ast.Subscript | ast.AugAssign):
            continue

        match node:
            case ast.Call(func=ast.Attribute(value=ast.Subscript(), attr="remove")):
                continue  # as likely a method of an item that is no collection
            case ast.Call(func=ast.Attribute(value=target, attr=method)) if method in MUTATORS:
                pass
            case ast.Subscript(value=target, ctx=ast.Store() | ast.Del()) | ast.AugAssign(target=target):
                pass
            case _:
                continue

        while isinstance(target, ast.Subscript):
            target = target.value

        if isinstance(target, ast.Name | ast.Attribute) and re.fullmatch(r"[\w.]+", name := ast.unparse(target)):
            yield name


def map_imports(nodes: Iterable[ast.AST]) -> dict[str, str]:
    paths_by_name = {}
    for node in nodes:
        if isinstance(node, ast.ImportFrom):
            paths_by_name |= {alias.asname or alias.name: f"{node.module}.{alias.name}" for alias in node.names}
        elif isinstance(node, ast.Import):
            paths_by_name |= {alias.asname or "mulin": alias.name if alias.asname else "mulin" for alias in node.names}
    return {name: path for name, path in paths_by_name.items() if path.partition(".")[0] == "mulin"}


def read_module(text: str) -> Module:
    tree = parse_module(text)
    changed_names = [name.partition(".") for name in list_changed_names(list_nodes(text))]
    imports = map_imports(list_nodes(text)) if changed_names else {}
    variables = {
        ast.unparse(node.target if isinstance(node, ast.AnnAssign) else node.targets[0]): ast.unparse(node.value)
        for node in tree.body
        if isinstance(node, ast.Assign | ast.AnnAssign) and node.value
    }
    changes_by_function = {
        node.name: set(list_changed_names(ast.walk(node)))
        for node in (tree.body if changed_names and re.search("Registry|def register", text) else ())
        if isinstance(node, ast.FunctionDef)
    }
    return Module(
        registries={
            name: [function for function, names in changes_by_function.items() if name in names]
            for name, value in variables.items()
            if re.match(r"(\w+\.)*Registry\b", value)
        },
        plain_registries=[
            name
            for name, value in variables.items()
            if PLAIN_COLLECTION.match(value)
            and any(name in names for function, names in changes_by_function.items() if function.startswith("register"))
        ],
        changed_imports={imports[first] + dot + rest for first, dot, rest in changed_names if first in imports},
    )


@cache
def read_modules() -> dict[str, Module]:
    modules = {}
    for path in list_source_files(".py"):
        parts = path.relative_to(SOURCE.parent).with_suffix("").parts
        dotted_path = ".".join(parts).removesuffix(".__init__")
        modules[dotted_path] = read_module(path.read_text(encoding="utf-8"))
    return modules


def list_points() -> set[str]:
    """Return the dotted path of every function that adds to a registry."""
    return {
        f"{path}.{function}"
        for path, module in read_modules().items()
        for functions in module.registries.values()
        for function in functions
    }


def list_changed_collections(module: Module) -> list[str]:
    return sorted(path for path in module.changed_imports if isinstance(find_object(path), COLLECTIONS))


def find_object(path: str) -> object:
    try:
        return resolve_name(path)
    except (ImportError, AttributeError):
        return None


def read_rows() -> list[list[str]]:
    lines = PAGE.read_text(encoding="utf-8").splitlines()
    return [[cell.strip() for cell in line.strip("|").split("|")] for line in lines if line.startswith("| `mulin.")]


def test_the_page_lists_every_registration_point() -> None:
    listed_functions = [find_object(row[0].strip("`")) for row in read_rows()]
    assert len(list_points()) > 60
    assert not sorted(path for path in list_points() if resolve_name(path) not in listed_functions), (
        f"add a row to {PAGE.name}"
    )


def test_every_row_of_the_page_names_one_registration_point() -> None:
    rows = read_rows()
    points = [resolve_name(path) for path in list_points()]
    listed_functions = [find_object(row[0].strip("`")) for row in rows]

    assert not [row[0] for row, function in zip(rows, listed_functions, strict=True) if function not in points]
    assert len(set(listed_functions)) == len(rows), "a point has two rows"
    assert not [row[0] for row in rows if len(row) != 4 or not all(row)]


def test_every_registry_is_private_and_filled_by_a_register_function() -> None:
    unconventional_registries = [
        f"{path}.{name}"
        for path, module in read_modules().items()
        for name, functions in module.registries.items()
        if not (name.startswith("_") and functions)
    ]
    assert not unconventional_registries

    misnamed_functions = [
        path
        for path in list_points()
        if not re.search(r"\.register(_\w+)?$", path) and resolve_name(path) not in OTHERWISE_NAMED
    ]
    assert not misnamed_functions


def test_no_register_function_fills_a_plain_collection() -> None:
    assert not [f"{path}.{name}" for path, module in read_modules().items() for name in module.plain_registries]


def test_no_module_changes_a_collection_of_another() -> None:
    changes_by_module = {
        path: collections
        for path, module in read_modules().items()
        if (collections := list_changed_collections(module))
    }
    assert not changes_by_module, "give the collection's module a private Registry and a register function"


@pytest.mark.parametrize(
    "code",
    [
        "from mulin.core import gate\ngate.PROBE.append(1)",
        "from mulin.core import gate as other\nother.PROBE[:] = [1]",
        "from mulin.core import gate\ngate.PROBE[0].update(a=1)",
        "import mulin.core.gate\ndel mulin.core.gate.PROBE[0]",
        "def ready():\n    from mulin.core.gate import PROBE\n    PROBE += [1]",
    ],
)
def test_a_change_to_another_modules_collection_is_found(code: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(gate, "PROBE", [], raising=False)
    assert list_changed_collections(read_module(code)) == ["mulin.core.gate.PROBE"]


def test_registries_and_their_functions_are_found() -> None:
    module = read_module(
        "_hooks: Registry[str, int] = Registry()\n_plain = {}\n_cache = {}\n"
        "def hook(n): _hooks.add('a', n)\ndef register(n): _plain[n] = n\ndef load(n): _cache[n] = n"
    )
    assert (module.registries, module.plain_registries) == ({"_hooks": ["hook"]}, ["_plain"])
