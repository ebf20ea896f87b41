"""The syntax of the source, parsed once for all the tests that scan it.

tests/shares.py runs those tests one after the other in one process, and then forgets the trees: they take 400 MB.
"""

from __future__ import annotations

import ast
from functools import cache

from mulin.core.gc_tuning import reduce_garbage_collection


@cache
def list_nodes(source: str) -> list[ast.AST]:
    """List every node of a module's syntax tree, the module itself first."""
    with reduce_garbage_collection():
        return list(ast.walk(ast.parse(source)))


def parse_module(source: str) -> ast.Module:
    """Return a module's syntax tree, which the caller must not change."""
    return list_nodes(source)[0]
