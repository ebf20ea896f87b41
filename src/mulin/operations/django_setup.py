"""Django setup for commands; a failure is reported as a message, not a traceback."""

from __future__ import annotations

import atexit
import gc
import os
from importlib import import_module

from mulin.core.gc_tuning import reduce_garbage_collection

# A third of a start would go to these, so they are loaded on first use; `import scipy` does that by itself.
SLOW_LIBRARIES = ("openpyxl", "scipy.optimize", "scipy.sparse", "scipy.sparse.csgraph", "scipy.spatial")


class NotReady(Exception):  # noqa: N818 - named by what it is
    """An error that prevents a command from starting; the message gives cause and remedy in both languages."""


def prepare() -> None:
    """Set up Django for a command: read the settings, create the private home folder and load the apps.

    Raises
    ------
    NotReady
        A setting is missing or cannot be read, or the home folder cannot be written.
    """
    os.environ.setdefault("DJANGO_SETTINGS_MODULE", "mulin.project.settings")
    import django  # the command line is read first
    from django.apps import apps
    from django.conf import settings
    from django.core.exceptions import ImproperlyConfigured
    from django.db import connections

    try:
        settings.HOME.mkdir(mode=0o700, parents=True, exist_ok=True)
        is_first_setup = not apps.ready
        with reduce_garbage_collection():
            django.setup()
            if is_first_setup:
                gc.freeze()  # modules and models stay, so the collector need not look through them again
                atexit.register(connections.close_all)  # nor would it close these, and SQLite would leave its log
    except ImproperlyConfigured as error:
        raise NotReady(str(error)) from error
    except OSError as error:
        raise NotReady(
            f"数据文件夹无法使用（{error.strerror}）：{error.filename}。请改 MULIN_HOME，或将其授权给运行睦邻的账号。\n"
            "The data folder cannot be used. Change MULIN_HOME, or give the user who runs Mulin access to it."
        ) from error


def preload_slow_libraries() -> None:
    """Import the slow libraries now, so that the first request or benchmark does not wait for them."""
    for name in SLOW_LIBRARIES:
        import_module(name)
