"""Gunicorn, the web server of Unix servers, configured in code. Windows never imports this module."""

from __future__ import annotations

from typing import Any

from gunicorn.app.base import BaseApplication  # type: ignore[import-untyped]
from gunicorn.glogging import Logger  # type: ignore[import-untyped]

from mulin.operations.serving.sizes import THREADS
from mulin.operations.serving.web import load_application

GRACEFUL_TIMEOUT = 30  # seconds in which requests under way may end


class GunicornLogger(Logger):  # type: ignore[misc]
    """A Gunicorn logger that passes its records on to the project's handlers."""

    def setup(self, cfg: Any) -> None:
        """Replace Gunicorn's handlers with those from the settings, and disable its access log."""
        super().setup(cfg)
        for logger in (self.error_log, self.access_log):
            logger.handlers.clear()
            logger.propagate = True
        self.access_log.disabled = True


class GunicornServer(BaseApplication):  # type: ignore[misc]
    """The project's Gunicorn application.

    It writes no access log of its own: Gunicorn's would hold the full URL, including search terms and the
    secrets of receipts. `mulin.operations.logs` writes a log without them.
    """

    def __init__(self, *, bind: str, name: str, workers: int = 1, **more: Any) -> None:
        self.chosen_settings = {
            "bind": bind,
            "proc_name": name,
            "workers": workers,
            "threads": THREADS,
            "worker_class": "gthread",
            "graceful_timeout": GRACEFUL_TIMEOUT,
            "timeout": 60,
            "preload_app": True,
            "loglevel": "warning",
            "accesslog": None,
            "control_socket_disable": True,
            **more,
        }
        super().__init__()

    def load_config(self) -> None:
        """Pass the chosen options to Gunicorn."""
        for name, value in self.chosen_settings.items():
            self.cfg.set(name, value)

    def load(self) -> Any:
        """Load the WSGI application once, before forking, so that a killed web process is replaced at once."""
        return load_application()
