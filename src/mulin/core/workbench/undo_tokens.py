"""The tokens by which a page holds a cell's snapshots until an undo needs them.

Snapshots have what the list must not show, such as whole telephone numbers, so they are encrypted. A token opens only
for the same login and the same cell.
"""

from __future__ import annotations

import base64
import json
import zlib
from typing import Any

from cryptography.fernet import Fernet, InvalidToken
from django.utils.crypto import salted_hmac
from django.utils.translation import gettext as _

from mulin.core.refusals import Refusal
from mulin.core.workbench.list_request import ListRequest

LIFETIME_SECONDS = 24 * 60 * 60


def _build_cipher(list_request: ListRequest, key: str, column: str) -> Fernet:
    request = list_request.request
    cell = json.dumps([request.user.pk, request.path, key, column])
    secret = salted_hmac("workbench.undo_tokens", cell, algorithm="sha256").digest()
    return Fernet(base64.urlsafe_b64encode(secret))


def seal_snapshots(list_request: ListRequest, key: str, column: str, snapshots: tuple[Any, Any]) -> str:
    """Return the token for a cell's snapshots from before and after an edit."""
    packed = zlib.compress(json.dumps(snapshots).encode())  # the tokens of a thousand rows must fit into one request
    return _build_cipher(list_request, key, column).encrypt(packed).decode()


def open_snapshots(list_request: ListRequest, key: str, column: str, token: str) -> tuple[Any, Any]:
    """Return the snapshots in a cell's token, or raise `Refusal`."""
    try:
        packed = _build_cipher(list_request, key, column).decrypt(token, ttl=LIFETIME_SECONDS)
    except (InvalidToken, ValueError) as error:
        raise Refusal(_("已无法撤销，请直接修改。")) from error

    before, after = json.loads(zlib.decompress(packed))
    return before, after
