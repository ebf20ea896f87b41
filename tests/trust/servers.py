"""Real servers in processes of their own, on loopback, for what one process cannot show."""

from __future__ import annotations

import http.client
import re
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from urllib.parse import urlencode

from tests.ports import find_free_port

ROOT = Path(__file__).resolve().parent.parent.parent


@dataclass
class Answer:
    """What a server said."""

    status: int
    text: str
    location: str = ""


@dataclass
class Visit:
    """A visitor with her cookies."""

    port: int
    cookies: dict[str, str] = field(default_factory=dict)
    source: str = "127.0.0.1"

    def ask(self, method: str, path: str, sent: dict[str, str] | None = None) -> Answer:
        """One request; the connection is new each time, as from a phone."""
        http_connection = http.client.HTTPConnection(
            "127.0.0.1", self.port, timeout=30, source_address=(self.source, 0)
        )
        try:
            headers = {"Cookie": "; ".join(f"{name}={value}" for name, value in self.cookies.items())}
            body = None
            if sent is not None:
                body = urlencode({**sent, "csrfmiddlewaretoken": self.cookies.get("csrf", "")})
                headers["Content-Type"] = "application/x-www-form-urlencoded"

            http_connection.request(method, path, body, headers)
            response = http_connection.getresponse()
            for name, value in response.getheaders():
                if name.lower() != "set-cookie":
                    continue
                if cookie := re.match(r"(?P<name>[\w-]+)=(?P<value>[^;]*)", value):
                    self.cookies[cookie["name"]] = cookie["value"]

            text = response.read().decode(errors="replace")
            return Answer(response.status, text, location=response.headers.get("Location", ""))
        finally:
            http_connection.close()

    def send(self, path: str, sent: dict[str, str]) -> Answer:
        """Open the page once for its token, then send."""
        if "csrf" not in self.cookies:
            self.ask("GET", path)
        return self.ask("POST", path, sent)


@contextmanager
def server(env: dict[str, str], *, threads: int = 4) -> Iterator[Visit]:
    """One gunicorn process with one worker; gives a visit to it."""
    port = find_free_port()
    command = [sys.executable, "-m", "gunicorn", "--bind", f"127.0.0.1:{port}", "--log-level", "error"]
    command += ["--workers", "1", "--threads", str(threads), "mulin.project.wsgi"]
    process = subprocess.Popen(command, env=env, cwd=ROOT, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    visit = Visit(port)
    try:
        for _try in range(2400):  # a slow machine needs its time
            try:
                visit.ask("GET", "/in/")
                break
            except OSError:
                assert process.poll() is None, "the server did not start"
                time.sleep(0.1)
        yield visit
    finally:
        process.terminate()
        process.wait(30)
