"""Streets that answer what a test tells them to, each from a server of its own on loopback."""

from __future__ import annotations

import hashlib
import json
import ssl
import threading
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager, suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any
from urllib.parse import parse_qs, urlsplit

from django.utils import timezone

from mulin.apps.reports.queries.overview import Period
from mulin.apps.voice.rules.month import Month, parse_month
from mulin.core.gate import SYSTEM
from mulin.district import actions, polling
from mulin.district.api_schemas import MONTHLY_COUNTS
from mulin.district.models import Street

TOKEN = "a-token-of-22-signs_ab"


def hash_text(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()


class MockStreet:
    """A street's server: a test sets the attributes that its answers are built from, and reads what it was sent."""

    def __init__(self, name: str) -> None:
        self.name = name
        self.address = ""
        self.entries = [hash_text(f"{name} {seq}") for seq in range(5)]  # the hashes of its history, oldest first
        self.days = {"2026-01-01": "AAAA-AAAA-AAAA", "2026-01-02": "BBBB-BBBB-BBBB"}  # each day's code
        self.counts: dict[str, int] = {}  # of the last month asked for
        self.distances: list[dict[str, Any]] = []
        self.files: list[str] = []  # the method cards that it shares
        self.status: dict[str, Any] = {}  # fields that replace or add to those of its status
        # By endpoint, what replaces the whole answer: JSON, a status code, bytes, or a function of the handler.
        self.instead: dict[str, Any] = {}

        self.tokens = list[str]()  # the Authorization header of every request
        self.received: list[str] = []  # the card files that were offered to it

    def answer(self, endpoint: str, query: dict[str, str]) -> Any:
        if endpoint == "status":
            return self._build_status()
        if endpoint == "history":
            return self._build_history(asked_seq=int(query["entry"]))
        if endpoint == "figures":
            return self._build_figures(last_month=Month(parse_month(query["last"])))
        if endpoint == "distances":
            return {"month": query["month"], "figures": self.distances}
        if endpoint == "offers":
            offered_file = json.loads(self.received[-1])
            card = offered_file["cards"][0]
            return {"card": card["uuid"], "revision": card["revision"], "state": "waiting"}

        # The remaining endpoint is "methods".
        return {"files": self.files, "offers": []}

    def _build_status(self) -> dict[str, Any]:
        nightly_status = {"backups_on": True, "backup": None, "drill": None, "verification": None}
        identity = {"identity": self.entries[0], "name": self.name, "name_en": "", "version": "0.3.0"}
        return {"format": 1, "made_at": timezone.now().isoformat(), **identity, **nightly_status, **self.status}

    def _build_history(self, asked_seq: int) -> dict[str, Any]:
        hashes_by_seq = dict(enumerate(self.entries, start=1))
        return {
            "days": [{"day": day, "code": code} for day, code in self.days.items()],
            "head": {"seq": len(self.entries), "hash": self.entries[-1]},
            "entry_hash": hashes_by_seq.get(asked_seq),
        }

    def _build_figures(self, last_month: Month) -> dict[str, Any]:
        months = [month.text for month in Period.ending_this_month(last_month.start, 12).months]
        last_month_counts = dict.fromkeys(MONTHLY_COUNTS, 0) | self.counts
        return {
            "months": months,
            "least": 10,
            "categories": [],
            "monthly": [{"month": months[-1], "category": "shared", **last_month_counts}],
            "standing": [{"category": "shared", "running": 3, "late": 1, "week": 0}],
            "requests": [{"month": month, "heard": 0} for month in months],
            "waiting": 0,
        }

    def add(self) -> Street:
        """Connect this street to the district and return the district's row for it."""
        return actions.connect_street_server(address=self.address, token=TOKEN, by=SYSTEM, now=timezone.now())


@contextmanager
def serve_street(street: MockStreet, tls: ssl.SSLContext | None = None) -> Iterator[str]:
    """Serve the street on loopback and yield its address."""

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            url = urlsplit(self.path)
            endpoint = url.path.split("/")[-1]
            query = {key: values[0] for key, values in parse_qs(url.query).items()}
            street.tokens.append(self.headers["Authorization"])
            answer = street.instead[endpoint] if endpoint in street.instead else street.answer(endpoint, query)

            with suppress(OSError):  # the district may hang up
                if callable(answer):
                    answer(self)
                    return

                status_code = answer if isinstance(answer, int) else 200
                body = answer if isinstance(answer, bytes) else json.dumps(answer).encode()
                self.send_response(status_code)
                self.end_headers()
                self.wfile.write(body)

        def do_POST(self) -> None:
            body = self.rfile.read(int(self.headers["Content-Length"]))
            street.received.append(json.loads(body)["file"])
            self.do_GET()

        def log_message(self, *_args: object) -> None:
            pass

    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        if tls:
            server.socket = tls.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, kwargs={"poll_interval": 0.01}, daemon=True).start()
        scheme = "https" if tls else "http"
        try:
            yield f"{scheme}://127.0.0.1:{server.server_port}"
        finally:
            server.shutdown()


@contextmanager
def mock_streets() -> Iterator[Callable[[str], MockStreet]]:
    """Yield a function that starts a mock street; all of them stop with the block."""
    with ExitStack() as stack:

        def start(name: str) -> MockStreet:
            street = MockStreet(name)
            street.address = stack.enter_context(serve_street(street))
            return street

        yield start


def poll_all_streets() -> None:
    polling.poll_streets(list(Street.objects.filter(removed_at=None)), timezone.now())
