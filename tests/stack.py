"""Room on Python's stack of frames for the whole run (a plugin named in pyproject.toml).

CPython keeps frames in chunks of 16 KB and gives a chunk back to the system as soon as it is empty. Templates and
querysets call deep enough to cross a chunk's end hundreds of times for each page. One very large frame at the bottom
makes CPython take a chunk of twice its size, and everything above it fits into the rest.

This is the only place where the tests alter how Python runs. Measured gain, on Python 3.11 in a virtual machine: the
41 tests of `core/worklog/test_writing_up.py` and `apps/voice/test_matter_record.py` take 10.8 CPU seconds with it and
13.3 without, nearly all of the difference in the kernel.
"""

from __future__ import annotations

import pytest

SLOTS = 2**17  # a megabyte
ENTERED = pytest.StashKey[bool]()


@pytest.hookimpl(tryfirst=True)
def pytest_cmdline_main(config: pytest.Config) -> int | None:
    """Run the whole pytest session inside this function's frame, which the last line of the module enlarges.

    pytest calls the implementations of this hook in turn until one returns something other than None. This one comes
    first and calls the hook again. On that second call it returns None, so pytest's own implementation runs the tests.
    """
    if ENTERED in config.stash:
        return None
    config.stash[ENTERED] = True
    return config.hook.pytest_cmdline_main(config=config)


pytest_cmdline_main.__code__ = pytest_cmdline_main.__code__.replace(co_stacksize=SLOTS)
