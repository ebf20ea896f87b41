"""Validation of a sub-district's API responses before anything is stored."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence
from datetime import date, datetime
from typing import Any

from mulin import canon
from mulin.district import api_schemas

TYPES = {"object": dict, "array": list, "string": str, "integer": int, "boolean": bool}
YEARS = range(1900, 3000)


class InvalidAnswerError(ValueError):
    """An error raised when an API response violates its schema or contradicts itself."""


def _require_valid_api_response(condition: object) -> None:
    if not condition:
        raise InvalidAnswerError


def conform_to_schema(value: Any, schema: Mapping[str, Any]) -> Any:
    """Validate a value against a schema, dropping unknown fields so that a newer sender may add some.

    >>> conform_to_schema({"n": 3, "added_later": 1.5}, api_schemas.build_object_schema(n=api_schemas.COUNT))
    {'n': 3}
    """
    if "anyOf" in schema:  # only used for a value that may be null
        value_schema, _null_schema = schema["anyOf"]
        return None if value is None else conform_to_schema(value, value_schema)

    _require_valid_api_response(type(value) is TYPES[schema["type"]])
    if isinstance(value, dict):
        _require_valid_api_response(value.keys() >= set(schema["required"]))
        return {
            name: conform_to_schema(value[name], field_schema)
            for name, field_schema in schema["properties"].items()
            if name in value
        }
    if isinstance(value, list):
        return [conform_to_schema(item, schema["items"]) for item in value]

    if isinstance(value, str):
        _validate_string(value, schema)
    elif schema["type"] == "integer":
        _require_valid_api_response(schema["minimum"] <= value <= schema["maximum"])

    return value


def _validate_string(text: str, schema: Mapping[str, Any]) -> None:
    _require_valid_api_response(schema.get("minLength", 0) <= len(text) <= schema.get("maxLength", 200))
    if "pattern" in schema:
        _require_valid_api_response(re.fullmatch(schema["pattern"], text))

    try:
        canon.to_canonical_json(text)  # only to refuse a text that has no canonical form
        if schema.get("format") == "date":
            day = date.fromisoformat(text)
            _require_valid_api_response(day.isoformat() == text and day.year in YEARS)
        elif schema.get("format") == "date-time":
            moment = datetime.fromisoformat(text)
            _require_valid_api_response(moment.tzinfo and moment.year in YEARS)
    except ValueError as error:
        raise InvalidAnswerError from error


def _require_distinct_rows(rows: Sequence[Mapping[str, Any]], *names: str) -> None:
    distinct_keys = {tuple(row[name] for name in names) for row in rows}
    _require_valid_api_response(len(distinct_keys) == len(rows))


def _require_counts_within_denominators(rows: Iterable[Mapping[str, Any]]) -> None:
    for row in rows:
        for numerator, denominator in api_schemas.DENOMINATOR_OF.items():
            if numerator in row:
                _require_valid_api_response(row[numerator] <= row[denominator])


def validate_register_history_response(answer: Any) -> dict[str, Any]:
    """Validate and return a sub-district's daily check codes and its register's latest entry hash."""
    history: dict[str, Any] = conform_to_schema(answer, api_schemas.HISTORY)
    _require_distinct_rows(history["days"], "day")
    return history


def validate_matter_statistics_response(answer: Any, months: Sequence[str]) -> dict[str, Any]:
    """Validate and return a sub-district's counts: exactly the requested months, with no duplicate rows."""
    figures: dict[str, Any] = conform_to_schema(answer, api_schemas.FIGURES)
    _require_valid_api_response(figures["months"] == list(months))
    _require_valid_api_response([row["month"] for row in figures["requests"]] == list(months))
    _require_valid_api_response({row["month"] for row in figures["monthly"]} <= set(months))
    _require_distinct_rows(figures["monthly"], "month", "category")
    _require_distinct_rows(figures["standing"], "category")
    _require_counts_within_denominators([*figures["monthly"], *figures["standing"]])
    return figures


def validate_indicators_response(answer: Any, latest: str) -> dict[str, Any]:
    """Validate and return a sub-district's indicators of closeness to residents, for a month up to `latest`."""
    distances: dict[str, Any] = conform_to_schema(answer, api_schemas.DISTANCES)
    _require_valid_api_response(distances["month"] is None or distances["month"] <= latest)
    _require_distinct_rows(distances["figures"], "key")
    for row in distances["figures"]:
        for counts in (row["kept"], row["recounted"]):
            if counts:
                _require_valid_api_response(counts["good"] <= counts["n"])
    return distances
