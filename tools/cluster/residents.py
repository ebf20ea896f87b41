"""Residents who send reports with photos, and send again as the page tells them."""

from __future__ import annotations

import html
import io
import re
import socket
import ssl
import threading
import time
import uuid
from collections import Counter
from dataclasses import dataclass
from http.client import HTTPConnection, HTTPException, HTTPResponse
from urllib.parse import urlsplit

from PIL import Image

from tools.cluster.counting import Receipt

MOST = 250  # reports of one resident; an address may send 300 a day
TRIES = 300  # of one report
# seconds before another try, and until she gives up waiting for an answer
PATIENCE = 1.0
TIMEOUT = 60
HIDDEN = re.compile(r'<input type="hidden" name="([^"]*)" value="([^"]*)"')
BOUNDARY = "mulin-trial-boundary"


def encode_form(fields: dict[str, str], photo: bytes = b"") -> bytes:
    parts = [(f'name="{name}"', value.encode()) for name, value in fields.items()]
    if photo:
        parts.append(('name="photos"; filename="a.jpg"\r\nContent-Type: image/jpeg', photo))

    sections = [
        f"--{BOUNDARY}\r\nContent-Disposition: form-data; {head}\r\n\r\n".encode() + content for head, content in parts
    ]
    return b"\r\n".join([*sections, f"--{BOUNDARY}--\r\n".encode()])


def take_photo() -> bytes:
    buffer = io.BytesIO()
    Image.effect_noise((160, 120), 60).convert("RGB").save(buffer, "JPEG")
    return buffer.getvalue()


def encode_as_stored(photo: bytes) -> bytes:
    """The bytes that Mulin must give back: it encodes every photo anew. No server is asked for them."""
    buffer = io.BytesIO()
    Image.open(io.BytesIO(photo)).save(buffer, "JPEG", quality=85, optimize=True)
    return buffer.getvalue()


@dataclass(frozen=True)
class Front:
    """The Caddy at which residents open `site`. They live in its /24 network, each at an address of her own."""

    site: str
    address: str
    port: int
    tls: ssl.SSLContext | None = None

    def get_resident_address(self, number: int) -> str:
        network, _dot, _host = self.address.rpartition(".")
        return f"{network}.{10 + number}"

    def connect(self, number: int) -> HTTPConnection:
        site = urlsplit(self.site)
        source = (self.get_resident_address(number), 0)
        plain = socket.create_connection((self.address, self.port), TIMEOUT, source)

        connection = HTTPConnection(site.netloc)
        connection.sock = self.tls.wrap_socket(plain, server_hostname=site.hostname) if self.tls else plain
        return connection


class Resident(threading.Thread):
    def __init__(self, number: int, *, front: Front, community: str, pause: float, stop: threading.Event) -> None:
        super().__init__(daemon=True)
        self.pause = pause  # seconds after a receipt
        self.number = number
        self.front = front
        self.community = community
        self.stop = stop
        self.cookies: dict[str, str] = {}
        self.receipts: list[Receipt] = []
        self.answers: Counter[int] = Counter()
        self.failures: list[float] = []  # when each try was sent that brought no receipt

    def ask(self, path: str, body: bytes | None = None) -> tuple[HTTPResponse, bytes]:
        connection = self.front.connect(self.number)
        headers = {"Cookie": "; ".join(f"{name}={value}" for name, value in self.cookies.items())}
        if body:
            headers["Content-Type"] = f"multipart/form-data; boundary={BOUNDARY}"
            headers["Origin"] = self.front.site

        try:
            connection.request("POST" if body else "GET", path, body, headers)
            response = connection.getresponse()
            for cookie in response.headers.get_all("Set-Cookie", []):
                name, _equals, value = cookie.partition(";")[0].partition("=")
                if name != "messages":  # a browser would have shown them
                    self.cookies[name] = value
            return response, response.read()
        finally:
            connection.close()

    def run(self) -> None:
        self.ask("/say/")
        for turn in range(MOST):
            if self.stop.wait(self.pause):
                return
            self.report(f"楼道灯不亮，第 {self.number} 位的第 {turn} 条")

    def report(self, words: str) -> None:
        fields = {"community": self.community, "words": words, "kind": "complaint", "key": uuid.uuid4().hex}
        token = self.cookies["__Host-csrf" if self.front.tls else "csrf"]
        photo = take_photo()
        body = encode_form(fields | {"csrfmiddlewaretoken": token}, photo)
        for _try in range(TRIES):
            sent_at = time.monotonic()
            try:
                response, page = self.ask("/say/", body)
            except OSError, HTTPException:
                self.answers[0] += 1
            else:
                self.answers[response.status] += 1
                if match := re.fullmatch(r"/said/([^/]+)/", response.headers.get("Location", "")):
                    self.receipts.append(Receipt(words, match[1], encode_as_stored(photo), sent_at, time.monotonic()))
                    return
                # The resident presses "send again".
                if response.status == 503 and (hidden_fields := HIDDEN.findall(page.decode())):
                    body = encode_form({name: html.unescape(value) for name, value in hidden_fields})

            self.failures.append(sent_at)
            if self.stop.wait(PATIENCE):
                return
