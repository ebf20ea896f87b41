"""Encrypts identity numbers and uploaded lists under keys derived from `MULIN_SECRET_KEY`, which no backup holds."""

from __future__ import annotations

import base64
import hmac
import os
from dataclasses import dataclass
from functools import lru_cache

from cryptography.exceptions import InvalidTag
from cryptography.hazmat.primitives.ciphers.aead import ChaCha20Poly1305
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.kdf.hkdf import HKDF
from django.conf import settings

from mulin.core.people.models import IdentityNumber

NONCE = 12  # bytes
_MAGIC = b"\x00mulin-encrypted\x00"
FILE_HEAD = len(_MAGIC) + 16  # bytes, with the name of the key


@dataclass(frozen=True, repr=False)
class DerivedKey:
    """The keys derived from one secret: a name stored with each row, a cipher, and an HMAC key for matching."""

    name: str
    cipher: ChaCha20Poly1305
    hashing: bytes

    def hash(self, number: str) -> str:
        """Return the keyed hash of an identity number."""
        return hmac.digest(self.hashing, number.encode(), "sha256").hex()


@lru_cache(maxsize=8)
def _derive_key(secret: str) -> DerivedKey:
    # 8 bytes for the name, 32 for the cipher's key and 32 for the HMAC key.
    raw = HKDF(SHA256(), length=72, salt=None, info=b"mulin identity numbers").derive(secret.encode())
    return DerivedKey(name=raw[:8].hex(), cipher=ChaCha20Poly1305(raw[8:40]), hashing=raw[40:])


def list_encryption_keys() -> list[DerivedKey]:
    """Return the current encryption key, followed by the former ones."""
    return [_derive_key(str(secret)) for secret in (settings.SECRET_KEY, *settings.SECRET_KEY_FALLBACKS)]


def _get_current_key() -> DerivedKey:
    return list_encryption_keys()[0]


def encrypt_identity_number(row: IdentityNumber, number: str) -> IdentityNumber:
    """Encrypt an identity number into its row with the current key; the caller saves."""
    key = _get_current_key()
    nonce = os.urandom(NONCE)
    # The row's uuid is the associated data, so the ciphertext cannot be decrypted in another row.
    encrypted = key.cipher.encrypt(nonce, number.encode(), row.uuid.bytes)
    row.ciphertext = base64.b64encode(nonce + encrypted).decode()
    row.mac = key.hash(number)
    row.under_key = key.name
    return row


def decrypt_identity_number(row: IdentityNumber) -> str | None:
    """Decrypt an identity number without permission check or log; None if the key is lost or the row altered."""
    key = next((key for key in list_encryption_keys() if key.name == row.under_key), None)
    if key is None:
        return None
    try:
        raw = base64.b64decode(row.ciphertext)
        nonce, encrypted = raw[:NONCE], raw[NONCE:]
        return key.cipher.decrypt(nonce, encrypted, row.uuid.bytes).decode()
    except InvalidTag, ValueError:
        return None


def encrypt_file(data: bytes) -> bytes:
    """Encrypt the contents of a file that may hold identity numbers."""
    key = _get_current_key()
    nonce = os.urandom(NONCE)
    return _MAGIC + key.name.encode() + nonce + key.cipher.encrypt(nonce, data, _MAGIC)


def list_former_file_heads() -> list[bytes]:
    """Return how the output of `encrypt_file` begins under each former key."""
    current_key, *former_keys = list_encryption_keys()
    return [_MAGIC + key.name.encode() for key in former_keys if key.name != current_key.name]


def find_file_key(head: bytes) -> DerivedKey | None:
    """Return the key named in a file's header; None for an old unencrypted file, OSError if the key is lost."""
    if not head.startswith(_MAGIC):
        return None

    key_name = head[len(_MAGIC) : FILE_HEAD]
    for key in list_encryption_keys():
        if key_name == key.name.encode():
            return key
    raise OSError("The file was encrypted under another secret key")


def decrypt_file(data: bytes) -> bytes:
    """Decrypt the output of `encrypt_file`; raise OSError if its key is lost or the data was altered."""
    if (key := find_file_key(data[:FILE_HEAD])) is None:
        return data

    nonce = data[FILE_HEAD : FILE_HEAD + NONCE]
    encrypted = data[FILE_HEAD + NONCE :]
    try:
        return key.cipher.decrypt(nonce, encrypted, _MAGIC)
    except (InvalidTag, ValueError) as error:
        raise OSError("The encrypted file is damaged") from error
