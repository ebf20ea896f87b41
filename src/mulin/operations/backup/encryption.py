"""Encryption of sealed texts for a backup, each under its own key from the keys file.

The cipher is ChaCha20-Poly1305 with a random nonce, under a key derived by HKDF from the text's key, its name and the
set. Sets of format 1 used a SHAKE-256 stream without authentication, which is still read.
"""

from __future__ import annotations

import base64
import hashlib
import json
import secrets
from collections.abc import Iterable, Iterator, Sequence
from typing import TYPE_CHECKING, Any
from uuid import UUID

from mulin.operations.backup.manifest import Manifest
from mulin.operations.backup.refusals import Unusable
from mulin.operations.backup.snapshot import SEALED, Snapshot

if TYPE_CHECKING:
    from cryptography.hazmat.primitives.ciphers.aead import ChaCha20Poly1305

NONCE_BYTES = 12


def _build_cipher(key: bytes, salt: bytes, name: UUID) -> ChaCha20Poly1305:
    # imported here because every web process loads this module, and none needs the library
    from cryptography.hazmat.primitives.ciphers.aead import ChaCha20Poly1305
    from cryptography.hazmat.primitives.hashes import SHA256
    from cryptography.hazmat.primitives.kdf.hkdf import HKDF

    derivation = HKDF(SHA256(), length=32, salt=salt, info=b"mulin backup\0" + name.bytes)
    return ChaCha20Poly1305(derivation.derive(key))


def encrypt_sealed_text(text: bytes, *, key: bytes, salt: bytes, name: UUID) -> bytes:
    """Encrypt one erasable personal text (sealed text) with its own key and the backup set's salt."""
    nonce = secrets.token_bytes(NONCE_BYTES)
    return nonce + _build_cipher(key, salt, name).encrypt(nonce, text, None)


def decrypt_sealed_text(data: bytes, *, key: bytes, salt: bytes, name: UUID) -> bytes:
    """Decrypt one erasable personal text (sealed text) from a backup set.

    Raises
    ------
    Unusable
        It was changed, or belongs to another row, set or key.
    """
    from cryptography.exceptions import InvalidTag

    try:
        return _build_cipher(key, salt, name).decrypt(data[:NONCE_BYTES], data[NONCE_BYTES:], None)
    except (InvalidTag, ValueError) as error:
        raise Unusable(
            f"备份里的原话 {name} 已被改动，请改用其他备份。 "
            "A sealed text in this backup has been altered. Use another backup."
        ) from error


def _decrypt_legacy_backup_format(data: bytes, *, key: bytes, salt: bytes, name: UUID) -> bytes:
    stream = hashlib.shake_256(b"mulin backup\0" + salt + name.bytes + key).digest(len(data))
    return (int.from_bytes(data, "big") ^ int.from_bytes(stream, "big")).to_bytes(len(data), "big")


def _to_json_value(value: Any) -> Any:
    if value is None or isinstance(value, str | int):
        return value
    return str(value)


def export_encrypted_personal_texts(
    snapshot: Snapshot, columns: Sequence[str], keys: dict[UUID, bytes], nonce: bytes
) -> Iterator[bytes]:
    """Yield the column names, then each erasable personal text's row, as JSON lines; the text is encrypted.

    A text without a key is left empty. `nonce` is the set's salt, which the manifest keeps under that name.
    """
    yield json.dumps(list(columns)).encode() + b"\n"
    uuid_index = columns.index("uuid")
    text_index = columns.index("text")
    for row in snapshot.rows(f"SELECT {', '.join(columns)} FROM {SEALED} ORDER BY id"):  # noqa: S608 - own names
        values = list(row)
        text_uuid = UUID(str(row[uuid_index]))
        text = str(values[text_index]).encode()
        key = keys.get(text_uuid)
        ciphertext = encrypt_sealed_text(text, key=key, salt=nonce, name=text_uuid) if key else b""
        values[text_index] = base64.b64encode(ciphertext).decode()
        yield json.dumps([_to_json_value(value) for value in values]).encode() + b"\n"


def decrypt_backed_up_personal_texts(
    rows: Iterable[bytes], keys: dict[UUID, bytes], manifest: Manifest
) -> Iterator[tuple[list[str], UUID, bytes | None, list[Any]]]:
    """Yield (columns, uuid, key, values) per backed-up personal text; without a key the text is empty."""
    lines = iter(rows)
    salt = bytes.fromhex(manifest.nonce)
    decrypt = _decrypt_legacy_backup_format if manifest.format == 1 else decrypt_sealed_text
    columns: list[str] = json.loads(next(lines))
    uuid_index = columns.index("uuid")
    text_index = columns.index("text")
    for line in lines:
        values = json.loads(line)
        text_uuid = UUID(values[uuid_index])
        key = keys.get(text_uuid)
        ciphertext = base64.b64decode(values[text_index])
        text = decrypt(ciphertext, key=key, salt=salt, name=text_uuid) if key else b""
        values[text_index] = text.decode(errors="replace")
        yield columns, text_uuid, key, values
