"""The age key for sets on a removable disk. It follows from the recovery key, so the paper alone opens them."""

from __future__ import annotations

import hmac

import pyrage
from django.conf import settings

from mulin import canon
from mulin.operations.backup.backup_folder import BackupFolder
from mulin.operations.backup.manifest import Manifest, fingerprint_secret_key
from mulin.operations.backup.recovery_key import derive_recovery_key

KEY_NEEDED = """此备份已用恢复密钥加密，必须输入恢复密钥才能恢复。
This backup is encrypted under the recovery key, and cannot be restored without it."""
_PREFIX = "age-secret-key-"
_BECH32_LETTERS = "qpzry9x8gf2tvdw0s3jn54khce6mua7l"
_BECH32_GENERATOR = (0x3B6A57B2, 0x26508E6D, 0x1EA119FA, 0x3D4233DD, 0x2A1462B3)


def is_disk_encrypted(disk: BackupFolder) -> bool:
    """Return whether a finished set on a disk is encrypted; the file names tell that even beside a damaged manifest."""
    return any(disk.sets.glob("[0-9]*/*.age"))


def find_disk_key(set_manifest: Manifest) -> pyrage.x25519.Identity | None:
    """Return a set's key, if the settings have the secret key under which it was made."""
    for secret_key in map(str, (settings.SECRET_KEY, *settings.SECRET_KEY_FALLBACKS)):
        if fingerprint_secret_key(secret_key) == set_manifest.secret:
            return derive_disk_key(derive_recovery_key(secret_key))
    return None


def derive_disk_key(recovery_key: str) -> pyrage.x25519.Identity:
    """Return the age key of a recovery key."""
    key = hmac.digest(canon.normalize_typed_code(recovery_key).encode(), b"mulin backup disk", "sha256")
    return pyrage.x25519.Identity.from_str(_format_age_key(key))


def _split_into_five_bits(number: int, count: int) -> list[int]:
    return [(number >> 5 * position) & 31 for position in reversed(range(count))]


def _format_age_key(key: bytes) -> str:
    """Spell 32 bytes in Bech32, the only form in which the library takes a key; it verifies the checksum."""
    digits = _split_into_five_bits(int.from_bytes(key) << 4, 52)
    prefix_digits = [*(ord(letter) >> 5 for letter in _PREFIX), 0, *(ord(letter) & 31 for letter in _PREFIX)]

    checksum = 1
    for digit in prefix_digits + digits + [0] * 6:
        overflow, rest = divmod(checksum, 2**25)
        checksum = (rest << 5) ^ digit
        for bit, term in enumerate(_BECH32_GENERATOR):
            if (overflow >> bit) & 1:
                checksum ^= term

    digits += _split_into_five_bits(checksum ^ 1, 6)
    return f"{_PREFIX}1{''.join(_BECH32_LETTERS[digit] for digit in digits)}".upper()
