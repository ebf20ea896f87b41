"""Sets the clock of the tests and shortens the start: Python imports this file in every process that they start."""

import gc
import os
import sys
import time

if __name__ == "sitecustomize" and "PYTEST_CURRENT_TEST" in os.environ:  # started by a test
    os.environ.setdefault("OPENBLAS_NUM_THREADS", "1")  # its other threads spin while they wait for work

if "PYTEST_CURRENT_TEST" in os.environ and "pytest" not in sys.modules:
    sys.modules["pytest"] = None  # else time_machine imports it for a fixture: a tenth of the start of a command
import time_machine

if sys.modules.get("pytest") is None:
    sys.modules.pop("pytest", None)
time_machine.travel(time.time() + float(os.environ["MULIN_TEST_AHEAD"])).start()
time.time()  # the clock ticks from the first time it is read
gc.set_threshold(50_000, 20, 100)  # as in the test process; starting Django and migrating take an eighth less
