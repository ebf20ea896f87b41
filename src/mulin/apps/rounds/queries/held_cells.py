"""What an exported workbook held. It carries that along, encrypted, so that her changes are known when it returns."""

from __future__ import annotations

import base64
import json
import zlib

from django.db.models import QuerySet

from mulin.apps.rounds.models import Answer, Row
from mulin.core.people.encryption import decrypt_file, encrypt_file

HeldCells = dict[str, dict[str, str]]  # values by their row's uuid in hexadecimal, and their column's key


def seal_held_cells(rows: QuerySet[Row]) -> str:
    """Return the cells of some rows as a text that only this installation can read."""
    row_ids = rows.order_by().values("pk")
    held: HeldCells = {uuid.hex: {} for uuid in Row.objects.filter(pk__in=row_ids).values_list("uuid", flat=True)}
    cells = Answer.objects.filter(shown_in__in=row_ids).values_list("shown_in__uuid", "column", "value")
    for uuid, key, value in cells:
        held.setdefault(uuid.hex, {})[key] = value

    packed = zlib.compress(json.dumps(held, ensure_ascii=False).encode())
    return base64.b32encode(encrypt_file(packed)).decode()


def open_held_cells(sealed: str) -> HeldCells:
    """Return what `seal_held_cells` has packed, or nothing if the text is damaged or from another installation."""
    try:
        return dict(json.loads(zlib.decompress(decrypt_file(base64.b32decode(sealed))))) if sealed else {}
    except OSError, ValueError, TypeError, zlib.error:
        return {}
