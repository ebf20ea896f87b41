"""Validation of a sub-district's API responses before anything is stored."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence
from datetime import date, datetime
from typing import Any

from mulin import canon
from mulin.project.district import shapes

TYPES = {"object": dict, "array": list, "string": str, "integer": int, "boolean": bool}
YEARS = range(1900, 3000)


class InvalidAnswerError(ValueError):
    """An error raised when an API response violates its schema or contradicts itself."""


def _need(condition: object) -> None:
    if not condition:
        raise InvalidAnswerError


def conform_to_schema(value: Any, schema: Mapping[str, Any]) -> Any:
    """Validate a value against a schema, dropping unknown fields so that a newer sender may add some.

    >>> conform_to_schema({"n": 3, "added_later": 1.5}, shapes.build_object_schema(n=shapes.COUNT))
    {'n': 3}
    """
    if "anyOf" in schema:
        return None if value is None else conform_to_schema(value, schema["anyOf"][0])
    _need(type(value) is TYPES[schema["type"]])
    if isinstance(value, dict):
        _need(value.keys() >= schema["properties"].keys())
        return {name: conform_to_schema(value[name], part) for name, part in schema["properties"].items()}
    if isinstance(value, list):
        return [conform_to_schema(item, schema["items"]) for item in value]
    if isinstance(value, str):
        _check_text(value, schema)
    elif schema["type"] == "integer":
        _need(schema["minimum"] <= value <= schema["maximum"])
    return value


def _check_text(text: str, schema: Mapping[str, Any]) -> None:
    _need(schema.get("minLength", 0) <= len(text) <= schema.get("maxLength", 200))
    _need("pattern" not in schema or re.fullmatch(schema["pattern"], text))
    try:
        canon.dumps(text)
        if schema.get("format") == "date":
            day = date.fromisoformat(text)
            _need(day.isoformat() == text and day.year in YEARS)
        elif schema.get("format") == "date-time":
            moment = datetime.fromisoformat(text)
            _need(moment.tzinfo and moment.year in YEARS)
    except ValueError as error:
        raise InvalidAnswerError from error


def _need_distinct(rows: Sequence[Mapping[str, Any]], *names: str) -> None:
    _need(len({tuple(row[name] for name in names) for row in rows}) == len(rows))


def _need_parts_within_wholes(rows: Iterable[Mapping[str, Any]]) -> None:
    _need(all(row[part] <= row[whole] for row in rows for part, whole in shapes.PART_OF.items() if part in row))


def read_history(answer: Any) -> dict[str, Any]:
    """Validate and return a sub-district's daily check codes and register head."""
    history: dict[str, Any] = conform_to_schema(answer, shapes.HISTORY)
    _need_distinct(history["days"], "day")
    return history


def read_figures(answer: Any, months: Sequence[str]) -> dict[str, Any]:
    """Validate and return a sub-district's counts: exactly the requested months, with no duplicate rows."""
    figures: dict[str, Any] = conform_to_schema(answer, shapes.FIGURES)
    _need(figures["months"] == list(months) == [row["month"] for row in figures["requests"]])
    _need({row["month"] for row in figures["monthly"]} <= set(months))
    _need_distinct(figures["monthly"], "month", "category")
    _need_distinct(figures["standing"], "category")
    _need_parts_within_wholes([*figures["monthly"], *figures["standing"]])
    return figures


def read_distances(answer: Any, latest: str) -> dict[str, Any]:
    """Validate and return a sub-district's "four distances" indicators, for a month no later than `latest`."""
    distances: dict[str, Any] = conform_to_schema(answer, shapes.DISTANCES)
    _need(distances["month"] is None or distances["month"] <= latest)
    _need_distinct(distances["figures"], "key")
    sums = [row[name] for row in distances["figures"] for name in ("kept", "recounted") if row[name]]
    _need(all(one["good"] <= one["n"] for one in sums))
    return distances
