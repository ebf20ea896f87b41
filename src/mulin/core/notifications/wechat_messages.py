"""The messages that WeChat posts to an official account, and the replies: signatures, encryption and XML."""

from __future__ import annotations

import base64
import hashlib
import re
import secrets
from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import datetime

from cryptography.hazmat.primitives import padding
from cryptography.hazmat.primitives.ciphers import Cipher, algorithms, modes
from django.utils.crypto import constant_time_compare
from lxml import etree

LARGEST = 256 * 1024  # bytes of one request
CLOCK_SKEW = 300  # seconds for which a signature holds; in plain mode it does not cover the body
PADDING_BITS = 256  # WeChat pads to the length of the key, not to that of a block
AES_KEY = re.compile(r"[A-Za-z0-9]{43}")
_NOT_XML = re.compile("[\x00-\x08\x0b\x0c\x0e-\x1f\ufffe\uffff]")  # a pasted text may hold them
# An encrypted frame is random bytes, the message's length, the message and the AppID.
_RANDOM_BYTES = 16
_LENGTH_BYTES = 4


class BadSignatureError(ValueError):
    """A request that WeChat did not sign, or signed too long ago."""


class BadMessageError(ValueError):
    """A request body that is not a valid WeChat message."""


def compute_wechat_signature(*parts: str) -> str:
    """Return WeChat's signature: the SHA-1 of the sorted parts."""
    return hashlib.sha1("".join(sorted(parts)).encode()).hexdigest()  # noqa: S324 - WeChat prescribes it


def parse_wechat_xml(content: bytes) -> dict[str, str]:
    """Return the fields of a flat XML message. Nothing is expanded or loaded, and a document type is refused."""
    parser = etree.XMLParser(encoding="utf-8", resolve_entities=False, load_dtd=False, no_network=True)
    try:
        cleaned_text = _NOT_XML.sub("", content.decode(errors="replace"))
        root = etree.fromstring(cleaned_text.encode(), parser)
    except etree.XMLSyntaxError as error:
        raise BadMessageError from error

    if root.tag != "xml" or root.getroottree().docinfo.doctype:
        raise BadMessageError
    return {child.tag: child.text or "" for child in root if isinstance(child.tag, str)}


def build_wechat_xml(**fields: str | int) -> bytes:
    """Return a flat XML message with its texts in CDATA, as WeChat's examples have them."""
    root = etree.Element("xml")
    for name, value in fields.items():
        is_plain = isinstance(value, int) or "]]>" in value  # that sequence would end a CDATA section
        etree.SubElement(root, name).text = str(value) if is_plain else etree.CDATA(value)
    return bytes(etree.tostring(root, encoding="utf-8"))


@dataclass(frozen=True)
class WeChatEnvelope:
    """The verifier and cipher for WeChat requests and replies; with an `aes_key` it requires encryption."""

    app_id: str
    token: str = field(repr=False)
    aes_key: str = field(default="", repr=False)

    def verify_signature(self, query: Mapping[str, str], now: datetime, encrypted: str | None = None) -> None:
        """Raise BadSignatureError unless WeChat recently signed the URL or the encrypted body."""
        timestamp = query.get("timestamp", "")
        nonce = query.get("nonce", "")
        signature_name = "signature" if encrypted is None else "msg_signature"
        given_signature = query.get(signature_name, "")

        is_fresh = re.fullmatch(r"[0-9]{1,12}", timestamp) and abs(now.timestamp() - int(timestamp)) <= CLOCK_SKEW
        if not is_fresh:
            raise BadSignatureError

        expected_signature = compute_wechat_signature(self.token, timestamp, nonce, encrypted or "")
        if not constant_time_compare(given_signature, expected_signature):
            raise BadSignatureError

    def read_signed_message(self, query: Mapping[str, str], body: bytes, now: datetime) -> dict[str, str]:
        """Verify a WeChat request and return its message's fields."""
        if not self.aes_key:
            self.verify_signature(query, now)
            return parse_wechat_xml(body)

        encrypted = parse_wechat_xml(body).get("Encrypt")
        if not encrypted:
            raise BadSignatureError
        self.verify_signature(query, now, encrypted)
        return parse_wechat_xml(self.decrypt(encrypted))

    def write_reply(self, to: Mapping[str, str], text: str, now: datetime) -> bytes:
        """Return the passive text reply to a message."""
        timestamp = int(now.timestamp())
        reply = build_wechat_xml(
            ToUserName=to["FromUserName"],
            FromUserName=to.get("ToUserName", ""),
            CreateTime=timestamp,
            MsgType="text",
            Content=text,
        )
        if not self.aes_key:
            return reply

        encrypted = self.encrypt(reply)
        nonce = str(secrets.randbelow(10**9))
        signature = compute_wechat_signature(self.token, str(timestamp), nonce, encrypted)
        return build_wechat_xml(Encrypt=encrypted, MsgSignature=signature, TimeStamp=timestamp, Nonce=nonce)

    def _build_cipher(self) -> Cipher[modes.CBC]:
        key = base64.b64decode(f"{self.aes_key}=")  # WeChat gives the key without its Base64 padding
        initialization_vector = key[:16]
        return Cipher(algorithms.AES(key), modes.CBC(initialization_vector))

    def encrypt(self, message: bytes) -> str:
        """Encrypt a WeChat message, framed by 16 random bytes, its length and the AppID."""
        random_bytes = secrets.token_hex(_RANDOM_BYTES // 2).encode()  # two hexadecimal digits for each byte drawn
        frame = random_bytes + len(message).to_bytes(_LENGTH_BYTES, "big") + message + self.app_id.encode()
        padder = padding.PKCS7(PADDING_BITS).padder()
        encryptor = self._build_cipher().encryptor()
        padded = padder.update(frame) + padder.finalize()
        return base64.b64encode(encryptor.update(padded) + encryptor.finalize()).decode()

    def decrypt(self, encrypted: str) -> bytes:
        """Decrypt a WeChat message; raise unless it was encrypted with this account's key and AppID."""
        unpadder = padding.PKCS7(PADDING_BITS).unpadder()
        decryptor = self._build_cipher().decryptor()
        try:
            padded = decryptor.update(base64.b64decode(encrypted)) + decryptor.finalize()
            frame = unpadder.update(padded) + unpadder.finalize()
        except ValueError as error:
            raise BadMessageError from error

        start = _RANDOM_BYTES + _LENGTH_BYTES
        end = start + int.from_bytes(frame[_RANDOM_BYTES:start], "big")
        if frame[end:] != self.app_id.encode():
            raise BadSignatureError

        return frame[start:end]
