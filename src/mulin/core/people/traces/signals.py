"""How traces reach what lies above: the apps, and `core.takedowns`, which alone can change the register's texts."""

from django.dispatch import Signal

# Sent with `traces` and `rows`. A receiver returns the traces that it could hide.
hideable_traces_wanted = Signal()
# Sent with `traces`, `spared`, `rows`, `terms`, `by` and `now`, in the erasure's transaction.
traces_chosen = Signal()
# Sent with `traces`, `rows` and `terms`. A receiver returns, by trace, the line that a copy of the data would have.
trace_lines_wanted = Signal()
