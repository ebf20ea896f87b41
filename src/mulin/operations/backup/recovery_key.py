"""The recovery key: a code for paper that opens the installation's secret keys, which each backup set holds encrypted.

It follows from the secret key, so nothing is stored and every installation has one.
"""

from __future__ import annotations

import hashlib
import hmac
import json
import secrets
from collections.abc import Iterator, Sequence
from contextlib import suppress
from itertools import combinations
from typing import TYPE_CHECKING

from mulin import canon
from mulin.operations.backup.refusals import Unusable

if TYPE_CHECKING:
    from cryptography.hazmat.primitives.ciphers.aead import ChaCha20Poly1305

PART = "recovery.bin"
LENGTH = 24  # characters of five bits each
GROUP = 4
NONCE_BYTES = 12
_LOOK_ALIKES = dict(zip("2Z5S6G8B", "Z2S5G6B8", strict=True))  # both of a pair occur in keys, unlike O and 0
_MOST_MISREAD = 4  # characters
WRONG_KEY = """恢复密钥不正确，无法打开此备份。请重新核对，并确认密钥属于这套睦邻。
The recovery key is wrong for this backup.
Check it against your paper copy, and make sure that it belongs to this installation."""
LOST_WITHOUT_KEY = """缺少原密钥：已发放的回执查询码、邻里卡、微信绑定、接口密钥和所有人的两步验证均将失效，\
身份证号和社区报送的表格无法读取。其他资料和照片不受影响。
Without the original key, receipts, cards, WeChat links, API keys and two-step verification no longer work, \
and identity numbers and submitted forms cannot be read. Photos and all other data are unaffected."""


def derive_recovery_key(secret_key: str) -> str:
    """Return the recovery key of a secret key, in groups of four characters."""
    digest = hmac.new(secret_key.encode(), b"mulin recovery key", "sha256").hexdigest()
    return canon.compute_check_code(digest, LENGTH, GROUP)


def _list_readings(typed: str) -> Iterator[str]:
    """Yield the keys that a text typed from handwriting may mean, the literal one first."""
    literal = canon.normalize_typed_code(typed)
    if len(literal) != LENGTH:
        return

    doubtful_positions = [position for position, character in enumerate(literal) if character in _LOOK_ALIKES]
    for count in range(_MOST_MISREAD + 1):
        for misread_positions in combinations(doubtful_positions, count):
            characters = list(literal)
            for position in misread_positions:
                characters[position] = _LOOK_ALIKES[literal[position]]
            yield "".join(characters)


def is_recovery_key_of(secret_key: str, typed: str) -> bool:
    """Return whether a typed text is the recovery key of a secret key; a restore takes exactly the same texts."""
    expected = canon.normalize_typed_code(derive_recovery_key(secret_key))
    return any(hmac.compare_digest(expected, reading) for reading in _list_readings(typed))


def _build_cipher(recovery_key: str) -> ChaCha20Poly1305:
    from cryptography.hazmat.primitives.ciphers.aead import ChaCha20Poly1305  # no web process needs it

    return ChaCha20Poly1305(hashlib.sha256(canon.normalize_typed_code(recovery_key).encode()).digest())


def encrypt_secret_keys(secret_keys: Sequence[str]) -> bytes:
    """Encrypt the present secret key and the former ones under the recovery key of the first."""
    nonce = secrets.token_bytes(NONCE_BYTES)
    cipher = _build_cipher(derive_recovery_key(secret_keys[0]))
    return nonce + cipher.encrypt(nonce, json.dumps(list(secret_keys)).encode(), associated_data=None)


def decrypt_secret_keys(data: bytes, typed: str) -> list[str]:
    """Return the secret keys of a backup set, the present one first.

    Raises
    ------
    Unusable
        The recovery key is another one.
    """
    from cryptography.exceptions import InvalidTag

    nonce = data[:NONCE_BYTES]
    cipher_text = data[NONCE_BYTES:]
    for reading in _list_readings(typed):
        with suppress(InvalidTag):
            plain_text = _build_cipher(reading).decrypt(nonce, cipher_text, associated_data=None)
            return list(json.loads(plain_text))
    raise Unusable(WRONG_KEY)
