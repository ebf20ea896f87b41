"""Every registry follows the one convention and reaches the generated reference."""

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
from tests.test_architecture import SOURCE, list_source_files
from tools.reference import points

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


def find_changed_expression(node: ast.AST) -> ast.expr | None:
    """Return what the node changes in place: `a` for `a.append(x)`, `a[k] = x`, `del a[k]` or `a += x`."""
    match node:
        case ast.Call(func=ast.Attribute(value=ast.Subscript(), attr="remove")):
            # The item `a[k]` may be an object with a `remove` method of its own, which leaves `a` as it is.
            return None
        case ast.Call(func=ast.Attribute(value=target, attr=method)) if method in MUTATORS:
            return target
        case ast.Subscript(value=target, ctx=ast.Store() | ast.Del()) | ast.AugAssign(target=target):
            return target
    return None


def list_changed_names(nodes: Iterable[ast.AST]) -> Iterator[str]:
    """List the dotted names that the code changes in place: `a.b` for `a.b.append(x)` or `a.b[k] = x`."""
    for node in nodes:
        if not isinstance(node, ast.Call | ast.Subscript | ast.AugAssign):
            continue

        target = find_changed_expression(node)
        while isinstance(target, ast.Subscript):  # a change to `a[k]` is a change to `a`
            target = target.value

        if not isinstance(target, ast.Name | ast.Attribute):
            continue
        name = ast.unparse(target)
        if re.fullmatch(r"[\w.]+", name):  # not `f().b`
            yield name


def map_imports(nodes: Iterable[ast.AST]) -> dict[str, str]:
    """Map each name that an import of Mulin binds to its dotted path."""
    paths_by_name = {}
    for node in nodes:
        if isinstance(node, ast.ImportFrom):
            paths_by_name |= {alias.asname or alias.name: f"{node.module}.{alias.name}" for alias in node.names}
        elif isinstance(node, ast.Import):
            paths_by_name |= {alias.asname: alias.name for alias in node.names if alias.asname}
            if any(alias.asname is None for alias in node.names):
                paths_by_name["mulin"] = "mulin"  # all that `import mulin.core.gate` binds
    return {name: path for name, path in paths_by_name.items() if re.match(r"mulin(\.|$)", path)}


def map_variables(tree: ast.Module) -> dict[str, str]:
    """Map each variable of the module to the source of its value."""
    variables = {}
    for node in tree.body:
        if isinstance(node, ast.Assign):
            variables[ast.unparse(node.targets[0])] = ast.unparse(node.value)
        elif isinstance(node, ast.AnnAssign) and node.value:
            variables[ast.unparse(node.target)] = ast.unparse(node.value)
    return variables


def map_changes_by_function(tree: ast.Module) -> dict[str, set[str]]:
    """Map each function of the module to the names that it changes in place."""
    functions = [node for node in tree.body if isinstance(node, ast.FunctionDef)]
    return {function.name: set(list_changed_names(ast.walk(function))) for function in functions}


def resolve_imported_names(names: list[str], imports: dict[str, str]) -> set[str]:
    """Return the full paths of the names that begin with an import: "gate.X" gives "mulin.core.gate.X"."""
    paths = set()
    for name in names:
        first, dot, rest = name.partition(".")
        if first in imports:
            paths.add(imports[first] + dot + rest)
    return paths


def read_module(text: str) -> Module:
    tree = parse_module(text)
    changed_names = list(list_changed_names(list_nodes(text)))
    may_fill_a_registry = bool(changed_names) and re.search("Registry|def register", text)
    changes_by_function = map_changes_by_function(tree) if may_fill_a_registry else {}

    registries = {}
    plain_registries = []
    for name, value in map_variables(tree).items():
        fillers = [function for function, names in changes_by_function.items() if name in names]
        if re.match(r"(\w+\.)*Registry\b", value):  # `Registry()`, also behind a module's name
            registries[name] = fillers
        if PLAIN_COLLECTION.match(value) and any(function.startswith("register") for function in fillers):
            plain_registries.append(name)

    imports = map_imports(list_nodes(text)) if changed_names else {}
    return Module(registries, plain_registries, changed_imports=resolve_imported_names(changed_names, imports))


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
    points = set()
    for path, module in read_modules().items():
        for functions in module.registries.values():
            points |= {f"{path}.{function}" for function in functions}
    return points


def list_changed_collections(module: Module) -> list[str]:
    return sorted(path for path in module.changed_imports if isinstance(find_object(path), COLLECTIONS))


def find_object(path: str) -> object:
    try:
        return resolve_name(path)
    except ImportError, AttributeError:
        return None


def test_the_reference_finds_every_registration_point() -> None:
    assert len(list_points()) > 60
    assert set(points.list_points()) == {resolve_name(path) for path in list_points()}


def test_every_registry_is_private_and_filled_by_a_register_function() -> None:
    for path, module in read_modules().items():
        for name, functions in module.registries.items():
            assert name.startswith("_"), f"{path}.{name} is public"
            assert functions, f"no function fills {path}.{name}"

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
    assert module.registries == {"_hooks": ["hook"]}
    assert module.plain_registries == ["_plain"]
