"""A household's one-time survey code: derived from a salt, recognised by its MAC, destroyed with the salt."""

from __future__ import annotations

import hashlib
import hmac

from mulin import canon

CODE_LENGTH = 8


def _compute_hmac(key: str, purpose: str, text: str) -> bytes:
    return hmac.new(key.encode(), f"{purpose}\n{text}".encode(), hashlib.sha256).digest()


def derive_invitation_code(salt: str, key: str) -> str:
    """Derive an invitation's code from its salt, as two groups of four characters."""
    digest = _compute_hmac(key, "survey-code", salt).hex()
    return canon.compute_check_code(digest, length=CODE_LENGTH, group=4)


def compute_code_mac(typed: str, key: str) -> str:
    """Return the MAC that is stored for an invitation code, however the code was typed."""
    return _compute_hmac(key, "survey-mac", canon.normalize_typed_code(typed)).hex()
