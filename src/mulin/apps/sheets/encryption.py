"""Encryption of uploaded files that name people, with a key held only by the worker's browser."""

from __future__ import annotations

import hashlib
import secrets

from cryptography.exceptions import InvalidTag
from cryptography.hazmat.primitives.ciphers.aead import ChaCha20Poly1305
from django.conf import settings
from django.http import HttpRequest, HttpResponse
from django.urls import reverse

COOKIE = "sheet-key"
NONCE_BYTES = 12


def get_browser_secret(request: HttpRequest) -> str:
    """Return the encryption secret from the browser's cookie, or a new one if it has none."""
    return request.COOKIES.get(COOKIE) or secrets.token_urlsafe(32)


def set_secret_cookie(response: HttpResponse, secret: str) -> HttpResponse:
    """Store the encryption secret in a session cookie."""
    secure = settings.SESSION_COOKIE_SECURE
    response.set_cookie(COOKIE, secret, path=reverse("sheets:forms"), secure=secure, httponly=True, samesite="Lax")
    return response


def _build_cipher(secret: str) -> ChaCha20Poly1305:
    return ChaCha20Poly1305(hashlib.sha256(secret.encode("utf-8", "replace")).digest())


def encrypt_upload(data: bytes, secret: str) -> bytes:
    """Encrypt a file with the browser's secret."""
    nonce = secrets.token_bytes(NONCE_BYTES)
    return nonce + _build_cipher(secret).encrypt(nonce, data, None)


def decrypt_upload(data: bytes, secret: str) -> bytes:
    """Decrypt a file; return empty bytes if the secret is wrong."""
    try:
        return _build_cipher(secret).decrypt(data[:NONCE_BYTES], data[NONCE_BYTES:], None)
    except InvalidTag:
        return b""
