"""Starting Gunicorn with threads, configured in code."""

from __future__ import annotations

import gc
from importlib import import_module
from typing import Any

from django.conf import settings
from django.utils.module_loading import import_string
from gunicorn.app.base import BaseApplication  # type: ignore[import-untyped]

from mulin.core.db import shared_cache
from mulin.operations.django_setup import preload_slow_libraries
from mulin.operations.serving.sizes import THREADS

GRACEFUL_TIMEOUT = 30  # seconds in which requests under way may end


class GunicornServer(BaseApplication):  # type: ignore[misc]
    """The project's Gunicorn application.

    It writes no access log of its own: Gunicorn's would hold the full URL, including search terms and the
    secrets of receipts. `mulin.operations.logs` writes a log without them.
    """

    def __init__(self, *, bind: str, name: str, workers: int = 1, **more: Any) -> None:
        self.chosen = {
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
        for name, value in self.chosen.items():
            self.cfg.set(name, value)

    def load(self) -> Any:
        """Load the WSGI application once, before forking, so that a killed web process is replaced at once."""
        application = import_string(settings.WSGI_APPLICATION)

        # The views and their libraries are loaded before the fork and kept from the collector, which would write to
        # their pages: so all web processes share one copy.
        import_module(settings.ROOT_URLCONF)
        preload_slow_libraries()
        shared_cache.listen_for_cache_invalidations()
        gc.freeze()
        return application
