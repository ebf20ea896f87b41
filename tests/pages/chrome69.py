"""A real Chrome 69, the engine of Qt 5.12. Playwright cannot drive it, so it runs as a child that takes JSON lines."""

from __future__ import annotations

import json
import os
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

PATIENCE = 60  # seconds


class Chrome69:
    """One window; `errors` holds what scripts threw and what the content security policy refused."""

    def __init__(self, child: subprocess.Popen[str]) -> None:
        self.child = child
        self.errors: list[str] = []

    def _ask(self, *command: object) -> Any:
        print(json.dumps(command), file=self.child.stdin, flush=True)
        answer, errors = json.loads(self.child.stdout.readline())
        self.errors += errors
        return answer

    def open(self, url: str, cookies: dict[str, str] | None = None, size: tuple[int, int] = (390, 844)) -> None:
        self._ask("open", url, cookies or {}, size)

    def run(self, script: str) -> Any:
        return self._ask("run", script)

    def screenshot(self, path: str) -> None:
        self._ask("screenshot", path)

    def until(self, condition: str) -> None:
        deadline = time.monotonic() + PATIENCE
        while not self.run(f"Boolean({condition})"):
            assert time.monotonic() < deadline, f"never true: {condition}; {self.errors}"
            time.sleep(0.05)


@contextmanager
def start_chrome69() -> Iterator[Chrome69]:
    env = {**os.environ, "QT_QPA_PLATFORM": "offscreen", "QT_QUICK_BACKEND": "software"}
    env["PYTHONPATH"] = os.environ["CHROME69"]  # where `make chrome69` puts Qt
    with subprocess.Popen(
        [sys.executable, "-P", __file__], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, env=env
    ) as child:
        try:
            yield Chrome69(child)
        finally:
            child.kill()


def _serve() -> None:
    from PyQt5 import QtCore, QtNetwork, QtWebEngineWidgets, QtWidgets  # only in the child

    errors: list[str] = []

    class Page(QtWebEngineWidgets.QWebEnginePage):
        def javaScriptConsoleMessage(self, level: int, text: str, line: int, source: str) -> None:  # noqa: N802
            if level == self.ErrorMessageLevel:
                errors.append(f"{source}:{line} {text}")

    app = QtWidgets.QApplication(["chrome69", "--no-sandbox", "--disable-gpu", "--no-proxy-server"])
    view = QtWebEngineWidgets.QWebEngineView()
    profile = QtWebEngineWidgets.QWebEngineProfile()
    page = Page(profile, view)
    view.setPage(page)
    page.settings().setAttribute(page.settings().ShowScrollBars, False)
    view.show()

    def wait(answers: list[object], seconds: float) -> object:
        """Let Qt work until a callback has put its answer into the list; return it, or None after that time."""
        deadline = time.monotonic() + seconds
        while not answers and time.monotonic() < deadline:
            app.processEvents()
            time.sleep(0.005)
        return answers[0] if answers else None

    for line in sys.stdin:
        answers: list[object] = []
        match json.loads(line):
            case ["open", url, cookies, size]:
                view.resize(*size)
                for name, value in cookies.items():
                    cookie = QtNetwork.QNetworkCookie(name.encode(), value.encode())
                    cookie.setPath("/")
                    profile.cookieStore().setCookie(cookie, QtCore.QUrl(url))
                page.loadFinished.connect(answers.append)
                page.load(QtCore.QUrl(url))
            case ["run", script]:
                page.runJavaScript(script, answers.append)
            case ["screenshot", path]:
                wait(answers=[], seconds=1)  # no answer can come, so Qt has the whole second to paint
                answers.append(view.grab().save(path))
        print(json.dumps([wait(answers, PATIENCE / 2), errors]), flush=True)  # noqa: T201
        errors.clear()


if __name__ == "__main__":
    _serve()
