"""A stand-in on loopback for a transcription server, which refuses what FunASR's server refuses."""

from __future__ import annotations

import json
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass
from email import policy
from email.parser import BytesParser
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from threading import Event, Thread
from typing import Any

import pytest


@dataclass(frozen=True)
class Upload:
    """What one request brought."""

    fields: dict[str, str]
    file_name: str
    sound: bytes
    authorization: str


@dataclass(frozen=True)
class Answer:
    """A raw answer. `pause` is the seconds before it, and `trickles` sends it a byte at a time."""

    body: bytes = b""
    status: int = 200
    pause: float = 0
    trickles: bool = False


class _Handler(BaseHTTPRequestHandler):
    server: SpeechServer

    def do_POST(self) -> None:
        upload = self._read_upload()
        self.server.uploads.append(upload)

        if self.path != "/v1/audio/transcriptions":
            answer = Answer(b'{"detail":"Not Found"}', 404)
        elif upload.fields.get("model") != "sensevoice":
            answer = Answer(b'{"detail":"Unknown model"}', 400)
        else:
            answer = self.server.take_answer()

        with suppress(ConnectionError):  # the client has given up
            self._send(answer)

    def _read_upload(self) -> Upload:
        body = self.rfile.read(int(self.headers["Content-Length"]))
        head = f"Content-Type: {self.headers['Content-Type']}\r\n\r\n".encode()
        message: Any = BytesParser(policy=policy.HTTP).parsebytes(head + body)
        parts = {part.get_param("name", header="content-disposition"): part for part in message.iter_parts()}

        file = parts.pop("file")
        fields = {name: part.get_content() for name, part in parts.items()}
        return Upload(fields, file.get_filename(), file.get_payload(decode=True), self.headers.get("Authorization", ""))

    def _send(self, answer: Answer) -> None:
        self.server.closing.wait(answer.pause)
        self.send_response_only(answer.status)
        self.send_header("Location", "/elsewhere")
        self.end_headers()
        if not answer.trickles:
            self.wfile.write(answer.body)
            return

        for byte in answer.body:
            self.wfile.write(bytes([byte]))
            self.server.closing.wait(0.05)


class SpeechServer(ThreadingHTTPServer):
    """The stand-in. It gives its `answers` in turn, a text as the protocol's JSON, and repeats the last."""

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), _Handler)
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.answers: list[str | Answer] = ["楼道灯坏了"]
        self.uploads: list[Upload] = []
        self.closing = Event()

    def take_answer(self) -> Answer:
        answer = self.answers.pop(0) if len(self.answers) > 1 else self.answers[0]
        return answer if isinstance(answer, Answer) else Answer(json.dumps({"text": answer}).encode())

    def stop(self) -> None:
        self.closing.set()
        self.shutdown()
        self.server_close()


@pytest.fixture
def speech_server(settings: Any) -> Iterator[SpeechServer]:
    """The stand-in, which the settings file names."""
    server = SpeechServer()
    channel = {"MULIN_SPEECH_URL": server.url, "MULIN_SPEECH_MODEL": "sensevoice"}
    settings.MULIN_GATEWAYS = {**settings.MULIN_GATEWAYS, **channel}
    Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
    yield server
    server.stop()
