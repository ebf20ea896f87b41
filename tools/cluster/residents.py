"""Residents who send reports with photos, and send again as the page tells them."""

from __future__ import annotations

import html
import io
import re
import threading
import time
import uuid
from collections import Counter
from http.client import HTTPConnection, HTTPException, HTTPResponse

from PIL import Image

from tools.cluster.counting import Receipt

MOST = 250  # reports of one resident; an address may send 300 a day
# seconds after a receipt, and before another try
PAUSE = 0.1
PATIENCE = 1.0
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


class Resident(threading.Thread):
    def __init__(self, number: int, *, front: str, community: str, stop: threading.Event) -> None:
        super().__init__(daemon=True)
        self.number = number
        self.front = front
        self.community = community
        self.stop = stop
        self.cookies: dict[str, str] = {}
        self.receipts: list[Receipt] = []
        self.answers: Counter[int] = Counter()
        self.failures: list[float] = []  # when each try was sent that brought no receipt

    def ask(self, path: str, body: bytes | None = None) -> tuple[HTTPResponse, bytes]:
        connection = HTTPConnection(self.front, timeout=60, source_address=(f"127.0.0.{10 + self.number}", 0))
        headers = {"Cookie": "; ".join(f"{name}={value}" for name, value in self.cookies.items())}
        if body:
            headers["Content-Type"] = f"multipart/form-data; boundary={BOUNDARY}"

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
            if self.stop.wait(PAUSE):
                return
            self.report(f"楼道灯不亮，第 {self.number} 位的第 {turn} 条")

    def report(self, words: str) -> None:
        fields = {"community": self.community, "words": words, "kind": "complaint", "key": uuid.uuid4().hex}
        body = encode_form(fields | {"csrfmiddlewaretoken": self.cookies["csrf"]}, take_photo())
        while True:
            sent_at = time.monotonic()
            try:
                response, page = self.ask("/say/", body)
            except (OSError, HTTPException):
                self.answers[0] += 1
            else:
                self.answers[response.status] += 1
                if match := re.fullmatch(r"/said/([^/]+)/", response.headers.get("Location", "")):
                    self.receipts.append(Receipt(words, match[1], sent_at, time.monotonic()))
                    return
                # The resident presses "send again".
                if response.status == 503 and (hidden_fields := HIDDEN.findall(page.decode())):
                    body = encode_form({name: html.unescape(value) for name, value in hidden_fields})

            self.failures.append(sent_at)
            if self.stop.wait(PATIENCE):
                return
