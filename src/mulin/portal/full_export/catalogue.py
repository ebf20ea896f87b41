"""The tables of the full export and their columns, from `tables.toml` and `headings.toml`."""

from __future__ import annotations

import re
import tomllib
from collections.abc import Sequence
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from typing import Any

from django.apps import apps
from django.db.models import BinaryField, Model

# Columns that are known by their names, so that a new one stays behind without being listed.
_SECRET_COLUMN = re.compile(r"(?:.*_)?(?:mac|secret|salt|token|password|pin|ciphertext)")
_SEARCH_COLUMNS = ("name_key", "line_key")


@dataclass(frozen=True)
class Table:
    """One model as a file of the export; `tables.toml` explains the attributes."""

    model: Any
    folder: str
    title: str
    by: str | Sequence[str] = "place_path"
    above: bool = False
    purposes: Sequence[str] = ("read",)
    without: Sequence[str] = ()
    thread: str = ""

    @property
    def label(self) -> str:
        """The model's name as `app.Model`."""
        return str(self.model._meta.label)

    @property
    def lookups(self) -> Sequence[str]:
        """The ways in which a row can belong to a community."""
        return [self.by] if isinstance(self.by, str) else self.by

    @property
    def fields(self) -> list[Any]:
        """The model's fields that are exported."""
        return [
            field
            for field in self.model._meta.concrete_fields
            if field.name not in (*self.without, *_SEARCH_COLUMNS)
            and not isinstance(field, BinaryField)
            and not _SECRET_COLUMN.fullmatch(field.name)
        ]

    def get_column_title(self, field: Any) -> str:
        """Return the Chinese name of one of the model's fields, or "" if it has none."""
        if not str(field.verbose_name).isascii():
            return str(field.verbose_name)

        headings = _load_file("headings.toml")
        own_headings = headings["models"].get(self.label, {})
        return str(own_headings.get(field.name) or headings["fields"].get(field.name, ""))


@cache
def _load_file(name: str) -> dict[str, Any]:
    return tomllib.loads(Path(__file__).with_name(name).read_text(encoding="utf-8"))


@cache
def get_tables() -> dict[type[Model], Table]:
    """Return the exported tables by model, in the order of their files."""
    models = {model._meta.label: model for model in apps.get_models(include_auto_created=True)}
    return {
        models[label]: Table(models[label], folder, **options)
        for folder, tables in _load_file("tables.toml")["tables"].items()
        for label, options in tables.items()
    }


def get_left_out_models() -> dict[str, list[str]]:
    """Return the labels of the models and apps that are not exported, by the reason."""
    return dict(_load_file("tables.toml")["left_out"])
