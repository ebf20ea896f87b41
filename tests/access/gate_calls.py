"""Find the purposes and verbs that the source asks the gate about, and for which model.

The model of a call is inferred from names, assignments and annotations. Where that fails, `model` is None.
"""

from __future__ import annotations

import ast
import inspect
import textwrap
from collections.abc import Iterator
from contextlib import suppress
from importlib import import_module
from pathlib import Path
from typing import Any, NamedTuple

from django.core.exceptions import FieldDoesNotExist
from django.db.models import Model

import mulin
from tests.source_code import list_nodes

SOURCE = Path(mulin.__file__).parent
# For each function of the gate: its kind of question, and the positions of the rows and of the purpose or verb.
SIGNATURES = {
    "gate.filter_visible": ("visible", 0, 2),
    "gate.get_visible_or_404": ("visible", 0, 2),
    "gate.has_permission": ("may", 2, 1),
    "gate.require_permission": ("may", 2, 1),
}
PARAMETERS = {"purpose": "visible", "verb": "may"}


class GateCall(NamedTuple):
    kind: str
    word: str
    model: type[Model] | None
    module: str


def _resolve_dotted_name(node: ast.expr, names: dict[str, Any]) -> Any:
    """The object that a dotted name stands for in a module."""
    if isinstance(node, ast.Name):
        return names.get(node.id)
    return (
        getattr(_resolve_dotted_name(node.value, names), node.attr, None) if isinstance(node, ast.Attribute) else None
    )


def _list_possible_strings(node: ast.expr, names: dict[str, Any]) -> list[str]:
    """The texts that an expression can have: a literal, a constant, a collection of them, or either side of an `if`."""
    if isinstance(node, ast.IfExp):
        return _list_possible_strings(node.body, names) + _list_possible_strings(node.orelse, names)
    if isinstance(node, ast.Set | ast.Tuple | ast.List):
        return [text for item in node.elts for text in _list_possible_strings(item, names)]
    value = node.value if isinstance(node, ast.Constant) else _resolve_dotted_name(node, names)
    return [value] if isinstance(value, str) else []


def _find_annotated_class(annotation: Any, names: dict[str, Any]) -> type | None:
    """The class in `Row`, `Row | None` or `QuerySet[Row]`."""
    if annotation is None or isinstance(annotation, type):
        return annotation
    if isinstance(annotation, str):
        annotation = ast.parse(annotation, mode="eval").body
    if not isinstance(annotation, ast.expr):
        return next((argument for argument in getattr(annotation, "__args__", ()) if isinstance(argument, type)), None)
    if isinstance(annotation, ast.BinOp | ast.Subscript):
        return _find_annotated_class(annotation.left if isinstance(annotation, ast.BinOp) else annotation.slice, names)

    target = _resolve_dotted_name(annotation, names)
    return target if isinstance(target, type) else None


def _find_attribute_class(owner: type | None, name: str) -> type | None:
    """The class behind an attribute. A manager or a method of a queryset keeps its model."""
    if owner is None:
        return None
    if issubclass(owner, Model):
        with suppress(FieldDoesNotExist):
            return owner._meta.get_field(name).related_model
        return owner
    return _find_annotated_class(inspect.get_annotations(owner).get(name), vars(import_module(owner.__module__)))


class _Function:
    """Infers the classes of expressions inside one function."""

    def __init__(self, node: ast.FunctionDef, names: dict[str, Any]) -> None:
        self.names = names
        self.known = {
            arg.arg: _find_annotated_class(arg.annotation, names) for arg in [*node.args.args, *node.args.kwonlyargs]
        }
        for statement in ast.walk(node):
            if isinstance(statement, ast.Assign) and isinstance(statement.targets[0], ast.Name):
                name = statement.targets[0].id
                inferred = self.infer(statement.value)
                self.known[name] = inferred if self.known.get(name, inferred) is inferred else None

    def infer(self, node: ast.expr) -> type | None:
        if isinstance(node, ast.Name) and node.id in self.known:
            return self.known[node.id]

        if isinstance(node, ast.Call):
            if ast.unparse(node.func) in {"gate.get_visible_or_404", "gate.filter_visible"}:
                return self.infer(node.args[0])
            return self.infer(node.func)

        target = _resolve_dotted_name(node, self.names)
        if isinstance(target, type):
            return target
        if inspect.isfunction(target):
            return _find_annotated_class(target.__annotations__.get("return"), inspect.unwrap(target).__globals__)

        return _find_attribute_class(self.infer(node.value), node.attr) if isinstance(node, ast.Attribute) else None


def _find_calls_in(function: ast.FunctionDef, module: str) -> Iterator[GateCall]:
    names = vars(import_module(module))
    for call in ast.walk(function):
        if isinstance(call, ast.Call) and isinstance(call.func, ast.Attribute):
            signature = SIGNATURES.get(f"{getattr(call.func.value, 'id', '')}.{call.func.attr}")
            if signature and len(call.args) == 3:
                kind, rows_position, word_position = signature
                inferred = _Function(function, names).infer(call.args[rows_position])
                model = inferred if inferred and issubclass(inferred, Model) else None
                yield from (
                    GateCall(kind, text, model, module)
                    for text in _list_possible_strings(call.args[word_position], names)
                )


def find_gate_calls() -> set[GateCall]:
    """Every call of the gate whose purpose or verb stands in the source."""
    calls: set[GateCall] = set()
    for path in SOURCE.rglob("*.py"):
        text = path.read_text(encoding="utf-8")
        if any(f"{name}(" in text for name in SIGNATURES):
            module = ".".join(path.relative_to(SOURCE.parent).with_suffix("").parts).removesuffix(".__init__")
            for node in list_nodes(text):
                if isinstance(node, ast.FunctionDef):
                    calls.update(_find_calls_in(node, module))

    return calls


def find_special_cases(policy: object) -> Iterator[tuple[str, str]]:
    """The purposes and verbs that a policy compares its argument with, each with its kind of question."""
    for cls in type(policy).__mro__[:-1]:
        names = vars(import_module(cls.__module__))
        for node in ast.walk(ast.parse(textwrap.dedent(inspect.getsource(cls)))):
            if isinstance(node, ast.Compare) and (kind := PARAMETERS.get(getattr(node.left, "id", ""))):
                yield from ((kind, text) for text in _list_possible_strings(node.comparators[0], names))
