"""Loading the web application for a server."""

from __future__ import annotations

import gc
from importlib import import_module
from typing import Any

from django.conf import settings
from django.utils.module_loading import import_string

from mulin.core.db import shared_cache
from mulin.operations.django_setup import preload_slow_libraries


def load_application() -> Any:
    """Return the WSGI application with its views and libraries loaded, so that no request waits for them."""
    application = import_string(settings.WSGI_APPLICATION)
    import_module(settings.ROOT_URLCONF)
    preload_slow_libraries()
    shared_cache.listen_for_cache_invalidations()

    # The collector would write to these objects' pages, and forked web processes could not share them.
    gc.freeze()
    return application
