"""How an erasure reaches `core.takedowns`, which lies above it and alone can change a text that the register covers."""

from django.dispatch import Signal

# Sent with `traces` and `rows`. A receiver returns the traces that it could hide.
hideable_traces_wanted = Signal()
# Sent with `traces`, `spared`, `rows`, `terms`, `by` and `now`, in the erasure's transaction.
traces_chosen = Signal()
