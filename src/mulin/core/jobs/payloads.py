"""Serialisation of a job's data, which may hold only ids, codes and numbers, never personal data."""

from __future__ import annotations

import re
from typing import Any

from mulin import canon

_CODE = re.compile(r"[A-Za-z0-9:/_.+-]{0,120}")


def _reject_free_text(value: Any) -> None:
    if isinstance(value, str):
        if not _CODE.fullmatch(value):
            raise ValueError("a job keeps ids and figures, no words")
    elif isinstance(value, list | tuple):
        for element in value:
            _reject_free_text(element)
    elif isinstance(value, dict):
        for key, element in value.items():
            _reject_free_text(key)
            _reject_free_text(element)


def serialize_job_data(value: dict[str, Any]) -> str:
    """Serialise a job's arguments, cursor or counters as canonical JSON, rejecting free text.

    Raises
    ------
    ValueError
        A text in it is not an id or a code, or a value has no canonical form (a float, a date).

    Examples
    --------
    >>> serialize_job_data({"upload": "5a0e1c", "row": 200})
    '{"row":200,"upload":"5a0e1c"}'
    >>> serialize_job_data({"name": "Wang Guifang"})
    Traceback (most recent call last):
    ValueError: a job keeps ids and figures, no words
    """
    _reject_free_text(value)
    return canon.to_canonical_json(value)
