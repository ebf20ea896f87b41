"""Deprecated aliases for renamed modules and released names, as listed in `former.toml`."""

from __future__ import annotations

import dataclasses
import sys
import tomllib
import warnings
from collections.abc import Callable, Iterable, Sequence
from functools import partial, wraps
from importlib import import_module
from importlib.abc import Loader, MetaPathFinder
from importlib.machinery import ModuleSpec, PathFinder, SourceFileLoader
from pathlib import Path
from pkgutil import resolve_name
from types import ModuleType
from typing import Any

_TABLES = tomllib.loads(Path(__file__).with_suffix(".toml").read_text(encoding="utf-8"))
MODULES: dict[str, str] = {f"mulin.{old}": f"mulin.{new}" for old, new in _TABLES["modules"].items()}
# "core.typed" is now "core.parsing", and its module "clocks" is now "times". For `from mulin.core.typed import clocks`,
# Python follows the package's alias first, and then imports "mulin.core.parsing.clocks", a path that never existed.
# So each renamed module of a renamed package also gets such an alias: the new package path with the old module name.
for _old, _new in list(MODULES.items()):
    _package, _dot, _name = _old.rpartition(".")
    if _package in MODULES and f"{MODULES[_package]}.{_name}" != _new:
        MODULES[f"{MODULES[_package]}.{_name}"] = _new
NAMES: dict[str, dict[str, str]] = {f"mulin.{module}": names for module, names in _TABLES["names"].items()}


def _wrap_queryset_as_list(make: Callable[..., Iterable[Any]]) -> Callable[..., list[Any]]:
    """Wrap a function that builds a queryset so that it returns the rows."""
    return wraps(make)(lambda *args, **kwargs: list(make(*args, **kwargs)))


def _find_first_matching_model_row(model: Any, *joins: str, **lookup: Any) -> Any:
    rows = model.objects.select_related(*joins) if joins else model.objects.all()
    return rows.filter(**lookup).order_by("pk").first()


# Modules that are gone, and what stands in for the names that ARCHITECTURE.md taught.
REMOVED: dict[str, dict[str, object]] = {
    "mulin.core.frozen": {"replace": dataclasses.replace},
    "mulin.core.prepared": {"prepared": _wrap_queryset_as_list, "first": _find_first_matching_model_row},
}


def _warn_renamed(old: str, new: str) -> None:
    warnings.warn(f"{old} was renamed to {new}", DeprecationWarning, stacklevel=3)


class _FormerMethod:
    """A descriptor that serves a method under its former name."""

    def __init__(self, old: str, new: str) -> None:
        self.old = old
        self.new = new

    def __get__(self, instance: object, owner: type) -> Any:
        _warn_renamed(self.old, self.new)
        target = owner if instance is None else instance
        return getattr(target, self.new)


def _get_attribute_by_former_name(module: ModuleType, old: str) -> Any:
    new = NAMES[module.__name__].get(old)
    if new is None:
        raise AttributeError(f"module {module.__name__!r} has no attribute {old!r}")
    _warn_renamed(f"{module.__name__}.{old}", new)
    is_in_other_module = ":" in new  # written as "module:name"
    return resolve_name(new) if is_in_other_module else getattr(module, new)


class _FormerNamesLoader(SourceFileLoader):
    """A module loader that adds the deprecated aliases of the module's renamed members.

    A `__getattr__` written into the module itself would make the type checker accept every misspelt name.
    """

    def exec_module(self, module: ModuleType) -> None:
        super().exec_module(module)
        vars(module)["__getattr__"] = partial(_get_attribute_by_former_name, module)
        for old, new in NAMES[module.__name__].items():
            owner, _dot, method = old.rpartition(".")
            if owner:  # "Class.method"; other names are served by `__getattr__`
                setattr(getattr(module, owner), method, _FormerMethod(old, new))


class FormerPaths(MetaPathFinder, Loader):
    """An import hook that serves a renamed module under its old path, so that both share one registry."""

    def find_spec(
        self, fullname: str, path: Sequence[str] | None, _target: ModuleType | None = None, /
    ) -> ModuleSpec | None:
        if fullname in MODULES or fullname in REMOVED:
            return ModuleSpec(fullname, self)
        if fullname not in NAMES:
            return None

        spec = PathFinder.find_spec(fullname, path)
        if not spec or not spec.origin:
            return None
        spec.loader = _FormerNamesLoader(fullname, spec.origin)
        return spec

    def exec_module(self, module: ModuleType) -> None:
        """Fill or replace the empty module; the import system returns what it then finds in `sys.modules`."""
        path = module.__name__
        if path in REMOVED:
            warnings.warn(f"{path} was removed; use Django and the standard library", DeprecationWarning, stacklevel=2)
            vars(module).update(REMOVED[path])
            return
        # Warnings skip the frames of the import system, so level 2 is the import statement.
        warnings.warn(f"{path} was renamed to {MODULES[path]}", DeprecationWarning, stacklevel=2)
        sys.modules[path] = import_module(MODULES[path])


def install_import_hook() -> None:
    """Install the import hook first in `sys.meta_path`, or a renamed package's modules would load twice."""
    sys.meta_path.insert(0, FormerPaths())
