"""Encrypting answers: in the database with the roll's key, and on a phone with the server's public key."""

from __future__ import annotations

import hashlib
import json
from typing import Any

from cryptography.exceptions import InvalidTag
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.ciphers.aead import AESGCM
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat
from django.conf import settings
from django.utils.translation import gettext as _

from mulin.core.access.tokens import derive_secret_bytes
from mulin.core.people.encryption import decrypt_file, encrypt_file
from mulin.core.refusals import Refusal

NONCE_BYTES = 12
SCALAR_BYTES = 31  # less than the order of the curve, whatever the bytes


def seal_value(value: object) -> bytes:
    """Encrypt a JSON value for the database."""
    return encrypt_file(json.dumps(value).encode())


def open_value(sealed: bytes | memoryview) -> Any:
    """Decrypt what `seal_value` made, or raise `Refusal`."""
    try:
        return json.loads(decrypt_file(bytes(sealed)))
    except OSError as error:
        raise Refusal(_("加密密钥已更换，无法读取这份回答，请重新询问。")) from error


def _derive_private_key(secret: str | bytes) -> ec.EllipticCurvePrivateKey:
    scalar = derive_secret_bytes("rounds.phone", "P-256", secret)[:SCALAR_BYTES]
    return ec.derive_private_key(int.from_bytes(scalar) + 1, ec.SECP256R1())  # a private key is never zero


def get_public_key() -> str:
    """Return, in hexadecimal, the key with which a phone encrypts the answers that wait on it."""
    public_key = _derive_private_key(settings.SECRET_KEY).public_key()
    return public_key.public_bytes(Encoding.X962, PublicFormat.UncompressedPoint).hex()


def open_phone_part(sealed: bytes, phone_key: str) -> bytes:
    """Decrypt one part of what `static/rounds/outbox.js` sealed with its throw-away key, or raise `Refusal`."""
    for secret in (settings.SECRET_KEY, *settings.SECRET_KEY_FALLBACKS):
        try:
            public_key = ec.EllipticCurvePublicKey.from_encoded_point(ec.SECP256R1(), bytes.fromhex(phone_key))
            shared_secret = _derive_private_key(secret).exchange(ec.ECDH(), public_key)
            cipher = AESGCM(hashlib.sha256(shared_secret).digest())
            nonce, encrypted = sealed[:NONCE_BYTES], sealed[NONCE_BYTES:]
            return cipher.decrypt(nonce, encrypted, associated_data=None)
        except InvalidTag, ValueError:
            continue

    raise Refusal(_("加密密钥已更换，无法读取这份回答，请重新询问。"))
