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


class Signature(NamedTuple):
    """The kind of question that a function of the gate answers, and where its arguments stand."""

    kind: str
    rows_position: int
    word_position: int  # of the purpose or verb


SIGNATURES = {
    "gate.filter_visible": Signature("visible", rows_position=0, word_position=2),
    "gate.get_visible_or_404": Signature("visible", rows_position=0, word_position=2),
    "gate.has_permission": Signature("may", rows_position=2, word_position=1),
    "gate.require_permission": Signature("may", rows_position=2, word_position=1),
}
KIND_BY_POLICY_PARAMETER = {"purpose": "visible", "verb": "may"}


class GateCall(NamedTuple):
    kind: str
    word: str
    model: type[Model] | None
    module: str


def _resolve_dotted_name(node: ast.expr, names: dict[str, Any]) -> Any:
    """The object that a dotted name stands for in a module."""
    if isinstance(node, ast.Name):
        return names.get(node.id)
    if isinstance(node, ast.Attribute):
        owner = _resolve_dotted_name(node.value, names)
        return getattr(owner, node.attr, None)
    return None


def _list_possible_strings(node: ast.expr, names: dict[str, Any]) -> list[str]:
    """The texts that an expression can have: a literal, a constant, a collection of them, or either side of an `if`."""
    if isinstance(node, ast.IfExp):
        return _list_possible_strings(node.body, names) + _list_possible_strings(node.orelse, names)
    if isinstance(node, ast.Set | ast.Tuple | ast.List):
        return [text for item in node.elts for text in _list_possible_strings(item, names)]
    value = node.value if isinstance(node, ast.Constant) else _resolve_dotted_name(node, names)
    return [value] if isinstance(value, str) else []


def _find_annotated_class(annotation: Any, names: dict[str, Any]) -> type | None:
    """The class `Row` in the annotations `Row`, `Row | None` and `QuerySet[Row]`; None if there is no annotation.

    The annotation may be source text, a node of a syntax tree, or an object that Python has already evaluated.
    """
    if annotation is None or isinstance(annotation, type):
        return annotation
    if isinstance(annotation, str):
        return _find_class_in_node(ast.parse(annotation, mode="eval").body, names)
    if isinstance(annotation, ast.expr):
        return _find_class_in_node(annotation, names)

    type_arguments = getattr(annotation, "__args__", ())  # of an evaluated `Row | None` or `list[Row]`
    return next((argument for argument in type_arguments if isinstance(argument, type)), None)


def _find_class_in_node(node: ast.expr, names: dict[str, Any]) -> type | None:
    if isinstance(node, ast.BinOp):  # `Row | None`
        return _find_class_in_node(node.left, names)
    if isinstance(node, ast.Subscript):  # `QuerySet[Row]`
        return _find_class_in_node(node.slice, names)

    target = _resolve_dotted_name(node, names)
    return target if isinstance(target, type) else None


def _find_attribute_class(owner: type | None, name: str) -> type | None:
    """The class behind an attribute. A manager or a method of a queryset keeps its model."""
    if owner is None or owner is Model:
        return None
    if issubclass(owner, Model):
        with suppress(FieldDoesNotExist):
            return owner._meta.get_field(name).related_model
        return owner

    annotation = inspect.get_annotations(owner).get(name)
    module_names = vars(import_module(owner.__module__))
    return _find_annotated_class(annotation, module_names)


class _Function:
    """Infers the classes of expressions inside one function.

    `names` holds the globals of the function's module. `known` maps each parameter and local variable to its class,
    or to None if that is unknown.
    """

    def __init__(self, node: ast.FunctionDef, names: dict[str, Any]) -> None:
        self.names = names
        self.known = {
            arg.arg: _find_annotated_class(arg.annotation, names) for arg in [*node.args.args, *node.args.kwonlyargs]
        }
        for statement in ast.walk(node):
            if isinstance(statement, ast.Assign) and isinstance(statement.targets[0], ast.Name):
                name = statement.targets[0].id
                inferred = self.infer(statement.value)
                # A name that is bound to different classes has no known class.
                is_in_conflict = name in self.known and self.known[name] is not inferred
                self.known[name] = None if is_in_conflict else inferred

    def infer(self, node: ast.expr) -> type | None:
        """Return the class of an expression's value; a manager or a queryset counts as its model."""
        if isinstance(node, ast.Name) and node.id in self.known:  # a parameter or local variable
            return self.known[node.id]

        if isinstance(node, ast.Call):
            # `gate.filter_visible(rows, ...)` returns some of `rows`. Any other call is judged by what is called,
            # because the branches below give, for a class, function or method, the class of what it returns.
            filters_first_argument = ast.unparse(node.func) in {"gate.get_visible_or_404", "gate.filter_visible"}
            source_of_class = node.args[0] if filters_first_argument else node.func
            return self.infer(source_of_class)

        target = _resolve_dotted_name(node, self.names)
        if isinstance(target, type):  # `Person`
            return target
        if inspect.isfunction(target):  # `find_person`, defined with `-> Person | None`
            return_annotation = target.__annotations__.get("return")
            return _find_annotated_class(return_annotation, inspect.unwrap(target).__globals__)
        if isinstance(node, ast.Attribute):  # `person.place` or `Person.objects.filter`
            return _find_attribute_class(self.infer(node.value), node.attr)
        return None


def _find_calls_in(function: ast.FunctionDef, module: str) -> Iterator[GateCall]:
    names = vars(import_module(module))
    for call in ast.walk(function):
        if not isinstance(call, ast.Call) or not isinstance(call.func, ast.Attribute):
            continue
        owner_name = getattr(call.func.value, "id", "")
        signature = SIGNATURES.get(f"{owner_name}.{call.func.attr}")
        if signature is None or len(call.args) != 3:
            continue

        inferred = _Function(function, names).infer(call.args[signature.rows_position])
        is_model = inferred is not None and issubclass(inferred, Model)
        model = inferred if is_model else None
        for word in _list_possible_strings(call.args[signature.word_position], names):
            yield GateCall(signature.kind, word, model, module)


def find_gate_calls() -> set[GateCall]:
    """Every call of the gate whose purpose or verb stands in the source."""
    calls: set[GateCall] = set()
    for path in SOURCE.rglob("*.py"):
        text = path.read_text(encoding="utf-8")
        if any(f"{name}(" in text for name in SIGNATURES):
            module_path = path.relative_to(SOURCE.parent).with_suffix("")
            module = ".".join(module_path.parts).removesuffix(".__init__")
            for node in list_nodes(text):
                if isinstance(node, ast.FunctionDef):
                    calls.update(_find_calls_in(node, module))

    return calls


def find_special_cases(policy: object) -> Iterator[tuple[str, str]]:
    """The purposes and verbs that a policy compares its argument with, each with its kind of question."""
    *policy_classes, _object = type(policy).__mro__
    for cls in policy_classes:
        names = vars(import_module(cls.__module__))
        source = textwrap.dedent(inspect.getsource(cls))
        for node in ast.walk(ast.parse(source)):
            if not isinstance(node, ast.Compare) or not isinstance(node.left, ast.Name):
                continue
            kind = KIND_BY_POLICY_PARAMETER.get(node.left.id)
            if kind:
                for word in _list_possible_strings(node.comparators[0], names):
                    yield kind, word
