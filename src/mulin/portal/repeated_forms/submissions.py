"""What identifies one submission of a form, and what is remembered of it.

Django masks the CSRF token anew for each page that it renders, so the masked token names one display of a page.
With what was filled in, it names one submission. The rows of `Once` hold only MACs and an encrypted address, since
a form and the address that follows it can both hold personal data or a secret.
"""

from __future__ import annotations

import base64
import hashlib
import json
from dataclasses import dataclass

from cryptography.hazmat.primitives.ciphers.aead import ChaCha20Poly1305
from django.conf import settings
from django.http import HttpRequest
from django.utils import timezone

from mulin.core.access.tokens import compute_mac, derive_secret_bytes
from mulin.core.records import idempotency
from mulin.core.records.models import Once

_CSRF_FIELD = "csrfmiddlewaretoken"
_MASKED_TOKEN_LENGTH = 64  # a program may send the cookie's shorter value, which is the same for every page
_LONGEST_ADDRESS = 144  # bytes that fit into `Once.result` when they are encrypted
_NONCE = bytes(12)  # each key encrypts one address only


@dataclass(frozen=True)
class Submission:
    """One filled form from one display of a page; `form_token` is its field `key`, which an action may claim."""

    display: str
    content: str
    form_token: str

    @property
    def _identity(self) -> str:
        return f"{self.display}:{self.content}"

    @property
    def _claim_key(self) -> str:
        return f"sent:{compute_mac('submission', self._identity)}"

    @property
    def _content_key(self) -> str:
        return f"content:{compute_mac('form_token', self.form_token)}"

    def _build_cipher(self) -> ChaCha20Poly1305:
        return ChaCha20Poly1305(derive_secret_bytes("submission_address", self._identity))

    def claim(self) -> str | None:
        """Return None to the first caller; to later ones the address that followed, or "" while there is none yet."""
        try:
            stored = idempotency.claim_form_token(self._claim_key, now=timezone.now())
        except Once.DoesNotExist:  # released at this very moment
            return ""

        if not stored:
            return stored
        return self._build_cipher().decrypt(_NONCE, base64.b85decode(stored), None).decode()

    def release(self) -> None:
        """Give up the claim, so that the same submission is served again."""
        Once.objects.filter(key=self._claim_key).delete()

    def store_address(self, address: str) -> None:
        """Remember where the submission led; an address that is too long loses its query."""
        if len(address) > _LONGEST_ADDRESS:
            address = address.partition("?")[0]
        if len(address) > _LONGEST_ADDRESS:
            address = "/"

        encrypted = self._build_cipher().encrypt(_NONCE, address.encode(), None)
        idempotency.store_form_token_result(self._claim_key, base64.b85encode(encrypted).decode())

    def store_content_of_token(self) -> None:
        """Remember with which content the form's own token was used."""
        Once.objects.get_or_create(key=self._content_key, defaults={"result": self.content, "at": timezone.now()})

    def differs_from_content_of_token(self) -> bool:
        """Return whether the form's own token is known to have been used with other content."""
        return Once.objects.filter(key=self._content_key).exclude(result=self.content).exists()


def _hash_uploads(request: HttpRequest) -> list[tuple[str, str]]:
    hashes = []
    for name in sorted(request.FILES):
        for file in request.FILES.getlist(name):
            digest = hashlib.sha256()
            for chunk in file.chunks():
                digest.update(chunk)
            file.seek(0)
            hashes.append((name, digest.hexdigest()))
    return hashes


def read_submission(request: HttpRequest) -> Submission | None:
    """Return the submission of a POST; None if it does not come from a form on a page."""
    csrf_token = request.POST.get(_CSRF_FIELD, "")
    if len(csrf_token) != _MASKED_TOKEN_LENGTH:
        return None

    fields = sorted((name, values) for name, values in request.POST.lists() if name != _CSRF_FIELD and any(values))
    content = json.dumps([request.get_full_path(), fields, _hash_uploads(request)])
    session_key = request.COOKIES.get(settings.SESSION_COOKIE_NAME, "")
    return Submission(
        display=json.dumps([csrf_token, session_key]),
        content=compute_mac("form_content", content),
        form_token=request.POST.get("key", "").replace("\x00", ""),
    )
