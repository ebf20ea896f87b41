"""The rows that a worker chose for a walk, packed into its address so that opening it stores nothing."""

from __future__ import annotations

import zlib
from collections.abc import Collection
from itertools import accumulate, pairwise
from typing import NamedTuple

from django.utils.http import urlsafe_base64_decode, urlsafe_base64_encode

LONGEST_TOKEN = 2000
_MOST_BYTES = 30_000
_LARGEST_KEY = 2**62


class ChosenRows(NamedTuple):
    """Some stops, and the last attempt that was stored when they were chosen; only later ones count on the walk."""

    last_attempt_id: int
    stop_ids: Collection[int]

    def to_token(self) -> str:
        """Return the choice as text for an address; the gaps between keys are small, and compress well."""
        gaps = (later - earlier for earlier, later in pairwise([0, *sorted(self.stop_ids)]))
        text = " ".join(map(str, (self.last_attempt_id, *gaps)))
        return urlsafe_base64_encode(zlib.compress(text.encode()))


def parse_chosen_rows(token: str) -> ChosenRows:
    """Return the choice in a token; a damaged one chooses nothing."""
    nothing = ChosenRows(0, [])
    unpacker = zlib.decompressobj()
    try:
        last_attempt_id, *gaps = map(int, unpacker.decompress(urlsafe_base64_decode(token), _MOST_BYTES).split())
    except (ValueError, zlib.error):
        return nothing

    stop_ids = list(accumulate(gaps))
    are_keys = all(0 <= key < _LARGEST_KEY for key in (last_attempt_id, *stop_ids))
    return ChosenRows(last_attempt_id, stop_ids) if unpacker.eof and are_keys else nothing
