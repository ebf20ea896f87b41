"""Set before Django reads its settings (a plugin named in pyproject.toml): tests never touch a real home folder."""

import atexit
import os
import shutil
import tempfile

from hypothesis import HealthCheck, settings

os.environ["MULIN_MODE"] = "test"
os.environ["MULIN_HOME"] = tempfile.mkdtemp(prefix="mulin-test-")
atexit.register(shutil.rmtree, os.environ["MULIN_HOME"], ignore_errors=True)

# Use the same examples each time, and never fail because the machine was busy; soak runs draw at random.
settings.register_profile(
    "mulin",
    deadline=None,
    derandomize=not os.environ.get("MULIN_SOAK"),
    suppress_health_check=[HealthCheck.too_slow],  # the first draw on a new clone reads every module for constants
)
settings.load_profile("mulin")


def pytest_configure() -> None:
    """Turn off waiting for the disk, and keep test clients from listing all static files before their first page."""
    from django.conf import settings as django  # after the lines above

    options = django.DATABASES["default"]["OPTIONS"]
    if "init_command" in options:
        options["init_command"] = options["init_command"].replace("synchronous=FULL", "synchronous=OFF")
        options["cached_statements"] = 4000  # one to-do page alone sends more kinds than the 128 that SQLite keeps
    django.WHITENOISE_AUTOREFRESH = True
