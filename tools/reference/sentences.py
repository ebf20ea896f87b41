"""Reading from a describer's source which verbs it knows, and which sentences it can return for each.

Calling it would need a payload of every shape. So this follows its return values back to the translated literals.
"""

from __future__ import annotations

import ast
import inspect
from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace
from functools import cache
from itertools import product
from types import ModuleType
from typing import Any

# The position of the message among the arguments of each function that translates.
MESSAGE_POSITIONS = {"_": 0, "gettext": 0, "gettext_lazy": 0, "ngettext": 0, "pgettext": 1, "pgettext_lazy": 1}


@cache
def _parse_module(module: ModuleType) -> ast.Module:
    return ast.parse(inspect.getsource(module))


def find_definition(function: Callable[..., Any]) -> Expression:
    module = inspect.getmodule(function)
    for node in ast.walk(_parse_module(module)):
        if isinstance(node, ast.FunctionDef | ast.Lambda) and node.lineno == function.__code__.co_firstlineno:
            return Expression(node, module, function=node)
    raise LookupError(f"The source of {function} was not found.")


@dataclass(frozen=True)
class Expression:
    """A piece of source, with the module and the function in which its names are looked up."""

    node: ast.AST
    module: ModuleType
    function: ast.AST | None = None

    def list_verbs(self) -> Iterator[tuple[str, Expression]]:
        """Yield the items of the dicts in which this function looks up an entry's verb."""
        for node in ast.walk(self.node):
            match node:
                case ast.Subscript(value=table, slice=ast.Attribute(attr="verb")):
                    yield from self.descend_to(table).list_items()
                case ast.Call(func=ast.Attribute(value=table, attr="get"), args=[ast.Attribute(attr="verb"), *_]):
                    yield from self.descend_to(table).list_items()
                case ast.Return(value=ast.Call(func=ast.Attribute() as other_describer, args=[ast.Name()])):
                    for definition in self.descend_to(other_describer).list_definitions():
                        yield from definition.list_verbs()

    def list_sentences(self) -> Iterator[str]:
        """Yield the messages that this can come to; of a sentence and its detail, only the sentence."""
        match self.node:
            case ast.Call(func=ast.Name(id=name), args=arguments) if name in MESSAGE_POSITIONS:
                yield ast.literal_eval(arguments[MESSAGE_POSITIONS[name]])
            case ast.BinOp(left=start, op=ast.Add(), right=end):
                for parts in product(self.descend_to(start).list_sentences(), self.descend_to(end).list_sentences()):
                    yield "".join(parts)
            case _:
                for source in self.list_sources():
                    yield from source.list_sentences()

    def descend_to(self, node: ast.AST) -> Expression:
        return replace(self, node=node)

    def list_sources(self) -> list[Expression]:
        """Return the expressions from which this one takes its sentence."""
        match self.node:
            case ast.FunctionDef():
                results = [node.value for node in ast.walk(self.node) if isinstance(node, ast.Return)]
                return [Expression(result, self.module, self.node) for result in results]
            case ast.Name() | ast.Attribute():
                return self.list_definitions()
            case ast.IfExp(body=one, orelse=other):
                sources = [one, other]
            case ast.Dict(values=values):
                sources = values
            case (
                ast.Lambda(body=source)
                | ast.Tuple(elts=[source, *_])
                | ast.BinOp(left=source)
                | ast.Subscript(value=source)
                | ast.Call(func=ast.Name(id="str"), args=[source])
                | ast.Call(func=source)
            ):
                sources = [source]
            case _:
                sources = []
        return [self.descend_to(source) for source in sources]

    def list_definitions(self) -> list[Expression]:
        """Return what this name stands for: a local variable's values, a function, or a variable of the module."""
        name = ast.unparse(self.node)
        if self.function and (values := _list_assigned_values(name, ast.walk(self.function))):
            return [self.descend_to(value) for value in values]

        target = self.evaluate()
        if inspect.isfunction(target):
            return [find_definition(target)]
        values = _list_assigned_values(name, iter(_parse_module(self.module).body))
        return [Expression(value, self.module) for value in values]

    def list_items(self) -> Iterator[tuple[str, Expression]]:
        """Yield the keys and values of the dict that this name stands for."""
        for table in self.list_definitions():
            for key, value in zip(table.node.keys, table.node.values, strict=True):
                if key is None:  # `**other_table`
                    yield from table.descend_to(value).list_items()
                else:
                    yield table.descend_to(key).evaluate(), table.descend_to(value)

    def evaluate(self) -> Any:
        """Return the value of a constant or of a dotted name in the module, or None."""
        match self.node:
            case ast.Constant(value=value):
                return value
            case ast.Name(id=name):
                return getattr(self.module, name, None)
            case ast.Attribute(value=owner, attr=name):
                return getattr(self.descend_to(owner).evaluate(), name, None)
        return None


def _list_assigned_values(name: str, nodes: Iterator[ast.AST]) -> list[ast.AST]:
    """Return the values that are assigned to a name, alone or as the first of several."""
    values = []
    for node in nodes:
        match node:
            case (
                ast.Assign(targets=[ast.Name(id=target) | ast.Tuple(elts=[ast.Name(id=target), *_])], value=value)
                | ast.AnnAssign(target=ast.Name(id=target), value=value)
            ) if target == name:
                values.append(value)
    return values
